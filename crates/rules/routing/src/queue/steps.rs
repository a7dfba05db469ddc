//! The steps and the priority ageing of a queue plan, applied as a contact waits.

use crate::engine::{Cause, Router, Timer};
use trunkline_model::facts::RoutingFact;
use trunkline_model::vocabulary::ContactId;

impl Router {
    /// Sets the timer for the next change in the plan of the contact that a fact is about.
    pub(crate) fn await_step_of(&mut self, fact: &RoutingFact) {
        if let RoutingFact::ContactQueued { contact_id, .. }
        | RoutingFact::StepBegan { contact_id, .. }
        | RoutingFact::ContactReplanned { contact_id, .. } = fact
            && self.decides()
        {
            self.await_step(contact_id);
        }
    }

    /// Sets the timer for the next change in the plan of every waiting contact.
    pub(crate) fn await_all_steps(&mut self) {
        let waiting: Vec<ContactId> =
            self.book.in_order().map(|(contact_id, _)| contact_id.clone()).collect();
        waiting.iter().for_each(|contact_id| self.await_step(contact_id));
    }

    fn await_step(&mut self, contact_id: &ContactId) {
        let Some(waiting) = self.book.waiting(contact_id) else { return };
        // Counted from the last change that took effect. So a change that fell due while no node owned the
        // partition takes effect at once.
        let timer = Timer::StepBegins(contact_id.clone());
        match waiting.plan.next_change_after(waiting.step_at_ms) {
            Some(after) => self.timers.set(timer, waiting.plan_from + after),
            None => drop(self.timers.cancel(&timer)),
        }
    }

    /// Puts every change into effect that has fallen due in a contact's plan.
    pub(crate) fn step_begins(&mut self, contact_id: &ContactId) {
        let Some(waiting) = self.book.waiting(contact_id) else { return };
        let waited_ms = self.now.since(waiting.plan_from);
        let (required, priority) = &waiting.came_with;
        let state = waiting.plan.at(required, *priority, waited_ms);
        let fact = RoutingFact::StepBegan {
            contact_id: contact_id.clone(),
            queue_id: waiting.queue_id.clone(),
            visit: waiting.visit,
            step: state.step,
            priority: state.priority,
            required_skills: state.required_skills,
            waited_ms,
        };
        let queued_by = waiting.queued_by.clone();
        self.record(fact, Cause::of(&queued_by));
    }
}
