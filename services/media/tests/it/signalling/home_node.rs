//! Two nodes: a phone registers at one of them, its home node, and is called by the other.

use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tonic::transport::Endpoint;
use trunkline_media::MediaConfig;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media::sip::outbound::Binding;
use trunkline_media::wire::sdes::Suite;
use trunkline_media_api::v1::sip_relay_service_client::SipRelayServiceClient;
use trunkline_media_api::v1::{SendSipRequestRequest, SipFlow};
use trunkline_model::facts::{AgentFact, ContactFact};
use trunkline_model::samples::leased;
use trunkline_model::vocabulary::{Cell, ContactEndCause, ContactId, Millis};
use trunkline_runtime::clock::Clock;
use trunkline_runtime_log::ReadFrom;
use trunkline_runtime_log::facts::FactReader;

use crate::support::phone::offer_until_it_rings;
use crate::support::rtp::Rtp;
use crate::support::tls::Files;
use crate::support::ua::Ua;
use crate::support::*;

/// The first flow of a phone that uses SIP Outbound, and its second one.
const FLOW_1: &str = ";reg-id=1;+sip.instance=\"<urn:uuid:1>\"";
const FLOW_2: &str = ";reg-id=2;+sip.instance=\"<urn:uuid:1>\"";

/// The node `home`, and the node `other` at which callers arrive.
struct Cluster {
    world: World,
    files: Files,
    home: Node,
    other: Node,
}

impl Cluster {
    async fn new() -> Self {
        Self::with(str::to_owned, 30_000).await
    }

    /// `link` gives the address at which a node reaches the other one's gRPC address.
    async fn with(link: fn(&str) -> String, lease_ttl_ms: i64) -> Self {
        let world = World::new().await;
        let files = Files::make(world.dir.path(), &[("node", &["127.0.0.1"])]);
        let config = || MediaConfig { sip_tls: files.config("node"), lease_ttl_ms, ..world.config() };
        let (home, other) = (world.start_as(&id("nod_home"), config()).await, world.start(config()).await);
        world.agent_state.tell(leased(&id("nod_home"), 1, &link(&home.grpc))).await;
        world.agent_state.tell(leased(&world.node_id, 2, &link(&other.grpc))).await;
        Self { world, files, home, other }
    }

    /// A caller waits at the other node.
    async fn caller(&self) -> (Ua, Rtp, ContactId) {
        let (caller, audio, ..) = self.other.caller("4930111111", SALES, "far-from-home").await;
        (caller, audio, self.world.queued().await)
    }

    async fn ring(&mut self, phone: &Ua, contact_id: &ContactId) -> Message {
        offer_until_it_rings(&self.world, &mut self.other, phone, contact_id).await
    }

    /// Stops the home node, and lets its lease lapse.
    async fn lose_home(&mut self) {
        self.home.shutdown.begin();
        (&mut self.home.served).await.unwrap().unwrap();
        self.world.lapse(&id("nod_home")).await;
    }
}

const LINK_DELAY_MS: u16 = 100;

/// A proxy that delays what it carries, in both directions.
fn slow_link(to: &str) -> String {
    async fn carry(mut from: OwnedReadHalf, mut to: OwnedWriteHalf) -> std::io::Result<()> {
        let mut buffer = vec![0; 1 << 16];
        while let length @ 1.. = from.read(&mut buffer).await? {
            tokio::time::sleep(Duration::from_millis(LINK_DELAY_MS.into())).await;
            to.write_all(&buffer[..length]).await?;
        }
        Ok(())
    }
    let (listener, to) = (std::net::TcpListener::bind("127.0.0.1:0").unwrap(), to.to_owned());
    let address = listener.local_addr().unwrap().to_string();
    listener.set_nonblocking(true).unwrap();
    tokio::spawn(async move {
        let listener = TcpListener::from_std(listener).unwrap();
        while let Ok((near, _)) = listener.accept().await {
            let (near, far) = (near.into_split(), TcpStream::connect(&to).await.unwrap().into_split());
            tokio::spawn(carry(near.0, far.1));
            tokio::spawn(carry(far.0, near.1));
        }
    });
    address
}

async fn on_tcp(node: &Node) -> Ua {
    Ua::on_tcp(TcpStream::connect(node.sip).await.unwrap())
}

