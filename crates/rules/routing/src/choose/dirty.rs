//! The dirty set that an input leaves for the next turn: contacts that now seek an agent, and agents who are now available. The
//! router updates the pools from it before each turn.

use std::collections::BTreeSet;

use super::certified::{Gates, Need};
use super::matching::{MatchCandidates, Misses};
use super::pools::Pools;
use super::rings::Rings;
use super::shares::Shares;
use crate::choose::watches::leads_out;
use crate::engine::{Router, Timer};
use crate::state::agents::AgentView;
use crate::state::book::RoutingState;
use crate::state::last_agents::PreferredAgentIndex;
use crate::state::waiting::{Rank, Waiting};
use crate::state::want::Want;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{QueueMode, RoutingFact};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, Millis, Timestamp};

/// How long the router keeps a contact from an agent who missed it, when the contact's queue was never defined.
const REOFFER_AFTER_DEFAULT: Millis = Millis(30_000);

/// The dirty set: everything that the next turn must re-examine.
#[derive(Debug, Default)]
pub(crate) struct DirtySet {
    /// The directory changed, or the router has just caught up.
    pub directory: bool,
    /// Look at every contact and agent: the last turn reached its limit of pairs.
    pub all: bool,
    contacts: Vec<ContactId>,
    agents: Vec<AgentId>,
}

impl DirtySet {
    /// Contacts whose wanted agent may have become unavailable: those that changed, and those that want an agent who changed.
    pub(crate) fn wanting(&self, wants: &PreferredAgentIndex) -> BTreeSet<ContactId> {
        if self.directory {
            return wants.all().cloned().collect();
        }
        let of_agents = self.agents.iter().flat_map(|agent_id| wants.of(agent_id));
        self.contacts.iter().chain(of_agents).cloned().collect()
    }
}

/// Looks up recent misses of contacts by agents.
pub(crate) struct Missed<'a> {
    pub book: &'a RoutingState,
    pub directory: &'a Directory,
    pub now: Timestamp,
}

impl Missed<'_> {
    /// The agents who missed a contact, each with the time from which the contact may be offered to them
    /// again.
    fn of<'a>(&'a self, waiting: &'a Waiting) -> impl Iterator<Item = (&'a AgentId, Timestamp)> {
        let queue = self.directory.last_queue(&waiting.queue_id, self.now);
        let reoffer_after = queue.map_or(REOFFER_AFTER_DEFAULT, |queue| queue.reoffer_after_ms);
        waiting.missed.iter().map(move |(agent_id, (_, at))| (agent_id, *at + reoffer_after))
    }

    /// Until when the router keeps a contact from an agent who missed it; `None` when the agent may be
    /// offered it now.
    pub(crate) fn until(&self, waiting: &Waiting, agent_id: &AgentId) -> Option<Timestamp> {
        self.of(waiting)
            .find(|(other, until)| *other == agent_id && *until > self.now)
            .map(|(_, until)| until)
    }
}

impl Misses for Missed<'_> {
    fn missed(&self, rank: &Rank, agent_id: &AgentId) -> bool {
        self.book.waiting(&rank.2).is_some_and(|waiting| self.until(waiting, agent_id).is_some())
    }

    fn borrower(&self, rank: &Rank) -> Option<&CompanyId> {
        self.book.waiting(&rank.2)?.borrower()
    }
}

impl Router {
    /// Marks a waiting contact for the next turn.
    pub(crate) fn touch_contact(&mut self, contact_id: &ContactId) {
        // Several facts in a row are often about one contact; marking it once is enough.
        if self.decides() && self.touched.contacts.last() != Some(contact_id) {
            self.touched.contacts.push(contact_id.clone());
        }
    }

    /// Marks an agent for the next turn.
    pub(crate) fn touch_agent(&mut self, agent_id: &AgentId) {
        if self.decides() && self.touched.agents.last() != Some(agent_id) {
            self.touched.agents.push(agent_id.clone());
        }
    }

