//! Queue exits: the ways to leave a queue without reaching an agent.

use super::callback::QueuePlace;
use super::{AfterPrompt, Contact, End, Phase, Timer};
use crate::input::{NextDestination, Service};
use crate::output::Output;
use trunkline_model::facts::{ContactFact, FlowOutReason};
use trunkline_model::vocabulary::{ContactEndCause, ExitCause, Key, Party, Timestamp, VoicemailTerms};

/// The prompt for a caller whose key leads nowhere now, such as a callback without a number to call. It is a tone
/// unless the operator has a prompt with this name.
pub const REFUSED: &str = "refused";

impl Contact {
    pub(super) fn waited_too_long(&mut self, now: Timestamp) {
        // While agent-state decides about an agent's answer, the contact stays. A refusal sets the timer again.
        let Phase::Queued { service, visit, .. } = &self.phase else { return };
        let (visit, reason) = (*visit, FlowOutReason::WaitedTooLong);
        match service.queue.exit(ExitCause::WaitedTooLong).filter(|_| !self.is_away()).cloned() {
            Some(to) => self.outputs.push_back(Output::ResolveExit { visit, reason, to }),
            None => self.leave(now, visit, reason, NextDestination::end()),
        }
    }

    /// A key may lead out of the queue, except while agent-state decides about an agent's answer.
    pub(super) fn key_pressed(&mut self, now: Timestamp, key: Key) {
        if self.opt_out(now, key) {
            return;
        }
        let starts_flow = self.withholds_flow();
        self.person_pressed_key(now, false);
        if starts_flow || self.voicemail_key(now, key) || self.step_key(now, key) {
            return;
        }
        let (Phase::Queued { service, visit, round, .. }, Some(call)) = (&self.phase, &self.call) else {
            return;
        };
        let exit = service.queue.exit(ExitCause::Key(key));
        let Some(to) = exit.filter(|_| !round.answered()).cloned() else { return };
        let visit = *visit;
        let (contact_id, queue_id) = (call.contact_id.clone(), service.queue.queue_id.clone());
        self.record(now, vec![ContactFact::KeyPressed { contact_id, queue_id, visit, key }]);
        self.outputs.push_back(Output::ResolveExit { visit, reason: FlowOutReason::ExitKey, to });
    }

    /// A caller who pressed a key hears [`REFUSED`] and keeps waiting. A contact that reached its longest wait ends,
    /// because no timer would end its wait later.
    pub(super) fn exit_missing(&mut self, now: Timestamp, visit: u32, reason: FlowOutReason) {
        match reason {
            FlowOutReason::WaitedTooLong => self.leave(now, visit, reason, NextDestination::end()),
            FlowOutReason::ExitKey if !self.is_away() => self.say(now, visit, REFUSED),
            _ => {}
        }
    }

    /// Takes the contact out of its queue visit `from`. Does nothing when the contact is no longer in that visit, or
    /// while agent-state decides about an agent's answer.
    pub(super) fn leave(&mut self, now: Timestamp, from: u32, reason: FlowOutReason, to: NextDestination) {
        match &self.phase {
            Phase::Queued { visit, round, .. } if *visit == from && !round.answered() => {}
            _ => return,
        }
        if self.placed_by().is_some() {
            return self.withdraw(now);
        }
        // The caller has an earlier promise, or called again and was served.
        if self.is_away() && reason == FlowOutReason::CallbackPromised {
            return self.withdraw(now);
        }
        if self.is_away() && !matches!(to, NextDestination::Queue(_)) {
            return self.later(now, reason);
        }
        if to == NextDestination::end() {
            let flow_out = Some(reason);
            return self.end(now, End { cause: ContactEndCause::FlowedOut, by: Party::System, flow_out });
        }
        self.end_round(now);
        let mut facts = self.stop_announcements(now);
        let was_told = !facts.is_empty();
        match (std::mem::take(&mut self.phase), &self.call) {
            (Phase::Queued { service, visit, since, enqueued_at, .. }, Some(call)) => {
                let reason = match to {
                    NextDestination::Callback(_) => FlowOutReason::CallbackPromised,
                    _ => reason,
                };
                facts.push(ContactFact::ContactFlowedOut {
                    contact_id: call.contact_id.clone(),
                    company_id: service.company_id.clone(),
                    queue_id: service.queue.queue_id.clone(),
                    visit,
                    waited_ms: now.since(since),
                    reason,
                });
                self.timers.cancel(&Timer::WaitLimit);
                let place = QueuePlace { service, visit, enqueued_at };
                match was_told {
                    true => self.route_from_silence(now, place, to, facts),
                    false => self.go_on(now, place, to, facts),
                }
            }
            (other, _) => self.phase = other,
        }
    }

