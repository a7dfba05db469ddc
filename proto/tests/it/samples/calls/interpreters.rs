//! Interpreter lines, the calls to them, and their time.

use trunkline_model::facts::{
    Activity, BillingFact, Company, ContactFact, Contract, DirectoryFact, Interpreter, InterpreterLanguage,
    InterpreterLine, Measure, Price, Tariff, WorkSpan,
};
use trunkline_model::samples;
use trunkline_model::vocabulary::{Channel, Millis, Party};

use crate::samples::{NOON, Sample, euros, id, number};

const CONTACT: &str = "ctc_01jnf9h3zqv7e0w1m2x4k5t6r8";

pub fn definitions() -> Vec<Sample<DirectoryFact>> {
    let line = InterpreterLine {
        line_id: id("itp_lingua"),
        name: "Lingua Phone".to_owned(),
        number: number("+4930555900"),
        trunk_id: Some(id("trk_carrier")),
        digits: ",{code}#{language}".to_owned(),
        languages: vec![InterpreterLanguage { language: "es".to_owned(), digits: "1".to_owned() }],
        passed_on: true,
    };
    let price = Price {
        languages: vec!["es".to_owned()],
        ..Price::new("Spanish", Measure::InterpreterTime, euros(1_100_000))
    };
    let tariff = Some(Box::new(Tariff { prices: vec![price], ..Tariff::default() }));
    vec![
        (
            "interpreters",
            DirectoryFact::CompanyDefined(Company {
                interpreter_lines: vec![line],
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "interpreters",
            DirectoryFact::ContractDefined(Contract { tariff, ..samples::contract("aurora") }),
            "contract ctr_aurora version 1 of cmp_aurora defined: a price for Spanish",
        ),
    ]
}

pub fn calls() -> Vec<Sample<ContactFact>> {
    let interpreter =
        Some(Box::new(Interpreter { line_id: id("itp_lingua"), language: "es".to_owned(), passed_on: true }));
    vec![
        (
            "interpreter",
            ContactFact::OutsideCalled {
                contact_id: id(CONTACT),
                company_id: id("cmp_aurora"),
                leg_id: id("leg_lingua"),
                number: number("+4930555900"),
                interpreter: interpreter.clone(),
            },
            "an interpreter for es is called",
        ),
        (
            "interpreter",
            ContactFact::OutsideDisconnected {
                contact_id: id(CONTACT),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                visit: 1,
                leg_id: id("leg_lingua"),
                talked_ms: Millis(61_000),
                by: Party::Agent,
                interpreter,
                interpreted_ms: Millis(45_000),
            },
            "disconnected from the interpreter for es by the agent, interpreted 45 s",
        ),
    ]
}

pub fn measured() -> Vec<Sample<BillingFact>> {
    let fact = BillingFact::WorkMeasured {
        item_id: id("itm_v-01jnf9h3zqv7e0w1m2x4k5t6r8-9"),
        company_id: id("cmp_aurora"),
        contact_id: Some(id(CONTACT)),
        agent_id: None,
        session_id: None,
        queue_id: Some(id("que_aurora")),
        wrap_up_code: String::new(),
        spans: vec![WorkSpan::new(Activity::Interpreter, NOON, NOON + Millis(45_000))],
        began_at: NOON,
        ended_at: NOON + Millis(45_000),
        causes: vec![id("evt_c-01jnf9h3zqv7e0w1m2x4k5t6r8-9")],
        channel: Channel::Voice,
        sliced: true,
        language: "es".to_owned(),
    };
    vec![("interpreter", fact, "work of 45 s measured for cmp_aurora")]
}
