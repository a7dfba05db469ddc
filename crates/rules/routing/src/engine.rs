//! The router of one partition. It dispatches each input to the part that decides, and emits the resulting outputs.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use super::choose::dirty::DirtySet;
use super::choose::pools::Pools;
use super::choose::shares::Shares;
use super::input::{Input, Output};
use super::offer::live::LAPSE_AFTER;
use super::offer::pending::Pending;
use super::offer::stand_by::StandBys;
use super::queue::moving::PendingMoves;
use super::state::agents::{Agents, is_stand_by};
use super::state::book::RoutingState;
use super::state::nodes::Nodes;
use super::supervise::boards::Marked;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{AgentFact, CaseWorkReason, ContactFact, Outcome, Recorded, RoutingFact};
use trunkline_model::kernel::{Engine, Projection, Saved, StateHash, StateHasher, Timers};
use trunkline_model::vocabulary::{
    AgentId, Cell, CompanyId, ContactId, Epoch, EventId, InputPosition, LogName, NodeId, OfferId, Position,
    Timestamp, WantedBecause,
};

/// After this many records of the contacts log without a decision, the router appends an outcome that says
/// only how far it has read.
const UNRECORDED_MAX: u64 = 1_024;

/// A routing partition.
///
/// Its state is folded from four independent sources: routing's own log, the agents log, the directory log and the leases of
/// media nodes. A restart loses only the pending reservation requests.
#[derive(Debug)]
pub struct Router {
    pub(crate) cell: Cell,
    pub(crate) now: Timestamp,
    pub(crate) book: RoutingState,
    pub(crate) agents: Agents,
    pub(crate) nodes: Nodes,
    pub(crate) directory: Arc<Directory>,
    /// The companies whose callers' last agents are recorded, according to the current directory.
    pub(crate) remembered: BTreeSet<CompanyId>,
    /// The newest record of each input log that the router has taken into account.
    positions: BTreeMap<(LogName, Cell), Position>,
    /// The newest record of the contacts log that an outcome of routing's own log names.
    recorded: Option<Position>,
    phase: Phase,
    /// The owner's epoch; 0 before a node takes the partition.
    pub(crate) epoch: Epoch,
    /// The epoch of the partition's newest lease in the agents log, which may lag behind the grant.
    pub(crate) granted: Epoch,
    /// How many fact ids this owner has issued; `offer_count` counts its offers.
    fact_count: u64,
    pub(crate) offer_count: u64,
    /// Reservation requests that agent-state has not answered.
    pub(crate) pending: Pending,
    /// The agents that campaigns want and have.
    pub(crate) stand_bys: StandBys,
    /// Queue places reserved for contacts on their way to another queue.
    pub(crate) underway: PendingMoves,
    /// The contacts that seek an agent and the agents who are available, as of the last turn.
    pub(crate) pools: Pools,
    /// What has changed since the last turn.
    pub(crate) touched: DirtySet,
    /// The queues whose live view changed, for clients that watch them.
    pub(crate) marked: Marked,
    pub(crate) timers: Timers<Timer>,
    /// Offers that were live when this owner took the partition; empty once it has caught up.
    pub(crate) found_live: BTreeSet<OfferId>,
    facts: Vec<Recorded<RoutingFact>>,
    pub(crate) commands: Vec<Output>,
    outputs: VecDeque<Output>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// Folds the logs and decides nothing.
    Replaying,
    /// Owns the partition and records what contacts did. Makes no offers yet.
    CatchingUp,
    Live,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Timer {
    /// An offer lapses, because the router received no outcome for it.
    Lapse(OfferId),
    /// The back-off of an agent whom agent-state refused ends.
    AgentKeptBack(AgentId),
    /// The back-off of a refused contact ends.
    ContactKeptBack(ContactId),
    /// A contact that was turned away has not ended; the command to its media node is resent.
    TurnedAway(ContactId),
    /// The next step of a waiting contact's plan begins.
    StepBegins(ContactId),
    /// A contact that its plan sends elsewhere is still here; the command to its media node is resent.
    Leaves(ContactId),
    /// A contact has waited long enough for the agent it wants.
    Wanted(ContactId),
    /// A contact may be offered to an agent who missed it, or may ring at one more phone.
    LookAgain(ContactId),
    /// No agent has served a contact for as long as its plan allows.
    Unserved(ContactId),
    /// The last registration of an agent's phones runs out.
    Unreachable(AgentId),
    /// Another version of the directory comes into force.
    DirectoryChanges,
}

#[derive(Clone)]
pub(crate) struct Cause {
    pub event_id: Option<EventId>,
    pub traceparent: String,
}

impl Cause {
    pub(crate) fn of(event_id: &EventId) -> Self {
        Self { event_id: Some(event_id.clone()), traceparent: String::new() }
    }

