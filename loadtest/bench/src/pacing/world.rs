//! The people that a simulated campaign calls, and its agents' habits. docs/reference/performance.md describes them.

use std::f64::consts::TAU;

use trunkline_model::kernel::Rng;

/// From the permit until the phone rings.
const SETUP_MS: i64 = 2_000;
const RING_MS_MAX: i64 = 25_000;
const FAILURE_SHARE: f64 = 0.1;
const FAILURE_MS: i64 = 3_000;

/// How the share of answered calls moves during a shift.
#[derive(Debug, Clone, Copy)]
pub(super) enum AnswerRate {
    /// Between 15 and 50 %, with a jump every two hours on average.
    Drifting,
    /// 15 %, but 90 % in the last ten minutes of each hour.
    Shocks,
    Steady(f64),
}

#[derive(Debug, Clone, Copy)]
pub(super) struct World<'a> {
    pub(super) answer_rate: AnswerRate,
    /// Real talk times. Without any, they are drawn from the log-normal fit of the Bank Marketing calls.
    pub(super) talks_ms: &'a [i64],
    pub(super) shift_minutes: usize,
}

impl World<'_> {
    pub(super) fn answer_rates(&self, rng: &mut Rng) -> Vec<f64> {
        let new_level = |rng: &mut Rng| 0.15 + 0.35 * uniform(rng);
        let (mut level, mut drift) = (new_level(rng), 0.0);
        let rate = |minute: usize| match self.answer_rate {
            AnswerRate::Steady(rate) => rate,
            AnswerRate::Shocks if minute % 60 >= 50 => 0.9,
            AnswerRate::Shocks => 0.15,
            AnswerRate::Drifting => {
                if rng.one_in(120) {
                    level = new_level(rng);
                }
                drift = 0.98 * drift + 0.01 * normal(rng);
                (level + drift).clamp(0.15, 0.5)
            }
        };
        (0..=self.shift_minutes).map(rate).collect()
    }

    pub(super) fn talk_ms(&self, rng: &mut Rng) -> i64 {
        rng.pick(self.talks_ms).copied().unwrap_or_else(|| log_normal(rng, 175_000.0, 0.927)).max(1_000)
    }
}

/// Whether a call is answered, and how long after its permit it stops ringing.
pub(super) fn call(rng: &mut Rng, answer_rate: f64) -> (bool, i64) {
    match uniform(rng) {
        draw if draw < answer_rate => loop {
            let ring_ms = log_normal(rng, 9_500.0, 0.45);
            if ring_ms < RING_MS_MAX {
                break (true, SETUP_MS + ring_ms);
            }
        },
        draw if draw > 1.0 - FAILURE_SHARE => (false, FAILURE_MS),
        _ => (false, SETUP_MS + RING_MS_MAX),
    }
}

pub(super) fn wrap_up_ms(rng: &mut Rng) -> i64 {
    log_normal(rng, 12_000.0, 0.6)
}

/// The break that an agent takes after a wrap-up, without notice.
pub(super) fn break_ms(rng: &mut Rng) -> Option<i64> {
    rng.percent(4).then_some(600_000)
}

fn uniform(rng: &mut Rng) -> f64 {
    (rng.next_u64() >> 11) as f64 / (1u64 << 53) as f64
}

/// Box and Muller (1958).
fn normal(rng: &mut Rng) -> f64 {
    (-2.0 * (1.0 - uniform(rng)).ln()).sqrt() * (TAU * uniform(rng)).cos()
}

fn log_normal(rng: &mut Rng, median: f64, sigma: f64) -> i64 {
    (median * (sigma * normal(rng)).exp()) as i64
}
