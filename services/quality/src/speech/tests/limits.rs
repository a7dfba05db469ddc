//! Servers with a rate limit or with fewer formats, and failures between a transcript and its masking.

use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use http::HeaderMap;
use serde_json::json;
use trunkline_https::retry_after;
use trunkline_media_api::v1::RecordingFileKind;
use trunkline_model::samples;
use trunkline_quality_api::v1::{MaskingState, TranscriptState};
use trunkline_runtime_host::cell_host::testing::until;

use super::super::server::{ServerError, SpeechServer};
use super::cell::{World, call};
use super::{SpeechConfig, aurora, says, server, tones};

#[tokio::test(flavor = "multi_thread")]
async fn finished_pieces_of_speech_outlast_a_rate_limit_and_a_failure() {
    let (mut world, call) = (World::new(vec![aurora()]), call(1));
    world.record(&call, &tones(4, &[(0, 1)], &[(2, 3)]), Vec::new(), &call);
    let answers = vec![says("Hello"), (429, "2".to_owned()), (500, String::new()), says("Welcome")];
    let ((config, requests), began) = (server(answers).await, Instant::now());
    let speech = world.start(config).await.speech(&call, TranscriptState::Ready).await;
    assert!(began.elapsed() >= Duration::from_secs(2));
    assert_eq!(speech.masking(), MaskingState::Done);
    let texts: Vec<_> = speech.transcript.unwrap().lines.into_iter().map(|it| it.text).collect();
    assert_eq!(texts, ["Hello", "Welcome"]);
    let requests = requests.lock();
    assert_eq!(requests.iter().map(|it| *it == requests[0]).collect::<Vec<_>>(), [true, false, false, false]);
}

