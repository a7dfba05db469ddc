//! A company's evaluation forms and reasons for contact, which the directory defines.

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

    /// Each group's share of the score when every question is answered, in hundredths of a percent.
    pub fn group_shares(&self) -> Vec<u32> {
        let size = |group: &EvaluationGroup| {
            let point_count: u128 = group.questions.iter().map(|it| u128::from(it.point_count_max)).sum();
            u128::from(group.weight) * if self.shares { 1 } else { point_count }
        };
        let whole = self.groups.iter().map(size).sum::<u128>().max(1);
        self.groups.iter().map(|group| ((size(group) * 10_000 + whole / 2) / whole) as u32).collect()
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EvaluationGroup {
    pub title: String,
    pub weight: u32,
    pub questions: Vec<EvaluationQuestion>,
}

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
    /// The answers of [`AnswerKind::Choice`]. An answer is stored as its points, so no two have the same.
    pub choices: Vec<EvaluationChoice>,
    /// How evaluators are to judge it; may be empty.
    pub guidance: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EvaluationChoice {
    pub text: String,
    pub point_count: u16,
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
            choices: Vec::new(),
            guidance: String::new(),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AnswerKind {
    /// Yes or no; yes earns the points.
    Yes,
    /// Yes or no; no earns the points.
    No,
    /// Any whole number of points up to the maximum.
    Scale,
    /// One of the question's choices.
    Choice,
}

impl AnswerKind {
    /// Every kind, in declaration order.
    pub const ALL: [Self; 4] = [Self::Yes, Self::No, Self::Scale, Self::Choice];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Yes => "yes",
            Self::No => "no",
            Self::Scale => "scale",
            Self::Choice => "choice",
        }
    }

    pub const fn yes_or_no(self) -> bool {
        matches!(self, Self::Yes | Self::No)
    }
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

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Customer => "customer",
            Self::Business => "business",
            Self::Compliance => "compliance",
        }
    }
}

/// A topic of the reasons for which customers get in touch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReasonGroup {
    pub topic: String,
    pub reasons: Vec<String>,
}

impl ReasonGroup {
    /// The reason that every list ends with.
    pub const OTHER: &'static str = "other";

    /// What an agent can choose: `Booking/Change`, a topic without reasons, and `other`. Nothing without a list.
    pub fn choices(groups: &[Self]) -> Vec<String> {
        let of_group = |group: &Self| match group.reasons.as_slice() {
            [] => vec![group.topic.clone()],
            reasons => reasons.iter().map(|reason| format!("{}/{reason}", group.topic)).collect(),
        };
        groups.iter().flat_map(of_group).chain(groups.first().map(|_| Self::OTHER.to_owned())).collect()
    }
}

crate::saved_records! {
    EvaluationForm { form_id, company_id, title, queues, shares, pass_basis_points, sample_count, groups }
    EvaluationGroup { title, weight, questions }
    EvaluationQuestion {
        key, text, answer, point_count_max, optional, critical, fatal, condition_key, condition_yes, choices, guidance
    }
    EvaluationChoice { text, point_count }
}

crate::saved_choices! {
    AnswerKind { Yes, No, Scale, Choice }
    ErrorClass { Customer, Business, Compliance }
}
