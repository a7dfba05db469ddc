//! A media node of the routed cell: the real contacts in a shell that can die between any two steps.

use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use trunkline_agent_state_rules::{Action, CommandResult};
use trunkline_media_rules::{Input, Output, Phones, RoutingOwners};
use trunkline_model::facts::{ContactFact, Outcome, Recorded, ReleaseOutcome};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{
    ContactId, Epoch, FlowId, LogName, Millis, NodeId, OfferId, PhoneNumber, Timestamp,
};
use trunkline_routing_rules::OfferCommand;

use super::calls::{Call, offered};
use super::destinations::{onward, service};
use super::effects::Tenant;
use super::lane::Lane;
use super::{CELL, Reader};
use crate::bug::Bug;
use crate::clients::requests::Answered;
use crate::clients::{Lease, PendingRequests};
use crate::message::{Address, Message, Outcomes, Routed};
use crate::turn::{Effect, Phase, Turn};

/// Callers on one node at once.
const CALL_COUNT_MAX: usize = 3;

#[derive(Debug)]
pub(crate) struct Node {
    pub(crate) node_id: NodeId,
    asks: PendingRequests,
    lease: Lease,
    tenure: Option<Tenure>,
    /// Reservation commands that wait until agent-state has decided the preceding hold commands.
    untold: VecDeque<Action>,
    call_count: u64,
    life: u32,
    /// The routers whose commands it accepts.
    owners: RoutingOwners,
    /// Until when its reads of the agents log are delayed.
    late_until: Timestamp,
    /// The phone that rang for a call that was over.
    rang_on: Option<String>,
    /// The agent that still waits for a callback that is no longer being dialled.
    kept: Option<String>,
}

/// One period in which the node holds its lease.
#[derive(Debug)]
pub(super) struct Tenure {
    pub(super) epoch: Epoch,
    pub(super) lane: Lane,
    /// Whether it has ended the contacts of its previous tenure.
    recovered: bool,
    pub(super) calls: BTreeMap<ContactId, Call>,
    agents: Reader,
    phones: Phones,
}

impl Node {
    /// `life` makes the names of its commands and calls unique.
    pub(crate) fn new(node_id: NodeId, life: u32) -> Self {
        let name = node_id.as_str().trim_start_matches("nod_").to_owned();
        let lease = Lease::new(format!("media/{node_id}"), node_id.clone(), "10.0.0.1:1".to_owned());
        let asks = PendingRequests::new(format!("{name}-{life}"));
        Self {
            node_id,
            asks,
            lease,
            tenure: None,
            untold: VecDeque::new(),
            call_count: u64::from(life) * 100_000,
            life,
            owners: RoutingOwners::default(),
            late_until: Timestamp(0),
            rang_on: None,
            kept: None,
        }
    }

    /// Delays its reads of the agents log until `until`.
    pub(crate) fn hears_late(&mut self, until: Timestamp) {
        self.late_until = until;
    }

    /// A phone that still rings for a contact that another agent has answered, or that is gone.
    pub(crate) fn rings_on(&self) -> Option<String> {
        let calls = self.tenure.iter().flat_map(|it| &it.calls);
        let talking = calls.filter(|(_, call)| call.bridged).find_map(|(id, call)| {
            call.ringing.first().map(|offer_id| format!("{offer_id} rings for {id}, who talks with another"))
        });
        self.rang_on.clone().or(talking)
    }

    /// An agent that is still reserved although the caller has left and the phone no longer rings.
    pub(crate) fn keeps_in_vain(&self) -> Option<String> {
        self.kept.clone()
    }

    /// Whether no caller is on the line and all facts are written.
    pub(crate) fn idle(&self) -> bool {
        self.tenure.as_ref().is_some_and(|it| it.recovered && it.calls.is_empty() && it.lane.all_durable())
    }

    pub(crate) fn tick(&mut self, turn: &mut Turn<'_>) {
        if turn.sight.phase == Phase::Quiet {
            return self.asks.forget();
        }
        self.asks.tick(turn);
        self.lease.tick(&mut self.asks, turn);
        let epoch = self.lease.epoch();
        if self.tenure.as_ref().map(|it| it.epoch) != epoch {
            // Calls end with the tenure; the next tenure records that, based on the log.
            self.tenure = epoch.map(|epoch| Tenure::begin(&self.node_id, epoch, turn));
            self.asks.drop_those(|action| {
                matches!(
                    action,
                    Action::AcceptReservation { .. }
                        | Action::HoldReservation { .. }
                        | Action::ReleaseReservation { .. }
                )
            });
            self.untold.clear();
        }
        let Some(tenure) = &mut self.tenure else { return };
        tenure.lane.tick(turn);
        if !tenure.recovered || turn.now >= self.late_until {
            tenure.read_agents(&mut self.owners, turn);
        }
        if !tenure.recovered {
            let Some(opened_at) = tenure.lane.opened_at() else { return };
            tenure.recovered = true;
            if !turn.has(Bug::NeverRecover) {
                tenure.recover(&self.node_id, opened_at, self.lease.previous_renewed_at, turn);
                let lost = tenure.phones.reservations_of(&self.node_id);
                let tenant = Tenant { node_id: &self.node_id, epoch: tenure.epoch, lane: &mut tenure.lane };
                for (offer_id, held) in lost {
                    let outcome = ReleaseOutcome::MediaLost;
                    let release = tenant.release(offer_id, held.agent_id, held.token, outcome);
                    self.asks.ask(release, None, turn);
                }
            }
        }
        self.callers_come(turn);
        self.step(turn);
    }

