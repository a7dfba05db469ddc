//! Recordings go through the workers of a cell, to a mock of a speech-to-text server and to a real one.

mod cell;
mod limits;
mod whisper;

use std::collections::VecDeque;
use std::sync::Arc;

use axum::http::StatusCode;
use axum::response::AppendHeaders;
use bytes::Bytes;
use parking_lot::Mutex;
use serde_json::json;
use tonic::Request;
use trunkline_model::facts::quality::EvaluationForm;
use trunkline_model::facts::{Company, ContactFact, Interpreter, PhraseRule, SpeechSettings};
use trunkline_model::samples::{self, Call, id};
use trunkline_model::vocabulary::{Cell, Party, PhoneNumber};
use trunkline_quality_api::v1::speech_service_server::SpeechService as _;
use trunkline_quality_api::v1::{SearchTranscriptsRequest, TranscriptState};
use trunkline_quality_rules::evaluations::is_evaluated;
use trunkline_runtime_host::cell_host::testing::{NOW, until};

use self::cell::{World, call};
use super::SpeechConfig;
use super::server::{ServerError, SpeechServer};

/// Aurora, which consents and has a required and a forbidden phrase.
fn aurora() -> Company {
    let phrase = |name: &str, forbidden, text: &str| PhraseRule {
        name: name.to_owned(),
        forbidden,
        texts: vec![text.to_owned()],
        queues: Vec::new(),
    };
    let phrases =
        vec![phrase("Thanks", false, "thank you for your patience"), phrase("Promise", true, "I guarantee")];
    let speech = SpeechSettings {
        transcribed: true,
        language: "en".to_owned(),
        phrases,
        values_synthesized: false,
        bots_allowed: false,
    };
    Company { speech, ..samples::company("aurora") }
}

/// Both channels, with a tone in each party's seconds.
fn tones(length: usize, customer: &[(usize, usize)], agent: &[(usize, usize)]) -> Vec<u8> {
    let code = |spans: &[(usize, usize)], second| {
        if spans.iter().any(|(from, to)| (*from..*to).contains(&second)) { 0x20 } else { 0xff }
    };
    (0..length)
        .map(|it| [code(customer, it), code(agent, it)].repeat(8_000))
        .collect::<Vec<Vec<u8>>>()
        .concat()
}

/// A server that gives these answers in turn, and the last one from then on. Status 0 is no answer, and the text
/// of a 429 is its `Retry-After`. It keeps each request.
async fn server(answers: Vec<(u16, String)>) -> (SpeechConfig, Arc<Mutex<Vec<Bytes>>>) {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}/v1/audio/transcriptions", listener.local_addr().unwrap());
    let (answers, requests) =
        (Arc::new(Mutex::new(VecDeque::from(answers))), Arc::new(Mutex::new(Vec::new())));
    let received = Arc::clone(&requests);
    let answer = move |body: Bytes| {
        received.lock().push(body);
        let mut answers = answers.lock();
        let (status, text) =
            if answers.len() > 1 { answers.pop_front().unwrap() } else { answers[0].clone() };
        async move {
            match StatusCode::from_u16(status) {
                Ok(status) => {
                    (status, AppendHeaders((status == 429).then(|| ("retry-after", text.clone()))), text)
                }
                Err(_) => std::future::pending().await,
            }
        }
    };
    let app: axum::Router =
        axum::Router::new().route("/v1/audio/transcriptions", axum::routing::post(answer));
    tokio::spawn(async move { axum::serve(listener, app).await });
    (SpeechConfig { url, ..SpeechConfig::default() }, requests)
}

fn says(text: &str) -> (u16, String) {
    (200, json!({ "text": text }).to_string())
}

