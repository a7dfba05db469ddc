//! Asks routing for a caller's queue position and expected wait, for announcements.

use std::time::Duration;

use tonic::Request;
use tonic::transport::Channel;
use trunkline_model::vocabulary::{ContactId, Millis};
use trunkline_proto::routing::v1::ExplainContactRequest;
use trunkline_proto::routing::v1::routing_service_client::RoutingServiceClient;
use trunkline_runtime::grpc::channel_to;
use trunkline_runtime::tls::Identity;

use crate::node::Node;

/// The timeout of one request. The caller hears nothing meanwhile.
const ASK_TIME_MAX: Duration = Duration::from_millis(500);

/// A caller's queue position and expected wait.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Waiting {
    /// The place in the queue, from 1.
    pub place: u32,
    /// How long the wait will probably last. `None` when routing cannot tell.
    pub expected_ms: Option<Millis>,
}

/// The processes of routing. Connections are made when they are first needed.
pub(crate) fn channels(addresses: &[String]) -> Vec<Channel> {
    addresses.iter().map(|it| channel_to(Identity::Routing, it, ASK_TIME_MAX)).collect()
}

impl Node {
    /// A contact's current position and wait. `None` when routing does not answer, or does not know the contact.
    pub async fn waiting(&self, contact_id: &ContactId) -> Option<Waiting> {
        let asked = self.routing.iter().map(|channel| async move {
            let request = Request::new(ExplainContactRequest { contact_id: contact_id.to_string() });
            RoutingServiceClient::new(channel.clone()).explain_contact(request).await.map_err(drop)
        });
        // One process owns the cell of the contact; the others refuse.
        let asked: Vec<_> = asked.map(Box::pin).collect();
        let told = async { futures::future::select_ok(asked).await.ok() };
        let (told, _) = tokio::time::timeout(ASK_TIME_MAX, told).await.ok().flatten()?;
        let told = told.into_inner();
        let expected_ms = told.expected_wait.map(|it| Millis(it.p80_ms));
        Some(Waiting { place: told.place, expected_ms })
    }
}
