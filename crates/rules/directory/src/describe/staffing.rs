//! Staff groups, lending and overflow to a client's centre, in words.

use trunkline_model::facts::{ClientCentre, Lending, StaffGroup};

use super::{percent_text, span_text};

/// `key value` for each setting that has a value.
fn settings(all: &[(&str, String)]) -> String {
    let set = all.iter().filter(|(_, value)| !["", "0 %", "0s"].contains(&value.as_str()));
    set.map(|(key, value)| format!("{key} {value}")).collect::<Vec<_>>().join("; ")
}

fn joined<'a, T: ToString + 'a>(ids: impl IntoIterator<Item = &'a T>) -> String {
    ids.into_iter().map(ToString::to_string).collect::<Vec<_>>().join(" and ")
}

pub(super) fn group_text(it: &StaffGroup) -> String {
    let settings = settings(&[
        ("name", it.name.clone()),
        ("queues", joined(&it.queues)),
        ("teams", joined(&it.teams)),
        ("calendar", joined(&it.calendar_id)),
        ("service_level", percent_text(it.service_level_basis_points)),
        ("occupancy_max", percent_text(it.occupancy_max_basis_points)),
        ("shrinkage", percent_text(it.shrinkage_basis_points)),
    ]);
    format!("{} ({settings})", it.staff_group_id)
}

pub(super) fn lending_text(it: &Lending) -> String {
    settings(&[
        ("to", joined(&it.borrowers)),
        ("service_level", percent_text(it.service_level_basis_points)),
        ("keep_free", it.free_agent_count.to_string()),
    ])
}

pub(super) fn centre_text(it: &ClientCentre) -> String {
    settings(&[
        ("direction", it.direction.as_str().to_owned()),
        ("number", it.number.as_ref().map(|it| it.reveal().to_owned()).unwrap_or_default()),
        ("trunk", joined(&it.trunk_id)),
        ("ring", span_text(it.ring_ms)),
        ("share", percent_text(it.share_basis_points)),
        ("expected_wait_max", span_text(it.expected_wait_ms_max)),
        ("first_day", it.first_date.clone()),
        ("last_day", it.last_date.clone()),
    ])
}
