//! Computes how many agents are needed, and what callers experience with fewer: Erlang B, C and A.
//!
//! `offered_load` is in erlangs: arrivals per second times mean handle time in seconds. Spans are floating-point
//! seconds here, because these are forecasts; nothing is counted or charged from them.

/// The probability that an arrival finds all of `servers` taken and is lost, by Erlang B. In `[0, 1]`.
///
/// Source: Erlang (1917), as the recurrence `B(0) = 1`, `B(k) = A·B(k−1) / (k + A·B(k−1))`, which never forms a
/// factorial.
pub fn blocking(offered_load: f64, servers: u32) -> f64 {
    (1..=servers).fold(1.0, |b, k| offered_load * b / (f64::from(k) + offered_load * b))
}

/// The fewest servers with which at most `lost` of the arrivals are lost, by Erlang B. `None` when `lost` is not positive, or no
/// number below 2²⁰ does.
pub fn lines_needed(offered_load: f64, lost: f64) -> Option<u32> {
    let possible = lost > 0.0 && (0.0..f64::from(COUNT_MAX)).contains(&offered_load);
    possible.then(|| least(1, |servers| blocking(offered_load, servers) <= lost)).flatten()
}

/// Queue performance when callers never abandon, by Erlang C (M/M/n).
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ErlangC {
    agents: f64,
    offered_load: f64,
    handle_secs: f64,
    /// The probability of waiting, in `[0, 1]`; 1 when the load is more than the agents can carry.
    pub wait_probability: f64,
}

impl ErlangC {
    /// `handle_secs` is the mean handle time, wrap-up included; positive.
    ///
    /// Source: `C = n·B / (n − A·(1 − B))` for `n > A`, with `B` by [`blocking`].
    pub fn new(offered_load: f64, agents: u32, handle_secs: f64) -> Self {
        let b = blocking(offered_load, agents);
        let n = f64::from(agents);
        let stable = n > offered_load;
        let wait_probability = if stable { n * b / (n - offered_load * (1.0 - b)) } else { 1.0 };
        Self { agents: n, offered_load, handle_secs, wait_probability }
    }

    /// Whether the queue does not grow without end.
    pub fn stable(&self) -> bool {
        self.agents > self.offered_load
    }

    /// Share of contacts answered within `threshold_secs`: `1 − C·e^(−(n−A)·t/h)`; zero when unstable.
    pub fn service_level(&self, threshold_secs: f64) -> f64 {
        if !self.stable() {
            return 0.0;
        }
        let spare = (self.agents - self.offered_load) / self.handle_secs;
        1.0 - self.wait_probability * (-spare * threshold_secs).exp()
    }

    /// Mean wait of all contacts in seconds: `C·h / (n − A)`; `None` when unstable, where there is no mean.
    pub fn mean_wait_secs(&self) -> Option<f64> {
        let spare = self.agents - self.offered_load;
        self.stable().then(|| self.wait_probability * self.handle_secs / spare)
    }

    /// Share of the agents' time that is taken, in `[0, 1]`.
    pub fn occupancy(&self) -> f64 {
        (self.offered_load / self.agents).min(1.0)
    }
}

/// The fewest agents with which at least `target` of the contacts are answered within `threshold_secs`, callers never
/// giving up. `None` when `target` is 1 or more, which no number of agents reaches, or no number below 2²⁰ does.
pub fn agents_needed(offered_load: f64, handle_secs: f64, target: f64, threshold_secs: f64) -> Option<u32> {
    if target >= 1.0 || !(0.0..f64::from(COUNT_MAX)).contains(&offered_load) {
        return None;
    }
    least(above(offered_load), |agents| {
        ErlangC::new(offered_load, agents, handle_secs).service_level(threshold_secs) >= target
    })
}

/// Exclusive upper bound of the search for a number of agents or lines.
const COUNT_MAX: u32 = 1 << 20;

