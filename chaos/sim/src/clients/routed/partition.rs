//! A process that can own the routed cell: the real router, fed from the logs.
//!
//! Invariants: the router decides nothing before it has read its own log up to its fence and the others to their ends, and no
//! effect happens before the outcome that it depends on is in the log.

use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use trunkline_agent_state_rules::{Action, CommandResult, Rejection, Wish};
use trunkline_model::facts::{Outcome, ReleaseOutcome};
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Millis, NodeId, OfferId, Position, Timestamp};
use trunkline_routing_rules::{
    HELD_MAX, Input, OfferCommand, OfferRefusal, Outgoing, Output, ReleaseCommand, Router,
};

use super::lane::Lane;
use super::{CELL, Reader};
use crate::bug::Bug;
use crate::clients::requests::Answered;
use crate::clients::{Lease, PendingRequests};
use crate::message::{Address, Message, Outcomes, Routed};
use crate::turn::{Phase, Turn};
use crate::world::CELLS;

/// The retry interval for an offer that a media node does not answer.
const TELL_AGAIN: Millis = Millis(300);

#[derive(Debug)]
pub(crate) struct Partition {
    pub(crate) node_id: NodeId,
    pub(crate) clock_ahead: Millis,
    asks: PendingRequests,
    lease: Lease,
    tenure: Option<Tenure>,
}

/// One period in which the process owns the cell.
#[derive(Debug)]
struct Tenure {
    epoch: Epoch,
    lane: Lane,
    /// None before its own log was read.
    router: Option<Router>,
    contacts: Reader,
    agents: BTreeMap<Cell, Reader>,
    /// The logs whose reads are delayed, and until when.
    late: BTreeMap<LogName, Timestamp>,
    outgoing: Outgoing,
    /// Since when an outcome has been held back.
    held_since: Option<Timestamp>,
    outputs: VecDeque<Output>,
    /// The sequence number of the last outcome; later outputs wait until it is durable.
    waits_for: u64,
    offers: BTreeMap<OfferId, (OfferCommand, Timestamp)>,
}

impl Partition {
    pub(crate) fn new(node_id: NodeId, clock_ahead: Millis) -> Self {
        let asks = PendingRequests::new(node_id.as_str().trim_start_matches("nod_").to_owned());
        let lease = Lease::new(format!("routing/{CELL}"), node_id.clone(), String::new());
        Self { node_id, clock_ahead, asks, lease, tenure: None }
    }

    /// Simulates a suspension of the machine and its clock for `span`: the process still believes in a lease that has lapsed
    /// meanwhile.
    pub(crate) fn sleeps(&mut self, span: Millis) {
        self.lease.stands_still(span);
    }

    /// Delays its reads of one log until `until`; the other logs are unaffected.
    pub(crate) fn hears_late(&mut self, log: LogName, until: Timestamp) -> Option<()> {
        self.tenure.as_mut()?.late.insert(log, until);
        Some(())
    }

    /// Redelivers its logs from the beginning.
    pub(crate) fn hears_again(&mut self) -> Option<()> {
        let tenure = self.tenure.as_mut().filter(|it| it.router.is_some())?;
        (tenure.contacts, tenure.agents) = readers();
        Some(())
    }

    /// The router, while it owns the cell and has caught up.
    pub(crate) fn router(&self) -> Option<&Router> {
        self.tenure.as_ref().and_then(|it| it.router.as_ref())
    }

    /// Whether it has done everything its router asked for.
    pub(crate) fn idle(&self) -> bool {
        self.tenure.as_ref().is_none_or(|it| {
            let said = it.outputs.is_empty() && !it.outgoing.holds();
            said && it.offers.is_empty() && it.lane.all_durable()
        })
    }

    pub(crate) fn tick(&mut self, turn: &mut Turn<'_>) {
        if turn.sight.phase == Phase::Quiet {
            return self.asks.forget();
        }
        self.asks.tick(turn);
        self.lease.tick(&mut self.asks, turn);
        let epoch = self.lease.epoch();
        if self.tenure.as_ref().map(|it| it.epoch) != epoch {
            // Requests that an earlier tenure had in flight are dropped.
            self.tenure = epoch.map(|epoch| Tenure::begin(epoch, turn));
            self.asks.drop_those(|action| {
                matches!(action, Action::ReserveAgents { .. } | Action::ReleaseReservation { .. })
            });
        }
        self.step(Vec::new(), turn);
    }

