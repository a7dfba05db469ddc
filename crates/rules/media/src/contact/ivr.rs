//! The IVR: a caller hears prompts, chooses from DTMF menus and enters digits. The contact then goes to the flow's queue, or
//! where a step leads. A survey may follow the conversation; it is a flow as well.

mod bot;
mod result;

use self::bot::BotSession;
pub(super) use self::bot::BotTimer;
pub(super) use self::result::IvrResult;
use self::result::Overrun;
use super::callback::QueuePlace;
use super::consultation::disconnected;
use super::{AfterPrompt, Contact, Phase, Timer};
use crate::flow_query::{Answer, Customer, FlowQuery};
use crate::input::{NextDestination, Service};
use crate::output::Output;
use trunkline_model::facts::{About, ContactFact};
use trunkline_model::vocabulary::{
    Channel, ContactId, Destination, FlowStep, Key, Millis, Party, RatingScale, RecordingEnd, StepAction,
    StepTarget, Timestamp,
};

/// The music of a caller who is expected to press keys: silence.
pub const QUIET: &str = "silence";
/// The most steps that one contact takes. The directory refuses flows that loop without caller input; this bound holds
/// regardless.
const STEPS_TAKEN_MAX: u32 = 200;
/// The margin added to a lookup's timeout for media's answer to arrive.
const ANSWER_WITHIN: Millis = Millis(2_000);
/// How many DTMF digits are kept for later questions. Further ones are dropped.
const TYPE_AHEAD_COUNT_MAX: usize = 64;
/// A digit that follows the previous one within this time belongs to the same input.
const INTER_DIGIT_TIME: Millis = Millis(2_000);

/// A caller's progress through the IVR steps of a flow.
#[derive(Debug)]
pub(super) struct IvrSession {
    service: Box<Service>,
    /// The number of the queue visit that comes next.
    visit: u32,
    /// The time that the contact's wait counts from. `None` when it has not been in a queue yet.
    enqueued_at: Option<Timestamp>,
    /// The index of the step in the flow.
    step: usize,
    doing: IvrActivity,
}

#[derive(Debug)]
enum IvrActivity {
    /// The caller hears the prompt of the step. For a step that asks, nothing is pressed yet.
    Saying {
        prompt: String,
        since: Timestamp,
        tries: u32,
    },
    /// The caller is to press a key. `keys` is what it has pressed.
    Listening {
        keys: String,
        tries: u32,
    },
    /// Waits for media to answer a lookup.
    Resolving {
        number: u32,
    },
    Bot(Box<BotSession>),
}

impl IvrSession {
    fn step(&self) -> Option<&FlowStep> {
        self.service.steps.get(self.step)
    }

    pub fn service(&self) -> &Service {
        &self.service
    }

    pub fn has_bot(&self) -> bool {
        matches!(self.doing, IvrActivity::Bot(_))
    }

    pub fn waits_for_key(&self) -> bool {
        matches!(self.doing, IvrActivity::Listening { .. })
    }

    /// The fact that ends the prompt that the caller hears.
    pub fn cut(&self, contact_id: &ContactId, now: Timestamp) -> Option<ContactFact> {
        let IvrActivity::Saying { prompt, since, .. } = &self.doing else { return None };
        let (contact_id, prompt) = (contact_id.clone(), prompt.clone());
        Some(ContactFact::PromptFinished { contact_id, prompt, played_ms: now.since(*since) })
    }
}

impl Contact {
    /// Takes the steps of a flow, after `facts`.
    pub(super) fn start_ivr(
        &mut self,
        now: Timestamp,
        service: Box<Service>,
        visit: u32,
        enqueued_at: Option<Timestamp>,
        facts: Vec<ContactFact>,
    ) {
        let doing = IvrActivity::Resolving { number: 0 };
        self.take_step(now, IvrSession { service, visit, enqueued_at, step: 0, doing }, facts);
    }