/// The smallest whole number above a load.
#[allow(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "truncation is meant, and `as` saturates"
)]
pub(crate) fn above(offered_load: f64) -> u32 {
    (offered_load as u32).saturating_add(1)
}

/// The smallest number from `first` on that satisfies the monotonic predicate `reaches`.
pub(crate) fn least(first: u32, reaches: impl Fn(u32) -> bool) -> Option<u32> {
    let (mut short, mut enough, mut step) = (first, first, 1);
    while !reaches(enough) {
        short = enough + 1;
        enough = enough.saturating_add(step);
        step *= 2;
        if enough >= COUNT_MAX {
            return None;
        }
    }
    while short < enough {
        let middle = short + (enough - short) / 2;
        if reaches(middle) { enough = middle } else { short = middle + 1 }
    }
    Some(enough)
}

/// Queue performance when callers have finite patience, by Erlang A (M/M/n+M).
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ErlangA {
    arrivals: f64,
    /// How fast all agents together finish contacts.
    capacity: f64,
    leaving: f64,
    /// Logarithm of the probability that all agents but one are busy. The probability itself may underflow.
    ln_one_free: f64,
    /// The probability of waiting, in `[0, 1]`.
    pub wait_probability: f64,
    /// The probability of abandoning, in `[0, 1]`.
    pub abandon_probability: f64,
    /// Mean wait of all contacts in seconds, whether answered or given up.
    pub mean_wait_secs: f64,
    /// Mean number of contacts waiting.
    pub mean_queue: f64,
    /// Share of the agents' time that is taken, in `[0, 1]`.
    pub occupancy: f64,
}

/// Three shares that are all called service level where callers give up.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ServedWithin {
    /// Answered in time, of all contacts.
    pub offered: f64,
    /// Answered in time, of those that are answered.
    pub answered: f64,
    /// The *virtual* service level: that of a caller who never abandons, among others who do.
    pub patient: f64,
}

/// Terms of a series, each the previous one times a ratio. Terms are divided by `e^ln_scale` to avoid overflow.
#[derive(Debug, Clone, Copy)]
struct Series {
    term: f64,
    sum: f64,
    weighted: f64,
    ln_scale: f64,
}

impl Series {
    const NEW: Series = Series { term: 1.0, sum: 0.0, weighted: 0.0, ln_scale: 0.0 };

    fn push(&mut self, ratio: f64, weight: f64) {
        const LARGE: f64 = 1e200;
        self.term *= ratio;
        self.sum += self.term;
        self.weighted += weight * self.term;
        if self.term > LARGE {
            self.term /= LARGE;
            self.sum /= LARGE;
            self.weighted /= LARGE;
            self.ln_scale += LARGE.ln();
        }
    }
}

impl ErlangA {
    /// All arguments are positive: contacts a second, mean handle time and mean patience in seconds. Takes one step per agent
    /// and per contact that arrives within the mean patience.
    ///
    /// Source: Palm (1957); the birth-death chain solved from state `n` downwards and upwards, so that the largest terms
    /// are near 1 and no factorial is formed.
    pub fn new(arrivals_per_sec: f64, handle_secs: f64, patience_secs: f64, agents: u32) -> Self {
        let (service, leaving) = (1.0 / handle_secs, 1.0 / patience_secs);
        let capacity = f64::from(agents) * service;
        let (mut below, mut above, mut j) = (Series::NEW, Series::NEW, 0.0);
        for k in (1..=agents).rev() {
            below.push(f64::from(k) * service / arrivals_per_sec, 0.0);
        }
        while above.term > above.sum * 1e-18 || j <= arrivals_per_sec / leaving {
            j += 1.0;
            above.push(arrivals_per_sec / (capacity + j * leaving), j);
        }
        let ln_scale = below.ln_scale.max(above.ln_scale);
        let scale = |series: &Series| (series.ln_scale - ln_scale).exp();
        let full = (-ln_scale).exp();
        let waiting = full + above.sum * scale(&above);
        let all = waiting + below.sum * scale(&below);
        let mean_queue = above.weighted * scale(&above) / all;
        let abandon_probability = leaving * mean_queue / arrivals_per_sec;
        Self {
            arrivals: arrivals_per_sec,
            capacity,
            leaving,
            ln_one_free: (capacity / arrivals_per_sec).ln() - ln_scale - all.ln(),
            wait_probability: waiting / all,
            abandon_probability,
            mean_wait_secs: mean_queue / arrivals_per_sec,
            mean_queue,
            occupancy: arrivals_per_sec * (1.0 - abandon_probability) / capacity,
        }
    }