    /// Reads new records, runs the router, and carries out the outputs that may run now.
    fn step(&mut self, told: Vec<Input>, turn: &mut Turn<'_>) {
        let wall = turn.now + self.clock_ahead;
        let Some(tenure) = &mut self.tenure else { return };
        tenure.lane.tick(turn);
        if tenure.router.is_none() {
            let Some(opened_at) = tenure.lane.opened_at() else { return };
            tenure.catch_up(self.node_id.clone(), opened_at, wall, turn);
        }
        for input in told {
            tenure.handle(wall, input);
        }
        tenure.read(wall, turn);
        tenure.tell_again(wall, turn);
        tenure.let_go(turn.now);
        while let Some(output) = tenure.next_output() {
            match output {
                Output::Append(outcome) => {
                    tenure.waits_for = tenure.lane.append(Outcomes::Routing(Rc::new(outcome)), turn);
                }
                Output::Reserve(wishes) => {
                    let wishes = wishes.into_iter().map(wish).collect();
                    let routing_epoch = tenure.epoch;
                    self.asks.ask(Action::ReserveAgents { cell: CELL, routing_epoch, wishes }, None, turn);
                }
                Output::Offer(command) => {
                    let again_at = turn.now + TELL_AGAIN;
                    tell(tenure.epoch, &command.node_id, Routed::Offer(command.clone()), turn);
                    tenure.offers.insert(command.offer_id.clone(), (command, again_at));
                }
                Output::Cancel(command) => {
                    tell(tenure.epoch, &command.node_id.clone(), Routed::Cancel(command), turn);
                }
                Output::TurnAway(command) => {
                    tell(tenure.epoch, &command.node_id.clone(), Routed::TurnAway(command), turn);
                }
                Output::Release(command) => {
                    let release = rescind(command, self.node_id.clone(), tenure.epoch);
                    self.asks.ask(release, None, turn);
                }
            }
        }
    }

    pub(crate) fn hear(&mut self, message: Message, turn: &mut Turn<'_>) {
        match message {
            Message::Told(told) => {
                if let Some(tenure) = &mut self.tenure {
                    tenure.lane.told(&told, turn);
                }
                self.step(Vec::new(), turn);
            }
            Message::Offered { offer_id, taken } => {
                let Some(tenure) = &mut self.tenure else { return };
                let Some((offer, _)) = tenure.offers.remove(&offer_id) else { return };
                let refusal = OfferRefusal::ContactGone;
                let input = if taken {
                    Input::OfferTaken { offer_id }
                } else {
                    Input::OfferRefused { offer, refusal }
                };
                self.step(vec![input], turn);
            }
            Message::Answer { command_id, answer } => {
                if let Some(answered) = self.asks.hear(command_id, answer, turn) {
                    self.answered(answered, turn);
                }
            }
            _ => {}
        }
    }

    fn answered(&mut self, answered: Answered, turn: &mut Turn<'_>) {
        self.lease.hear(&answered, turn);
        let Answered { action: Action::ReserveAgents { routing_epoch, wishes, .. }, reply, .. } = answered
        else {
            return;
        };
        if self.tenure.as_ref().is_none_or(|it| it.epoch != routing_epoch) {
            return;
        }
        let code = |why: Rejection| why.code().to_owned();
        let answers = match reply {
            Ok(CommandResult::Reserved { answers }) => {
                answers.into_iter().map(|it| (it.offer_id, it.granted.map_err(code))).collect()
            }
            Ok(_) => Vec::new(),
            Err(why) => wishes.into_iter().map(|wish| (wish.offer_id, Err(code(why.clone())))).collect(),
        };
        self.step(vec![Input::ReservationsAnswered { answers }], turn);
    }
}

impl Tenure {
    fn begin(epoch: Epoch, turn: &mut Turn<'_>) -> Self {
        let fence = Outcomes::Routing(Rc::new(Outcome { epoch, consumed: Vec::new(), facts: Vec::new() }));
        let (contacts, agents) = readers();
        Self {
            epoch,
            lane: Lane::open(CELL, format!("routing/{CELL}"), epoch, fence, turn),
            router: None,
            contacts,
            agents,
            late: BTreeMap::new(),
            outgoing: Outgoing::default(),
            held_since: None,
            outputs: VecDeque::new(),
            waits_for: 0,
            offers: BTreeMap::new(),
        }
    }

    /// Feeds a new owner's router the logs, in the order that the router requires.
    fn catch_up(&mut self, owner: NodeId, opened_at: Position, wall: Timestamp, turn: &Turn<'_>) {
        self.router = Some(Router::new(CELL));
        let mut own = Reader::new(LogName::Routing, CELL);
        own.heeds_void = turn.has(Bug::HeedVoid);
        while let Some((_, kept)) = own.next(turn.logs, Some(opened_at)) {
            if let Outcomes::Routing(outcome) = &kept.outcome
                && !turn.has(Bug::TakeOverUnread)
            {
                self.handle(wall, Input::Own((**outcome).clone()));
            }
        }
        self.read_agents(wall, turn);
        self.handle(wall, Input::directory([&*turn.sight.directory]));
        self.handle(wall, Input::Taken { owner, epoch: self.epoch });
        self.read_contacts(wall, turn);
        self.handle(wall, Input::CaughtUp);
    }

