//! Every stored text is declared in `stored-fields.txt`, and the declarations agree with the schemas and with what is sealed.

use std::collections::{BTreeMap, BTreeSet};

use prost_reflect::{DescriptorPool, FieldDescriptor, Kind};
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{SEALED_PREFIX, is_sealed};
use trunkline_proto::convert::WireFact;
use trunkline_proto::stored_fields::{OBJECT, RECORD, StoredFields, declarations, name_of};

use crate::samples;

fn pool() -> DescriptorPool {
    DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap()
}

/// The text and bytes fields of a message and of those within it, by name.
fn fields_below(pool: &DescriptorPool, root: &str) -> BTreeMap<String, FieldDescriptor> {
    let (mut left, mut seen, mut fields) =
        (vec![pool.get_message_by_name(root).unwrap()], BTreeSet::new(), BTreeMap::new());
    while let Some(message) = left.pop() {
        for field in message.fields() {
            match field.kind() {
                Kind::String | Kind::Bytes => _ = fields.insert(name_of(&field), field),
                Kind::Message(inner) if seen.insert(inner.full_name().to_owned()) => left.push(inner),
                _ => {}
            }
        }
    }
    fields
}

fn findings(declared: &BTreeMap<String, &str>) -> Vec<String> {
    let pool = pool();
    let sensitivity = pool.get_extension_by_name("trunkline.common.v1.sensitivity").unwrap();
    let (mut findings, mut used) = (Vec::new(), BTreeSet::new());
    for root in [RECORD, OBJECT] {
        for (name, field) in fields_below(&pool, root) {
            let marked =
                field.options().get_extension(&sensitivity).as_enum_number().is_some_and(|it| it != 0);
            let found = declared.get_key_value(&name);
            used.extend(found.map(|(key, _)| key));
            let fault = match (found.map(|(_, class)| *class), root) {
                (None, _) => "is not declared in stored-fields.txt",
                (Some("plain"), _) if marked => "has a sensitivity, and is declared plain",
                (Some("plain"), _) | (Some("object"), OBJECT) => continue,
                (Some("sealed" | "expiring" | "digest" | "remains" | "staff" | "secret"), RECORD) => continue,
                (Some(_), _) => "has a class that does not fit where it is stored",
            };
            findings.push(format!("{name} {fault}"));
        }
    }
    findings.extend(declared.keys().filter(|it| !used.contains(it)).map(|it| format!("{it} is not stored")));
    findings
}

#[test]
fn every_stored_text_is_declared_personal_or_not() {
    assert_eq!(findings(&declarations()), [] as [String; 0]);
}

#[test]
fn a_missing_or_false_declaration_is_found() {
    let mut planted = declarations();
    planted.remove("contacts.About.link");
    planted.remove("contacts.ContactArrived.company_id");
    planted.extend(
        [("agents.ContactNoted.note", "plain"), ("contacts.About.subject", "object")]
            .map(|(name, class)| (name.to_owned(), class)),
    );
    assert_eq!(
        findings(&planted),
        [
            "agents.ContactNoted.note has a sensitivity, and is declared plain",
            "contacts.About.link is not declared in stored-fields.txt",
            "contacts.About.subject has a class that does not fit where it is stored",
            "contacts.ContactArrived.company_id is not declared in stored-fields.txt",
        ]
    );
}

/// Sealing and opening go through `map_personal`. The program checks each append to every log.
#[test]
fn the_fields_of_a_contact_that_are_sealed_are_those_that_are_declared_so() {
    let (fields, mut sealed_count) = (StoredFields::new(pool()), 0);
    for mut sample in samples::contacts() {
        sample.1.map_personal(&mut |_, _| format!("{SEALED_PREFIX}value"));
        for it in fields.of_facts(&ContactFact::encode_outcome(&samples::outcome(&sample))).concat() {
            // It is sealed only if it contains the caller's number.
            if it.field != "contacts.ContactArrived.sip_call_id" {
                assert_eq!(is_sealed(&it.text), it.class == "sealed", "{}", it.field);
                sealed_count += usize::from(is_sealed(&it.text));
            }
        }
    }
    assert!(sealed_count > 10, "{sealed_count}");
}

#[test]
fn the_check_of_an_append_finds_the_same_clear_value_as_decoding_does() {
    let fields = StoredFields::new(pool());
    let (sealed, mut clear_count) = (fields.sealed(), 0);
    for mut sample in samples::contacts() {
        let payload = ContactFact::encode_outcome(&samples::outcome(&sample));
        let decoded = fields.of_facts(&payload).concat();
        let clear = decoded.iter().find(|it| it.class == "sealed" && !is_sealed(&it.text));
        assert_eq!(sealed.clear_field(&payload), clear.map(|it| it.field.as_str()));
        clear_count += usize::from(clear.is_some());

        sample.1.map_personal(&mut |_, _| format!("{SEALED_PREFIX}value"));
        assert_eq!(sealed.clear_field(&ContactFact::encode_outcome(&samples::outcome(&sample))), None);
    }
    assert!(clear_count > 5, "{clear_count}");
}
