//! Callbacks: a caller hangs up, keeps its place in the queue, and is called when its turn comes.
//!
//! The place is the time that the caller's wait counts from. When no agent is free in time, or the caller does not answer, the
//! queue visit ends and the next one counts from the same time. The promise is in the log, so it outlives the media node.

use super::{AfterPrompt, Call, Contact, IvrResult, Phase, Timer, Timers};
use crate::dialling::CallKind;
use crate::input::{CallSignal, Offer, ResumedCallback, Service};
use crate::offer_leg::release;
use crate::output::{Endpoint, LegRef, Output};
use trunkline_model::facts::{CallFailure, ContactFact, FlowOutReason, ReleaseOutcome};
use trunkline_model::vocabulary::{
    AgentId, CalledFirst, CallerDigest, ContactEndCause, ContactId, LegId, OfferId, Party, Promise, Timestamp,
};

#[derive(Debug, Clone)]
pub(super) struct Callback {
    pub promise: Promise,
    /// When the promise was given. For an arranged callback: when it is due.
    promised_at: Timestamp,
    /// How often media has called the caller back.
    called_count: u32,
    /// How many of those calls count as attempts.
    missed_count: u32,
    /// Whether the caller is on the line: before hanging up, or after answering the callback.
    pub on_line: bool,
    /// The agent that placed a manual outbound call; that customer was promised nothing.
    pub placed_by: Option<AgentId>,
}

/// A contact's place in a queue. The contact has left its visit there and may get the place again.
#[derive(Debug)]
pub(super) struct QueuePlace {
    pub service: Box<Service>,
    pub visit: u32,
    /// The time that the contact's wait counts from.
    pub enqueued_at: Timestamp,
}

/// An agent that hears the caller's phone ring.
#[derive(Debug)]
pub(super) struct WaitingAgent {
    pub offer: Offer,
    /// When the queue visit began that ends if the caller answers.
    visit_since: Timestamp,
}

/// The id for the leg of a call to the caller. It is a function of the contact and of the number of calls.
pub(super) fn leg_of(contact_id: &ContactId, called_count: u32) -> Option<LegId> {
    let name = contact_id.as_str().strip_prefix(ContactId::PREFIX)?.strip_prefix('_')?;
    LegId::from_name(&format!("{}-{called_count}", name.get(..40).unwrap_or(name))).ok()
}

impl Callback {
    /// A callback to a caller who is not on the line and has not been called yet.
    pub(super) fn new(promise: Promise, promised_at: Timestamp, placed_by: Option<AgentId>) -> Self {
        Self { promise, promised_at, called_count: 0, missed_count: 0, on_line: false, placed_by }
    }
}

impl Contact {
    pub(super) fn promised(&self) -> Option<&Callback> {
        self.call.as_ref().and_then(|call| call.callback.as_ref())
    }

    /// Whether the contact outlives its media node: its caller waits for a callback and is not on the line.
    pub fn survives_failover(&self) -> bool {
        let promised = self.is_away() && self.placed_by().is_none();
        promised && !matches!(self.phase, Phase::Over)
    }

    /// Whether a promised callback is still owed: the caller has not been connected, on the line or not.
    pub(super) fn has_pending_callback(&self) -> bool {
        let waits =
            matches!(self.phase, Phase::Queued { .. } | Phase::Promised(_) | Phase::CallingBack { .. });
        self.promised().is_some() && (waits || self.is_promised())
    }

    /// Whether the caller was promised a callback and is not on the line.
    pub(super) fn is_away(&self) -> bool {
        self.promised().is_some_and(|callback| !callback.on_line)
    }

    /// Whether the caller was just promised a callback, and hears the prompt before hanging up.
    pub(super) fn is_promised(&self) -> bool {
        matches!(self.phase, Phase::Prompting { then: AfterPrompt::Back { .. }, .. })
    }

    /// When the promise ends, for a caller who is not on the line.
    pub(super) fn kept_until(&self) -> Option<Timestamp> {
        let callback = self.promised().filter(|callback| !callback.on_line)?;
        Some(callback.promised_at + callback.promise.terms.within_ms)
    }

    /// The last time at which the caller may be called, if it may be called at `from`: the end of the promise, or of
    /// the calling hours in the caller's time zone.
    pub(super) fn callable_until(&self, from: Timestamp) -> Option<Timestamp> {
        let (until, Promise { time_zone, terms, .. }) = (self.kept_until()?, &self.promised()?.promise);
        Some(terms.hours.end(from, time_zone).map_or(until, |it| it.min(until)))
    }

