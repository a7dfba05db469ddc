//! What every hosted service has, whichever cells it owns.

use std::time::Duration;

use trunkline_directory_rules::Directory;
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::health::Component;
use trunkline_runtime::tls::Identity;

use crate::agent_state_client::AgentStateClient;
use crate::owner_client::OwnerClient;
use crate::platform::Platform;
use crate::projection::{DirectoryFold, SharedState};

/// The platform and the configuration of a service. Cheap to clone.
#[derive(Clone)]
pub struct ServiceContext {
    pub platform: Platform,
    pub agent_state: AgentStateClient,
    /// Ready once the configuration is folded.
    pub directory_health: Component,
    pub(super) directory: SharedState<DirectoryFold>,
}

impl ServiceContext {
    pub fn new(platform: &Platform, service: &'static str) -> Self {
        Self {
            platform: platform.for_service(service),
            agent_state: AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone()),
            directory_health: platform.health.component(format!("{service}/directory").leak()),
            directory: SharedState::default(),
        }
    }

    /// Reads the configuration as it is now.
    pub fn with_directory<T>(&self, read: impl FnOnce(&Directory, Timestamp) -> T) -> T {
        read(&self.directory.read().0, self.platform.clock.now())
    }

    /// The client of another service, as [`OwnerClient::new`].
    pub fn owners(
        &self,
        service: Identity,
        kind: &'static str,
        configured: Vec<String>,
        deadline: Duration,
    ) -> OwnerClient {
        OwnerClient::new(service, kind, configured, Some(self.agent_state.clone()), deadline)
            .with_log(&self.platform.log)
    }
}
