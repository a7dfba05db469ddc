//! Drafts and publishes random weeks, and judges them by the manual's rules, with no code of the solver or of `check.rs`.

use std::collections::{BTreeMap, BTreeSet};

use jiff::ToSpan as _;
use jiff::civil::{Date, date};
use trunkline_model::facts::workforce::{PatternDay, PatternDayKind, PlannedKind, Shift};
use trunkline_model::facts::{Agent, BalancePeriod, ShiftTemplate, WorkRules};
use trunkline_model::kernel::Rng;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::{Centre, HOUR, RECORDED, agent, definitions, germany, pattern, template};
use crate::roster::{Overtime, Priority, QUARTER, SolverOptions};

/// The weeks of one centre. The fourth has a clock change, and the fifth begins a month.
const WEEK_COUNT: i32 = 5;

fn pick<T: Clone>(rng: &mut Rng, values: &[T]) -> T {
    values[rng.index(values.len())].clone()
}

fn work_rules(rng: &mut Rng, name: &str) -> WorkRules {
    let hours = |it: i64| Millis(it * HOUR);
    WorkRules {
        work_rule_id: id(name),
        day_ms_max: hours(pick(rng, &[8, 9, 10])),
        week_ms_max: hours(pick(rng, &[40, 48, 60])),
        rest_ms_min: hours(pick(rng, &[11, 12, 16, 24])),
        work_day_count_max: pick(rng, &[3, 5, 6]),
        off_day_count_min: pick(rng, &[0, 2]),
        weekend_count_max: pick(rng, &[0, 2, 3]),
        overtime_ms_max: pick(rng, &[None, Some(0), Some(4), Some(8)]).map(hours),
        balance_period: Some(BalancePeriod::Month),
        balance_ms_max: pick(rng, &[None, Some(0), Some(8)]).map(hours),
        spread_ms_max: hours(pick(rng, &[0, 10, 12])),
        ..germany()
    }
}

/// One agent's published weeks, and all that they are judged by.
#[derive(Clone)]
struct Record {
    first_monday: Date,
    rules: WorkRules,
    contract: i64,
    /// Days count from the first Monday.
    leave: BTreeSet<i32>,
    /// Leave for parts of days.
    hours_off: Vec<(Timestamp, Timestamp)>,
    /// A cycle from the first Monday on.
    pattern: Vec<PatternDay>,
    shifts: Vec<Shift>,
}

