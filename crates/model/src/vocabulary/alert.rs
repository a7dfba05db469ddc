//! The causes of the floor's alerts.

/// The cause of an alert, in order of urgency: callers before agents.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum AlertKind {
    LongWait,
    QueueStopped,
    InboxFailing,
    NumberCallLimit,
    ServiceLevel,
    CertificationsEnding,
    AgentCallLimit,
    Unreachable,
    LongBreak,
}

impl AlertKind {
    /// Whether it is about queues; otherwise it is about agents.
    pub const fn about_queues(self) -> bool {
        matches!(
            self,
            Self::LongWait
                | Self::QueueStopped
                | Self::InboxFailing
                | Self::NumberCallLimit
                | Self::CertificationsEnding
                | Self::ServiceLevel
        )
    }
}
