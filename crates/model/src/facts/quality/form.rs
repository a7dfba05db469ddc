//! A company's evaluation forms and reasons for contact, which the directory defines.
#![allow(missing_docs, reason = "field meanings stand once, in proto/trunkline/directory/v1/quality.proto")]

use crate::vocabulary::{CompanyId, FormId, QueueId};

/// The questions by which the contacts of a company are scored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EvaluationForm {
    pub form_id: FormId,
    pub company_id: CompanyId,
    pub title: String,
    pub queues: Vec<QueueId>,
    /// Whether a weight is a group's share of the score, and not a multiplier of its points.
    pub shares: bool,
    pub pass_basis_points: u32,
    pub sample_count: u32,
    pub groups: Vec<EvaluationGroup>,
}

impl EvaluationForm {
    /// The questions of all groups, in order.
    pub fn questions(&self) -> impl Iterator<Item = &EvaluationQuestion> {
        self.groups.iter().flat_map(|group| &group.questions)
    }
}

/// Questions that share a weight.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EvaluationGroup {
    pub title: String,
    pub weight: u32,
    pub questions: Vec<EvaluationQuestion>,
}

/// One question of an evaluation form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EvaluationQuestion {
    pub key: String,
    pub text: String,
    pub answer: AnswerKind,
    pub point_count_max: u16,
    pub optional: bool,
    pub critical: Option<ErrorClass>,
    pub fatal: bool,
    pub condition_key: String,
    pub condition_yes: bool,
}

impl EvaluationQuestion {
    /// A yes/no question whose yes earns one point.
    pub fn new(key: &str, text: &str) -> Self {
        Self {
            key: key.to_owned(),
            text: text.to_owned(),
            answer: AnswerKind::Yes,
            point_count_max: 1,
            optional: false,
            critical: None,
            fatal: false,
            condition_key: String::new(),
            condition_yes: false,
        }
    }
}

/// How a question is answered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AnswerKind {
    /// Yes or no; yes earns the points.
    Yes,
    /// Yes or no; no earns the points.
    No,
    /// Any whole number of points up to the maximum.
    Scale,
}

/// The classes of critical errors of the COPC standard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ErrorClass {
    Customer,
    Business,
    Compliance,
}

impl ErrorClass {
    /// Every class, in declaration order.
    pub const ALL: [Self; 3] = [Self::Customer, Self::Business, Self::Compliance];

    /// The word used in documents.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Customer => "customer",
            Self::Business => "business",
            Self::Compliance => "compliance",
        }
    }
}

/// The reasons for which the customers of a company get in touch, on two levels.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContactReasons {
    pub company_id: CompanyId,
    pub groups: Vec<ReasonGroup>,
}

impl ContactReasons {
    /// The reason that every list ends with.
    pub const OTHER: &'static str = "other";

    /// What an agent can choose: `Booking/Change`, a topic without reasons, and `other`.
    pub fn choices(&self) -> Vec<String> {
        let of_group = |group: &ReasonGroup| match group.reasons.as_slice() {
            [] => vec![group.topic.clone()],
            reasons => reasons.iter().map(|reason| format!("{}/{reason}", group.topic)).collect(),
        };
        self.groups.iter().flat_map(of_group).chain([Self::OTHER.to_owned()]).collect()
    }
}

/// A topic and its reasons.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReasonGroup {
    pub topic: String,
    pub reasons: Vec<String>,
}

crate::saved_records! {
    EvaluationForm { form_id, company_id, title, queues, shares, pass_basis_points, sample_count, groups }
    EvaluationGroup { title, weight, questions }
    EvaluationQuestion {
        key, text, answer, point_count_max, optional, critical, fatal, condition_key, condition_yes
    }
}

crate::saved_choices! {
    AnswerKind { Yes, No, Scale }
    ErrorClass { Customer, Business, Compliance }
}
