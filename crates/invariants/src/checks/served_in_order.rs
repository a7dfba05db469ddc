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

use trunkline_model::facts::{
    AgentFact, Delivered, DirectoryFact, OfferEnd, OfferFailure, Recorded, RoutingFact,
};
use trunkline_model::vocabulary::{
    AgentId, Cell, Clause, ContactId, LogName, Millis, NodeId, OfferId, QueueId, QueuePlan, Timestamp,
};

use super::{Invariant, Violation};
use crate::history::{History, RecordLocation};

/// The longest time between the planning of a turn and its offers in the log: a reservation may wait that long for
/// agent-state to elect a leader.
pub const PLANNING_MS_MAX: Millis = Millis(5_000);

/// How far the clock of a partition's owner may be behind agent-state's: what agent-state did just before an offer may be
/// dated just after it.
const CLOCKS_APART_MS_MAX: Millis = Millis(1_000);

pub const INVARIANT: Invariant = Invariant {
    name: "served_in_order",
    promise: "in one queue, among equal skills, no contact is offered before a better-ranked one that could be",
    check,
};

struct Waiting<'a> {
    queue_id: &'a QueueId,
    skills: Vec<Clause>,
    plan: &'a QueuePlan,
    rank: (u32, i32, Timestamp),
    enqueued_at: Timestamp,
    node_id: &'a NodeId,
    /// Its live offers, as they were made.
    live: Vec<&'a OfferId>,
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
    missed_by: BTreeMap<&'a AgentId, Timestamp>,
}

/// Replays the routing log, cell by cell.
pub fn check(history: &History) -> Vec<Violation> {
    let reasons = Reasons {
        reoffer: reoffer_spans(history),
        leases: leases(history),
        reservations: reservations(history),
        refusals: refusals(history),
    };
    let mut waiting: BTreeMap<(Cell, &ContactId), Waiting> = BTreeMap::new();
    let mut found = Vec::new();
    for (cell, record) in &history.routing {
        for Recorded { meta, fact } in &record.outcome.facts {
            take(&mut waiting, *cell, meta.occurred_at, fact);
        }
        for Recorded { meta, fact } in &record.outcome.facts {
            let RoutingFact::OfferMade { contact_id, offer_id, agent_id, .. } = fact else { continue };
            let Some(offered) = waiting.get(&(*cell, contact_id)).filter(|it| !it.next) else { continue };
            let now = meta.occurred_at;
            let first = offered.live.first() == Some(&offer_id);
            let better = waiting.iter().find(|((of, left), other)| {
                of == cell
                    && !reasons.held(left, now)
                    && !reasons.requested_before(left, offer_id, now)
                    && other.queue_id == offered.queue_id
                    && other.skills == offered.skills
                    && other.plan.selection == offered.plan.selection
                    && (!first || other.rank < offered.rank)
                    && !reasons.excuse(other, agent_id, now)
            });
            if let Some(((_, left), other)) = better {
                let message = message(offer_id, contact_id, left, other);
                found.push(Violation::at(INVARIANT.name, place(*cell, record), left, message));
            }
        }
    }
    found
}

fn place(cell: Cell, record: &Delivered<RoutingFact>) -> RecordLocation {
    RecordLocation { log: LogName::Routing, cell, position: record.position }
}

fn message(offer_id: &OfferId, contact_id: &ContactId, left: &ContactId, other: &Waiting) -> String {
    let (_, priority, since) = other.rank;
    format!("{offer_id} was made for {contact_id} while {left} (priority {priority}, since {since}) was free")
}

