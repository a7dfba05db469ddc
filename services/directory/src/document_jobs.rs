//! Plans and applies that may outlast a request's deadline. The same request again waits for the same work.
//!
//! One runs at a time, because a large document takes many times its size in memory.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Mutex;
use tokio::time::Instant;
use tracing::Instrument as _;

/// How long an answer waits for its request to come again. An older plan is made anew.
const KEPT_FOR: Duration = Duration::from_secs(30);

struct Unclaimed<T> {
    request_digest: u64,
    finished_at: Instant,
    answer: T,
}

pub(crate) struct DocumentJobs<T> {
    /// The running job holds the lock.
    unclaimed: Arc<Mutex<Vec<Unclaimed<T>>>>,
    kept_for: Duration,
}

impl<T> Default for DocumentJobs<T> {
    fn default() -> Self {
        Self { unclaimed: Arc::default(), kept_for: KEPT_FOR }
    }
}

impl<T: Send + 'static> DocumentJobs<T> {
    /// Once `work` has begun, it goes on when this is cancelled, and `unanswered` then sees its result. `None` after a panic.
    pub(crate) async fn run(
        &self,
        request_digest: u64,
        work: impl Future<Output = T> + Send + 'static,
        unanswered: impl FnOnce(&mut T) + Send + 'static,
    ) -> Option<T> {
        let mut unclaimed = Arc::clone(&self.unclaimed).lock_owned().await;
        unclaimed.retain(|it| it.finished_at.elapsed() < self.kept_for);
        if let Some(index) = unclaimed.iter().position(|it| it.request_digest == request_digest) {
            return Some(unclaimed.remove(index).answer);
        }
        let (sender, receiver) = tokio::sync::oneshot::channel();
        let job = async move {
            let (began, answer) = (Instant::now(), work.await);
            // The other answers could not be claimed meanwhile.
            unclaimed.iter_mut().for_each(|it| it.finished_at += began.elapsed());
            if let Err(mut answer) = sender.send(answer) {
                unanswered(&mut answer);
                unclaimed.push(Unclaimed { request_digest, finished_at: Instant::now(), answer });
            }
        };
        tokio::spawn(job.in_current_span());
        receiver.await.ok()
    }
}

#[cfg(test)]
mod tests {
    use std::future::ready;
    use std::task::{Context, Waker};

    use super::*;

    #[tokio::test]
    async fn a_repeated_request_gets_the_answer_of_the_cancelled_one_once() {
        for (kept_for, expected) in [(Duration::MAX, "first, late"), (Duration::ZERO, "again")] {
            let (jobs, (finish, finished)) =
                (DocumentJobs { kept_for, ..DocumentJobs::default() }, tokio::sync::oneshot::channel());
            let first =
                jobs.run(1, async { finished.await.unwrap() }, |it: &mut String| it.push_str(", late"));
            assert!(Box::pin(first).as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());
            finish.send("first".to_owned()).unwrap();
            let run = async |digest, answer: &str| {
                jobs.run(digest, ready(answer.to_owned()), |_| ()).await.unwrap()
            };
            assert_eq!(run(2, "other").await, "other");
            assert_eq!(run(1, "again").await, expected);
            assert_eq!(run(1, "anew").await, "anew");
        }
    }
}
