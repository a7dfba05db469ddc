//! The filter and the order of a list.

use crate::saved_records;

/// Which leads of a list are dialled, and in which order the untried ones are.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LeadSelection {
    /// A lead is held back unless it meets all of them.
    pub conditions: Vec<LeadCondition>,
    /// Empty for the order of the rows.
    pub order_column: String,
    pub descending: bool,
}

impl LeadSelection {
    /// Whether it depends on the leads' cells, which are sealed.
    pub fn reads_cells(&self) -> bool {
        !(self.conditions.is_empty() && self.order_column.is_empty())
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeadCondition {
    pub column: String,
    pub comparison: Comparison,
    pub values: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Comparison {
    Is,
    IsNot,
    StartsWith,
    AtLeast,
    AtMost,
}

words! {
    Comparison { Is "is", IsNot "is_not", StartsWith "starts_with", AtLeast "at_least", AtMost "at_most" }
}

saved_records! {
    LeadSelection { conditions, order_column, descending }
    LeadCondition { column, comparison, values }
}
