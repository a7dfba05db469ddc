//! How long a contact will still wait: a distribution, estimated from how fast its queue has moved lately.
//!
//! For the contact at place k of a queue:
//!
//! - While other contacts wait, agents take contacts out of the queue after certain *gaps*. The gaps have the
//!   mean `m` and the squared coefficient of variation `c²`. Gaps while the queue was empty do not count,
//!   because agents waited for contacts then.
//! - Waiting callers give up at the rate θ: the number of callers who gave up, divided by the time that all
//!   contacts waited.
//! - With j contacts ahead of it, a contact gains a place at the rate `f = 1/m + jθ`. This is the
//!   birth-and-death process of Erlang A (Whitt, Predicting Queueing Delays, 1999).
//! - Other contacts overtake it at the rate ω, by priority or head start. At most three quarters of f count
//!   for that.
//! - The mean wait is the sum of `1 / (f - ω)` over j from 0 to k-1.
//! - The variance is the sum of `(f + ω) / (f - ω)³` over the same j, as for first passages, times c², times
//!   `1 + k/n`, because m is known only from n gaps.
//! - The gamma distribution with this mean and variance gives the quantiles (Wilson and Hilferty 1931).
//!
//! Those gaps are past ones, and miss a queue that has stalled since. The wait of the contact at the head of the queue
//! therefore bounds the estimate from below.
//!
//! People and plans use these estimates. No money and no reported duration comes from them.

use std::collections::VecDeque;

use trunkline_model::vocabulary::{Millis, Timestamp};

/// How many gaps are sampled: enough for a mean, few enough to track changes within the hour.
const GAPS_MAX: usize = 32;
/// With fewer gaps there is no estimate.
const GAPS_MIN: usize = 4;
/// How many past waits are sampled for the abandon rate.
const WAITS_MAX: usize = 128;
/// How many past waits make a queue's recent service level.
const RECENT_COUNT: usize = 50;
/// How many places are calculated one by one. A contact further behind gets the estimate of the last of them.
const PLACE_MAX: u32 = 10_000;

/// How fast a queue moves.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Pace {
    /// Times between contacts that agents took while other contacts waited, the latest last.
    gaps_ms: VecDeque<i64>,
    /// For each contact that left: how long it waited, whether it abandoned, and how many contacts were overtaken since the
    /// previous departure. The latest is last.
    waits_ms: VecDeque<(i64, bool, u32)>,
    /// How many waiting contacts have been overtaken since a contact last left.
    overtaken_count: u32,
    /// When an agent last took a contact while others waited; `None` when the queue has been empty since.
    taken_at: Option<Timestamp>,
}

/// How long a contact will wait.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ExpectedWait {
    /// The wait is shorter with a probability of 50 %.
    pub p50_ms: Millis,
    /// The wait is shorter with a probability of 80 %.
    pub p80_ms: Millis,
    /// The wait is shorter with a probability of 95 %.
    pub p95_ms: Millis,
}

impl ExpectedWait {
    /// An agent is free who can serve the contact.
    pub const NONE: ExpectedWait =
        ExpectedWait { p50_ms: Millis::ZERO, p80_ms: Millis::ZERO, p95_ms: Millis::ZERO };

    /// This estimate, with no quantile below `wait`.
    pub(crate) fn at_least(self, wait: Millis) -> Self {
        Self { p50_ms: self.p50_ms.max(wait), p80_ms: self.p80_ms.max(wait), p95_ms: self.p95_ms.max(wait) }
    }
}

impl Pace {
    /// Records that a new contact was placed ahead of `count` waiting contacts.
    pub(crate) fn came_before(&mut self, count: u32) {
        self.overtaken_count = self.overtaken_count.saturating_add(count);
    }

