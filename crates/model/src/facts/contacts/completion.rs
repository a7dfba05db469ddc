//! The result of a digital contact that an agent completes without a reply.

/// Why an agent completed a digital contact without replying to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum CompletionResult {
    /// The agent gave no reason, so the customer's question stays unanswered.
    Unanswered,
    NoAnswerNeeded,
    Spam,
}

impl CompletionResult {
    /// Every result. Stored rows hold a position in this list, so new results go at the end.
    pub const ALL: [Self; 3] = [Self::Unanswered, Self::NoAnswerNeeded, Self::Spam];

    /// The word used in reports, exports and webhooks.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Unanswered => "unanswered",
            Self::NoAnswerNeeded => "no_answer_needed",
            Self::Spam => "spam",
        }
    }

    /// Whether the result says that no reply was owed.
    pub const fn excuses(self) -> bool {
        matches!(self, Self::NoAnswerNeeded | Self::Spam)
    }
}

crate::saved_choices! {
    CompletionResult { Unanswered, NoAnswerNeeded, Spam }
}

crate::canonical! {
    custom { CompletionResult = |it| format_args!("{}", it.as_str()); }
}
