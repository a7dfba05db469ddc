//! One call from its survey to the invoice, the margin and its erasure.

use std::path::Path;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::rtp::Rtp;
use crate::support::cluster::{Cluster, ask, facts, int, list, text, verify};
use crate::support::operator::{
    ALPHA_KEY, ALPHA_LONG, Answer, BETA_KEY, OPERATOR_KEY, at_work, document_with,
};
use crate::support::{hold, until};
use crate::ua::Ua;

const ALPHA: &str = "/v1/companies/cmp_alpha";
const CALLER: &str = "+4917177700123";

const OPERATOR: &str = "operator:
  pay: [{ name: standard, price: 15 EUR per hour }]
  scorecards:
    - { id: scd_all, title: All, evaluations_min: 1, bonus: 300 EUR, parts: [{ metric: quality, floor: 0 %, target: 100 % }] }
";
const COMPANY: &str = "    name: Alpha GmbH
    terms:
      - { name: Score, metric: quality_score, target: 80 %, period: month }
      - { name: Promoters, metric: nps, target: 20 %, period: month }
    contact_reasons: [{ topic: Booking, reasons: [Change] }]
    evaluation_forms:
      - id: frm_voice
        title: Voice
        groups: [{ title: All, questions: [{ key: greeted, text: Greeted, critical: customer }, { key: tone, text: Tone, answer: scale, points: 3 }] }]
