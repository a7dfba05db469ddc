//! One simulated shift of a campaign.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

use trunkline_model::kernel::Rng;
use trunkline_pacing::{ABANDON_AFTER_MS, Budget, Pacer, Pool, TICK_MS};

use super::ratio::{RatioController, RatioSettings};
use super::world::{self, World};

/// The conversations of earlier days that the pacer has seen.
const EARLIER_CALL_COUNT: usize = 300;

#[derive(Debug, Clone, Copy)]
pub(super) enum Pacing {
    Progressive,
    Ratio(RatioSettings),
    Predictive,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct ShiftTotals {
    /// Agents' time in conversations and wrap-up.
    pub(super) busy_ms: i64,
    pub(super) idle_ms: i64,
    pub(super) budget: Budget,
    /// Whether the abandon rate was over the limit at any moment.
    pub(super) exceeded: bool,
}

impl ShiftTotals {
    pub(super) fn utilisation_percent(&self) -> f64 {
        100.0 * self.busy_ms as f64 / (self.busy_ms + self.idle_ms) as f64
    }
}

/// What ends at a moment.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Ending {
    Ringing { answered: bool },
    Waiting,
    Talk,
    WrapUp,
    Break,
    Tick,
}

struct Shift<'a> {
    world: World<'a>,
    rng: Rng,
    answer_rates: Vec<f64>,
    now: i64,
    /// By time; the last number is when that began.
    endings: BinaryHeap<Reverse<(i64, Ending, i64)>>,
    free_count: usize,
    // These four hold the times at which each began.
    ringing: Vec<i64>,
    waiting: VecDeque<i64>,
    talking: Vec<i64>,
    wrapping_up: Vec<i64>,
    /// Only for predictive pacing.
    pacer: Option<Pacer>,
    totals: ShiftTotals,
}

/// Plays a shift. A seed gives each way of pacing the same answer rates.
pub(super) fn play(
    world: World,
    agent_count: usize,
    limit_basis_points: u32,
    pacing: Pacing,
    seed: u64,
) -> ShiftTotals {
    let mut rng = Rng(seed);
    let budget = Budget { limit_basis_points, connected_count: 0, abandoned_count: 0 };
    let mut shift = Shift {
        world,
        answer_rates: world.answer_rates(&mut rng),
        pacer: matches!(pacing, Pacing::Predictive).then(|| experienced_pacer(world, &mut rng)),
        rng,
        now: 0,
        endings: BinaryHeap::from([Reverse((0, Ending::Tick, 0))]),
        free_count: agent_count,
        ringing: Vec::new(),
        waiting: VecDeque::new(),
        talking: Vec::new(),
        wrapping_up: Vec::new(),
        totals: ShiftTotals { busy_ms: 0, idle_ms: 0, budget, exceeded: false },
    };
    let mut controller = match pacing {
        Pacing::Ratio(settings) => Some(RatioController::new(settings, agent_count)),
        Pacing::Progressive | Pacing::Predictive => None,
    };
    while let Some(Reverse((at, ending, began_at))) = shift.endings.pop()
        && at <= world.shift_minutes as i64 * 60_000
    {
        shift.advance(at);
        shift.end(ending, began_at);
        shift.connect();
        let call_count = shift.call_count(ending == Ending::Tick, controller.as_mut());
        (0..call_count).for_each(|_| shift.dial());
    }
    shift.totals
}

fn experienced_pacer(world: World, rng: &mut Rng) -> Pacer {
    let (mut pacer, mut answered_count) = (Pacer::default(), 0);
    while answered_count < EARLIER_CALL_COUNT {
        match world::call(rng, 0.3) {
            (false, after_ms) => pacer.record_no_answer(after_ms),
            (true, after_ms) => {
                pacer.record_answer(after_ms);
                pacer.record_talk(world.talk_ms(rng));
                pacer.record_wrap_up(world::wrap_up_ms(rng), world::break_ms(rng).is_none());
                answered_count += 1;
            }
        }
    }
    pacer
}

