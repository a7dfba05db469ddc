//! Tells other media nodes how many calls this one has made and has now.

use std::sync::Arc;

use tonic::{Request, Response, Status};
use trunkline_media_api::v1::trunk_usage_service_server::TrunkUsageService;
use trunkline_media_api::v1::{CountTrunkCallsRequest, CountTrunkCallsResponse};
use trunkline_model::vocabulary::CallerDigest;

use crate::api::offers::id;
use crate::node::Node;

pub(crate) struct TrunkUsageApi(pub Arc<Node>);

#[tonic::async_trait]
impl TrunkUsageService for TrunkUsageApi {
    async fn count_trunk_calls(
        &self,
        request: Request<CountTrunkCallsRequest>,
    ) -> Result<Response<CountTrunkCallsResponse>, Status> {
        let CountTrunkCallsRequest { agent_id, caller_digest } = request.into_inner();
        let agent_id = (!agent_id.is_empty()).then(|| id(&agent_id)).transpose()?;
        Ok(Response::new(self.0.trunk_calls(agent_id.as_ref(), CallerDigest::new(caller_digest))))
    }
}
