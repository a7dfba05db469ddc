//! Makes offers, and is the only place that does. The router plans a turn, asks agent-state for all its
//! reservations together, and offers what agent-state grants.

use super::live::{CONTACT_KEPT_BACK, LAPSE_AFTER};
use super::pending::PendingReservation;
use crate::choose::certified::Barrier;
use crate::choose::dirty::Missed;
use crate::choose::pools::{AgentNo, Availability, Pools};
use crate::choose::selection::Key;
use crate::engine::{Cause, Router, Timer};
use crate::input::{Output, ReservationRequest};
use crate::state::agents::AgentView;
use crate::state::waiting::Waiting;
use trunkline_model::facts::{PassedOver, PassedOverReason, QueueMode, RoutingFact};
use trunkline_model::vocabulary::{
    AgentId, Claim, ContactId, Millis, OfferId, SelectionStrategy, WantedBecause,
};

/// How many agents an offer names at most as passed over.
pub const PASSED_OVER_MAX: usize = 5;

/// Back-off for an agent after a refusal; a new fact about the agent ends it early.
const AGENT_KEPT_BACK: Millis = Millis(1_000);
/// Back-off for an agent who has another contact.
const BUSY_AGENT_KEPT_BACK: Millis = Millis(5_000);
/// How long an offer rings when its queue was never defined.
const OFFER_TIMEOUT_DEFAULT: Millis = Millis(15_000);
/// The most reservation requests of one turn. The rest come after the next answer.
const WISHES_MAX: usize = 256;

/// Refusals that are about the contact and not the agent. Agent-state would refuse any other agent too.
const ABOUT_CONTACT: [&str; 8] = [
    "CONTACT_RESERVED",
    "RING_FULL",
    "DEADLINE_PASSED",
    "DEADLINE_TOO_FAR",
    "STALE_EPOCH",
    "TOO_MANY_WISHES",
    "UNKNOWN_QUEUE",
    "OUTBOX_FULL",
];

/// A contact and an agent that a turn has matched.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct MatchedPair {
    pub contact_id: ContactId,
    pub agent_id: AgentId,
    /// Why the other agents were skipped.
    pub passed_over: Vec<PassedOver>,
    /// The company's claim before the pair was made.
    pub claim: Claim,
}

impl Router {
    /// Plans turns until no available agent could serve a contact that waits without an offer.
    pub(crate) fn propose(&mut self) {
        while self.plan_turn() {}
    }

    /// Plans one turn. Returns whether another one is due, because a contact's wanted agent was just matched with another
    /// contact.
    fn plan_turn(&mut self) -> bool {
        self.open_in_vain();
        let fresh = self.freshen();
        #[cfg(test)]
        crate::tests::naive::check_unserved(self);
        if fresh.is_empty() {
            return false;
        }
        #[cfg(test)]
        let expected = crate::tests::naive::plan(self);
        let missed = Missed { book: &self.book, directory: &self.directory, now: self.now };
        let book = &self.book;
        let met = self.pools.turn(&fresh, &missed, WISHES_MAX, |pools, rank, agent| {
            let waiting = book.waiting(&rank.2);
            let precedence =
                waiting.and_then(|it| pools.shares.precedence(pools.shares.group(&it.company_id)));
            MatchedPair {
                contact_id: rank.2.clone(),
                agent_id: pools.agent_id(agent).clone(),
                passed_over: waiting
                    .map(|it| passed_over(pools, it, Some(agent), &missed))
                    .unwrap_or_default(),
                claim: precedence.map(|(claim, _)| claim).unwrap_or_default(),
            }
        });
        #[cfg(test)]
        assert_eq!(met, expected, "a turn is what looking at everybody comes to");
        // The turn may have taken a lender's last spare agent, so that the next one is news.
        self.pools.review_lenders(&self.book);
        self.touched.all = met.len() == WISHES_MAX;
        let asked: Vec<PendingReservation> = met.into_iter().filter_map(|met| self.asked(met)).collect();
        if asked.is_empty() {
            return false;
        }
        let wishes: Vec<ReservationRequest> = asked.iter().map(|asked| asked.wish.clone()).collect();
        let given = wishes.iter().map(|wish| &wish.agent_id);
        let wanted: Vec<AgentId> =
            given.filter(|agent_id| self.book.wants().of(agent_id).next().is_some()).cloned().collect();
        asked.into_iter().for_each(|asked| self.pending.put(asked));
        self.commands.push(Output::Reserve(wishes));
        wanted.iter().for_each(|agent_id| self.touch_agent(agent_id));
        !wanted.is_empty() && !self.touched.all
    }

