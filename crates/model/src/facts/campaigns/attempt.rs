//! Modes, outcomes, and what a permit records.

use crate::saved_records;
use crate::vocabulary::{AttemptId, ContactId, Millis, Timestamp};

/// How long a permit, or any other yes of the gate, may be acted on.
pub const PERMIT_MS: Millis = Millis(2_000);
/// The most by which a network's post-dial delay postpones the end of a call's ring time.
pub const POST_DIAL_ALLOWANCE: Millis = Millis(30_000);
/// How long a cancelled INVITE may still be answered: 64·T1 (RFC 3261 §9.1).
pub const CANCELLED_WAIT_MAX: Millis = Millis(64 * 500);
/// How much longer than its ring time a campaign's call may wait for an answer.
pub const RING_OVERRUN_MAX: Millis = Millis(POST_DIAL_ALLOWANCE.0 + CANCELLED_WAIT_MAX.0);

/// How a campaign places its calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DialMode {
    /// No agent takes part: the answer enters a flow, or a notice is sent.
    Agentless,
    /// The agent sees the lead first, and starts the call.
    Preview,
    /// One call rings for each waiting agent.
    Progressive,
    /// More calls ring than agents wait, within the abandon budget.
    Predictive,
}

/// Why it was a lead's turn.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum AttemptCause {
    /// The time that an agent agreed on had come.
    Callback,
    /// The wait after the last outcome was over.
    Retry,
    /// The lead had not been tried.
    NewLead,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum AttemptOutcome {
    /// A person talked to an agent.
    Connected,
    /// An agentless call was answered.
    Answered,
    /// The provider has accepted a notice.
    Sent,
    /// The agent met an answering machine, or one took an agentless call and did not get its flow.
    Machine,
    /// The call was answered, and no agent took it in time.
    Abandoned,
    Busy,
    /// The call rang out.
    Unanswered,
    /// The number does not exist.
    WrongNumber,
    /// The person rejected the call.
    Declined,
    /// The person marked the call as unwanted (RFC 8197).
    Unwanted,
    /// A network blocked the caller id.
    Blocked,
    /// Our side or the carrier failed.
    Failed,
    /// The permit was not used.
    NotPlaced,
    /// The call began, and its end was lost with its node. Or the provider did not say whether it has taken a notice.
    Unknown,
    /// The provider refused a notice, or could not deliver it.
    Undelivered,
}

/// When the gate checks an agent's own call or a scheduled callback.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum CallStage {
    /// An agent or a program asks for the call.
    Request,
    /// The callback's time has come, and no agent has it yet.
    Due,
    /// An agent has answered, and the number is dialled next.
    Dial,
}

words! {
    CallStage {
        Request "request", Due "due", Dial "dial"
    }
    DialMode {
        Agentless "agentless", Preview "preview", Progressive "progressive", Predictive "predictive"
    }
    AttemptCause {
        Callback "callback", Retry "retry", NewLead "new_lead"
    }
    AttemptOutcome {
        Connected "connected", Answered "answered", Sent "sent", Machine "machine", Abandoned "abandoned",
        Busy "busy", Unanswered "unanswered", WrongNumber "wrong_number", Declined "declined",
        Unwanted "unwanted", Blocked "blocked", Failed "failed", NotPlaced "not_placed", Unknown "unknown",
        Undelivered "undelivered"
    }
}

/// What was true when an attempt was permitted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PermitEvidence {
    pub cause: AttemptCause,
    pub attempt_number: u32,
    pub directory_revision: u64,
    pub rule_sets: Vec<String>,
    pub local_times: Vec<String>,
    pub zone_sources: Vec<String>,
    pub registry_dated_at: Option<Timestamp>,
    pub consent_at: Option<Timestamp>,
    pub agent_required: bool,
    pub period: String,
    pub limit_basis_points: u32,
    pub connected_count: u64,
    pub abandoned_count: u64,
    pub uncovered_count: u64,
}

saved_records! {
    PermitEvidence {
        cause, attempt_number, directory_revision, rule_sets, local_times, zone_sources, registry_dated_at, consent_at,
        agent_required, period, limit_basis_points, connected_count, abandoned_count, uncovered_count
    }
}

impl AttemptId {
    /// The contact of the attempt: `att_x` has `ctc_att-x`.
    ///
    /// # Panics
    /// When the attempt's name has more than 56 characters; the dialler's have fewer.
    pub fn contact_id(&self) -> ContactId {
        ContactId::from_name(&self.as_str().replacen('_', "-", 1)).expect("the name of an attempt is short")
    }

    pub fn of_contact(contact_id: &ContactId) -> Option<Self> {
        Self::from_name(contact_id.as_str().strip_prefix("ctc_att-")?).ok()
    }
}
