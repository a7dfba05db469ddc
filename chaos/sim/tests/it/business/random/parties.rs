//! What callers, agents, supervisors and their phones do, at random.

use trunkline_agent_state_rules::{Action, Activity, WrapUpDraft};
use trunkline_media_rules::{
    CallSignal, ConsultedParty, Endpoint, HangUpCause, IncomingCall, Input, LegRef, OpenedContact, Output,
    Plan, TRANSFER_WAIT_MAX, Target, Transfer, placed_terms,
};
use trunkline_model::facts::{About, CallFailure};
use trunkline_model::samples::{id, phone};
use trunkline_model::vocabulary::{
    AgentId, ContactId, Destination, Key, Millis, OfferId, Owner, Party, Promise, QueueId,
};

use super::centre::{self, CODES};
use crate::business::cluster::media::node_id;
use crate::business::cluster::{Cluster, Event, setup};
use crate::business::spans::RandomSpans;

impl Cluster {
    /// A customer calls, or an agent calls a customer.
    pub fn begin_call(&mut self) {
        if self.node.epoch.is_none() {
            return;
        }
        let leg_id = self.node.new_leg();
        let contact_id: ContactId = id(&leg_id.as_str().replace("leg_", "ctc_"));
        let [sales, _, orders] = centre::queues();
        let service = setup::service(&self.directory, if self.random.percent(70) { &sales } else { &orders });
        let first = if self.random.percent(15) {
            let (terms, owner) = placed_terms(self.free_agent(), self.now);
            let promise = Promise { due_at: Some(self.now), owner: Some(owner), ..setup::promise(terms) };
            Input::Placed(Box::new(OpenedContact {
                contact_id: contact_id.clone(),
                node_id: node_id(),
                service,
                about: About::default(),
                directory_revision: 1,
                callback: Box::new(promise),
            }))
        } else {
            Input::Invited(Box::new(IncomingCall {
                contact_id: contact_id.clone(),
                node_id: node_id(),
                sip_call_id: leg_id.to_string(),
                leg_id,
                caller: Some(phone("+4930111222")),
                dialled: None,
                forwarded_by: None,
                directory_revision: 1,
                plan: Plan::Serve(service),
            }))
        };
        self.start_contact(&contact_id, first);
    }

    /// A ready agent if there is one, else any.
    fn free_agent(&mut self) -> AgentId {
        let ready = self.machine.state().agents.values().filter(|it| it.activity() == Activity::Ready);
        let ready: Vec<AgentId> = ready.map(|it| it.agent_id.clone()).collect();
        if ready.is_empty() { self.random.one_of(&centre::agents()) } else { self.random.one_of(&ready) }
    }

    /// The phones react to an output of the contact.
    pub fn react(&mut self, contact_id: &ContactId, output: Output) {
        let Some(call) = self.node.calls.get_mut(contact_id) else { return };
        let (soon, rung) = (self.now + Millis(50), self.now + self.random.secs(1, 8));
        let roll = self.random.index(100);
        match output {
            Output::Answer(LegRef::Caller) => call.pending.push((soon, Input::CallerAcked)),
            Output::Play { .. } => call.pending.push((soon, Input::PromptFinished { played_ms: Millis(50) })),
            Output::Resume(line) => {
                call.pending.push((soon, Input::LegResumed { leg: line, answered: roll < 92 }))
            }
            Output::Dial { leg: LegRef::Agent(offer_id), .. } => {
                call.pending.push((soon, Input::AgentAlerting { offer_id: offer_id.clone() }));
                match roll {
                    0..88 => call.pending.push((rung, Input::AgentAnswered { offer_id })),
                    88..94 => call.pending.push((rung, Input::AgentRefused { offer_id, status: 486 })),
                    _ => {}
                }
            }
            Output::Dial { leg_id, to: Endpoint::Number { .. }, .. } => {
                let signal =
                    if roll < 70 { CallSignal::Answered } else { CallSignal::Failed(CallFailure::Busy) };
                call.pending.push((rung, Input::Called { leg_id, signal }));
                call.caller_on_line |= roll < 70;
                call.decides_at = call.decides_at.max(rung + Millis(1_000));
            }
            Output::DetachCaller => call.caller_on_line = false,
            Output::HangUp { leg: LegRef::Caller, cause: HangUpCause::Normal } => {
                call.caller_on_line = false;
                call.pending.retain(|(_, it)| !matches!(it, Input::Called { .. }));
            }
            Output::HangUp { leg: LegRef::Agent(ended), .. } => {
                call.pending
                    .retain(|(_, it)| !matches!(it, Input::AgentAnswered { offer_id } if *offer_id == ended));
            }
            // Audio and signalling that change no fact.
            _ => {}
        }
    }

