//! How a campaign's call is made, and how it ends without a conversation.

/// What happens when a lead answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum AttemptMode {
    /// The call enters a flow.
    Agentless,
    /// The agent that asked for the call is on the line already.
    Preview,
    /// An agent that stands by is connected. There is one for each ringing call.
    Progressive,
    /// An agent that stands by is connected. More calls may ring than agents stand by.
    Predictive,
}

impl AttemptMode {
    /// Every mode, in declaration order.
    pub const ALL: [Self; 4] = [Self::Agentless, Self::Preview, Self::Progressive, Self::Predictive];

    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Agentless => "agentless",
            Self::Preview => "preview",
            Self::Progressive => "progressive",
            Self::Predictive => "predictive",
        }
    }

    /// Whether answers go to agents that stand by, and so can be abandoned.
    pub const fn has_pool(self) -> bool {
        matches!(self, Self::Progressive | Self::Predictive)
    }
}

/// Why a lead's number was not reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum AttemptOutcome {
    Busy,
    /// It did not answer in time, or is out of reach.
    Unanswered,
    /// It does not exist.
    WrongNumber,
    /// The called party rejected the call.
    Declined,
    /// The called party marked the call as unwanted (RFC 8197).
    Unwanted,
    /// A network blocked the call because of its caller id (RFC 8688).
    Blocked,
    /// The trunk or the media node failed.
    Failed,
    /// The agent hung up, or the media node stopped.
    Cancelled,
}

impl AttemptOutcome {
    /// Every outcome, in declaration order.
    pub const ALL: [Self; 8] = [
        Self::Busy,
        Self::Unanswered,
        Self::WrongNumber,
        Self::Declined,
        Self::Unwanted,
        Self::Blocked,
        Self::Failed,
        Self::Cancelled,
    ];

    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Busy => "busy",
            Self::Unanswered => "unanswered",
            Self::WrongNumber => "wrong_number",
            Self::Declined => "declined",
            Self::Unwanted => "unwanted",
            Self::Blocked => "blocked",
            Self::Failed => "failed",
            Self::Cancelled => "cancelled",
        }
    }

    /// Whether the call uses up one of the lead's attempts. A failure on our side does only if the phone rang.
    pub const fn counts(self, rang: bool) -> bool {
        rang || !matches!(self, Self::Failed | Self::Cancelled)
    }
}

/// Why a lead that answered got no agent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum AbandonCause {
    NoAgent,
    /// The lead hung up while waiting for an agent.
    HungUp,
    /// An agent stood by, but its phone or agent-state failed, or the lead hung up before they were connected.
    AgentLost,
    NodeStopped,
}

impl AbandonCause {
    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::NoAgent => "no_agent",
            Self::HungUp => "hung_up",
            Self::AgentLost => "agent_lost",
            Self::NodeStopped => "node_stopped",
        }
    }
}

/// What has answered a campaign's call, judged from its greeting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum AnsweredBy {
    Person,
    Machine,
    /// The line was silent.
    Unknown,
}

impl AnsweredBy {
    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Person => "person",
            Self::Machine => "machine",
            Self::Unknown => "unknown",
        }
    }
}

crate::saved_choices! {
    AnsweredBy { Person, Machine, Unknown }
    AttemptMode { Agentless, Preview, Progressive, Predictive }
    AttemptOutcome { Busy, Unanswered, WrongNumber, Declined, Unwanted, Blocked, Failed, Cancelled }
    AbandonCause { NoAgent, HungUp, AgentLost, NodeStopped }
}
