//! The configuration changes while callers are on the line, or wait to be called back.

use crate::callback::{agent_answers, asks_for_a_callback, define_callback, visit};
use crate::support;

use support::phone::{offer_in_visit, offer_until_it_rings, phone};
use support::rtp::Rtp;
use support::ua::Ua;
use support::*;
use trunkline_media::sip::message::Method;
use trunkline_media::wire::Codec;
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::ContactEndCause;

fn retired(kind: DefinitionKind, key: &str) -> DirectoryFact {
    DirectoryFact::DefinitionRetired { kind, key: key.to_owned() }
}

/// Every definition that a caller came through is deleted while it waits and while it talks.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_caller_whose_number_flow_queue_and_company_are_deleted_is_served() {
    let (world, mut node) = World::with_node().await;
    let mut caller = Ua::new(node.sip).await;
    let (invite, ok) = caller.call("4930111111", SALES, "deleted").await;
    let contact_id = world.queued().await;
    let number = format!("+{SALES}");
    let all = [
        (DefinitionKind::Number, number.as_str()),
        (DefinitionKind::Flow, "flw_sales"),
        (DefinitionKind::Calendar, "cal_never"),
        (DefinitionKind::Queue, "que_sales"),
        (DefinitionKind::Skill, "skl_sales"),
        (DefinitionKind::Company, "cmp_acme"),
    ];
    world.revise(3, all.map(|(kind, key)| retired(kind, key)).to_vec()).await;
    // A new caller is refused once the node knows the revision.
    for attempt in 0.. {
        let mut late = Ua::new(node.sip).await;
        let invite = late.invite("4930111112", SALES, &format!("late-{attempt}"));
        if late.exchange(&invite).await.status() == Some(404) {
            break;
        }
        assert!(attempt < 200, "the number still answers");
    }
    let phone = phone(&world, &node).await;
    let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
    assert!(ringing.value("from").unwrap().starts_with("\"acme: sales\""));
    phone.respond(&ringing, 200, true).await;
    phone.request(Method::Ack).await;
    world.fact("ContactConnected").await;
    // Then the trunk and the agent go too. The conversation needs neither.
    let operator = Operator { trunks: Vec::new(), ..samples::operator() };
    let changes = vec![DirectoryFact::OperatorDefined(operator), retired(DefinitionKind::Agent, "agt_anna")];
    world.revise(4, changes).await;
    caller.bye(&invite, &ok).await;
    let ended = world
        .facts_until("end", |facts| {
            facts.iter().any(|it| match &it.fact {
                ContactFact::ContactEnded { contact_id: ended, .. } => *ended == contact_id,
                _ => false,
            })
        })
        .await;
    assert!(causes(&ended).contains(&ContactEndCause::Completed));
}

/// The node restarts too: only the log still knows what was promised.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_promised_callback_is_made_though_its_queue_flow_and_trunk_are_deleted() {
    let world = World::new().await;
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    define_callback(&world, &carrier).await;
    let node = world.start(world.config()).await;
    let contact_id = asks_for_a_callback(&world, &node, "kept-promise").await;
    visit(&world, 2).await;
    node.stop().await;

    let trunk = Trunk::new(id("trk_new"), carrier.address.to_string());
    let operator = Operator { trunks: vec![trunk], ..samples::operator() };
    let changes = vec![
        DirectoryFact::OperatorDefined(operator),
        retired(DefinitionKind::Flow, "flw_outside"),
        retired(DefinitionKind::Queue, "que_outside"),
        retired(DefinitionKind::Company, "cmp_acme"),
    ];
    world.revise(3, changes).await;
    let mut node = world.start(world.config()).await;
    carrier.peer = node.sip;
    visit(&world, 3).await;
    let phone = phone(&world, &node).await;
    let ringing = offer_in_visit(3, &world, &mut node, &phone, &contact_id).await;
    agent_answers(&phone, &ringing).await;
    let called = carrier.request(Method::Invite).await;
    assert_eq!(called.uri().unwrap(), format!("sip:+4930111111@{}", carrier.address));
    carrier.respond(&called, 486, false).await;
    phone.accept(Method::Bye).await;
    assert_eq!(causes(&world.ended(1).await), [ContactEndCause::NotReached]);
    node.stop().await;
}

/// The facts of an upload, with 100 ms of each µ-law code as a part.
fn upload(name: &str, music: bool, codes: &[u8]) -> Vec<DirectoryFact> {
    let digest = |code: &u8| format!("{code:064x}");
    let part = |code: &u8| DirectoryFact::AudioStored {
        sha256: digest(code),
        samples: AudioSamples(Codec::Pcmu.decode(*code).to_le_bytes().repeat(800).into()),
    };
    let prompt = Prompt {
        name: name.to_owned(),
        music,
        audio: codes.iter().map(digest).collect(),
        ..Prompt::default()
    };
    codes.iter().map(part).chain([DirectoryFact::PromptDefined(prompt)]).collect()
}

/// Calls a number, which a revision may be about to define. Returns the first three codes that the caller hears.
async fn first_codes(node: &Node, number: &str) -> Vec<u8> {
    for attempt in 0..200 {
        let (mut caller, sound) = (Ua::new(node.sip).await, Rtp::new());
        let mut invite =
            caller.invite("4930111111", number, &format!("{}-{number}-{attempt}", node.sip.port()));
        invite.body = sound.sdp();
        let answer = caller.exchange(&invite).await;
        if answer.status() == Some(200) {
            caller.ack(&invite, &answer, 1).await;
            let mut codes = Vec::new();
            for code in (0..200).map(|_| sound.hear()[0]).filter(|code| *code != Codec::Pcmu.silence()) {
                codes.push(code);
                codes.dedup();
                if codes.len() == 3 {
                    break;
                }
            }
            return codes;
        }
    }
    panic!("{number} does not answer");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn uploads_are_played_and_replaced_without_a_restart_and_reach_a_node_that_starts_later() {
    let (world, node) = World::with_node().await;
    // Both names also have a file. The new number shows when the node has the revision.
    let first = [upload("hello", false, &[0x21, 0x22]), upload("default", true, &[0x23])];
    world.revise(3, [first.concat(), vec![number("4930777001", "sales")]].concat()).await;
    assert_eq!(first_codes(&node, "4930777001").await, [0x21, 0x22, 0x23]);
    world
        .revise(4, [upload("hello", false, &[0x24, 0x21]), vec![number("4930777002", "sales")]].concat())
        .await;
    assert_eq!(first_codes(&node, "4930777002").await, [0x24, 0x21, 0x23]);
    let later = world.start_as(&id("nod_later"), world.config()).await;
    assert_eq!(first_codes(&later, "4930777002").await, [0x24, 0x21, 0x23]);
}
