//! The media node around the real contacts: carries out their outputs, crashes, and recovers from its log.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_agent_state_rules::{Action, Reservation};
use trunkline_media_rules::{
    Contact, FailoverAction, Input, LegRef, LiveContact, LiveContacts, OtherSide, Output, ResumedCallback,
    TakenOver, with_dialogs,
};
use trunkline_model::facts::UNCONFIRMED_GRACE;
use trunkline_model::facts::{ContactFact, Outcome, ReleaseOutcome, SipDialog};
use trunkline_model::kernel::{Engine, Projection};
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{AgentId, ContactId, Epoch, LegId, Millis, NodeId, OfferId, Timestamp};
use trunkline_routing_rules as routing;

use super::{Cluster, Event, Signal, append, setup};
use crate::business::spans::RandomSpans;

const NODE: &str = "nod_media";
const LANE: &str = "media/nod_media";
/// The lease of a crashed node lapses after this time.
pub const LAPSES_AFTER: Millis = Millis(3_000);

pub fn node_id() -> NodeId {
    id(NODE)
}

#[derive(Default)]
pub struct MediaNode {
    pub calls: BTreeMap<ContactId, Call>,
    /// The epoch of its lease; `None` while it is down.
    pub epoch: Option<Epoch>,
    leg_count: u32,
}

/// A contact, and what its parties are about to do.
pub struct Call {
    pub contact: Contact,
    /// Inputs from phones, each with its time.
    pub pending: Vec<(Timestamp, Input)>,
    /// When the caller or the agent decides at random what to do next; never in a script.
    pub decides_at: Timestamp,
    pub caller_on_line: bool,
    pub agent_holds: bool,
    pub offers: BTreeSet<OfferId>,
}

impl MediaNode {
    pub fn next_due(&self) -> Option<(Timestamp, ContactId)> {
        let due = |call: &Call| {
            call.pending
                .iter()
                .map(|(at, _)| *at)
                .chain(call.contact.next_timeout())
                .fold(call.decides_at, Ord::min)
        };
        self.calls.iter().map(|(id, call)| (due(call), id)).min().map(|(at, id)| (at, id.clone()))
    }

    pub fn contact_of(&self, offer_id: &OfferId) -> Option<ContactId> {
        self.calls.iter().find(|(_, call)| call.offers.contains(offer_id)).map(|(id, _)| id.clone())
    }

    pub fn new_leg(&mut self) -> LegId {
        self.leg_count += 1;
        id(&format!("leg_{}", self.leg_count))
    }
}

impl Cluster {
    pub fn start_contact(&mut self, contact_id: &ContactId, first: Input) {
        let call = Call {
            contact: Contact::default(),
            pending: Vec::new(),
            decides_at: if self.scripted() {
                Timestamp(i64::MAX)
            } else {
                self.now + self.random.secs(3, 25)
            },
            caller_on_line: matches!(first, Input::Invited(_) | Input::TakenOver(_)),
            agent_holds: false,
            offers: BTreeSet::new(),
        };
        self.node.calls.insert(contact_id.clone(), call);
        self.input(contact_id, first);
    }

    pub fn advance_call(&mut self, contact_id: &ContactId) {
        let (now, call) = (self.now, self.node.calls.get_mut(contact_id).unwrap());
        if call.contact.next_timeout().is_some_and(|at| at <= now) {
            self.input(contact_id, Input::Tick);
        } else if let Some(due) = call.pending.iter().position(|(at, _)| *at <= now) {
            let (_, input) = call.pending.remove(due);
            self.input(contact_id, input);
        } else {
            call.decides_at = now + self.random.secs(3, 30);
            self.decide(contact_id);
        }
    }

    /// Gives a contact an input, if the node has it, and carries out its outputs.
    pub fn input(&mut self, contact_id: &ContactId, input: Input) {
        if let Input::AgentBye { offer_id } = &input {
            self.end_loan(contact_id, offer_id, false);
        }
        let Some(call) = self.node.calls.get_mut(contact_id) else { return };
        call.contact.handle(self.now, input);
        let outputs: Vec<Output> = std::iter::from_fn(|| call.contact.poll()).collect();
        let closed = outputs.contains(&Output::Closed);
        for output in outputs {
            if !matches!(output, Output::Record { .. }) {
                self.signal(|| Signal::Call(contact_id.clone(), output.clone()));
            }
            if !self.perform_for_campaign(contact_id, &output) {
                self.perform(contact_id, output);
            }
        }
        if closed {
            self.node.calls.remove(contact_id);
        }
        self.claim_agent(contact_id);
    }

    fn perform(&mut self, contact_id: &ContactId, output: Output) {
        let (node_id, media_epoch) = (node_id(), self.node.epoch.unwrap());
        let hold = |agent_id, offer_id, token, on_hold, consulting| {
            let node_id = node_id.clone();
            let hold = Action::HoldReservation {
                agent_id,
                offer_id,
                token,
                on_hold,
                consulting,
                node_id,
                media_epoch,
            };
            Event::Request(hold)
        };
        match output {
            Output::Record { at, facts } => self.record(at, facts),
            Output::RequestAccept { offer_id, agent_id, token } => {
                self.send(Event::Request(Action::AcceptReservation {
                    agent_id,
                    offer_id,
                    token,
                    node_id,
                    media_epoch,
                }));
            }
            Output::Hold { offer_id, agent_id, token, on_hold } => {
                self.send(hold(agent_id, offer_id, token, on_hold, false))
            }
            Output::Consulting { offer_id, agent_id, token } => {
                self.send(hold(agent_id, offer_id, token, true, true))
            }
            Output::Release { offer_id, agent_id, token, outcome } => {
                self.release(agent_id, offer_id, token, outcome)
            }
            Output::Connect(legs) if matches!(legs[..], [LegRef::Caller, LegRef::Agent(_)]) => {
                self.bridged.insert(contact_id.clone());
            }
            Output::ResolveExit { visit, reason, to } => {
                let to = setup::onward(&self.directory, to);
                self.input(contact_id, Input::Leave { visit, reason, to });
            }
            _ if self.scripted() => {}
            other => self.react(contact_id, other),
        }
    }

