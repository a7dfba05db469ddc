//! Browser phones and call buttons, with str0m as the browser. `web/tests/phone.spec.ts` has the cases that need Chromium.

use std::net::{TcpStream, UdpSocket};
use std::time::Duration;

use serde_json::json;
use tonic::transport::Channel;
use trunkline_media::BrowserCodec;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media_api::v1::phone_service_client::PhoneServiceClient;
use trunkline_media_api::v1::{ConnectPhoneRequest, ConnectVisitorRequest};
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;
use trunkline_rig::webrtc::{Browser, BrowserOffer, IceTransport, Voice, candidate_of};
use trunkline_runtime::grpc::reason_of;
use trunkline_runtime::telemetry::names as metrics;
use trunkline_runtime_log::ReadFrom;
use trunkline_runtime_log::facts::FactReader;

use crate::support::phone::offer;
use crate::support::rtp::Rtp;
use crate::support::ua::Ua;
use crate::support::{Node, PATIENCE, SALES, World, causes, flow, id, names, until};

/// The codes that the agent and the caller say.
const AGENT: u8 = 0x35;
const CALLER: u8 = 0x42;

async fn phones(node: &Node) -> PhoneServiceClient<Channel> {
    PhoneServiceClient::new(
        Channel::from_shared(format!("http://{}", node.grpc)).unwrap().connect().await.unwrap(),
    )
}

fn request(instance: &str) -> ConnectPhoneRequest {
    let (agent_id, instance_id) = ("agt_anna".to_owned(), instance.to_owned());
    ConnectPhoneRequest { agent_id, instance_id, ..ConnectPhoneRequest::default() }
}

fn reason(status: tonic::Status) -> String {
    reason_of(&status).unwrap_or_default().to_owned()
}

/// A registered browser, or the reason of the refusal.
async fn try_connect(
    node: &Node,
    request: ConnectPhoneRequest,
    over: IceTransport,
) -> Result<Browser, String> {
    let offer = BrowserOffer::create().unwrap();
    let request = ConnectPhoneRequest { offer: offer.sdp.clone(), ..request };
    let answer = phones(node).await.connect_phone(request).await.map_err(reason)?.into_inner().answer;
    let browser = offer.connect(&answer, over).await.unwrap();
    browser.until("registration", |it| it["registered"] == true).await.unwrap();
    Ok(browser)
}

async fn connect(node: &Node, instance: &str) -> Browser {
    try_connect(node, request(instance), IceTransport::Udp).await.unwrap()
}

async fn visit(node: &Node, flow_id: &str, address: &str, offer: &str) -> Result<String, String> {
    let (flow_id, client_address) = (flow_id.to_owned(), address.to_owned());
    let request = ConnectVisitorRequest { flow_id, client_address, offer: offer.to_owned() };
    Ok(phones(node).await.connect_visitor(request).await.map_err(reason)?.into_inner().answer)
}

async fn hears(browser: &Browser, code: u8) {
    browser.heard();
    until("audio at the browser", || browser.heard().iter().any(|it| it.payload == [code; 160])).await;
}

/// Waits until a device is unregistered.
async fn unregistered(world: &World) {
    let mut reader = FactReader::<AgentFact>::open(&world.log, Cell(0), ReadFrom::Start).await.unwrap();
    let gone = |it: &Recorded<AgentFact>| matches!(it.fact, AgentFact::DeviceUnregistered { .. });
    let read = async { while !reader.next().await.unwrap().outcome.facts.iter().any(gone) {} };
    tokio::time::timeout(PATIENCE, read).await.expect("unregistered in time");
}

/// Offers the waiting contact until the browser rings. The contact's node may learn of the phone later than its home node.
async fn ring(world: &World, node: &mut Node, browser: &Browser) {
    let contact_id = world.queued().await;
    for number in 1..200 {
        node.rpc.offer_contact(offer(&contact_id, number, 1)).await.unwrap();
        let failed = |facts: &[Recorded<ContactFact>]| {
            names(facts).iter().filter(|it| **it == "OfferFailed").count() >= number as usize
        };
        tokio::select! {
            rings = browser.until_call("ringing") => return drop(rings.unwrap()),
            _ = world.facts_until("a failed offer", failed) => {}
        }
    }
    panic!("the browser never rang");
}

