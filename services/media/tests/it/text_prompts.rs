//! Callers and leads hear texts, from the real espeak-ng and from text-to-speech servers.

use std::process::{Child, Command, Stdio};

use serde_json::json;
use trunkline_media::sip::message::Method;
use trunkline_media::wire::{Codec, wav};
use trunkline_media::{MediaConfig, TtsConfig, TtsEngine};
use trunkline_media_api::v1::prompt_service_client::PromptServiceClient;
use trunkline_media_api::v1::{
    DialLeadRequest, LeadValue, PermitRefusal, PreviewPromptRequest, PreviewPromptResponse, SampleValue,
};
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;
use trunkline_proto::contacts::v1::AttemptMode;

use crate::campaigns::Rig;
use crate::flows::{asking, step, to};
use crate::support::json_server::JsonServer;
use crate::support::rtp::Rtp;
use crate::support::*;

/// The µ-law code of the stand-in's audio.
const SERVER_CODE: u8 = 0x31;

fn text(name: &str, text: &str) -> DirectoryFact {
    DirectoryFact::PromptDefined(Prompt { name: name.to_owned(), text: text.to_owned(), ..Prompt::default() })
}

fn consent() -> DirectoryFact {
    let speech = SpeechSettings { values_synthesized: true, ..SpeechSettings::default() };
    DirectoryFact::CompanyDefined(Company { speech, ..samples::company("acme") })
}

/// A flow that says a prompt and hangs up.
fn says(name: &str, prompt: &str) -> DirectoryFact {
    let end = StepTarget::To(Destination::End { prompt: String::new() });
    let steps = vec![step("say", StepAction::Say { prompt: prompt.to_owned() }, &[], end)];
    DirectoryFact::FlowDefined(Flow { steps, greeting_prompt: String::new(), ..flow(name, "sales") })
}

/// A server with an English voice, for which callers wait longer than any pause of the machine.
fn served_by(engine: TtsEngine, url: String) -> TtsConfig {
    let voices = [("en".to_owned(), "en_US-ljspeech-medium".to_owned())].into();
    TtsConfig { engine, url, voices, fallback_after_ms: 30_000, ..TtsConfig::default() }
}

/// 200 ms of [`SERVER_CODE`].
fn server_audio() -> Vec<u8> {
    wav::file_of(&[Codec::Pcmu.decode(SERVER_CODE); 1_600])
}

async fn start(definitions: Vec<DirectoryFact>, tts: TtsConfig) -> (World, Node) {
    let world = World::new().await;
    world.define([vec![samples::revision(2, 0)], definitions].concat()).await;
    let lookup_networks = vec!["127.0.0.1".to_owned()];
    let node = world.start(MediaConfig { tts, lookup_networks, ..world.config() }).await;
    (world, node)
}

/// Whether the first loud packet is the stand-in's. Otherwise it is real speech.
fn hears_server(line: &Rtp) -> bool {
    let loud = |packet: &Vec<u8>| packet.iter().any(|code| code & 0x7f < 0x50);
    let packet = std::iter::repeat_with(|| line.hear()).take(1_500).find(loud).expect("speech");
    packet.iter().all(|code| *code == SERVER_CODE)
}

fn played_ms(facts: &[Recorded<ContactFact>]) -> Vec<i64> {
    let played = |it: &Recorded<ContactFact>| match it.fact {
        ContactFact::PromptFinished { played_ms, .. } => Some(played_ms.0),
        _ => None,
    };
    facts.iter().filter_map(played).collect()
}

async fn preview(node: &Node, request: PreviewPromptRequest) -> Result<PreviewPromptResponse, tonic::Status> {
    let endpoint = tonic::transport::Endpoint::from_shared(format!("http://{}", node.grpc)).unwrap();
    let mut client = PromptServiceClient::new(endpoint.connect_lazy());
    client.preview_prompt(request).await.map(tonic::Response::into_inner)
}

fn request(text: &str) -> PreviewPromptRequest {
    PreviewPromptRequest { text: text.to_owned(), ..PreviewPromptRequest::default() }
}

