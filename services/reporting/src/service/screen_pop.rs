//! The screen pop of a contact at a desk.

use std::collections::BTreeMap;

use trunkline_model::facts::{ScreenPop, ScreenPopVariable};
use trunkline_reporting_api::v1::ContactRecord;

/// The URL for a contact; empty without a template, and when a value is missing. `steps` has the result of each IVR step by name.
pub(super) fn url(
    template: &str,
    contact: &ContactRecord,
    agent_id: &str,
    steps: &BTreeMap<String, String>,
) -> String {
    let value_of = |variable: ScreenPopVariable<'_>| {
        let value = match variable {
            ScreenPopVariable::Caller => contact.caller.as_str(),
            ScreenPopVariable::CallerDigits => contact.caller.trim_start_matches('+'),
            ScreenPopVariable::Dialled => contact.dialled.as_str(),
            ScreenPopVariable::ContactId => contact.contact_id.as_str(),
            ScreenPopVariable::QueueId => contact.queue_id.as_str(),
            ScreenPopVariable::AgentId => agent_id,
            ScreenPopVariable::Reference => contact.about.as_ref().map_or("", |it| it.reference.as_str()),
            ScreenPopVariable::Step(name) => steps.get(name).map_or("", String::as_str),
        };
        value.to_owned()
    };
    ScreenPop::parse(template).ok().and_then(|it| it.fill(value_of)).unwrap_or_default()
}
