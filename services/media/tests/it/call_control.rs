//! A desk controls a call with a phone that only rings and talks. Tones prove the audio paths.

use crate::support;

use futures::StreamExt;
use support::centre::{ANNA, CALLER, Centre, OTHER, register};
use support::rtp::Rtp;
use support::*;
use tonic::Code;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media_api::v1::*;
use trunkline_model::facts::*;

macro_rules! by_anna {
    ($centre:expr, $request:ident $(, $field:ident: $value:expr)*) => {
        $request { contact_id: $centre.contact_id.to_string(), agent_id: "agt_anna".to_owned() $(, $field: $value)* }
    };
}

impl Centre {
    async fn call_of(&mut self, agent_id: &str) -> AgentCall {
        let request = GetCallRequest { agent_id: agent_id.to_owned() };
        self.node.calls.get_call(request).await.unwrap().into_inner().call.unwrap()
    }

    fn both_hear(&mut self) -> bool {
        self.sound.reaches(&self.anna.sound, CALLER) && self.anna.sound.reaches(&self.sound, ANNA)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_desk_mutes_holds_sends_digits_and_hangs_up_and_watches_each() {
    let mut centre = Centre::new().await;
    let mut calls = centre.node.calls.clone();
    let watch = calls.watch_call(WatchCallRequest { agent_id: "agt_anna".to_owned() }).await;
    let mut states = watch.unwrap().into_inner().map(|it| it.unwrap().call.unwrap());
    let mut next = async || {
        let state = tokio::time::timeout(PATIENCE, states.next()).await.unwrap();
        state.map(|it| (it.phase(), it.muted, it.held))
    };
    assert_eq!(next().await, Some((CallPhase::Talking, false, false)));

    calls.mute_call(by_anna!(centre, MuteCallRequest, muted: true)).await.unwrap();
    assert_eq!(next().await, Some((CallPhase::Talking, true, false)));
    assert!(centre.sound.reaches(&centre.anna.sound, CALLER));
    assert!(!centre.anna.sound.reaches_at_once(&centre.sound, OTHER), "Anna is muted");
    calls.mute_call(by_anna!(centre, MuteCallRequest, muted: false)).await.unwrap();
    assert_eq!(next().await, Some((CallPhase::Talking, false, false)));

    calls.hold_call(by_anna!(centre, HoldCallRequest)).await.unwrap();
    assert_eq!(next().await, Some((CallPhase::Talking, false, true)));
    centre.world.agent_state.heard_last("on hold").await;
    assert!(!centre.anna.sound.reaches_at_once(&centre.sound, OTHER), "the caller hears music");
    calls.retrieve_call(by_anna!(centre, RetrieveCallRequest)).await.unwrap();
    assert_eq!(next().await, Some((CallPhase::Talking, false, false)));
    assert!(centre.both_hear());

    let refused = calls.send_dtmf(by_anna!(centre, SendDtmfRequest, digits: "7x".to_owned())).await;
    assert_eq!(refused.unwrap_err().code(), Code::InvalidArgument);
    calls.send_dtmf(by_anna!(centre, SendDtmfRequest, digits: "7".to_owned())).await.unwrap();
    assert_eq!(centre.sound.next_key().as_str(), "7");

    let by_ben = HangUpCallRequest { agent_id: "agt_ben".to_owned(), ..by_anna!(centre, HangUpCallRequest) };
    assert!(calls.hang_up_call(by_ben).await.unwrap_err().message().contains("does not have it"));
    calls.hang_up_call(by_anna!(centre, HangUpCallRequest)).await.unwrap();
    centre.caller.request(Method::Bye).await;
    centre.anna.ua.request(Method::Bye).await;
    assert_eq!(next().await, None);
    let facts = centre.world.ended(1).await;
    assert!(names(&facts).ends_with(&["LegHeld", "LegRetrieved", "ContactDisconnected", "ContactEnded"]));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_of_rfc_2543_without_from_tag_and_contact_holds_a_dialog() {
    let centre = Centre::new().await;
    let mut old = support::ua::Ua::at("127.0.0.2", centre.node.sip).await;
    let mut invite = old.invite("+4930222222", "unused", "rfc-2543");
    invite.start = centre.invite.start.clone();
    invite.headers.retain(|(name, _)| !["From", "Contact"].contains(&name.as_str()));
    let invite = invite.with("From", "<sip:+4930222222@gateway.test;user=phone>");
    let ok = old.establish(&invite).await;
    old.bye(&invite, &ok).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hold_of_the_phone_is_ended_only_on_the_phone() {
    let mut centre = Centre::new().await;
    centre.anna_holds("sendonly", 1).await;
    let refused = centre.node.calls.retrieve_call(by_anna!(centre, RetrieveCallRequest)).await;
    assert!(refused.unwrap_err().message().contains("use the phone"));
    assert!(centre.call_of("agt_anna").await.held_by_phone);
    centre.anna_holds("sendrecv", 2).await;
    assert!(centre.both_hear());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_desk_answers_only_a_phone_that_takes_the_talk_event() {
    let mut centre = Centre::new().await;
    let ben = register(&centre.world, &centre.node, "ben").await;
    let transfer = TransferCallRequest { to_queue_id: "que_sales".to_owned(), ..centre.transfer() };
    centre.node.calls.transfer_call(transfer).await.unwrap();
    let ringing = centre.offer_to_ben(&ben, 2).await;
    let answer = AnswerCallRequest { agent_id: "agt_ben".to_owned(), ..by_anna!(centre, AnswerCallRequest) };
    let refused = centre.node.calls.answer_call(answer.clone()).await.unwrap_err();
    assert!(refused.message().contains("answer on the phone"), "{refused}");

    let alerting =
        Message::response(&ringing, 180, "phone").with("Contact", format!("<{}>", ben.uri("phone")));
    ben.send(&alerting.with("Allow-Events", "talk, hold")).await;
    let answerable = async { while !centre.call_of("agt_ben").await.answerable {} };
    tokio::time::timeout(PATIENCE, answerable).await.unwrap();
    centre.node.calls.answer_call(answer).await.unwrap();
    let notify = ben.request(Method::Notify).await;
    assert_eq!((notify.value("event"), notify.call_id()), (Some("talk"), ringing.call_id()));
    ben.respond(&notify, 200, false).await;
    ben.respond(&ringing, 200, true).await;
    assert_eq!(ben.request(Method::Ack).await.cseq().unwrap().number, ringing.cseq().unwrap().number);
    centre.caller.bye(&centre.invite, &centre.ok).await;
    assert!(ben.request(Method::Bye).await.cseq().unwrap().number > notify.cseq().unwrap().number);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_agent_consults_a_queue_swaps_and_completes_the_transfer() {
    let mut centre = Centre::new().await;
    let ben = register(&centre.world, &centre.node, "ben").await;
    let request = ConsultCallRequest { to_queue_id: "que_leaving".to_owned(), ..centre.consult() };
    centre.node.calls.consult_call(request).await.unwrap();
    let asked = centre.world.fact("ConsultationRequested").await.fact;
    let ContactFact::ConsultationRequested { visit, colleague_id: None, queue_id, .. } = asked else {
        panic!("{asked:?}")
    };
    assert_eq!(queue_id.as_str(), "que_leaving");
    let mut ben = centre.ben_answers(ben, visit).await;
    assert!(centre.anna.sound.reaches(&ben.sound, ANNA) && ben.sound.reaches(&centre.anna.sound, OTHER));
    assert_eq!(centre.call_of("agt_ben").await.role(), CallRole::Consulted);

    centre.node.calls.swap_call(by_anna!(centre, SwapCallRequest)).await.unwrap();
    assert!(centre.both_hear());
    assert!(!centre.anna.sound.reaches_at_once(&ben.sound, OTHER), "Ben hears music");
    let consultation = centre.call_of("agt_anna").await.consultation.unwrap();
    assert_eq!((consultation.phase(), consultation.agent_id.as_str()), (ConsultationPhase::Held, "agt_ben"));
    centre.node.calls.swap_call(by_anna!(centre, SwapCallRequest)).await.unwrap();
    assert!(ben.sound.reaches(&centre.anna.sound, OTHER));
    assert!(!centre.anna.sound.reaches_at_once(&centre.sound, OTHER), "the caller hears music");

    centre.node.calls.join_call(by_anna!(centre, JoinCallRequest)).await.unwrap();
    centre.sound.press("4".parse().unwrap());
    assert_eq!([ben.sound.next_key(), centre.anna.sound.next_key()].map(|it| it.to_string()), ["4", "4"]);
    centre.node.calls.hand_over_call(by_anna!(centre, HandOverCallRequest)).await.unwrap();
    assert!(centre.sound.reaches(&ben.sound, CALLER) && ben.sound.reaches(&centre.sound, OTHER));
    centre.caller.bye(&centre.invite, &centre.ok).await;
    let facts = centre.world.ended(1).await;
    let queues = facts.iter().filter_map(|it| match &it.fact {
        ContactFact::ContactDisconnected { queue_id, .. } => Some(queue_id.as_str()),
        _ => None,
    });
    assert_eq!(queues.collect::<Vec<_>>(), ["que_sales", "que_leaving"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_transfer_that_is_completed_while_the_colleague_rings_is_one_call_on_its_phone() {
    for answers_before_the_offer in [false, true] {
        let mut centre = Centre::new().await;
        let ben = register(&centre.world, &centre.node, "ben").await;
        let request = ConsultCallRequest { to_queue_id: "que_sales".to_owned(), ..centre.consult() };
        centre.node.calls.consult_call(request).await.unwrap();
        centre.world.fact("ConsultationRequested").await;
        let ringing = centre.offer_to_ben(&ben, 2).await;
        ben.respond(&ringing, 180, false).await;
        let alerting = async { while centre.call_of("agt_ben").await.since_ms == 0 {} };
        tokio::time::timeout(PATIENCE, alerting).await.unwrap();
        centre.node.calls.hand_over_call(by_anna!(centre, HandOverCallRequest)).await.unwrap();

        let mut sound = Rtp::new();
        if answers_before_the_offer {
            ben.answer_with(&ringing, sound.sdp()).await;
        }
        centre.offer_without_invite(&ben, 3).await;
        if !answers_before_the_offer {
            ben.answer_with(&ringing, sound.sdp()).await;
        }
        let next =
            ben.until(|it| it.method() != Some(&Method::Invite) || it.call_id() != ringing.call_id()).await;
        assert_eq!((next.method(), next.call_id()), (Some(&Method::Ack), ringing.call_id()));
        sound.to(&ringing);
        assert!(centre.sound.reaches(&sound, CALLER) && sound.reaches(&centre.sound, OTHER));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_between_colleagues_makes_both_busy_until_a_desk_hangs_up() {
    let mut centre = Centre::new().await;
    let ben = centre.known_ben().await;
    centre.caller.bye(&centre.invite, &centre.ok).await;
    centre.world.agent_state.heard_last("released").await;
    let (agent_id, to_agent_id) = ("agt_anna".to_owned(), "agt_ben".to_owned());
    let request = PlaceCallRequest { agent_id: agent_id.clone(), to_agent_id, ..PlaceCallRequest::default() };
    centre.node.calls.place_call(request).await.unwrap();
    centre.world.agent_state.heard_last("internal call").await;
    let mut sounds = [Rtp::new(), Rtp::new()];
    for ((ua, auto), sound) in [(&centre.anna.ua, Some("Auto")), (&ben, None)].into_iter().zip(&mut sounds) {
        let ringing = ua.request(Method::Invite).await;
        assert_eq!(ringing.value("answer-mode"), auto);
        ua.answer_with(&ringing, sound.sdp()).await;
        ua.request(Method::Ack).await;
        sound.to(&ringing);
    }
    let [annas, bens] = &mut sounds;
    assert!(annas.reaches(bens, ANNA) && bens.reaches(annas, OTHER));
    let call = centre.call_of("agt_anna").await;
    assert_eq!((call.internal, call.other_agent_id.as_str()), (true, "agt_ben"));
    centre
        .node
        .calls
        .hang_up_call(HangUpCallRequest { contact_id: call.contact_id, agent_id })
        .await
        .unwrap();
    ben.request(Method::Bye).await;
    centre.world.agent_state.heard_last("internal call ended").await;
}