    fn record(&mut self, at: Timestamp, facts: Vec<ContactFact>) {
        let facts = with_dialogs(facts, |_, leg_id| Some(dialog(leg_id)));
        let mut outcome = Outcome { epoch: self.node.epoch.unwrap(), ..self.pen.outcome(at.0, facts) };
        outcome.facts.iter_mut().for_each(|it| it.meta.recorded_at = self.now);
        self.append_contacts(LANE, outcome);
    }

    pub(super) fn append_contacts(&mut self, lane: &str, outcome: Outcome<ContactFact>) {
        let position = append(&mut self.history.contacts, lane, outcome.clone());
        self.send(Event::Routing(routing::Input::Contacts { position, outcome }));
    }

    pub fn release(&mut self, agent_id: AgentId, offer_id: OfferId, token: u64, outcome: ReleaseOutcome) {
        let (node_id, epoch) = (node_id(), self.node.epoch.unwrap());
        self.send(Event::Request(Action::ReleaseReservation {
            agent_id,
            offer_id,
            token,
            outcome,
            node_id,
            epoch,
            wrap_up_skipped: false,
        }));
    }

    pub fn renew_node(&mut self, ttl: Millis) {
        if let Some(epoch) = self.node.epoch {
            self.renew(LANE, NODE, epoch, ttl);
        }
    }

    /// The node forgets everything, just after it has renewed its lease. So its last sign of life dates the crash exactly.
    pub fn crash_node(&mut self) {
        self.renew_node(LAPSES_AFTER);
        (self.node.epoch, self.node.calls) = (None, BTreeMap::new());
    }

    /// Recovers as `services/media/src/failover/recovery.rs` does.
    pub fn start_node(&mut self) {
        let (epoch, renewed_at) = self.acquire(LANE, NODE);
        self.node.epoch = Some(epoch);
        let mut live = LiveContacts::default();
        self.history.contacts.iter().flat_map(|(_, it)| &it.outcome.facts).for_each(|fact| live.fold(fact));
        let agents = self.machine.state().agents.values();
        let own = agents.flat_map(|agent| agent.held()).filter(|it| it.wish.node_id == node_id());
        let mut held: Vec<Reservation> = own.cloned().collect();
        for (contact_id, contact) in live.take() {
            self.recover(&contact_id, &contact, contact.lost_at(renewed_at), &mut held);
        }
        for it in held {
            self.release(it.wish.agent_id, it.wish.offer_id, it.token, ReleaseOutcome::MediaLost);
        }
    }

    /// Continues or ends one contact. A reservation that goes on is taken out of `held`.
    fn recover(
        &mut self,
        id: &ContactId,
        contact: &LiveContact,
        lost_at: Timestamp,
        held: &mut Vec<Reservation>,
    ) {
        if let Some(kept) = contact.kept().cloned() {
            let closed = contact.closed(id, lost_at);
            if !closed.is_empty() {
                self.record(lost_at, closed);
            }
            let resumed = ResumedCallback {
                contact_id: id.clone(),
                node_id: node_id(),
                service: setup::service(&self.directory, &kept.queue_id),
                visit: kept.visit,
                enqueued_at: kept.enqueued_at,
                promise: kept.promise,
                promised_at: kept.promised_at,
                called_count: kept.called_count,
                missed_count: kept.missed_count,
            };
            return self.start_contact(id, Input::Resumed(Box::new(resumed)));
        }
        let call = match contact.failover_action(self.now) {
            FailoverAction::Continue(call) if self.now.since(lost_at) <= LAPSES_AFTER + UNCONFIRMED_GRACE => {
                *call
            }
            _ => return self.record(lost_at, contact.lost(id, lost_at, None)),
        };
        let mut token = 0;
        if let OtherSide::Agent { offer_id, agent_id, held_by, .. } = call.other.clone() {
            token = held.extract_if(.., |it| it.wish.offer_id == offer_id).next().map_or(0, |it| it.token);
            let (from_node_id, node_id, media_epoch) = (node_id(), node_id(), self.node.epoch.unwrap());
            let hold = Output::Hold {
                offer_id: offer_id.clone(),
                agent_id: agent_id.clone(),
                token,
                on_hold: !held_by.is_empty(),
            };
            self.send(Event::Request(Action::TakeOverReservation {
                agent_id,
                offer_id,
                token,
                from_node_id,
                node_id,
                media_epoch,
            }));
            self.perform(id, hold);
        }
        let taken = TakenOver {
            contact_id: id.clone(),
            node_id: node_id(),
            service: setup::service(&self.directory, &call.queue_id),
            call,
            token,
            lost_at,
            interrupted: contact.interrupted(id, lost_at),
        };
        self.start_contact(id, Input::TakenOver(Box::new(taken)));
    }
}

fn dialog(leg_id: &LegId) -> SipDialog {
    SipDialog {
        call_id: leg_id.to_string(),
        local: String::new(),
        remote: String::new(),
        remote_target: String::new(),
        route_set: Vec::new(),
        cseq: 1,
        peer: String::new(),
        transport: String::new(),
        behind_nat: false,
        session_id: 1,
        payload_type: 0,
        withheld: false,
    }
}
