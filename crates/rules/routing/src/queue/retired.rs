//! Waiting contacts that need a skill which is no longer defined. No agent can ever have it, so the contact would
//! wait for ever beside free agents.
//!
//! Such a contact needs from then on what its queue requires now. When the queue is no longer defined either, the
//! clauses that no agent can fulfil are dropped. The rest of its plan stays as it was.

use crate::engine::{Cause, Router};
use crate::state::waiting::Waiting;
use trunkline_model::facts::RoutingFact;
use trunkline_model::vocabulary::{Clause, ContactId, Millis, QueueId, QueuePlan};

impl Router {
    /// Whether no agent can fulfil a clause, because all it asks for are skills that are no longer defined.
    fn cannot_hold(&self, clause: &Clause) -> bool {
        let retired = |skill_id| self.directory.skill_retired(skill_id, self.now);
        clause.conditions.iter().all(|it| !it.negated && retired(&it.skill_id))
    }

    /// The requirements of a contact that enters a queue, without skills that are no longer defined.
    pub(crate) fn needed(&self, queue_id: &QueueId, required: &[Clause]) -> Vec<Clause> {
        if !required.iter().any(|clause| self.cannot_hold(clause)) {
            return required.to_vec();
        }
        let queue = self.directory.queue(queue_id, self.now);
        let mut needed = queue.map_or_else(|| required.to_vec(), |queue| queue.required_skills.clone());
        needed.retain(|clause| !self.cannot_hold(clause));
        needed
    }

    /// Changes what waiting contacts need, after skills were retired.
    pub(crate) fn replan_retired(&mut self) {
        let here = self.book.in_order().filter(|(_, waiting)| waiting.leaves_for().is_none());
        let replanned = here.filter_map(|(contact_id, waiting)| {
            Some((self.without_retired(contact_id, waiting)?, Cause::of(&waiting.queued_by)))
        });
        let replanned: Vec<_> = replanned.collect();
        replanned.into_iter().for_each(|(fact, cause)| self.record(fact, cause));
    }

    fn without_retired(&self, contact_id: &ContactId, waiting: &Waiting) -> Option<RoutingFact> {
        let (required, priority) = &waiting.came_with;
        let later = waiting.plan.steps.iter().filter_map(|step| step.required_skills.as_ref()).flatten();
        if !required.iter().chain(later).any(|clause| self.cannot_hold(clause)) {
            return None;
        }
        let steps = match self.directory.queue(&waiting.queue_id, self.now) {
            Some(queue) => waiting.adapt(queue.plan.clone()).steps,
            None => waiting.plan.steps.clone(),
        };
        let mut plan = QueuePlan { steps, ..waiting.plan.clone() };
        for needed in plan.steps.iter_mut().filter_map(|step| step.required_skills.as_mut()) {
            needed.retain(|clause| !self.cannot_hold(clause));
        }
        Some(RoutingFact::ContactReplanned {
            contact_id: contact_id.clone(),
            queue_id: waiting.queue_id.clone(),
            visit: waiting.visit,
            priority: *priority,
            required_skills: self.needed(&waiting.queue_id, required),
            plan,
            waited_ms: self.now.since(waiting.plan_from).max(Millis::ZERO),
            author: "routing".to_owned(),
            reason: "it needs a skill that is no longer defined".to_owned(),
        })
    }
}
