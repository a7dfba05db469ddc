//! The state that all contacts of a media node share: its settings and clients, its copy of the directory, its phones, and where
//! each contact is reached.

pub(crate) mod agent_calls;
pub(crate) mod availability;
pub(crate) mod browsers;
mod campaigns;
pub(crate) mod directory;
pub(crate) mod follow;
pub(crate) mod followed_state;
pub(crate) mod gate;
pub(crate) mod inbox;
pub(crate) mod numbers;
pub(crate) mod outbound;
pub(crate) mod pool;
pub(crate) mod privacy;
pub(crate) mod queue_position;
pub(crate) mod references;
pub(crate) mod registry;
pub(crate) mod sites;
pub(crate) mod trunk_monitor;
pub(crate) mod writer;

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use jiff::ZonedDateTime;
use jiff::tz::TimeZone;
use parking_lot::{Mutex, RwLock};
use tokio::sync::{Notify, Semaphore, mpsc, watch};
use tracing::warn;
use trunkline_directory_rules::Directory;
use trunkline_media_rules::{
    CampaignCalls, HomeDevices, MediaPool, Neighbours, PasswordThrottle, Phones, RefusedCalls, RoutingOwners,
    Sites,
};
use trunkline_model::facts::{ContactFact, calendar};
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId, ContactId, Party, Timestamp};
use trunkline_runtime::telemetry::names;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::owner_client::OwnerClient;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::spool::{Spool, SpoolOptions};
use trunkline_tts::{FixedTexts, Synthesizer};

use crate::config::MediaConfig;
use crate::integration::hosts::CompanyHosts;
use crate::node::agent_calls::AgentCalls;
use crate::node::inbox::CallMessage;
use crate::node::references::References;
use crate::node::registry::ContactRegistry;
use crate::node::writer::LeasedWriter;
use crate::plane::{LegHandle, LegStats, MediaPlane};
use crate::recording::store::RecordingStore;
use crate::sip::digest::{CommonPasswords, DigestAuthenticator};
use crate::sip::message::Message;
use crate::sip::stack::Stack;
use crate::sip::trunks::Trunks;

/// How many calls may wait for their first facts to be durable. When more arrive, the node or its log is overloaded.
const ARRIVING_COUNT_MAX: usize = 256;

/// The node's addresses for audio of one kind, IPv4 or IPv6.
#[derive(Debug, Clone, Copy)]
pub(crate) struct AudioAddress {
    /// Where audio is received.
    pub ip: IpAddr,
    /// What peers are told.
    pub advertised: IpAddr,
}

/// An INVITE that got 503, without its body. It is read when it is recorded: a starting node has no directory yet, and a full one no time.
#[derive(Debug, Clone)]
pub(crate) struct RefusedInvite {
    pub message: Message,
    pub source: IpAddr,
    pub at: Timestamp,
}

pub(crate) struct Node {
    pub config: MediaConfig,
    pub platform: Platform,
    pub started_at: Timestamp,
    /// Keeps facts on this node's disk while the log cannot be written.
    pub spool: Spool,
    pub audio: AudioAddress,
    pub stack: Stack,
    pub plane: MediaPlane,
    pub agent_state: AgentStateClient,
    pub directory: RwLock<Directory>,
    pub pool: MediaPool,
    /// The cells of other pools that the node no longer follows.
    pub closed_cells: watch::Sender<BTreeSet<Cell>>,
    pub phones: RwLock<Phones>,
    /// The phones of agents of other pools, as of their last call from this node.
    pub located_phones: Mutex<BTreeMap<AgentId, Vec<String>>>,
    pub home_devices: Mutex<HomeDevices>,
    pub agent_calls: AgentCalls,
    pub campaigns: Mutex<CampaignCalls>,
    /// The inbox of the task that holds agents' open lines.
    pub open_lines: OnceLock<mpsc::Sender<CallMessage>>,
    /// Checks the passwords of agents' phones, and knows the nonces in use.
    pub passwords: Mutex<DigestAuthenticator>,
    pub password_throttle: Mutex<PasswordThrottle>,
    pub common_passwords: CommonPasswords,
    /// The newest owner of each routing partition. Media refuses commands of older ones.
    pub routing_owners: Mutex<RoutingOwners>,
    /// The leases of the other media nodes.
    pub neighbours: Mutex<Neighbours>,
    pub trunks: Mutex<Trunks>,
    pub draining: AtomicBool,
    /// Whether the last request for the lease was refused, because this node's clock is ahead.
    pub clock_ahead: AtomicBool,
    pub browsers: browsers::Browsers,
    pub sites: Mutex<Sites>,
    pub recordings: RecordingStore,
    pub company_hosts: CompanyHosts,
    pub synthesizer: Arc<Synthesizer>,
    pub fixed_texts: FixedTexts,
    /// Told when the directory log defines a prompt.
    pub prompts_changed: Notify,
    pub routing: OwnerClient,
    gate: gate::GateClient,
    outbound: outbound::Outbound,
    /// A call holds a permit from its INVITE until its first facts are durable.
    pub arrivals: Arc<Semaphore>,
    pub refusals: Mutex<RefusedCalls<RefusedInvite>>,
    /// Told of each refusal.
    pub refused: Notify,
    contacts: Mutex<ContactRegistry>,
    /// The contact of each dialog, by Call-ID and our tag.
    dialogs: Mutex<BTreeMap<(String, String), mpsc::Sender<CallMessage>>>,
    /// The contact that hears about the audio of a leg.
    listeners: Mutex<BTreeMap<LegHandle, mpsc::Sender<CallMessage>>>,
    /// The references that contacts have in their source systems.
    pub references: Mutex<References>,
    /// The writer under which new contacts begin.
    writer: Mutex<Option<Arc<LeasedWriter>>>,
    /// The writer before that, until its contacts have ended.
    previous_writer: Mutex<Option<Arc<LeasedWriter>>>,
}

