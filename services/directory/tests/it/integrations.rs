//! Webhooks, interpreter lines, screen pops and digital terms in a document.

use crate::common::told;

const GOOD: &str = include_str!("every_key.yaml");

#[test]
fn a_fault_in_an_integration_is_told_with_its_cause() {
    for (good, bad, cause) in [
        ("https://crm.example/events", "ftp://crm.example/events", "this is no URL"),
        ("https://crm.example/events", "https://me:pw@crm.example/", "this is no URL"),
        ("[contact.ended]", "[contact.over]", "`contact.over` is no event"),
        ("id: whk_portal", "id: whk_crm", "webhook whk_crm is defined twice"),
        ("/rest/1/", "/rest/1/s3cret/", "without the code: that is a secret"),
        ("default_user: 1, ", "", "expected the id of a user in the portal"),
        ("crm.example/find?phone={caller}", "{caller}.example/", "a host without variables"),
        ("phone={caller}", "order={step.nothing}", "has a step `nothing`"),
        ("id: itp_direct", "id: itp_lingua", "interpreter line itp_lingua is defined twice"),
        ("#{code}", "#{pin}", "a comma for a pause, {account}, {code} and {language}"),
        ("#{language}#", "#", "these would never be sent"),
        ("es, digits: \"01\"", "es", "each language needs `digits`"),
        ("digits: \"2,4\"", "digits: two", "expected 0-9, *, #, A-D, and a comma"),
        ("language: pt-BR", "language: es", "language es is defined twice"),
        ("language: pt-BR", "language: pt-br", "`pt-br` is not a language"),
        ("[es, es-419]", "[Spanish]", "`Spanish` is not a language"),
        ("[{ language: \"no\" }]", "[]", "1 to 300 languages"),
        ("188\", trunk: trk_main", "188\", trunk: trk_gone", "no trunk trk_gone is defined"),
        ("measure: interpreter_time", "measure: contact_time", "only interpreter_time has languages"),
        ("counts: [talk, hold]", "counts: [talk, interpreter]", "only interpreter_time counts interpreter"),
        ("server: llm.example.com", "server: \"https://llm.example.com\"", "without scheme, port or path"),
        ("monthly_tokens: 5000000000", "monthly_tokens: 0", "expected 1 to 1000000000000 tokens"),
        ("target: 90 %, threshold: 4h", "target: 90 %", "first_response_in_time needs `threshold`"),
        ("measure: results", "measure: conversations", "leave `wrap_up_codes` and `short` out"),
    ] {
        assert!(GOOD.contains(good), "{good}");
        let problems = told(&GOOD.replacen(good, bad, 1));
        assert!(problems.contains(cause) && !problems.contains("s3cret"), "{bad}: {problems}");
    }
}
