//! The task that owns one contact, from its first input to its end.
//!
//! The task reads the contact's messages one after the other. For each it asks [`Contact`], the pure state machine, what to do,
//! and does that in order. It records facts before it does what depends on them.
//!
//! The task's effects on phones and audio are in [`effects`], [`outside`] and [`voicemail`]; input from phones and agents'
//! desktops is handled in [`signalling`] and [`desk`]. Transfers and consultations are in [`consulting`], and the second calls of
//! their phones in [`second`]. [`recording`] selects the legs to record, and [`listening`] lets supervisors monitor, whisper and
//! barge. [`regaining`] reconnects the parties of a call whose media node was lost. [`steps`] answers the lookups of IVR steps.
//! [`dialling`] handles an agent's outbound call, and [`keypad`] agents' DTMF feature codes.

mod consulting;
mod desk;
mod dialling;
mod effects;
pub(crate) mod fact_stream;
mod keypad;
mod listening;
pub(crate) mod message;
mod outside;
mod reading;
mod recording;
mod refreshing;
mod regaining;
pub(crate) mod reservation;
mod second;
mod signalling;
mod steps;
pub(crate) mod trace;
mod voicemail;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use tokio::sync::{mpsc, oneshot, watch};
use tracing::{debug, error, info, warn};
use trunkline_media_rules::{Contact, Input, Output, with_dialogs, with_rtp_counts};
use trunkline_model::facts::{ContactFact, FlowOutReason, Recorded};
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{
    AgentId, ContactEndCause, Destination, Key, LegId, Millis, OfferId, PhoneNumber, Timestamp,
};

use self::dialling::Dialling;
use self::keypad::Keypad;
use self::listening::Listener;
use self::recording::ActiveRecording;
pub(crate) use self::regaining::start_again;
use self::second::SecondCall;
use crate::call::fact_stream::FactStream;
use crate::call::message::{CallMessage, INBOX_LEN_MAX, NotDone};
use crate::call::reservation::{Reservation, ReservationState, ReservationUpdate};
use crate::call::trace::Trace;
use crate::intake::arrival::Arrival;
use crate::leg::legs::{ANSWERED_ELSEWHERE, AgentLeg, CallOutside, CallerLeg, OutsideLeg};
use crate::leg::ringing::next_hop;
use crate::node::Node;
use crate::node::writer::LeasedWriter;
use crate::plane::LegHandle;
use crate::recording::voicemail::Recording;
use crate::sip::message::Message;
use crate::sip::privacy::WithheldNumbers;

/// How far apart the two reports of one key may be.
const SAME_PRESS: Millis = Millis(500);

/// How a key came.
#[derive(Clone, Copy, PartialEq, Eq)]
enum KeySource {
    /// In the audio (RFC 4733).
    Audio,
    /// As INFO.
    Info,
}

/// Starts the task of a contact, which the node can reach from now on.
pub(crate) fn start(
    node: &Arc<Node>,
    generation: Arc<LeasedWriter>,
    arrival: Arrival,
    inbox: mpsc::Receiver<CallMessage>,
    outbox: mpsc::Sender<CallMessage>,
) {
    let contact_id = arrival.stream.contact_id.clone();
    node.meet(contact_id.clone(), arrival.company_id.clone(), outbox.clone());
    let ended = generation.ended.clone();
    let task = tokio::spawn(run(Arc::clone(node), generation, arrival, inbox, outbox));
    let node = Arc::clone(node);
    tokio::spawn(async move {
        if task.await.is_err() {
            // A bug in one contact. This ownership ends, and the next one records the contact's end, with those of
            // all others.
            error!(%contact_id, "a contact's task panicked");
            node.forget(&contact_id, None);
            ended.cancel();
        }
    });
}

/// Starts the task of a contact that has no caller on a line.
pub(crate) fn start_away(node: &Arc<Node>, generation: &Arc<LeasedWriter>, arrival: Arrival) {
    let (outbox, inbox) = mpsc::channel(INBOX_LEN_MAX);
    let contact_id = arrival.stream.contact_id.clone();
    start(node, Arc::clone(generation), arrival, inbox, outbox);
    node.part(&contact_id);
}

