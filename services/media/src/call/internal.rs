//! The task of a call between two agents. [`InternalCall`] decides.
//!
//! The node counts the call among its contacts, under an id that no fact has: it uses ports, and a node that stops waits for it.

use std::sync::Arc;

use tokio::sync::mpsc;
use tracing::{info, warn};
use trunkline_agent_state_api::v1::ReportInternalCallRequest;
use trunkline_media_rules::InternalParty::{Callee, Caller};
use trunkline_media_rules::{
    AgentCall, CallControl, CallRefusal, DialRefusal, HangUpCause, InternalCall, InternalInput,
    InternalOutput, InternalParty, shown,
};
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{AgentId, ContactId, Millis};
use trunkline_runtime_host::agent_state_client::AgentStateClient;

use super::audio::Audio;
use crate::leg::{AutoAnswer, DialTarget, Leg, LegEvent, LegUpdate, Legs, PhoneCall, refuse};
use crate::node::Node;
use crate::node::agent_calls::{CallPublisher, CallSnapshot};
use crate::node::inbox::{CallMessage, INBOX_LEN_MAX, Inbox, LegControl, LegSignal};
use crate::plane::RINGING;

/// Reports that may wait for agent-state. Further ones are dropped: the last accepted one expires by itself.
const REPORT_COUNT_MAX: usize = 8;

/// Begins a call from one agent to another. `phone` is the caller's leg when its phone has dialled.
///
/// # Errors
/// When the caller has another call on this node. The limit of one call per agent keeps a stolen password from taking all ports.
pub(crate) fn start(node: &Arc<Node>, agents: [AgentId; 2], phone: Option<Leg>) -> Result<(), DialRefusal> {
    let (outbox, inbox) = mpsc::channel(INBOX_LEN_MAX);
    let (reports, pending) = mpsc::channel(REPORT_COUNT_MAX);
    let mut task = InternalTask {
        node: Arc::clone(node),
        id: node.platform.mint.contact(),
        engine: InternalCall::default(),
        legs: Legs::new(node, &outbox),
        audio: Audio::new(node.plane.clone()),
        publisher: CallPublisher::default(),
        agents,
        outbox,
        reports,
    };
    task.engine.handle(
        node.now(),
        if phone.is_some() { InternalInput::Answered(Caller) } else { InternalInput::Placed },
    );
    task.publish();
    if let Some(busy) = task.agents.iter().find(|it| node.agent_calls.occupying(it).len() > 1) {
        return Err(DialRefusal::Busy(busy.clone()));
    }
    phone.into_iter().for_each(|leg| task.legs.insert(Caller, leg));
    node.insert_contact(task.id.clone(), None, task.outbox.clone());
    tokio::spawn(report(node.agent_state.clone(), task.agents.clone(), pending));
    tokio::spawn(task.run(inbox));
    Ok(())
}

struct InternalTask {
    node: Arc<Node>,
    id: ContactId,
    /// The caller and the callee.
    agents: [AgentId; 2],
    engine: InternalCall,
    legs: Legs<InternalParty>,
    audio: Audio,
    publisher: CallPublisher,
    outbox: Inbox,
    /// How long the two stay busy, and how long they talked.
    reports: mpsc::Sender<(Millis, Millis)>,
}

impl InternalTask {
    async fn run(mut self, mut inbox: mpsc::Receiver<CallMessage>) {
        let clock = self.node.platform.clock.clone();
        while self.perform().await {
            let (timeout, refresh_at) = (self.engine.next_timeout(), self.legs.refresh_at());
            tokio::select! {
                biased;
                Some(message) = inbox.recv() => self.receive(message).await,
                () = clock.sleep_until(timeout) => self.feed(InternalInput::Tick),
                () = clock.sleep_until(refresh_at) => self.legs.refresh().await,
            }
        }
        self.legs.close(&mut inbox).await;
        self.node.remove_contact(&self.id);
        info!(agent_id = %self.agents[0], colleague_id = %self.agents[1], "a call between colleagues ended");
    }

    fn feed(&mut self, input: InternalInput) {
        self.engine.handle(self.node.now(), input);
    }

    /// The agent of a party, and the other one.
    fn agents_of(&self, party: InternalParty) -> (&AgentId, &AgentId) {
        let [caller, callee] = &self.agents;
        if party == Caller { (caller, callee) } else { (callee, caller) }
    }

    fn party_of(&self, agent_id: &AgentId) -> Result<InternalParty, CallRefusal> {
        [Caller, Callee]
            .into_iter()
            .find(|it| self.agents_of(*it).0 == agent_id)
            .ok_or(CallRefusal::NotTheirs)
    }

    fn publish(&mut self) {
        let snapshot = |party| {
            let ((agent_id, other), leg) = (self.agents_of(party), self.legs.get(&party));
            let call = AgentCall { other_agent_id: Some(other.clone()), ..self.engine.view(party)? };
            let (muted, can_answer) = (leg.is_some_and(Leg::muted), leg.is_some_and(Leg::can_answer));
            Some((
                agent_id.clone(),
                CallSnapshot {
                    contact_id: self.id.clone(),
                    call,
                    muted,
                    can_answer,
                    interpreter_lines: Vec::new(),
                },
            ))
        };
        let snapshots = [Caller, Callee].into_iter().filter_map(snapshot).collect();
        self.publisher.publish(&self.node.agent_calls, &self.outbox, snapshots);
    }

