//! What the fold yields: the slices of one offer, and the slices between contacts.

use crate::slice::{WorkActivity, WorkSlice, WorkTime};
use trunkline_model::facts::Meta;
use trunkline_model::vocabulary::{
    AgentId, Channel, CompanyId, ContactId, EventId, Millis, OfferId, QueueId, SessionId, Timestamp,
};

/// An agent's work under one offer, from the first ring to the end of wrap-up; or one stand-by.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Work {
    pub subject: Subject,
    /// The session whose time the slices share; `None` for work that the agents log has outside any session, or lacks.
    pub session_id: Option<SessionId>,
    /// In order, without gap or overlap. The moment between a hang-up and the release is idle, and no work for the company.
    pub slices: Vec<WorkSlice>,
    /// The agent's answer; `None` for an offer that only rang, and for a stand-by.
    pub accepted: Option<Mark>,
    /// `None` if the agent was never connected.
    pub conversation: Option<Conversation>,
    /// The wrap-up code that the agent chose; empty for none.
    pub wrap_up_code: String,
    /// The last fact; `None` while the work goes on.
    pub ended: Option<Mark>,
    /// Trace context of that fact.
    pub traceparent: String,
}

/// Whose work it is, and for whom.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Subject {
    pub agent_id: AgentId,
    pub offer_id: OfferId,
    /// `None` for a stand-by.
    pub contact_id: Option<ContactId>,
    pub company_id: CompanyId,
    /// The queue through which the agent was reserved.
    pub queue_id: QueueId,
    pub channel: Channel,
}

/// The bounds of an agent's time on the line, on the clock of the slices.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Conversation {
    /// The agent was connected to the customer, or to the consulting agent.
    pub began: Mark,
    /// The agent first heard the customer; `None` for a colleague that was only consulted.
    pub joined: Option<Mark>,
    /// `None` while the agent is on the line.
    pub ended: Option<Mark>,
    /// What was added to the times of the contacts log to get these.
    pub clock_offset: Millis,
}

/// A fact that begins or ends a span of time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mark {
    pub at: Timestamp,
    pub event_id: EventId,
}

/// A slice of a session in which the agent has no offer: idle, paused or outage.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Between {
    pub agent_id: AgentId,
    pub slice: WorkSlice,
    /// Of a pause; else empty.
    pub reason: String,
}

impl Work {
    pub fn contact_time(&self) -> WorkTime {
        WorkTime::of_contact(&self.slices)
    }

    pub fn agent_time(&self) -> WorkTime {
        WorkTime::of_agent(&self.slices)
    }

    /// The slices that are the company's: all but idle time.
    pub fn worked(&self) -> impl Iterator<Item = &WorkSlice> {
        self.slices.iter().filter(|it| it.activity != WorkActivity::Idle)
    }
}

impl Mark {
    pub fn of(meta: &Meta) -> Self {
        Self { at: meta.occurred_at, event_id: meta.event_id.clone() }
    }
}

trunkline_model::saved_records! {
    Work { subject, session_id, slices, accepted, conversation, wrap_up_code, ended, traceparent }
    Subject { agent_id, offer_id, contact_id, company_id, queue_id, channel }
    Conversation { began, joined, ended, clock_offset }
    Mark { at, event_id }
}
