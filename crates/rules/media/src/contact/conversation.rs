//! Caller and agent talk, one may hold the other or be cut off, and the contact ends. Every contact with a line ends here.

use super::callback::QueuePlace;
use super::consultation::ConsultationTarget;
use super::external::Stage;
use super::{AfterPrompt, Contact, End, Phase, Timers};
use crate::offer_leg::release;
use crate::output::{LegRef, Output};
use trunkline_model::facts::{ContactFact, ReleaseOutcome};
use trunkline_model::vocabulary::{ContactEndCause, Millis, OfferId, Party, RecordingEnd, Timestamp};

/// A longer pause of a media node interrupts its conversations. Agent-state has the same limit for all other work.
pub const PAUSE_MAX: Millis = Millis::from_secs(5);

impl Contact {
    /// A party began or ended a hold, which also shows that it is there.
    pub(super) fn renegotiated(&mut self, now: Timestamp, by: Party, held: bool) {
        let Phase::Talking { offer, .. } = &self.phase else { return self.heard(now, &LegRef::Caller) };
        if by == Party::Agent {
            self.heard(now, &LegRef::Agent(offer.offer_id.clone()));
            self.phone_hold(now, held);
        } else {
            self.heard(now, &LegRef::Caller);
            self.direction(now, by, held);
        }
    }

    pub(super) fn direction(&mut self, now: Timestamp, by: Party, held: bool) {
        let (Phase::Talking { place, offer, held_by, consultation, .. }, Some(call)) =
            (&mut self.phase, &self.call)
        else {
            return;
        };
        if held_by.contains(&by) == held {
            return;
        }
        let was_on_hold = !held_by.is_empty();
        let leg_id = if by == Party::Agent { &offer.leg_id } else { &call.leg_id }.clone();
        let contact_id = call.contact_id.clone();
        let fact = if held {
            held_by.push(by);
            ContactFact::LegHeld { contact_id, leg_id, by }
        } else {
            held_by.retain(|party| *party != by);
            ContactFact::LegRetrieved { contact_id, leg_id, by }
        };
        // Both parties may hold at the same time. The agent talks again when neither does. During a consultation, agent-state
        // tracks the consultation instead.
        let on_hold = !held_by.is_empty();
        let consults = consultation.as_ref().is_some_and(|it| it.parts());
        let changed = (on_hold != was_on_hold && !consults).then(|| Output::Hold {
            offer_id: offer.offer_id.clone(),
            agent_id: offer.agent_id.clone(),
            token: offer.token,
            on_hold,
        });
        // The caller hears music while the agent holds it. Between the others of a conference nothing changes.
        let joined = consultation.as_ref().is_some_and(|it| it.joined());
        // During a consultation, only a phone with two lines changes what the caller hears.
        let one_line = consults && consultation.as_ref().is_some_and(|it| !it.second_line);
        let audio = (by == Party::Agent && !joined && !one_line).then(|| match held {
            true => Output::Music { class: place.service.music.clone() },
            false => Output::connect_agent(offer.offer_id.clone()),
        });
        self.record(now, vec![fact]);
        self.outputs.extend(changed);
        self.outputs.extend(audio);
    }

    pub(super) fn cause_if_left(&self) -> ContactEndCause {
        match &self.phase {
            Phase::Prompting { then: AfterPrompt::End(cause), .. } | Phase::AwaitingGreeting(cause) => *cause,
            Phase::Prompting { then: AfterPrompt::Elsewhere { .. }, .. } => ContactEndCause::Closed,
            Phase::Prompting { then: AfterPrompt::Voicemail { .. }, .. } | Phase::Voicemail { .. } => {
                ContactEndCause::FlowedOut
            }
            Phase::Queued { .. } | Phase::AwaitingAgent { .. } => ContactEndCause::Abandoned,
            Phase::Talking { .. } => ContactEndCause::Completed,
            Phase::External { stage: Stage::Talking(_), .. } => ContactEndCause::FlowedOut,
            Phase::New
            | Phase::Ringing(_)
            | Phase::Prompting { .. }
            | Phase::Ivr(_)
            | Phase::Promised(_)
            | Phase::CallingBack { .. }
            | Phase::CallingLead(_)
            | Phase::External { .. }
            | Phase::Over => ContactEndCause::LeftInFlow,
        }
    }

