//! The real router, agent-state machine and contacts in one thread and virtual time, with the logs that they write.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_agent_state_rules::{
    Action, Command, CommandResult, CommandSequence, Device, FEATURE_LEVEL, Machine, OutboxKey, Reply, Wish,
};
use trunkline_billing_rules::{Engagements, Talks, Terms, rate};
use trunkline_directory_rules::Directory;
use trunkline_invariants::History;
use trunkline_media_rules::{Input, Offer};
use trunkline_model::facts::{AgentFact, Delivered, Outcome, ReleaseOutcome};
use trunkline_model::kernel::Rng;
use trunkline_model::kernel::{Engine, Projection};
use trunkline_model::samples::{FactRecorder, id};
use trunkline_model::vocabulary::{
    AgentId, Cell, ContactId, Epoch, InputPosition, LogName, Millis, Position, Timestamp,
};
use trunkline_routing_rules::{self as routing, OfferRefusal, Router};

use super::campaign::{self, CampaignEvent, Campaigning};
use super::media::{MediaNode, node_id};
use super::random::RandomSpans;
use super::setup::{self, CLOSES_AT, OPENS_AT};

const LEASE_TTL: Millis = Millis(300_000);
/// Every call and callback is over by then.
const ENDS_AT: Timestamp = Timestamp(CLOSES_AT.0 + 45 * 60_000);

/// What happens at an instant, besides the timers of the cores and of each call.
pub enum Event {
    NewCall,
    Request(Action),
    /// A record or an answer reaches the router.
    Routing(routing::Input),
    RenewLeases,
    NodeCrashes,
    NodeStarts,
    Campaign(CampaignEvent),
}

pub struct Cluster {
    pub now: Timestamp,
    pub random: Rng,
    pub history: History,
    pub directory: Directory,
    pub machine: Machine,
    pub node: MediaNode,
    pub pen: FactRecorder,
    /// The contacts whose audio was bridged to an agent: "served", by the effect and not by any fact.
    pub bridged: BTreeSet<ContactId>,
    pub campaign: Option<Campaigning>,
    /// Until then agent-state has no leader, and requests wait.
    pub leader_back_at: Timestamp,
    pub router: Router,
    routing_epoch: Epoch,
    agenda: BTreeMap<(Timestamp, usize), Event>,
    event_count: usize,
    last_delivery_at: Timestamp,
    latency_max: Millis,
    raft_index: u64,
}

impl Cluster {
    /// Plays half an hour of calls around the end of a month, until all are over. A message between services takes
    /// up to `latency_max`.
    pub fn run(seed: u64, latency_max: Millis) -> Self {
        Self::run_with(seed, latency_max, None)
    }

    pub fn run_with(seed: u64, latency_max: Millis, campaign: Option<Campaigning>) -> Self {
        let mut cluster = Self {
            now: OPENS_AT,
            random: Rng(seed),
            history: History::default(),
            directory: Directory::default(),
            machine: Machine::default(),
            node: MediaNode::default(),
            pen: FactRecorder::default(),
            bridged: BTreeSet::new(),
            campaign,
            leader_back_at: OPENS_AT,
            router: Router::new(Cell(0)),
            routing_epoch: Epoch(0),
            agenda: BTreeMap::new(),
            event_count: 0,
            last_delivery_at: OPENS_AT,
            latency_max,
            raft_index: 0,
        };
        cluster.open();
        while cluster.step() {}
        assert!(cluster.node.calls.is_empty(), "seed {seed}: calls go on: {:?}", cluster.node.calls.keys());
        cluster.bill();
        cluster
    }

