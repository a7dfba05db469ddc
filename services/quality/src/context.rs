//! What all cells of a process share.

use trunkline_directory_rules::Directory;
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::agent_state_client::AgentStateClient;
use trunkline_runtime::grpc::REQUEST_TIME_MAX;
use trunkline_runtime::health::Component;
use trunkline_runtime::host::projection::{DirectoryFold, Shared};
use trunkline_runtime::owners::{Owners, addresses};
use trunkline_runtime::platform::Platform;
use trunkline_runtime::tls::Identity;

use crate::config::QualityConfig;
use crate::speech::Speech;

/// The settings, the configuration and the clients of a process.
pub(crate) struct Context {
    pub config: QualityConfig,
    pub platform: Platform,
    pub directory: Shared<DirectoryFold>,
    /// Ready once the configuration is folded.
    pub directory_health: Component,
    pub directory_owner: Owners,
    pub reporting: Owners,
    pub workforce: Owners,
    pub speech: Speech,
}

impl Context {
    pub fn new(config: QualityConfig, platform: Platform) -> Self {
        let agent_state = AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone());
        let owners = |service, kind, configured| {
            Owners::new(service, kind, configured, Some(agent_state.clone()), REQUEST_TIME_MAX)
        };
        let directory_owner =
            owners(Identity::Directory, "directory", addresses(&platform.endpoints.directory));
        let reporting = owners(Identity::Reporting, "reports", addresses(&platform.endpoints.reporting));
        let workforce = owners(Identity::Workforce, "workforce", Vec::new());
        let directory_health = platform.health.component("quality/directory");
        Self {
            speech: Speech::new(&platform),
            config,
            platform,
            directory: Shared::default(),
            directory_health,
            directory_owner,
            reporting,
            workforce,
        }
    }

    /// Reads the configuration as it is now.
    pub fn with_directory<T>(&self, read: impl FnOnce(&Directory, Timestamp) -> T) -> T {
        read(&self.directory.read().0, self.platform.clock.now())
    }
}
