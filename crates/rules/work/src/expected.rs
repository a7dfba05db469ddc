//! The work that a plan expects of a month, in the form in which it is priced.

use std::collections::BTreeMap;

use trunkline_model::facts::WorkSpan;
use trunkline_model::vocabulary::{CompanyId, QueueId, Timestamp};

#[derive(Debug, Clone, PartialEq)]
pub struct ExpectedMonth {
    pub from: Timestamp,
    /// A sample of each company's work.
    pub work: BTreeMap<CompanyId, Vec<ExpectedWork>>,
    pub pools: Vec<ExpectedPool>,
    /// The share of contract hours that are on queue.
    pub on_queue_share: f64,
    /// What recruiting one agent costs.
    pub hire_micros: i64,
}

/// A piece of work that stands for `count` of its kind.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExpectedWork {
    pub kind: ExpectedKind,
    pub queue_id: Option<QueueId>,
    pub spans: Vec<WorkSpan>,
    pub count: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExpectedKind {
    Call,
    /// A chat, e-mail or task.
    Written,
    /// A call that the client's own centre answers.
    Overflow,
    /// Signed-in time of the company's team.
    Session,
}

/// Agents who share queues.
#[derive(Debug, Clone, PartialEq)]
pub struct ExpectedPool {
    /// A sample of the instants at which they are on queue.
    pub instants: Vec<Timestamp>,
    pub hours: Vec<PaidHours>,
}

/// The month of some agents with one pay rule.
#[derive(Debug, Clone, PartialEq)]
pub struct PaidHours {
    pub pay_rule: String,
    /// The contract hours of the trained agents.
    pub contract_ms: f64,
    pub training_ms: f64,
    /// The agents whose training begins in the month.
    pub hire_count: u32,
    /// The companies' shares of their time, which add up to one. A company may have several.
    pub shares: Vec<(CompanyId, f64)>,
}
