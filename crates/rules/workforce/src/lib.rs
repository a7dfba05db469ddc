//! Forecasts, staffing, rosters and work rules.

pub mod forecast;
pub mod roster;

use trunkline_model::facts::Recorded;
use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::kernel::Projection;

/// The fold of the workforce log.
#[derive(Debug, Default)]
pub struct Workforce {
    /// Rosters, absences, swaps and excuses.
    pub rosters: roster::Rosters,
    /// Adjustments of forecasts, and promotions.
    pub adjustments: forecast::Adjustments,
}

impl Projection for Workforce {
    type Event = Recorded<WorkforceFact>;

    fn fold(&mut self, event: &Self::Event) {
        self.rosters.fold(&event.fact, event.meta.occurred_at);
        self.adjustments.fold(&event.fact, event.meta.occurred_at);
    }
}
