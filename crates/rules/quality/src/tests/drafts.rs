//! The gate, the queue and the usage of drafts.

use trunkline_model::facts::SpeechSettings;

use super::*;
use crate::drafts::answers::setup;
use crate::drafts::{self, Agreement, Difference, DraftConsent, DraftKey, DraftKind, DraftSource};

const CONSENT: Option<DraftConsent> = Some(DraftConsent { token_count_max: 1_000, transcribed: true });

fn consenting() -> Scene {
    let mut scene = Scene::new(form(vec![(1, vec![question("a")])]));
    let settings = DraftSettings {
        server: "LLM.example".to_owned(),
        summarised: false,
        evaluated: true,
        token_count_max: 1_000,
    };
    let speech = SpeechSettings { transcribed: true, ..SpeechSettings::default() };
    let company = Company { drafts: Some(Box::new(settings)), speech, ..scene.company() };
    scene.define(Timestamp(1), [DirectoryFact::CompanyDefined(company)]);
    scene
}

fn key_of(it: &Evaluation) -> DraftKey {
    DraftKey::new(&it.company_id, &it.contact_id, Some(&it.evaluation_id))
}

fn used(model: &str) -> ModelUsage {
    ModelUsage { month: "2026-03".to_owned(), model: model.to_owned(), token_count: 7 }
}

impl Scene {
    /// Assigns the `nth` call.
    fn assigned(&mut self, nth: i64) -> Evaluation {
        let call = call(&format!("c{nth}"), "anna");
        self.serve(&call, day(2) + Millis(nth * 100_000), Vec::new());
        let evaluation_id = self.assign(&call, "");
        self.evaluation(&evaluation_id)
    }

    /// Records a model's answer to the question, and returns whether the evaluator sees it.
    fn draft(&mut self, it: &Evaluation, model: &str, points: u16, quotation: &str) -> bool {
        let answer = DraftAnswer {
            key: "a".to_owned(),
            point_count: Some(points),
            setup: setup(model, "", &question("a")),
            quotation: quotation.to_owned(),
            ..DraftAnswer::default()
        };
        self.change(day(28), &it.evaluation_id, |decision, it| {
            drafts::record_answers(decision, it, used(model), vec![answer]);
            Ok(())
        })
        .unwrap();
        self.sees(it)
    }

    fn sees(&self, it: &Evaluation) -> bool {
        !drafts::shown_answers(&self.rows, it, &key_of(it).draft(&self.rows).unwrap()).is_empty()
    }

    fn release(&mut self, it: &Evaluation, points: u16) {
        let given = assessment(&format!("a={points}"));
        self.change(day(28), &it.evaluation_id, |decision, it| {
            rules::submit(decision, it, "sven", given, true)
        })
        .unwrap();
    }

    fn agreement(&self) -> Agreement {
        Agreement::read(&self.rows, &id("cmp_aurora"), &id("frm_voice"), &setup("m", "", &question("a")))
    }

    /// Fifty evaluations in which the model is right, and is not seen.
    fn open_gate(&mut self) {
        for nth in 0..50 {
            let (it, points) = (self.assigned(nth), u16::from(nth % 5 > 0));
            assert!(!self.draft(&it, "m", points, if points == 0 { "" } else { "hello" }), "{nth}");
            self.release(&it, points);
        }
    }
}

#[test]
fn kappa_is_the_agreement_beyond_chance() {
    let of = |table: &[(u16, u16, usize)]| {
        Agreement::of(&table.iter().flat_map(|&(a, b, n)| vec![(Some(a), Some(b)); n]).collect::<Vec<_>>())
    };
    // Observed 0.7, and by chance 0.5 × 0.6 + 0.5 × 0.4.
    let mixed = of(&[(1, 1, 20), (1, 0, 5), (0, 1, 10), (0, 0, 15)]);
    assert_eq!((mixed.agreed_count, mixed.kappa_basis_points), (35, Some(4_000)));
    assert_eq!(mixed.difference, Some(Difference { model: Some(0), evaluator: Some(1), count: 10 }));
    for (table, kappa, sufficient) in [
        (&[(1, 1, 20), (1, 0, 5), (0, 1, 5), (0, 0, 20)][..], Some(6_000), true),
        (&[(1, 1, 20), (1, 0, 5), (0, 1, 6), (0, 0, 20)], Some(5_687), false),
        (&[(1, 1, 40), (0, 0, 9)], Some(10_000), false),
        (&[(1, 1, 95), (1, 0, 5)], Some(0), false),
        (&[(1, 0, 30), (0, 1, 30)], Some(-10_000), false),
        (&[(1, 1, 100)], None, false),
        (&[], None, false),
    ] {
        assert_eq!((of(table).kappa_basis_points, of(table).sufficient()), (kappa, sufficient), "{table:?}");
    }
}

