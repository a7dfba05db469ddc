//! The settings of a process: its log, the addresses of the services, and one section for each service.

use std::net::{IpAddr, SocketAddr};

use clap::ValueEnum;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use trunkline_backup::BackupConfig;
use trunkline_runtime::config::{ConfigError, Settings};
use trunkline_runtime::error_chain;
use trunkline_runtime::grpc::address_error;
use trunkline_runtime::network::Network;
use trunkline_runtime::telemetry::TelemetryConfig;
use trunkline_runtime::tls::expiry::CertificateFile;
use trunkline_runtime::tls::{Tls, TlsConfig};
use trunkline_runtime_keys::KeyStoreConfig;
use trunkline_runtime_log::settings::LogSettings;

use crate::Failure;

/// A service that a process may run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(crate) enum Service {
    Gateway,
    Media,
    Channels,
    Dialler,
    Quality,
    Workforce,
    Routing,
    Billing,
    Reporting,
    Directory,
    AgentState,
}

impl Service {
    /// All of them, in the order in which they drain: what takes work in first, what the others stand on last.
    pub(crate) const ALL: [Self; 11] = [
        Self::Gateway,
        Self::Media,
        Self::Channels,
        Self::Dialler,
        Self::Quality,
        Self::Workforce,
        Self::Routing,
        Self::Billing,
        Self::Reporting,
        Self::Directory,
        Self::AgentState,
    ];

    /// Whether it answers its clients while the log is away: media spools its facts, Raft keeps those of agent-state, and the
    /// gateway has none.
    pub(crate) fn goes_on_without_log(self) -> bool {
        matches!(self, Self::Gateway | Self::Media | Self::AgentState)
    }

    /// Whether it encrypts or reads personal data. A process of the other services needs no access to the key store.
    pub(crate) fn uses_keys(self) -> bool {
        matches!(
            self,
            Self::Media | Self::Channels | Self::Dialler | Self::Quality | Self::Reporting | Self::AgentState
        )
    }

    /// Whether a waiting caller waits for it.
    pub(crate) fn is_on_call_path(self) -> bool {
        matches!(self, Self::Media | Self::Routing | Self::AgentState)
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Gateway => "gateway",
            Self::Media => "media",
            Self::Channels => "channels",
            Self::Dialler => "dialler",
            Self::Quality => "quality",
            Self::Workforce => "workforce",
            Self::Routing => "routing",
            Self::Billing => "billing",
            Self::Reporting => "reporting",
            Self::Directory => "directory",
            Self::AgentState => "agent-state",
        }
    }
}

/// Section `process`.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ProcessSection {
    /// Metrics and health.
    pub ops_listen: SocketAddr,
    /// Where services listen for each other when section `listen` does not say, each on a free port.
    pub grpc_ip: IpAddr,
    /// How long the drain may take, in ms. On an overloaded machine it may take up to ten times as long.
    pub drain_ms_max: u64,
    /// How many processes of routing, billing, reporting, channels, dialler or quality follow a cell beside its owner, in a cluster of several cells.
    /// Give all processes of a service the same value.
    pub standby_count: usize,
    /// The networks from which people need no operator's key for what changes something over gRPC, as `10.1.0.0/16`. This
    /// machine needs none either.
    pub keyless_networks: Vec<String>,
    /// Added to the machine's time, in ms: for rehearsals of a clock that is wrong.
    pub clock_offset_ms: i64,
    /// When the cluster's time has jumped by more than four days, retention goes by the earlier time until the process has run this long, in ms.
    pub clock_jump_wait_ms: u64,
    /// The process warns while the disk of its data directory has fewer free bytes, and less than a tenth of its size.
    pub disk_low_bytes: u64,
    /// New calls are refused while that disk has fewer free bytes, and less than a fiftieth of its size.
    pub disk_full_bytes: u64,
}

impl Default for ProcessSection {
    fn default() -> Self {
        let ip = IpAddr::from([127, 0, 0, 1]);
        Self {
            ops_listen: SocketAddr::new(ip, 0),
            grpc_ip: ip,
            drain_ms_max: 8_000,
            standby_count: 1,
            keyless_networks: Vec::new(),
            clock_offset_ms: 0,
            clock_jump_wait_ms: 86_400_000,
            disk_low_bytes: 1 << 30,
            disk_full_bytes: 128 << 20,
        }
    }
}

impl ProcessSection {
    pub(crate) fn keyless(&self) -> Result<Vec<Network>, String> {
        let network =
            |text: &String| Network::parse(text).map_err(|error| format!("keyless_networks: {error}"));
        self.keyless_networks.iter().map(network).collect()
    }
}