    /// Promises the caller a callback, after `facts`. The caller leaves its queue.
    pub(super) fn promise(
        &mut self,
        now: Timestamp,
        place: QueuePlace,
        promise: Promise,
        mut facts: Vec<ContactFact>,
    ) {
        let Some(call) = &mut self.call else { return };
        let contact_id = call.contact_id.clone();
        facts.push(ContactFact::CallbackPromised {
            contact_id: contact_id.clone(),
            company_id: place.service.company_id.clone(),
            queue_id: place.service.queue.queue_id.clone(),
            visit: place.visit,
            number: promise.number.clone(),
            time_zone: promise.time_zone.clone(),
            terms: promise.terms.clone(),
            due_at: promise.due_at,
            owner: promise.owner.clone(),
        });
        let prompt = promise.terms.prompt.clone();
        // A caller who was called back may ask for another callback. The count of calls goes on, so that each call
        // has a leg id of its own.
        let called_count = call.callback.as_ref().map_or(0, |callback| callback.called_count);
        call.callback = Some(Callback { called_count, on_line: true, ..Callback::new(promise, now, None) });
        if prompt.is_empty() {
            self.record(now, facts);
            self.outputs.push_back(Output::hang_up_caller(ContactEndCause::FlowedOut));
            return self.hung_up(now, place);
        }
        facts.push(ContactFact::PromptStarted { contact_id, prompt: prompt.clone() });
        self.record(now, facts);
        self.outputs.push_back(Output::Play { prompt: prompt.clone() });
        let QueuePlace { service, visit, enqueued_at } = place;
        let then = AfterPrompt::Back { visit, enqueued_at };
        self.phase = Phase::Prompting { service, prompt, since: now, then };
    }

    /// The caller does not hear the end of the last prompt: it hung up, or media hangs up for this cause.
    pub(super) fn hung_up_with_callback(&mut self, now: Timestamp, cause: Option<ContactEndCause>) {
        match (std::mem::take(&mut self.phase), &self.call) {
            (
                Phase::Prompting { service, prompt, since, then: AfterPrompt::Back { visit, enqueued_at } },
                Some(call),
            ) => {
                let (contact_id, played_ms) = (call.contact_id.clone(), now.since(since));
                self.record(now, vec![ContactFact::PromptFinished { contact_id, prompt, played_ms }]);
                self.outputs.extend(cause.map(Output::hang_up_caller));
                self.hung_up(now, QueuePlace { service, visit, enqueued_at });
            }
            (other, _) => self.phase = other,
        }
    }

    /// The caller is off the line from now on, and gets its place in the queue again.
    pub(super) fn hung_up(&mut self, now: Timestamp, place: QueuePlace) {
        if let Some(callback) = self.call.as_mut().and_then(|call| call.callback.as_mut()) {
            callback.on_line = false;
        }
        self.outputs.push_back(Output::DetachCaller);
        self.queue_again(now, place, now);
    }

    /// Puts the contact back into its queue at `from`, or later when the caller may not be called yet. Ends the
    /// contact when that is after the end of the promise.
    pub(super) fn queue_again(&mut self, now: Timestamp, place: QueuePlace, from: Timestamp) {
        let (Some(until), Some(callback), Some(call)) = (self.kept_until(), self.promised(), &self.call)
        else {
            return;
        };
        let Promise { time_zone, terms, .. } = &callback.promise;
        let from = terms.hours.next(from, time_zone);
        if from >= until {
            let ended = call.ended(ContactEndCause::NotReached, Party::System, None);
            return self.close(now, vec![ended]);
        }
        if from > now {
            self.timers.set(Timer::CallBack, from);
            self.phase = Phase::Promised(place);
            return;
        }
        let QueuePlace { service, visit, enqueued_at } = place;
        let requested = call.queue_requested(&service, visit + 1, enqueued_at);
        self.record(now, vec![requested]);
        self.begin_visit(now, service, visit + 1, enqueued_at);
    }

    pub(super) fn callback_due(&mut self, now: Timestamp) {
        match std::mem::take(&mut self.phase) {
            Phase::Promised(place) => self.queue_again(now, place, now),
            other => self.phase = other,
        }
    }

