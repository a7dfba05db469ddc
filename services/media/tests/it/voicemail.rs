//! Callers leave a message, over real sockets.

use crate::support;

use sha2::{Digest as _, Sha256};
use support::carrier::{OUTSIDE, define_ways_out};
use support::rtp::Rtp;
use support::ua::Ua;
use support::*;
use tonic::Code;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media::wire::Codec;
use trunkline_media::wire::wav::{ULAW_HEADER_LEN, samples, ulaw_header};
use trunkline_media_api::v1::{GetVoicemailRequest, GetVoicemailResponse};
use trunkline_model::facts::*;
use trunkline_model::samples::revision;
use trunkline_model::vocabulary::*;

/// What the caller says: each code for so many packets of 20 ms.
const SAID: [(u8, usize); 3] = [(0x21, 40), (0x35, 30), (0x90, 20)];

/// A world in which callers press 3 to leave a message.
async fn world() -> World {
    let carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let world = World::new().await;
    let terms = VoicemailTerms { prompt: "hello".to_owned(), length_ms_max: Millis(60_000) };
    define_ways_out(&world, &carrier, vec![("3", Destination::Voicemail(Box::new(terms)))]).await;
    world
}

/// A caller has heard the tone and said everything.
async fn speaks(world: &World, node: &Node, call_id: &str) -> (Ua, Rtp, Message, Message) {
    let (caller, mut sound, invite, ok) = node.caller("4930111111", OUTSIDE, call_id).await;
    world.fact("ContactQueueRequested").await;
    sound.press("3".parse().unwrap());
    world.fact("PromptFinished").await;
    speaks_behind_the_tone(&mut sound);
    (caller, sound, invite, ok)
}

/// Says everything, a little after the tone. The tone lasts half a second and is louder than anything else here.
fn speaks_behind_the_tone(sound: &mut Rtp) {
    let loud = |code: &u8| Codec::Pcmu.decode(*code).unsigned_abs() > 5_000;
    let mut heard = 0;
    while heard < 25 {
        sound.say(0xff);
        heard += usize::from(sound.hear().iter().any(loud));
    }
    for (code, count) in [(0xff, 10)].into_iter().chain(SAID).chain([(0xff, 10)]) {
        (0..count).for_each(|_| sound.say(code));
    }
    let silence = |_| sound.hear().iter().all(|code| *code == 0xff);
    assert!((0..200).any(silence), "the line is not dead while somebody speaks");
}

/// The codes of a message without silence, and for how many packets each lasted.
fn runs(audio: &[u8]) -> Vec<(u8, usize)> {
    let mut runs: Vec<(u8, usize)> = Vec::new();
    for code in audio[ULAW_HEADER_LEN..].iter().filter(|code| **code != 0xff) {
        match runs.last_mut() {
            Some((last, count)) if last == code => *count += 1,
            _ => runs.push((*code, 1)),
        }
    }
    runs.into_iter().map(|(code, count)| (code, count / 160)).collect()
}

async fn ask(
    node: &mut Node,
    company_id: &str,
    contact_id: &ContactId,
) -> Result<GetVoicemailResponse, Code> {
    let request =
        GetVoicemailRequest { company_id: company_id.to_owned(), contact_id: contact_id.to_string() };
    node.voicemail.get_voicemail(request).await.map(tonic::Response::into_inner).map_err(|it| it.code())
}

/// The fact and the answer to a request both have what the caller said.
async fn check_left(world: &World, node: &mut Node) {
    let left = world.fact("VoicemailLeft").await;
    let ContactFact::VoicemailLeft {
        contact_id,
        queue_id,
        visit,
        node_id,
        recorded_ms,
        byte_count,
        sha256,
        ..
    } = left.fact
    else {
        panic!("{left:?}")
    };
    assert_eq!((queue_id, visit, &node_id), (Some(id("que_outside")), 1, &world.node_id));
    let answer = ask(node, "cmp_acme", &contact_id).await.unwrap();
    let audio = answer.audio.to_vec();
    assert_eq!((audio.len() as u64, hex::encode(Sha256::digest(&audio))), (byte_count, sha256.clone()));
    assert_eq!(runs(&audio), SAID);
    assert_eq!(samples(&audio).unwrap().len() as i64 / 8, recorded_ms.0);
    assert_eq!((answer.sha256, answer.recorded_ms), (sha256, recorded_ms.0));
    assert_eq!((answer.content_type.as_str(), answer.byte_count), ("audio/wav", byte_count));
    assert_eq!(ask(node, "cmp_other", &contact_id).await.unwrap_err(), Code::NotFound);
    assert_eq!(ask(node, "cmp_acme", &id("ctc_nobody")).await.unwrap_err(), Code::NotFound);
    assert_eq!(ask(node, "cmp_acme/..", &contact_id).await.unwrap_err(), Code::InvalidArgument);
}