#[tokio::test(flavor = "multi_thread")]
async fn speech_that_waits_for_a_rate_limit_is_marked_as_unmasked() {
    let (mut world, call) = (World::new(vec![aurora()]), call(1));
    world.record(&call, &tones(2, &[(0, 1)], &[]), Vec::new(), &call);
    let (config, requests) = server(vec![(429, "3000".to_owned()), says("Too early")]).await;
    let process = world.start(config).await;
    until(async || requests.lock().first().cloned()).await;
    assert_eq!(process.speech(&call, TranscriptState::Waiting).await.masking(), MaskingState::Pending);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_card_found_in_speech_is_silenced_after_a_restart_without_consent_server_and_media_node() {
    let (mut world, heard, unheard) = (World::new(vec![aurora()]), call(1), call(2));
    let (media, audio) = (world.media.clone(), tones(2, &[(0, 1)], &[]));
    media.refuses_redactions.store(true, Ordering::Release);
    world.record(&heard, &audio, Vec::new(), &heard);
    let (config, _) = server(vec![says("4111 1111 1111 1111"), (500, String::new())]).await;
    let process = world.start(config).await;
    let (contact_id, kind) = (heard.contact_id.to_string(), i32::from(RecordingFileKind::Transcript));
    let stored = ("cmp_aurora".to_owned(), contact_id.clone(), kind);
    until(async || media.files.lock().get(&stored).cloned()).await;
    world.record(&unheard, &audio, Vec::new(), &unheard);
    process.report((2, 0)).await;

    // The node that has the files is away, and another one answers.
    let files = std::mem::take(&mut *media.files.lock());
    world.redefine(samples::company("aurora"));
    let process = world.start(SpeechConfig::default()).await;
    media.asked.lock().clear();
    until(async || (media.asked.lock().iter().filter(|it| **it == contact_id).count() > 1).then_some(()))
        .await;
    *media.files.lock() = files;
    assert_eq!(process.speech(&heard, TranscriptState::Waiting).await.masking(), MaskingState::Pending);
    media.refuses_redactions.store(false, Ordering::Release);
    assert_eq!(process.speech(&heard, TranscriptState::Ready).await.masking(), MaskingState::Done);
    assert_eq!(media.redactions.lock()[0].contact_id, contact_id);
    assert_eq!(process.speech(&unheard, TranscriptState::None).await.masking(), MaskingState::None);
}

#[tokio::test]
async fn a_speech_server_that_refuses_a_format_gets_a_plainer_one() {
    let refusal = (400, String::new());
    let (config, requests) =
        server(vec![refusal.clone(), refusal.clone(), says("a"), says("b"), refusal, says("c")]).await;
    let (server, mut outcomes) =
        (SpeechServer::new(trunkline_https::HttpClient::new().unwrap(), config), Vec::new());
    for index in 0..6 {
        let outcome = match server.transcribe("en", b"RIFF").await {
            Ok(_) => "heard",
            Err(ServerError::Again(_)) => "again",
            Err(ServerError::Failed(_)) => "failed",
        };
        let sent = String::from_utf8_lossy(&requests.lock()[index]).into_owned();
        let format =
            ["word", "verbose_json", "json"].into_iter().find(|it| sent.contains(&format!("\n{it}\r")));
        outcomes.push(format!("{} {outcome}", format.unwrap()));
    }
    assert_eq!(
        outcomes,
        ["word again", "verbose_json again", "json heard", "json heard", "json failed", "word heard"]
    );
}

#[tokio::test]
async fn without_a_language_a_speech_server_is_told_to_detect_it_unless_it_refuses_that() {
    let refusal = (400, String::new());
    for (answers, expected) in [
        (vec![says("a")], ["auto", "auto", "auto"]),
        (vec![refusal.clone(), says("a")], ["auto", "", ""]),
        // It was the format that the server refused.
        (vec![refusal.clone(), refusal, says("a")], ["auto", "", "auto"]),
    ] {
        let (config, requests) = server(answers).await;
        let server = SpeechServer::new(trunkline_https::HttpClient::new().unwrap(), config);
        for _ in expected {
            drop(server.transcribe("", b"RIFF").await);
        }
        let told = |sent: &[u8]| String::from_utf8_lossy(sent).contains("name=\"language\"\r\n\r\nauto\r\n");
        let languages: Vec<_> = requests.lock().iter().map(|it| if told(it) { "auto" } else { "" }).collect();
        assert_eq!(languages, expected);
    }
}

#[tokio::test]
async fn word_times_of_speech_are_read_beside_or_within_segments() {
    let words = json!([{"word": "Hi", "start": 0.25, "end": 0.5}]);
    for (answer, expected) in [
        (json!({"text": "Hi", "words": words}), vec![(250, 500)]),
        (
            json!({"text": "Hi", "segments": [{"text": "Hi", "start": 0, "end": 1, "words": words}]}),
            vec![(250, 500)],
        ),
        (json!({"text": "Hi", "words": [{"word": "Hi"}]}), vec![]),
    ] {
        let (config, _) = server(vec![(200, answer.to_string())]).await;
        let server = SpeechServer::new(trunkline_https::HttpClient::new().unwrap(), config);
        let words = server.transcribe("", b"RIFF").await.unwrap().words;
        assert_eq!(words.iter().map(|it| (it.span.from_ms, it.span.to_ms)).collect::<Vec<_>>(), expected);
    }
}

#[test]
fn retry_after_of_a_speech_server_is_seconds_or_a_date() {
    for (value, seconds) in [
        ("7", Some(7)),
        ("999999", Some(3_600)),
        ("Sun, 06 Nov 1994 08:50:07 GMT", Some(30)),
        ("-1", None),
        ("soon", None),
    ] {
        let mut headers = HeaderMap::new();
        headers.insert("retry-after", value.parse().unwrap());
        headers.insert("date", "Sun, 06 Nov 1994 08:49:37 GMT".parse().unwrap());
        assert_eq!(retry_after(&headers), seconds.map(Duration::from_secs), "{value}");
    }
}