    fn callers_come(&mut self, turn: &mut Turn<'_>) {
        let Some(tenure) = self.tenure.as_mut().filter(|it| it.recovered) else { return };
        let on_line = tenure.calls.values().filter(|call| !call.away()).count();
        let (few, patience) = match turn.sight.phase {
            Phase::Storm => {
                let few = on_line < CALL_COUNT_MAX && turn.rng.per_mille(80);
                (few, Millis(turn.rng.between(1_500, 9_000)))
            }
            Phase::Probe => (on_line == 0 && !turn.sight.all_served(CELL), Millis(15_000)),
            Phase::Calm | Phase::Quiet => return,
        };
        if few {
            self.call_count += 1;
            let name = self.node_id.as_str().trim_start_matches("nod_");
            let contact_id = ContactId::from_name(&format!("{name}-{}", self.call_count))
                .expect("letters, digits and dashes");
            let caller = PhoneNumber::parse(&format!("+4930{:08}", self.call_count)).expect("twelve digits");
            let main = FlowId::from_name("main").expect("letters");
            let (node_id, service) = (self.node_id.clone(), service(&turn.sight.defined, &main, turn.now));
            let mut call = Call::invited(contact_id.clone(), node_id, caller, service, turn.now, patience);
            if turn.sight.phase == Phase::Storm && turn.rng.per_mille(500) {
                call.presses(turn.now, turn.rng);
            }
            tenure.calls.insert(contact_id, call);
        }
    }

    /// Carries out the contacts' outputs that may run now.
    fn step(&mut self, turn: &mut Turn<'_>) {
        let Some(tenure) = &mut self.tenure else { return };
        let done_waiting = turn.sight.phase == Phase::Calm
            || (turn.sight.phase == Phase::Probe && turn.sight.all_served(CELL));
        let ids: Vec<ContactId> = tenure.calls.keys().cloned().collect();
        for contact_id in ids {
            let Some(call) = tenure.calls.get_mut(&contact_id) else { continue };
            if done_waiting {
                call.hurry(turn.now);
            }
            call.tick(turn.now);
            let mut over = false;
            let free = |call: &Call| call.outputs.front().is_some_and(|it| !it.needs_durable_facts());
            while !over && (free(call) || tenure.lane.durable(call.waits_for)) {
                let Some(output) = call.outputs.pop_front() else { break };
                over = output == Output::Closed;
                let mut tenant =
                    Tenant { node_id: &self.node_id, epoch: tenure.epoch, lane: &mut tenure.lane };
                match tenant.perform(call, &contact_id, output, turn) {
                    Some(action) if turn.has(Bug::TellAtOnce) => self.asks.ask(action, None, turn),
                    asked => self.untold.extend(asked),
                }
            }
            // The resulting effects may have to wait for the log.
            if tenure.lane.durable(call.waits_for)
                && let Some(offer_id) = call.keeps_in_vain(turn.now, over)
            {
                self.kept = Some(format!("{offer_id} waits for {contact_id}, whose phone does not ring"));
            }
            if over {
                if let Some(offer_id) = call.ringing.first() {
                    self.rang_on = Some(format!("{offer_id} rings for {contact_id}, which is over"));
                }
                tenure.calls.remove(&contact_id);
            }
        }
        self.tell(turn);
    }

    /// Sends the commands that need not wait, one at a time per reservation.
    fn tell(&mut self, turn: &mut Turn<'_>) {
        for action in std::mem::take(&mut self.untold) {
            let offer_id = offer_of(&action);
            let waits = self.untold.iter().any(|it| offer_of(it) == offer_id)
                || self
                    .asks
                    .any(|it| matches!(it, Action::HoldReservation { .. }) && offer_of(it) == offer_id);
            if waits {
                self.untold.push_back(action);
            } else {
                self.asks.ask(action, None, turn);
            }
        }
    }