    /// The caller or an agent takes the next step of a call.
    pub fn decide(&mut self, contact_id: &ContactId) {
        let call = &self.node.calls[contact_id];
        let (roll, on_line) = (self.random.index(100), call.caller_on_line);
        let queue_id = call.contact.queue().map(|it| it.queue_id.clone());
        let input = match (call.contact.talks_with().cloned().zip(queue_id), call.contact.consults(), roll) {
            (None, _, 0..15) if on_line => Some(Input::CallerBye),
            (None, _, 15..35) if on_line => Key::of_event(1 + roll as u8 % 2).map(Input::Key),
            (None, ..) => None,
            (Some((agent_id, queue_id)), None, _) => self.agent_step(contact_id, agent_id, queue_id),
            (_, Some(false), 0..70) => None,
            (_, Some(_), 0..30) => Some(Input::Conference),
            (_, Some(_), 30..55 | 70..76) => Some(Input::CompleteTransfer),
            (_, Some(_), 55..70 | 76..84) => Some(Input::CancelConsultation),
            (_, Some(_), 84..92) => Some(Input::CallerBye),
            (_, Some(_), _) => self.agent_hangs_up(contact_id),
        };
        if let Some(input) = input {
            self.input(contact_id, input);
        }
    }

    fn agent_step(&mut self, contact_id: &ContactId, agent_id: AgentId, queue_id: QueueId) -> Option<Input> {
        let colleague = Some(self.free_agent()).filter(|it| *it != agent_id);
        let transfer = |target, queue_id, owner| {
            let to = setup::onward(&self.directory, Destination::Queue(queue_id));
            Input::Transfer(Box::new(Transfer { target, to, owner, note: String::new() }))
        };
        let [sales, support, _] = centre::queues();
        match self.random.index(100) {
            0..25 => Some(Input::CallerBye),
            25..35 => self.agent_hangs_up(contact_id),
            35..52 => {
                let call = self.node.calls.get_mut(contact_id)?;
                call.agent_holds = !call.agent_holds;
                Some(Input::Direction { by: Party::Agent, held: call.agent_holds })
            }
            52..58 if queue_id == sales => Some(transfer(Target::Queue(support.clone()), support, None)),
            58..63 => {
                let owner = Owner { agent_id: colleague.clone()?, until: self.now + TRANSFER_WAIT_MAX };
                Some(transfer(Target::Agent(colleague?), queue_id, Some(owner)))
            }
            63..80 => Some(Input::Consult(ConsultedParty::Agent(colleague?))),
            80..83 => Some(Input::Consult(ConsultedParty::Number {
                leg_id: self.node.new_leg(),
                number: phone("+4940555123"),
            })),
            83..88 => Some(Input::TakeOver { supervisor_id: colleague? }),
            _ => {
                let draft = WrapUpDraft { code: self.random.one_of(&CODES).to_owned(), note: String::new() };
                self.send(Event::Request(Action::SaveWrapUpDraft { agent_id, offer_id: None, draft }));
                None
            }
        }
    }

    fn agent_hangs_up(&mut self, contact_id: &ContactId) -> Option<Input> {
        let held = self.machine.state().agents.values().flat_map(|agent| agent.held());
        let on_call = held.filter(|it| it.accepted() && it.wish.contact_id == *contact_id);
        let offers: Vec<OfferId> = on_call.map(|it| it.wish.offer_id.clone()).collect();
        (!offers.is_empty()).then(|| Input::AgentBye { offer_id: self.random.one_of(&offers) })
    }

    /// The agent finishes a wrap-up with a code, unless it runs out before.
    pub fn wrap_up(&mut self, agent_id: &AgentId, offer_id: &OfferId) {
        let (code, after) = (self.random.one_of(&CODES).to_owned(), self.random.secs(2, 35));
        let finish =
            Action::FinishWrapUp { agent_id: agent_id.clone(), offer_id: Some(offer_id.clone()), code };
        self.schedule(after, Event::Request(finish));
    }
}
