//! The task of one browser phone. It owns the connections and the call, and carries out what [`BrowserPhone`] decides.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::{mpsc, watch};
use trunkline_media_rules::browser::{
    BrowserPhone, CloseReason, LineState, PhoneAction, PhoneEvent, PhoneUser, RingRefusal, needs_fec,
};
use trunkline_model::vocabulary::{AgentId, FlowId, Timestamp};
use trunkline_runtime::pause::PauseWatch;

use super::audio::Frame;
use super::config::BrowserCodec;
use super::connection::{Connection, ConnectionEvent, PacketCounts};
use super::port::Datagram;
use super::protocol::{CallState, PageCommand, PhoneState};
use super::sip_call::{CallSignal, InDialog, SipCall, asks_for_auto_answer};
use super::{Command, Context, registration};
use crate::sip::message::{Message, Method};
use crate::sip::stack::ServerTransaction;

pub(super) const HEARTBEAT: Duration = Duration::from_millis(500);
const INBOX_LEN: usize = 256;
/// How many packets a visitor may send between two heartbeats: five times its audio.
const VISITOR_PACKETS_PER_HEARTBEAT: u32 = 125;
/// The microphone test plays 5 s back, 1 s late.
const ECHO_FOR: Duration = Duration::from_secs(6);
const ECHO_DELAY_FRAMES: usize = 50;

#[derive(Debug, Clone)]
pub(super) enum Owner {
    /// An agent, with the login of the person that the agent was when the phone began.
    Agent(AgentId, Option<String>),
    /// A visitor of this flow's call button.
    Visitor(FlowId),
}

struct Phone {
    context: Arc<Context>,
    owner: Owner,
    /// The user part of its SIP URI.
    user: String,
    rules: BrowserPhone,
    pauses: PauseWatch,
    commands: mpsc::UnboundedSender<Command>,
    inbox: mpsc::Sender<Datagram>,
    current: Option<Connection>,
    /// A connection that is being set up, and the instance id of its browser.
    pending: Option<(Connection, String)>,
    offered_at: Timestamp,
    call: Option<SipCall>,
    wants_registration: watch::Sender<bool>,
    registered: bool,
    /// The connection's inbound and outbound counts when the call began.
    counts_before_call: [PacketCounts; 2],
    wants_opus: bool,
    /// The end of the microphone test, and the frames that wait to be played back.
    echo: Option<(Instant, VecDeque<Frame>)>,
    packets_since_heartbeat: u32,
    state_sequence: u64,
    closed: Option<CloseReason>,
}

pub(super) async fn run(
    context: Arc<Context>,
    owner: Owner,
    user: String,
    sender: mpsc::UnboundedSender<Command>,
    mut commands: mpsc::UnboundedReceiver<Command>,
) {
    let (inbox, mut packets) = mpsc::channel(INBOX_LEN);
    let (wants_registration, wanted) = watch::channel(false);
    let (node, now) = (Arc::clone(&context.node), context.node.now());
    let pauses = PauseWatch::begin(&node.platform.clock);
    let kind = match &owner {
        Owner::Agent(agent_id, _) => {
            let uri = format!("sip:{user}@{}", context.sip_address);
            context.runtime.spawn(registration::keep(node, agent_id.clone(), uri, wanted, sender.clone()));
            PhoneUser::Agent
        }
        Owner::Visitor(_) => PhoneUser::Visitor,
    };
    let mut phone = Box::new(Phone {
        context,
        owner,
        user,
        rules: BrowserPhone::new(kind, now),
        commands: sender,
        inbox,
        current: None,
        pending: None,
        offered_at: now,
        call: None,
        wants_registration,
        registered: false,
        counts_before_call: Default::default(),
        wants_opus: false,
        echo: None,
        packets_since_heartbeat: 0,
        pauses,
        state_sequence: 0,
        closed: None,
    });
    let mut heartbeat_at = Instant::now() + HEARTBEAT;
    let mut timer = std::pin::pin!(tokio::time::sleep_until(heartbeat_at.into()));
    while phone.closed.is_none() {
        let wake_at = phone.connections().map(|it| it.wake_at).fold(heartbeat_at, Instant::min);
        if timer.is_elapsed() || timer.deadline().into_std() > wake_at {
            timer.as_mut().reset(wake_at.into());
        }
        tokio::select! {
            Some(command) = commands.recv() => phone.command(command),
            Some(datagram) = packets.recv() => phone.receive(&datagram),
            frame = next_frame(&mut phone.call) => phone.play(frame),
            () = &mut timer => {
                let now = Instant::now();
                phone.connections().for_each(|it| it.wake(now));
                if heartbeat_at <= now {
                    heartbeat_at = now + HEARTBEAT;
                    phone.heartbeat();
                }
            }
        }
        phone.poll_connections();
    }
    // The answer to a visitor's INVITE may have crossed the hang-up.
    commands.close();
    while let Ok(command) = commands.try_recv() {
        if let Command::Call(_, CallSignal::Answered(mut dialog, _)) = command {
            let (node, bye) = (Arc::clone(&phone.context.node), dialog.request(Method::Bye));
            phone.context.runtime.spawn(async move { drop(node.stack.request(bye, dialog.peer).await) });
        }
    }
}

