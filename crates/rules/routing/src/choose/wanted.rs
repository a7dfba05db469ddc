//! Contacts with a preferred agent: the agent their caller talked to last, or their owner.
//!
//! For a time, no other agent gets such a contact, as long as waiting for its agent makes sense. After that,
//! any agent who can serve the contact may get it. The contact's place in the queue never changes.
//!
//! A contact that is pushed to an agent, or pulled by one, is that agent's *next*. It comes before all other
//! contacts that wait for the agent. It waits also while the agent is not ready, because a person decided
//! this on purpose. A contact whose caller was promised an agent is that agent's next too, and waits also
//! while the agent is signed out.

use std::collections::BTreeSet;

use super::certified::ignores_hold;
use super::pools::{Availability, served};
use crate::command::{OrderRefused, SupervisorCommand};
use crate::engine::{Cause, Router, Timer};
use crate::state::waiting::Waiting;
use trunkline_model::facts::{OpenedReason, RoutingFact};
use trunkline_model::vocabulary::{
    AgentId, CallerDigest, Channel, CompanyId, ContactId, Destination, Millis, Owner, QueueId, QueuePlan,
    WANTED_MS_MAX, WantedAgent, WantedBecause,
};

/// How long a contact waits for the agent who pulled it.
pub(crate) const PULLED_FOR: Millis = Millis(30_000);

/// How long routing tries to reserve a colleague who is to be consulted.
const CONSULTED_FOR: Millis = Millis(3_600_000);

fn calls_back(plan: &QueuePlan) -> bool {
    let exits = plan.exits.iter().map(|exit| &exit.to);
    let steps = plan.steps.iter().filter_map(|step| step.to.as_ref());
    exits.chain(steps).any(|to| matches!(to, Destination::Callback(_)))
}

impl Router {
    /// Determines which companies need their callers' last agents recorded: those with a queue that sets `last_agent` or offers
    /// callbacks.
    pub(crate) fn learn_whom_to_remember(&mut self) {
        let asks = |plan: &QueuePlan| plan.last_agent.is_some() || calls_back(plan);
        let asks = self.directory.queues(self.now).filter(|queue| asks(&queue.plan));
        self.remembered = asks.map(|queue| queue.company_id.clone()).collect();
    }

    /// The caller's digest, if the company records last agents or the queue is to call this caller back. Otherwise the log holds
    /// nothing about the caller.
    pub(crate) fn remembers(
        &self,
        company_id: &CompanyId,
        queue_id: &QueueId,
        caller: Option<CallerDigest>,
    ) -> Option<CallerDigest> {
        let promised = |caller| self.book.promises().of(queue_id, caller).is_some();
        caller.filter(|caller| self.remembered.contains(company_id) || promised(*caller))
    }

    /// The contact's owner as its wanted agent; `None` once the ownership has expired.
    pub(crate) fn owner(&self, owner: Option<&Owner>, because: WantedBecause) -> Option<WantedAgent> {
        let Owner { agent_id, until } = owner.filter(|owner| owner.until > self.now)?.clone();
        Some(WantedAgent { agent_id, because, until, wait_if_busy: true })
    }

    /// The colleague to consult, as the wanted agent. Media ends the consultation long before this expires.
    pub(crate) fn colleague(&self, agent_id: &AgentId) -> WantedAgent {
        self.wanted(agent_id, WantedBecause::Consulted, CONSULTED_FOR, true)
    }

    /// The agent that the caller last talked to, as the wanted agent. A contact from another queue has already waited, so it
    /// gets none.
    pub(crate) fn last_agent(
        &self,
        plan: &QueuePlan,
        caller: Option<CallerDigest>,
        visit: u32,
    ) -> Option<WantedAgent> {
        let policy = plan.last_agent.filter(|_| visit == 1)?;
        let agent_id = self.book.talks().last(caller?, policy.within_ms, self.now)?.clone();
        let (because, until) = (WantedBecause::LastAgent, self.now + policy.for_ms);
        Some(WantedAgent { agent_id, because, until, wait_if_busy: policy.wait_if_busy })
    }

    /// Opens contacts to all agents when their wanted agent cannot take them. Looks only at contacts that may have changed, or whose
    /// agent may have.
    pub(crate) fn open_in_vain(&mut self) {
        if self.book.wants().is_empty() {
            return;
        }
        let looked_at: BTreeSet<ContactId> = self.touched.wanting(self.book.wants());
        for contact_id in looked_at {
            let Some(waiting) = self.book.waiting(&contact_id) else { continue };
            let Some(wanted) = &waiting.wanted else { continue };
            // While a phone rings for the contact or is about to, its agent may still answer.
            if !waiting.offers.is_empty() || self.pending.about_contact(&contact_id) {
                continue;
            }
            let timer = Timer::Wanted(contact_id.clone());
            let Some(reason) = self.in_vain(waiting, wanted) else {
                if self.timers.get(&timer) != Some(wanted.until) {
                    self.timers.set(timer, wanted.until);
                }
                continue;
            };
            self.timers.cancel(&timer);
            let fact = RoutingFact::ContactOpened {
                queue_id: waiting.queue_id.clone(),
                visit: waiting.visit,
                agent_id: wanted.agent_id.clone(),
                contact_id,
                reason,
            };
            let queued_by = waiting.queued_by.clone();
            self.record(fact, Cause::of(&queued_by));
        }
    }

    /// Why a contact's wanted agent cannot take it; `None` while the agent can.
    fn in_vain(&self, waiting: &Waiting, wanted: &WantedAgent) -> Option<OpenedReason> {
        if wanted.until <= self.now {
            return Some(OpenedReason::TimeOver);
        }
        let stays = matches!(wanted.because, WantedBecause::Promised | WantedBecause::Consulted);
        if waiting.missed.contains_key(&wanted.agent_id) && !stays {
            return Some(OpenedReason::Missed);
        }
        self.not_to_be_had(waiting, wanted)
    }