    fn asked(&mut self, met: MatchedPair) -> Option<PendingReservation> {
        let MatchedPair { contact_id, agent_id, passed_over, claim } = met;
        let Some(waiting) = self.book.waiting(&contact_id) else {
            // Only waiting contacts seek an agent. Should that ever fail, the next turn looks at both again.
            self.touch_contact(&contact_id);
            self.touch_agent(&agent_id);
            return None;
        };
        let queue = self.directory.last_queue(&waiting.queue_id, self.now);
        let timeout = queue.map_or(OFFER_TIMEOUT_DEFAULT, |queue| queue.offer_timeout_ms);
        let wish = ReservationRequest {
            offer_id: self.offer_id(self.offer_count + 1),
            agent_id,
            contact_id,
            company_id: waiting.company_id.clone(),
            queue_id: waiting.queue_id.clone(),
            node_id: waiting.node_id.clone(),
            expires_at: self.now + timeout,
            ring_many: waiting.plan.ring.many() && waiting.wanted.is_none(),
            channel: waiting.plan.channel,
            beside: waiting.wanted.as_ref().is_some_and(|it| it.because == WantedBecause::Consulted)
                || waiting.came_with.1 == trunkline_model::vocabulary::CONSULTATION_PRIORITY,
        };
        let visit = waiting.visit;
        self.offer_count += 1;
        Some(PendingReservation { wish, visit, passed_over, claim })
    }

    /// The id of the `ordinal`-th offer of this epoch. It is unique, because no two owners have the same epoch.
    fn offer_id(&self, ordinal: u64) -> OfferId {
        OfferId::parse(&format!("{}{ordinal}", self.offer_id_prefix()))
            .expect("a letter, digits and dashes, under 60 of them, are an id")
    }

    pub(crate) fn offer_id_prefix(&self) -> String {
        format!("{}_r{}-{}-", OfferId::PREFIX, self.cell.0, self.epoch.0)
    }

    /// Takes agent-state's answers to the reservation requests of a turn.
    pub(crate) fn answered(&mut self, answers: Vec<(OfferId, Result<u64, String>)>) {
        for (offer_id, answer) in answers {
            let Some(asked) = self.pending.take(&offer_id) else { continue };
            self.touch_contact(&asked.wish.contact_id);
            self.touch_agent(&asked.wish.agent_id);
            match answer {
                Ok(token) => self.granted(asked, token),
                Err(code) => self.refused(asked, code),
            }
        }
    }

    fn granted(&mut self, asked: PendingReservation, token: u64) {
        let PendingReservation { wish, visit, mut passed_over, claim } = asked;
        let waiting = self.book.waiting(&wish.contact_id);
        let waits = |it: &&Waiting| {
            let wanted = it.wanted.as_ref().is_none_or(|wanted| wanted.agent_id == wish.agent_id);
            let paused = self.switched(&it.queue_id, QueueMode::Paused);
            let certified = self.directory.certified(&wish.agent_id, &it.company_id, self.now);
            let admitted = certified && !self.held(&wish.agent_id, it);
            it.visit == visit && it.leaves_for().is_none() && wanted && !paused && admitted
        };
        let Some(waiting) = waiting.filter(waits).filter(|_| wish.expires_at > self.now) else {
            // The caller has left or wants another agent now, the queue was paused, the certification has ended, a
            // hold has begun, or the answer took too long. No phone will ring.
            self.release(wish.agent_id, wish.offer_id, token);
            return;
        };
        let round = waiting.round + u32::from(waiting.offers.is_empty());
        let queued_by = waiting.queued_by.clone();
        if wish.ring_many {
            passed_over.retain(|it| !self.rings_at(&wish.contact_id, &it.agent_id));
        }
        let fact = RoutingFact::OfferMade {
            contact_id: wish.contact_id,
            company_id: wish.company_id,
            queue_id: wish.queue_id,
            visit,
            offer_id: wish.offer_id.clone(),
            agent_id: wish.agent_id,
            token,
            node_id: wish.node_id,
            expires_at: wish.expires_at,
            round,
            passed_over,
            ring_many: wish.ring_many,
            claim,
        };
        self.record(fact, Cause::of(&queued_by));
        self.timers.set(Timer::Lapse(wish.offer_id.clone()), wish.expires_at + LAPSE_AFTER);
        if let Some(command) = self.offer_command(&wish.offer_id) {
            self.commands.push(Output::Offer(command));
        }
    }

