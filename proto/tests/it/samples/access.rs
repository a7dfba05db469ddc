//! Keys and people, as documents and the portal define them, and scripts.

use trunkline_model::facts::{
    ApiKey, Company, DefinitionKind, DirectoryFact, Flow, Person, PhraseRule, Role, Script, ScriptBranch,
    ScriptField, ScriptFieldKind, ScriptPage, SiteShare, SpeechSettings, WrapUpCode,
};
use trunkline_model::samples;

use super::{NOON, Sample, id};

pub fn access() -> Vec<Sample<DirectoryFact>> {
    vec![
        (
            "",
            DirectoryFact::ApiKeyDefined(ApiKey {
                name: "aurora-portal".to_owned(),
                key_sha256: "aaaabbbbccccddddeeeeffff0000111122223333444455556666777788889999".to_owned(),
                company_id: Some(id("cmp_aurora")),
                ..ApiKey::default()
            }),
            "key aurora-portal defined for cmp_aurora",
        ),
        (
            "bare",
            DirectoryFact::ApiKeyDefined(ApiKey {
                name: "operator".to_owned(),
                key_sha256: "aaaabbbbccccddddeeeeffff0000111122223333444455556666777788889999".to_owned(),
                company_id: None,
                ..ApiKey::default()
            }),
            "key operator defined for the operator",
        ),
        (
            "",
            DirectoryFact::PersonDefined(Person {
                login: "ines@aurora.example".to_owned(),
                language: "de".to_owned(),
                subject: "corp:00u1a2b3".to_owned(),
                ..samples::person("ines", Role::Reader)
            }),
            "a person defined as reader of cmp_aurora",
        ),
        (
            "agent",
            DirectoryFact::PersonDefined(samples::person("anna", Role::Agent)),
            "a person defined as agent",
        ),
        (
            "rotated",
            DirectoryFact::ApiKeyDefined(ApiKey {
                name: "aurora-portal".to_owned(),
                key_sha256: "0123".repeat(16),
                company_id: Some(id("cmp_aurora")),
                expires_at: NOON,
                previous_sha256: "4567".repeat(16),
                previous_until: NOON,
                kept: true,
            }),
            "key aurora-portal defined for cmp_aurora",
        ),
        (
            "kept",
            DirectoryFact::PersonDefined(Person {
                kept: true,
                password_chosen: true,
                ..samples::person("ines", Role::Manager)
            }),
            "a person defined as manager of cmp_aurora",
        ),
        (
            "",
            DirectoryFact::PersonSignedOut { login: "ines@aurora.example".to_owned(), signed_out_at: NOON },
            "all sessions of a person ended",
        ),
        (
            "",
            DirectoryFact::TrafficMoved {
                shares: vec![
                    SiteShare { site: "north".to_owned(), percent: 60 },
                    SiteShare { site: "south".to_owned(), percent: 40 },
                ],
                percent_per_minute: 10,
                at_once: false,
                author: "ada".to_owned(),
                moved_at: NOON,
            },
            "traffic moves to north 60 %, south 40 %, 10 % a minute",
        ),
        (
            "coded",
            DirectoryFact::CompanyDefined(Company {
                wrap_up_codes: vec![
                    WrapUpCode { code: "sale".to_owned(), meaning: "Contract signed".to_owned() },
                    WrapUpCode { code: "other".to_owned(), meaning: String::new() },
                ],
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "",
            DirectoryFact::ScriptDefined(Script {
                script_id: id("scr_greeting"),
                company_id: id("cmp_aurora"),
                queues: vec![id("que_aurora")],
                title: "Greeting".to_owned(),
                text: "# Welcome\n- ask for the **order number**".to_owned(),
                pages: Vec::new(),
            }),
            "script scr_greeting of cmp_aurora defined: Greeting",
        ),
        (
            "pages",
            DirectoryFact::ScriptDefined(Script {
                script_id: id("scr_order"),
                company_id: id("cmp_aurora"),
                queues: Vec::new(),
                title: "Order".to_owned(),
                text: String::new(),
                pages: vec![ScriptPage {
                    name: "seats".to_owned(),
                    title: "Seats".to_owned(),
                    text: "How many, {{lead.name}}?".to_owned(),
                    fields: vec![ScriptField {
                        name: "count".to_owned(),
                        label: "Seats".to_owned(),
                        kind: ScriptFieldKind::Integer,
                        required: true,
                        at_least: "1".to_owned(),
                        at_most: "9".to_owned(),
                        initial: "2".to_owned(),
                        options: Vec::new(),
                    }],
                    branches: vec![ScriptBranch {
                        field: "count".to_owned(),
                        is: vec!["1".to_owned()],
                        to: "end".to_owned(),
                        ..ScriptBranch::default()
                    }],
                    next: "end".to_owned(),
                }],
            }),
            "script scr_order of cmp_aurora defined: Order",
        ),
        (
            "speech",
            DirectoryFact::CompanyDefined(Company {
                speech: SpeechSettings {
                    transcribed: true,
                    language: "en".to_owned(),
                    phrases: vec![PhraseRule {
                        name: "Guarantee".to_owned(),
                        forbidden: true,
                        texts: vec!["I guarantee".to_owned()],
                        queues: vec![id("que_aurora")],
                    }],
                    values_synthesized: false,
                    bots_allowed: false,
                },
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "bot",
            DirectoryFact::FlowDefined(Flow {
                steps: vec![super::flows::bot_step()],
                ..samples::flow("aurora")
            }),
            "flow flw_aurora of cmp_aurora defined: to que_aurora",
        ),
        (
            "bots",
            DirectoryFact::CompanyDefined(Company {
                speech: SpeechSettings { bots_allowed: true, ..SpeechSettings::default() },
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "drafts",
            DirectoryFact::CompanyDefined(Company {
                drafts: Some(Box::new(trunkline_model::facts::quality::DraftSettings {
                    server: "llm.example.com".to_owned(),
                    summarised: true,
                    evaluated: true,
                    token_count_max: 5_000_000,
                })),
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "synthesis",
            DirectoryFact::CompanyDefined(Company {
                speech: SpeechSettings { values_synthesized: true, ..SpeechSettings::default() },
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "script",
            DirectoryFact::DefinitionRetired { kind: DefinitionKind::Script, key: "scr_greeting".to_owned() },
            "script scr_greeting retired",
        ),
    ]
}