/// One contact, and all that media holds for it.
struct ContactTask {
    node: Arc<Node>,
    generation: Arc<LeasedWriter>,
    stream: FactStream,
    /// Decides what the contact does.
    engine: Contact,
    inbox: mpsc::Receiver<CallMessage>,
    /// For calls and recordings that write to this contact.
    outbox: mpsc::Sender<CallMessage>,
    caller: CallerLeg,
    caller_number: Option<String>,
    /// The caller withheld the number, so it is never displayed.
    withheld: bool,
    withheld_numbers: WithheldNumbers,
    dialled: Option<String>,
    shown_as: String,
    /// What the last agent noted about the caller, or the caller's flow found out, for the next agent's phone. Has no control characters.
    note: String,
    /// The language in which the caller hears prompts. Empty for the one that has no folder of its own.
    language: String,
    agents: BTreeMap<OfferId, AgentLeg>,
    /// Calls to external numbers that are not answered yet.
    calls_outside: BTreeMap<LegId, CallOutside>,
    /// The leg of the external number that the caller was sent to.
    outside: Option<OutsideLeg>,
    /// The second call of the phone of the caller's agent.
    second: Option<SecondCall>,
    dialling: Dialling,
    keypad: Keypad,
    /// The message that the caller is leaving.
    recording: Option<Recording>,
    /// The recording of the conversation.
    taped: Option<ActiveRecording>,
    /// The lines of those that the caller talks to. The first is the agent's.
    with_caller: Vec<LegHandle>,
    /// Supervisors that listen.
    listeners: Vec<Listener>,
    trace: Trace,
    /// The caller's last key.
    last_key: Option<(Key, KeySource, Timestamp)>,
    /// Inputs that came from the contact's own effects. The engine takes them before the next message.
    again: VecDeque<Input>,
    last_at: Timestamp,
    closed: bool,
    accepts_pending: u32,
    takes: PendingAccepts,
    /// Accepted reservations that agent-state was told about, with the channel for further changes.
    reported: BTreeMap<OfferId, watch::Sender<ReservationUpdate>>,
    /// How many parties of a lost node have been invited again and have not answered yet.
    regaining: u32,
    /// Dropped when they have: the contact's facts are this node's then.
    claimed: Option<oneshot::Sender<()>>,
}

/// Agents that accepted the contact on their desktops, and wait for agent-state to grant it.
type PendingAccepts = BTreeMap<OfferId, (AgentId, oneshot::Sender<Result<(), NotDone>>)>;

async fn run(
    node: Arc<Node>,
    generation: Arc<LeasedWriter>,
    arrival: Arrival,
    inbox: mpsc::Receiver<CallMessage>,
    outbox: mpsc::Sender<CallMessage>,
) {
    info!(contact_id = %arrival.stream.contact_id, "contact arrived");
    let revealed = |number: Option<PhoneNumber>| number.map(|number| number.reveal().to_owned());
    let mut task = ContactTask {
        node,
        generation,
        stream: arrival.stream,
        engine: Contact::default(),
        inbox,
        outbox,
        caller: arrival.caller,
        caller_number: revealed(arrival.caller_number),
        withheld: arrival.withheld,
        withheld_numbers: arrival.withheld_numbers,
        dialled: revealed(arrival.dialled),
        shown_as: arrival.shown_as,
        note: String::new(),
        language: String::new(),
        agents: BTreeMap::new(),
        calls_outside: BTreeMap::new(),
        outside: None,
        second: None,
        dialling: Dialling::default(),
        keypad: Keypad::default(),
        recording: None,
        taped: None,
        with_caller: Vec::new(),
        listeners: Vec::new(),
        trace: arrival.trace,
        last_key: None,
        again: VecDeque::new(),
        last_at: arrival.at,
        closed: false,
        accepts_pending: 0,
        takes: PendingAccepts::new(),
        reported: BTreeMap::new(),
        regaining: 0,
        claimed: None,
    };
    task.bring(arrival.other);
    if task.live(arrival.at, arrival.first, arrival.begun).await.is_err() {
        task.abort().await;
    }
    info!(contact_id = %task.stream.contact_id, "contact over");
}