impl Shift<'_> {
    fn advance(&mut self, to: i64) {
        self.totals.busy_ms += (to - self.now) * (self.talking.len() + self.wrapping_up.len()) as i64;
        self.totals.idle_ms += (to - self.now) * self.free_count as i64;
        self.now = to;
    }

    fn schedule(&mut self, ending: Ending, after_ms: i64) {
        self.endings.push(Reverse((self.now + after_ms, ending, self.now)));
    }

    fn record(&mut self, record: impl FnOnce(&mut Pacer)) {
        if let Some(pacer) = &mut self.pacer {
            record(pacer);
        }
    }

    fn end(&mut self, ending: Ending, began_at: i64) {
        let lasted_ms = self.now - began_at;
        let remove = |times: &mut Vec<i64>| {
            times.swap_remove(times.iter().position(|at| *at == began_at).expect("what ends has begun"));
        };
        match ending {
            Ending::Ringing { answered: true } => {
                remove(&mut self.ringing);
                self.record(|pacer| pacer.record_answer(lasted_ms));
                self.waiting.push_back(self.now);
                self.schedule(Ending::Waiting, ABANDON_AFTER_MS);
            }
            Ending::Ringing { answered: false } => {
                remove(&mut self.ringing);
                self.record(|pacer| pacer.record_no_answer(lasted_ms));
            }
            Ending::Waiting if self.waiting.front() == Some(&began_at) => {
                self.waiting.pop_front();
                self.totals.budget.abandoned_count += 1;
                self.totals.exceeded |= !self.totals.budget.within_limit();
            }
            Ending::Waiting => {}
            Ending::Talk => {
                remove(&mut self.talking);
                self.record(|pacer| pacer.record_talk(lasted_ms));
                self.wrapping_up.push(self.now);
                let wrap_up_ms = world::wrap_up_ms(&mut self.rng);
                self.schedule(Ending::WrapUp, wrap_up_ms);
            }
            Ending::WrapUp => {
                remove(&mut self.wrapping_up);
                let break_ms = world::break_ms(&mut self.rng);
                self.record(|pacer| pacer.record_wrap_up(lasted_ms, break_ms.is_none()));
                match break_ms {
                    Some(break_ms) => self.schedule(Ending::Break, break_ms),
                    None => self.free_count += 1,
                }
            }
            Ending::Break => self.free_count += 1,
            Ending::Tick => self.schedule(Ending::Tick, TICK_MS),
        }
    }

    fn connect(&mut self) {
        while self.free_count > 0 && self.waiting.pop_front().is_some() {
            self.free_count -= 1;
            self.totals.budget.connected_count += 1;
            self.talking.push(self.now);
            let talk_ms = self.world.talk_ms(&mut self.rng);
            self.schedule(Ending::Talk, talk_ms);
        }
    }

    fn call_count(&self, tick: bool, controller: Option<&mut RatioController>) -> usize {
        // Only the pacer reads the ages; the others count.
        let pool = Pool {
            free_count: self.free_count,
            waiting_count: self.waiting.len(),
            ringing_ms: &self.ringing,
            talking_ms: &self.talking,
            wrap_up_ms: &self.wrapping_up,
        };
        match (controller, &self.pacer) {
            (Some(controller), _) if tick => {
                controller.call_count(self.now / TICK_MS, &pool, self.totals.budget)
            }
            (Some(_), _) => 0,
            (None, Some(pacer)) if tick => {
                let ages = |times: &[i64]| times.iter().map(|at| self.now - at).collect::<Vec<_>>();
                let [ringing_ms, talking_ms, wrap_up_ms] =
                    &[pool.ringing_ms, pool.talking_ms, pool.wrap_up_ms].map(ages);
                pacer.call_count(&Pool { ringing_ms, talking_ms, wrap_up_ms, ..pool }, self.totals.budget, 0)
            }
            (None, _) => pool.progressive_count(),
        }
    }

    fn dial(&mut self) {
        let (answered, after_ms) =
            world::call(&mut self.rng, self.answer_rates[(self.now / 60_000) as usize]);
        self.ringing.push(self.now);
        self.schedule(Ending::Ringing { answered }, after_ms);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pacing::world::AnswerRate;

    fn world(answer_rate: AnswerRate, shift_minutes: usize) -> World<'static> {
        World { answer_rate, talks_ms: &[20_000, 60_000, 180_000], shift_minutes }
    }

    #[test]
    fn the_pacer_keeps_the_limit_at_every_moment_and_answer_rate() {
        let mut abandoned_count = 0;
        let rates = [0.05, 0.3, 0.7, 1.0].map(AnswerRate::Steady);
        for (seed, rate) in (0..).zip(rates.into_iter().chain([AnswerRate::Drifting, AnswerRate::Shocks])) {
            for (agent_count, limit) in [(1, 300), (5, 300), (20, 100), (20, 300)] {
                let totals = play(world(rate, 65), agent_count, limit, Pacing::Predictive, seed);
                assert!(!totals.exceeded, "{rate:?}, {agent_count} agents: {totals:?}");
                abandoned_count += totals.budget.abandoned_count;
            }
        }
        assert!(abandoned_count > 0, "the pacer took no risk");
    }

    #[test]
    fn a_ratio_controller_breaks_the_limit_when_answers_leap() {
        let settings =
            RatioSettings { counts_talking: true, ratio_max: 3.0, free_target: 0.0, limit_percent: 100 };
        assert!(play(world(AnswerRate::Shocks, 65), 20, 300, Pacing::Ratio(settings), 1).exceeded);
    }

    #[test]
    fn the_pacer_keeps_agents_busier_than_progressive_dialling() {
        let utilisation =
            |pacing| play(world(AnswerRate::Steady(0.3), 120), 20, 300, pacing, 1).utilisation_percent();
        assert!(utilisation(Pacing::Predictive) > utilisation(Pacing::Progressive) + 10.0);
    }

    /// Three calls in ten are answered after 12 s, one fails after 3 s, and six end after 27 s.
    #[test]
    fn progressive_dialling_leaves_an_agent_idle_for_67_seconds_a_conversation() {
        let totals = play(world(AnswerRate::Steady(0.3), 20_000), 1, 300, Pacing::Progressive, 1);
        let idle_seconds = totals.idle_ms / totals.budget.connected_count as i64 / 1_000;
        assert!((64..=70).contains(&idle_seconds), "{idle_seconds}");
    }
}
