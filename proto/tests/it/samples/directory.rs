use std::collections::BTreeSet;

use trunkline_model::facts::{
    Agent, BankAccount, BlocklistEntry, Calendar, Combined, Company, Contract, DefinitionKind, DirectoryFact,
    Flow, Invoicing, LegalParty, NotReadyReason, Number, OpenDate, OpeningSpan, Operator, PaidTime, PayRule,
    Queue, Seller, Skill, Surcharge, SurchargeHours, WrapUpMode,
};
use trunkline_model::samples;
use trunkline_model::vocabulary::{
    Announcement, Cell, Channel, ChannelRule, CountedWhen, Millis, QueuePlan, ServiceLevel, Share, Term,
    TermMetric, TermPeriod, Treatment,
};

use super::flows::flow_steps;
use super::{
    NOON, Sample, callback, contract_with_terms, euros, exit_key, exits, id, leaving_a_message, letters,
    number, outside, plan, plan_with_last_agent, ringing, tariff_contract, voicemail,
};

pub fn directory() -> Vec<Sample<DirectoryFact>> {
    vec![
        (
            "",
            DirectoryFact::RevisionApplied {
                revision: 2,
                author: "Ines Ortega".to_owned(),
                effective_at: NOON,
                source_sha256: "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08".to_owned(),
            },
            "revision 2 applied, effective 2026-03-02T12:00:00.000Z",
        ),
        (
            "",
            DirectoryFact::OperatorDefined(Operator {
                operator_id: id("opr_meridian"),
                name: "Meridian Service GmbH".to_owned(),
                ..samples::operator()
            }),
            "operator opr_meridian defined, months in Europe/Berlin",
        ),
        (
            "reasons",
            DirectoryFact::OperatorDefined(Operator {
                operator_id: id("opr_meridian"),
                name: "Meridian Service GmbH".to_owned(),
                not_ready_reasons: vec![
                    NotReadyReason { reason: "lunch".to_owned(), limit_ms: Millis(1_800_000) },
                    NotReadyReason { reason: "training".to_owned(), limit_ms: Millis::ZERO },
                ],
                ..samples::operator()
            }),
            "operator opr_meridian defined, months in Europe/Berlin",
        ),
        (
            "room",
            DirectoryFact::OperatorDefined(Operator {
                operator_id: id("opr_meridian"),
                name: "Meridian Service GmbH".to_owned(),
                waiting_count_max: 5_000,
                ..samples::operator()
            }),
            "operator opr_meridian defined, months in Europe/Berlin",
        ),
        (
            "unnamed",
            DirectoryFact::OperatorDefined(Operator {
                operator_id: id("opr_meridian"),
                name: "Meridian Service GmbH".to_owned(),
                agents_unnamed: true,
                ..samples::operator()
            }),
            "operator opr_meridian defined, months in Europe/Berlin",
        ),
        (
            "pay",
            DirectoryFact::OperatorDefined(Operator {
                pay_rules: vec![PayRule {
                    name: "standard".to_owned(),
                    price: samples::euros("18.50"),
                    paid: PaidTime::Productive,
                    surcharges: vec![Surcharge {
                        name: "sundays".to_owned(),
                        basis_points: 5_000,
                        hours: vec![SurchargeHours { weekday: 7, from_minute: 0, to_minute: 1_440 }],
                        dates: Vec::new(),
                        calendar_id: None,
                    }],
                    surcharges_combined: Combined::Added,
                }],
                ..samples::operator()
            }),
            "operator opr_northwind defined, months in Europe/Berlin",
        ),
        (
            "sellers",
            DirectoryFact::OperatorDefined(Operator {
                sellers: vec![Seller {
                    seller_id: id("sel_north"),
                    party: party("Meridian Nord GmbH"),
                    account: BankAccount {
                        holder: "Meridian Nord GmbH".to_owned(),
                        number: "DE89 3704 0044 0532 0130 00".to_owned(),
                        bic: "COBADEFFXXX".to_owned(),
                        ..BankAccount::default()
                    },
                    number_prefix: "MN-".to_owned(),
                }],
                ..samples::operator()
            }),
            "operator opr_northwind defined, months in Europe/Berlin",
        ),
        (
            "invoiced",
            DirectoryFact::CompanyDefined(Company {
                invoicing: Some(Box::new(Invoicing {
                    seller_id: id("sel_north"),
                    party: party("Aurora Versand SE"),
                    language: "de".to_owned(),
                    reference: "Cost centre 4711".to_owned(),
                    payment_day_count: 14,
                    vat_category: "E".to_owned(),
                    vat_rate_milli_percent: 19_000,
                    vat_reason: "By a law".to_owned(),
                    contract: String::new(),
                    profile: Default::default(),
                })),
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "agreed",
            DirectoryFact::CompanyDefined(Company {
                name: "Aurora Versand".to_owned(),
                terms: vec![
                    Term {
                        name: "80 % within 20 s".to_owned(),
                        metric: TermMetric::ServiceLevel,
                        target_basis_points: 8_000,
                        target_ms: Millis::ZERO,
                        period: TermPeriod::Month,
                        queues: vec![id("que_aurora")],
                        service_level: ServiceLevel {
                            threshold_ms: Millis(20_000),
                            short_ms: Millis(5_000),
                            abandons: Treatment::KeptWithin,
                            flow_outs: Treatment::MissedAfter,
                            callbacks: Treatment::Ignored,
                        },
                        interval_basis_points: 0,
                        calendar_id: Some(id("cal_office")),
                        counted_when: CountedWhen::Entered,
                    },
                    Term {
                        name: "Steady".to_owned(),
                        metric: TermMetric::IntervalsKept,
                        target_basis_points: 9_000,
                        target_ms: Millis::ZERO,
                        period: TermPeriod::Quarter,
                        queues: Vec::new(),
                        service_level: ServiceLevel::DEFAULT,
                        interval_basis_points: 7_500,
                        calendar_id: None,
                        counted_when: CountedWhen::Left,
                    },
                ],
                personal_day_count: 90,
                contact_day_count: 400,
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "",
            DirectoryFact::CompanyDefined(Company {
                name: "Aurora Versand".to_owned(),
                cell: Cell(3),
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined in cell 3, answered within 20 s counts",
        ),
        (
            "recorded",
            DirectoryFact::CompanyDefined(Company {
                name: "Aurora Versand".to_owned(),
                recording_day_count: 180,
                recordings_held: true,
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "test",
            DirectoryFact::CompanyDefined(Company { test: true, ..samples::company("load") }),
            "company cmp_load defined, answered within 20 s counts",
        ),
        (
            "sharing",
            DirectoryFact::CompanyDefined(Company {
                name: "Cobalt Energie".to_owned(),
                share: Share {
                    guaranteed_agent_count: 4,
                    quota_agent_count: 20,
                    agent_count_max: 30,
                    waiting_count_max: 500,
                },
                ..samples::company("cobalt")
            }),
            "company cmp_cobalt defined, answered within 20 s counts, 4 agents guaranteed",
        ),
        (
            "",
            DirectoryFact::SkillDefined(Skill { skill_id: id("skl_german"), name: "German".to_owned() }),
            "skill skl_german defined",
        ),
        (
            "",
            DirectoryFact::CalendarDefined(Calendar {
                calendar_id: id("cal_berlin"),
                name: String::new(),
                time_zone: "Europe/Berlin".to_owned(),
                open: vec![
                    OpeningSpan { weekday: 1, from_minute: 480, to_minute: 1080 },
                    OpeningSpan { weekday: 6, from_minute: 0, to_minute: 1440 },
                ],
                closed_dates: vec!["2026-12-25".to_owned()],
                special_days: vec![],
                open_dates: vec![],
            }),
            "calendar cal_berlin defined: 2 spans a week, 1 closed days, Europe/Berlin",
        ),
        (
            "yearly",
            DirectoryFact::CalendarDefined(Calendar {
                calendar_id: id("cal_berlin"),
                name: String::new(),
                time_zone: "Europe/Berlin".to_owned(),
                open: vec![],
                closed_dates: vec!["12-25..12-26".to_owned()],
                special_days: vec![],
                open_dates: vec![],
            }),
            "calendar cal_berlin defined: 0 spans a week, 1 closed days, Europe/Berlin",
        ),
        (
            "dates",
            DirectoryFact::CalendarDefined(Calendar {
                calendar_id: id("cal_berlin"),
                name: String::new(),
                time_zone: "Europe/Berlin".to_owned(),
                open: vec![OpeningSpan { weekday: 4, from_minute: 480, to_minute: 1080 }],
                closed_dates: vec![],
                special_days: vec![],
                open_dates: vec![OpenDate {
                    date: "2026-12-24".to_owned(),
                    from_minute: 480,
                    to_minute: 720,
                }],
            }),
            "calendar cal_berlin defined: 1 spans a week, 0 closed days, Europe/Berlin",
        ),
        (
            "",
            DirectoryFact::QueueDefined(Queue {
                name: "Aurora orders".to_owned(),
                required_skills: vec![id("skl_german")],
                priority: 10,
                offer_timeout_ms: Millis(20_000),
                wrap_up_ms: Millis(30_000),
                wait_ms_max: Millis(600_000),
                waiting_count_max: 50,
                miss_count_max: 3,
                reoffer_after_ms: Millis(60_000),
                ..samples::queue("aurora")
            }),
            "queue que_aurora of cmp_aurora defined: priority 10, rings 20 s, wraps up 30 s",
        ),
        (
            "asked",
            DirectoryFact::QueueDefined(Queue {
                company_id: id("cmp_cobalt"),
                name: "Cobalt service".to_owned(),
                offer_timeout_ms: Millis(20_000),
                wrap_up_ms: Millis(30_000),
                miss_count_max: 2,
                wrap_up_mode: WrapUpMode::OnRequest,
                wrap_up_code_required: true,
                wrap_up_extension_ms_max: Millis(120_000),
                miss_reason: "phone unattended".to_owned(),
                miss_return_ms: Millis(300_000),
                ..samples::queue("cobalt")
            }),
            "queue que_cobalt of cmp_cobalt defined: priority 0, rings 20 s, wraps up 30 s",
        ),
        (
            "planned",
            DirectoryFact::QueueDefined(Queue {
                company_id: id("cmp_cobalt"),
                name: "Cobalt service".to_owned(),
                required_skills: vec![id("skl_german >= 7 or skl_dutch")],
                offer_timeout_ms: Millis(20_000),
                plan: plan(),
                ..samples::queue("cobalt")
            }),
            "queue que_cobalt of cmp_cobalt defined: priority 0, rings 20 s, wraps up 0 s",
        ),
        (
            "rings",
            served_by(ringing()),
            "queue que_cobalt of cmp_cobalt defined: priority 0, rings 20 s, wraps up 0 s",
        ),
        (
            "letters",
            served_by(letters()),
            "queue que_cobalt of cmp_cobalt defined: priority 0, rings 20 s, wraps up 0 s",
        ),
        (
            "remembering",
            served_by(plan_with_last_agent()),
            "queue que_cobalt of cmp_cobalt defined: priority 0, rings 20 s, wraps up 0 s",
        ),
        (
            "telling",
            telling(),
            "queue que_cobalt of cmp_cobalt defined: priority 0, rings 20 s, wraps up 0 s",
        ),
        (
            "message",
            served_by(leaving_a_message()),
            "queue que_cobalt of cmp_cobalt defined: priority 0, rings 20 s, wraps up 0 s",
        ),
        (
            "exits",
            served_by(exits()),
            "queue que_cobalt of cmp_cobalt defined: priority 0, rings 20 s, wraps up 0 s",
        ),
        (
            "key",
            served_by(exit_key()),
            "queue que_cobalt of cmp_cobalt defined: priority 0, rings 20 s, wraps up 0 s",
        ),
        (
            "callback",
            served_by(callback()),
            "queue que_cobalt of cmp_cobalt defined: priority 0, rings 20 s, wraps up 0 s",
        ),
        (
            "outside",
            served_by(outside()),
            "queue que_cobalt of cmp_cobalt defined: priority 0, rings 20 s, wraps up 0 s",
        ),
        (
            "",
            DirectoryFact::FlowDefined(Flow {
                calendar_id: Some(id("cal_berlin")),
                closed_prompt: "closed".to_owned(),
                greeting_prompt: "welcome".to_owned(),
                music: "music".to_owned(),
                ..samples::flow("aurora")
            }),
            "flow flw_aurora of cmp_aurora defined: to que_aurora",
        ),
        (
            "bare",
            DirectoryFact::FlowDefined(Flow {
                company_id: id("cmp_cobalt"),
                greeting_prompt: "welcome".to_owned(),
                music: "music".to_owned(),
                ..samples::flow("cobalt")
            }),
            "flow flw_cobalt of cmp_cobalt defined: to que_cobalt",
        ),
        (
            "message",
            DirectoryFact::FlowDefined(Flow {
                calendar_id: Some(id("cal_berlin")),
                closed_prompt: "closed".to_owned(),
                closed_to: Some(voicemail()),
                greeting_prompt: "welcome".to_owned(),
                music: "music".to_owned(),
                ..samples::flow("aurora")
            }),
            "flow flw_aurora of cmp_aurora defined: to que_aurora",
        ),
        (
            "call-button",
            DirectoryFact::FlowDefined(Flow {
                call_button: Some(trunkline_model::facts::CallButton {
                    origins: vec!["https://shop.example".to_owned()],
                    call_count_max: 5,
                    external: true,
                }),
                ..samples::flow("aurora")
            }),
            "flow flw_aurora of cmp_aurora defined: to que_aurora",
        ),
        (
            "steps",
            DirectoryFact::FlowDefined(Flow {
                steps: flow_steps(),
                survey_flow_id: Some(id("flw_survey")),
                ..samples::flow("aurora")
            }),
            "flow flw_aurora of cmp_aurora defined: to que_aurora",
        ),
        (
            "",
            DirectoryFact::NumberDefined(Number {
                number: number("+4930555010"),
                company_id: id("cmp_aurora"),
                flow_id: id("flw_aurora"),
            }),
            "number +…10 of cmp_aurora defined: to flw_aurora",
        ),
        (
            "",
            DirectoryFact::AgentDefined(Agent {
                name: "Anna Lindqvist".to_owned(),
                cell: Cell(3),
                site_id: Some(id("sit_berlin")),
                skills: vec![id("skl_german"), id("skl_billing")],
                sip_user: "phone-anna".to_owned(),
                sip_ha1_md5: "0123456789abcdef0123456789abcdef".to_owned(),
                sip_ha1_sha256: "fedcba9876543210fedcba9876543210fedcba9876543210fedcba9876543210".to_owned(),
                team_company_id: Some(id("cmp_cobalt")),
                ..samples::agent("anna")
            }),
            "agent agt_anna defined in cell 3 with skl_german and skl_billing",
        ),
        (
            "bare",
            DirectoryFact::AgentDefined(Agent {
                name: "Bertrand Okafor".to_owned(),
                sip_user: "phone-bert".to_owned(),
                sip_ha1_md5: "0123456789abcdef0123456789abcdef".to_owned(),
                sip_ha1_sha256: "fedcba9876543210fedcba9876543210fedcba9876543210fedcba9876543210".to_owned(),
                ..samples::agent("bert")
            }),
            "agent agt_bert defined without skills",
        ),
        (
            "levels",
            DirectoryFact::AgentDefined(Agent {
                name: "Dora Lindgren".to_owned(),
                skills: vec![id("skl_german 7"), id("skl_billing")],
                sip_user: "phone-dora".to_owned(),
                sip_ha1_md5: "0123456789abcdef0123456789abcdef".to_owned(),
                sip_ha1_sha256: "fedcba9876543210fedcba9876543210fedcba9876543210fedcba9876543210".to_owned(),
                ..samples::agent("dora")
            }),
            "agent agt_dora defined with skl_german 7 and skl_billing",
        ),
        (
            "channels",
            DirectoryFact::AgentDefined(Agent {
                name: "Cleo Marsh".to_owned(),
                sip_user: "phone-cleo".to_owned(),
                sip_ha1_md5: "0123456789abcdef0123456789abcdef".to_owned(),
                sip_ha1_sha256: "fedcba9876543210fedcba9876543210fedcba9876543210fedcba9876543210".to_owned(),
                channels: vec![
                    ChannelRule { channel: Channel::Voice, capacity: 1, interrupted_by: BTreeSet::new() },
                    ChannelRule {
                        channel: Channel::Email,
                        capacity: 4,
                        interrupted_by: BTreeSet::from([Channel::Voice]),
                    },
                ],
                ..samples::agent("cleo")
            }),
            "agent agt_cleo defined without skills, serves voice 1 and email 4 at once",
        ),
        (
            "",
            DirectoryFact::ContractDefined(Contract {
                effective_at: NOON,
                price: euros(890_000),
                first_increment_ms: Millis(30_000),
                increment_ms: Millis(1_000),
                ..samples::contract("aurora")
            }),
            "contract ctr_aurora version 1 of cmp_aurora defined: talk time at 0.89 EUR per 60 s",
        ),
        tariff_contract(),
        contract_with_terms(),
        (
            "",
            DirectoryFact::BlocklistEntryDefined(BlocklistEntry {
                number: Some(number("+4915198765432")),
                company_id: Some(id("cmp_aurora")),
                reason: "threats, 2026-02-11".to_owned(),
            }),
            "+…32 blocked for cmp_aurora: threats, 2026-02-11",
        ),
        (
            "bare",
            DirectoryFact::BlocklistEntryDefined(BlocklistEntry {
                number: Some(number("+4915198765432")),
                company_id: None,
                reason: "threats, 2026-02-11".to_owned(),
            }),
            "+…32 blocked for all: threats, 2026-02-11",
        ),
        (
            "",
            DirectoryFact::PassKeyMinted { secret: "0123456789abcdef".repeat(4), minted_at: NOON },
            "passes are signed with a new key",
        ),
        (
            "",
            DirectoryFact::PassEnded { pass_id: "01hzy3v7q8".to_owned(), expires_at: NOON },
            "a person signed out",
        ),
        (
            "person",
            DirectoryFact::DefinitionRetired {
                kind: DefinitionKind::Person,
                key: "ines@aurora.example".to_owned(),
            },
            "person … retired",
        ),
        (
            "",
            DirectoryFact::DefinitionRetired { kind: DefinitionKind::Agent, key: "agt_carla".to_owned() },
            "agent agt_carla retired",
        ),
        (
            "withheld",
            DirectoryFact::BlocklistEntryDefined(BlocklistEntry {
                number: None,
                company_id: Some(id("cmp_aurora")),
                reason: "prank calls".to_owned(),
            }),
            "withheld numbers blocked for cmp_aurora: prank calls",
        ),
        (
            "",
            DirectoryFact::RevisionWithdrawn { effective_at: NOON },
            "what was planned for 2026-03-02T12:00:00.000Z withdrawn",
        ),
        (
            "",
            DirectoryFact::ContractRestored { contract_id: id("ctr_aurora") },
            "contract ctr_aurora restored",
        ),
        (
            "number",
            DirectoryFact::DefinitionRetired {
                kind: DefinitionKind::BlocklistEntry,
                key: "+4915198765432".to_owned(),
            },
            "blocklist entry +…32 retired",
        ),
    ]
}

fn served_by(plan: QueuePlan) -> DirectoryFact {
    DirectoryFact::QueueDefined(Queue {
        company_id: id("cmp_cobalt"),
        name: "Cobalt service".to_owned(),
        offer_timeout_ms: Millis(20_000),
        plan,
        ..samples::queue("cobalt")
    })
}

fn telling() -> DirectoryFact {
    let announcement = |after_ms, every_ms, prompt: &str| Announcement {
        after_ms: Millis(after_ms),
        every_ms: Millis(every_ms),
        prompt: prompt.to_owned(),
    };
    let DirectoryFact::QueueDefined(queue) = served_by(QueuePlan::default()) else { unreachable!() };
    let announcements =
        vec![announcement(10_000, 0, "sorry"), announcement(30_000, 60_000, "custom/press_one")];
    DirectoryFact::QueueDefined(Queue { announcements, ..queue })
}

fn party(name: &str) -> LegalParty {
    LegalParty {
        name: name.to_owned(),
        street: "Hafenstraße 12".to_owned(),
        address_extra: "Hof 3".to_owned(),
        postcode: "20457".to_owned(),
        city: "Hamburg".to_owned(),
        region: "HH".to_owned(),
        country: "DE".to_owned(),
        vat_id: "DE123456788".to_owned(),
        tax_number: "12/345/67890".to_owned(),
        registration: "HRB 100200".to_owned(),
        endpoint_scheme: "EM".to_owned(),
        endpoint: "invoices@meridian.example".to_owned(),
        contact_name: "Accounts".to_owned(),
        contact_phone: "+49 40 5550 100".to_owned(),
        contact_email: "accounts@meridian.example".to_owned(),
        ..LegalParty::default()
    }
}
