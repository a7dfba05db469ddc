//! Consultation: an agent calls a colleague, a queue or an external number while the caller waits. The agent may then swap
//! between the two, start a three-way conference, complete a warm transfer (`transfer.rs`), or return to the caller.

mod interpreter;

use self::interpreter::InterpreterLeg;
pub use self::interpreter::InterpreterRequest;
use super::callback::QueuePlace;
use super::{Call, Contact, Phase, Timer};
use crate::dialling::CallKind;
use crate::input::{CallSignal, ConsultedParty, InterpreterCall, Offer, QueueTerms, Service};
use crate::offer_leg::release;
use crate::output::{Endpoint, LegRef, Output};
use crate::ring_group::RingGroup;
use trunkline_model::facts::{CallFailure, ContactFact, ReleaseOutcome};
use trunkline_model::vocabulary::{
    AgentId, ContactId, LegId, Millis, OfferId, Party, PhoneNumber, Timestamp,
};

/// How long a consulted party may ring, or a supervisor that takes a caller over.
pub(super) const RING_TIME_MAX: Millis = Millis(45_000);

/// How long an agent waits for an agent of a consulted queue.
const QUEUE_WAIT_MAX: Millis = Millis(600_000);

/// How long a transferred caller waits for a busy colleague, before other agents of the queue may get it.
pub const TRANSFER_WAIT_MAX: Millis = Millis(60_000);

/// The party that the agent has called, and the state of that call.
#[derive(Debug)]
pub(super) struct Consultation {
    pub target: ConsultationTarget,
    pub called_at: Timestamp,
    pub stage: Stage,
    /// The party is a supervisor that takes the caller over. Caller and agent talk until then.
    pub takes_over: bool,
    /// The agent talks to the caller, and the consulted party hears music.
    pub swapped: bool,
    /// The agent's phone placed the consultation as a second call.
    pub second_line: bool,
    /// Set when the number is an interpreter line.
    pub interpreter: Option<InterpreterLeg>,
}

#[derive(Debug)]
pub(super) enum ConsultationTarget {
    Colleague {
        /// `None` until an agent of `queue` has answered.
        agent_id: Option<AgentId>,
        /// Set when the agent consults a queue.
        queue: Option<Box<QueueTerms>>,
        visit: u32,
        round: RingGroup,
        offer: Option<Offer>,
    },
    Number {
        leg_id: LegId,
        number: PhoneNumber,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Ringing,
    /// The agent has been talking to the consulted party since then. The caller waits.
    Consulting(Timestamp),
    /// All three have been talking since then.
    Joined(Timestamp),
}

impl Consultation {
    pub fn new(target: ConsultationTarget, called_at: Timestamp, takes_over: bool) -> Box<Self> {
        Box::new(Self {
            target,
            called_at,
            stage: Stage::Ringing,
            takes_over,
            swapped: false,
            second_line: false,
            interpreter: None,
        })
    }

    /// Whether the consultation separates the agent from the caller.
    pub fn parts(&self) -> bool {
        !self.joined() && !self.takes_over
    }

    pub fn answered(&self) -> bool {
        self.stage != Stage::Ringing
    }

    /// Whether the consulted party hears the caller.
    pub fn joined(&self) -> bool {
        matches!(self.stage, Stage::Joined(_))
    }

    pub fn has(&self, offer_id: &OfferId) -> bool {
        match &self.target {
            ConsultationTarget::Colleague { round, offer, .. } => {
                round.has(offer_id) || offer.as_ref().is_some_and(|it| it.offer_id == *offer_id)
            }
            ConsultationTarget::Number { .. } => false,
        }
    }

    /// The consulted party's leg. `None` until a colleague has answered.
    pub fn leg(&self) -> Option<LegRef> {
        match &self.target {
            ConsultationTarget::Colleague { offer, .. } => {
                offer.as_ref().map(|it| LegRef::Agent(it.offer_id.clone()))
            }
            ConsultationTarget::Number { leg_id, .. } => Some(LegRef::External(leg_id.clone())),
        }
    }

