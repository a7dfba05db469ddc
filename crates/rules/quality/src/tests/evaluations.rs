use trunkline_model::facts::{Person, Role};
use trunkline_model::vocabulary::{CalibrationId, RatingScale};

use super::*;
use crate::evaluations::sampling::{Sample, latest_period};
use crate::evaluations::{EvaluationState, Score, calibrations};

const FULL: &str = "a=20 b=20 c=20 d=20 e=20";

impl Scene {
    /// Draws the last week. Returns the open evaluations as `agent contact target`.
    fn draw(&mut self, now: Timestamp, seed: &str) -> Vec<String> {
        let period = latest_period(&self.directory, now, false).unwrap();
        if let Some(sample) =
            Sample::draw(&self.rows, &self.company().evaluation_forms, period, seed.to_owned())
        {
            self.decide(now, |it| sample.record(it)).unwrap();
        }
        let open = rules::open(&self.rows, &id("cmp_aurora"), None, 100);
        let mut lines: Vec<_> = open
            .iter()
            .map(|it| format!("{} {} {}", it.agent_id, it.contact_id, it.target).trim().to_owned())
            .collect();
        lines.sort();
        lines
    }
}

#[test]
fn a_sample_is_uniform_depends_on_its_seed_alone_and_is_drawn_once() {
    let calls: Vec<Call> = (0..10).map(|it| call(&it.to_string(), "anna")).collect();
    let (mut forwards, mut backwards) = (Scene::new(percent_form()), Scene::new(percent_form()));
    calls.iter().for_each(|it| forwards.serve(it, day(3), Vec::new()));
    calls.iter().rev().for_each(|it| backwards.serve(it, day(4), Vec::new()));
    let mut counts = BTreeMap::<String, u32>::new();
    for seed in 0..300 {
        let drawn = forwards.clone().draw(day(9), &seed.to_string());
        assert_eq!((drawn.len(), &drawn), (2, &backwards.clone().draw(day(9), &seed.to_string())));
        drawn.into_iter().for_each(|it| *counts.entry(it).or_default() += 1);
    }
    assert!(counts.len() == 10 && counts.values().all(|it| (40..=80).contains(it)), "{counts:?}");
    assert_eq!(forwards.draw(day(8), "early"), [""; 0], "the week is not over");
    let first = forwards.draw(day(9), "one");
    assert_eq!(forwards.draw(day(10), "other"), first);
}

#[test]
fn open_evaluations_and_calibrations_are_read_from_after_a_key() {
    let mut scene = Scene::new(percent_form());
    for name in ["one", "two"] {
        let served = call(name, "anna");
        scene.serve(&served, day(3), Vec::new());
        let part = ContactPart::of(&scene.rows, &served.contact_id, None).unwrap();
        scene
            .decide(day(4), |it| calibrations::open(it, id(&format!("clb_{name}")), part, "sven".to_owned()))
            .unwrap();
    }
    scene.draw(day(9), "seed");
    let company_id = id("cmp_aurora");

    let open = rules::open(&scene.rows, &company_id, None, 9);
    let first = (open[0].ended_at, open[0].evaluation_id.to_string());
    assert_eq!((open.len(), rules::open(&scene.rows, &company_id, Some(&first), 9)), (2, open[1..].to_vec()));

    let latest = calibrations::latest(&scene.rows, &company_id, None, 9);
    let newest = (latest[0].opened_at, latest[0].calibration_id.to_string());
    let rest = calibrations::latest(&scene.rows, &company_id, Some(&newest), 9);
    assert_eq!((newest.1.as_str(), rest), ("clb_two", vec![latest[1].clone()]));
}

#[test]
fn a_week_with_a_clock_change_ends_at_local_midnight() {
    let period = latest_period(&Scene::new(percent_form()).directory, day(31), false).unwrap();
    assert_eq!(period, at("2026-03-22T23:00:00Z")..at("2026-03-29T22:00:00Z"));
}

#[test]
fn each_agent_of_a_transferred_call_is_sampled_and_a_low_rating_adds_a_marked_pick() {
    let mut scene = Scene::new(EvaluationForm { sample_count: 1, ..percent_form() });
    let first = call("passed", "anna");
    let second = Call { visit: 2, offer_id: id("ofr_second"), ..call("passed", "bert") };
    scene.serve(
        &first,
        day(3),
        vec![first.transferred(None), second.requested(), second.connected(), second.disconnected()],
    );
    let unrecorded = call("unrecorded", "cleo");
    scene.contact(
        day(3),
        [
            unrecorded.arrived(),
            unrecorded.requested(),
            unrecorded.connected(),
            unrecorded.ended(ContactEndCause::Completed),
        ],
    );
    for number in 0..40 {
        let it = call(&format!("rated-{number}"), "dirk");
        let (contact_id, company_id) = (it.contact_id.clone(), it.company_id.clone());
        let rating = if number == 7 { 2 } else { 3 };
        scene.serve(
            &it,
            day(4),
            vec![ContactFact::ContactRated { contact_id, company_id, scale: RatingScale::Csat, rating }],
        );
    }
    // A part that was picked before joins the sample.
    scene.assign(&first, rules::MANUAL);
    let drawn = scene.draw(day(9), "seed");
    assert_eq!(drawn[..2], ["agt_anna ctc_passed", "agt_bert ctc_passed"]);
    assert!(drawn.len() == 4 && drawn.contains(&"agt_dirk ctc_rated-7 low_rating".to_owned()), "{drawn:?}");
}