    fn take_step(&mut self, now: Timestamp, session: IvrSession, facts: Vec<ContactFact>) {
        let Some(call) = &mut self.call else { return };
        call.ivr.count += 1;
        let step = session.step().filter(|_| call.ivr.count <= STEPS_TAKEN_MAX).cloned();
        let Some(step) = step else { return self.own_queue(now, session, facts) };
        let digits = call.ivr.digits.clone();
        call.ivr.set_values(&step.name, Vec::new());
        match step.act {
            StepAction::Say { prompt } => self.play_step(now, session, prompt, 0, facts),
            StepAction::Menu(collect)
            | StepAction::Digits { asking: collect, .. }
            | StepAction::Rating { asking: collect, .. } => {
                // A caller who has typed the answer ahead does not hear the question. A stray key costs no try.
                let menu = session.step().is_some_and(|it| matches!(it.act, StepAction::Menu(_)));
                let leads =
                    |(key, _): &(Key, Timestamp)| step.ways.iter().any(|way| way.when == key.as_str());
                if menu && !call.ivr.type_ahead.front().is_some_and(leads) {
                    call.ivr.type_ahead.clear();
                }
                let prompt = if call.ivr.type_ahead.is_empty() { collect.prompt } else { String::new() };
                self.play_step(now, session, prompt, collect.tries, facts);
            }
            StepAction::Hours { calendar_id } => {
                self.ask(now, session, FlowQuery::Hours(calendar_id), Millis::ZERO, facts);
            }
            StepAction::Lookup { url, wait_ms } => {
                self.ask(now, session, FlowQuery::Customer { url, wait_ms, digits }, wait_ms, facts);
            }
            StepAction::Bot(bot) => self.start_bot(now, session, bot, facts),
            StepAction::Language { language } => {
                call.ivr.language.clone_from(&language);
                self.outputs.push_back(Output::Language { language });
                self.step_taken(now, session, "", "", facts);
            }
            StepAction::Priority { by } => {
                call.ivr.priority = call.ivr.priority.saturating_add(by);
                self.step_taken(now, session, "", "", facts);
            }
            StepAction::Number { of } => {
                let number = call.ivr.number(of).to_owned();
                self.step_taken(now, session, &number, "", facts);
            }
        }
    }

    /// Plays a step's prompt after `facts`. Without one, the step goes on at once.
    fn play_step(
        &mut self,
        now: Timestamp,
        mut session: IvrSession,
        prompt: String,
        tries: u32,
        mut facts: Vec<ContactFact>,
    ) {
        let Some(call) = &self.call else { return };
        if prompt.is_empty() {
            return self.listen(now, session, String::new(), tries, facts);
        }
        let contact_id = call.contact_id.clone();
        facts.push(ContactFact::PromptStarted { contact_id, prompt: prompt.clone() });
        self.record(now, facts);
        self.outputs.push_back(Output::Play { prompt: prompt.clone() });
        session.doing = IvrActivity::Saying { prompt, since: now, tries };
        self.phase = Phase::Ivr(Box::new(session));
    }

    /// Waits for the caller's next key, after `facts`. A step that asks for none is over.
    fn listen(
        &mut self,
        now: Timestamp,
        mut session: IvrSession,
        keys: String,
        tries: u32,
        facts: Vec<ContactFact>,
    ) {
        let Some(wait_ms) = session.step().and_then(|it| it.act.asking()).map(|it| it.wait_ms) else {
            return self.step_taken(now, session, "", "", facts);
        };
        self.record(now, facts);
        if !matches!(session.doing, IvrActivity::Listening { .. }) {
            self.outputs.push_back(Output::Music { class: QUIET.to_owned() });
        }
        self.timers.set(Timer::Step, now + wait_ms);
        session.doing = IvrActivity::Listening { keys, tries };
        self.phase = Phase::Ivr(Box::new(session));
    }

    fn ask(
        &mut self,
        now: Timestamp,
        mut session: IvrSession,
        question: FlowQuery,
        wait_ms: Millis,
        facts: Vec<ContactFact>,
    ) {
        let Some(call) = &self.call else { return };
        let number = call.ivr.count;
        self.record(now, facts);
        if wait_ms > Millis::ZERO {
            self.outputs.push_back(Output::Music { class: QUIET.to_owned() });
        }
        self.timers.set(Timer::Step, now + wait_ms + ANSWER_WITHIN);
        self.outputs.push_back(Output::Ask { number, question });
        session.doing = IvrActivity::Resolving { number };
        self.phase = Phase::Ivr(Box::new(session));
    }

    /// Takes the IVR session out of the phase; the caller of this method sets the next one.
    fn leave_step(&mut self) -> Option<IvrSession> {
        match std::mem::take(&mut self.phase) {
            Phase::Ivr(session) => {
                self.timers.cancel(&Timer::Step);
                Some(*session)
            }
            other => {
                self.phase = other;
                None
            }
        }
    }

    pub(super) fn step_prompt_ended(&mut self, now: Timestamp, played_ms: Millis) {
        // The end of a prompt that a key interrupted arrives later, and is ignored.
        if !matches!(&self.phase, Phase::Ivr(session) if matches!(session.doing, IvrActivity::Saying { .. }))
        {
            return;
        }
        let Some(session) = self.leave_step() else { return };
        let (IvrActivity::Saying { prompt, tries, .. }, Some(call)) = (&session.doing, &self.call) else {
            return;
        };
        let (contact_id, tries) = (call.contact_id.clone(), *tries);
        let said = ContactFact::PromptFinished { contact_id, prompt: prompt.clone(), played_ms };
        self.listen(now, session, String::new(), tries, vec![said]);
    }