    pub fn queue(&self) -> Option<&QueueTerms> {
        match &self.target {
            ConsultationTarget::Colleague { queue, .. } => queue.as_deref(),
            ConsultationTarget::Number { .. } => None,
        }
    }
}

impl Phase {
    pub(super) fn round(&mut self) -> Option<&mut RingGroup> {
        match self {
            Self::Queued { round, .. } => Some(round),
            Self::Talking { consultation: Some(consultation), .. } => match &mut consultation.target {
                ConsultationTarget::Colleague { round, .. } => Some(round),
                ConsultationTarget::Number { .. } => None,
            },
            _ => None,
        }
    }

    /// The phones that ring for this visit, or for this request to consult a colleague.
    pub(super) fn rings_for(&mut self, wanted: u32) -> Option<&mut RingGroup> {
        match self {
            Self::Queued { visit, .. } if *visit != wanted => None,
            Self::Talking { consultation: Some(consultation), .. } => match &mut consultation.target {
                // One phone at a time: the first answer ends the search.
                ConsultationTarget::Colleague { visit, round, offer: None, .. }
                    if *visit == wanted && round.legs().next().is_none() =>
                {
                    Some(round)
                }
                _ => None,
            },
            _ => self.round(),
        }
    }
}

/// Tells agent-state that an agent consults.
fn consults(offer: &Offer) -> Output {
    let Offer { offer_id, agent_id, token, .. } = offer.clone();
    Output::Consulting { offer_id, agent_id, token }
}

/// Tells agent-state that an agent talks to the caller again, or holds it.
fn talks(offer: &Offer, on_hold: bool) -> Output {
    let Offer { offer_id, agent_id, token, .. } = offer.clone();
    Output::Hold { offer_id, agent_id, token, on_hold }
}

impl Contact {
    pub fn talks_with(&self) -> Option<&AgentId> {
        match &self.phase {
            Phase::Talking { offer, .. } => Some(&offer.agent_id),
            _ => None,
        }
    }

    /// The queue from which the caller's agent got the contact.
    pub fn queue(&self) -> Option<&QueueTerms> {
        match &self.phase {
            Phase::Talking { place, .. } => Some(&place.service.queue),
            _ => None,
        }
    }

    /// Whether the consulted party has answered. `None` when there is no consultation.
    pub fn consults(&self) -> Option<bool> {
        match &self.phase {
            Phase::Talking { consultation: Some(consultation), .. } => Some(consultation.answered()),
            _ => None,
        }
    }