    /// The queue sends a contact away whose caller is off the line. The contact comes back to it after the pause
    /// between two attempts.
    pub(super) fn later(&mut self, now: Timestamp, reason: FlowOutReason) {
        self.end_round(now);
        let retry_ms = self.promised().map(|callback| callback.promise.terms.retry_ms).unwrap_or_default();
        if let Some((place, since)) = self.leave_place() {
            let left = self.flowed_out(now, &place, since, reason);
            self.record(now, left);
            self.queue_again(now, place, now + retry_ms);
        }
    }

    /// Takes the contact out of its queue visit. No offer may be live.
    pub(super) fn leave_place(&mut self) -> Option<(QueuePlace, Timestamp)> {
        match std::mem::take(&mut self.phase) {
            Phase::Queued { service, visit, since, enqueued_at, .. } => {
                self.timers.cancel(&Timer::WaitLimit);
                Some((QueuePlace { service, visit, enqueued_at }, since))
            }
            other => {
                self.phase = other;
                None
            }
        }
    }

    pub(super) fn flowed_out(
        &self,
        now: Timestamp,
        place: &QueuePlace,
        since: Timestamp,
        reason: FlowOutReason,
    ) -> Vec<ContactFact> {
        let left = |call: &Call| ContactFact::ContactFlowedOut {
            contact_id: call.contact_id.clone(),
            company_id: place.service.company_id.clone(),
            queue_id: place.service.queue.queue_id.clone(),
            visit: place.visit,
            waited_ms: now.since(since),
            reason,
        };
        self.call.iter().map(left).collect()
    }

    /// Whether this offer means that media now calls the caller, before any agent's phone rings.
    pub(super) fn calls_caller_first(&self, offer: &Offer) -> bool {
        let first = self.promised().map(|callback| callback.promise.terms.first);
        let here = matches!(&self.phase, Phase::Queued { visit, .. } if *visit == offer.visit);
        here && self.is_away() && first == Some(CalledFirst::Caller)
    }

    /// Releases the offered agent, and calls the caller. The caller then waits at the front of the queue.
    pub(super) fn call_caller_first(&mut self, now: Timestamp, offer: Offer) {
        let Some(call) = &self.call else { return };
        let withdrawn = ContactFact::OfferWithdrawn {
            contact_id: call.contact_id.clone(),
            offer_id: offer.offer_id.clone(),
            agent_id: offer.agent_id.clone(),
            by: Party::System,
        };
        let released = release(&offer, ReleaseOutcome::CallerGone);
        self.past.push(offer.offer_id, None);
        if let Some((place, since)) = self.leave_place() {
            let mut facts = vec![withdrawn];
            facts.extend(self.flowed_out(now, &place, since, FlowOutReason::CallbackBegun));
            self.call_back(now, place, None, facts);
        }
        self.outputs.push_back(released);
    }

    /// An agent has answered and waits for the caller. The other agents' phones have stopped ringing.
    pub(super) fn agent_waits(&mut self, now: Timestamp, offer: Offer, facts: Vec<ContactFact>) {
        let offer_id = offer.offer_id.clone();
        if let Some((place, visit_since)) = self.leave_place() {
            self.outputs.push_back(Output::Ringback(LegRef::Agent(offer_id)));
            self.call_back(now, place, Some(WaitingAgent { offer, visit_since }), facts);
        }
    }

    fn call_back(
        &mut self,
        now: Timestamp,
        place: QueuePlace,
        waits: Option<WaitingAgent>,
        mut facts: Vec<ContactFact>,
    ) {
        let Some(call) = &mut self.call else { return };
        let Some(callback) = &mut call.callback else { return };
        callback.called_count += 1;
        let (contact_id, attempt) = (call.contact_id.clone(), callback.called_count);
        let leg_id = leg_of(&contact_id, attempt).unwrap_or_else(|| call.leg_id.clone());
        let (number, terms) = (callback.promise.number.clone(), &callback.promise.terms);
        let (trunk_id, until) = (terms.trunk_id.clone(), now + terms.ring_ms);
        let kind = match (&callback.placed_by, &waits) {
            (Some(_), _) if self.attempt.is_some() => CallKind::Campaign,
            (Some(agent_id), _) => CallKind::Manual(agent_id.clone()),
            _ if callback.promise.due_at.is_none() => CallKind::RequestedCallback,
            (None, waits) => CallKind::ScheduledCallback(waits.as_ref().map(|it| it.offer.agent_id.clone())),
        };
        facts.push(ContactFact::CallbackBegun { contact_id, leg_id: leg_id.clone(), attempt });
        self.record(now, facts);
        self.timers.set(Timer::RingLimit, until);
        let request = place.service.dial_request(kind, number);
        let to = Endpoint::Number { request, trunk_id, forwarded: false };
        self.outputs.push_back(Output::Dial { leg: LegRef::Caller, leg_id: leg_id.clone(), to });
        self.phase = Phase::CallingBack { place, leg_id, since: now, waits };
    }

