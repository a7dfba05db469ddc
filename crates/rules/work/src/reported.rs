//! What reports have counted in a month, contact by contact. Reporting produces it, and billing reconciles it with the ledger.

use crate::slice::WorkSlice;
use trunkline_model::facts::Activity;
use trunkline_model::vocabulary::{AgentId, Channel, ContactId, Millis, OfferId, QueueId, Timestamp};

/// A month's report as a whole.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ReportedMonth {
    /// Start and end (exclusive), in the zone of reports.
    pub period: (Timestamp, Timestamp),
    /// The report's totals.
    pub total: HandledTotals,
    /// The part of them whose contacts retention has removed.
    pub removed: HandledTotals,
    /// Every removed contact ended before this time; `None` if none was removed.
    pub removed_until: Option<Timestamp>,
    /// The timesheets of the company's team.
    pub agents: Vec<ReportedAgent>,
}

/// The figures of a report from which a reconciliation starts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct HandledTotals {
    pub handled_count: u64,
    pub talk_ms: Millis,
    pub hold_ms: Millis,
    pub wrap_up_ms: Millis,
    /// No part of the handle time.
    pub outage_ms: Millis,
}

/// A contact as reports have it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReportedContact {
    pub contact_id: ContactId,
    pub arrived_at: Timestamp,
    pub channel: Channel,
    /// Its final result; empty for none.
    pub wrap_up_code: String,
    /// `None` while it or its work goes on.
    pub ended_at: Option<Timestamp>,
    /// What the month's report counts of it. Reports date work by the start of the wait that led to it.
    pub counted: HandledTotals,
    /// What the reports of other months count of it.
    pub elsewhere: HandledTotals,
    /// The handle time that reports by queue count, in any month.
    pub queues: Vec<(QueueId, Millis)>,
    /// In the order of the answers.
    pub work: Vec<ReportedWork>,
    pub caller_times: Vec<ReportedCallerTime>,
}

/// A caller's conversation with a voice bot or an interpreter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReportedCallerTime {
    pub activity: Activity,
    pub queue_id: QueueId,
    /// The interpreter's language; empty for a bot.
    pub language: String,
    /// Whether the interpreter line's invoice is passed on.
    pub passed_on: bool,
    /// Talk and outages, in order.
    pub slices: Vec<WorkSlice>,
}

/// An agent's work under an accepted offer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReportedWork {
    pub offer_id: OfferId,
    pub queue_id: QueueId,
    pub accepted_at: Timestamp,
    /// When the agent first heard the customer; `None` if never.
    pub joined_at: Option<Timestamp>,
    /// Whether the agent was in charge of the contact.
    pub handling: bool,
    pub finished: bool,
    pub wrap_up_code: String,
    pub slices: Vec<WorkSlice>,
}

/// An agent's time signed in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReportedAgent {
    pub agent_id: AgentId,
    /// In order, without overlap.
    pub slices: Vec<WorkSlice>,
}

impl HandledTotals {
    /// Talk, hold and wrap-up.
    pub fn handle_ms(&self) -> Millis {
        self.talk_ms + self.hold_ms + self.wrap_up_ms
    }

    pub fn merge(&mut self, other: &Self) {
        self.handled_count += other.handled_count;
        self.talk_ms = self.talk_ms + other.talk_ms;
        self.hold_ms = self.hold_ms + other.hold_ms;
        self.wrap_up_ms = self.wrap_up_ms + other.wrap_up_ms;
        self.outage_ms = self.outage_ms + other.outage_ms;
    }
}

trunkline_model::saved_records! {
    HandledTotals { handled_count, talk_ms, hold_ms, wrap_up_ms, outage_ms }
    ReportedContact { contact_id, arrived_at, channel, wrap_up_code, ended_at, counted, elsewhere, queues, work, caller_times }
    ReportedCallerTime { activity, queue_id, language, passed_on, slices }
    ReportedWork { offer_id, queue_id, accepted_at, joined_at, handling, finished, wrap_up_code, slices }
}
