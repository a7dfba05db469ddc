//! Callers and phones on IPv6. Tones prove who hears whom.

use crate::support;

use support::phone::{offer_until_it_rings, register};
use support::rtp::Rtp;
use support::ua::Ua;
use support::*;
use trunkline_media::MediaConfig;
use trunkline_media::sip::message::{Message, Method};

const CALLER: &str = "4930111111";

fn text(message: &Message) -> String {
    String::from_utf8_lossy(&message.to_bytes()).into_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_on_one_kind_of_address_and_an_agent_on_the_other_hear_each_other() {
    for (caller_ip, phone_ip) in [("::1", "127.0.0.1"), ("127.0.0.1", "::1")] {
        let world = World::new().await;
        let mut node =
            world.start(MediaConfig { ipv6: Some("::1".parse().unwrap()), ..world.config() }).await;
        let at = |ip: &str| format!("{}:{}", if ip == "::1" { "[::1]" } else { ip }, node.sip.port());
        let (caller_peer, phone_peer) = (at(caller_ip), at(phone_ip));
        let mut caller = Ua::at(caller_ip, caller_peer.parse().unwrap()).await;
        let mut sound = Rtp::at(caller_ip);
        let (invite, ok) = caller.call_with(CALLER, SALES, "one-kind", sound.sdp()).await;
        assert_eq!(ok.value("contact"), Some(format!("<sip:{caller_peer}>").as_str()));
        sound.to(&ok);

        let contact_id = world.queued().await;
        let phone = Ua::at(phone_ip, phone_peer.parse().unwrap()).await;
        register(&world, &phone).await;
        let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
        assert!(
            ringing.value("via").unwrap().contains(&format!("SIP/2.0/UDP {phone_peer};")),
            "{}",
            text(&ringing)
        );
        assert_eq!(ringing.value("contact"), Some(format!("<sip:{phone_peer}>").as_str()));
        let mut anna = phone.pick_up(&ringing, Rtp::at(phone_ip)).await;
        world.fact("ContactConnected").await;
        assert!(sound.reaches(&anna, 0x21) && anna.reaches(&sound, 0x35), "{caller_ip} and {phone_ip}");

        caller.bye(&invite, &ok).await;
        phone.accept(Method::Bye).await;
        world.ended(1).await;
        node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn audio_on_a_kind_of_address_that_the_node_has_not_is_refused() {
    let (_world, node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    let mut invite = caller.invite(CALLER, SALES, "no-ipv6");
    invite.body = Rtp::at("::1").sdp();
    assert_eq!(caller.exchange(&invite).await.status(), Some(488));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_on_ipv6_alone_takes_calls() {
    let world = World::new().await;
    let node = world.start(MediaConfig { sip_listen: "[::1]:0".parse().unwrap(), ..world.config() }).await;
    let mut caller = Ua::at("::1", node.sip).await;
    let mut sound = Rtp::at("::1");
    let (_, ok) = caller.call_with(CALLER, SALES, "ipv6-alone", sound.sdp()).await;
    assert!(text(&ok).contains("c=IN IP6 ::1\r\n"), "{}", text(&ok));
    sound.to(&ok);
    assert!(!sound.hear().is_empty(), "the greeting");
}
