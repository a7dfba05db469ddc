//! A circuit breaker. Without it, a command would wait out the silence of a place once for each of its files.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::Notify;
use trunkline_runtime::deadline::Deadline;

use super::PlaceError;

pub(crate) struct Breaker {
    silence_max: Duration,
    answer_count: AtomicU64,
    open_until: Mutex<Option<Deadline>>,
    opened: Notify,
}

impl Breaker {
    pub fn new(silence_max: Duration) -> Self {
        Self {
            silence_max,
            answer_count: AtomicU64::new(0),
            open_until: Mutex::new(None),
            opened: Notify::new(),
        }
    }

    /// The place is silent when a request has failed after `silence_max` in which no other was answered. The requests under way then
    /// fail too, and so do new ones for a third of that time.
    pub async fn pass<T>(
        &self,
        request: impl Future<Output = Result<T, PlaceError>>,
    ) -> Result<T, PlaceError> {
        if self.open_until.lock().is_some_and(|it| !it.passed()) {
            return Err(PlaceError::Silent);
        }
        let (long, answer_count) =
            (Deadline::after(self.silence_max), self.answer_count.load(Ordering::Relaxed));
        let result = tokio::select! {
            biased;
            result = request => result,
            () = self.opened.notified() => return Err(PlaceError::Silent),
        };
        if matches!(result, Ok(_) | Err(PlaceError::Missing)) {
            self.answer_count.fetch_add(1, Ordering::Relaxed);
        } else if long.passed() && answer_count == self.answer_count.load(Ordering::Relaxed) {
            *self.open_until.lock() = Some(Deadline::after(self.silence_max / 3));
            self.opened.notify_waiters();
            return Err(PlaceError::Silent);
        }
        result
    }
}

#[cfg(test)]
mod tests {
    use std::future::{pending, ready};

    use super::*;

    #[tokio::test]
    async fn a_silent_request_ends_the_others_unless_one_was_answered_meanwhile() {
        let (breaker, failed) =
            (Breaker::new(Duration::ZERO), PlaceError::Failed { action: "read", reason: String::new() });
        let beside_an_answer = async { breaker.pass(ready(Ok(()))).await.and(Err::<(), _>(failed.clone())) };
        assert_eq!(breaker.pass(beside_an_answer).await, Err(failed.clone()));
        let ended =
            tokio::join!(biased; breaker.pass::<()>(pending()), breaker.pass::<()>(ready(Err(failed))));
        assert_eq!(ended, (Err(PlaceError::Silent), Err(PlaceError::Silent)));
        assert_eq!(breaker.pass(ready(Ok(()))).await, Ok(()));
    }
}
