//! The live view of each queue, and which queues have changed since a client last looked.
//!
//! While a client watches, an input only marks the queues that it changes. The router builds a queue's view when a client asks
//! for it, once for any number of inputs. It uses running counters and never iterates over waiting contacts.

use std::collections::BTreeSet;

use crate::engine::Router;
use crate::state::expected::ExpectedWait;
use crate::state::switches::Switch;
use trunkline_model::facts::{QueueMode, RoutingFact};
use trunkline_model::vocabulary::{CompanyId, Millis, QueueId, Timestamp};

/// A queue that is defined, or in which contacts wait.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueueBoard<'a> {
    pub company_id: &'a CompanyId,
    /// Its name; empty when the queue is no longer defined.
    pub name: &'a str,
    /// How many contacts wait, offered ones included.
    pub waiting_count: u32,
    /// For how many of them a phone rings.
    pub offered_count: u32,
    pub longest_waiting_since: Option<Timestamp>,
    /// How many agents could be offered one of its contacts now, by what the queue requires as it is defined.
    pub available_count: u32,
    /// The expected wait of a contact that enters now; `None` while there is no estimate.
    pub expected: Option<ExpectedWait>,
    /// The decision that paused or drained the queue.
    pub switch: Option<&'a Switch>,
}

/// The queues whose view may have changed.
#[derive(Debug, Default)]
pub(crate) struct Marked {
    watched: bool,
    /// Every queue's view may have changed.
    all: bool,
    queues: BTreeSet<QueueId>,
}

impl Marked {
    pub(crate) fn all(&mut self) {
        self.all = true;
    }
}

impl Router {
    /// Starts or stops tracking changed queues. At the start every queue counts as changed.
    pub fn watch_queues(&mut self, watched: bool) {
        self.marked = Marked { watched, all: watched, queues: BTreeSet::new() };
    }

    /// Whether a queue may have changed since the last call of [`Router::changed_queues`].
    pub fn queues_changed(&self) -> bool {
        let Marked { watched, all, queues } = &self.marked;
        *watched && (*all || !queues.is_empty() || self.pools.restaffed())
    }

    /// The queues that may have changed since the last call. `None` means every queue, including those that no longer exist.
    pub fn changed_queues(&mut self) -> Option<BTreeSet<QueueId>> {
        let mut queues = std::mem::take(&mut self.marked.queues);
        queues.extend(self.pools.restaffed_queues());
        (!std::mem::take(&mut self.marked.all)).then_some(queues)
    }

    /// The queues of this cell that are defined or in which contacts wait.
    pub fn queue_ids(&self) -> BTreeSet<QueueId> {
        let queues = self.directory.queues(self.now);
        let ours = queues.filter(|queue| self.directory.is_in_cell(&queue.company_id, self.cell, self.now));
        let defined = ours.map(|queue| &queue.queue_id);
        defined.chain(self.book.lines().queue_ids()).cloned().collect()
    }

    /// Whether a queue is defined, and its company is in this cell.
    pub fn has_queue(&self, queue_id: &QueueId) -> bool {
        let queue = self.directory.queue(queue_id, self.now);
        queue.is_some_and(|it| self.directory.is_in_cell(&it.company_id, self.cell, self.now))
    }

    /// A queue's live view; `None` if it is not defined and no contact waits there.
    pub fn queue_board(&self, queue_id: &QueueId) -> Option<QueueBoard<'_>> {
        let queue = self.directory.queue(queue_id, self.now);
        let first = self.book.in_queue(queue_id).next().map(|(_, waiting)| &waiting.company_id);
        let waiting_count = self.book.waiting_in(queue_id);
        Some(QueueBoard {
            company_id: queue.map(|queue| &queue.company_id).or(first)?,
            name: queue.map_or("", |queue| &queue.name),
            waiting_count,
            offered_count: self.book.lines().offered_count(queue_id),
            longest_waiting_since: self.book.lines().longest_since(queue_id),
            available_count: self.pools.available_in(queue_id),
            expected: self.expected_next(queue_id, waiting_count),
            switch: self.book.switch(queue_id),
        })
    }

    /// The contacts that wait without an offer in open queues with available agents.
    pub fn unoffered_count(&self) -> usize {
        let lines = self.book.lines();
        let staffed = |id: &&QueueId| self.switched(id, QueueMode::Open) && self.pools.available_in(id) > 0;
        let unoffered =
            |id: &QueueId| self.book.waiting_in(id).saturating_sub(lines.offered_count(id)) as usize;
        lines.queue_ids().filter(staffed).map(unoffered).sum()
    }

    /// How long a contact that comes to a queue now will wait.
    fn expected_next(&self, queue_id: &QueueId, waiting_count: u32) -> Option<ExpectedWait> {
        let offers = self.switched(queue_id, QueueMode::Open);
        if waiting_count == 0 && offers && self.pools.available_in(queue_id) > 0 {
            return Some(ExpectedWait::NONE);
        }
        // How fast the queue has moved says nothing while no agent serves it.
        let served = offers && self.pools.missing_in(queue_id).is_none();
        let longest = self.book.lines().longest_since(queue_id).map(|since| self.now.since(since));
        let expected = self.expected_at(queue_id, waiting_count + 1).filter(|_| served)?;
        Some(expected.at_least(longest.unwrap_or_default()))
    }

    /// The expected wait at a place of a queue, from 1. A contact behind all others waits at least as long as the first has
    /// been in the queue, and a contact further ahead its part of that time.
    pub(crate) fn expected_at(&self, queue_id: &QueueId, place: u32) -> Option<ExpectedWait> {
        let expected = self.book.pace(queue_id)?.expected(place)?;
        let Some((_, first)) = self.book.in_queue(queue_id).next() else { return Some(expected) };
        let waiting_count = self.book.waiting_in(queue_id).max(1);
        let ahead = place.saturating_sub(1).min(waiting_count);
        Some(expected.at_least(Millis(
            self.now.since(first.queued_at).0 * i64::from(ahead) / i64::from(waiting_count),
        )))
    }

    pub(crate) fn mark(&mut self, fact: &RoutingFact) {
        if !self.marked.watched {
            return;
        }
        let queue_id = match fact {
            RoutingFact::ContactQueued { queue_id, .. }
            | RoutingFact::OfferMade { queue_id, .. }
            | RoutingFact::ContactDequeued { queue_id, .. }
            | RoutingFact::ContactTurnedAway { queue_id, .. }
            | RoutingFact::QueueSwitched { queue_id, .. } => Some(queue_id),
            RoutingFact::OfferAccepted { contact_id, .. } | RoutingFact::OfferEnded { contact_id, .. } => {
                self.book.waiting(contact_id).map(|waiting| &waiting.queue_id)
            }
            RoutingFact::StepBegan { .. }
            | RoutingFact::ContactReplanned { .. }
            | RoutingFact::AgentWanted { .. }
            | RoutingFact::ContactOpened { .. }
            | RoutingFact::CallbackArranged { .. }
            | RoutingFact::ReservationRefused { .. }
            | RoutingFact::PartitionTaken { .. } => None,
        };
        self.marked.queues.extend(queue_id.cloned());
    }
}
