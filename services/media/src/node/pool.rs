//! What a node does about the cells of other media pools (docs/adr/0098-media-pools.md).

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tonic::Status;
use trunkline_media_api::v1::LocatePhonesRequest;
use trunkline_media_api::v1::phone_service_client::PhoneServiceClient;
use trunkline_media_rules::OtherPool;
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId};
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{RejectionKind, channel_to, status_of};
use trunkline_runtime::telemetry::names;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::NOT_OWNED;

use crate::node::Node;
use crate::node::sites::ANSWER_TIME_MAX;
use crate::sip::message::{Message, Method};

/// The refusal after which the gateway asks the next node.
pub(crate) fn not_owned(why: OtherPool) -> Status {
    status_of(RejectionKind::Unavailable, NOT_OWNED, why.to_string())
}

impl Node {
    pub fn admit_agent(&self, agent_id: &AgentId) -> Result<(), OtherPool> {
        self.pool.admit_agent(&self.directory.read(), agent_id, self.now())
    }

    pub fn admit_company(&self, company_id: &CompanyId) -> Result<(), OtherPool> {
        self.pool.admit_company(&self.directory.read(), company_id, self.now())
    }

    /// The response that sends a carrier or a phone to its next address. It has no `Retry-After`: the next call may be for this pool.
    pub fn leave_to_pool(&self, request: &Message, why: OtherPool) -> Message {
        let (cell, method) = (why.0.to_string(), request.method().map_or("", Method::as_str));
        self.platform
            .telemetry
            .counter(names::OTHER_POOL_REQUESTS, &[("cell", &cell), ("method", method)])
            .inc();
        Message::response(request, 503, "trunkline").with("Warning", format!("399 trunkline \"{why}\""))
    }

    pub fn follows(&self, cell: Cell) -> bool {
        !self.closed_cells.borrow().contains(&cell)
    }

    /// Resolves once the node no longer follows a cell.
    pub async fn cell_closed(&self, cell: Cell) {
        // Never fails: the node keeps the sender.
        drop(self.closed_cells.subscribe().wait_for(|closed| closed.contains(&cell)).await);
    }

    /// Makes [`Node::phones_of`] current for a colleague or a supervisor of another pool.
    pub async fn locate_phones(&self, agent_id: &AgentId) {
        if self.admit_agent(agent_id).is_ok() {
            return;
        }
        let addresses: Vec<String> = self.neighbours.lock().held().map(|(_, it)| it.to_owned()).collect();
        let ask = |address: String| async move {
            let mut client = PhoneServiceClient::new(channel_to(Identity::Media, &address, ANSWER_TIME_MAX));
            let answer = client.locate_phones(LocatePhonesRequest { agent_id: agent_id.to_string() });
            Some(deadline::timeout(ANSWER_TIME_MAX, answer).await.ok()?.ok()?.into_inner().device_uris)
        };
        let (mut answers, mut uris) =
            (addresses.into_iter().map(ask).collect::<FuturesUnordered<_>>(), Vec::new());
        // At first only its home node knows a new phone.
        while uris.is_empty()
            && let Some(answer) = answers.next().await
        {
            uris = answer.unwrap_or_default();
        }
        self.located_phones.lock().insert(agent_id.clone(), uris);
    }
}