    pub(super) fn callback(&mut self, now: Timestamp, called: &LegId, signal: CallSignal) {
        // Ignore signals of an earlier call, which has ended.
        if matches!(&self.phase, Phase::CallingBack { leg_id, .. } if leg_id == called) {
            match signal {
                CallSignal::Answered => self.reached(now),
                CallSignal::Failed(reason) => self.not_reached(now, reason),
                // After the answer, the caller hangs up as `CallerBye`.
                CallSignal::HungUp => {}
            }
        }
    }

    /// The caller answered: connects the waiting agent, or puts the caller at the front of the queue.
    fn reached(&mut self, now: Timestamp) {
        let (Phase::CallingBack { place, leg_id, waits, .. }, Some(call)) =
            (std::mem::take(&mut self.phase), &mut self.call)
        else {
            return;
        };
        self.timers.cancel(&Timer::RingLimit);
        call.leg_id = leg_id.clone();
        if let Some(callback) = &mut call.callback {
            (callback.on_line, callback.placed_by) = (true, None);
        }
        let contact_id = call.contact_id.clone();
        let answered = ContactFact::LegAnswered {
            contact_id: contact_id.clone(),
            leg_id,
            party: Party::Caller,
            agent_id: None,
            dialog: None,
        };
        let QueuePlace { service, visit, enqueued_at } = place;
        let Some(WaitingAgent { offer, visit_since }) = waits else {
            let requested = call.queue_requested(&service, visit + 1, enqueued_at);
            self.record(now, vec![answered, requested]);
            self.outputs.push_back(Output::Music { class: service.music.clone() });
            return self.begin_visit(now, service, visit + 1, enqueued_at);
        };
        let connected = ContactFact::ContactConnected {
            contact_id,
            company_id: service.company_id.clone(),
            queue_id: service.queue.queue_id.clone(),
            visit,
            offer_id: offer.offer_id.clone(),
            agent_id: offer.agent_id.clone(),
            leg_id: offer.leg_id.clone(),
            waited_ms: now.since(visit_since),
        };
        // Talk time counts from here, as with every contact.
        self.outputs.push_back(Output::connect_agent(offer.offer_id.clone()));
        self.record(now, vec![answered, connected]);
        let place = QueuePlace { service, visit, enqueued_at };
        self.talk(place, offer, now, Vec::new());
        self.record_by_rule(now);
    }

    /// The caller did not answer. The waiting agent is free, and the contact tries again later or ends.
    pub(super) fn not_reached(&mut self, now: Timestamp, reason: CallFailure) {
        let Some((place, mut facts, effects)) =
            self.cancel_callback_call(now, reason, FlowOutReason::CallbackFailed)
        else {
            return;
        };
        let Some(call) = &mut self.call else { return };
        let Some(callback) = &mut call.callback else { return };
        callback.missed_count += u32::from(reason.counts());
        let retry_ms = callback.promise.terms.retry_ms;
        if callback.placed_by.is_some() || callback.missed_count >= callback.promise.terms.attempts_max {
            facts.push(call.ended(ContactEndCause::NotReached, Party::System, None));
            self.record(now, facts);
            self.outputs.extend(effects);
            return self.close(now, Vec::new());
        }
        self.record(now, facts);
        self.outputs.extend(effects);
        self.queue_again(now, place, now + retry_ms);
    }

    /// Ends a call to the caller. Returns the contact's place, the facts to record, and the effects to have after
    /// them.
    pub(super) fn cancel_callback_call(
        &mut self,
        now: Timestamp,
        reason: CallFailure,
        left: FlowOutReason,
    ) -> Option<(QueuePlace, Vec<ContactFact>, Vec<Output>)> {
        let (place, facts, mut effects) = self.leave_callback_call(now, reason, left)?;
        self.timers.cancel(&Timer::RingLimit);
        effects.insert(0, Output::hang_up(LegRef::Caller));
        Some((place, facts, effects))
    }

