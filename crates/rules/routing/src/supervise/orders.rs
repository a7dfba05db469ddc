//! Supervisor commands: a new plan for waiting contacts, another priority, another queue, one agent first, or a place before all
//! others; and to pause, drain or open a queue. Each command is recorded as a fact with its author and reason.

use crate::Input;
use crate::choose::wanted::PULLED_FOR;
use crate::command::{AUTHOR_LEN_MAX, OrderRefused, REASON_LEN_MAX, SupervisorAction, SupervisorCommand};
use crate::engine::{Cause, Router};
use trunkline_model::facts::RoutingFact;
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{
    Clause, CompanyId, ContactId, Destination, Millis, PRIORITIES, QueueId, QueuePlan, Step, Timestamp,
    WantedBecause,
};

impl Router {
    /// Executes a supervisor command and returns how many facts it produced: one for each contact or queue that changed. Its
    /// outputs are polled as after an input.
    ///
    /// # Errors
    /// Returns why the command was refused. A refused command has no effect.
    pub fn order(&mut self, now: Timestamp, order: &SupervisorCommand) -> Result<u32, OrderRefused> {
        if !self.decides() {
            return Err(OrderRefused::NotOwned);
        }
        let signed = |text: &str, most: usize| !text.trim().is_empty() && text.len() <= most;
        if !signed(&order.author, AUTHOR_LEN_MAX) || !signed(&order.reason, REASON_LEN_MAX) {
            return Err(OrderRefused::NotSigned);
        }
        // Timers that are due come first.
        self.handle(now, Input::Tick);
        let replanned = match &order.what {
            SupervisorAction::Replan(queue_id) => self.replan(queue_id, order)?,
            SupervisorAction::Switch(queue_id, mode) => self.switch(queue_id, *mode, order)?,
            SupervisorAction::Reprioritise(contact_id, priority) => {
                self.reprioritise(contact_id, *priority, order)?
            }
            SupervisorAction::Move(contact_id, to) => self.send_to(contact_id, to, order)?,
            SupervisorAction::Want { contact_id, agent_id, for_ms, wait_if_busy } => {
                let wanted = self.wanted(agent_id, WantedBecause::Owner, *for_ms, *wait_if_busy);
                self.want(contact_id, wanted, order)?
            }
            SupervisorAction::Push { contact_id, agent_id, for_ms } => {
                let wanted = self.wanted(agent_id, WantedBecause::Pushed, *for_ms, true);
                self.want(contact_id, wanted, order)?
            }
            SupervisorAction::Pull { contact_id, agent_id } => {
                self.may_pull(contact_id, agent_id)?;
                let wanted = self.wanted(agent_id, WantedBecause::Pulled, PULLED_FOR, true);
                self.want(contact_id, wanted, order)?
            }
        };
        let count = u32::try_from(replanned.len()).unwrap_or(u32::MAX);
        for fact in replanned {
            let queued_by = fact_cause(self, &fact);
            self.record(fact, queued_by);
        }
        self.handle(now, Input::Tick);
        Ok(count)
    }

    fn replan(
        &self,
        queue_id: &QueueId,
        order: &SupervisorCommand,
    ) -> Result<Vec<RoutingFact>, OrderRefused> {
        let queue = self.directory.queue(queue_id, self.now);
        let queue = queue.ok_or_else(|| OrderRefused::UnknownQueue(queue_id.clone()))?;
        self.decides_for(&queue.company_id)?;
        // A contact that is being moved to another queue is left alone: its media node may already have the command.
        let there = self
            .book
            .in_order()
            .filter(|(_, waiting)| waiting.queue_id == *queue_id && waiting.leaves_for().is_none());
        let replanned = there.filter_map(|(contact_id, _)| {
            let came_with = (queue.required_skills.clone(), queue.priority);
            let plan = self.book.waiting(contact_id)?.adapt(queue.plan.clone());
            self.replanned(contact_id, came_with, plan, order)
        });
        Ok(replanned.collect())
    }

    /// Whether the contacts of a company wait in this partition.
    pub(crate) fn decides_for(&self, company_id: &CompanyId) -> Result<(), OrderRefused> {
        let ours = self.directory.is_in_cell(company_id, self.cell, self.now);
        if ours { Ok(()) } else { Err(OrderRefused::NotOwned) }
    }

    fn reprioritise(
        &self,
        contact_id: &ContactId,
        priority: i32,
        order: &SupervisorCommand,
    ) -> Result<Vec<RoutingFact>, OrderRefused> {
        if !PRIORITIES.contains(&priority) {
            return Err(OrderRefused::BadPriority(priority));
        }
        let not_waiting = || OrderRefused::NotWaiting(contact_id.clone());
        let waiting = self.book.waiting(contact_id).ok_or_else(not_waiting)?;
        let came_with = (waiting.came_with.0.clone(), priority);
        Ok(self.replanned(contact_id, came_with, waiting.plan.clone(), order).into_iter().collect())
    }

    fn send_to(
        &self,
        contact_id: &ContactId,
        to: &QueueId,
        order: &SupervisorCommand,
    ) -> Result<Vec<RoutingFact>, OrderRefused> {
        let not_waiting = || OrderRefused::NotWaiting(contact_id.clone());
        let waiting = self.book.waiting(contact_id).ok_or_else(not_waiting)?;
        if waiting.queue_id == *to {
            return Err(OrderRefused::SameQueue(contact_id.clone()));
        }
        let queue = self.directory.queue(to, self.now);
        if queue.is_none_or(|queue| queue.company_id != waiting.company_id) {
            return Err(OrderRefused::UnknownQueue(to.clone()));
        }
        if !self.has_room(to) {
            return Err(OrderRefused::NoRoom(to.clone()));
        }
        let leaves = Step {
            after_ms: self.now.since(waiting.plan_from),
            to: Some(Destination::Queue(to.clone())),
            ..Step::default()
        };
        let plan = QueuePlan { steps: vec![leaves], ..waiting.plan.clone() };
        Ok(self.replanned(contact_id, waiting.came_with.clone(), plan, order).into_iter().collect())
    }

    fn replanned(
        &self,
        contact_id: &ContactId,
        came_with: (Vec<Clause>, i32),
        plan: QueuePlan,
        order: &SupervisorCommand,
    ) -> Option<RoutingFact> {
        let waiting = self.book.waiting(contact_id)?;
        let (required_skills, priority) = came_with;
        Some(RoutingFact::ContactReplanned {
            contact_id: contact_id.clone(),
            queue_id: waiting.queue_id.clone(),
            visit: waiting.visit,
            priority,
            required_skills,
            plan,
            waited_ms: self.now.since(waiting.plan_from).max(Millis::ZERO),
            author: order.author.clone(),
            reason: order.reason.clone(),
        })
    }
}

fn fact_cause(router: &Router, fact: &RoutingFact) -> Cause {
    use trunkline_model::facts::LogFact;
    let waiting = fact.contact().and_then(|contact_id| router.book.waiting(contact_id));
    waiting.map_or_else(Cause::nothing, |waiting| Cause::of(&waiting.queued_by))
}
