//! Among contacts of one queue that need the same skills, the contact with the better rank is served first: the lower
//! tier, then the smaller priority, then the longer wait, head start included.
//!
//! The exact promise: when routing makes an offer, no contact of the same queue and skills with a better rank waits
//! without a live offer, unless there is a reason to pass it over:
//! - it waits for one particular agent, or the offered contact is its agent's next (pushed, pulled, promised or consulted);
//! - it became free for an offer less than [`PLANNING_MS_MAX`] before, so the turn may have been planned without it;
//! - agent-state refused its reservation in that time, or granted one whose offer was not made yet;
//! - its reservation was requested first, and the refusal reached routing within that time after the offer;
//! - this agent had missed or declined it within the queue's `reoffer_after_ms`;
//! - its last offer failed because the contact or its node was gone, or the node's lease has lapsed.
//!
//! The owner's clock dates offers; agent-state's clock dates leases and reservations. The comparison therefore allows a
//! difference of one second.
//!
//! All offers of one record belong to one turn and count as simultaneous. A contact that rings at several agents gets a
//! second phone only when no contact of the queue waits for its first, whatever the ranks.

use std::collections::BTreeMap;
use std::io;

use trunkline_model::facts::{
    AgentFact, Delivered, DirectoryFact, OfferEnd, OfferFailure, Recorded, RoutingFact,
};
use trunkline_model::vocabulary::{
    AgentId, Cell, Clause, ContactId, Millis, NodeId, OfferId, QueueId, QueuePlan, Timestamp,
};
use trunkline_spill::Partitioner;

use super::{Invariant, Violation, first_of_each};
use crate::history::{History, LocatedFact, RecordLocation};
use crate::verifier::{Check, Context, Summary};

/// The longest time between the planning of a turn and its offers in the log: a reservation may wait that long for
/// agent-state to elect a leader.
pub const PLANNING_MS_MAX: Millis = Millis(5_000);

/// How far the clock of a partition's owner may be behind agent-state's: what agent-state did just before an offer may be
/// dated just after it.
const CLOCKS_APART_MS_MAX: Millis = Millis(1_000);

pub const INVARIANT: Invariant = Invariant {
    name: "served_in_order",
    promise: "in one queue, among equal skills, no contact is offered before a better-ranked one that could be",
    start: Order::start,
};

struct Waiting {
    queue_id: QueueId,
    skills: Vec<Clause>,
    plan: QueuePlan,
    rank: (u32, i32, Timestamp),
    enqueued_at: Timestamp,
    node_id: NodeId,
    /// Its live offers, as they were made.
    live: Vec<OfferId>,
    /// Since when it could be offered; `None` while it has a live offer.
    free_since: Option<Timestamp>,
    refused_at: Option<Timestamp>,
    /// Its last offer was refused because the contact is gone.
    gone: bool,
    /// It waits for one agent.
    wants_one: bool,
    /// It is its agent's next, before all other waiting contacts.
    next: bool,
    /// Its plan overflows it: it gets no more offers here.
    leaves: bool,
    missed_by: BTreeMap<AgentId, Timestamp>,
}

struct Order<'a> {
    reasons: Reasons<'a>,
    waiting: BTreeMap<Cell, BTreeMap<ContactId, Waiting>>,
    /// The reasons that may lie anywhere in the logs, with the offers that they may excuse.
    rows: Partitioner<(ContactId, Timestamp, Row)>,
}

enum Row {
    Reserved,
    Released,
    Refused(OfferId),
    /// The contact was passed over by this offer.
    Passed {
        place: RecordLocation,
        offer_id: OfferId,
        message: String,
    },
}

trunkline_model::saved_choices! {
    Row { Reserved, Released, Refused(it), Passed { place, offer_id, message } }
}

impl Order<'_> {
    fn start(context: &Context) -> Box<dyn Check + '_> {
        let reasons = Reasons { reoffer: reoffer_spans(&context.directory), leases: BTreeMap::new() };
        Box::new(Order {
            reasons,
            waiting: BTreeMap::new(),
            rows: Partitioner::new(&context.scratch, "reservations"),
        })
    }
}