/// This node's ownership of its lane ended. The contact can record nothing more.
struct Fenced;

impl ContactTask {
    async fn live(
        &mut self,
        at: Timestamp,
        first: Input,
        begun: Option<oneshot::Sender<()>>,
    ) -> Result<(), Fenced> {
        self.turn(at, first).await?;
        if self.regaining > 0 {
            self.claimed = begun;
        } else if let Some(begun) = begun {
            // The client that opened the contact may have hung up.
            let _ = begun.send(());
        }
        let ended = self.generation.ended.clone();
        while !self.finished() {
            let refresh_at = self.refresh_at();
            tokio::select! {
                biased;
                () = ended.cancelled() => return Err(Fenced),
                Some(letter) = self.inbox.recv() => self.read(letter).await?,
                () = self.node.platform.clock.sleep_until(self.engine.next_timeout()) => {
                    self.turn(self.node.now(), Input::Tick).await?;
                }
                () = self.node.platform.clock.sleep_until(refresh_at) => self.refresh(self.node.now()).await?,
            }
            if self.engine.talks_with().is_none() {
                self.end_listeners().await;
            }
        }
        Ok(())
    }

    /// Whether the contact is over, and no call is left that only this task can end.
    fn finished(&self) -> bool {
        self.closed
            && self.accepts_pending == 0
            && self.caller.bye_waits.is_none()
            && self.calls_outside.is_empty()
            && self.agents.values().all(|agent| agent.finished)
    }

    /// The caller pressed a key. Some phones send each press both ways: it counts once.
    async fn pressed(&mut self, at: Timestamp, key: Key, source: KeySource) -> Result<(), Fenced> {
        let press = (key, source, at);
        let before = self.last_key.replace(press);
        let same = |(last, other, then): (Key, KeySource, Timestamp)| {
            last == key && other != source && at.since(then) < SAME_PRESS
        };
        if before.is_some_and(same) {
            self.last_key = None;
            return Ok(());
        }
        self.turn(at, Input::Key(key)).await
    }

    /// Takes one input and does all that follows from it. Returns when every fact of that is durable.
    async fn turn(&mut self, at: Timestamp, input: Input) -> Result<(), Fenced> {
        self.go_on(at, input, true).await
    }

    /// Takes one input whose result is reported to no client. May return before deferrable facts are durable.
    async fn hear(&mut self, at: Timestamp, input: Input) -> Result<(), Fenced> {
        self.go_on(at, input, false).await
    }

    /// `told` when a client waits for the result.
    async fn go_on(&mut self, at: Timestamp, input: Input, told: bool) -> Result<(), Fenced> {
        // A message may carry the time at which it was written. Time within a contact never goes back.
        self.last_at = self.last_at.max(at);
        self.engine.handle(self.last_at, input);
        loop {
            let mut outputs: VecDeque<Output> = std::iter::from_fn(|| self.engine.poll()).collect();
            while let Some(output) = outputs.pop_front() {
                match output {
                    Output::Record { at, facts }
                        if facts.iter().all(ContactFact::may_wait)
                            && !told
                            && !outputs.iter().any(Output::stands_on_facts) =>
                    {
                        let recorded = self.recorded(at, facts);
                        self.generation.note(self.stream.cell, recorded).await;
                    }
                    output => self.perform(output).await?,
                }
            }
            let Some(input) = self.again.pop_front() else { return Ok(()) };
            self.last_at = self.last_at.max(self.node.now());
            self.engine.handle(self.last_at, input);
        }
    }

