use trunkline_model::facts::{Agent, Certification, Company, DirectoryFact, Queue, Skill};
use trunkline_model::kernel::Decider as _;
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::{Millis, SkillLevel, Step, Timestamp};

use super::{Centre, HOUR, RECORDED, germany};
use crate::forecast::{StaffedQueue, StaffingRules};
use crate::roster::{Need, Rejection, RequestId, Rule, SolverOptions};

/// Monday 08:00 to 12:00.
const MORNING: std::ops::Range<usize> = 32..48;

fn queue(name: &str, required: &str) -> Queue {
    Queue { required_skills: vec![required.parse().unwrap()], ..samples::queue(name) }
}

fn define(centre: &mut Centre, effective_at: Timestamp, facts: Vec<DirectoryFact>) {
    let revision = samples::revision(centre.directory.revision() + 1, effective_at.0);
    std::iter::once(revision).chain(facts).for_each(|it| centre.directory.evolve(&it));
}

/// An agent such as `anna:de+en`.
fn agent(entry: &str) -> DirectoryFact {
    let (name, skills) = entry.split_once(':').unwrap();
    let skills = skills.split('+').map(|it| SkillLevel::whole(id(&format!("skl_{it}")))).collect();
    DirectoryFact::AgentDefined(Agent { skills, week_ms: Millis(40 * HOUR), ..samples::agent(name) })
}

/// A staff group with a queue for German, English and French.
fn centre(agents: &str) -> Centre {
    let mut centre = Centre::with_agents(germany(), &[]);
    let mut operator = centre.directory.operator(centre.now).unwrap().clone();
    operator.staff_groups[0].queues = ["que_de", "que_en", "que_fr"].map(id).to_vec();
    let mut facts = vec![DirectoryFact::OperatorDefined(operator)];
    for (code, name) in [("de", "German"), ("en", "English"), ("fr", "French")] {
        facts.push(DirectoryFact::SkillDefined(Skill {
            skill_id: id(&format!("skl_{code}")),
            name: name.to_owned(),
        }));
        facts.push(DirectoryFact::QueueDefined(queue(code, &format!("skl_{code}"))));
    }
    facts.extend(agents.split(' ').map(agent));
    define(&mut centre, Timestamp(1), facts);
    centre
}

/// Calls of five minutes for each language by quarter-hour. Half a call needs one agent, one call two, and three calls three.
fn staffed(calls: impl Fn(usize, usize) -> f64) -> Vec<StaffedQueue> {
    let staffed = |(nth, code): (usize, &str)| StaffedQueue {
        queue_id: id(&format!("que_{code}")),
        volume: (0..764).map(|quarter| calls(nth, quarter)).collect(),
        work_ms: vec![300_000.0; 764],
        open: vec![true; 764],
        goal: samples::company("aurora").service_goal(&samples::queue(code)),
        deadline: None,
    };
    ["de", "en", "fr"].into_iter().enumerate().map(staffed).collect()
}

fn need_of(centre: &Centre, queues: &[StaffedQueue]) -> Need {
    let skills = centre.planner().skills(&centre.week());
    let needs = StaffingRules::default().need_by_skill(queues, &skills, 764).unwrap();
    Need {
        counts: needs.iter().map(|set| set.iter().map(|it| it.agent_count).collect()).collect(),
        ..Need::unknown(skills)
    }
}

fn morning_need(centre: &Centre, calls: [f64; 3]) -> Need {
    need_of(centre, &staffed(|nth, quarter| if MORNING.contains(&quarter) { calls[nth] } else { 0.0 }))
}

/// The shortfalls of the draft or the published roster, as `English: 1 missing, 4 h without an agent`.
fn shortfalls(centre: &Centre, need: &Need) -> Vec<String> {
    let week = centre.week();
    let described = centre.planner().cover(&week, need, true).shortfalls().into_iter().map(|it| {
        let names: Vec<&str> =
            need.skills.sets[it.set].skills.iter().map(|it| need.skills.skills[*it].name.as_str()).collect();
        format!(
            "{}: {} missing, {} h without an agent",
            names.join(" or "),
            it.agent_count,
            it.unstaffed.0 / HOUR
        )
    });
    described.collect()
}

