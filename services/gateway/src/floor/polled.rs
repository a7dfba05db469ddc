//! Shares the answer of a service among all supervisors who watch, so that the service's load does not grow with their number.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::watch;
use tonic::Status;

type Outcome<T> = Result<Arc<T>, Status>;

struct State<T> {
    /// The last outcome, and when it arrived.
    last: Option<(Instant, Outcome<T>)>,
    refreshing: bool,
}

/// The last answer to a question, and at most one request for a newer one.
pub(super) struct Polled<T> {
    state: watch::Sender<State<T>>,
    fresh_for: Duration,
}

impl<T: Send + Sync + 'static> Polled<T> {
    pub(super) fn new(fresh_for: Duration) -> Self {
        Self { state: watch::Sender::new(State { last: None, refreshing: false }), fresh_for }
    }

    /// The last outcome if it is at most `age_max` old, otherwise the next one. `fetch` runs when the last one is not fresh, and
    /// goes on when the caller leaves.
    pub(super) async fn get(
        &self,
        age_max: Duration,
        fetch: impl Future<Output = Result<T, Status>> + Send + 'static,
    ) -> Outcome<T> {
        let (mut usable, mut start) = (None, false);
        self.state.send_if_modified(|state| {
            let within = |age: Duration| state.last.as_ref().filter(|(at, _)| at.elapsed() < age);
            usable = within(age_max.max(self.fresh_for)).map(|(_, outcome)| outcome.clone());
            start = within(self.fresh_for).is_none() && !state.refreshing;
            state.refreshing |= start;
            false
        });
        if start {
            let state = self.state.clone();
            // After a panic no refresh would begin again.
            trunkline_runtime::health::spawn_vital("gateway floor refresh", async move {
                let outcome = fetch.await.map(Arc::new);
                state.send_replace(State { last: Some((Instant::now(), outcome)), refreshing: false });
            });
        }
        if let Some(outcome) = usable {
            return outcome;
        }
        let mut changes = self.state.subscribe();
        let next =
            changes.wait_for(|state| !state.refreshing).await.ok().and_then(|state| state.last.clone());
        next.map_or_else(|| Err(Status::unavailable("the gateway is shutting down")), |(_, outcome)| outcome)
    }
}

#[cfg(test)]
mod tests {
    use tokio::sync::oneshot;

    use super::*;

    const LONG: Duration = Duration::from_secs(3_600);

    #[tokio::test]
    async fn callers_share_one_request_and_an_old_answer_serves_while_the_next_is_under_way() {
        let polled = Polled::<u32>::new(Duration::ZERO);
        let (first, second) =
            tokio::join!(polled.get(LONG, async { Ok(1) }), polled.get(LONG, async { Ok(2) }));
        assert_eq!((*first.unwrap(), *second.unwrap()), (1, 1));
        let (send, slow) = oneshot::channel();
        assert_eq!(*polled.get(LONG, async { Ok(slow.await.unwrap()) }).await.unwrap(), 1);
        send.send(3).unwrap();
        assert_eq!(*polled.get(Duration::ZERO, async { Ok(4) }).await.unwrap(), 3);
    }
}