    fn refused(&mut self, asked: PendingReservation, code: String) {
        let wish = asked.wish;
        if ABOUT_CONTACT.contains(&code.as_str()) {
            self.timers.set(Timer::ContactKeptBack(wish.contact_id.clone()), self.now + CONTACT_KEPT_BACK);
        } else {
            // A busy agent may have a deferred not-ready, which no log shows before its contact ends.
            let busy = self.agents.get(&wish.agent_id).is_some_and(AgentView::busy);
            let kept_back = if busy { BUSY_AGENT_KEPT_BACK } else { AGENT_KEPT_BACK };
            self.timers.set(Timer::AgentKeptBack(wish.agent_id.clone()), self.now + kept_back);
        }
        let Some(queued_by) = self.book.waiting(&wish.contact_id).map(|it| it.queued_by.clone()) else {
            return;
        };
        let fact = RoutingFact::ReservationRefused {
            contact_id: wish.contact_id,
            offer_id: wish.offer_id,
            agent_id: wish.agent_id,
            reason: code,
        };
        self.record(fact, Cause::of(&queued_by));
    }
}

/// Why the agents other than `chosen` were skipped, for at most [`PASSED_OVER_MAX`] agents.
///
/// First come agents who missed the contact. Then come those who are available or lack a phone, in the order
/// of selection; then those who are busy or not ready, by preference and id; last those who lack a skill.
pub(crate) fn passed_over(
    pools: &Pools,
    waiting: &Waiting,
    chosen: Option<AgentNo>,
    missed: &Missed<'_>,
) -> Vec<PassedOver> {
    let want = &waiting.want;
    let available =
        |agent: AgentNo| pools.standing(agent).filter(|it| it.near(want.channel) == Availability::Available);
    let mut missing: Vec<(Key, AgentNo)> = waiting
        .missed
        .keys()
        .filter(|agent_id| missed.until(waiting, agent_id).is_some())
        .filter_map(|agent_id| pools.number(agent_id))
        .filter(|agent| Some(*agent) != chosen && pools.able(*agent, waiting) && available(*agent).is_some())
        .filter_map(|agent| Some((pools.key(agent, want)?, agent)))
        .collect();
    missing.sort_unstable();
    let group = chosen.and_then(|agent| pools.key(agent, want)).map(Key::group);
    let others = pools.staff(waiting).filter(|(_, _, agent)| {
        Some(*agent) != chosen && missing.iter().all(|(_, missing)| missing != agent)
    });
    let others = others.map(|(nearness, key, agent)| {
        let alike = want.selection.strategy == SelectionStrategy::LongestIdle && group == Some(key.group());
        let reason = match nearness {
            Availability::Available if !pools.lends(agent, || waiting.borrower()) => {
                PassedOverReason::NotLent
            }
            Availability::Available if waiting.wanted.is_some() => PassedOverReason::AnotherWanted,
            Availability::Available if alike => PassedOverReason::IdleLessLong,
            other => other.reason(),
        };
        (agent, reason)
    });
    let unskilled = pools.others(waiting).filter(|agent| Some(*agent) != chosen);
    let unskilled = unskilled.map(|agent| {
        match pools.barrier(agent, waiting.into()).filter(|_| pools.skilled(agent, want)) {
            Some(Barrier::NotCertified) => (agent, PassedOverReason::NotCertified),
            Some(Barrier::UnreadNews) => (agent, PassedOverReason::UnreadNews),
            None => (agent, PassedOverReason::LacksSkill),
        }
    });
    let missing = missing.iter().map(|(_, agent)| (*agent, PassedOverReason::MissedThisContact));
    let nearest = missing.chain(others).chain(unskilled).take(PASSED_OVER_MAX);
    nearest.map(|(agent, reason)| PassedOver { agent_id: pools.agent_id(agent).clone(), reason }).collect()
}