    pub(crate) fn nothing() -> Self {
        Self { event_id: None, traceparent: String::new() }
    }
}

impl Router {
    /// A partition before any log is read.
    pub fn new(cell: Cell) -> Self {
        Self {
            cell,
            now: Timestamp(i64::MIN),
            book: RoutingState::default(),
            agents: Agents::default(),
            nodes: Nodes::default(),
            directory: Arc::default(),
            remembered: BTreeSet::new(),
            positions: BTreeMap::new(),
            recorded: None,
            phase: Phase::Replaying,
            epoch: Epoch(0),
            granted: Epoch(0),
            fact_count: 0,
            offer_count: 0,
            pending: Pending::default(),
            stand_bys: StandBys::default(),
            underway: PendingMoves::default(),
            pools: Pools::default(),
            touched: DirtySet::default(),
            marked: Marked::default(),
            timers: Timers::default(),
            found_live: BTreeSet::new(),
            facts: Vec::new(),
            commands: Vec::new(),
            outputs: VecDeque::new(),
        }
    }

    /// The waiting contacts and the live offers.
    pub fn book(&self) -> &RoutingState {
        &self.book
    }

    pub fn agents(&self) -> &Agents {
        &self.agents
    }

    pub fn directory(&self) -> &Directory {
        &self.directory
    }

    /// The newest record of an input log that the router has taken into account.
    pub fn position(&self, log: LogName, cell: Cell) -> Option<Position> {
        self.positions.get(&(log, cell)).copied()
    }

    /// A hash of the folded state. It is equal for a live partition and a replayed one.
    pub fn state_hash(&self) -> StateHash {
        let mut hasher = StateHasher::new();
        self.book.hash_into(&mut hasher);
        self.agents.hash_into(&mut hasher);
        self.nodes.hash_into(&mut hasher);
        hasher.text(&self.directory.state_hash().to_string());
        hasher.finish()
    }

    /// Whether a record is new. If so, advances the log's consumed position.
    fn news(&mut self, log: LogName, cell: Cell, position: Position) -> bool {
        let last = self.positions.get(&(log, cell));
        let news = last.is_none_or(|last| *last < position);
        if news {
            self.positions.insert((log, cell), position);
        }
        news
    }

    fn own(&mut self, outcome: &Outcome<RoutingFact>) {
        outcome.facts.iter().for_each(|fact| self.book.fold(fact));
        for input in outcome.consumed.iter().filter(|input| input.log == LogName::Contacts) {
            self.news(input.log, input.cell, input.position);
            self.recorded = self.positions.get(&(LogName::Contacts, self.cell)).copied();
        }
    }

    fn taken(&mut self, owner: NodeId, epoch: Epoch) {
        self.phase = Phase::CatchingUp;
        self.epoch = epoch;
        self.learn_whom_to_remember();
        self.pools.shares = Shares::of(self.directory.companies(self.now));
        self.found_live = self.book.offers().map(|(offer_id, _)| offer_id.clone()).collect();
        self.record(RoutingFact::PartitionTaken { owner, epoch }, Cause::nothing());
    }

    /// Starts making decisions. Resends every live offer to its media node, and releases reservations that have no offer.
    fn caught_up(&mut self) {
        self.phase = Phase::Live;
        self.touched.directory = true;
        self.await_directory();
        let offers: Vec<(OfferId, Timestamp)> =
            self.book.offers().map(|(offer_id, offer)| (offer_id.clone(), offer.expires_at)).collect();
        for (offer_id, expires_at) in offers {
            self.timers.set(Timer::Lapse(offer_id.clone()), expires_at + LAPSE_AFTER);
            self.settle_inherited(&offer_id);
            if expires_at > self.now
                && let Some(command) = self.offer_command(&offer_id)
            {
                self.commands.push(Output::Offer(command));
            }
        }
        let held: Vec<AgentId> =
            self.agents.all().filter(|(_, view)| !view.held.is_empty()).map(|(id, _)| id.clone()).collect();
        held.iter().for_each(|agent_id| self.give_back_orphan(agent_id));
        self.found_live.clear();
        self.tell_all_turned_away();
        self.await_all_steps();
    }

    /// Whether the router has caught up and makes decisions.
    pub(crate) fn decides(&self) -> bool {
        self.phase == Phase::Live
    }