    /// The agent consults a third party. The caller hears music, and the agent hears ringing.
    pub(super) fn consult(&mut self, now: Timestamp, target: ConsultedParty) {
        let (Phase::Talking { place, offer, consultation: consultation @ None, .. }, Some(call)) =
            (&mut self.phase, &self.call)
        else {
            return;
        };
        let (mut dial, mut wait_max, mut interpreter_leg) = (None, RING_TIME_MAX, None);
        let (contact_id, company_id) = (call.contact_id.clone(), place.service.company_id.clone());
        let (service, agent_id) = (place.service.clone(), offer.agent_id.clone());
        let call_number = |leg_id: LegId, number: PhoneNumber, trunk_id, interpreter: Option<_>| {
            let kind =
                if interpreter.is_some() { CallKind::Interpreter } else { CallKind::Transfer(agent_id) };
            // The company's number is shown: the consulted party may call back there.
            let to = Endpoint::Number {
                request: service.dial_request(kind, number.clone()),
                trunk_id,
                forwarded: false,
            };
            dial = Some(Output::Dial { leg: LegRef::External(leg_id.clone()), leg_id: leg_id.clone(), to });
            let target = ConsultationTarget::Number { leg_id: leg_id.clone(), number: number.clone() };
            (ContactFact::OutsideCalled { contact_id, company_id, leg_id, number, interpreter }, target)
        };
        let (fact, target) = match target {
            ConsultedParty::Agent(colleague_id) => {
                call.request_colleague(place, offer, Some(colleague_id), None, false)
            }
            ConsultedParty::Queue(queue) => {
                wait_max = QUEUE_WAIT_MAX;
                call.request_colleague(place, offer, None, Some(queue), false)
            }
            ConsultedParty::Number { leg_id, number } => call_number(leg_id, number, None, None),
            ConsultedParty::Interpreter(line) => {
                let InterpreterCall { leg_id, number, trunk_id, digits, interpreter } = *line;
                let interpreter = Box::new(interpreter);
                interpreter_leg = Some(InterpreterLeg {
                    interpreter: interpreter.clone(),
                    digits: Some(digits),
                    joined_at: None,
                });
                call_number(leg_id, number, trunk_id, Some(interpreter))
            }
        };
        consultation.insert(Consultation::new(target, now, false)).interpreter = interpreter_leg;
        let effects = [
            Output::Connect(Vec::new()),
            Output::Music { class: place.service.music.clone() },
            Output::Ringback(LegRef::Agent(offer.offer_id.clone())),
            consults(offer),
        ];
        self.timers.set(Timer::ConsultationLimit, now + wait_max);
        self.record(now, vec![fact]);
        self.outputs.extend(effects.into_iter().chain(dial));
    }

    pub(super) fn second_line(&mut self) {
        if let Phase::Talking { consultation: Some(consultation), .. } = &mut self.phase {
            consultation.second_line = true;
        }
    }

    /// The agent alternates between the caller and the consulted party. The other one hears music.
    pub(super) fn swap(&mut self, now: Timestamp) {
        let talks = |it: &Consultation| matches!(it.stage, Stage::Consulting(_)) && !it.sends_digits();
        if !matches!(&self.phase, Phase::Talking { consultation: Some(it), .. } if talks(it)) {
            return;
        }
        self.desk_hold(now, false);
        let Phase::Talking { place, offer, consultation: Some(consultation), .. } = &mut self.phase else {
            return;
        };
        let (Some(leg), class) = (consultation.leg(), place.service.music.clone()) else { return };
        consultation.swapped = !consultation.swapped;
        let offer_id = offer.offer_id.clone();
        self.outputs.extend(match consultation.swapped {
            true => [Output::connect_agent(offer_id), Output::HoldMusic { leg, class }],
            false => [Output::Connect(vec![LegRef::Agent(offer_id), leg]), Output::Music { class }],
        });
    }

    /// Agent-state has accepted the colleague's answer.
    pub(super) fn colleague_answered(&mut self, now: Timestamp, answered: Offer) {
        let (Phase::Talking { place, offer, consultation: Some(consultation), .. }, Some(call)) =
            (&mut self.phase, &self.call)
        else {
            return;
        };
        let queue_id = consultation.queue().unwrap_or(&place.service.queue).queue_id.clone();
        let ConsultationTarget::Colleague { agent_id, visit, offer: theirs, .. } = &mut consultation.target
        else {
            return;
        };
        *agent_id = Some(answered.agent_id.clone());
        consultation.stage = Stage::Consulting(now);
        let began = ContactFact::ConsultationBegan {
            contact_id: call.contact_id.clone(),
            company_id: place.service.company_id.clone(),
            queue_id,
            visit: *visit,
            offer_id: answered.offer_id.clone(),
            agent_id: answered.agent_id.clone(),
            leg_id: answered.leg_id.clone(),
            rang_ms: now.since(consultation.called_at),
        };
        let lines = vec![LegRef::Agent(offer.offer_id.clone()), LegRef::Agent(answered.offer_id.clone())];
        let acknowledged = Output::Answer(LegRef::Agent(answered.offer_id.clone()));
        let consulted = (!consultation.takes_over).then(|| [Output::Connect(lines), consults(&answered)]);
        *theirs = Some(answered);
        self.timers.cancel(&Timer::ConsultationLimit);
        self.record(now, vec![began]);
        self.outputs.push_back(acknowledged);
        match consulted {
            Some(effects) => self.outputs.extend(effects),
            None => self.complete_transfer(now),
        }
    }

