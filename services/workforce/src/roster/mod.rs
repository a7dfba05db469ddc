//! The gRPC services of rosters, requests and adherence.

mod adherence;
mod leave;
mod requests;
mod sheets;
mod solver;
#[cfg(test)]
mod tests;
mod views;
mod weeks;

use std::sync::Arc;

use tonic::Status;
use tonic::service::Routes;
use trunkline_model::facts::workforce::{PatternDay, WorkforceFact};
use trunkline_model::vocabulary::{IdError, Timestamp};
use trunkline_proto::convert::workforce::read_pattern_days;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_workforce_api::v1::adherence_service_server::AdherenceServiceServer;
use trunkline_workforce_api::v1::roster_service_server::RosterServiceServer;
use trunkline_workforce_api::v1::shift_request_service_server::ShiftRequestServiceServer;
use trunkline_workforce_rules::roster::{Need, Planner, Rejection, Week};
use trunkline_workforce_rules::skills::SkillMap;

use self::solver::SolverRuns;
use crate::api::{blocking, id, invalid};
use crate::service::Context;

/// The first instant of the year 2200.
const INSTANT_MAX: i64 = 7_258_118_400_000;

#[derive(Clone)]
struct RosterApi {
    context: Context,
    runs: Arc<SolverRuns>,
}

pub(crate) fn add_routes(routes: Routes, context: &Context) -> Routes {
    let api = RosterApi { context: context.clone(), runs: Arc::default() };
    routes
        .add_service(RosterServiceServer::new(api.clone()))
        .add_service(ShiftRequestServiceServer::new(api.clone()))
        .add_service(AdherenceServiceServer::new(api))
}

impl RosterApi {
    /// Reads on a blocking thread, because checking a large staff group takes a while.
    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Planner<'_>) -> Result<T, Rejection> + Send + 'static,
    ) -> Result<T, Status> {
        let context = self.context.clone();
        let work = move || {
            context.read(|rows, directory, now| read(&Planner::new(rows, directory, now)).map_err(refused))
        };
        blocking(work).await
    }

    async fn decide(
        &self,
        decide: impl FnOnce(&Planner<'_>) -> Result<Vec<WorkforceFact>, Rejection> + Send + 'static,
    ) -> Result<(), Status> {
        self.context
            .decide(move |rows, directory, now| decide(&Planner::new(rows, directory, now)).map_err(refused))
            .await
    }

    fn week(&self, staff_group_id: &str, date: &str) -> Result<Week, Status> {
        let staff_group_id = id(staff_group_id)?;
        self.context.read(|rows, directory, now| {
            Planner::new(rows, directory, now).week(&staff_group_id, date).map_err(refused)
        })
    }

    /// The agents needed in each quarter-hour of a week's first `day_count` days.
    async fn needed(&self, week: &Week, day_count: i32) -> Result<Need, Status> {
        let (from, to, skills) = (week.midnight(0), week.midnight(day_count), self.skills(week).await?);
        Box::pin(crate::forecast::agents_needed(&self.context, &week.staff_group_id, skills, from, to)).await
    }

    /// The week's need, or none and the reason: rosters are shown and swapped without a forecast too.
    async fn needed_if_known(&self, week: &Week) -> Result<(Need, String), Status> {
        Ok(match self.needed(week, 7).await {
            Ok(need) => (need, String::new()),
            Err(status) => (Need::unknown(self.skills(week).await?), status.message().to_owned()),
        })
    }

    async fn skills(&self, week: &Week) -> Result<SkillMap, Status> {
        let week = week.clone();
        self.read(move |planner| Ok(planner.skills(&week))).await
    }

    fn mint<T>(&self, from_name: fn(&str) -> Result<T, IdError>) -> Result<T, Status> {
        from_name(&self.context.platform.mint.name()).map_err(|error| Status::internal(error.to_string()))
    }
}

fn instant(field: &str, ms: i64) -> Result<Timestamp, Status> {
    let plausible = (1..INSTANT_MAX).contains(&ms);
    plausible
        .then_some(Timestamp(ms))
        .ok_or_else(|| invalid("MALFORMED_PERIOD", format!("{field} is no Unix time in milliseconds")))
}

fn read_days(days: Vec<trunkline_workforce_api::v1::PatternDay>) -> Result<Vec<PatternDay>, Status> {
    read_pattern_days(days).map_err(|error| invalid("MALFORMED_ROSTER", error.to_string()))
}

fn refused(rejection: Rejection) -> Status {
    let (kind, reason) = match &rejection {
        Rejection::UnknownStaffGroup(_) => (RejectionKind::NotFound, "UNKNOWN_STAFF_GROUP"),
        Rejection::UnknownAgent(_) => (RejectionKind::NotFound, "UNKNOWN_AGENT"),
        Rejection::UnknownQueue(_) => (RejectionKind::NotFound, "UNKNOWN_QUEUE"),
        Rejection::UnknownLeaveType(_) => (RejectionKind::NotFound, "UNKNOWN_LEAVE_TYPE"),
        Rejection::UnknownRequest => (RejectionKind::NotFound, "UNKNOWN_REQUEST"),
        Rejection::Malformed(_) => (RejectionKind::InvalidArgument, "MALFORMED_ROSTER"),
        Rejection::ShiftGone(_) => (RejectionKind::Conflict, "SHIFT_GONE"),
        Rejection::NoDraft => (RejectionKind::FailedPrecondition, "NO_DRAFT"),
        Rejection::RulesBroken(_) | Rejection::ColleagueUnavailable | Rejection::LimitsExceeded(_) => {
            (RejectionKind::FailedPrecondition, "RULES_BROKEN")
        }
        Rejection::NotPossible(_) => (RejectionKind::FailedPrecondition, "NOT_POSSIBLE"),
        Rejection::Unsolvable(_) => (RejectionKind::FailedPrecondition, "UNSOLVABLE"),
    };
    status_of(kind, reason, rejection.to_string())
}
