//! Signed webhooks, the event feed and the Bitrix24 connector (docs/configure/integrations.md).
//!
//! [`Sender`] signs and posts one request. [`Webhooks`] delivers the events of a cell while its process holds the cell's lease, and
//! answers `WebhookService`. Each endpoint reads the logs by itself and stores its position and outbox in a store that all
//! processes share, so a dead endpoint delays no other and a standby goes on where the owner stopped (ADR 0050).

mod api;
mod bitrix24;
mod cell;
mod checkpoints;
mod courier;
mod endpoint;
mod feed;
mod lookup;
mod reader;
mod recoveries;
mod sender;
mod signature;
mod store;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use parking_lot::Mutex;
use trunkline_channels_api::v1::MessageContent;
use trunkline_model::vocabulary::{Cell, CompanyId, ContactId, MessageId, ThreadId};
use trunkline_reporting_api::v1::ContactRecord;
use trunkline_runtime::error_chain;
use trunkline_runtime_host::lease::Tenure;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_host::shared_directory::SharedDirectory;
use trunkline_runtime_log::LogError;
use trunkline_runtime_places::{Place, PlaceError};
use trunkline_webhooks_rules::Endpoints;

use self::cell::CellHost;
pub use self::lookup::ContactLookup;
use self::recoveries::Recoveries;
pub use self::sender::{Failure, Outcome, Sender};
pub use self::signature::{SecretError, Secrets};
pub use trunkline_webhooks_rules::retry_delay;

/// The pause after a log or the store has failed.
const RESTART_AFTER: Duration = Duration::from_secs(2);

/// The source of the personal values that are added at delivery. An error is a reason for the operator; the delivery waits.
#[async_trait]
pub trait PersonalData: Send + Sync + 'static {
    /// The record of a contact; `None` when it is not known yet, or no longer.
    async fn contact(
        &self,
        company_id: &CompanyId,
        contact_id: &ContactId,
    ) -> Result<Option<ContactRecord>, String>;

    /// The content of a message; `None` after its erasure.
    async fn message(
        &self,
        company_id: &CompanyId,
        thread_id: &ThreadId,
        message_id: &MessageId,
    ) -> Result<Option<MessageContent>, String>;
}

/// The facts of a contact do not repeat its thread, so the cell's owner is asked for it.
#[async_trait]
pub trait ThreadLookup: Send + Sync + 'static {
    /// The thread of a contact that is in the log; `None` if it has none. An error is a reason for the operator.
    async fn thread_of(&self, contact_id: &ContactId) -> Result<Option<ThreadId>, String>;
}

#[async_trait]
pub trait SecretSource: Send + Sync + 'static {
    /// The secret with a name such as `whk_crm.secret`. An error names it, and is a reason for the operator.
    async fn read(&self, name: &str) -> std::io::Result<String>;
}

pub struct Context {
    pub platform: Platform,
    pub sender: Sender,
    /// A store that all processes share. Webhooks use its folder `webhooks`.
    pub store: Arc<dyn Place>,
    pub secrets: Arc<dyn SecretSource>,
    pub personal_data: Arc<dyn PersonalData>,
}

/// The webhooks of the cells that this process owns. Cheap to clone.
#[derive(Clone)]
pub struct Webhooks {
    context: Arc<Context>,
    directory: SharedDirectory<Endpoints>,
    cells: Arc<Mutex<BTreeMap<Cell, Arc<CellHost>>>>,
}

#[derive(Debug, thiserror::Error)]
enum TaskError {
    #[error("could not read a log")]
    Log(#[from] LogError),
    #[error("could not use {path} in the store")]
    Store {
        path: String,
        #[source]
        source: PlaceError,
    },
    #[error("could not find the thread of a contact: {0}")]
    Threads(String),
    #[error("the lease of the cell has expired")]
    LeaseExpired,
}

/// Keeps a cell among those that are answered for.
struct Registration<'a>(&'a Webhooks, Cell);

impl Drop for Registration<'_> {
    fn drop(&mut self) {
        self.0.cells.lock().remove(&self.1);
    }
}

impl Webhooks {
    /// Webhooks that own no cell yet.
    pub fn new(context: Context) -> Self {
        Self { context: Arc::new(context), directory: SharedDirectory::default(), cells: Arc::default() }
    }

    /// Delivers the events of a cell until the future is dropped. It begins again after a failure, so that webhooks never end the
    /// tenure of their host.
    pub async fn run(&self, cell: Cell, tenure: Tenure, threads: Arc<dyn ThreadLookup>) -> ! {
        loop {
            let Err(error) = Box::pin(self.run_once(cell, &tenure, Arc::clone(&threads))).await;
            tracing::warn!(%cell, error = error_chain(&error), "webhooks begin again");
            tokio::time::sleep(RESTART_AFTER).await;
        }
    }

    async fn run_once(
        &self,
        cell: Cell,
        tenure: &Tenure,
        threads: Arc<dyn ThreadLookup>,
    ) -> Result<!, TaskError> {
        // A recovery ends every tenure, so there is no further one during this call.
        let recoveries = Recoveries::read(&self.context.platform.log).await?;
        let host =
            Arc::new(CellHost::new(Arc::clone(&self.context), cell, tenure.clone(), recoveries, threads));
        self.cells.lock().insert(cell, Arc::clone(&host));
        let _registration = Registration(self, cell);
        host.run(&self.directory).await
    }
}
