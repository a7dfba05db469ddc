//! Why a command about evaluations, reasons or contests is refused.

/// Why the rules say no. `Display` is the message for the client.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Rejection {
    #[error("there is no such {0}")]
    Unknown(&'static str),
    #[error("the contact has not ended yet")]
    ContactGoesOn,
    #[error("the agent was not in charge of the contact")]
    NotHandled,
    #[error("no evaluation form covers the contact's queue")]
    NoForm,
    #[error("question {key}: {reason}")]
    BadAnswer { key: String, reason: String },
    #[error("the {0}")]
    WrongState(&'static str),
    #[error("an evaluator cannot score the own contacts")]
    OwnContact,
    #[error("an appeal is decided by another evaluator than those whose answers it is about")]
    SameEvaluator,
    #[error("question {0}: an appeal against this evaluator has decided it")]
    DecidedOnAppeal(String),
    #[error("the evaluation is at revision {0}: read it again, and send that as base_revision")]
    StaleRevision(u32),
    #[error("a correction changes at least one answer")]
    NothingCorrected,
    #[error("the time for this has passed")]
    TooLate,
    #[error("{0}")]
    BadContest(&'static str),
}

impl Rejection {
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Unknown(_) => "NOT_FOUND",
            Self::ContactGoesOn => "CONTACT_GOES_ON",
            Self::NotHandled => "NOT_HANDLED",
            Self::NoForm => "NO_FORM",
            Self::BadAnswer { .. } => "BAD_ANSWER",
            Self::WrongState(_) => "WRONG_STATE",
            Self::OwnContact => "OWN_CONTACT",
            Self::SameEvaluator => "SAME_EVALUATOR",
            Self::DecidedOnAppeal(_) => "DECIDED_ON_APPEAL",
            Self::StaleRevision(_) => "EVALUATION_CHANGED",
            Self::NothingCorrected => "NOTHING_CORRECTED",
            Self::TooLate => "TOO_LATE",
            Self::BadContest(_) => "BAD_CONTEST",
        }
    }

    pub(crate) fn answer(key: &str, reason: impl Into<String>) -> Self {
        Self::BadAnswer { key: key.chars().take(40).collect(), reason: reason.into() }
    }
}
