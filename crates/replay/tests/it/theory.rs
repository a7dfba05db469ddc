//! Queues with known theoretical results: Erlang C, Erlang A, and the value of a second skill.
//!
//! A reference queue takes a dozen lines ([`plain`]), and the core must give every caller the same outcome as it does: a wrong
//! order, an idle agent or a lost caller shows in the first calls. The reference is checked against theory over many more calls,
//! which is cheap. With `TRUNKLINE_LONG=1` the core replays all of them itself.
use crate::data;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use trunkline_model::kernel::Rng;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_replay::intervals::Counts;
use trunkline_replay::random::exponential;
use trunkline_replay::{Agent, Call, Day, End, Queue, Shift, play};

const RUNS: u64 = 16;
const CALLS: usize = 5_000;
/// The first calls find an empty queue, and are excluded from the comparison with theory.
const WARM_UP: usize = 1_000;
/// The number of calls per case that the core replays in the short run.
const CORE_CALLS: usize = 1_500;

fn long() -> bool {
    std::env::var("TRUNKLINE_LONG").as_deref() == Ok("1")
}

/// One kind of day; times in seconds.
#[derive(Clone)]
struct Case {
    between_calls: f64,
    talk: f64,
    patience: Option<f64>,
    /// The skills of each agent, of each queue there is one.
    agents: Vec<Vec<usize>>,
    queues: usize,
}

impl Case {
    fn day(&self, seed: u64, calls: usize) -> Day {
        let mut rng = Rng(seed);
        let millis = |seconds: f64| Millis((seconds * 1_000.0).round() as i64);
        let skill = |nth: &usize| format!("skill-{nth}");
        let queues =
            (0..self.queues).map(|nth| Queue { name: format!("queue-{nth}"), skills: vec![skill(&nth)] });
        let shift = Shift { from: Timestamp(0), until: Timestamp(i64::MAX / 2) };
        let agents = self.agents.iter().enumerate().map(|(nth, skills)| Agent {
            name: format!("agent-{nth:04}"),
            skills: skills.iter().map(skill).collect(),
            shifts: vec![shift],
        });
        let mut at = Timestamp(1);
        let calls = (0..calls).map(|_| {
            at = at + millis(exponential(&mut rng, self.between_calls));
            Call {
                at,
                queue: rng.index(self.queues),
                priority: 0,
                head_start: Millis::ZERO,
                talk: millis(exponential(&mut rng, self.talk)),
                patience: self.patience.map(|mean| millis(exponential(&mut rng, mean))),
                exit_after: None,
            }
        });
        Day { queues: queues.collect(), agents: agents.collect(), calls: calls.collect(), ..Day::default() }
    }

    /// The figures of each run, in this order: probability of waiting, mean wait, answered in time, abandoned.
    fn runs(&self, serve: impl Fn(&Day) -> Vec<End>) -> Vec<[f64; 4]> {
        (1..=RUNS).map(|seed| figures(&self.day(seed, CALLS), WARM_UP, &serve)).collect()
    }

    /// The figures from the reference queue; in the long run, from the core.
    fn served(&self) -> Vec<[f64; 4]> {
        if long() { self.runs(play) } else { self.runs(plain) }
    }
}

fn figures(day: &Day, warm_up: usize, serve: impl Fn(&Day) -> Vec<End>) -> [f64; 4] {
    let ends = serve(day);
    let counted = || day.calls.iter().zip(&ends).skip(warm_up);
    let counts = Counts::of(counted());
    let waiting = counted().filter(|(_, end)| waited(end) > Some(Millis::ZERO)).count() as f64;
    assert_eq!(counts.left, 0);
    [waiting / counts.offered as f64, counts.mean_wait_s(), counts.service_level(), counts.abandon_rate()]
}

fn waited(end: &End) -> Option<Millis> {
    match end {
        End::Answered { waited, .. } | End::Abandoned { waited } | End::FlowedOut { waited } => Some(*waited),
        End::Left => None,
    }
}

/// First come, first served: each caller gets the agent of its group that is free first, unless it gives up before. Groups have
/// no skill in common.
fn plain(day: &Day) -> Vec<End> {
    let mut groups: BTreeMap<&[String], BinaryHeap<Reverse<Timestamp>>> = BTreeMap::new();
    for agent in &day.agents {
        groups.entry(&agent.skills).or_default().push(Reverse(agent.shifts[0].from));
    }
    let serve = |call: &Call| {
        let needed = &day.queues[call.queue].skills[0];
        let group = groups.iter_mut().find(|(skills, _)| skills.contains(needed));
        let mut free = group.unwrap().1.peek_mut().unwrap();
        let waited = free.0.since(call.at).max(Millis::ZERO);
        match call.patience {
            Some(patience) if patience < waited => End::Abandoned { waited: patience },
            _ => {
                free.0 = call.at + waited + call.talk;
                End::Answered { agent: 0, waited }
            }
        }
    };
    day.calls.iter().map(serve).collect()
}

