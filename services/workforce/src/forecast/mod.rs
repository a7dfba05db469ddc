//! Forecasts, staffing and what-if. Each answer is computed from reporting's history and the adjustments and imports in the log (ADR 0057).
//!
//! | job | file |
//! |---|---|
//! | fetch what a company's forecasts need | `history.rs` |
//! | the work of some queues on some days, and the agents for it | `workload.rs` |
//! | `ForecastService` | `api.rs`, `answers.rs` |
//! | `IntervalImportService` | `imports.rs`, `interval_file.rs` |
//! | `WhatIfService` | `what_if.rs`, `scenario.rs`, `totals.rs`, `hiring.rs` |

mod answers;
mod api;
mod hiring;
mod history;
mod imports;
mod interval_file;
mod scenario;
mod totals;
mod what_if;
mod workload;

use tonic::Status;
use trunkline_model::vocabulary::{Millis, StaffGroupId, Timestamp};
use trunkline_workforce_rules::forecast::{QuarterNeed, days_between, local_slot};
use trunkline_workforce_rules::roster::Need;
use trunkline_workforce_rules::skills::SkillMap;

pub(crate) use self::api::ForecastApi;
use self::history::{DaySpan, zone_of};
pub(crate) use self::imports::ImportApi;
pub(crate) use self::what_if::WhatIfApi;
use self::workload::Workload;
use crate::api::blocking;
use crate::service::Context;

/// The agents that each set of a staff group's skills needs on queue in each quarter-hour of `from..to`.
pub(crate) async fn agents_needed(
    context: &Context,
    staff_group_id: &StaffGroupId,
    skills: SkillMap,
    from: Timestamp,
    to: Timestamp,
) -> Result<Need, Status> {
    let zone = context.with_directory(zone_of)?;
    let (first, last) = (local_slot(from, &zone).0, local_slot(to - Millis(1), &zone).0);
    let span = DaySpan { first, count: days_between(first, last) + 1 };
    let workload = Workload::of_group(context, staff_group_id, span).await?;
    blocking(move || {
        let counts = |needs: Vec<(Timestamp, QuarterNeed)>| {
            needs
                .into_iter()
                .filter(|(at, _)| (from..to).contains(at))
                .map(|(_, need)| need.agent_count)
                .collect()
        };
        let days = workload.forecast()?;
        let counts = workload.need_by_skill(&days, &skills)?.into_iter().map(counts).collect();
        let known = |queue_id| {
            days.values().flat_map(|it| workload.within(it)).any(|it| it.queues.contains_key(queue_id))
        };
        let unforecast =
            (0..skills.skills.len()).filter(|it| !skills.skills[*it].queue_ids.iter().any(known)).collect();
        Ok(Need { skills, counts, unforecast })
    })
    .await
}
