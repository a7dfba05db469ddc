//! The calls of a run, decided before it begins: the generator places them on time however slowly the cluster answers.

use std::time::Duration;

use trunkline_model::kernel::Rng;
use trunkline_model::vocabulary::Millis;
use trunkline_replay::cdr::{Call, Outcome};
use trunkline_replay::random::{exponential, uniform};

use crate::scenario::{Arrivals, CallLog, ChatLoad, Scenario, Stage};

/// The most calls in one run. Each takes about 300 bytes until the report is written.
pub(crate) const CALL_COUNT_MAX: usize = 2_000_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PlannedCall {
    /// From the start of the plan.
    pub at: Duration,
    /// How long the agent's phone rings.
    pub answer_after: Duration,
    pub talk: Duration,
    /// From the INVITE until the caller hangs up, unless an agent has answered.
    pub patience: Duration,
    pub audio: bool,
}

/// The planned rate over the time of a run.
#[derive(Debug, Default)]
pub(crate) enum Schedule {
    /// The cluster decides it, as in a campaign.
    #[default]
    Unplanned,
    /// Each stage with its start.
    Stages(Vec<(Duration, Stage)>),
    /// The calls of a log, in order.
    Arrivals(Vec<Duration>),
}

impl Schedule {
    pub(crate) fn consecutive(stages: &[Stage]) -> Self {
        let start = |at: &mut Duration, it: &Stage| Some((std::mem::replace(at, *at + it.duration.0), *it));
        Self::Stages(stages.iter().scan(Duration::ZERO, start).collect())
    }

    /// How many contacts are planned in the first `seconds`.
    pub(crate) fn count_within(&self, seconds: f64) -> Option<f64> {
        let of_stage = |(start, stage): &(Duration, Stage)| {
            let length = stage.duration.0.as_secs_f64();
            let part = (seconds - start.as_secs_f64()).min(length);
            if part > 0.0 {
                part * (stage.rate + (stage.end_rate() - stage.rate) * part / length / 2.0)
            } else {
                0.0
            }
        };
        match self {
            Self::Unplanned => None,
            Self::Stages(stages) => Some(stages.iter().map(of_stage).sum()),
            Self::Arrivals(times) => Some(times.partition_point(|it| it.as_secs_f64() < seconds) as f64),
        }
    }
}

fn draw(scenario: &Scenario, at: Duration, rng: &mut Rng) -> PlannedCall {
    PlannedCall {
        at,
        answer_after: scenario.answer_after.draw(rng),
        talk: scenario.talk.draw(rng),
        patience: scenario.patience.draw(rng),
        audio: uniform(rng) * 100.0 < scenario.audio.0,
    }
}

/// The calls of consecutive stages. Arrivals at rate 1 are mapped to time by the inverse of the stage's cumulative rate,
/// `rate·t + slope·t²/2`, which is exact for ramps too.
pub(crate) fn of_stages(scenario: &Scenario, stages: &[Stage], rng: &mut Rng) -> Vec<PlannedCall> {
    let poisson = scenario.arrivals == Arrivals::Poisson;
    let (mut calls, mut begins_at) = (Vec::new(), Duration::ZERO);
    let mut mark = if poisson { exponential(rng, 1.0) } else { 0.5 };
    for stage in stages {
        while mark < stage.call_count() {
            let slope = (stage.end_rate() - stage.rate) / stage.duration.0.as_secs_f64();
            let rate_then = (stage.rate.powi(2) + 2.0 * slope * mark).max(0.0).sqrt();
            let offset =
                Duration::try_from_secs_f64(2.0 * mark / (stage.rate + rate_then)).unwrap_or_default();
            calls.push(draw(scenario, begins_at + offset, rng));
            mark += if poisson { exponential(rng, 1.0) } else { 1.0 };
        }
        mark -= stage.call_count();
        begins_at += stage.duration.0;
    }
    calls
}

/// The scenario's chats, which arrive as calls do.
pub(crate) fn of_chats(scenario: &Scenario, chats: &ChatLoad, rng: &mut Rng) -> Vec<PlannedCall> {
    let mut as_calls = scenario.clone();
    (as_calls.answer_after, as_calls.talk, as_calls.patience) =
        (chats.answer_after, chats.talk, chats.patience);
    of_stages(&as_calls, &chats.stages, rng)
}

