//! The causes for which a contact ends, and the party that ended it, with the codes of the wire form.

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Party {
    Caller,
    Agent,
    /// Trunkline itself: a flow's end, a refusal, a shutdown.
    System,
    /// The party at an external number to which the caller was transferred.
    Outside,
}

/// Why a contact ended. Each contact ends exactly once, with one of these.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ContactEndCause {
    /// The conversation was finished by one of the parties.
    Completed,
    /// The caller left while waiting in a queue.
    Abandoned,
    /// The caller left before any queue.
    LeftInFlow,
    /// The number was outside its business hours; the caller heard so.
    Closed,
    Blocked,
    /// No company owns the dialled number.
    UnknownNumber,
    /// The cluster could not take the contact now.
    Overloaded,
    /// The flow sent the contact away: queue full, no agent signed in, waited too long.
    FlowedOut,
    MediaLost,
    /// The cluster was told to stop and its grace period ran out.
    Drained,
    /// The caller's side broke the protocol or its transport failed.
    SignallingFailed,
    /// The caller was to be called back, and was not reached.
    NotReached,
    /// The callback was cancelled: by its company, or because the caller has an earlier callback or was served in the meantime.
    CalledOff,
}

impl ContactEndCause {
    /// Every cause, in declaration order.
    pub const ALL: [ContactEndCause; 13] = [
        Self::Completed,
        Self::Abandoned,
        Self::LeftInFlow,
        Self::Closed,
        Self::Blocked,
        Self::UnknownNumber,
        Self::Overloaded,
        Self::FlowedOut,
        Self::MediaLost,
        Self::Drained,
        Self::SignallingFailed,
        Self::NotReached,
        Self::CalledOff,
    ];

    /// The word used in reports and on the command line.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Completed => "completed",
            Self::Abandoned => "abandoned",
            Self::LeftInFlow => "left_in_flow",
            Self::Closed => "closed",
            Self::Blocked => "blocked",
            Self::UnknownNumber => "unknown_number",
            Self::Overloaded => "overloaded",
            Self::FlowedOut => "flowed_out",
            Self::MediaLost => "media_lost",
            Self::Drained => "drained",
            Self::SignallingFailed => "signalling_failed",
            Self::NotReached => "not_reached",
            Self::CalledOff => "called_off",
        }
    }

    /// The final SIP response when the INVITE was not yet answered (RFC 3261 §21).
    pub const fn sip_status(self) -> u16 {
        match self {
            Self::Completed | Self::Closed | Self::FlowedOut | Self::NotReached | Self::CalledOff => 480,
            Self::Abandoned | Self::LeftInFlow => 487,
            Self::Blocked => 486,
            Self::UnknownNumber => 404,
            Self::Overloaded | Self::Drained | Self::MediaLost => 503,
            Self::SignallingFailed => 500,
        }
    }

    /// The cause value of ITU-T Q.850 for the Reason header (RFC 3326).
    pub const fn q850(self) -> u8 {
        match self {
            Self::Completed
            | Self::Abandoned
            | Self::LeftInFlow
            | Self::Closed
            | Self::FlowedOut
            | Self::CalledOff => 16,
            Self::Blocked => 17,
            Self::NotReached => 19,
            Self::UnknownNumber => 1,
            Self::Overloaded => 42,
            Self::MediaLost | Self::Drained => 41,
            Self::SignallingFailed => 111,
        }
    }
}
