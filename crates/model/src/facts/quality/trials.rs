//! Defects, exit criteria and decisions of a trial.

use crate::vocabulary::ContactId;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DefectSeverity {
    Blocking,
    Major,
    Minor,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DefectStatus {
    Open,
    Fixed,
    Closed,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DefectExample {
    pub contact_id: ContactId,
    pub comment: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TrialVerdict {
    GoOn,
    Extend,
    Stop,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CriterionKind {
    Term,
    Evaluations,
    BlockingDefects,
}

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
