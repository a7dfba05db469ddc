//! `trunkline dev`: runs all services in one process, over an embedded log unless the settings name another. `trunkline
//! serve`: runs some of them, beside other processes of the same cluster.

use std::path::PathBuf;

use clap::Args;
use tokio::runtime::Handle;
use trunkline_runtime_log::settings::settings;

use crate::Failure;
use crate::endpoints::DATA_DIR;
use crate::server::process;
use crate::settings::{Config, Service};

#[derive(Args)]
pub(crate) struct ProcessArgs {
    /// The data directory, for everything that must survive a restart.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR")]
    data: PathBuf,
    /// A TOML file with the sections log, process, listen, endpoints, telemetry and one for each service. Default:
    /// `trunkline.toml` in the data directory, if it exists.
    #[arg(long)]
    config: Option<PathBuf>,
    /// The address for REST, the web page and gRPC; short for `--set gateway.http_listen=…`.
    #[arg(long)]
    http: Option<String>,
    /// The address for SIP over UDP and TCP; short for `--set media.sip_listen=…`.
    #[arg(long)]
    sip: Option<String>,
    /// The address for metrics and health; short for `--set process.ops_listen=…`.
    #[arg(long)]
    ops: Option<String>,
    /// A setting, such as `media.rtp_ip=127.0.0.1`; may be repeated.
    #[arg(long = "set", value_name = "SECTION.KEY=VALUE")]
    settings: Vec<String>,
}

#[derive(Args)]
pub(crate) struct ServeArgs {
    /// The services that this process runs.
    #[arg(required = true)]
    services: Vec<Service>,
    #[command(flatten)]
    process: ProcessArgs,
}

impl ProcessArgs {
    async fn run(self, services: &[Service], call_path: &Handle) -> Result<(), Failure> {
        let shorthand = [
            ("gateway.http_listen", &self.http),
            ("media.sip_listen", &self.sip),
            ("process.ops_listen", &self.ops),
        ];
        let shorthand: Vec<String> = shorthand
            .iter()
            .filter_map(|(key, value)| value.as_ref().map(|value| format!("{key}={value}")))
            .collect();
        let flags = self.settings.iter().chain(&shorthand).map(String::as_str);
        let config = settings(&self.data, self.config.as_deref())
            .and_then(|settings| settings.flags(flags))
            .and_then(|settings| Config::read(settings, services))
            .map_err(|error| Failure::usage(error.to_string()))?;
        process::run(config, &self.data, services, call_path).await
    }
}

pub(crate) async fn run(args: ProcessArgs, call_path: &Handle) -> Result<(), Failure> {
    args.run(&Service::ALL, call_path).await
}

pub(crate) async fn serve(args: ServeArgs, call_path: &Handle) -> Result<(), Failure> {
    let services: Vec<_> =
        Service::ALL.into_iter().filter(|service| args.services.contains(service)).collect();
    args.process.run(&services, call_path).await
}
