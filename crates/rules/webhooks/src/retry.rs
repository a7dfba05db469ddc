//! The retry schedule of the Standard Webhooks specification.

use trunkline_model::vocabulary::Millis;

const HOUR: i64 = 3_600;
/// The waits after the first nine failures, in seconds: a little over three days in all.
const DELAYS: [i64; 9] = [5, 300, 1_800, 2 * HOUR, 5 * HOUR, 10 * HOUR, 14 * HOUR, 20 * HOUR, 24 * HOUR];

/// The wait after a delivery's nth failure, from 1; `None` when it is given up.
///
/// The id adds up to 10 % of jitter, so that deliveries that failed together do not return together.
pub fn retry_delay(failure_count: u32, webhook_id: &str) -> Option<Millis> {
    let delay = Millis::from_secs(*DELAYS.get((failure_count as usize).saturating_sub(1))?);
    let jitter = webhook_id.bytes().fold(0, |sum, byte| (sum * 257 + i64::from(byte)) % 1_009);
    Some(delay + Millis(delay.0 * jitter / 10_090))
}

/// The wait after an endpoint has asked for a pause; `None` after three days. It grows with the time for which the delivery has
/// failed, because an endpoint that is down may ask for one second for ever.
pub(crate) fn throttled_delay(asked: Millis, failing_for: Millis) -> Option<Millis> {
    let grown = Millis(failing_for.0 / 10).min(Millis::from_secs(HOUR));
    (failing_for < Millis::from_secs(72 * HOUR)).then(|| asked.max(grown))
}