    /// The caller pressed no key in time, or media did not answer.
    pub(super) fn step_timed_out(&mut self, now: Timestamp) {
        let Some(session) = self.leave_step() else { return };
        match (&session.doing, session.step().map(|it| &it.act)) {
            (IvrActivity::Listening { keys, .. }, Some(StepAction::Digits { count_min, .. }))
                if keys.len() >= *count_min as usize =>
            {
                let keys = keys.clone();
                self.typed(now, session, &keys, Vec::new());
            }
            (IvrActivity::Listening { keys, tries }, Some(StepAction::Rating { scale, .. })) => {
                let (keys, scale, tries) = (keys.clone(), *scale, *tries);
                self.rated(now, session, (scale, &keys), tries, Vec::new());
            }
            (IvrActivity::Listening { tries, .. }, _) => {
                let tries = *tries;
                self.reprompt(now, session, tries, Vec::new());
            }
            (IvrActivity::Resolving { .. }, Some(StepAction::Lookup { wait_ms, .. })) => {
                let reason = format!("no answer within {} ms", wait_ms.0);
                self.lookup_failed(now, session, reason);
            }
            _ => self.own_queue(now, session, Vec::new()),
        }
    }

    /// Whether a step waits for DTMF digits now.
    fn collects_digits(&self) -> bool {
        let Phase::Ivr(session) = &self.phase else { return false };
        matches!(session.doing, IvrActivity::Listening { .. } | IvrActivity::Saying { tries: 1.., .. })
    }

    /// Gives the digits that were typed ahead to the steps that ask for them. They never reach a queue's exit keys.
    pub(super) fn replay_type_ahead(&mut self, now: Timestamp) {
        while self.collects_digits()
            && let Some((key, _)) = self.call.as_mut().and_then(|call| call.ivr.type_ahead.pop_front())
        {
            self.step_key(now, key);
        }
        if let (Some(call), false) =
            (&mut self.call, matches!(self.phase, Phase::Ivr(_) | Phase::Prompting { .. }))
        {
            call.ivr.type_ahead.clear();
        }
    }

    /// Takes a key for the IVR. Returns `false` when the caller is not in the IVR.
    pub(super) fn step_key(&mut self, now: Timestamp, key: Key) -> bool {
        let collects = self.collects_digits();
        let Some(call) = &mut self.call else { return false };
        if call.ivr.overruns(now, key) {
            return true;
        }
        let (mut keys, tries) = match &self.phase {
            Phase::Ivr(session) if collects => match &session.doing {
                IvrActivity::Listening { keys, tries } => (keys.clone(), *tries),
                IvrActivity::Saying { tries, .. } => (String::new(), *tries),
                IvrActivity::Resolving { .. } | IvrActivity::Bot(_) => return true,
            },
            Phase::Ivr(session) if session.has_bot() => {
                self.bot_key(now, key);
                return true;
            }
            Phase::Ivr(_) | Phase::Prompting { then: AfterPrompt::Queue { .. }, .. } => {
                if call.ivr.type_ahead.len() < TYPE_AHEAD_COUNT_MAX {
                    call.ivr.type_ahead.push_back((key, now));
                }
                return true;
            }
            _ => return false,
        };
        let Some(session) = self.leave_step() else { return true };
        let Some(act) = session.step().map(|it| it.act.clone()) else { return true };
        let cut =
            self.call.as_ref().and_then(|call| session.cut(&call.contact_id, now)).into_iter().collect();
        match (act, key.as_str()) {
            (StepAction::Digits { count_min, .. }, "#") if keys.len() >= count_min as usize => {
                self.typed(now, session, &keys, cut);
            }
            (StepAction::Digits { .. }, "#") => self.reprompt(now, session, tries, cut),
            // The caller restarts the input.
            (StepAction::Digits { .. }, "*") => self.listen(now, session, String::new(), tries, cut),
            (StepAction::Digits { count_min, count_max, .. }, digit) => {
                keys.push_str(digit);
                if keys.len() < count_max as usize {
                    self.listen(now, session, keys, tries, cut);
                } else if let Some(call) = &mut self.call {
                    call.ivr.overrun =
                        Some(Overrun { until: now + INTER_DIGIT_TIME, digits: count_min < count_max });
                    while call
                        .ivr
                        .type_ahead
                        .front()
                        .copied()
                        .is_some_and(|(next, _)| call.ivr.overruns(now, next))
                    {
                        call.ivr.type_ahead.pop_front();
                    }
                    self.typed(now, session, &keys, cut);
                }
            }
            // A 1 may be the beginning of a 10.
            (StepAction::Rating { scale: RatingScale::Nps, .. }, "1") if keys.is_empty() => {
                self.listen(now, session, "1".to_owned(), tries, cut);
                self.timers.set(Timer::Step, now + INTER_DIGIT_TIME);
            }
            (StepAction::Rating { scale, .. }, pressed) => {
                keys.push_str(pressed.trim_end_matches('#'));
                self.rated(now, session, (scale, &keys), tries, cut);
            }
            (_, pressed) => {
                let leads = session.step().is_some_and(|it| it.ways.iter().any(|way| way.when == pressed));
                match leads {
                    true => self.step_taken(now, session, pressed, "", cut),
                    false => self.reprompt(now, session, tries, cut),
                }
            }
        }
        true
    }

