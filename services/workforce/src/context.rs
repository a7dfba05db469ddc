//! What requests read, and their way to the owner.

use std::sync::Arc;

use parking_lot::{Mutex, RwLock};
use tokio::sync::{mpsc, oneshot};
use tonic::Status;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::agent_state_client::AgentStateClient;
use trunkline_runtime::grpc::{REQUEST_TIME_MAX, RejectionKind, status_of};
use trunkline_runtime::health::Component;
use trunkline_runtime::host::projection::Shared;
use trunkline_runtime::host::sources::Input;
use trunkline_runtime::owners::{Owners, addresses, not_owned};
use trunkline_runtime::platform::Platform;
use trunkline_runtime::tls::Identity;
use trunkline_workforce_rules::Workforce;

/// The fold of the directory log.
#[derive(Default)]
pub(crate) struct DirectoryFold(Directory);

impl Projection for DirectoryFold {
    type Event = Input;

    fn fold(&mut self, input: &Input) {
        if let Input::Directory(_, delivered) = input {
            delivered.outcome.facts.iter().for_each(|fact| self.0.fold(fact));
        }
    }
}

/// A decision that waits for the owner, and where the result of its append goes.
pub(crate) struct Command {
    pub decide: Box<Decide>,
    pub durable: oneshot::Sender<Result<(), Status>>,
}

type Decide = dyn FnOnce(&Workforce, &Directory, Timestamp) -> Result<Vec<WorkforceFact>, Status> + Send;

/// The state and the command channel of a tenure.
#[derive(Clone)]
pub(crate) struct Port {
    pub state: Arc<RwLock<Workforce>>,
    pub commands: mpsc::Sender<Command>,
}

/// The state and the clients of a process.
pub(crate) struct Context {
    pub platform: Platform,
    pub directory: Shared<DirectoryFold>,
    /// Ready once the configuration is folded.
    pub directory_health: Component,
    /// The processes of reporting.
    pub reporting: Owners,
    /// `None` unless this process holds the lease.
    pub port: Mutex<Option<Port>>,
}

impl Context {
    pub fn new(platform: Platform) -> Self {
        let agent_state = AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone());
        let configured = addresses(&platform.endpoints.reporting);
        let reporting =
            Owners::new(Identity::Reporting, "reports", configured, Some(agent_state), REQUEST_TIME_MAX);
        let directory_health = platform.health.component("workforce/directory");
        Self { platform, directory: Shared::default(), directory_health, reporting, port: Mutex::default() }
    }

    /// Reads the configuration as it is now.
    pub fn with_directory<T>(&self, read: impl FnOnce(&Directory, Timestamp) -> T) -> T {
        read(&self.directory.read().0, self.platform.clock.now())
    }

    /// Reads the owner's state. Appends wait meanwhile, so long work copies its input out.
    pub fn read<T>(
        &self,
        read: impl FnOnce(&Workforce, &Directory, Timestamp) -> Result<T, Status>,
    ) -> Result<T, Status> {
        let port = self.port()?;
        let state = port.state.read();
        self.with_directory(|directory, now| read(&state, directory, now))
    }

    /// Has the owner decide, and returns when the facts are durable and folded. They are one record.
    pub async fn decide(
        &self,
        decide: impl FnOnce(&Workforce, &Directory, Timestamp) -> Result<Vec<WorkforceFact>, Status>
        + Send
        + 'static,
    ) -> Result<(), Status> {
        let (durable, result) = oneshot::channel();
        let commands = self.port()?.commands;
        commands.send(Command { decide: Box::new(decide), durable }).await.map_err(|_| not_owned())?;
        let ended = |_| {
            status_of(RejectionKind::Unavailable, "OWNER_CHANGED", "the owner of workforce ended; try again")
        };
        result.await.map_err(ended)?
    }

    /// A process that is still folding the configuration cannot tell that something does not exist.
    fn port(&self) -> Result<Port, Status> {
        self.port.lock().clone().filter(|_| self.directory_health.is_ready()).ok_or_else(not_owned)
    }
}
