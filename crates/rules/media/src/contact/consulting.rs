//! Consultation: an agent calls a colleague or an external number while the caller waits. The agent may then start a three-way
//! conference, complete a warm transfer, or return to the caller.

use super::callback::QueuePlace;
use super::external::Stage as Outward;
use super::{Call, Contact, Phase, Timer};
use crate::input::{
    CallSignal, ConsultedParty, ExternalNumber, NextDestination, Offer, QueueTerms, Service, Target, Transfer,
};
use crate::offer_leg::{LegState, release};
use crate::output::{LegRef, Output};
use crate::round::Round;
use trunkline_model::facts::{CallFailure, ContactFact, ReleaseOutcome};
use trunkline_model::vocabulary::{
    AgentId, ContactId, LegId, Millis, OfferId, Owner, Party, PhoneNumber, RecordingEnd, Timestamp,
};

/// How long a person may ring whom an agent calls, or a supervisor that takes a caller over.
pub(super) const RINGS_FOR: Millis = Millis(45_000);

/// How long a caller waits for the colleague to whom it was handed on, before other agents of the queue may get it.
pub const HANDED_ON_FOR: Millis = Millis(60_000);

/// A consultation: the party that the agent has called, and the state of that call.
#[derive(Debug)]
pub(super) struct Consultation {
    whom: ConsultationTarget,
    /// When the agent called.
    called_at: Timestamp,
    stage: Stage,
    /// Whether the person is a supervisor that takes the caller over. Caller and agent talk until then.
    takes_over: bool,
}

#[derive(Debug)]
pub(super) enum ConsultationTarget {
    /// A colleague. `round` is the phone that rings, `offer` the one by which the colleague answered.
    Colleague { agent_id: AgentId, visit: u32, round: Round, offer: Option<Offer> },
    /// An external number.
    Number { leg_id: LegId, number: PhoneNumber },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    Ringing,
    /// The agent has been talking to this person since then. The caller waits.
    Consulting(Timestamp),
    /// All three have been talking since then.
    Joined(Timestamp),
}

impl Consultation {
    /// A supervisor that takes the caller over once it has answered.
    pub fn taking_over(whom: ConsultationTarget, called_at: Timestamp) -> Self {
        Self { whom, called_at, stage: Stage::Ringing, takes_over: true }
    }

    /// Whether the caller waits while the agent talks to this person, or waits for it.
    pub fn parts(&self) -> bool {
        !self.joined() && !self.takes_over
    }

    /// Whether the person has answered.
    pub fn answered(&self) -> bool {
        self.stage != Stage::Ringing
    }

    /// Whether the person hears the caller.
    pub fn joined(&self) -> bool {
        matches!(self.stage, Stage::Joined(_))
    }

    /// Whether an offer is the colleague's.
    pub fn has(&self, offer_id: &OfferId) -> bool {
        match &self.whom {
            ConsultationTarget::Colleague { round, offer, .. } => {
                round.has(offer_id) || offer.as_ref().is_some_and(|it| it.offer_id == *offer_id)
            }
            ConsultationTarget::Number { .. } => false,
        }
    }

    fn line(&self) -> Option<LegRef> {
        match &self.whom {
            ConsultationTarget::Colleague { offer, .. } => {
                offer.as_ref().map(|it| LegRef::Agent(it.offer_id.clone()))
            }
            ConsultationTarget::Number { leg_id, .. } => Some(LegRef::Outside(leg_id.clone())),
        }
    }
}

impl Phase {
    /// The phones that ring for the contact.
    pub(super) fn round(&mut self) -> Option<&mut Round> {
        match self {
            Self::Queued { round, .. } => Some(round),
            Self::Talking { aside: Some(aside), .. } => match &mut aside.whom {
                ConsultationTarget::Colleague { round, .. } => Some(round),
                ConsultationTarget::Number { .. } => None,
            },
            _ => None,
        }
    }