    fn reprompt(&mut self, now: Timestamp, session: IvrSession, tries: u32, facts: Vec<ContactFact>) {
        let prompt = session.step().map(|it| it.act.prompt().to_owned()).unwrap_or_default();
        // Digits typed after a wrong answer are discarded too.
        self.call.iter_mut().for_each(|call| call.ivr.type_ahead.clear());
        match tries {
            0 | 1 => self.step_taken(now, session, StepAction::NOTHING, "", facts),
            tries => self.play_step(now, session, prompt, tries - 1, facts),
        }
    }

    /// Records a rating, or asks again when the digits are none.
    fn rated(
        &mut self,
        now: Timestamp,
        session: IvrSession,
        (scale, digits): (RatingScale, &str),
        tries: u32,
        mut facts: Vec<ContactFact>,
    ) {
        let (Some(rating), Some(call)) = (scale.rating(digits), &self.call) else {
            return self.reprompt(now, session, tries, facts);
        };
        let (contact_id, company_id) = (call.contact_id.clone(), session.service.company_id.clone());
        facts.push(ContactFact::ContactRated { contact_id, company_id, scale, rating });
        self.step_taken(now, session, digits, "", facts);
    }

    fn typed(&mut self, now: Timestamp, session: IvrSession, digits: &str, facts: Vec<ContactFact>) {
        let secret =
            session.step().is_none_or(|it| matches!(it.act, StepAction::Digits { secret: true, .. }));
        let Some(call) = &mut self.call else { return };
        digits.clone_into(&mut call.ivr.digits);
        if let Some(step) = session.step().filter(|_| !secret) {
            call.ivr.notes.push(format!("{}: {digits}", step.name));
            call.ivr.set_values(&step.name, vec![(step.name.clone(), digits.to_owned())]);
        }
        self.step_taken(now, session, "", if secret { "" } else { digits }, facts);
    }

    pub(super) fn answered(&mut self, now: Timestamp, number: u32, answer: Answer) {
        let asked = |session: &IvrSession| matches!(session.doing, IvrActivity::Resolving { number: asked } if asked == number);
        if !matches!(&self.phase, Phase::Ivr(session) if asked(session)) {
            return;
        }
        let Some(session) = self.leave_step() else { return };
        match answer {
            Answer::Way(Some(to)) => self.exit_flow(now, session, *to, Vec::new()),
            Answer::Way(None) => self.own_queue(now, session, Vec::new()),
            Answer::Hours { open } => {
                self.step_taken(
                    now,
                    session,
                    if open { StepAction::OPEN } else { StepAction::CLOSED },
                    "",
                    Vec::new(),
                );
            }
            Answer::Customer(Err(reason)) => self.lookup_failed(now, session, reason),
            Answer::Customer(Ok(customer)) => self.customer_known(now, session, customer, Vec::new()),
        }
    }

    /// Applies the result of a CRM lookup or of a bot, after `facts`.
    fn customer_known(
        &mut self,
        now: Timestamp,
        session: IvrSession,
        customer: Customer,
        facts: Vec<ContactFact>,
    ) {
        let Customer { answer, note, language, priority, values } = customer;
        let (Some(call), Some(step)) = (&mut self.call, session.step()) else { return };
        call.ivr.set_values(&step.name, values);
        call.ivr.priority = call.ivr.priority.saturating_add(priority);
        if !note.is_empty() {
            call.ivr.notes.push(note);
        }
        if !language.is_empty() {
            call.ivr.language.clone_from(&language);
            self.outputs.push_back(Output::Language { language });
        }
        self.step_taken(now, session, &answer, "", facts);
    }