fn names(centre: &Centre) -> Vec<String> {
    centre.planner().skills(&centre.week()).skills.into_iter().map(|it| it.name).collect()
}

#[test]
fn the_need_adds_up_for_skills_that_share_no_agent() {
    for (agents, expected) in
        [("a:de b:en c:fr", 3), ("a:de+en b:en c:fr", 2), ("a:de+en b:en+fr", 1), ("a:de", 3)]
    {
        assert_eq!(morning_need(&centre(agents), [0.15; 3]).total()[MORNING.start], expected, "{agents}");
    }
}

#[test]
fn queues_with_the_same_agents_are_one_skill_named_after_them() {
    assert_eq!(names(&centre("a:de b:en")), ["German", "English", "French"]);
    assert_eq!(names(&centre("a:de+en b:fr")), ["de, en", "French"]);
    let mut levels = centre("a:de b:en");
    define(&mut levels, Timestamp(2), vec![DirectoryFact::QueueDefined(queue("fr", "skl_de 1-3"))]);
    assert_eq!(names(&levels), ["de", "English", "fr"]);
}

#[test]
fn a_queue_is_served_by_the_agents_with_its_skill() {
    let centre = centre("a:de b:en c:de+en");
    let agents: Vec<Agent> = centre.directory.agents(centre.now).cloned().collect();
    let skills = centre.planner().skills(&centre.week());
    let names = |queue_id| {
        skills.serving(&id(queue_id), &agents).iter().map(|it| it.name.as_str()).collect::<String>()
    };
    assert_eq!(["que_de", "que_en", "que_fr"].map(names), ["ac", "bc", ""]);
}

#[test]
fn a_step_widens_a_skill_only_if_it_begins_while_an_answer_is_in_time() {
    for (after_secs, holder_count) in [(10, 2), (20, 1)] {
        let (mut centre, mut french) = (centre("a:de b:en c:fr"), queue("fr", "skl_fr"));
        let required_skills = Some(vec!["skl_en".parse().unwrap()]);
        french.plan.steps =
            vec![Step { after_ms: Millis::from_secs(after_secs), required_skills, ..Step::default() }];
        define(&mut centre, Timestamp(2), vec![DirectoryFact::QueueDefined(french)]);
        assert_eq!(
            centre.planner().skills(&centre.week()).holders(2).count(),
            holder_count,
            "{after_secs} s"
        );
    }
}

#[test]
fn a_shift_counts_for_the_skills_and_certifications_of_its_day() {
    let mut centre = centre("anna:de ben:en");
    let week = centre.week();
    centre.publish(&week, "anna,22,08:00,12:00|anna,23,08:00,12:00|anna,24,08:00,12:00");
    let company = Company { exam: Some(Box::new(samples::exam("aurora"))), ..samples::company("aurora") };
    let certification = Certification {
        company_id: company.company_id.clone(),
        agent_id: id("agt_anna"),
        exam_version: 1,
        attempt_number: 0,
        author: String::new(),
        granted_at: Timestamp(2),
        expires_at: week.at(2, 600),
    };
    let facts =
        vec![DirectoryFact::CompanyDefined(company), DirectoryFact::CertificationGranted(certification)];
    define(&mut centre, Timestamp(2), facts);
    define(&mut centre, week.midnight(1), vec![agent("anna:de+en")]);
    let need = Need::unknown(centre.planner().skills(&week));
    let skilled = centre.planner().cover(&week, &need, false).skilled;
    assert_eq!(
        [0, 1].map(|skill| [0, 1, 2].map(|day| skilled[skill][96 * day + 32])),
        [[1, 1, 0], [0, 1, 0]]
    );
}

