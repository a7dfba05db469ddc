//! Input becomes a phone number through one parser.

use crate::{code, named, none};

const PARSER: &str = "crates/model/src/vocabulary/phone/";

/// The files that decode a number which the parser has read before, from a log, a store or another service.
const DECODERS: &[&str] = &[
    "crates/model/src/contact/personal.rs",
    "crates/rules/channels/src/search.rs",
    "proto/src/convert/field.rs",
    "services/gateway/src/auth/number_masking.rs",
    "services/reporting/src/privacy/mod.rs",
    "services/reporting/src/privacy/person.rs",
    "services/reporting/src/rows/contact.rs",
    "services/reporting/src/service/desk.rs",
];

#[test]
fn only_the_parser_reads_a_phone_number_from_input() {
    let mut findings = Vec::new();
    for (path, text) in
        named(&["rs"]).into_iter().filter(|it| !it.0.contains("tests") && !it.0.starts_with(PARSER))
    {
        let source = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
        let uses = |names: &[&str]| code(source).any(|(_, line)| names.iter().any(|it| line.contains(it)));
        if uses(&["phonelib"]) {
            findings.push(format!("{path}: what is known of countries' numbers belongs in {PARSER}"));
        }
        if uses(&["PhoneNumber::kept", "PhoneNumber::stored"]) != DECODERS.contains(&path.as_str()) {
            findings.push(format!(
                "{path}: read input with PhoneNumber::parse or DialPlan::read, or correct DECODERS"
            ));
        }
    }
    none(findings);
}
