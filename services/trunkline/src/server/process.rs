//! Runs some or all services in one process over one event log.
//!
//! The services of a process share only the handle of the log. They communicate over gRPC and through the logs,
//! wherever they run.

use std::collections::BTreeMap;
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::runtime::Handle;
use trunkline_directory::{BackupStatus, SetupLink};
use trunkline_media::Media;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::deadline;
use trunkline_runtime::error_chain;
use trunkline_runtime::health::Health;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::rehearsal;
use trunkline_runtime::shutdown::{Drain, Shutdown};
use trunkline_runtime::telemetry::{self, Telemetry};
use trunkline_runtime::tls::expiry;
use trunkline_runtime_host::lease::Standalone;
use trunkline_runtime_host::platform::{self, Endpoints, Platform};
use trunkline_runtime_keys::{KeyStore, SealedLog};
use trunkline_runtime_log::archive::{Archive, Archiver, Mirror};
use trunkline_runtime_log::settings::LogKind;
use trunkline_runtime_log::{MeteredLog, SharedLog, WholeLog};
use trunkline_runtime_stores::{StoreKind, Stores};

use crate::endpoints::Addresses;
use crate::server::disk::Disk;
use crate::server::{archive, clock, mirror, setup_link, stores, voter};
use crate::settings::{Config, EndpointsSection, Service, identify};
use crate::{Failure, logs};

/// How long each step may take that follows the drain of the services.
const LAST_STEP_TIME_MAX: Duration = Duration::from_secs(2);

/// The sockets of the services here that answer gRPC, bound before any of them starts.
struct Listeners(BTreeMap<Service, TcpListener>);

impl Listeners {
    fn bind(config: &Config, services: &[Service]) -> Result<Self, Failure> {
        let mut listeners = BTreeMap::new();
        for service in services {
            if let Some(address) = config.listen.of(*service, config.process.grpc_ip) {
                listeners.insert(*service, bind(address)?);
            }
        }
        Ok(Self(listeners))
    }

    fn addresses(&self) -> Result<BTreeMap<String, String>, Failure> {
        let mut addresses = BTreeMap::new();
        for (service, listener) in &self.0 {
            addresses.insert(service.name().to_owned(), listener.local_addr()?.to_string());
        }
        Ok(addresses)
    }

    fn take(&mut self, service: Service) -> Result<TcpListener, Failure> {
        let missing = || Failure::world(format!("no listener for {}", service.name()));
        self.0.remove(&service).ok_or_else(missing)
    }
}

fn bind(address: SocketAddr) -> Result<TcpListener, Failure> {
    TcpListener::bind(address)
        .map_err(|error| Failure::world(format!("could not listen on {address}: {error}")))
}

/// The services' addresses: as configured, otherwise those in this process.
fn endpoints(configured: &EndpointsSection, here: &BTreeMap<String, String>) -> Endpoints {
    let own = |service: Service| here.get(service.name()).cloned();
    let one = |named: &String, service| match named.as_str() {
        "" => own(service).unwrap_or_default(),
        named => named.to_owned(),
    };
    let all = |named: &Vec<String>, service| match named.as_slice() {
        [] => own(service).into_iter().collect(),
        named => named.to_vec(),
    };
    Endpoints {
        agent_state: all(&configured.agent_state, Service::AgentState),
        directory: one(&configured.directory, Service::Directory),
        routing: all(&configured.routing, Service::Routing),
        reporting: one(&configured.reporting, Service::Reporting),
        billing: one(&configured.billing, Service::Billing),
        media: own(Service::Media).unwrap_or_default(),
        keyless: Vec::new(),
    }
}