/// The first caller whose outcome differs from that in the reference queue.
fn odd_one(day: &Day, serve: impl Fn(&Day) -> Vec<End>) -> Option<String> {
    let same = |(ours, theirs): &(End, End)| {
        std::mem::discriminant(ours) == std::mem::discriminant(theirs) && waited(ours) == waited(theirs)
    };
    let both = serve(day).into_iter().zip(plain(day));
    let odd = both.enumerate().find(|(_, ends)| !same(ends));
    odd.map(|(nth, (ours, theirs))| format!("call {nth}: {ours:?}, but {theirs:?} in a plain queue"))
}

/// The two-sided 99.9 % quantile of Student's t with `freedom` degrees of freedom. One figure in a thousand would fail by
/// chance, and the seeds are fixed, so no test is flaky. Computed from the normal quantile by Abramowitz and Stegun 26.7.5: 2 %
/// too small with 5 degrees, 0.1 % with 15.
fn student_t(freedom: f64) -> f64 {
    let z: f64 = 3.290_527;
    let terms = [
        z,
        (z.powi(3) + z) / 4.0,
        (5.0 * z.powi(5) + 16.0 * z.powi(3) + 3.0 * z) / 96.0,
        (3.0 * z.powi(7) + 19.0 * z.powi(5) + 17.0 * z.powi(3) - 15.0 * z) / 384.0,
    ];
    terms.iter().rev().fold(0.0, |sum, term| sum / freedom + term)
}

/// The mean of one figure over the runs, and half its confidence interval, which follows from their number and their spread.
fn interval(runs: &[[f64; 4]], figure: usize) -> (f64, f64) {
    let count = runs.len() as f64;
    let mean = runs.iter().map(|run| run[figure]).sum::<f64>() / count;
    let variance = runs.iter().map(|run| (run[figure] - mean).powi(2)).sum::<f64>() / (count - 1.0);
    (mean, student_t(count - 1.0) * (variance / count).sqrt())
}

#[track_caller]
fn within(what: &str, runs: &[[f64; 4]], figure: usize, theory: f64) {
    let (mean, half) = interval(runs, figure);
    println!("{what}: {mean:.5} ± {half:.5}, theory {theory:.5}");
    assert!((mean - theory).abs() <= half, "{what}: {mean} ± {half}, theory {theory}");
    assert!(half < 0.5 * theory.max(0.02), "{what}: {mean} ± {half} says nothing");
}

type Row = BTreeMap<String, f64>;

/// `count` rows of a reference table, evenly spread over those that `wanted` accepts.
fn some(name: &str, count: usize, wanted: impl Fn(&Row) -> bool) -> Vec<Row> {
    let text = std::fs::read_to_string(data::path(name)).unwrap();
    let mut lines = text.lines().map(|line| line.split(',').map(str::to_owned));
    let head: Vec<String> = lines.next().unwrap().collect();
    let rows = lines.map(|line| head.iter().cloned().zip(line.map(|it| it.parse().unwrap())).collect());
    let rows: Vec<Row> = rows.filter(wanted).collect();
    assert!(rows.len() >= count, "{} rows", rows.len());
    (0..count).map(|nth| rows[nth * rows.len() / count].clone()).collect()
}

fn single(row: &Row, patience: Option<f64>) -> Case {
    let agents = vec![vec![0]; row["agents"] as usize];
    Case { between_calls: 1_800.0 / row["calls_per_30min"], talk: row["aht_s"], patience, agents, queues: 1 }
}

fn erlang_c() -> Vec<Row> {
    some("erlang-reference/erlang_c.csv", 4, |row| {
        row["threshold_s"] == 20.0 && (0.6..0.86).contains(&row["occupancy"]) && row["p_wait"] > 0.15
    })
}

fn erlang_a() -> Vec<Row> {
    some("erlang-reference/erlang_a.csv", 4, |row| {
        row["p_abandon"] > 0.02 && (0.7..0.99).contains(&row["occupancy"]) && row["agents"] >= 3.0
    })
}

const QUEUES: usize = 6;
const EACH: usize = 5;

