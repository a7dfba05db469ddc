//! Joins the lists of all cells, for a request that names neither a company nor an agent.

use prost_reflect::{DynamicMessage, Value};

use super::text;
use crate::surface::Route;

/// Whether the request lists what all cells have.
pub(super) fn spans_all(route: &Route, request: &DynamicMessage) -> bool {
    route.rpc.name().starts_with("List")
        && ["company_id", "agent_id"].iter().all(|it| text(request, it).is_empty())
}

/// The first answer, with the lists of the others appended to its own.
pub(super) fn join(route: &Route, answers: Vec<DynamicMessage>) -> DynamicMessage {
    let mut answers = answers.into_iter();
    let mut joined = answers.next().unwrap_or_else(|| DynamicMessage::new(route.rpc.output()));
    for mut answer in answers {
        for (field, value) in answer.take_fields() {
            if let Value::List(entries) = value
                && let Some(list) = joined.get_field_mut(&field).as_list_mut()
            {
                list.extend(entries);
            }
        }
    }
    joined
}
