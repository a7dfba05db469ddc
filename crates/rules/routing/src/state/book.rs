//! The waiting contacts and the live offers, folded from routing's own log and from nothing else.

use std::collections::{BTreeMap, BTreeSet};

use super::last_agents::{LastAgents, PreferredAgentIndex};
use super::left::Left;
use super::lines::QueueLines;
use super::promises::Promises;
use crate::state::expected::Pace;
use crate::state::switches::{Switch, Switches};
use crate::state::waiting::{Rank, Waiting, rank_of};
use crate::state::want::Want;
use trunkline_model::facts::{DequeueReason, OfferEnd, OfferFailure, Recorded, RoutingFact, WayOut};
use trunkline_model::kernel::{Index, Projection, StateHasher};
use trunkline_model::vocabulary::{
    AgentId, Channel, CompanyId, ContactId, EventId, Millis, NodeId, OfferId, QueueId, Timestamp,
    WantedAgent, WantedBecause,
};

/// The state folded from routing's own log.
#[derive(Debug, Clone, Default)]
pub struct RoutingState {
    waiting: Index<ContactId, Box<Waiting>>,
    /// The same contacts by queue, in the order of service.
    queues: BTreeMap<QueueId, BTreeSet<Rank>>,
    lines: QueueLines,
    /// How many contacts of each company wait; companies without any are absent. Computed on first use and maintained from then
    /// on.
    companies: Option<BTreeMap<CompanyId, u32>>,
    /// Contacts that their queue does not serve and whose visit is not over.
    turned_away: BTreeMap<ContactId, TurnedAway>,
    offers: BTreeMap<OfferId, Offer>,
    turns: Index<AgentId, Turns>,
    offer_count: u64,
    /// How fast each queue moves.
    paces: BTreeMap<QueueId, Pace>,
    switches: Switches,
    talks: LastAgents,
    wants: PreferredAgentIndex,
    /// Contacts that left a queue and may come back.
    left: Left,
    promises: Promises,
    /// The last sequence of each stream that does not belong to a contact.
    owners: BTreeMap<String, u64>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Turns {
    /// The agent's live offers, in the order they were made.
    live: Vec<OfferId>,
    /// The number of the agent's last offer, counted over all agents; 0 when it had none.
    pub offered_last: u64,
    /// When the agent last answered an inbound contact (not a callback).
    pub answered_inbound_at: Option<Timestamp>,
}

/// A contact that found the queue full or unserved. The router resends the command to its media node until the contacts log
/// shows that the visit has ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TurnedAway {
    pub queue_id: QueueId,
    pub visit: u32,
    pub node_id: NodeId,
    pub way_out: WayOut,
    sequence: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Offer {
    pub agent_id: AgentId,
    pub contact_id: ContactId,
    pub visit: u32,
    pub token: u64,
    pub node_id: NodeId,
    /// When the phone stops ringing.
    pub expires_at: Timestamp,
    /// Whether other phones may ring beside this one.
    pub ring_many: bool,
    pub channel: Channel,
    pub made_by: EventId,
}

impl RoutingState {
    /// A waiting contact. A contact that is being offered still waits.
    pub fn waiting(&self, contact_id: &ContactId) -> Option<&Waiting> {
        self.waiting.get(contact_id).map(AsRef::as_ref)
    }

    /// All waiting contacts in the order of service, offered ones included. Sorts them on each call.
    pub fn in_order(&self) -> impl Iterator<Item = (&ContactId, &Waiting)> {
        let mut ranked: Vec<&Rank> = self.queues.values().flatten().collect();
        ranked.sort_unstable();
        ranked.into_iter().filter_map(|(_, _, contact_id)| Some((contact_id, self.waiting(contact_id)?)))
    }

    /// How many contacts wait, offered ones included.
    pub fn waiting_count(&self) -> usize {
        self.waiting.len()
    }

    /// How many contacts wait in a queue, offered ones included.
    pub fn waiting_in(&self, queue_id: &QueueId) -> u32 {
        let there = self.queues.get(queue_id).map_or(0, BTreeSet::len);
        u32::try_from(there).unwrap_or(u32::MAX)
    }