    /// Writes the billing log from the others.
    fn bill(&mut self) {
        let (mut terms, mut talks, mut engagements) =
            (Terms::default(), Talks::default(), Engagements::default());
        let History { directory, contacts, agents, billing, .. } = &mut self.history;
        directory.iter().flat_map(|(_, it)| &it.outcome.facts).for_each(|it| terms.fold(it));
        let talked = contacts.iter().flat_map(|(_, it)| &it.outcome.facts).flat_map(|it| talks.fold(it));
        let worked = agents.iter().flat_map(|(_, it)| engagements.fold(&it.outcome));
        let consumed = [(LogName::Contacts, contacts.len()), (LogName::Agents, agents.len())]
            .map(|(log, len)| InputPosition { log, cell: Cell(0), position: Position(len as u64) });
        for work in talked.chain(worked) {
            let outcome = self.pen.outcome(work.ended_at.0, rate(&terms, &work));
            append(billing, "billing/0", Outcome { consumed: consumed.to_vec(), ..outcome });
        }
    }

    fn open(&mut self) {
        let mut definitions = setup::definitions();
        if self.campaign.is_some() {
            definitions.iter_mut().for_each(campaign::define);
        }
        let outcome = self.pen.outcome(OPENS_AT.0, definitions);
        outcome.facts.iter().for_each(|fact| self.directory.fold(fact));
        let position = append(&mut self.history.directory, "directory/0", outcome.clone());
        self.apply(Action::RaiseFeatureLevel { level: FEATURE_LEVEL }).unwrap();
        self.apply(Action::DefineRoster(setup::roster(&self.directory))).unwrap();
        (self.routing_epoch, _) = self.acquire("routing/0", "nod_router");
        self.route(routing::Input::Directory { position, outcome });
        self.route(routing::Input::Taken { owner: id("nod_router"), epoch: self.routing_epoch });
        self.route(routing::Input::CaughtUp);
        self.start_node();
        for agent_id in setup::agents() {
            self.sign_in(agent_id);
        }
        if self.campaign.is_some() {
            self.start_campaign();
        }
        self.schedule(Millis(1_000), Event::NewCall);
        self.schedule(Millis(100_000), Event::RenewLeases);
        for (from, to) in [(120, 800), (900, 1_700)] {
            let after = self.random.secs(from, to);
            self.schedule(after, Event::NodeCrashes);
        }
    }

    fn sign_in(&mut self, agent_id: AgentId) {
        let name = agent_id.as_str().trim_start_matches("agt_");
        let (device_id, session_id) = (id(&format!("dev_{name}")), id(&format!("ses_{name}")));
        let device =
            Device { contact_uri: format!("sip:{name}@desk"), node_id: node_id(), expires_at: ENDS_AT };
        for action in [
            Action::RegisterDevice { agent_id: agent_id.clone(), device_id, device },
            Action::SignIn { agent_id: agent_id.clone(), session_id, site_id: None, lease: Millis::ZERO },
            Action::GoReady { agent_id: agent_id.clone(), said: CommandSequence::default() },
        ] {
            self.apply(action).unwrap();
        }
    }

