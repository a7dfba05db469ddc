//! How many agents a load needs.

use tonic::Status;
use trunkline_reporting_api::v1::{GetStaffingRequest, GetStaffingResponse};
use trunkline_reporting_rules::{Demand, Goal, staffing};
use trunkline_runtime::grpc::{RejectionKind, status_of};

const PER_MS: i64 = 1_800_000;
const THRESHOLD_MS: i64 = 20_000;
const TARGET: u32 = 8_000;
const WHOLE: u32 = 10_000;

pub(super) fn answer(request: &GetStaffingRequest) -> Result<GetStaffingResponse, Status> {
    let refuse = |why: String| status_of(RejectionKind::InvalidArgument, "MALFORMED_STAFFING", why);
    let spans = [
        ("per_ms", request.per_ms),
        ("handle_ms", request.handle_ms),
        ("patience_ms", request.patience_ms),
        ("threshold_ms", request.threshold_ms),
    ];
    if let Some((name, _)) = spans.iter().find(|(_, span)| *span < 0) {
        return Err(refuse(format!("{name} must not be negative")));
    }
    let or = |given: i64, default: i64| if given == 0 { default } else { given };
    let secs = |ms: i64| ms as f64 / 1000.0;
    let demand = Demand {
        arrivals_per_sec: f64::from(request.contact_count) / secs(or(request.per_ms, PER_MS)),
        handle_secs: secs(request.handle_ms),
        patience_secs: (request.patience_ms > 0).then(|| secs(request.patience_ms)),
    };
    let given = |share: u32, default: u32| if share == 0 { default } else { share };
    let goal = Goal {
        service_level: given(request.target_basis_points, TARGET),
        threshold_secs: secs(or(request.threshold_ms, THRESHOLD_MS)),
        occupancy_max: given(request.occupancy_max_basis_points, WHOLE),
        shrinkage: request.shrinkage_basis_points,
    };
    let found = match request.agent_count {
        0 => staffing(&demand, &goal).map(|it| (it.service, it.scheduled)),
        agents => demand.served_by(agents, goal.threshold_secs).map(|it| (it, 0)),
    };
    let (service, scheduled_count) = found.map_err(|why| refuse(why.to_string()))?;
    let share = |ratio: f64| (ratio * f64::from(WHOLE)).round() as u32;
    Ok(GetStaffingResponse {
        agent_count: service.agents,
        scheduled_count,
        load_ms: (demand.load() * 1000.0).round() as i64,
        service_level_basis_points: share(service.service_level),
        waiting_basis_points: share(service.wait_probability),
        mean_wait_ms: service.mean_wait_secs.map(|it| (it * 1000.0).round() as i64),
        abandoned_basis_points: share(service.abandonment),
        occupancy_basis_points: share(service.occupancy),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const HALF_HOUR: GetStaffingRequest = GetStaffingRequest {
        contact_count: 250,
        per_ms: 0,
        handle_ms: 210_000,
        patience_ms: 0,
        target_basis_points: 0,
        threshold_ms: 0,
        occupancy_max_basis_points: 0,
        shrinkage_basis_points: 3_200,
        agent_count: 0,
    };

    #[test]
    fn the_fewest_agents_are_told_with_what_callers_meet() {
        let found = answer(&HALF_HOUR).unwrap();
        assert_eq!((found.agent_count, found.scheduled_count, found.load_ms), (34, 50, 29_167));
        assert_eq!((found.service_level_basis_points / 10, found.occupancy_basis_points / 10), (815, 857));
        // Fewer agents than erlangs: the queue grows.
        let short = answer(&GetStaffingRequest { agent_count: 29, ..HALF_HOUR }).unwrap();
        assert_eq!((short.agent_count, short.mean_wait_ms, short.service_level_basis_points), (29, None, 0));
        let impatient = answer(&GetStaffingRequest { patience_ms: 120_000, ..HALF_HOUR }).unwrap();
        assert!(impatient.agent_count < 34 && impatient.abandoned_basis_points > 0, "{impatient:?}");
    }

    #[test]
    fn a_load_that_cannot_be_computed_is_refused_in_words() {
        for (request, part) in [
            (GetStaffingRequest { contact_count: 0, ..HALF_HOUR }, "the number of contacts"),
            (GetStaffingRequest { handle_ms: 0, ..HALF_HOUR }, "the handling time"),
            (GetStaffingRequest { handle_ms: -1, ..HALF_HOUR }, "handle_ms must not be negative"),
            (GetStaffingRequest { handle_ms: i64::MAX, ..HALF_HOUR }, "at most 100000"),
            (GetStaffingRequest { target_basis_points: 10_000, ..HALF_HOUR }, "100 %"),
            (GetStaffingRequest { shrinkage_basis_points: 10_000, ..HALF_HOUR }, "shrinkage"),
            (GetStaffingRequest { agent_count: u32::MAX, ..HALF_HOUR }, "at most 100000"),
        ] {
            let refused = answer(&request).unwrap_err();
            assert_eq!(refused.code(), tonic::Code::InvalidArgument);
            assert!(refused.message().contains(part), "{refused}");
        }
    }
}
