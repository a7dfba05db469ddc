//! Scorecards, the KPIs that are computed from them, and contests.

use crate::vocabulary::{CompanyId, ContestId, Millis, Money, ScorecardId, TeamId, Timestamp};

/// How the KPI and the bonus of agents are computed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Scorecard {
    pub scorecard_id: ScorecardId,
    pub title: String,
    pub teams: Vec<TeamId>,
    pub parts: Vec<ScorecardPart>,
    pub evaluation_count_min: u32,
    pub bonus: Option<Money>,
}

/// One figure of a KPI. It earns 0 at its floor and 100 at its target.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScorecardPart {
    pub metric: KpiMetric,
    pub weight: u32,
    pub floor_hundredths: u32,
    pub target_hundredths: u32,
    pub wrap_up_codes: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum KpiMetric {
    Quality,
    Adherence,
    MissedOffers,
    Results,
    Csat,
    FirstContactResolution,
}

impl KpiMetric {
    /// Every metric, in declaration order.
    pub const ALL: [Self; 6] = [
        Self::Quality,
        Self::Adherence,
        Self::MissedOffers,
        Self::Results,
        Self::Csat,
        Self::FirstContactResolution,
    ];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Quality => "quality",
            Self::Adherence => "adherence",
            Self::MissedOffers => "missed_offers",
            Self::Results => "results",
            Self::Csat => "csat",
            Self::FirstContactResolution => "first_contact_resolution",
        }
    }

    /// The weight of a part that names none: 50 for quality, 20 for discipline, 30 for results.
    pub const fn default_weight(self) -> u32 {
        match self {
            Self::Quality => 50,
            Self::Adherence | Self::MissedOffers => 20,
            Self::Results | Self::Csat | Self::FirstContactResolution => 30,
        }
    }
}

/// An agent's KPI for a month, with all that it was computed from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KpiStatement {
    pub month: String,
    pub revision: u32,
    pub scorecard: Scorecard,
    pub measures: Vec<KpiMeasure>,
    /// Zero when there are too few evaluations for a KPI.
    pub quality_month_count: u32,
    pub payroll_month: String,
    /// The bonus, less what earlier revisions stated.
    pub payable: Option<Money>,
    pub work: Vec<CompanyWork>,
}

/// What was measured for a part of a KPI: a share, or a count over 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct KpiMeasure {
    pub numerator: u64,
    pub denominator: u64,
}

/// An agent's time with the contacts of one company.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CompanyWork {
    pub company_id: CompanyId,
    pub connected_ms: Millis,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Contest {
    pub contest_id: ContestId,
    pub title: String,
    pub metric: KpiMetric,
    pub wrap_up_codes: Vec<String>,
    pub from: Timestamp,
    pub to: Timestamp,
    pub quality_floor_basis_points: u32,
}

crate::saved_records! {
    Scorecard { scorecard_id, title, teams, parts, evaluation_count_min, bonus }
    ScorecardPart { metric, weight, floor_hundredths, target_hundredths, wrap_up_codes }
    KpiStatement { month, revision, scorecard, measures, quality_month_count, payroll_month, payable, work }
    KpiMeasure { numerator, denominator }
    CompanyWork { company_id, connected_ms }
    Contest { contest_id, title, metric, wrap_up_codes, from, to, quality_floor_basis_points }
}

crate::saved_choices! {
    KpiMetric { Quality, Adherence, MissedOffers, Results, Csat, FirstContactResolution }
}
