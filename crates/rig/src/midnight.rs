//! Keeps a run within one day: figures of "today" and of the running month begin anew at midnight.

use std::time::Duration;

const MINUTE_MS: i64 = 60_000;
const HOUR_MS: i64 = 60 * MINUTE_MS;
/// Longer than a test or the calls of a smoke run take.
const RUN_MS_MAX: i64 = 5 * MINUTE_MS;
/// The hours of UTC that end with midnight in UTC, London or Berlin, in summer or in winter. The sample documents have these zones.
const LAST_HOURS: [i64; 3] = [21, 22, 23];

/// How long a run that begins at this Unix time must wait, so that no day ends during it. Nearly always zero.
pub fn wait_for_midnight(now_ms: i64) -> Duration {
    let left_ms = HOUR_MS - now_ms.rem_euclid(HOUR_MS);
    let near = LAST_HOURS.contains(&(now_ms / HOUR_MS % 24)) && left_ms <= RUN_MS_MAX;
    Duration::from_millis(if near { left_ms.unsigned_abs() } else { 0 })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_five_minutes_of_a_day_wait() {
        for (hour, minute, expected) in
            [(21, 58, 2), (22, 54, 0), (22, 55, 5), (23, 0, 0), (23, 59, 1), (0, 58, 0), (12, 58, 0)]
        {
            let now_ms = (20_818 * 24 + hour) * HOUR_MS + minute * MINUTE_MS;
            assert_eq!(wait_for_midnight(now_ms).as_secs(), expected * 60, "{hour}:{minute}");
        }
    }
}
