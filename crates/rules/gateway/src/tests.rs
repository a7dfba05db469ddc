use crate::*;
use trunkline_directory_rules::{Directory, Permission};
use trunkline_model::facts::{
    Agent, AlertThresholds, DirectoryFact, NotReadyReason, Operator, Person, Queue, Role, Skill,
};
use trunkline_model::kernel::{Projection, replay};
use trunkline_model::samples::{self, FactRecorder, id, revision};
use trunkline_model::vocabulary::{AlertKind, Channel, Clause, Millis, SkillLevel, Timestamp};

const MINUTE: i64 = 60_000;
const NOW: Timestamp = Timestamp(600 * MINUTE);

/// Anna (early team) and Bert (late team) serve Aurora. Cleo (late team) serves Borealis.
fn directory() -> Directory {
    let queue = |name: &str, company: &str, skill: &str| Queue {
        company_id: id(company),
        required_skills: vec![Clause::has(id(skill))],
        ..samples::queue(name)
    };
    let agent = |name: &str, team: &str, skill: &str| {
        let skills = vec![SkillLevel::whole(id(skill))];
        DirectoryFact::AgentDefined(Agent { team_id: Some(id(team)), skills, ..samples::agent(name) })
    };
    let skill = |name: &str| DirectoryFact::SkillDefined(Skill { skill_id: id(name), name: name.to_owned() });
    let lunch = NotReadyReason { reason: "lunch".to_owned(), limit_ms: Millis(45 * MINUTE) };
    let strict =
        AlertThresholds { wait_ms: Millis(MINUTE), service_level_basis_points: 9_500, ..Default::default() };
    let mut mail = queue("mail", "cmp_aurora", "skl_travel");
    mail.plan.channel = Channel::Email;
    replay(&[
        revision(1, 0),
        DirectoryFact::OperatorDefined(Operator { not_ready_reasons: vec![lunch], ..samples::operator() }),
        skill("skl_travel"),
        skill("skl_loans"),
        skill("skl_greek"),
        DirectoryFact::QueueDefined(queue("orders", "cmp_aurora", "skl_travel")),
        DirectoryFact::QueueDefined(mail),
        DirectoryFact::QueueDefined(Queue { alerts: strict, ..queue("loans", "cmp_borealis", "skl_loans") }),
        agent("anna", "tem_early", "skl_travel"),
        agent("bert", "tem_late", "skl_travel"),
        agent("cleo", "tem_late", "skl_loans"),
    ])
}

fn ago(minutes: i64) -> Timestamp {
    NOW - Millis(minutes * MINUTE)
}

fn waiting(queue: &str, minutes: i64) -> QueueStatus {
    QueueStatus { queue_id: id(queue), waiting_since: Some(ago(minutes)), stopped_since: None }
}

fn agent(name: &str, activity: AgentActivity, minutes: i64) -> AgentStatus {
    AgentStatus { agent_id: id(name), site_id: None, activity, since: ago(minutes) }
}

fn on_break(name: &str, reason: &str, minutes: i64) -> AgentStatus {
    agent(name, AgentActivity::NotReady(reason.to_owned()), minutes)
}

fn alerts(
    queues: &[QueueStatus],
    agents: &[AgentStatus],
    acknowledgements: &Acknowledgements,
) -> Vec<String> {
    let directory = directory();
    let rules = AlertRules::new(&directory, NOW);
    let breaches = queues
        .iter()
        .filter_map(|it| rules.of_queue(it))
        .chain(agents.iter().filter_map(|it| rules.of_agent(it)));
    let text = |alert: Alert| {
        let subjects = alert.breaches.iter().map(|it| match &it.subject {
            AlertSubject::Queue(queue_id) => queue_id.to_string(),
            AlertSubject::Agent(agent_id) => agent_id.to_string(),
        });
        let by = alert.acknowledgement.as_ref().map(|it| format!(" by {}", it.author)).unwrap_or_default();
        format!("{:?} {}{by}", alert.kind, subjects.collect::<Vec<_>>().join(" "))
    };
    group(breaches.collect(), acknowledgements, NOW).into_iter().map(text).collect()
}

