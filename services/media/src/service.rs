//! The media service from start to stop.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tonic::service::Routes;
use tracing::{info, warn};
use trunkline_media_api::v1::call_service_server::CallServiceServer;
use trunkline_media_api::v1::campaign_call_service_server::CampaignCallServiceServer;
use trunkline_media_api::v1::contact_service_server::ContactServiceServer;
use trunkline_media_api::v1::media_service_server::MediaServiceServer;
use trunkline_media_api::v1::phone_service_server::PhoneServiceServer;
use trunkline_media_api::v1::prompt_service_server::PromptServiceServer;
use trunkline_media_api::v1::recording_file_service_server::RecordingFileServiceServer;
use trunkline_media_api::v1::recording_service_server::RecordingServiceServer;
use trunkline_media_api::v1::sip_relay_service_server::SipRelayServiceServer;
use trunkline_media_api::v1::sip_trace_service_server::SipTraceServiceServer;
use trunkline_media_api::v1::trunk_usage_service_server::TrunkUsageServiceServer;
use trunkline_media_api::v1::voicemail_service_server::VoicemailServiceServer;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::deadline::{self, Deadline};
use trunkline_runtime::error_chain;
use trunkline_runtime::health::spawn_vital;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::cells;
use trunkline_runtime_host::lease::{AcquireError, Candidate, ExpiryPolicy, LeaseError};
use trunkline_runtime_host::platform::{Platform, ServiceFuture};

use crate::api::call_control::CallApi;
use crate::api::campaigns::CampaignApi;
use crate::api::contacts::ContactApi;
use crate::api::offers::MediaApi;
use crate::api::prompts::PromptApi;
use crate::api::trunks::TrunkUsageApi;
use crate::call;
use crate::call::open_lines::OpenLines;
use crate::config::MediaConfig;
use crate::error::MediaError;
use crate::failover::absent_nodes;
use crate::failover::other_cells;
use crate::failover::recovery;
use crate::failover::standby::Standby;
use crate::failover::void_facts::LaneHistory;
use crate::intake::dispatch;
use crate::intake::phone_calls;
use crate::intake::refusals::RefusalRecorder;
use crate::node::follow;
use crate::node::inbox::CallMessage;
use crate::node::privacy;
use crate::node::sites;
use crate::node::trunk_monitor;
use crate::node::writer::PausedWriter;
use crate::node::{AudioAddress, Node};
use crate::plane::{DEFAULT_MUSIC, MediaPlane};
use crate::recording::service::RecordingApi;
use crate::recording::store::{self, RecordingStore};
use crate::registrar;
use crate::sip::addresses::BindError;
use crate::sip::digest::DigestAuthenticator;
use crate::sip::outbound::{FlowKey, SipRelayApi};
use crate::sip::stack::{Stack, StackConfig};
use crate::sip::tls::Certificates;
use crate::sip::trace::SipTraceApi;
use crate::webrtc::BrowserPhones;
use crate::webrtc::service::PhoneApi;

/// How long contacts have to end after the grace period.
const LAST_WORDS: Duration = Duration::from_secs(2);
/// How long a stopping node may take to record the calls that it has refused.
const LAST_REFUSALS_TIME_MAX: Duration = Duration::from_millis(2_500);

/// The pause after an ownership that could not begin.
const BACKOFF: Backoff = Backoff::doubling(Duration::from_millis(200), Duration::from_secs(2));
/// How many music classes are read before the node takes calls.
const MUSIC_COUNT_MAX: usize = 8;
/// How long live contacts wait for the log after their node got another lease. Then they end.
const WRITER_PAUSE_MAX: Duration = Duration::from_secs(60);

