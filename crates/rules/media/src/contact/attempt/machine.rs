//! Answering machines: the hint for the agent, and the message that waits for the greeting's end.
//!
//! No verdict is trusted. A message that began too early begins again at the beep, and media does not hang up on a party that
//! still speaks. A call for an agent never waits for a verdict.

use super::Attempt;
use crate::campaign::GreetingEvent;
use crate::contact::consultation::disconnected;
use crate::contact::{AfterPrompt, Contact, End, Phase, QUIET, Timer};
use crate::output::Output;
use crate::refusal::CallRefusal;
use trunkline_model::facts::{AnsweredBy, AttemptMode, ContactFact};
use trunkline_model::vocabulary::{ContactEndCause, Millis, OfferId, Party, RecordingEnd, Timestamp};

/// How long after the answer, or an agent's request, a greeting may end.
const GREETING_MAX: Millis = Millis::from_secs(60);
/// A busy tone sounds like one beep after the other.
const PLAY_COUNT_MAX: u32 = 3;

/// What is known about the party that answered.
#[derive(Debug, Default)]
pub(super) struct Greeting {
    answered_by: Option<AnsweredBy>,
    /// Whether it has stopped speaking, and whether with a beep.
    ended: bool,
    beeped: bool,
    message: Option<Message>,
}

/// An agentless call's flow, or the campaign's `machine_prompt`.
#[derive(Debug)]
struct Message {
    content: MessageContent,
    /// Until when it may begin again. `None` once the party has pressed a key or left the flow.
    restarts_until: Option<Timestamp>,
    play_count: u32,
    /// The first playing began before a greeting.
    spoken_over: bool,
    /// These are about the last playing.
    after_beep: bool,
    audible: bool,
    whole: bool,
    /// A beep came when the message could not begin again.
    spoilt: bool,
}

#[derive(Debug, PartialEq, Eq)]
enum MessageContent {
    Flow,
    /// With the offer of the agent that asked for it.
    Prompt(Option<OfferId>),
}

impl Message {
    fn may_begin(&self, now: Timestamp) -> bool {
        // A mailbox also beeps when it stops recording.
        let recorded = self.after_beep && self.whole;
        !recorded && self.play_count < PLAY_COUNT_MAX && self.restarts_until.is_some_and(|it| now < it)
    }
}

impl Greeting {
    pub fn agent_left(&self) -> bool {
        matches!(self.message, Some(Message { content: MessageContent::Prompt(Some(_)), .. }))
    }

    fn is_machine(&self) -> bool {
        self.agent_left() || self.answered_by == Some(AnsweredBy::Machine)
    }

    /// The fact that goes before `fact`, if that one ends a call in which a message was left.
    pub fn fact_before(&mut self, fact: &ContactFact) -> Option<ContactFact> {
        let (machine, message) = (self.is_machine(), self.message.as_mut()?);
        // A prompt whose file is missing ends at once.
        message.audible |=
            matches!(fact, ContactFact::PromptFinished { played_ms, .. } if *played_ms > Millis::ZERO);
        let left = machine
            && message.whole
            && message.audible
            && !message.spoilt
            && matches!(fact, ContactFact::ContactEnded { .. });
        left.then(|| ContactFact::MachineMessageLeft { contact_id: fact.contact_id().clone() })
    }
}

impl Attempt {
    /// Takes a verdict, and returns its facts. An agent's hint stays as it was first shown.
    fn classify(&mut self, now: Timestamp, answered_by: AnsweredBy) -> Vec<ContactFact> {
        let (contact_id, greeting) = (self.call.attempt_id.contact_id(), &mut self.greeting);
        let agent_left = greeting.agent_left();
        let in_flow = |it: &Message| {
            if answered_by == AnsweredBy::Machine { it.may_begin(now) } else { it.restarts_until.is_some() }
        };
        let notice = greeting.message.as_mut().filter(|it| !agent_left && in_flow(it));
        let news = greeting.answered_by.is_none_or(|before| before != answered_by && notice.is_some());
        if !news || !self.call.detects_machines {
            return Vec::new();
        }
        greeting.answered_by = Some(answered_by);
        let mut facts = vec![ContactFact::AnswerClassified { contact_id: contact_id.clone(), answered_by }];
        if let Some(notice) =
            notice.filter(|_| answered_by == AnsweredBy::Machine && !self.call.machine_prompt.is_empty())
        {
            notice.content = MessageContent::Prompt(None);
            facts.push(ContactFact::MachineMessageRequested { contact_id, agent_id: None });
        }
        facts
    }
}

impl Contact {
    fn message(&mut self) -> Option<&mut Message> {
        self.attempt.as_mut()?.greeting.message.as_mut()
    }

    pub(in crate::contact) fn answered_by(&self) -> Option<AnsweredBy> {
        self.attempt.as_ref()?.greeting.answered_by
    }