    /// How many contacts of each company wait in all its queues, offered ones included. Companies without any
    /// are missing.
    ///
    /// The first call counts the contacts; from then on the counts are kept up to date. Where no company and
    /// no cell comes near its limit, nothing is counted.
    pub(crate) fn waiting_by_company(&mut self) -> &BTreeMap<CompanyId, u32> {
        self.companies.get_or_insert_with(|| {
            let mut counts = BTreeMap::new();
            for (_, waiting) in self.waiting.in_order() {
                *counts.entry(waiting.company_id.clone()).or_default() += 1;
            }
            counts
        })
    }

    /// A contact that its queue does not serve and whose visit is not over.
    pub fn turned_away(&self, contact_id: &ContactId) -> Option<&TurnedAway> {
        self.turned_away.get(contact_id)
    }

    /// Whether a contact's caller was promised to keep its place in a queue.
    pub(crate) fn keeps_place(&self, contact_id: &ContactId) -> bool {
        self.left.promised(contact_id)
    }

    /// All contacts that their queue does not serve and whose visit is not over, by id.
    pub fn all_turned_away(&self) -> impl Iterator<Item = (&ContactId, &TurnedAway)> {
        self.turned_away.iter()
    }

    pub fn offer(&self, offer_id: &OfferId) -> Option<&Offer> {
        self.offers.get(offer_id)
    }

    pub fn offers(&self) -> impl Iterator<Item = (&OfferId, &Offer)> {
        self.offers.iter()
    }

    /// An agent's live offers, in the order they were made. Only an agent who serves several contacts at once
    /// has more than one.
    pub fn offers_to(&self, agent_id: &AgentId) -> &[OfferId] {
        self.turns.get(agent_id).map_or(&[], |turns| &turns.live)
    }

    /// How fast a queue moves; `None` when no contact has ever left it.
    pub fn pace(&self, queue_id: &QueueId) -> Option<&Pace> {
        self.paces.get(queue_id)
    }

    /// The contacts that wait in a queue, in the order of service, offered ones included.
    pub fn in_queue(&self, queue_id: &QueueId) -> impl Iterator<Item = (&ContactId, &Waiting)> {
        let there = self.queues.get(queue_id).into_iter().flatten();
        there.filter_map(|(_, _, contact_id)| Some((contact_id, self.waiting(contact_id)?)))
    }

    /// The counts that are kept for each queue.
    pub(crate) fn lines(&self) -> &QueueLines {
        &self.lines
    }

    /// The decision that paused or drained a queue; `None` while the queue is open.
    pub fn switch(&self, queue_id: &QueueId) -> Option<&Switch> {
        self.switches.get(queue_id)
    }

    pub(crate) fn talks(&self) -> &LastAgents {
        &self.talks
    }

    /// The callers who were promised a callback.
    pub(crate) fn promises(&self) -> &Promises {
        &self.promises
    }

    pub(crate) fn wants(&self) -> &PreferredAgentIndex {
        &self.wants
    }

    pub(crate) fn turns(&self, agent_id: &AgentId) -> Option<&Turns> {
        self.turns.get(agent_id)
    }

    /// The place that a contact of this rank would take in a queue, from 1.
    pub(crate) fn place(&self, queue_id: &QueueId, rank: &Rank) -> u32 {
        let Some(there) = self.queues.get(queue_id) else { return 1 };
        // Counts from both ends at once, so that a contact near either end is found quickly.
        let (mut ahead, mut behind) = (there.range(..rank), there.range(rank..));
        let mut counted = 0;
        let place = loop {
            if ahead.next().is_none() {
                break counted + 1;
            }
            if behind.next().is_none() {
                break there.len() - counted + 1;
            }
            counted += 1;
        };
        u32::try_from(place).unwrap_or(u32::MAX)
    }

    pub(crate) fn next_sequence(&self, fact: &RoutingFact) -> u64 {
        use trunkline_model::facts::LogFact;
        let last = match fact.contact() {
            None => self.owners.get(&fact.stream()).copied(),
            Some(contact_id) => {
                let waiting = self.waiting.get(contact_id).map(|waiting| waiting.sequence);
                let turned_away = self.turned_away.get(contact_id).map(|it| it.sequence);
                waiting.or(turned_away).or_else(|| self.left.last.get(contact_id).copied())
            }
        };
        last.unwrap_or(0) + 1
    }

    pub(crate) fn hash_into(&self, hasher: &mut StateHasher) {
        hasher
            .saved(&self.talks)
            .saved(&self.waiting)
            .saved(&self.turned_away)
            .saved(&self.offers)
            .saved(&self.turns)
            .saved(&self.paces)
            .saved(&self.switches)
            .saved(&self.left.last)
            .saved(&self.promises)
            .saved(&self.owners);
    }

