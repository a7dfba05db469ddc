//! Admits desks' requests a few at a time, so that Raft's tasks on the same worker never wait behind thousands of them.
//!
//! After an outage every desk sends a heartbeat and opens its stream again. Gateways limit the requests that they have in flight,
//! so a request that sleeps here also holds back its successor.

use tokio::sync::Semaphore;

/// How many requests of each kind are admitted before the worker's other tasks have had their turn. To open a stream costs more.
const HEARTBEAT_COUNT_MAX: usize = 8;
const STREAM_COUNT_MAX: usize = 1;

pub struct Admission(Semaphore);

impl Admission {
    pub fn for_heartbeats() -> Self {
        Self(Semaphore::new(HEARTBEAT_COUNT_MAX))
    }

    pub fn for_streams() -> Self {
        Self(Semaphore::new(STREAM_COUNT_MAX))
    }

    /// Waits for the request's turn, in the order of arrival.
    pub async fn admit(&self) {
        let _permit = self.0.acquire().await;
        tokio::task::yield_now().await;
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering};

    use super::*;

    #[tokio::test]
    async fn a_task_behind_a_thousand_requests_runs_before_most_of_them() {
        let (admission, served) = (Arc::new(Admission::for_heartbeats()), Arc::new(AtomicUsize::new(0)));
        let request = |_| {
            let (admission, served) = (admission.clone(), served.clone());
            tokio::spawn(async move {
                admission.admit().await;
                served.fetch_add(1, Ordering::Relaxed);
            })
        };
        let (requests, seen): (Vec<_>, _) = ((0..1_000).map(request).collect(), served.clone());
        let served_before = tokio::spawn(async move { seen.load(Ordering::Relaxed) }).await.unwrap();
        assert!(served_before <= HEARTBEAT_COUNT_MAX, "{served_before}");
        futures::future::try_join_all(requests).await.unwrap();
        assert_eq!(served.load(Ordering::Relaxed), 1_000);
    }
}
