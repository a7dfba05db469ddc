//! Guessed and short SIP passwords.

use md5::{Digest as _, Md5};
use trunkline_media::sip::message::{Message, Method};
use trunkline_model::facts::{Agent, DirectoryFact};
use trunkline_model::samples;

use crate::support::ua::Ua;
use crate::support::*;

const FAILED: &str = "trunkline_media_sip_authentications_failed_total";

/// Registers, as a proxy for the phone at `behind` if that is given. Returns the final response.
async fn register(ua: &mut Ua, user: &str, password: &str, behind: Option<&str>) -> Message {
    let via = ua.via();
    let mut register = Message::request(Method::Register, "sip:trunkline")
        .with("Call-ID", hex::encode(Md5::digest(&via)))
        .with("Via", via)
        .with("Max-Forwards", "70")
        .with("From", format!("<sip:{user}@trunkline>;tag=phone"))
        .with("To", format!("<sip:{user}@trunkline>"))
        .with("CSeq", "1 REGISTER")
        .with("Contact", format!("<{}>", ua.uri(user)));
    if let Some(ip) = behind {
        register.push("Via", format!("SIP/2.0/UDP 192.168.1.2;branch=z9hG4bKphone;received={ip}"));
    }
    ua.with_password(register, user, password).await;
    ua.answer(Method::Register).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_guesser_is_throttled_also_with_the_right_password_and_the_real_phone_is_not() {
    let (_world, node) = World::with_node().await;
    let (mut guesser, mut checked_count) = (Ua::at("127.0.0.66", node.sip).await, 0);
    // A pause of the machine forgives some guesses, so the loop ends by the answers.
    loop {
        let answer = register(&mut guesser, "anna", "guess", None).await;
        if answer.status() == Some(403) {
            checked_count += 1;
            assert!(checked_count < 20);
            continue;
        }
        assert_eq!(answer.status(), Some(480));
        assert!(answer.value("retry-after").unwrap().parse::<u32>().unwrap() <= 61);
        break;
    }
    assert_eq!(register(&mut guesser, "anna", ANNA_PASSWORD, None).await.status(), Some(480));
    assert_eq!(register(&mut guesser, "zoe", "guess", None).await.status(), Some(403));
    let mut phone = Ua::new(node.sip).await;
    assert_eq!(register(&mut phone, "anna", ANNA_PASSWORD, None).await.status(), Some(200));
    let counts =
        ["throttled 2".to_owned(), "unknown_user 1".to_owned(), format!("wrong_password {checked_count}")];
    assert_eq!(by_reason(&node, FAILED), counts);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_short_password_works_only_from_private_networks() {
    let world = World::new().await;
    let sip_ha1_md5 = hex::encode(Md5::digest("ben:trunkline:pw"));
    let ben = Agent { sip_ha1_md5, sip_password_short: true, ..samples::agent("ben") };
    let sip_ha1_md5 = hex::encode(Md5::digest("cora:trunkline:kT7-wq2Lx9Rb"));
    let cora = DirectoryFact::AgentDefined(Agent { sip_ha1_md5, ..samples::agent("cora") });
    world.define(vec![samples::revision(2, 0), DirectoryFact::AgentDefined(ben), cora]).await;
    let node = world.start(world.config()).await;
    let mut ua = Ua::new(node.sip).await;
    for (user, password, behind, status) in [
        ("ben", "pw", None, 200),
        ("ben", "pw", Some("10.1.2.3"), 200),
        ("ben", "pw", Some("203.0.113.9"), 403),
        ("ben", "pw", Some("2001:db8::9"), 403),
        ("cora", "kT7-wq2Lx9Rb", Some("203.0.113.9"), 200),
        // Her password's length is not stored.
        ("anna", ANNA_PASSWORD, Some("203.0.113.9"), 403),
    ] {
        assert_eq!(
            register(&mut ua, user, password, behind).await.status(),
            Some(status),
            "{user} {behind:?}"
        );
    }
    assert_eq!(by_reason(&node, FAILED), ["short_password 3"]);
    node.stop().await;
}
