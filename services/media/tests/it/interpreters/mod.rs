//! An agent brings an interpreter line into a call. Tones prove the audio paths.

use trunkline_media::sip::message::{Message, Method};
use trunkline_media_api::v1::*;
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::{Key, PhoneNumber, Timestamp};

use crate::support::centre::{ANNA, CALLER, Centre, OTHER};
use crate::support::rtp::Rtp;
use crate::support::*;

/// Lingua has its code, and Bare has none.
async fn centre() -> Centre {
    let line = |name: &str| InterpreterLine {
        line_id: id(&format!("itp_{name}")),
        name: name.to_owned(),
        // No rule lets agents call it.
        number: PhoneNumber::parse("+18005550199").unwrap(),
        trunk_id: None,
        digits: "{code}#{language}".to_owned(),
        languages: vec![InterpreterLanguage { language: "es".to_owned(), digits: "3".to_owned() }],
        passed_on: false,
    };
    let company =
        Company { interpreter_lines: vec![line("lingua"), line("bare")], ..samples::company("acme") };
    let (world, name) = (World::with_key_store().await, "itp_lingua.code".to_owned());
    let sealed = world.keys().seal_secret(&name, "47-1").await.unwrap();
    let secret =
        DirectoryFact::SecretStored { name, sealed, author: "ada".to_owned(), stored_at: Timestamp(0) };
    Centre::of(world, vec![DirectoryFact::CompanyDefined(company), secret]).await
}

fn request(centre: &Centre, line_id: &str) -> CallInterpreterRequest {
    CallInterpreterRequest {
        contact_id: centre.contact_id.to_string(),
        agent_id: "agt_anna".to_owned(),
        interpreter_line_id: line_id.to_owned(),
        language: "es".to_owned(),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_interpreter_line_gets_its_code_and_joins_and_ends_with_the_agent() {
    let mut centre = centre().await;
    let (mut calls, contact_id) = (centre.node.calls.clone(), centre.contact_id.to_string());
    let refused = calls.call_interpreter(request(&centre, "itp_bare")).await.unwrap_err();
    assert!(refused.message().contains("an access code is not typed in"), "{refused}");
    assert!(centre.sound.reaches(&centre.anna.sound, CALLER), "the caller notices nothing");

    calls.call_interpreter(request(&centre, "itp_lingua")).await.unwrap();
    let called = centre.carrier.request(Method::Invite).await;
    assert!(called.uri().unwrap().starts_with("sip:+18005550199@"), "{called:?}");
    let mut line = Rtp::new();
    let early = Message::response(&called, 183, "carrier").with_body("application/sdp", line.sdp());
    centre.carrier.send(&early).await;
    line.to(&called);
    assert!(line.reaches(&centre.anna.sound, OTHER), "Anna hears the carrier's announcement");
    centre.carrier.answer_with(&called, line.sdp()).await;
    let mut keys: Vec<Key> = Vec::new();
    while keys.len() < 5 {
        let key = line.next_key();
        keys.extend(Some(key).filter(|it| keys.last() != Some(it)));
    }
    assert_eq!(keys.iter().map(|it| it.as_str()).collect::<String>(), "471#3");
    assert!(line.reaches(&centre.anna.sound, CALLER) && centre.anna.sound.reaches(&line, ANNA));
    assert!(!line.reaches_at_once(&centre.sound, OTHER), "the caller hears music");

    let call = calls.get_call(GetCallRequest { agent_id: "agt_anna".to_owned() }).await.unwrap().into_inner();
    let call = call.call.unwrap();
    let lines: Vec<_> =
        call.interpreter_lines.iter().map(|it| (it.name.as_str(), it.languages.concat())).collect();
    assert_eq!(lines, [("lingua", "es".to_owned()), ("bare", "es".to_owned())]);
    assert_eq!(call.consultation.unwrap().interpreter_language, "es");

    let agent_id = "agt_anna".to_owned();
    calls
        .join_call(JoinCallRequest { contact_id: contact_id.clone(), agent_id: agent_id.clone() })
        .await
        .unwrap();
    assert!(centre.sound.reaches(&line, CALLER) && line.reaches(&centre.sound, OTHER));
    calls.hang_up_call(HangUpCallRequest { contact_id, agent_id }).await.unwrap();
    centre.carrier.request(Method::Bye).await;
    centre.caller.request(Method::Bye).await;
    let facts = centre.world.ended(1).await;
    let last = ["ContactJoined", "OutsideDisconnected", "ContactDisconnected", "ContactEnded"];
    assert!(names(&facts).ends_with(&last), "{:?}", names(&facts));
}
