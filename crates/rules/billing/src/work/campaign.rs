//! What campaigns add to a bill: their attempts, and the agents' stand-by.

use trunkline_model::facts::Measure;

/// What a price needs to know of an attempt. The dialler decides the flags, because it has the lead's history.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CountedAttempt {
    /// Whether it is the first attempt of its lead.
    pub first_attempt: bool,
    /// Whether it is the first that reached the lead's person.
    pub first_reached: bool,
    /// Whether the lead has this wrap-up code for the first time.
    pub first_result: bool,
}

impl CountedAttempt {
    /// Whether a measure counts it.
    pub(crate) fn counts_for(self, measure: Measure) -> bool {
        match measure {
            Measure::Attempts => true,
            Measure::Leads => self.first_attempt,
            Measure::Reached => self.first_reached,
            Measure::LeadResults => self.first_result,
            _ => false,
        }
    }
}
