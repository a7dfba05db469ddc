//! The attempts of one request. A process that hangs keeps its attempt, and the request goes on to the next process meanwhile.

use std::collections::BTreeSet;
use std::pin::Pin;
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tonic::transport::Channel;
use trunkline_runtime::deadline::{self, Deadline};
use trunkline_runtime::grpc;

/// How long a request is unanswered before its process gets a health check, and how long that may take.
const PROBE_AFTER: Duration = Duration::from_secs(1);
const PROBE_TIME_MAX: Duration = Duration::from_secs(1);

/// The unanswered attempts at processes that hang. They are not cancelled: the process may be the only one that can answer, and a command
/// that is sent to it again might take effect twice.
pub(super) struct HungAttempts<F> {
    attempts: FuturesUnordered<Pin<Box<F>>>,
    addresses: BTreeSet<String>,
}

impl<F: Future> HungAttempts<F> {
    pub fn new() -> Self {
        Self { attempts: FuturesUnordered::new(), addresses: BTreeSet::new() }
    }

    /// The attempt's answer. `None` when `hangs` resolves first; the attempt is kept then.
    pub async fn run(
        &mut self,
        address: &str,
        attempt: F,
        hangs: impl Future<Output = ()>,
    ) -> Option<F::Output> {
        let mut attempt = Box::pin(attempt);
        tokio::select! {
            biased;
            answer = &mut attempt => return Some(answer),
            () = hangs => {}
        }
        self.attempts.push(attempt);
        self.addresses.insert(address.to_owned());
        None
    }

    /// The next answer to a kept attempt; `None` when there is no such attempt. Cancel-safe.
    pub async fn next(&mut self) -> Option<F::Output> {
        let answer = self.attempts.next().await;
        if self.attempts.is_empty() {
            self.addresses.clear();
        }
        answer
    }

    /// The processes that this request must not ask again yet.
    pub fn addresses(&self) -> &BTreeSet<String> {
        &self.addresses
    }
}

/// Resolves when a process leaves a health check unanswered. One that works on a long request answers it at once.
pub(super) async fn hangs(channel: Channel) {
    loop {
        Deadline::after(PROBE_AFTER).wait().await;
        if deadline::timeout(PROBE_TIME_MAX, grpc::probe(channel.clone())).await.is_err() {
            return;
        }
    }
}
