//! The cells of this process.

use std::ops::Deref;
use std::sync::Arc;

use tonic::Status;
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::owners::not_owned;
use trunkline_runtime::owners::owned_cells::OwnedCells;

use crate::context::Context;
use crate::port::Port;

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
        let owned = Arc::new(OwnedCells::new("quality", context.platform.health.component("quality")));
        Self { context, owned }
    }

    pub fn context(&self) -> &Arc<Context> {
        &self.context
    }

    pub fn of_company(&self, company_id: &CompanyId) -> Result<Port, Status> {
        let cell = self.context.with_directory(|it, now| Some(it.last_company(company_id, now)?.cell));
        self.port_of(cell, "UNKNOWN_COMPANY", "there is no such company")
    }

    pub fn of_agent(&self, agent_id: &AgentId) -> Result<Port, Status> {
        let cell = self.context.with_directory(|it, now| Some(it.last_agent(agent_id, now)?.cell));
        self.port_of(cell, "UNKNOWN_AGENT", "there is no such agent")
    }

    fn port_of(&self, cell: Option<Cell>, code: &'static str, unknown: &str) -> Result<Port, Status> {
        match cell {
            Some(cell) => self.port(cell),
            None if self.context.directory_health.is_ready() => {
                Err(status_of(RejectionKind::NotFound, code, unknown))
            }
            // A process that is still folding the configuration cannot tell that something does not exist.
            None => Err(not_owned()),
        }
    }
}