async fn next_frame(call: &mut Option<SipCall>) -> Option<Frame> {
    match call {
        Some(call) => call.audio.receive().await,
        None => std::future::pending().await,
    }
}

impl Phone {
    fn connections(&mut self) -> impl Iterator<Item = &mut Connection> {
        self.current.iter_mut().chain(self.pending.iter_mut().map(|it| &mut it.0))
    }

    fn command(&mut self, command: Command) {
        match command {
            Command::Connect { negotiated, instance, take_over, admitted } => {
                let now = self.context.node.now();
                let admits = self.rules.admits(now, &instance, take_over);
                if admits {
                    let connection = Connection::open(*negotiated, &self.context.port, self.inbox.clone());
                    (self.pending, self.offered_at) = (Some((connection, instance)), now);
                    self.decide(PhoneEvent::Offered);
                }
                let _ = admitted.send(admits);
            }
            Command::Request(transaction) => self.request(*transaction),
            Command::Call(id, signal) => {
                let Some(call) = self.call.as_mut().filter(|call| call.id == id) else { return };
                match signal {
                    CallSignal::Ended => self.remote_ended(),
                    CallSignal::Answered(dialog, body) => {
                        let usable = call.answered(*dialog, &body);
                        self.decide(if usable { PhoneEvent::RemoteAnswered } else { PhoneEvent::HangUp });
                    }
                    CallSignal::Reinvited(version, accepted) => call.reinvited(version, accepted),
                }
            }
            Command::Registered(registered) => {
                self.registered = registered;
                self.send_state();
            }
            Command::Close(reason) => self.decide(PhoneEvent::Close(reason)),
        }
    }

    fn request(&mut self, transaction: ServerTransaction) {
        let request = &transaction.request;
        if let Some(call) = self.call.as_mut().filter(|call| call.owns(request)) {
            return match call.take(transaction) {
                InDialog::Nothing => {}
                InDialog::Ended => self.remote_ended(),
                InDialog::Answer => self.decide(PhoneEvent::Answer),
            };
        }
        let status = match request.method() {
            _ if request.to_tag().is_some() => 481,
            Some(Method::Invite) if self.call.is_some() || matches!(self.owner, Owner::Visitor(_)) => 486,
            Some(Method::Invite) => {
                let auto_answer = asks_for_auto_answer(request);
                self.call = SipCall::incoming(&self.context, &self.commands, &self.user, transaction);
                if self.call.is_some() {
                    (self.counts_before_call, self.echo) = (self.counts(), None);
                    self.decide(PhoneEvent::Incoming { auto_answer });
                }
                return;
            }
            Some(Method::Options) => 200,
            _ => 405,
        };
        transaction.responder.respond(Message::response(request, status, "webrtc"));
    }

    fn counts(&self) -> [PacketCounts; 2] {
        self.current.as_ref().map_or_else(Default::default, |it| [it.inbound, it.outbound])
    }

    /// Takes the call out, and rates the network by its statistics.
    fn take_call(&mut self) -> Option<SipCall> {
        let lossy = self.counts().into_iter().zip(self.counts_before_call).any(|(now, before)| {
            needs_fec(now.expected.saturating_sub(before.expected), now.lost.saturating_sub(before.lost))
        });
        self.wants_opus |= lossy && self.context.node.config.webrtc.codec == BrowserCodec::Auto;
        self.call.take()
    }