    /// The colleague's phone does not ring any more: the agent talks to the caller again. Does nothing for a contact
    /// that waits in a queue, or for a consulted queue, because routing offers those again.
    pub(super) fn colleague_missed(&mut self, now: Timestamp) {
        if let Phase::Talking { consultation: Some(consultation), .. } = &self.phase
            && let Consultation {
                target: ConsultationTarget::Colleague { round, queue: None, .. },
                stage: Stage::Ringing,
                ..
            } = &**consultation
            && round.legs().next().is_none()
        {
            self.cancel_consultation(now, Party::System);
        }
    }

    /// The number that the agent called answered, refused or hung up.
    pub(super) fn consulted_number(&mut self, now: Timestamp, called: &LegId, signal: CallSignal) {
        let (Phase::Talking { place, offer, consultation: Some(consultation), .. }, Some(call)) =
            (&mut self.phase, &self.call)
        else {
            return;
        };
        if !matches!(&consultation.target, ConsultationTarget::Number { leg_id, .. } if leg_id == called) {
            return;
        }
        match (signal, consultation.stage) {
            (CallSignal::Answered, Stage::Ringing) => {
                consultation.stage = Stage::Consulting(now);
                let connected = ContactFact::OutsideConnected {
                    contact_id: call.contact_id.clone(),
                    company_id: place.service.company_id.clone(),
                    queue_id: place.service.queue.queue_id.clone(),
                    visit: place.visit,
                    leg_id: called.clone(),
                    rang_ms: now.since(consultation.called_at),
                    dialog: None,
                };
                let agent = LegRef::Agent(offer.offer_id.clone());
                // Ringing also replaces the carrier's early media, through which the agent would hear the access codes.
                let audio = match consultation.sends_digits() {
                    true => Output::Ringback(agent),
                    false => Output::Connect(vec![agent, LegRef::External(called.clone())]),
                };
                self.timers.cancel(&Timer::ConsultationLimit);
                self.record(now, vec![connected]);
                self.outputs.push_back(audio);
                self.send_next_digit(now);
            }
            (CallSignal::Failed(reason), Stage::Ringing) => self.consultation_failed(now, reason),
            (CallSignal::HungUp, Stage::Consulting(_) | Stage::Joined(_)) => {
                self.cancel_consultation(now, Party::Outside);
            }
            _ => {}
        }
    }

    /// The consulted party did not answer in time, or cannot be reached.
    pub(super) fn consultation_failed(&mut self, now: Timestamp, reason: CallFailure) {
        self.return_to_caller(now, Party::System, reason);
    }

    /// The agent hangs up on the consulted party, or that party leaves: agent and caller hear each other again.
    pub(super) fn cancel_consultation(&mut self, now: Timestamp, by: Party) {
        self.return_to_caller(now, by, CallFailure::TakenBack);
    }

    fn return_to_caller(&mut self, now: Timestamp, by: Party, reason: CallFailure) {
        let Phase::Talking { place, offer, held_by, consultation, .. } = &mut self.phase else { return };
        let Some(consultation) = consultation.take() else { return };
        let (service, visit) = (place.service.clone(), place.visit);
        let (offer, on_hold, consulted) = (offer.clone(), !held_by.is_empty(), !consultation.joined());
        let parted = !consultation.takes_over;
        let waits = held_by.contains(&Party::Agent);
        let (mut facts, effects) = self.end_consultation(now, &service, visit, *consultation, by);
        for fact in &mut facts {
            if let ContactFact::OutsideFailed { reason: told, .. } = fact {
                *told = reason;
            }
        }
        self.timers.cancel(&Timer::ConsultationLimit);
        self.timers.cancel(&Timer::NextDigit);
        self.record(now, facts);
        self.outputs.extend(effects);
        if !parted {
            return;
        }
        self.outputs.push_back(Output::Connect(vec![LegRef::Caller, LegRef::Agent(offer.offer_id.clone())]));
        self.outputs.extend(waits.then(|| Output::Music { class: service.music.clone() }));
        self.outputs.extend(consulted.then(|| talks(&offer, on_hold)));
    }