/// Runs the services until a signal or the first failure, then drains them.
///
/// It prints one line of JSON, its addresses, when all of them are ready, and keeps it in the data directory for as long
/// as it runs.
pub(crate) async fn run(
    config: Config,
    data: &Path,
    services: &[Service],
    call_path: &Handle,
) -> Result<(), Failure> {
    telemetry::start_logs(&config.telemetry).map_err(|error| Failure::usage(error.to_string()))?;
    identify(&config.tls)?;
    trunkline_runtime::grpc::in_process::enable();
    let offset = Millis(config.process.clock_offset_ms);
    let clock = Clock::of_server(
        offset,
        clock::last_agreed(data),
        Duration::from_millis(config.process.clock_jump_wait_ms),
    );
    if offset != Millis::ZERO {
        tracing::warn!(offset_ms = offset.0, "this process rehearses with a clock that is wrong");
    }
    let mint = IdGenerator::system(clock.clone());
    std::fs::create_dir_all(data)
        .map_err(|error| Failure::world(format!("could not make {}: {error}", data.display())))?;
    if config.log.kind == LogKind::Embedded {
        logs::check_recovered(data)?;
    }
    let node_id = platform::node_id(data, &mint).map_err(|error| Failure::world(error_chain(&error)))?;
    // Without an endpoint no spans are exported, but facts still carry the trace context of their decision.
    let telemetry = Telemetry::start(&config.telemetry, "trunkline", node_id.as_str())
        .map_err(|error| Failure::usage(error.to_string()))?;
    let names: Vec<&str> = services.iter().map(|it| it.name()).collect();
    let labels = [("version", crate::BUILD_VERSION), ("services", &names.join(","))];
    telemetry.gauge(telemetry::names::BUILD_INFO, &labels).set(1);

    let mut listeners = Listeners::bind(&config, services)?;
    let grpc = listeners.addresses()?;
    let gateway = services.contains(&Service::Gateway);
    let http = if gateway { Some(bind(config.gateway.http_listen)?) } else { None };
    let ops = bind(config.process.ops_listen)?;
    let ops_address = ops.local_addr()?.to_string();
    let health = Health::of_process();
    let starting = health.component("process");
    let stop = stop_signal()?;

    // Health requests are answered from here on, also while waiting for the log.
    let mut last = Drain::new();
    let ops_stage = last.stage("ops");
    let failed = Failed::default();
    let ops_server = telemetry::ops::serve(ops, health.clone(), telemetry.clone(), ops_stage.clone());
    start(&ops_stage, "ops", &failed, ops_server);
    ops_stage
        .spawn("certificates", expiry::watch(config.certificates(), telemetry.clone(), ops_stage.clone()));
    let disk = Disk::new(data, &config.process, services.contains(&Service::Media), &health, &telemetry);
    ops_stage.spawn("disk", disk.clone().watch(ops_stage.clone()));
    let log_health = health.component("log");
    let opened = async {
        let (log, cluster) = logs::open(data, &config.log, &mint, &log_health).await?;
        archive::await_same_history(config.log.archive(&cluster), &log, &log_health, &telemetry).await?;
        Ok::<_, Failure>((log, cluster))
    };
    let (log, cluster) = tokio::select! {
        biased;
        () = stop.begun() => return Ok(()),
        () = ops_stage.begun() => return failed.take().map_or(Ok(()), Err),
        log = Box::pin(opened) => log?,
    };
    let original = rehearsal::original_of(&cluster);
    let _rehearsal = original.map(|original| {
        rehearsal::isolate();
        let component = health.component("rehearsal");
        component.ready_with(format!(
            "this is a copy of {original}, and reaches no trunk, phone, mailbox or other system"
        ));
        component
    });
    let goes_on = services.iter().all(|service| service.goes_on_without_log());
    ops_stage.spawn_endless("log", logs::watch(log.clone(), log_health, goes_on));

    let endpoints = Endpoints {
        keyless: config.process.keyless().map_err(Failure::usage)?,
        ..endpoints(&config.endpoints, &grpc)
    };
    let recorder = stores::recorder(&endpoints, &mint);
    let copies_of = |archive: &Archive| Mirror::new(archive.clone(), data.join(mirror::DIR));
    let whole_with = |copies: Option<Mirror>| -> SharedLog {
        match copies {
            Some(copies) => Arc::new(WholeLog::new(log.shared(), copies.archive())),
            None => log.shared(),
        }
    };
    let unchecked = config.log.archive(&cluster);
    let followed = whole_with(unchecked.as_ref().map(copies_of));
    let own_stores =
        Stores::new(followed, &cluster, recorder, health.clone(), telemetry.clone(), ops_stage.clone());
    let own_archive = unchecked.map(|it| stores::archive(&own_stores, &it, &cluster));
    let journal = stores::journal(&own_stores, (&config.backup, own_archive.as_ref()), &cluster, services);
    // Above the check, so that the copies also answer for an empty mount point.
    let copies = own_archive.as_ref().map(copies_of);
    let whole = whole_with(copies.clone());
    if let Some(copies) = copies {
        let (plain, kept) = (log.shared(), config.log.kept());
        ops_stage.spawn("mirror", mirror::run(copies, plain, services.to_vec(), kept, ops_stage.clone()));
    }
    let opened = async {
        if !services.iter().any(|service| service.uses_keys()) {
            return Ok(KeyStore::default());
        }
        // The processes of a cluster share no data directory, so only the embedded log has a key store by default.
        config
            .key_store
            .open_checked((config.log.kind == LogKind::Embedded).then_some(data), &own_stores)
            .await
    };
    let keys = tokio::select! {
        biased;
        () = stop.begun() => return Ok(()),
        () = ops_stage.begun() => return failed.take().map_or(Ok(()), Err),
        keys = Box::pin(opened) => keys.map_err(Failure::world)?,
    };
    if keys.is_configured() {
        ops_stage.spawn_endless("key store", keys.clone().maintain(health.component("key_store")));
    }

    let whole: SharedLog = if keys.is_configured() {
        let fields = platform::stored_fields(trunkline_schemas::DESCRIPTOR).sealed();
        Arc::new(SealedLog::new(whole, fields, &telemetry))
    } else {
        whole
    };
    let standalone = Standalone::new(
        services.contains(&Service::AgentState)
            && config.agent_state.peers.len() <= 1
            && config.endpoints.agent_state.is_empty(),
    );
    let platform = Platform {
        keys,
        stores: own_stores,
        journal: journal.map_err(Failure::usage)?,
        schemas: trunkline_schemas::DESCRIPTOR,
        log: Arc::new(MeteredLog::new(whole, &telemetry)),
        clock,
        mint,
        telemetry: telemetry.clone(),
        data_dir: data.to_owned(),
        node_id,
        health: health.clone(),
        endpoints,
        standalone,
        standby_count: config.process.standby_count,
    };
    ops_stage.spawn_endless("clock", clock::watch(platform.clone()));
    let (link, backup_status) = (SetupLink::new(&platform.mint), BackupStatus::default());
    let (link_path, link_offers) = (link.path(), link.offers());
    let mut sip = None;
    let mut drain = Drain::new();
    for service in services {
        let stage = drain.stage(service.name());
        // A service's tasks, sockets and timers belong to the runtime in which it starts.
        let _runtime = service.is_on_call_path().then(|| call_path.enter());
        let (name, platform, shutdown) =
            (service.name(), platform.for_service(service.name()), stage.clone());
        macro_rules! run {
            ($of:ident, $config:ident) => {{
                let (config, listener) = (config.$config.clone(), listeners.take(*service)?);
                start(&stage, name, &failed, $of::run(config, listener, platform, shutdown));
            }};
        }
        if *service == Service::Directory && original.is_none() {
            let (backup, clock) = (config.backup.clone(), platform.clock.clone());
            let (own, status) = ((platform.log.clone(), cluster.clone()), backup_status.clone());
            let report = move |at| status.report(at);
            stage.spawn(
                "backup metrics",
                trunkline_backup::export_ages(backup, own, telemetry.clone(), report, clock, stage.clone()),
            );
        }
        if *service == Service::Directory
            && let Some(archive) = own_archive.clone()
        {
            let (log, kept) = (log.shared(), config.log.kept());
            let archiver = Archiver::new(log, archive, platform.clock.clone(), kept);
            stage.spawn(
                "archive",
                archive::run(archiver, config.log.clone(), platform.clone(), stage.clone()),
            );
        }
        match (service, &http) {
            (Service::Gateway, Some(http)) => {
                let (config, http) = (config.gateway.clone(), http.try_clone()?);
                start(&stage, name, &failed, trunkline_gateway::run(config, http, platform, shutdown));
            }
            (Service::Gateway, None) => {}
            (Service::Media, _) => {
                let media = Media::start(config.media.clone(), platform)
                    .await
                    .map_err(|error| Failure::world(error_chain(&error)))?;
                sip = Some(media.sip_address().to_string());
                start(&stage, name, &failed, media.serve(listeners.take(*service)?, shutdown));
            }
            (Service::Channels, _) => {
                let place = config
                    .channels
                    .place(data, config.log.kind == LogKind::Embedded)
                    .map_err(Failure::world)?;
                let place = place.map(|it| platform.stores.open(StoreKind::Messages, it, Vec::new()));
                let (config, listener) = (config.channels.clone(), listeners.take(*service)?);
                start(
                    &stage,
                    name,
                    &failed,
                    trunkline_channels::run(config, place, listener, platform, shutdown),
                );
            }
            (Service::Routing, _) => run!(trunkline_routing, routing),
            (Service::Billing, _) => run!(trunkline_billing, billing),
            (Service::Reporting, _) => run!(trunkline_reporting, reporting),
            (Service::Directory, _) => {
                let (config, listener) = (config.directory.clone(), listeners.take(*service)?);
                let run = trunkline_directory::run(
                    config,
                    link.clone(),
                    backup_status.clone(),
                    listener,
                    platform,
                    shutdown,
                );
                start(&stage, name, &failed, run);
            }
            (Service::Dialler, _) => run!(trunkline_dialler, dialler),
            (Service::Quality, _) => run!(trunkline_quality, quality),
            (Service::Workforce, _) => run!(trunkline_workforce, workforce),
            (Service::AgentState, _) => {
                let own_log = config.log.kind == LogKind::Embedded && config.agent_state.peers.len() > 1;
                let (config, listener) = (config.agent_state.clone(), listeners.take(*service)?);
                start(
                    &stage,
                    name,
                    &failed,
                    voter::run(config, listener, own_log, disk.clone(), platform, shutdown),
                );
            }
        }
    }
    // Another command may run elsewhere: a relative path would mean another directory there.
    let library = |directory: &Path| match services.contains(&Service::Media) {
        true => std::path::absolute(directory).map(Some),
        false => Ok(None),
    };
    let http_address = http.as_ref().map(TcpListener::local_addr).transpose()?;
    let addresses = Addresses {
        prompt_dir: library(&config.media.plane.prompt_dir)?,
        music_dir: library(&config.media.plane.music_dir)?,
        ready: true,
        http: http_address.map(|address| address.to_string()),
        sip,
        ops: ops_address,
        grpc,
        pid: std::process::id(),
    };
    if let Err(failure) = (Addresses { ready: false, ..addresses.clone() }).write(data) {
        tracing::warn!(reason = failure.message, "could not note the addresses");
    }
    starting.ready();
    let announced = tokio::select! {
        biased;
        () = stop.begun() => false,
        () = drain.any_begun() => false,
        () = ops_stage.begun() => false,
        () = settled(&health, services) => true,
    };
    if announced {
        addresses.write(data)?;
        let line = serde_json::to_string(&addresses).map_err(|error| Failure::world(error.to_string()))?;
        println!("{line}");
        tokio::select! {
            () = stop.begun() => {}
            () = drain.any_begun() => {}
            () = ops_stage.begun() => {}
            () = setup_link::print(&link_path, link_offers, &config, http_address) => {}
        }
    }
    if let Err(failure) = Addresses::remove(data) {
        tracing::warn!(reason = failure.message, "could not take the addresses away");
    }
    let mut cut = drain.run(Duration::from_millis(config.process.drain_ms_max)).await;
    if !matches!(deadline::timeout(LAST_STEP_TIME_MAX, platform.keys.flush()).await, Ok(Ok(()))) {
        tracing::warn!("could not store new keys; the personal data under them is lost");
    }
    cut.extend(last.run(LAST_STEP_TIME_MAX).await);
    telemetry.flush().await;
    log.close().await;
    if let Some((task, _)) = health.failures().into_iter().find(|(_, reason)| reason == "panicked") {
        failed.note(format!("task {task} panicked"));
    }
    match (failed.take(), cut.is_empty()) {
        (Some(failure), _) => Err(failure),
        (None, false) => Err(Failure::world(format!("cut off at the drain's deadline: {}", cut.join(", ")))),
        (None, true) => Ok(()),
    }
}

