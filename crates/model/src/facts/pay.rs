//! What agents are paid. Data only; `billing` compares it with what their work earns.

use super::{Combined, Surcharge};
use crate::vocabulary::Money;

/// What an hour of an agent costs the operator.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PayRule {
    /// The name by which agents' definitions refer to it.
    pub name: String,
    /// What an hour costs.
    pub price: Money,
    /// Which hours are paid.
    pub paid: PaidTime,
    /// More or less pay at certain times, in the operator's time zone.
    pub surcharges: Vec<Surcharge>,
    /// How overlapping surcharges combine.
    pub surcharges_combined: Combined,
}

/// Which time of a session is paid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum PaidTime {
    /// All of it.
    #[default]
    SignedIn,
    /// All but pauses.
    Productive,
}

impl PaidTime {
    /// The word used in documents.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::SignedIn => "signed_in",
            Self::Productive => "productive",
        }
    }
}