    /// The phones that ring for this visit, or for this request to consult a colleague.
    pub(super) fn rings_for(&mut self, wanted: u32) -> Option<&mut Round> {
        match self {
            Self::Queued { visit, .. } if *visit != wanted => None,
            Self::Talking { aside: Some(aside), .. } => match &mut aside.whom {
                ConsultationTarget::Colleague { visit, round, offer: None, .. } if *visit == wanted => {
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
    /// The agent that the caller talks to.
    pub fn talks_with(&self) -> Option<&AgentId> {
        match &self.phase {
            Phase::Talking { offer, .. } => Some(&offer.agent_id),
            _ => None,
        }
    }

    /// The queue that the caller's agent had the contact from.
    pub fn queue(&self) -> Option<&QueueTerms> {
        match &self.phase {
            Phase::Talking { place, .. } => Some(&place.service.queue),
            _ => None,
        }
    }

    /// Whether the consulted party has answered. `None` when there is no consultation.
    pub fn consults(&self) -> Option<bool> {
        match &self.phase {
            Phase::Talking { aside: Some(aside), .. } => Some(aside.answered()),
            _ => None,
        }
    }

    /// The agent calls another person. The caller hears music, and the agent hears ringing.
    pub(super) fn consult(&mut self, now: Timestamp, whom: ConsultedParty) {
        let (Phase::Talking { place, offer, aside: aside @ None, .. }, Some(call)) =
            (&mut self.phase, &self.call)
        else {
            return;
        };
        if call.written {
            return;
        }
        let mut rings = None;
        let (fact, whom) = match whom {
            ConsultedParty::Agent(colleague_id) => call.ask_colleague(place, offer, colleague_id, false),
            ConsultedParty::Number { leg_id, number } => {
                let (contact_id, company_id) = (call.contact_id.clone(), place.service.company_id.clone());
                rings = Some(Output::CallAside { leg_id: leg_id.clone(), number: number.clone() });
                let (called, to) = (leg_id.clone(), number.clone());
                let fact = ContactFact::OutsideCalled { contact_id, company_id, leg_id: called, number: to };
                (fact, ConsultationTarget::Number { leg_id, number })
            }
        };
        *aside =
            Some(Box::new(Consultation { whom, called_at: now, stage: Stage::Ringing, takes_over: false }));
        let effects = [
            Output::Unbridge,
            Output::Music { class: place.service.music.clone() },
            Output::RingToAgent { offer_id: offer.offer_id.clone() },
            consults(offer),
        ];
        self.timers.set(Timer::ConsultationLimit, now + RINGS_FOR);
        self.record(now, vec![fact]);
        self.outputs.extend(effects.into_iter().chain(rings));
    }

    /// Agent-state has accepted the colleague's answer.
    pub(super) fn colleague_answered(&mut self, now: Timestamp, answered: Offer) {
        let (Phase::Talking { place, offer, aside: Some(aside), .. }, Some(call)) =
            (&mut self.phase, &self.call)
        else {
            return;
        };
        let ConsultationTarget::Colleague { visit, offer: theirs, .. } = &mut aside.whom else { return };
        aside.stage = Stage::Consulting(now);
        let began = ContactFact::ConsultationBegan {
            contact_id: call.contact_id.clone(),
            company_id: place.service.company_id.clone(),
            queue_id: place.service.queue.queue_id.clone(),
            visit: *visit,
            offer_id: answered.offer_id.clone(),
            agent_id: answered.agent_id.clone(),
            leg_id: answered.leg_id.clone(),
            rang_ms: now.since(aside.called_at),
        };
        let lines = vec![LegRef::Agent(offer.offer_id.clone()), LegRef::Agent(answered.offer_id.clone())];
        let acknowledged = Output::AckAgent { offer_id: answered.offer_id.clone() };
        let consulted = (!aside.takes_over).then(|| [Output::Connect(lines), consults(&answered)]);
        *theirs = Some(answered);
        self.timers.cancel(&Timer::ConsultationLimit);
        self.record(now, vec![began]);
        self.outputs.push_back(acknowledged);
        match consulted {
            Some(effects) => self.outputs.extend(effects),
            None => self.hand_over(now),
        }
    }

    /// The colleague's phone does not ring any more: the agent talks to the caller again. Does nothing for a contact
    /// that waits in a queue, because routing offers that one again.
    pub(super) fn colleague_missed(&mut self, now: Timestamp) {
        if let Phase::Talking { aside: Some(aside), .. } = &self.phase
            && let Consultation {
                whom: ConsultationTarget::Colleague { round, .. },
                stage: Stage::Ringing,
                ..
            } = &**aside
            && round.legs().next().is_none()
        {
            self.resume(now, Party::System);
        }
    }

    /// The number that the agent called answered, refused or hung up.
    pub(super) fn number_aside(&mut self, now: Timestamp, called: &LegId, signal: CallSignal) {
        let (Phase::Talking { place, offer, aside: Some(aside), .. }, Some(call)) =
            (&mut self.phase, &self.call)
        else {
            return;
        };
        if !matches!(&aside.whom, ConsultationTarget::Number { leg_id, .. } if leg_id == called) {
            return;
        }
        match (signal, aside.stage) {
            (CallSignal::Answered, Stage::Ringing) => {
                aside.stage = Stage::Consulting(now);
                let connected = ContactFact::OutsideConnected {
                    contact_id: call.contact_id.clone(),
                    company_id: place.service.company_id.clone(),
                    queue_id: place.service.queue.queue_id.clone(),
                    visit: place.visit,
                    leg_id: called.clone(),
                    rang_ms: now.since(aside.called_at),
                    dialog: None,
                };
                let lines = vec![LegRef::Agent(offer.offer_id.clone()), LegRef::Outside(called.clone())];
                self.timers.cancel(&Timer::ConsultationLimit);
                self.record(now, vec![connected]);
                self.outputs.push_back(Output::Connect(lines));
            }
            (CallSignal::Failed(reason), Stage::Ringing) => self.not_consulted(now, reason),
            (CallSignal::HungUp, Stage::Consulting(_) | Stage::Joined(_)) => {
                self.resume(now, Party::Outside);
            }
            _ => {}
        }
    }

    /// The person whom the agent called did not answer in time, or cannot be reached.
    pub(super) fn not_consulted(&mut self, now: Timestamp, reason: CallFailure) {
        self.back_to_caller(now, Party::System, reason);
    }

    /// The agent hangs up on the person it called, or that person leaves: agent and caller hear each other again.
    pub(super) fn resume(&mut self, now: Timestamp, by: Party) {
        self.back_to_caller(now, by, CallFailure::TakenBack);
    }

    fn back_to_caller(&mut self, now: Timestamp, by: Party, reason: CallFailure) {
        let Phase::Talking { place, offer, held_by, aside, .. } = &mut self.phase else { return };
        let Some(aside) = aside.take() else { return };
        let (service, visit) = (place.service.clone(), place.visit);
        let (offer, on_hold, consulted) = (offer.clone(), !held_by.is_empty(), !aside.joined());
        let parted = !aside.takes_over;
        let waits = held_by.contains(&Party::Agent);
        let (mut facts, effects) = self.part_aside(now, &service, visit, *aside, by);
        for fact in &mut facts {
            if let ContactFact::OutsideFailed { reason: told, .. } = fact {
                *told = reason;
            }
        }
        self.timers.cancel(&Timer::ConsultationLimit);
        self.record(now, facts);
        self.outputs.extend(effects);
        if !parted {
            return;
        }
        self.outputs.push_back(Output::Connect(vec![LegRef::Caller, LegRef::Agent(offer.offer_id.clone())]));
        self.outputs.extend(waits.then(|| Output::Music { class: service.music.clone() }));
        self.outputs.extend(consulted.then(|| talks(&offer, on_hold)));
    }

    /// The agent hangs up while the person it called still rings: the caller waits for that person.
    pub(super) fn follow_aside(&mut self, now: Timestamp) {
        let Phase::Talking { place, aside: Some(aside), .. } = &self.phase else { return };
        let queue = NextDestination::Queue(Box::new(place.service.queue.clone()));
        let (leg_id, number) = match &aside.whom {
            ConsultationTarget::Number { leg_id, number } => (leg_id.clone(), number.clone()),
            ConsultationTarget::Colleague { agent_id, .. } => {
                let owner = Owner { agent_id: agent_id.clone(), until: now + HANDED_ON_FOR };
                let target = Target::Agent(agent_id.clone());
                let transfer = Transfer { target, to: queue, owner: Some(owner), note: String::new() };
                return self.transfer(now, transfer);
            }
        };
        let (place, offer, since, aside) = match std::mem::take(&mut self.phase) {
            Phase::Talking { place, offer, since, aside: Some(aside), .. } => (place, offer, since, aside),
            other => return self.phase = other,
        };
        let target = Target::Number(number.clone());
        let mut facts = self.handed_on(now, &place.service, (&offer, since), &target);
        facts.extend(self.end_recording(now, RecordingEnd::Over));
        let Some(call) = &mut self.call else { return };
        (call.owner, call.transferred, call.callback) = (None, true, None);
        self.record(now, facts);
        self.let_go(offer);
        self.timers.cancel(&Timer::ConsultationLimit);
        self.timers.set(Timer::RingLimit, aside.called_at + RINGS_FOR);
        let outside = ExternalNumber { leg_id, number, trunk_id: None, ring_ms: RINGS_FOR, otherwise: queue };
        let stage = Outward::Ringing(aside.called_at);
        self.phase = Phase::Outside { place, outside: Box::new(outside), stage };
    }

    /// The facts and effects that end the call to the person whom the agent called.
    pub(super) fn part_aside(
        &mut self,
        now: Timestamp,
        service: &Service,
        consulted_in: u32,
        aside: Consultation,
        by: Party,
    ) -> (Vec<ContactFact>, Vec<Output>) {
        let Some(contact_id) = self.call.as_ref().map(|call| call.contact_id.clone()) else {
            return Default::default();
        };
        match (aside.whom, aside.stage) {
            (ConsultationTarget::Colleague { agent_id, visit, mut round, offer }, stage) => {
                let (mut facts, mut effects) = (Vec::new(), Vec::new());
                for leg in round.take_all() {
                    self.timers.cancel(&Timer::OfferExpiry(leg.offer.offer_id.clone()));
                    facts.extend(self.withdrawn(&leg, by));
                    effects.extend(leg.hang_up());
                    let release = leg.release(ReleaseOutcome::CallerGone);
                    effects.push(release.clone());
                    self.past.push(leg.offer.offer_id, Some(release), leg.state == LegState::Accepting);
                }
                let outcome = match (stage, &offer) {
                    (Stage::Joined(since), Some(offer)) => {
                        facts.push(disconnected(&contact_id, service, offer, now.since(since), by));
                        ReleaseOutcome::Completed
                    }
                    // Without a word to the caller there is nothing to wrap up.
                    (stage, _) => {
                        let talked_ms = match stage {
                            Stage::Consulting(since) => now.since(since),
                            Stage::Ringing | Stage::Joined(_) => Millis::ZERO,
                        };
                        facts.push(ContactFact::ConsultationEnded {
                            contact_id,
                            visit,
                            agent_id: Some(agent_id),
                            talked_ms,
                            by,
                        });
                        ReleaseOutcome::CallerGone
                    }
                };
                if let Some(offer) = offer {
                    effects.push(Output::ByeAgent { offer_id: offer.offer_id.clone() });
                    effects.push(release(&offer, outcome));
                    self.past.push(offer.offer_id, None, true);
                }
                (facts, effects)
            }
            (ConsultationTarget::Number { leg_id, .. }, Stage::Ringing) => {
                let (reason, rang_ms) = (CallFailure::TakenBack, now.since(aside.called_at));
                let called = leg_id.clone();
                let failed = ContactFact::OutsideFailed { contact_id, leg_id: called, reason, rang_ms };
                (vec![failed], vec![Output::HangUpOutside { leg_id }])
            }
            (ConsultationTarget::Number { leg_id, .. }, Stage::Consulting(since) | Stage::Joined(since)) => {
                let disconnected = ContactFact::OutsideDisconnected {
                    contact_id,
                    company_id: service.company_id.clone(),
                    queue_id: service.queue.queue_id.clone(),
                    visit: consulted_in,
                    leg_id: leg_id.clone(),
                    talked_ms: now.since(since),
                    by,
                };
                let hang_up = (by != Party::Outside).then_some(Output::HangUpOutside { leg_id });
                (vec![disconnected], hang_up.into_iter().collect())
            }
        }
    }

    /// All three hear each other.
    pub(super) fn join(&mut self, now: Timestamp) {
        let Phase::Talking { place, offer, held_by, aside: Some(aside), .. } = &mut self.phase else {
            return;
        };
        let (Stage::Consulting(since), Some(line)) = (aside.stage, aside.line()) else { return };
        let leg_id = match &aside.whom {
            ConsultationTarget::Colleague { offer: Some(theirs), .. } => theirs.leg_id.clone(),
            ConsultationTarget::Number { leg_id, .. } => leg_id.clone(),
            ConsultationTarget::Colleague { offer: None, .. } => return,
        };
        let theirs = match &aside.whom {
            ConsultationTarget::Colleague { offer, .. } => offer.clone(),
            ConsultationTarget::Number { .. } => None,
        };
        // An external number is on the line since it answered, a colleague talks to the caller from now on.
        aside.stage = Stage::Joined(if theirs.is_some() { now } else { since });
        let joined = self.call.as_ref().map(|call| ContactFact::ContactJoined {
            contact_id: call.contact_id.clone(),
            company_id: place.service.company_id.clone(),
            queue_id: place.service.queue.queue_id.clone(),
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

    /// The agent leaves the caller to the person it called. While that person's phone rings, this is as hanging up.
    pub(super) fn hand_over(&mut self, now: Timestamp) {
        match &self.phase {
            Phase::Talking { aside: Some(aside), .. } if aside.answered() => {}
            Phase::Talking { aside: Some(_), .. } => return self.follow_aside(now),
            _ => return,
        }
        self.join(now);
        let (place, offer, since, aside) = match std::mem::take(&mut self.phase) {
            Phase::Talking { place, offer, since, aside: Some(aside), .. } => (place, offer, since, aside),
            other => return self.phase = other,
        };
        let target = match &aside.whom {
            ConsultationTarget::Colleague { agent_id, .. } => Target::Agent(agent_id.clone()),
            ConsultationTarget::Number { number, .. } => Target::Number(number.clone()),
        };
        let mut facts = self.handed_on(now, &place.service, (&offer, since), &target);
        if matches!(target, Target::Number(_)) {
            facts.extend(self.end_recording(now, RecordingEnd::Over));
        }
        let Some(call) = &mut self.call else { return };
        call.transferred = true;
        self.record(now, facts);
        self.let_go(offer);
        self.outputs.extend(aside.line().map(|line| Output::Connect(vec![LegRef::Caller, line])));
        let since = match aside.stage {
            Stage::Joined(since) | Stage::Consulting(since) => since,
            Stage::Ringing => now,
        };
        self.phase = match aside.whom {
            ConsultationTarget::Colleague { offer: Some(offer), .. } => {
                Phase::Talking { place, offer, since, held_by: Vec::new(), aside: None }
            }
            ConsultationTarget::Number { leg_id, number } => {
                let (ring_ms, otherwise) = (Millis::ZERO, NextDestination::end());
                let outside = ExternalNumber { leg_id, number, trunk_id: None, ring_ms, otherwise };
                Phase::Outside { place, outside: Box::new(outside), stage: Outward::Talking(since) }
            }
            // Unreachable: a colleague who joined has an offer.
            ConsultationTarget::Colleague { offer: None, .. } => Phase::Over,
        };
    }
}

impl Call {
    /// The fact that asks routing for a colleague, and that colleague.
    pub(super) fn ask_colleague(
        &self,
        place: &mut QueuePlace,
        offer: &Offer,
        colleague_id: AgentId,
        taken_over: bool,
    ) -> (ContactFact, ConsultationTarget) {
        place.visit += 1;
        let requested = ContactFact::ConsultationRequested {
            contact_id: self.contact_id.clone(),
            company_id: place.service.company_id.clone(),
            queue_id: place.service.queue.queue_id.clone(),
            visit: place.visit,
            agent_id: offer.agent_id.clone(),
            colleague_id: Some(colleague_id.clone()),
            enqueued_at: place.enqueued_at,
            node_id: self.node_id.clone(),
            taken_over,
        };
        let (agent_id, visit) = (colleague_id, place.visit);
        (requested, ConsultationTarget::Colleague { agent_id, visit, round: Round::default(), offer: None })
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