#[test]
fn an_open_gate_keeps_one_evaluation_in_ten_blind_and_compares_only_those() {
    let mut scene = consenting();
    scene.open_gate();
    let mut blind_count = 0;
    for nth in 50..450 {
        let it = scene.assigned(nth);
        // Every fourth answer has no quotation, and is never seen.
        let seen = scene.draft(&it, "m", 1, if nth % 4 == 0 { "" } else { "hello" });
        let stored = drafts::texts(&scene.rows, &it.company_id, &it.contact_id);
        let blind = !seen && stored.len() == 2;
        assert_eq!(stored.concat(), if seen { "hello" } else { "" });
        assert!(blind || seen == (nth % 4 > 0));
        assert_eq!(scene.evaluation(&it.evaluation_id).score, None);
        blind_count += u32::from(blind);
        scene.release(&it, 1);
    }
    assert!((25..=55).contains(&blind_count), "{blind_count}");
    assert_eq!(scene.agreement().compared_count, 50 + blind_count);
    assert_eq!(drafts::usage(&scene.rows, &id("cmp_aurora"), "2026-03").token_count, 450 * 7);
    assert_eq!(drafts::waiting(&scene.rows, DraftKind::Evaluation), []);
}

#[test]
fn a_model_that_gets_worse_or_is_replaced_is_hidden_again() {
    let mut scene = consenting();
    scene.open_gate();
    let open: Vec<Evaluation> = (50..60).map(|nth| scene.assigned(nth)).collect();
    let seen = open[..5].iter().find(|it| scene.draft(it, "m", 1, "hello")).unwrap();
    assert!(open[5..].iter().all(|it| !scene.draft(it, "other", 1, "hello")));
    // A draft that comes after the release was not seen.
    for nth in 60..75 {
        let it = scene.assigned(nth);
        scene.release(&it, 0);
        assert!(!scene.draft(&it, "m", 1, "hello"));
    }
    assert_eq!((scene.agreement().compared_count, scene.agreement().agreed_count), (65, 50));
    assert!(!scene.sees(seen));
}

#[test]
fn a_correction_changes_the_comparison_and_the_log_gives_the_same_rows() {
    let mut scene = consenting();
    let it = scene.assigned(0);
    let before = scene.clone();
    scene.draft(&it, "m", 1, "hello");
    assert_eq!(scene.agreement().compared_count, 0);
    scene.release(&it, 0);
    assert_eq!((scene.agreement().compared_count, scene.agreement().agreed_count), (1, 0));
    scene
        .change(day(29), &it.evaluation_id, |decision, it| {
            rules::correct(decision, it, verdict("vera", 1, "a=1"))
        })
        .unwrap();
    assert_eq!((scene.agreement().compared_count, scene.agreement().agreed_count), (1, 1));
    scene.assert_replays(&before);
}

#[test]
fn consent_is_to_one_kind_and_one_server() {
    let scene = consenting();
    let of = |kind, host| DraftConsent::of(&scene.directory, &id("cmp_aurora"), kind, host, day(1));
    assert_eq!(of(DraftKind::Evaluation, "llm.example"), CONSENT);
    assert_eq!(
        [
            of(DraftKind::Summary, "llm.example"),
            of(DraftKind::Evaluation, "other.example"),
            of(DraftKind::Evaluation, "")
        ],
        [None; 3]
    );

    let mut without = Scene::new(percent_form());
    without.assigned(0);
    assert_eq!(drafts::waiting(&without.rows, DraftKind::Evaluation), []);
}

#[test]
fn a_draft_waits_for_the_transcript_until_it_is_no_longer_needed() {
    let mut scene = consenting();
    let it = scene.assigned(0);
    let key = key_of(&it);
    assert_eq!(drafts::waiting(&scene.rows, DraftKind::Evaluation), [(key.clone(), day(28))]);
    let source = |scene: &Scene, consent, now| {
        drafts::source(&scene.rows, &key, consent, (day(2), day(now))).map(|it| it.1)
    };
    assert_eq!(source(&scene, CONSENT, 3), Ok(DraftSource::Pending));
    assert_eq!(source(&scene, None, 3), Err(DraftFailure::NotAllowed));
    // A recording of that age is not analysed.
    assert_eq!(source(&scene, CONSENT, 10), Err(DraftFailure::NoText));

    let (company_id, contact_id) = (it.company_id.clone(), it.contact_id.clone());
    let stored = QualityFact::TranscriptStored {
        company_id,
        contact_id,
        recording: 1,
        model: String::new(),
        masked_count: 0,
        phrases: Vec::new(),
    };
    scene
        .decide(day(3), |decision| {
            decision.record(stored);
            Ok(())
        })
        .unwrap();
    assert!(matches!(source(&scene, CONSENT, 10), Ok(DraftSource::Recordings(keys)) if keys.len() == 1));
    assert_eq!(source(&scene, CONSENT, 33), Err(DraftFailure::Expired));
    scene.change(day(4), &it.evaluation_id, |decision, it| rules::cancel(decision, it, "sven")).unwrap();
    assert_eq!(source(&scene, CONSENT, 10), Err(DraftFailure::Expired));
}
