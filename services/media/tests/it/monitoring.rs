//! A supervisor listens to a conversation, speaks to the agent alone, and to both. Tones prove the audio paths.

use crate::recordings::{ANNA, CALLER, Talk};
use crate::support;

use support::centre::register;
use support::phone::offer;
use support::rtp::Rtp;
use support::ua::Ua;
use support::*;
use tonic::Code;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media_api::v1::{
    GetListeningRequest, ListenToCallRequest, OfferContactRequest, StopListeningRequest, TakeOverCallRequest,
    TransferCallRequest,
};
use trunkline_model::facts::*;
use trunkline_model::vocabulary::*;
use trunkline_proto::contacts::v1::Listening as Heard;

const VERA: u8 = 0x59;

/// Vera's phone rings, and she answers.
async fn vera_listens(talk: &mut Talk) -> (Ua, Message, Rtp) {
    let ua = register(&talk.world, &talk.node, "vera").await;
    // Media learns from the agents log that she has a phone.
    let ask = async { while talk.listen(Heard::Silent).await.is_err() {} };
    tokio::time::timeout(PATIENCE, ask).await.unwrap();
    let ringing = ua.request(Method::Invite).await;
    assert!(ringing.value("supported").unwrap().contains("timer"), "her phone may demand a session timer");
    assert_eq!(ringing.value("session-expires"), Some("1800;refresher=uas"));
    let vera = ua.pick_up(&ringing, Rtp::new()).await;
    talk.world.fact("ListeningBegan").await;
    (ua, ringing, vera)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_supervisor_hears_no_caller_who_waits_again() {
    let mut talk = Talk::new(RecordingRule::Never).await;
    let (ua, ..) = vera_listens(&mut talk).await;
    let request = TransferCallRequest {
        contact_id: talk.contact_id.to_string(),
        agent_id: "agt_anna".to_owned(),
        to_queue_id: "que_sales".to_owned(),
        ..TransferCallRequest::default()
    };
    talk.node.calls.transfer_call(request).await.unwrap();
    ua.request(Method::Bye).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_floor_reads_what_a_supervisor_monitors_and_stops_it() {
    let mut talk = Talk::new(RecordingRule::Never).await;
    let (ua, ..) = vera_listens(&mut talk).await;
    talk.listen(Heard::ToAgent).await.unwrap();
    talk.anna.press("7".parse().unwrap());
    assert_eq!(talk.sound.next_key().as_str(), "7", "digits pass while she listens");
    let (contact_id, agent_id) = (talk.contact_id.to_string(), "agt_vera".to_owned());
    let get = GetListeningRequest { agent_id: agent_id.clone() };
    let call = talk.node.calls.get_listening(get.clone()).await.unwrap().into_inner().call.unwrap();
    assert_eq!((&call.contact_id, call.heard_by()), (&contact_id, Heard::ToAgent));
    talk.node.calls.stop_listening(StopListeningRequest { contact_id, agent_id }).await.unwrap();
    ua.request(Method::Bye).await;
    assert_eq!(talk.node.calls.get_listening(get).await.unwrap_err().code(), Code::NotFound);
    assert!(talk.sound.reaches(&talk.anna, CALLER) && talk.anna.reaches(&talk.sound, ANNA));
}

impl Talk {
    async fn listen(&mut self, heard_by: Heard) -> Result<(), (Code, String)> {
        let (contact_id, agent_id) = (self.contact_id.to_string(), "agt_vera".to_owned());
        let request = ListenToCallRequest { contact_id, agent_id, heard_by: heard_by.into() };
        let done = self.node.calls.listen_to_call(request).await;
        done.map(drop).map_err(|status| (status.code(), status.message().to_owned()))
    }

    /// Whether the caller and Anna hear the supervisor.
    fn hear(&self, vera: &mut Rtp) -> [bool; 2] {
        [vera.reaches_at_once(&self.sound, VERA), vera.reaches_at_once(&self.anna, VERA)]
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_supervisor_listens_whispers_and_joins_and_each_is_a_fact() {
    let mut talk = Talk::new(RecordingRule::Never).await;
    let (code, why) = talk.listen(Heard::Silent).await.unwrap_err();
    assert!(code == Code::FailedPrecondition && why.contains("registered phone"), "{why}");
    let (mut ua, ringing, mut vera) = vera_listens(&mut talk).await;
    assert!(talk.sound.reaches(&vera, CALLER) && talk.anna.reaches(&vera, ANNA), "she hears both");
    assert!(talk.sound.reaches(&talk.anna, CALLER) && talk.anna.reaches(&talk.sound, ANNA));
    assert_eq!(talk.hear(&mut vera), [false, false]);
    talk.listen(Heard::ToAgent).await.unwrap();
    assert!(vera.reaches(&talk.anna, VERA));
    assert!(!vera.reaches_at_once(&talk.sound, VERA), "the caller does not hear a whisper");
    talk.listen(Heard::ToBoth).await.unwrap();
    assert!(vera.reaches(&talk.sound, VERA) && vera.reaches(&talk.anna, VERA));

    // She hangs up, and the conversation goes on.
    ua.hang_up(&ringing, 1).await;
    talk.world.fact("ListeningEnded").await;
    assert!(talk.sound.reaches(&talk.anna, CALLER) && talk.anna.reaches(&talk.sound, ANNA));
    talk.anna.press("7".parse().unwrap());
    assert_eq!(talk.sound.next_key().as_str(), "7", "keys pass again");
    let facts = talk.hang_up().await;
    let listening: Vec<_> = facts.into_iter().filter(|name| name.starts_with("Listening")).collect();
    assert_eq!(listening, ["ListeningBegan", "ListeningBegan", "ListeningBegan", "ListeningEnded"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_supervisor_that_listens_takes_the_caller_over_without_another_ring() {
    let mut talk = Talk::new(RecordingRule::Never).await;
    let (ua, ringing, mut vera) = vera_listens(&mut talk).await;
    let take = |agent_id: &str| TakeOverCallRequest {
        contact_id: talk.contact_id.to_string(),
        agent_id: agent_id.to_owned(),
    };
    let (theirs, hers) = (take("agt_anna"), take("agt_vera"));
    let refused = talk.node.calls.take_over_call(theirs).await.unwrap_err();
    assert!(refused.message().contains("is with this agent"), "{refused}");
    talk.node.calls.take_over_call(hers.clone()).await.unwrap();
    let asked = talk.world.fact("ConsultationRequested").await.fact;
    let ContactFact::ConsultationRequested { visit, taken_over: true, .. } = asked else {
        panic!("{asked:?}")
    };
    assert!(talk.sound.reaches(&talk.anna, CALLER) && talk.anna.reaches(&talk.sound, ANNA), "they talk on");
    let again = talk.node.calls.take_over_call(hers).await.unwrap_err();
    assert!(again.message().contains("has called another person"), "{again}");
    // Routing has reserved Vera. Anna may have been offered the contact several times before her phone rang.
    let request =
        OfferContactRequest { agent_id: "agt_vera".to_owned(), visit, ..offer(&talk.contact_id, 1_000, 1) };
    talk.node.rpc.offer_contact(request).await.unwrap();
    talk.anna_is_let_go().await;
    assert!(talk.sound.reaches(&vera, CALLER) && vera.reaches(&talk.sound, VERA));
    assert!(!talk.sound.reaches_at_once(&talk.anna, CALLER), "Anna has left");
    let facts = talk.ends().await;
    // Her phone ended the same call in which she listened.
    assert_eq!(ua.request(Method::Bye).await.call_id(), ringing.call_id());
    let told: Vec<_> = facts.into_iter().skip_while(|name| *name != "ListeningBegan").collect();
    let expected = [
        "ListeningBegan",
        "ConsultationRequested",
        "ListeningEnded",
        "LegAnswered",
        "ConsultationBegan",
        "ContactJoined",
        "ContactDisconnected",
        "ContactTransferred",
        "ContactDisconnected",
        "ContactEnded",
    ];
    assert_eq!(told, expected);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_supervisor_that_takes_the_caller_over_is_retrieved_from_hold() {
    let mut talk = Talk::new(RecordingRule::Never).await;
    let _vera = vera_listens(&mut talk).await;
    let take =
        TakeOverCallRequest { contact_id: talk.contact_id.to_string(), agent_id: "agt_vera".to_owned() };
    talk.node.calls.take_over_call(take).await.unwrap();
    let asked = talk.world.fact("ConsultationRequested").await.fact;
    let ContactFact::ConsultationRequested { visit, .. } = asked else { panic!("{asked:?}") };
    let request =
        OfferContactRequest { agent_id: "agt_vera".to_owned(), visit, ..offer(&talk.contact_id, 1_000, 1) };
    talk.node.rpc.offer_contact(request).await.unwrap();
    talk.anna_is_let_go().await;
    // Agent-state accepts her as consulting, which counts as hold until the retrieve.
    talk.world.agent_state.wait_for_retrieve("ofr_1000").await;
}
