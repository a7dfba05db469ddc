//! Callers who were promised a callback. A caller has one promise for each queue, and it is settled when the caller
//! talks to an agent of that queue.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use trunkline_model::vocabulary::{CallerDigest, ContactId, QueueId};

/// How many callers and how many settled contacts are remembered. Beyond that, the oldest are forgotten.
const REMEMBERED_MAX: usize = 100_000;

#[derive(Debug, Clone, Default)]
pub(crate) struct Promises {
    by_caller: BTreeMap<(QueueId, CallerDigest), ContactId>,
    /// The same callers, the latest last. Some have been served since.
    callers: VecDeque<(QueueId, CallerDigest)>,
    /// Contacts whose callback is no longer needed.
    settled: BTreeSet<ContactId>,
    settlements: VecDeque<ContactId>,
}

impl Promises {
    /// Records that a caller hung up and is to be called back. `waits` returns whether a contact waits in its queue.
    ///
    /// An earlier promise that has its place in the queue stands, and the new one is settled. Otherwise the new
    /// one replaces it: the contact of the earlier one may have ended.
    pub(crate) fn promise(
        &mut self,
        queue_id: &QueueId,
        caller: CallerDigest,
        contact_id: &ContactId,
        waits: impl Fn(&ContactId) -> bool,
    ) {
        let key = (queue_id.clone(), caller);
        let earlier = self.by_caller.get(&key).filter(|earlier| *earlier != contact_id).cloned();
        match earlier {
            Some(earlier) if waits(&earlier) => return self.settle(contact_id),
            Some(earlier) => self.settle(&earlier),
            None => {}
        }
        self.by_caller.insert(key.clone(), contact_id.clone());
        self.callers.push_back(key);
        if self.callers.len() > REMEMBERED_MAX
            && let Some(oldest) = self.callers.pop_front()
        {
            self.by_caller.remove(&oldest);
        }
    }

    /// Records that a contact's caller is talking to an agent of a queue. This settles any other contact's callback to that
    /// caller.
    pub(crate) fn served(&mut self, queue_id: &QueueId, caller: CallerDigest, contact_id: &ContactId) {
        let promised = self.by_caller.remove(&(queue_id.clone(), caller));
        if let Some(promised) = promised.filter(|promised| promised != contact_id) {
            self.settle(&promised);
        }
    }

    /// Whether a contact's callback is no longer needed.
    pub(crate) fn settled(&self, contact_id: &ContactId) -> bool {
        self.settled.contains(contact_id)
    }

    /// The callback contact of a caller.
    pub(crate) fn of(&self, queue_id: &QueueId, caller: CallerDigest) -> Option<&ContactId> {
        self.by_caller.get(&(queue_id.clone(), caller))
    }

    pub(crate) fn forget(&mut self, contact_id: &ContactId) {
        self.settled.remove(contact_id);
    }

    fn settle(&mut self, contact_id: &ContactId) {
        if self.settled.insert(contact_id.clone()) {
            self.settlements.push_back(contact_id.clone());
            if self.settlements.len() > REMEMBERED_MAX
                && let Some(oldest) = self.settlements.pop_front()
            {
                self.settled.remove(&oldest);
            }
        }
    }
}

trunkline_model::saved_records!(Promises { by_caller, callers, settled, settlements });