    fn agents_record(&mut self, cell: Cell, outcome: &Outcome<AgentFact>) {
        for fact in &outcome.facts {
            if self.nodes.fold(&fact.fact) {
                self.touch_contacts();
            }
            if cell != self.cell {
                continue;
            }
            self.agents.fold(fact);
            self.stand_bys.fold(fact.meta.occurred_at, &fact.fact);
            self.touch_ringing(&fact.fact);
            if let Some(agent_id) = fact.fact.agent_id() {
                self.touch_agent(agent_id);
                self.timers.cancel(&Timer::AgentKeptBack(agent_id.clone()));
            }
            match &fact.fact {
                AgentFact::LeaseGranted { resource, epoch, .. } if *resource == format!("routing/{cell}") => {
                    self.lease_granted(*epoch);
                }
                _ if self.phase != Phase::Live => {}
                AgentFact::ReservationReleased { offer_id, outcome, .. } => self.released(offer_id, *outcome),
                AgentFact::ReservationExtended { offer_id, expires_at, .. } => {
                    self.extended(offer_id, *expires_at)
                }
                AgentFact::AgentReserved { agent_id, .. } => self.give_back_orphan(agent_id),
                _ => {}
            }
        }
    }

    fn lease_granted(&mut self, epoch: Epoch) {
        self.granted = epoch;
        if self.decides() {
            let own = self.offer_id_prefix();
            let offer_ids = self.book.offers().map(|(offer_id, _)| offer_id.clone());
            let inherited: Vec<OfferId> = offer_ids.filter(|it| !it.as_str().starts_with(&own)).collect();
            inherited.iter().for_each(|offer_id| self.settle_inherited(offer_id));
        }
    }

    fn tick(&mut self) {
        while let Some((_, timer)) = self.timers.pop_due(self.now) {
            match timer {
                Timer::Lapse(offer_id) => self.lapse(&offer_id),
                Timer::TurnedAway(contact_id) => self.tell_turned_away(&contact_id),
                Timer::DirectoryChanges => {
                    self.touched.directory = true;
                    self.await_directory();
                }
                Timer::AgentKeptBack(agent_id) | Timer::Unreachable(agent_id) => self.touch_agent(&agent_id),
                Timer::StepBegins(contact_id) => self.step_begins(&contact_id),
                Timer::Leaves(contact_id) => self.tell_to_leave(&contact_id),
                Timer::ContactKeptBack(contact_id)
                | Timer::LookAgain(contact_id)
                | Timer::Wanted(contact_id)
                | Timer::Unserved(contact_id) => self.touch_contact(&contact_id),
            }
        }
    }

    /// Sets a timer for the next change of the directory. A definition may come into force at a time when
    /// nothing else happens.
    fn await_directory(&mut self) {
        if let Some(at) = self.directory.next_change_after(self.now) {
            self.timers.set(Timer::DirectoryChanges, at);
        }
    }

    /// Records a fact. It is folded at once and appended together with the other facts of this input.
    pub(crate) fn record(&mut self, fact: RoutingFact, cause: Cause) {
        use trunkline_model::facts::{LogFact, Meta};
        self.fact_count += 1;
        let name = format!("{}_r{}-{}-{}", EventId::PREFIX, self.cell.0, self.epoch.0, self.fact_count);
        let meta = Meta {
            event_id: EventId::parse(&name)
                .expect("a letter, digits and dashes, under 60 of them, are an id"),
            cell: self.cell,
            stream: fact.stream(),
            sequence: self.book.next_sequence(&fact),
            occurred_at: self.now,
            recorded_at: self.now,
            correlation_id: fact.contact().cloned(),
            causation_id: cause.event_id,
            traceparent: cause.traceparent,
        };
        let recorded = Recorded { meta, fact };
        self.book.fold(&recorded);
        self.touch_those_of(&recorded.fact);
        self.mark(&recorded.fact);
        self.await_step_of(&recorded.fact);
        // Most inputs produce one or two facts, and facts are large, so avoid `Vec`'s minimum capacity of four until there are
        // three.
        if self.facts.len() < 2 {
            self.facts.reserve_exact(1);
        }
        self.facts.push(recorded);
    }

