//! Joins the exports and schedules of several processes of reporting. Each process keeps those that it created on its own disk.

use std::collections::BTreeMap;

use prost_reflect::{DynamicMessage, Value};

use crate::surface::Route;

/// Which processes an RPC must reach.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Reach {
    /// The owner of the cell, or any other that can answer.
    Owner,
    /// The one that keeps the subject.
    Keeper,
    /// All of them; see [`join`].
    All,
}

pub(super) fn reach(route: &Route) -> Reach {
    match (route.rpc.parent_service().name(), route.rpc.name()) {
        ("ExportService", "ListExports" | "ListSchedules") => Reach::All,
        ("ExportService", "GetExportFile" | "DeleteExport" | "DeleteSchedule") => Reach::Keeper,
        _ => Reach::Owner,
    }
}

/// One list from those of several processes, each entry once. Ids sort by the time of their creation.
pub(super) fn join(route: &Route, mut answers: Vec<DynamicMessage>) -> DynamicMessage {
    if answers.len() < 2 {
        return answers.pop().unwrap_or_else(|| DynamicMessage::new(route.rpc.output()));
    }
    let newest_first = route.rpc.name() == "ListExports";
    let (list, id) = if newest_first { ("exports", "export_id") } else { ("schedules", "schedule_id") };
    let mut by_id = BTreeMap::new();
    for listed in answers.iter().filter_map(|answer| answer.get_field_by_name(list)) {
        for entry in listed.as_list().unwrap_or_default() {
            let id = entry.as_message().and_then(|it| it.get_field_by_name(id));
            by_id.insert(id.and_then(|it| it.as_str().map(str::to_owned)), entry.clone());
        }
    }
    let mut entries: Vec<Value> = by_id.into_values().collect();
    if newest_first {
        entries.reverse();
    }
    let mut joined = answers.swap_remove(0);
    joined.set_field_by_name(list, Value::List(entries));
    joined
}