    fn read(&mut self, wall: Timestamp, turn: &Turn<'_>) {
        let in_time = |log| self.late.get(&log).is_none_or(|until| *until <= turn.now);
        let (agents, contacts) = (in_time(LogName::Agents), in_time(LogName::Contacts));
        if agents {
            self.read_agents(wall, turn);
        }
        if contacts {
            self.read_contacts(wall, turn);
        }
        let due = self.router.as_ref().and_then(Router::next_timeout).is_some_and(|at| at <= wall);
        if due {
            self.handle(wall, Input::Tick);
        }
    }

    fn read_agents(&mut self, wall: Timestamp, turn: &Turn<'_>) {
        for cell in CELLS {
            while let Some((position, kept)) =
                self.agents.get_mut(&cell).and_then(|reader| reader.next(turn.logs, None))
            {
                if let Outcomes::Agents(outcome) = &kept.outcome {
                    let outcome = (**outcome).clone();
                    self.handle(wall, Input::Agents { cell, position, outcome });
                }
            }
        }
    }

    fn read_contacts(&mut self, wall: Timestamp, turn: &Turn<'_>) {
        while let Some((position, kept)) = self.contacts.next(turn.logs, None) {
            if let Outcomes::Contacts(outcome) = &kept.outcome {
                let outcome = (**outcome).clone();
                self.handle(wall, Input::Contacts { position, outcome });
            }
        }
    }

    fn handle(&mut self, wall: Timestamp, input: Input) {
        let Some(router) = &mut self.router else { return };
        router.handle(wall, input);
        while let Some(output) = router.poll() {
            self.outgoing.put(output);
        }
        self.outputs.extend(std::iter::from_fn(|| self.outgoing.poll()));
    }

    /// Flushes the held outcome once its delay has expired.
    fn let_go(&mut self, now: Timestamp) {
        self.held_since = self.outgoing.holds().then(|| self.held_since.unwrap_or(now));
        if self.held_since.is_some_and(|since| now >= since + HELD_MAX) {
            self.outgoing.let_go();
            self.outputs.extend(std::iter::from_fn(|| self.outgoing.poll()));
            self.held_since = None;
        }
    }

    /// Resends unanswered offers until their deadline.
    fn tell_again(&mut self, wall: Timestamp, turn: &mut Turn<'_>) {
        let mut over = Vec::new();
        for (command, again_at) in self.offers.values_mut() {
            if command.expires_at <= wall {
                over.push(command.clone());
            } else if *again_at <= turn.now {
                *again_at = turn.now + TELL_AGAIN;
                tell(self.epoch, &command.node_id, Routed::Offer(command.clone()), turn);
            }
        }
        for offer in over {
            self.offers.remove(&offer.offer_id);
            let refusal = OfferRefusal::NodeUnreachable;
            self.handle(wall, Input::OfferRefused { offer, refusal });
        }
    }

    /// The next output that may run. No output overtakes the outcome that it depends on; reservations and offers depend on none.
    /// In the service, offers wait for a log that lags far behind; here they never do.
    fn next_output(&mut self) -> Option<Output> {
        let free = matches!(self.outputs.front(), Some(Output::Reserve(_) | Output::Offer(_)));
        if free || self.lane.durable(self.waits_for) { self.outputs.pop_front() } else { None }
    }
}

/// Readers of the contacts log and of each cell's agents log, from the beginning.
fn readers() -> (Reader, BTreeMap<Cell, Reader>) {
    let agents = CELLS.into_iter().map(|cell| (cell, Reader::new(LogName::Agents, cell)));
    (Reader::new(LogName::Contacts, CELL), agents.collect())
}

/// Sends a command to a media node by its id.
fn tell(epoch: Epoch, node_id: &NodeId, routed: Routed, turn: &mut Turn<'_>) {
    if let Some(at) = turn.sight.nodes.iter().position(|it| it == node_id) {
        turn.send(Address::Node(at as u32), Message::Routed { epoch, routed: Box::new(routed) });
    }
}

fn wish(request: trunkline_routing_rules::ReservationRequest) -> Wish {
    Wish {
        offer_id: request.offer_id,
        agent_id: request.agent_id,
        contact_id: request.contact_id,
        company_id: request.company_id,
        queue_id: request.queue_id,
        node_id: request.node_id,
        expires_at: request.expires_at,
        ring_many: request.ring_many,
        channel: request.channel,
        beside: request.beside,
    }
}

fn rescind(command: ReleaseCommand, node_id: NodeId, epoch: Epoch) -> Action {
    let ReleaseCommand { agent_id, offer_id, token } = command;
    let outcome = ReleaseOutcome::Rescinded;
    Action::ReleaseReservation { agent_id, offer_id, token, outcome, node_id, epoch, wrap_up_skipped: false }
}