    /// Emits the input's results: first its facts as one outcome, then the commands that depend on them.
    fn conclude(&mut self) {
        let contacts = self.positions.get(&(LogName::Contacts, self.cell)).copied();
        let count = |at: Option<Position>| at.map_or(0, |at| at.0 + 1);
        let behind = count(contacts).saturating_sub(count(self.recorded));
        let owned = self.phase != Phase::Replaying;
        if owned && (!self.facts.is_empty() || behind >= UNRECORDED_MAX) {
            let consumed = self
                .positions
                .iter()
                .map(|((log, cell), position)| InputPosition { log: *log, cell: *cell, position: *position })
                .collect();
            let facts = std::mem::take(&mut self.facts);
            self.recorded = contacts;
            self.outputs.push_back(Output::Append(Outcome { epoch: self.epoch, consumed, facts }));
        }
        self.outputs.extend(self.commands.drain(..));
    }

    fn contacts_record(&mut self, outcome: &Outcome<ContactFact>) {
        // A transfer or a case's return, and the queue request that follows from it, are in one outcome.
        let causes = outcome.facts.iter().filter_map(|it| match &it.fact {
            ContactFact::ContactTransferred { contact_id, .. } => {
                Some((contact_id, WantedBecause::Transferred))
            }
            ContactFact::CaseWorkBegun { contact_id, reason } if *reason != CaseWorkReason::Requested => {
                Some((contact_id, WantedBecause::CaseOwner))
            }
            _ => None,
        });
        let causes: BTreeMap<&ContactId, WantedBecause> = causes.collect();
        for (place, fact) in outcome.facts.iter().enumerate() {
            // A lead that is connected to an agent who stood by never waits in its queue.
            if let (ContactFact::ContactQueueRequested { contact_id, .. }, Some(next)) =
                (&fact.fact, outcome.facts.get(place + 1))
                && matches!(&next.fact, ContactFact::ContactConnected { contact_id: connected, offer_id, .. }
                    if connected == contact_id && is_stand_by(offer_id))
            {
                continue;
            }
            self.contact_fact(
                fact,
                causes.get(fact.fact.contact_id()).copied().unwrap_or(WantedBecause::Promised),
            );
        }
    }

    fn directory_changed(&mut self, directory: Arc<Directory>) {
        let known = std::mem::replace(&mut self.directory, directory).change_count_in(self.cell);
        if self.phase == Phase::Live && known != self.directory.change_count_in(self.cell) {
            self.touched.directory = true;
            self.await_directory();
        }
    }
}

/// Saves the folded state except the directory, which a restored router gets as an input.
impl Saved for Router {
    fn save(&self, out: &mut Vec<u8>) {
        let Self { cell, book, agents, nodes, positions, recorded, .. } = self;
        cell.save(out);
        book.save(out);
        agents.save(out);
        nodes.save(out);
        let positions = positions.iter().filter(|((log, _), _)| *log != LogName::Directory);
        positions.map(|(partition, position)| (*partition, *position)).collect::<Vec<_>>().save(out);
        recorded.save(out);
    }

    fn restore(input: &mut &[u8]) -> Option<Self> {
        let router = Self::new(Saved::restore(input)?);
        Some(Self {
            book: Saved::restore(input)?,
            agents: Saved::restore(input)?,
            nodes: Saved::restore(input)?,
            positions: Vec::restore(input)?.into_iter().collect(),
            recorded: Saved::restore(input)?,
            ..router
        })
    }
}

impl Engine for Router {
    type Input = Input;
    type Output = Output;

    fn handle(&mut self, now: Timestamp, input: Input) {
        // The wall clock may be set back. The time of decisions never goes back.
        self.now = self.now.max(now);
        match input {
            Input::Own(outcome) => self.own(&outcome),
            Input::Taken { owner, epoch } => self.taken(owner, epoch),
            Input::CaughtUp => self.caught_up(),
            Input::Contacts { position, outcome } => {
                if self.news(LogName::Contacts, self.cell, position) {
                    self.contacts_record(&outcome);
                }
            }
            Input::Agents { cell, position, outcome } => {
                if self.news(LogName::Agents, cell, position) {
                    self.agents_record(cell, &outcome);
                }
            }
            Input::Directory { position, directory } => {
                if self.news(LogName::Directory, Cell(0), position) {
                    self.directory_changed(directory);
                }
            }
            Input::ReservationsAnswered { answers } => self.answered(answers),
            // The contacts log will say whether the phone rings.
            Input::OfferTaken { .. } => {}
            Input::OfferRefused { offer, refusal } => self.offer_refused(&offer, refusal),
            Input::Tick => {}
        }
        if self.phase == Phase::Live {
            self.tick();
            self.propose();
        }
        self.conclude();
    }

    fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    fn next_timeout(&self) -> Option<Timestamp> {
        match self.phase {
            Phase::Live => self.timers.next_timeout(),
            Phase::Replaying | Phase::CatchingUp => None,
        }
    }
}
