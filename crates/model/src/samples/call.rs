//! Sample facts of one call and of the agent who answers it.

use super::{COMPANY, id, phone};
use crate::facts::{
    AgentFact, ContactFact, DequeueReason, FlowOutReason, OfferEnd, ReleaseOutcome, RoutingFact,
};
use crate::vocabulary::{
    AgentId, CallbackTerms, CalledFirst, CallerDigest, CallingHours, Channel, Claim, Clause, CompanyId,
    ContactEndCause, ContactId, Epoch, LegId, Millis, NodeId, OfferId, Owner, Party, QueueId, QueuePlan,
    Timestamp,
};

/// One call: what its facts in all logs have in common. Each method makes one fact of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Call {
    pub contact_id: ContactId,
    pub company_id: CompanyId,
    pub node_id: NodeId,
    pub queue_id: QueueId,
    /// The visit number, from 1.
    pub visit: u32,
    /// Smaller is served first.
    pub priority: i32,
    /// From when its wait counts.
    pub enqueued_at: Timestamp,
    /// What its agent must be able to do.
    pub required_skills: Vec<Clause>,
    /// Identifies a repeat caller.
    pub caller_digest: Option<CallerDigest>,
    /// The agent whose contact it is.
    pub owner: Option<Owner>,
    pub offer_id: OfferId,
    pub agent_id: AgentId,
    pub token: u64,
    pub routing_epoch: Epoch,
    /// When the reservation ends unless the agent answers.
    pub expires_at: Timestamp,
}

/// A call of that name, which waits in `que_orders` for the first time, and the offer of that name to `agt_anna`.
pub fn call(name: &str) -> Call {
    Call {
        contact_id: id(&format!("ctc_{name}")),
        company_id: id(&format!("cmp_{COMPANY}")),
        node_id: id("nod_one"),
        queue_id: id("que_orders"),
        visit: 1,
        priority: 0,
        enqueued_at: Timestamp(0),
        required_skills: Vec::new(),
        caller_digest: None,
        owner: None,
        offer_id: id(&format!("ofr_{name}")),
        agent_id: id("agt_anna"),
        token: 1,
        routing_epoch: Epoch(1),
        expires_at: Timestamp(i64::MAX),
    }
}

fn leg() -> LegId {
    id("leg_one")
}

impl Call {
    /// It came in from +4930123456 to +4930555000.
    pub fn arrived(&self) -> ContactFact {
        ContactFact::ContactArrived {
            contact_id: self.contact_id.clone(),
            company_id: Some(self.company_id.clone()),
            caller: Some(phone("+4930123456")),
            dialled: Some(phone("+4930555000")),
            node_id: self.node_id.clone(),
            sip_call_id: self.contact_id.to_string(),
            flow_id: None,
            directory_revision: 1,
            forwarded_by: None,
        }
    }

    pub fn requested(&self) -> ContactFact {
        ContactFact::ContactQueueRequested {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            visit: self.visit,
            priority: self.priority,
            enqueued_at: self.enqueued_at,
            required_skills: self.required_skills.clone(),
            caller_digest: self.caller_digest,
            node_id: self.node_id.clone(),
            owner: self.owner.clone(),
            keeps_place: false,
            caller_absent: false,
        }
    }

    pub fn declined(&self) -> ContactFact {
        ContactFact::OfferDeclined {
            contact_id: self.contact_id.clone(),
            offer_id: self.offer_id.clone(),
            agent_id: self.agent_id.clone(),
            sip_status: 603,
        }
    }

    /// The agent's phone rang for 15 s.
    pub fn unanswered(&self) -> ContactFact {
        ContactFact::OfferUnanswered {
            contact_id: self.contact_id.clone(),
            offer_id: self.offer_id.clone(),
            agent_id: self.agent_id.clone(),
            rang_ms: Millis::from_secs(15),
        }
    }

    /// Caller and agent hear each other.
    pub fn connected(&self) -> ContactFact {
        ContactFact::ContactConnected {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            visit: self.visit,
            offer_id: self.offer_id.clone(),
            agent_id: self.agent_id.clone(),
            leg_id: leg(),
            waited_ms: Millis::ZERO,
        }
    }

    /// The caller hung up on the agent.
    pub fn disconnected(&self) -> ContactFact {
        ContactFact::ContactDisconnected {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            offer_id: self.offer_id.clone(),
            agent_id: self.agent_id.clone(),
            talked_ms: Millis::ZERO,
            by: Party::Caller,
        }
    }

