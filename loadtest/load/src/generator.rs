//! Places the calls of a plan on time, and holds what callers and phones share.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use crate::audio::Audio;
use crate::caller::{self, CallRecord, Outcome};
use crate::plan::PlannedCall;
use crate::sip::Endpoint;

/// Simulated callers have the country code that ITU-T E.164 keeps in reserve, so no subscriber has their numbers.
pub(crate) const CALLER_PREFIX: &str = "999";
/// The most calls in progress. Further ones fail without an INVITE.
const LIVE_COUNT_MAX: usize = 100_000;

/// How far a run has been told to stop.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stop {
    /// Follow the scenario.
    No,
    /// Place no more calls, and let the others end as planned.
    Finish,
    /// Hang up.
    Now,
}

/// The state of a run. Totals count from its start.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub struct Progress {
    /// Since the start of the run.
    pub seconds: u64,
    pub calls: u64,
    /// Callers who wait for an agent now.
    pub waiting: u64,
    /// Callers who talk to an agent now.
    pub talking: u64,
    /// Calls that were talked to their end.
    pub completed: u64,
    /// Callers who hung up before an agent answered.
    pub abandoned: u64,
    pub failed: u64,
}

/// What an agent's phone tells the caller whose call it got.
pub(crate) enum PhoneEvent {
    Rang(Instant),
    /// The media node acknowledged the answer. With the phone's audio.
    Answered(Instant, Option<Arc<Audio>>),
}

/// A call in progress, as phones find it.
#[derive(Clone)]
pub(crate) struct LiveCall {
    pub planned: PlannedCall,
    /// Closed when the caller has gone.
    pub events: mpsc::Sender<PhoneEvent>,
}

pub(crate) struct Generator {
    pub trunk: Arc<Endpoint>,
    pub phones: Arc<Endpoint>,
    pub number: String,
    /// The SIP addresses of the media nodes; never empty.
    pub nodes: Mutex<Vec<SocketAddr>>,
    /// By the caller's number.
    pub live: Mutex<HashMap<String, LiveCall>>,
    pub progress: Mutex<Progress>,
    pub stop: watch::Sender<Stop>,
    /// Calls at the phones that are not test calls.
    pub foreign_count: AtomicU64,
    /// Begins at a value that depends on the time, so that runs do not share numbers.
    pub caller_count: AtomicU64,
    pub started_at: Instant,
}

impl Generator {
    /// The media nodes in the order in which the `nth` party tries them.
    pub(crate) fn nodes_for(&self, nth: usize) -> Vec<SocketAddr> {
        let mut nodes = self.nodes.lock().clone();
        let first = nth % nodes.len().max(1);
        nodes.rotate_left(first);
        nodes
    }

    /// A number that no other call of this run has.
    pub(crate) fn caller_number(&self) -> String {
        format!("+{CALLER_PREFIX}{:011}", self.caller_count.fetch_add(1, Ordering::Relaxed) % 100_000_000_000)
    }

    /// Resolves once the run has been told to stop at least so far. Cancel-safe.
    pub(crate) async fn stopped(&self, level: Stop) {
        // The sender is in `self`, so the channel stays open.
        let _ = self.stop.subscribe().wait_for(|it| *it >= level).await.map(drop);
    }

    /// Places the calls, and returns their records when the last one has ended.
    pub(crate) async fn play(self: &Arc<Self>, plan: Vec<PlannedCall>) -> Vec<CallRecord> {
        let (began, mut calls, mut records) =
            (Instant::now(), JoinSet::new(), Vec::with_capacity(plan.len()));
        for (nth, planned) in plan.into_iter().enumerate() {
            let due_at = began + planned.at;
            tokio::select! {
                biased;
                () = self.stopped(Stop::Finish) => break,
                () = sleep_until(due_at) => {}
            }
            while let Some(ended) = calls.try_join_next() {
                records.push(ended.expect("a caller neither panics nor is aborted"));
            }
            let (generator, overloaded) = (Arc::clone(self), calls.len() >= LIVE_COUNT_MAX);
            calls.spawn(async move {
                let mut record = CallRecord::new(generator.started_at.elapsed(), due_at.elapsed());
                generator.begin();
                record.outcome = match overloaded {
                    true => Outcome::Failed(caller::Failure::Generator),
                    false => caller::call(&generator, nth, planned, &mut record).await,
                };
                generator.end(&record);
                record
            });
        }
        records.extend(calls.join_all().await);
        records
    }

    fn begin(&self) {
        let mut progress = self.progress.lock();
        progress.calls += 1;
        progress.waiting += 1;
    }

    /// Counts a waiting caller as talking.
    pub(crate) fn connect(&self) {
        let mut progress = self.progress.lock();
        progress.waiting -= 1;
        progress.talking += 1;
    }

    fn end(&self, record: &CallRecord) {
        let mut progress = self.progress.lock();
        match record.wait {
            Some(_) => progress.talking -= 1,
            None => progress.waiting -= 1,
        }
        match record.outcome {
            Outcome::Completed => progress.completed += 1,
            Outcome::Abandoned => progress.abandoned += 1,
            Outcome::Failed(_) => progress.failed += 1,
            Outcome::Interrupted => {}
        }
    }

    /// Reports the progress at an interval, until it is dropped.
    pub(crate) async fn report_every(&self, interval: Duration, report: &dyn Fn(Progress)) {
        loop {
            tokio::time::sleep(interval).await;
            let progress = *self.progress.lock();
            report(Progress { seconds: self.started_at.elapsed().as_secs(), ..progress });
        }
    }
}