    /// Records that a contact left after `waited`, `answered` by an agent or not. `others` contacts still wait in its queue.
    pub(crate) fn departed(&mut self, at: Timestamp, waited: Millis, answered: bool, others: usize) {
        let overtaken = std::mem::take(&mut self.overtaken_count);
        self.waits_ms.push_back((waited.0.max(0), !answered, overtaken));
        if self.waits_ms.len() > WAITS_MAX {
            self.waits_ms.pop_front();
        }
        if answered && let Some(before) = self.taken_at {
            self.gaps_ms.push_back(at.since(before).0.max(0));
            if self.gaps_ms.len() > GAPS_MAX {
                self.gaps_ms.pop_front();
            }
        }
        if answered || others == 0 {
            self.taken_at = (others > 0).then_some(at);
        }
    }

    /// Whether the last contacts to leave were answered within `threshold` as often as the target says. A contact that left
    /// unanswered within the threshold does not count.
    pub(crate) fn reaches(&self, target_basis_points: u32, threshold: Millis) -> bool {
        let (mut in_time, mut late) = (0, 0);
        for (waited, gave_up, _) in self.waits_ms.iter().rev().take(RECENT_COUNT) {
            late += u32::from(*waited > threshold.0);
            in_time += u32::from(*waited <= threshold.0 && !gave_up);
        }
        in_time * 10_000 >= target_basis_points * (in_time + late)
    }

    /// The expected wait at a queue position, from 1; `None` while there are too few samples.
    #[expect(
        clippy::cast_precision_loss,
        clippy::cast_possible_truncation,
        reason = "an estimate: what is lost is far below what is not known"
    )]
    pub fn expected(&self, place: u32) -> Option<ExpectedWait> {
        let n = self.gaps_ms.len();
        if n < GAPS_MIN {
            return None;
        }
        let count = n as f64;
        let gap = self.gaps_ms.iter().map(|gap| *gap as f64).sum::<f64>() / count;
        let spread = self.gaps_ms.iter().map(|it| (*it as f64 - gap).powi(2)).sum::<f64>() / (count - 1.0);
        // Agents may take several contacts at the same instant. A gap then counts as 1 ms.
        let gap = gap.max(1.0);
        let waited = self.waits_ms.iter().map(|(waited, ..)| *waited as f64).sum::<f64>().max(1.0);
        let gone = self.waits_ms.iter().filter(|(_, gave_up, _)| *gave_up).count() as f64 / waited;
        let overtaken = self.waits_ms.iter().map(|(.., count)| f64::from(*count)).sum::<f64>() / waited;
        // Each place adds 1 / drift to the mean. To the variance it adds that of a first passage, (forward +
        // back) / drift³.
        let (mut mean, mut squares) = (0.0, 0.0);
        for ahead in 0..place.clamp(1, PLACE_MAX) {
            let forward = 1.0 / gap + f64::from(ahead) * gone;
            let drift = (forward - overtaken).max(forward / 4.0);
            mean += 1.0 / drift;
            squares += (forward + overtaken.min(forward * 0.75)) / drift.powi(3);
        }
        let variance = spread / (gap * gap) * squares * (1.0 + f64::from(place.max(1)) / count);
        let quantile = |z: f64| Millis(gamma_quantile(mean, variance, z).round() as i64);
        // The quantiles of the standard normal distribution for 50 %, 80 % and 95 %.
        Some(ExpectedWait { p50_ms: quantile(0.0), p80_ms: quantile(0.841_621), p95_ms: quantile(1.644_854) })
    }
}

/// The quantile of a gamma distribution that belongs to the quantile `z` of the standard normal distribution.
fn gamma_quantile(mean: f64, variance: f64, z: f64) -> f64 {
    if mean <= 0.0 || variance <= 0.0 {
        return mean.max(0.0);
    }
    let shape = mean * mean / variance;
    let cube_root = 1.0 - 1.0 / (9.0 * shape) + z / (3.0 * shape.sqrt());
    mean * cube_root.max(0.0).powi(3)
}

trunkline_model::saved_records!(Pace { gaps_ms, waits_ms, overtaken_count, taken_at });

