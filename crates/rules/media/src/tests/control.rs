//! Call control from a desk: what is allowed, and what holds, swaps, queue consultations and lost devices do.

use expect_test::expect;

use crate::tests::consultation::{consult_ben, offer_in, story, transfer};
use crate::tests::{answered, granted, invited, offer, offer_id, service};
use crate::*;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{Calendar, DirectoryFact, Flow, Queue};
use trunkline_model::kernel::{Decider, Engine};
use trunkline_model::samples::{self, id};
use trunkline_model::vocabulary::*;

/// Anna talks to the caller, in a queue with this rule. Then these inputs come.
fn talking(recording: RecordingRule, inputs: impl IntoIterator<Item = Input>) -> Contact {
    let mut service = Service { hours: None, greeting_prompt: String::new(), ..service() };
    service.queue.recording = recording;
    let mut contact = Contact::default();
    let first = [invited(Plan::Serve(Box::new(service))), offer(1, 15_000), answered(1), granted(1)];
    first.into_iter().chain(inputs).for_each(|input| contact.handle(Timestamp(1_000), input));
    contact
}

/// The company has an open and a closed queue. Ben is a colleague.
fn directory() -> Directory {
    let never = Calendar {
        calendar_id: id("cal_never"),
        name: String::new(),
        time_zone: "UTC".to_owned(),
        open: Vec::new(),
        closed_dates: Vec::new(),
        open_dates: Vec::new(),
        special_days: Vec::new(),
    };
    let mut facts =
        vec![DirectoryFact::AgentDefined(samples::agent("ben")), DirectoryFact::CalendarDefined(never)];
    for (name, calendar_id) in [("open", None), ("closed", Some(id("cal_never")))] {
        let queue = Queue { company_id: id("cmp_acme"), ..samples::queue(name) };
        facts.push(DirectoryFact::FlowDefined(Flow {
            queue_id: queue.queue_id.clone(),
            calendar_id,
            ..samples::flow(name)
        }));
        facts.push(DirectoryFact::QueueDefined(queue));
    }
    let mut directory = Directory::default();
    facts.iter().for_each(|fact| directory.evolve(fact));
    directory
}

fn refusal(
    contact: &Contact,
    agent: &str,
    command: CallControl,
    availability: Availability,
) -> Option<&'static str> {
    let (directory, now) = (directory(), Timestamp(2_000));
    let context = ControlContext {
        directory: &directory,
        now,
        cell: Cell(0),
        leg_id: id("leg_new"),
        availability,
        has_device: true,
    };
    contact.decide(&id(agent), command, &context).err().map(CallRefusal::code)
}

#[test]
fn a_target_that_cannot_take_the_call_is_refused_at_once() {
    let contact = talking(RecordingRule::Never, []);
    let (ben, queue) = (Target::Agent(id("agt_ben")), |name| Target::Queue(id(name)));
    for (target, availability, blind, warm) in [
        (ben.clone(), Availability::Ready, None, None),
        (ben.clone(), Availability::Working, None, None),
        (ben.clone(), Availability::OnCall(offer_id(9)), None, Some("BUSY")),
        (ben.clone(), Availability::InternalCall, Some("BUSY"), Some("BUSY")),
        (ben.clone(), Availability::NotReady, Some("NOT_AVAILABLE"), Some("NOT_AVAILABLE")),
        (ben, Availability::SignedOut, Some("NOT_AVAILABLE"), Some("NOT_AVAILABLE")),
        (Target::Agent(id("agt_anna")), Availability::Ready, Some("SAME_AGENT"), Some("SAME_AGENT")),
        (Target::Agent(id("agt_zoe")), Availability::Ready, Some("UNKNOWN_AGENT"), Some("UNKNOWN_AGENT")),
        (queue("que_open"), Availability::Ready, None, None),
        (queue("que_closed"), Availability::Ready, Some("QUEUE_CLOSED"), Some("QUEUE_CLOSED")),
        (queue("que_none"), Availability::Ready, Some("UNKNOWN_QUEUE"), Some("UNKNOWN_QUEUE")),
    ] {
        let transfer = CallControl::Transfer { target: target.clone(), note: String::new() };
        let found = [transfer, CallControl::Consult(target.clone())]
            .map(|it| refusal(&contact, "agt_anna", it, availability.clone()));
        assert_eq!(found, [blind, warm], "{target:?} {availability:?}");
    }
}

