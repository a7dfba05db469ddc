//! Contacts that no call began: e-mails, chats and arranged callbacks.

use expect_test::{Expect, expect};

use crate::tests::callbacks::{reached, terms};
use crate::tests::{answered, granted, id, line, offer, offer_id, service};
use crate::*;
use trunkline_model::facts::About;
use trunkline_model::kernel::{Engine, Projection};
use trunkline_model::samples::FactRecorder;
use trunkline_model::vocabulary::*;

pub(crate) fn opened(callback: Option<Promise>) -> Input {
    let channel = if callback.is_some() { Channel::Voice } else { Channel::Email };
    let service = Service { flow_id: None, hours: None, greeting_prompt: String::new(), ..service() };
    Input::Opened(Box::new(OpenedContact {
        contact_id: id("ctc_1"),
        node_id: id("nod_1"),
        service: Box::new(service),
        about: About {
            channel,
            reference: "T-7".to_owned(),
            subject: "a broken lamp".to_owned(),
            ..About::default()
        },
        directory_revision: 7,
        callback: callback.map(Box::new),
    }))
}

pub(crate) fn tell(contact: &mut Contact, script: &[(i64, Input)]) -> (String, Vec<Output>) {
    let (mut text, mut outputs) = (String::new(), Vec::new());
    for (at, input) in script {
        contact.handle(Timestamp(*at), input.clone());
        while let Some(output) = contact.poll() {
            text += &(line(&output) + "\n");
            outputs.push(output);
        }
    }
    (text, outputs)
}

/// What the log has of a contact.
pub(crate) fn folded(outputs: &[Output]) -> LiveContacts {
    let (mut live, mut pen) = (LiveContacts::default(), FactRecorder::default());
    for output in outputs {
        let Output::Record { at, facts } = output else { continue };
        for fact in facts {
            live.fold(&pen.write(at.0, fact.clone()));
        }
    }
    live
}

#[track_caller]
fn check(script: &[(i64, Input)], then: Expect) {
    then.assert_eq(&tell(&mut Contact::default(), script).0);
}

#[test]
fn a_letter_waits_is_laid_on_a_desk_and_is_done_when_its_agent_says_so() {
    let done = Input::AgentBye { offer_id: offer_id(1) };
    check(
        &[
            (0, opened(None)),
            (100, offer(1, 60_000)),
            (9_000, answered(1)),
            (9_010, granted(1)),
            (300_000, done),
        ],
        expect![[r#"
            @0 ContactArrived {caller: None, dialled: None, , sip_call_id: "", flow_id: None, directory_revision: 7, forwarded_by: None} + ContactDescribed {about: About {channel: Email, reference: "T-7", subject: "a broken lamp", link: "", author: ""}} + ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales], caller_digest: None}
            @100 OfferAlerting {offer_id: ofr_1, leg_id: leg_agent-1}
            @9000 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
              > RequestAccept {offer_id: ofr_1, token: 101}
              > Answer(Agent(ofr_1))
              > Connect([Caller, Agent(ofr_1)])
            @9010 ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 9010ms}
            @300000 ContactDisconnected {offer_id: ofr_1, talked_ms: 290990ms, by: Agent} + ContactEnded {cause: Completed, by: Agent, sip_status: None}
              > HangUp {leg: Caller, cause: Ended(Completed)}
              > Connect([])
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Completed}
              > Closed
        "#]],
    );
}

