//! Keeps a cell's suppressions in the journal, and applies them after a recovery (docs/adr/0064-suppressions-outlive-a-restore.md).
//!
//! A suppression takes effect with its fact. The service's fold also notes it in a row, which stays until a worker has written it to
//! the journal. So the owner never waits for the journal, and a crash loses no entry. Only the client waits.

use std::collections::BTreeSet;
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use sha2::{Digest as _, Sha256};
use tokio::sync::watch;
use tokio::time::timeout;
use tonic::{Code, Status};
use trunkline_runtime::health::Component;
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
    applied: watch::Sender<Applied>,
}

/// Whether the rows have the suppressions that a recovery lost.
#[derive(Default, Clone, PartialEq, Eq)]
enum Applied {
    #[default]
    NotYet,
    /// All but those of damaged entries, of which this is the first.
    AllBut(String),
    All,
}

/// How many clients had asked when the last round began, and when the last successful one did.
#[derive(Default, Clone, Copy)]
struct Rounds {
    tried_count: u64,
    written_count: u64,
}

/// Logs a run of failures once, and keeps the metric and the remark up until it ends.
#[derive(Default)]
struct Outage(Option<(CellGauge, Component)>);

impl Outage {
    fn note<S: CellService>(&mut self, port: &CellPort<S>, action: &str, result: &Result<(), Status>) {
        let Err(status) = result else { return self.end() };
        let (service, cell, reason) = (S::SPEC.name, port.cell(), status.message());
        let (gauge, component) = self.0.get_or_insert_with(|| {
            tracing::warn!(service, %cell, reason, "could not {action} the journal of suppressions");
            let (platform, worker) = (&port.context().platform, format!("{service}/{cell}/{action}"));
            // The check of the place has the series without a worker.
            let labels = [("store", "journal"), ("worker", worker.as_str())];
            (
                CellGauge(platform.telemetry.gauge(names::STORE_AWAY, &labels)),
                platform.health.component("journal"),
            )
        });
        // Each time, because the workers of a process share the component.
        component.ready_with(format!("cell {cell} of {service} cannot {action} the journal: {reason}"));
        gauge.set(1);
    }

    fn end(&mut self) {
        if let Some((_, component)) = self.0.take() {
            component.ready();
        }
    }
}

impl Drop for Outage {
    fn drop(&mut self) {
        self.end();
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
        timeout(WAIT_TIME_MAX, self.journaled_eventually()).await.unwrap_or(Err(RequestError::NotJournaled))
    }

    /// As [`CellPort::journaled`], however long the writing takes: for work that no request waits for.
    pub async fn journaled_eventually(&self) -> Result<(), RequestError> {
        if !self.context().platform.journal.is_configured() {
            return Ok(());
        }
        let (progress, mut nth) = (self.journal_progress(), 0);
        progress.asked_count.send_modify(|count| {
            *count += 1;
            nth = *count;
        });
        let mut rounds = progress.rounds.subscribe();
        let written = tokio::select! {
            biased;
            round = rounds.wait_for(|it| it.tried_count >= nth) => round.is_ok_and(|it| it.written_count >= nth),
            () = self.closed() => false,
        };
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

    /// The worker that passes each entry of the service to `apply`, with whether it is this cell's, until all have succeeded. It has nothing to do without a recovery
    /// that lost records, or if the log proves that an earlier owner was `done`.
    ///
    /// A damaged entry may name any person, also of a company whose move was lost. So the others are applied, and the cell waits until an operator has repaired
    /// it or set it aside.
    pub async fn apply_journal<E, F>(&self, done: bool, apply: impl Fn(E, bool) -> F)
    where
        E: DeserializeOwned,
        F: Future<Output = Result<(), Status>>,
    {
        let (journal, prefix) = (&self.context().platform.journal, self.entry_prefix());
        let (service, done) = (format!("{}-", S::SPEC.name), done && !self.has_arrival_after_loss());
        let (mut outage, mut done) = (Outage::default(), done || self.lossy_recovery().is_none());
        let (progress, mut applied) = (&self.journal_progress().applied, BTreeSet::new());
        while !done {
            let result: Result<(), Status> = async {
                let mut names = journal.names(JournalKind::Suppression).await.map_err(unavailable)?;
                names.retain(|name| name.starts_with(&service) && !applied.contains(name));
                let mut damaged = None;
                for name in names {
                    let own = name.starts_with(&prefix);
                    let result = match journal.read(JournalKind::Suppression, &name).await {
                        Ok(entry) => apply(entry, own).await,
                        Err(error) if error.damaged => Err(Status::invalid_argument(error.to_string())),
                        Err(error) => Err(unavailable(error)),
                    };
                    match result {
                        Err(status) if status.code() == Code::InvalidArgument => {
                            damaged = damaged.or(Some(name))
                        }
                        Err(status) => return Err(status),
                        Ok(()) => {
                            applied.insert(name);
                        }
                    }
                }
                let Some(name) = damaged else { return Ok(()) };
                progress.send_replace(Applied::AllBut(name.clone()));
                Err(RequestError::JournalDamaged(name).into())
            }
            .await;
            outage.note(self, "apply", &result);
            done = result.is_ok();
            if !done {
                tokio::time::sleep(ROUND_EVERY).await;
            }
        }
        progress.send_replace(Applied::All);
    }

    /// Until [`CellPort::apply_journal`] has run again, the cell waits as at the start of its tenure.
    pub(super) fn await_journal_again(&self) {
        self.journal_progress().applied.send_replace(Applied::NotYet);
    }

    /// Whether the rows have every suppression that a recovery lost.
    pub fn is_journal_applied(&self) -> bool {
        self.lossy_recovery().is_none() || *self.journal_progress().applied.borrow() == Applied::All
    }

    /// Waits for [`CellPort::is_journal_applied`].
    ///
    /// # Errors
    /// When that takes longer than a request may, or an entry is damaged.
    pub async fn journal_applied(&self) -> Result<(), RequestError> {
        let mut applied = self.journal_progress().applied.subscribe();
        if self.is_journal_applied()
            || timeout(WAIT_TIME_MAX, applied.wait_for(|it| *it == Applied::All)).await.is_ok()
        {
            return Ok(());
        }
        let state = applied.borrow().clone();
        match state {
            Applied::All => Ok(()),
            Applied::AllBut(name) => Err(RequestError::JournalDamaged(name)),
            Applied::NotYet => Err(RequestError::JournalNotApplied),
        }
    }

    fn entry_prefix(&self) -> String {
        format!("{}-{}-", S::SPEC.name, self.cell())
    }
}