    /// Continues to the destination of a closed flow.
    pub(super) fn closed(&mut self, now: Timestamp, mut place: QueuePlace, facts: Vec<ContactFact>) {
        let to = place.service.closed_to.take().map_or(NextDestination::end(), |to| *to);
        self.route_from_silence(now, place, to, facts);
    }

    /// Like `go_on`, for a caller that hears no music now. In a queue the music begins; every other destination has
    /// its own audio.
    pub(super) fn route_from_silence(
        &mut self,
        now: Timestamp,
        place: QueuePlace,
        to: NextDestination,
        facts: Vec<ContactFact>,
    ) {
        let music = matches!(to, NextDestination::Queue(_))
            .then(|| Output::Music { class: place.service.music.clone() });
        self.go_on(now, place, to, facts);
        self.outputs.extend(music);
    }

    /// Goes on to the next destination, after `facts`. The contact is in no queue now, and keeps the time it has
    /// waited.
    pub(super) fn go_on(
        &mut self,
        now: Timestamp,
        place: QueuePlace,
        to: NextDestination,
        mut facts: Vec<ContactFact>,
    ) {
        let Some(call) = &self.call else { return };
        let contact_id = call.contact_id.clone();
        let QueuePlace { mut service, visit, enqueued_at } = place;
        match to {
            NextDestination::Queue(queue) => {
                service.queue = *queue;
                facts.push(call.queue_requested(&service, visit + 1, enqueued_at));
                self.record(now, facts);
                self.begin_visit(now, service, visit + 1, enqueued_at);
            }
            NextDestination::Flow(mut next) => {
                if next.closed_to.is_some() {
                    // A closed flow that leads on never reaches its own queue. The contact's last queue stays the one
                    // it left.
                    next.queue = service.queue;
                }
                let (company_id, entered) = (next.company_id.clone(), next.flow_id.clone());
                let contact = contact_id.clone();
                facts.extend(entered.map(|flow_id| ContactFact::FlowEntered {
                    contact_id: contact,
                    company_id,
                    flow_id,
                }));
                facts.extend(next.hours.clone().map(|(calendar_id, open)| {
                    ContactFact::BusinessHoursChecked { contact_id, calendar_id, open }
                }));
                let then = AfterPrompt::Queue { visit: visit + 1, enqueued_at: Some(enqueued_at) };
                self.begin_flow(now, next, facts, None, then);
            }
            NextDestination::External(external) => {
                self.dial_external(now, QueuePlace { service, visit, enqueued_at }, external, facts);
            }
            NextDestination::Callback(promise) => {
                self.promise(now, QueuePlace { service, visit, enqueued_at }, *promise, facts);
            }
            NextDestination::Voicemail(terms) => {
                let VoicemailTerms { prompt, length_ms_max } = *terms;
                let then = AfterPrompt::Voicemail { visit, enqueued_at, length_ms_max };
                self.tell(now, service, prompt, then, facts);
            }
            NextDestination::End { prompt } => {
                self.tell(now, service, prompt, AfterPrompt::End(ContactEndCause::FlowedOut), facts);
            }
        }
    }

    /// Plays a prompt, when one is named, and goes on with `then`.
    pub(super) fn tell(
        &mut self,
        now: Timestamp,
        service: Box<Service>,
        prompt: String,
        then: AfterPrompt,
        mut facts: Vec<ContactFact>,
    ) {
        let Some(call) = self.call.as_ref().filter(|_| !prompt.is_empty()) else {
            return self.after_prompt(now, service, then, facts);
        };
        let contact_id = call.contact_id.clone();
        facts.push(ContactFact::PromptStarted { contact_id, prompt: prompt.clone() });
        self.record(now, facts);
        self.outputs.push_back(Output::Play { prompt: prompt.clone() });
        self.phase = Phase::Prompting { service, prompt, since: now, then };
    }
}
