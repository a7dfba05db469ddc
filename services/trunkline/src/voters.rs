//! Finds the voters of agent-state that a command must ask.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use tonic::Status;
use trunkline_agent_state::raft::cause;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc::address_error;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::tls::TlsConfig;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_log::settings::settings;

use crate::Failure;
use crate::endpoints::{Addresses, DATA_DIR};
use crate::key::{Key, KeyArgs};
use crate::settings::{EndpointsSection, identify};

#[derive(Args)]
pub(crate) struct VoterArgs {
    /// A data directory of the cluster, whose settings name the voters.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR")]
    pub data: PathBuf,
    /// A TOML file whose sections `endpoints` and `agent_state` name the voters.
    #[arg(long)]
    pub config: Option<PathBuf>,
    /// The addresses of the voters, instead of those in the settings.
    #[arg(long, value_name = "HOST:PORT,HOST:PORT", value_delimiter = ',')]
    pub voters: Vec<String>,
    #[command(flatten)]
    pub key: KeyArgs,
}

pub(crate) struct Group {
    pub cluster: String,
    pub voters: Vec<String>,
    /// What people on other machines show them.
    pub key: Key,
}

impl VoterArgs {
    /// Those that the settings of a data directory name.
    pub(crate) fn of(data: &Path) -> Self {
        Self { data: data.to_owned(), config: None, voters: Vec::new(), key: KeyArgs::default() }
    }

    /// The data directory and the file of settings that were named.
    pub(crate) fn settings(&self) -> (&Path, Option<&Path>) {
        (&self.data, self.config.as_deref())
    }

    /// The name of the cluster and where its voters answer.
    pub(crate) fn read(&self) -> Result<Group, Failure> {
        let usage = |error: trunkline_runtime::config::ConfigError| Failure::usage(error.to_string());
        let mut settings = settings(&self.data, self.config.as_deref()).map_err(usage)?;
        // The rest of these sections is for the processes that run on them.
        let endpoints = settings.section("endpoints", |_: &EndpointsSection| Ok(())).map_err(usage)?;
        let agent_state =
            settings.section("agent_state", |_: &trunkline_agent_state::Config| Ok(())).map_err(usage)?;
        identify(&settings.section("tls", TlsConfig::check).map_err(usage)?)?;
        let named = [self.voters.clone(), endpoints.agent_state, agent_state.peers];
        let voters = match named.into_iter().find(|list| !list.is_empty()) {
            Some(voters) => voters,
            None => vec![Addresses::read(&self.data)?.service("agent-state")?],
        };
        match voters.iter().find_map(|address| address_error(address)) {
            Some(problem) => Err(Failure::usage(format!("could not ask the voters: {problem}"))),
            None => Ok(Group { cluster: agent_state.cluster, voters, key: self.key.read()? }),
        }
    }
}

impl Group {
    /// A client that finds the leader, and tries for at most so long.
    pub(crate) fn client(&self, time_max: Duration) -> AgentStateClient {
        AgentStateClient::new(&self.voters, IdGenerator::system(Clock::system())).with_time_max(time_max)
    }

    /// The user's message for a refusal or a timeout.
    pub(crate) fn failure(&self, attempted: &str, status: &Status) -> Failure {
        Failure::world(format!("could not {attempted}: {}", cause(status)))
    }
}
