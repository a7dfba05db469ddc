//! Converts staff groups, special days, lending and overflow to a client's centre.

use trunkline_model::facts::{
    Activity, ClientCentre, DirectoryFact, Lending, Measure, OverflowDirection, Price, SpecialDay, StaffGroup,
};

use crate::directory::v1 as wire;

/// Whether a definition has any of these, or a price of overflow.
pub(super) fn shares_load(fact: &DirectoryFact) -> bool {
    let of_overflow =
        |it: &Price| it.measure == Measure::OverflowCalls || it.activities.contains(&Activity::Overflow);
    match fact {
        DirectoryFact::OperatorDefined(it) => !it.staff_groups.is_empty(),
        DirectoryFact::CalendarDefined(it) => !it.special_days.is_empty(),
        DirectoryFact::CompanyDefined(it) => it.lending.is_some(),
        DirectoryFact::QueueDefined(it) => it.client_centre.is_some(),
        DirectoryFact::ContractDefined(it) => it.tariff.iter().flat_map(|it| &it.prices).any(of_overflow),
        _ => false,
    }
}

message!(StaffGroup {
    staff_group_id,
    name,
    queues,
    teams,
    calendar_id,
    service_level_basis_points,
    occupancy_max_basis_points,
    shrinkage_basis_points
});
repeated!(StaffGroup);
message!(SpecialDay { date, weekday });
repeated!(SpecialDay);
message!(Lending { borrowers, service_level_basis_points, free_agent_count });
message!(ClientCentre {
    direction,
    number,
    trunk_id,
    ring_ms,
    share_basis_points,
    expected_wait_ms_max,
    first_date,
    last_date
});
values!(OverflowDirection as wire::OverflowDirection [ToClient, FromClient]);

optional!(Lending);

optional_boxed!(ClientCentre);
