//! The declarations of `stored-fields.txt`, and the texts of stored records and messages by them (ADR 0065).

use std::collections::BTreeMap;

use prost_reflect::{DescriptorPool, DynamicMessage, FieldDescriptor, Value};

use crate::sealed_fields::SealedFields;

/// The schema of a log's record.
pub const RECORD: &str = "trunkline.envelope.v1.Outcome";
/// The schema of a message's content, which is stored as an encrypted object.
pub const OBJECT: &str = "trunkline.channels.v1.MessageContent";

/// The class of each field, such as `sealed`, by a name such as `contacts.About.link`.
///
/// # Panics
/// When a field is declared twice.
pub fn declarations() -> BTreeMap<String, &'static str> {
    let (mut class, mut fields) = ("", BTreeMap::new());
    for line in include_str!("../stored-fields.txt").lines().filter(|it| !it.starts_with('#')) {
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

/// The name under which a field is declared.
pub fn name_of(field: &FieldDescriptor) -> String {
    field.full_name().trim_start_matches("trunkline.").replace(".v1.", ".")
}

/// A value of a text field, as it is stored. It is never empty.
#[derive(Clone)]
pub struct StoredText {
    /// The declared name of its field.
    pub field: String,
    /// The class of its field.
    pub class: &'static str,
    pub text: String,
}

/// Reads stored bytes by the schemas, so that a new field needs a declaration and no code.
pub struct StoredFields {
    pool: DescriptorPool,
    classes: BTreeMap<String, &'static str>,
}

impl StoredFields {
    /// `pool` has the schemas of the program.
    pub fn new(pool: DescriptorPool) -> Self {
        Self { pool, classes: declarations() }
    }

    /// Where a record has the fields that are declared `sealed` or `expiring`.
    pub fn sealed(&self) -> SealedFields {
        let name = |field: &FieldDescriptor| {
            Some(name_of(field))
                .filter(|it| matches!(self.classes.get(it).copied(), Some("sealed" | "expiring")))
        };
        self.pool.get_message_by_name(RECORD).map(|it| SealedFields::of(&it, &[], &name)).unwrap_or_default()
    }

    /// The texts of each fact in a record's payload. Empty when the payload is no outcome.
    pub fn of_facts(&self, payload: &[u8]) -> Vec<Vec<StoredText>> {
        let Some(outcome) = self.decode(RECORD, payload) else { return Vec::new() };
        let facts = outcome.get_field_by_name("facts");
        facts.as_deref().and_then(Value::as_list).into_iter().flatten().map(|it| self.texts(it)).collect()
    }

    /// The texts of an encoded `MessageContent`.
    pub fn of_message(&self, content: &[u8]) -> Vec<StoredText> {
        self.decode(OBJECT, content).map(|it| self.texts(&Value::Message(it))).unwrap_or_default()
    }

    fn decode(&self, schema: &str, bytes: &[u8]) -> Option<DynamicMessage> {
        DynamicMessage::decode(self.pool.get_message_by_name(schema)?, bytes).ok()
    }

    fn texts(&self, message: &Value) -> Vec<StoredText> {
        let mut texts = Vec::new();
        self.collect(None, message, &mut texts);
        texts
    }

    fn collect(&self, field: Option<&FieldDescriptor>, value: &Value, texts: &mut Vec<StoredText>) {
        match value {
            Value::String(text) if !text.is_empty() => {
                let field = field.map(name_of).unwrap_or_default();
                let class = self.classes.get(&field).copied().unwrap_or("plain");
                texts.push(StoredText { field, class, text: text.clone() });
            }
            Value::List(list) => list.iter().for_each(|it| self.collect(field, it, texts)),
            Value::Map(map) => map.values().for_each(|it| self.collect(field, it, texts)),
            Value::Message(inner) => {
                inner.fields().for_each(|(field, it)| self.collect(Some(&field), it, texts))
            }
            _ => {}
        }
    }
}