/// Runs a media node until `shutdown` begins and its contacts have ended.
///
/// `listener` answers gRPC. It is bound already.
///
/// # Errors
/// When a port, a prompt or a log cannot be used. A lost lease is no error: the node takes a new one.
pub async fn run(
    config: MediaConfig,
    listener: std::net::TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> Result<(), MediaError> {
    Media::start(config, platform).await?.serve(listener, shutdown).await
}

/// A media node with an open SIP port. It refuses every call until [`Media::serve`] runs.
pub struct Media {
    node: Arc<Node>,
    browsers: Arc<BrowserPhones>,
    token: CancellationToken,
}

impl Media {
    /// Opens the SIP port and starts the audio threads.
    ///
    /// # Errors
    /// When a setting is wrong, a named prompt is missing, or the port is taken.
    pub fn start(config: MediaConfig, platform: Platform) -> ServiceFuture<MediaError, Self> {
        Box::pin(async move {
            config.check().map_err(MediaError::Config)?;
            let networks = config.networks().map_err(MediaError::Config)?;
            let (plane, events) = MediaPlane::start(&config.plane)?;
            let token = CancellationToken::new();
            let address = config.sip_listen;
            let certificates = |listen| match Certificates::open(&config.sip_tls) {
                Ok(certificates) => Ok((listen, certificates)),
                Err(error) => Err(MediaError::Config(format!("media.sip_tls: {}", error_chain(&error)))),
            };
            let tls = config.sip_tls.listen.map(certificates).transpose()?;
            let key_file = platform.data_dir.join("media").join("flow.key");
            let flow_key = FlowKey::open(&key_file).map_err(|error| {
                MediaError::Config(format!("could not open {}: {error}", key_file.display()))
            })?;
            let stack_config = StackConfig {
                advertised_host: config.advertised_host.clone(),
                node_id: platform.node_id.clone(),
                flow_key,
                listen: address,
                advertised: config.advertised_ip.map(|ip| SocketAddr::new(ip, address.port())),
                ipv6: config.ipv6,
                tls,
                transaction_count_max: config.transaction_count_max,
                connection_count_max: config.connection_count_max,
                trunks: networks,
                name_servers: config.name_servers.clone(),
                trace_bytes_max: config.sip_trace_bytes_max,
            };
            let (clock, mint, telemetry) =
                (platform.clock.clone(), platform.mint.clone(), platform.telemetry.clone());
            let (stack, requests) =
                Stack::start(stack_config, clock, mint, telemetry, token.clone())
                    .await
                    .map_err(|BindError { address, source }| MediaError::Sip { address, source })?;
            info!(address = %stack.local(), "listening for SIP over UDP and TCP");
            if let Some(port) = stack.tls_port() {
                info!(port, "listening for SIP over TLS");
            }
            let agent_state = AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone());
            let mut secret = [0; 32];
            for part in secret.chunks_mut(8) {
                part.copy_from_slice(&platform.mint.random().to_le_bytes());
            }
            let ip = config.rtp_ip.unwrap_or(stack.local().ip());
            let audio = AudioAddress { ip, advertised: stack.advertised().ip() };
            let recordings_dir = platform.data_dir.join("media").join("recordings");
            let recordings =
                RecordingStore::open_checked(&config.recordings, &recordings_dir, &platform.stores);
            let recordings = recordings.map_err(MediaError::Config)?;
            recordings.migrate_voicemail(&platform.data_dir.join("media").join("voicemail"));
            let passwords = DigestAuthenticator::new(secret);
            let node = Node::new(config, platform, stack, plane, agent_state, audio, passwords, recordings);
            let node = Arc::new(node);
            let browsers = BrowserPhones::start(&node, &token).map_err(MediaError::Config)?;
            let requests = browsers.intercept(requests);
            let (known, known_browsers) = (Arc::downgrade(&node), Arc::downgrade(&browsers));
            node.stack.admit(move |invite, source| {
                if known_browsers.upgrade().is_some_and(|browsers| browsers.admits(invite)) {
                    return true;
                }
                let node = known.upgrade();
                node.is_some_and(|node| phone_calls::caller(&node, invite, source, node.now()).is_some())
            });
            let known = Arc::downgrade(&node);
            node.stack.shed(move |invite, source| {
                // An agent's call may be a consultation, which belongs to a contact that was taken.
                let node = known.upgrade().filter(|node| node.sheds_calls());
                let node =
                    node.filter(|node| phone_calls::caller(node, invite, source, node.now()).is_none());
                node.inspect(|node| node.note_refusal(invite, source.address.ip())).is_some()
            });
            let known = Arc::downgrade(&node);
            node.stack.locate_nodes(move |node_id| {
                let node = known.upgrade()?;
                node.neighbours.lock().address(node_id).map(str::to_owned)
            });
            node.platform.health.component("media").not_ready("has no lease yet");
            spawn_vital("media SIP requests", dispatch::requests(Arc::clone(&node), requests));
            spawn_vital("media audio events", dispatch::audio(Arc::clone(&node), events));
            Ok(Self { node, browsers, token })
        })
    }

    pub fn sip_address(&self) -> SocketAddr {
        self.node.stack.local()
    }

    /// The port on which the node listens for SIP over TLS. `None` when it does not.
    pub fn sip_tls_port(&self) -> Option<u16> {
        self.node.stack.tls_port()
    }

    /// Serves calls until `shutdown` begins. Then waits for the contacts to end, at most for the grace period.
    ///
    /// # Errors
    /// When a log cannot be read, the gRPC port fails, or the lease can never be granted.
    pub fn serve(self, listener: std::net::TcpListener, shutdown: Shutdown) -> ServiceFuture<MediaError> {
        Box::pin(async move {
            let Self { node, browsers, token } = self;
            let address = listener.local_addr().map(|address| address.to_string()).unwrap_or_default();
            let address = match node.platform.endpoints.media.as_str() {
                "" => address,
                named => named.to_owned(),
            };
            let followers = Shutdown::new();
            let (gone, lost_nodes) = mpsc::unbounded_channel();
            tokio::select! {
                biased;
                () = shutdown.begun() => return Ok(()),
                followed = follow::logs(&node, &followers, &gone) => followed?,
            }
            let standby = Standby::begin(&node, &followers);
            followers
                .spawn_endless("media pool", other_cells::close_unused(Arc::clone(&node), standby.clone()));
            let refusals = RefusalRecorder::new(&node, standby.clone());
            followers.spawn_endless("media refusals", refusals.clone().run());
            followers.spawn_endless(
                "media take-overs",
                absent_nodes::watch(Arc::clone(&node), standby, lost_nodes),
            );
            privacy::load_keys(&node).await;
            followers.spawn_endless("media privacy", privacy::maintain(Arc::clone(&node)));
            read_music(&node).await;
            let tts = node.platform.health.component("media/tts");
            tts.ready();
            followers.spawn_endless("media text prompts", follow::text_prompts(Arc::clone(&node), tts));
            let component = node.platform.health.component("media/log");
            followers.spawn("media spool", follow::spool(Arc::clone(&node), component, followers.clone()));
            let trunks = node.platform.health.component("media/trunks");
            followers.spawn_endless("media trunks", trunk_monitor::run(Arc::clone(&node), trunks));
            followers.spawn_endless("media lines", crate::node::outbound::watch_lines(Arc::clone(&node)));
            followers.spawn_endless("media flows", registrar::monitor_flows(Arc::clone(&node)));
            followers.spawn_endless("media sites", sites::watch(Arc::clone(&node)));
            let recordings = node.platform.health.component("media/recordings");
            let known = Arc::clone(&node);
            let retention = move || {
                let node = Arc::clone(&known);
                async move {
                    let agreed = node.platform.clock.until_agreed().await;
                    store::first_kept_days(&node.directory.read(), node.now(), agreed)
                }
            };
            let maintained = store::maintain(node.recordings.clone(), recordings, retention);
            followers.spawn_endless("media recordings", maintained);
            let campaigns =
                CampaignApi { node: Arc::clone(&node), lines: OpenLines::start(&node, &followers) };
            let recording_api = || RecordingApi(node.recordings.clone(), node.platform.keys.clone());
            let routes = Routes::new(MediaServiceServer::new(MediaApi(Arc::clone(&node))))
                .add_service(ContactServiceServer::new(ContactApi(Arc::clone(&node))))
                .add_service(CallServiceServer::new(CallApi(Arc::clone(&node))))
                .add_service(CampaignCallServiceServer::new(campaigns))
                .add_service(SipRelayServiceServer::new(SipRelayApi(node.stack.clone())))
                .add_service(SipTraceServiceServer::new(SipTraceApi(node.stack.trace().clone())))
                .add_service(PhoneServiceServer::new(PhoneApi(Arc::clone(&browsers))))
                .add_service(TrunkUsageServiceServer::new(TrunkUsageApi(Arc::clone(&node))))
                .add_service(PromptServiceServer::new(PromptApi(Arc::clone(&node))))
                .add_service(VoicemailServiceServer::new(recording_api()))
                .add_service(RecordingFileServiceServer::new(recording_api()))
                .add_service(RecordingServiceServer::new(recording_api()));
            let served = tokio::select! {
                served = node.platform.serve(listener, routes, &followers) => served.map_err(MediaError::from),
                owned = own(&node, &browsers, &refusals, &address, &shutdown) => owned,
            };
            followers.drained(Duration::from_secs(1)).await;
            token.cancel();
            served
        })
    }
}