struct Caller {
    ua: Ua,
    rtp: Rtp,
    invite: Message,
    ok: Message,
}

impl Caller {
    async fn waiting(node: &Node) -> Self {
        let (ua, rtp, invite, ok) = node.caller("4930111111", SALES, "to-a-browser").await;
        Self { ua, rtp, invite, ok }
    }

    /// A caller at `node` whom the browser has answered.
    async fn answered_by(browser: &Browser, world: &World, node: &mut Node) -> Self {
        let caller = Self::waiting(node).await;
        ring(world, node, browser).await;
        browser.command("answer", json!({}));
        world.fact("ContactConnected").await;
        caller
    }

    fn hears(&self, wanted: impl Fn(&[u8]) -> bool) {
        let heard = tokio::task::block_in_place(|| (0..3_000).any(|_| wanted(&self.rtp.hear())));
        assert!(heard, "the caller did not hear what it should");
    }

    /// Proves audio in both directions. `code` is one that the agent has not said before.
    fn talks_with(&mut self, browser: &Browser, code: u8) {
        browser.speak(Voice::of_code(code));
        self.hears(|payload| payload == [code; 160]);
        self.is_heard_by(browser);
    }

    fn is_heard_by(&mut self, browser: &Browser) {
        browser.heard();
        let mut heard = (0..1_000).map(|_| {
            self.rtp.say(CALLER);
            browser.heard().iter().any(|it| it.payload == [CALLER; 160])
        });
        assert!(tokio::task::block_in_place(|| heard.any(|it| it)), "the browser did not hear the caller");
    }

    async fn hang_up(mut self) {
        self.ua.bye(&self.invite, &self.ok).await;
    }
}