    pub(super) fn end(&mut self, now: Timestamp, end: End) {
        if matches!(self.phase, Phase::New | Phase::Over) || self.is_away() {
            return;
        }
        let Some(end) = self.defer_end_for_voicemail(end) else { return };
        self.drop_stand_by();
        let mut facts = self.stop_announcements(now);
        facts.extend(self.interrupt_bot(now, end.cause));
        facts.extend(self.end_recording(now, RecordingEnd::Over));
        let Some(call) = &self.call else { return };
        let contact_id = call.contact_id.clone();
        let mut effects = Vec::new();
        let mut sip_status = None;
        match std::mem::replace(&mut self.phase, Phase::Over) {
            // The contact is in none of these phases here. During a callback no caller is on the line, see `suspend`.
            // A caller's message ends the contact once it is on disk.
            Phase::New
            | Phase::Over
            | Phase::Promised(_)
            | Phase::CallingBack { .. }
            | Phase::Voicemail { .. } => {}
            // The attempt adds its own fact to the record.
            Phase::CallingLead(_) | Phase::AwaitingAgent { .. } | Phase::AwaitingGreeting(_) => {}
            Phase::Ringing(_) => {
                let status = end.cause.sip_status();
                sip_status = Some(status);
                effects.push(Output::refuse_caller(status, end.cause));
            }
            Phase::Prompting { prompt, since, .. } => {
                facts.push(ContactFact::PromptFinished { contact_id, prompt, played_ms: now.since(since) });
            }
            Phase::Ivr(session) => facts.extend(session.cut(&contact_id, now)),
            Phase::Queued { service, visit, since, mut round, .. } => {
                for leg in round.take_all() {
                    facts.extend(self.withdrawn(&leg, end.by));
                    effects.push(leg.hang_up());
                    let release = leg.release(ReleaseOutcome::CallerGone);
                    effects.push(release.clone());
                    self.past.push(leg.offer.offer_id, Some(release));
                }
                let (company_id, queue_id) = (service.company_id, service.queue.queue_id);
                let waited_ms = now.since(since);
                facts.push(match end.flow_out {
                    Some(reason) => ContactFact::ContactFlowedOut {
                        contact_id,
                        company_id,
                        queue_id,
                        visit,
                        waited_ms,
                        reason,
                    },
                    None => {
                        ContactFact::ContactAbandoned { contact_id, company_id, queue_id, visit, waited_ms }
                    }
                });
            }
            Phase::External { place, external, stage } => {
                (facts, effects) = self.end_external(now, place, *external, stage, end.by);
            }
            Phase::Talking {
                place: QueuePlace { service, visit, .. }, offer, since, consultation, ..
            } => {
                if let Some(consultation) = consultation {
                    let (parted, hung_up) =
                        self.end_consultation(now, &service, visit, *consultation, end.by);
                    facts.extend(parted);
                    effects.extend(hung_up);
                }
                facts.push(ContactFact::ContactDisconnected {
                    contact_id,
                    company_id: service.company_id,
                    queue_id: service.queue.queue_id,
                    offer_id: offer.offer_id.clone(),
                    agent_id: offer.agent_id.clone(),
                    talked_ms: now.since(since),
                    by: end.by,
                });
                effects.push(Output::Connect(Vec::new()));
                effects.push(Output::hang_up(LegRef::Agent(offer.offer_id.clone())));
                effects.push(release(&offer, ReleaseOutcome::Completed));
            }
        }
        if end.by != Party::Caller && sip_status.is_none() {
            effects.insert(0, Output::hang_up_caller(end.cause));
        }
        facts.extend(self.call.as_ref().map(|call| call.ended(end.cause, end.by, sip_status)));
        self.timers = Timers::default();
        self.record(now, facts);
        self.outputs.extend(effects);
        self.outputs.push_back(Output::Closed);
    }