/// Takes the lease and serves calls under it, again and again until shutdown.
async fn own(
    node: &Arc<Node>,
    browsers: &BrowserPhones,
    refusals: &RefusalRecorder,
    address: &str,
    shutdown: &Shutdown,
) -> Result<(), MediaError> {
    let ready = node.platform.health.component("media");
    let lane = recovery::lane(node);
    let mut why = "has no lease yet".to_owned();
    let mut backoff = BACKOFF;
    let (mut history, mut paused, mut first) = (LaneHistory::default(), None, true);
    loop {
        ready.not_ready(why.as_str());
        let (ttl, standalone) = (Millis(node.config.lease_ttl_ms), &node.platform.standalone);
        let (client, clock) = (&node.agent_state, &node.platform.clock);
        let (resource, holder, doubt) = (lane.as_str(), &node.platform.node_id, ExpiryPolicy::Lasts);
        let candidate = Candidate { client, clock, resource, holder, address, ttl, standalone, doubt };
        let told = |denied: &AcquireError| {
            node.clock_ahead.store(matches!(denied, AcquireError::Ahead { .. }), Ordering::Relaxed);
            ready.not_ready(format!("agent-state does not grant the lease {lane}: {denied}"))
        };
        let lease = match candidate.wait(shutdown, told).await {
            Ok(lease) => lease,
            Err(LeaseError::ShuttingDown { .. }) => return Ok(()),
            Err(error) => return Err(error.into()),
        };
        node.clock_ahead.store(false, Ordering::Relaxed);
        pause_writer(node, &mut paused).await;
        // After a failure, the health text keeps the reason until the next ownership has begun.
        if backoff == BACKOFF {
            ready.not_ready("prepares its lane of the contacts log");
        }
        let begun = tokio::select! {
            biased;
            () = shutdown.begun() => None,
            begun = recovery::begin(node, &lease, &mut history, &mut paused, first) => Some(begun),
        };
        let (writer, kept) = match begun {
            Some(Ok(begun)) => begun,
            None => {
                lease.release().await;
                return Ok(());
            }
            Some(Err(error)) => {
                let error = error_chain(&error);
                warn!(error, "could not prepare the lane of this media node; trying again");
                why = format!("could not prepare its lane of the contacts log: {error}");
                ready.not_ready(why.as_str());
                lease.release().await;
                if !backoff.wait(shutdown.begun()).await {
                    return Ok(());
                }
                continue;
            }
        };
        (backoff, first) = (BACKOFF, false);
        node.set_writer(Some(Arc::clone(&writer)));
        if !kept.is_empty() {
            info!(kept_count = kept.len(), "goes on with the contacts of an earlier run of this node");
        }
        kept.into_iter().for_each(|arrival| call::start(node, &writer, arrival));
        ready.ready();
        info!(epoch = %lease.epoch, live_count = node.contact_count(), "this media node takes calls");
        let (tenure, mut valid) = (lease.tenure(), true);
        loop {
            tokio::select! {
                biased;
                () = shutdown.begun() => {
                    tokio::join!(drain(node), browsers.drained());
                    ready.not_ready("shutting down");
                    let _ = deadline::timeout(LAST_REFUSALS_TIME_MAX, refusals.round()).await;
                    writer.end().await;
                    lease.release().await;
                    return Ok(());
                }
                () = writer.ended.cancelled() => {
                    warn!("this media node gave up its lane: it asks for the lease again");
                    "could not record its facts: asks for its lease again".clone_into(&mut why);
                    break;
                }
                // Connected callers and agents still hear each other. New calls are refused until the node has a
                // lease again.
                () = lease.lost() => {
                    warn!("the lease was lost: no new calls");
                    "lost its lease".clone_into(&mut why);
                    break;
                }
                opened = Box::pin(async {
                    cells::added(&node.platform.log, writer.cell_count()).await;
                    recovery::open_added_cells(node, &lease, &writer).await
                }) => if let Err(error) = opened {
                    warn!(error = error_chain(&error), "could not open the lane in an added cell");
                    "could not open its lane in an added cell: asks for its lease again".clone_into(&mut why);
                    break;
                },
                // Agent-state could not be asked to renew the lease. A new leader of agent-state may still renew it,
                // and until then no other node can take this lane.
                () = tenure.becomes(!valid) => {
                    valid = !valid;
                    if valid {
                        info!("the lease was renewed: this media node takes new calls again");
                        ready.ready();
                    } else {
                        warn!("agent-state does not renew the lease: no new calls, live calls go on");
                        ready.not_ready("takes no new calls: agent-state does not renew its lease");
                    }
                }
            }
        }
        node.set_writer(None);
    }
}

