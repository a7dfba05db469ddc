//! The handle through which requests and tasks reach a cell's owner.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};
use tonic::Status;
use trunkline_dialler_rules::{
    CampaignStatus, Decision, Index, LeadKeys, NewRow, Rejection, RowRecord, hex, split_cells,
};
use trunkline_model::vocabulary::{CampaignId, Cell, CompanyId, LeadId, ListId, Timestamp};
use trunkline_runtime::error_chain;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::host::row_store::RowStore;
use trunkline_runtime::key_store::{DigestKey, KeyStore};
use trunkline_runtime::owners::not_owned;

use crate::context::Context;

/// The most rows and bytes of cells in one record. Ticks run between records.
const RECORD_ROW_COUNT_MAX: usize = 100;
const RECORD_BYTES_MAX: usize = 256 * 1024;

/// Gives a command's result to its client. The owner calls it when the command's facts are durable.
pub(crate) type Reply = Box<dyn FnOnce() + Send>;
type Command = Box<dyn FnOnce(&mut Decision<'_>) -> Reply + Send>;

/// A command that waits for the owner.
pub(crate) struct Job {
    /// Whether the logs must be read to their ends first.
    pub caught_up: bool,
    pub command: Command,
}

/// The answer to a command that the rules refuse.
pub(crate) fn refused(rejection: Rejection) -> Status {
    use Rejection as R;
    let kind = match &rejection {
        R::UnknownCampaign | R::UnknownList | R::UnknownLead | R::UnknownAttempt => RejectionKind::NotFound,
        R::BadCallbackTime | R::FutureDate => RejectionKind::InvalidArgument,
        R::NoNode => RejectionKind::Unavailable,
        R::ListWithdrawn
        | R::NoPreview
        | R::PreviewExpired
        | R::NotAllowed(_)
        | R::Settled
        | R::LeadClosed(_)
        | R::OlderCopy => RejectionKind::FailedPrecondition,
    };
    status_of(kind, rejection.code(), rejection.to_string())
}

/// The keys of one company.
#[derive(Clone)]
pub(crate) struct CompanyKeys {
    company_id: CompanyId,
    store: KeyStore,
    digests: DigestKey,
}

impl LeadKeys for CompanyKeys {
    fn digest(&self, text: &str) -> String {
        hex(&self.digests.digest("lead", text.as_bytes()), 12)
    }

    fn seal(&self, lead_id: &LeadId, at: Timestamp, text: &str) -> String {
        self.store.seal(Some(&self.company_id), &lead_id.key_id(), at, text)
    }
}

/// One tenure of one cell. Cheap to clone. After the tenure every command fails.
#[derive(Clone)]
pub(crate) struct Port(Arc<Tenure>);

struct Tenure {
    context: Arc<Context>,
    cell: Cell,
    store: Arc<RowStore>,
    jobs: mpsc::Sender<Job>,
    statuses: Mutex<BTreeMap<CampaignId, CampaignStatus>>,
}

impl Port {
    pub fn new(context: Arc<Context>, cell: Cell, store: Arc<RowStore>, jobs: mpsc::Sender<Job>) -> Self {
        Self(Arc::new(Tenure { context, cell, store, jobs, statuses: Mutex::default() }))
    }

    pub fn context(&self) -> &Context {
        &self.0.context
    }

    pub fn cell(&self) -> Cell {
        self.0.cell
    }

    /// A campaign at the last tick.
    pub fn status(&self, campaign_id: &CampaignId) -> CampaignStatus {
        self.0.statuses.lock().get(campaign_id).cloned().unwrap_or_default()
    }

    pub fn set_statuses(&self, statuses: BTreeMap<CampaignId, CampaignStatus>) {
        *self.0.statuses.lock() = statuses;
    }

    /// Reads the durable state.
    pub fn read<T>(&self, query: impl FnOnce(Index<'_>) -> T) -> Result<T, Status> {
        if self.0.jobs.is_closed() {
            return Err(not_owned());
        }
        self.0.store.read(|rows| query(Index(rows))).map_err(|error| {
            // Paths are the operator's business.
            tracing::warn!(error = error_chain(&error), "could not read leads");
            status_of(RejectionKind::Unavailable, "LEADS_UNAVAILABLE", "leads cannot be read now")
        })
    }

    /// Has the owner run a command, if `caught_up` after it has read the logs to their ends. Returns when its facts are durable.
    pub async fn run<T: Send + 'static>(
        &self,
        caught_up: bool,
        command: impl FnOnce(&mut Decision<'_>) -> T + Send + 'static,
    ) -> Result<T, Status> {
        let (sender, result) = oneshot::channel();
        let command: Command = Box::new(move |decision: &mut Decision<'_>| -> Reply {
            let value = command(decision);
            Box::new(move || drop(sender.send(value)))
        });
        self.0.jobs.send(Job { caught_up, command }).await.map_err(|_| not_owned())?;
        result.await.map_err(|_| not_owned())
    }

    /// As [`Port::run`], for a command that the rules may refuse.
    pub async fn decide<T: Send + 'static>(
        &self,
        command: impl FnOnce(&mut Decision<'_>) -> Result<T, Rejection> + Send + 'static,
    ) -> Result<T, Status> {
        self.run(false, command).await?.map_err(refused)
    }

    /// A company's keys, for digests.
    pub async fn keys(&self, company_id: &CompanyId) -> Result<CompanyKeys, Status> {
        let store = self.context().platform.keys.clone();
        let digests = Box::pin(store.digest_key(company_id)).await?;
        Ok(CompanyKeys { company_id: company_id.clone(), store, digests })
    }

    /// A company's keys, for sealing. Today's key is stored first: a lead under a key that dies with the process would be lost.
    pub async fn sealing_keys(&self, company_id: &CompanyId) -> Result<CompanyKeys, Status> {
        let (keys, platform) = (self.keys(company_id).await?, &self.context().platform);
        if platform.health.disk_full() {
            return Err(status_of(RejectionKind::Unavailable, "DISK_FULL", "the disk is full"));
        }
        platform.keys.prepare(company_id, platform.clock.now());
        Box::pin(platform.keys.flush()).await?;
        Ok(keys)
    }

    /// Adds rows to a list, a record at a time. Returns those that the list did not have.
    pub async fn add_rows(
        &self,
        company_id: &CompanyId,
        campaign_id: &CampaignId,
        list_id: &ListId,
        rows: Vec<NewRow>,
    ) -> Result<Vec<RowRecord>, Status> {
        let (keys, mut rows, mut added) =
            (self.sealing_keys(company_id).await?, rows.into_iter(), Vec::new());
        loop {
            let (mut part, mut byte_count) = (Vec::new(), 0);
            while part.len() < RECORD_ROW_COUNT_MAX
                && byte_count < RECORD_BYTES_MAX
                && let Some(row) = rows.next()
            {
                byte_count += row.cells.iter().map(String::len).sum::<usize>();
                part.push(row);
            }
            if part.is_empty() {
                return Ok(added);
            }
            let (keys, campaign_id, list_id) = (keys.clone(), campaign_id.clone(), list_id.clone());
            added.extend(
                self.decide(move |it| it.add_rows(&keys.company_id, &campaign_id, &list_id, part, &keys))
                    .await?,
            );
        }
    }

    /// Opens a sealed text; empty after its erasure.
    pub async fn open(&self, sealed: &str) -> Result<String, Status> {
        Ok(Box::pin(self.context().platform.keys.open(sealed)).await?)
    }

    /// Opens the cells of a row; none after their erasure.
    pub async fn cells(&self, sealed_cells: &str) -> Result<Vec<String>, Status> {
        Ok(split_cells(&self.open(sealed_cells).await?))
    }
}
