//! Reads `stored-fields.txt`, and the values of stored records by the names in it. The program's tests include this file too.

use std::collections::BTreeMap;

use prost_reflect::{DescriptorPool, DynamicMessage, FieldDescriptor, Value};

/// The class of each field, by a name such as `contacts.About.link` or `*.agent_id`.
pub fn declared() -> BTreeMap<String, &'static str> {
    let (mut class, mut fields) = ("", BTreeMap::new());
    for line in include_str!("../../stored-fields.txt").lines().filter(|it| !it.starts_with('#')) {
        if let Some(name) = line.strip_prefix('[') {
            class = name.trim_end_matches(']');
        } else if let Some((message, names)) = line.split_once(' ') {
            for name in names.split_whitespace().map(|it| format!("{message}.{it}")) {
                assert_eq!(fields.insert(name.clone(), class), None, "{name} is declared twice");
            }
        }
    }
    fields
}

pub fn name_of(field: &FieldDescriptor) -> String {
    field.full_name().trim_start_matches("trunkline.").replace(".v1.", ".")
}

/// The texts of a log's record that are not empty, each with the name of its field.
pub fn texts(pool: &DescriptorPool, record: &[u8]) -> Vec<(String, String)> {
    fn collect(name: &str, value: &Value, texts: &mut Vec<(String, String)>) {
        match value {
            Value::String(text) if !text.is_empty() => texts.push((name.to_owned(), text.clone())),
            Value::List(list) => list.iter().for_each(|it| collect(name, it, texts)),
            Value::Map(map) => map.values().for_each(|it| collect(name, it, texts)),
            Value::Message(inner) => {
                inner.fields().for_each(|(field, it)| collect(&name_of(&field), it, texts))
            }
            _ => {}
        }
    }
    let outcome = pool.get_message_by_name("trunkline.envelope.v1.Outcome").unwrap();
    let mut texts = Vec::new();
    collect("", &Value::Message(DynamicMessage::decode(outcome, record).unwrap()), &mut texts);
    texts
}