    /// The caller hung up while it waited.
    pub fn abandoned(&self) -> ContactFact {
        ContactFact::ContactAbandoned {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            visit: self.visit,
            waited_ms: Millis::ZERO,
        }
    }

    /// It left its queue without an agent.
    pub fn flowed_out(&self, reason: FlowOutReason) -> ContactFact {
        ContactFact::ContactFlowedOut {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            visit: self.visit,
            waited_ms: Millis::ZERO,
            reason,
        }
    }

    /// The caller is called back as soon as an agent is free.
    pub fn promised(&self) -> ContactFact {
        ContactFact::CallbackPromised {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            visit: self.visit,
            number: phone("+4930123456"),
            time_zone: "Europe/Berlin".to_owned(),
            terms: CallbackTerms {
                prompt: String::new(),
                first: CalledFirst::Agent,
                attempts_max: 3,
                retry_ms: Millis::from_secs(60),
                ring_ms: Millis::from_secs(30),
                within_ms: Millis::from_secs(3_600),
                hours: CallingHours { from_minute: 0, until_minute: 1_440 },
                trunk_id: None,
            },
            due_at: None,
            owner: self.owner.clone(),
        }
    }

    pub fn placed(&self) -> ContactFact {
        ContactFact::CallPlaced {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            agent_id: self.agent_id.clone(),
        }
    }

    /// The agent asks for the agent of `colleague`, or that agent takes the caller over.
    pub fn consults(&self, colleague: &Call, taken_over: bool) -> ContactFact {
        ContactFact::ConsultationRequested {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            visit: colleague.visit,
            agent_id: self.agent_id.clone(),
            colleague_id: Some(colleague.agent_id.clone()),
            enqueued_at: self.enqueued_at,
            node_id: self.node_id.clone(),
            taken_over,
        }
    }

    /// The agent asks for any agent of the queue of `colleague`.
    pub fn consults_queue(&self, colleague: &Call) -> ContactFact {
        let mut requested = self.consults(colleague, false);
        if let ContactFact::ConsultationRequested { queue_id, colleague_id, .. } = &mut requested {
            (*queue_id, *colleague_id) = (colleague.queue_id.clone(), None);
        }
        requested
    }

    /// The agent answered a colleague's consultation.
    pub fn consultation_began(&self) -> ContactFact {
        ContactFact::ConsultationBegan {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            visit: self.visit,
            offer_id: self.offer_id.clone(),
            agent_id: self.agent_id.clone(),
            leg_id: leg(),
            rang_ms: Millis::ZERO,
        }
    }

    /// The consulted agent left without having talked to the caller.
    pub fn consultation_ended(&self) -> ContactFact {
        ContactFact::ConsultationEnded {
            contact_id: self.contact_id.clone(),
            visit: self.visit,
            agent_id: Some(self.agent_id.clone()),
            talked_ms: Millis::ZERO,
            by: Party::Agent,
        }
    }

    /// The consulted agent hears the caller.
    pub fn joined(&self) -> ContactFact {
        ContactFact::ContactJoined {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            leg_id: leg(),
            offer_id: Some(self.offer_id.clone()),
            agent_id: Some(self.agent_id.clone()),
        }
    }

    /// The agent transferred the caller to the agent of `colleague`, or else to `que_support`.
    pub fn transferred(&self, colleague: Option<&Call>) -> ContactFact {
        ContactFact::ContactTransferred {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            agent_id: self.agent_id.clone(),
            to_queue_id: colleague.is_none().then(|| id("que_support")),
            to_agent_id: colleague.map(|it| it.agent_id.clone()),
            to_number: None,
        }
    }

    pub fn ended(&self, cause: ContactEndCause) -> ContactFact {
        let hung_up = matches!(cause, ContactEndCause::Completed | ContactEndCause::Abandoned);
        ContactFact::ContactEnded {
            contact_id: self.contact_id.clone(),
            company_id: Some(self.company_id.clone()),
            cause,
            by: if hung_up { Party::Caller } else { Party::System },
            sip_status: None,
            rtp_received_count: 0,
            rtp_sent_count: 0,
        }
    }
}

impl Call {
    /// It has the first place in its queue.
    pub fn queued(&self) -> RoutingFact {
        RoutingFact::ContactQueued {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            visit: self.visit,
            priority: self.priority,
            enqueued_at: self.enqueued_at,
            required_skills: self.required_skills.clone(),
            node_id: self.node_id.clone(),
            place: 1,
            plan: QueuePlan::default(),
            caller_digest: self.caller_digest,
            wanted: None,
        }
    }

