//! Decides whether a failed round is played again.
//!
//! Another program on the machine can delay a takeover or an audio packet once. A slow product is late each time, and a broken
//! one is late by far more.

/// The most by which a round may exceed a time limit and still be repeated, in ms.
pub const OVERSHOOT_MS_MAX: i64 = 750;
pub const REPEAT_COUNT_MAX: usize = 2;

/// The largest overshoot of a round that may be repeated: every check that failed is a time limit, missed by at most
/// [`OVERSHOOT_MS_MAX`]. `overshoots_ms` has an entry for each time limit that was measured, negative where it held.
pub fn repeatable(failed_count: usize, overshoots_ms: &[i64]) -> Option<i64> {
    let missed = || overshoots_ms.iter().copied().filter(|ms| *ms > 0);
    missed().max().filter(|ms| *ms <= OVERSHOOT_MS_MAX && missed().count() == failed_count)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_round_that_missed_time_limits_narrowly_is_repeated() {
        for (what, failed_count, overshoots_ms, expected) in [
            ("passed", 0, &[-900, 0][..], None),
            ("a late takeover", 1, &[-900, 200], Some(200)),
            ("both limits, at the bound", 2, &[750, 200], Some(750)),
            ("above the bound", 1, &[751, -100], None),
            ("ten seconds of silence and a late takeover", 2, &[8_500, 200], None),
            ("no takeover, so nothing was measured", 1, &[-900], None),
            ("no takeover and a short silence", 2, &[100], None),
            ("a doubled contact and a late takeover", 2, &[-900, 200], None),
        ] {
            assert_eq!(repeatable(failed_count, overshoots_ms), expected, "{what}");
        }
    }
}
