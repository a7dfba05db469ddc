//! Takes the dialler's demand for agents that stand by.

use tonic::{Request, Response, Status};
use trunkline_model::vocabulary::Cell;
use trunkline_routing_api::v1 as pb;
use trunkline_routing_api::v1::stand_by_service_server::StandByService;
use trunkline_routing_rules::StandByDemand;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_host::owner_client::not_owned;
use trunkline_runtime_log::SharedLog;

use crate::service::{OwnerHandles, QueueQuery, id};

/// The most demands of one cell. The owner compares each with the stand-bys many times a second.
const DEMAND_COUNT_MAX: usize = 1_000;

pub(crate) struct StandByApi {
    pub handles: OwnerHandles,
    pub log: SharedLog,
}

fn demand(wire: &pb::StandByDemand) -> Result<StandByDemand, Status> {
    Ok(StandByDemand {
        campaign_id: id(&wire.campaign_id)?,
        queue_id: id(&wire.queue_id)?,
        node_id: id(&wire.node_id)?,
        stand_by_count: wire.stand_by_count,
        keep_free_count: wire.keep_free_count,
    })
}

#[tonic::async_trait]
impl StandByService for StandByApi {
    async fn request_stand_bys(
        &self,
        request: Request<pb::RequestStandBysRequest>,
    ) -> Result<Response<pb::RequestStandBysResponse>, Status> {
        let pb::RequestStandBysRequest { cell, demands } = request.into_inner();
        if demands.len() > DEMAND_COUNT_MAX {
            let message = format!("{} demands are more than {DEMAND_COUNT_MAX}", demands.len());
            return Err(status_of(RejectionKind::InvalidArgument, "TOO_MANY_DEMANDS", message));
        }
        if cell >= self.log.cell_count() {
            return Err(not_owned());
        }
        let demands = demands.iter().map(demand).collect::<Result<_, _>>()?;
        self.handles.of(Cell(cell)).ask(|reply| QueueQuery::StandBys(demands, reply)).await?;
        Ok(Response::new(pb::RequestStandBysResponse {}))
    }
}
