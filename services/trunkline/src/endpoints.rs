//! The addresses of a process, which it writes into its data directory, and a command's way to a service.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use trunkline_runtime::clock::Clock;
pub(crate) use trunkline_runtime::command::DATA_DIR;
use trunkline_runtime::config::ConfigError;
use trunkline_runtime::grpc::{address_error, channel_to, channel_with_deadline};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::tls::{Identity, TlsConfig};
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::owner_client::{OwnerChannel, OwnerClient, addresses};
use trunkline_runtime_log::settings::settings;

use crate::Failure;
use crate::settings::{EndpointsSection, identify};

/// The file's name under the data directory.
const FILE: &str = "endpoints.json";
/// The same until the process is ready, for `trunkline doctor`. Scripts wait for the other file.
const STARTING_FILE: &str = "starting.json";

/// Addresses of a running process; printed as its first line.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Addresses {
    /// True in the line, which is printed when the process is ready.
    pub ready: bool,
    /// REST, pages and gRPC passthrough, where the gateway runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub http: Option<String>,
    /// SIP over UDP and TCP, where media runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sip: Option<String>,
    /// Metrics and health of the process.
    pub ops: String,
    /// gRPC, by service.
    pub grpc: BTreeMap<String, String>,
    pub pid: u32,
    /// The directory of prompts, if media runs here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prompt_dir: Option<PathBuf>,
    /// The directory of music, if media runs here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub music_dir: Option<PathBuf>,
}

impl Addresses {
    /// Writes the file whole or not at all.
    pub(crate) fn write(&self, data: &Path) -> Result<(), Failure> {
        let text = serde_json::to_string(self).map_err(|error| Failure::world(error.to_string()))?;
        let name = if self.ready { FILE } else { STARTING_FILE };
        trunkline_runtime::files::write_atomically(&data.join(name), text)?;
        if self.ready { remove(&data.join(STARTING_FILE)) } else { Ok(()) }
    }

    /// Removes the files: their addresses no longer answer.
    pub(crate) fn remove(data: &Path) -> Result<(), Failure> {
        remove(&data.join(STARTING_FILE)).and(remove(&data.join(FILE)))
    }

    /// Those of the process that was started last on this data directory, ready or not.
    pub(crate) fn newest(data: &Path) -> Option<Self> {
        let starting =
            std::fs::read(data.join(STARTING_FILE)).ok().and_then(|it| serde_json::from_slice(&it).ok());
        starting.or_else(|| Self::read(data).ok())
    }

    /// Reads what the process that runs on this data directory wrote.
    pub(crate) fn read(data: &Path) -> Result<Self, Failure> {
        let path: PathBuf = data.join(FILE);
        let text = std::fs::read_to_string(&path).map_err(|error| {
            Failure::usage(format!(
                "could not read {}: {error}; is `trunkline dev --data {}` running?",
                path.display(),
                data.display()
            ))
        })?;
        serde_json::from_str(&text)
            .map_err(|error| Failure::world(format!("could not read {}: {error}", path.display())))
    }

    pub(crate) fn service(&self, name: &str) -> Result<String, Failure> {
        self.grpc.get(name).cloned().ok_or_else(|| Failure::world(format!("no address of service {name}")))
    }
}

fn remove(file: &Path) -> Result<(), Failure> {
    match std::fs::remove_file(file) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => Err(error.into()),
        _ => Ok(()),
    }
}

/// The processes of a service, as a command reaches them.
pub(crate) struct Target {
    /// The addresses that are asked first, for messages.
    pub address: String,
    pub owners: OwnerClient,
    time_max: Duration,
}

impl Target {
    /// Only `server` if it is named; it may be a gateway. Otherwise as [`Target::find`].
    pub(crate) fn of(
        service: Identity,
        server: Option<&String>,
        (data, config): (&Path, Option<&Path>),
        time_max: Duration,
    ) -> Result<Self, Failure> {
        match server {
            Some(server) => Self::new(service, vec![server.clone()], Some(server.clone()), &[], time_max),
            None => Self::find(service, &[], (data, config), time_max),
        }
    }

    /// The `named` processes. Without any: the process that runs on the data directory, those in the settings, and those that hold
    /// the service's leases.
    pub(crate) fn find(
        service: Identity,
        named: &[String],
        (data, config): (&Path, Option<&Path>),
        time_max: Duration,
    ) -> Result<Self, Failure> {
        let usage = |error: ConfigError| Failure::usage(error.to_string());
        let mut settings = settings(data, config).map_err(usage)?;
        let endpoints = settings.section("endpoints", |_: &EndpointsSection| Ok(())).map_err(usage)?;
        identify(&settings.section("tls", TlsConfig::check).map_err(usage)?)?;
        if !named.is_empty() {
            return Self::new(service, named.to_vec(), None, &[], time_max);
        }
        let running = Addresses::read(data);
        let here = |name: &str| running.as_ref().ok().and_then(|it| it.grpc.get(name).cloned());
        let own = here(service.name());
        let configured = match service {
            Identity::Billing => addresses(&endpoints.billing),
            Identity::Directory => addresses(&endpoints.directory),
            Identity::Reporting => addresses(&endpoints.reporting),
            Identity::Routing => endpoints.routing,
            _ => Vec::new(),
        };
        let configured: Vec<String> = own.iter().cloned().chain(configured).collect();
        let voters: Vec<String> = endpoints.agent_state.into_iter().chain(here("agent-state")).collect();
        if configured.is_empty() && voters.is_empty() {
            running?.service(service.name())?;
        }
        Self::new(service, configured, own, &voters, time_max)
    }

    /// `plain` is an address that takes connections without a certificate.
    fn new(
        service: Identity,
        configured: Vec<String>,
        plain: Option<String>,
        voters: &[String],
        time_max: Duration,
    ) -> Result<Self, Failure> {
        if let Some(problem) = configured.iter().find_map(|address| address_error(address)) {
            return Err(Failure::usage(format!("could not ask {}: {problem}", service.name())));
        }
        let address = configured.first().cloned().unwrap_or_else(|| "the address in its lease".to_owned());
        let agent_state =
            (!voters.is_empty()).then(|| AgentStateClient::new(voters, IdGenerator::system(Clock::system())));
        let connect = move |address: &str| match plain.as_deref() == Some(address) {
            true => channel_with_deadline(address, time_max),
            false => channel_to(service, address, time_max),
        };
        let kind = if service == Identity::Reporting { "reports" } else { service.name() };
        Ok(Self {
            address,
            owners: OwnerClient::connecting(service, kind, configured, agent_state, connect),
            time_max,
        })
    }

    pub(crate) fn channel(&self) -> OwnerChannel {
        self.owners.channel(self.time_max)
    }
}
