//! One call: the real contact, and the next actions of its caller and of the phones that ring.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use trunkline_media_rules::{Contact, IncomingCall, Input, Offer, Output, Plan, Service};
use trunkline_model::facts::{ContactFact, LogFact, Meta, Recorded};
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{
    ContactId, EventId, Key, LegId, Millis, NodeId, OfferId, Party, PhoneNumber, Timestamp,
};

use super::CELL;
use super::external::WaitingAgent;
use crate::rng::Rng;

#[derive(Debug)]
pub(super) struct Call {
    contact: Contact,
    /// The contact's outputs that have not been carried out yet.
    pub(super) outputs: VecDeque<Output>,
    /// The parties' scheduled inputs.
    pub(super) plans: Vec<(Timestamp, Input)>,
    /// The lane sequence number of the last outcome; later outputs wait until it is durable.
    pub(super) waits_for: u64,
    /// The number of its last fact.
    fact_count: u64,
    pub(super) number: PhoneNumber,
    pub(super) tokens: BTreeMap<OfferId, u64>,
    /// The agents whose phones ring: called, and neither answered nor cancelled.
    pub(super) ringing: BTreeSet<OfferId>,
    /// The agent who waits until the caller is reached.
    pub(super) kept: Option<WaitingAgent>,
    /// Whether caller and agent hear each other.
    pub(super) bridged: bool,
    /// The offer by which they were connected.
    pub(super) connected: Option<OfferId>,
    /// The agent that waits for the next callback call, and the leg of the last one.
    pub(super) hears_ringback: Option<OfferId>,
    pub(super) callback_leg: Option<LegId>,
}

impl Call {
    /// An idle call that continues after `fact_count` facts.
    pub(super) fn new(number: PhoneNumber, fact_count: u64) -> Self {
        Self {
            contact: Contact::default(),
            outputs: VecDeque::new(),
            plans: Vec::new(),
            waits_for: 0,
            fact_count,
            number,
            tokens: BTreeMap::new(),
            ringing: BTreeSet::new(),
            kept: None,
            bridged: false,
            connected: None,
            hears_ringback: None,
            callback_leg: None,
        }
    }

    /// A caller dials, and hangs up at `patience` unless served by then.
    pub(super) fn invited(
        contact_id: ContactId,
        node_id: NodeId,
        caller: PhoneNumber,
        service: Service,
        now: Timestamp,
        patience: Millis,
    ) -> Self {
        let name = contact_id.as_str().trim_start_matches("ctc_").to_owned();
        let mut call = Self::new(caller.clone(), 0);
        call.plan(now + patience, Input::CallerBye);
        let invited = IncomingCall {
            contact_id,
            node_id,
            leg_id: LegId::from_name(&format!("{name}-c")).expect("letters, digits and dashes"),
            sip_call_id: name,
            caller: Some(caller),
            dialled: None,
            forwarded_by: None,
            directory_revision: 1,
            plan: Plan::Serve(Box::new(service)),
        };
        call.handle(now, Input::Invited(Box::new(invited)));
        call
    }

    /// Whether the contact continues without a caller on the line, because a callback is pending.
    pub(super) fn away(&self) -> bool {
        self.contact.survives_failover()
    }

    /// The caller sends a DTMF digit soon, which may lead somewhere.
    pub(super) fn presses(&mut self, now: Timestamp, rng: &mut Rng) {
        let key = Key::of_event(rng.between(1, 6) as u8).expect("a digit");
        self.plan(now + Millis(rng.between(100, 2_500)), Input::Key(key));
    }

    pub(super) fn handle(&mut self, now: Timestamp, input: Input) {
        match &input {
            Input::Offer(offer) => drop(self.tokens.insert(offer.offer_id.clone(), offer.token)),
            Input::AgentAnswered { offer_id }
            | Input::AgentRefused { offer_id, .. }
            | Input::AgentUnreachable { offer_id } => drop(self.ringing.remove(offer_id)),
            _ => {}
        }
        self.contact.handle(now, input);
        while let Some(output) = self.contact.poll() {
            self.outputs.push_back(output);
        }
    }

    /// Fires the due timers and the parties' scheduled inputs.
    pub(super) fn tick(&mut self, now: Timestamp) {
        while self.contact.next_timeout().is_some_and(|at| at <= now) {
            self.handle(now, Input::Tick);
        }
        while let Some(at) = self.plans.iter().position(|(at, _)| *at <= now) {
            let (_, input) = self.plans.remove(at);
            self.handle(now, input);
        }
    }

    pub(super) fn plan(&mut self, at: Timestamp, input: Input) {
        self.plans.push((at, input));
    }

    /// Ends all waiting: a caller who is on the line and has not been served hangs up.
    pub(super) fn hurry(&mut self, now: Timestamp) {
        if self.away() {
            return;
        }
        for (at, input) in &mut self.plans {
            if *input == Input::CallerBye && !self.bridged {
                *at = now.min(*at);
            }
        }
    }