fn take<'a>(
    waiting: &mut BTreeMap<(Cell, &'a ContactId), Waiting<'a>>,
    cell: Cell,
    at: Timestamp,
    fact: &'a RoutingFact,
) {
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
                queue_id,
                skills: sorted(required_skills),
                plan,
                rank,
                enqueued_at: *enqueued_at,
                node_id,
                live: Vec::new(),
                free_since: Some(at),
                refused_at: None,
                gone: false,
                wants_one: wanted.is_some(),
                next: wanted.as_ref().is_some_and(|it| it.comes_next()),
                leaves: false,
                missed_by: BTreeMap::new(),
            };
            waiting.insert((cell, contact_id), entry);
        }
        // Its requirements and rank change from now on; a pending turn may have been planned before the change.
        RoutingFact::StepBegan { contact_id, step, priority, required_skills, .. } => {
            if let Some(it) = waiting.get_mut(&(cell, contact_id)) {
                it.rank.1 = *priority;
                it.leaves = leads_out(it.plan, *step);
                it.skills = sorted(required_skills);
                it.free_since = it.free_since.map(|_| at);
            }
        }
        RoutingFact::ContactReplanned { contact_id, priority, required_skills, plan, waited_ms, .. } => {
            if let Some(it) = waiting.get_mut(&(cell, contact_id)) {
                let state = plan.at(required_skills, *priority, *waited_ms);
                it.rank = (plan.tier, state.priority, Timestamp(it.enqueued_at.0 - plan.head_start_ms.0));
                it.skills = state.required_skills;
                it.skills.sort();
                it.plan = plan;
                it.leaves = leads_out(plan, state.step);
                it.free_since = it.free_since.map(|_| at);
            }
        }
        RoutingFact::AgentWanted { contact_id, wanted, .. } => {
            if let Some(it) = waiting.get_mut(&(cell, contact_id)) {
                (it.wants_one, it.next) = (true, wanted.comes_next());
            }
        }
        RoutingFact::ContactOpened { contact_id, .. } => {
            if let Some(it) = waiting.get_mut(&(cell, contact_id)) {
                (it.wants_one, it.next) = (false, false);
                it.free_since = it.free_since.map(|_| at);
            }
        }
        // A contact that was turned away never waits, or waits no longer.
        RoutingFact::ContactDequeued { contact_id, .. }
        | RoutingFact::ContactTurnedAway { contact_id, .. } => {
            waiting.remove(&(cell, contact_id));
        }
        RoutingFact::ReservationRefused { contact_id, .. } => {
            if let Some(it) = waiting.get_mut(&(cell, contact_id)) {
                it.refused_at = Some(at);
            }
        }
        RoutingFact::OfferMade { contact_id, offer_id, .. } => {
            if let Some(it) = waiting.get_mut(&(cell, contact_id)) {
                it.live.push(offer_id);
                it.free_since = None;
            }
        }
        RoutingFact::OfferAccepted { contact_id, .. } => {
            if let Some(it) = waiting.get_mut(&(cell, contact_id)) {
                it.free_since = None;
            }
        }
        RoutingFact::OfferEnded { contact_id, offer_id, agent_id, end, .. } => {
            if let Some(it) = waiting.get_mut(&(cell, contact_id)) {
                it.live.retain(|live| *live != offer_id);
                it.free_since = it.live.is_empty().then_some(at);
                it.gone = matches!(
                    end,
                    OfferEnd::Withdrawn
                        | OfferEnd::Failed(OfferFailure::ContactGone | OfferFailure::NodeLost)
                );
                it.missed_by.insert(agent_id, at);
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
    leases: BTreeMap<NodeId, Vec<(Timestamp, bool)>>,
    /// By contact: when each of its reservations was granted, and released.
    reservations: BTreeMap<&'a ContactId, Vec<(Timestamp, Option<Timestamp>)>>,
    /// By contact: when routing recorded each refusal of a reservation.
    refusals: BTreeMap<&'a ContactId, Vec<(Timestamp, &'a OfferId)>>,
}

fn recent(at: Timestamp, now: Timestamp) -> bool {
    at <= now && now.since(at) <= PLANNING_MS_MAX
}

