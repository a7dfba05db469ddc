//! Callers talk to a voice bot over real sockets.

use serde_json::json;
use tokio_tungstenite::tungstenite::Message as Frame;
use tokio_tungstenite::tungstenite::protocol::CloseFrame;
use trunkline_media::MediaConfig;
use trunkline_media::sip::message::Method;
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;

use crate::failover::{go_along, next_node};
use crate::flows::{asking, step, to};
use crate::recordings::{heard, lasts};
use crate::support::bot::{Bot, BotServer};
use crate::support::json_server::JsonServer;
use crate::support::rtp::Rtp;
use crate::support::*;

/// What each side says, in µ-law.
const CALLER: u8 = 0x21;
const BOT: u8 = 0x35;
const GOODBYE: u8 = 0x47;

/// A step that hangs up whatever the bot answers. No pause of the machine reaches its limits.
fn bot_step(url: &str) -> FlowStep {
    let parameters = vec![BotParameter { name: "persona".to_owned(), value: "aurora".to_owned() }];
    let bot = VoiceBot {
        parameters,
        silence_ms: Millis(60_000),
        close_answer: "resolved".to_owned(),
        ..VoiceBot::at(url)
    };
    step("bot", StepAction::Bot(bot), &[], StepTarget::To(Destination::end()))
}

async fn world_with(steps: Vec<FlowStep>, bots_allowed: bool) -> (World, MediaConfig) {
    let world = World::new().await;
    let speech = SpeechSettings { bots_allowed, ..SpeechSettings::default() };
    let changes = vec![
        samples::revision(2, 0),
        DirectoryFact::CompanyDefined(Company { speech, ..samples::company("acme") }),
        DirectoryFact::QueueDefined(Queue { recording: RecordingRule::Always, ..sales() }),
        DirectoryFact::FlowDefined(Flow { steps, greeting_prompt: String::new(), ..flow("sales", "sales") }),
    ];
    world.define(changes).await;
    let config = MediaConfig { lookup_networks: vec!["127.0.0.1".to_owned()], ..world.config() };
    (world, config)
}

/// How many frames of a code the caller hears, from the first one until one of another sound.
fn frame_count(sound: &Rtp, code: u8, next: u8) -> usize {
    let frames = std::iter::repeat_with(|| sound.hear()[0]).take(2_000);
    frames.skip_while(|it| *it != code).take_while(|it| *it != next).filter(|it| *it == code).count()
}

