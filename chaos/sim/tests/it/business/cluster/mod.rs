//! The real rules of agent-state, routing, media, channels and the dialler in one thread and virtual time, with the logs that
//! they write. The people are those of a script (`play`) or act at random (`random`).

pub mod campaign;
mod channels;
pub mod media;
mod recovery;
pub mod setup;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Bound;

use trunkline_agent_state_rules::{
    Action, Command, CommandResult, CommandSequence, Device, FEATURE_LEVEL, Machine, OutboxKey, Reply, Wish,
};
use trunkline_directory_rules::Directory;
use trunkline_invariants::History;
use trunkline_media_rules::{Input, Offer, Output};
use trunkline_model::facts::{AgentFact, Delivered, DirectoryFact, Outcome, ReleaseOutcome};
use trunkline_model::kernel::{Engine, Projection, Rng};
use trunkline_model::samples::{FactRecorder, id};
use trunkline_model::vocabulary::{
    AgentId, Cell, ContactId, Epoch, Millis, OfferId, Position, SessionId, Timestamp,
};
use trunkline_routing_rules::{self as routing, OfferRefusal, Router};

use self::campaign::{CampaignEvent, Campaigning};
use self::channels::{ChannelsEvent, ChannelsOwner};
use self::media::{MediaNode, node_id};
use super::random::CrowdEvent;

const LEASE_TTL: Millis = Millis(300_000);
const RENEWS_AFTER: Millis = Millis(100_000);

/// What happens at an instant, besides the timers of the cores and of each call.
pub enum Event {
    Request(Action),
    /// A record or an answer reaches the router.
    Routing(routing::Input),
    RenewLeases,
    Campaign(CampaignEvent),
    Channels(ChannelsEvent),
    Crowd(CrowdEvent),
}

/// What a phone or a desktop shows to the people of a script.
pub enum Signal {
    Call(ContactId, Output),
    /// A chat or an e-mail is offered on the agent's desktop.
    Offered(ContactId, AgentId, OfferId),
    StoodBy(AgentId, OfferId),
    /// An agent that stood by gets a lead's call.
    LeadConnected(ContactId, OfferId),
    /// A stand-by has ended, or an offer has left the desktop.
    Withdrawn(OfferId),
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
    /// `None` when the people act at random.
    pub signals: Option<VecDeque<Signal>>,
    pub channels: ChannelsOwner,
    routing_epoch: Epoch,
    agenda: BTreeMap<(Timestamp, usize), Event>,
    event_count: usize,
    last_delivery_at: Timestamp,
    latency_max: Millis,
    raft_index: u64,
    raft_term: u64,
    /// The last fact of the machine's outbox that is in the agents log.
    published: Bound<OutboxKey>,
}

impl Cluster {
    /// Starts every service but channels and the dialler. A message between services takes up to `latency_max`.
    pub fn start(seed: u64, now: Timestamp, latency_max: Millis, definitions: Vec<DirectoryFact>) -> Self {
        let mut cluster = Self {
            now,
            random: Rng(seed),
            history: History::default(),
            directory: Directory::default(),
            machine: Machine::default(),
            node: MediaNode::default(),
            pen: FactRecorder::default(),
            bridged: BTreeSet::new(),
            campaign: None,
            leader_back_at: now,
            router: Router::new(Cell(0)),
            signals: None,
            channels: ChannelsOwner::new(now),
            routing_epoch: Epoch(0),
            agenda: BTreeMap::new(),
            event_count: 0,
            last_delivery_at: now,
            latency_max,
            raft_index: 0,
            raft_term: 1,
            published: Bound::Unbounded,
        };
        let outcome = cluster.pen.outcome(now.0, definitions);
        outcome.facts.iter().for_each(|fact| cluster.directory.fold(fact));
        append(&mut cluster.history.directory, "directory/0", outcome);
        cluster.apply(Action::RaiseFeatureLevel { level: FEATURE_LEVEL }).unwrap();
        cluster.define_roster();
        cluster.start_router();
        cluster.start_node();
        cluster.schedule(RENEWS_AFTER, Event::RenewLeases);
        cluster
    }

    fn define_roster(&mut self) {
        self.apply(Action::DefineRoster(setup::roster(&self.directory, self.now))).unwrap();
    }

    /// A new owner reads the logs in the order that [`routing::Input`] asks for.
    fn start_router(&mut self) {
        use routing::Input::{Agents, CaughtUp, Contacts, Own, Taken};
        (self.routing_epoch, _) = self.acquire("routing/0", "nod_router");
        self.router = Router::new(Cell(0));
        let History { routing, agents, directory, contacts, .. } = &self.history;
        let mut inputs: Vec<_> = routing.iter().map(|(_, it)| Own(it.outcome.clone())).collect();
        for (cell, Delivered { position, outcome, .. }) in agents.iter().cloned() {
            inputs.push(Agents { cell, position, outcome });
        }
        inputs.push(routing::Input::directory(directory.iter().map(|(_, it)| &it.outcome)));
        inputs.push(Taken { owner: id("nod_router"), epoch: self.routing_epoch });
        inputs.extend(
            contacts.iter().map(|(_, it)| Contacts { position: it.position, outcome: it.outcome.clone() }),
        );
        inputs.into_iter().chain([CaughtUp]).for_each(|it| self.route(it));
    }