/// The inbound calls of a log that reached a queue. A caller who was answered talks as long as in the log, and one who gave up
/// waits as long as in the log; the scenario supplies the rest. The speed divides all times, so the same agents suffice.
pub(crate) fn of_log(
    scenario: &Scenario,
    log: &CallLog,
    logged: &[Call],
    rng: &mut Rng,
) -> Result<Vec<PlannedCall>, String> {
    let duration = |span: Millis| Duration::from_millis(u64::try_from(span.0).unwrap_or(0));
    let queued = || logged.iter().filter(|it| !it.outbound && !it.segments.is_empty());
    let first_at = queued().map(|it| it.started_at).min().unwrap_or_default();
    let speed = log.speed.unwrap_or(1.0);
    let mut calls = Vec::new();
    for call in queued() {
        let at = duration(call.started_at.since(first_at)).checked_sub(log.skip.0);
        let Some(at) = at.filter(|at| log.duration.is_none_or(|window| *at < window.0)) else { continue };
        let drawn = draw(scenario, at, rng);
        let handlings = call.segments.iter().filter_map(|it| it.handling()).filter(|it| !it.unmeasured);
        let talk = handlings.map(|it| duration(it.talk + it.hold)).reduce(|sum, it| sum + it);
        let abandoned = call.segments.first().filter(|it| it.outcome == Outcome::Abandoned);
        calls.push(PlannedCall {
            at: at.div_f64(speed),
            answer_after: drawn.answer_after.div_f64(speed),
            talk: talk.unwrap_or(drawn.talk).div_f64(speed),
            patience: abandoned.map_or(drawn.patience, |it| duration(it.wait)).div_f64(speed),
            audio: drawn.audio,
        });
    }
    calls.sort_by_key(|it| it.at);
    match calls.len() {
        1..=CALL_COUNT_MAX => Ok(calls),
        count => {
            Err(format!("log: {count} inbound calls are in this period, expected 1 to {CALL_COUNT_MAX}"))
        }
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::vocabulary::Timestamp;
    use trunkline_replay::cdr::{Handling, Segment};

    use super::*;
    use crate::scenario::tests::parse;

    /// The number of calls in each period of 100 s.
    fn counts(arrivals: &str) -> [usize; 4] {
        let stages =
            "[{duration: 200s, rate: 0, ramp_to: 40}, {duration: 100s, rate: 0}, {duration: 100s, rate: 10}]";
        let scenario = parse(&format!("arrivals: {arrivals}\nstages: {stages}")).unwrap();
        let calls = of_stages(&scenario, &scenario.stages, &mut Rng(1));
        assert!(calls.is_sorted_by_key(|it| it.at));
        [0, 1, 2, 3].map(|nth| calls.iter().filter(|it| it.at.as_secs() / 100 == nth).count())
    }

    #[test]
    fn calls_follow_ramps_and_pauses() {
        let expected = [1_000, 3_000, 0, 1_000];
        assert_eq!(counts("even"), expected);
        for (count, expected) in counts("poisson").into_iter().zip(expected) {
            assert!(
                count.abs_diff(expected) as f64 <= 4.0 * (expected as f64).sqrt(),
                "{count} for {expected}"
            );
        }
    }

    #[test]
    fn a_log_is_replayed_within_its_window_at_its_speed() {
        let call = |second: i64, outbound, outcome| {
            let at = Timestamp(second * 1_000);
            let segments =
                vec![Segment { queue: String::new(), queued_at: at, wait: Millis(30_000), outcome }];
            Call {
                id: String::new(),
                customer: String::new(),
                outbound,
                started_at: at,
                ended_at: at,
                segments,
            }
        };
        let answered = || {
            Outcome::Answered(Handling { talk: Millis(100_000), hold: Millis(20_000), ..Handling::default() })
        };
        let logged = [
            call(0, false, answered()),
            call(70, false, answered()),
            call(80, true, answered()),
            call(90, false, Outcome::Abandoned),
            call(120, false, answered()),
        ];
        let scenario =
            parse("talk: 50s\npatience: 200s\nlog: {files: [a], speed: 10, skip: 1m, duration: 1m}").unwrap();
        let calls = of_log(&scenario, scenario.log.as_ref().unwrap(), &logged, &mut Rng(1)).unwrap();
        let seconds: Vec<_> =
            calls.iter().map(|it| [it.at, it.talk, it.patience].map(|it| it.as_secs())).collect();
        assert_eq!(seconds, [[1, 12, 20], [3, 5, 3]]);
    }
}