    /// The shares that are served within `threshold_secs`, which is not negative.
    ///
    /// The wait `s` of a caller who never abandons has the density `v(s) = λ·p(n−1)·e^(λ·(1−e^(−θs))/θ − nμs)`: the callers
    /// ahead are answered or abandon. An ordinary caller is still waiting with probability `e^(−θs)`. The integrals use
    /// Gauss-Legendre quadrature over steps in which the density changes little.
    pub fn served_within(&self, threshold_secs: f64) -> ServedWithin {
        // Positive nodes on [-1, 1] with their weights; the others are their mirror images.
        const NODES: [(f64, f64); 4] = [
            (0.183_434_642_495_649_8, 0.362_683_783_378_362),
            (0.525_532_409_916_329, 0.313_706_645_877_887_3),
            (0.796_666_477_413_626_7, 0.222_381_034_453_374_5),
            (0.960_289_856_497_536_3, 0.101_228_536_290_376_3),
        ];
        let density = |s: f64| {
            let arrived = -self.arrivals * (-self.leaving * s).exp_m1() / self.leaving;
            (self.arrivals.ln() + self.ln_one_free + arrived - self.capacity * s).exp()
        };
        let still_coming = self.arrivals * (-self.leaving * threshold_secs).exp();
        let change = (self.arrivals - self.capacity).abs()
            + (still_coming - self.capacity).abs()
            + (self.arrivals * self.leaving).sqrt()
            + self.leaving;
        let step_count = (threshold_secs * change).ceil().clamp(1.0, STEP_COUNT_MAX);
        let half = threshold_secs / step_count / 2.0;
        let (mut patient, mut offered, mut step) = (0.0, 0.0, 0.0);
        while step < step_count {
            let middle = (2.0 * step + 1.0) * half;
            for (node, weight) in NODES {
                for s in [middle - node * half, middle + node * half] {
                    let served = weight * half * density(s);
                    patient += served;
                    offered += served * (-self.leaving * s).exp();
                }
            }
            step += 1.0;
        }
        let at_once = 1.0 - self.wait_probability;
        let offered = (at_once + offered).min(1.0);
        let answered = (offered / (1.0 - self.abandon_probability)).min(1.0);
        ServedWithin { offered, answered, patient: (at_once + patient).min(1.0) }
    }
}

