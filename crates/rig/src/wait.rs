//! Polls for conditions, with limits that tolerate a busy machine.

use std::fmt::Display;
use std::time::{Duration, Instant};

use crate::Failure;

/// The timeout for anything whose duration is not under test. It is very generous: what takes longer will never happen.
pub const PATIENCE: Duration = Duration::from_secs(120);
const PAUSE_MIN: Duration = Duration::from_millis(50);

/// Polls until the result is `Ok`, for at most [`PATIENCE`]. An `Err` says what is still missing.
///
/// # Errors
/// On timeout; the failure names `what` was awaited, and what was last missing.
pub async fn until<T, E: Display>(what: &str, ask: impl AsyncFnMut() -> Result<T, E>) -> Result<T, Failure> {
    within(PATIENCE, what, ask).await
}

/// As [`until`], with a time limit that is itself under test.
pub async fn within<T, E: Display>(
    limit: Duration,
    what: &str,
    mut ask: impl AsyncFnMut() -> Result<T, E>,
) -> Result<T, Failure> {
    let begun = Instant::now();
    loop {
        let asked = Instant::now();
        match ask().await {
            Ok(answer) => return Ok(answer),
            Err(missing) if begun.elapsed() > limit => {
                let seconds = limit.as_secs_f32();
                return Err(Failure::new(format!("{what} did not come within {seconds} s: {missing}")));
            }
            // An expensive poll leaves at least half of the time to the awaited work.
            Err(_) => tokio::time::sleep(PAUSE_MIN.max(asked.elapsed())).await,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn what_comes_is_given_and_what_does_not_is_named() {
        let mut count = 0;
        let third = until("the third answer", async || {
            count += 1;
            if count < 3 { Err(format!("{count} answers")) } else { Ok(count) }
        });
        assert_eq!(third.await.unwrap(), 3);
        let never = within(Duration::ZERO, "the moon", async || Err::<(), _>("clouds")).await;
        assert_eq!(never.unwrap_err().to_string(), "the moon did not come within 0 s: clouds");
    }
}