impl Node {
    #[allow(clippy::too_many_arguments, reason = "each is a different type and all are needed")]
    pub fn new(
        config: MediaConfig,
        platform: Platform,
        stack: Stack,
        plane: MediaPlane,
        agent_state: AgentStateClient,
        audio: AudioAddress,
        passwords: DigestAuthenticator,
        recordings: RecordingStore,
    ) -> Self {
        let spool = SpoolOptions {
            after: Duration::from_millis(config.spool_after_ms),
            bytes_max: config.spool_bytes_max,
            ..SpoolOptions::new(platform.data_dir.join("media").join("spool"))
        };
        // The settings were checked.
        let allowed = config.lookup_networks().unwrap_or_default();
        let synthesizer = Synthesizer::new(config.tts.clone(), platform.telemetry.clone());
        Self {
            started_at: platform.clock.now(),
            spool: Spool::new(spool, &platform.telemetry),
            company_hosts: CompanyHosts::new(allowed, config.lookup_token_dir.clone()),
            fixed_texts: FixedTexts::new(Arc::clone(&synthesizer)),
            synthesizer,
            prompts_changed: Notify::new(),
            routing: queue_position::routing(&platform, &agent_state),
            gate: gate::GateClient::new(&platform),
            outbound: outbound::Outbound::default(),
            sites: Mutex::new(Sites::new(config.site.clone())),
            pool: MediaPool::of(&config.cells),
            closed_cells: watch::Sender::default(),
            located_phones: Mutex::default(),
            config,
            platform,
            audio,
            stack,
            plane,
            agent_state,
            directory: RwLock::default(),
            phones: RwLock::default(),
            home_devices: Mutex::default(),
            agent_calls: AgentCalls::default(),
            campaigns: Mutex::default(),
            open_lines: OnceLock::new(),
            passwords: Mutex::new(passwords),
            password_throttle: Mutex::default(),
            common_passwords: CommonPasswords::default(),
            routing_owners: Mutex::default(),
            neighbours: Mutex::default(),
            trunks: Mutex::default(),
            draining: AtomicBool::new(false),
            clock_ahead: AtomicBool::new(false),
            browsers: browsers::Browsers::default(),
            recordings,
            arrivals: Arc::new(Semaphore::new(ARRIVING_COUNT_MAX)),
            refusals: Mutex::default(),
            refused: Notify::new(),
            contacts: Mutex::default(),
            dialogs: Mutex::default(),
            listeners: Mutex::default(),
            references: Mutex::default(),
            writer: Mutex::default(),
            previous_writer: Mutex::default(),
        }
    }

    /// The time in the operator's zone.
    pub fn local_now(&self) -> ZonedDateTime {
        let now = self.now();
        let zone = self.directory.read().operator(now).and_then(|it| calendar::time_zone(&it.time_zone).ok());
        jiff::Timestamp::from_millisecond(now.0)
            .unwrap_or_default()
            .to_zoned_datetime(zone.unwrap_or(TimeZone::UTC))
    }

