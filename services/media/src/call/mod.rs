//! The task that owns one call, from its first input to its end. It knows legs and audio, and no SIP.
//!
//! The task reads its inbox one message at a time (`messages.rs`). It turns each into an input of [`Contact`], the pure state
//! machine, and performs the outputs in order (`effects.rs`). It records facts before it does what depends on them. `events.rs`
//! says what a leg's events mean for its role, and `control.rs` carries out agents' commands. `internal.rs` is the smaller task of a
//! call between colleagues, and `open_lines.rs` holds the lines of agents that stand by for campaigns.

mod audio;
mod bot;
pub(crate) mod campaign;
mod control;
mod dtmf;
mod effects;
mod events;
pub(crate) mod fact_stream;
mod gate;
pub(crate) mod internal;
mod ivr;
mod messages;
pub(crate) mod open_lines;
mod partition;
pub(crate) mod reservation;
mod silence;
mod speech;
pub(crate) mod trace;
mod voicemail;

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use futures::future::OptionFuture;
use tokio::sync::{OwnedSemaphorePermit, mpsc, oneshot};
use tracing::{error, info, warn};
use trunkline_media_rules::{
    Contact, HangUpCause, Input, LegRef, Output, PAUSE_MAX, with_dialogs, with_rtp_counts,
};
use trunkline_model::facts::{ContactFact, FEATURE_LEVEL_OUTAGES, Recorded};
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{
    AgentId, CompanyId, ContactEndCause, OfferId, Party, PhoneNumber, Timestamp,
};
use trunkline_runtime::pause::PauseWatch;
use trunkline_tts::Rendering;

use self::audio::Audio;
use self::campaign::CampaignLink;
use self::dtmf::DtmfInput;
use self::fact_stream::FactStream;
use self::reservation::{InheritedReservation, Reservations};
use self::trace::Trace;
use crate::integration::bot::BotLink;
use crate::leg::{Leg, LegMeasurement, Legs};
use crate::node::agent_calls::{CallPublisher, CallSnapshot};
use crate::node::gate::GateApproval;
use crate::node::inbox::{CallMessage, INBOX_LEN_MAX, Inbox, LegSignal};
use crate::node::writer::LeasedWriter;
use crate::node::{Node, watch_audio};
use crate::plane::LegHandle;
use crate::recording::voicemail::VoicemailRecording;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Role {
    /// A party that the state machine knows.
    Party(LegRef),
    /// An agent's phone that has dialled a customer. It becomes the agent's leg when routing offers the contact.
    Placing,
    /// The second call of the phone of the agent with this offer, which carries its consultation.
    SecondLine(OfferId),
    /// A consulted colleague's phone that rings on after the transfer, until routing offers the contact to that agent.
    TransferTarget(AgentId),
}

pub(crate) const CALLER: Role = Role::Party(LegRef::Caller);

pub(crate) struct CallStart {
    /// The contact's id and cell, and the number of its next fact.
    pub stream: FactStream,
    /// The first input: a caller's INVITE, a request to open a contact, or the end of an earlier ownership.
    pub first: Input,
    pub at: Timestamp,
    pub trace: Trace,
    pub caller_id: CallerId,
    /// The company whose capacity on this node the contact uses. `None` when no caller is on a line.
    pub company_id: Option<CompanyId>,
    /// The parties that are on the line already.
    pub legs: Vec<(Role, Leg)>,
    pub reservation: Option<InheritedReservation>,
    /// Signalled when the contact's first facts are in the log, and all legs of a failed node have answered.
    pub begun: Option<oneshot::Sender<()>>,
    /// A permit of [`Node::arrivals`].
    pub arrival: Option<OwnedSemaphorePermit>,
    /// Set for a campaign's call.
    pub campaign: Option<CampaignLink>,
}

impl CallStart {
    /// A contact without any leg.
    pub fn new(stream: FactStream, first: Input, at: Timestamp, trace: Trace, caller_id: CallerId) -> Self {
        Self {
            stream,
            first,
            at,
            trace,
            caller_id,
            company_id: None,
            legs: Vec::new(),
            reservation: None,
            begun: None,
            arrival: None,
            campaign: None,
        }
    }
}

/// What the parties that media dials are shown.
#[derive(Default)]
pub(crate) struct CallerId {
    /// The caller's number. `None` when it is unknown or withheld.
    pub number: Option<PhoneNumber>,
    /// The company's number.
    pub dialled: Option<PhoneNumber>,
    /// `Company: Queue`, for agents' phones.
    pub name: String,
    /// What the IVR or the last agent noted about the caller. Has no control characters.
    pub note: String,
}

