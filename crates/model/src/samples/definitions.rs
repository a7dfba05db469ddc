//! Sample definitions of a directory.

use super::{COMPANY, id};
use crate::facts::{
    Agent, AlertThresholds, CallLimits, Certification, Company, Contract, DirectoryFact, Exam, ExamQuestion,
    Flow, Number, Operator, Person, PricedPer, Queue, Role, UsageUnit,
};
use crate::vocabulary::{Cell, CompanyId, Currency, Millis, Money, PhoneNumber, Share, Timestamp};

/// The password hash of [`person`], with minimal cost parameters.
const CORRECT_HORSE: &str =
    "$argon2id$v=19$m=64,t=1,p=1$dHJ1bmtsaW5lLXNhbHQ$6Ir5/vTYJ4TAL3U7IJuDHKJ1V9esmVXHUWh4UTnV2Nc";

fn company_id() -> CompanyId {
    id(&format!("cmp_{COMPANY}"))
}

/// A revision effective from `effective_at`. Its definitions follow it.
pub fn revision(revision: u64, effective_at: i64) -> DirectoryFact {
    DirectoryFact::RevisionApplied {
        revision,
        author: "ada".to_owned(),
        effective_at: Timestamp(effective_at),
        source_sha256: String::new(),
    }
}

/// An operator in Berlin, without trunks, limits and a list of reasons.
pub fn operator() -> Operator {
    Operator {
        operator_id: id("opr_northwind"),
        name: "Northwind".to_owned(),
        time_zone: "Europe/Berlin".to_owned(),
        not_ready_reasons: Vec::new(),
        waiting_count_max: 0,
        trunks: Vec::new(),
        number_zones: Vec::new(),
        rule_sets: Vec::new(),
        call_rules: Vec::new(),
        call_limits: CallLimits::default(),
        agents_unnamed: false,
        callers_shown: false,
        sellers: Vec::new(),
        rostering: crate::facts::Rostering::default(),
        pay_rules: Vec::new(),
        staff_groups: Vec::new(),
        scorecards: Vec::new(),
        sites: Vec::new(),
        alerts: AlertThresholds::default(),
    }
}

/// A required exam of one question. It takes 30 minutes, may be repeated after an hour, and certifies for 100 days; a new version
/// has 10 days of grace.
pub fn exam(name: &str) -> Exam {
    let (right, wrong) = (vec!["By name".to_owned()], vec!["Not at all".to_owned()]);
    Exam {
        exam_id: id(&format!("exm_{name}")),
        title: name.to_owned(),
        version: 1,
        voluntary: false,
        drawn_count: 0,
        pass_basis_points: 8_000,
        time_limit_ms: Millis::from_secs(1_800),
        pause_ms: Millis::from_secs(3_600),
        validity_ms: Millis::from_secs(100 * 86_400),
        grace_ms: Millis::from_secs(10 * 86_400),
        questions: vec![ExamQuestion { text: "How are callers greeted?".to_owned(), right, wrong }],
    }
}

/// A trainer's certification for version 1 of a company's exam, valid from time zero.
pub fn certification(agent: &str, company: &str, expires_at: Timestamp) -> Certification {
    Certification {
        company_id: id(&format!("cmp_{company}")),
        agent_id: id(&format!("agt_{agent}")),
        exam_version: 1,
        attempt_number: 0,
        author: "sven".to_owned(),
        granted_at: Timestamp(0),
        expires_at,
    }
}

/// A company in the first cell, whose calls are to be answered within 20 s.
pub fn company(name: &str) -> Company {
    Company {
        company_id: id(&format!("cmp_{name}")),
        name: name.to_owned(),
        cell: Cell(0),
        service_level_threshold_ms: Millis::from_secs(20),
        share: Share::default(),
        lending: None,
        evaluation_forms: Vec::new(),
        contact_reasons: Vec::new(),
        terms: Vec::new(),
        personal_day_count: 0,
        contact_day_count: 0,
        speech: Default::default(),
        recording_day_count: 0,
        recordings_held: false,
        test: false,
        invoicing: None,
        wrap_up_codes: Vec::new(),
        campaigns: Vec::new(),
        webhooks: Vec::new(),
        interpreter_lines: Vec::new(),
        drafts: None,
        approvals: Vec::new(),
        exam: None,
        trial: None,
    }
}

/// A queue that every agent can serve. Offers ring for 15 s and return after 30 s; there is no wrap-up and no limit.
pub fn queue(name: &str) -> Queue {
    Queue {
        name: name.to_owned(),
        offer_timeout_ms: Millis::from_secs(15),
        ..Queue::new(id(&format!("que_{name}")), company_id())
    }
}

/// A flow that is always open, says nothing and leads to the queue of its name.
pub fn flow(name: &str) -> Flow {
    Flow::new(id(&format!("flw_{name}")), company_id(), id(&format!("que_{name}")))
}

/// A telephone number, as `+4930555000`, that leads to the flow of that name.
pub fn number(number: &str, flow: &str) -> Number {
    Number { number: phone(number), company_id: company_id(), flow_id: id(&format!("flw_{flow}")) }
}

/// Reads a telephone number.
///
/// # Panics
/// When the number is invalid.
#[track_caller]
pub fn phone(number: &str) -> PhoneNumber {
    PhoneNumber::parse(number).unwrap_or_else(|error| panic!("{number}: {error}"))
}

/// An agent in the first cell who serves calls, without skills, and whose phone has its name.
pub fn agent(name: &str) -> Agent {
    Agent {
        name: name.to_owned(),
        sip_user: name.to_owned(),
        ..Agent::new(id(&format!("agt_{name}")), Cell(0))
    }
}

/// A person with the password `correct horse`. Managers and readers see `cmp_aurora`, an agent is `agt_anna`.
pub fn person(login: &str, role: Role) -> Person {
    Person {
        login: login.to_owned(),
        name: format!("The {login}"),
        role,
        companies: if role.of_client() { vec![id("cmp_aurora")] } else { Vec::new() },
        teams: Vec::new(),
        agent_id: (role == Role::Agent).then(|| id("agt_anna")),
        language: String::new(),
        password_hash: CORRECT_HORSE.to_owned(),
        subject: String::new(),
        kept: false,
        password_chosen: false,
    }
}

/// Parses an amount in euros, such as `0.48`.
///
/// # Panics
/// When the amount is invalid.
#[track_caller]
pub fn euros(amount: &str) -> Money {
    let currency = Currency::parse("EUR").expect("three capitals");
    Money::parse(currency, amount).unwrap_or_else(|error| panic!("{amount}: {error}"))
}

/// The first version of a contract, in force from the beginning: a minute of talk costs 0.48 EUR, billed by 6 s.
pub fn contract(name: &str) -> Contract {
    Contract {
        contract_id: id(&format!("ctr_{name}")),
        company_id: company_id(),
        version: 1,
        effective_at: Timestamp(0),
        currency: euros("0").currency,
        unit: UsageUnit::TalkTime,
        price: euros("0.48"),
        price_per_ms: Millis::from_secs(60),
        first_increment_ms: Millis::from_secs(6),
        increment_ms: Millis::from_secs(6),
        monthly_minimum: euros("0"),
        tariff: None,
        priced_per: PricedPer::Contact,
    }
}