#[test]
fn a_state_raises_an_alert_from_its_threshold_on() {
    let none = Acknowledgements::default();
    let queues = [waiting("que_orders", 1), waiting("que_loans", 1), waiting("que_mail", 300)];
    assert_eq!(alerts(&queues, &[], &none), ["LongWait que_loans"]);
    let paused = QueueStatus { stopped_since: Some(NOW), ..waiting("que_loans", 9) };
    assert_eq!(alerts(&[paused], &[], &none), ["QueueStopped que_loans"]);
    for (reason, minutes) in [("lunch", 45), ("coffee", 30)] {
        let agents = [on_break("agt_anna", reason, minutes - 1), on_break("agt_bert", reason, minutes)];
        assert_eq!(alerts(&[], &agents, &none), ["LongBreak agt_bert"]);
    }
    assert_eq!(alerts(&[], &[on_break("agt_anna", "internal_call", 99)], &none), [""; 0]);
}

#[test]
fn a_service_level_is_at_risk_when_the_last_half_hour_misses_the_target_or_the_day_comes_near_it() {
    let directory = directory();
    let check = |queue: &str, today, recent, target_basis_points, expected: Option<(u32, u32, bool)>| {
        let level = QueueLevel { queue_id: id(queue), today, recent, target_basis_points };
        let breach = AlertRules::new(&directory, NOW).of_level(&level);
        assert_eq!(breach.map(|it| (it.level_basis_points, it.target_basis_points, it.recent)), expected);
    };
    check("que_orders", (82, 100), (8, 10), 0, None);
    check("que_orders", (90, 100), (6, 10), 0, Some((6_000, 8_000, true)));
    check("que_orders", (81, 100), (10, 10), 0, Some((8_100, 8_000, false)));
    check("que_orders", (0, 9), (0, 9), 0, None);
    check("que_orders", (75, 100), (0, 0), 7_000, None);
    check("que_orders", (100, 100), (0, 0), 9_900, None);
    check("que_loans", (90, 100), (0, 0), 0, Some((9_000, 9_500, false)));
    check("que_mail", (0, 100), (0, 10), 0, None);
    check("que_mail", (50, 100), (0, 0), 9_000, Some((5_000, 9_000, false)));
}

#[test]
fn alerts_are_grouped_by_cause_and_site_with_callers_and_the_worst_first() {
    let at = |name: &str, site: &str| AgentStatus {
        site_id: Some(id(site)),
        ..agent(name, AgentActivity::Unreachable, 0)
    };
    let agents = [
        on_break("agt_a", "lunch", 50),
        on_break("agt_b", "coffee", 40),
        at("agt_c", "sit_porto"),
        at("agt_d", "sit_leipzig"),
        at("agt_e", "sit_porto"),
    ];
    let queues = [waiting("que_a", 3), waiting("que_b", 9), waiting("que_c", 5)];
    let expected = [
        "LongWait que_b",
        "LongWait que_c que_a",
        "Unreachable agt_d",
        "Unreachable agt_c agt_e",
        "LongBreak agt_b agt_a",
    ];
    assert_eq!(alerts(&queues, &agents, &Acknowledgements::default()), expected);
    assert_eq!(alerts(&queues[..2], &[], &Acknowledgements::default()), ["LongWait que_b", "LongWait que_a"]);
}

