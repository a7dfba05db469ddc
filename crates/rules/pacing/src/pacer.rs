//! Estimates how many calls beyond the free agents are worth the risk of abandoning one.

use crate::counts::CountDistribution;
use crate::durations::{Durations, ticks};
use crate::{ABANDON_AFTER_MS, Budget};

/// The pacer looks at the moments by which these shares of the answers to a new call have come.
const ANSWER_QUANTILES: [f64; 5] = [0.1, 0.3, 0.5, 0.7, 0.9];
/// The most calls under way for each agent of a pool.
const CALLS_PER_AGENT_MAX: usize = 4;
/// How fast the accepted risk rises with the credit. The pacer settles where it spends the credit as fast as it earns it.
const RISK_GAIN: f64 = 2.0;
const RISK_MAX: f64 = 0.5;

/// The agents and calls of one campaign on one media node.
#[derive(Debug, Clone, Copy, Default)]
pub struct Pool<'a> {
    pub free_count: usize,
    /// Answered calls without an agent yet.
    pub waiting_count: usize,
    /// The time since the permit of each unanswered call.
    pub ringing_ms: &'a [i64],
    /// The length so far of each conversation whose agent will stand by again.
    pub talking_ms: &'a [i64],
    /// The length so far of each wrap-up whose agent will stand by again.
    pub wrap_up_ms: &'a [i64],
}

impl Pool<'_> {
    /// The calls under way beyond the free agents.
    pub fn uncovered_count(&self) -> u64 {
        self.under_way_count().saturating_sub(self.free_count) as u64
    }

    /// The free agents beyond the calls under way: the calls that can be placed without risk.
    pub fn progressive_count(&self) -> usize {
        self.free_count.saturating_sub(self.under_way_count())
    }

    fn under_way_count(&self) -> usize {
        self.ringing_ms.len() + self.waiting_count
    }

    fn agent_count(&self) -> usize {
        self.free_count + self.talking_ms.len() + self.wrap_up_ms.len()
    }
}

/// The share of trials that succeed, with most weight on the last `WINDOW`.
#[derive(Debug, Clone)]
struct MovingShare<const WINDOW: u32> {
    successes: f64,
    trials: f64,
}

impl<const WINDOW: u32> Default for MovingShare<WINDOW> {
    fn default() -> Self {
        Self { successes: 5.0, trials: 10.0 }
    }
}

impl<const WINDOW: u32> MovingShare<WINDOW> {
    fn record(&mut self, succeeded: bool) {
        let kept = 1.0 - 1.0 / f64::from(WINDOW);
        self.successes = self.successes * kept + f64::from(u8::from(succeeded));
        self.trials = self.trials * kept + 1.0;
    }

    fn get(&self) -> f64 {
        self.successes / self.trials
    }
}

/// The share of calls that are answered. The estimate rises fast and falls slowly.
///
/// An estimate that lags behind a rise spends the credit within minutes, and the campaign then dials almost progressively until it has
/// earned more. A short window alone is too noisy: in a large pool, each of its dips starts a burst of calls.
#[derive(Debug, Clone, Default)]
struct AnswerRateEstimate {
    fast: MovingShare<20>,
    slow: MovingShare<150>,
}

impl AnswerRateEstimate {
    fn record(&mut self, answered: bool) {
        self.fast.record(answered);
        self.slow.record(answered);
    }

    fn get(&self) -> f64 {
        self.fast.get().max(self.slow.get())
    }
}

/// What a campaign's latest calls were like. It holds estimates only: a new one dials progressively until it has seen enough calls.
#[derive(Debug, Clone, Default)]
pub struct Pacer {
    answered: AnswerRateEstimate,
    stayed: MovingShare<150>,
    answers: Durations,
    no_answers: Durations,
    talks: Durations,
    wrap_ups: Durations,
}

/// The state of a pool at a moment in the future.
struct Outlook {
    /// The probability that a call placed now is answered by then.
    new_answer: f64,
    answers: CountDistribution,
    freed_agents: CountDistribution,
}

impl Pacer {
    /// A call was answered this long after its permit.
    pub fn record_answer(&mut self, after_ms: i64) {
        self.answered.record(true);
        self.answers.record(after_ms);
    }

    /// A call ended without an answer this long after its permit.
    pub fn record_no_answer(&mut self, after_ms: i64) {
        self.answered.record(false);
        self.no_answers.record(after_ms);
    }

    pub fn record_talk(&mut self, talk_ms: i64) {
        self.talks.record(talk_ms);
    }

    /// A wrap-up ended; `stayed` if the agent stood by again.
    pub fn record_wrap_up(&mut self, wrap_up_ms: i64, stayed: bool) {
        self.stayed.record(stayed);
        self.wrap_ups.record(wrap_up_ms);
    }