    /// Does the next thing that is due. Returns false at the end of the run.
    fn step(&mut self) -> bool {
        let (event_at, call) = (self.agenda.keys().next().map(|(at, _)| *at), self.node.next_due());
        let (router_at, machine_at) = (self.router.next_timeout(), self.machine.next_deadline());
        let due =
            [event_at, call.as_ref().map(|(at, _)| *at), router_at, machine_at].into_iter().flatten().min();
        let Some(at) = due.filter(|at| *at < ENDS_AT) else { return false };
        self.now = self.now.max(at);
        if due == machine_at {
            self.apply(Action::Expire).unwrap();
        } else if due == event_at {
            let (_, event) = self.agenda.pop_first().unwrap();
            self.handle(event);
        } else if due == router_at {
            self.route(routing::Input::Tick);
        } else {
            self.advance_call(&call.unwrap().1);
        }
        true
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::NewCall if self.now >= CLOSES_AT => {}
            Event::NewCall => {
                if self.campaign.is_none() || self.random.percent(30) {
                    self.begin_call();
                }
                // Bursts fill the queues; lulls leave colleagues free for consultations.
                let gap =
                    if self.random.percent(45) { self.random.secs(0, 4) } else { self.random.secs(20, 90) };
                self.schedule(gap, Event::NewCall);
            }
            Event::Request(_) if self.now < self.leader_back_at => {
                self.schedule(self.leader_back_at.since(self.now), event)
            }
            Event::Request(action) => self.request(action),
            Event::Routing(input) => self.route(input),
            Event::RenewLeases => {
                self.renew("routing/0", "nod_router", self.routing_epoch, LEASE_TTL);
                self.renew_node(LEASE_TTL);
                self.schedule(Millis(100_000), Event::RenewLeases);
            }
            Event::Campaign(event) => self.handle_campaign(event),
            Event::NodeCrashes if self.node.epoch.is_none() => {}
            Event::NodeCrashes => self.crash_node(),
            Event::NodeStarts => self.start_node(),
        }
    }

    pub fn schedule(&mut self, after: Millis, event: Event) {
        self.event_count += 1;
        self.agenda.insert((self.now + after, self.event_count), event);
    }

    /// Delivers a message after those that were sent before.
    pub fn send(&mut self, event: Event) {
        let delay = Millis(self.random.index(self.latency_max.0 as usize + 1) as i64);
        self.last_delivery_at = self.last_delivery_at.max(self.now + delay);
        self.schedule(self.last_delivery_at.since(self.now), event);
    }

    pub fn acquire(&mut self, resource: &str, holder: &str) -> (Epoch, Option<Timestamp>) {
        let (resource, address) = (resource.to_owned(), format!("{holder}:1"));
        match self.apply(Action::AcquireLease { resource, holder: id(holder), ttl: LEASE_TTL, address }) {
            Ok(CommandResult::LeaseAcquired { epoch, previous_renewed_at, .. }) => {
                (epoch, previous_renewed_at)
            }
            other => panic!("{other:?}"),
        }
    }

    pub fn renew(&mut self, resource: &str, holder: &str, epoch: Epoch, ttl: Millis) {
        self.apply(Action::RenewLease { resource: resource.to_owned(), holder: id(holder), epoch, ttl })
            .unwrap();
    }

    /// Applies a request, and answers those whose sender waits. Others may be rejected, as they are in a cluster.
    fn request(&mut self, action: Action) {
        match (self.apply(action.clone()), action) {
            (_, Action::ReserveStandBys { .. }) => {}
            (Ok(CommandResult::Reserved { answers }), _) => {
                let answers = answers
                    .into_iter()
                    .map(|it| (it.offer_id, it.granted.map_err(|why| why.code().to_owned())));
                self.route(routing::Input::ReservationsAnswered { answers: answers.collect() });
            }
            (reply, Action::ReserveAgents { .. }) => panic!("{reply:?}"),
            (reply, Action::AcceptReservation { offer_id, .. } | Action::ConnectStandBy { offer_id, .. }) => {
                let Some(contact_id) = self.node.contact_of(&offer_id) else { return };
                let input = match reply {
                    Ok(_) => Input::AcceptGranted { offer_id },
                    Err(_) => Input::AcceptRefused { offer_id },
                };
                self.input(&contact_id, input);
            }
            _ => {}
        }
    }

    /// Applies a command to agent-state, and appends its facts to the agents log.
    fn apply(&mut self, action: Action) -> Reply {
        self.raft_index += 1;
        let (index, command_id) = (self.raft_index, id(&format!("cmd_{}", self.raft_index)));
        let command = Command { command_id, proposed_at: self.now, traceparent: String::new(), action };
        let reply = self.machine.apply(index, 1, command);
        let new = self.machine.state().outbox.range(OutboxKey { index, ordinal: 0 }..);
        let facts: Vec<_> = new.map(|(key, it)| it.recorded(*key, self.now)).collect();
        for it in &facts {
            if let AgentFact::WrapUpStarted { agent_id, offer_id, .. } = &it.fact {
                self.wrap_up(agent_id, offer_id);
            }
        }
        if !facts.is_empty() {
            let outcome = Outcome { epoch: Epoch(1), consumed: Vec::new(), facts };
            let position = append(&mut self.history.agents, "agents", outcome.clone());
            self.send(Event::Routing(routing::Input::Agents { cell: Cell(0), position, outcome }));
        }
        reply
    }

    fn route(&mut self, input: routing::Input) {
        self.router.handle(self.now, input);
        let (cell, epoch) = (Cell(0), self.routing_epoch);
        while let Some(output) = self.router.poll() {
            match output {
                routing::Output::Append(outcome) => {
                    append(&mut self.history.routing, "routing/0", outcome);
                }
                routing::Output::Reserve(wishes) => {
                    let wishes = wishes.into_iter().map(reservation_request).collect();
                    self.send(Event::Request(Action::ReserveAgents { cell, routing_epoch: epoch, wishes }));
                }
                routing::Output::Offer(offer) => self.offer(offer),
                routing::Output::Cancel(it) => {
                    self.input(&it.contact_id, Input::CancelOffer { offer_id: it.offer_id })
                }
                routing::Output::TurnAway(it) => {
                    let to = setup::onward(&self.directory, it.way_out.to);
                    self.input(
                        &it.contact_id,
                        Input::Leave { visit: it.visit, reason: it.way_out.reason, to },
                    );
                }
                routing::Output::Release(command) => self.rescind(command),
            }
        }
    }

    fn rescind(&mut self, routing::ReleaseCommand { agent_id, offer_id, token }: routing::ReleaseCommand) {
        let (outcome, node_id, epoch) = (ReleaseOutcome::Rescinded, id("nod_router"), self.routing_epoch);
        self.send(Event::Request(Action::ReleaseReservation {
            agent_id,
            offer_id,
            token,
            outcome,
            node_id,
            epoch,
        }));
    }

    /// Lets the router ask for stand-bys, and recall them.
    pub fn blend(&mut self) {
        self.route(routing::Input::Tick);
        let routing::StandByPlan { requests, recalls } = self.router.plan_stand_bys();
        recalls.into_iter().for_each(|it| self.rescind(it));
        for (campaign_id, wishes) in requests {
            let (routing_epoch, wishes) =
                (self.routing_epoch, wishes.into_iter().map(reservation_request).collect());
            self.send(Event::Request(Action::ReserveStandBys {
                cell: Cell(0),
                routing_epoch,
                campaign_id,
                wishes,
            }));
        }
    }

    fn offer(&mut self, command: routing::OfferCommand) {
        let Some(call) = self.node.calls.get_mut(&command.contact_id) else {
            let refused = routing::Input::OfferRefused { offer: command, refusal: OfferRefusal::ContactGone };
            return self.send(Event::Routing(refused));
        };
        let routing::OfferCommand {
            offer_id,
            contact_id,
            agent_id,
            token,
            visit,
            expires_at,
            device_uri,
            ..
        } = command;
        call.offers.insert(offer_id.clone());
        self.send(Event::Routing(routing::Input::OfferTaken { offer_id: offer_id.clone() }));
        let leg_id = self.node.new_leg();
        let offer = Offer { offer_id, agent_id, token, visit, expires_at, leg_id, device_uri };
        self.input(&contact_id, Input::Offer(Box::new(offer)));
    }
}

pub fn append<F>(log: &mut Vec<(Cell, Delivered<F>)>, lane: &str, outcome: Outcome<F>) -> Position {
    let position = Position(log.len() as u64 + 1);
    log.push((Cell(0), Delivered { position, lane: lane.to_owned(), outcome }));
    position
}

fn reservation_request(it: routing::ReservationRequest) -> Wish {
    Wish {
        offer_id: it.offer_id,
        agent_id: it.agent_id,
        contact_id: it.contact_id,
        company_id: it.company_id,
        queue_id: it.queue_id,
        node_id: it.node_id,
        expires_at: it.expires_at,
        ring_many: it.ring_many,
        channel: it.channel,
        beside: it.beside,
    }
}
