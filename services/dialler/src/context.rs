//! What all cells of a process share.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::time::Duration;

use parking_lot::Mutex;
use tonic::transport::Channel;
use trunkline_agent_state_api::v1::ListLeasesRequest;
use trunkline_media_api::v1::campaign_call_service_client::CampaignCallServiceClient;
use trunkline_model::vocabulary::{Cell, NodeId};
use trunkline_runtime::grpc::{DEADLINE_DEFAULT, channel_to};
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::cell_host::ServiceContext;
use trunkline_runtime_host::owner_client::OwnerClient;
use trunkline_runtime_host::platform::Platform;

/// How long a tick waits for the leases.
const LEASES_TIME_MAX: Duration = Duration::from_millis(500);

pub(crate) type MediaClient = CampaignCallServiceClient<Channel>;

pub(crate) struct Context {
    host: ServiceContext,
    pub routing: OwnerClient,
    pub channels: OwnerClient,
    /// The media nodes that have a lease.
    nodes: Mutex<BTreeMap<NodeId, MediaNode>>,
}

struct MediaNode {
    /// The epoch of its lease. A node changes its address and its cells only with a restart.
    epoch: u64,
    client: MediaClient,
    /// The cells of its media pool. Empty for all, and until its first report.
    cells: Vec<u32>,
}

impl Deref for Context {
    type Target = ServiceContext;

    fn deref(&self) -> &Self::Target {
        &self.host
    }
}

impl Context {
    pub fn new(platform: &Platform) -> Self {
        let host = ServiceContext::new(platform, "dialler");
        let owners = |service, kind, configured| host.owners(service, kind, configured, DEADLINE_DEFAULT);
        Self {
            routing: owners(Identity::Routing, "routing", platform.endpoints.routing.clone()),
            channels: owners(Identity::Channels, "channels", Vec::new()),
            nodes: Mutex::default(),
            host,
        }
    }

    /// Reads the leases of the media nodes. While agent-state is away, the known nodes stay: a permit names its node's epoch.
    pub async fn find_nodes(&self) {
        let agent_state = self.agent_state.with_time_max(LEASES_TIME_MAX);
        let Ok(answer) = Box::pin(agent_state.list_leases(ListLeasesRequest { stale_ok: true })).await else {
            return;
        };
        let mut nodes = self.nodes.lock();
        let mut known = std::mem::take(&mut *nodes);
        for lease in answer.leases {
            let Some(node_id) = lease.resource.strip_prefix("media/").and_then(|it| NodeId::parse(it).ok())
            else {
                continue;
            };
            let node =
                known.remove(&node_id).filter(|it| it.epoch == lease.epoch).unwrap_or_else(|| MediaNode {
                    epoch: lease.epoch,
                    client: MediaClient::new(channel_to(Identity::Media, &lease.address, DEADLINE_DEFAULT)),
                    cells: Vec::new(),
                });
            nodes.insert(node_id, node);
        }
    }

    /// The nodes that may take the campaigns of a cell.
    pub fn nodes(&self, cell: Cell) -> Vec<MediaClient> {
        self.nodes.lock().values().filter(|it| serves(&it.cells, cell)).map(|it| it.client.clone()).collect()
    }

    pub fn note_cells(&self, node_id: &NodeId, epoch: u64, cells: &[u32]) {
        if let Some(node) = self.nodes.lock().get_mut(node_id).filter(|it| it.epoch == epoch) {
            cells.clone_into(&mut node.cells);
        }
    }

    pub fn node(&self, node_id: &NodeId) -> Option<MediaClient> {
        self.nodes.lock().get(node_id).map(|it| it.client.clone())
    }
}

/// Whether a media node that reports `cells` serves `cell`.
pub(crate) fn serves(cells: &[u32], cell: Cell) -> bool {
    cells.is_empty() || cells.contains(&cell.0)
}