impl Record {
    fn broken_rules(&self) -> BTreeSet<&'static str> {
        let (rules, mut broken) = (&self.rules, BTreeSet::new());
        let mut need = |name, kept: bool| broken.extend((!kept).then_some(name));
        let mut work_by_day = BTreeMap::new();
        for (nth, shift) in self.shifts.iter().enumerate() {
            let local =
                jiff::Timestamp::from_millisecond(shift.from.0).unwrap().in_tz("Europe/Berlin").unwrap();
            let day = (local.date() - self.first_monday).get_days();
            let rests = Vec::from_iter(shift.activities.iter().filter(|it| it.kind != PlannedKind::Leave));
            let breaks = Vec::from_iter(rests.iter().map(|it| it.to.0 - it.from.0));
            let (pause, work) =
                (breaks.iter().sum::<i64>(), shift.to.0 - shift.from.0 - breaks.iter().sum::<i64>());
            let minutes = (shift.from.0..shift.to.0).step_by(60_000).map(Timestamp);
            for at in minutes {
                let planned =
                    shift.activities.iter().find(|it| (it.from..it.to).contains(&at)).map(|it| it.kind);
                let granted = self.hours_off.iter().any(|it| (it.0..it.1).contains(&at));
                need(
                    "hours off",
                    if granted { planned.is_some() } else { planned != Some(PlannedKind::Leave) },
                );
            }
            need("spread", rules.spread_ms_max.0 == 0 || shift.to.0 - shift.from.0 <= rules.spread_ms_max.0);
            let inner = rests.iter().flat_map(|it| [it.from.0, it.to.0]);
            let edges = Vec::from_iter([shift.from.0].into_iter().chain(inner).chain([shift.to.0]));
            need("one shift a day", work_by_day.insert(day, work).is_none());
            need("leave", !self.leave.contains(&day));
            let allowed = self.pattern[day as usize % self.pattern.len()];
            let end = jiff::Timestamp::from_millisecond(shift.to.0).unwrap().in_tz("Europe/Berlin").unwrap();
            let clock = |minute: u16| local.date().at(0, 0, 0, 0) + i32::from(minute).minutes();
            let last =
                allowed.end_minute + if allowed.end_minute <= allowed.start_minute { 1_440 } else { 0 };
            let within = clock(allowed.start_minute) <= local.datetime() && end.datetime() <= clock(last);
            need(
                "pattern",
                allowed.kind == PatternDayKind::Any || allowed.kind != PatternDayKind::Off && within,
            );
            need("day", work <= rules.day_ms_max.0);
            need(
                "breaks",
                (work <= 6 * HOUR || pause >= HOUR / 2) && (work <= 9 * HOUR || pause >= 3 * HOUR / 4),
            );
            need("breaks", breaks.iter().all(|it| *it >= HOUR / 4));
            need("breaks", edges.chunks(2).all(|it| (1..=6 * HOUR).contains(&(it[1] - it[0]))));
            need("rest", nth == 0 || shift.from.0 - self.shifts[nth - 1].to.0 >= rules.rest_ms_min.0);
        }
        let marks: String =
            (0..7 * WEEK_COUNT).map(|it| if work_by_day.contains_key(&it) { 'x' } else { '.' }).collect();
        need("work days", !marks.contains(&"x".repeat(rules.work_day_count_max as usize + 1)));
        let alone = |day: usize| marks[day..].starts_with("x.x") && !self.leave.contains(&(day as i32 + 1));
        need("days off", rules.off_day_count_min < 2 || !(0..marks.len()).any(alone));
        let weekends =
            Vec::from_iter(marks.as_bytes().chunks(7).map(|it| u32::from(it[5..].contains(&b'x'))));
        let most = rules.weekend_count_max;
        need("weekends", most == 0 || weekends.windows(4).all(|it| it.iter().sum::<u32>() <= most));
        let mut balance = 0;
        for week in 0..WEEK_COUNT {
            let work: i64 = work_by_day.range(7 * week..7 * week + 7).map(|it| it.1).sum();
            let owed = self.contract / 5 * (5 - self.leave.range(7 * week..7 * week + 5).count() as i64);
            let above = if self.contract == 0 { 0 } else { work - owed };
            balance = if week == 4 { above } else { balance + above };
            need("week", work <= rules.week_ms_max.0);
            need("overtime", rules.overtime_ms_max.is_none_or(|most| above <= most.0));
            need("balance", above <= 0 || rules.balance_ms_max.is_none_or(|most| balance <= most.0));
        }
        broken
    }
}

