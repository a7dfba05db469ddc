//! A timeout that a pause of this process does not use up.

use std::time::Duration;

use tokio::time::error::Elapsed;

const PART_COUNT: u32 = 5;

/// As [`tokio::time::timeout`], but a pause of the process or its machine, however long, takes only a fifth of `limit`. The work could not
/// go on meanwhile, so the pause says nothing about the disk or the server that it waits for.
///
/// # Errors
/// When the work has not ended after `limit`.
pub async fn timeout<T>(limit: Duration, work: impl Future<Output = T>) -> Result<T, Elapsed> {
    let (part, mut work) = (limit / PART_COUNT, std::pin::pin!(work));
    for _ in 1..PART_COUNT {
        if let Ok(done) = tokio::time::timeout(part, &mut work).await {
            return Ok(done);
        }
    }
    tokio::time::timeout(part, work).await
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT: Duration = Duration::from_millis(200);

    #[tokio::test]
    async fn work_goes_on_after_a_pause_that_was_longer_than_its_limit() {
        let work = async {
            // The runtime has this one thread, so everything stands still.
            std::thread::sleep(2 * LIMIT);
            tokio::time::sleep(Duration::from_millis(5)).await;
        };
        assert_eq!(timeout(LIMIT, work).await, Ok(()));
    }

    #[tokio::test]
    async fn work_that_never_ends_is_given_up_after_the_whole_limit() {
        let began = std::time::Instant::now();
        assert!(timeout(LIMIT, std::future::pending::<()>()).await.is_err());
        assert!(began.elapsed() >= LIMIT);
    }
}