    pub(crate) fn hear(&mut self, from: Address, message: Message, turn: &mut Turn<'_>) {
        match message {
            Message::Told(told) => {
                if let Some(tenure) = &mut self.tenure {
                    tenure.lane.told(&told, turn);
                }
                self.step(turn);
            }
            Message::Routed { epoch, routed } => self.routed(from, epoch, *routed, turn),
            Message::Answer { command_id, answer } => {
                if let Some(answered) = self.asks.hear(command_id, answer, turn) {
                    self.answered(answered, turn);
                }
            }
            _ => {}
        }
    }

    fn routed(&mut self, from: Address, epoch: Epoch, routed: Routed, turn: &mut Turn<'_>) {
        let now = turn.now;
        let Some(tenure) = self.tenure.as_mut().filter(|it| it.recovered) else { return };
        if self.owners.admit(CELL, epoch).is_err() && !turn.has(Bug::ObeyStale) {
            turn.effects.push(Effect::Disobeyed);
            if let Routed::Offer(OfferCommand { offer_id, .. }) = routed {
                turn.send(from, Message::Offered { offer_id, taken: false });
            }
            return;
        }
        turn.effects.push(Effect::Obeyed { life: self.life, epoch });
        match routed {
            Routed::Offer(command) => {
                let offer_id = command.offer_id.clone();
                let taken = match tenure.calls.get_mut(&command.contact_id) {
                    Some(call) => {
                        call.handle(now, offered(&command));
                        true
                    }
                    None => false,
                };
                turn.send(from, Message::Offered { offer_id, taken });
            }
            Routed::Cancel(command) => {
                if let Some(call) = tenure.calls.get_mut(&command.contact_id) {
                    call.handle(now, Input::CancelOffer { offer_id: command.offer_id });
                }
            }
            Routed::TurnAway(command) => {
                if let Some(call) = tenure.calls.get_mut(&command.contact_id) {
                    let (visit, reason, to) = (command.visit, command.way_out.reason, command.way_out.to);
                    let to = onward(&turn.sight.defined, to, &call.number, now, turn.rng);
                    call.handle(now, Input::Leave { visit, reason, to });
                }
            }
        }
        self.step(turn);
    }

    fn answered(&mut self, answered: Answered, turn: &mut Turn<'_>) {
        self.lease.hear(&answered, turn);
        let Answered { action, reply, .. } = answered;
        match action {
            Action::AcceptReservation { offer_id, media_epoch, .. } => {
                let Some(tenure) = self.tenure.as_mut().filter(|it| it.epoch == media_epoch) else { return };
                let of = |call: &&mut Call| call.tokens.contains_key(&offer_id);
                if let Some(call) = tenure.calls.values_mut().find(of) {
                    let input = match reply {
                        Ok(_) => Input::AcceptGranted { offer_id },
                        Err(_) => Input::AcceptRefused { offer_id },
                    };
                    call.handle(turn.now, input);
                }
                self.step(turn);
            }
            Action::HoldReservation { .. } => self.tell(turn),
            Action::ReleaseReservation { agent_id, outcome: ReleaseOutcome::Completed, .. }
                if reply == Ok(CommandResult::Released { released: true }) =>
            {
                turn.effects.push(Effect::Served { agent_id });
            }
            _ => {}
        }
    }
}

impl Tenure {
    fn begin(node_id: &NodeId, epoch: Epoch, turn: &mut Turn<'_>) -> Self {
        Self {
            epoch,
            lane: Lane::open(CELL, lane_of(node_id), epoch, outcome(epoch, Vec::new()), turn),
            recovered: false,
            calls: BTreeMap::new(),
            agents: Reader::new(LogName::Agents, CELL),
            phones: Phones::default(),
        }
    }

    fn read_agents(&mut self, owners: &mut RoutingOwners, turn: &Turn<'_>) {
        while let Some((_, kept)) = self.agents.next(turn.logs, None) {
            if let Outcomes::Agents(outcome) = &kept.outcome {
                for fact in &outcome.facts {
                    self.phones.fold(fact);
                    owners.fold(&fact.fact);
                }
            }
        }
    }
}

fn offer_of(action: &Action) -> Option<&OfferId> {
    match action {
        Action::AcceptReservation { offer_id, .. }
        | Action::HoldReservation { offer_id, .. }
        | Action::ReleaseReservation { offer_id, .. } => Some(offer_id),
        _ => None,
    }
}

pub(super) fn lane_of(node_id: &NodeId) -> String {
    format!("media/{node_id}")
}

pub(super) fn outcome(epoch: Epoch, facts: Vec<Recorded<ContactFact>>) -> Outcomes {
    Outcomes::Contacts(Rc::new(Outcome { epoch, consumed: Vec::new(), facts }))
}
