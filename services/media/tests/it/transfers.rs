//! Blind and warm transfer, consultation and conference. Tones prove the audio paths.

use crate::support;

use support::centre::{ANNA, CALLER, Centre, Desk, OTHER, register};
use support::rtp::Rtp;
use support::*;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media_api::v1::*;
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;

fn join(contact_id: &ContactId) -> JoinCallRequest {
    JoinCallRequest { contact_id: contact_id.to_string(), agent_id: "agt_anna".to_owned() }
}

fn hand_over(contact_id: &ContactId) -> HandOverCallRequest {
    HandOverCallRequest { contact_id: contact_id.to_string(), agent_id: "agt_anna".to_owned() }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_is_handed_on_to_a_colleague_with_what_the_agent_noted() {
    let mut centre = Centre::new().await;
    let ben = register(&centre.world, &centre.node, "ben").await;
    let request = TransferCallRequest {
        to_agent_id: "agt_ben".to_owned(),
        note: "wants the \"blue\" one".to_owned(),
        ..centre.transfer()
    };
    let ask = async { while centre.node.calls.transfer_call(request.clone()).await.is_err() {} };
    tokio::time::timeout(PATIENCE, ask).await.unwrap();
    centre.anna.ua.accept(Method::Bye).await;
    let owned = |it: &Recorded<ContactFact>| {
        matches!(&it.fact, ContactFact::ContactQueueRequested { visit: 2, owner: Some(owner), keeps_place: true, .. }
            if owner.agent_id.as_str() == "agt_ben")
    };
    centre.world.facts_until("place for Ben", |facts| facts.iter().any(owned)).await;
    let mut ben = centre.ben_answers(ben, 2).await;
    assert_eq!(ben.ringing.value("subject"), Some("wants the \"blue\" one"));
    assert!(centre.sound.reaches(&ben.sound, CALLER) && ben.sound.reaches(&centre.sound, OTHER));
    assert!(!centre.sound.reaches_at_once(&centre.anna.sound, CALLER), "Anna has left");
    let told = [
        "ContactDisconnected",
        "ContactTransferred",
        "ContactDescribed",
        "ContactQueueRequested",
        "LegAnswered",
        "ContactConnected",
        "ContactDisconnected",
        "ContactEnded",
    ];
    centre.ends(&told).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_agent_consults_a_colleague_joins_the_three_and_leaves() {
    let mut centre = Centre::new().await;
    let mut ben = centre.consult_ben().await;
    centre.world.fact("ConsultationBegan").await;
    assert!(centre.anna.sound.reaches(&ben.sound, ANNA) && ben.sound.reaches(&centre.anna.sound, OTHER));
    assert!(!centre.anna.sound.reaches_at_once(&centre.sound, ANNA), "the caller hears music");
    assert!(!centre.sound.reaches_at_once(&ben.sound, CALLER), "the caller is not heard");

    centre.node.calls.join_call(join(&centre.contact_id)).await.unwrap();
    assert!(centre.sound.reaches(&centre.anna.sound, CALLER) && centre.sound.reaches(&ben.sound, CALLER));
    assert!(centre.anna.sound.reaches(&centre.sound, ANNA) && centre.anna.sound.reaches(&ben.sound, ANNA));
    assert!(ben.sound.reaches(&centre.sound, OTHER) && ben.sound.reaches(&centre.anna.sound, OTHER));

    centre.anna.ua.hang_up(&centre.anna.ringing, 1).await;
    assert!(centre.sound.reaches(&ben.sound, CALLER) && ben.sound.reaches(&centre.sound, OTHER));
    let told = [
        "ConsultationRequested",
        "LegAnswered",
        "ConsultationBegan",
        "ContactJoined",
        "ContactDisconnected",
        "ContactTransferred",
        "ContactDisconnected",
        "ContactEnded",
    ];
    centre.ends(&told).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_number_outside_is_called_only_where_a_rule_allows_it() {
    let mut centre = Centre::new().await;
    for (number, why) in
        [("+12125550100", "no rule of"), ("+49900555000", "forbids"), ("+491377123456", "premium-rate")]
    {
        let request = ConsultCallRequest { to_number: number.to_owned(), ..centre.consult() };
        let refused = centre.node.calls.consult_call(request).await.unwrap_err();
        assert!(refused.message().contains(why), "{refused}");
        let request = TransferCallRequest { to_number: number.to_owned(), ..centre.transfer() };
        assert!(centre.node.calls.transfer_call(request).await.is_err());
    }
    let request = ConsultCallRequest { to_number: "+4930777777".to_owned(), ..centre.consult() };
    centre.node.calls.consult_call(request).await.unwrap();
    let called = centre.carrier.request(Method::Invite).await;
    assert_eq!(called.uri().unwrap(), format!("sip:+4930777777@{}", centre.carrier.address));
    let mut other = centre.carrier.pick_up(&called, Rtp::new()).await;
    assert!(centre.anna.sound.reaches(&other, ANNA) && other.reaches(&centre.anna.sound, OTHER));
    assert!(!centre.sound.reaches_at_once(&other, CALLER), "the caller is not heard");
    centre.node.calls.hand_over_call(hand_over(&centre.contact_id)).await.unwrap();
    assert!(centre.sound.reaches(&other, CALLER) && other.reaches(&centre.sound, OTHER));
    let told = [
        "OutsideCalled",
        "OutsideConnected",
        "ContactJoined",
        "ContactDisconnected",
        "ContactTransferred",
        "OutsideDisconnected",
        "ContactEnded",
    ];
    centre.ends(&told).await;
}

/// A REFER inside the call that media made to a phone.
fn refer(desk: &mut Desk, cseq: u32, to: &str) -> Message {
    desk.ua.inside_called(Method::Refer, &desk.ringing, cseq).with("Refer-To", to)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_calls_a_colleague_and_hands_the_caller_on_with_replaces() {
    let mut centre = Centre::new().await;
    let ben = centre.known_ben().await;
    let mut second = Rtp::new();
    let invite = centre.second_call("ben", &second).await;
    let asked =
        |it: &Recorded<ContactFact>| matches!(&it.fact, ContactFact::ConsultationRequested { visit: 3, .. });
    centre.world.facts_until("another request for Ben", |facts| facts.iter().any(asked)).await;
    let mut ben = centre.ben_answers(ben, 3).await;
    let ok = centre.anna.ua.answer(Method::Invite).await;
    assert_eq!(ok.status(), Some(200));
    centre.anna.ua.ack(&invite, &ok, 2).await;
    second.to(&ok);
    assert!(second.reaches(&ben.sound, ANNA) && ben.sound.reaches(&second, OTHER));

    // She goes back to the caller, and to Ben again. Her phone holds the other line each time.
    centre.anna_holds("sendonly", 1).await;
    centre.anna_holds("sendrecv", 2).await;
    assert!(
        centre.sound.reaches(&centre.anna.sound, CALLER) && centre.anna.sound.reaches(&centre.sound, ANNA)
    );
    centre.anna_holds("sendonly", 3).await;
    assert!(second.reaches(&ben.sound, ANNA) && ben.sound.reaches(&second, OTHER));
    assert!(!centre.sound.reaches_at_once(&centre.anna.sound, CALLER), "the caller hears music");

    let (to_tag, from_tag) = (ok.to_tag().unwrap(), invite.from_tag().unwrap());
    let replaces =
        format!("<sip:ben@trunkline?Replaces=second-call%3Bto-tag%3D{to_tag}%3Bfrom-tag%3D{from_tag}>");
    let request = refer(&mut centre.anna, 4, &replaces);
    assert_eq!(centre.anna.ua.exchange(&request).await.status(), Some(202));
    let told = centre.anna.ua.until(|it| it.body.starts_with(b"SIP/2.0 200")).await;
    assert!(told.value("subscription-state").unwrap().starts_with("terminated"));
    centre.anna.ua.request(Method::Bye).await;
    assert!(centre.sound.reaches(&ben.sound, CALLER) && ben.sound.reaches(&centre.sound, OTHER));
    centre.caller.bye(&centre.invite, &centre.ok).await;
    centre.world.ended(1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_hands_the_caller_on_to_a_queue_and_hears_why_it_cannot() {
    let mut centre = Centre::new().await;
    for (cseq, (to, told)) in
        [("<sip:+1900555000@trunkline>", "403"), ("<sip:nobody@trunkline>", "404")].iter().enumerate()
    {
        let request = refer(&mut centre.anna, cseq as u32 + 1, to);
        centre.anna.ua.send(&request).await;
        let expected = format!("SIP/2.0 {told}");
        centre.anna.ua.until(|it| it.body.starts_with(expected.as_bytes())).await;
    }
    assert!(centre.sound.reaches(&centre.anna.sound, CALLER), "the call goes on");
    let request = refer(&mut centre.anna, 3, &format!("<sip:+{LEAVING}@trunkline>"));
    centre.anna.ua.send(&request).await;
    centre.anna.ua.request(Method::Bye).await;
    let there = |it: &Recorded<ContactFact>| matches!(&it.fact, ContactFact::ContactQueueRequested { queue_id, .. } if queue_id.as_str() == "que_leaving");
    centre.world.facts_until("another queue", |facts| facts.iter().any(there)).await;
    centre.caller.bye(&centre.invite, &centre.ok).await;
    centre.world.ended(1).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_hears_the_carriers_announcement_on_its_second_line_and_why_the_call_failed() {
    let mut centre = Centre::new().await;
    let mut second = Rtp::new();
    centre.second_call("+49307770", &second).await;
    let called = centre.carrier.request(Method::Invite).await;
    let mut announcement = Rtp::new();
    let contact = format!("<{}>", centre.carrier.uri("phone"));
    let progress = Message::response(&called, 183, "phone").with("Contact", contact);
    centre.carrier.send(&progress.with_body("application/sdp", announcement.sdp())).await;
    announcement.to(&called);
    let told = centre.anna.ua.until(|it| it.status() == Some(183)).await;
    second.to(&told);
    assert!(announcement.reaches(&second, OTHER));
    centre.carrier.respond(&called, 486, false).await;
    assert_eq!(centre.anna.ua.answer(Method::Invite).await.status(), Some(486));
    assert!(
        centre.sound.reaches(&centre.anna.sound, CALLER) && centre.anna.sound.reaches(&centre.sound, ANNA)
    );
    centre.node.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_agent_goes_back_to_the_caller_with_keys_in_the_audio() {
    let mut centre = Centre::new().await;
    let request = ConsultCallRequest { to_number: "+49307770".to_owned(), ..centre.consult() };
    centre.node.calls.consult_call(request).await.unwrap();
    let called = centre.carrier.request(Method::Invite).await;
    centre.carrier.respond(&called, 180, false).await;
    // A busy node may read two keys in the same moment, and takes them for one. Anna then types again.
    let typing = async {
        loop {
            "*0".chars().for_each(|key| centre.anna.sound.press(key.to_string().parse().unwrap()));
            tokio::task::yield_now().await;
        }
    };
    tokio::select! {
        biased;
        _ = centre.carrier.request(Method::Cancel) => {}
        () = typing => {}
    }
    centre.carrier.respond(&called, 487, false).await;
    assert!(centre.anna.sound.reaches(&centre.sound, ANNA), "she is back with the caller");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_keys_of_a_command_do_not_reach_the_caller_and_others_do() {
    let mut centre = Centre::new().await;
    for key in ["*", "1", "4", "*"] {
        centre.anna.sound.press(key.parse().unwrap());
        // Once the node has relayed what follows a key, it has read the key.
        (0..3).for_each(|_| {
            centre.anna.sound.say(OTHER);
            // After a pause, the node sends silence as a keepalive.
            let heard =
                std::iter::repeat_with(|| centre.sound.hear()).find(|it| it[0] != ANNA && *it != [0xff; 160]);
            assert_eq!(heard.unwrap(), [OTHER; 160], "the caller heard {key}");
        });
        (0..3).for_each(|_| centre.anna.sound.say(ANNA));
    }
    centre.anna.sound.press("5".parse().unwrap());
    assert_eq!(centre.sound.next_key().as_str(), "5");
}

impl Desk {
    /// Sends keys as INFO. `cseq` numbers the first one.
    async fn types(&mut self, keys: &str, cseq: u32) {
        for (key, cseq) in keys.chars().zip(cseq..) {
            let info = self.ua.inside_called(Method::Info, &self.ringing, cseq);
            self.ua.send(&info.with_body("application/dtmf-relay", format!("Signal={key}\r\n"))).await;
            assert_eq!(self.ua.answer(Method::Info).await.status(), Some(200));
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_agent_consults_joins_and_hands_over_by_keys_and_reaches_no_forbidden_number() {
    let mut centre = Centre::new().await;
    centre.anna.types("*100499007770#*20049307770#", 1).await;
    let called = centre.carrier.request(Method::Invite).await;
    assert!(called.uri().unwrap().starts_with("sip:+49307770@"), "{called:?}");
    let mut other = Rtp::new();
    centre.carrier.answer_with(&called, other.sdp()).await;
    other.to(&called);
    assert!(other.reaches(&centre.anna.sound, OTHER));
    assert!(!other.reaches_at_once(&centre.sound, OTHER), "the caller hears music");
    centre.anna.types("*3", 100).await;
    assert!(centre.sound.reaches(&other, CALLER) && centre.sound.reaches(&centre.anna.sound, CALLER));
    centre.anna.types("*4", 200).await;
    centre.anna.ua.request(Method::Bye).await;
    assert!(other.reaches(&centre.sound, OTHER));
    centre.world.fact("ContactTransferred").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_second_call_at_another_node_is_relayed_to_the_node_that_has_the_caller() {
    let mut centre = Centre::new().await;
    let (world, node_id) = (&centre.world, centre.world.node_id.clone());
    world.agent_state.tell(samples::leased(&node_id, 1, &centre.node.grpc)).await;
    let call =
        samples::Call { offer_id: id("ofr_1"), agent_id: id("agt_anna"), node_id, ..samples::call("anna") };
    world.agent_state.tell(call.reserved()).await;
    *world.agent_state.talks_by.lock().await = Some(call.offer_id);
    let registrar = world.start_as(&id("nod_other"), world.config()).await;
    centre.anna.ua.peer = registrar.sip;
    centre.second_call("+49307770", &Rtp::new()).await;
    let called = centre.carrier.request(Method::Invite).await;
    assert!(called.value("via").unwrap().contains(&centre.node.sip.to_string()), "{called:?}");
    centre.carrier.answer_with(&called, Rtp::new().sdp()).await;
    let ok = centre.anna.ua.answer(Method::Invite).await;
    let home = format!("<sip:{}@{}>", centre.world.node_id, registrar.sip);
    assert_eq!((ok.status(), ok.value("contact")), (Some(200), Some(home.as_str())));
}
