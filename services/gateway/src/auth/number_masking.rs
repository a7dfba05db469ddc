//! Masks telephone numbers but for their last two digits. The schemas mark the fields that may hold one.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use prost_reflect::{DescriptorPool, DynamicMessage, FieldDescriptor, Kind, ReflectMessage, Value};
use trunkline_model::vocabulary::PhoneNumber;

use crate::surface::Route;

/// The path of files that list contacts with their callers.
const EXPORTS: &str = "/v1/companies/{company_id}/exports/";
/// The field with digits of a caller's number, by which contacts are found.
const CALLER: &str = "caller";
/// The field that names the author of a decision.
const AUTHOR: &str = "author";

/// The fields with personal data, by full name.
static PERSONAL: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let Ok(pool) = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR) else { return BTreeSet::new() };
    let Some(sensitivity) = pool.get_extension_by_name("trunkline.common.v1.sensitivity") else {
        return BTreeSet::new();
    };
    let personal = |it: &FieldDescriptor| {
        it.kind() == Kind::String && it.options().get_extension(&sensitivity).as_enum_number() == Some(1)
    };
    let fields = pool.all_messages().flat_map(|it| it.fields().collect::<Vec<_>>());
    fields.filter(personal).map(|it| it.full_name().to_owned()).collect()
});

/// Whether a route leads to a file with whole telephone numbers.
pub(crate) fn whole_in(route: &Route) -> bool {
    route.content.is_some() && route.template.starts_with(EXPORTS)
}

/// Whether a request searches callers by digits of their numbers. The answers would reveal the hidden digits one by one.
pub(crate) fn sought(message: &DynamicMessage) -> bool {
    message.get_field_by_name(CALLER).is_some_and(|it| it.as_str().is_some_and(|it| !it.is_empty()))
}

/// Leaves the last two digits of each telephone number.
pub(crate) fn mask(message: &mut DynamicMessage) {
    for (field, value) in message.fields_mut() {
        each(value, &mut |text| {
            if PERSONAL.contains(field.full_name())
                && let Ok(number) = PhoneNumber::kept(text).or_else(|_| PhoneNumber::parse(text))
            {
                *text = number.to_string();
            }
        });
    }
}

fn each(value: &mut Value, change: &mut impl FnMut(&mut String)) {
    match value {
        Value::String(text) => change(text),
        Value::Message(inner) => mask(inner),
        Value::List(list) => list.iter_mut().for_each(|it| each(it, change)),
        _ => {}
    }
}

/// Fills in the author where a request has an empty author field.
pub(crate) fn sign_unsigned(message: &mut DynamicMessage, author: &str) {
    let named =
        message.get_field_by_name(AUTHOR).is_some_and(|it| it.as_str().is_some_and(|it| !it.is_empty()));
    if !named {
        sign(message, author);
    }
}

/// Puts the login of a person who signed in where a request names its author.
pub(crate) fn sign(message: &mut DynamicMessage, login: &str) {
    let field = message.descriptor().get_field_by_name(AUTHOR);
    if let Some(field) = field.filter(|it| it.kind() == Kind::String && !it.is_list()) {
        message.set_field(&field, Value::String(login.to_owned()));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn message(name: &str, told: serde_json::Value) -> DynamicMessage {
        let pool = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap();
        let descriptor = pool.get_message_by_name(&format!("trunkline.{name}")).unwrap();
        DynamicMessage::deserialize(descriptor, told).unwrap()
    }

    #[test]
    fn a_reader_sees_the_last_two_digits_of_callers_and_whole_numbers_of_the_company() {
        let contact = json!({"contactId": "ctc_a", "caller": "+4915198765432", "dialled": "+493055501001"});
        let mut answer = message("reporting.v1.ListContactsResponse", json!({"contacts": [contact]}));
        mask(&mut answer);
        let told = &serde_json::to_value(&answer).unwrap()["contacts"][0];
        assert_eq!((&told["caller"], &told["dialled"]), (&json!("+…32"), &json!("+493055501001")));
        let as_sent = json!({"contactId": "ctc_a", "caller": "015198765432"});
        let mut answer = message("reporting.v1.ListContactsResponse", json!({"contacts": [as_sent]}));
        mask(&mut answer);
        assert_eq!(serde_json::to_value(&answer).unwrap()["contacts"][0]["caller"], "…32");
    }

    #[test]
    fn the_author_of_a_change_is_the_person_who_signed_in() {
        let mut request = message("routing.v1.PauseQueueRequest", json!({"author": "somebody else"}));
        sign(&mut request, "ada");
        assert_eq!(serde_json::to_value(&request).unwrap()["author"], "ada");
    }
}