#[test]
fn an_agent_who_is_certified_for_none_of_its_queues_gets_no_shift_although_another_client_has_no_exam() {
    let mut centre = centre("anna:de ben:en cleo:de+en");
    let company = Company { exam: Some(Box::new(samples::exam("boreal"))), ..samples::company("boreal") };
    let english = Queue { company_id: company.company_id.clone(), ..queue("en", "skl_en") };
    define(
        &mut centre,
        Timestamp(2),
        vec![DirectoryFact::CompanyDefined(company), DirectoryFact::QueueDefined(english)],
    );
    let week = centre.week();

    let input = centre.planner().solver_input(
        &week,
        &morning_need(&centre, [1.0, 1.0, 0.0]),
        SolverOptions::default(),
    );
    let (shifts, _) = input.unwrap().solve(1, 20_000, |_| true).unwrap();
    assert_eq!(
        ["agt_anna", "agt_ben", "agt_cleo"].map(|name| shifts.iter().any(|it| it.agent_id.as_str() == name)),
        [true, false, true]
    );
    centre.draft(
        &week,
        centre.shifts(&week, "anna,22,08:00,12:00|ben,22,08:00,12:00|cleo,22,08:00,12:00").unwrap(),
    );
    let broken = centre.planner().violations(&week, true);
    assert_eq!(
        Vec::from_iter(broken.iter().map(|it| (it.agent_id.as_str(), it.rule))),
        [("agt_ben", Rule::Certification)]
    );
}

#[test]
fn a_shortfall_names_the_skills_that_are_short_and_the_worst_comes_first() {
    let agents = "anna:de ben:de cleo:de+en dora:en emil:en+fr";
    for (working, calls, expected, missing_count) in [
        ("anna cleo", [0.5, 0.5, 0.0], &[][..], 0),
        ("anna ben", [0.5, 0.5, 0.0], &["English: 1 missing, 4 h without an agent"], 1),
        // One agent covers either language, and not both.
        ("cleo", [0.5, 0.5, 0.0], &["German or English: 1 missing, 0 h without an agent"], 1),
        (
            "anna",
            [3.0, 0.0, 0.15],
            &["French: 1 missing, 4 h without an agent", "German: 2 missing, 0 h without an agent"],
            2,
        ),
    ] {
        let mut centre = centre(&format!("{agents} finn:fr"));
        let rows: Vec<String> = working.split(' ').map(|it| format!("{it},22,08:00,12:00")).collect();
        let week = centre.week();
        centre.publish(&week, &rows.join("|"));
        let need = morning_need(&centre, calls);
        assert_eq!(shortfalls(&centre, &need), expected, "{working}");
        assert_eq!(
            centre.planner().cover(&week, &need, false).missing()[MORNING.start],
            missing_count,
            "{working}"
        );
    }
}

#[test]
fn only_agents_with_the_skill_explain_and_close_its_shortfall() {
    let mut centre = centre("anna:de ben:en cleo:en");
    let week = centre.week();
    let leave = ["agt_ben", "agt_cleo"].map(|it| {
        let absence_id = id(&it.replace("agt", "abs"));
        centre
            .planner()
            .request_leave(
                absence_id,
                &super::leave(&format!("{} 2027-03-22 2027-03-22", &it[4..])),
                RECORDED,
                "",
            )
            .unwrap()
    });
    centre.fold(leave.concat());
    let (planner, need) = (centre.planner(), morning_need(&centre, [0.5; 3]));
    let shortfalls = planner.cover(&week, &need, false).shortfalls();
    let rules: Vec<_> =
        shortfalls.iter().map(|it| planner.binding_rule(&week, false, &need.skills, it)).collect();
    assert_eq!(rules, [None, Some(Rule::Absence), Some(Rule::Skills)]);

    let candidates = |queue_id: &str| {
        let found = planner.candidates(&week, (week.at(1, 480), week.at(1, 720)), &[id(queue_id)])?;
        Ok(Vec::from_iter(found.iter().map(|it| it.agent_id)))
    };
    assert_eq!(candidates("que_en"), Ok(vec![&id("agt_ben"), &id("agt_cleo")]));
    assert_eq!(candidates("que_travel"), Err(Rejection::UnknownQueue(id("que_travel"))));
}