/// An agent has as long for an e-mail as its queue allows. Then the next agent is asked.
#[test]
fn a_letter_that_nobody_takes_goes_back_and_one_that_is_closed_is_over() {
    check(
        &[
            (0, opened(None)),
            (100, offer(1, 10_000)),
            (10_000, Input::Tick),
            (11_000, offer(2, 20_000)),
            (12_000, Input::AgentRefused { offer_id: offer_id(2), status: 603 }),
            (15_000, Input::CallerBye),
        ],
        expect![[r#"
            @0 ContactArrived {caller: None, dialled: None, , sip_call_id: "", flow_id: None, directory_revision: 7, forwarded_by: None} + ContactDescribed {about: About {channel: Email, reference: "T-7", subject: "a broken lamp", link: "", author: ""}} + ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @0, required_skills: [skl_sales], caller_digest: None}
            @100 OfferAlerting {offer_id: ofr_1, leg_id: leg_agent-1}
            @10000 OfferUnanswered {offer_id: ofr_1, rang_ms: 9900ms}
              > HangUp {leg: Agent(ofr_1)}
              > Release {offer_id: ofr_1, token: 101, outcome: Unanswered}
            @11000 OfferAlerting {offer_id: ofr_2, leg_id: leg_agent-2}
            @12000 OfferDeclined {offer_id: ofr_2, sip_status: 603}
              > Release {offer_id: ofr_2, token: 102, outcome: Declined}
            @15000 ContactAbandoned {visit: 1, waited_ms: 15000ms} + ContactEnded {cause: Abandoned, by: Caller, sip_status: None}
              > Closed
        "#]],
    );
}

/// A chat is not lost with its node, and does not stay with an agent that is gone.
#[test]
fn what_is_written_is_not_lost_with_its_node_and_goes_back_to_who_had_it() {
    for stops in [true, false] {
        let mut contact = Contact::default();
        let mut script =
            vec![(0, opened(None)), (100, offer(1, 60_000)), (200, answered(1)), (210, granted(1))];
        if stops {
            script.push((5_000, Input::Drain));
        }
        let (text, outputs) = tell(&mut contact, &script);
        if stops {
            assert!(text.ends_with("  > Suspended\n"), "{text}");
        }
        let mut live = folded(&outputs);
        let (contact_id, lost) = live.take().next().unwrap();
        let closed = lost.closed(&contact_id, Timestamp(6_000));
        assert_eq!(closed.is_empty(), stops, "{closed:?}");
        let DigitalContactState { queue_id, visit, enqueued_at, agent_id } = lost.digital().unwrap();
        assert_eq!((queue_id, visit, enqueued_at), (id("que_sales"), 1, Timestamp(0)));
        assert_eq!((agent_id.clone(), lost.kept()), (Some(id("agt_anna")), None));
        let owner = agent_id.map(|agent_id| Owner { agent_id, until: Timestamp(60_000) });
        let reopened = ReopenedContact {
            contact_id,
            node_id: id("nod_1"),
            service: Box::new(service()),
            visit,
            enqueued_at,
            owner,
        };
        let (text, _) = tell(&mut Contact::default(), &[(9_000, Input::Reopened(Box::new(reopened)))]);
        assert!(text.contains("{visit: 2, priority: 1, enqueued_at: @0, "), "its place: {text}");
        assert!(
            text.contains("owner: Some(Owner {until: @60000}), keeps_place: true}"),
            "and its agent: {text}"
        );
    }
}

/// An agent that has signed out keeps no chat.
#[test]
fn what_an_agent_had_who_is_gone_waits_where_it_waited_and_is_anybodys() {
    let gone = |nth| Input::ReservationLost { offer_id: offer_id(nth) };
    let mut contact = Contact::default();
    let script = [(0, opened(None)), (100, offer(1, 60_000)), (200, answered(1)), (210, granted(1))];
    tell(&mut contact, &script);
    let (text, _) = tell(&mut contact, &[(900, gone(2)), (1_000, gone(1)), (1_100, gone(1))]);
    assert_eq!(text.lines().count(), 2, "{text}");
    assert!(
        text.starts_with("@1000 ContactDisconnected {offer_id: ofr_1, talked_ms: 790ms, by: System}"),
        "{text}"
    );
    assert!(text.contains("@1000 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @0, "), "{text}");
    assert!(!text.contains("owner"), "{text}");
}

#[test]
fn who_was_promised_a_call_at_a_time_is_called_then_by_whom_it_was_promised() {
    let promise = Promise {
        number: PhoneNumber::parse("+4930111111").unwrap(),
        time_zone: "Europe/Berlin".to_owned(),
        terms: terms(),
        due_at: Some(Timestamp(600_000)),
        owner: Some(Owner { agent_id: id("agt_anna"), until: Timestamp(900_000) }),
    };
    let mut contact = Contact::default();
    let script = [(0, opened(Some(promise)))];
    let (text, outputs) = tell(&mut contact, &script);
    assert_eq!(contact.next_timeout(), Some(Timestamp(600_000)));
    // The promise outlives the node.
    let mut live = folded(&outputs);
    let kept = live.take().next().unwrap().1.kept().cloned().unwrap();
    assert_eq!((kept.promised_at, kept.enqueued_at, kept.visit), (Timestamp(600_000), Timestamp(600_000), 0));
    let script =
        [(600_000, Input::Tick), (600_100, offer(1, 615_000)), (601_000, answered(1)), (601_010, granted(1))];
    let (more, _) = tell(&mut contact, &script);
    let (rest, _) = tell(&mut contact, &[(605_000, reached(1))]);
    expect![[r#"
        @0 ContactArrived {caller: Some(+…11), dialled: None, , sip_call_id: "", flow_id: None, directory_revision: 7, forwarded_by: None} + ContactDescribed {about: About {channel: Voice, reference: "T-7", subject: "a broken lamp", link: "", author: ""}} + CallbackPromised {visit: 0, number: +…11, time_zone: "Europe/Berlin", terms: CallbackTerms {prompt: "", first: Agent, attempts_max: 2, retry_ms: 60000ms, ring_ms: 30000ms, within_ms: 3600000ms, hours: CallingHours {from_minute: 0, until_minute: 1440}, trunk_id: Some(trk_carrier)}, due_at: Some(@600000), owner: Some(Owner {until: @900000})}
        @600000 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @600000, required_skills: [skl_sales], , owner: Some(Owner {until: @900000}), keeps_place: true}
          > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
        @601000 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
          > RequestAccept {offer_id: ofr_1, token: 101}
          > Answer(Agent(ofr_1))
          > Ringback(Agent(ofr_1))
        @601010 CallbackBegun {leg_id: leg_1-1, attempt: 1}
          > Dial {leg: Caller, leg_id: leg_1-1, to: Number {number: +…11, trunk_id: Some(trk_carrier), forwarded: false}}
          > Connect([Caller, Agent(ofr_1)])
        @605000 LegAnswered {leg_id: leg_1-1, party: Caller, agent_id: None} + ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 5000ms}
    "#]].assert_eq(&(text + &more + &rest));
}
