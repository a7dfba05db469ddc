//! One queue's or one agent's part in a contact.

use crate::facts::FlowOutReason;
use crate::vocabulary::{AgentId, CompanyId, Millis, OfferId, QueueId, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueueSegment {
    /// The visit's number within the contact, from 1. A call to a named colleague takes a number too, so there may be gaps.
    pub visit: u32,
    pub company_id: CompanyId,
    pub queue_id: QueueId,
    pub entry: QueueEntry,
    pub entered_at: Timestamp,
    /// How the visit ended; `None` while the contact waits.
    pub exit: Option<QueueExit>,
}

impl QueueSegment {
    /// The wait in this queue; `None` while the contact waits.
    pub fn waited_ms(&self) -> Option<Millis> {
        self.exit.as_ref().map(|exit| exit.at.since(self.entered_at))
    }

    /// Whether the agent of this offer answered the visit.
    pub fn answered_by(&self, offer_id: &OfferId) -> bool {
        matches!(&self.exit, Some(QueueExit { outcome: QueueOutcome::Answered(it), .. }) if it == offer_id)
    }

    pub fn outcome_name(&self) -> &'static str {
        match self.exit.as_ref().map(|exit| &exit.outcome) {
            None => "waiting",
            Some(QueueOutcome::Answered(_)) => "answered",
            Some(QueueOutcome::Abandoned) => "abandoned",
            Some(QueueOutcome::FlowedOut(_)) => "flowed_out",
        }
    }

    /// Why the contact left without an agent, if it did.
    pub fn flow_out_reason(&self) -> Option<FlowOutReason> {
        match self.exit.as_ref()?.outcome {
            QueueOutcome::FlowedOut(reason) => Some(reason),
            QueueOutcome::Answered(_) | QueueOutcome::Abandoned => None,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum QueueEntry {
    /// The first queue of an inbound contact.
    First,
    /// The previous queue sent the caller on without an agent. The caller's wait continues.
    Overflow,
    /// An agent transferred the caller. A new wait begins: the caller's, or in a warm transfer the agent's for a colleague.
    Transfer,
    /// The contact had an agent and returned without a transfer, as an e-mail does after its agent signs out. Work on a case
    /// begins so.
    Requeue,
    /// The caller is owed a callback and holds no line.
    Callback,
    /// An agent or a campaign called the customer.
    Outbound,
    /// An agent consults the queue, and keeps the caller. The visit becomes a [`Transfer`](Self::Transfer) when the agent
    /// hands the caller over to the colleague that answered it.
    Consultation,
}

impl QueueEntry {
    /// Every entry. Stored rows hold a position in this list, so new entries go at the end.
    pub const ALL: [Self; 7] = [
        Self::First,
        Self::Overflow,
        Self::Transfer,
        Self::Requeue,
        Self::Callback,
        Self::Outbound,
        Self::Consultation,
    ];

    /// Whether the centre calls the customer in this visit.
    pub const fn dials(self) -> bool {
        matches!(self, Self::Callback | Self::Outbound)
    }

    /// The name in the API and in exports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::First => "first",
            Self::Overflow => "overflow",
            Self::Transfer => "transfer",
            Self::Requeue => "requeue",
            Self::Callback => "callback",
            Self::Outbound => "outbound",
            Self::Consultation => "consultation",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueueExit {
    pub at: Timestamp,
    pub outcome: QueueOutcome,
}

/// The three ways in which a queue visit ends.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum QueueOutcome {
    Answered(OfferId),
    /// The caller hung up.
    Abandoned,
    /// The plan, the operator or a fault took the contact out.
    FlowedOut(FlowOutReason),
}

/// One agent's part in a contact, under one offer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AgentSegment {
    /// The offer, which also names the agent's reservation in the agents log.
    pub offer_id: OfferId,
    pub agent_id: AgentId,
    /// The visit that the agent answered; for a colleague that was called by name, the visit of the agent that called.
    /// Its queue is that of the agent's reservation.
    pub visit: u32,
    /// The agent's role so far: a consulted colleague may become a conference member, then a transfer's target.
    pub role: AgentRole,
    /// When the agent was connected to the caller, or to the consulting agent.
    pub began_at: Timestamp,
    /// When the agent first heard the caller; `None` for a colleague that was only consulted.
    pub joined_at: Option<Timestamp>,
    /// When the agent left; `None` while the agent is on the line.
    pub ended_at: Option<Timestamp>,
    /// The agent left by transferring the caller. Losing the caller to a supervisor is no transfer.
    pub transferred: bool,
}

impl AgentSegment {
    /// The agent's time on the line, with hold and consultation; `None` until the agent leaves.
    pub fn connected_ms(&self) -> Option<Millis> {
        self.ended_at.map(|at| at.since(self.began_at))
    }
}

/// Why an agent took part in a contact.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum AgentRole {
    /// The first agent that was connected to the customer. A contact has at most one.
    FirstHandler,
    /// Answered the caller from a queue after a blind transfer.
    BlindTransfer,
    /// Was consulted, and then got the caller.
    WarmTransfer,
    /// Talked to the consulting agent only.
    Consulted,
    /// Joined the caller and the consulting agent, and did not get the caller.
    Conference,
    /// A supervisor that took the caller over.
    Takeover,
    /// Answered a contact that had returned to a queue without a transfer.
    Requeued,
}

impl AgentRole {
    /// Every role. Stored rows hold a position in this list, so new roles go at the end.
    pub const ALL: [Self; 7] = [
        Self::FirstHandler,
        Self::BlindTransfer,
        Self::WarmTransfer,
        Self::Consulted,
        Self::Conference,
        Self::Takeover,
        Self::Requeued,
    ];

    /// The name in the API and in exports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::FirstHandler => "first_handler",
            Self::BlindTransfer => "blind_transfer",
            Self::WarmTransfer => "warm_transfer",
            Self::Consulted => "consulted",
            Self::Conference => "conference",
            Self::Takeover => "takeover",
            Self::Requeued => "requeued",
        }
    }

    /// Whether the agent was in charge of the contact. Consulted colleagues and conference members only assist: their
    /// time is work time, but they handled no contact.
    pub const fn handles(self) -> bool {
        !matches!(self, Self::Consulted | Self::Conference)
    }
}

crate::saved_records! {
    QueueSegment { visit, company_id, queue_id, entry, entered_at, exit }
    QueueExit { at, outcome }
    AgentSegment { offer_id, agent_id, visit, role, began_at, joined_at, ended_at, transferred }
}

crate::saved_choices! {
    QueueEntry { First, Overflow, Transfer, Requeue, Callback, Outbound, Consultation }
    QueueOutcome { Answered(offer_id), Abandoned, FlowedOut(reason) }
    AgentRole { FirstHandler, BlindTransfer, WarmTransfer, Consulted, Conference, Takeover, Requeued }
}
