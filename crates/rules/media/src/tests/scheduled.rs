//! Contacts that no call began: scheduled callbacks, and the digital contacts of earlier releases.

use expect_test::expect;

use crate::tests::callbacks::{reached, terms};
use crate::tests::{answered, granted, id, line, offer, service};
use crate::*;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{About, ContactFact, DirectoryFact, LogFact};
use trunkline_model::kernel::{Engine, Projection};
use trunkline_model::samples::{self, FactRecorder};
use trunkline_model::vocabulary::*;

pub(crate) fn opened(callback: Promise) -> Input {
    let service = Service { flow_id: None, hours: None, greeting_prompt: String::new(), ..service() };
    Input::Opened(Box::new(OpenedContact {
        contact_id: id("ctc_1"),
        node_id: id("nod_1"),
        service: Box::new(service),
        about: About {
            channel: Channel::Voice,
            reference: "T-7".to_owned(),
            subject: "a broken lamp".to_owned(),
            ..About::default()
        },
        directory_revision: 7,
        callback: Box::new(callback),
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

#[test]
fn a_digital_contact_of_an_earlier_release_goes_to_channels_with_its_place_and_its_agent() {
    let (mut live, mut directory, mut recorder) =
        (LiveContacts::default(), Directory::default(), FactRecorder::default());
    for fact in [samples::revision(1, 0), DirectoryFact::QueueDefined(samples::queue("orders"))] {
        directory.fold(&recorder.write(0, fact));
    }
    let call = samples::call("mail");
    let about = About { channel: Channel::Email, ..About::default() };
    let described = ContactFact::ContactDescribed { contact_id: call.arrived().contact_id().clone(), about };
    for fact in [call.arrived(), described, call.requested(), call.connected()] {
        live.fold(&recorder.write(1_000, fact));
    }
    let (contact_id, contact) = live.clone().take().next().unwrap();
    let mut facts = contact.closed(&contact_id, Timestamp(6_000));
    facts.extend(contact.handed_to_channels(&contact_id, &directory, Timestamp(9_000)));
    assert_eq!(
        facts.iter().map(LogFact::name).collect::<Vec<_>>(),
        ["ContactDisconnected", "ContactQueueRequested"]
    );
    let (
        ContactFact::ContactQueueRequested { enqueued_at: first, .. },
        ContactFact::ContactQueueRequested { visit, enqueued_at, node_id, owner, .. },
    ) = (&call.requested(), &facts[1])
    else {
        panic!()
    };
    assert_eq!((*visit, enqueued_at, node_id), (2, first, &NodeId::of_channels(Cell(0))));
    assert_eq!(owner.as_ref().map(|it| it.until), Some(Timestamp(609_000)));
    facts.into_iter().for_each(|fact| live.fold(&recorder.write(9_000, fact)));
    assert!(live.is_empty(), "a later start must not hand it over again");
}

fn promise() -> Promise {
    Promise {
        number: PhoneNumber::parse("+4930111111").unwrap(),
        time_zone: "Europe/Berlin".to_owned(),
        terms: terms(),
        due_at: Some(Timestamp(600_000)),
        owner: Some(Owner { agent_id: id("agt_anna"), until: Timestamp(900_000) }),
    }
}

#[test]
fn who_was_promised_a_call_at_a_time_is_called_then_by_whom_it_was_promised() {
    let mut contact = Contact::default();
    let script = [(0, opened(promise()))];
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
        @600000 ContactQueueRequested {visit: 1, priority: 1, enqueued_at: @600000, required_skills: [skl_sales], , owner: Some(Owner {until: @900000}), keeps_place: true, caller_absent: true}
          > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Agent {device_uri: Some("sip:anna@127.0.0.1:5070")}}
        @601000 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
          > RequestAccept {offer_id: ofr_1, token: 101}
          > Answer(Agent(ofr_1))
          > Ringback(Agent(ofr_1))
        @601010 CallbackBegun {leg_id: leg_1-1, attempt: 1}
          > Dial {leg: Caller, leg_id: leg_1-1, to: Number {request: DialRequest {kind: ScheduledCallback(Some(agt_anna)), number: +…11}, trunk_id: Some(trk_carrier), forwarded: false}}
          > Connect([Caller, Agent(ofr_1)])
        @605000 LegAnswered {leg_id: leg_1-1, party: Caller, agent_id: None} + ContactConnected {visit: 1, offer_id: ofr_1, leg_id: leg_agent-1, waited_ms: 5000ms}
    "#]].assert_eq(&(text + &more + &rest));
}

#[test]
fn a_refused_callback_is_no_attempt_and_waits_while_its_promise_lasts() {
    let answers = [(600_000, Input::Tick), (600_100, offer(1, 615_000)), (601_000, answered(1))];
    for (before, retry_at, next_at, facts) in [
        (&[][..], Some(700_000), Some(700_000), ""),
        (&[], Some(0), Some(602_000), ""),
        (&[], Some(4_200_000), None, "ContactEnded"),
        (&[], None, None, "ContactEnded"),
        (&answers, Some(700_000), Some(700_000), "OfferWithdrawn ContactFlowedOut"),
        (&answers, None, None, "OfferWithdrawn ContactFlowedOut ContactEnded"),
    ] {
        let mut contact = Contact::default();
        tell(&mut contact, &[&[(0, opened(promise()))], before].concat());
        assert_eq!(
            (contact.gated_call().is_some(), contact.is_callback_due(Timestamp(601_000))),
            (true, before.is_empty())
        );
        let refused = Input::CallRefused { retry_at: retry_at.map(Timestamp) };
        let (text, outputs) = tell(&mut contact, &[(601_000, refused), (601_010, granted(1))]);
        let recorded = outputs
            .iter()
            .flat_map(|it| if let Output::Record { facts, .. } = it { &facts[..] } else { &[] });
        assert_eq!(recorded.map(LogFact::name).collect::<Vec<_>>().join(" "), facts, "{text}");
        assert_eq!(
            (contact.next_timeout(), text.contains("Dial")),
            (next_at.map(Timestamp), false),
            "{text}"
        );
    }
}
