//! How the router handles each fact of the contacts log: a contact comes to a queue, an offer ends, a contact leaves.

use super::engine::{Cause, Router, Timer};
use super::queue::promised::called_off;
use super::state::waiting::rank_of;
use trunkline_model::facts::{ContactFact, DequeueReason, FlowOutReason, OfferEnd, Recorded, RoutingFact};
use trunkline_model::vocabulary::{
    CONSULTATION_PRIORITY, CallerDigest, CapacityLimit, ContactId, OfferId, QueuePlan, WantedBecause,
};

impl Router {
    /// `because` is why the contact would wait for the owner that a queue request names.
    pub(crate) fn contact_fact(&mut self, recorded: &Recorded<ContactFact>, because: WantedBecause) {
        let contact_id = recorded.fact.contact_id();
        let cause = || Cause {
            event_id: Some(recorded.meta.event_id.clone()),
            traceparent: recorded.meta.traceparent.clone(),
        };
        match &recorded.fact {
            // An imported call is over. Queueing it would offer it to today's agents and count it against today's limits.
            ContactFact::ContactQueueRequested { .. } | ContactFact::ConsultationRequested { .. }
                if contact_id.imported() => {}
            ContactFact::ContactQueueRequested { visit, .. } => {
                let waiting = self.book.waiting(contact_id).map(|waiting| waiting.visit);
                match waiting.or(self.book.turned_away(contact_id).map(|it| it.visit)) {
                    Some(known) if known >= *visit => {}
                    Some(_) => {
                        self.leave(contact_id, DequeueReason::FlowedOut, cause());
                        self.queue(recorded, because, cause());
                    }
                    None => self.queue(recorded, because, cause()),
                }
            }
            ContactFact::ConsultationRequested { .. } => self.consult(recorded, cause()),
            ContactFact::ConsultationBegan { offer_id, .. } => self.connected(contact_id, offer_id, cause),
            ContactFact::ConsultationEnded { .. } => {
                self.leave(contact_id, DequeueReason::FlowedOut, cause());
            }
            ContactFact::OfferDeclined { offer_id, .. } => {
                self.end_offer(offer_id, OfferEnd::Declined, cause());
            }
            ContactFact::OfferUnanswered { offer_id, .. } => {
                self.end_offer(offer_id, OfferEnd::Unanswered, cause());
            }
            ContactFact::OfferFailed { offer_id, reason, .. } => {
                self.end_offer(offer_id, OfferEnd::Failed(*reason), cause());
            }
            ContactFact::OfferWithdrawn { offer_id, .. } => {
                self.end_offer(offer_id, OfferEnd::Withdrawn, cause());
            }
            ContactFact::ContactConnected { offer_id, .. } => self.connected(contact_id, offer_id, cause),
            ContactFact::ContactAbandoned { .. } => {
                self.leave(contact_id, DequeueReason::Abandoned, cause());
            }
            ContactFact::ContactFlowedOut { reason: FlowOutReason::CallbackPromised, .. } => {
                self.leave(contact_id, DequeueReason::Promised, cause());
            }
            ContactFact::ContactFlowedOut { .. } => {
                self.leave(contact_id, DequeueReason::FlowedOut, cause());
            }
            ContactFact::CallbackPromised { company_id, queue_id, number, due_at: Some(_), .. } => {
                let fact = RoutingFact::CallbackArranged {
                    queue_id: queue_id.clone(),
                    callback_id: contact_id.clone(),
                    caller_digest: Some(CallerDigest::of(company_id, number)),
                };
                self.record(fact, cause());
            }
            ContactFact::ContactEnded { .. } => self.leave(contact_id, DequeueReason::Ended, cause()),
            // Any other fact neither begins nor ends a visit or an offer, and routing keeps nothing else of contacts.
            _ => {}
        }
    }

    fn queue(&mut self, recorded: &Recorded<ContactFact>, because: WantedBecause, cause: Cause) {
        let ContactFact::ContactQueueRequested {
            contact_id,
            company_id,
            queue_id,
            visit,
            priority,
            enqueued_at,
            required_skills,
            caller_digest,
            node_id,
            owner,
            keeps_place,
            caller_absent,
        } = &recorded.fact
        else {
            return;
        };
        // The queue may have been retired while the caller heard the greeting.
        let mut plan =
            self.directory.last_queue(queue_id, self.now).map(|queue| queue.plan.clone()).unwrap_or_default();
        let required_skills = self.needed(queue_id, required_skills);
        if self.book.keeps_place(contact_id) {
            plan = plan.resumed(self.now.since(*enqueued_at));
        }
        if *caller_absent {
            plan = plan.for_absent_caller();
        }
        if self.book.promises().settled(contact_id) {
            let there = (CapacityLimit::Queue, self.book.waiting_in(queue_id));
            return self.turn_away(contact_id, queue_id, *visit, node_id, (called_off(), there), cause);
        }
        let keeps_place = *keeps_place || self.book.keeps_place(contact_id);
        let new_call = *visit == 1 && !keeps_place && owner.is_none();
        if let Some(way_out) = new_call.then(|| self.client_centre_exit(contact_id, queue_id)).flatten() {
            let there = (CapacityLimit::Queue, self.book.waiting_in(queue_id));
            return self.turn_away(contact_id, queue_id, *visit, node_id, (way_out, there), cause);
        }
        if let Some(way_out) = self.kept_out(keeps_place, company_id, queue_id, &required_skills, &plan) {
            return self.turn_away(contact_id, queue_id, *visit, node_id, way_out, cause);
        }
        let caller_digest = self.remembers(company_id, queue_id, *caller_digest);
        let rank = rank_of(&plan, *priority, *enqueued_at, contact_id);
        let fact = RoutingFact::ContactQueued {
            contact_id: contact_id.clone(),
            company_id: company_id.clone(),
            queue_id: queue_id.clone(),
            visit: *visit,
            priority: *priority,
            enqueued_at: *enqueued_at,
            required_skills,
            node_id: node_id.clone(),
            place: self.book.place(queue_id, &rank),
            wanted: self
                .owner(owner.as_ref(), because)
                .or_else(|| self.last_agent(&plan, caller_digest, *visit)),
            caller_digest,
            plan,
        };
        self.record(fact, cause);
    }

