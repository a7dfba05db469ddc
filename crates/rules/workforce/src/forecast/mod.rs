//! Forecasts of volume and handle time, and the agents that they need (docs/reference/forecast.md, ADR 0057).
//!
//! | job | file |
//! |---|---|
//! | the contacts of past days, and local quarter-hours | `demand.rs` |
//! | the method for one queue: day level × intraday profile | `model.rs` |
//! | the days that it does not learn from | `gaps.rs` |
//! | day totals without their weekly pattern, their lasting changes, and their yearly season | `level.rs`, `shifts.rs`, `season.rs` |
//! | what planners and clients have entered, and imported | `adjustments.rs`, `imports.rs` |
//! | what is known about one queue | `series.rs` |
//! | a company's queues with their calendars and adjustments | `company.rs` |
//! | one day's forecast, its range and its intraday update | `day.rs` |
//! | the track record | `accuracy.rs` |
//! | agents needed by a staff group | `staffing.rs` |

mod accuracy;
mod adjustments;
mod company;
mod day;
mod demand;
mod gaps;
mod imports;
mod level;
mod local;
mod model;
mod season;
mod series;
mod shifts;
mod staffing;
#[cfg(test)]
mod tests;

pub use crate::deadline::is_backlog;
pub use accuracy::{Accuracy, ErrorSums, SCORED_DAY_COUNT, SCORED_LEADS};
pub use adjustments::{AdjustmentRecord, AdjustmentRejection, Adjustments};
pub use company::{CompanyForecaster, ForecastRun};
pub use day::{ClientDay, Estimate, ForecastDay, QueueDay};
pub use demand::{
    DayDemand, QUARTER_HOUR, QueueHistory, SLOT_COUNT, add_days, days_between, local_slot, midnight,
    quarter_hours,
};
pub use imports::{
    ImportRecord, ImportRejection, Imports, STAGED_DAY_COUNT_MAX, describe_import, merge_history,
};
pub use model::{HISTORY_DAY_COUNT_MAX, HISTORY_DAY_COUNT_MIN, UnusualDay};
pub use season::SEASON_DAY_COUNT;
pub use series::QueueSeries;
pub use shifts::LevelShift;

pub use staffing::{BACKLOG_DAY_COUNT, QuarterNeed, StaffedQueue, StaffingRules};
