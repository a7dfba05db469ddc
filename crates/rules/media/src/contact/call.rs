//! What a contact has in every phase, and the facts of its arrival, queue request and end.

use super::Contact;
use super::callback::Callback;
use super::ivr::IvrResult;
use crate::input::{IncomingCall, Plan, Service};
use trunkline_model::facts::{ContactFact, FlowOutReason};
use trunkline_model::vocabulary::{
    CallerDigest, CompanyId, ContactEndCause, ContactId, LegId, Millis, NodeId, Owner, Party, Timestamp,
};

#[derive(Debug)]
pub(super) struct Call {
    pub contact_id: ContactId,
    pub node_id: NodeId,
    pub leg_id: LegId,
    pub company_id: Option<CompanyId>,
    pub caller_digest: Option<CallerDigest>,
    pub callback: Option<Callback>,
    /// The agent that the contact waits for first.
    pub owner: Option<Owner>,
    /// Whether an agent has transferred the caller. A queue then admits the contact however full it is.
    pub transferred: bool,
    pub ivr: IvrResult,
}

impl Call {
    pub fn arrive(invited: IncomingCall) -> (Self, ContactFact, Plan) {
        let IncomingCall {
            contact_id,
            node_id,
            leg_id,
            sip_call_id,
            caller,
            dialled,
            forwarded_by,
            directory_revision,
            plan,
        } = invited;
        let (company_id, flow_id) = match &plan {
            Plan::Refuse { company_id, flow_id, .. } => (company_id.clone(), flow_id.clone()),
            Plan::Serve(service) => (Some(service.company_id.clone()), service.flow_id.clone()),
        };
        let both = company_id.as_ref().zip(caller.as_ref());
        let caller_digest = both.map(|(company_id, caller)| CallerDigest::of(company_id, caller));
        let ivr = IvrResult::between(caller.clone(), dialled.clone());
        let arrived = ContactFact::ContactArrived {
            contact_id: contact_id.clone(),
            company_id: company_id.clone(),
            caller,
            dialled,
            node_id: node_id.clone(),
            sip_call_id,
            flow_id,
            directory_revision,
            forwarded_by,
        };
        let call = Self {
            contact_id,
            node_id,
            leg_id,
            company_id,
            caller_digest,
            callback: None,
            owner: None,
            transferred: false,
            ivr,
        };
        (call, arrived, plan)
    }

    pub fn queue_requested(&self, service: &Service, visit: u32, enqueued_at: Timestamp) -> ContactFact {
        ContactFact::ContactQueueRequested {
            contact_id: self.contact_id.clone(),
            company_id: service.company_id.clone(),
            queue_id: service.queue.queue_id.clone(),
            visit,
            priority: self.ivr.priority_in(&service.queue),
            enqueued_at,
            required_skills: service.queue.required_skills.clone(),
            caller_digest: self.caller_digest,
            node_id: self.node_id.clone(),
            owner: self.owner.clone(),
            keeps_place: self.callback.is_some() || self.transferred,
            caller_absent: self.callback.as_ref().is_some_and(|it| !it.on_line),
        }
    }

    /// Requests the queue for a contact that goes back to the place it had.
    pub fn queue_requested_again(
        &self,
        service: &Service,
        visit: u32,
        enqueued_at: Timestamp,
    ) -> ContactFact {
        let mut requested = self.queue_requested(service, visit, enqueued_at);
        if let ContactFact::ContactQueueRequested { keeps_place, .. } = &mut requested {
            *keeps_place = true;
        }
        requested
    }

    pub fn ended(&self, cause: ContactEndCause, by: Party, sip_status: Option<u16>) -> ContactFact {
        ContactFact::ContactEnded {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            cause: self.ivr.cause(cause),
            by,
            sip_status,
            rtp_received_count: 0,
            rtp_sent_count: 0,
        }
    }
}

impl Contact {
    /// All facts of a call that the node refused with 503 at `at`. Within business hours it visits its flow's queue, because reports
    /// count visits. Empty for a call that no node would have served.
    pub fn refused(at: Timestamp, invited: IncomingCall) -> Vec<ContactFact> {
        let (call, arrived, Plan::Serve(service)) = Call::arrive(invited) else { return Vec::new() };
        let mut facts = vec![arrived];
        if service.hours.as_ref().is_none_or(|(_, open)| *open) {
            facts.push(call.queue_requested(&service, 1, at));
            facts.push(ContactFact::ContactFlowedOut {
                contact_id: call.contact_id.clone(),
                company_id: service.company_id,
                queue_id: service.queue.queue_id,
                visit: 1,
                waited_ms: Millis::ZERO,
                reason: FlowOutReason::MediaLost,
            });
        }
        let cause = ContactEndCause::Overloaded;
        facts.push(call.ended(cause, Party::System, Some(cause.sip_status())));
        facts
    }
}
