//! The pieces of work that billing prices, as [`Meter`](crate::Meter) finds them in the facts.
//!
//! Agents' time is a sum of work slices (`agent_time.rs`). The other modules find what is no agent's work: a caller's time without
//! an agent, messages, their delivery, exemptions, and the attempts of campaigns.

mod agent_time;
mod caller_time;
pub(crate) mod campaign;
pub(crate) mod delivery;
pub(crate) mod exemption;
pub(crate) mod message;
pub(crate) mod meter;
mod saved;

use crate::work::campaign::CountedAttempt;
use crate::work::delivery::DeliveryUpdate;
use crate::work::message::CountedMessage;
use trunkline_model::facts::{Activity, CompletionResult, Measure, Meta, UsageUnit, WorkSpan};
use trunkline_model::vocabulary::{
    AgentId, Channel, CompanyId, ContactId, EventId, ItemId, Millis, QueueId, SessionId, Timestamp,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Work {
    /// The id of its item. It is deterministic, so the same work gives the same item.
    pub item_id: ItemId,
    /// The unit in which one-price contracts charge it; `None` for a caller's time without an agent, which only tariffs charge.
    pub unit: Option<UsageUnit>,
    /// The company; `None` for a session, which belongs to the company whose team the agent is in.
    pub company_id: Option<CompanyId>,
    /// The agent; `None` for a caller's time without an agent.
    pub agent_id: Option<AgentId>,
    /// The contact; `None` for a session.
    pub contact_id: Option<ContactId>,
    /// In which session; only for a session.
    pub session_id: Option<SessionId>,
    /// The time that a contract with one price charges, or the contradiction that prevents measuring it.
    pub measured: Result<Millis, Contradiction>,
    /// The spans that add up to that, each as begin and end.
    pub spans: Vec<(Timestamp, Timestamp)>,
    /// The activities, for tariffs: ringing, talk, hold, wrap-up, outage.
    pub activities: Vec<WorkSpan>,
    /// The queue; `None` for a session.
    pub queue_id: Option<QueueId>,
    /// The wrap-up code that the agent chose; empty if none.
    pub wrap_up_code: String,
    /// The language of an interpreter's time; empty for other work.
    pub language: String,
    /// The contact's channel; a call if there is no contact.
    pub channel: Channel,
    /// Set only for what takes no time.
    pub piece: Option<Piece>,
    /// The time of its first fact: the agent's answer, for an agent's work. The ids of its parts count from here.
    pub began_at: Timestamp,
    /// The time of its last fact.
    pub ended_at: Timestamp,
    /// When the agent was connected, which dates the work; `None` if no agent was.
    pub connected_at: Option<Timestamp>,
    /// Whether one of the two logs lacks the work, so that the other alone gave its times.
    pub presumed: bool,
    /// The facts that bound it; for a contradiction, the contradictory fact.
    pub causes: Vec<EventId>,
    /// Trace context of the fact that ended it.
    pub traceparent: String,
}

/// A span of time: its start, and its end (exclusive).
pub(super) type Window = (Timestamp, Timestamp);

/// Work that is counted and not timed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Piece {
    Message(CountedMessage),
    Attempt(CountedAttempt),
    /// No price counts it, and it makes its contact free.
    Exemption(CompletionResult),
    /// No price counts it, and it can make a message or an attempt free.
    Delivery(DeliveryUpdate),
}

impl Piece {
    pub(crate) fn counts_for(self, measure: Measure) -> bool {
        match self {
            Self::Message(message) => message.counts_for(measure),
            Self::Attempt(attempt) => attempt.counts_for(measure),
            Self::Exemption(_) | Self::Delivery(_) => false,
        }
    }
}

/// Why work cannot be measured.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, thiserror::Error)]
pub enum Contradiction {
    #[error("the conversation ended without having begun")]
    DisconnectedWithoutConnect,
    #[error("the session ended without having begun")]
    SignedOutWithoutSignIn,
    #[error("another session of the agent began before this one ended")]
    NeverSignedOut,
    #[error("the work ended before it began")]
    EndsBeforeItBegins,
}

impl Work {
    /// A piece at the instant of a fact, without a contact.
    fn of_piece(
        item_id: ItemId,
        company_id: &CompanyId,
        queue_id: &QueueId,
        piece: Piece,
        meta: &Meta,
    ) -> Self {
        Self {
            item_id,
            unit: None,
            company_id: Some(company_id.clone()),
            agent_id: None,
            contact_id: None,
            session_id: None,
            measured: Ok(Millis::ZERO),
            spans: Vec::new(),
            activities: Vec::new(),
            queue_id: Some(queue_id.clone()),
            wrap_up_code: String::new(),
            language: String::new(),
            channel: Channel::Voice,
            piece: Some(piece),
            began_at: meta.occurred_at,
            ended_at: meta.occurred_at,
            connected_at: None,
            presumed: false,
            causes: vec![meta.event_id.clone()],
            traceparent: meta.traceparent.clone(),
        }
    }

    /// The part of its measured time that is within a window.
    pub(super) fn within(&self, (from, to): Window) -> Millis {
        let spans = self.spans.iter().map(|(begin, end)| (from.max(*begin), to.min(*end)));
        spans.filter(|(begin, end)| begin < end).map(|(begin, end)| end.since(begin)).sum()
    }

    pub(super) fn activities_within(&self, (from, to): Window) -> Vec<WorkSpan> {
        let spans =
            self.activities.iter().map(|it| WorkSpan { from: it.from.max(from), to: it.to.min(to), ..*it });
        spans.filter(|it| it.from < it.to).collect()
    }

    /// The time of one activity within a window.
    pub(super) fn time_of(&self, activity: Activity, window: Window) -> Millis {
        let spans = self.activities_within(window);
        spans.iter().filter(|it| it.activity == activity).map(|it| it.to.since(it.from)).sum()
    }

    pub(super) fn outage(&self, window: Window) -> Millis {
        self.time_of(Activity::Lost, window)
    }
}

/// The item of one piece of work: `itm_<kind>-<name of what was done>`. `None` when that name is too long for an id.
fn item_id(kind: char, subject: &str) -> Option<ItemId> {
    let name = subject.split_once('_').map_or(subject, |(_, name)| name);
    ItemId::from_name(&format!("{kind}-{name}")).ok()
}