/// Waits until `count` callers have reached the queue. Returns the last bot's outcome and failure, and the last note for agents.
async fn queued(world: &World, count: usize) -> (BotOutcome, String, String) {
    let visit_count = |facts: &[_]| names(facts).iter().filter(|it| **it == "ContactQueueRequested").count();
    let facts = world.facts_until("the queue", |facts| visit_count(facts) >= count).await;
    let mut found = (BotOutcome::Resolved, String::new(), String::new());
    for recorded in facts {
        match recorded.fact {
            ContactFact::BotEnded { outcome, failure, .. } => found = (outcome, failure, String::new()),
            ContactFact::ContactDescribed { about, .. } => found.2 = about.subject,
            _ => {}
        }
    }
    found
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn caller_and_bot_hear_each_other_and_the_goodbye_is_played_before_the_call_ends() {
    let (mut server, tokens) = (BotServer::new().await, tempfile::tempdir().unwrap());
    std::fs::write(tokens.path().join("127.0.0.1"), "token\n").unwrap();
    let digits = |secret| StepAction::Digits { asking: asking(""), count_min: 1, count_max: 1, secret };
    let steps = vec![
        step("order", digits(false), &[], to("pin")),
        step("pin", digits(true), &[], to("bot")),
        bot_step(&server.url),
    ];
    let (world, config) = world_with(steps, true).await;
    let mut node = world.start(MediaConfig { lookup_token_dir: tokens.path().to_owned(), ..config }).await;
    let (caller, mut sound, ..) = node.caller("4930111111", SALES, "resolved").await;
    sound.hear();
    ["4", "7"].into_iter().for_each(|key| sound.press(key.parse().unwrap()));

    let mut bot = server.accept().await;
    assert_eq!(bot.headers["authorization"], "Bearer token");
    assert!(bot.headers.contains_key("x-twilio-signature"));
    let contact_id = world.fact("BotStarted").await.fact.contact_id().clone();
    assert_eq!(
        bot.next("connected").await,
        json!({"event": "connected", "protocol": "Call", "version": "1.0.0"})
    );
    let stream_id = format!("{contact_id}-3");
    let parameters = json!({
        "contact_id": contact_id.as_str(), "company_id": "cmp_acme", "caller": "+4930111111", "dialled": "+4930222222",
        "persona": "aurora", "order": "4",
    });
    let start = json!({
        "streamSid": stream_id, "accountSid": "cmp_acme", "callSid": contact_id.as_str(), "tracks": ["inbound"],
        "mediaFormat": {"encoding": "audio/x-mulaw", "sampleRate": 8_000, "channels": 1}, "customParameters": parameters,
    });
    assert_eq!(
        bot.next("start").await,
        json!({"event": "start", "sequenceNumber": "1", "streamSid": stream_id, "start": start})
    );
    let first = bot.next("media").await;
    assert_eq!(
        [&first["sequenceNumber"], &first["media"]["chunk"], &first["media"]["timestamp"]],
        ["2", "1", "0"]
    );

    bot.say(BOT, 400);
    bot.played().await;
    (0..10).for_each(|_| sound.say(CALLER));
    bot.hears(CALLER).await;
    sound.press("5".parse().unwrap());
    assert_eq!(bot.next("dtmf").await["dtmf"], json!({"track": "inbound_track", "digit": "5"}));
    // The mark comes back although a minute of audio stood before it.
    bot.say(0xff, 59_000);
    bot.send("mark", json!({"name": "cleared"}));
    bot.send("clear", json!({}));
    assert_eq!(bot.next("mark").await["mark"]["name"], "cleared");

    sound.come().for_each(drop);
    bot.say(GOODBYE, 500);
    bot.say(CALLER, 20);
    bot.send("result", json!({"answer": "resolved"}));
    assert_eq!(frame_count(&sound, GOODBYE, CALLER), 25);
    assert_eq!(bot.next("stop").await["stop"]["callSid"], contact_id.as_str());
    caller.accept(Method::Bye).await;
    let facts = world.ended(1).await;
    let last = [
        "BotStarted",
        "RecordingStarted",
        "RecordingEnded",
        "BotEnded",
        "FlowStepTaken",
        "ContactDescribed",
        "ContactEnded",
    ];
    assert!(names(&facts).ends_with(&last), "{:?}", names(&facts));
    assert!(matches!(
        world.fact("BotEnded").await.fact,
        ContactFact::BotEnded { outcome: BotOutcome::Resolved, .. }
    ));
    let file = heard(&mut node, "cmp_acme", &contact_id).await.unwrap();
    assert!(lasts(&file, 0, CALLER) > 0 && lasts(&file, 1, GOODBYE) > 0 && lasts(&file, 0, GOODBYE) == 0);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bot_that_only_knows_twilio_s_events_ends_by_closing() {
    let mut server = BotServer::new().await;
    let (world, config) = world_with(vec![bot_step(&server.url)], true).await;
    let node = world.start(config).await;
    let (caller, sound, ..) = node.caller("4930111111", SALES, "closed").await;
    let bot = server.accept().await;
    bot.say(GOODBYE, 500);
    bot.say(BOT, 20);
    bot.send_frame(Frame::Close(None));
    assert_eq!(frame_count(&sound, GOODBYE, BOT), 25);
    caller.accept(Method::Bye).await;
    assert!(matches!(
        world.fact("BotEnded").await.fact,
        ContactFact::BotEnded { outcome: BotOutcome::Resolved, .. }
    ));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bot_that_dies_hangs_or_floods_loses_no_caller_and_the_agent_has_its_note() {
    type Fault = fn(Bot) -> Option<Bot>;
    fn kept(bot: Bot, fault: impl Fn(&Bot)) -> Option<Bot> {
        fault(&bot);
        Some(bot)
    }
    let faults: [(&str, Fault); 9] = [
        ("the connection to the bot broke", |_| None),
        ("the bot answers no ping", |bot| kept(bot, Bot::hang)),
        ("the bot queued more than 60 s of audio", |bot| {
            kept(bot, |it| (0..4).for_each(|_| it.say(BOT, 45_000)))
        }),
        ("the bot sent a message of more than 1024 KiB", |bot| kept(bot, |it| it.say(BOT, 100_000))),
        ("the bot sends too many messages", |bot| {
            kept(bot, |it| (0..60).for_each(|_| it.send("log", json!("x".repeat(1_000_000)))))
        }),
        ("the bot queued more than 5000 marks", |bot| {
            bot.say(BOT, 59_000);
            kept(bot, |it| (0..5_001).for_each(|_| it.send("mark", json!({"name": "next"}))))
        }),
        ("the bot's `media.payload` is not base64", |bot| {
            kept(bot, |it| it.send("media", json!({"payload": "?"})))
        }),
        ("the bot sent a binary frame: expected JSON as text", |bot| {
            kept(bot, |it| it.send_frame(Frame::binary(vec![0; 160])))
        }),
        ("the bot closed the stream with code 1011", |bot| {
            kept(bot, |it| {
                it.send_frame(Frame::Close(Some(CloseFrame { code: 1_011.into(), reason: "Anna".into() })))
            })
        }),
    ];
    let mut server = BotServer::new().await;
    let (world, config) = world_with(vec![bot_step(&server.url)], true).await;
    let node = world.start(config).await;
    for (count, (reason, fault)) in (1..).zip(faults) {
        let (mut caller, _sound, invite, ok) =
            node.caller("4930111111", SALES, &format!("fault-{count}")).await;
        let mut bot = server.accept().await;
        bot.send("note", json!({"text": "asks for order 4711"}));
        bot.say(BOT, 100);
        bot.played().await;
        let _bot = fault(bot);
        assert_eq!(
            queued(&world, count).await,
            (BotOutcome::Failed, reason.to_owned(), "asks for order 4711".to_owned())
        );
        caller.bye(&invite, &ok).await;
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_that_presses_0_leaves_a_bot_that_goes_on_talking() {
    let mut server = BotServer::new().await;
    let (world, config) = world_with(vec![bot_step(&server.url)], true).await;
    let node = world.start(config).await;
    let (mut caller, mut sound, invite, ok) = node.caller("4930111111", SALES, "zero").await;
    let mut bot = server.accept().await;
    bot.say(BOT, 59_000);
    while sound.hear()[0] != BOT {}
    sound.press("0".parse().unwrap());
    assert_eq!(queued(&world, 1).await.0, BotOutcome::ZeroOut);
    bot.next("stop").await;
    caller.bye(&invite, &ok).await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bot_that_may_not_or_cannot_be_called_is_skipped() {
    let web = JsonServer::new().await;
    let url = web.url("/bot").replacen("http", "ws", 1);
    for (bots_allowed, networks, reason) in [
        (false, "127.0.0.1", "the company has not consented to voice bots"),
        (true, "127.0.0.2", "127.0.0.1 is no public address, and media.lookup_networks does not name it"),
        (true, "127.0.0.1", "no connection within 2000 ms"),
    ] {
        assert!(!web.has_request());
        let (world, config) = world_with(vec![bot_step(&url)], bots_allowed).await;
        let node = world.start(MediaConfig { lookup_networks: vec![networks.to_owned()], ..config }).await;
        let (mut caller, _sound, invite, ok) = node.caller("4930111111", SALES, "skipped").await;
        assert_eq!(queued(&world, 1).await, (BotOutcome::Failed, reason.to_owned(), String::new()));
        caller.bye(&invite, &ok).await;
        node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_next_node_queues_a_caller_that_talked_to_a_bot() {
    let mut server = BotServer::new().await;
    let (world, config) = world_with(vec![bot_step(&server.url)], true).await;
    let node = world.start(config).await;
    let (caller, sound, invite, ok) = node.caller("4930111111", SALES, "failover").await;
    let mut bot = server.accept().await;
    bot.say(BOT, 100);
    bot.played().await;
    node.served.abort();
    let (next, mut caller) = (next_node(&world).await, (caller, sound));
    go_along(&mut caller, &next).await;
    assert_eq!(
        queued(&world, 1).await,
        (BotOutcome::Failed, "the media node was lost".to_owned(), String::new())
    );
    caller.0.bye(&invite, &ok).await;
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::Abandoned]);
}