#[tokio::test(flavor = "multi_thread")]
async fn speech_is_measured_without_consent_and_no_audio_leaves() {
    let (mut world, call) = (World::new(vec![samples::company("aurora")]), call(1));
    let (contact_id, leg_id) = (call.contact_id.clone(), id::<trunkline_model::vocabulary::LegId>("leg_a"));
    let during = vec![
        (
            41_000,
            ContactFact::LegHeld { contact_id: contact_id.clone(), leg_id: leg_id.clone(), by: Party::Agent },
        ),
        (49_000, ContactFact::LegRetrieved { contact_id, leg_id, by: Party::Agent }),
    ];
    // The third tone on the agents' channel is the music of the hold.
    world.record(&call, &tones(60, &[(8, 18), (50, 58)], &[(0, 10), (24, 40), (41, 49)]), during, &call);
    let (config, requests) = server(vec![says("never asked")]).await;
    let process = world.start(config).await;
    let report = process.report((1, 0)).await;
    let [it] = &report.agents[..] else { panic!("{report:?}") };
    assert_eq!(
        [it.measured_ms, it.agent_ms, it.customer_ms, it.overtalk_ms, it.silence_ms],
        [52_000, 26_000, 18_000, 2_000, 6_000]
    );
    assert_eq!(process.speech(&call, TranscriptState::None).await.analysis.unwrap().parts, report.agents);
    assert_eq!((report.transcribing, report.waiting_count, requests.lock().len()), (false, 0, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn speech_after_a_transfer_is_masked_and_checked_for_each_agent_and_selects_a_call() {
    let form = EvaluationForm {
        form_id: id("frm_voice"),
        company_id: id("cmp_aurora"),
        title: "Voice".to_owned(),
        queues: Vec::new(),
        shares: false,
        pass_basis_points: 0,
        sample_count: 0,
        groups: Vec::new(),
    };
    let company = Company { evaluation_forms: vec![form], recordings_held: true, ..aurora() };
    let (mut world, anna) = (World::new(vec![company, samples::company("borealis")]), call(1));
    let ben = Call { agent_id: id("agt_ben"), offer_id: id("ofr_ben"), ..anna.clone() };
    let during = [
        anna.consults(&ben, false),
        ben.consultation_began(),
        ben.joined(),
        anna.transferred(Some(&ben)),
        anna.disconnected(),
    ];
    world.record(
        &anna,
        &tones(20, &[(4, 8)], &[(1, 3), (12, 14)]),
        during.map(|it| (10_000, it)).to_vec(),
        &ben,
    );
    let answers = ["My card is 461-318-6091390.", "Thank you for the patience.", "I guarantee a refund."];
    let (config, requests) = server(answers.map(says).to_vec()).await;
    let process = world.start(config).await;

    let report = process.report((1, 1)).await;
    let counts: Vec<_> = report
        .phrases
        .iter()
        .map(|it| (it.phrase.as_str(), it.checked_count, it.found_count, it.review_contact_ids.len()))
        .collect();
    assert_eq!(counts, [("Promise", 2, 1, 1), ("Thanks", 2, 1, 1)]);
    let transcript = process.speech(&anna, TranscriptState::Ready).await.transcript.unwrap();
    let lines: Vec<_> = transcript
        .lines
        .iter()
        .map(|it| format!("{} {} {} {:?}", it.from_ms, it.agent_id, it.text, it.phrases))
        .collect();
    let expected = [
        r#"800 agt_anna Thank you for the patience. ["Thanks"]"#,
        "3800  My card is **** []",
        r#"11800 agt_ben I guarantee a refund. ["Promise"]"#,
    ];
    assert_eq!(lines, expected);
    let redaction = world.media.redactions.lock()[0].clone();
    let spans: Vec<_> = redaction.spans.iter().map(|it| (it.from_ms, it.to_ms)).collect();
    assert_eq!((spans, redaction.original_kept), (vec![(3_800, 8_200)], true));
    assert!(String::from_utf8_lossy(&requests.lock()[0]).contains("name=\"language\"\r\n\r\nen\r\n"));
    let contact_id = anna.contact_id.clone();
    assert!(
        process.0.port(Cell(0)).unwrap().read(move |rows| is_evaluated(rows, &contact_id)).await.unwrap()
    );

    for (company, query, count) in
        [("cmp_aurora", "refund card", 1), ("cmp_aurora", "6091390", 0), ("cmp_borealis", "refund", 0)]
    {
        assert_eq!(process.search(company, query, "").await.hits.len(), count, "{company} {query}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recording_with_an_interpreter_has_no_transcript_and_no_talk_figures() {
    let (mut world, joined, unanswered) = (World::new(vec![aurora()]), call(1), call(2));
    for (call, joins) in [(&joined, true), (&unanswered, false)] {
        let (contact_id, company_id) = (call.contact_id.clone(), call.company_id.clone());
        let interpreter =
            Interpreter { line_id: id("itp_lingua"), language: "es".to_owned(), passed_on: false };
        let called = ContactFact::OutsideCalled {
            contact_id: contact_id.clone(),
            company_id: company_id.clone(),
            leg_id: id("leg_lingua"),
            number: PhoneNumber::parse("+4930555900").unwrap(),
            interpreter: Some(Box::new(interpreter)),
        };
        let (queue_id, leg_id) = (call.queue_id.clone(), id("leg_lingua"));
        let join = ContactFact::ContactJoined {
            contact_id,
            company_id,
            queue_id,
            leg_id,
            offer_id: None,
            agent_id: None,
        };
        let during = [Some(called), joins.then_some(join)].into_iter().flatten().map(|it| (1_000, it));
        world.record(call, &tones(4, &[], &[(2, 3)]), during.collect(), call);
    }
    let (config, requests) = server(vec![says("Hello")]).await;
    let process = world.start(config).await;
    process.speech(&unanswered, TranscriptState::Ready).await;
    let analysis = process.speech(&joined, TranscriptState::None).await.analysis.unwrap();
    assert_eq!((analysis.parts.len(), analysis.agent_speech.len(), requests.lock().len()), (0, 1, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_speech_server_that_hangs_fails_or_answers_nonsense_delays_only_transcripts() {
    let (mut world, first, second) = (World::new(vec![aurora()]), call(1), call(2));
    let audio = tones(2, &[(0, 1)], &[]);
    world.record(&first, &audio, Vec::new(), &first);
    let (config, requests) = server(vec![(0, String::new())]).await;
    let process = world.start(config).await;
    until(async || requests.lock().first().cloned()).await;
    world.record(&second, &audio, Vec::new(), &second);
    assert_eq!(
        process.report((2, 0)).await.waiting_count,
        2,
        "the next call is measured while the server hangs"
    );
    process.speech(&first, TranscriptState::Waiting).await;

    let answers = vec![(503, String::new()), (200, r#"{"error": "unreadable"}"#.to_owned()), says("Hello")];
    let (config, requests) = server(answers).await;
    let process = world.start(config).await;
    assert_eq!((process.report((2, 2)).await.waiting_count, requests.lock().len()), (0, 4));
}

#[tokio::test]
async fn no_answer_of_a_speech_server_but_a_transcript_is_taken_for_one() {
    let client = trunkline_https::HttpClient::new().unwrap();
    for (status, body, reason) in [
        (0, String::new(), "no answer in time"),
        (401, says("Hello").1, "it answered 401 Unauthorized"),
        (200, "<html>".to_owned(), "its answer is no transcript"),
        (
            200,
            r#"{"text": "a", "segments": [{"text": "a", "start": "soon"}]}"#.to_owned(),
            "its answer is no transcript",
        ),
        (200, says(&"la ".repeat(2_000)).1, "its answer is no transcript"),
        (200, " ".repeat(2 << 20), "the answer broke off or is too large"),
    ] {
        let (mut config, _) = server(vec![(status, body)]).await;
        config.timeout_ms = if status == 0 { 100 } else { config.timeout_ms };
        let refused = SpeechServer::new(client.clone(), config).transcribe("", b"RIFF").await.unwrap_err();
        assert!(matches!(&refused, ServerError::Failed(it) if it.starts_with(reason)), "{refused:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_owner_rebuilds_the_index_of_speech_and_pages_through_it() {
    let mut world = World::new(vec![aurora()]);
    for call in (0..22).map(call) {
        world.record(&call, &tones(1, &[(0, 1)], &[]), Vec::new(), &call);
    }
    let (config, requests) = server(vec![says("A refund, please.")]).await;
    world.start(SpeechConfig { request_count_max: 4, ..config.clone() }).await.report((22, 22)).await;
    let process = world.start(config).await;
    let first = process.search("cmp_aurora", "\"a refund\"", "").await;
    let second = process.search("cmp_aurora", "\"a refund\"", &first.next_page_token).await;
    let found: Vec<_> = first.hits.iter().chain(&second.hits).map(|it| it.contact_id.clone()).collect();
    assert_eq!(found, (0..22).rev().map(|it| call(it).contact_id.to_string()).collect::<Vec<_>>());
    assert_eq!((first.hits.len(), second.next_page_token.as_str(), requests.lock().len()), (20, "", 22));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_empty_disk_fetches_only_the_days_that_are_searched_and_a_search_says_what_it_lacks() {
    let of_campaign = samples::call(&format!("att-{:011x}-0-1-1", NOW.0 - 3 * 86_400_000));
    let calls = [call(1), call(-86_400), of_campaign];
    let mut world = World::new(vec![aurora()]);
    calls.iter().for_each(|call| world.record(call, &tones(1, &[(0, 1)], &[]), Vec::new(), call));
    let (config, _) = server(vec![says("A refund, please.")]).await;
    let process = world.start(config.clone()).await;
    until(async || (process.search("cmp_aurora", "refund", "").await.hits.len() == 3).then_some(())).await;
    let process = world.start(config).await;
    world.media.asked.lock().clear();
    let search = async |query: &str, from_ms| {
        let (company_id, query) = ("cmp_aurora".to_owned(), query.to_owned());
        let request = SearchTranscriptsRequest { company_id, query, from_ms, ..Default::default() };
        let answer = process.search_transcripts(Request::new(request)).await.unwrap().into_inner();
        (!answer.incomplete).then_some(answer.hits.len())
    };
    let today_ms = NOW.0 - 3_600_000;
    assert_eq!(until(async || search("refund", today_ms).await).await, 1);
    assert!(world.media.asked.lock().iter().all(|it| it == calls[0].contact_id.as_str()));

    // The node that has the transcripts is away: for a hit, and for the days that are not indexed yet.
    let files = std::mem::take(&mut *world.media.files.lock());
    assert_eq!([search("refund", today_ms).await, search("invoice", 0).await], [None, None]);
    *world.media.files.lock() = files;
    assert_eq!(until(async || search("refund", 0).await).await, 3);
    assert_eq!(until(async || search("refund", NOW.0 - 3 * 86_400_000).await).await, 3);
    std::fs::remove_dir_all(process.0.context().platform.data_dir.join("quality/transcripts")).unwrap();
    assert_eq!(until(async || search("refund", 0).await).await, 3);
}