/// Starts the task of a contact, which the node can reach from now on.
pub(crate) fn start(node: &Arc<Node>, writer: &Arc<LeasedWriter>, start: CallStart) {
    let CallStart {
        stream,
        first,
        at,
        trace,
        caller_id,
        company_id,
        legs,
        reservation,
        begun,
        arrival,
        campaign,
    } = start;
    let (outbox, inbox) = mpsc::channel(INBOX_LEN_MAX);
    let contact_id = stream.contact_id.clone();
    writer.adopt(stream.cell, &contact_id, stream.sequence);
    node.insert_contact(contact_id.clone(), company_id, outbox.clone());
    let mut task = ContactTask {
        node: Arc::clone(node),
        writer: Arc::clone(writer),
        stream,
        engine: Contact::new(node.directory.read().call_limits(at)),
        legs: Legs::of_contact(node, &outbox, contact_id.clone()),
        audio: Audio::new(node.plane.clone()),
        reservations: Reservations::new(node, writer.epoch()),
        publisher: CallPublisher::default(),
        dtmf: DtmfInput::default(),
        muted: BTreeSet::new(),
        redial: Redial::default(),
        caller_id,
        language: String::new(),
        play_count: 0,
        renderings: Vec::new(),
        recording: None,
        bot: None,
        trace,
        again: VecDeque::new(),
        last_at: at,
        probed_at: None,
        pauses: PauseWatch::begin(&node.platform.clock),
        closed: false,
        accepts_pending: 0,
        begun,
        campaign,
        approval: None,
        inbox,
        outbox,
    };
    legs.into_iter().for_each(|(role, leg)| task.legs.insert(role, leg));
    if task.legs.get(&CALLER).is_none() && task.campaign.is_none() {
        node.detach_contact(&contact_id);
    }
    task.watch_caller();
    reservation.into_iter().for_each(|it| task.reservations.inherit(it, task.trace.traceparent()));
    let (node, ended, task) =
        (Arc::clone(node), writer.ended.clone(), tokio::spawn(task.run(first, arrival)));
    tokio::spawn(async move {
        if task.await.is_err() {
            // A bug in one contact. This ownership ends, and the next one records the contact's end, with those of
            // all others.
            error!(%contact_id, "a contact's task panicked");
            node.remove_contact(&contact_id);
            ended.cancel();
        }
    });
}

/// One contact, and all that media holds for it.
struct ContactTask {
    node: Arc<Node>,
    writer: Arc<LeasedWriter>,
    stream: FactStream,
    engine: Contact,
    inbox: mpsc::Receiver<CallMessage>,
    /// For the tasks that report to this one.
    outbox: Inbox,
    legs: Legs<Role>,
    audio: Audio,
    reservations: Reservations,
    publisher: CallPublisher,
    dtmf: DtmfInput,
    /// An agent stays muted on every leg that it has or gets in this call.
    muted: BTreeSet<AgentId>,
    redial: Redial,
    caller_id: CallerId,
    /// The language in which the caller hears prompts. Empty for the default, which has no folder of its own.
    language: String,
    /// How many prompts have begun without the media plane having reported their end.
    play_count: u32,
    /// The audio of text prompts with this customer's values, newest first.
    renderings: Vec<Arc<Rendering>>,
    recording: Option<VoicemailRecording>,
    bot: Option<BotLink>,
    trace: Trace,
    /// Inputs that came from the contact's own effects. The engine takes them before the next message.
    again: VecDeque<Input>,
    last_at: Timestamp,
    probed_at: Option<Timestamp>,
    pauses: PauseWatch,
    closed: bool,
    /// How many requests to accept a reservation agent-state has not answered.
    accepts_pending: u32,
    begun: Option<oneshot::Sender<()>>,
    campaign: Option<CampaignLink>,
    /// The gate's yes to the next call to the customer, and the agent that makes it.
    approval: Option<(GateApproval, AgentId)>,
}

/// The search for an agent's lost device.
#[derive(Default)]
struct Redial {
    /// Whether it is a browser. Devices of the other kind are not dialled: the agent is not there.
    browser: bool,
    /// The devices that were dialled last.
    uris: Vec<String>,
}

/// This node's ownership of its lane ended. The contact can record nothing more.
struct Fenced;

impl ContactTask {
    async fn run(mut self, first: Input, arrival: Option<OwnedSemaphorePermit>) {
        info!(contact_id = %self.stream.contact_id, "contact arrived");
        if self.serve(first, arrival).await.is_err() {
            warn!(contact_id = %self.stream.contact_id, "ended a contact's calls: this node no longer owns its lane");
            // The next ownership records the contact's end, and finds the voicemail on disk.
            self.keep_voicemail().await;
            self.legs.hang_up_all(HangUpCause::Ended(ContactEndCause::MediaLost)).await;
            self.node.remove_contact(&self.stream.contact_id);
        }
        self.bot = None;
        if let Some(link) = self.campaign.take() {
            self.inbox.close();
            while let Some(message) = self.inbox.recv().await {
                match message {
                    CallMessage::Leg(signal) => link.forward(signal),
                    CallMessage::Phone { called, signal, at } => {
                        link.forward(LegSignal::Progress(called.key(), signal, at))
                    }
                    _ => {}
                }
            }
        }
        self.legs.close(&mut self.inbox).await;
        info!(contact_id = %self.stream.contact_id, "contact over");
    }

