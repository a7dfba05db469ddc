//! Deadlines that a [pause](crate::pause) of this process does not use up. The work could not go on meanwhile, so the pause says nothing
//! about the disk or the server that it waits for.

use std::time::Duration;

use tokio::time::error::Elapsed;

use crate::pause::running_time;

/// As [`tokio::time::timeout`], in running time.
///
/// # Errors
/// When the work has not ended after `limit`.
pub fn timeout<F: Future>(limit: Duration, work: F) -> impl Future<Output = Result<F::Output, Elapsed>> {
    Deadline::after(limit).limit(work)
}

/// A point in the [running time](running_time) of this process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Deadline(Duration);

impl Deadline {
    pub fn after(limit: Duration) -> Self {
        Self(running_time().saturating_add(limit))
    }

    pub fn left(self) -> Duration {
        self.0.saturating_sub(running_time())
    }

    pub fn passed(self) -> bool {
        self.left().is_zero()
    }

    /// Resolves once the deadline has passed. Cancel-safe.
    pub async fn wait(self) {
        let _ = self.limit(std::future::pending::<()>()).await;
    }

    /// Runs `work` until the deadline. It is polled at least once.
    ///
    /// # Errors
    /// When the work has not ended by then.
    pub fn limit<F: Future>(self, work: F) -> impl Future<Output = Result<F::Output, Elapsed>> {
        // An `async fn` would hold the work twice, as its argument and pinned.
        let mut work = Box::pin(work);
        async move {
            loop {
                match tokio::time::timeout(self.left(), &mut work).await {
                    Err(_) if !self.passed() => {}
                    ended => return ended,
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    #[tokio::test]
    async fn work_goes_on_after_a_pause_that_was_longer_than_its_limit() {
        let work = async {
            let pause = format!("kill -STOP {0}; sleep 3; kill -CONT {0}", std::process::id());
            assert!(Command::new("sh").args(["-c", &pause]).status().unwrap().success());
            tokio::time::sleep(Duration::from_millis(5)).await;
        };
        assert_eq!(timeout(Duration::from_secs(2), work).await, Ok(()));
    }

    #[tokio::test]
    async fn work_that_never_ends_is_given_up_after_the_whole_limit() {
        let (began, limit) = (std::time::Instant::now(), Duration::from_millis(200));
        assert!(timeout(limit, std::future::pending::<()>()).await.is_err());
        assert!(began.elapsed() >= limit);
    }
}