#[test]
fn a_colleague_without_a_certificate_or_of_another_cell_gets_no_transfer_or_consultation_and_takes_no_call_over()
 {
    use trunkline_model::facts::{Agent, Company};
    let (contact, mut directory) = (talking(RecordingRule::Never, []), directory());
    let company = Company { exam: Some(Box::new(samples::exam("acme"))), ..samples::company("acme") };
    let certification = samples::certification("ben", "acme", Timestamp(9_000));
    let (lacking, other) = (Some("NOT_CERTIFIED"), Some("OTHER_CELL"));
    let hold = |until_ms| DirectoryFact::NewsHoldsChanged {
        company_id: id("cmp_acme"),
        held_agent_ids: vec![id("agt_ben")],
        released_agent_ids: Vec::new(),
        expires_at: Timestamp(until_ms),
    };
    for (fact, codes) in [
        (DirectoryFact::CompanyDefined(company.clone()), [lacking, lacking, lacking, lacking, None]),
        (DirectoryFact::CertificationGranted(certification), [None; 5]),
        (hold(9_000), [Some("UNREAD_NEWS"), Some("UNREAD_NEWS"), None, None, None]),
        (hold(2_000), [None; 5]),
        (
            DirectoryFact::AgentDefined(Agent { cell: Cell(1), ..samples::agent("ben") }),
            [other, other, other, None, None],
        ),
        (
            DirectoryFact::CompanyDefined(Company { cell: Cell(1), ..company }),
            [other, other, other, None, other],
        ),
    ] {
        directory.evolve(&fact);
        let context = ControlContext {
            directory: &directory,
            now: Timestamp(2_000),
            cell: Cell(0),
            leg_id: id("leg_new"),
            availability: Availability::Ready,
            has_device: true,
        };
        let ben = Target::Agent(id("agt_ben"));
        let commands = [
            ("agt_anna", CallControl::Transfer { target: ben.clone(), note: String::new() }),
            ("agt_anna", CallControl::Consult(ben)),
            ("agt_ben", CallControl::TakeOver),
            ("agt_ben", CallControl::Monitor(MonitorMode::ToBoth)),
            (
                "agt_anna",
                CallControl::Transfer { target: Target::Queue(id("que_open")), note: String::new() },
            ),
        ];
        let found = commands.map(|(agent, command)| {
            contact.decide(&id(agent), command, &context).err().map(CallRefusal::code)
        });
        assert_eq!(found, codes);
    }
}

#[test]
fn a_command_is_refused_where_the_call_does_not_allow_it() {
    use CallControl::*;
    let consulting = || consult_ben().into_iter().map(|(_, input)| input).collect::<Vec<_>>();
    let phone_hold = vec![Input::Direction { by: Party::Agent, held: true }];
    for (inputs, agent, command, code) in [
        (vec![], "agt_ben", Hold(true), Some("NOT_THEIRS")),
        (vec![], "agt_ben", HangUp, Some("NOT_THEIRS")),
        (vec![], "agt_anna", Swap, Some("NOBODY_THERE")),
        (vec![], "agt_anna", Monitor(MonitorMode::Silent), Some("SAME_AGENT")),
        (vec![], "agt_ben", StopMonitoring, None),
        (phone_hold.clone(), "agt_anna", Hold(false), Some("HELD_BY_PHONE")),
        (phone_hold, "agt_ben", Monitor(MonitorMode::Silent), Some("NO_CONVERSATION")),
        (consulting(), "agt_anna", Hold(true), Some("CONSULTS")),
        (consulting(), "agt_anna", Swap, None),
        (consulting(), "agt_ben", Swap, Some("NOT_THEIRS")),
        (consulting(), "agt_ben", HangUp, None),
        ([consulting(), vec![Input::SecondLine]].concat(), "agt_anna", Swap, Some("HELD_BY_PHONE")),
    ] {
        let contact = talking(RecordingRule::Never, inputs);
        assert_eq!(
            refusal(&contact, agent, command.clone(), Availability::Ready),
            code,
            "{agent} {command:?}"
        );
    }
}