async fn notice(tts: TtsConfig, more: Vec<DirectoryFact>) -> (Rig, DialLeadRequest) {
    let definitions = vec![text("due", "{First name}, you owe {sum:EUR}."), says("due", "due")];
    let rig = Rig::with(0, [definitions, more].concat(), tts).await;
    let value = |(column, text): (&str, &str)| LeadValue { column: column.to_owned(), text: text.to_owned() };
    let values = [("first_name", "Lea"), ("Sum", "12,50")].map(value).into();
    let permit =
        DialLeadRequest { flow_id: "flw_due".to_owned(), values, ..rig.permit(1, AttemptMode::Agentless) };
    (rig, permit)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_fixed_text_is_rendered_once_before_its_first_caller() {
    let server = JsonServer::new().await;
    let tts = served_by(TtsEngine::Piper, server.url("/synthesize"));
    // The name also has a file.
    let (world, node) = start(vec![text("hello", "Welcome."), says("sales", "hello")], tts).await;
    let asked = server.next().await;
    assert_eq!(asked.body, json!({"text": "Welcome.", "voice": "en_US-ljspeech-medium"}));
    asked.answer(200, "text/html", &server_audio()).await;
    for count in 1..=2 {
        let (caller, line, ..) = node.caller("4930111111", SALES, &format!("fixed-{count}")).await;
        assert!(hears_server(&line));
        caller.accept(Method::Bye).await;
        assert_eq!(played_ms(&world.ended(count).await), vec![200; count]);
    }
    assert!(!server.has_request());
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_notice_is_rendered_while_the_phone_rings_and_no_fact_has_its_values() {
    let server = JsonServer::new().await;
    let tts = TtsConfig {
        api_key: serde_json::from_value(json!("key")).unwrap(),
        sample_rate_hz: 8_000,
        ..served_by(TtsEngine::OpenAi, server.url("/v1/audio/speech"))
    };
    let (mut rig, permit) = notice(tts, vec![consent()]).await;
    let invite = rig.rings(permit).await;
    rig.carriers[0].respond(&invite, 180, false).await;
    let asked = server.next().await;
    let input = "Lea, you owe twelve euros and fifty cents.";
    assert_eq!(
        asked.body,
        json!({"model": "tts-1", "input": input, "voice": "en_US-ljspeech-medium", "response_format": "pcm"})
    );
    assert!(asked.head.contains("authorization: Bearer key"), "{}", asked.head);
    asked.answer(200, "audio/pcm", &server_audio()[44..]).await;
    let line = rig.carriers[0].pick_up(&invite, Rtp::new()).await;
    assert!(hears_server(&line));
    rig.carriers[0].accept(Method::Bye).await;
    let facts = rig.world.ended(1).await;
    assert!(played_ms(&facts) == [200] && !format!("{facts:?}").contains("twelve") && !server.has_request());
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_the_company_s_consent_values_stay_on_the_node() {
    let server = JsonServer::new().await;
    let (mut rig, permit) = notice(served_by(TtsEngine::Piper, server.url("/synthesize")), Vec::new()).await;
    let invite = rig.rings(permit).await;
    let line = rig.carriers[0].pick_up(&invite, Rtp::new()).await;
    assert!(!hears_server(&line));
    rig.carriers[0].accept(Method::Bye).await;
    assert!(played_ms(&rig.world.ended(1).await)[0] > 2_000 && !server.has_request());
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn espeak_speaks_for_a_server_that_hangs_and_the_request_ends_with_the_call() {
    let server = JsonServer::new().await;
    let tts = TtsConfig { fallback_after_ms: 100, ..served_by(TtsEngine::Piper, server.url("/synthesize")) };
    let (mut rig, permit) = notice(tts, vec![consent()]).await;
    let invite = rig.rings(permit).await;
    rig.carriers[0].respond(&invite, 180, false).await;
    let asked = server.next().await;
    let line = rig.carriers[0].pick_up(&invite, Rtp::new()).await;
    assert!(!hears_server(&line));
    rig.carriers[0].accept(Method::Bye).await;
    asked.abandoned().await;
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_flow_speaks_a_lookup_and_digits_but_no_secret_and_a_key_cuts_a_text_that_is_not_ready() {
    let (server, crm) = (JsonServer::new().await, JsonServer::new().await);
    let queue = || StepTarget::To(Destination::Queue(id("que_sales")));
    let digits = |secret| StepAction::Digits { asking: asking(""), count_min: 2, count_max: 2, secret };
    let steps = vec![
        step("number", digits(false), &[], to("pin")),
        step("pin", digits(true), &[], to("crm")),
        step("crm", StepAction::Lookup { url: crm.url("/"), wait_ms: Millis(30_000) }, &[], to("confirm")),
        step("confirm", StepAction::Menu(asking("order")), &[("1", queue())], queue()),
    ];
    let flow =
        DirectoryFact::FlowDefined(Flow { steps, greeting_prompt: String::new(), ..flow("sales", "sales") });
    let texts = [text("order", "Order"), text("de/order", "{number:spell}{pin} kommt am {order.due}.")];
    let mut tts = served_by(TtsEngine::Piper, server.url("/synthesize"));
    tts.voices = [("de".to_owned(), "de_DE-thorsten-medium".to_owned())].into();
    let (world, node) = start([vec![flow, consent()], texts.into()].concat(), tts).await;
    let (mut caller, mut line, invite, ok) = node.caller("4930111111", SALES, "lookup").await;
    line.hear();
    ["4", "7", "9", "9"].into_iter().for_each(|key| line.press(key.parse().unwrap()));
    crm.next()
        .await
        .answer(200, "application/json", br#"{"language": "de", "order": {"due": "1999-03-01"}}"#)
        .await;
    let asked = server.next().await;
    assert_eq!(asked.body["text"], "vier, sieben kommt am ersten März neunzehnhundertneunundneunzig.");
    line.press("1".parse().unwrap());
    world.queued().await;
    caller.bye(&invite, &ok).await;
    asked.abandoned().await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_text_that_no_engine_speaks_is_skipped_and_named_in_the_health() {
    let tts = TtsConfig { espeak_program: "/nonexistent/espeak-ng".into(), ..TtsConfig::default() };
    let (world, node) = start(vec![text("welcome", "Welcome, {name}."), says("sales", "welcome")], tts).await;
    let (caller, _line, ..) = node.caller("4930111111", SALES, "unspoken").await;
    caller.accept(Method::Bye).await;
    assert_eq!(played_ms(&world.ended(1).await), [0]);
    let named = |(_, remark): &(String, String)| {
        remark.starts_with("espeak-ng fails for the prompt welcome: could not run espeak-ng")
    };
    until("the remark", || node.health.remarks().iter().any(named)).await;
    assert!(node.health.ready());
    assert_eq!(preview(&node, request("Hello")).await.unwrap_err().code(), tonic::Code::FailedPrecondition);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_lead_is_called_for_a_notice_that_no_engine_speaks() {
    let server = JsonServer::new().await;
    let tts = served_by(TtsEngine::Piper, server.url("/synthesize"));
    let (mut rig, permit) =
        notice(TtsConfig { espeak_program: "/nonexistent/espeak-ng".into(), ..tts }, Vec::new()).await;
    until("the remark", || rig.node.health.remarks().iter().any(|(name, _)| name == "media/tts")).await;
    assert_eq!(rig.dial(permit).await, PermitRefusal::Invalid);
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_preview_has_the_words_and_the_samples_and_says_why_the_server_did_not_speak() {
    let server = JsonServer::new().await;
    let (_world, node) =
        start(Vec::new(), served_by(TtsEngine::OpenAi, server.url("/v1/audio/speech"))).await;
    let sample = |placeholder: &str, text: &str| SampleValue {
        placeholder: placeholder.to_owned(),
        text: text.to_owned(),
    };
    // Russian has no voice on the server.
    let russian = PreviewPromptRequest {
        samples: vec![sample("Сумма", "21")],
        ..request("{сумма:RUB} в {when:time}")
    };
    let spoken = preview(&node, russian).await.unwrap();
    assert_eq!(spoken.spoken_text, "двадцать один рубль в четырнадцать ноль пять");
    assert_eq!(spoken.samples, [sample("сумма", "21"), sample("when", "14:05")]);
    assert_eq!([spoken.language, spoken.engine, spoken.fallback_reason], ["ru", "espeak-ng", ""]);
    assert!(spoken.audio.len() > 16_000);
    for (status, content_type, body, reason) in [
        (500, "text/plain", &b"Hello failed"[..], "the server answered 500 Internal Server Error"),
        (200, "audio/mpeg", b"ID3 and noise", "the server's answer is neither a WAV file nor PCM"),
        (200, "audio/pcm", b"", "the audio is empty"),
    ] {
        let answers = async { server.next().await.answer(status, content_type, body).await };
        let spoken = tokio::join!(preview(&node, request("Hello")), answers).0.unwrap();
        assert_eq!([spoken.engine, spoken.fallback_reason], ["espeak-ng", reason]);
    }
    let refused = async |request| preview(&node, request).await.unwrap_err().message().to_owned();
    assert_eq!(refused(request("Hello {name")).await, "the brace at character 7 has no partner");
    let unknown = PreviewPromptRequest { language: "xx".to_owned(), ..request("Hello") };
    assert_eq!(refused(unknown).await, "espeak-ng does not speak `xx`");
    node.stop().await;
}

struct Piper(Child);

impl Drop for Piper {
    fn drop(&mut self) {
        self.0.kill().unwrap();
        self.0.wait().unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs TRUNKLINE_PIPER"]
async fn piper_speaks_a_notice_to_a_lead() {
    let place = std::env::var("TRUNKLINE_PIPER").expect("the folder that tests/peers/ready prints");
    let address = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let mut command = Command::new(format!("{place}/bin/python"));
    command.args("-m piper.http_server -m en_US-ljspeech-medium --host 127.0.0.1 --port".split(' '));
    command.arg(address.port().to_string()).current_dir(&place).stdout(Stdio::null()).stderr(Stdio::null());
    let _piper = Piper(command.spawn().unwrap());
    until("Piper's port", || std::net::TcpStream::connect(address).is_ok()).await;
    let tts = served_by(TtsEngine::Piper, format!("http://{address}/synthesize"));
    // Any speech is Piper's.
    let tts = TtsConfig { espeak_program: "/nonexistent/espeak-ng".into(), ..tts };
    let (mut rig, permit) = notice(tts, vec![consent()]).await;
    let spoken = preview(&rig.node, request("Welcome to Aurora Travel.")).await.unwrap();
    assert!(spoken.engine == "piper" && spoken.audio.len() > 16_000, "{}", spoken.engine);
    let invite = rig.rings(permit).await;
    let line = rig.carriers[0].pick_up(&invite, Rtp::new()).await;
    assert!(!hears_server(&line));
    rig.carriers[0].accept(Method::Bye).await;
    assert!(played_ms(&rig.world.ended(1).await)[0] > 2_000);
    rig.stop().await;
}
