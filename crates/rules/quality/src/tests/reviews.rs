use trunkline_model::facts::{Person, Role};

use super::*;

/// Runs steps on Anna's call, which Sven released on day 10 with 10 points for each of `a` to `e`. A step is `DAY WHO appeals KEY`
/// or `DAY WHO decides|corrects REVISION ANSWER`, and then the refusal, if any.
fn reviewed(steps: &[&str]) -> Evaluation {
    let mut scene = Scene::new(percent_form());
    let lead = Person { agent_id: Some(id("agt_anna")), ..samples::person("anna", Role::Supervisor) };
    scene.define(day(1), [DirectoryFact::PersonDefined(lead)]);
    let served = call("one", "anna");
    scene.serve(&served, day(3), Vec::new());
    let before = scene.clone();
    let evaluation_id = scene.score(&served, day(10), "a=10 b=10 c=10 d=10 e=10");
    for step in steps {
        let (command, refusal) = step.split_once(": ").unwrap_or((step, ""));
        let words: Vec<&str> = command.split(' ').collect();
        let (now, who) = (day(words[0].parse().unwrap()), words[1]);
        let given = || verdict(who, words[3].parse().unwrap(), words[4]);
        let result = scene.change(now, &evaluation_id, |decision, it| match words[2] {
            "decides" => rules::decide_appeal(decision, it, given()),
            "corrects" => rules::correct(decision, it, given()),
            _ => {
                let login = (who == "client").then(|| "ines".to_owned());
                rules::appeal(decision, it, login, &[words[3].to_owned()], format!("{who}-text"))
            }
        });
        assert_eq!(result.err().map_or("", |it| it.code()), refusal, "{step}");
    }
    scene.assert_replays(&before);
    scene.evaluation(&evaluation_id)
}

#[test]
fn a_correction_keeps_the_earlier_answers_and_overwrites_no_other() {
    let it = reviewed(&[
        "11 anna corrects 1 a=20: OWN_CONTACT",
        "11 sven corrects 1 a=10: NOTHING_CORRECTED",
        "11 sven corrects 1 a=21: BAD_ANSWER",
        "11 sven corrects 0 a=5: EVALUATION_CHANGED",
        "11 sven corrects 1 a=5",
        "11 vera corrects 1 a=6: EVALUATION_CHANGED",
        "11 vera corrects 2 a=6",
        "11 sven corrects 1 a=5: EVALUATION_CHANGED",
        "90 sven corrects 3 a=7",
        "90 sven corrects 4 b=0",
        "90 sven corrects 5 c=0",
        "90 sven corrects 6 d=0: WRONG_STATE",
    ]);
    let scores = it.reviews.iter().filter_map(|it| it.decision.as_ref()?.previous_score.as_ref()?.value());
    assert_eq!(scores.collect::<Vec<_>>(), [5_000, 4_500, 4_600, 4_700, 3_700]);
    assert_eq!(it.assessment, assessment("a=10 b=10 c=10 d=10 e=10"));
    assert_eq!(it.answers(), answers("a=7 b=0 c=0 d=10 e=10"));
}

#[test]
fn a_correction_can_be_appealed_and_does_not_undo_an_appeal_against_its_author() {
    reviewed(&[
        "11 agent appeals a",
        "11 vera corrects 1 b=0: WRONG_STATE",
        "12 vera decides 1 a=20",
        "12 sven corrects 2 a=10: DECIDED_ON_APPEAL",
        "12 agent appeals b: WRONG_STATE",
        "40 vera corrects 2 b=0",
        "55 agent appeals b: TOO_LATE",
        "54 agent appeals b",
        "55 vera decides 3 b=0: SAME_EVALUATOR",
        "55 sven decides 3 b=10: SAME_EVALUATOR",
        "55 olga decides 0 b=10",
        "56 vera corrects 4 b=0: DECIDED_ON_APPEAL",
        "56 sven corrects 4 c=0",
        "56 olga corrects 5 b=11",
    ]);
}

#[test]
fn the_agent_and_the_client_each_have_an_appeal_and_the_agent_has_the_last() {
    reviewed(&[
        "25 client appeals a: TOO_LATE",
        "24 client appeals a",
        "24 client appeals b: WRONG_STATE",
        "24 agent appeals b",
        "30 sven decides 1 a=0: SAME_EVALUATOR",
        "30 vera decides 1 b=20: BAD_ANSWER",
        "30 vera decides 0 a=0",
        "30 vera decides 0 a=0: EVALUATION_CHANGED",
        "30 agent appeals a: WRONG_STATE",
        "50 vera decides 2 b=20",
        "64 agent appeals a",
        "65 olga decides 3 a=5",
        "65 client appeals a: WRONG_STATE",
        "65 agent appeals a: WRONG_STATE",
        "66 sven corrects 4 c=20",
        "66 client appeals c",
        "66 agent appeals d",
        "67 vera decides 5 c=20",
        "67 vera decides 6 d=10",
        "67 agent appeals c: WRONG_STATE",
    ]);
}

#[test]
fn a_client_reads_its_own_appeal_and_never_the_texts_of_the_agents() {
    let it = reviewed(&[
        "11 agent appeals a",
        "11 client appeals b",
        "12 vera decides 1 a=20",
        "12 olga decides 2 b=0",
        "13 sven corrects 3 c=0",
    ]);
    for (unnamed, expected) in [(false, "client-text olga-text sven-text"), (true, "client-text")] {
        let mut seen = it.clone().for_client(unnamed);
        assert!(seen.reviews.iter().filter_map(|it| it.decision.as_ref()).all(|it| it.author.is_empty()));
        let texts = seen.comments_mut().into_iter().map(std::mem::take).filter(|it| !it.is_empty());
        assert_eq!(texts.collect::<Vec<_>>().join(" "), expected);
    }
}

#[test]
fn an_agent_reads_the_messages_of_the_contact_until_leaving_it() {
    let (mut scene, chat) = (Scene::new(percent_form()), call("chat", "anna"));
    let assigned = [3, 5].map(|message_number| ContactFact::ContactThreadAssigned {
        contact_id: chat.contact_id.clone(),
        thread_id: id("thr_one"),
        inbox_id: id("inb_one"),
        message_number,
    });
    scene.serve(&chat, day(3), assigned.to_vec());
    let summary = crate::contact(&scene.rows, &chat.contact_id).unwrap();
    for (agent, number, ms, seen) in [
        ("agt_anna", 2, 0, false),
        ("agt_anna", 3, -1, true),
        ("agt_anna", 5, 60_000, true),
        ("agt_anna", 5, 60_001, false),
        ("agt_anna", 6, 60_000, false),
        ("agt_bert", 3, 0, false),
    ] {
        assert_eq!(summary.message_seen_by(&id(agent), number, day(3) + Millis(ms)), seen, "{number} {ms}");
    }
}
