//! Why the rules refuse a command.

/// A refused command. It has recorded nothing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Rejection {
    #[error("no such campaign")]
    UnknownCampaign,
    #[error("no such list")]
    UnknownList,
    #[error("no such lead")]
    UnknownLead,
    #[error("the agent has no such call of a campaign")]
    UnknownAttempt,
    #[error("the dialler does not know the number of this call: it may be withheld")]
    UnknownNumber,
    #[error("the list was withdrawn")]
    ListWithdrawn,
    #[error("the campaign is not a running preview campaign of this agent")]
    NoPreview,
    #[error("the agent does not hold this lead any more: take the next one")]
    PreviewExpired,
    #[error("the lead may not be called now: {0}")]
    NotAllowed(String),
    #[error("no media node takes calls")]
    NoNode,
    #[error("the call and its wrap-up are over")]
    Settled,
    #[error("the lead is closed: {0}")]
    LeadClosed(&'static str),
    #[error("a callback is due within the next 366 days")]
    BadCallbackTime,
    #[error("the lead's time is then {local_time}: {finding}")]
    CallbackOutsideHours { local_time: String, finding: String },
    #[error("the do-not-call list has no such file")]
    UnknownFile,
    #[error("the date is in the future")]
    FutureDate,
    #[error("a newer copy of this registry is loaded")]
    OlderCopy,
    #[error("the agent has no callback of its own for this lead")]
    UnknownCallback,
    #[error("the agent does not serve the campaign's queue: leave the callback to any agent")]
    NotServed,
    #[error("the number cannot be added: {0}")]
    UnusableNumber(String),
    #[error("{0}")]
    BadListSettings(String),
    #[error("{0}")]
    BadRecycling(String),
}

impl Rejection {
    pub const fn code(&self) -> &'static str {
        match self {
            Self::UnknownCampaign => "UNKNOWN_CAMPAIGN",
            Self::UnknownList => "UNKNOWN_LIST",
            Self::UnknownFile => "UNKNOWN_FILE",
            Self::UnknownLead => "UNKNOWN_LEAD",
            Self::UnknownAttempt | Self::UnknownNumber => "UNKNOWN_ATTEMPT",
            Self::ListWithdrawn => "LIST_WITHDRAWN",
            Self::NoPreview => "NO_PREVIEW",
            Self::PreviewExpired => "PREVIEW_EXPIRED",
            Self::NotAllowed(_) => "CALL_NOT_ALLOWED",
            Self::NoNode => "NO_MEDIA_NODE",
            Self::Settled => "ATTEMPT_SETTLED",
            Self::LeadClosed(_) => "LEAD_CLOSED",
            Self::BadCallbackTime => "BAD_CALLBACK_TIME",
            Self::CallbackOutsideHours { .. } => "OUTSIDE_CALLING_HOURS",
            Self::FutureDate => "FUTURE_DATE",
            Self::OlderCopy => "OLDER_COPY",
            Self::UnknownCallback => "UNKNOWN_CALLBACK",
            Self::NotServed => "CAMPAIGN_NOT_SERVED",
            Self::UnusableNumber(_) => "UNUSABLE_NUMBER",
            Self::BadListSettings(_) => "BAD_LIST_SETTINGS",
            Self::BadRecycling(_) => "BAD_RECYCLING",
        }
    }
}