    /// The facts and effects that end the call to the consulted party.
    pub(super) fn end_consultation(
        &mut self,
        now: Timestamp,
        service: &Service,
        consulted_in: u32,
        consultation: Consultation,
        by: Party,
    ) -> (Vec<ContactFact>, Vec<Output>) {
        let Some(contact_id) = self.call.as_ref().map(|call| call.contact_id.clone()) else {
            return Default::default();
        };
        match (consultation.target, consultation.stage) {
            (ConsultationTarget::Colleague { agent_id, queue, visit, mut round, offer }, stage) => {
                let (mut facts, mut effects) = (Vec::new(), Vec::new());
                for leg in round.take_all() {
                    self.timers.cancel(&Timer::OfferExpiry(leg.offer.offer_id.clone()));
                    facts.extend(self.withdrawn(&leg, by));
                    effects.push(leg.hang_up());
                    let release = leg.release(ReleaseOutcome::CallerGone);
                    effects.push(release.clone());
                    self.past.push(leg.offer.offer_id, Some(release));
                }
                let outcome = match (stage, &offer) {
                    (Stage::Joined(since), Some(offer)) => {
                        let queue = queue.map_or_else(|| service.queue.clone(), |it| *it);
                        let service = Service { queue, ..service.clone() };
                        facts.push(disconnected(&contact_id, &service, offer, now.since(since), by));
                        ReleaseOutcome::Completed
                    }
                    // A colleague who never talked to the caller has nothing to wrap up.
                    (stage, _) => {
                        let talked_ms = match stage {
                            Stage::Consulting(since) => now.since(since),
                            Stage::Ringing | Stage::Joined(_) => Millis::ZERO,
                        };
                        facts.push(ContactFact::ConsultationEnded {
                            contact_id,
                            visit,
                            agent_id,
                            talked_ms,
                            by,
                        });
                        ReleaseOutcome::CallerGone
                    }
                };
                if let Some(offer) = offer {
                    effects.push(Output::hang_up(LegRef::Agent(offer.offer_id.clone())));
                    effects.push(release(&offer, outcome));
                    self.past.push(offer.offer_id, None);
                }
                (facts, effects)
            }
            (ConsultationTarget::Number { leg_id, .. }, Stage::Ringing) => {
                let (reason, rang_ms) = (CallFailure::TakenBack, now.since(consultation.called_at));
                let called = leg_id.clone();
                let failed = ContactFact::OutsideFailed { contact_id, leg_id: called, reason, rang_ms };
                (vec![failed], vec![Output::hang_up(LegRef::External(leg_id))])
            }
            (ConsultationTarget::Number { leg_id, .. }, Stage::Consulting(since) | Stage::Joined(since)) => {
                let joined_at = consultation.interpreter.as_ref().and_then(|it| it.joined_at);
                let disconnected = ContactFact::OutsideDisconnected {
                    interpreter: consultation.interpreter.map(|it| it.interpreter),
                    interpreted_ms: joined_at.map_or(Millis::ZERO, |at| now.since(at)),
                    contact_id,
                    company_id: service.company_id.clone(),
                    queue_id: service.queue.queue_id.clone(),
                    visit: consulted_in,
                    leg_id: leg_id.clone(),
                    talked_ms: now.since(since),
                    by,
                };
                let hang_up = (by != Party::Outside).then_some(Output::hang_up(LegRef::External(leg_id)));
                (vec![disconnected], hang_up.into_iter().collect())
            }
        }
    }