";
const FLOWS: &str = "{ id: flw_survey, queue: que_alpha, steps: [{ name: nps, rating: { scale: nps, wait: 60s }, to: { end: '' } }] }
      - { id: flw_alpha-long, survey: flw_survey,";
const CONTRACT: &str =
    "        prices: [{ name: calls, measure: contact_time, counts: [talk], price: 0 EUR per minute }]
        fees: [{ name: platform, price: 1000 EUR }]
        credits: [{ term: Score, per_point: 1% }]
";

fn apply(cluster: &Cluster, dir: &Path) {
    let document = document_with(&[
        ("operator:\n", OPERATOR),
        ("    name: Alpha GmbH\n", COMPANY),
        ("        name: Alpha, long\n", "        name: Alpha, long\n        recording: always\n"),
        ("{ id: flw_alpha-long,", FLOWS),
        (
            "        unit: talk_time\n        price: 0.12 EUR per minute\n        first_increment: 6s\n        increment: 6s\n",
            CONTRACT,
        ),
    ]);
    cluster.apply_text(dir, &document);
    until("the company at quality", || cluster.get(&format!("{ALPHA}/quality")));
}

/// The agent hangs up, and the caller gives a 10.
fn rated_call(cluster: &Cluster, dir: &Path) -> String {
    let fact = |name: &str| {
        until(name, || {
            let found = facts(&cluster.data, "contacts")?.into_iter().find(|it| text(it, "name") == name);
            found.map(|it| text(&it, "stream").to_owned()).ok_or_else(String::new)
        })
    };
    let (runtime, _phone) =
        (tokio::runtime::Runtime::new().unwrap(), at_work(cluster, dir, "agt_1", &[Answer::Talk]));
    let (mut caller, mut sound) = (runtime.block_on(Ua::new(cluster.sip())), Rtp::new());
    let (_, ok) = runtime.block_on(caller.call_with(&CALLER[1..], &ALPHA_LONG[1..], "rated", sound.sdp()));
    sound.to(&ok);
    let contact_id = fact("RecordingStarted");
    let reasons = format!("/v1/agents/agt_1/contacts/{contact_id}/reasons");
    until("the reason", || cluster.post(&reasons, &json!({"reason": "Booking/Change"})));
    cluster.post(&format!("/v1/contacts/{contact_id}:hangUp"), &json!({"agentId": "agt_1"})).unwrap();
    fact("FlowEntered");
    ["1", "0"].into_iter().for_each(|digit| sound.press(digit.parse().unwrap()));
    fact("ContactEnded");
    cluster.post("/v1/agents/agt_1:signOut", &json!({})).unwrap();
    contact_id
}

/// Starts with a clock that shows noon of the tenth, some months from now.
fn start(data: &Path, month_count: i32) -> (Cluster, String) {
    let (today, now) = (crate::support::today("Europe/Berlin"), jiff::Timestamp::now());
    let day = today.with().day(10).build().unwrap() + jiff::Span::new().months(month_count);
    let offset_ms = day.at(12, 0, 0, 0).in_tz("Europe/Berlin").unwrap().timestamp().as_millisecond()
        - now.as_millisecond();
    (
        Cluster::start(data, &["--set", &format!("process.clock_offset_ms={offset_ms}")]),
        day.strftime("%Y-%m").to_string(),
    )
}

#[test]
fn a_scored_call_reaches_terms_invoice_and_margin_and_its_comments_are_erased_with_the_caller() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let (cluster, month) = start(&data, -3);
    apply(&cluster, dir.path());
    let contact_id = rated_call(&cluster, dir.path());
    until("the call at quality", || {
        cluster.get(&format!("{ALPHA}/quality")).and_then(|it| hold(int(&it, "rated_count") == 1, it))
    });
    cluster.post(&format!("{ALPHA}/assignments:draw"), &json!({})).unwrap();
    let evaluation_id =
        text(&list(&cluster.get("/v1/assignments").unwrap(), "evaluations")[0], "evaluation_id").to_owned();
    let path = |company: &str, kind: &str| {
        format!("/v1/companies/{company}/contacts/{contact_id}/{kind}/{evaluation_id}")
    };
    let (assignment, evaluation) = (path("cmp_alpha", "assignments"), path("cmp_alpha", "evaluations"));
    let status = |key: &str, path: &str| ask(cluster.http(), "GET", path, key, None).unwrap().0;
    assert_eq!(status(ALPHA_KEY, &evaluation), 404, "it is not released");
    let own = |agent: &str| format!("/v1/agents/{agent}{}", &evaluation["/v1".len()..]);
    assert_eq!(status(OPERATOR_KEY, &format!("{}/recording", own("agt_1"))), 404);
    let answers = json!([{"key": "greeted", "pointCount": 1}, {"key": "tone", "pointCount": 1}]);
    let scored = json!({"author": "sven", "released": true, "assessment": {"answers": answers, "feedback": "marker-feedback 4111111111111111"}});
    cluster.post(&format!("{assignment}:submit"), &scored).unwrap();
    cluster
        .post(
            &format!("{assignment}:coach"),
            &json!({"author": "sven", "comment": "marker-note 4111111111111111"}),
        )
        .unwrap();
    let (_, seen) = ask(cluster.http(), "GET", &evaluation, ALPHA_KEY, None).unwrap();
    assert!(
        seen.to_string().contains("marker-feedback") && !seen.to_string().contains("marker-note"),
        "{seen}"
    );

    let call = cluster.get(&format!("{}/call", own("agt_1"))).unwrap();
    assert_eq!(list(&call, "recordings").len(), 1, "{call}");
    for (agent, part) in [
        ("agt_2", "call"),
        ("agt_2", "recording"),
        ("agt_1", "recording?recording=2"),
        ("agt_1", "transcript"),
    ] {
        assert_eq!(status(OPERATOR_KEY, &format!("{}/{part}", own(agent))), 404, "{agent} {part}");
    }

    // Another company's path, and another agent's, do not lead to it.
    assert_eq!(
        [
            status(BETA_KEY, &path("cmp_beta", "evaluations")),
            status(OPERATOR_KEY, &path("cmp_beta", "assignments"))
        ],
        [404; 2]
    );
    let appeal = json!({"keys": ["tone"], "comment": "marker-appeal 4111111111111111"});
    let of_beta = |rest: &str| format!("/v1/companies/cmp_beta/contacts/{contact_id}/{rest}");
    for (path, body) in [
        (of_beta("assignments"), json!({})),
        (of_beta("calibrations"), json!({"author": "sven"})),
        ("/v1/companies/cmp_beta/forms/frm_voice:score".to_owned(), json!({"formVersion": 1})),
        (format!("/v1/agents/agt_2/evaluations/{evaluation_id}:appeal"), appeal.clone()),
    ] {
        assert_eq!(ask(cluster.http(), "POST", &path, OPERATOR_KEY, Some(&body)).unwrap().0, 404, "{path}");
    }
    cluster.post(&format!("/v1/agents/agt_1/evaluations/{evaluation_id}:appeal"), &appeal).unwrap();
    let terms = cluster.get(&format!("{ALPHA}/terms")).unwrap();
    let judged = |it: &Value| (int(&it["soFar"], "basis_points"), text(it, "verdict").to_owned());
    assert_eq!(
        list(&terms, "terms").iter().map(judged).collect::<Vec<_>>(),
        [(5_000, "missed".to_owned()), (10_000, "kept".to_owned())]
    );
    cluster.stop();

    // A month later, from the logs alone.
    std::fs::remove_dir_all(data.join("quality")).unwrap();
    let (cluster, next_month) = start(&data, -2);
    let comes_to = |bonus: i64, revenue: i64| {
        until("the margin", || {
            let margin = cluster.get(&format!("/v1/margin/cmp_alpha?month={month}"))?;
            hold(
                [int(&margin, "bonus_micros"), int(&margin, "revenue_micros")]
                    == [bonus * 1_000_000, revenue * 1_000_000],
                margin,
            )
        });
    };
    // The score is 30 points below the target, and then 5.
    comes_to(150, 700);
    let decision = json!({"author": "vera", "answers": [{"key": "tone", "pointCount": 2}], "comment": "marker-decision 4111111111111111"});
    cluster.post(&format!("{assignment}:decide"), &decision).unwrap();
    comes_to(225, 950);
    let paid = |month: &str| {
        let answer = cluster.get(&format!("/v1/bonuses?month={month}")).unwrap();
        list(&answer, "bonuses").iter().map(|it| int(&it["amount"], "amount_micros")).sum::<i64>()
    };
    assert_eq!([paid(&month), paid(&next_month)], [150_000_000, 75_000_000]);
    let figures = cluster.get(&format!("{ALPHA}/quality?month={month}")).unwrap();
    assert_eq!(text(&list(&figures, "reasons")[0], "reason"), "Booking/Change");

    let appealable = || cluster.get("/v1/agents/agt_1/quality").unwrap()["appealableMonths"].clone();
    assert_eq!(appealable(), json!([]));

    // A correction and a client's appeal revise the closed month in the same way.
    let post =
        |key: &str, path: String, body: &Value| ask(cluster.http(), "POST", &path, key, Some(body)).unwrap();
    let verdict = |author: &str, revision: u32, key: &str, point_count: u32| {
        json!({
            "author": author, "baseRevision": revision, "answers": [{"key": key, "pointCount": point_count}],
            "comment": "marker-verdict 4111111111111111",
        })
    };
    for (key, expected) in [
        ("tone", (400, "DECIDED_ON_APPEAL")),
        ("greeted", (200, "")),
        ("greeted", (409, "EVALUATION_CHANGED")),
    ] {
        let (status, answer) =
            post(OPERATOR_KEY, format!("{assignment}:correct"), &verdict("sven", 2, key, 0));
        assert_eq!((status, answer["reason"].as_str().unwrap_or_default()), expected, "{answer}");
    }
    comes_to(150, 700);
    assert_eq!(appealable(), json!([month]));
    let points = || {
        let it = &cluster.get(&evaluation).unwrap()["evaluation"];
        ["assessment", "appeal"].map(|part| {
            list(&it[part], "answers").iter().map(|it| int(it, "point_count")).collect::<Vec<_>>()
        })
    };
    assert_eq!(points(), [vec![1, 1], vec![0, 2]], "a decided appeal has the answers that count");
    let appeal = json!({"author": "ines", "keys": ["tone"], "comment": "marker-client 4111111111111111"});
    for (key, company) in [(BETA_KEY, "cmp_alpha"), (BETA_KEY, "cmp_beta"), (OPERATOR_KEY, "cmp_alpha")] {
        assert_eq!(post(key, format!("{}:appeal", path(company, "evaluations")), &appeal).0, 404);
    }
    let seen = post(ALPHA_KEY, format!("{evaluation}:appeal"), &appeal).1.to_string();
    let read =
        ["client", "verdict", "appeal", "decision", "note"].map(|it| seen.contains(&format!("marker-{it}")));
    assert_eq!(read, [true, true, false, false, false], "{seen}");
    assert_eq!(points(), [vec![0, 2], vec![]], "beside an open appeal the assessment has them");
    cluster.post(&format!("{assignment}:decide"), &verdict("olga", 3, "tone", 1)).unwrap();
    comes_to(75, 450);
    assert_eq!([paid(&month), paid(&next_month)], [150_000_000, -75_000_000]);
    cluster.stop();

    std::fs::remove_dir_all(data.join("quality")).unwrap();
    let (cluster, _) = start(&data, -1);
    let replayed = until("the evaluation", || cluster.get(&assignment));
    let previous = list(&replayed["evaluation"], "reviews")
        .iter()
        .map(|it| int(&it["previousScore"], "basis_points"))
        .collect::<Vec<_>>();
    assert_eq!(previous, [5_000, 7_500, 5_000]);
    let person = json!({"address": CALLER});
    let exported = until("the export", || cluster.post(&format!("{ALPHA}/personal-data:export"), &person));
    assert_eq!(exported.to_string().matches("marker-").count(), 7, "{exported}");
    assert_eq!(exported.to_string().matches(" ************1111").count(), 7, "{exported}");
    cluster.post(&format!("{ALPHA}/personal-data:erase"), &person).unwrap();
    let erased = cluster.get(&assignment).unwrap();
    assert!(
        !erased.to_string().contains("marker-")
            && int(&erased["evaluation"]["score"], "basis_points") == 2_500,
        "{erased}"
    );
    until("the erasure of the recording", || {
        let (status, _) =
            ask(cluster.http(), "GET", &format!("{}/recording", own("agt_1")), OPERATOR_KEY, None)?;
        hold(status == 404, status)
    });
    cluster.stop();
    let rows = std::fs::read(data.join("quality/rows-0.v6.redb")).unwrap();
    assert!(!String::from_utf8_lossy(&rows).contains("marker-"));
    verify(&data);
}
