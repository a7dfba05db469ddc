//! The pauses between attempts, and the loop that repeats an attempt.

use std::future::pending;
use std::pin::pin;
use std::time::Duration;

/// A pause that doubles with each failure in a row, up to a maximum.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Backoff {
    first: Duration,
    max: Duration,
    failure_count: u32,
}

impl Backoff {
    pub const fn doubling(first: Duration, max: Duration) -> Self {
        Self { first, max, failure_count: 0 }
    }

    pub const fn fixed(pause: Duration) -> Self {
        Self::doubling(pause, pause)
    }

    /// The pause after failure `nth`, from 0, for a caller that counts failures itself.
    pub fn pause(&self, nth: u32) -> Duration {
        self.first.saturating_mul(2_u32.saturating_pow(nth)).min(self.max)
    }

    /// Counts a failure, and returns the pause after it.
    pub fn next_pause(&mut self) -> Duration {
        self.failure_count = self.failure_count.saturating_add(1);
        self.pause(self.failure_count - 1)
    }

    /// Starts again from the first pause if `healthy`, the time without a failure, was longer than the maximum.
    pub fn reset_after(&mut self, healthy: Duration) {
        if healthy > self.max {
            self.failure_count = 0;
        }
    }

    /// Counts a failure and sleeps. Returns false if `stop` ends the pause.
    pub async fn wait(&mut self, stop: impl Future<Output = ()>) -> bool {
        tokio::time::timeout(self.next_pause(), stop).await.is_err()
    }

    /// Repeats `attempt` until it succeeds or `again` declines its error. A deadline or a count of attempts belongs in `again`.
    pub async fn retry<T, E, F: Future<Output = Result<T, E>>>(
        self,
        attempt: impl FnMut() -> F,
        again: impl FnMut(&E) -> bool,
    ) -> Result<T, E> {
        self.retry_until(pending(), attempt, again).await
    }

    /// As [`Backoff::retry`], but returns the last error if `stop` ends a pause. An attempt is never cut short.
    pub async fn retry_until<T, E, F: Future<Output = Result<T, E>>>(
        mut self,
        stop: impl Future<Output = ()>,
        mut attempt: impl FnMut() -> F,
        mut again: impl FnMut(&E) -> bool,
    ) -> Result<T, E> {
        let mut stop = pin!(stop);
        loop {
            let error = match attempt().await {
                Err(error) if again(&error) => error,
                decided => return decided,
            };
            if !self.wait(stop.as_mut()).await {
                return Err(error);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::future::ready;

    use super::*;

    #[test]
    fn pauses_double_up_to_the_maximum_and_start_again_after_a_longer_healthy_time() {
        let mut backoff = Backoff::doubling(Duration::from_secs(1), Duration::from_secs(5));
        let pauses = [0, 0, 5, 0, 6].map(|healthy| {
            backoff.reset_after(Duration::from_secs(healthy));
            backoff.next_pause().as_secs()
        });
        assert_eq!((pauses, backoff.pause(u32::MAX).as_secs()), ([1, 2, 4, 5, 1], 5));
    }

    #[tokio::test]
    async fn an_attempt_is_repeated_until_it_is_decided_or_stopped() {
        let answers = || {
            let mut answers = [Err(1), Err(2), Ok(3)].into_iter();
            move || ready(answers.next().unwrap())
        };
        let backoff = Backoff::fixed(Duration::ZERO);
        assert_eq!(backoff.retry(answers(), |_| true).await, Ok(3));
        assert_eq!(backoff.retry(answers(), |error| *error < 2).await, Err(2));
        assert_eq!(backoff.retry_until(ready(()), answers(), |_| true).await, Err(1));
    }
}
