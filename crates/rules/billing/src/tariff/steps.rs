//! How the time of one piece of work is rounded.

use crate::tariff::increments::billed;
use trunkline_model::facts::{Rounding, Seconds, Steps};
use trunkline_model::vocabulary::Millis;

/// The billed time for `measured`: zero for zero, otherwise rounded by the contract's rule and at least the first increment.
pub(crate) fn rounded(steps: &Steps, measured: Millis) -> Millis {
    if measured <= Millis::ZERO {
        return Millis::ZERO;
    }
    let whole = |up: i64| Millis(measured.0.saturating_add(up) / 1_000 * 1_000);
    let measured = match steps.seconds {
        Seconds::Kept => measured,
        Seconds::Down => whole(0).max(Millis(1)),
        Seconds::Up => whole(999),
    };
    match steps.rounding {
        Rounding::Up => billed(measured, steps.first_ms, steps.next_ms),
        Rounding::Nearest => nearest(measured, steps.first_ms, steps.next_ms),
    }
}

/// As [`billed`] for a positive time, but time beyond the first increment is rounded half-up to the nearest step.
fn nearest(measured: Millis, first: Millis, next: Millis) -> Millis {
    let (first, next) = (first.0.max(1), next.0.max(1));
    let beyond = (measured.0 - first).max(0);
    let below = beyond - beyond % next;
    let rounded = if beyond - below >= next - next / 2 { below.saturating_add(next) } else { below };
    Millis(first.saturating_add(rounded))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_goes_to_the_nearest_step_and_never_below_the_first() {
        let near = |secs: i64, step: i64| {
            let step = Millis::from_secs(step);
            let steps = Steps { first_ms: step, next_ms: step, rounding: Rounding::Nearest, ..Steps::EXACT };
            rounded(&steps, Millis::from_secs(secs)).0 / 1_000
        };
        let rows = [
            (0, 0, 0),
            (1, 6, 60),
            (7, 6, 60),
            (29, 30, 60),
            (30, 30, 60),
            (31, 30, 60),
            (59, 60, 60),
            (61, 60, 60),
            (85, 84, 60),
            (121, 120, 120),
        ];
        for (secs, by_six, by_minute) in rows {
            assert_eq!((near(secs, 6), near(secs, 60)), (by_six, by_minute), "{secs} s");
        }
        let mix = [0, 1, 5, 6, 7, 29, 30, 31, 59, 60, 61, 85, 119, 120, 121, 3600];
        assert_eq!([6, 60].map(|step| mix.iter().map(|secs| near(*secs, step)).sum::<i64>()), [4338, 4620]);
    }

    #[test]
    fn parts_of_a_second_count_as_agreed() {
        let minute = Millis::from_secs(60);
        let charge = |seconds| {
            let steps = Steps { first_ms: minute, next_ms: minute, seconds, ..Steps::EXACT };
            rounded(&steps, Millis(60_400)).0 / 1_000
        };
        assert_eq!([Seconds::Down, Seconds::Up, Seconds::Kept].map(charge), [60, 120, 120]);
        let down = Steps { first_ms: minute, next_ms: minute, seconds: Seconds::Down, ..Steps::EXACT };
        assert_eq!([0, 400].map(|ms| rounded(&down, Millis(ms))), [Millis::ZERO, minute]);
    }
}