    pub fn now(&self) -> Timestamp {
        self.platform.clock.now()
    }

    /// The addresses for audio that goes to `ip`. The main ones when the node has none of that IP family.
    pub fn audio_near(&self, ip: IpAddr) -> AudioAddress {
        match self.config.ipv6 {
            Some(ipv6) if ip.is_ipv6() => AudioAddress { ip: ipv6.into(), advertised: ipv6.into() },
            _ => self.audio,
        }
    }

    pub fn phones_of(&self, agent_id: &AgentId) -> Vec<String> {
        let mut uris = self.located_phones.lock().get(agent_id).cloned().unwrap_or_default();
        // An agent that is moving to another pool has its phones in this one's log until its next sign-in.
        for (_, phone) in self.phones.read().registered(agent_id, self.now()) {
            if !uris.contains(&phone.contact_uri) {
                uris.push(phone.contact_uri.clone());
            }
        }
        uris
    }

    /// The writer under which new contacts begin. `None` without a lease.
    pub fn writer(&self) -> Option<Arc<LeasedWriter>> {
        self.writer.lock().clone().filter(|writer| !writer.ended.is_cancelled())
    }

    /// The writer under which a contact may begin now. Also `None` while the node drains.
    pub fn admitting_writer(&self) -> Option<Arc<LeasedWriter>> {
        self.writer_with_room().filter(|_| !self.draining.load(Ordering::Acquire))
    }

    /// The writer, unless its lease is in doubt, or the spool or the disk is so full that the rest of its room is kept for the ends
    /// of contacts that are live.
    pub fn writer_with_room(&self) -> Option<Arc<LeasedWriter>> {
        let full = self.spool.short_of_room() || self.platform.health.disk_full();
        self.writer().filter(|writer| !full && writer.tenure().valid(self.now()))
    }

    /// Sets the writer of a new lease. With `None`, the node takes no more contacts.
    pub fn set_writer(&self, writer: Option<Arc<LeasedWriter>>) {
        if let Some(before) = std::mem::replace(&mut *self.writer.lock(), writer) {
            *self.previous_writer.lock() = Some(before);
        }
    }

    /// Takes out the writer before this one, whose contacts may still be live.
    pub fn take_previous_writer(&self) -> Option<Arc<LeasedWriter>> {
        self.previous_writer.lock().take()
    }

    pub fn contact_count(&self) -> usize {
        self.contacts.lock().len()
    }

    pub fn detached_count(&self) -> usize {
        self.contacts.lock().detached_count()
    }

    /// Whether the node has capacity for one more call of a company.
    pub fn admits(&self, company_id: &CompanyId) -> bool {
        let shared = self.directory.read().companies(self.now()).nth(1).is_some();
        self.contacts.lock().admits(company_id, self.config.contact_count_max, shared)
    }

    /// Whether any new call would be refused, so that it need not be read further.
    pub fn sheds_calls(&self) -> bool {
        self.arrivals.available_permits() == 0
            || self.contacts.lock().call_count() >= self.config.contact_count_max
    }

    /// Keeps a caller's INVITE that gets 503, until `intake::refusals` records it.
    pub fn note_refusal(&self, invite: &Message, source: IpAddr) {
        let message =
            || Message { start: invite.start.clone(), headers: invite.headers.clone(), body: Vec::new() };
        let at = self.now();
        self.refusals.lock().add(invite.call_id(), || RefusedInvite { message: message(), source, at });
        self.refused.notify_one();
    }

    pub fn contact(&self, contact_id: &ContactId) -> Option<mpsc::Sender<CallMessage>> {
        self.contacts.lock().get(contact_id).cloned()
    }

    pub fn every_contact(&self) -> Vec<mpsc::Sender<CallMessage>> {
        self.contacts.lock().all().cloned().collect()
    }

    /// The contact that a request inside a dialog is for.
    pub fn in_dialog(&self, call_id: &str, local_tag: &str) -> Option<mpsc::Sender<CallMessage>> {
        self.dialogs.lock().get(&(call_id.to_owned(), local_tag.to_owned())).cloned()
    }

    /// Requests inside this dialog go to `contact` from now on.
    pub fn route_dialog(&self, call_id: &str, local_tag: &str, contact: mpsc::Sender<CallMessage>) {
        self.dialogs.lock().insert((call_id.to_owned(), local_tag.to_owned()), contact);
    }