#[cfg(test)]
mod tests {
    use super::*;

    /// Exact quantiles of the gamma distribution. Shape 1 is the exponential distribution, -ln(1 - p); shape
    /// 5 follows from its series.
    #[test]
    fn quantiles_are_those_of_the_gamma_distribution() {
        for (shape, z, exact) in [
            (1.0, 0.0, std::f64::consts::LN_2),
            (1.0, 0.841_621, 1.609_438),
            (1.0, 1.644_854, 2.995_732),
            (5.0, 0.0, 4.670_909),
            (5.0, 0.841_621, 6.720_979),
            (5.0, 1.644_854, 9.153_519),
        ] {
            let got = gamma_quantile(shape, shape, z);
            assert!((got - exact).abs() / exact < 0.025, "{shape} {z}: {got}, not {exact}");
        }
        assert_eq!(gamma_quantile(0.0, 1.0, 1.0), 0.0);
        assert_eq!(gamma_quantile(5.0, 0.0, 1.0), 5.0);
    }

    #[test]
    fn only_gaps_while_others_wait_count() {
        let mut pace = Pace::default();
        let mut at = Timestamp(0);
        for (gap_s, answered, others) in [
            (1, true, 2),
            (10, true, 1),
            (10, true, 0),
            (1_000, true, 1),
            (10, true, 2),
            (10, true, 1),
            (10, true, 1),
            // The last contact gives up. No contact waits until the next one comes, and the agent waited for
            // that one.
            (5, false, 0),
            (5, true, 1),
        ] {
            at = at + Millis::from_secs(gap_s);
            assert_eq!(pace.expected(1).is_some(), pace.gaps_ms.len() >= GAPS_MIN);
            pace.departed(at, Millis::ZERO, answered, others);
        }
        assert_eq!(pace.gaps_ms, [10_000; 5]);
        pace.waits_ms.clear();
        let steady = pace.expected(3).unwrap();
        assert_eq!((steady.p50_ms, steady.p95_ms), (Millis(30_000), Millis(30_000)));
    }

    /// One caller gives up for every 200 s of waiting, and agents take a contact every 10 s. So the first
    /// place takes 10 s, and the second takes 1 / (1/10 + 1/200) s more.
    #[test]
    fn a_caller_who_gives_up_ahead_shortens_the_wait() {
        let mut pace = Pace::default();
        for nth in 1..=64 {
            pace.departed(Timestamp(nth * 10_000), Millis::from_secs(100), true, 9);
            pace.departed(Timestamp(nth * 10_000), Millis::from_secs(100), false, 9);
        }
        // Half of the 64 + 64 contacts gave up, and each contact waited 100 s: one gave up for every 200 s.
        let second = pace.expected(2).unwrap().p50_ms;
        assert_eq!(second, Millis((10_000.0 + 1.0 / (1.0 / 10_000.0 + 1.0 / 200_000.0_f64)).round() as i64));
    }

    #[test]
    fn a_contact_further_behind_waits_longer_and_its_estimate_is_less_exact() {
        let mut pace = Pace::default();
        let mut at = Timestamp(0);
        for nth in 0..100 {
            at = at + Millis::from_secs(5 + 7 * (nth % 4));
            pace.departed(at, Millis::from_secs(100), true, 9);
        }
        assert_eq!(pace.gaps_ms.len(), GAPS_MAX);
        let waits: Vec<ExpectedWait> = (1..20).map(|place| pace.expected(place).unwrap()).collect();
        for pair in waits.windows(2) {
            let spread = |it: &ExpectedWait| it.p95_ms.0 - it.p50_ms.0;
            assert!(pair[0].p50_ms < pair[1].p50_ms && spread(&pair[0]) < spread(&pair[1]), "{pair:?}");
        }
        let first = waits[0];
        assert!(first.p50_ms < first.p80_ms && first.p80_ms < first.p95_ms, "{first:?}");
    }
}
