//! The gRPC interface: campaigns, leads and numbers, the agent's desk, the gate, and erasure.

mod campaigns;
mod desk;
mod explain;
mod gate;
mod lead_rows;
mod leads;
mod privacy;
mod steering;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use tonic::Status;
use tonic::service::Routes;
use trunkline_dialler_api::v1::campaign_desk_service_server::CampaignDeskServiceServer;
use trunkline_dialler_api::v1::campaign_service_server::CampaignServiceServer;
use trunkline_dialler_api::v1::gate_service_server::GateServiceServer;
use trunkline_dialler_api::v1::lead_data_service_server::LeadDataServiceServer;
use trunkline_dialler_api::v1::lead_service_server::LeadServiceServer;
use trunkline_dialler_api::v1::steering_service_server::SteeringServiceServer;
use trunkline_dialler_rules::{DoNotCallList, Rejection};
use trunkline_model::facts::campaigns::{Campaign, SuppressionScope};
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_host::cell_host::Cells;
pub(crate) use trunkline_runtime_host::cell_host::request::{id, invalid};

pub(crate) use self::leads::{add_entries, address};
use crate::context::Context;
use crate::port::{Port, refused};

#[derive(Clone)]
pub(crate) struct DiallerApi {
    pub context: Arc<Context>,
    cells: Cells<Context>,
}

pub(crate) fn routes(api: DiallerApi) -> Routes {
    Routes::new(CampaignServiceServer::new(api.clone()))
        .add_service(LeadServiceServer::new(api.clone()))
        .add_service(CampaignDeskServiceServer::new(api.clone()))
        .add_service(SteeringServiceServer::new(api.clone()))
        .add_service(GateServiceServer::new(api.clone()))
        .add_service(LeadDataServiceServer::new(api))
}

impl DiallerApi {
    pub fn new(cells: Cells<Context>) -> Self {
        Self { context: Arc::clone(cells.context()), cells }
    }

    /// A company, also a removed one, and the port of its cell.
    pub fn company(&self, company_id: &str) -> Result<(Port, CompanyId), Status> {
        let company_id = id(company_id)?;
        let port = self.cells.of_company(&company_id)?;
        port.check_served(&company_id)?;
        Ok((port, company_id))
    }

    pub fn campaign(
        &self,
        company_id: &str,
        campaign_id: &str,
    ) -> Result<(Port, CompanyId, Campaign), Status> {
        let ((port, company_id), campaign_id) = (self.company(company_id)?, id(campaign_id)?);
        let campaign =
            self.context.with_directory(|it, now| it.campaign(&company_id, &campaign_id, now).cloned());
        Ok((port, company_id, campaign.ok_or_else(|| refused(Rejection::UnknownCampaign))?))
    }

    /// As [`Self::campaign`], also for a removed one: its reports are evidence.
    pub fn reported_campaign(&self, company_id: &str, campaign_id: &str) -> Result<(Port, Campaign), Status> {
        let ((port, company_id), campaign_id) = (self.company(company_id)?, id(campaign_id)?);
        let campaign = self.context.with_directory(|directory, now| {
            port.read(|index| index.last_definition(directory, &company_id, &campaign_id, now).cloned())
        })?;
        Ok((port, campaign.ok_or_else(|| refused(Rejection::UnknownCampaign))?))
    }

    /// The do-not-call list of a campaign, or else of its company.
    pub fn do_not_call_list(
        &self,
        company_id: &str,
        campaign_id: &str,
    ) -> Result<(Port, DoNotCallList), Status> {
        if campaign_id.is_empty() {
            return self.company(company_id).map(|(port, it)| (port, DoNotCallList::of_company(&it)));
        }
        let (port, company_id, campaign) = self.campaign(company_id, campaign_id)?;
        Ok((port, DoNotCallList::new(&company_id, SuppressionScope::Campaign(campaign.campaign_id))))
    }

    pub fn operator_list(&self) -> Result<(Port, DoNotCallList), Status> {
        Ok((self.cells.port(Cell(0))?, DoNotCallList::OPERATOR))
    }

    fn agent(&self, agent_id: &str) -> Result<(Port, AgentId), Status> {
        let agent_id: AgentId = id(agent_id)?;
        let cell = self.context.with_directory(|it, now| Some(it.agent(&agent_id, now)?.cell));
        let unknown = || status_of(RejectionKind::NotFound, "UNKNOWN_AGENT", "no such agent");
        Ok((self.cells.port(self.cells.known(cell, unknown)?)?, agent_id))
    }
}