    async fn perform(&mut self, output: Output) -> Result<(), Fenced> {
        match output {
            Output::Record { at, facts } => return self.record(at, facts).await,
            Output::RingCaller => self.caller.ring(&self.node),
            Output::AnswerCaller => self.answer_caller(),
            Output::RefuseCaller { status, cause } => self.refuse_caller(status, cause),
            Output::ByeCaller { cause } => self.bye_caller(cause).await,
            Output::Play { prompt } => self.play(&prompt).await,
            Output::Music { class } => {
                self.with_caller(Vec::new());
                self.music(&class).await;
            }
            Output::Ask { number, question } => self.ask(number, question),
            Output::Language { language } => self.language = language,
            Output::Note { text } => self.note = text,
            Output::TakeVoicemail { company_id, length_ms_max } => {
                self.take_voicemail(company_id, length_ms_max).await;
            }
            Output::KeepVoicemail => {
                let voicemail = self.keep_voicemail().await;
                self.again.push_back(Input::VoicemailKept { voicemail });
            }
            Output::Regain(line) => self.regain(line),
            Output::InviteAgent { offer_id, agent_id, leg_id, device_uri } => {
                if !self.has_dialled(&offer_id, &leg_id)
                    && !self.has_phone_of(&agent_id, &offer_id, &leg_id).await?
                {
                    self.invite_agent(offer_id, &agent_id, &leg_id, device_uri);
                }
            }
            Output::CancelAgent { offer_id } => self.cancel_agent(&offer_id, None),
            Output::SilenceAgent { offer_id } => self.cancel_agent(&offer_id, Some(ANSWERED_ELSEWHERE)),
            Output::AckAgent { offer_id } => self.ack_agent(&offer_id).await,
            Output::ByeAgent { offer_id } => self.bye_agent(&offer_id).await,
            Output::RequestAccept { offer_id, agent_id, token } => {
                self.agent_on_line(&agent_id, &offer_id);
                self.accepts_pending += 1;
                let traceparent = self.trace.accepting(&offer_id);
                let reservation = Reservation { offer_id, agent_id, token, epoch: self.generation.epoch() };
                tokio::spawn(self.node.accept(reservation, &traceparent, self.outbox.clone()));
            }
            Output::Bridge { offer_id } => self.bridge(&offer_id),
            Output::ChangeLine { offer_id, music } => self.change_line(&offer_id, music.as_deref()).await,
            Output::PartCaller => self.part_caller().await,
            Output::CallBack { leg_id, number, trunk_id, offer_id } => {
                self.call_back(leg_id, &number, trunk_id.as_ref(), offer_id.as_ref());
            }
            Output::HangUpBack { leg_id } | Output::HangUpOutside { leg_id } => {
                self.hang_up_outside(&leg_id).await;
            }
            Output::CallOutside { leg_id, number, trunk_id } => {
                self.call_outside(leg_id, &number, trunk_id.as_ref()).await;
            }
            Output::CallAside { leg_id, number } => self.call_aside(leg_id, &number),
            Output::Connect(lines) => self.connect(&lines).await,
            Output::Consulting { offer_id, agent_id, token } => {
                let reservation = Reservation { offer_id, agent_id, token, epoch: self.generation.epoch() };
                self.report(reservation, ReservationState::Consulting);
            }
            Output::JoinOutside { leg_id } => self.join_outside(&leg_id),
            Output::RingToAgent { offer_id } => self.ring_to_agent(&offer_id).await,
            Output::Unbridge => {
                if let Some(session) = &self.caller.session {
                    self.said(self.node.plane.unbridge(session.media.handle), "unbridge");
                }
            }
            Output::Release { offer_id, agent_id, token, outcome } => {
                self.agent_off_line(&offer_id);
                let reservation = Reservation { offer_id, agent_id, token, epoch: self.generation.epoch() };
                self.report(reservation, ReservationState::Over(outcome));
            }
            Output::Hold { offer_id, agent_id, token, on_hold } => {
                let reservation = Reservation { offer_id, agent_id, token, epoch: self.generation.epoch() };
                self.report(
                    reservation,
                    if on_hold { ReservationState::OnHold } else { ReservationState::Connected },
                );
            }
            Output::BeginRecording { company_id, recording } => {
                self.begin_recording(&company_id, recording).await;
            }
            Output::PauseRecording { paused } => self.pause_recording(paused),
            Output::EndRecording => self.end_recording(),
            Output::OfferRefused { offer_id } => debug!(%offer_id, "an offer came after its contact's end"),
            Output::LeadOut { visit, reason, to } => self.lead_out(visit, reason, &to),
            Output::Closed | Output::Suspended => {
                self.closed = true;
                self.free().await;
                self.node.forget(&self.stream.contact_id, self.caller.dialog.as_ref());
            }
        }
        Ok(())
    }