    /// Why a contact cannot wait for an agent now; `None` when it can.
    fn not_to_be_had(&self, waiting: &Waiting, wanted: &WantedAgent) -> Option<OpenedReason> {
        let WantedAgent { agent_id, wait_if_busy, .. } = wanted;
        let defined = self.directory.agent(agent_id, self.now);
        let stays = matches!(wanted.because, WantedBecause::Promised | WantedBecause::Consulted);
        // A consultation is for that colleague alone: it stays unanswered until media ends it.
        let certified = self.directory.certified(agent_id, &waiting.company_id, self.now);
        if !certified && defined.is_some() && wanted.because != WantedBecause::Consulted {
            return Some(OpenedReason::NotCertified);
        }
        // A thread shows all that its customer has written, and its agent may have left the company since it was named.
        let owns_thread = waiting.want.channel != Channel::Voice
            && matches!(wanted.because, WantedBecause::Promised | WantedBecause::CaseOwner);
        if owns_thread
            && defined.is_some()
            && !self.directory.works_for(agent_id, &waiting.company_id, self.now)
        {
            return Some(OpenedReason::LacksSkill);
        }
        if stays && defined.is_some() {
            return None;
        }
        let Some(view) = self.agents.get(agent_id).filter(|view| view.signed_in && defined.is_some()) else {
            return Some(OpenedReason::SignedOut);
        };
        let able = defined.is_some_and(|it| waiting.want.fulfilled_by(&it.skills, &it.channels));
        if !able && !wanted.whatever_it_needs() {
            return Some(OpenedReason::LacksSkill);
        }
        let channels = defined.and_then(|agent| served(&agent.channels));
        match self.standing(agent_id, view, channels.as_ref())?.near(waiting.want.channel) {
            // A hold usually lasts seconds, so the contact waits as for a busy agent.
            Availability::Available if !wait_if_busy && self.held(agent_id, waiting) => {
                Some(OpenedReason::UnreadNews)
            }
            Availability::Available => None,
            Availability::NotReady
                if matches!(wanted.because, WantedBecause::Transferred | WantedBecause::CaseOwner) =>
            {
                Some(OpenedReason::NotReady)
            }
            Availability::Busy | Availability::NotReady if wanted.comes_next() => None,
            Availability::Busy if !view.ready => Some(OpenedReason::NotReady),
            Availability::Busy => (!wait_if_busy).then_some(OpenedReason::Busy),
            Availability::NotReady => Some(OpenedReason::NotReady),
            Availability::NoDevice => Some(OpenedReason::NoDevice),
        }
    }

    /// Whether a contact is held back from an agent with unread news.
    pub(crate) fn held(&self, agent_id: &AgentId, waiting: &Waiting) -> bool {
        self.directory.held_for_news(agent_id, &waiting.company_id, self.now) && !ignores_hold(waiting)
    }

    pub(crate) fn wanted(
        &self,
        agent_id: &AgentId,
        because: WantedBecause,
        for_ms: Millis,
        wait_if_busy: bool,
    ) -> WantedAgent {
        WantedAgent { agent_id: agent_id.clone(), because, until: self.now + for_ms, wait_if_busy }
    }

    /// Whether an agent may pull a contact. The queue must allow it, and the agent may pull one contact at a
    /// time.
    pub(crate) fn may_pull(&self, contact_id: &ContactId, agent_id: &AgentId) -> Result<(), OrderRefused> {
        if let Some(waiting) = self.book.waiting(contact_id).filter(|waiting| !waiting.plan.pullable) {
            return Err(OrderRefused::NotPullable(waiting.queue_id.clone()));
        }
        let pulled = |other: &ContactId| {
            let wanted = self.book.waiting(other).and_then(|waiting| waiting.wanted.as_ref());
            other != contact_id && wanted.is_some_and(|wanted| wanted.because == WantedBecause::Pulled)
        };
        if self.book.wants().of(agent_id).any(pulled) {
            return Err(OrderRefused::TakesAnother(agent_id.clone()));
        }
        Ok(())
    }

    /// Executes a supervisor command that makes a contact wait for one agent.
    pub(crate) fn want(
        &self,
        contact_id: &ContactId,
        wanted: WantedAgent,
        order: &SupervisorCommand,
    ) -> Result<Vec<RoutingFact>, OrderRefused> {
        let waiting = self.book.waiting(contact_id).filter(|waiting| waiting.leaves_for().is_none());
        let waiting = waiting.ok_or_else(|| OrderRefused::NotWaiting(contact_id.clone()))?;
        let span = wanted.until.since(self.now);
        if !(Millis(1_000)..=WANTED_MS_MAX).contains(&span) {
            return Err(OrderRefused::BadSpan(span));
        }
        let held = self.directory.held_for_news(&wanted.agent_id, &waiting.company_id, self.now);
        if let Some(reason) =
            self.not_to_be_had(waiting, &wanted).or(held.then_some(OpenedReason::UnreadNews))
        {
            return Err(OrderRefused::InVain { agent_id: wanted.agent_id, reason });
        }
        let agent = self.directory.agent(&wanted.agent_id, self.now);
        let skilled = agent.is_some_and(|it| waiting.want.fulfilled_by(&it.skills, &it.channels));
        Ok(vec![RoutingFact::AgentWanted {
            contact_id: contact_id.clone(),
            queue_id: waiting.queue_id.clone(),
            visit: waiting.visit,
            unskilled: !skilled,
            wanted,
            author: order.author.clone(),
            reason: order.reason.clone(),
        }])
    }
}
