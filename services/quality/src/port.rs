//! The handle through which requests and workers reach a cell's owner.

use std::error::Error;
use std::sync::Arc;

use tokio::sync::{mpsc, oneshot};
use tonic::Status;
use trunkline_model::kernel::rows::Rows;
use trunkline_model::vocabulary::{Cell, CompanyId, ContactId, SEALED_PREFIX};
use trunkline_quality_rules::{Decision, contact};
use trunkline_runtime::error_chain;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::host::row_store::RowStore;
use trunkline_runtime::owners::not_owned;

use crate::context::Context;

/// Gives a command's result to its client. The owner calls it when the command's facts are durable.
pub(crate) type Reply = Box<dyn FnOnce() + Send>;
/// A command. It returns `None` when it was refused, and has answered its client.
pub(crate) type Command = Box<dyn FnOnce(&mut Decision<'_>) -> Option<Reply> + Send>;

/// One tenure of one cell. Cheap to clone. After the tenure every request fails.
#[derive(Clone)]
pub(crate) struct Port {
    context: Arc<Context>,
    cell: Cell,
    store: Arc<RowStore>,
    commands: mpsc::Sender<Command>,
}

impl Port {
    pub fn new(
        context: Arc<Context>,
        cell: Cell,
        store: Arc<RowStore>,
        commands: mpsc::Sender<Command>,
    ) -> Self {
        Self { context, cell, store, commands }
    }

    pub fn context(&self) -> &Arc<Context> {
        &self.context
    }

    pub fn cell(&self) -> Cell {
        self.cell
    }

    /// Reads the durable rows, on a thread that may block.
    pub async fn read<T: Send + 'static>(
        &self,
        query: impl FnOnce(&dyn Rows) -> T + Send + 'static,
    ) -> Result<T, Status> {
        if self.commands.is_closed() {
            return Err(not_owned());
        }
        let store = Arc::clone(&self.store);
        let read = tokio::task::spawn_blocking(move || store.read(query)).await;
        read.map_err(|error| unreadable(&error))?.map_err(|error| unreadable(&error))
    }

    /// Has the owner run a command. Returns when its facts are durable. A command that fails records nothing.
    pub async fn decide<T: Send + 'static>(
        &self,
        command: impl FnOnce(&mut Decision<'_>) -> Result<T, Status> + Send + 'static,
    ) -> Result<T, Status> {
        let (sender, result) = oneshot::channel();
        let command: Command = Box::new(move |decision: &mut Decision<'_>| -> Option<Reply> {
            let outcome = command(decision);
            let accepted = outcome.is_ok();
            let reply: Reply = Box::new(move || drop(sender.send(outcome)));
            if accepted {
                return Some(reply);
            }
            reply();
            None
        });
        self.commands.send(command).await.map_err(|_| not_owned())?;
        result.await.map_err(|_| not_owned())?
    }

    /// Seals texts about a contact with the contact's key, so that they are erased with it.
    pub async fn seal(
        &self,
        company_id: &CompanyId,
        contact_id: &ContactId,
        texts: Vec<&mut String>,
    ) -> Result<(), Status> {
        let wanted = contact_id.clone();
        let found = self.read(move |rows| contact(rows, &wanted)).await?;
        let Some(found) = found.filter(|it| it.company_id.as_ref() == Some(company_id)) else {
            return Err(status_of(
                RejectionKind::NotFound,
                "UNKNOWN_CONTACT",
                "no agent served such a contact",
            ));
        };
        let (keys, at) = (&self.context.platform.keys, found.arrived_at);
        let erased = keys.is_erased(company_id.as_str(), contact_id.as_str(), at);
        keys.load(company_id, at..=at).await?;
        for text in texts {
            // Without a key store, a text that looks sealed would be taken for it.
            let clear = if erased { "" } else { text.trim_start_matches(SEALED_PREFIX) };
            *text = keys.seal(Some(company_id), contact_id, at, clear);
        }
        Ok(keys.flush().await?)
    }
}

fn unreadable(error: &(impl Error + 'static)) -> Status {
    // Paths are the operator's business.
    tracing::warn!(reason = error_chain(error), "could not read the rows of quality");
    status_of(RejectionKind::Unavailable, "QUALITY_UNAVAILABLE", "the data of quality cannot be read now")
}
