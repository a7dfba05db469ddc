//! A recorded call with an order form: its answers and its transcript, from the call to the erasure.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpStream;
use std::path::Path;
use std::sync::Arc;

use parking_lot::Mutex;
use serde_json::{Value, json};
use tempfile::TempDir;
use trunkline_rig::http::Rest;

use crate::inboxes::provider::Provider;
use crate::rtp::Rtp;
use crate::support::cluster::{Cluster, ask, facts, int, list, text, verify};
use crate::support::operator::{ALPHA_KEY, ALPHA_LONG, Answer, BETA_KEY, DOCUMENT, OPERATOR_KEY, at_work};
use crate::support::{hold, now, until};
use crate::ua::Ua;

pub(super) const TRANSCRIPTIONS: &str = "/v1/audio/transcriptions";
const CALLER: &str = "+4917177700123";
const CARD: &str = "4111 1111 1111 1111";
const MASKED_CARD: &str = "**** **** **** 1111";
const COMPANY: &str = "    name: Alpha GmbH
    speech: { transcribe: true }
    scripts:
      - id: scr_order
        title: Order
        pages:
          - name: seats
            fields: [{ name: seats, kind: integer, required: true, at_most: 9 }]
            branches: [{ field: seats, is: [0], to: end }]
            next: address
          - { name: address, fields: [{ name: city, required: true }, { name: remark }] }
";

/// A speech-to-text server that hears a card number in everything. It answers nothing while `gate` is locked.
pub(super) fn speech_server(gate: Arc<Mutex<()>>) -> Provider {
    Provider::start(move |_, _| {
        let _open = gate.lock();
        (200, json!({"text": format!("Marzipan please, on card {CARD}")}).to_string())
    })
}

/// The status line and the headers of the gateway's answer to a GET.
fn head_of(cluster: &Cluster, path: &str) -> Vec<String> {
    let mut stream = TcpStream::connect(cluster.http()).unwrap();
    let request =
        format!("GET {path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {OPERATOR_KEY}\r\n\r\n");
    stream.write_all(request.as_bytes()).unwrap();
    BufReader::new(stream).lines().map_while(Result::ok).take_while(|it| !it.is_empty()).collect()
}

/// The names of the files below a folder whose name or content has a text.
pub(super) fn files_with(dir: &Path, wanted: &str) -> Vec<String> {
    let paths = std::fs::read_dir(dir).into_iter().flatten().flatten().map(|it| it.path());
    let found = paths.flat_map(|path| {
        let (name, content) = (path.display().to_string(), std::fs::read(&path).unwrap_or_default());
        let has = name.contains(wanted) || String::from_utf8_lossy(&content).contains(wanted);
        files_with(&path, wanted).into_iter().chain(has.then_some(name))
    });
    found.collect()
}