    pub fn unroute_dialog(&self, call_id: &str, local_tag: &str) {
        self.dialogs.lock().remove(&(call_id.to_owned(), local_tag.to_owned()));
    }

    pub fn insert_contact(
        &self,
        contact_id: ContactId,
        company_id: Option<CompanyId>,
        contact: mpsc::Sender<CallMessage>,
    ) {
        if self.contacts.lock().insert(contact_id, company_id, contact) {
            self.platform.telemetry.gauge(names::CONTACTS_LIVE, &[]).add(1);
        }
    }

    /// The caller of a contact has hung up, and the contact goes on: media will call back.
    pub fn detach_contact(&self, contact_id: &ContactId) {
        self.contacts.lock().detach(contact_id);
    }

    pub fn remove_contact(&self, contact_id: &ContactId) {
        self.references.lock().forget(contact_id);
        if self.contacts.lock().remove(contact_id) {
            self.platform.telemetry.gauge(names::CONTACTS_LIVE, &[]).add(-1);
        }
    }

    pub fn listener(&self, leg: LegHandle) -> Option<mpsc::Sender<CallMessage>> {
        self.listeners.lock().get(&leg).cloned()
    }

    /// Sends the media plane's events of a leg to a call from now on.
    pub fn listen(&self, leg: LegHandle, contact: &mpsc::Sender<CallMessage>) {
        self.listeners.lock().insert(leg, contact.clone());
    }

    /// Closes a leg's ports.
    pub async fn free(&self, leg: LegHandle) {
        self.listeners.lock().remove(&leg);
        match self.plane.free(leg).await {
            Ok(stats) => self.meter_audio(&stats),
            Err(error) => warn!(%error, "could not free a leg"),
        }
    }

    fn meter_audio(&self, leg: &LegStats) {
        let telemetry = &self.platform.telemetry;
        telemetry.counter(names::RTP_PACKETS_RECEIVED, &[]).add(leg.rtp_received_count);
        telemetry.counter(names::RTP_PACKETS_SENT, &[]).add(leg.rtp_sent_count);
        telemetry.counter(names::RTP_PACKETS_LOST, &[]).add(leg.lost_count);
        for (reason, count) in [
            ("no RTP", leg.invalid_count),
            ("payload type not agreed", leg.other_payload_count),
            ("not from the peer", leg.other_source_count),
            ("not encrypted with the agreed key", leg.unauthentic_count),
            ("came twice", leg.replayed_count),
            ("the other leg cannot take it", leg.unmapped_count),
            ("not sent by the system", leg.send_failed_count),
        ] {
            telemetry.counter(names::RTP_PACKETS_DROPPED, &[("reason", reason)]).add(count);
        }
    }

    pub fn meter(&self, fact: &ContactFact) {
        match fact {
            ContactFact::ContactArrived { .. } => {
                self.platform.telemetry.counter(names::CONTACTS_ARRIVED, &[]).inc();
            }
            ContactFact::BotEnded { outcome, .. } => {
                let labels = [("outcome", outcome.as_str())];
                self.platform.telemetry.counter(names::BOT_CONVERSATIONS, &labels).inc();
            }
            ContactFact::OutsideDisconnected { by: Party::System, talked_ms, .. }
                if *talked_ms >= self.directory.read().call_limits(self.now()).external_ms_max =>
            {
                self.platform
                    .telemetry
                    .counter(names::CALL_LIMITS_REACHED, &[("limit", "external_call_max")])
                    .inc();
            }
            ContactFact::ContactEnded { cause, .. } => {
                let labels = [("cause", cause.as_str())];
                self.platform.telemetry.counter(names::CONTACTS_ENDED, &labels).inc();
            }
            _ => {}
        }
    }
}

/// Tells a contact when its caller has sent no audio for `media_timeout_ms`.
pub(crate) async fn watch_audio(node: Arc<Node>, leg: LegHandle, contact: mpsc::Sender<CallMessage>) {
    let silence_max = Duration::from_millis(node.config.media_timeout_ms);
    let mut heard = 0;
    if silence_max.is_zero() {
        return;
    }
    loop {
        tokio::time::sleep(silence_max).await;
        let Ok(stats) = node.plane.stats(leg).await else { return };
        if stats.rtp_received_count == heard {
            // A contact whose caller is on hold goes on, and is asked again.
            if contact.send(CallMessage::MediaTimeout).await.is_err() {
                return;
            }
        }
        heard = stats.rtp_received_count;
    }
}
