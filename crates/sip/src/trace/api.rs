//! The trace over gRPC.

use std::sync::Arc;

use tonic::{Request, Response, Status};
use tracing::info;
use trunkline_media_api::v1::sip_trace_service_server::SipTraceService;
use trunkline_media_api::v1::{
    FindSipCallsRequest, FindSipCallsResponse, GetSipTraceRequest, GetSipTraceResponse,
};

use super::{Entry, SipTrace, calls};

pub struct SipTraceApi(pub SipTrace);

impl SipTraceApi {
    /// Searches off the threads that serve calls.
    async fn search<T: Send + 'static>(
        &self,
        search: impl FnOnce(&[Arc<Entry>]) -> T + Send + 'static,
    ) -> Result<Response<T>, Status> {
        if !self.0.is_on() {
            return Err(Status::failed_precondition(
                "it keeps no messages, because media.sip_trace_bytes_max is 0",
            ));
        }
        let entries = self.0.snapshot();
        let found = tokio::task::spawn_blocking(move || search(&entries)).await;
        found.map(Response::new).map_err(|error| Status::internal(error.to_string()))
    }
}

#[tonic::async_trait]
impl SipTraceService for SipTraceApi {
    async fn find_sip_calls(
        &self,
        request: Request<FindSipCallsRequest>,
    ) -> Result<Response<FindSipCallsResponse>, Status> {
        let text = request.into_inner().text;
        self.search(move |entries| FindSipCallsResponse {
            calls: calls::find(entries, &text),
            oldest_at_ms: entries.first().map_or(0, |it| it.at.0),
        })
        .await
    }

    async fn get_sip_trace(
        &self,
        request: Request<GetSipTraceRequest>,
    ) -> Result<Response<GetSipTraceResponse>, Status> {
        let call_ids = request.into_inner().call_ids;
        info!(call_count = call_ids.len(), "a SIP trace is read");
        self.search(move |entries| calls::messages(entries, &call_ids)).await
    }
}