    fn remote_ended(&mut self) {
        if let Some(call) = self.take_call() {
            call.refuse(487);
        }
        self.decide(PhoneEvent::RemoteEnded);
    }

    fn receive(&mut self, datagram: &Datagram) {
        self.packets_since_heartbeat = self.packets_since_heartbeat.saturating_add(1);
        if matches!(self.owner, Owner::Visitor(_))
            && self.packets_since_heartbeat > VISITOR_PACKETS_PER_HEARTBEAT
        {
            return self.context.port.drops.over_limit.inc();
        }
        if let Some(connection) = self.connections().find(|it| it.id() == datagram.connection) {
            connection.receive(datagram);
        }
    }

    /// Sends a packet of the call to the browser.
    fn play(&mut self, frame: Option<Frame>) {
        let talking = self.rules.line() == LineState::Talking;
        match (&mut self.current, frame) {
            (Some(connection), Some(frame)) if talking => connection.send_audio(frame),
            (Some(connection), _) => connection.skip_audio(),
            (None, _) => {}
        }
    }

    fn poll_connections(&mut self) {
        while let Some(event) = self.pending.as_mut().and_then(|it| it.0.next_event()) {
            if matches!(event, ConnectionEvent::Open)
                && let Some((connection, instance)) = self.pending.take()
            {
                self.send_state_closing(Some(CloseReason::Replaced));
                (self.current, self.counts_before_call) = (Some(connection), Default::default());
                self.decide(PhoneEvent::Connected { instance });
                self.send_state();
            }
        }
        while let Some(event) = self.current.as_mut().and_then(Connection::next_event) {
            // The browser goes on sending audio and reports for a frozen page, which could not take the next call.
            let in_call = !matches!(self.rules.line(), LineState::Idle | LineState::Ringing);
            if matches!(
                (&event, in_call),
                (ConnectionEvent::Message(_), _) | (ConnectionEvent::Audio(_), true)
            ) {
                self.decide(PhoneEvent::Heard);
            }
            match event {
                ConnectionEvent::Report(jitter, round_trip) => {
                    let lost_count = self.counts()[1].lost.saturating_sub(self.counts_before_call[1].lost);
                    self.call.iter().for_each(|call| call.audio.report(lost_count, jitter, round_trip));
                }
                ConnectionEvent::Audio(frame) => self.speak(frame),
                ConnectionEvent::Message(text) => match serde_json::from_slice(&text) {
                    Ok(command) => self.obey(command),
                    Err(_) => self.context.port.drops.malformed.inc(),
                },
                ConnectionEvent::Open => {}
            }
        }
        self.pending.take_if(|it| it.0.ended());
        if self.current.take_if(|it| it.ended()).is_some() {
            self.decide(PhoneEvent::Disconnected);
        }
    }

    /// Passes a packet of the microphone on. Outside a call and a test it goes nowhere.
    fn speak(&mut self, frame: Frame) {
        match (&mut self.call, &mut self.echo, self.rules.line()) {
            (Some(call), _, LineState::Talking) => call.audio.send(frame, self.rules.muted()),
            (Some(call), _, LineState::Held) => call.audio.send(frame, true),
            (None, Some((_, frames)), _) => {
                frames.push_back(frame);
                if frames.len() > ECHO_DELAY_FRAMES
                    && let (Some(connection), Some(frame)) = (&mut self.current, frames.pop_front())
                {
                    connection.send_audio(frame);
                }
            }
            _ => {}
        }
    }

    fn obey(&mut self, command: PageCommand) {
        let id = self.call.as_ref().map(|call| call.id);
        match command {
            PageCommand::Answer { call } if id == Some(call) => self.decide(PhoneEvent::Answer),
            PageCommand::HangUp { call } if id == Some(call) => self.decide(PhoneEvent::HangUp),
            PageCommand::Hold { call, on } if id == Some(call) => self.decide(PhoneEvent::Hold(on)),
            PageCommand::Mute { call, on } if id == Some(call) => self.decide(PhoneEvent::Mute(on)),
            PageCommand::Dtmf { call, digit }
                if id == Some(call) && self.rules.line() == LineState::Talking =>
            {
                if let (Some(call), Ok(key)) = (&mut self.call, digit.parse()) {
                    call.audio.send_digit(key);
                }
            }
            PageCommand::Echo if id.is_none() => {
                self.echo = Some((Instant::now() + ECHO_FOR, VecDeque::new()))
            }
            _ => {}
        }
    }

