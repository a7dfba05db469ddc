//! Signalling over TLS, and audio over SRTP: phones, callers and carriers. Tones prove who hears whom.

use super::registration::Phone;
use crate::support;

use support::carrier::{sent_outside, world_with_trunk};
use support::phone::{offer, offer_until_it_rings, phone};
use support::rtp::Rtp;
use support::tls::Files;
use support::ua::Ua;
use support::*;
use tokio::net::TcpListener;
use trunkline_media::MediaConfig;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media::wire::sdes::Suite;
use trunkline_model::vocabulary::*;

const CALLER: &str = "4930111111";

/// A world, a node in it with TLS, and the certificates.
async fn secured_node() -> (World, Node, Files) {
    let world = World::new().await;
    let files = Files::make(world.dir.path(), &[("node", &["127.0.0.1"])]);
    let node = world.start(MediaConfig { sip_tls: files.config("node"), ..world.config() }).await;
    (world, node, files)
}

fn body(message: &Message) -> String {
    String::from_utf8_lossy(&message.body).into_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_with_srtp_and_a_phone_without_it_hear_each_other() {
    for suite in Suite::ALL {
        let (world, mut node) = World::with_node().await;
        let (mut caller, mut sound) = (Ua::new(node.sip).await, Rtp::secured(suite, 7));
        let (_, ok) = caller.call_with(CALLER, SALES, "mixed", sound.sdp()).await;
        let answer = body(&ok);
        assert!(answer.contains(" RTP/SAVP 0 101\r\n") && answer.contains(suite.name()), "{answer}");
        sound.to(&ok);
        assert!(!sound.hear().is_empty(), "the greeting");
        let contact_id = world.queued().await;
        let phone = phone(&world, &node).await;
        let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
        let mut anna = phone.pick_up(&ringing, Rtp::new()).await;
        world.fact("ContactConnected").await;
        assert!(sound.reaches(&anna, 0x21) && anna.reaches(&sound, 0x35), "{}", suite.name());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_offer_whose_encryption_the_node_does_not_have_is_refused() {
    let (_world, node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    let offer = String::from_utf8(Rtp::secured(Suite::Sha1Tag80, 7).sdp()).unwrap();
    for (nth, lines) in
        [offer.replace("AES_CM_128_HMAC_SHA1_80", "F8_128_HMAC_SHA1_80"), offer.replace("a=crypto", "a=x")]
            .into_iter()
            .enumerate()
    {
        let mut invite = caller.invite(CALLER, SALES, &format!("no-suite-{nth}"));
        invite.body = lines.into_bytes();
        assert_eq!(caller.exchange(&invite).await.status(), Some(488));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_that_registers_over_tls_is_called_on_its_connection_with_keys_of_its_own() {
    let (world, mut node, files) = secured_node().await;
    let tls = node.sip_tls.unwrap();
    let (mut caller, mut sound) = (files.phone(tls).await, Rtp::secured(Suite::Sha1Tag32, 7));
    let (invite, ok) = caller.call_with(CALLER, SALES, "secured", sound.sdp()).await;
    assert_eq!(ok.value("contact"), Some(format!("<sip:{tls};transport=tls>").as_str()));
    sound.to(&ok);
    let contact_id = world.queued().await;

    // The phone names an address at which it cannot be reached, as one behind a NAT does.
    let mut phone = Phone::of(files.phone(tls).await);
    let registered = phone.register_at("<sips:anna@192.0.2.7:5061>").await;
    assert_eq!(registered.status(), Some(200));
    assert_eq!(
        registered.value("contact"),
        Some("<sips:anna@192.0.2.7:5061>;expires=540"),
        "shorter than the idle time"
    );
    let phone = phone.into_ua();
    let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
    assert_eq!(ringing.uri(), Some("sips:anna@192.0.2.7:5061"));
    assert!(ringing.value("via").unwrap().starts_with(&format!("SIP/2.0/TLS {tls};")), "{ringing:?}");
    assert_eq!(ringing.value("contact"), Some(format!("<sips:{tls}>").as_str()));
    let offer = body(&ringing);
    assert!(offer.contains(" RTP/SAVP 0 8 9 101\r\n") && !offer.contains("RTP/AVP"), "{offer}");
    assert!(Suite::ALL.iter().all(|suite| offer.contains(suite.name())), "{offer}");
    let caller_key = body(&ok).lines().find_map(|line| line.split_once("inline:").map(|it| it.1.to_owned()));
    assert!(!offer.contains(&caller_key.unwrap()), "each leg has its own key");

    let mut anna = phone.pick_up(&ringing, Rtp::secured(Suite::Sha1Tag80, 9)).await;
    world.fact("ContactConnected").await;
    assert!(sound.reaches(&anna, 0x21) && anna.reaches(&sound, 0x35));

    caller.bye(&invite, &ok).await;
    phone.accept(Method::Bye).await;
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::Completed]);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_whose_tls_connection_has_ended_is_not_waited_for() {
    let (world, mut node, files) = secured_node().await;
    let mut caller = Ua::new(node.sip).await;
    caller.call(CALLER, SALES, "gone-phone").await;
    let contact_id = world.queued().await;
    let mut phone = Phone::of(files.phone(node.sip_tls.unwrap()).await);
    assert_eq!(phone.register_anna().await, Some(200));
    phone.into_ua().disconnect().await;
    node.rpc.offer_contact(offer(&contact_id, 1, 1)).await.unwrap();
    world.fact("OfferFailed").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_number_outside_is_called_through_a_carrier_over_tls() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let world = world_with_trunk(format!("sips:localhost:{}", address.port())).await;
    let files = Files::make(world.dir.path(), &[("node", &["127.0.0.1"]), ("carrier", &["localhost"])]);
    let config = MediaConfig { sip_tls: files.config("node"), ..world.config() };
    let (node, carrier) = tokio::join!(world.start(config), files.carrier(&listener, "carrier"));
    let mut carrier = carrier.expect("the node takes the certificate");
    carrier.accept(Method::Options).await;

    let (_caller, mut sound, .., called) = sent_outside(&world, &node, &mut carrier).await;
    let uri = called.uri().unwrap().to_ascii_lowercase();
    assert_eq!(uri, format!("sip:+4930777777@localhost:{};transport=tls", address.port()));
    let mut other = carrier.pick_up(&called, Rtp::secured(Suite::Sha1Tag80, 9)).await;
    world.fact("OutsideConnected").await;
    assert!(sound.reaches(&other, 0x21) && other.reaches(&sound, 0x35));
    carrier.hang_up(&called, 1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_carrier_with_a_certificate_for_another_name_is_not_talked_to_and_the_node_says_why() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let world = world_with_trunk(format!("sips:localhost:{}", listener.local_addr().unwrap().port())).await;
    let files =
        Files::make(world.dir.path(), &[("node", &["127.0.0.1"]), ("carrier", &["sip.other.example"])]);
    let config = MediaConfig { sip_tls: files.config("node"), ..world.config() };
    let (node, _) = tokio::join!(world.start(config), files.carrier(&listener, "carrier"));
    let said = async {
        loop {
            let remarks = node.health.remarks();
            if let Some((_, remark)) = remarks.into_iter().find(|(name, _)| name == "media/trunks") {
                return remark;
            }
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    };
    let said = tokio::time::timeout(PATIENCE, said).await.expect("a remark in time");
    assert!(said.starts_with("trk_carrier cannot be reached: ") && said.contains("localhost"), "{said}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_renewed_certificate_is_used_for_the_next_connection_and_strangers_get_none() {
    let (_world, node, files) = secured_node().await;
    let tls = node.sip_tls.unwrap();
    let certificate = async || {
        let stream = files.connect(tls).await;
        stream.get_ref().1.peer_certificates().unwrap()[0].to_vec()
    };
    let first = certificate().await;
    files.renew("node", &["127.0.0.1"]);
    let renewed = async { while certificate().await == first {} };
    tokio::time::timeout(PATIENCE, renewed).await.expect("the new certificate in time");

    // Plain SIP on the port for TLS ends the connection.
    let mut plain = tokio::net::TcpStream::connect(tls).await.unwrap();
    tokio::io::AsyncWriteExt::write_all(&mut plain, b"OPTIONS sip:x SIP/2.0\r\n\r\n").await.unwrap();
    let mut rest = Vec::new();
    let read = tokio::io::AsyncReadExt::read_to_end(&mut plain, &mut rest);
    let _ = tokio::time::timeout(PATIENCE, read).await.expect("the node closes the connection");
    assert!(!rest.starts_with(b"SIP/2.0"), "no answer in the clear");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_carrier_s_certificate_may_name_its_domain_in_a_sip_uri_or_in_the_common_name_alone() {
    let dir = tempfile::tempdir().unwrap();
    let files = Files::make(dir.path(), &[("node", &["127.0.0.1"]), ("carrier", &["other.test"])]);
    let certificates = trunkline_media::sip::tls::Certificates::open(&files.config("node")).unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    for (common_name, alternative_names, accepted) in [
        ("other.test", "DNS:carrier.test", true),
        ("other.test", "URI:sip:Carrier.test", true),
        ("carrier.test", "", true),
        ("other.test", "", false),
        ("carrier.test", "DNS:other.test", false),
        ("other.test", "URI:sip:anna@carrier.test", false),
        ("other.test", "URI:https://carrier.test", false),
    ] {
        files.reissue("carrier", common_name, alternative_names);
        let stream = tokio::net::TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        let (connected, _) =
            tokio::join!(certificates.connect("carrier.test", stream), files.carrier(&listener, "carrier"));
        assert_eq!(connected.is_ok(), accepted, "{common_name} {alternative_names}");
    }
}