    /// It is offered to the agent, in the first round.
    pub fn offered(&self) -> RoutingFact {
        RoutingFact::OfferMade {
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            visit: self.visit,
            offer_id: self.offer_id.clone(),
            agent_id: self.agent_id.clone(),
            token: self.token,
            node_id: self.node_id.clone(),
            expires_at: self.expires_at,
            round: 1,
            passed_over: Vec::new(),
            ring_many: false,
            claim: Claim::InOrder,
        }
    }

    /// The agent took the offer.
    pub fn taken(&self) -> RoutingFact {
        RoutingFact::OfferAccepted {
            contact_id: self.contact_id.clone(),
            offer_id: self.offer_id.clone(),
            agent_id: self.agent_id.clone(),
        }
    }

    /// The offer is over, and the call waits on.
    pub fn missed(&self, end: OfferEnd) -> RoutingFact {
        RoutingFact::OfferEnded {
            contact_id: self.contact_id.clone(),
            offer_id: self.offer_id.clone(),
            agent_id: self.agent_id.clone(),
            end,
        }
    }

    pub fn dequeued(&self, reason: DequeueReason) -> RoutingFact {
        RoutingFact::ContactDequeued {
            contact_id: self.contact_id.clone(),
            queue_id: self.queue_id.clone(),
            visit: self.visit,
            reason,
        }
    }
}

/// What agent-state writes.
impl Call {
    pub fn reserved(&self) -> AgentFact {
        AgentFact::AgentReserved {
            agent_id: self.agent_id.clone(),
            offer_id: self.offer_id.clone(),
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            token: self.token,
            node_id: self.node_id.clone(),
            routing_epoch: self.routing_epoch,
            expires_at: self.expires_at,
            channel: Channel::Voice,
        }
    }

    pub fn accepted(&self) -> AgentFact {
        AgentFact::ReservationAccepted {
            agent_id: self.agent_id.clone(),
            offer_id: self.offer_id.clone(),
            contact_id: self.contact_id.clone(),
            token: self.token,
        }
    }

    /// The call is put on hold, or retrieved.
    pub fn held(&self, on_hold: bool) -> AgentFact {
        let (agent_id, offer_id) = (self.agent_id.clone(), self.offer_id.clone());
        let (contact_id, token) = (self.contact_id.clone(), self.token);
        match on_hold {
            true => AgentFact::ReservationHeld { agent_id, offer_id, contact_id, token, consulting: false },
            false => AgentFact::ReservationRetrieved { agent_id, offer_id, contact_id, token },
        }
    }

    /// The agent talks to another person while the caller waits.
    pub fn consulting(&self) -> AgentFact {
        AgentFact::ReservationHeld {
            agent_id: self.agent_id.clone(),
            offer_id: self.offer_id.clone(),
            contact_id: self.contact_id.clone(),
            token: self.token,
            consulting: true,
        }
    }

    /// The media node is lost. The reservation ends at `resolves_at`, unless the node returns or another takes over.
    pub fn unconfirmed(&self, resolves_at: i64) -> AgentFact {
        AgentFact::ReservationUnconfirmed {
            agent_id: self.agent_id.clone(),
            offer_id: self.offer_id.clone(),
            contact_id: self.contact_id.clone(),
            token: self.token,
            resolves_at: Timestamp(resolves_at),
        }
    }

    pub fn released(&self, outcome: ReleaseOutcome) -> AgentFact {
        AgentFact::ReservationReleased {
            agent_id: self.agent_id.clone(),
            offer_id: self.offer_id.clone(),
            contact_id: self.contact_id.clone(),
            token: self.token,
            outcome,
        }
    }

    /// The agent has wrap-up, until that time.
    pub fn wrapping_up(&self, ends_at: i64) -> AgentFact {
        AgentFact::WrapUpStarted {
            agent_id: self.agent_id.clone(),
            offer_id: self.offer_id.clone(),
            contact_id: self.contact_id.clone(),
            company_id: self.company_id.clone(),
            queue_id: self.queue_id.clone(),
            ends_at: Some(Timestamp(ends_at)),
            channel: Channel::Voice,
        }
    }

    pub fn wrapped_up(&self) -> AgentFact {
        AgentFact::WrapUpEnded {
            agent_id: self.agent_id.clone(),
            offer_id: self.offer_id.clone(),
            contact_id: self.contact_id.clone(),
            finished_by_agent: false,
            wrap_up_code: String::new(),
        }
    }
}