    /// All three hear each other.
    pub(super) fn join(&mut self, now: Timestamp) {
        match &self.phase {
            Phase::Talking { consultation: Some(it), .. } if it.answered() && !it.sends_digits() => {
                self.desk_hold(now, false);
            }
            _ => return,
        }
        let Phase::Talking { place, offer, held_by, consultation: Some(consultation), .. } = &mut self.phase
        else {
            return;
        };
        let (Stage::Consulting(since), Some(line)) = (consultation.stage, consultation.leg()) else { return };
        let leg_id = match &consultation.target {
            ConsultationTarget::Colleague { offer: Some(theirs), .. } => theirs.leg_id.clone(),
            ConsultationTarget::Number { leg_id, .. } => leg_id.clone(),
            ConsultationTarget::Colleague { offer: None, .. } => return,
        };
        let theirs = match &consultation.target {
            ConsultationTarget::Colleague { offer, .. } => offer.clone(),
            ConsultationTarget::Number { .. } => None,
        };
        // An external number's time counts from its answer; a colleague's talk with the caller counts from now.
        consultation.stage = Stage::Joined(if theirs.is_some() { now } else { since });
        consultation.interpreter.iter_mut().for_each(|it| it.joined_at = Some(now));
        let joined = self.call.as_ref().map(|call| ContactFact::ContactJoined {
            contact_id: call.contact_id.clone(),
            company_id: place.service.company_id.clone(),
            queue_id: consultation.queue().unwrap_or(&place.service.queue).queue_id.clone(),
            leg_id,
            offer_id: theirs.as_ref().map(|it| it.offer_id.clone()),
            agent_id: theirs.as_ref().map(|it| it.agent_id.clone()),
        });
        let lines = vec![LegRef::Caller, LegRef::Agent(offer.offer_id.clone()), line];
        let told = [talks(offer, !held_by.is_empty())].into_iter().chain(theirs.map(|it| talks(&it, false)));
        let told: Vec<Output> = told.collect();
        self.record(now, joined.into_iter().collect());
        self.outputs.push_back(Output::Connect(lines));
        self.outputs.extend(told);
    }
}

impl Call {
    /// The fact that asks routing for a colleague or for any agent of a queue, and the target of that consultation.
    pub(super) fn request_colleague(
        &self,
        place: &mut QueuePlace,
        offer: &Offer,
        agent_id: Option<AgentId>,
        queue: Option<Box<QueueTerms>>,
        taken_over: bool,
    ) -> (ContactFact, ConsultationTarget) {
        place.visit += 1;
        let requested = ContactFact::ConsultationRequested {
            contact_id: self.contact_id.clone(),
            company_id: place.service.company_id.clone(),
            queue_id: queue.as_deref().unwrap_or(&place.service.queue).queue_id.clone(),
            visit: place.visit,
            agent_id: offer.agent_id.clone(),
            colleague_id: agent_id.clone(),
            enqueued_at: place.enqueued_at,
            node_id: self.node_id.clone(),
            taken_over,
        };
        let (visit, round) = (place.visit, RingGroup::default());
        (requested, ConsultationTarget::Colleague { agent_id, queue, visit, round, offer: None })
    }
}

/// Caller and agent no longer hear each other.
pub(super) fn disconnected(
    contact_id: &ContactId,
    service: &Service,
    offer: &Offer,
    talked_ms: Millis,
    by: Party,
) -> ContactFact {
    ContactFact::ContactDisconnected {
        contact_id: contact_id.clone(),
        company_id: service.company_id.clone(),
        queue_id: service.queue.queue_id.clone(),
        offer_id: offer.offer_id.clone(),
        agent_id: offer.agent_id.clone(),
        talked_ms,
        by,
    }
}