/// Reads the music that most flows play. Callers would hear nothing until it is read.
async fn read_music(node: &Node) {
    let mut classes = BTreeMap::<String, usize>::new();
    {
        let directory = node.directory.read();
        directory.flows(node.now()).for_each(|flow| *classes.entry(flow.music.clone()).or_default() += 1);
    }
    let mut classes: Vec<_> = classes.into_iter().collect();
    classes.sort_by_key(|(_, count)| Reverse(*count));
    for (class, _) in classes.iter().take(MUSIC_COUNT_MAX) {
        node.plane.prepare(if class.is_empty() { DEFAULT_MUSIC } else { class }).await;
    }
}

/// Prepares the ownership before this one for a new lease: live contacts wait until it goes on. Contacts whose facts could not
/// be stored end now. Their facts would be void, and `recovery::begin` records their ends.
async fn pause_writer(node: &Node, paused: &mut Option<PausedWriter>) {
    if let Some(before) = node.take_previous_writer() {
        if before.ended.is_cancelled() {
            gone(node, LAST_WORDS).await;
            before.end().await;
        } else {
            *paused = Some(before.pause().await);
        }
    }
    if paused
        .as_ref()
        .is_some_and(|it| it.writer.ended.is_cancelled() || it.since.elapsed() > WRITER_PAUSE_MAX)
        && let Some(PausedWriter { writer, .. }) = paused.take()
    {
        warn!("contacts end: their facts could not be stored for too long");
        writer.ended.cancel();
        gone(node, LAST_WORDS).await;
    }
}

/// Refuses new calls, lets live calls go on for the grace period, and then ends them.
async fn drain(node: &Arc<Node>) {
    node.draining.store(true, Ordering::Release);
    for contact in node.every_contact() {
        let _ = contact.try_send(CallMessage::NodeStops);
    }
    tokio::join!(gone(node, Duration::from_millis(node.config.drain_ms)), trunk_monitor::unregister(node));
    for contact in node.every_contact() {
        let _ = contact.try_send(CallMessage::Drain);
    }
    gone(node, LAST_WORDS).await;
    // The last releases and BYEs are still being sent.
    tokio::time::sleep(Duration::from_millis(100)).await;
}

/// Waits until no contact is left, at most for `at_most`.
async fn gone(node: &Node, at_most: Duration) {
    let until = Deadline::after(at_most);
    while node.contact_count() > 0 && !until.passed() {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}
