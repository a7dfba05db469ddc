//! An imported call as facts of the contacts log.

use trunkline_model::facts::{ContactFact, FlowOutReason};
use trunkline_model::vocabulary::{
    AgentId, CompanyId, ContactEndCause, ContactId, LegId, Millis, Party, PhoneNumber, Timestamp,
};

use super::{Import, id};
use crate::cdr::{Call, Outcome};

/// The facts of one call, while they are made.
struct Timeline<'a> {
    import: &'a Import,
    position: usize,
    call: &'a Call,
    contact_id: ContactId,
    company_id: CompanyId,
    facts: Vec<(Timestamp, ContactFact)>,
    /// The segment whose agent has the caller, and since when.
    handler: Option<(usize, Timestamp)>,
    /// When the latest visit or consultation began.
    requested_at: Timestamp,
}

impl Import {
    /// The facts of the call at a position, in order.
    pub fn contact_facts(&self, position: usize) -> Vec<(Timestamp, ContactFact)> {
        let call = &self.calls[position];
        let mut timeline = Timeline {
            import: self,
            position,
            call,
            contact_id: self.contact_id(position),
            company_id: self.company_id.clone(),
            facts: Vec::new(),
            handler: None,
            requested_at: call.started_at,
        };
        timeline.arrive();
        for (nth, segment) in call.segments.iter().enumerate() {
            match timeline.handler {
                Some((handler, since)) if segment.dequeued_at() < call.segments[handler].ended_at() => {
                    timeline.consult(nth, handler, since);
                }
                _ => timeline.visit(nth),
            }
        }
        timeline.end();
        timeline.facts.sort_by_key(|(at, _)| *at);
        timeline.facts
    }
}