/// More steps would take too long for an interactive request.
const STEP_COUNT_MAX: f64 = 1e6;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_half_hour_table_of_the_textbooks_comes_out() {
        // 250 calls in 30 min of 210 s; agents, service level within 20 s in percent, mean wait in tenths of a second.
        let rows = [(30, 24, 2087), (31, 45, 747), (34, 82, 127), (36, 92, 49), (40, 99, 7), (42, 100, 3)];
        for (agents, percent, tenths) in rows {
            let it = ErlangC::new(250.0 * 210.0 / 1800.0, agents, 210.0);
            assert_eq!((it.service_level(20.0) * 100.0).round(), f64::from(percent), "{agents}");
            assert_eq!((it.mean_wait_secs().unwrap() * 10.0).round(), f64::from(tenths), "{agents}");
        }
    }

    #[test]
    fn a_load_above_the_agents_has_no_mean_wait_and_no_service() {
        let it = ErlangC::new(10.0, 10, 60.0);
        assert_eq!((it.stable(), it.wait_probability, it.service_level(20.0)), (false, 1.0, 0.0));
        assert_eq!((it.mean_wait_secs(), it.occupancy()), (None, 1.0));
        assert_eq!(agents_needed(10.0, 60.0, 1.0, 20.0), None);
    }

    #[test]
    fn the_published_example_of_impatient_callers_comes_out() {
        let it = ErlangA::new(48.0 / 60.0, 60.0, 120.0, 50);
        let shown = format!(
            "{:.6} {:.6} {:.4} {:.4}",
            it.abandon_probability, it.occupancy, it.mean_wait_secs, it.wait_probability
        );
        assert_eq!(shown, "0.030912 0.930324 3.7095 0.4678");
    }

    #[test]
    fn what_callers_see_who_give_up_comes_out_three_ways() {
        // Agents, contacts an hour, handle time, patience, threshold; offered, answered and virtual service level. Computed with 50
        // digits from the same chain and by quadrature of the density.
        let rows = [
            (14, 200.0, 180.0, 120.0, 20.0, "0.9327296 0.9545304 0.9373721"),
            (10, 200.0, 180.0, 120.0, 20.0, "0.6399413 0.7419298 0.6514778"),
            (34, 500.0, 210.0, 210.0, 20.0, "0.9039365 0.9223493 0.9088066"),
            (50, 2880.0, 60.0, 120.0, 20.0, "0.9430190 0.9730997 0.9679431"),
            (5, 60.0, 240.0, 180.0, 20.0, "0.7079191 0.7980612 0.7112870"),
            (200, 2280.0, 300.0, 1200.0, 20.0, "0.8812795 0.8856236 0.8826464"),
            (1, 12.0, 240.0, 480.0, 20.0, "0.4309523 0.5791908 0.4315002"),
            (20, 300.0, 300.0, 60.0, 30.0, "0.6294984 0.8307081 0.6964963"),
        ];
        for (agents, an_hour, handle_secs, patience_secs, threshold, expected) in rows {
            let it = ErlangA::new(an_hour / 3600.0, handle_secs, patience_secs, agents);
            let it = it.served_within(threshold);
            assert_eq!(
                format!("{:.7} {:.7} {:.7}", it.offered, it.answered, it.patient),
                expected,
                "{agents}"
            );
        }
    }

    #[test]
    fn endless_patience_is_erlang_c_and_in_the_long_run_every_answered_caller_was_answered() {
        let (patient, it) = (ErlangC::new(10.0, 12, 180.0), ErlangA::new(10.0 / 180.0, 180.0, 1e7, 12));
        assert!((patient.service_level(20.0) - it.served_within(20.0).offered).abs() < 1e-4);
        let it = ErlangA::new(48.0 / 60.0, 60.0, 120.0, 45);
        let late = it.served_within(3_600.0);
        assert!(
            (late.answered - 1.0).abs() < 1e-12
                && (late.offered - (1.0 - it.abandon_probability)).abs() < 1e-12
        );
        assert!((late.patient - 1.0).abs() < 1e-12, "{late:?}");
    }

    #[test]
    fn a_load_far_above_or_below_the_agents_is_still_a_number() {
        // Ten calls a second for one agent, and one call an hour for 50,000.
        let lost = ErlangA::new(10.0, 300.0, 3_600.0, 1);
        assert!((lost.occupancy - 1.0).abs() < 1e-9 && lost.abandon_probability > 0.999, "{lost:?}");
        assert!(lost.served_within(20.0).offered < 1e-9);
        let idle = ErlangA::new(1.0 / 3_600.0, 60.0, 60.0, 50_000);
        assert_eq!((idle.wait_probability, idle.served_within(20.0).offered), (0.0, 1.0));
    }

    #[test]
    fn the_least_number_is_found_as_by_trying_each() {
        for wanted in [1, 2, 3, 17, 1_000] {
            assert_eq!(least(1, |it| it >= wanted), Some(wanted));
        }
        assert_eq!(least(5, |_| true), Some(5));
        assert_eq!(least(1, |_| false), None);
    }
}
