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
    pub paid: PaidTime,
    /// More or less pay at certain times, in the operator's time zone.
    pub surcharges: Vec<Surcharge>,
    pub surcharges_combined: Combined,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum PaidTime {
    #[default]
    SignedIn,
    /// All but pauses.
    Productive,
}

impl PaidTime {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::SignedIn => "signed_in",
            Self::Productive => "productive",
        }
    }
}