impl Timeline<'_> {
    fn arrive(&mut self) {
        let (at, customer) = (self.call.started_at, self.call.customer.as_str());
        let arrived = ContactFact::ContactArrived {
            contact_id: self.contact_id.clone(),
            company_id: Some(self.company_id.clone()),
            caller: PhoneNumber::parse(customer).ok().or_else(|| PhoneNumber::as_sent(customer)),
            dialled: None,
            node_id: self.import.node_id(),
            sip_call_id: self.call.id.clone(),
            flow_id: None,
            directory_revision: 0,
            forwarded_by: None,
        };
        self.facts.push((at, arrived));
        if self.call.outbound && !self.call.segments.is_empty() {
            let placed = ContactFact::CallPlaced {
                contact_id: self.contact_id.clone(),
                company_id: self.company_id.clone(),
                queue_id: self.import.queue_id(self.position, 0),
                agent_id: self.agent_id(0),
            };
            self.facts.push((at, placed));
        }
    }

    /// A wait in a queue. An agent that had the caller has transferred it there.
    fn visit(&mut self, nth: usize) {
        let segment = &self.call.segments[nth];
        let (queue_id, visit, waited_ms) =
            (self.import.queue_id(self.position, nth), nth as u32 + 1, segment.wait);
        self.hand_over(Some(nth), false);
        let (contact_id, company_id) = (self.contact_id.clone(), self.company_id.clone());
        let requested = ContactFact::ContactQueueRequested {
            contact_id: contact_id.clone(),
            company_id: company_id.clone(),
            queue_id: queue_id.clone(),
            visit,
            priority: 0,
            enqueued_at: self.call.segments[0].queued_at,
            required_skills: Vec::new(),
            caller_digest: None,
            node_id: self.import.node_id(),
            owner: None,
            keeps_place: false,
            caller_absent: false,
        };
        let left = match (&segment.outcome, self.flow_out_reason(nth)) {
            (Outcome::Answered(_), _) => {
                self.handler = Some((nth, segment.dequeued_at()));
                let (offer_id, agent_id) = (self.import.offer_id(self.position, nth), self.agent_id(nth));
                let leg_id = self.leg_id(nth);
                ContactFact::ContactConnected {
                    contact_id,
                    company_id,
                    queue_id,
                    visit,
                    offer_id,
                    agent_id,
                    leg_id,
                    waited_ms,
                }
            }
            (_, Some(reason)) => {
                ContactFact::ContactFlowedOut { contact_id, company_id, queue_id, visit, waited_ms, reason }
            }
            (_, None) => ContactFact::ContactAbandoned { contact_id, company_id, queue_id, visit, waited_ms },
        };
        self.requested_at = segment.queued_at;
        self.facts.extend([(segment.queued_at, requested), (segment.dequeued_at(), left)]);
    }

    /// Why an unanswered visit ended; `None` when the caller abandoned it.
    fn flow_out_reason(&self, nth: usize) -> Option<FlowOutReason> {
        let reached = self.call.segments[..nth].iter().any(|it| it.handling().is_some());
        match self.call.segments[nth].outcome {
            _ if self.call.outbound && !reached => Some(FlowOutReason::CallbackFailed),
            _ if nth + 1 < self.call.segments.len() => Some(FlowOutReason::Overflowed),
            Outcome::FlowedOut => Some(FlowOutReason::WaitedTooLong),
            Outcome::Abandoned | Outcome::Answered(_) => None,
        }
    }

    /// A colleague answers while the handler has the caller. A colleague that stays longer takes over: a warm transfer.
    fn consult(&mut self, nth: usize, handler: usize, since: Timestamp) {
        let (segment, handler_left_at) = (&self.call.segments[nth], self.call.segments[handler].ended_at());
        let (contact_id, company_id) = (self.contact_id.clone(), self.company_id.clone());
        let (queue_id, visit) = (self.import.queue_id(self.position, nth), nth as u32 + 1);
        let (offer_id, agent_id, leg_id) =
            (self.import.offer_id(self.position, nth), self.agent_id(nth), self.leg_id(nth));
        self.requested_at = segment.queued_at.max(since).max(self.requested_at).min(segment.dequeued_at());
        let requested = ContactFact::ConsultationRequested {
            contact_id: contact_id.clone(),
            company_id: company_id.clone(),
            queue_id: queue_id.clone(),
            visit,
            agent_id: self.agent_id(handler),
            colleague_id: Some(agent_id.clone()),
            enqueued_at: self.call.segments[0].queued_at,
            node_id: self.import.node_id(),
            taken_over: false,
        };
        let began = ContactFact::ConsultationBegan {
            contact_id: contact_id.clone(),
            company_id: company_id.clone(),
            queue_id: queue_id.clone(),
            visit,
            offer_id: offer_id.clone(),
            agent_id: agent_id.clone(),
            leg_id: leg_id.clone(),
            rang_ms: segment.handling().map_or(Millis::ZERO, |it| it.ring),
        };
        self.facts.extend([(self.requested_at, requested), (segment.dequeued_at(), began)]);
        if segment.ended_at() <= handler_left_at {
            let talked_ms = segment.ended_at().since(segment.dequeued_at());
            let ended = ContactFact::ConsultationEnded {
                contact_id,
                visit,
                agent_id: Some(agent_id),
                talked_ms,
                by: Party::Agent,
            };
            self.facts.push((segment.ended_at(), ended));
            return;
        }
        let (offer_id, agent_id) = (Some(offer_id), Some(agent_id));
        let joined =
            ContactFact::ContactJoined { contact_id, company_id, queue_id, leg_id, offer_id, agent_id };
        self.facts.push((handler_left_at, joined));
        self.hand_over(Some(nth), true);
        self.handler = Some((nth, handler_left_at));
    }

    /// Ends the handler's conversation, with a transfer to the agent (`warm`) or the queue of the segment `next`.
    fn hand_over(&mut self, next: Option<usize>, warm: bool) {
        let Some((nth, since)) = self.handler.take() else { return };
        let (at, queue_id) = (self.call.segments[nth].ended_at(), self.import.queue_id(self.position, nth));
        let disconnected = ContactFact::ContactDisconnected {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: queue_id.clone(),
            offer_id: self.import.offer_id(self.position, nth),
            agent_id: self.agent_id(nth),
            talked_ms: at.since(since),
            by: if next.is_some() { Party::Agent } else { Party::Caller },
        };
        let transferred = next.map(|next| ContactFact::ContactTransferred {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id,
            agent_id: self.agent_id(nth),
            to_queue_id: (!warm).then(|| self.import.queue_id(self.position, next)),
            to_agent_id: warm.then(|| self.agent_id(next)),
            to_number: None,
        });
        self.facts.extend([disconnected].into_iter().chain(transferred).map(|fact| (at, fact)));
    }

    fn end(&mut self) {
        let cause = match self.call.segments.len().checked_sub(1) {
            None => ContactEndCause::LeftInFlow,
            Some(_) if self.handler.is_some() => ContactEndCause::Completed,
            Some(last) => match self.flow_out_reason(last) {
                Some(FlowOutReason::CallbackFailed) => ContactEndCause::NotReached,
                Some(_) => ContactEndCause::FlowedOut,
                None => ContactEndCause::Abandoned,
            },
        };
        self.hand_over(None, false);
        let by_system = matches!(cause, ContactEndCause::NotReached | ContactEndCause::FlowedOut);
        let ended = ContactFact::ContactEnded {
            contact_id: self.contact_id.clone(),
            company_id: Some(self.company_id.clone()),
            cause,
            by: if by_system { Party::System } else { Party::Caller },
            sip_status: None,
            rtp_received_count: 0,
            rtp_sent_count: 0,
        };
        self.facts.push((self.call.ended_at, ended));
    }

    /// The records do not say which agent placed a call that was not answered.
    fn agent_id(&self, nth: usize) -> AgentId {
        self.import.handlers.get(&(self.position, nth)).cloned().unwrap_or_else(|| id("agt_unknown"))
    }

    fn leg_id(&self, nth: usize) -> LegId {
        id(&format!("leg_import-{}-{:08}-{nth}", self.import.name, self.position))
    }
}
