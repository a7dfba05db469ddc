//! The handle through which requests and workers reach a cell's owner.

use std::sync::Arc;

use tokio::sync::{mpsc, oneshot};
use tonic::{Request, Status};
use trunkline_model::kernel::rows::Rows;
use trunkline_model::vocabulary::{Cell, Timestamp};
use trunkline_runtime::error_chain;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::telemetry::{self, Gauge};
use trunkline_runtime_log::LogError;
use trunkline_runtime_log::history::Recovery;

use super::CellService;
use super::journal::JournalProgress;
use super::rows::RowDatabase;
use crate::owner::Grant;
use crate::owner_client::{COMPANY_MOVING, not_owned};

#[derive(Debug, thiserror::Error)]
pub enum RequestError {
    #[error("this process no longer owns the cell")]
    NotOwned,
    /// The command may or may not have had its effect.
    #[error("the owner of the cell ended before it could answer")]
    Unconfirmed,
    /// With the reason that the service gives its clients.
    #[error("the data cannot be read now")]
    Unreadable(&'static str),
    #[error("the company is moving to another cell, which is still copying its data; try again")]
    CompanyMoving,
    #[error(transparent)]
    TooLarge(LogError),
    #[error(
        "the suppression is in effect, but a restore would undo it: the journal does not answer, or is refused; repeat the request"
    )]
    NotJournaled,
    #[error("the opt-outs that a recovery lost are not read from the journal yet; try again when it answers")]
    JournalNotApplied,
    /// With the entry's name.
    #[error(
        "the opt-outs in the journal's entry {0} cannot be read; an operator must copy the entry from another backup, or give it up with `trunkline accept-loss journal`"
    )]
    JournalDamaged(String),
}

impl From<RequestError> for Status {
    fn from(error: RequestError) -> Self {
        match error {
            RequestError::NotOwned | RequestError::Unconfirmed => not_owned(),
            RequestError::Unreadable(reason) => {
                status_of(RejectionKind::Unavailable, reason, error.to_string())
            }
            RequestError::NotJournaled
            | RequestError::JournalNotApplied
            | RequestError::JournalDamaged(_) => {
                status_of(RejectionKind::Unavailable, "JOURNAL_UNAVAILABLE", error.to_string())
            }
            RequestError::CompanyMoving => {
                status_of(RejectionKind::Unavailable, COMPANY_MOVING, error.to_string())
            }
            RequestError::TooLarge(_) => {
                status_of(RejectionKind::ResourceExhausted, "TOO_LARGE", error.to_string())
            }
        }
    }
}