    fn close(&mut self, offer_id: &OfferId, end: OfferEnd, at: Timestamp) {
        let Some(offer) = self.offers.remove(offer_id) else { return };
        self.offered_no_more(&offer.agent_id, offer_id);
        if let Some(waiting) = self.waiting.get_mut(&offer.contact_id) {
            if !waiting.offers.is_empty() {
                waiting.offers.retain(|live| live != offer_id);
                if waiting.offers.is_empty() {
                    self.lines.offered(&waiting.queue_id, false);
                }
            }
            if missed(end) {
                waiting.missed.insert(offer.agent_id, (offer_id.clone(), at));
            }
        }
    }

    fn leave(&mut self, contact_id: &ContactId, reason: DequeueReason, sequence: u64, at: Timestamp) {
        self.turned_away.remove(contact_id);
        self.keep_promises(contact_id, reason);
        let written = self.waiting.get(contact_id).is_some_and(|it| it.plan.channel != Channel::Voice);
        self.depart(contact_id, reason == DequeueReason::Answered, at);
        // A digital contact may be given back after days.
        let comes_back = written && reason == DequeueReason::Answered;
        self.left.remember(
            contact_id,
            if comes_back { DequeueReason::Promised } else { reason },
            sequence,
            at,
        );
    }

    /// Updates the caller's pending callbacks when a contact leaves its queue.
    fn keep_promises(&mut self, contact_id: &ContactId, reason: DequeueReason) {
        let there = self.waiting.get(contact_id);
        let caller = there.and_then(|waiting| Some((waiting.queue_id.clone(), waiting.caller_digest?)));
        match (reason, caller) {
            (DequeueReason::Promised, Some((queue_id, caller))) => {
                let waits = |earlier: &ContactId| self.waiting.contains_key(earlier);
                self.promises.promise(&queue_id, caller, contact_id, waits);
            }
            (DequeueReason::Answered, Some((queue_id, caller))) => {
                self.promises.served(&queue_id, caller, contact_id);
            }
            (DequeueReason::Abandoned | DequeueReason::Ended, _) => self.promises.forget(contact_id),
            _ => {}
        }
    }

    /// Takes a contact out of the queue it waits in, if any.
    fn depart(&mut self, contact_id: &ContactId, answered: bool, at: Timestamp) {
        self.want(contact_id, None);
        if let Some(waiting) = self.waiting.remove(contact_id) {
            self.unrank(&waiting.rank(contact_id), &waiting.queue_id);
            if !waiting.offers.is_empty() {
                self.lines.offered(&waiting.queue_id, false);
            }
            self.lines.left(&waiting.queue_id, waiting.enqueued_at);
            if let Some(companies) = &mut self.companies
                && let Some(count) = companies.get_mut(&waiting.company_id)
            {
                *count -= 1;
                if *count == 0 {
                    companies.remove(&waiting.company_id);
                }
            }
            let others = self.queues.get(&waiting.queue_id).map_or(0, BTreeSet::len);
            let pace = self.paces.entry(waiting.queue_id.clone()).or_default();
            pace.departed(at, at.since(waiting.queued_at), answered, others);
            // An offer ends before its contact leaves. Should a log say otherwise, no offer is left without a
            // contact.
            for offer_id in &waiting.offers {
                if let Some(offer) = self.offers.remove(offer_id) {
                    self.offered_no_more(&offer.agent_id, offer_id);
                }
            }
        }
    }

    fn offered_no_more(&mut self, agent_id: &AgentId, offer_id: &OfferId) {
        if let Some(turns) = self.turns.get_mut(agent_id) {
            turns.live.retain(|it| it != offer_id);
        }
    }

    /// Sets the one agent that a contact wants. Earlier misses between the two no longer count.
    fn want(&mut self, contact_id: &ContactId, wanted: Option<&WantedAgent>) {
        let Some(waiting) = self.waiting.get_mut(contact_id) else { return };
        if let Some(before) = std::mem::replace(&mut waiting.wanted, wanted.cloned()) {
            self.wants.remove(&before.agent_id, contact_id);
        }
        if let Some(WantedAgent { agent_id, .. }) = wanted {
            waiting.missed.remove(agent_id);
            self.wants.insert(agent_id, contact_id);
        }
    }

