//! The facts of the reports log, which reporting writes: the published figures.

use super::LogFact;
use crate::vocabulary::{CompanyId, EventId, LogName, QueueId, Timestamp};

facts! {
    /// A fact about the figures published to a client company.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum ReportFact {
        /// The figures of a complete period were published, for the first time or again with corrections.
        FiguresPublished(FiguresPublished),
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FiguresPublished {
    pub company_id: CompanyId,
    /// A local day or month, as `2026-12-24` or `2026-12`.
    pub period: String,
    pub time_zone: String,
    pub from: Timestamp,
    pub to: Timestamp,
    /// From 1. A higher one replaces the ones before it.
    pub revision: u32,
    /// Sorted by queue (company totals first), then by name.
    pub figures: Vec<Figure>,
    /// What differs from the revision before, in the same order; empty in the first one.
    pub corrections: Vec<Correction>,
    /// The fact that made the corrections necessary; `None` in the first revision.
    pub cause: Option<EventId>,
    /// How often the counting rules had been corrected when it was computed.
    pub rules_version: u32,
    /// What changed in the counting rules since the revision before; empty when they are the same.
    pub rule_change: String,
}

/// One figure of a period, as numerator and denominator.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Figure {
    /// `None` for the whole company.
    pub queue_id: Option<QueueId>,
    pub name: String,
    pub definition_version: u32,
    pub numerator: u64,
    /// 1 for a count or a sum; 0 when there was nothing to measure.
    pub denominator: u64,
}

impl Figure {
    /// The prefix of an SLA term's figure name. No other figure has a space in its name.
    const TERM: &str = "term ";

    pub fn name_of_term(term: &str) -> String {
        format!("{}{term}", Self::TERM)
    }

    /// The SLA term that it is about, if it is about one.
    pub fn term(&self) -> Option<&str> {
        self.name.strip_prefix(Self::TERM)
    }
}

/// A published figure that changed. A figure that is new, or no longer there, is 0 of 0 on that side.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Correction {
    /// `None` for the whole company.
    pub queue_id: Option<QueueId>,
    pub name: String,
    pub old_numerator: u64,
    pub old_denominator: u64,
    pub new_numerator: u64,
    pub new_denominator: u64,
}

impl LogFact for ReportFact {
    const LOG: LogName = LogName::Reports;

    fn name(&self) -> &'static str {
        self.arm()
    }

    fn stream(&self) -> String {
        match self {
            Self::FiguresPublished(it) => it.company_id.to_string(),
        }
    }
}
