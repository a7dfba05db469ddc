//! A valid configuration for tests to modify.

use crate::*;
use trunkline_model::facts::*;
pub(super) use trunkline_model::samples::company;
use trunkline_model::samples::{self, euros, id, phone};
use trunkline_model::vocabulary::*;

pub(super) fn placed<T>(path: &str, wanted: T) -> Located<T> {
    Located { path: path.to_owned(), wanted }
}

pub(super) fn queue(of: &str, name: &str) -> Queue {
    Queue {
        company_id: company(of).company_id,
        name: format!("The {name} queue"),
        required_skills: vec![Clause::has(id("skl_german"))],
        wrap_up_ms: Millis::from_secs(30),
        miss_count_max: 3,
        ..samples::queue(name)
    }
}

pub(super) fn flow(of: &str, name: &str) -> Flow {
    Flow {
        company_id: company(of).company_id,
        calendar_id: Some(id("cal_office")),
        closed_prompt: "vm-goodbye".to_owned(),
        greeting_prompt: "hello/welcome_1".to_owned(),
        ..samples::flow(name)
    }
}

pub(super) fn number(of: &str, flow: &str, number: &str) -> Number {
    Number { company_id: company(of).company_id, ..samples::number(number, flow) }
}

pub(super) fn agent(name: &str, sip_user: &str) -> Agent {
    Agent {
        skills: vec![SkillLevel::whole(id("skl_german"))],
        sip_user: sip_user.to_owned(),
        sip_ha1_md5: "0".repeat(32),
        sip_ha1_sha256: "0".repeat(64),
        ..samples::agent(name)
    }
}

pub(super) fn contract(of: &str, name: &str, version: u32) -> WantedContract {
    let (company_id, price) = (company(of).company_id, euros("0.12"));
    let contract = Contract { company_id, version, price, ..samples::contract(name) };
    WantedContract { dated: false, ..WantedContract::dated(contract) }
}

/// Two companies, each with a queue, a flow, a number and a contract; two agents.
pub(super) fn good() -> DesiredState {
    let key = |name: &str, digit: &str, company_id| ApiKey {
        name: name.to_owned(),
        key_sha256: digit.repeat(64),
        company_id,
        ..ApiKey::default()
    };
    DesiredState {
        operator: placed("operator", samples::operator()),
        skills: vec![placed("skills[0]", Skill { skill_id: id("skl_german"), name: "German".to_owned() })],
        calendars: vec![placed(
            "calendars[0]",
            Calendar {
                calendar_id: id("cal_office"),
                name: String::new(),
                time_zone: "Europe/Berlin".to_owned(),
                open: vec![OpeningSpan { weekday: 1, from_minute: 480, to_minute: 1080 }],
                closed_dates: vec!["2026-12-25".to_owned()],
                open_dates: Vec::new(),
                special_days: Vec::new(),
            },
        )],
        companies: vec![
            placed("companies[0]", company("aurora")),
            placed("companies[1]", company("borealis")),
        ],
        queues: vec![
            placed("companies[0].queues[0]", queue("aurora", "aurora")),
            placed("companies[1].queues[0]", queue("borealis", "borealis")),
        ],
        flows: vec![
            placed("companies[0].flows[0]", flow("aurora", "aurora")),
            placed("companies[1].flows[0]", flow("borealis", "borealis")),
        ],
        numbers: vec![
            placed("companies[0].numbers[0]", number("aurora", "aurora", "+493055501001")),
            placed("companies[1].numbers[0]", number("borealis", "borealis", "+493055502001")),
        ],
        agents: vec![placed("agents[0]", agent("anna", "1001")), placed("agents[1]", agent("bert", "1002"))],
        contracts: vec![
            placed("companies[0].contracts[0]", contract("aurora", "aurora", 1)),
            placed("companies[1].contracts[0]", contract("borealis", "borealis", 1)),
        ],
        api_keys: vec![
            placed("api_keys[0]", key("all", "0", None)),
            placed("api_keys[1]", key("aurora", "1", Some(company("aurora").company_id))),
        ],
        blocklist: vec![placed(
            "blocklist[0]",
            BlocklistEntry {
                number: Some(phone("+493055506666")),
                company_id: None,
                reason: "threats".to_owned(),
            },
        )],
        people: Vec::new(),
        scripts: Vec::new(),
        inboxes: Vec::new(),
        canned_replies: Vec::new(),
        teams: Vec::new(),
        prompts: Vec::new(),
    }
}
