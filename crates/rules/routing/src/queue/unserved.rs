//! Contacts that leave because no agent serves them. The contact's plan says what counts as that and after
//! how long; the pools know which agents are there.
//!
//! The time counts from when the contact came, and from when this owner first saw the case under the
//! directory in force. The later of the two decides. So a take-over or a new directory may keep a contact
//! longer, and never sends it away sooner. The router looks at a contact when its pool begins or ceases to be
//! served, and when the contact's time is over; never in between.
//!
//! Only the agents count, and not whether the queue makes offers. So pausing a queue opens no exit and closes
//! none. A contact does not leave while a phone rings for it or is about to. It does not leave while it waits
//! for one agent alone either: when that is in vain, the contact is first opened to all agents, and the time
//! it has waited counts.

use std::collections::{BTreeMap, BTreeSet};

use super::waiting::Waiting;
use crate::choose::pools::PoolNo;
use crate::choose::selection::Want;
use crate::engine::{Cause, Router, Timer};
use trunkline_model::facts::WayOut;
use trunkline_model::vocabulary::{
    CapacityLimit, Clause, ContactId, Exit, ExitCause, QueuePlan, Timestamp, Unserved,
};

/// For each case of [`Unserved::ALL`], since when it holds for a pool.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Watch([Option<Timestamp>; Unserved::ALL.len()]);

impl Watch {
    /// Records what is missing now. Returns whether that has changed.
    pub(crate) fn look(&mut self, now: Timestamp, missing: Option<Unserved>) -> bool {
        let before = *self;
        for (since, unserved) in self.0.iter_mut().zip(Unserved::ALL) {
            let so = missing.is_some_and(|missing| missing <= unserved);
            *since = so.then(|| since.unwrap_or(now));
        }
        *self != before
    }

    /// What is missing, as last recorded.
    pub(crate) fn missing(&self) -> Option<Unserved> {
        Unserved::ALL.into_iter().find(|unserved| self.since(*unserved).is_some())
    }

    fn since(&self, unserved: Unserved) -> Option<Timestamp> {
        self.0.iter().zip(Unserved::ALL).find(|(_, it)| *it == unserved).and_then(|(since, _)| *since)
    }
}

/// The exit that a contact queued at `queued_at` takes first, and when, if no agent serves it until then.
pub(crate) fn first_exit<'a>(
    exits: impl Iterator<Item = &'a Exit>,
    watch: Watch,
    queued_at: Timestamp,
) -> Option<(Timestamp, WayOut)> {
    let reason = watch.missing()?.into();
    let open = exits.filter_map(|exit| {
        let ExitCause::Unserved(unserved) = exit.when else { return None };
        Some((watch.since(unserved)?.max(queued_at) + exit.after_ms, exit.when, &exit.to))
    });
    open.min().map(|(at, _, to)| (at, WayOut { reason, to: to.clone() }))
}

/// Whether a plan has an exit for contacts that no agent serves.
pub(crate) fn leads_out(plan: &QueuePlan) -> bool {
    plan.exits.iter().any(|exit| matches!(exit.when, ExitCause::Unserved(_)))
}

/// The pools that the router watches, because a plan has an exit for contacts that no agent serves.
#[derive(Debug, Default)]
pub(crate) struct Watches {
    pools: BTreeMap<PoolNo, Watched>,
    /// The waiting contacts with such an exit, each with its pool.
    leavers: BTreeMap<ContactId, PoolNo>,
    /// Watched pools of which an agent has changed since the last look.
    stirred: BTreeSet<PoolNo>,
}

#[derive(Debug)]
struct Watched {
    since: Watch,
    /// The waiting contacts with such an exit.
    leavers: BTreeSet<ContactId>,
}

impl Watches {
    /// Begins to watch a pool, unless it is watched already. Returns since when no agent serves it.
    ///
    /// `missing` is what the pool lacks now. `leaver` is a contact to recheck when that changes.
    pub(crate) fn begin(
        &mut self,
        now: Timestamp,
        pool: PoolNo,
        missing: Option<Unserved>,
        leaver: Option<&ContactId>,
    ) -> Watch {
        let watched = self.pools.entry(pool).or_insert_with(|| {
            let mut since = Watch::default();
            since.look(now, missing);
            Watched { since, leavers: BTreeSet::new() }
        });
        if let Some(contact_id) = leaver {
            watched.leavers.insert(contact_id.clone());
            self.leavers.insert(contact_id.clone(), pool);
        }
        watched.since
    }

