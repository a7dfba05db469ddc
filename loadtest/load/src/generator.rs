//! Begins the contacts of a plan on time, and holds what the simulated parties share.

use std::collections::{BTreeMap, HashMap};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use crate::LoadError;
use crate::audio::Audio;
use crate::caller::{self, CallRecord, Outcome};
use crate::chat::Chats;
use crate::plan::PlannedCall;
use crate::sip::Endpoint;
use crate::workload::Workload;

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

/// The state of a workload. Totals count from the start of the run.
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
    /// Of each workload in the scenario.
    pub progress: Mutex<BTreeMap<Workload, Progress>>,
    pub stop: watch::Sender<Stop>,
    pub warnings: Mutex<Vec<String>>,
    /// Begins at a value that depends on the time, so that runs do not share numbers.
    pub serial: AtomicU64,
    pub started_at: OnceLock<Instant>,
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
        format!("+{CALLER_PREFIX}{:011}", self.next_serial() % 100_000_000_000)
    }

    pub(crate) fn next_serial(&self) -> u64 {
        self.serial.fetch_add(1, Ordering::Relaxed)
    }

    /// The zero of the plan, the progress, the metrics and the report. The first use sets it, after the sign-in.
    pub(crate) fn started_at(&self) -> Instant {
        *self.started_at.get_or_init(Instant::now)
    }

    pub(crate) fn plays(&self, workload: Workload) -> bool {
        self.progress.lock().contains_key(&workload)
    }

    pub(crate) fn warn(&self, warning: String) {
        self.warnings.lock().push(warning);
    }

    /// Stops the run at once. The report has the first reason.
    pub(crate) fn abort(&self, why: String) {
        if self.stop.send_replace(Stop::Now) != Stop::Now {
            self.warn(why);
        }
    }

    /// Resolves once the run has been told to stop at least so far. Cancel-safe.
    pub(crate) async fn stopped(&self, level: Stop) {
        // The sender is in `self`, so the channel stays open.
        let _ = self.stop.subscribe().wait_for(|it| *it >= level).await.map(drop);
    }

    /// Does a part of the preparation, which any stop ends.
    pub(crate) async fn unless_stopped<T>(
        &self,
        work: impl Future<Output = Result<T, LoadError>>,
    ) -> Result<T, LoadError> {
        tokio::select! {
            biased;
            () = self.stopped(Stop::Finish) => {
                Err(LoadError::Failed(self.warnings.lock().pop().unwrap_or_else(|| "stopped before the first call".to_owned())))
            }
            result = Box::pin(work) => result,
        }
    }

    /// Plays a plan that begins at `began`, as calls or else as `chats`. Returns the records when the last contact has ended.
    pub(crate) async fn play(
        self: &Arc<Self>,
        plan: Vec<PlannedCall>,
        began: Instant,
        chats: Option<&Arc<Chats>>,
    ) -> Vec<CallRecord> {
        let workload = if chats.is_some() { Workload::Chats } else { Workload::Calls };
        let (mut calls, mut records) = (JoinSet::new(), Vec::with_capacity(plan.len()));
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
            let (generator, chats, overloaded) =
                (Arc::clone(self), chats.cloned(), calls.len() >= LIVE_COUNT_MAX);
            calls.spawn(async move {
                let mut record = generator.begin(workload, due_at);
                record.planned_work = Some(planned.answer_after + planned.talk);
                record.outcome = match chats {
                    _ if overloaded => Outcome::Failed(caller::Failure::Generator),
                    Some(chats) => Box::pin(chats.play(planned, &mut record)).await,
                    None => caller::call(&generator, nth, planned, &mut record).await,
                };
                generator.end(workload, &record);
                record
            });
        }
        records.extend(calls.join_all().await);
        records
    }

    fn count(&self, workload: Workload, change: impl FnOnce(&mut Progress)) {
        change(self.progress.lock().entry(workload).or_default());
    }

    pub(crate) fn begin(&self, workload: Workload, due_at: Instant) -> CallRecord {
        self.count(workload, |it| (it.calls, it.waiting) = (it.calls + 1, it.waiting + 1));
        CallRecord::new(self.started_at().elapsed(), due_at.elapsed())
    }

    /// Counts a waiting customer as talking.
    pub(crate) fn connect(&self, workload: Workload) {
        self.count(workload, |it| (it.waiting, it.talking) = (it.waiting - 1, it.talking + 1));
    }

    pub(crate) fn end(&self, workload: Workload, record: &CallRecord) {
        self.count(workload, |progress| {
            match record.wait {
                Some(_) => progress.talking -= 1,
                None => progress.waiting -= 1,
            }
            match record.outcome {
                Outcome::Completed => progress.completed += 1,
                Outcome::Abandoned => progress.abandoned += 1,
                Outcome::Failed(_) => progress.failed += 1,
                Outcome::Unanswered | Outcome::Interrupted => {}
            }
        });
    }

    /// Reports the progress at an interval, until it is dropped.
    pub(crate) async fn report_every(&self, interval: Duration, report: &dyn Fn(Workload, Progress)) {
        loop {
            tokio::time::sleep(interval).await;
            let (all, seconds) = (self.progress.lock().clone(), self.started_at().elapsed().as_secs());
            all.into_iter().for_each(|(workload, it)| report(workload, Progress { seconds, ..it }));
        }
    }
}