    /// Registers the agent's phone, signs in and goes ready. A `lease` of zero needs no heartbeats.
    pub fn sign_in(&mut self, agent_id: &AgentId, lease: Millis) -> SessionId {
        let name = agent_id.as_str().trim_start_matches("agt_");
        let session_id: SessionId = id(&format!("ses_{name}-{}", self.raft_term));
        let expires_at = self.now + Millis::from_secs(7_200);
        let device = Device { contact_uri: format!("sip:{name}@desk"), node_id: node_id(), expires_at };
        for action in [
            Action::RegisterDevice {
                agent_id: agent_id.clone(),
                device_id: id(&format!("dev_{name}")),
                device,
            },
            Action::SignIn {
                agent_id: agent_id.clone(),
                session_id: session_id.clone(),
                site_id: None,
                lease,
            },
            Action::GoReady { agent_id: agent_id.clone(), said: CommandSequence::default() },
        ] {
            self.apply(action).unwrap();
        }
        session_id
    }

    /// Does the next thing that is due up to `until`. Returns whether there was one.
    pub fn step(&mut self, until: Timestamp) -> bool {
        let (event_at, call) = (self.agenda.keys().next().map(|(at, _)| *at), self.node.next_due());
        let router_at = self.router.next_timeout();
        let machine_at = self.machine.next_deadline().into_iter().chain(self.machine.next_overdue()).min();
        let (channels_at, call_at) = (self.channels.next_timeout(), call.as_ref().map(|(at, _)| *at));
        let due = [event_at, call_at, router_at, machine_at, channels_at].into_iter().flatten().min();
        let Some(at) = due.filter(|at| *at <= until) else { return false };
        self.now = self.now.max(at);
        if due == machine_at {
            let overdue = self.machine.overdue_sessions();
            self.apply(if overdue.is_empty() { Action::Expire } else { Action::ExpireSessions(overdue) })
                .unwrap();
        } else if due == event_at {
            let (_, event) = self.agenda.pop_first().unwrap();
            self.handle(event);
        } else if due == router_at {
            self.route(routing::Input::Tick);
        } else if due == channels_at {
            self.in_channels(|it| it.fire_timer());
        } else {
            self.advance_call(&call.unwrap().1);
        }
        true
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Request(_) if self.now < self.leader_back_at => {
                self.schedule(self.leader_back_at.since(self.now), event)
            }
            Event::Request(action) => self.request(action),
            Event::Routing(input) => self.route(input),
            Event::RenewLeases => {
                self.renew("routing/0", "nod_router", self.routing_epoch, LEASE_TTL);
                self.renew_node(LEASE_TTL);
                self.renew_channels(LEASE_TTL);
                self.schedule(RENEWS_AFTER, Event::RenewLeases);
            }
            Event::Campaign(event) => self.handle_campaign(event),
            Event::Channels(event) => self.handle_channels(event),
            Event::Crowd(event) => self.handle_crowd(event),
        }
    }

    pub fn scripted(&self) -> bool {
        self.signals.is_some()
    }

    fn signal(&mut self, signal: impl FnOnce() -> Signal) {
        if let Some(signals) = &mut self.signals {
            signals.push_back(signal());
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
            (Ok(CommandResult::Reserved { answers }), Action::ReserveStandBys { wishes, .. }) => {
                for (wish, _) in wishes.into_iter().zip(answers).filter(|(_, it)| it.granted.is_ok()) {
                    self.signal(|| Signal::StoodBy(wish.agent_id, wish.offer_id));
                }
            }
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
    pub fn apply(&mut self, action: Action) -> Reply {
        self.raft_index += 1;
        let (index, command_id) = (self.raft_index, id(&format!("cmd_{}", self.raft_index)));
        let command = Command { command_id, proposed_at: self.now, traceparent: String::new(), action };
        let reply = self.machine.apply(index, self.raft_term, command);
        let new = self.machine.state().outbox.range((self.published, Bound::Unbounded));
        let new: Vec<_> = new.map(|(key, it)| (*key, it.recorded(*key, self.now))).collect();
        for record in new.chunk_by(|one, next| one.0.index == next.0.index) {
            for (key, it) in record {
                self.published = Bound::Excluded(*key);
                match &it.fact {
                    AgentFact::WrapUpStarted { agent_id, offer_id, .. } if !self.scripted() => {
                        self.wrap_up(agent_id, offer_id);
                    }
                    _ => self.tell_channels(it),
                }
            }
            let facts = record.iter().map(|(_, it)| it.clone()).collect();
            let outcome = Outcome { epoch: Epoch(self.raft_term), consumed: Vec::new(), facts };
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
                routing::Output::Offer(it) if it.node_id != node_id() => self.offer_on_desktop(it),
                routing::Output::Offer(it) => self.offer(it),
                routing::Output::Cancel(it) if it.node_id != node_id() => {
                    self.in_channels(|channels| channels.cancel_offer(&it.contact_id, &it.offer_id));
                    self.signal(|| Signal::Withdrawn(it.offer_id));
                }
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
            wrap_up_skipped: false,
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
