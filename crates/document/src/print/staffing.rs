//! Staff groups, lending and overflow to a client's centre.

use trunkline_model::facts::{ClientCentre, Lending, StaffGroup};
use trunkline_model::vocabulary::PhoneNumber;

use super::tree::Map;

pub(super) fn group(it: &StaffGroup) -> Map {
    Map::default()
        .text("id", &it.staff_group_id)
        .text("name", &it.name)
        .texts("queues", &it.queues)
        .texts("teams", &it.teams)
        .optional("calendar", it.calendar_id.as_ref())
        .percent("service_level", it.service_level_basis_points, 0)
        .percent("occupancy_max", it.occupancy_max_basis_points, 0)
        .percent("shrinkage", it.shrinkage_basis_points, 0)
}

pub(super) fn lending(it: &Lending) -> Map {
    Map::default()
        .texts("to", &it.borrowers)
        .percent("service_level", it.service_level_basis_points, 0)
        .number("keep_free", it.free_agent_count)
}

pub(super) fn client_centre(it: &ClientCentre) -> Map {
    Map::default()
        .text("direction", it.direction.as_str())
        .optional("number", it.number.as_ref().map(PhoneNumber::reveal))
        .optional("trunk", it.trunk_id.as_ref())
        .span("ring", it.ring_ms, 30_000)
        .percent("share", it.share_basis_points, 0)
        .span("expected_wait_max", it.expected_wait_ms_max, 0)
        .nonempty("first_day", &it.first_date)
        .nonempty("last_day", &it.last_date)
}