/// Registers Anna's phone with these parameters of Contact, and returns the 200.
async fn register(phone: &mut Ua, params: &str, headers: &[(&str, &str)]) -> Message {
    let contact = format!("<{}>{params}", phone.uri("anna"));
    register_contact(phone, &contact, headers).await
}

async fn register_contact(phone: &mut Ua, contact: &str, headers: &[(&str, &str)]) -> Message {
    let mut request = Message::request(Method::Register, "sip:trunkline")
        .with("Via", phone.via())
        .with("From", "<sip:anna@trunkline>;tag=phone")
        .with("To", "<sip:anna@trunkline>")
        .with("Call-ID", phone.via().replace([' ', ';', '/'], ""))
        .with("CSeq", "1 REGISTER")
        .with("Contact", contact);
    headers.iter().for_each(|(name, value)| request.push(name, *value));
    phone.with_password(request, "anna", ANNA_PASSWORD).await;
    let ok = phone.answer_keeping_requests().await;
    assert_eq!(ok.status(), Some(200), "{ok:?}");
    ok
}

/// The first `count` facts about devices.
async fn device_facts(world: &World, count: usize) -> Vec<AgentFact> {
    let mut reader = FactReader::<AgentFact>::open(&world.log, Cell(0), ReadFrom::Start).await.unwrap();
    let mut facts = Vec::new();
    while facts.len() < count {
        let next = tokio::time::timeout(PATIENCE, reader.next()).await;
        let next = next.unwrap_or_else(|_| panic!("only {facts:?}")).unwrap().outcome.facts.into_iter();
        let about_device = |it: &AgentFact| {
            matches!(it, AgentFact::DeviceRegistered { .. } | AgentFact::DeviceUnregistered { .. })
        };
        facts.extend(next.map(|it| it.fact).filter(about_device));
    }
    facts
}

