//! What all cells of a process share.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;
use tonic::transport::Channel;
use trunkline_directory_rules::Directory;
use trunkline_model::vocabulary::{NodeId, Timestamp};
use trunkline_proto::agent_state::v1::ListLeasesRequest;
use trunkline_proto::media::v1::campaign_call_service_client::CampaignCallServiceClient;
use trunkline_runtime::agent_state_client::AgentStateClient;
use trunkline_runtime::grpc::{DEADLINE_DEFAULT, channel_to};
use trunkline_runtime::health::Component;
use trunkline_runtime::host::projection::{DirectoryFold, Shared};
use trunkline_runtime::owners::Owners;
use trunkline_runtime::platform::Platform;
use trunkline_runtime::tls::Identity;

use crate::config::DiallerConfig;

/// How long a tick waits for the leases.
const LEASES_TIME_MAX: Duration = Duration::from_millis(500);

pub(crate) type MediaClient = CampaignCallServiceClient<Channel>;

/// The settings, the configuration and the clients of a process.
pub(crate) struct Context {
    pub config: DiallerConfig,
    pub platform: Platform,
    pub directory: Shared<DirectoryFold>,
    /// Ready once the configuration is folded.
    pub directory_health: Component,
    pub routing: Owners,
    pub channels: Owners,
    agent_state: AgentStateClient,
    /// The media nodes that have a lease, with their addresses.
    nodes: Mutex<BTreeMap<NodeId, (String, MediaClient)>>,
}

impl Context {
    pub fn new(config: DiallerConfig, platform: Platform) -> Self {
        let agent_state = AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone());
        let owners = |service, kind, configured| {
            Owners::new(service, kind, configured, Some(agent_state.clone()), DEADLINE_DEFAULT)
        };
        Self {
            config,
            directory: Shared::default(),
            directory_health: platform.health.component("dialler/directory"),
            routing: owners(Identity::Routing, "routing", platform.endpoints.routing.clone()),
            channels: owners(Identity::Channels, "channels", Vec::new()),
            agent_state: agent_state.with_time_max(LEASES_TIME_MAX),
            nodes: Mutex::default(),
            platform,
        }
    }

    /// Reads the configuration as it is now.
    pub fn with_directory<T>(&self, read: impl FnOnce(&Directory, Timestamp) -> T) -> T {
        read(&self.directory.read().0, self.platform.clock.now())
    }

    /// Reads the leases of the media nodes. While agent-state is away, the known nodes stay: a permit names its node's epoch.
    pub async fn find_nodes(&self) {
        let Ok(answer) = Box::pin(self.agent_state.list_leases(ListLeasesRequest { stale_ok: true })).await
        else {
            return;
        };
        let mut nodes = self.nodes.lock();
        let mut known = std::mem::take(&mut *nodes);
        for lease in answer.leases {
            let Some(node_id) = lease.resource.strip_prefix("media/").and_then(|it| NodeId::parse(it).ok())
            else {
                continue;
            };
            let kept = known.remove(&node_id).filter(|(address, _)| *address == lease.address).map(|it| it.1);
            let client = kept.unwrap_or_else(|| {
                MediaClient::new(channel_to(Identity::Media, &lease.address, DEADLINE_DEFAULT))
            });
            nodes.insert(node_id, (lease.address, client));
        }
    }

    pub fn nodes(&self) -> Vec<MediaClient> {
        self.nodes.lock().values().map(|it| it.1.clone()).collect()
    }

    pub fn node(&self, node_id: &NodeId) -> Option<MediaClient> {
        self.nodes.lock().get(node_id).map(|it| it.1.clone())
    }
}
