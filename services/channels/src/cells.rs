//! The cells of this process: which it owns, and whether it is ready.

use std::ops::Deref;
use std::sync::Arc;

use tonic::Status;
use trunkline_channels_rules::Rejection;
use trunkline_model::facts::Inbox;
use trunkline_model::vocabulary::{AgentId, CompanyId, InboxId};
use trunkline_runtime::owners::not_owned;
use trunkline_runtime::owners::owned_cells::OwnedCells;

use crate::context::Context;
use crate::port::{Port, refused};

/// Finds the port of a request's cell. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Cells {
    context: Arc<Context>,
    owned: Arc<OwnedCells<Port>>,
}

impl Deref for Cells {
    type Target = OwnedCells<Port>;

    fn deref(&self) -> &Self::Target {
        &self.owned
    }
}

impl Cells {
    pub fn new(context: Arc<Context>) -> Self {
        let owned = Arc::new(OwnedCells::new("channels", context.platform.health.component("channels")));
        Self { context, owned }
    }

    pub fn context(&self) -> &Arc<Context> {
        &self.context
    }

    /// `unknown` is the answer when the configuration has no such company.
    pub fn of_company(&self, company_id: &CompanyId, unknown: Rejection) -> Result<Port, Status> {
        let cell = self.context().with_directory(|it, now| Some(it.last_company(company_id, now)?.cell));
        self.port(self.known(cell, unknown)?)
    }

    pub fn of_agent(&self, agent_id: &AgentId) -> Result<Port, Status> {
        let cell = self.context().with_directory(|it, now| Some(it.last_agent(agent_id, now)?.cell));
        self.port(self.known(cell, Rejection::UnknownContact)?)
    }

    /// An inbox that is in effect, and the port of its cell.
    pub fn of_inbox(&self, inbox_id: &InboxId) -> Result<(Inbox, Port), Status> {
        let inbox = self.context().with_directory(|it, now| it.inbox(inbox_id, now).cloned());
        let inbox = self.known(inbox, Rejection::UnknownInbox)?;
        let port = self.of_company(&inbox.company_id, Rejection::UnknownInbox)?;
        Ok((inbox, port))
    }

    /// A process that is still folding the configuration cannot tell that something does not exist.
    fn known<T>(&self, found: Option<T>, unknown: Rejection) -> Result<T, Status> {
        found.ok_or_else(|| {
            if self.context().directory_health.is_ready() { refused(unknown) } else { not_owned() }
        })
    }
}
