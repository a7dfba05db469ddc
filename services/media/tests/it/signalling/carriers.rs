//! Carrier features beyond plain calls, over real sockets.

use crate::support;

use support::carrier::{OUTSIDE, sent_outside, world_with_trunk};
use support::dns::name_server;
use support::rtp::Rtp;
use support::ua::Ua;
use support::*;
use trunkline_media::MediaConfig;
use trunkline_media::sip::message::{Message, Method};
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;
use trunkline_runtime_log::ReadFrom;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_domain_with_several_servers_is_called_at_the_next_when_one_is_silent() {
    let (silent, mut carrier) =
        (Ua::new("127.0.0.1:9".parse().unwrap()).await, Ua::new(([127, 0, 0, 1], 9).into()).await);
    let world = world_with_trunk("carrier.test".to_owned()).await;
    let ports = vec![silent.address.port(), carrier.address.port()];
    let name_servers = vec![name_server("_sip._udp.carrier.test.", ports).await];
    let node = world.start(MediaConfig { name_servers, ..world.config() }).await;
    let (_caller, mut sound, .., invite) = sent_outside(&world, &node, &mut carrier).await;
    assert_eq!(invite.uri(), Some("sip:+4930777777@carrier.test"));
    let mut other = Rtp::new();
    carrier.answer_with(&invite, other.sdp()).await;
    other.to(&invite);
    world.fact("OutsideConnected").await;
    assert!(sound.reaches(&other, 0x21) && other.reaches(&sound, 0x35));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_next_trunk_is_tried_when_the_first_one_fails_and_never_once_the_number_has_rung() {
    for (responses, fails_over) in [
        (&[503][..], true),
        (&[100, 403], true),
        (&[408], true),
        (&[488], true),
        (&[486], false),
        (&[404], false),
        (&[180, 503], false),
        (&[183, 500], false),
    ] {
        let nowhere = ([127, 0, 0, 1], 9).into();
        let (mut first, second) = (Ua::new(nowhere).await, Ua::new(nowhere).await);
        let world = world_with_trunk(first.address.to_string()).await;
        let mut operator = support::carrier::operator_with(&first);
        operator.trunks.push(Trunk::new(id("trk_second"), second.address.to_string()));
        world.revise(3, vec![DirectoryFact::OperatorDefined(operator)]).await;
        let node = world.start(world.config()).await;
        let (_caller, _sound, .., invite) = sent_outside(&world, &node, &mut first).await;
        for status in responses {
            first.respond(&invite, *status, false).await;
        }
        // The node of an earlier round repeats its INVITE to a port that this round may have got.
        let sender = |it: &Message| it.value("via").and_then(|via| via.split(';').next()).map(str::to_owned);
        let failed_over = tokio::select! {
            _ = second.until(|it| it.method() == Some(&Method::Invite) && sender(it) == sender(&invite)) => true,
            _ = world.fact("OutsideFailed") => false,
        };
        assert_eq!(failed_over, fails_over, "{responses:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_carrier_s_redirect_is_followed_only_to_the_same_number() {
    for (number, followed) in [("+4930777777", true), ("+49900123456", false)] {
        let nowhere = ([127, 0, 0, 1], 9).into();
        let (mut carrier, gateway) = (Ua::new(nowhere).await, Ua::new(nowhere).await);
        let world = world_with_trunk(carrier.address.to_string()).await;
        let node = world.start(world.config()).await;
        let (_caller, _sound, .., invite) = sent_outside(&world, &node, &mut carrier).await;
        let moved =
            Message::response(&invite, 302, "carrier").with("Contact", format!("<{}>", gateway.uri(number)));
        carrier.send(&moved).await;
        let uri = tokio::select! {
            next = gateway.request(Method::Invite) => next.uri().map(str::to_owned),
            _ = world.fact("OutsideFailed") => None,
        };
        assert_eq!(uri, followed.then(|| gateway.uri(number)));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_carrier_that_closed_its_connection_gets_the_bye_on_a_new_one_from_the_listening_address() {
    let world = World::new().await;
    let node =
        world.start(MediaConfig { sip_listen: "127.0.0.2:0".parse().unwrap(), ..world.config() }).await;
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut carrier = Ua::on_tcp(tokio::net::TcpStream::connect(node.sip).await.unwrap());
    carrier.address = listener.local_addr().unwrap();
    carrier.call("4930111111", SALES, "closed-connection").await;
    world.fact("ContactQueueRequested").await;
    carrier.disconnect().await;
    node.shutdown.begin();
    let (stream, from) = tokio::time::timeout(PATIENCE, listener.accept()).await.unwrap().unwrap();
    assert_eq!(from.ip(), node.sip.ip());
    assert_eq!(Ua::on_tcp(stream).request(Method::Bye).await.call_id(), "closed-connection");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_carrier_is_given_its_minimum_registration_time_and_the_node_s_host_name() {
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let world = World::new().await;
    let mut operator = support::carrier::operator_with(&carrier);
    (operator.trunks[0].user, operator.trunks[0].registers) = ("northwind".to_owned(), true);
    world.revise(3, vec![DirectoryFact::OperatorDefined(operator)]).await;
    let node = world.start(MediaConfig { advertised_host: "sbc.test".to_owned(), ..world.config() }).await;
    carrier.peer = node.sip;
    let brief = carrier.request(Method::Register).await;
    carrier.send(&Message::response(&brief, 423, "carrier").with("Min-Expires", "1800")).await;
    let again = carrier.request(Method::Register).await;
    assert_eq!(again.value("expires"), Some("1800"));
    carrier.respond(&again, 200, false).await;
    let (ping, port) = (carrier.request(Method::Options).await, node.sip.port());
    assert_eq!(ping.value("contact"), Some(format!("<sip:northwind@sbc.test:{port}>").as_str()));
    assert!(ping.value("via").unwrap().starts_with(&format!("SIP/2.0/UDP sbc.test:{port};")));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bye_that_the_carrier_challenges_is_repeated_with_credentials() {
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let world = World::new().await;
    let mut operator = support::carrier::operator_with(&carrier);
    operator.trunks[0].user = "northwind".to_owned();
    world.revise(3, vec![DirectoryFact::OperatorDefined(operator)]).await;
    std::fs::write(world.dir.path().join("trk_carrier"), "hush").unwrap();
    let node =
        world.start(MediaConfig { trunk_password_dir: world.dir.path().to_owned(), ..world.config() }).await;
    carrier.peer = node.sip;
    carrier.call("4930111111", CLOSED, "challenged").await;
    let bye = carrier.request(Method::Bye).await;
    let challenge = "Digest realm=\"carrier\", nonce=\"n\"";
    carrier.send(&Message::response(&bye, 407, "caller").with("Proxy-Authenticate", challenge)).await;
    let again = carrier.request(Method::Bye).await;
    assert!(again.value("proxy-authorization").unwrap().contains("username=\"northwind\""));
    assert_eq!(again.cseq().unwrap().number, bye.cseq().unwrap().number + 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_carrier_hears_who_calls_through_which_number_and_how_far_the_call_may_go() {
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let world = world_with_trunk(carrier.address.to_string()).await;
    let node = world.start(world.config()).await;
    let (_caller, _sound, .., invite) = sent_outside(&world, &node, &mut carrier).await;
    let header = |name| invite.value(name).unwrap().to_owned();
    assert!(header("p-asserted-identity").starts_with("<sip:+4930111111@"), "{invite:?}");
    assert!(header("diversion").starts_with(&format!("<sip:+{OUTSIDE}@")), "{invite:?}");
    // The caller's INVITE had 70.
    assert_eq!(header("max-forwards"), "69");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ringing_of_a_carrier_that_wants_it_is_acknowledged_and_the_call_goes_on_behind_it() {
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let world = world_with_trunk(carrier.address.to_string()).await;
    let node = world.start(world.config()).await;
    let (caller, _sound, .., invite) = sent_outside(&world, &node, &mut carrier).await;
    assert_eq!(invite.value("supported"), Some("100rel, timer"));
    let contact = format!("<{}>", carrier.uri("phone"));
    let ringing = Message::response(&invite, 180, "phone");
    carrier.send(&ringing.with("Contact", contact).with("Require", "100rel").with("RSeq", "9")).await;
    let prack = carrier.request(Method::Prack).await;
    let number = invite.cseq().unwrap().number;
    assert_eq!(prack.value("rack"), Some(format!("9 {number} INVITE").as_str()));
    carrier.respond(&prack, 200, false).await;
    carrier.respond(&invite, 200, true).await;
    assert_eq!(carrier.request(Method::Ack).await.cseq().unwrap().number, number);
    world.fact("OutsideConnected").await;
    drop(caller);
    node.shutdown.begin();
    let bye = carrier.request(Method::Bye).await;
    assert!(bye.cseq().unwrap().number > prack.cseq().unwrap().number);
    carrier.respond(&bye, 200, false).await;
    node.served.await.unwrap().unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn of_two_phones_that_a_carrier_rings_for_one_call_the_second_answer_is_hung_up_on() {
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let world = world_with_trunk(carrier.address.to_string()).await;
    let node = world.start(world.config()).await;
    let (_caller, _sound, .., invite) = sent_outside(&world, &node, &mut carrier).await;
    carrier.respond(&invite, 200, true).await;
    carrier.request(Method::Ack).await;
    let second =
        Message::response(&invite, 200, "second").with("Contact", format!("<{}>", carrier.uri("second")));
    let second = second.with_body("application/sdp", carrier.sdp());
    carrier.send(&second).await;
    let to_second = |it: &Message| it.to_tag().as_deref() == Some("second");
    let ack = carrier.until(|it| it.method() == Some(&Method::Ack) && to_second(it)).await;
    assert_eq!(ack.cseq().unwrap().number, invite.cseq().unwrap().number);
    let bye = carrier.until(|it| it.method() == Some(&Method::Bye) && to_second(it)).await;
    carrier.respond(&bye, 200, false).await;
    world.fact("OutsideConnected").await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_whose_carrier_wants_to_acknowledge_the_ringing_hears_it_until_then() {
    let world = World::new().await;
    let node = world.start(MediaConfig { ring_ms: 3_000, ..world.config() }).await;
    let mut caller = Ua::new(node.sip).await;
    let invite = caller.invite("4930111111", SALES, "reliable").with("Require", "100rel");
    caller.send(&invite).await;
    let rings = |it: &Message| it.status() == Some(180);
    let ringing = caller.until(rings).await;
    assert_eq!(ringing.value("require"), Some("100rel"));
    let number = ringing.value("rseq").unwrap().to_owned();
    // The first may have been lost.
    assert_eq!(caller.until(rings).await.value("rseq"), Some(number.as_str()));
    let mut prack = caller.inside(Method::Prack, &invite, &ringing, 2);
    prack.push("RAck", "0 1 INVITE");
    assert_eq!(caller.exchange(&prack).await.status(), Some(481));
    let prack = caller.inside(Method::Prack, &invite, &ringing, 3).with("RAck", format!("{number} 1 INVITE"));
    assert_eq!(caller.exchange(&prack).await.status(), Some(200));
    let next = caller.until(|it| it.status() >= Some(180)).await;
    assert_eq!(next.status(), Some(200), "nothing is repeated any more");
    caller.ack(&invite, &next, 1).await;
    let bye = caller.inside(Method::Bye, &invite, &next, 4);
    assert_eq!(caller.exchange(&bye).await.status(), Some(200));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_hears_the_carriers_announcement_before_the_number_answers() {
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let world = world_with_trunk(carrier.address.to_string()).await;
    let node = world.start(world.config()).await;
    let (_caller, sound, .., invite) = sent_outside(&world, &node, &mut carrier).await;
    let mut announcement = Rtp::new();
    let contact = format!("<{}>", carrier.uri("phone"));
    let progress = Message::response(&invite, 183, "phone").with("Contact", contact);
    carrier.send(&progress.with_body("application/sdp", announcement.sdp())).await;
    announcement.to(&invite);
    assert!(announcement.reaches(&sound, 0x35));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_goes_through_the_next_trunk_when_the_first_is_out_of_order() {
    let (mut first, mut second) =
        (Ua::new("127.0.0.1:9".parse().unwrap()).await, Ua::new("127.0.0.1:9".parse().unwrap()).await);
    let world = world_with_trunk(first.address.to_string()).await;
    let trunks = [("trk_first", &first), ("trk_second", &second)]
        .map(|(name, it)| Trunk::new(id(name), it.address.to_string()));
    let operator = Operator { trunks: trunks.to_vec(), ..trunkline_model::samples::operator() };
    world.revise(3, vec![DirectoryFact::OperatorDefined(operator)]).await;
    let node = world.start(world.config()).await;
    second.peer = node.sip;
    let (_caller, _sound, .., invite) = sent_outside(&world, &node, &mut first).await;
    first.respond(&invite, 503, false).await;
    let invite = second.request(Method::Invite).await;
    second.respond(&invite, 200, true).await;
    world.fact("OutsideConnected").await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_without_an_offer_gets_one_and_is_heard_where_the_acknowledgement_says() {
    let (_world, node) = World::with_node().await;
    let (mut caller, sound) = (Ua::new(node.sip).await, Rtp::new());
    let mut invite = caller.invite("4930111111", SALES, "late-offer");
    invite.headers.retain(|(name, _)| name != "Content-Type");
    invite.body.clear();
    let ok = caller.exchange(&invite).await;
    assert!(String::from_utf8_lossy(&ok.body).contains("m=audio "), "{ok:?}");
    let ack = caller.inside(Method::Ack, &invite, &ok, 1).with_body("application/sdp", sound.sdp());
    caller.send(&ack).await;
    assert_eq!(sound.hear().len(), 160);

    // The same within the call: the next description has a higher version (RFC 3264 §8).
    let again = caller.inside(Method::Invite, &invite, &ok, 2);
    let next = caller.exchange(&again).await;
    let version = |message: &Message| {
        let text = String::from_utf8_lossy(&message.body).into_owned();
        let origin = text.lines().find_map(|line| line.strip_prefix("o=")).unwrap().to_owned();
        origin.split(' ').nth(2).unwrap().parse::<u64>().unwrap()
    };
    assert!(version(&next) > version(&ok));
    let moved = Rtp::new();
    let ack = caller.inside(Method::Ack, &invite, &ok, 2).with_body("application/sdp", moved.sdp());
    caller.send(&ack).await;
    assert_eq!(moved.hear().len(), 160);
    let bye = caller.inside(Method::Bye, &invite, &ok, 3);
    assert_eq!(caller.exchange(&bye).await.status(), Some(200));

    // What is over is unknown (RFC 3261 §12.2.2).
    let late = caller.inside(Method::Bye, &invite, &ok, 4);
    assert_eq!(caller.exchange(&late).await.status(), Some(481));
    node.stop().await;
}

/// The carrier may tell the number to those that it trusts (RFC 3325 §7). Clients read the facts.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_withheld_number_is_in_no_byte_that_is_stored() {
    let (world, node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    // From and Contact, Call-ID, Privacy, and whether another node could continue the call.
    let calls = [
        ("anonymous", "asserted-only", "id", true),
        ("+4930777888", "in-from", "id", true),
        ("030777888", "national", "header", true),
        ("+4930777888", "030777888-1@carrier.test", "id", false),
        ("+4930555444", "shown", "none", true),
    ];
    for (nth, (from, call_id, privacy, continues)) in calls.into_iter().enumerate() {
        let asserted = if privacy == "none" { from } else { "+4930777888" };
        let mut invite = caller.invite(from, SALES, call_id);
        invite = invite
            .with("P-Asserted-Identity", format!("<sip:{asserted}@carrier.test>"))
            .with("Privacy", privacy);
        let ok = caller.establish(&invite).await;
        let answered = |it: &Recorded<ContactFact>| match &it.fact {
            ContactFact::LegAnswered { dialog, .. } => Some(dialog.is_some()),
            _ => None,
        };
        let facts =
            world.facts_until("answer", |facts| facts.iter().filter_map(answered).count() > nth).await;
        assert_eq!(facts.iter().filter_map(answered).nth(nth), Some(continues), "{call_id}");
        caller.bye(&invite, &ok).await;
    }
    world.ended(calls.len()).await;
    // The records as they are stored, because `Debug` hides personal fields.
    let end = world.log.end(LogName::Contacts, Cell(0)).await.unwrap();
    let mut records = world.log.read(LogName::Contacts, Cell(0), ReadFrom::Start).await.unwrap();
    let mut bytes = String::new();
    loop {
        let stored = records.next().await.unwrap();
        bytes += &String::from_utf8_lossy(&stored.record.payload);
        if Some(stored.position) == end {
            break;
        }
    }
    assert!(bytes.contains("sip:+4930555444@"), "the search finds a number that is shown");
    assert!(!bytes.contains("777888"));
    node.stop().await;
}
