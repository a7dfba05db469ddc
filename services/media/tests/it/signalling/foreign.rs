//! Messages and programs by others: the SIP torture messages, and sipp as a caller and as an agent's phone.

use crate::support;

use std::path::{Path, PathBuf};
use std::process::Stdio;

use support::ua::Ua;
use support::*;
use tokio::process::Command;
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;

/// A folder of the external test data.
fn data(name: &str) -> PathBuf {
    let root = std::env::var("TRUNKLINE_DATA")
        .unwrap_or_else(|_| concat!(env!("CARGO_MANIFEST_DIR"), "/../../../shared/data").to_owned());
    let path = Path::new(&root).join(name);
    assert!(path.is_dir(), "{} is not there: set TRUNKLINE_DATA", path.display());
    path
}

fn files(dir: &Path, into: &mut Vec<PathBuf>) {
    let mut entries: Vec<PathBuf> = std::fs::read_dir(dir).unwrap().map(|e| e.unwrap().path()).collect();
    entries.sort();
    for path in entries {
        if path.is_dir() {
            files(&path, into);
        } else {
            into.push(path);
        }
    }
}

/// Checks that an OPTIONS is still answered.
async fn alive(ua: &mut Ua, what: &str) {
    let wanted = format!("alive-{what}");
    let options = ua.options(&wanted);
    ua.send(&options).await;
    let answer = ua.until(|m| m.call_id() == wanted).await;
    assert_eq!(answer.status(), Some(200), "behind {what}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the outside data"]
async fn whatever_comes_the_node_lives_and_takes_the_next_call() {
    let data = data("sip-messages");
    let (world, node) = World::with_node().await;
    let mut ua = Ua::new(node.sip).await;
    let mut messages = Vec::new();
    for dir in ["rfc4475", "kamailio", "pjsip-seeds"] {
        files(&data.join(dir), &mut messages);
    }
    assert!(messages.len() > 100, "only {} messages", messages.len());
    for path in &messages {
        let bytes = std::fs::read(path).unwrap();
        let bytes = &bytes[..bytes.len().min(60_000)];
        ua.raw(bytes).await;
        // Cut in half, and with one byte changed, over UDP.
        ua.raw(&bytes[..bytes.len() / 2]).await;
        let mut turned = bytes.to_vec();
        if let Some(byte) = turned.get_mut(bytes.len() / 3) {
            *byte ^= 0xff;
        }
        ua.raw(&turned).await;
        // And over TCP, where the rest of the stream cannot be read.
        let mut stream = tokio::net::TcpStream::connect(node.sip).await.unwrap();
        let _ = tokio::io::AsyncWriteExt::write_all(&mut stream, bytes).await;
        drop(stream);
        alive(&mut ua, &path.file_name().unwrap().to_string_lossy().replace(' ', "-")).await;
    }
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930111111", SALES, "behind-the-garbage").await;
    caller.bye(&invite, &ok).await;
    let facts = world
        .facts_until("the call behind the garbage", |facts| {
            let arrived = facts.iter().find(|f| matches!(&f.fact, ContactFact::ContactArrived { sip_call_id, .. } if sip_call_id == "behind-the-garbage"));
            arrived.is_some_and(|arrived| {
                facts.iter().any(|f| {
                    f.meta.stream == arrived.meta.stream && matches!(f.fact, ContactFact::ContactEnded { .. })
                })
            })
        })
        .await;
    assert!(!facts.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the outside data"]
async fn the_valid_messages_of_rfc_4475_are_answered_and_the_invalid_ones_refused() {
    let data = data("sip-messages/rfc4475");
    let (_world, node) = World::with_node().await;
    let expected = [
        // Valid (§3.1.1): answered like any request. `wsinv` is inside a dialog that does not exist.
        ("wsinv", "481"),
        ("intmeth", "501"),
        ("escnull", "401"),
        ("esc02", "501"),
        ("longreq", "404"),
        ("dblreq", "401"),
        ("transports", "200"),
        ("mpart01", "405"),
        // Invalid (§3.1.2).
        ("badinv01", "400"),
        ("ncl", "400"),
        ("scalar02", "400"),
        ("ltgtruri", "400"),
        ("lwsstart", "400"),
        ("trws", "400"),
        ("badvers", "505"),
        ("mismatch02", "400"),
        // Well-formed, with a meaning that is unusual (§3.3).
        ("insuf", "400"),
        ("unkscm", "416"),
        ("bext01", "420"),
        ("regaut01", "403"),
        ("multi01", "400"),
        ("zeromf", "200"),
        ("cparam02", "401"),
        ("regescrt", "401"),
        // RFC 2543's syntax (§3.4) is accepted. The dialled number is unknown.
        ("inv2543", "404"),
    ];
    let mut wrong = Vec::new();
    for (name, then) in expected {
        let bytes = std::fs::read(data.join(format!("{name}.dat"))).unwrap();
        let ua = Ua::new(node.sip).await;
        // Over UDP the answer goes to the port in Via. `rport` makes it come back to this socket.
        let text = String::from_utf8_lossy(&bytes).into_owned();
        let with_rport = add_rport(&bytes);
        ua.raw(&with_rport).await;
        let got = ua.until(|it| it.status() != Some(100)).await.status().unwrap().to_string();
        if got != then {
            wrong.push(format!("{name}: {then} expected, {got} came\n{}", &text[..text.len().min(200)]));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n---\n"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_kind_of_valid_syntax_in_rfc_4475_gets_the_answer_of_a_plain_request() {
    let (_world, node) = World::with_node().await;
    let plain = "OPTIONS sip:desk@pbx.test SIP/2.0\r\nVia: SIP/2.0/UDP gw.test;rport;branch=z9hG4bKNTH\r\n\
        From: <sip:gw@gw.test>;tag=9\r\nTo: <sip:desk@pbx.test>\r\nCall-ID: NTH\r\nCSeq: 4 OPTIONS\r\nl: 0\r\n\r\n";
    let long = format!("From: \"{0}\" <sip:{0}@gw.test>;tag={0}", "x".repeat(900));
    for (nth, (kind, from, to, status)) in [
        ("wsinv", "<sip:gw@gw.test>;tag=9", "\"G \\\\\\\"\"  <sip:gw@gw.test>\r\n ;\r\n\ttag = 9", 200),
        (
            "wsinv",
            "SIP/2.0/UDP gw.test;rport;branch=",
            "SIP / 2.0\r\n /UDP gw.test : 5062 ; rport ; branch = ",
            200,
        ),
        ("wsinv", "CSeq: 4 ", "cseq : 0004\r\n ", 200),
        ("wsinv", "To: <sip:desk@pbx.test>", "t :\r\n sip:desk@pbx.test ; tag = 1", 481),
        ("intmeth", "OPTIONS", "!odd-Method_*+`.%'~", 501),
        ("intmeth", "sip:desk@", "sip:a_b.(c!d)&e'f$/g?,/;;*:&h+i=1,j!*k$@", 200),
        ("intmeth", "From: <sip:gw@", "From: to~ken` +_'*%!.- <sip:g?w;x=1@", 200),
        ("esc01", "sip:desk@", "sip:sips%3Adesk%40pbx.test@", 200),
        ("escnull", "sip:gw@", "sip:g-%00-w@", 200),
        ("esc02", "OPTIONS", "OPTI%4FNS", 501),
        ("lwsdisp", "From: <", "From: gateway<", 200),
        ("longreq", "From: <sip:gw@gw.test>;tag=9", long.as_str(), 200),
        ("dblreq", "l: 0\r\n\r\n", "l: 0\r\n\r\nBYE sip:desk@pbx.test SIP/2.0\r\n\r\n", 200),
        ("semiuri", "OPTIONS sip:desk@", "OPTIONS sip:desk;via=a%40b.test@", 200),
        (
            "transports",
            "From:",
            "Via: SIP/2.0/SCTP a.test;branch=z9hG4bKa, SIP/2.0/NEW b.test;branch=z9hG4bKb\r\nFrom:",
            200,
        ),
        (
            "mpart01",
            "l: 0\r\n\r\n",
            "c: multipart/mixed;boundary=b\r\n\r\n--b\r\n\r\n\0\u{1}\r\n--b--\r\n",
            200,
        ),
    ]
    .into_iter()
    .enumerate()
    {
        assert!(plain.contains(from), "{kind}");
        let ua = Ua::new(node.sip).await;
        ua.raw(plain.replace(from, to).replace("NTH", &nth.to_string()).as_bytes()).await;
        assert_eq!(ua.next().await.status(), Some(status), "{kind}: {to}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_response_with_an_empty_or_unusual_reason_phrase_is_accepted() {
    for reason in ["", "= 10 % \u{43e}\u{43a} <ok>; \"yes\""] {
        let (world, mut node) = World::with_node().await;
        Ua::new(node.sip).await.call("4930111111", SALES, "phrases").await;
        let contact_id = world.queued().await;
        let phone = support::phone::phone(&world, &node).await;
        let invite = support::phone::offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
        let mut ringing = trunkline_media::sip::message::Message::response(&invite, 180, "phone");
        ringing.start =
            trunkline_media::sip::message::Start::Response { status: 180, reason: reason.to_owned() };
        phone.send(&ringing).await;
        world.fact("OfferAlerting").await;
    }
}

/// The same bytes, with `;rport` in the first Via.
fn add_rport(bytes: &[u8]) -> Vec<u8> {
    let via = bytes
        .windows(4)
        .position(|it| it.eq_ignore_ascii_case(b"\nvia") || it.eq_ignore_ascii_case(b"\nv: "));
    let via = via.expect("every request has a Via") + 1;
    // The value may be folded.
    let ends = |it: &[u8]| it[0] == b';' || (it.starts_with(b"\r\n") && !matches!(it[2], b' ' | b'\t'));
    let end = via + bytes[via..].windows(3).position(ends).unwrap();
    [&bytes[..end], b";rport", &bytes[end..]].concat()
}

/// The registration of a phone, as a sipp scenario.
const REGISTER: &str = r#"<?xml version="1.0" encoding="UTF-8" ?>
<scenario name="register">
  <send><![CDATA[
REGISTER sip:trunkline SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch]
Max-Forwards: 70
From: <sip:anna@trunkline>;tag=[call_number]
To: <sip:anna@trunkline>
Call-ID: [call_id]
CSeq: 1 REGISTER
Contact: <sip:anna@[local_ip]:[local_port]>
Expires: 60
Content-Length: 0

]]></send>
  <recv response="401" auth="true"></recv>
  <send><![CDATA[
REGISTER sip:trunkline SIP/2.0
Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=[branch]
Max-Forwards: 70
From: <sip:anna@trunkline>;tag=[call_number]
To: <sip:anna@trunkline>
Call-ID: [call_id]
CSeq: 2 REGISTER
Contact: <sip:anna@[local_ip]:[local_port]>
Expires: 60
[authentication username=anna password=secret]
Content-Length: 0

]]></send>
  <recv response="200"></recv>
</scenario>
"#;

fn sipp(world: &World, args: &[&str]) -> Command {
    let mut command = Command::new("sipp");
    command
        .args(["-i", "127.0.0.1", "-nostdin", "-timeout", "30", "-timeout_error"])
        .args(args)
        .current_dir(world.dir.path())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true);
    command
}

/// Runs sipp to its end. Its exit code decides.
async fn succeeds(mut command: Command) {
    let run = command.output().await.unwrap();
    let text = String::from_utf8_lossy(&run.stdout).into_owned();
    let tail = &text[text.len().saturating_sub(2_500)..];
    assert!(run.status.success(), "{tail}\n{}", String::from_utf8_lossy(&run.stderr));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs sipp"]
async fn sipp_registers_as_a_phone_and_answers_a_sipp_caller() {
    let (world, mut node) = World::with_node().await;
    std::fs::write(world.dir.path().join("register.xml"), REGISTER).unwrap();
    let (sip, port) = (node.sip.to_string(), free_port());
    succeeds(sipp(&world, &["-sf", "register.xml", "-p", &port, "-m", "1", &sip])).await;
    let mut phone = sipp(&world, &["-sn", "uas", "-p", &port, "-m", "1"]);
    let phone = tokio::spawn(async move { phone.output().await.unwrap() });
    let caller = sipp(&world, &["-sn", "uac", "-s", SALES, "-d", "3000", "-m", "1", &sip]);
    let caller = tokio::spawn(succeeds(caller));
    let contact_id = world.queued().await;
    for number in 1..100 {
        node.rpc.offer_contact(support::phone::offer(&contact_id, number, 1)).await.unwrap();
        // sipp may still be opening its port. This offer then fails, and the next one rings.
        let facts = world
            .facts_until("the offer's end", |facts| {
                facts.iter().any(|f| match &f.fact {
                    ContactFact::OfferFailed { offer_id, .. }
                    | ContactFact::OfferAlerting { offer_id, .. } => {
                        offer_id.as_str() == format!("ofr_{number}")
                    }
                    _ => false,
                })
            })
            .await;
        if names(&facts).contains(&"OfferAlerting") {
            break;
        }
    }
    caller.await.unwrap();
    let phone = phone.await.unwrap();
    assert!(phone.status.success(), "{}", String::from_utf8_lossy(&phone.stdout));
    let facts = world.ended(1).await;
    assert_eq!(causes(&facts), [ContactEndCause::Completed]);
    assert!(names(&facts).contains(&"ContactConnected"));
}

/// A port that was free a moment ago. sipp cannot choose a port and report it.
fn free_port() -> String {
    let socket = std::net::UdpSocket::bind("127.0.0.1:0").unwrap();
    socket.local_addr().unwrap().port().to_string()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs sipp"]
async fn sipp_calls_over_udp_and_tcp_reach_the_queue() {
    let (world, node) = World::with_node().await;
    for (transport, ended) in [("u1", 10), ("t1", 20)] {
        let sip = node.sip.to_string();
        let args = ["-sn", "uac", "-s", SALES, "-t", transport, "-m", "10", "-r", "20", "-d", "500", &sip];
        succeeds(sipp(&world, &args)).await;
        let facts = world.ended(ended).await;
        let queued = names(&facts).iter().filter(|name| **name == "ContactQueueRequested").count();
        assert_eq!(queued, ended);
        assert_eq!(causes(&facts), vec![ContactEndCause::Abandoned; ended]);
    }
}
