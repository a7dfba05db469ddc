//! Keeps a cell's suppressions in the journal, and applies them after a recovery (docs/adr/0064-suppressions-outlive-a-restore.md).
//!
//! A suppression takes effect with its fact. The service's fold also notes it in a row, which stays until a worker has written it to
//! the journal. So the owner never waits for the journal, and a crash loses no entry. Only the client waits.

use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use sha2::{Digest as _, Sha256};
use tokio::sync::watch;
use tokio::time::timeout;
use tonic::Status;
use trunkline_runtime::telemetry::names;
use trunkline_runtime_log::archive::{JournalError, JournalKind};

use super::{CellGauge, CellPort, CellService, RequestError};

/// Below a request's deadline, so that the client learns the cause.
const WAIT_TIME_MAX: Duration = Duration::from_secs(4);
/// How often suppressions without a waiting client are written, and a failure is tried again.
const ROUND_EVERY: Duration = Duration::from_secs(1);

/// How far the worker of a tenure has come.
#[derive(Default)]
pub(super) struct JournalProgress {
    /// How many clients have asked for a round of writing.
    asked_count: watch::Sender<u64>,
    rounds: watch::Sender<Rounds>,
    applied: watch::Sender<bool>,
}

/// How many clients had asked when the last round began, and when the last successful one did.
#[derive(Default, Clone, Copy)]
struct Rounds {
    tried_count: u64,
    written_count: u64,
}

/// Reports a run of failures once, and keeps the metric up until it ends.
#[derive(Default)]
struct Outage(Option<CellGauge>);

impl Outage {
    fn note<S: CellService>(&mut self, port: &CellPort<S>, action: &str, result: &Result<(), Status>) {
        match result {
            Ok(()) => self.0 = None,
            Err(_) if self.0.is_some() => {}
            Err(status) => {
                let (service, cell, reason) = (S::SPEC.name, port.cell(), status.message());
                tracing::warn!(service, %cell, reason, "could not {action} the journal of suppressions");
                let telemetry = &port.context().platform.telemetry;
                self.0.insert(CellGauge(telemetry.gauge(names::STORE_AWAY, &[("store", "journal")]))).set(1);
            }
        }
    }
}

fn unavailable(error: JournalError) -> Status {
    Status::unavailable(error.to_string())
}

impl<S: CellService> CellPort<S> {
    /// Waits until the journal has every suppression that is in the rows now.
    ///
    /// # Errors
    /// When the journal is away or slow. The worker goes on trying.
    pub async fn journaled(&self) -> Result<(), RequestError> {
        if !self.context().platform.journal.is_configured() {
            return Ok(());
        }
        let (progress, mut nth) = (self.journal_progress(), 0);
        progress.asked_count.send_modify(|count| {
            *count += 1;
            nth = *count;
        });
        let mut rounds = progress.rounds.subscribe();
        let round = timeout(WAIT_TIME_MAX, rounds.wait_for(|it| it.tried_count >= nth)).await;
        let written = matches!(round, Ok(Ok(it)) if it.written_count >= nth);
        if written { Ok(()) } else { Err(RequestError::NotJournaled) }
    }

    /// The worker that writes. `write_next` passes noted suppressions to [`CellPort::write_journal`], removes their rows, and returns
    /// whether it has left any for a further entry.
    pub async fn keep_journal<F: Future<Output = Result<bool, Status>>>(&self, write_next: impl Fn() -> F) {
        let (progress, mut outage) = (self.journal_progress(), Outage::default());
        let mut asked = progress.asked_count.subscribe();
        loop {
            let count = *asked.borrow_and_update();
            let result = loop {
                match write_next().await {
                    Ok(true) => {}
                    last => break last.map(drop),
                }
            };
            outage.note(self, "write", &result);
            progress.rounds.send_modify(|it| {
                it.tried_count = count;
                it.written_count = if result.is_ok() { count } else { it.written_count };
            });
            let _ = timeout(ROUND_EVERY, asked.changed()).await;
        }
    }

    /// Writes an entry of this cell. Its content names it, so a repeat adds nothing.
    pub async fn write_journal(&self, entry: &(impl Serialize + Sync)) -> Result<(), Status> {
        let json = serde_json::to_vec(entry).map_err(|error| Status::internal(error.to_string()))?;
        let name = self.entry_prefix() + &hex::encode(&Sha256::digest(json)[..16]);
        self.context()
            .platform
            .journal
            .write(JournalKind::Suppression, &name, entry)
            .await
            .map_err(unavailable)
    }

    /// The worker that passes each entry of this cell to `apply`, until all have succeeded. It has nothing to do without a recovery
    /// that lost records, or if the log proves that an earlier owner was `done`.
    pub async fn apply_journal<E, F>(&self, done: bool, apply: impl Fn(E) -> F)
    where
        E: DeserializeOwned,
        F: Future<Output = Result<(), Status>>,
    {
        let (journal, prefix) = (&self.context().platform.journal, self.entry_prefix());
        let (mut outage, mut done) = (Outage::default(), done || self.lossy_recovery().is_none());
        while !done {
            let result: Result<(), Status> = async {
                for name in journal.names(JournalKind::Suppression).await.map_err(unavailable)? {
                    if name.starts_with(&prefix) {
                        let entry =
                            journal.read(JournalKind::Suppression, &name).await.map_err(unavailable)?;
                        apply(entry).await?;
                    }
                }
                Ok(())
            }
            .await;
            outage.note(self, "apply", &result);
            done = result.is_ok();
            if !done {
                tokio::time::sleep(ROUND_EVERY).await;
            }
        }
        self.journal_progress().applied.send_replace(true);
    }

    /// Whether the rows have every suppression that a recovery lost.
    pub fn is_journal_applied(&self) -> bool {
        self.lossy_recovery().is_none() || *self.journal_progress().applied.borrow()
    }

    /// Waits for [`CellPort::is_journal_applied`].
    ///
    /// # Errors
    /// When that takes longer than a request may.
    pub async fn journal_applied(&self) -> Result<(), RequestError> {
        let mut applied = self.journal_progress().applied.subscribe();
        let done =
            self.is_journal_applied() || timeout(WAIT_TIME_MAX, applied.wait_for(|it| *it)).await.is_ok();
        if done { Ok(()) } else { Err(RequestError::JournalNotApplied) }
    }

    fn entry_prefix(&self) -> String {
        format!("{}-{}-", S::SPEC.name, self.cell())
    }
}