    /// Tells agent-state how an accepted reservation stands, after all it was told about that reservation before.
    fn report(&mut self, reservation: Reservation, standing: ReservationState) {
        let (offer_id, word) = (reservation.offer_id.clone(), (standing, self.trace.traceparent()));
        let words = match self.reported.remove(&offer_id) {
            Some(words) => {
                words.send_replace(word);
                words
            }
            None => self.node.report(reservation, word, None),
        };
        if !matches!(standing, ReservationState::Over(_)) {
            self.reported.insert(offer_id, words);
        }
    }

    /// Records facts, and returns when they are durable. The fact that ends the contact carries the caller's RTP
    /// counts.
    async fn record(&mut self, at: Timestamp, facts: Vec<ContactFact>) -> Result<(), Fenced> {
        let ends = facts.iter().any(|fact| matches!(fact, ContactFact::ContactEnded { .. }));
        let facts = match (&self.caller.session, ends) {
            (Some(session), true) => match self.node.plane.stats(session.media.handle).await {
                Ok(stats) => with_rtp_counts(facts, stats.rtp_received_count, stats.rtp_sent_count),
                Err(error) => {
                    warn!(contact_id = %self.stream.contact_id, %error, "could not read the packet counts of a leg");
                    facts
                }
            },
            _ => facts,
        };
        let recorded = self.recorded(at, facts);
        self.generation.record(self.stream.cell, recorded).await.map_err(|_| Fenced)
    }

    fn recorded(&mut self, at: Timestamp, facts: Vec<ContactFact>) -> Vec<Recorded<ContactFact>> {
        let facts = with_dialogs(facts, |party, leg_id| self.dialog_of(party, leg_id));
        let number = |fact| {
            let traceparent = self.trace.of(&fact);
            self.stream.next(&self.node, at, traceparent, fact)
        };
        facts.into_iter().map(number).collect()
    }

    /// Sends the contact where a way out of its queue leads. When the directory no longer has that, the contact is
    /// told so.
    fn lead_out(&mut self, visit: u32, reason: FlowOutReason, to: &Destination) {
        match self.node.onward(to, self.shown_number()) {
            Ok(to) => self.again.push_back(Input::Leave { visit, reason, to }),
            Err(missing) => {
                warn!(contact_id = %self.stream.contact_id, missing, "could not find the destination of a way out");
                self.again.push_back(Input::LeadsNowhere { visit, reason });
            }
        }
    }

    /// Sends a request inside the caller's dialog.
    async fn send_to_caller(&self, request: Message) {
        if let Some(dialog) = &self.caller.dialog {
            let target = next_hop(&self.node, dialog).await;
            self.node.stack.request(request, target).await;
        }
    }

    /// Ends all calls without recording a fact: the next ownership records the contact's end.
    async fn abort(&mut self) {
        warn!(contact_id = %self.stream.contact_id, "ended a contact's calls: this node no longer owns its lane");
        self.closed = true;
        if !self.caller.answered {
            self.refuse_caller(503, ContactEndCause::MediaLost);
        } else {
            self.caller.settled = true;
            self.bye_caller(ContactEndCause::MediaLost).await;
        }
        let calls = self.calls_outside.keys().chain(self.outside.iter().map(|leg| &leg.leg_id));
        for leg_id in calls.cloned().collect::<Vec<_>>() {
            self.hang_up_outside(&leg_id).await;
        }
        for offer_id in self.agents.keys().cloned().collect::<Vec<_>>() {
            self.cancel_agent(&offer_id, None);
            self.ack_agent(&offer_id).await;
            self.bye_agent(&offer_id).await;
        }
        // The next ownership finds the caller's message on disk.
        self.keep_voicemail().await;
        self.free().await;
        self.node.forget(&self.stream.contact_id, self.caller.dialog.as_ref());
    }
}