    pub(super) fn record(&mut self, at: Timestamp, facts: Vec<ContactFact>) {
        if !facts.is_empty() {
            let facts = match &mut self.attempt {
                Some(attempt) => attempt.complete(at, facts),
                None => facts,
            };
            self.outputs.push_back(Output::Record { at, facts });
        }
    }
}

/// Interruptions. An agent's silence cuts off that agent, and the silence of the caller or of an external number cuts off all.
impl Contact {
    /// The parties of the conversation. Empty without one.
    pub fn conversation_legs(&self) -> Vec<LegRef> {
        let others = match &self.phase {
            Phase::Talking { offer, consultation, .. } => {
                let colleague = consultation.as_ref().and_then(|it| match &it.target {
                    ConsultationTarget::Colleague { offer, .. } => offer.as_ref(),
                    ConsultationTarget::Number { .. } => None,
                });
                [offer].into_iter().chain(colleague).map(|it| LegRef::Agent(it.offer_id.clone())).collect()
            }
            Phase::External { external, stage: Stage::Talking(_), .. } => {
                vec![LegRef::External(external.leg_id.clone())]
            }
            _ => return Vec::new(),
        };
        [vec![LegRef::Caller], others].concat()
    }

    /// Whether a party of the conversation is cut off.
    pub fn is_interrupted(&self) -> bool {
        !self.silent.is_empty()
    }

    pub(super) fn interrupt(&mut self, now: Timestamp, leg: LegRef, since: Timestamp) {
        let (
            Phase::Talking { since: began_at, .. } | Phase::External { stage: Stage::Talking(began_at), .. },
            Some(call),
        ) = (&self.phase, &self.call)
        else {
            return;
        };
        if self.silent.contains(&leg) || !self.conversation_legs().contains(&leg) {
            return;
        }
        if !self.all_cut_off() {
            let (contact_id, since) = (call.contact_id.clone(), since.max(*began_at).min(now));
            self.record(
                now,
                vec![ContactFact::ConversationInterrupted { contact_id, offer_id: offer_of(&leg), since }],
            );
        }
        self.silent.push(leg);
    }

    /// This process has stood still until `now`, and passed no audio.
    pub fn resume_after_pause(&mut self, now: Timestamp, paused: Millis) {
        self.postpone_timeouts(paused);
        if paused > PAUSE_MAX && !self.silent.contains(&LegRef::Caller) {
            self.interrupt(now, LegRef::Caller, now - paused);
            self.heard(now, &LegRef::Caller);
        }
    }

    pub(super) fn heard(&mut self, now: Timestamp, leg: &LegRef) {
        let (Some(place), Some(call)) = (self.silent.iter().position(|it| it == leg), &self.call) else {
            return;
        };
        self.silent.remove(place);
        let resumed =
            |offer_id| ContactFact::ConversationResumed { contact_id: call.contact_id.clone(), offer_id };
        let facts = if self.silent.is_empty() {
            vec![resumed(None)]
        } else if self.all_cut_off() {
            Vec::new()
        } else {
            let back = self.conversation_legs().into_iter().filter(|it| !self.silent.contains(it));
            back.filter_map(|it| offer_of(&it)).map(|offer_id| resumed(Some(offer_id))).collect()
        };
        self.record(now, facts);
    }

    /// Forgets the silence of parties that have left. An interruption ends with its conversation, without a fact.
    pub(super) fn forget_departed(&mut self) {
        if self.is_interrupted() {
            let legs = self.conversation_legs();
            self.silent.retain(|it| legs.contains(it));
        }
    }

    fn all_cut_off(&self) -> bool {
        self.silent.iter().any(|it| offer_of(it).is_none())
    }
}

fn offer_of(leg: &LegRef) -> Option<OfferId> {
    match leg {
        LegRef::Agent(offer_id) => Some(offer_id.clone()),
        LegRef::Caller | LegRef::External(_) | LegRef::Supervisor(_) => None,
    }
}
