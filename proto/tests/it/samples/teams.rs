//! Teams, limited supervisors, alert thresholds, uploads, secrets and saved views.

use trunkline_model::facts::{
    Agent, AlertThresholds, AudioSamples, BalancePeriod, Company, DirectoryFact, LeaveQuota, LeaveType,
    Lending, Operator, Person, Prompt, Role, Rostering, SavedView, ShiftTemplate, Site, StaffGroup, Team,
    WorkRules,
};
use trunkline_model::samples;
use trunkline_model::vocabulary::Millis;

use super::{Sample, id};

pub fn teams() -> Vec<Sample<DirectoryFact>> {
    let (team_id, staff_number) = (Some(id("tem_travel")), "NW-7".to_owned());
    let (teams, companies) = (vec![id("tem_travel")], vec![id("cmp_aurora")]);
    vec![
        (
            "staffed",
            DirectoryFact::OperatorDefined(Operator {
                staff_groups: vec![StaffGroup {
                    shrinkage_basis_points: 800,
                    ..StaffGroup::new(id("stg_travel"), vec![id("que_aurora")])
                }],
                ..samples::operator()
            }),
            "operator opr_northwind defined, months in Europe/Berlin",
        ),
        (
            "lending",
            DirectoryFact::CompanyDefined(Company {
                lending: Some(Lending {
                    borrowers: vec![id("cmp_cobalt")],
                    service_level_basis_points: 8_500,
                    free_agent_count: 2,
                }),
                ..samples::company("aurora")
            }),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "",
            DirectoryFact::TeamDefined(Team { team_id: id("tem_travel"), name: "Travel".to_owned() }),
            "team tem_travel defined",
        ),
        (
            "team",
            DirectoryFact::AgentDefined(Agent { team_id, staff_number, ..samples::agent("anna") }),
            "agent agt_anna defined without skills",
        ),
        (
            "public",
            DirectoryFact::AgentDefined(Agent {
                public_name: "Анна".to_owned(), ..samples::agent("anna")
            }),
            "agent agt_anna defined without skills",
        ),
        (
            "limited",
            DirectoryFact::PersonDefined(Person {
                teams,
                companies,
                ..samples::person("sven", Role::Supervisor)
            }),
            "a person defined as supervisor of cmp_aurora",
        ),
        (
            "rosters",
            DirectoryFact::OperatorDefined(Operator {
                rostering: Rostering {
                    work_rules: vec![WorkRules::germany(id("wrk_germany"))],
                    ..Rostering::default()
                },
                ..samples::operator()
            }),
            "operator opr_northwind defined, months in Europe/Berlin",
        ),
        (
            "overtime",
            DirectoryFact::OperatorDefined(Operator {
                rostering: Rostering {
                    work_rules: vec![WorkRules {
                        overtime_ms_max: Some(Millis::ZERO),
                        balance_period: Some(BalancePeriod::Quarter),
                        balance_ms_max: Some(Millis(72_000_000)),
                        ..WorkRules::germany(id("wrk_germany"))
                    }],
                    ..Rostering::default()
                },
                ..samples::operator()
            }),
            "operator opr_northwind defined, months in Europe/Berlin",
        ),
        (
            "template",
            DirectoryFact::OperatorDefined(Operator {
                rostering: Rostering {
                    shift_templates: vec![ShiftTemplate {
                        first_start_minute: 480,
                        last_start_minute: 600,
                        step_ms: Millis(3_600_000),
                        length_ms: Millis(14_400_000),
                        breaks: Vec::new(),
                        staff_group_ids: Vec::new(),
                        work_rule_ids: vec![id("wrk_students")],
                        gap_ms: Millis::ZERO,
                        gap_after_ms: Millis::ZERO,
                    }],
                    ..Rostering::default()
                },
                ..samples::operator()
            }),
            "operator opr_northwind defined, months in Europe/Berlin",
        ),
        (
            "leave",
            DirectoryFact::OperatorDefined(Operator {
                rostering: Rostering {
                    work_rules: vec![WorkRules {
                        spread_ms_max: Millis(43_200_000),
                        ..WorkRules::unlimited(id("wrk_split"))
                    }],
                    shift_templates: vec![ShiftTemplate {
                        first_start_minute: 480,
                        last_start_minute: 480,
                        step_ms: Millis(3_600_000),
                        length_ms: Millis(43_200_000),
                        breaks: Vec::new(),
                        staff_group_ids: Vec::new(),
                        work_rule_ids: Vec::new(),
                        gap_ms: Millis(14_400_000),
                        gap_after_ms: Millis(10_800_000),
                    }],
                    leave_types: vec![LeaveType {
                        leave_type_id: id("lvt_annual"),
                        name: "Annual leave".to_owned(),
                        day_count: Some(28),
                        calendar_days: true,
                        carried_day_count_max: 5,
                        planners_only: true,
                        outside_quota: true,
                    }],
                    leave_quotas: vec![LeaveQuota {
                        agent_count_max: 3,
                        staff_group_ids: vec![id("stg_travel")],
                        first_date: "2026-07-01".to_owned(),
                        last_date: "2026-08-31".to_owned(),
                        weekdays: vec![1, 5],
                    }],
                    ..Rostering::default()
                },
                ..samples::operator()
            }),
            "operator opr_northwind defined, months in Europe/Berlin",
        ),
        (
            "alerts",
            DirectoryFact::OperatorDefined(Operator {
                alerts: AlertThresholds::DEFAULT,
                ..samples::operator()
            }),
            "operator opr_northwind defined, months in Europe/Berlin",
        ),
        (
            "",
            DirectoryFact::PromptDefined(Prompt {
                name: "calm".to_owned(),
                title: String::new(),
                music: true,
                audio: vec!["ab".repeat(32)],
                ..Prompt::default()
            }),
            "music calm defined",
        ),
        (
            "titled",
            DirectoryFact::PromptDefined(Prompt {
                name: "privetstvie".to_owned(),
                title: "Приветствие".to_owned(),
                music: false,
                audio: vec!["ab".repeat(32)],
                ..Prompt::default()
            }),
            "prompt privetstvie defined",
        ),
        (
            "text",
            DirectoryFact::PromptDefined(Prompt {
                name: "due".to_owned(),
                text: "{balance:EUR} are due on {due}.".to_owned(),
                language: "en-us".to_owned(),
                voice: "en_US-ljspeech-medium".to_owned(),
                ..Prompt::default()
            }),
            "prompt due defined",
        ),
        (
            "sites",
            DirectoryFact::OperatorDefined(Operator {
                sites: vec![Site { site_id: id("sit_moskva"), name: "Москва".to_owned() }],
                ..samples::operator()
            }),
            "operator opr_northwind defined, months in Europe/Berlin",
        ),
        (
            "",
            DirectoryFact::AudioStored { sha256: "ab".repeat(32), samples: AudioSamples(vec![1; 16].into()) },
            "0.001 s of audio stored",
        ),
        (
            "",
            DirectoryFact::RevisionCommented { comment: "Holiday hours".to_owned() },
            "the author commented on the revision",
        ),
        (
            "",
            DirectoryFact::CompanyMoved { company_id: id("cmp_aurora") },
            "cmp_aurora moves to another cell",
        ),
        (
            "",
            DirectoryFact::ArticlesMoved { company_id: id("cmp_aurora") },
            "the articles of cmp_aurora move along",
        ),
        (
            "",
            DirectoryFact::AlertsAcknowledged {
                kind: trunkline_model::vocabulary::AlertKind::LongBreak,
                queue_ids: Vec::new(),
                agent_ids: vec![id("agt_anna")],
                author: "sven".to_owned(),
                expires_at: super::NOON,
            },
            "alerts acknowledged: 1 of LongBreak",
        ),
        (
            "",
            DirectoryFact::SecretStored {
                name: "inb_help.password".to_owned(),
                sealed: "5e".repeat(32),
                author: "ada".to_owned(),
                stored_at: super::NOON,
            },
            "secret inb_help.password stored",
        ),
        (
            "",
            DirectoryFact::SecretRemoved { name: "inb_help.password".to_owned(), author: "ada".to_owned() },
            "secret inb_help.password removed",
        ),
        (
            "",
            DirectoryFact::ViewSaved {
                view_id: id("viw_long"),
                view: SavedView {
                    title: "Long waits".to_owned(),
                    page: "contacts".to_owned(),
                    company_id: Some(id("cmp_aurora")),
                    query: "longer=60".to_owned(),
                    shared: true,
                },
                author: "ada".to_owned(),
                saved_at: super::NOON,
            },
            "view viw_long saved",
        ),
        (
            "",
            DirectoryFact::ViewDeleted { view_id: id("viw_long"), author: "ada".to_owned() },
            "view viw_long deleted",
        ),
    ]
}
