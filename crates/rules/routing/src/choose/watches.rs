//! Tracks since when a pool has been unserved, for the exits of plans (`queue/unserved.rs`).

use crate::choose::pools::PoolNo;
use std::collections::{BTreeMap, BTreeSet};
use trunkline_model::facts::WayOut;
use trunkline_model::vocabulary::{ContactId, Exit, ExitCause, QueuePlan, Timestamp, Unserved};

/// For each case of [`Unserved::ALL`], since when it holds for a pool.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Watch([Option<Timestamp>; Unserved::ALL.len()]);

impl Watch {
    /// Records why the pool is unserved now, if it is. Returns whether that has changed.
    pub(crate) fn look(&mut self, now: Timestamp, missing: Option<Unserved>) -> bool {
        let before = *self;
        for (since, unserved) in self.0.iter_mut().zip(Unserved::ALL) {
            let so = missing.is_some_and(|missing| missing <= unserved);
            *since = so.then(|| since.unwrap_or(now));
        }
        *self != before
    }

    /// Why the pool is unserved, as last recorded.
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
    /// Watched pools in which an agent has changed since the last check.
    stirred: BTreeSet<PoolNo>,
}

#[derive(Debug)]
struct Watched {
    since: Watch,
    /// The waiting contacts with such an exit.
    leavers: BTreeSet<ContactId>,
}

impl Watches {
    /// Starts watching a pool, unless it is already watched. Returns since when it has been unserved.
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

    /// Watches a pool since the times of `watch`. Of several watches for one pool, the latest times count.
    pub(crate) fn resume(&mut self, pool: PoolNo, watch: Watch) {
        let watched = self.pools.entry(pool).or_insert(Watched { since: watch, leavers: BTreeSet::new() });
        watched.since.0.iter_mut().zip(watch.0).for_each(|(since, other)| *since = other.max(*since));
    }

    /// Since when a pool has been unserved, as last recorded; `None` if the pool is not watched.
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