#[test]
fn an_evaluation_keeps_the_version_of_the_form_that_it_began_with() {
    let mut scene = Scene::new(percent_form());
    let calls = ["one", "two", "three"].map(|name| call(name, "anna"));
    calls.iter().for_each(|it| scene.serve(it, day(3), Vec::new()));
    let old = [scene.assign(&calls[0], ""), scene.assign(&calls[1], "")];
    let changed =
        Company { evaluation_forms: vec![form(vec![(1, vec![question("new")])])], ..scene.company() };
    scene.define(day(5), [DirectoryFact::CompanyDefined(changed)]);
    let new = scene.score(&calls[2], day(28), "new=1");
    scene.score(&calls[0], day(28), FULL);
    assert_eq!([&old[0], &old[1], &new].map(|it| scene.evaluation(it).form_version), [1, 1, 2]);
}

#[test]
fn an_appeal_comes_once_within_two_weeks_and_another_evaluator_decides_its_questions() {
    let mut scene = Scene::new(percent_form());
    let lead = Person { agent_id: Some(id("agt_anna")), ..samples::person("anna", Role::Supervisor) };
    scene.define(day(1), [DirectoryFact::PersonDefined(lead)]);
    let served = call("one", "anna");
    scene.serve(&served, day(3), Vec::new());
    let before = scene.clone();
    let it = scene.assign(&served, "");
    let appeal = |scene: &mut Scene, now, key: &str| {
        scene.change(now, &it, |decision, it| {
            rules::appeal(decision, it, None, &[key.to_owned()], String::new())
        })
    };
    let submit = |scene: &mut Scene, author, given, released| {
        scene.change(day(10), &it, |decision, it| {
            rules::submit(decision, it, author, assessment(given), released)
        })
    };
    let decide = |scene: &mut Scene, author, given| {
        scene.change(day(30), &it, |decision, it| {
            rules::decide_appeal(decision, it, verdict(author, 0, given))
        })
    };
    let results = [
        (submit(&mut scene, "anna", FULL, true), "OWN_CONTACT"),
        (submit(&mut scene, "sven", "a=10", true), "BAD_ANSWER"),
        (submit(&mut scene, "sven", "a=10", false), ""),
        (appeal(&mut scene, day(10), "a"), "NOT_FOUND"),
        (submit(&mut scene, "sven", "a=10 b=10 c=20 d=20 e=20", true), ""),
        (submit(&mut scene, "sven", FULL, true), "WRONG_STATE"),
        (decide(&mut scene, "vera", "a=20"), "WRONG_STATE"),
        (appeal(&mut scene, day(24) + Millis(1), "a"), "TOO_LATE"),
        (appeal(&mut scene, day(24), "z"), "BAD_ANSWER"),
        (appeal(&mut scene, day(24), "a"), ""),
        (decide(&mut scene, "sven", "a=20"), "SAME_EVALUATOR"),
        (decide(&mut scene, "anna", "a=20"), "OWN_CONTACT"),
        (decide(&mut scene, "vera", "b=20"), "BAD_ANSWER"),
        (decide(&mut scene, "vera", "a=20"), ""),
        (appeal(&mut scene, day(24), "b"), "WRONG_STATE"),
    ];
    for (index, (result, expected)) in results.into_iter().enumerate() {
        assert_eq!(result.err().map_or("", |it| it.code()), expected, "step {index}");
    }
    let it = scene.evaluation(&it);
    let first = it.reviews[0].clone().decision.unwrap().previous_score.unwrap();
    assert_eq!(
        (it.state, first.value(), it.score.unwrap().value()),
        (EvaluationState::Released, Some(8_000), Some(9_000))
    );
    scene.assert_replays(&before);
}

#[test]
fn two_equal_scores_can_disagree_and_a_calibration_never_counts_for_the_agent() {
    let form = form(vec![(1, (1..=10).map(|it| question(&it.to_string())).collect())]);
    let failing = |failed| {
        assessment(&(1..=10).map(|it| format!("{it}={} ", u8::from(it != failed))).collect::<String>())
    };
    let (mut scene, served, calibration_id) =
        (Scene::new(form.clone()), call("one", "anna"), id::<CalibrationId>("clb_one"));
    scene.serve(&served, day(3), Vec::new());
    let part = ContactPart::of(&scene.rows, &served.contact_id, None).unwrap();
    scene
        .decide(day(4), |it| calibrations::open(it, calibration_id.clone(), part, "sven".to_owned()))
        .unwrap();
    let mut step = |login: &str, given: Option<Assessment>| {
        let it = calibrations::calibration(&scene.rows, &calibration_id).unwrap();
        let result = scene.decide(day(4), |decision| match given {
            Some(given) => calibrations::score(decision, it, login.to_owned(), given),
            None => calibrations::close(decision, it, login.to_owned()),
        });
        result.is_ok()
    };
    let steps = [
        step("ines", Some(failing(7))),
        step("sven", None),
        step("sven", Some(failing(3))),
        step("sven", None),
        step("ines", Some(failing(3))),
    ];
    assert_eq!(steps, [true, false, true, true, false]);
    let it = calibrations::calibration(&scene.rows, &calibration_id).unwrap();
    assert!(it.entries.values().all(|it| Score::of(&form, &it.answers).value() == Some(9_000)));
    assert_eq!(it.agreement(&form, "ines"), Some(8_000));
    assert!(!rules::is_evaluated(&scene.rows, &served.contact_id));
}