#[test]
fn an_acknowledgement_covers_its_subjects_until_it_ends_and_no_later_break() {
    let (mut acknowledgements, mut recorder) = (Acknowledgements::default(), FactRecorder::default());
    let mut acknowledge = |kind: AlertKind, subject: &str, at: Timestamp, expires_at: Timestamp| {
        let (queue_ids, agent_ids) =
            if kind.about_queues() { (vec![id(subject)], vec![]) } else { (vec![], vec![id(subject)]) };
        let fact = DirectoryFact::AlertsAcknowledged {
            kind,
            queue_ids,
            agent_ids,
            author: "sven".to_owned(),
            expires_at,
        };
        acknowledgements.fold(&recorder.write(at.0, fact));
        acknowledgements.clone()
    };
    acknowledge(AlertKind::LongBreak, "agt_anna", ago(50), ago(-10));
    acknowledge(AlertKind::LongBreak, "agt_bert", ago(40), ago(-10));
    acknowledge(AlertKind::LongBreak, "agt_cleo", ago(15), NOW);
    let given = acknowledge(AlertKind::LongWait, "que_orders", ago(10), ago(-5));
    let queues = [waiting("que_orders", 3)];
    let agents = [on_break("agt_anna", "", 90), on_break("agt_bert", "", 35), on_break("agt_cleo", "", 60)];
    let expected =
        ["LongBreak agt_cleo agt_bert", "LongBreak agt_anna by sven", "LongWait que_orders by sven"];
    assert_eq!(alerts(&queues, &agents, &given), expected);
    let withdrawn = acknowledge(AlertKind::LongWait, "que_orders", NOW, NOW);
    assert_eq!(alerts(&queues, &[], &withdrawn), ["LongWait que_orders"]);
}

#[test]
fn agents_with_the_same_skills_share_a_profile() {
    let roster = Roster::of(&directory(), NOW);
    assert_eq!(roster.agents.values().map(|it| it.profile_index).collect::<Vec<_>>(), [0, 0, 1]);
    assert_eq!(format!("{:?}", roster.profiles[1].companies), "{cmp_borealis}");
    let teams: Vec<_> = roster.queues.values().map(|it| format!("{:?}", it.teams)).collect();
    assert_eq!(teams, ["{tem_late}", "{tem_early, tem_late}", "{tem_early, tem_late}"]);
    assert_eq!(
        roster.queues.values().next().unwrap().skills,
        [SkillLevel { skill_id: id("skl_loans"), level: 1 }]
    );
}

fn scope(teams: &[&str], companies: &[&str]) -> SupervisorScope {
    let (teams, companies) =
        (teams.iter().map(|it| id(it)).collect(), companies.iter().map(|it| id(it)).collect());
    let person = Person { teams, companies, ..samples::person("sven", Role::Supervisor) };
    SupervisorScope::of(&directory(), &person, NOW).unwrap()
}

#[test]
fn a_scope_covers_its_agents_its_queues_and_no_skill_of_another_company() {
    let all =
        "agt_anna agt_bert agt_cleo tem_early tem_late que_orders que_loans skl_travel skl_loans skl_greek";
    let covered =
        |scope: SupervisorScope| all.split(' ').filter(|it| scope.covers(it)).collect::<Vec<_>>().join(" ");
    assert_eq!(covered(scope(&["tem_early"], &[])), "agt_anna tem_early que_orders skl_travel skl_greek");
    assert_eq!(covered(scope(&[], &["cmp_borealis"])), "agt_cleo tem_late que_loans skl_loans skl_greek");
    assert!(scope(&[], &["cmp_aurora"]).allows(Permission::ExportsRead));
    assert!(!scope(&["tem_early"], &["cmp_aurora"]).allows(Permission::ExportsRead));
}