    async fn serve(&mut self, first: Input, arrival: Option<OwnedSemaphorePermit>) -> Result<(), Fenced> {
        self.turn(self.last_at, first).await?;
        drop(arrival);
        if !self.closed {
            self.prepare_speech();
        }
        let (ended, clock) = (self.writer.ended.clone(), self.node.platform.clock.clone());
        let mut watch_at = clock.now();
        loop {
            if let Some(begun) = self.begun.take_if(|_| !self.legs.any_resuming()) {
                // The client that opened the contact may have hung up.
                let _ = begun.send(());
            }
            if self.closed && self.accepts_pending == 0 {
                return Ok(());
            }
            let (timeout, refresh_at) = (self.engine.next_timeout(), self.legs.refresh_at());
            tokio::select! {
                biased;
                () = ended.cancelled() => return Err(Fenced),
                Some(message) = self.inbox.recv() => self.receive(message).await?,
                () = clock.sleep_until(timeout) => {
                    let input = self.timer_input(clock.now()).await;
                    self.turn(clock.now(), input).await?;
                }
                () = clock.sleep_until(refresh_at) => self.legs.refresh().await,
                () = clock.sleep_until(Some(watch_at)), if self.engine.is_connected() => {
                    watch_at = clock.now() + silence::WATCH_EVERY;
                    // Each second, so that the short pauses of a long conversation do not add up to an interruption.
                    if self.note_pause() {
                        self.drain(true).await?;
                    }
                    self.probe_phones(clock.now()).await;
                    self.watch_legs(clock.now()).await?;
                }
            }
        }
    }

    /// Takes one input and does all that follows from it. Returns when every fact of that is durable.
    async fn turn(&mut self, at: Timestamp, input: Input) -> Result<(), Fenced> {
        self.feed(at, input);
        self.drain(true).await
    }

    fn feed(&mut self, at: Timestamp, input: Input) {
        // A message may carry the time at which it was written. Time within a contact never goes back.
        self.last_at = self.last_at.max(at);
        self.note_pause();
        self.engine.handle(self.last_at, input);
    }

    /// Tells the contact how long this process has stood still since the last call. Returns whether that interrupts a conversation.
    fn note_pause(&mut self) -> bool {
        let Some(paused) = self.pauses.take() else { return false };
        if paused > PAUSE_MAX {
            // The input may have been written before the pause.
            self.last_at = self.last_at.max(self.node.now());
        }
        self.engine.resume_after_pause(self.last_at, paused);
        paused > PAUSE_MAX
    }

    /// Performs the engine's outputs. Without `durable`, it may return before deferrable facts are in the log.
    async fn drain(&mut self, durable: bool) -> Result<(), Fenced> {
        loop {
            // Before the effects: an agent that is hung up on may dial at once.
            self.publish();
            let mut outputs: VecDeque<Output> = std::iter::from_fn(|| self.engine.poll()).collect();
            if !outputs.is_empty() && self.writer.tenure().feature_level() < FEATURE_LEVEL_OUTAGES {
                outputs.retain_mut(without_interruptions);
            }
            while let Some(output) = outputs.pop_front() {
                match output {
                    Output::Record { at, facts }
                        if !durable
                            && facts.iter().all(ContactFact::may_wait)
                            && !outputs.iter().any(Output::needs_durable_facts) =>
                    {
                        let recorded = self.recorded(at, facts);
                        self.writer.note(self.stream.cell, recorded).await;
                    }
                    output => self.perform(output).await?,
                }
            }
            let next = match self.again.pop_front() {
                None => self.claim_agent().await,
                again => again,
            };
            let Some(input) = next else { break };
            self.feed(self.node.now(), input);
        }
        if let Some(second_line) = self.second_line().filter(|_| !self.engine.uses_second_line()) {
            self.hang_up(&second_line, HangUpCause::Normal).await;
        }
        Ok(())
    }

