//! What a client company controls: approvals of changes, the certification of agents, and its trial.

use super::{Calendar, DefinitionKind, DirectoryFact};
use crate::vocabulary::{AgentId, CompanyId, ExamId, Millis, ProposalId, Timestamp, TrialId};

/// A part of a company's configuration that can need its approval.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ApprovalScope {
    Scripts,
    /// The opening hours of its numbers, flows and inboxes.
    Hours,
    WrapUpCodes,
    Forms,
    /// The list of scopes itself, which every other scope implies.
    Approvals,
    /// The articles of its knowledge base. Channels holds them back; no revision waits for this scope.
    Articles,
}

impl ApprovalScope {
    /// Every scope, in declaration order.
    pub const ALL: [Self; 6] =
        [Self::Scripts, Self::Hours, Self::WrapUpCodes, Self::Forms, Self::Approvals, Self::Articles];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Scripts => "scripts",
            Self::Hours => "hours",
            Self::WrapUpCodes => "wrap_up_codes",
            Self::Forms => "forms",
            Self::Approvals => "approvals",
            Self::Articles => "articles",
        }
    }
}

/// The changes of one revision to one company, which wait for its approval.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Proposal {
    pub proposal_id: ProposalId,
    pub company_id: CompanyId,
    pub scopes: Vec<ApprovalScope>,
    pub facts: Vec<DirectoryFact>,
    pub hours: Vec<HoursChange>,
    /// `None` when it applies from its approval on.
    pub planned_at: Option<Timestamp>,
    pub proposed_at: Timestamp,
    pub digest: String,
}

/// The opening hours of a number, flow or inbox, before and after a change. Without a calendar it is always open.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HoursChange {
    pub kind: DefinitionKind,
    pub key: String,
    pub before: Vec<Calendar>,
    pub after: Vec<Calendar>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProposalOutcome {
    Approved,
    Rejected,
    /// An administrator put it in force without approval.
    Overridden,
    /// The operator took it back.
    Withdrawn,
    /// A later revision changed what it was about.
    Superseded,
}

impl ProposalOutcome {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Approved => "approved",
            Self::Rejected => "rejected",
            Self::Overridden => "overridden",
            Self::Withdrawn => "withdrawn",
            Self::Superseded => "superseded",
        }
    }

    pub const fn applied(self) -> bool {
        matches!(self, Self::Approved | Self::Overridden)
    }
}

/// The exam that certifies agents for a company.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Exam {
    pub exam_id: ExamId,
    pub title: String,
    pub version: u32,
    /// Whether agents without a certification serve the company too.
    pub voluntary: bool,
    pub drawn_count: u32,
    pub pass_basis_points: u32,
    pub time_limit_ms: Millis,
    pub pause_ms: Millis,
    pub validity_ms: Millis,
    pub grace_ms: Millis,
    pub questions: Vec<ExamQuestion>,
}

/// A multiple-choice question. It is answered by choosing all right options and no other.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExamQuestion {
    pub text: String,
    pub right: Vec<String>,
    pub wrong: Vec<String>,
}

/// An agent's permission to serve a company's contacts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Certification {
    pub company_id: CompanyId,
    pub agent_id: AgentId,
    pub exam_version: u32,
    /// The number of the attempt that passed; zero when a trainer granted it.
    pub attempt_number: u32,
    pub author: String,
    pub granted_at: Timestamp,
    pub expires_at: Timestamp,
}

/// A company's trial period, with its exit criteria.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Trial {
    pub trial_id: TrialId,
    /// A day in the operator's time zone, `YYYY-MM-DD`.
    pub first_date: String,
    /// Inclusive.
    pub last_date: String,
    pub terms: Vec<String>,
    pub evaluation_count_min: u32,
}
