//! What an evaluator says about a contact.

use crate::vocabulary::Millis;

/// One person's answers and comments on a contact.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Assessment {
    pub answers: Vec<QuestionAnswer>,
    pub marks: Vec<EvaluationMark>,
    pub feedback: String,
}

impl Assessment {
    /// The texts, which may quote the customer.
    pub fn comments_mut(&mut self) -> Vec<&mut String> {
        self.marks.iter_mut().map(|mark| &mut mark.comment).chain([&mut self.feedback]).collect()
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QuestionAnswer {
    pub key: String,
    /// `None` for N/A.
    pub point_count: Option<u16>,
}

/// A comment on a moment of a conversation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EvaluationMark {
    pub recording: u32,
    pub offset_ms: Millis,
    pub key: String,
    pub comment: String,
}

/// A month's result of one contract term.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TermFigure {
    pub term: String,
    pub numerator: u64,
    pub denominator: u64,
}

crate::saved_records! {
    Assessment { answers, marks, feedback }
    QuestionAnswer { key, point_count }
    EvaluationMark { recording, offset_ms, key, comment }
    TermFigure { term, numerator, denominator }
}