    /// The calls to place now, the progressive ones included. `uncovered_elsewhere` counts the uncovered calls of the campaign's
    /// other pools, which share the budget.
    pub fn call_count(&self, pool: &Pool, budget: Budget, uncovered_elsewhere: u64) -> usize {
        let covered = pool.progressive_count();
        let allowed =
            budget.uncovered_count_max().saturating_sub(uncovered_elsewhere + pool.uncovered_count());
        let lines =
            (CALLS_PER_AGENT_MAX * pool.agent_count()).saturating_sub(pool.under_way_count() + covered);
        let allowed = lines.min(usize::try_from(allowed).unwrap_or(usize::MAX));
        if allowed == 0 || !self.answers.estimated() {
            return covered;
        }
        let risk_max =
            (RISK_GAIN * budget.limit() * budget.credit() / pool.agent_count() as f64).min(RISK_MAX);
        let talk_hazard = pool.talking_ms.iter().map(|ms| self.talks.hazard(ticks(*ms))).sum();
        let mut outlooks =
            ANSWER_QUANTILES.map(|it| self.outlook(pool, talk_hazard, self.answers.quantile(it)));
        let spare = pool.free_count as i64 - pool.waiting_count as i64;
        let mut count = 0;
        while count < covered || (count < covered + allowed && risk(&outlooks, spare) <= risk_max) {
            outlooks.iter_mut().for_each(|it| it.answers.add(it.new_answer));
            count += 1;
        }
        count
    }

    /// The pool in `span` ticks, if no further call is placed.
    fn outlook(&self, pool: &Pool, talk_hazard: f64, span: usize) -> Outlook {
        let answer_share = self.answered.get();
        let mut answers = CountDistribution::poisson(0.0);
        for age in pool.ringing_ms.iter().map(|ms| ticks(*ms)) {
            let will_answer = answer_share * self.answers.running(age);
            if will_answer > 0.0 {
                let ringing = will_answer + (1.0 - answer_share) * self.no_answers.running(age);
                answers.add(will_answer / ringing * self.answers.ends_within(age, span));
            }
        }
        let deadline = span + ticks(ABANDON_AFTER_MS);
        // The ticks in which a conversation can end so that its wrap-up ends by the deadline too.
        let in_time =
            if self.wrap_ups.estimated() { deadline as f64 - self.wrap_ups.exposure(deadline) } else { 0.0 };
        let mut freed_agents = CountDistribution::poisson(self.stayed.get() * talk_hazard * in_time);
        for ms in pool.wrap_up_ms {
            freed_agents.add(self.stayed.get() * self.wrap_ups.ends_within(ticks(*ms), deadline));
        }
        Outlook { new_answer: answer_share * (1.0 - self.answers.running(span)), answers, freed_agents }
    }
}

/// The probability that one more answer causes an abandoned call, as a mean over the moments at which it may come.
fn risk(outlooks: &[Outlook], spare_agent_count: i64) -> f64 {
    let (mut worst, mut sum) = (0.0, 0.0);
    // An early answer finds an agent, but may take the one that a later answer needs.
    for outlook in outlooks.iter().rev() {
        worst = outlook.answers.exceeds(&outlook.freed_agents, spare_agent_count).max(worst);
        sum += worst;
    }
    sum / outlooks.len() as f64
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One call in ten is answered, after 10 s; a wrap-up takes 15 s.
    fn experienced() -> Pacer {
        let mut pacer = Pacer::default();
        for call in 0..1_000 {
            if call % 10 > 0 {
                pacer.record_no_answer(27_000);
                continue;
            }
            pacer.record_answer(10_000);
            pacer.record_talk(200_000);
            pacer.record_wrap_up(15_000, true);
        }
        pacer
    }

    fn budget(abandoned_count: u64) -> Budget {
        Budget { limit_basis_points: 300, connected_count: 970, abandoned_count }
    }

    #[test]
    fn the_budget_bounds_the_calls_of_all_pools() {
        let pool = Pool { free_count: 4, ..Pool::default() };
        for (abandoned, elsewhere, calls) in [(20, 0, 14), (20, 7, 7), (20, 99, 4), (30, 0, 4), (40, 0, 4)] {
            assert_eq!(experienced().call_count(&pool, budget(abandoned), elsewhere), calls);
        }
    }

    /// The calls for ten free agents, with a budget that allows 30 more.
    fn calls_for_ten_agents(pacer: &Pacer) -> usize {
        pacer.call_count(&Pool { free_count: 10, ..Pool::default() }, budget(0), 0)
    }

    #[test]
    fn a_dozen_answers_in_a_row_halve_the_calls() {
        let mut pacer = experienced();
        let before = calls_for_ten_agents(&pacer);
        (0..12).for_each(|_| pacer.record_answer(10_000));
        let after = calls_for_ten_agents(&pacer);
        assert!(after <= before / 2, "{before} calls, then {after}");
    }

    #[test]
    fn a_dozen_unanswered_calls_in_a_row_start_no_burst() {
        let mut pacer = experienced();
        for _ in 0..500 {
            pacer.record_answer(10_000);
            pacer.record_no_answer(27_000);
        }
        let before = calls_for_ten_agents(&pacer);
        (0..12).for_each(|_| pacer.record_no_answer(27_000));
        let after = calls_for_ten_agents(&pacer);
        assert!(after <= before + 2, "{before} calls, then {after}");
    }

    #[test]
    fn a_new_pacer_dials_progressively() {
        let pool = Pool { free_count: 4, ringing_ms: &[1_000], ..Pool::default() };
        assert_eq!(Pacer::default().call_count(&pool, budget(0), 0), 3);
    }

    #[test]
    fn a_call_is_placed_for_an_agent_only_when_the_wrap_up_ends_before_the_answer() {
        let calls = |wrap_up_ms: &[i64]| {
            experienced().call_count(&Pool { wrap_up_ms, ..Pool::default() }, budget(0), 0)
        };
        assert_eq!((calls(&[0]), calls(&[10_000])), (0, 4));
    }
}