    fn unrank(&mut self, rank: &Rank, queue_id: &QueueId) {
        if let Some(there) = self.queues.get_mut(queue_id) {
            there.remove(rank);
            if there.is_empty() {
                self.queues.remove(queue_id);
            }
        }
    }

    /// Applies `change` to a waiting contact, and moves it to its new rank.
    fn rerank(&mut self, contact_id: &ContactId, change: impl FnOnce(&mut Waiting)) {
        let Some(waiting) = self.waiting.get_mut(contact_id) else { return };
        let (before, queue_id) = (waiting.rank(contact_id), waiting.queue_id.clone());
        change(waiting);
        let after = waiting.rank(contact_id);
        if after != before {
            self.unrank(&before, &queue_id);
            self.queues.entry(queue_id).or_default().insert(after);
        }
    }
}

/// Whether an offer that ended like this keeps its agent from the contact for a while.
fn missed(end: OfferEnd) -> bool {
    match end {
        OfferEnd::Declined | OfferEnd::Unanswered | OfferEnd::Lapsed => true,
        OfferEnd::Withdrawn => false,
        OfferEnd::Failed(failure) => match failure {
            OfferFailure::DeviceUnreachable | OfferFailure::MediaFailed => true,
            // With a refused reservation the agent has answered, or was never rung.
            OfferFailure::ContactGone | OfferFailure::NodeLost | OfferFailure::ReservationRefused => false,
        },
    }
}

impl Projection for RoutingState {
    type Event = Recorded<RoutingFact>;