    /// A phone rings: it answers, refuses, cannot be reached, or rings unanswered.
    pub(super) fn ring(&mut self, now: Timestamp, offer_id: &OfferId, eager: bool, rng: &mut Rng) {
        let alerting_at = now + Millis(rng.between(20, 200));
        let then = alerting_at + Millis(rng.between(50, if eager { 150 } else { 2_200 }));
        let offer_id = offer_id.clone();
        self.ringing.insert(offer_id.clone());
        self.plan(alerting_at, Input::AgentAlerting { offer_id: offer_id.clone() });
        match rng.index(100) {
            _ if eager => self.plan(then, Input::AgentAnswered { offer_id }),
            0..70 => self.plan(then, Input::AgentAnswered { offer_id }),
            70..80 => self.plan(then, Input::AgentRefused { offer_id, status: 486 }),
            80..85 => self.plan(then, Input::AgentUnreachable { offer_id }),
            _ => {}
        }
    }

    /// Cancels a ringing phone. It may still answer until the cancellation arrives.
    pub(super) fn silence(&mut self, now: Timestamp, offer_id: &OfferId, rng: &mut Rng) {
        self.ringing.remove(offer_id);
        let heard_at = now + Millis(rng.between(1, 150));
        self.plans.retain(|(at, input)| *at <= heard_at || !about(input, offer_id));
    }

    /// They hear each other until one hangs up.
    pub(super) fn talk(&mut self, now: Timestamp, offer_id: &OfferId, eager: bool, rng: &mut Rng) {
        self.bridged = true;
        self.plans.retain(|(_, input)| matches!(input, Input::AgentAnswered { .. }));
        let ends_at = now + Millis(rng.between(200, if eager { 400 } else { 4_000 }));
        let offer_id = offer_id.clone();
        let input = if rng.per_mille(500) { Input::CallerBye } else { Input::AgentBye { offer_id } };
        self.plan(ends_at, input);
        if !eager && rng.per_mille(400) {
            self.hold(now, ends_at, rng);
        }
    }

    /// Puts the call on hold, and usually retrieves it before the end.
    fn hold(&mut self, now: Timestamp, ends_at: Timestamp, rng: &mut Rng) {
        let by = if rng.per_mille(800) { Party::Agent } else { Party::Caller };
        let held_at = now + Millis(rng.between(0, ends_at.since(now).0));
        self.plan(held_at, Input::Direction { by, held: true });
        if rng.per_mille(800) {
            // A double click: both commands are then under way to agent-state together.
            let back_at = held_at + Millis(if rng.per_mille(300) { 1 } else { rng.between(10, 600) });
            self.plan(back_at, Input::Direction { by, held: false });
        }
    }

    pub(super) fn recorded(
        &mut self,
        at: Timestamp,
        now: Timestamp,
        facts: Vec<ContactFact>,
    ) -> Vec<Recorded<ContactFact>> {
        let mut recorded = Vec::new();
        for fact in facts {
            self.fact_count += 1;
            recorded.push(record(fact, self.fact_count, at, now));
        }
        recorded
    }
}

/// Whether the input comes from the phone that is called for this offer.
fn about(input: &Input, offer: &OfferId) -> bool {
    match input {
        Input::AgentAlerting { offer_id }
        | Input::AgentAnswered { offer_id }
        | Input::AgentRefused { offer_id, .. }
        | Input::AgentUnreachable { offer_id } => offer_id == offer,
        _ => false,
    }
}

/// The contact's input for an offer.
pub(super) fn offered(command: &trunkline_routing_rules::OfferCommand) -> Input {
    let name = command.offer_id.as_str().trim_start_matches("ofr_");
    Input::Offer(Box::new(Offer {
        offer_id: command.offer_id.clone(),
        agent_id: command.agent_id.clone(),
        token: command.token,
        visit: command.visit,
        expires_at: command.expires_at,
        leg_id: LegId::from_name(name).expect("an offer's name"),
        device_uri: command.device_uri.clone(),
    }))
}

/// One fact with its metadata; its id derives from its contact and sequence number.
pub(super) fn record(
    fact: ContactFact,
    sequence: u64,
    occurred_at: Timestamp,
    recorded_at: Timestamp,
) -> Recorded<ContactFact> {
    let name = format!("c{}-{sequence}", fact.contact_id().as_str().trim_start_matches("ctc_"));
    let meta = Meta {
        event_id: EventId::from_name(&name).expect("letters, digits and dashes"),
        cell: CELL,
        stream: fact.stream(),
        sequence,
        occurred_at,
        recorded_at,
        correlation_id: fact.contact().cloned(),
        causation_id: None,
        traceparent: String::new(),
    };
    Recorded { meta, fact }
}
