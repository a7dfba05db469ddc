//! How a conversation with a voice bot ends.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BotOutcome {
    /// The bot's answer was [`VoiceBot::RESOLVED`](crate::vocabulary::VoiceBot::RESOLVED).
    Resolved,
    /// The bot gave another answer.
    HandedOver,
    /// The caller pressed 0.
    ZeroOut,
    /// Neither party spoke.
    Silence,
    TimeLimit,
    /// The bot or the media node failed.
    Failed,
    /// The caller left before the bot's result.
    HungUp,
}

impl BotOutcome {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Resolved => "resolved",
            Self::HandedOver => "handed_over",
            Self::ZeroOut => "zero_out",
            Self::Silence => "silence",
            Self::TimeLimit => "time_limit",
            Self::Failed => "failed",
            Self::HungUp => "hung_up",
        }
    }

    /// Whether the conversation's time counts as bot time, in reports and on invoices.
    pub fn counts_time(self) -> bool {
        self != Self::Failed
    }
}

crate::saved_choices! {
    BotOutcome { Resolved, HandedOver, ZeroOut, Silence, TimeLimit, Failed, HungUp }
}