/// Six queues with five agents for each, who are busy for nine tenths of their time.
fn skilled(skills: impl Fn(usize) -> Vec<usize>) -> Case {
    let agents = (0..QUEUES * EACH).map(skills).collect();
    Case { between_calls: 60.0 / 27.0, talk: 60.0, patience: None, agents, queues: QUEUES }
}

fn one_skill(nth: usize) -> Vec<usize> {
    vec![nth % QUEUES]
}

fn two_skills(nth: usize) -> Vec<usize> {
    vec![nth % QUEUES, (nth + 1 + nth / QUEUES) % QUEUES]
}

fn all_skills(_: usize) -> Vec<usize> {
    (0..QUEUES).collect()
}

#[test]
#[ignore = "needs the outside data"]
fn the_core_serves_every_caller_as_a_plain_queue_does() {
    let (patient, impatient) = (erlang_c(), erlang_a());
    let case = |row: &Row| single(row, row.get("mean_patience_s").copied());
    // Few agents and many; callers who give up; queues apart, and agents who serve all of them.
    let cases =
        [case(&patient[0]), case(&patient[3]), case(&impatient[2]), skilled(one_skill), skilled(all_skills)];
    for (nth, case) in cases.iter().enumerate() {
        let day = case.day(1, CORE_CALLS);
        let waiting = plain(&day).iter().filter(|end| waited(end) > Some(Millis::ZERO)).count();
        assert!(waiting > CORE_CALLS / 10, "case {nth}: {waiting} callers wait, which says little");
        assert_eq!(odd_one(&day, play), None, "case {nth}");
    }
    // The comparison must detect planted bugs: an agent who is never offered a call, and newest-first order.
    let day = cases[1].day(1, CORE_CALLS);
    let idle = |day: &Day| plain(&Day { agents: day.agents[1..].to_vec(), ..day.clone() });
    assert!(odd_one(&day, idle).is_some());
    let newest_first = |day: &Day| {
        let calls =
            day.calls.iter().enumerate().map(|(nth, call)| Call { priority: -(nth as i32), ..call.clone() });
        play(&Day { calls: calls.collect(), ..day.clone() })
    };
    assert!(odd_one(&day, newest_first).is_some());
}

#[test]
#[ignore = "needs the outside data"]
fn one_queue_of_patient_callers_is_erlang_c() {
    let rows = erlang_c();
    for row in rows {
        let runs = single(&row, None).served();
        let name =
            format!("{} calls of {} s, {} agents", row["calls_per_30min"], row["aht_s"], row["agents"]);
        within(&format!("{name}: waited at all"), &runs, 0, row["p_wait"]);
        within(&format!("{name}: mean wait"), &runs, 1, row["asa_s"]);
        let (mean, half) = interval(&runs, 2);
        assert!(
            (mean - row["service_level"]).abs() <= half,
            "{name}: {mean} ± {half}, {}",
            row["service_level"]
        );
    }
}

#[test]
#[ignore = "needs the outside data"]
fn one_queue_of_callers_who_give_up_is_erlang_a() {
    let rows = erlang_a();
    for row in rows {
        let runs = single(&row, Some(row["mean_patience_s"])).served();
        let name = format!(
            "{} calls of {} s, {} agents, patience {} s",
            row["calls_per_30min"], row["aht_s"], row["agents"], row["mean_patience_s"]
        );
        within(&format!("{name}: waited at all"), &runs, 0, row["p_wait"]);
        within(&format!("{name}: gave up"), &runs, 3, row["p_abandon"]);
        within(&format!("{name}: mean wait"), &runs, 1, row["mean_wait_all_s"]);
    }
}

/// Wallace and Whitt (2005): two skills an agent, spread over the queues, come close to having all of them. The same callers come
/// in each run of the three, so that their number need not be large.
#[test]
fn a_second_skill_does_most_of_what_all_skills_would_do() {
    let (runs, calls) = if long() { (RUNS, CALLS) } else { (3, CORE_CALLS) };
    let mean_wait = |case: Case, serve: fn(&Day) -> Vec<End>| {
        let waits = (1..=runs).map(|seed| figures(&case.day(seed, calls), calls / 5, serve)[1]);
        waits.sum::<f64>() / runs as f64
    };
    let one = mean_wait(skilled(one_skill), plain);
    let two = mean_wait(skilled(two_skills), play);
    let all = mean_wait(skilled(all_skills), plain);
    println!("mean wait with one, two and all skills: {one:.1}, {two:.1}, {all:.1} s");
    assert!(all < two && two < one, "{one}, {two}, {all}");
    assert!((one - two) / (one - all) > 0.8, "two skills are worth {:.2} of all", (one - two) / (one - all));
}