    fn heartbeat(&mut self) {
        self.packets_since_heartbeat = 0;
        self.echo.take_if(|it| it.0 <= Instant::now());
        if let Some(call) = &mut self.call {
            call.reinvite();
        }
        let event = self.reason_to_close().map_or(PhoneEvent::Tick, PhoneEvent::Close);
        self.decide(event);
        self.send_state();
    }

    fn reason_to_close(&self) -> Option<CloseReason> {
        let (node, now) = (&self.context.node, self.context.node.now());
        if let Owner::Agent(agent_id, login) = &self.owner {
            let directory = node.directory.read();
            let is_agent = |login: &String| {
                directory.person(login, now).is_some_and(|it| it.agent_id.as_ref() == Some(agent_id))
            };
            if directory.agent(agent_id, now).is_none() || !login.as_ref().is_none_or(is_agent) {
                return Some(CloseReason::Removed);
            }
            if node.browsers.signed_out.lock().get(agent_id).is_some_and(|at| *at >= self.offered_at) {
                return Some(CloseReason::SignedOut);
            }
        }
        node.draining.load(std::sync::atomic::Ordering::Acquire).then_some(CloseReason::Draining)
    }

    fn decide(&mut self, event: PhoneEvent) {
        let before = (self.rules.line(), self.rules.muted());
        let now = self.context.node.now();
        if let Some(paused) = self.pauses.take() {
            self.rules.postpone_timeouts(paused);
        }
        for action in self.rules.handle(now, event) {
            self.perform(action);
        }
        if before != (self.rules.line(), self.rules.muted()) || self.closed.is_some() {
            self.send_state();
        }
    }

    fn perform(&mut self, action: PhoneAction) {
        match action {
            PhoneAction::Register(wanted) => {
                self.wants_registration.send_replace(wanted);
            }
            PhoneAction::Dial => {
                let Owner::Visitor(flow_id) = &self.owner else { return };
                self.call = SipCall::dial(&self.context, &self.commands, &self.user, flow_id.clone()).ok();
                if self.call.is_none() {
                    self.decide(PhoneEvent::RemoteEnded);
                }
            }
            PhoneAction::Ring => self.call.iter().for_each(SipCall::ring),
            PhoneAction::Accept => self.call.iter_mut().for_each(SipCall::accept),
            PhoneAction::Hold(on) => self.call.iter_mut().for_each(|call| call.hold(on)),
            PhoneAction::Refuse(refusal) => {
                let status = if refusal == RingRefusal::Declined { 603 } else { 480 };
                if let Some(call) = self.take_call() {
                    call.refuse(status);
                }
            }
            PhoneAction::HangUp | PhoneAction::HangUpLost => {
                if let Some(call) = self.take_call() {
                    call.hang_up(action == PhoneAction::HangUpLost);
                }
            }
            PhoneAction::Close(reason) => self.closed = Some(reason),
        }
    }

    fn send_state(&mut self) {
        self.send_state_closing(self.closed);
    }

    fn send_state_closing(&mut self, closed: Option<CloseReason>) {
        let Some(connection) = &mut self.current else { return };
        let state = match self.rules.line() {
            LineState::Idle => None,
            LineState::Ringing => Some("ringing"),
            LineState::Dialing => Some("dialing"),
            LineState::Talking => Some("talking"),
            LineState::Held => Some("held"),
        };
        let call = self.call.as_ref().zip(state);
        self.state_sequence += 1;
        let state = PhoneState {
            sequence: self.state_sequence,
            registered: self.registered,
            call: call.map(|(call, state)| CallState {
                id: call.id,
                state,
                name: &call.name,
                number: &call.number,
            }),
            muted: self.rules.muted(),
            opus: self.wants_opus,
            closed: closed.map(CloseReason::as_str),
        };
        if let Ok(text) = serde_json::to_string(&state) {
            connection.send_message(&text);
        }
    }
}
