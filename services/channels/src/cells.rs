//! The cells of this process: which it owns, and whether it is ready.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tonic::Status;
use trunkline_channels_rules::Rejection;
use trunkline_model::facts::Inbox;
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId, InboxId};
use trunkline_runtime::health::Component;
use trunkline_runtime::host::owner::IdleReason;
use trunkline_runtime::owners::not_owned;

use crate::context::Context;
use crate::port::{Port, refused};

/// Finds the port of a request's cell. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Cells(Arc<Shared>);

struct Shared {
    context: Arc<Context>,
    health: Component,
    roles: Mutex<BTreeMap<Cell, Role>>,
}

enum Role {
    NotReady(String),
    Standby(String),
    Owner(Port),
}

/// Keeps a cell among the owned ones until it is dropped.
pub(crate) struct Ownership<'a>(&'a Cells, Cell);

impl Drop for Ownership<'_> {
    fn drop(&mut self) {
        self.0.not_ready(self.1, format!("no longer owns channels/{}", self.1));
    }
}

impl Cells {
    pub fn new(context: Arc<Context>) -> Self {
        let health = context.platform.health.component("channels");
        Self(Arc::new(Shared { context, health, roles: Mutex::default() }))
    }

    pub fn context(&self) -> &Arc<Context> {
        &self.0.context
    }

    pub fn own(&self, port: Port) -> Ownership<'_> {
        let cell = port.cell();
        self.set(cell, Role::Owner(port));
        Ownership(self, cell)
    }

    pub fn not_ready(&self, cell: Cell, reason: String) {
        self.set(cell, Role::NotReady(reason));
    }

    pub fn idle(&self, cell: Cell, reason: IdleReason) {
        match reason {
            IdleReason::NotReady(reason) => self.not_ready(cell, reason),
            IdleReason::OwnedElsewhere { .. } => {
                self.set(cell, Role::Standby(format!("stands by: {reason}")))
            }
        }
    }

    /// A cell that is not ready speaks for all, and then one that stands by.
    fn set(&self, cell: Cell, role: Role) {
        let mut roles = self.0.roles.lock();
        roles.insert(cell, role);
        let rank = |role: &&Role| match role {
            Role::NotReady(_) => 0,
            Role::Standby(_) => 1,
            Role::Owner(_) => 2,
        };
        match roles.values().min_by_key(rank) {
            Some(Role::NotReady(reason)) => self.0.health.not_ready(reason),
            Some(Role::Standby(remark)) => self.0.health.ready_with(remark),
            Some(Role::Owner(_)) | None => self.0.health.ready(),
        }
    }

    /// The ports of all cells that this process owns.
    pub fn ports(&self) -> Vec<Port> {
        let roles = self.0.roles.lock();
        roles
            .values()
            .filter_map(|role| if let Role::Owner(port) = role { Some(port.clone()) } else { None })
            .collect()
    }

    pub fn port(&self, cell: Cell) -> Result<Port, Status> {
        match self.0.roles.lock().get(&cell) {
            Some(Role::Owner(port)) => Ok(port.clone()),
            _ => Err(not_owned()),
        }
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
