//! Finds a clear value in a field that is declared `sealed`. It reads the wire format and allocates nothing, because it runs at every append.

use std::collections::BTreeMap;

use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};
use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};
use trunkline_model::vocabulary::is_sealed;

/// The fields of a message that are sealed, or have a sealed field within them, by number.
#[derive(Debug, Default)]
pub struct SealedFields(BTreeMap<u32, SealedField>);

#[derive(Debug)]
enum SealedField {
    /// With its declared name.
    Text(String),
    Message(SealedFields),
}

impl SealedFields {
    /// `around` has the messages that contain this one. Only messages of the configuration contain themselves.
    pub(crate) fn of(
        message: &MessageDescriptor,
        around: &[&MessageDescriptor],
        name_if_sealed: &dyn Fn(&FieldDescriptor) -> Option<String>,
    ) -> Self {
        let around = [around, &[message]].concat();
        let field = |field: FieldDescriptor| {
            let found = match field.kind() {
                Kind::Message(inner) if around.contains(&&inner) => return None,
                Kind::Message(inner) => SealedField::Message(
                    Some(Self::of(&inner, &around, name_if_sealed)).filter(|it| !it.0.is_empty())?,
                ),
                _ => SealedField::Text(name_if_sealed(&field)?),
            };
            Some((field.number(), found))
        };
        Self(message.fields().filter_map(field).collect())
    }

    /// The declared name of the first field that has a clear value. `None` also for bytes that are no message.
    pub fn clear_field(&self, mut bytes: &[u8]) -> Option<&str> {
        while !bytes.is_empty() {
            let (number, wire_type) = decode_key(&mut bytes).ok()?;
            let Some(field) = self.0.get(&number).filter(|_| wire_type == WireType::LengthDelimited) else {
                skip_field(wire_type, number, &mut bytes, DecodeContext::default()).ok()?;
                continue;
            };
            let len = usize::try_from(decode_varint(&mut bytes).ok()?).ok()?;
            let value = bytes.split_off(..len)?;
            let found = match field {
                SealedField::Message(inner) => inner.clear_field(value),
                SealedField::Text(name) => {
                    let safe = str::from_utf8(value).is_ok_and(|it| is_sealed(it) || it.trim().is_empty());
                    (!safe).then_some(name.as_str())
                }
            };
            if found.is_some() {
                return found;
            }
        }
        None
    }
}
