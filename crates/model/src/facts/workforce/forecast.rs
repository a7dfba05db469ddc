//! What people know about future or past volume that the history does not show.

use crate::vocabulary::{AdjustmentId, CompanyId, Millis, QueueId, Timestamp};

/// A change to the forecast of a span, or its exclusion from the history.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ForecastAdjustment {
    pub adjustment_id: AdjustmentId,
    pub company_id: CompanyId,
    /// The queues; all of the company when empty.
    pub queue_ids: Vec<QueueId>,
    pub from: Timestamp,
    /// Its end, exclusive.
    pub to: Timestamp,
    pub kind: AdjustmentKind,
    /// The volume's factor, for [`AdjustmentKind::Factor`]: 12,000 is 20 % more.
    pub factor_basis_points: u32,
    /// The contacts of the whole span, for [`AdjustmentKind::Extra`] and [`AdjustmentKind::Total`].
    pub contact_count: u32,
    /// The handle time during the span; zero to keep the forecast one.
    pub handle_ms: Millis,
    /// Whether the client announced it. Other adjustments are the operator's own, and clients do not see their reasons.
    pub promotion: bool,
    pub reason: String,
    /// The person or key that made it.
    pub author: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum AdjustmentKind {
    /// The volume is multiplied.
    Factor,
    /// Contacts are added, in proportion to the forecast.
    Extra,
    /// The volume is replaced; the forecast gives only its distribution.
    Total,
    /// Forecasts do not learn from the days of the span.
    Exclusion,
}

impl AdjustmentKind {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Factor => "factor",
            Self::Extra => "extra",
            Self::Total => "total",
            Self::Exclusion => "exclusion",
        }
    }
}