impl Check for Order<'_> {
    fn agent_fact(&mut self, seen: LocatedFact<'_, AgentFact>, _: &mut Vec<Violation>) {
        let (contact_id, row) = match seen.fact {
            AgentFact::AgentReserved { contact_id, .. } => (contact_id, Row::Reserved),
            AgentFact::ReservationReleased { contact_id, .. } => (contact_id, Row::Released),
            _ => return self.reasons.note_lease(seen),
        };
        self.rows.push(contact_id.as_str(), &(contact_id.clone(), seen.meta.occurred_at, row));
    }

    fn routing(&mut self, place: RecordLocation, record: &Delivered<RoutingFact>, _: &mut Vec<Violation>) {
        let waiting = self.waiting.entry(place.cell).or_default();
        for Recorded { meta, fact } in &record.outcome.facts {
            take(waiting, meta.occurred_at, fact);
            if let RoutingFact::ReservationRefused { contact_id, offer_id, .. } = fact {
                self.rows.push(
                    contact_id.as_str(),
                    &(contact_id.clone(), meta.occurred_at, Row::Refused(offer_id.clone())),
                );
            }
        }
        for Recorded { meta, fact } in &record.outcome.facts {
            let RoutingFact::OfferMade { contact_id, offer_id, agent_id, .. } = fact else { continue };
            let Some(offered) = waiting.get(contact_id).filter(|it| !it.next) else { continue };
            let now = meta.occurred_at;
            let first = offered.live.first() == Some(offer_id);
            let better = waiting.iter().filter(|(_, other)| {
                other.queue_id == offered.queue_id
                    && other.skills == offered.skills
                    && other.plan.selection == offered.plan.selection
                    && (!first || other.rank < offered.rank)
                    && !self.reasons.excuse(other, agent_id, now)
            });
            for (left, other) in better {
                let (offer_id, message) = (offer_id.clone(), message(offer_id, contact_id, left, other));
                self.rows.push(left.as_str(), &(left.clone(), now, Row::Passed { place, offer_id, message }));
            }
        }
    }

    fn finish(self: Box<Self>, _: &Summary, found: &mut Vec<Violation>) -> io::Result<()> {
        let mut ranked = Vec::new();
        self.rows.for_each_part(|rows| {
            let mut contacts: BTreeMap<&ContactId, Requests<'_>> = BTreeMap::new();
            rows.iter()
                .for_each(|(contact_id, at, row)| contacts.entry(contact_id).or_default().add(*at, row));
            for (left, now, row) in &rows {
                if let Row::Passed { place, offer_id, message } = row
                    && !contacts
                        .get(left)
                        .is_some_and(|it| it.held(*now) || it.requested_before(offer_id, *now))
                {
                    ranked.push((
                        (*place, offer_id.clone()),
                        (),
                        Violation::at(INVARIANT.name, *place, left, message),
                    ));
                }
            }
        })?;
        found.extend(first_of_each(ranked));
        Ok(())
    }
}

fn message(offer_id: &OfferId, contact_id: &ContactId, left: &ContactId, other: &Waiting) -> String {
    let (_, priority, since) = other.rank;
    format!("{offer_id} was made for {contact_id} while {left} (priority {priority}, since {since}) was free")
}