const TOLD: [&str; 7] = [
    "KeyPressed",
    "ContactFlowedOut",
    "PromptStarted",
    "PromptFinished",
    "VoicemailBegun",
    "VoicemailLeft",
    "ContactEnded",
];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_hangs_up_has_left_what_it_said() {
    let world = world().await;
    let mut node = world.start(world.config()).await;
    let (mut caller, _sound, invite, ok) = speaks(&world, &node, "hangs-up").await;
    caller.bye(&invite, &ok).await;
    // The BYE is answered after the facts.
    check_left(&world, &mut node).await;
    let facts = world.ended(1).await;
    assert!(names(&facts).ends_with(&TOLD), "{:?}", names(&facts));
    assert_eq!(causes(&facts), [ContactEndCause::FlowedOut]);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_presses_hash_has_left_what_it_said_and_is_hung_up_on() {
    let world = world().await;
    let mut node = world.start(world.config()).await;
    let (caller, mut sound, ..) = speaks(&world, &node, "presses-hash").await;
    sound.press("#".parse().unwrap());
    caller.accept(Method::Bye).await;
    check_left(&world, &mut node).await;
    assert!(names(&world.ended(1).await).ends_with(&TOLD));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_a_lost_node_had_heard_is_a_message_of_its_next_life() {
    let world = world().await;
    let node = world.start(world.config()).await;
    let _caller = speaks(&world, &node, "lost").await;
    // As when the process is killed: the node sends and writes nothing more.
    node.served.abort();
    let _ = node.served.await;
    let mut again = world.start(world.config()).await;
    check_left(&world, &mut again).await;
    let facts = world.ended(1).await;
    assert!(names(&facts).ends_with(&["PromptFinished", "VoicemailBegun", "VoicemailLeft", "ContactEnded"]));
    assert_eq!(causes(&facts), [ContactEndCause::MediaLost]);
    again.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_says_nothing_is_hung_up_on_and_leaves_no_message() {
    let world = world().await;
    let node = world.start(world.config()).await;
    let (caller, mut sound, ..) = node.caller("4930111111", OUTSIDE, "silent").await;
    world.fact("ContactQueueRequested").await;
    sound.press("3".parse().unwrap());
    caller.accept(Method::Bye).await;
    let facts = world.ended(1).await;
    assert!(
        names(&facts).ends_with(&["PromptFinished", "VoicemailBegun", "ContactEnded"]),
        "{:?}",
        names(&facts)
    );
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_calls_when_it_is_closed_leaves_a_message_of_no_queue() {
    let world = World::new().await;
    let terms = VoicemailTerms { prompt: String::new(), length_ms_max: Millis(60_000) };
    let flow = Flow {
        calendar_id: Some(id("cal_never")),
        closed_to: Some(Destination::Voicemail(Box::new(terms))),
        ..flow("closed", "sales")
    };
    world.define(vec![revision(2, 0), DirectoryFact::FlowDefined(flow)]).await;
    let node = world.start(world.config()).await;
    let (mut caller, mut sound, invite, ok) = node.caller("4930111111", CLOSED, "closed").await;
    speaks_behind_the_tone(&mut sound);
    caller.bye(&invite, &ok).await;
    let facts = world.ended(1).await;
    let told = ["PromptStarted", "PromptFinished", "VoicemailBegun", "VoicemailLeft", "ContactEnded"];
    assert!(names(&facts).ends_with(&told), "{:?}", names(&facts));
    let left = world.fact("VoicemailLeft").await.fact;
    assert!(matches!(left, ContactFact::VoicemailLeft { queue_id: None, visit: 0, .. }), "{left:?}");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_plain_file_of_an_earlier_release_is_moved_at_the_start_and_still_served() {
    let world = World::new().await;
    let (dir, contact_id) = (world.dir.path().join("media/voicemail"), id::<ContactId>("ctc_earlier"));
    let file = [&ulaw_header("cmp_acme", 8_000)[..], &[0x21; 8_000]].concat();
    std::fs::create_dir_all(&dir).unwrap();
    std::fs::write(dir.join("ctc_earlier.wav"), &file).unwrap();
    let mut node = world.start(world.config()).await;
    assert_eq!(ask(&mut node, "cmp_acme", &contact_id).await.unwrap().audio, file);
    assert!(!dir.exists());
    node.stop().await;
}