    /// Like [`Self::cancel_callback_call`], but the caller's leg and its timer stay.
    pub(super) fn leave_callback_call(
        &mut self,
        now: Timestamp,
        reason: CallFailure,
        left: FlowOutReason,
    ) -> Option<(QueuePlace, Vec<ContactFact>, Vec<Output>)> {
        let (place, leg_id, since, waits) = match std::mem::take(&mut self.phase) {
            Phase::CallingBack { place, leg_id, since, waits } => (place, leg_id, since, waits),
            other => {
                self.phase = other;
                return None;
            }
        };
        let contact_id = self.call.as_ref()?.contact_id.clone();
        let rang_ms = now.since(since);
        let mut facts = vec![ContactFact::CallbackFailed { contact_id, leg_id, reason, rang_ms }];
        let mut effects = Vec::new();
        if let Some(WaitingAgent { offer, visit_since }) = waits {
            facts.extend(self.flowed_out(now, &place, visit_since, left));
            effects.push(Output::hang_up(LegRef::Agent(offer.offer_id.clone())));
            // Agent and caller did not talk, so there is nothing to wrap up.
            effects.push(release(&offer, ReleaseOutcome::CallerGone));
            self.past.push(offer.offer_id, None);
        }
        Some((place, facts, effects))
    }

    /// Whether the agent of this offer hears the caller's phone ring.
    pub(super) fn waits_by(&self, offer_id: &OfferId) -> bool {
        matches!(&self.phase, Phase::CallingBack { waits: Some(waits), .. } if waits.offer.offer_id == *offer_id)
    }

    /// The node stops. The promise remains: the node's next run fulfils it, also for a caller who is still on the line.
    pub(super) fn suspend(&mut self, now: Timestamp) {
        self.hung_up_with_callback(now, Some(ContactEndCause::Drained));
        if matches!(self.phase, Phase::Over) {
            return;
        }
        let on_line = !self.is_away();
        if let Some((_, facts, effects)) =
            self.cancel_callback_call(now, CallFailure::TakenBack, FlowOutReason::Drained)
        {
            self.record(now, facts);
            self.outputs.extend(effects);
        }
        self.end_round(now);
        let mut facts = self.stop_announcements(now);
        if let Some((place, since)) = self.leave_place() {
            facts.extend(self.flowed_out(now, &place, since, FlowOutReason::Drained));
            self.record(now, facts);
        }
        if on_line {
            self.outputs.extend([Output::hang_up_caller(ContactEndCause::Drained), Output::DetachCaller]);
        }
        self.timers = Timers::default();
        self.phase = Phase::Over;
        self.outputs.push_back(Output::Suspended);
    }

    /// Resumes a promised callback from the log.
    pub(super) fn resumed(&mut self, now: Timestamp, resumed: ResumedCallback) {
        if !matches!(self.phase, Phase::New) {
            return;
        }
        let ResumedCallback {
            contact_id,
            node_id,
            service,
            visit,
            enqueued_at,
            promise,
            promised_at,
            called_count,
            missed_count,
        } = resumed;
        let company_id = service.company_id.clone();
        let caller_digest = Some(CallerDigest::of(&company_id, &promise.number));
        let Some(leg_id) = leg_of(&contact_id, 0) else { return };
        let owner = promise.owner.clone();
        let callback = Callback { called_count, missed_count, ..Callback::new(promise, promised_at, None) };
        self.call = Some(Call {
            contact_id,
            node_id,
            leg_id,
            company_id: Some(company_id),
            caller_digest,
            callback: Some(callback),
            owner,
            transferred: false,
            ivr: IvrResult::default(),
        });
        self.queue_again(now, QueuePlace { service, visit, enqueued_at }, now.max(promised_at));
    }

    /// Ends a contact whose caller is off the line.
    pub(super) fn close(&mut self, now: Timestamp, facts: Vec<ContactFact>) {
        if !facts.is_empty() {
            self.record(now, facts);
        }
        self.timers = Timers::default();
        self.phase = Phase::Over;
        self.outputs.push_back(Output::Closed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_call_has_a_leg_of_its_own() {
        let contact_id = ContactId::from_name(&"a".repeat(60)).unwrap();
        let legs: Vec<LegId> = (0..3).map(|count| leg_of(&contact_id, count).unwrap()).collect();
        assert!(legs.is_sorted() && legs[0] != legs[1] && legs[1] != legs[2], "{legs:?}");
        assert!(leg_of(&contact_id, u32::MAX).is_some());
    }
}