#[test]
fn answers_to_a_script_and_a_masked_transcript_outlast_a_transfer_and_go_with_an_erasure() {
    let (dir, runtime) = (TempDir::new().unwrap(), tokio::runtime::Runtime::new().unwrap());
    let (data, document) = (dir.path().join("data"), dir.path().join("operator.yaml"));
    let speech_url = format!("quality.speech.url={}{TRANSCRIPTIONS}", speech_server(Arc::default()).url);
    let cluster = Cluster::with_operator(&data, &["--set", &speech_url]);
    let changed = std::fs::read_to_string(DOCUMENT).unwrap().replace("    name: Alpha GmbH\n", COMPANY);
    std::fs::write(
        &document,
        changed.replace("name: Alpha, long\n", "name: Alpha, long\n        recording: always\n"),
    )
    .unwrap();
    cluster.apply(&document);
    let comes_to = |agent: &str, activity: &str| {
        until(activity, || cluster.agents().and_then(|it| hold(it[agent] == activity, &it)))
    };

    let _first = at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);
    let (mut caller, mut sound) = (runtime.block_on(Ua::new(cluster.sip())), Rtp::new());
    let (invite, ok) =
        runtime.block_on(caller.call_with(&CALLER[1..], &ALPHA_LONG[1..], "order", sound.sdp()));
    sound.to(&ok);
    let contact = until("the recording", || {
        let all = facts(&cluster.data, "contacts")?;
        let started = all.iter().find(|it| text(it, "name") == "RecordingStarted");
        started.map(|it| text(it, "stream").to_owned()).ok_or_else(|| format!("{all:?}"))
    });
    (0..50).for_each(|_| sound.say(0x20));
    let save = |agent: &str, page: &str, answers: &[(&str, &str)]| {
        let answers: Vec<Value> =
            answers.iter().map(|(field, value)| json!({"field": field, "value": value})).collect();
        let body = json!({"scriptId": "scr_order", "page": page, "answers": answers});
        cluster.post(&format!("/v1/agents/{agent}/contacts/{contact}:saveScriptAnswers"), &body)
    };
    assert_eq!(
        until("the desk", || save("agt_1", "seats", &[("seats", "12")]))["problems"][0]["code"],
        "out_of_range"
    );
    assert_eq!(save("agt_1", "seats", &[("seats", "02")]).unwrap()["saved"]["page"], "address");
    assert!(save("agt_2", "seats", &[("seats", "3")]).unwrap_err().contains("NOT_AT_DESK"));

    let (company, query) = ("/v1/companies/cmp_alpha", json!({"query": "marzipan"}));
    let (call, search) = (format!("{company}/contacts/{contact}"), format!("{company}/transcripts:search"));
    let marked = |state: &str| {
        let head = head_of(&cluster, &format!("{call}/recording"));
        hold(head.contains(&format!("x-trunkline-masking: {state}")), head)
    };
    until("the mark of a recording that goes on", || marked("pending"));
    cluster.post("/v1/agents/agt_1:noteContact", &json!({"note": format!("note {CARD}")})).unwrap();
    let _second = at_work(&cluster, dir.path(), "agt_2", &[Answer::Talk]);
    let transfer = json!({"agentId": "agt_1", "toAgentId": "agt_2", "note": format!("transfer {CARD}")});
    cluster.post(&format!("/v1/contacts/{contact}:transfer"), &transfer).unwrap();
    comes_to("agt_2", "talking");
    cluster.post("/v1/agents/agt_2:saveWrapUpDraft", &json!({"note": CARD})).unwrap();
    assert_eq!(cluster.get("/v1/agents/agt_2/wrapUpDraft").unwrap()["note"], MASKED_CARD);
    let desk = until("the colleague's desk", || cluster.get(&format!("/v1/agents/agt_2/contacts/{contact}")));
    assert_eq!(desk["contact"]["scriptAnswers"][0]["answers"], json!([{"field": "seats", "value": "2"}]));
    runtime.block_on(caller.bye(&invite, &ok));
    comes_to("agt_2", "wrap_up");
    let remark = format!("answer {CARD}");
    let answers = [("seats", "2"), ("city", "Quedlinburg"), ("remark", remark.as_str())];
    let completed = until("the wrap-up", || save("agt_2", "address", &answers));
    assert_eq!(completed["saved"]["completed"], true);
    for agent in ["agt_1", "agt_2"] {
        cluster.post(&format!("/v1/agents/{agent}:signOut"), &json!({})).unwrap();
    }

    let hits = || cluster.post(&search, &query).map(|it| list(&it, "hits").to_vec());
    let found = until("the transcript in the index", || {
        hits()?.into_iter().find(|it| it["recording"] == 1).ok_or_else(String::new)
    });
    assert_eq!(found["lines"][0]["text"], "Marzipan please, on card ****");
    let transcript = format!("{call}/recording/transcript");
    assert!(int(&cluster.get(&transcript).unwrap()["analysis"]["parts"][0], "customer_ms") > 0);
    let rest = Rest::new(&cluster.http().to_string(), OPERATOR_KEY);
    let download = |path: &str| now(async || rest.ask("GET", path, None).await).unwrap();
    let (status, audio) = download(&format!("{call}/recording"));
    assert!(status == 200 && audio.matches(' ').count() < 100, "the caller's code 0x20 is silenced");
    until("the mark of a masked recording", || marked("done"));
    let status = |key, method, path: &str, body| ask(cluster.http(), method, path, key, body).unwrap().0;
    assert_eq!(
        [status(ALPHA_KEY, "GET", &transcript, None), status(BETA_KEY, "GET", &transcript, None)],
        [200, 404]
    );
    assert_eq!(status(BETA_KEY, "GET", &transcript.replace("cmp_alpha", "cmp_beta"), None), 404);
    assert_eq!(status(BETA_KEY, "POST", &search, Some(&query)), 404);
    until("the audit entry", || {
        cluster.get("/v1/audit").and_then(|it| hold(it.to_string().contains("transcript_read"), it))
    });
    assert_eq!([files_with(&data, "Marzipan"), files_with(&data, "Quedlinburg")].concat(), [""; 0]);

    until("the last answer", || {
        cluster.get(&call).and_then(|it| hold(it["contact"]["scriptAnswers"][0]["completed"] == true, it))
    });
    let stored = until("all that was typed", || {
        let stored = cluster
            .post(&format!("{company}/personal-data:export"), &json!({"address": CALLER}))?
            .to_string();
        let all =
            ["note", "transfer", "answer"].iter().all(|it| stored.contains(&format!("{it} {MASKED_CARD}")));
        hold(all, &stored).map(|()| stored)
    });
    assert!(!stored.contains("4111 1111"), "{stored}");
    let order = json!({"what": "answers", "period": format!("{}..{}", day(-1), day(1)), "format": "csv"});
    cluster.post(&format!("{company}/exports"), &order).unwrap();
    until("the export", || {
        hold(!files_with(&data.join("reporting/exports"), ",city,Quedlinburg").is_empty(), ())
    });

    until("the erasure", || {
        cluster.post(&format!("{company}/personal-data:erase"), &json!({"address": CALLER}))
    });
    assert!(cluster.get(&transcript).unwrap_err().contains("404"));
    assert_eq!(
        (hits().unwrap(), &cluster.get(&call).unwrap()["contact"]["scriptAnswers"][0]["answers"]),
        (Vec::new(), &json!([]))
    );
    until("the deletion of files and index entries", || {
        let mut left = ["media/recordings", "quality/transcripts/cmp_alpha"]
            .map(|it| files_with(&data.join(it), &contact))
            .concat();
        left.extend(files_with(&data.join("reporting/exports"), "Quedlinburg"));
        hold(left.is_empty(), left)
    });
    cluster.stop();
    verify(&data);
}

fn day(offset: i64) -> String {
    (jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24 * offset)).to_string()[..10].to_owned()
}