fn dropped(node: &Node, reason: &str) -> u64 {
    node.telemetry.counter(metrics::WEBRTC_PACKETS_DROPPED, &[("reason", reason)]).value()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_browser_on_tcp_at_another_node_rings_talks_sends_digits_holds_and_hangs_up() {
    let (world, mut node) = World::with_node().await;
    let home = world.start_as(&id("nod_home"), world.config()).await;
    let browser = try_connect(&home, request("a"), IceTransport::Tcp).await.unwrap();
    let mut caller = Caller::answered_by(&browser, &world, &mut node).await;
    let call = browser.until_call("talking").await.unwrap()["call"].clone();
    assert_eq!((&call["name"], &call["number"]), (&json!("acme: sales"), &json!("+4930111111")));
    caller.talks_with(&browser, AGENT);
    browser.command("dtmf", json!({ "digit": "7" }));
    assert_eq!(tokio::task::block_in_place(|| caller.rtp.next_key()), "7".parse::<Key>().unwrap());
    browser.command("hold", json!({ "on": true }));
    world.fact("LegHeld").await;
    browser.command("hold", json!({ "on": false }));
    world.fact("LegRetrieved").await;
    caller.talks_with(&browser, AGENT + 1);
    // The gateway asks on until it has found the home node.
    assert_eq!(try_connect(&node, request("a"), IceTransport::Udp).await.err().unwrap(), "OTHER_NODE");
    browser.command("hangUp", json!({}));
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::Completed]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reload_a_new_network_and_a_second_computer_keep_the_call_and_its_mute() {
    let (world, mut node) = World::with_node().await;
    let first = connect(&node, "laptop").await;
    let mut caller = Caller::answered_by(&first, &world, &mut node).await;
    caller.talks_with(&first, AGENT);
    first.command("mute", json!({ "on": true }));
    first.until("mute", |it| it["muted"] == true).await.unwrap();
    first.close().await;

    let reloaded = connect(&node, "laptop").await;
    assert_eq!(reloaded.until_call("talking").await.unwrap()["muted"], true);
    reloaded.speak(Voice::of_code(AGENT + 1));
    caller.is_heard_by(&reloaded);
    reloaded.command("mute", json!({ "on": false }));
    reloaded.until("unmute", |it| it["muted"] == false).await.unwrap();
    caller.talks_with(&reloaded, AGENT + 2);
    // The old address goes silent without closing.
    drop(reloaded);
    let cabled = connect(&node, "laptop").await;
    caller.talks_with(&cabled, AGENT + 3);

    let refused = try_connect(&node, request("desktop"), IceTransport::Udp).await;
    assert_eq!(refused.err().unwrap(), "PHONE_ELSEWHERE");
    let take_over = ConnectPhoneRequest { take_over: true, ..request("desktop") };
    let desktop = try_connect(&node, take_over, IceTransport::Udp).await.unwrap();
    cabled.until("the loser's notice", |it| it["closed"] == "replaced").await.unwrap();
    caller.talks_with(&desktop, AGENT + 4);
    caller.hang_up().await;
    desktop.until("the end of the call", |it| it["call"].is_null()).await.unwrap();
    let facts = world.ended(1).await;
    assert_eq!(names(&facts).iter().filter(|it| **it == "ContactConnected").count(), 1);
    assert_eq!(causes(&facts), [ContactEndCause::Completed]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_caller_of_an_absent_browser_is_held_until_it_is_back() {
    let (world, mut node) = World::with_node().await;
    let browser = connect(&node, "a").await;
    let mut caller = Caller::answered_by(&browser, &world, &mut node).await;
    drop(browser);
    world.fact("LegHeld").await;
    let back = connect(&node, "a").await;
    world.fact("LegRetrieved").await;
    caller.talks_with(&back, AGENT);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_frozen_tab_is_unregistered_and_its_call_is_not_missed() {
    let (world, mut node) = World::with_node().await;
    let browser = connect(&node, "a").await;
    let _caller = Caller::waiting(&node).await;
    ring(&world, &mut node, &browser).await;
    browser.speak(Voice::of_code(AGENT));
    browser.freeze();
    unregistered(&world).await;
    let closed = |facts: &[Recorded<ContactFact>]| {
        names(facts).iter().skip_while(|it| **it != "OfferAlerting").count() > 1
    };
    let facts = world.facts_until("the end of the offer", closed).await;
    assert_eq!(names(&facts).last(), Some(&"OfferFailed"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sign_out_drain_and_removal_close_the_connection() {
    let (world, node) = World::with_node().await;
    let browser = connect(&node, "a").await;
    let (agent_id, session_id, reason) = (id("agt_anna"), id("ses_1"), String::new());
    world.agent_state.tell(AgentFact::AgentSignedOut { agent_id, session_id, reason }).await;
    browser.until("the sign-out", |it| it["closed"] == "signedOut").await.unwrap();
    unregistered(&world).await;

    let browser = connect(&node, "a").await;
    node.shutdown.begin();
    browser.until("the drain", |it| it["closed"] == "draining").await.unwrap();
    node.served.await.unwrap().unwrap();

    let person = Person { agent_id: Some(id("agt_anna")), ..samples::person("anna", Role::Agent) };
    let key = person.login.clone();
    world.define(vec![DirectoryFact::PersonDefined(person)]).await;
    let node = world.start(world.config()).await;
    let browser = connect(&node, "a").await;
    world.revise(3, vec![DirectoryFact::DefinitionRetired { kind: DefinitionKind::Person, key }]).await;
    browser.until("the removal", |it| it["closed"] == "removed").await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_microphone_test_plays_back_and_nothing_else_does_outside_a_call() {
    let (_world, node) = World::with_node().await;
    let browser = connect(&node, "a").await;
    browser.speak(Voice { interval: Duration::from_millis(5), ..Voice::of_code(AGENT) });
    let sequence = browser.state()["sequence"].as_u64().unwrap();
    browser.until("two heartbeats", |it| it["sequence"].as_u64() > Some(sequence + 1)).await.unwrap();
    assert!(browser.heard().is_empty());
    browser.command("echo", json!({}));
    hears(&browser, AGENT).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn after_a_lossy_call_a_browser_changes_to_opus_and_is_heard_with_it() {
    let (world, mut node) = World::with_node().await;
    assert_eq!(world.config().webrtc.codec, BrowserCodec::Auto);
    let pcmu = connect(&node, "a").await;
    let caller = Caller::answered_by(&pcmu, &world, &mut node).await;
    pcmu.speak(Voice { interval: Duration::from_millis(4), lose_every: 10, ..Voice::of_code(AGENT) });
    (0..300).for_each(|_| caller.hears(|payload| payload == [AGENT; 160]));

    let wants_opus = ConnectPhoneRequest { opus: true, ..request("a") };
    pcmu.command("hangUp", json!({}));
    pcmu.until("the advice", |it| it["opus"] == true).await.unwrap();
    world.ended(1).await;
    let browser = try_connect(&node, wants_opus, IceTransport::Udp).await.unwrap();
    assert_eq!((pcmu.opus, browser.opus), (false, true));

    let tone: Vec<i16> =
        (0..160).map(|n| ((f64::from(n) * std::f64::consts::TAU / 20.0).sin() * 8_000.0) as i16).collect();
    let mut encoder = opus::Encoder::new(8_000, opus::Channels::Mono, opus::Application::Voip).unwrap();
    let frames = (0..100).map(|_| encoder.encode_vec(&tone, 400).unwrap()).collect();
    browser.speak(Voice { frames, ..Voice::of_code(0) });
    browser.command("echo", json!({}));
    let mut decoder = opus::Decoder::new(8_000, opus::Channels::Mono).unwrap();
    until("400 Hz, through PCMU and back", || {
        browser.heard().iter().any(|packet| {
            let mut samples = [0; 160];
            decoder.decode(&packet.payload, &mut samples, false).unwrap();
            let rising = samples.windows(2).filter(|it| it[0] < 0 && it[1] >= 0).count();
            rising == 8 && samples.iter().any(|it| *it > 4_000)
        })
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn agents_and_admitted_visitors_get_turn_credentials_of_their_own() {
    let world = World::new().await;
    let button = Flow { call_button: Some(CallButton::default()), ..flow("web", "sales") };
    world.define(vec![DirectoryFact::FlowDefined(button)]).await;
    let mut config = world.config();
    config.webrtc.turn_urls = vec!["turns:turn.example".to_owned()];
    config.webrtc.turn_secret = serde_json::from_value(json!("0123456789abcdef")).unwrap();
    let node = world.start(config).await;
    let (mut phones, offer) = (phones(&node).await, BrowserOffer::create().unwrap().sdp);

    let agent = ConnectPhoneRequest { offer: offer.clone(), ..request("a") };
    let (flow_id, client_address) = ("flw_web".to_owned(), "192.0.2.1".to_owned());
    let visitor = ConnectVisitorRequest { flow_id, client_address, offer };
    let mut servers = phones.connect_phone(agent).await.unwrap().into_inner().ice_servers;
    servers.extend(phones.connect_visitor(visitor).await.unwrap().into_inner().ice_servers);
    let users: Vec<_> = servers.iter().map(|it| it.username.split_once(':').unwrap().1).collect();
    assert_eq!(users, ["agt_anna", "flw_web"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_visitor_calls_a_flow_without_a_trunk_and_abuse_is_refused() {
    let world = World::new().await;
    let button = CallButton { call_count_max: 2, ..CallButton::default() };
    world
        .define(vec![DirectoryFact::FlowDefined(Flow { call_button: Some(button), ..flow("web", "sales") })])
        .await;
    let mut config = world.config();
    config.trunks.clear();
    let mut node = world.start(config).await;
    let agent = connect(&node, "a").await;
    let offer = BrowserOffer::create().unwrap();
    let sdp = offer.sdp.clone();
    let answer = visit(&node, "flw_web", "192.0.2.1", &sdp).await.unwrap();
    let visitor = offer.connect(&answer, IceTransport::Udp).await.unwrap();
    ring(&world, &mut node, &agent).await;
    agent.command("answer", json!({}));
    agent.speak(Voice::of_code(AGENT));
    visitor.speak(Voice::of_code(CALLER));
    hears(&agent, CALLER).await;

    let mut refusals = Vec::new();
    for (flow_id, address, offer) in [
        ("flw_sales", "192.0.2.1", sdp.as_str()),
        ("flw_web", "192.0.2.1", "v=0"),
        ("flw_web", "192.0.2.1", "v=0"),
        ("flw_web", "192.0.2.1", sdp.as_str()),
        // Takes the second line, and never connects.
        ("flw_web", "192.0.2.2", sdp.as_str()),
        ("flw_web", "192.0.2.3", sdp.as_str()),
    ] {
        refusals.push(visit(&node, flow_id, address, offer).await.err().unwrap_or_default());
    }
    assert_eq!(refusals, ["NO_BUTTON", "BAD_OFFER", "BAD_OFFER", "TOO_OFTEN", "", "BUTTON_BUSY"]);
    hears(&visitor, AGENT).await;
    visitor.close().await;
    let facts = world.ended(1).await;
    assert_eq!(names(&facts).iter().filter(|it| **it == "ContactArrived").count(), 1);
    assert_eq!(causes(&facts), [ContactEndCause::Completed]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn malformed_offers_and_stray_packets_are_refused_and_leave_a_call_alone() {
    let (world, mut node) = World::with_node().await;
    let browser = connect(&node, "a").await;
    let mut caller = Caller::answered_by(&browser, &world, &mut node).await;
    let good = BrowserOffer::create().unwrap().sdp;
    let without =
        |start: &str| good.lines().filter(|it| !it.starts_with(start)).flat_map(|it| [it, "\r\n"]).collect();
    let offers: [String; 8] = [
        String::new(),
        "m=audio\r\nm=application\r\n".to_owned(),
        good.repeat(20),
        good.replace("m=audio", "m=video"),
        good.replace("opus/48000", "speex/48000")
            .replace("PCMU/8000", "GSM/8000")
            .replace(" 0\r\n", " 3\r\n")
            .replace(":0 ", ":3 "),
        without("a=fingerprint"),
        without("a=ice-pwd"),
        good[..good.len() / 2].to_owned(),
    ];
    let mut client = phones(&node).await;
    for (nth, offer) in offers.into_iter().enumerate() {
        let refused = client.connect_phone(ConnectPhoneRequest { offer, ..request("a") }).await;
        assert_eq!(refused.map(drop).map_err(reason), Err("BAD_OFFER".to_owned()), "offer {nth}");
    }
    // Offers that never connect replace each other, and not the working connection.
    let mut answer = String::new();
    for _ in 0..10 {
        let request = ConnectPhoneRequest { offer: good.clone(), ..request("a") };
        answer = client.connect_phone(request).await.unwrap().into_inner().answer;
    }
    assert_eq!(node.telemetry.gauge(metrics::WEBRTC_CONNECTIONS, &[]).value(), 2);

    // A check with a connection's user name and a wrong signature, a cut one, and RTP from a stranger.
    let ufrag = answer.lines().find_map(|it| it.strip_prefix("a=ice-ufrag:")).unwrap();
    let head = [&[0, 1, 0, 48, 0x21, 0x12, 0xa4, 0x42][..], &[7; 12], &[0, 6, 0, 20]].concat();
    let check = [&head[..], ufrag.as_bytes(), b":abc", &[0, 8, 0, 20], &[9; 20]].concat();
    let (port, stranger) = (candidate_of(&answer).unwrap(), UdpSocket::bind("127.0.0.1:0").unwrap());
    for round in 1..=40 {
        for packet in [&check[..], &check[..30], &[0x80; 172]].repeat(25) {
            stranger.send_to(packet, port).unwrap();
        }
        let counted = || (dropped(&node, "check without credentials"), dropped(&node, "unknown source"));
        until("counted drops", || counted() == (round * 50, round * 25)).await;
    }
    stranger.set_nonblocking(true).unwrap();
    assert!(stranger.recv(&mut [0; 100]).is_err(), "a stranger gets no reply");
    let idle: Vec<_> = (0..300).map(|_| TcpStream::connect(port).unwrap()).collect();
    until("closed TCP connections", || dropped(&node, "TCP connection without a check") >= 44).await;
    caller.talks_with(&browser, AGENT);
    let over_tcp = try_connect(&node, request("a"), IceTransport::Tcp).await.unwrap();
    caller.talks_with(&over_tcp, AGENT + 1);
    drop(idle);
}

/// The runtime of a node that is to die. Dropping it stops the node's tasks without notifying any peer.
struct Doomed(Option<tokio::runtime::Runtime>, NodeId);

impl Doomed {
    fn start(world: &World, node_id: NodeId) -> (Self, Node) {
        let runtime =
            tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
        let node = tokio::task::block_in_place(|| runtime.block_on(world.start_as(&node_id, world.config())));
        (Self(Some(runtime), node_id), node)
    }

    /// Kills the node, and tells the others that its lease has run out.
    async fn kill(self, world: &World) {
        let node_id = self.1.clone();
        drop(self);
        world.lapse(&node_id).await;
    }
}

impl Drop for Doomed {
    fn drop(&mut self) {
        tokio::task::block_in_place(|| drop(self.0.take()));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_browser_keeps_its_call_when_the_node_of_the_contact_dies() {
    let world = World::new().await;
    let (doomed, mut node) = Doomed::start(&world, world.node_id.clone());
    let home = world.start_as(&id("nod_home"), world.config()).await;
    let browser = connect(&home, "a").await;
    let mut caller = Caller::answered_by(&browser, &world, &mut node).await;
    world.reserve_connected().await;
    let call = browser.until_call("talking").await.unwrap()["call"].clone();
    doomed.kill(&world).await;
    let again = caller.ua.request(Method::Invite).await;
    caller.ua.peer = home.sip;
    caller.rtp.to(&again);
    caller.ua.answer_with(&again, caller.rtp.sdp()).await;
    caller.talks_with(&browser, AGENT);
    assert_eq!(browser.state()["call"], call);
    browser.command("hangUp", json!({}));
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::Completed]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_browser_whose_home_node_dies_is_called_again_at_the_next_one_and_answers_by_itself() {
    let (world, mut node) = World::with_node().await;
    let (doomed, home) = Doomed::start(&world, id("nod_home"));
    let browser = connect(&home, "a").await;
    let mut caller = Caller::answered_by(&browser, &world, &mut node).await;
    world.reserve_connected().await;
    doomed.kill(&world).await;
    drop(browser);
    unregistered(&world).await;
    let browser = connect(&node, "a").await;
    browser.until_call("talking").await.unwrap();
    caller.talks_with(&browser, AGENT);
    caller.hang_up().await;
    let facts = world.ended(1).await;
    assert_eq!(names(&facts).iter().filter(|it| **it == "ContactConnected").count(), 1);
    assert_eq!(causes(&facts), [ContactEndCause::Completed]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_caller_of_a_phone_that_is_given_up_waits_in_the_queue_again() {
    let (world, mut node) = World::with_node().await;
    let browser = connect(&node, "a").await;
    let _caller = Caller::answered_by(&browser, &world, &mut node).await;
    // Removal gives the call up at once, as 20 s of silence do.
    let removed =
        DirectoryFact::DefinitionRetired { kind: DefinitionKind::Agent, key: "agt_anna".to_owned() };
    world.revise(3, vec![removed]).await;
    let queued_again = |facts: &[Recorded<ContactFact>]| {
        names(facts).iter().filter(|it| **it == "ContactQueueRequested").count() == 2
    };
    assert!(causes(&world.facts_until("a second visit", queued_again).await).is_empty());
}
