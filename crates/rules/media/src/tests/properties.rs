//! For any inputs in any order, the facts of a contact form a consistent history.

use proptest::prelude::*;

use crate::tests::{bots, invited, offer, offer_id, service};
use crate::*;
use trunkline_model::facts::{CallFailure, ContactFact, FlowOutReason};
use trunkline_model::kernel::{Engine, Projection, restored, saved};
use trunkline_model::samples::FactRecorder;
use trunkline_model::vocabulary::*;

fn leave(visit: u32, to: NextDestination) -> Input {
    Input::Leave { visit, reason: FlowOutReason::QueueFull, to }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ContactStart {
    Called,
    Arranged,
    /// As an agent's call to a customer.
    Placed,
}

fn terms(first: CalledFirst) -> CallbackTerms {
    CallbackTerms {
        prompt: if first == CalledFirst::Agent { "later".to_owned() } else { String::new() },
        first,
        attempts_max: 2,
        retry_ms: Millis(1_000),
        ring_ms: Millis(800),
        within_ms: Millis(15_000),
        hours: CallingHours::ALWAYS,
        trunk_id: None,
    }
}

fn promise(terms: CallbackTerms, due_at: Option<Timestamp>) -> Promise {
    let number = PhoneNumber::parse("+4930111111").unwrap();
    Promise { number, time_zone: "Europe/Berlin".to_owned(), terms, due_at, owner: None }
}

fn called_back(terms: CallbackTerms) -> NextDestination {
    NextDestination::Callback(Box::new(promise(terms, None)))
}

fn outside(otherwise: NextDestination) -> NextDestination {
    NextDestination::External(Box::new(ExternalNumber {
        agent_id: None,
        leg_id: "leg_outside".parse().unwrap(),
        number: PhoneNumber::parse("+49305550900").unwrap(),
        trunk_id: None,
        ring_ms: Millis(5_000),
        otherwise,
    }))
}

/// Key 0 ends the contact, 1 leads to a queue, 2 and 3 to a callback, 4 to voicemail. The longest wait leads through
/// another flow.
pub(crate) fn exits() -> Vec<Exit> {
    let exit =
        |event, to| Exit { when: ExitCause::Key(Key::of_event(event).unwrap()), after_ms: Millis::ZERO, to };
    let callback = |first| Destination::Callback(Box::new(terms(first)));
    vec![
        exit(0, Destination::end()),
        exit(1, Destination::Queue(service().queue.queue_id)),
        exit(2, callback(CalledFirst::Agent)),
        exit(3, callback(CalledFirst::Caller)),
        exit(4, Destination::Voicemail(Box::new(message()))),
        Exit {
            when: ExitCause::WaitedTooLong,
            ..exit(5, Destination::Flow(FlowId::parse("flw_main").unwrap()))
        },
    ]
}

pub(crate) fn announcements() -> Vec<Announcement> {
    let announcement = |after_ms, every_ms, prompt: &str| Announcement {
        after_ms: Millis(after_ms),
        every_ms: Millis(every_ms),
        prompt: prompt.to_owned(),
    };
    vec![announcement(0, 0, "long"), announcement(1_000, 1_500, "press"), announcement(2_500, 0, "sorry")]
}

fn message() -> VoicemailTerms {
    VoicemailTerms { prompt: "leave".to_owned(), length_ms_max: Millis(5_000) }
}

/// What the media service answers at once.
pub(crate) fn answered_at_once(output: &Output) -> Option<Input> {
    if *output == Output::KeepVoicemail {
        let recorded_ms = Millis(1_000);
        let voicemail = Some(Voicemail { recorded_ms, byte_count: 8_142, sha256: String::new() });
        return Some(Input::VoicemailKept { voicemail });
    }
    if let Output::Ask { number, question } = output {
        let answer = match question {
            FlowQuery::Way(to) => Answer::Way(Some(Box::new(way_to(to)))),
            FlowQuery::Hours(_) => Answer::Hours { open: true },
            FlowQuery::Customer { .. } => Answer::Customer(Err(String::new())),
        };
        return Some(Input::Answered { number: *number, answer });
    }
    let Output::ResolveExit { visit, reason, to } = output else { return None };
    Some(Input::Leave { visit: *visit, reason: *reason, to: way_to(to) })
}

fn way_to(to: &Destination) -> NextDestination {
    match to {
        Destination::Queue(_) => {
            let (exits, announcements) = (exits(), announcements());
            NextDestination::Queue(Box::new(QueueTerms { exits, announcements, ..service().queue }))
        }
        Destination::Callback(terms) => called_back((**terms).clone()),
        Destination::Flow(_) => NextDestination::Flow(Box::new(crate::tests::ivr::with_steps())),
        Destination::Number(_) => outside(NextDestination::end()),
        Destination::Voicemail(terms) => NextDestination::Voicemail(terms.clone()),
        Destination::End { prompt } => NextDestination::End { prompt: prompt.clone() },
    }
}

fn desk_input() -> impl Strategy<Value = Input> {
    let supervisor_id: AgentId = "agt_ben".parse().unwrap();
    let (leg_id, mode) = ("leg_monitor".parse().unwrap(), MonitorMode::Silent);
    prop::sample::select(vec![
        Input::DeskHold { held: true },
        Input::DeskHold { held: false },
        Input::Swap,
        Input::SecondLine,
        Input::DeviceRegistered { agent_id: "agt_anna".parse().unwrap() },
        Input::Monitor { supervisor_id: supervisor_id.clone(), leg_id, mode },
        Input::MonitorAnswered { supervisor_id: supervisor_id.clone() },
        Input::MonitorEnded { supervisor_id },
    ])
}

pub(crate) fn input() -> impl Strategy<Value = Input> {
    let n = 1u32..4;
    prop_oneof![
        1 => Just(Input::CallerBye),
        1 => Just(Input::CallerCancelled),
        1 => Just(Input::CallerFailed),
        1 => Just(Input::Drain),
        1 => Just(Input::MediaTimeout),
        1 => Just(Input::Silent { leg: LegRef::Caller, since: Timestamp(0) }),
        1 => Just(Input::Heard(LegRef::Caller)),
        1 => (0u32..3).prop_map(|visit| leave(visit, NextDestination::end())),
        1 => (0u32..3).prop_map(|visit| leave(visit, NextDestination::End { prompt: "bye".to_owned() })),
        2 => (1u32..4).prop_map(|visit| leave(visit, NextDestination::Queue(Box::new(service().queue)))),
        2 => (1u32..4).prop_map(|visit| leave(visit, outside(NextDestination::Queue(Box::new(service().queue))))),
        4 => prop_oneof![
            3 => Just(CallSignal::Answered),
            1 => Just(CallSignal::Failed(CallFailure::Busy)),
            1 => Just(CallSignal::HungUp)
        ]
            .prop_map(|signal| Input::Called { leg_id: "leg_outside".parse().unwrap(), signal }),
        4 => prop_oneof![0u8..5, Just(11)].prop_map(|event| Input::Key(Key::of_event(event).unwrap())),
        1 => Just(Input::VoicemailOver),
        1 => (1u32..4).prop_map(|visit| leave(visit, NextDestination::Voicemail(Box::new(message())))),
        6 => (1u32..4, prop_oneof![
            3 => Just(CallSignal::Answered),
            1 => Just(CallSignal::Failed(CallFailure::Busy)),
            1 => Just(CallSignal::Failed(CallFailure::Unreachable)),
        ])
            .prop_map(|(n, signal)| Input::Called { leg_id: format!("leg_1-{n}").parse().unwrap(), signal }),
        6 => Just(Input::Tick),
        6 => Just(Input::PromptFinished { played_ms: Millis(1_000) }),
        2 => Just(Input::CallerAcked),
        3 => (prop_oneof![Just(Party::Caller), Just(Party::Agent)], any::<bool>())
            .prop_map(|(by, held)| Input::Direction { by, held }),
        12 => (n.clone(), 0i64..40_000).prop_map(|(n, at)| offer(n, at)),
        8 => n.clone().prop_map(|n| Input::AgentAlerting { offer_id: offer_id(n) }),
        8 => n.clone().prop_map(|n| Input::AgentAnswered { offer_id: offer_id(n) }),
        8 => n.clone().prop_map(|n| Input::AcceptGranted { offer_id: offer_id(n) }),
        4 => n.clone().prop_map(|n| Input::AcceptRefused { offer_id: offer_id(n) }),
        4 => n.clone().prop_map(|n| Input::AgentRefused { offer_id: offer_id(n), status: 486 }),
        2 => n.clone().prop_map(|n| Input::AgentUnreachable { offer_id: offer_id(n) }),
        2 => n.clone().prop_map(|n| Input::AgentBye { offer_id: offer_id(n) }),
        1 => Just(Input::Closed),
        1 => prop::option::of(0i64..20_000).prop_map(|at| Input::CallRefused { retry_at: at.map(Timestamp) }),
        // What the agent does with the caller.
        4 => (n.clone(), 2u32..4, 0i64..40_000).prop_map(|(n, visit, at)| crate::tests::consultation::offer_in(visit, n, at)),
        3 => prop_oneof![
            1 => Just(ConsultedParty::Queue(Box::new(service().queue))),
            2 => prop::sample::select(&["", "1", ",2"][..]).prop_map(crate::tests::interpreters::line),
            2 => Just(ConsultedParty::Agent("agt_ben".parse().unwrap())),
            1 => Just(ConsultedParty::Number {
                leg_id: "leg_outside".parse().unwrap(),
                number: PhoneNumber::parse("+49305550900").unwrap(),
            }),
        ]
            .prop_map(Input::Consult),
        2 => prop_oneof![Just(Input::Conference), Just(Input::CompleteTransfer), Just(Input::CancelConsultation)],
        2 => Just(Input::TakeOver { supervisor_id: "agt_ben".parse().unwrap() }),
        1 => prop_oneof![Just(NextDestination::Queue(Box::new(service().queue))), Just(outside(NextDestination::end()))]
            .prop_map(crate::tests::consultation::transfer),
        4 => prop_oneof![
            Just(RecordingAction::Begin), Just(RecordingAction::Pause), Just(RecordingAction::Resume), Just(RecordingAction::End)
        ]
            .prop_map(Input::Recording),
        3 => desk_input(),
        2 => (n.clone(), any::<bool>()).prop_map(|(n, may_return)| Input::DeviceLost { offer_id: offer_id(n), may_return }),
        1 => Just(Input::RecordingCut),
        2 => (1u32..3).prop_map(|visit| leave(visit, NextDestination::Flow(Box::new(bots::with_bot(bots::bot()))))),
        3 => prop::sample::select(&["connected", "bot", "agent", "played", "broken"][..]).prop_map(bots::input),
        2 => n.prop_map(|n| Input::CancelOffer { offer_id: offer_id(n) }),
    ]
}

/// What a contact's facts have opened and not closed. Panics when they contradict each other.
#[derive(Default)]
pub(crate) struct Story {
    facts: usize,
    pub ended: bool,
    visit_open: bool,
    /// The agents that hear the caller.
    talking: Vec<OfferId>,
    /// A colleague rings (`false`) or talks to the agent (`true`).
    consulting: Option<bool>,
    /// An external number rings (`false`) or talks to the caller (`true`).
    outside: Option<bool>,
    /// Whether the last external number was an interpreter line.
    interpreter: bool,
    said: Option<String>,
    with_bot: bool,
    /// Whether the caller left a message.
    message: bool,
    /// How many recordings there were, and whether the last one goes on.
    recordings: (u32, bool),
    visits: u32,
}

impl Story {
    pub fn take(&mut self, fact: &ContactFact) {
        assert!(!self.ended, "a fact behind the end: {fact:?}");
        assert_eq!(
            matches!(fact, ContactFact::ContactArrived { .. }),
            self.facts == 0,
            "arrived first, and once: {fact:?}"
        );
        self.facts += 1;
        match fact {
            ContactFact::ContactQueueRequested { visit, .. } => {
                assert!(
                    !self.visit_open
                        && self.talking.is_empty()
                        && self.consulting.is_none()
                        && !self.with_bot
                );
                self.visits += 1;
                assert_eq!(*visit, self.visits);
                self.visit_open = true;
            }
            ContactFact::ContactConnected { offer_id, waited_ms, .. } => {
                assert!(std::mem::take(&mut self.visit_open), "connected outside a visit");
                assert!(self.talking.is_empty() && self.said.is_none());
                self.talking.push(offer_id.clone());
                assert!(waited_ms.0 >= 0);
            }
            ContactFact::ContactAbandoned { .. } | ContactFact::ContactFlowedOut { .. } => {
                assert!(std::mem::take(&mut self.visit_open), "a visit closed twice");
            }
            ContactFact::ContactDisconnected { offer_id, talked_ms, .. } => {
                let place = self.talking.iter().position(|it| it == offer_id);
                self.talking.remove(place.expect("an agent that talked"));
                assert!(talked_ms.0 >= 0);
            }
            ContactFact::LegHeld { .. } | ContactFact::LegRetrieved { .. } => {
                assert!(!self.talking.is_empty())
            }
            ContactFact::ConversationInterrupted { .. } | ContactFact::ConversationResumed { .. } => {
                assert!(!self.talking.is_empty() || self.outside == Some(true), "{fact:?}")
            }
            ContactFact::ConsultationRequested { visit, .. } => {
                assert!(!self.visit_open && self.talking.len() == 1 && self.consulting.is_none());
                self.visits += 1;
                assert_eq!(*visit, self.visits);
                self.consulting = Some(false);
            }
            ContactFact::ConsultationBegan { .. } => assert_eq!(self.consulting.replace(true), Some(false)),
            ContactFact::ConsultationEnded { .. } => assert!(self.consulting.take().is_some()),
            ContactFact::ContactJoined { offer_id: Some(offer_id), .. } => {
                assert_eq!(self.consulting.take(), Some(true));
                self.talking.push(offer_id.clone());
            }
            ContactFact::ContactJoined { .. } => assert_eq!(self.outside, Some(true)),
            ContactFact::OfferAlerting { .. }
            | ContactFact::OfferDeclined { .. }
            | ContactFact::OfferUnanswered { .. }
            | ContactFact::OfferWithdrawn { .. } => {
                assert!(self.visit_open || self.consulting == Some(false), "{fact:?}");
            }
            ContactFact::RecordingStarted { recording, .. } => {
                assert!((self.with_bot || !self.talking.is_empty()) && !self.recordings.1, "{fact:?}");
                self.recordings = (self.recordings.0 + 1, true);
                assert_eq!(*recording, self.recordings.0);
            }
            ContactFact::RecordingPaused { recording, .. }
            | ContactFact::RecordingResumed { recording, .. } => {
                assert_eq!((*recording, true), self.recordings);
            }
            ContactFact::RecordingEnded { recording, recorded_ms, .. } => {
                assert_eq!((*recording, true), std::mem::replace(&mut self.recordings, (*recording, false)));
                assert!(recorded_ms.0 >= 0);
            }
            ContactFact::BotStarted { .. } => {
                assert!(
                    !std::mem::replace(&mut self.with_bot, true) && !self.visit_open && self.said.is_none()
                );
            }
            ContactFact::BotEnded { talked_ms, .. } => {
                assert!(
                    std::mem::take(&mut self.with_bot) && !self.recordings.1 && talked_ms.0 >= 0,
                    "{fact:?}"
                );
            }
            ContactFact::KeyPressed { .. } => assert!(self.visit_open, "{fact:?}"),
            ContactFact::CallbackPromised { .. } => assert!(!self.visit_open, "{fact:?}"),
            ContactFact::VoicemailLeft { visit, .. } => {
                assert_eq!((self.visit_open, *visit), (false, self.visits));
                assert!(!std::mem::replace(&mut self.message, true), "one message at most");
            }
            ContactFact::OutsideCalled { interpreter, .. } => {
                assert!(!self.visit_open && self.outside.replace(false).is_none());
                self.interpreter = interpreter.is_some();
            }
            ContactFact::OutsideConnected { visit, .. } => {
                assert_eq!((self.outside.replace(true), *visit), (Some(false), self.visits));
            }
            ContactFact::OutsideFailed { .. } => assert_eq!(self.outside.take(), Some(false)),
            ContactFact::OutsideDisconnected { interpreter, interpreted_ms, talked_ms, .. } => {
                assert_eq!((self.outside.take(), interpreter.is_some()), (Some(true), self.interpreter));
                assert!((Millis::ZERO..=*talked_ms).contains(interpreted_ms), "{fact:?}");
            }
            ContactFact::ContactTransferred { .. } => {
                assert!(
                    !(self.interpreter && self.outside.is_some()),
                    "the caller is left with an interpreter"
                );
            }
            ContactFact::PromptStarted { prompt, .. } => {
                assert_eq!(self.said.replace(prompt.clone()), None, "one at a time");
                assert!(self.talking.is_empty() && self.outside.is_none());
            }
            ContactFact::PromptFinished { prompt, played_ms, .. } => {
                assert_eq!(self.said.take().as_ref(), Some(prompt));
                assert!(played_ms.0 >= 0);
            }
            ContactFact::ContactEnded { .. } => {
                assert_eq!((&self.said, self.with_bot), (&None, false), "ended with something open");
                assert!(!self.visit_open && self.talking.is_empty(), "ended with something open");
                assert_eq!(self.consulting, None, "ended with something open");
                assert_eq!(self.outside, None, "ended with something open");
                self.ended = true;
            }
            _ => {}
        }
    }
}

/// The signalling sent to the phones of the agents and the caller.
#[derive(Default)]
struct Wire {
    invited: Vec<OfferId>,
    /// Offers whose phones were called and have not been cancelled or answered.
    ringing: Vec<OfferId>,
    acked: Vec<OfferId>,
    /// How often an agent took the caller out of a queue.
    bridged: u32,
    /// The bridge stands, and the next fact has to be ContactConnected.
    bridging: Option<OfferId>,
    caller_byes: u32,
    /// How often media has called the caller back.
    called_back: u32,
    closed: u32,
    /// The node's next run goes on with the contact.
    suspended: u32,
}

impl Wire {
    fn take(&mut self, output: &Output, story: &Story) {
        match output {
            Output::Dial { leg: LegRef::Agent(offer_id), to: Endpoint::Reconnect(_), .. } => {
                assert!(
                    story.talking.contains(offer_id),
                    "only the agent that has the caller is dialled again"
                );
                self.acked.retain(|it| it != offer_id);
            }
            Output::Dial { leg: LegRef::Agent(offer_id), .. } => {
                assert!(!self.invited.contains(offer_id), "an offer rings once");
                self.invited.push(offer_id.clone());
                self.ringing.push(offer_id.clone());
            }
            Output::HangUp { leg: LegRef::Agent(offer_id), .. } => {
                assert!(self.invited.contains(offer_id), "only a dialled leg is hung up on");
                self.ringing.retain(|it| it != offer_id);
            }
            Output::Answer(LegRef::Agent(offer_id)) => {
                assert!(self.invited.contains(offer_id) && !self.acked.contains(offer_id));
                self.acked.push(offer_id.clone());
                self.ringing.retain(|it| it != offer_id);
            }
            Output::Connect(legs) if story.talking.is_empty() => {
                if let [LegRef::Caller, LegRef::Agent(offer_id)] = &legs[..] {
                    assert!(self.acked.contains(offer_id), "no audio before the grant");
                    self.bridging = Some(offer_id.clone());
                    self.bridged += 1;
                }
            }
            Output::Record { .. } => {
                if let Some(offer_id) = self.bridging.take() {
                    assert!(story.talking.contains(&offer_id), "the fact follows at once");
                    assert_eq!(self.ringing, [], "nobody's phone rings on");
                }
            }
            Output::HangUp { leg: LegRef::Caller, cause: HangUpCause::Ended(_) } => self.caller_byes += 1,
            Output::Closed => {
                assert!(story.ended);
                assert_eq!(self.ringing, [], "nobody's phone rings on");
                self.closed += 1;
            }
            Output::Dial { leg: LegRef::Caller, .. } => self.called_back += 1,
            Output::Suspended => {
                assert!(!story.ended && !story.visit_open && story.talking.is_empty());
                assert_eq!(self.ringing, [], "nobody's phone rings on");
                self.suspended += 1;
            }
            _ => {}
        }
        assert!(self.bridged <= story.visits && self.caller_byes <= 1 + self.called_back);
        assert!(self.closed + self.suspended <= 1);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn any_sequence_of_inputs_tells_a_well_formed_story(
        ring_ms in prop_oneof![Just(0i64), Just(500)],
        greeted in any::<bool>(),
        open in any::<bool>(),
        closed_leads_on in any::<bool>(),
        recording in prop::sample::select(&RecordingRule::ALL[..]),
        steps in prop::collection::vec((0i64..3_000, input()), 0..40),
        lost_behind in 0usize..60,
        begins in prop_oneof![4 => Just(ContactStart::Called), 1 => Just(ContactStart::Arranged), 1 => Just(ContactStart::Placed)],
    ) {
        let mut plan = service();
        plan.ring_ms = Millis(ring_ms);
        plan.hours = Some(("cal_week".parse().unwrap(), open));
        plan.closed_to = closed_leads_on.then(|| Box::new(NextDestination::Voicemail(Box::new(message()))));
        plan.queue.wait_ms_max = Millis(20_000);
        plan.queue.exits = exits();
        plan.queue.recording = recording;
        plan.queue.announcements = announcements();
        if !greeted {
            plan.greeting_prompt.clear();
            plan.closed_prompt.clear();
        }
        let mut contact = Contact::default();
        let (mut story, mut wire) = (Story::default(), Wire::default());
        let mut log = Vec::new();
        let mut now = 0;
        let first = match begins {
            ContactStart::Called => invited(Plan::Serve(Box::new(plan))),
            ContactStart::Placed => crate::tests::outbound::placed(),
            ContactStart::Arranged => crate::tests::scheduled::opened(promise(terms(CalledFirst::Agent), Some(Timestamp(900)))),
        };
        let script = std::iter::once((0, first))
            .chain(steps)
            .chain([(100, Input::Drain), (0, Input::Drain)]);
        for (wait, input) in script {
            // The media service wakes the engine when the engine's timeout comes.
            let until = now + wait;
            while let Some(at) = contact.next_timeout().filter(|at| at.0 <= until) {
                contact.handle(at, Input::Tick);
                drain(at, &mut contact, &mut story, &mut wire, &mut log);
            }
            now = until;
            if let Input::AgentAnswered { offer_id }
            | Input::AgentRefused { offer_id, .. }
            | Input::AgentUnreachable { offer_id } = &input
            {
                wire.ringing.retain(|it| it != offer_id);
            }
            contact.handle(Timestamp(now), input);
            drain(Timestamp(now), &mut contact, &mut story, &mut wire, &mut log);
        }
        prop_assert_eq!(wire.closed + wire.suspended, 1);
        prop_assert_eq!(story.ended, wire.closed == 1);
        prop_assert_eq!(contact.next_timeout(), None);

        // If the node fails after any fact, the facts of the loss close the story as well.
        let mut live = LiveContacts::default();
        let mut story = Story::default();
        let mut pen = FactRecorder::default();
        for (at, fact) in log.iter().take(lost_behind.max(1)) {
            live.fold(&pen.write(at.0, fact.clone()));
            // As from a snapshot taken here.
            live = restored(&saved(&live)).unwrap();
            story.take(fact);
        }
        prop_assert_eq!(live.len(), usize::from(!story.ended));
        for (contact_id, contact) in live.take() {
            let at = contact.lost_at(Some(Timestamp(0)));
            let Some(kept) = contact.kept().cloned() else {
                contact.lost(&contact_id, at, None).iter().for_each(|fact| story.take(fact));
                continue;
            };
            // A promise is kept: the next node goes on where the log ends.
            contact.closed(&contact_id, at).iter().for_each(|fact| story.take(fact));
            let (mut contact, mut wire) = (Contact::default(), Wire::default());
            contact.handle(at, Input::Resumed(Box::new(resumed(contact_id, kept))));
            for at in [at, at + Millis(40_000)] {
                contact.handle(at, Input::Tick);
                drain(at, &mut contact, &mut story, &mut wire, &mut Vec::new());
            }
            prop_assert!(story.ended, "the promise is over by then");
        }
        prop_assert!(story.ended);
    }
}

fn resumed(contact_id: ContactId, kept: PendingCallback) -> ResumedCallback {
    let PendingCallback { visit, enqueued_at, promise, promised_at, called_count, missed_count, .. } = kept;
    ResumedCallback {
        contact_id,
        node_id: "nod_1".parse().unwrap(),
        service: Box::new(service()),
        visit,
        enqueued_at,
        promise,
        promised_at,
        called_count,
        missed_count,
    }
}

fn drain(
    now: Timestamp,
    contact: &mut Contact,
    story: &mut Story,
    wire: &mut Wire,
    log: &mut Vec<(Timestamp, ContactFact)>,
) {
    while let Some(output) = contact.poll() {
        if let Output::Record { at, facts } = &output {
            for fact in facts {
                story.take(fact);
                log.push((*at, fact.clone()));
            }
        }
        wire.take(&output, story);
        if let Some(input) = answered_at_once(&output) {
            contact.handle(now, input);
        }
    }
}