    fn lookup_failed(&mut self, now: Timestamp, session: IvrSession, reason: String) {
        if let Some(call) = &mut self.call {
            call.ivr.failure = reason;
        }
        self.step_taken(now, session, StepAction::FAILED, "", Vec::new());
    }

    /// A step has an outcome: the contact follows the matching branch.
    fn step_taken(
        &mut self,
        now: Timestamp,
        mut session: IvrSession,
        outcome: &str,
        digits: &str,
        mut facts: Vec<ContactFact>,
    ) {
        let (Some(step), Some(call)) = (session.step().cloned(), &mut self.call) else { return };
        // The number is already recorded with the contact's arrival.
        let told = if matches!(step.act, StepAction::Number { .. }) { "" } else { outcome };
        let language = std::mem::take(&mut call.ivr.language);
        let failure = std::mem::take(&mut call.ivr.failure);
        facts.extend(session.service.flow_id.clone().map(|flow_id| ContactFact::FlowStepTaken {
            contact_id: call.contact_id.clone(),
            company_id: session.service.company_id.clone(),
            flow_id,
            step: step.name.clone(),
            outcome: told.to_owned(),
            digits: digits.to_owned(),
            language,
            failure,
        }));
        match step.way(outcome) {
            StepTarget::Step(name) => {
                let steps = &session.service.steps;
                // The directory refuses a branch to an undefined step. The queue follows the last step.
                session.step = steps.iter().position(|it| it.name == *name).unwrap_or(steps.len());
                self.take_step(now, session, facts);
            }
            StepTarget::To(Destination::Queue(queue_id)) if *queue_id == session.service.queue.queue_id => {
                self.own_queue(now, session, facts);
            }
            StepTarget::To(to) => self.ask(now, session, FlowQuery::Way(to.clone()), Millis::ZERO, facts),
        }
    }

    fn own_queue(&mut self, now: Timestamp, session: IvrSession, facts: Vec<ContactFact>) {
        let queue = Box::new(session.service.queue.clone());
        self.exit_flow(now, session, NextDestination::Queue(queue), facts);
    }

    fn exit_flow(
        &mut self,
        now: Timestamp,
        session: IvrSession,
        to: NextDestination,
        mut facts: Vec<ContactFact>,
    ) {
        let Some(call) = &mut self.call else { return };
        if let Some(note) = call.ivr.note() {
            let about = About { channel: Channel::Voice, subject: note.clone(), ..About::default() };
            facts.push(ContactFact::ContactDescribed { contact_id: call.contact_id.clone(), about });
            self.outputs.push_back(Output::Note { text: note });
        }
        let IvrSession { service, visit, enqueued_at, .. } = session;
        let enqueued_at = enqueued_at.unwrap_or(now);
        self.route_from_silence(now, QueuePlace { service, visit: visit - 1, enqueued_at }, to, facts);
    }

    /// What text prompts may speak, newest first: the keys of CRM lookups, and digits that are not secret under their step's name.
    pub fn prompt_values(&self) -> impl Iterator<Item = &(String, String)> {
        self.call.iter().flat_map(|call| call.ivr.values())
    }

    /// The step in which the caller may press keys now.
    pub fn collecting_step(&self) -> Option<&FlowStep> {
        let Phase::Ivr(session) = &self.phase else { return None };
        session.step().filter(|it| it.act.asking().is_some())
    }

    /// Whether a survey follows when the caller's agent hangs up.
    pub(super) fn surveys(&self) -> bool {
        matches!(&self.phase, Phase::Talking { place, consultation: None, .. } if place.service.survey.is_some())
    }

    /// The agent has hung up, and the caller goes through the survey.
    pub(super) fn survey(&mut self, now: Timestamp) {
        let recorded = self.end_recording(now, RecordingEnd::Over);
        let (mut place, offer, since) = match std::mem::take(&mut self.phase) {
            Phase::Talking { place, offer, since, .. } => (place, offer, since),
            other => return self.phase = other,
        };
        let (Some(call), Some(survey)) = (&mut self.call, place.service.survey.take()) else { return };
        let mut facts =
            vec![disconnected(&call.contact_id, &place.service, &offer, now.since(since), Party::Agent)];
        facts.extend(recorded);
        (call.owner, call.transferred, call.callback, call.ivr.surveyed) = (None, true, None, true);
        self.outputs.push_back(Output::Connect(Vec::new()));
        self.route_from_silence(now, place, NextDestination::Flow(survey), facts);
        self.release_agent(offer);
    }
}