/// Section `listen`: where each service of this process answers gRPC.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ListenSection {
    /// Where agent-state answers; a free port of `process.grpc_ip` when absent, like the others.
    agent_state: Option<SocketAddr>,
    /// Where billing answers.
    billing: Option<SocketAddr>,
    /// Where channels answers.
    channels: Option<SocketAddr>,
    /// Where directory answers.
    directory: Option<SocketAddr>,
    /// Where media answers.
    media: Option<SocketAddr>,
    /// Where reporting answers.
    reporting: Option<SocketAddr>,
    /// Where routing answers.
    routing: Option<SocketAddr>,
    /// Where dialler answers.
    dialler: Option<SocketAddr>,
    /// Where quality answers.
    quality: Option<SocketAddr>,
    /// Where workforce answers.
    workforce: Option<SocketAddr>,
}

impl ListenSection {
    /// `None` for the gateway: it has a setting of its own.
    pub(crate) fn of(&self, service: Service, ip: IpAddr) -> Option<SocketAddr> {
        let named = match service {
            Service::Gateway => return None,
            Service::AgentState => self.agent_state,
            Service::Billing => self.billing,
            Service::Channels => self.channels,
            Service::Directory => self.directory,
            Service::Media => self.media,
            Service::Reporting => self.reporting,
            Service::Routing => self.routing,
            Service::Dialler => self.dialler,
            Service::Quality => self.quality,
            Service::Workforce => self.workforce,
        };
        Some(named.unwrap_or(SocketAddr::new(ip, 0)))
    }
}

/// Section `endpoints`: where the services of other processes answer gRPC, as `host:port`.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct EndpointsSection {
    /// Every voter of agent-state, as `host:port`.
    pub agent_state: Vec<String>,
    /// Billing. Several addresses have commas between them. Further processes are found by their leases.
    pub billing: String,
    /// Directory, likewise.
    pub directory: String,
    /// Reporting, likewise.
    pub reporting: String,
    /// Every owner and standby of routing.
    pub routing: Vec<String>,
}

impl EndpointsSection {
    fn check(&self) -> Result<(), String> {
        let lists = [("agent_state", &self.agent_state), ("routing", &self.routing)];
        let lists = lists.into_iter().flat_map(|(key, list)| list.iter().map(move |address| (key, address)));
        let lists = lists.map(|(key, address)| (key, address.as_str()));
        let single = [
            ("billing", self.billing.as_str()),
            ("directory", &self.directory),
            ("reporting", &self.reporting),
        ];
        let single =
            single.into_iter().flat_map(|(key, list)| list.split(',').map(move |it| (key, it.trim())));
        let single = single.filter(|(_, address)| !address.is_empty());
        for (key, address) in lists.chain(single) {
            if let Some(problem) = address_error(address) {
                return Err(format!("{key}: {problem}"));
            }
        }
        Ok(())
    }

    /// What a process with these services asks of others must have an address.
    fn check_for(&self, services: &[Service]) -> Result<(), String> {
        let here = |service| services.contains(&service);
        let gateway = here(Service::Gateway);
        let needs = [
            ("agent_state", Service::AgentState, !self.agent_state.is_empty(), !services.is_empty()),
            ("billing", Service::Billing, !self.billing.is_empty(), gateway),
            ("directory", Service::Directory, !self.directory.is_empty(), gateway),
            ("reporting", Service::Reporting, !self.reporting.is_empty(), gateway),
            ("routing", Service::Routing, !self.routing.is_empty(), gateway),
        ];
        match needs.into_iter().find(|(_, service, named, needed)| *needed && !*named && !here(*service)) {
            Some((key, service, ..)) => {
                let asking: Vec<_> = services.iter().map(|service| service.name()).collect();
                let (asking, name) = (asking.join(" and "), service.name());
                Err(format!("{key}: {asking} must know where {name} answers, as host:port"))
            }
            None => Ok(()),
        }
    }
}

/// Takes the certificate that the settings name, if they do, for every connection of this process or command.
pub(crate) fn identify(config: &TlsConfig) -> Result<(), Failure> {
    if !config.files.as_os_str().is_empty() {
        let tls = Tls::open(config)
            .map_err(|error| Failure::usage(format!("tls.files: {}", error_chain(&error))))?;
        tls.install();
    }
    Ok(())
}

