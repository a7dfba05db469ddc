//! Contacts that their plan sends to another destination.
//!
//! The router reserves a place in the other queue when it tells the media node to move the contact. So it
//! sends no more contacts there than the queue has room for.

use std::collections::BTreeMap;

use super::turned_away::TELL_AGAIN_AFTER;
use crate::engine::{Cause, Router, Timer};
use crate::input::{Output, TurnAwayCommand};
use trunkline_model::facts::{FlowOutReason, RoutingFact, WayOut};
use trunkline_model::vocabulary::{ContactId, Destination, Millis, QueueId, Step};

/// How long a contact stays where it is when the next queue has no room. Agents can serve it meanwhile; then
/// the router tries to move it again.
pub const ROOM_AGAIN_AFTER: Millis = Millis(30_000);

/// Reserves queue places for contacts being moved.
#[derive(Debug, Default)]
pub(crate) struct PendingMoves {
    to: BTreeMap<ContactId, QueueId>,
    counts: BTreeMap<QueueId, u32>,
}

impl PendingMoves {
    pub(crate) fn knows(&self, contact_id: &ContactId) -> bool {
        self.to.contains_key(contact_id)
    }

    /// How many contacts are on their way to a queue.
    pub(crate) fn count(&self, queue_id: &QueueId) -> u32 {
        self.counts.get(queue_id).copied().unwrap_or(0)
    }

    /// Reserves a place for a contact whose media node is told to move it.
    pub(crate) fn sets_out(&mut self, contact_id: &ContactId, queue_id: &QueueId) {
        self.is_over(contact_id);
        self.to.insert(contact_id.clone(), queue_id.clone());
        *self.counts.entry(queue_id.clone()).or_default() += 1;
    }

    /// Frees the place of a contact that has left its old queue, or that stays there.
    pub(crate) fn is_over(&mut self, contact_id: &ContactId) {
        let Some(queue_id) = self.to.remove(contact_id) else { return };
        if let Some(count) = self.counts.get_mut(&queue_id) {
            *count -= 1;
            if *count == 0 {
                self.counts.remove(&queue_id);
            }
        }
    }
}

impl Router {
    /// Tells the media node of a contact where the contact's plan sends it. Repeats that after
    /// [`TELL_AGAIN_AFTER`], because the command or the node may be lost. A live offer goes on to its end
    /// first.
    pub(crate) fn tell_to_leave(&mut self, contact_id: &ContactId) {
        let Some(waiting) = self.book.waiting(contact_id) else { return };
        let Some(to) = waiting.leaves_for().cloned() else { return };
        if !waiting.offers.is_empty() || self.pending.about_contact(contact_id) {
            return;
        }
        if self.leads_nowhere(&to) {
            return self.stays(contact_id, &to);
        }
        // A contact that is being moved already has its place in the other queue.
        if !self.underway.knows(contact_id)
            && let Some(full) = self.without_room(&to).cloned()
        {
            return self.stays_for_now(contact_id, &full);
        }
        self.timers.set(Timer::Leaves(contact_id.clone()), self.now + TELL_AGAIN_AFTER);
        if let Some(address) = self.nodes.address(&waiting.node_id) {
            if let Destination::Queue(queue_id) = &to {
                self.underway.sets_out(contact_id, queue_id);
            }
            let command = TurnAwayCommand {
                contact_id: contact_id.clone(),
                visit: waiting.visit,
                way_out: WayOut { reason: FlowOutReason::Overflowed, to },
                node_id: waiting.node_id.clone(),
                address: address.to_owned(),
            };
            self.commands.push(Output::TurnAway(command));
        }
    }

    /// Whether a destination, or the queue it leads to, is no longer defined.
    pub(crate) fn leads_nowhere(&self, to: &Destination) -> bool {
        let queue = |queue_id| self.directory.queue(queue_id, self.now).is_some();
        match to {
            Destination::Queue(queue_id) => !queue(queue_id),
            Destination::Flow(flow_id) => {
                self.directory.flow(flow_id, self.now).is_none_or(|flow| !queue(&flow.queue_id))
            }
            Destination::Number(it) => self.leads_nowhere(&it.otherwise),
            Destination::Callback(_) | Destination::Voicemail(_) | Destination::End { .. } => false,
        }
    }

    /// Keeps a contact in its queue permanently, because the destination of its plan is no longer defined.
    fn stays(&mut self, contact_id: &ContactId, to: &Destination) {
        let reason = format!("its plan leads to {to}, which is no longer defined");
        self.goes_on_here(contact_id, reason, |steps, _| steps.iter_mut().for_each(|step| step.to = None));
    }

    /// Keeps a contact in its queue for [`ROOM_AGAIN_AFTER`], because the next queue would hang up on it.
    fn stays_for_now(&mut self, contact_id: &ContactId, full: &QueueId) {
        let reason = format!(
            "its plan leads to {full}, which has no room; routing tries again after {} s",
            ROOM_AGAIN_AFTER.0 / 1_000
        );
        self.goes_on_here(contact_id, reason, |steps, waited_ms| {
            let due = steps.iter_mut().filter(|step| step.to.is_some() && step.after_ms <= waited_ms);
            due.for_each(|step| step.after_ms = waited_ms + ROOM_AGAIN_AFTER);
            steps.sort_by_key(|step| step.after_ms);
        });
    }

    /// Changes the steps of a contact's plan so that the contact stays in its queue.
    fn goes_on_here(
        &mut self,
        contact_id: &ContactId,
        reason: String,
        change: impl FnOnce(&mut Vec<Step>, Millis),
    ) {
        let Some(waiting) = self.book.waiting(contact_id) else { return };
        let mut plan = waiting.plan.clone();
        let waited_ms = self.now.since(waiting.plan_from).max(Millis::ZERO);
        change(&mut plan.steps, waited_ms);
        let (required_skills, priority) = waiting.came_with.clone();
        let fact = RoutingFact::ContactReplanned {
            contact_id: contact_id.clone(),
            queue_id: waiting.queue_id.clone(),
            visit: waiting.visit,
            priority,
            required_skills,
            plan,
            waited_ms,
            author: "routing".to_owned(),
            reason,
        };
        let cause = Cause::of(&waiting.queued_by);
        self.underway.is_over(contact_id);
        self.record(fact, cause);
    }
}