fn take(waiting: &mut BTreeMap<ContactId, Waiting>, at: Timestamp, fact: &RoutingFact) {
    match fact {
        RoutingFact::ContactQueued {
            contact_id,
            queue_id,
            priority,
            enqueued_at,
            required_skills,
            node_id,
            plan,
            wanted,
            ..
        } => {
            let ranks_since = Timestamp(enqueued_at.0 - plan.head_start_ms.0);
            let rank = (plan.tier, *priority, ranks_since);
            let entry = Waiting {
                queue_id: queue_id.clone(),
                skills: sorted(required_skills),
                plan: plan.clone(),
                rank,
                enqueued_at: *enqueued_at,
                node_id: node_id.clone(),
                live: Vec::new(),
                free_since: Some(at),
                refused_at: None,
                gone: false,
                wants_one: wanted.is_some(),
                next: wanted.as_ref().is_some_and(|it| it.comes_next()),
                leaves: false,
                missed_by: BTreeMap::new(),
            };
            waiting.insert(contact_id.clone(), entry);
        }
        // Its requirements and rank change from now on; a pending turn may have been planned before the change.
        RoutingFact::StepBegan { contact_id, step, priority, required_skills, .. } => {
            if let Some(it) = waiting.get_mut(contact_id) {
                it.rank.1 = *priority;
                it.leaves = leads_out(&it.plan, *step);
                it.skills = sorted(required_skills);
                it.free_since = it.free_since.map(|_| at);
            }
        }
        RoutingFact::ContactReplanned { contact_id, priority, required_skills, plan, waited_ms, .. } => {
            if let Some(it) = waiting.get_mut(contact_id) {
                let state = plan.at(required_skills, *priority, *waited_ms);
                it.rank = (plan.tier, state.priority, Timestamp(it.enqueued_at.0 - plan.head_start_ms.0));
                it.skills = state.required_skills;
                it.skills.sort();
                it.plan = plan.clone();
                it.leaves = leads_out(plan, state.step);
                it.free_since = it.free_since.map(|_| at);
            }
        }
        RoutingFact::AgentWanted { contact_id, wanted, .. } => {
            if let Some(it) = waiting.get_mut(contact_id) {
                (it.wants_one, it.next) = (true, wanted.comes_next());
            }
        }
        RoutingFact::ContactOpened { contact_id, .. } => {
            if let Some(it) = waiting.get_mut(contact_id) {
                (it.wants_one, it.next) = (false, false);
                it.free_since = it.free_since.map(|_| at);
            }
        }
        // A contact that was turned away never waits, or waits no longer.
        RoutingFact::ContactDequeued { contact_id, .. }
        | RoutingFact::ContactTurnedAway { contact_id, .. } => {
            waiting.remove(contact_id);
        }
        RoutingFact::ReservationRefused { contact_id, .. } => {
            if let Some(it) = waiting.get_mut(contact_id) {
                it.refused_at = Some(at);
            }
        }
        RoutingFact::OfferMade { contact_id, offer_id, .. } => {
            if let Some(it) = waiting.get_mut(contact_id) {
                it.live.push(offer_id.clone());
                it.free_since = None;
            }
        }
        RoutingFact::OfferAccepted { contact_id, .. } => {
            if let Some(it) = waiting.get_mut(contact_id) {
                it.free_since = None;
            }
        }
        RoutingFact::OfferEnded { contact_id, offer_id, agent_id, end, .. } => {
            if let Some(it) = waiting.get_mut(contact_id) {
                it.live.retain(|live| live != offer_id);
                it.free_since = it.live.is_empty().then_some(at);
                it.gone = matches!(
                    end,
                    OfferEnd::Withdrawn
                        | OfferEnd::Failed(OfferFailure::ContactGone | OfferFailure::NodeLost)
                );
                it.missed_by.insert(agent_id.clone(), at);
            }
        }
        RoutingFact::QueueSwitched { .. }
        | RoutingFact::CallbackArranged { .. }
        | RoutingFact::PartitionTaken { .. } => {}
    }
}

/// Whether the last step that has begun sends a contact on.
fn leads_out(plan: &QueuePlan, step: u32) -> bool {
    let begun = plan.steps.iter().take(usize::try_from(step).unwrap_or(usize::MAX)).next_back();
    begun.is_some_and(|step| step.to.is_some())
}

fn sorted(required_skills: &[Clause]) -> Vec<Clause> {
    let mut skills = required_skills.to_vec();
    skills.sort();
    skills
}

struct Reasons<'a> {
    reoffer: BTreeMap<&'a QueueId, Millis>,
    /// When each media node's lease was granted (`true`) or lost, in order.
    leases: BTreeMap<NodeId, Vec<(Timestamp, bool)>>,
}