    /// Seeks the colleague that an agent wants to consult, and no other agent. Without a colleague it seeks any agent of the
    /// queue, ahead of waiting callers: an agent and a caller wait for that one.
    fn consult(&mut self, recorded: &Recorded<ContactFact>, cause: Cause) {
        let ContactFact::ConsultationRequested {
            contact_id,
            company_id,
            queue_id,
            visit,
            colleague_id,
            enqueued_at,
            node_id,
            ..
        } = &recorded.fact
        else {
            return;
        };
        if self.book.waiting(contact_id).is_some() {
            return;
        }
        let required_skills = self.directory.last_queue(queue_id, self.now);
        let required_skills = required_skills.map(|it| it.required_skills.clone()).unwrap_or_default();
        let (plan, priority) =
            (QueuePlan::default(), if colleague_id.is_some() { 0 } else { CONSULTATION_PRIORITY });
        let rank = rank_of(&plan, priority, *enqueued_at, contact_id);
        let fact = RoutingFact::ContactQueued {
            contact_id: contact_id.clone(),
            company_id: company_id.clone(),
            queue_id: queue_id.clone(),
            visit: *visit,
            priority,
            enqueued_at: *enqueued_at,
            required_skills,
            node_id: node_id.clone(),
            place: self.book.place(queue_id, &rank),
            wanted: colleague_id.as_ref().map(|it| self.colleague(it)),
            caller_digest: None,
            plan,
        };
        self.record(fact, cause);
    }

    fn connected(&mut self, contact_id: &ContactId, offer_id: &OfferId, cause: impl Fn() -> Cause) {
        let live = self.book.waiting(contact_id).map(|waiting| waiting.offers.clone()).unwrap_or_default();
        for other in live.iter().filter(|live| *live != offer_id) {
            // There are two cases. The node ended the other offers of the round before it received this one. Or an earlier
            // offer, which the router had given up too soon, was answered, and the later offers are void.
            self.withdraw(other, cause());
        }
        // The conversation stands even when the router had given the offer up.
        if let Some(offer) = self.book.offer(offer_id).filter(|_| live.contains(offer_id)) {
            let fact = RoutingFact::OfferAccepted {
                contact_id: contact_id.clone(),
                offer_id: offer_id.clone(),
                agent_id: offer.agent_id.clone(),
            };
            self.timers.cancel(&Timer::Lapse(offer_id.clone()));
            self.record(fact, cause());
        }
        let promised = self.promised_beside(contact_id);
        self.leave(contact_id, DequeueReason::Answered, cause());
        // The caller had asked to be called back, called again, and is served now.
        promised.inspect(|promised| self.call_off(promised));
    }

    /// Records that a contact has left its queue, or that a contact that was turned away has gone. Its live
    /// offers end with it: the media node has taken them back, or will refuse them when it hears of them.
    fn leave(&mut self, contact_id: &ContactId, reason: DequeueReason, cause: Cause) {
        let (queue_id, visit) = if let Some(waiting) = self.book.waiting(contact_id) {
            let (queue_id, visit, live) = (waiting.queue_id.clone(), waiting.visit, waiting.offers.clone());
            for offer_id in live {
                self.end_offer(&offer_id, OfferEnd::Withdrawn, cause.clone());
            }
            (queue_id, visit)
        } else if let Some(turned_away) = self.book.turned_away(contact_id) {
            (turned_away.queue_id.clone(), turned_away.visit)
        } else {
            return;
        };
        self.underway.is_over(contact_id);
        self.timers.cancel(&Timer::ContactKeptBack(contact_id.clone()));
        self.timers.cancel(&Timer::TurnedAway(contact_id.clone()));
        self.timers.cancel(&Timer::StepBegins(contact_id.clone()));
        self.timers.cancel(&Timer::Leaves(contact_id.clone()));
        self.timers.cancel(&Timer::Wanted(contact_id.clone()));
        self.timers.cancel(&Timer::Unserved(contact_id.clone()));
        let fact = RoutingFact::ContactDequeued { contact_id: contact_id.clone(), queue_id, visit, reason };
        self.record(fact, cause);
    }
}