/// The section of a service. It is checked in the processes that run the service.
fn own<T: DeserializeOwned>(
    settings: &mut Settings,
    services: &[Service],
    service: Service,
    check: fn(&T) -> Result<(), String>,
) -> Result<T, ConfigError> {
    let name = if service == Service::AgentState { "agent_state" } else { service.name() };
    if services.contains(&service) { settings.section(name, check) } else { settings.section_of_others(name) }
}

/// Every section, read and checked before any socket opens.
pub(crate) struct Config {
    pub log: LogSettings,
    pub key_store: KeyStoreConfig,
    pub backup: BackupConfig,
    pub process: ProcessSection,
    pub listen: ListenSection,
    pub endpoints: EndpointsSection,
    pub tls: TlsConfig,
    pub telemetry: TelemetryConfig,
    pub agent_state: trunkline_agent_state::Config,
    pub billing: trunkline_billing::BillingConfig,
    pub channels: trunkline_channels::ChannelsConfig,
    pub directory: trunkline_directory::DirectoryConfig,
    pub gateway: trunkline_gateway::GatewayConfig,
    pub media: trunkline_media::MediaConfig,
    pub reporting: trunkline_reporting::ReportingConfig,
    pub routing: trunkline_routing::RoutingConfig,
    pub dialler: trunkline_dialler::DiallerConfig,
    pub quality: trunkline_quality::QualityConfig,
    pub workforce: trunkline_workforce::WorkforceConfig,
}

impl Config {
    pub(crate) fn certificates(&self) -> Vec<CertificateFile> {
        let tls = |file| (!self.tls.files.as_os_str().is_empty()).then(|| self.tls.files.join(file));
        let sip = self.media.sip_tls.listen.map(|_| self.media.sip_tls.certificate.clone());
        let kafka = self.log.client.get("ssl.certificate.location").map(Into::into);
        let all = [
            ("service", tls("tls.crt"), false),
            ("authority", tls("ca.crt"), true),
            ("sip", sip, false),
            ("kafka", kafka, false),
        ];
        let named = |(name, path, authorities): (_, Option<_>, _)| {
            Some(CertificateFile { name, path: path?, authorities })
        };
        all.into_iter().filter_map(named).collect()
    }

    /// Reads everything a process with these services needs.
    pub(crate) fn read(mut settings: Settings, services: &[Service]) -> Result<Self, ConfigError> {
        let config = Self {
            log: settings.section("log", LogSettings::check_to_write)?,
            key_store: match services.iter().any(|it| it.uses_keys()) {
                true => settings.section("key_store", KeyStoreConfig::check)?,
                false => settings.section_of_others("key_store")?,
            },
            backup: settings.section("backup", BackupConfig::check)?,
            process: settings.section("process", |it: &ProcessSection| it.keyless().map(drop))?,
            listen: settings.section("listen", |_: &ListenSection| Ok(()))?,
            endpoints: settings.section("endpoints", |it: &EndpointsSection| {
                it.check()?;
                it.check_for(services)
            })?,
            tls: settings.section("tls", TlsConfig::check)?,
            telemetry: settings.section("telemetry", TelemetryConfig::check)?,
            agent_state: own(
                &mut settings,
                services,
                Service::AgentState,
                trunkline_agent_state::Config::check,
            )?,
            billing: own(&mut settings, services, Service::Billing, trunkline_billing::BillingConfig::check)?,
            channels: own(
                &mut settings,
                services,
                Service::Channels,
                trunkline_channels::ChannelsConfig::check,
            )?,
            directory: own(
                &mut settings,
                services,
                Service::Directory,
                trunkline_directory::DirectoryConfig::check,
            )?,
            gateway: own(&mut settings, services, Service::Gateway, trunkline_gateway::GatewayConfig::check)?,
            media: own(&mut settings, services, Service::Media, trunkline_media::MediaConfig::check)?,
            reporting: own(
                &mut settings,
                services,
                Service::Reporting,
                trunkline_reporting::ReportingConfig::check,
            )?,
            routing: own(&mut settings, services, Service::Routing, trunkline_routing::RoutingConfig::check)?,
            dialler: own(&mut settings, services, Service::Dialler, trunkline_dialler::DiallerConfig::check)?,
            quality: own(&mut settings, services, Service::Quality, trunkline_quality::QualityConfig::check)?,
            workforce: own(
                &mut settings,
                services,
                Service::Workforce,
                trunkline_workforce::WorkforceConfig::check,
            )?,
        };
        settings.finish()?;
        Ok(config)
    }
}