/// The reservations that routing requested for one contact.
#[derive(Default)]
struct Requests<'a> {
    /// When each was granted, and released.
    granted: Vec<(Timestamp, Option<Timestamp>)>,
    /// When routing recorded each refusal.
    refused: Vec<(Timestamp, &'a OfferId)>,
}

fn recent(at: Timestamp, now: Timestamp) -> bool {
    at <= now && now.since(at) <= PLANNING_MS_MAX
}

impl Reasons<'_> {
    fn excuse(&self, it: &Waiting, agent_id: &AgentId, now: Timestamp) -> bool {
        let Some(free_since) = it.free_since else { return true };
        let spared = self.reoffer.get(&it.queue_id).map_or(Millis(i64::MAX), |span| *span + PLANNING_MS_MAX);
        let missed = it.missed_by.get(agent_id).is_some_and(|at| now.since(*at) <= spared);
        let refused = it.refused_at.is_some_and(|at| recent(at, now));
        it.wants_one
            || it.leaves
            || recent(free_since, now)
            || refused
            || it.gone
            || missed
            || self.node_lost(&it.node_id, now)
    }

    /// Whether the node was without its lease at any time since the turn may have been planned.
    fn node_lost(&self, node_id: &NodeId, now: Timestamp) -> bool {
        let changes = self.leases.get(node_id).map_or(&[][..], Vec::as_slice);
        let before = changes.iter().rfind(|(at, _)| *at <= now && !recent(*at, now));
        let lately = |at: Timestamp| at <= now + CLOCKS_APART_MS_MAX && now.since(at) <= PLANNING_MS_MAX;
        before.is_some_and(|(_, held)| !held) || changes.iter().any(|(at, held)| !held && lately(*at))
    }

    fn note_lease(&mut self, seen: LocatedFact<'_, AgentFact>) {
        let (resource, holder, held) = match seen.fact {
            AgentFact::LeaseGranted { resource, holder, .. } => (resource, holder, true),
            AgentFact::LeaseLapsed { resource, holder, .. }
            | AgentFact::LeaseReleased { resource, holder, .. } => (resource, holder, false),
            _ => return,
        };
        if let Some(node_id) =
            NodeId::of_lease(resource).filter(|it| it == holder || it.channels_cell().is_some())
        {
            self.leases.entry(node_id).or_default().push((seen.meta.occurred_at, held));
        }
    }
}

impl<'a> Requests<'a> {
    fn add(&mut self, at: Timestamp, row: &'a Row) {
        match (row, self.granted.last_mut()) {
            (Row::Reserved, _) => self.granted.push((at, None)),
            (Row::Released, Some((_, until @ None))) => *until = Some(at),
            (Row::Refused(offer_id), _) => self.refused.push((at, offer_id)),
            _ => {}
        }
    }

    /// Whether one was requested before that of an offer, and was still unanswered at `now`.
    fn requested_before(&self, offer_id: &OfferId, now: Timestamp) -> bool {
        // An owner's offer ids differ only in a last, rising number.
        let order = |id: &OfferId| (id.as_str().len(), id.to_string());
        self.refused.iter().any(|(at, refused)| recent(now, *at) && order(refused) < order(offer_id))
    }

    /// Whether one lived at any time since the turn may have been planned.
    fn held(&self, now: Timestamp) -> bool {
        let lives = |until: Option<Timestamp>| until.is_none_or(|until| until > now || recent(until, now));
        self.granted.iter().any(|(from, until)| *from <= now + CLOCKS_APART_MS_MAX && lives(*until))
    }
}

/// The longest re-offer delay in any definition of each queue.
fn reoffer_spans(history: &History) -> BTreeMap<&QueueId, Millis> {
    let mut spans = BTreeMap::new();
    for seen in history.directory_facts() {
        if let DirectoryFact::QueueDefined(queue) = seen.fact {
            let longest = spans.entry(&queue.queue_id).or_insert(queue.reoffer_after_ms);
            *longest = queue.reoffer_after_ms.max(*longest);
        }
    }
    spans
}