    fn fold(&mut self, event: &Recorded<RoutingFact>) {
        let (at, sequence) = (event.meta.occurred_at, event.meta.sequence);
        match &event.fact {
            RoutingFact::ContactQueued {
                contact_id,
                company_id,
                queue_id,
                visit,
                priority,
                enqueued_at,
                required_skills,
                node_id,
                plan,
                place,
                caller_digest,
                wanted,
            } => {
                self.left.forget(contact_id);
                let promised = self.left.promised(contact_id);
                let arranged = wanted.as_ref().is_some_and(|it| it.because == WantedBecause::Promised);
                let rank = rank_of(plan, *priority, *enqueued_at, contact_id);
                let there = self.queues.entry(queue_id.clone()).or_default();
                let behind = (there.len() + 1).saturating_sub(usize::try_from(*place).unwrap_or(usize::MAX));
                let behind = u32::try_from(behind).unwrap_or(u32::MAX);
                self.paces.entry(queue_id.clone()).or_default().came_before(behind);
                there.insert(rank);
                self.lines.came(queue_id, *enqueued_at);
                let waiting = Waiting {
                    company_id: company_id.clone(),
                    queue_id: queue_id.clone(),
                    visit: *visit,
                    priority: *priority,
                    enqueued_at: *enqueued_at,
                    want: Want::of(required_skills.clone(), plan),
                    plan: plan.clone(),
                    came_with: (required_skills.clone(), *priority),
                    queued_at: at,
                    plan_from: if promised { *enqueued_at } else { at },
                    called_back: plan.channel == Channel::Voice && (promised || arranged),
                    step: 0,
                    step_at_ms: Millis::ZERO,
                    node_id: node_id.clone(),
                    round: 0,
                    offers: Vec::new(),
                    rings_since: at,
                    missed: BTreeMap::new(),
                    caller_digest: *caller_digest,
                    wanted: None,
                    queued_by: event.meta.event_id.clone(),
                    sequence,
                };
                if let Some(companies) = &mut self.companies {
                    *companies.entry(company_id.clone()).or_default() += 1;
                }
                self.waiting.insert(contact_id.clone(), Box::new(waiting));
                self.want(contact_id, wanted.as_ref());
            }
            RoutingFact::AgentWanted { contact_id, wanted, .. } => self.want(contact_id, Some(wanted)),
            RoutingFact::ContactOpened { contact_id, .. } => self.want(contact_id, None),
            RoutingFact::OfferMade {
                contact_id,
                offer_id,
                agent_id,
                visit,
                token,
                node_id,
                expires_at,
                round,
                ring_many,
                ..
            } => {
                if let Some(waiting) = self.waiting.get_mut(contact_id) {
                    if waiting.offers.is_empty() {
                        waiting.rings_since = at;
                        self.lines.offered(&waiting.queue_id, true);
                    }
                    waiting.offers.push(offer_id.clone());
                    waiting.round = *round;
                    let offer = Offer {
                        agent_id: agent_id.clone(),
                        contact_id: contact_id.clone(),
                        visit: *visit,
                        token: *token,
                        node_id: node_id.clone(),
                        expires_at: *expires_at,
                        ring_many: *ring_many,
                        channel: waiting.plan.channel,
                        made_by: event.meta.event_id.clone(),
                    };
                    self.offers.insert(offer_id.clone(), offer);
                    self.turns.of(agent_id).live.push(offer_id.clone());
                }
                self.offer_count += 1;
                self.turns.of(agent_id).offered_last = self.offer_count;
            }
            RoutingFact::ContactReplanned {
                contact_id, priority, required_skills, plan, waited_ms, ..
            } => {
                self.rerank(contact_id, |waiting| {
                    let state = plan.at(required_skills, *priority, *waited_ms);
                    waiting.came_with = (required_skills.clone(), *priority);
                    waiting.want = Want::of(state.required_skills, plan);
                    waiting.plan = plan.clone();
                    waiting.priority = state.priority;
                    (waiting.step, waiting.step_at_ms) = (state.step, *waited_ms);
                });
            }
            RoutingFact::StepBegan { contact_id, step, priority, required_skills, waited_ms, .. } => {
                self.rerank(contact_id, |waiting| {
                    waiting.priority = *priority;
                    waiting.want.required.clone_from(required_skills);
                    (waiting.step, waiting.step_at_ms) = (*step, *waited_ms);
                });
            }
            // An answer ends an offer without a miss, as a withdrawal does.
            RoutingFact::OfferAccepted { contact_id, offer_id, agent_id } => {
                let waiting = self.waiting.get(contact_id);
                if waiting.is_some_and(|waiting| !waiting.called_back) {
                    self.turns.of(agent_id).answered_inbound_at = Some(at);
                }
                let caller = waiting.and_then(|waiting| waiting.caller_digest);
                caller.inspect(|caller| self.talks.talked(*caller, agent_id, at));
                self.close(offer_id, OfferEnd::Withdrawn, at);
            }
            RoutingFact::OfferEnded { offer_id, end, .. } => self.close(offer_id, *end, at),
            RoutingFact::ContactDequeued { contact_id, reason, .. } => {
                self.leave(contact_id, *reason, sequence, at);
            }
            RoutingFact::ContactTurnedAway { contact_id, queue_id, visit, node_id, way_out, .. } => {
                self.depart(contact_id, false, at);
                self.left.forget(contact_id);
                let (queue_id, visit, node_id) = (queue_id.clone(), *visit, node_id.clone());
                let turned_away = TurnedAway { queue_id, visit, node_id, way_out: way_out.clone(), sequence };
                self.turned_away.insert(contact_id.clone(), turned_away);
            }
            RoutingFact::QueueSwitched { queue_id, mode, author, reason, .. } => {
                let (author, reason) = (author.clone(), reason.clone());
                self.switches.set(queue_id, Switch { mode: *mode, author, reason, since: at });
                self.owners.insert(queue_id.to_string(), sequence);
            }
            RoutingFact::CallbackArranged { queue_id, callback_id, caller_digest } => {
                if let Some(caller) = caller_digest {
                    let waits = |earlier: &ContactId| self.waiting.contains_key(earlier);
                    self.promises.promise(queue_id, *caller, callback_id, waits);
                }
                self.owners.insert(queue_id.to_string(), sequence);
            }
            RoutingFact::ReservationRefused { .. } => {}
            RoutingFact::PartitionTaken { owner, .. } => {
                self.owners.insert(owner.to_string(), sequence);
            }
        }
        use trunkline_model::facts::LogFact;
        if let Some(waiting) = event.fact.contact().and_then(|contact_id| self.waiting.get_mut(contact_id)) {
            waiting.sequence = sequence;
        }
    }
}

trunkline_model::saved_records! {
    RoutingState {
        waiting, queues, lines, companies, turned_away, offers, turns, offer_count, paces, switches, talks, wants, left, promises,
        owners
    }
    Turns { live, offered_last, answered_inbound_at }
    TurnedAway { queue_id, visit, node_id, way_out, sequence }
    Offer { agent_id, contact_id, visit, token, node_id, expires_at, ring_many, channel, made_by }
}