#[test]
fn a_swap_is_offered_only_if_the_colleague_shares_a_queue_and_no_skill_gets_shorter() {
    let mut centre = centre("anna:de+en ben:de cleo:en dora:de+en emil:fr");
    let (week, anna) = (centre.week(), id("agt_anna"));
    let from = week.at(0, 480);
    centre.publish(&week, "anna,22,08:00,12:00");
    let takers = |calls: [f64; 3]| {
        let planner = centre.planner();
        let options = planner.swap_options(&anna, from, &morning_need(&centre, calls)).unwrap();
        options.iter().map(|it| it.0.to_string()).collect::<Vec<_>>()
    };
    assert_eq!(takers([0.0; 3]), ["agt_ben", "agt_cleo", "agt_dora"]);
    assert_eq!(takers([0.5, 0.0, 0.0]), ["agt_ben", "agt_dora"]);
    assert_eq!(takers([3.0, 3.0, 0.0]), ["agt_dora"]);

    let request =
        |other: &str| centre.planner().request_swap(id("swp_one"), (&anna, from), (&id(other), None), "");
    assert!(matches!(request("agt_emil"), Err(Rejection::RulesBroken(it)) if it[0].rule == Rule::Skills));
    let facts = request("agt_ben").unwrap();
    centre.fold(facts);
    let (planner, need) = (centre.planner(), morning_need(&centre, [0.2, 0.2, 0.0]));
    let shortfall = planner.request_shortfall(
        &week,
        &planner.cover(&week, &need, false),
        &RequestId::Swap(id("swp_one")),
    );
    assert_eq!(shortfall.map(|it| (it.set, it.from, it.unstaffed)), Some((1, from, Millis(4 * HOUR))));
}

#[test]
fn a_draft_has_an_agent_of_each_skill_whenever_it_is_needed() {
    let agents: Vec<String> =
        (0..18).map(|nth| format!("a{nth}:{}", ["de", "de", "de", "en", "en", "en+fr"][nth % 6])).collect();
    let mut centre = centre(&agents.join(" "));
    let week = centre.week();
    // From Monday to Friday: German could take every agent, and French is needed from 09:00 to 13:00.
    let calls = |nth: usize, quarter: usize| {
        let open = quarter < 5 * 96 && [24..88, 24..88, 36..52][nth].contains(&(quarter % 96));
        if open { [30.0, 0.2, 0.2][nth] } else { 0.0 }
    };
    let need = need_of(&centre, &staffed(calls));
    for seed in 1..=3 {
        let input = centre.planner().solver_input(&week, &need, SolverOptions::default()).unwrap();
        centre.draft(&week, input.solve(seed, 300_000, |_| true).unwrap().0);
        assert_eq!(centre.planner().violations(&week, true), []);
        let cover = centre.planner().cover(&week, &need, true);
        assert_eq!([0, 1, 2].map(|skill| cover.shortage(skill).1), [Millis::ZERO; 3], "seed {seed}");
    }
}

#[test]
fn a_backlog_fills_the_valleys_of_calls_only_if_their_agents_can_work_it() {
    let mut queues = staffed(|nth, quarter| match (nth, quarter) {
        (0, 0..4) => [30.0, 0.5][quarter % 2],
        (1, 0) => 12.0,
        _ => 0.0,
    });
    queues[1].deadline = Some(Millis(HOUR));
    for (agents, expected) in
        [("a:de+en b:en", [0, 2, 0, 2]), ("a:de b:en", [1; 4]), ("a:de b:de+en", [1; 4])]
    {
        assert_eq!(need_of(&centre(agents), &queues).counts[1][..4], expected, "{agents}");
    }
}
