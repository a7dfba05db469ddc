//! Finds the port of a request's cell, with the refusals of channels.

use std::ops::Deref;

use tonic::Status;
use trunkline_channels_rules::Rejection;
use trunkline_model::facts::Inbox;
use trunkline_model::vocabulary::{AgentId, CompanyId, InboxId};
use trunkline_runtime_host::cell_host;

use crate::context::Context;
use crate::port::{Port, refused};

#[derive(Clone)]
pub(crate) struct Cells(pub cell_host::Cells<Context>);

impl Deref for Cells {
    type Target = cell_host::Cells<Context>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl Cells {
    /// `unknown` is the answer when the configuration has no such company.
    pub fn of_company(&self, company_id: &CompanyId, unknown: Rejection) -> Result<Port, Status> {
        let cell = self.context().with_directory(|it, now| Some(it.last_company(company_id, now)?.cell));
        self.port(self.known(cell, || refused(unknown))?)
    }

    pub fn of_agent(&self, agent_id: &AgentId) -> Result<Port, Status> {
        let cell = self.context().with_directory(|it, now| Some(it.last_agent(agent_id, now)?.cell));
        self.port(self.known(cell, || refused(Rejection::UnknownContact))?)
    }

    /// An inbox that is in effect, and the port of its cell.
    pub fn of_inbox(&self, inbox_id: &InboxId) -> Result<(Inbox, Port), Status> {
        let inbox = self.context().with_directory(|it, now| it.inbox(inbox_id, now).cloned());
        let inbox = self.known(inbox, || refused(Rejection::UnknownInbox))?;
        let port = self.of_company(&inbox.company_id, Rejection::UnknownInbox)?;
        Ok((inbox, port))
    }
}