    /// Whether the agent with this offer has left the call to a message, and so needs no wrap-up.
    pub fn skips_wrap_up(&self, offer_id: &OfferId) -> bool {
        let message = self.attempt.as_ref().and_then(|it| it.greeting.message.as_ref());
        message.is_some_and(|it| matches!(&it.content, MessageContent::Prompt(Some(own)) if own == offer_id))
    }

    /// The lead answers. An agent's message needs the analysis also where no hint is wanted.
    pub(in crate::contact) fn analyse_greeting(&mut self) {
        if self
            .ringing_attempt()
            .is_some_and(|it| it.call.detects_machines || !it.call.machine_prompt.is_empty())
        {
            self.outputs.push_back(Output::AnalyseGreeting);
        }
    }

    /// Holds back the flow of an agentless call, or with an agent's offer the prompt, until the greeting ends.
    pub(super) fn await_greeting(&mut self, now: Timestamp, offer_id: Option<OfferId>) {
        let Some(Attempt { greeting, .. }) = self.attempt.as_deref_mut() else { return };
        let (content, cause) = match offer_id {
            Some(_) => (MessageContent::Prompt(offer_id), ContactEndCause::Completed),
            None => (MessageContent::Flow, ContactEndCause::LeftInFlow),
        };
        let restarts_until = Some(now + GREETING_MAX);
        greeting.message = Some(Message {
            content,
            restarts_until,
            play_count: 0,
            spoken_over: false,
            after_beep: false,
            audible: false,
            whole: false,
            spoilt: false,
        });
        if greeting.ended { self.play_message(now) } else { self.wait_silently(cause) }
    }

    fn wait_silently(&mut self, cause: ContactEndCause) {
        if let Some(until) = self.message().and_then(|it| it.restarts_until) {
            self.timers.set(Timer::Greeting, until);
        }
        self.outputs.push_back(Output::Music { class: QUIET.to_owned() });
        self.phase = Phase::AwaitingGreeting(cause);
    }

    pub(in crate::contact) fn greeting_event(&mut self, now: Timestamp, event: GreetingEvent) {
        let Some(attempt) = self.attempt.as_mut().filter(|_| !matches!(self.phase, Phase::Over)) else {
            return;
        };
        let beeped = event == GreetingEvent::Beep;
        let ended =
            beeped || matches!(event, GreetingEvent::Ended | GreetingEvent::Classified(AnsweredBy::Unknown));
        (attempt.greeting.ended, attempt.greeting.beeped) = (ended, beeped);
        let facts = match event {
            GreetingEvent::Classified(answered_by) => attempt.classify(now, answered_by),
            GreetingEvent::Beep => attempt.classify(now, AnsweredBy::Machine),
            GreetingEvent::Waits | GreetingEvent::Ended | GreetingEvent::Resumed => Vec::new(),
        };
        let (machine, waits) =
            (attempt.greeting.is_machine(), matches!(self.phase, Phase::AwaitingGreeting(_)));
        let maybe_person = event == GreetingEvent::Waits && !attempt.greeting.agent_left();
        self.record(now, facts);
        let Some(message) = self.message() else { return };
        if !message.may_begin(now) {
            message.spoilt |= beeped && !message.whole;
            return;
        }
        if event == GreetingEvent::Classified(AnsweredBy::Machine) && message.play_count > 0 {
            (message.spoken_over, message.whole) = (true, false);
        }
        let begins = match message.play_count {
            0 => ended || !machine || maybe_person,
            // The machine has spoken over the message, and has no beep that is recognised.
            1 => beeped || (waits || message.spoken_over) && ended && machine,
            _ => beeped,
        };
        if begins {
            self.play_message(now);
        } else if waits && ended {
            message.whole = true;
            self.stop_waiting(now);
        }
    }

    pub(in crate::contact) fn stop_waiting(&mut self, now: Timestamp) {
        if let Phase::AwaitingGreeting(cause) = self.phase {
            self.end(now, End { cause, by: Party::System, flow_out: None });
        }
    }

    /// Plays the message from its beginning.
    fn play_message(&mut self, now: Timestamp) {
        self.record(now, self.cut_prompt(now).into_iter().collect());
        self.timers.cancel(&Timer::Greeting);
        self.timers.cancel(&Timer::Step);
        let (Some(attempt), Some(call)) = (self.attempt.as_deref_mut(), &mut self.call) else { return };
        let Some(message) = &mut attempt.greeting.message else { return };
        message.play_count += 1;
        (message.after_beep, message.audible, message.whole) = (attempt.greeting.beeped, false, false);
        let (service, prompt) = (attempt.call.service.clone(), attempt.call.machine_prompt.clone());
        let cause = match message.content {
            MessageContent::Flow => {
                call.ivr.begin_again();
                let then = AfterPrompt::Queue { visit: 1, enqueued_at: None };
                return self.begin_flow(now, service, Vec::new(), None, then);
            }
            MessageContent::Prompt(None) => ContactEndCause::FlowedOut,
            MessageContent::Prompt(Some(_)) => ContactEndCause::Completed,
        };
        self.tell(now, service, prompt, AfterPrompt::End(cause), Vec::new());
    }