/// The first failure of a service.
#[derive(Clone, Default)]
struct Failed(Arc<Mutex<Option<String>>>);

impl Failed {
    fn note(&self, text: String) {
        self.0.lock().get_or_insert(text);
    }

    fn take(&self) -> Option<Failure> {
        self.0.lock().take().map(Failure::world)
    }
}

/// Runs one service in its stage; when it fails, the whole process drains and says why.
fn start<E: std::error::Error + Send + 'static>(
    stage: &Shutdown,
    name: &'static str,
    failed: &Failed,
    service: impl Future<Output = Result<(), E>> + Send + 'static,
) {
    let (ended, failed) = (stage.clone(), failed.clone());
    stage.spawn(name, async move {
        if let Err(error) = service.await {
            let text = format!("{name}: {}", error_chain(&error));
            tracing::error!(service = name, error = %text, "service failed");
            failed.note(text);
        }
        ended.begin();
    });
}

/// Resolves once the process is ready and every service has registered. Readiness alone is not enough, because components
/// register while services start.
async fn settled(health: &Health, services: &[Service]) {
    loop {
        health.became_ready().await;
        let registered = health.names();
        let missing = services
            .iter()
            .any(|service| !registered.iter().any(|name| name.split('/').next() == Some(service.name())));
        if !missing && health.ready() {
            return;
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Begun by Ctrl-C or SIGTERM.
fn stop_signal() -> Result<Shutdown, Failure> {
    use tokio::signal::unix::{SignalKind, signal};
    let stop = Shutdown::new();
    let (mut interrupt, mut terminate) = (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?);
    let begun = stop.clone();
    tokio::spawn(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
        }
        begun.begin();
    });
    Ok(stop)
}