    /// Marks every waiting contact for the next turn.
    pub(crate) fn touch_contacts(&mut self) {
        if self.decides() {
            self.touched.contacts.extend(self.book.in_order().map(|(contact_id, _)| contact_id.clone()));
        }
    }

    /// Marks the contact and the agent that a fact of routing's own log is about. When a queue is paused,
    /// drained or opened, marks every contact that waits there.
    pub(crate) fn touch_those_of(&mut self, fact: &RoutingFact) {
        use trunkline_model::facts::LogFact;
        if let Some(contact_id) = fact.contact() {
            self.touch_contact(contact_id);
        }
        match fact {
            RoutingFact::OfferMade { agent_id, .. }
            | RoutingFact::OfferAccepted { agent_id, .. }
            | RoutingFact::OfferEnded { agent_id, .. }
            | RoutingFact::ReservationRefused { agent_id, .. } => self.touch_agent(agent_id),
            RoutingFact::QueueSwitched { queue_id, .. } => {
                let there = self.book.in_queue(queue_id).map(|(contact_id, _)| contact_id.clone());
                self.touched.contacts.extend(there);
            }
            // Any other fact changes its contact alone.
            _ => {}
        }
    }

    /// Brings the pools up to date. Returns the contacts, agents and companies that may find a match now.
    pub(crate) fn freshen(&mut self) -> MatchCandidates {
        let mut fresh =
            MatchCandidates { all: std::mem::take(&mut self.touched.all), ..MatchCandidates::default() };
        let mut watches = Vec::new();
        if std::mem::take(&mut self.touched.directory) {
            // News holds can change every second, which must not postpone the exits of unserved contacts.
            if self.pools.change_count == self.directory.change_count() {
                let watch =
                    |(id, it): (&ContactId, &Waiting)| Some((id.clone(), self.pools.watched(it.into())?));
                watches.extend(self.book.in_order().filter(|(_, it)| leads_out(&it.plan)).filter_map(watch));
            }
            self.replan_retired();
            // An agent who was moved to another cell works here until the session ends.
            let stays = |agent_id| self.agents.get(agent_id).is_some_and(|it| it.signed_in || it.busy());
            let known =
                self.directory.agents(self.now).filter(|it| it.cell == self.cell || stays(&it.agent_id));
            self.pools =
                Pools::of(known.map(|it| (&it.agent_id, it.skills.as_slice(), it.channels.as_slice())));
            self.pools.change_count = self.directory.change_count();
            self.pools.shares = Shares::of(self.directory.companies(self.now));
            self.pools.gates = Gates::of(&self.directory, self.now, |agent_id| self.pools.number(agent_id));
            self.touched.agents = self.agents.all().map(|(agent_id, _)| agent_id.clone()).collect();
            self.touched.contacts = self.book.in_order().map(|(contact_id, _)| contact_id.clone()).collect();
            let (directory, cell, now) = (&self.directory, self.cell, self.now);
            for queue in directory.queues(now).filter(|it| directory.is_in_cell(&it.company_id, cell, now)) {
                let want = Want::of(queue.required_skills.clone(), &queue.plan);
                self.pools.prepare_for(&queue.queue_id, Need::of(&want, &queue.company_id));
            }
            // Contacts may still wait in queues that are no longer defined.
            for queue_id in self.book.lines().queue_ids() {
                let retired = directory.queue(queue_id, now).is_none();
                if let Some(queue) = directory.last_queue(queue_id, now).filter(|_| retired) {
                    let want = Want::of(queue.required_skills.clone(), &queue.plan);
                    self.pools.prepare_for(queue_id, Need::of(&want, &queue.company_id));
                }
            }
            self.pools.lenders = self.lenders();
            self.marked.all();
            self.learn_whom_to_remember();
            fresh.all = true;
        }
        for agent_id in std::mem::take(&mut self.touched.agents) {
            let Some(number) = self.pools.number(&agent_id) else { continue };
            let view = self.agents.get(&agent_id);
            let channels = self.pools.channels(number);
            let standing = view.and_then(|view| self.standing(&agent_id, view, channels));
            if self.pools.stands(number, standing) {
                fresh.agents.push(number);
                // No fact says that a phone's registration has run out, so a timer wakes the router then.
                let until = view.and_then(AgentView::reachable_until);
                let timer = Timer::Unreachable(agent_id);
                // A registration that has already run out needs no timer. Its agent may still be available for digital contacts.
                let until = until.filter(|until| *until > self.now);
                if let Some(until) = until.filter(|until| self.timers.get(&timer) != Some(*until)) {
                    self.timers.set(timer, until);
                }
            }
        }
        for (contact_id, watch) in watches {
            if let Some(waiting) = self.book.waiting(&contact_id) {
                self.pools.resume_watch(self.now, waiting.into(), watch);
            }
        }
        fresh.agents.sort_unstable();
        fresh.agents.dedup();
        fresh.groups = self.pools.shares.opened();
        self.touched.contacts.extend(self.pools.turned(self.now));
        for contact_id in std::mem::take(&mut self.touched.contacts) {
            self.pools.seeks_no_more(&contact_id);
            let mut waiting = self.book.waiting(&contact_id);
            if waiting.is_some_and(|it| it.leaves_for().is_some())
                && self.timers.get(&Timer::Leaves(contact_id.clone())).is_none()
            {
                self.tell_to_leave(&contact_id);
                waiting = self.book.waiting(&contact_id);
            }
            if waiting.is_some_and(|it| leads_out(&it.plan)) {
                if self.leaves_unserved(&contact_id) {
                    continue;
                }
                waiting = self.book.waiting(&contact_id);
            }
            let rings = waiting.map(|it| self.rings(&contact_id, it)).unwrap_or_default();
            let waiting = waiting.filter(|it| self.seeks(&contact_id, it, &rings));
            let missed = Missed { book: &self.book, directory: &self.directory, now: self.now };
            let again_at = waiting.and_then(|waiting| {
                missed.of(waiting).map(|(_, until)| until).filter(|until| *until > self.now).min()
            });
            if let Some(waiting) = waiting {
                let ask = (rings.count, waiting.turn(&contact_id));
                let group = self.pools.shares.group(&waiting.company_id);
                let wanted = waiting.wanted.as_ref().map(|it| &it.agent_id);
                match wanted.and_then(|it| self.pools.number(it)) {
                    // The contact belongs to this agent, who missed it. The router calls the same agent again
                    // after a while.
                    Some(agent) if missed.until(waiting, self.pools.agent_id(agent)).is_some() => {}
                    Some(agent) => self.pools.seeks_one(ask.clone(), group, agent, waiting),
                    // The agent is in another cell. The contact waits as for one who is signed out.
                    None if wanted.is_some_and(|it| self.directory.agent(it, self.now).is_some()) => {
                        self.pools.prepare(waiting)
                    }
                    None => {
                        self.pools.seeks(ask.clone(), group, waiting, rings.more, again_at.is_some());
                    }
                }
                fresh.contacts.push(ask);
            }
            let timer = Timer::LookAgain(contact_id);
            match again_at.into_iter().chain(rings.more_at).min() {
                Some(at) => self.timers.set(timer, at),
                None => drop(self.timers.cancel(&timer)),
            }
        }
        fresh.all |= self.pools.review_lenders(&self.book);
        fresh
    }

    /// Whether the router looks for an agent, or for one more, for a waiting contact now.
    pub(crate) fn seeks(&self, contact_id: &ContactId, waiting: &Waiting, rings: &Rings) -> bool {
        rings.more > 0
            && !self.switched(&waiting.queue_id, QueueMode::Paused)
            && self.in_reach(contact_id, waiting)
    }

    /// Whether a waiting contact is staying in its queue and its media node is reachable.
    pub(crate) fn in_reach(&self, contact_id: &ContactId, waiting: &Waiting) -> bool {
        waiting.leaves_for().is_none()
            && self.timers.get(&Timer::ContactKeptBack(contact_id.clone())).is_none()
            && self.nodes.address(&waiting.node_id).is_some()
    }
}
