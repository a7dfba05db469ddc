//! Forecasts, staffing, rosters and work rules.

mod deadline;
pub mod forecast;
pub mod hiring;
pub mod roster;
pub mod skills;

use trunkline_model::facts::Recorded;
use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::kernel::rows::{Rows, RowsMut, read, write};

pub fn fold(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<WorkforceFact>) {
    write(rows, &format!("sequence/{}", meta.stream), &meta.sequence);
    roster::fold(rows, fact, meta.occurred_at);
    forecast::Adjustments::fold(rows, fact, meta.occurred_at);
    forecast::Imports::fold(rows, fact, meta.occurred_at);
}

/// The number of a stream's last fact; zero before the first.
pub fn last_sequence(rows: &dyn Rows, stream: &str) -> u64 {
    read(rows, &format!("sequence/{stream}")).unwrap_or(0)
}