    /// Performs the engine's outputs. Returns whether the call goes on.
    async fn perform(&mut self) -> bool {
        self.publish();
        while let Some(output) = self.engine.poll() {
            match output {
                InternalOutput::ReportBusy(busy_for) => drop(self.reports.try_send((busy_for, Millis::ZERO))),
                InternalOutput::Dial(party) => self.dial(party),
                InternalOutput::Ringback => match (self.legs.handle(&Caller), self.legs.get_mut(&Caller)) {
                    (_, Some(leg)) if leg.is_offered() => leg.ring(false),
                    (Some(handle), _) => self.audio.music(handle, RINGING).await,
                    _ => {}
                },
                InternalOutput::Connect => {
                    self.legs.get_mut(&Caller).into_iter().for_each(Leg::answer);
                    self.audio.connect(self.legs.iter().filter_map(|(_, leg)| leg.handle()).collect(), false);
                }
                InternalOutput::End(talked) => {
                    let _ = self.reports.try_send((Millis::ZERO, talked));
                    self.legs.hang_up_all(HangUpCause::Normal).await;
                    return false;
                }
            }
        }
        true
    }

    /// Rings a party's devices. They show the other agent's name.
    fn dial(&mut self, party: InternalParty) {
        let (agent_id, other) = self.agents_of(party);
        let known = self
            .node
            .directory
            .read()
            .agent(other, self.node.now())
            .map(|it| (shown(&it.name), it.sip_user.clone()));
        let (name, user) = known.unwrap_or_default();
        let user = if user.is_empty() { "anonymous".to_owned() } else { user };
        let auto_answer = if party == Caller { AutoAnswer::Requested } else { AutoAnswer::No };
        let call = PhoneCall {
            uris: self.node.phones_of(agent_id),
            name: &name,
            user: &user,
            auto_answer,
            ..PhoneCall::default()
        };
        if let Err(error) = self.legs.dial(party, self.node.platform.mint.leg(), DialTarget::Phones(call)) {
            warn!(%error, "could not dial a colleague");
            self.feed(InternalInput::Ended);
        }
    }

    async fn receive(&mut self, message: CallMessage) {
        match message {
            CallMessage::Leg(signal) => self.leg_signal(signal).await,
            CallMessage::Phone { called, signal, at } => {
                self.leg_signal(LegSignal::Progress(called.key(), signal, at)).await
            }
            CallMessage::SecondCall { invite, .. } => refuse(&invite, 486),
            CallMessage::Control { agent_id, command, reply } => {
                let ends = matches!(command, CallControl::HangUp | CallControl::Decline);
                let done =
                    self.party_of(&agent_id).and(ends.then_some(()).ok_or(CallRefusal::NoConversation));
                if done.is_ok() {
                    self.feed(InternalInput::Ended);
                    self.publish();
                }
                let _ = reply.send(done);
            }
            CallMessage::LegControl { agent_id, command, reply } => {
                let done = self.control_leg(&agent_id, command).await;
                self.publish();
                let _ = reply.send(done);
            }
            CallMessage::DevicesChanged(_) => self.legs.follow_flows(),
            CallMessage::Drain => self.feed(InternalInput::Ended),
            // Any other message is about a caller, and there is none.
            _ => {}
        }
    }

    async fn leg_signal(&mut self, signal: LegSignal) {
        let Some(LegUpdate { role, event, pending, .. }) = self.legs.signal(signal).await else { return };
        match event {
            LegEvent::Answered => {
                if let Some(leg) = self.legs.get_mut(&role) {
                    leg.acknowledge().await;
                }
                self.feed(InternalInput::Answered(role));
            }
            LegEvent::Failed(_) | LegEvent::Ended(_) => self.feed(InternalInput::Ended),
            LegEvent::Refer(referral) => referral.forbid(),
            _ => {}
        }
        self.publish();
        self.legs.settle(pending).await;
    }

    async fn control_leg(&mut self, agent_id: &AgentId, command: LegControl) -> Result<(), CallRefusal> {
        let party = self.party_of(agent_id)?;
        let leg = self.legs.get_mut(&party).ok_or(CallRefusal::NotTheirs)?;
        match command {
            LegControl::Answer if !leg.is_dialling() => Ok(()),
            LegControl::Answer => leg.answer_remotely().await.then_some(()).ok_or(CallRefusal::CannotAnswer),
            LegControl::Mute(muted) => {
                leg.mute(muted);
                Ok(())
            }
            LegControl::SendDtmf(keys) => {
                let sent = leg.handle().is_some_and(|from| self.audio.send_dtmf(from, &keys));
                sent.then_some(()).ok_or(CallRefusal::NoConversation)
            }
        }
    }
}

/// Sends the reports of a call to agent-state, in order, for each of the two agents.
async fn report(
    client: AgentStateClient,
    agents: [AgentId; 2],
    mut reports: mpsc::Receiver<(Millis, Millis)>,
) {
    while let Some((busy_for, talked)) = reports.recv().await {
        let report = |own: usize| {
            client.report_internal_call(ReportInternalCallRequest {
                command_id: String::new(),
                agent_id: agents[own].to_string(),
                colleague_id: agents[1 - own].to_string(),
                outgoing: own == 0,
                busy_for_ms: busy_for.0,
                talked_ms: talked.0,
            })
        };
        let (caller, callee) = tokio::join!(report(0), report(1));
        if let Err(status) = caller.and(callee) {
            info!(reason = status.message(), "agent-state refused the report of a call between colleagues");
        }
    }
}