impl Reasons<'_> {
    fn excuse(&self, it: &Waiting, agent_id: &AgentId, now: Timestamp) -> bool {
        let Some(free_since) = it.free_since else { return true };
        let spared = self.reoffer.get(it.queue_id).map_or(Millis(i64::MAX), |span| *span + PLANNING_MS_MAX);
        let missed = it.missed_by.get(agent_id).is_some_and(|at| now.since(*at) <= spared);
        let refused = it.refused_at.is_some_and(|at| recent(at, now));
        it.wants_one
            || it.leaves
            || recent(free_since, now)
            || refused
            || it.gone
            || missed
            || self.node_lost(it.node_id, now)
    }

    /// Whether a reservation of the contact was requested before that of an offer, and was still unanswered at `now`.
    fn requested_before(&self, contact_id: &ContactId, offer_id: &OfferId, now: Timestamp) -> bool {
        // An owner's offer ids differ only in a last, rising number.
        let order = |id: &OfferId| (id.as_str().len(), id.to_string());
        let mut all = self.refusals.get(contact_id).into_iter().flatten();
        all.any(|(at, refused)| recent(now, *at) && order(refused) < order(offer_id))
    }

    /// Whether the node was without its lease at any time since the turn may have been planned.
    fn node_lost(&self, node_id: &NodeId, now: Timestamp) -> bool {
        let changes = self.leases.get(node_id).map_or(&[][..], Vec::as_slice);
        let before = changes.iter().rfind(|(at, _)| *at <= now && !recent(*at, now));
        let lately = |at: Timestamp| at <= now + CLOCKS_APART_MS_MAX && now.since(at) <= PLANNING_MS_MAX;
        before.is_some_and(|(_, held)| !held) || changes.iter().any(|(at, held)| !held && lately(*at))
    }

    /// Whether a reservation of the contact lived at any time since the turn may have been planned.
    fn held(&self, contact_id: &ContactId, now: Timestamp) -> bool {
        let all = self.reservations.get(contact_id).map_or(&[][..], Vec::as_slice);
        let lives = |until: Option<Timestamp>| until.is_none_or(|until| until > now || recent(until, now));
        all.iter().any(|(from, until)| *from <= now + CLOCKS_APART_MS_MAX && lives(*until))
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

/// When each media node's lease was granted (`true`) or lost, in order.
fn leases(history: &History) -> BTreeMap<NodeId, Vec<(Timestamp, bool)>> {
    let mut leases: BTreeMap<NodeId, Vec<(Timestamp, bool)>> = BTreeMap::new();
    for seen in history.agent_facts() {
        let (resource, holder, held) = match seen.fact {
            AgentFact::LeaseGranted { resource, holder, .. } => (resource, holder, true),
            AgentFact::LeaseLapsed { resource, holder, .. }
            | AgentFact::LeaseReleased { resource, holder, .. } => (resource, holder, false),
            _ => continue,
        };
        if let Some(node_id) =
            NodeId::of_lease(resource).filter(|it| it == holder || it.channels_cell().is_some())
        {
            leases.entry(node_id).or_default().push((seen.meta.occurred_at, held));
        }
    }
    leases
}

fn refusals(history: &History) -> BTreeMap<&ContactId, Vec<(Timestamp, &OfferId)>> {
    let mut refusals: BTreeMap<&ContactId, Vec<(Timestamp, &OfferId)>> = BTreeMap::new();
    for Recorded { meta, fact } in history.routing.iter().flat_map(|(_, record)| &record.outcome.facts) {
        if let RoutingFact::ReservationRefused { contact_id, offer_id, .. } = fact {
            refusals.entry(contact_id).or_default().push((meta.occurred_at, offer_id));
        }
    }
    refusals
}

fn reservations(history: &History) -> BTreeMap<&ContactId, Vec<(Timestamp, Option<Timestamp>)>> {
    let mut reservations: BTreeMap<&ContactId, Vec<(Timestamp, Option<Timestamp>)>> = BTreeMap::new();
    for seen in history.agent_facts() {
        let at = seen.meta.occurred_at;
        match seen.fact {
            AgentFact::AgentReserved { contact_id, .. } => {
                reservations.entry(contact_id).or_default().push((at, None));
            }
            AgentFact::ReservationReleased { contact_id, .. } => {
                let last = reservations.get_mut(contact_id).and_then(|all| all.last_mut());
                if let Some((_, until @ None)) = last {
                    *until = Some(at);
                }
            }
            _ => {}
        }
    }
    reservations
}
