//! A recorded call's summary and the hidden draft of its evaluation.

use std::sync::Arc;

use parking_lot::Mutex;
use serde_json::{Value, json};

use super::{
    ALPHA, DraftingCluster, LOOPBACK, MockModel, TOKEN_COUNT, TOKEN_COUNT_MAX, company_summary, counts,
    own_summary, state,
};
use crate::contacts::speech::{TRANSCRIPTIONS, speech_server};
use crate::rtp::Rtp;
use crate::support::cluster::{facts, int, list, text};
use crate::support::operator::{ALPHA_LONG, Answer, at_work};
use crate::support::{hold, until};
use crate::ua::Ua;

const SUMMARY: &str = "The customer orders marzipan.";

/// One answer has a true quotation, one has none, and one has words that are not in the call.
fn draft_of(request: &str) -> Value {
    if request.contains("wrap_up_code") {
        return json!({"summary": SUMMARY, "wrap_up_code": "invented"});
    }
    json!({
        "greeted": {"line": 1, "quotation": "marzipan please", "verdict": "yes"},
        "tone": {"line": 0, "quotation": "", "verdict": "3"},
        "solved": {"line": 1, "quotation": "all is solved now", "verdict": "Fully"},
    })
}

#[test]
fn a_calls_drafts_wait_for_its_transcript_and_the_hidden_answers_are_compared_with_the_evaluators() {
    let (model, gate) = (MockModel::start(draft_of), Arc::new(Mutex::new(())));
    let (speech, closed) = (speech_server(Arc::clone(&gate)), gate.lock());
    let speech_url = format!("quality.speech.url={}{TRANSCRIPTIONS}", speech.url);
    let centre = DraftingCluster::start(&model.server.url, &[&speech_url]);
    let (cluster, runtime) = (&centre.cluster, tokio::runtime::Runtime::new().unwrap());
    centre.configure(Some((LOOPBACK, TOKEN_COUNT_MAX)));

    let _phone = at_work(cluster, centre.dir.path(), "agt_1", &[Answer::Talk]);
    let (mut caller, mut sound) = (runtime.block_on(Ua::new(cluster.sip())), Rtp::new());
    let (invite, ok) =
        runtime.block_on(caller.call_with("4917177700123", &ALPHA_LONG[1..], "draft", sound.sdp()));
    sound.to(&ok);
    let contact_id = until("the recording", || {
        let started =
            facts(&cluster.data, "contacts")?.into_iter().find(|it| it["name"] == "RecordingStarted");
        started.map(|it| text(&it, "stream").to_owned()).ok_or_else(String::new)
    });
    (0..50).for_each(|_| sound.say(0x20));
    runtime.block_on(caller.bye(&invite, &ok));
    until("the wrap-up", || cluster.agents().and_then(|it| hold(it["agt_1"] != "talking", it)));
    speech.request(TRANSCRIPTIONS, 0);
    assert_eq!(state(&centre.request(&own_summary(&contact_id))), "WAITING");
    let assignment = centre.assign(&contact_id);
    let draft_path = format!("{assignment}/draft");
    assert_eq!(state(&cluster.get(&draft_path).unwrap()), "WAITING");
    assert_eq!(model.requests(), [Value::Null; 0]);

    drop(closed);
    let summary = centre.outcome(&company_summary(&contact_id));
    assert_eq!([text(&summary, "text"), text(&summary, "wrap_up_code")], [SUMMARY, ""], "{summary}");
    let draft = centre.outcome(&draft_path);
    assert_eq!((state(&draft).as_str(), list(&draft, "answers").len()), ("READY", 0), "{draft}");
    assert_eq!(counts(&centre.usage()), [1, 1, 2 * TOKEN_COUNT]);
    for request in model.requests().iter().map(Value::to_string) {
        assert!(request.contains("Marzipan please, on card ****"), "{request}");
        assert!(!request.contains("1111") && !request.contains("77700123"), "{request}");
    }

    let agreement = || cluster.get(&format!("{ALPHA}/forms/frm_all/agreement")).unwrap();
    let compared = |agreement: &Value| -> Vec<[i64; 2]> {
        let questions = list(agreement, "questions").iter();
        questions.map(|it| [int(it, "compared_count"), int(it, "agreed_count")]).collect()
    };
    let unscored = cluster.get(&assignment).unwrap()["evaluation"].take();
    assert!(unscored["score"].is_null() && list(&unscored["assessment"], "answers").is_empty(), "{unscored}");
    assert_eq!(compared(&agreement()), [[0, 0]; 3]);
    let answers =
        [("greeted", 1), ("tone", 1), ("solved", 2)].map(|it| json!({"key": it.0, "pointCount": it.1}));
    let scored = json!({"author": "sven", "released": true, "assessment": {"answers": answers}});
    cluster.post(&format!("{assignment}:submit"), &scored).unwrap();
    let agreement = agreement();
    assert_eq!((compared(&agreement), text(&agreement, "model")), (vec![[1, 1], [1, 0], [0, 0]], "mock-1"));
    let difference = &agreement["questions"][1]["difference"];
    assert_eq!([int(difference, "model_point_count"), int(difference, "evaluator_point_count")], [3, 1]);
    assert!(list(&agreement, "questions").iter().all(|it| it["shown"] != true), "{agreement}");
    centre.cluster.stop_and_verify();
}
