//! Drafts by a language model, and a company's consent to them.

use crate::vocabulary::Millis;

/// A company's consent that its conversations go to a language model.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DraftSettings {
    /// The host of the server that it consents to.
    pub server: String,
    /// Whether contacts are summarised on request.
    pub summarised: bool,
    /// Whether evaluations are drafted.
    pub evaluated: bool,
    /// The most tokens in a month.
    pub token_count_max: u64,
}

/// What a request to a language model used.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ModelUsage {
    /// The month whose limit it counts against. The fold does not know the operator's time zone.
    pub month: String,
    /// The model that answered; empty without an answer.
    pub model: String,
    pub token_count: u64,
}

/// A language model's answer to a question.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct DraftAnswer {
    pub key: String,
    /// `None` for N/A.
    pub point_count: Option<u16>,
    /// A digest of the model, the prompt and the question.
    pub setup: String,
    /// Whether evaluators may see it. Otherwise their answer is blind.
    pub shown: bool,
    pub quotation: String,
    /// Where the quotation is: a recording and a time in it, or else a message.
    pub recording: u32,
    pub offset_ms: Millis,
    pub message_number: u64,
}

/// Why there is no draft.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DraftFailure {
    NotAllowed,
    NoText,
    TooLong,
    LimitReached,
    Refused,
    NoAnswer,
    BadAnswer,
    Expired,
}

impl DraftFailure {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::NotAllowed => "not_allowed",
            Self::NoText => "no_text",
            Self::TooLong => "too_long",
            Self::LimitReached => "limit_reached",
            Self::Refused => "refused",
            Self::NoAnswer => "no_answer",
            Self::BadAnswer => "bad_answer",
            Self::Expired => "expired",
        }
    }
}

crate::saved_records! {
    DraftAnswer { key, point_count, setup, shown, quotation, recording, offset_ms, message_number }
}

crate::saved_choices! {
    DraftFailure { NotAllowed, NoText, TooLong, LimitReached, Refused, NoAnswer, BadAnswer, Expired }
}
