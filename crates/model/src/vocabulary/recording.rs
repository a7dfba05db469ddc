//! Call recording policies and supervisor monitoring modes.

/// Whether a queue records the conversations of its callers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum RecordingRule {
    #[default]
    Never,
    /// Those for which the agent asks.
    OnRequest,
    /// All of them. Agents can pause a recording, and not end it.
    Always,
}

impl RecordingRule {
    /// Every rule, in declaration order.
    pub const ALL: [Self; 3] = [Self::Never, Self::OnRequest, Self::Always];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Never => "never",
            Self::OnRequest => "on_request",
            Self::Always => "always",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RecordingEnd {
    Over,
    /// The agent ended it.
    Stopped,
    /// The disk accepted no more data, or the recording reached its maximum length.
    Cut,
    MediaLost,
}

impl RecordingEnd {
    /// Every reason, in declaration order.
    pub const ALL: [Self; 4] = [Self::Over, Self::Stopped, Self::Cut, Self::MediaLost];

    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Over => "over",
            Self::Stopped => "stopped",
            Self::Cut => "cut",
            Self::MediaLost => "media_lost",
        }
    }
}

/// The monitoring mode: which parties hear the supervisor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum MonitorMode {
    /// Neither side.
    Silent,
    /// Only the agent hears the supervisor (whisper).
    ToAgent,
    /// Both sides.
    ToBoth,
}

impl MonitorMode {
    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Silent => "silent",
            Self::ToAgent => "to_agent",
            Self::ToBoth => "to_both",
        }
    }
}