    /// The contact is about to end after its last prompt. Returns whether it stays, because a beep may still come.
    pub(in crate::contact) fn awaits_beep(&mut self, now: Timestamp, cause: ContactEndCause) -> bool {
        let Some(Greeting { ended, message: Some(message), .. }) =
            self.attempt.as_mut().map(|it| &mut it.greeting)
        else {
            return false;
        };
        let waits = !*ended && message.may_begin(now);
        message.whole |= !waits && message.restarts_until.is_some() && (*ended || message.after_beep);
        if waits {
            self.wait_silently(cause);
        }
        waits
    }

    /// A flow has said its message when it first waits for a key, or sends the call on, also to a bot. After the latter it cannot begin again.
    pub(in crate::contact) fn follow_message(&mut self) {
        let in_flow = match &self.phase {
            Phase::Ivr(session) if session.waits_for_key() => true,
            Phase::Ivr(session) if session.has_bot() => false,
            Phase::Prompting { then: AfterPrompt::Voicemail { .. } | AfterPrompt::Back { .. }, .. } => false,
            Phase::Ivr(_) | Phase::Prompting { .. } | Phase::AwaitingGreeting(_) => return,
            _ => false,
        };
        if let Some(Greeting { ended, message: Some(message), .. }) =
            self.attempt.as_mut().map(|it| &mut it.greeting)
            && message.restarts_until.is_some()
        {
            message.whole |= *ended;
            message.restarts_until.take_if(|_| !in_flow);
        }
    }

    /// Whether an agentless call's flow is withheld from a supposed machine. A key then starts it, and answers none of its questions.
    pub(in crate::contact) fn withholds_flow(&self) -> bool {
        let message = self.attempt.as_ref().and_then(|it| it.greeting.message.as_ref());
        self.answered_by() == Some(AnsweredBy::Machine)
            && message.is_some_and(|it| {
                it.restarts_until.is_some() && (it.play_count == 0 || it.content != MessageContent::Flow)
            })
    }

    /// Only a person presses a key, and in an agentless call it gets the flow at once. After an opt-out nothing begins again.
    pub(in crate::contact) fn person_pressed_key(&mut self, now: Timestamp, opts_out: bool) {
        let Some(attempt) = self.attempt.as_mut().filter(|_| !matches!(self.phase, Phase::Over)) else {
            return;
        };
        let notice = attempt.call.mode == AttemptMode::Agentless && !attempt.greeting.agent_left();
        let facts = if notice { attempt.classify(now, AnsweredBy::Person) } else { Vec::new() };
        self.record(now, facts);
        let Some(message) = self.message().filter(|it| it.restarts_until.is_some() && (notice || opts_out))
        else {
            return;
        };
        message.restarts_until = None;
        if opts_out {
            self.timers.cancel(&Timer::Greeting);
        } else if std::mem::replace(&mut message.content, MessageContent::Flow) != MessageContent::Flow
            || message.play_count == 0
        {
            self.play_message(now);
        } else {
            self.stop_waiting(now);
        }
    }

    /// Why the agent that has the lead cannot leave the campaign's message now.
    pub(in crate::contact) fn message_refusal(&self) -> Option<CallRefusal> {
        match &self.phase {
            _ if self.attempt.as_ref().is_none_or(|it| it.call.machine_prompt.is_empty()) => {
                Some(CallRefusal::NoMessage)
            }
            Phase::Talking { consultation: None, .. } => None,
            Phase::Talking { .. } => Some(CallRefusal::Consults),
            _ => Some(CallRefusal::NoConversation),
        }
    }

    /// The agent leaves the call, and the machine gets the message.
    pub(in crate::contact) fn leave_message(&mut self, now: Timestamp) {
        if self.message_refusal().is_some() {
            return;
        }
        let recorded = self.end_recording(now, RecordingEnd::Over);
        let (Phase::Talking { place, offer, since, .. }, Some(call)) =
            (std::mem::take(&mut self.phase), &mut self.call)
        else {
            return;
        };
        let (contact_id, offer_id) = (call.contact_id.clone(), offer.offer_id.clone());
        let parted = disconnected(&contact_id, &place.service, &offer, now.since(since), Party::Agent);
        let requested =
            ContactFact::MachineMessageRequested { contact_id, agent_id: Some(offer.agent_id.clone()) };
        call.callback = None;
        self.timers.cancel(&Timer::Reconnect);
        self.outputs.push_back(Output::Connect(Vec::new()));
        self.record(now, recorded.into_iter().chain([parted, requested]).collect());
        self.release_agent(offer);
        self.await_greeting(now, Some(offer_id));
    }
}