    /// Applies each agent's mute to its legs, and publishes the call's state for the desks.
    fn publish(&mut self) {
        let calls = self.engine.agent_calls();
        self.muted.retain(|agent_id| calls.iter().any(|(it, ..)| it == agent_id));
        let mut snapshots = Vec::with_capacity(calls.len());
        for (agent_id, leg, call) in calls {
            let muted = self.muted.contains(&agent_id);
            let (line, role) = (self.consulting_line(&leg), Role::Party(leg));
            for role in [&role, &line] {
                if let Some(leg) = self.legs.get_mut(role) {
                    leg.mute(muted);
                    leg.agent_id = Some(agent_id.clone());
                }
            }
            let can_answer = self.legs.get(&role).is_some_and(Leg::can_answer);
            let contact_id = self.stream.contact_id.clone();
            let interpreter_lines = self.interpreter_lines(&agent_id);
            snapshots
                .push((agent_id, CallSnapshot { contact_id, call, muted, can_answer, interpreter_lines }));
        }
        self.publisher.publish(&self.node.agent_calls, &self.outbox, snapshots);
    }

    fn caller(&self) -> Option<LegHandle> {
        self.legs.handle(&CALLER)
    }

    fn watch_caller(&self) {
        if let Some(leg) = self.caller() {
            tokio::spawn(watch_audio(Arc::clone(&self.node), leg, self.outbox.clone()));
        }
    }

    fn second_line(&self) -> Option<Role> {
        self.legs.iter().map(|(role, _)| role).find(|role| matches!(role, Role::SecondLine(_))).cloned()
    }

    /// The leg on which a party talks while the caller waits: an agent that consults from its phone has a second one.
    fn consulting_line(&self, leg: &LegRef) -> Role {
        match (leg, self.second_line()) {
            (LegRef::Agent(own), Some(Role::SecondLine(offer_id))) if *own == offer_id => {
                Role::SecondLine(offer_id)
            }
            _ => Role::Party(leg.clone()),
        }
    }

    /// Records facts, and returns when they are durable. The fact that ends the contact carries the caller's RTP
    /// counts.
    async fn record(&mut self, at: Timestamp, mut facts: Vec<ContactFact>) -> Result<(), Fenced> {
        if facts.iter().any(|fact| matches!(fact, ContactFact::AttemptAbandoned { .. })) {
            self.node.campaigns.lock().abandoned(&self.stream.contact_id);
        }
        let ends = facts.iter().any(|fact| matches!(fact, ContactFact::ContactEnded { .. }));
        // Both questions wake the audio thread once.
        let (caller, plane) = (self.caller().filter(|_| ends), &self.node.plane);
        let counts = OptionFuture::from(caller.map(|caller| plane.stats(caller)));
        let (counts, measurements) = tokio::join!(counts, self.legs.take_measurements(ends));
        match counts {
            Some(Ok(stats)) => facts = with_rtp_counts(facts, stats.rtp_received_count, stats.rtp_sent_count),
            Some(Err(error)) => {
                warn!(contact_id = %self.stream.contact_id, %error, "could not read the packet counts of a leg");
            }
            None => {}
        }
        // Measurements go with the next record, so they cost no append of their own. The contact's end stays its last fact.
        let end = facts.len() - usize::from(ends);
        facts
            .splice(end..end, measurements.into_iter().filter_map(|(role, it)| self.leg_measured(&role, it)));
        let recorded = self.recorded(at, facts);
        self.writer.record(self.stream.cell, recorded).await.map_err(|_| Fenced)
    }

    /// `None` for an agent's phone that never became a party of the contact.
    fn leg_measured(&self, role: &Role, measurement: LegMeasurement) -> Option<ContactFact> {
        let LegMeasurement { leg_id, agent_id, trunk_id, quality } = measurement;
        let party = match role {
            Role::Party(LegRef::Caller) => Party::Caller,
            Role::Party(LegRef::External(_)) => Party::Outside,
            _ => agent_id.as_ref().map(|_| Party::Agent)?,
        };
        let (contact_id, company_id) = (self.stream.contact_id.clone(), self.engine.company_id().cloned());
        Some(ContactFact::LegMeasured { contact_id, company_id, leg_id, party, agent_id, trunk_id, quality })
    }

    fn recorded(&mut self, at: Timestamp, facts: Vec<ContactFact>) -> Vec<Recorded<ContactFact>> {
        let facts = with_dialogs(facts, |_, leg_id| {
            self.legs.iter().find(|(_, it)| it.leg_id == *leg_id)?.1.stored()
        });
        let number = |fact| {
            let traceparent = self.trace.of(&fact);
            self.stream.next(&self.node, at, traceparent, fact)
        };
        facts.into_iter().map(number).collect()
    }
}

/// Removes the facts that readers of an earlier release would stop at. Returns whether anything is left of the output.
fn without_interruptions(output: &mut Output) -> bool {
    let Output::Record { facts, .. } = output else { return true };
    facts.retain(|it| {
        !matches!(it, ContactFact::ConversationInterrupted { .. } | ContactFact::ConversationResumed { .. })
    });
    !facts.is_empty()
}