/// Returns whether the rules accepted the command.
type Decide<S> = Box<dyn FnOnce(&mut <S as CellService>::Decision<'_>) -> bool + Send>;

/// A command that waits for the owner.
pub struct Command<S: CellService> {
    pub(super) decide: Decide<S>,
    pub(super) traceparent: String,
    /// Whether the logs must be read to their ends first.
    pub(super) caught_up: bool,
    /// Gets the result of the append.
    pub(super) durable: Option<oneshot::Sender<Result<(), RequestError>>>,
}

impl<S: CellService> Command<S> {
    /// A command that no client waits for.
    pub fn new(decide: impl FnOnce(&mut S::Decision<'_>) + Send + 'static) -> Self {
        let decide: Decide<S> = Box::new(move |decision| {
            decide(decision);
            true
        });
        Self { decide, traceparent: String::new(), caught_up: false, durable: None }
    }
}

/// One tenure of one cell. Cheap to clone. After the tenure every request fails.
pub struct CellPort<S: CellService> {
    tenure: Arc<PortTenure<S>>,
    traceparent: String,
    caught_up: bool,
    awaits_journal: bool,
}

pub(super) struct PortTenure<S: CellService> {
    pub context: Arc<S>,
    pub cell: Cell,
    pub grant: Grant,
    pub store: RowDatabase,
    pub commands: mpsc::Sender<Command<S>>,
    pub lossy_recovery: Option<Recovery>,
    pub journal: JournalProgress,
}

impl<S: CellService> Clone for CellPort<S> {
    fn clone(&self) -> Self {
        Self {
            tenure: Arc::clone(&self.tenure),
            traceparent: self.traceparent.clone(),
            caught_up: self.caught_up,
            awaits_journal: self.awaits_journal,
        }
    }
}

impl<S: CellService> CellPort<S> {
    pub(super) fn new(tenure: PortTenure<S>) -> Self {
        Self { tenure: Arc::new(tenure), traceparent: String::new(), caught_up: false, awaits_journal: true }
    }

    pub fn context(&self) -> &Arc<S> {
        &self.tenure.context
    }

    pub fn cell(&self) -> Cell {
        self.tenure.cell
    }

    pub fn grant(&self) -> &Grant {
        &self.tenure.grant
    }

    /// The same port, whose facts belong to a request's trace.
    #[must_use]
    pub fn traced<T>(self, request: &Request<T>) -> Self {
        Self { traceparent: telemetry::extract(request), ..self }
    }

    pub fn traceparent(&self) -> &str {
        &self.traceparent
    }

    /// The same port, whose commands are decided after the logs were read to their ends.
    #[must_use]
    pub fn caught_up(&self) -> Self {
        Self { caught_up: true, ..self.clone() }
    }

    /// The same port, whose commands return before their suppressions are in the journal: for workers, and for the parts of a request
    /// that ends with [`CellPort::journaled`].
    #[must_use]
    pub fn without_journal_wait(&self) -> Self {
        Self { awaits_journal: false, ..self.clone() }
    }

    /// The latest recovery that lost records.
    pub fn lossy_recovery(&self) -> Option<&Recovery> {
        self.tenure.lossy_recovery.as_ref()
    }

    /// When the loss of the key store was accepted, unless a recovery has lost records since. It is then the cause of the last pause.
    pub fn keys_lost_at(&self) -> Option<Timestamp> {
        let lost_at = self.context().platform.stores.keys_lost_at();
        lost_at.filter(|at| self.lossy_recovery().is_none_or(|it| it.at_ms < at.0))
    }

    pub(super) fn journal_progress(&self) -> &JournalProgress {
        &self.tenure.journal
    }

    /// A gauge of this cell, for a worker.
    pub fn gauge(&self, name: &'static str) -> CellGauge {
        CellGauge(
            self.context().platform.telemetry.gauge(name, &[("cell", self.cell().to_string().as_str())]),
        )
    }

    /// Resolves when the tenure has ended.
    pub async fn closed(&self) {
        self.tenure.commands.closed().await;
    }

    /// Reads the rows. They hold only what is durable in the logs.
    ///
    /// # Errors
    /// After the tenure, or when the file fails.
    pub fn rows<T>(&self, query: impl FnOnce(&dyn Rows) -> T) -> Result<T, RequestError> {
        if self.tenure.commands.is_closed() {
            return Err(RequestError::NotOwned);
        }
        self.tenure.store.read(query).map_err(|error| {
            // Paths are the operator's business.
            tracing::warn!(service = S::SPEC.name, reason = error_chain(&error), "could not read rows");
            RequestError::Unreadable(S::SPEC.unavailable)
        })
    }

    /// Has the owner run a command. Returns when its facts are durable, and its suppressions are in the journal.
    pub async fn run<T: Send + 'static>(
        &self,
        command: impl FnOnce(&mut S::Decision<'_>) -> T + Send + 'static,
    ) -> Result<T, RequestError> {
        let Ok(result) = self.try_run(move |it| Ok::<T, !>(command(it))).await?;
        Ok(result)
    }

    /// As [`CellPort::run`], for a command that the rules may refuse.
    pub async fn try_run<T: Send + 'static, E: Send + 'static>(
        &self,
        command: impl FnOnce(&mut S::Decision<'_>) -> Result<T, E> + Send + 'static,
    ) -> Result<Result<T, E>, RequestError> {
        let (sender, mut result) = oneshot::channel();
        let decide: Decide<S> = Box::new(move |decision| {
            let result = command(decision);
            let accepted = result.is_ok();
            // The client may have gone.
            let _ = sender.send((result, S::awaits_journal(decision), S::met_moving_company(decision)));
            accepted
        });
        self.submit(decide).await?;
        let (result, suppressed, moving) = result.try_recv().map_err(|_| RequestError::Unconfirmed)?;
        if moving {
            return Err(RequestError::CompanyMoving);
        }
        if suppressed && self.awaits_journal {
            Box::pin(self.journaled()).await?;
        }
        Ok(result)
    }

    async fn submit(&self, decide: Decide<S>) -> Result<(), RequestError> {
        let (sender, durable) = oneshot::channel();
        let (traceparent, caught_up) = (self.traceparent.clone(), self.caught_up);
        let command = Command { decide, traceparent, caught_up, durable: Some(sender) };
        self.tenure.commands.send(command).await.map_err(|_| RequestError::NotOwned)?;
        durable.await.unwrap_or(Err(RequestError::Unconfirmed))
    }
}

/// Falls to zero when it is dropped, so that a former owner reports nothing.
pub struct CellGauge(pub(super) Gauge);

impl CellGauge {
    pub fn set(&self, count: usize) {
        self.0.set(i64::try_from(count).unwrap_or(i64::MAX));
    }
}

impl Drop for CellGauge {
    fn drop(&mut self) {
        self.0.set(0);
    }
}
