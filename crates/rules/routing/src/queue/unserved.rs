//! Contacts that leave because no agent serves them. The contact's plan says what counts as that and after
//! how long; the pools know which agents are there.
//!
//! The time counts from the later of the contact's arrival and the moment this owner first saw the condition under the current
//! directory. So a take-over or a new directory may keep a contact longer, and never sends it away sooner. A change of news
//! holds keeps the time. The router checks a contact only when its pool begins or ceases to be served, and when the contact's timer
//! expires.
//!
//! Only the agents count, and not whether the queue makes offers. So pausing a queue opens no exit and closes none. A contact does
//! not leave while a phone rings for it or is about to. It does not leave while it waits for one agent alone either: when that agent
//! cannot take it, the contact is first opened to all agents, and the time it has waited counts.

use crate::choose::certified::Need;
use crate::choose::watches::{first_exit, leads_out};
use crate::engine::{Cause, Router, Timer};
use crate::state::waiting::Waiting;
use crate::state::want::Want;
use trunkline_model::facts::WayOut;
use trunkline_model::vocabulary::{CapacityLimit, Clause, CompanyId, ContactId, QueuePlan, Timestamp};

impl Router {
    /// The exit that a contact takes instead of joining a queue where no agent serves it.
    pub(crate) fn unserved_at_entry(
        &mut self,
        company_id: &CompanyId,
        required: &[Clause],
        plan: &QueuePlan,
    ) -> Option<WayOut> {
        // Before the router has caught up, it does not know which agents are there.
        if !leads_out(plan) || !self.decides() {
            return None;
        }
        let want = Want::of(required.to_vec(), plan);
        let watch = self.pools.watch(self.now, Need::of(&want, company_id), None);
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
        first_exit(exits, self.pools.watched(waiting.into())?, waiting.queued_at)
    }

    /// Sends away a contact that has been unserved for too long, or else sets a timer for that moment. Returns whether the
    /// contact has left.
    pub(crate) fn leaves_unserved(&mut self, contact_id: &ContactId) -> bool {
        let Some(waiting) = self.book.waiting(contact_id).filter(|it| leads_out(&it.plan)) else {
            return false;
        };
        self.pools.watch(self.now, waiting.into(), Some(contact_id));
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