#[test]
fn a_call_that_is_transferred_to_another_team_can_be_read_and_no_longer_monitored() {
    let both = ["agt_anna".to_owned(), "agt_bert".to_owned()];
    let (anna, bert) = both.split_at(1);
    let check = |scope: &SupervisorScope,
                 company_id: &str,
                 agent_ids: &[String],
                 connected: &[String],
                 waiting: bool| {
        let contact = ContactParties { company_id, agent_ids, connected_agent_ids: connected, waiting };
        [ContactUse::Read, ContactUse::Control, ContactUse::Monitor]
            .map(|it| scope.covers_contact(contact, it))
    };
    let (early, aurora) = (scope(&["tem_early"], &[]), scope(&[], &["cmp_aurora"]));
    assert_eq!(check(&early, "cmp_aurora", &[], &[], true), [true, true, false]);
    assert_eq!(check(&early, "cmp_aurora", anna, anna, false), [true; 3]);
    assert_eq!(check(&early, "cmp_aurora", &both, bert, false), [true, false, false]);
    assert_eq!(check(&early, "cmp_aurora", bert, &[], true), [false, true, false]);
    assert_eq!(check(&early, "cmp_aurora", bert, &[], false), [false; 3]);
    assert_eq!(check(&aurora, "cmp_aurora", bert, bert, false), [true; 3]);
    assert_eq!(check(&aurora, "cmp_borealis", bert, bert, false), [false; 3]);
    let leaves = |company_id| {
        let contact =
            ContactParties { company_id, agent_ids: bert, connected_agent_ids: bert, waiting: false };
        early.covers_contact(contact, ContactUse::Leave)
    };
    assert!(leaves("cmp_aurora") && !leaves("cmp_borealis"));
}

#[test]
fn a_request_about_an_agents_work_is_held_to_an_offer_of_the_scope() {
    let offer = |offer_id, company_id, fitting| AgentOffer { offer_id, company_id, fitting };
    let (own, second) = (offer("ofr_a", "cmp_aurora", true), offer("ofr_c", "cmp_aurora", true));
    let (foreign, ringing) = (offer("ofr_b", "cmp_borealis", true), offer("ofr_r", "cmp_aurora", false));
    for (offers, named, expected) in [
        (vec![foreign], "", Err(OfferRefusal::Unknown)),
        (vec![foreign, own], "ofr_b", Err(OfferRefusal::Unknown)),
        (vec![own], "ofr_x", Err(OfferRefusal::Unknown)),
        (vec![foreign, ringing, own], "", Ok("ofr_a")),
        (vec![foreign, ringing], "", Err(OfferRefusal::Unknown)),
        (vec![ringing], "", Ok("ofr_r")),
        (vec![own, second], "", Err(OfferRefusal::Ambiguous)),
        (vec![own, second], "ofr_c", Ok("ofr_c")),
    ] {
        assert_eq!(scope(&[], &["cmp_aurora"]).offer(&offers, named), expected, "{offers:?} {named}");
    }
}

#[test]
fn an_id_has_a_resolver_only_where_something_holds_it_to_the_limit() {
    let nowhere = IdPlace::default();
    let (company, agent) =
        (IdPlace { under_company: true, ..nowhere }, IdPlace { under_agent: true, ..nowhere });
    for (field, limit, place, expected) in [
        ("voucher_id", Limit::Client, company, None),
        ("pipeline_id", Limit::Client, company, None),
        ("staff_group_id", Limit::Client, company, None),
        ("thread_id", Limit::Client, company, Some(Resolver::Service)),
        ("agent_id", Limit::Client, company, Some(Resolver::ServingAgent)),
        ("thread_id", Limit::Companies, nowhere, None),
        ("lead_id", Limit::Companies, agent, Some(Resolver::UnsharedAgent)),
        ("offer_id", Limit::Companies, agent, Some(Resolver::AgentOffers)),
        ("request_id", Limit::Teams, agent, Some(Resolver::RequestParties)),
        ("request_id", Limit::OwnAgent, agent, Some(Resolver::Service)),
        ("to_queue_ids", Limit::Companies, agent, Some(Resolver::Directory)),
        ("agent_id", Limit::Companies, company, Some(Resolver::Directory)),
        ("agent_id", Limit::Companies, IdPlace { filter: true, ..company }, Some(Resolver::Service)),
        ("contact_id", Limit::Teams, company, Some(Resolver::ContactParties)),
        ("thread_id", Limit::Teams, company, Some(Resolver::ThreadParties)),
        ("thread_id", Limit::Companies, company, Some(Resolver::Service)),
        ("company_id", Limit::OwnAgent, agent, None),
    ] {
        assert_eq!(
            IdKind::of(field).and_then(|it| Resolver::of(it, limit, place)),
            expected,
            "{field} {limit:?}"
        );
    }
}