/// The same as text: the node of a registration, or the reason of its end.
async fn device_history(world: &World, count: usize) -> Vec<String> {
    let text = |fact| match fact {
        AgentFact::DeviceRegistered { node_id, .. } => node_id.to_string(),
        AgentFact::DeviceUnregistered { reason, .. } => reason,
        _ => unreachable!("only facts about devices are read"),
    };
    device_facts(world, count).await.into_iter().map(text).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_on_tcp_or_behind_a_filter_takes_a_call_of_the_other_node_holds_it_and_hangs_up() {
    for tcp in [true, false] {
        let mut cluster = Cluster::new().await;
        let mut phone =
            if tcp { on_tcp(&cluster.home).await } else { Ua::behind_filter(cluster.home.sip).await };
        register(&mut phone, "", &[]).await;
        let (caller, mut mouth, contact_id) = cluster.caller().await;
        let invite = cluster.ring(&phone, &contact_id).await;
        assert_eq!(invite.uri().map(str::to_lowercase), Some(phone.uri("anna")));
        for header in ["via", "contact"] {
            assert!(invite.value(header).unwrap().contains(&cluster.home.sip.to_string()), "{invite:?}");
        }
        let mut ear = phone.pick_up(&invite, Rtp::new()).await;
        cluster.world.fact("ContactConnected").await;
        assert!(mouth.reaches(&ear, 0x21) && ear.reaches(&mouth, 0x42));

        let sdp = [ear.sdp(), b"a=sendonly\r\n".to_vec()].concat();
        let hold = phone.inside_called(Method::Invite, &invite, 1).with_body("application/sdp", sdp);
        let held = phone.exchange(&hold).await;
        assert_eq!((held.status(), held.value("contact")), (Some(200), invite.value("contact")));
        let ack = phone.inside_called(Method::Ack, &invite, 1);
        phone.send(&ack).await;
        cluster.world.fact("LegHeld").await;

        phone.hang_up(&invite, 2).await;
        caller.request(Method::Bye).await;
        assert_eq!(causes(&cluster.world.ended(1).await), [ContactEndCause::Completed]);
    }
}

/// A call of the other node that a phone at the home node has answered.
struct Conversation {
    cluster: Cluster,
    phone: Ua,
    _carrier: Ua,
    caller: Rtp,
    agent: Rtp,
}

impl Conversation {
    /// With `silent_home` the other node then finds that listener in the home node's place.
    async fn begin(silent_home: Option<&TcpListener>) -> Self {
        let cluster = Cluster::with(str::to_owned, 10_000).await;
        let phone = Ua::behind_filter(cluster.home.sip).await;
        Self::with(cluster, phone, silent_home).await
    }

    /// The phone registers at the call's node instead, and the node `home` is lost.
    async fn beside_a_lost_node() -> Self {
        let mut cluster = Cluster::new().await;
        cluster.lose_home().await;
        let phone = Ua::new(cluster.other.sip).await;
        Self::with(cluster, phone, None).await
    }

    async fn with(mut cluster: Cluster, mut phone: Ua, silent_home: Option<&TcpListener>) -> Self {
        register(&mut phone, "", &[]).await;
        let (carrier, mut caller, contact_id) = cluster.caller().await;
        let invite = cluster.ring(&phone, &contact_id).await;
        let agent = phone.pick_up(&invite, Rtp::new()).await;
        cluster.world.fact("ContactConnected").await;
        assert!(caller.reaches(&agent, 0x21));
        if let Some(listener) = silent_home {
            let address = listener.local_addr().unwrap().to_string();
            cluster.world.agent_state.tell(leased(&id("nod_home"), 1, &address)).await;
        }
        Self { cluster, phone, _carrier: carrier, caller, agent }
    }

    fn without_lease(self) -> Self {
        let world = &self.cluster.world;
        world.agent_state.cut_off.lock().unwrap().replace(world.node_id.to_string());
        self
    }

    /// The names of the facts from the connection to the caller's second visit.
    async fn until_requeued(&self) -> Vec<&'static str> {
        let second_visit =
            |it: &ContactFact| matches!(it, ContactFact::ContactQueueRequested { visit: 2, .. });
        let world = &self.cluster.world;
        let facts =
            world.facts_until("a second visit", |all| all.iter().any(|it| second_visit(&it.fact))).await;
        let after = names(&facts).into_iter().skip_while(|it| *it != "ContactConnected").skip(1);
        after.filter(|it| !it.starts_with("Leg")).collect()
    }

    fn goes_on(&mut self) -> bool {
        self.caller.reaches(&self.agent, 0x33) && self.agent.reaches(&self.caller, 0x44)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_without_a_lease_gives_up_an_agent_whose_home_node_is_silent_unless_rtcp_confirms_the_audio() {
    let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut home_answers = Conversation::begin(None).await.without_lease();
    let mut confirmed = Conversation::begin(Some(&silent)).await.without_lease();
    // With this head start the two have decided when the third has.
    tokio::time::sleep(Duration::from_secs(2)).await;
    let cut_off = Conversation::begin(Some(&silent)).await.without_lease();
    let requeued = async {
        until("the lease's expiry", || !cut_off.cluster.other.health.ready()).await;
        cut_off.until_requeued().await
    };
    let reports = async {
        loop {
            confirmed.caller.say(0x21);
            confirmed.agent.confirm();
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    };
    let facts = tokio::select! {
        facts = requeued => facts,
        () = reports => unreachable!("the phone reports for ever"),
    };
    assert_eq!(facts, ["ConversationInterrupted", "ContactDisconnected", "ContactQueueRequested"]);
    assert!(home_answers.goes_on() && confirmed.goes_on());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_returns_to_the_queue_when_the_phone_and_its_home_node_fall_silent_but_not_for_a_quiet_phone()
 {
    let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut quiet = Conversation::begin(None).await;
    assert!(quiet.goes_on());
    let mut cut_off = Conversation::begin(Some(&silent)).await;
    assert!(cut_off.goes_on());
    let facts = cut_off.until_requeued().await;
    assert_eq!(facts, ["ConversationInterrupted", "ContactDisconnected", "ContactQueueRequested"]);
    assert!(quiet.goes_on());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn while_a_node_is_lost_a_silent_phone_is_probed_and_given_up_when_it_does_not_answer() {
    let mut conversation = Conversation::beside_a_lost_node().await;
    assert!(conversation.goes_on());
    conversation.phone.request(Method::Options).await;
    let facts = conversation.until_requeued().await;
    assert_eq!(facts, ["ConversationInterrupted", "ContactDisconnected", "ContactQueueRequested"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_way_of_ack_and_bye_between_the_nodes_is_no_talk_time() {
    let (mut cluster, clock) = (Cluster::with(slow_link, 30_000).await, Clock::system());
    let mut phone = on_tcp(&cluster.home).await;
    register(&mut phone, "", &[]).await;
    let (_caller, _mouth, contact_id) = cluster.caller().await;
    let invite = cluster.ring(&phone, &contact_id).await;
    let answered_at = clock.now();
    phone.answer_with(&invite, Rtp::new().sdp()).await;
    phone.request(Method::Ack).await;
    let connected_at = cluster.world.fact("ContactConnected").await.meta.occurred_at;
    // The 200, the ACK and the home node's confirmation of it each cross the link.
    assert!(connected_at.since(answered_at) >= Millis(3 * i64::from(LINK_DELAY_MS) - 1));

    let bye = phone.inside_called(Method::Bye, &invite, 1);
    phone.send(&bye).await;
    // The home node takes the requests of a connection in order, so it has the BYE once it answers the next one.
    let options = Message::request(Method::Options, "sip:trunkline")
        .with("Via", phone.via())
        .with("From", "<sip:anna@trunkline>;tag=phone")
        .with("To", "<sip:trunkline>")
        .with("Call-ID", "after-the-bye")
        .with("CSeq", "1 OPTIONS");
    phone.exchange(&options).await;
    let bye_at_home_by = clock.now();
    assert!(cluster.world.fact("ContactDisconnected").await.meta.occurred_at <= bye_at_home_by);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_on_tls_is_offered_srtp_by_the_other_node_and_stops_ringing_when_the_caller_leaves() {
    let mut cluster = Cluster::new().await;
    let mut phone = cluster.files.phone(cluster.home.sip_tls.unwrap()).await;
    let ok = register(&mut phone, FLOW_1, &[("Supported", "path, outbound"), ("Require", "outbound")]).await;
    assert_eq!((ok.value("require"), ok.value("flow-timer")), (Some("outbound"), Some("120")));
    let mut caller = Ua::new(cluster.other.sip).await;
    let (call, answer) = caller.call("4930111111", SALES, "leaves").await;
    let contact_id = cluster.world.queued().await;
    let invite = cluster.ring(&phone, &contact_id).await;
    assert!(String::from_utf8_lossy(&invite.body).contains("RTP/SAVP"));
    phone.respond(&invite, 180, false).await;
    cluster.world.fact("OfferAlerting").await;
    caller.bye(&call, &answer).await;
    assert_eq!(phone.request(Method::Cancel).await.value("via"), invite.value("via"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_behind_an_edge_proxy_is_called_along_its_path_and_never_at_a_third_host() {
    for named in [None, Some("192.0.2.9:5060")] {
        let mut cluster = Cluster::new().await;
        let mut proxy = Ua::new(cluster.home.sip).await;
        let path = format!("<sip:token@{};lr>", named.map_or(proxy.address.to_string(), str::to_owned));
        let contact = "sip:anna@192.0.2.7:5999;transport=tcp";
        let ok =
            register_contact(&mut proxy, &format!("<{contact}>"), &[("Supported", "path"), ("Path", &path)])
                .await;
        assert_eq!(ok.value("path"), Some(path.as_str()));
        let (_caller, _, contact_id) = cluster.caller().await;
        let invite = cluster.ring(&proxy, &contact_id).await;
        assert_eq!(invite.uri().map(str::to_lowercase).as_deref(), Some(contact));
        assert_eq!(invite.list("route"), [path]);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_home_node_relays_only_with_the_token_of_that_flow() {
    let cluster = Cluster::new().await;
    let (mut phone, bystander) = (Ua::new(cluster.home.sip).await, Ua::new(cluster.home.sip).await);
    register(&mut phone, "", &[]).await;
    let AgentFact::DeviceRegistered { contact_uri, .. } = &device_facts(&cluster.world, 1).await[0] else {
        panic!("not registered")
    };
    let token = Binding::parse(contact_uri).unwrap().flow.unwrap().token;
    let request = phone.invite("4930111111", "anna", "relayed").to_bytes();
    let send = async |node: &Node, to: &Ua, token: &str| {
        let flow = SipFlow {
            node_id: "nod_home".to_owned(),
            transport: "UDP".to_owned(),
            address: to.address.to_string(),
            flow_token: token.to_owned(),
        };
        let (node_id, request) = ("nod_media".to_owned(), request.clone().into());
        let mut client = SipRelayServiceClient::new(
            Endpoint::from_shared(format!("http://{}", node.grpc)).unwrap().connect_lazy(),
        );
        let sent =
            client.send_sip_request(SendSipRequestRequest { flow: Some(flow), node_id, request }).await;
        sent.map(drop).map_err(|status| status.code())
    };
    let denied = Err(tonic::Code::PermissionDenied);
    assert_eq!(send(&cluster.home, &bystander, &token).await, denied);
    assert_eq!(send(&cluster.home, &phone, "").await, denied);
    assert_eq!(send(&cluster.other, &phone, &token).await, denied);
    assert_eq!(refused(&cluster.home), ["invalid flow token 2"]);
    assert_eq!(send(&cluster.home, &phone, &token).await, Ok(()));
    // The stream was dropped, as by a node that dies: the phone does not ring on.
    let invite = phone.request(Method::Invite).await;
    phone.respond(&invite, 180, false).await;
    phone.request(Method::Cancel).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_whose_connection_closes_is_unregistered() {
    let cluster = Cluster::new().await;
    let mut phone = on_tcp(&cluster.home).await;
    register(&mut phone, FLOW_1, &[]).await;
    phone.disconnect().await;
    assert_eq!(device_history(&cluster.world, 2).await, ["nod_home", "flow lost"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_dead_node_s_phone_is_adopted_if_it_answers_the_survivor_and_unregistered_if_not() {
    for (filtered, then) in [(false, "nod_media"), (true, "flow lost")] {
        let mut cluster = Cluster::new().await;
        let home = cluster.home.sip;
        let mut phone = if filtered { Ua::behind_filter(home).await } else { Ua::new(home).await };
        register(&mut phone, "", &[("Allow", "INVITE, OPTIONS")]).await;
        cluster.lose_home().await;
        if !filtered {
            phone.peer = cluster.other.sip;
            phone.accept(Method::Options).await;
        }
        assert_eq!(device_history(&cluster.world, 2).await, ["nod_home", then]);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_was_taken_for_dead_registers_its_phones_again() {
    let cluster = Cluster::new().await;
    let mut phone = on_tcp(&cluster.home).await;
    register(&mut phone, FLOW_1, &[]).await;
    let AgentFact::DeviceRegistered { agent_id, device_id, .. } =
        device_facts(&cluster.world, 1).await.remove(0)
    else {
        panic!("not registered")
    };
    let reason = "flow lost".to_owned();
    cluster.world.agent_state.tell(AgentFact::DeviceUnregistered { agent_id, device_id, reason }).await;
    assert_eq!(device_history(&cluster.world, 3).await, ["nod_home", "flow lost", "nod_home"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_with_two_flows_rings_on_the_one_whose_node_lives() {
    let mut cluster = Cluster::new().await;
    let (mut first, mut second) = (on_tcp(&cluster.home).await, on_tcp(&cluster.other).await);
    register(&mut second, FLOW_2, &[]).await;
    register(&mut first, FLOW_1, &[]).await;
    cluster.home.shutdown.begin();
    (&mut cluster.home.served).await.unwrap().unwrap();
    let (_caller, _, contact_id) = cluster.caller().await;
    let invite = cluster.ring(&second, &contact_id).await;
    assert_eq!(invite.uri().map(str::to_lowercase), Some(second.uri("anna")));
}

/// A caller at the other node talks to Anna, whose phone is on TCP at `phone.peer`.
async fn talk(cluster: &mut Cluster, phone: &mut Ua) -> (Ua, Rtp, Rtp, Message) {
    register(phone, FLOW_1, &[]).await;
    let (caller, mouth, contact_id) = cluster.caller().await;
    let invite = cluster.ring(phone, &contact_id).await;
    let ear = phone.pick_up(&invite, Rtp::new()).await;
    cluster.world.fact("ContactConnected").await;
    (caller, mouth, ear, invite)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_follows_its_phone_to_the_next_home_node() {
    let mut cluster = Cluster::new().await;
    let mut first = on_tcp(&cluster.home).await;
    let (caller, mut mouth, mut ear, invite) = talk(&mut cluster, &mut first).await;
    cluster.lose_home().await;
    let mut phone = on_tcp(&cluster.other).await;
    register(&mut phone, FLOW_1, &[]).await;
    let again = phone.request(Method::Invite).await;
    assert_eq!((again.call_id(), again.to_tag().as_deref()), (invite.call_id(), Some("phone")));
    assert!(again.value("contact").unwrap().contains(&cluster.other.sip.to_string()), "{again:?}");
    phone.answer_with(&again, ear.sdp()).await;
    phone.request(Method::Ack).await;
    assert!(mouth.reaches(&ear, 0x21) && ear.reaches(&mouth, 0x42));
    let bye = phone.inside_called(Method::Bye, &invite, 1);
    phone.send(&bye).await;
    caller.request(Method::Bye).await;
    assert_eq!(causes(&cluster.world.ended(1).await), [ContactEndCause::Completed]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_outlives_its_node_whether_or_not_that_was_the_phone_s_home_too() {
    for home_dies in [false, true] {
        let mut cluster = Cluster::new().await;
        let mut phone = on_tcp(if home_dies { &cluster.other } else { &cluster.home }).await;
        let (mut caller, mut mouth, mut ear, invite) = talk(&mut cluster, &mut phone).await;
        cluster.other.served.abort();
        assert!((&mut cluster.other.served).await.unwrap_err().is_cancelled());
        if home_dies {
            // An aborted node keeps its connections, unlike a dead one, and would relay the re-INVITE to the old one.
            std::mem::replace(&mut phone, on_tcp(&cluster.home).await).disconnect().await;
        }
        cluster.world.lapse(&cluster.world.node_id).await;
        caller.peer = cluster.home.sip;
        let again = caller.request(Method::Invite).await;
        mouth.to(&again);
        caller.answer_with(&again, mouth.sdp()).await;
        if home_dies {
            register(&mut phone, FLOW_1, &[]).await;
        }
        let again = phone.request(Method::Invite).await;
        assert_eq!((again.call_id(), again.to_tag().as_deref()), (invite.call_id(), Some("phone")));
        ear.to(&again);
        phone.answer_with(&again, ear.sdp()).await;
        phone.request(Method::Ack).await;
        assert!(mouth.reaches(&ear, 0x21) && ear.reaches(&mouth, 0x42));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_that_had_no_flow_when_its_call_ended_gets_the_bye_on_its_next_one() {
    let mut cluster = Cluster::new().await;
    let mut first = on_tcp(&cluster.home).await;
    register(&mut first, FLOW_1, &[]).await;
    let mut caller = Ua::new(cluster.other.sip).await;
    let (call, answer) = caller.call("4930111111", SALES, "ends-meanwhile").await;
    let contact_id = cluster.world.queued().await;
    let invite = cluster.ring(&first, &contact_id).await;
    first.respond(&invite, 200, true).await;
    first.request(Method::Ack).await;
    first.disconnect().await;
    caller.bye(&call, &answer).await;
    cluster.world.ended(1).await;
    let mut phone = on_tcp(&cluster.home).await;
    register(&mut phone, FLOW_1, &[]).await;
    assert_eq!(phone.request(Method::Bye).await.call_id(), invite.call_id());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_takeover_keeps_srtp_on_udp_and_repeats_a_request_that_the_carrier_defers() {
    let mut cluster = Cluster::new().await;
    let (mut caller, audio) = (Ua::new(cluster.other.sip).await, Rtp::secured(Suite::ALL[0], 7));
    caller.call_with("4930111111", SALES, "stays-encrypted", audio.sdp()).await;
    cluster.world.fact("ContactQueueRequested").await;
    cluster.other.served.abort();
    assert!((&mut cluster.other.served).await.unwrap_err().is_cancelled());
    cluster.world.lapse(&cluster.world.node_id).await;
    caller.peer = cluster.home.sip;
    let first = caller.request(Method::Invite).await;
    assert!(String::from_utf8_lossy(&first.body).contains("RTP/SAVP"));
    assert_eq!(first.uri(), Some(caller.uri("4930111111").as_str()));
    caller.send(&Message::response(&first, 503, "caller").with("Retry-After", "0")).await;
    let second = caller.request(Method::Invite).await;
    caller.send(&Message::response(&second, 422, "caller").with("Min-SE", "3600")).await;
    let third = caller.request(Method::Invite).await;
    assert_eq!(
        (third.value("session-expires"), third.value("min-se")),
        (Some("3600;refresher=uac"), Some("3600"))
    );
}