#[test]
fn the_caller_is_held_until_both_desk_and_phone_have_retrieved_it() {
    let (desk, phone) = (|held| Input::DeskHold { held }, |held| Input::Direction { by: Party::Agent, held });
    let script = [
        (2_000, desk(true)),
        (3_000, phone(false)),
        (4_000, phone(true)),
        (5_000, desk(false)),
        (6_000, phone(false)),
    ];
    expect![[r#"
        @2000 LegHeld {leg_id: leg_agent-1, by: Agent}
          > Hold {offer_id: ofr_1, token: 101, on_hold: true}
          > Music {class: "default"}
        @6000 LegRetrieved {leg_id: leg_agent-1, by: Agent}
          > Hold {offer_id: ofr_1, token: 101, on_hold: false}
          > Connect([Caller, Agent(ofr_1)])
    "#]]
    .assert_eq(&story(&script));
}

#[test]
fn a_swap_holds_the_party_that_the_agent_leaves() {
    let text = story(&[consult_ben(), vec![(15_000, Input::Swap), (16_000, Input::Swap)]].concat());
    expect![[r#"
          > Connect([Caller, Agent(ofr_1)])
          > HoldMusic {leg: Agent(ofr_2), class: "default"}
          > Connect([Agent(ofr_1), Agent(ofr_2)])
          > Music {class: "default"}
    "#]]
    .assert_eq(&text[story(&consult_ben()).len()..].replace("  >", ">"));
}

#[test]
fn a_consulted_queue_rings_until_an_agent_answers_and_then_has_the_call() {
    let support =
        QueueTerms { queue_id: id("que_support"), recording: RecordingRule::Always, ..service().queue };
    let consult = (10_000, Input::Consult(ConsultedParty::Queue(Box::new(support))));
    let script = [
        consult.clone(),
        (10_100, offer_in(2, 2, 25_000)),
        (11_000, Input::AgentRefused { offer_id: offer_id(2), status: 603 }),
        (12_000, offer_in(2, 3, 25_000)),
        (13_000, answered(3)),
        (13_000, granted(3)),
        (20_000, Input::CompleteTransfer),
        (30_000, Input::CallerBye),
    ];
    expect![[r#"
        @10000 ConsultationRequested {queue_id: que_support, visit: 2, colleague_id: None, enqueued_at: @0}
          > Connect([])
          > Music {class: "default"}
          > Ringback(Agent(ofr_1))
          > Consulting {offer_id: ofr_1, token: 101}
          > Dial {leg: Agent(ofr_2), leg_id: leg_agent-2, to: Agent {agent_id: agt_ben, device_uri: Some("sip:anna@127.0.0.1:5070")}}
        @11000 OfferDeclined {offer_id: ofr_2, agent_id: agt_ben, sip_status: 603}
          > Release {offer_id: ofr_2, agent_id: agt_ben, token: 102, outcome: Declined}
          > Dial {leg: Agent(ofr_3), leg_id: leg_agent-3, to: Agent {agent_id: agt_ben, device_uri: Some("sip:anna@127.0.0.1:5070")}}
        @13000 LegAnswered {leg_id: leg_agent-3, party: Agent, agent_id: Some(agt_ben)}
          > RequestAccept {offer_id: ofr_3, agent_id: agt_ben, token: 103}
        @13000 ConsultationBegan {queue_id: que_support, visit: 2, offer_id: ofr_3, agent_id: agt_ben, leg_id: leg_agent-3, rang_ms: 3000ms}
          > Answer(Agent(ofr_3))
          > Connect([Agent(ofr_1), Agent(ofr_3)])
          > Consulting {offer_id: ofr_3, agent_id: agt_ben, token: 103}
        @20000 ContactJoined {queue_id: que_support, leg_id: leg_agent-3, offer_id: Some(ofr_3), agent_id: Some(agt_ben)}
          > Connect([Caller, Agent(ofr_1), Agent(ofr_3)])
          > Hold {offer_id: ofr_1, token: 101, on_hold: false}
          > Hold {offer_id: ofr_3, agent_id: agt_ben, token: 103, on_hold: false}
        @20000 ContactDisconnected {offer_id: ofr_1, talked_ms: 19000ms, by: Agent} + ContactTransferred {to_queue_id: None, to_agent_id: Some(agt_ben), to_number: None}
          > HangUp {leg: Agent(ofr_1)}
          > Release {offer_id: ofr_1, token: 101, outcome: Completed}
          > Connect([Caller, Agent(ofr_3)])
        @20000 RecordingStarted {queue_id: que_support, recording: 1, by: System}
          > BeginRecording {recording: 1, paused: false}
          > EndRecording
        @30000 RecordingEnded {recording: 1, recorded_ms: 10000ms, reason: Over} + ContactDisconnected {queue_id: que_support, offer_id: ofr_3, agent_id: agt_ben, talked_ms: 10000ms, by: Caller} + ContactEnded {cause: Completed, by: Caller, sip_status: None}
          > Connect([])
          > HangUp {leg: Agent(ofr_3)}
          > Release {offer_id: ofr_3, agent_id: agt_ben, token: 103, outcome: Completed}
          > Closed
    "#]].assert_eq(&story(&script));
    let left = story(&[consult, (11_000, Input::AgentBye { offer_id: offer_id(1) })]);
    assert!(left.contains("ContactQueueRequested {queue_id: que_support, visit: 3"), "{left}");
}

#[test]
fn a_paused_recording_stays_paused_across_a_blind_transfer_and_a_requeue() {
    let queue = QueueTerms { recording: RecordingRule::Always, ..service().queue };
    let lost = Input::DeviceLost { offer_id: offer_id(1), may_return: false };
    for leaves in [transfer(NextDestination::Queue(Box::new(queue))), lost] {
        let script = [
            Input::Recording(RecordingAction::Pause),
            leaves,
            offer_in(2, 2, 25_000),
            answered(2),
            granted(2),
        ];
        let mut contact = talking(RecordingRule::Always, script);
        let (_, call) = contact.agent_call(&id("agt_ben")).unwrap();
        assert_eq!(call.recording_paused, Some(true));
        let last = std::iter::from_fn(|| contact.poll()).last();
        assert_eq!(
            last,
            Some(Output::BeginRecording { company_id: id("cmp_acme"), recording: 2, paused: true })
        );
    }
}

#[test]
fn a_lost_device_is_dialled_at_its_next_connection_under_the_same_reservation() {
    let lost = (5_000, Input::DeviceLost { offer_id: offer_id(1), may_return: true });
    let back = [
        lost.clone(),
        (8_000, Input::DeviceRegistered { agent_id: id("agt_anna") }),
        (8_100, answered(1)),
        (60_000, Input::Tick),
    ];
    expect![[r#"
        @5000 ConversationInterrupted {offer_id: Some(ofr_1), since: @5000}
        @5000 LegHeld {leg_id: leg_agent-1, by: Agent}
          > Hold {offer_id: ofr_1, token: 101, on_hold: true}
          > Music {class: "default"}
          > HangUp {leg: Agent(ofr_1)}
          > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Reconnect(agt_anna)}
          > HangUp {leg: Agent(ofr_1)}
          > Dial {leg: Agent(ofr_1), leg_id: leg_agent-1, to: Reconnect(agt_anna)}
          > Answer(Agent(ofr_1))
        @8100 LegAnswered {leg_id: leg_agent-1, party: Agent, agent_id: Some(agt_anna)}
        @8100 ConversationResumed {offer_id: None}
        @8100 LegRetrieved {leg_id: leg_agent-1, by: Agent}
          > Hold {offer_id: ofr_1, token: 101, on_hold: false}
          > Connect([Caller, Agent(ofr_1)])
    "#]]
    .assert_eq(&story(&back));
    let away = story(&[lost.clone(), (25_000, Input::Tick)]);
    expect![[r#"
        @25000 ContactDisconnected {offer_id: ofr_1, talked_ms: 24000ms, by: System}
        @25000 ContactQueueRequested {visit: 2, priority: 1, enqueued_at: @0, required_skills: [skl_sales], , keeps_place: true}
          > Music {class: "default"}
          > HangUp {leg: Agent(ofr_1)}
          > Release {offer_id: ofr_1, token: 101, outcome: Completed}
    "#]].assert_eq(&away[story(&[lost]).len()..]);
}
