//! Defects, exit criteria and decisions of a trial.
#![allow(missing_docs, reason = "meanings stand once, in proto/trunkline/quality/v1/trial_events.proto")]

use crate::vocabulary::ContactId;

/// How grave a defect is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DefectSeverity {
    Blocking,
    Major,
    Minor,
}

/// The status of a defect.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DefectStatus {
    Open,
    Fixed,
    Closed,
}

/// A contact that shows a defect.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DefectExample {
    pub contact_id: ContactId,
    pub comment: String,
}

/// A company's decision about its trial.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TrialVerdict {
    GoOn,
    Extend,
    Stop,
}

/// The kind of an exit criterion.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CriterionKind {
    Term,
    Evaluations,
    BlockingDefects,
}

/// An exit criterion with its figure.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrialCriterion {
    pub kind: CriterionKind,
    pub term: String,
    pub unit: String,
    pub target_number: u64,
    pub value_number: u64,
    pub measured: bool,
    pub more_is_better: bool,
    pub met: bool,
}

crate::saved_records! {
    DefectExample { contact_id, comment }
    TrialCriterion { kind, term, unit, target_number, value_number, measured, more_is_better, met }
}

crate::saved_choices! {
    DefectSeverity { Blocking, Major, Minor }
    DefectStatus { Open, Fixed, Closed }
    TrialVerdict { GoOn, Extend, Stop }
    CriterionKind { Term, Evaluations, BlockingDefects }
}
