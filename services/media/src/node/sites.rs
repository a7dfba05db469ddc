//! Media nodes ask each other whether they take calls. [`trunkline_media_rules::Sites`] chooses the site from the answers.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures::future::join_all;
use trunkline_agent_state_api::v1::ListLeasesRequest;
use trunkline_media_api::v1::media_service_client::MediaServiceClient;
use trunkline_media_api::v1::{DescribeNodeRequest, DescribeNodeResponse, FailingTrunk};
use trunkline_media_rules::MediaPool;
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};
use trunkline_runtime::grpc::channel_to;
use trunkline_runtime::tls::Identity;

use crate::node::Node;
use crate::sip::fields::{NameAddr, Uri};
use crate::sip::message::Message;

/// The pause between two rounds of questions.
const ASKED_EVERY: Duration = Duration::from_secs(2);
/// How long a node may take to answer. Another site may be some hundred milliseconds away.
pub(crate) const ANSWER_TIME_MAX: Duration = Duration::from_secs(1);

impl Node {
    pub fn described(&self) -> DescribeNodeResponse {
        let now = self.now();
        let up = self.sites.lock().own_uptime(now);
        let takes_calls = self.admitting_writer().is_some();
        let sip = self.stack.advertised();
        let tls = self.stack.tls_port().map(|port| SocketAddr::new(sip.ip(), port).to_string());
        let failing_trunks = self
            .trunks
            .lock()
            .faults()
            .map(|(id, reason)| FailingTrunk { trunk_id: id.to_string(), reason })
            .collect();
        DescribeNodeResponse {
            failing_trunks,
            reached_call_limits: self.reached_call_limits(),
            node_id: self.platform.node_id.to_string(),
            site: self.config.site.clone(),
            cells: self.config.cells.clone(),
            takes_calls,
            clock_ahead: self.clock_ahead.load(Ordering::Relaxed),
            up_ms: if takes_calls { up.0 } else { 0 },
            contact_count: u32::try_from(self.contact_count()).unwrap_or(u32::MAX),
            sip_address: sip.to_string(),
            sip_tls_address: tls.unwrap_or_default(),
        }
    }

    /// The site that takes a new call, if it is another one.
    pub fn site_of_call(&self, invite: &Message, now: Timestamp) -> Option<String> {
        let from = Uri::parse(&NameAddr::parse(invite.value("from")?)?.uri)?;
        let directory = self.directory.read();
        self.sites.lock().site_of_call(&directory, &from.user, now)
    }

    /// The site at which an agent's phone should register, if it is another one.
    pub fn site_of_phone(&self, agent_id: &AgentId, now: Timestamp) -> Option<String> {
        let registered_at =
            self.phones.read().registered(agent_id, now).iter().map(|(_, it)| it.registered_at).max();
        let directory = self.directory.read();
        self.sites.lock().site_of_phone(&directory, agent_id, registered_at, now)
    }
}

pub(crate) async fn watch(node: Arc<Node>) {
    if node.config.site.is_empty() {
        return std::future::pending().await;
    }
    loop {
        node.sites.lock().note_own(node.admitting_writer().is_some(), node.now());
        let divided = node.directory.read().traffic().is_some();
        if divided {
            let covers =
                |cells: &[u32]| MediaPool::of(cells).covers(&node.pool, node.platform.log.cell_count());
            let open = ask_all(&node).await.into_iter().filter(|it| it.takes_calls && covers(&it.cells));
            node.sites.lock().note_others(open.map(|it| (it.site, Millis(it.up_ms.max(0)))), node.now());
        }
        tokio::time::sleep(ASKED_EVERY).await;
    }
}

/// A media node's status. `None` when it does not answer in time.
pub async fn describe_node(address: &str, within: Duration) -> Option<DescribeNodeResponse> {
    let mut client = MediaServiceClient::new(channel_to(Identity::Media, address, within));
    let answer = tokio::time::timeout(within, client.describe_node(DescribeNodeRequest {})).await;
    Some(answer.ok()?.ok()?.into_inner())
}

/// The answers of all other nodes that answer. The leases tell where they are.
async fn ask_all(node: &Node) -> Vec<DescribeNodeResponse> {
    let client = node.agent_state.with_time_max(ANSWER_TIME_MAX);
    let Ok(listed) = client.list_leases(ListLeasesRequest { stale_ok: true }).await else {
        return Vec::new();
    };
    let own = node.platform.node_id.as_str();
    // The lease of a lost node has no address while another node takes its calls over.
    let others = listed.leases.into_iter().filter(|it| !it.address.is_empty());
    let others = others.filter(|it| it.resource.starts_with("media/") && it.holder != own);
    let ask = |address: String| async move { describe_node(&address, ANSWER_TIME_MAX).await };
    join_all(others.map(|it| ask(it.address))).await.into_iter().flatten().collect()
}