fn records(seed: u64) -> Vec<Record> {
    let rng = &mut Rng(seed);
    let first_monday = pick(rng, &[date(2027, 3, 1), date(2027, 10, 4)]);
    let rules = vec![work_rules(rng, "wrk_one"), work_rules(rng, "wrk_two")];
    let templates = [0, 6, 13, 21].map(|hour| ShiftTemplate {
        step_ms: Millis(2 * HOUR),
        ..template(hour..=hour + 2, pick(rng, &[240, 360, 510, 510, 570]))
    });
    let split = ShiftTemplate {
        gap_ms: Millis(4 * HOUR),
        gap_after_ms: Millis(4 * HOUR),
        ..template(pick(rng, &[7..=8, 20..=21]), 720)
    };
    let (mut agents, mut records) = (Vec::new(), Vec::new());
    for nth in 0..5 {
        let (rules, hours) = (pick(rng, &rules), pick(rng, &[0, 20, 30, 40, 40]));
        agents.push(Agent {
            work_rule_id: Some(rules.work_rule_id.clone()),
            ..agent(&format!("a{nth}"), hours)
        });
        records.push(Record {
            first_monday,
            rules,
            contract: hours * HOUR,
            leave: BTreeSet::new(),
            hours_off: Vec::new(),
            pattern: pattern("any"),
            shifts: Vec::new(),
        });
    }
    let mut centre =
        Centre::of(&definitions(rules, templates.into_iter().chain([split]).collect(), agents.clone()));
    centre.now = centre.now - Millis(HOUR * 24);
    let day = |day: i32| (first_monday + day.days()).to_string();
    for (nth, (agent, record)) in agents.iter().zip(&mut records).enumerate() {
        let days = [
            "any",
            "any",
            "off 6..20 any 12..7",
            "6-14 6-14 22-6 22-6 off off off off",
            "any 8-17 8..22 off any",
        ];
        let days = pick(rng, &days);
        record.pattern = pattern(days);
        // A fixed shift that the agent's rules never allow is refused.
        match centre.planner().set_patterns(
            std::slice::from_ref(&agent.agent_id),
            &day(0),
            &record.pattern,
            0,
            "",
        ) {
            Ok(facts) => centre.fold(facts),
            Err(_) => record.pattern = pattern("any"),
        }
        let wanted = pattern(pick(rng, &["", "off off any any 6..18 6..18 20..8"]));
        let preferred = centre.planner().set_preferences(&agent.agent_id, &wanted, "").unwrap();
        centre.fold([preferred]);
        for week in 0..WEEK_COUNT {
            let (nth_day, hours) = (rng.index(7) as i32, pick(rng, &[(8, 12), (13, 17), (10, 11), (22, 4)]));
            let week = centre.week_of(&day(7 * week));
            centre
                .add_leave(
                    &format!("a{nth} {} {:02}:00-{:02}:00", week.date(nth_day), hours.0, hours.1),
                    RECORDED,
                )
                .unwrap();
            record.hours_off.push((
                week.at(nth_day, hours.0 * 60),
                week.at(nth_day + i32::from(hours.1 < hours.0), hours.1 * 60),
            ));
        }
        // This checker knows the hours of leave only by fifths.
        if record.pattern.len() > 1 && record.contract > 0 {
            continue;
        }
        let first = pick(rng, &Vec::from_iter(0..7 * WEEK_COUNT));
        let last = first + pick(rng, &[0, 2, 8]);
        centre.add_leave(&format!("a{nth} {} {}", day(first), day(last)), RECORDED).unwrap();
        record.leave.extend(first..=last);
    }
    // Some weeks are planned after a later one.
    for nth in pick(rng, &[[0, 1, 2, 3, 4], [0, 1, 2, 4, 3], [2, 0, 3, 1, 4]]) {
        let week = centre.week_of(&day(7 * nth));
        let (level, overtime) = (pick(rng, &[1, 2, 4]), pick(rng, &[Overtime::Avoided, Overtime::Allowed]));
        let starts = (week.midnight(0).0..week.midnight(8).0).step_by(QUARTER.0 as usize);
        let need = centre.need(&week, &Vec::from_iter(starts.map(|_| pick(rng, &[0, level, level]))));
        let priority = pick(rng, &[Priority::Cover, Priority::Balanced, Priority::Agents]);
        let input =
            centre.planner().solver_input(&week, &need, SolverOptions { overtime, priority }).unwrap();
        let (shifts, _) =
            input.solve(seed, 3_000, |_| true).unwrap_or_else(|why| panic!("seed {seed}: {why}"));
        centre.draft(&week, shifts.clone());
        let published = centre.planner().publish(&week, String::new());
        centre.fold(published.unwrap_or_else(|why| panic!("seed {seed}: {why}")));
        for (agent, record) in agents.iter().zip(&mut records) {
            record.shifts.extend(shifts.iter().filter(|it| it.agent_id == agent.agent_id).cloned());
            record.shifts.sort();
        }
    }
    records
}

#[test]
fn two_hundred_seeded_weeks_break_no_rule_and_would_break_each_stricter_one() {
    let mut found = BTreeSet::new();
    for seed in 0..200 / WEEK_COUNT as u64 {
        for record in records(seed) {
            assert_eq!(record.broken_rules(), BTreeSet::new(), "seed {seed}");
            // The solver goes up to each limit, and this checker sees it.
            let (rules, less) = (&record.rules, |it: Millis| it - QUARTER);
            let rules = WorkRules {
                day_ms_max: less(rules.day_ms_max),
                week_ms_max: less(rules.week_ms_max),
                rest_ms_min: rules.rest_ms_min + QUARTER,
                spread_ms_max: less(rules.spread_ms_max).max(Millis::ZERO),
                work_day_count_max: rules.work_day_count_max - 1,
                off_day_count_min: 2,
                weekend_count_max: rules.weekend_count_max.saturating_sub(1),
                overtime_ms_max: rules.overtime_ms_max.filter(|it| it.0 > 0).map(less),
                balance_ms_max: rules.balance_ms_max.filter(|it| it.0 > 0).map(less),
                ..rules.clone()
            };
            let longer = |it: &Shift| Shift { to: Timestamp(it.to.0 + 1), ..it.clone() };
            let leave = record.leave.iter().map(|it| it + 1).collect();
            let pattern = record.pattern.iter().rev().copied().collect();
            let hours_off = record.hours_off.iter().map(|it| (it.0, it.1 + QUARTER)).collect();
            found.extend(Record { rules, leave, hours_off, pattern, ..record.clone() }.broken_rules());
            let shifts = record.shifts.iter().map(longer).collect();
            found.extend(Record { shifts, ..record }.broken_rules().take("breaks"));
        }
    }
    let all = [
        "balance",
        "breaks",
        "day",
        "days off",
        "hours off",
        "leave",
        "overtime",
        "pattern",
        "rest",
        "spread",
        "week",
        "weekends",
        "work days",
    ];
    assert_eq!(found, all.into());
}