    /// Since when no agent serves a pool, as last recorded; `None` when the pool is not watched.
    pub(crate) fn get(&self, pool: PoolNo) -> Option<Watch> {
        self.pools.get(&pool).map(|watched| watched.since)
    }

    /// Notes that an agent of a pool has changed.
    pub(crate) fn stir(&mut self, pool: PoolNo) {
        if self.pools.contains_key(&pool) {
            self.stirred.insert(pool);
        }
    }

    /// The pools of which an agent has changed since the last call.
    pub(crate) fn stirred(&mut self) -> BTreeSet<PoolNo> {
        std::mem::take(&mut self.stirred)
    }

    /// Records what a pool lacks now. Returns the contacts to recheck if that has changed.
    pub(crate) fn look(&mut self, now: Timestamp, pool: PoolNo, missing: Option<Unserved>) -> Vec<ContactId> {
        let watched = self.pools.get_mut(&pool);
        let turned = watched.and_then(|it| it.since.look(now, missing).then_some(&it.leavers));
        turned.into_iter().flatten().cloned().collect()
    }

    /// Forgets a contact that no longer waits, or that needs something else now.
    pub(crate) fn leave(&mut self, contact_id: &ContactId) {
        let pool = self.leavers.remove(contact_id);
        if let Some(watched) = pool.and_then(|pool| self.pools.get_mut(&pool)) {
            watched.leavers.remove(contact_id);
        }
    }
}

impl Router {
    /// The exit that a contact takes instead of joining a queue where no agent serves it.
    pub(crate) fn unserved_at_entry(&mut self, required: &[Clause], plan: &QueuePlan) -> Option<WayOut> {
        // Before the router has caught up, it does not know which agents are there.
        if !leads_out(plan) || !self.decides() {
            return None;
        }
        let want = Want::of(required.to_vec(), plan);
        let watch = self.pools.watch(self.now, &want, None);
        first_exit(plan.exits.iter(), watch, self.now)
            .filter(|(at, _)| *at <= self.now)
            .map(|(_, way_out)| way_out)
    }

    /// When and how a waiting contact leaves, if no agent serves it until then.
    pub(crate) fn unserved_exit(
        &self,
        contact_id: &ContactId,
        waiting: &Waiting,
    ) -> Option<(Timestamp, WayOut)> {
        let rings = !waiting.offers.is_empty() || self.pending.about_contact(contact_id);
        if rings || waiting.wanted.is_some() || !self.in_reach(contact_id, waiting) {
            return None;
        }
        // An exit of an older plan may lead to something that is no longer defined. Such an exit does not
        // open.
        let exits = waiting.plan.exits.iter().filter(|exit| !self.leads_nowhere(&exit.to));
        first_exit(exits, self.pools.watched(&waiting.want)?, waiting.queued_at)
    }

    /// Sends a contact away that no agent has served for too long. Otherwise sets a timer for when that will
    /// be. Returns whether the contact has left.
    pub(crate) fn leaves_unserved(&mut self, contact_id: &ContactId) -> bool {
        let Some(waiting) = self.book.waiting(contact_id).filter(|it| leads_out(&it.plan)) else {
            return false;
        };
        self.pools.watch(self.now, &waiting.want, Some(contact_id));
        let Some((at, way_out)) = self.unserved_exit(contact_id, waiting) else { return false };
        if at > self.now {
            self.timers.set(Timer::Unserved(contact_id.clone()), at);
            return false;
        }
        let (queue_id, node_id) = (waiting.queue_id.clone(), waiting.node_id.clone());
        let (visit, cause) = (waiting.visit, Cause::of(&waiting.queued_by));
        let there = (CapacityLimit::Queue, self.book.waiting_in(&queue_id));
        self.turn_away(contact_id, &queue_id, visit, &node_id, (way_out, there), cause);
        true
    }
}
