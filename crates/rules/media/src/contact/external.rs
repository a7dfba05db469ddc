//! Calls to an external number, through a trunk, for a caller that has left its queue.

use super::callback::QueuePlace;
use super::{Contact, End, Phase, Timer};
use crate::dialling::CallKind;
use crate::input::{CallSignal, ExternalNumber};
use crate::output::{Endpoint, LegRef, Output};
use trunkline_model::facts::{CallFailure, ContactFact};
use trunkline_model::vocabulary::{ContactEndCause, LegId, Millis, Party, Timestamp};

/// How far the call has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    /// The number has been ringing since this time.
    Ringing(Timestamp),
    /// Caller and number have been talking since this time.
    Talking(Timestamp),
}

impl Contact {
    /// Calls a number after `facts`. The caller hears ringing.
    pub(super) fn dial_external(
        &mut self,
        now: Timestamp,
        place: QueuePlace,
        external: Box<ExternalNumber>,
        mut facts: Vec<ContactFact>,
    ) {
        let Some(call) = &self.call else { return };
        let ExternalNumber { leg_id, number, trunk_id, ring_ms, agent_id, .. } = (*external).clone();
        facts.push(ContactFact::OutsideCalled {
            contact_id: call.contact_id.clone(),
            company_id: place.service.company_id.clone(),
            leg_id: leg_id.clone(),
            number: number.clone(),
            interpreter: None,
        });
        self.record(now, facts);
        self.timers.set(Timer::RingLimit, now + ring_ms);
        let request = place.service.dial_request(agent_id.map_or(CallKind::Exit, CallKind::Transfer), number);
        let (leg, to) =
            (LegRef::External(leg_id.clone()), Endpoint::Number { request, trunk_id, forwarded: true });
        self.outputs.extend([Output::Ringback(LegRef::Caller), Output::Dial { leg, leg_id, to }]);
        self.phase = Phase::External { place, external, stage: Stage::Ringing(now) };
    }

    /// The number answered, refused or hung up.
    pub(super) fn external_signal(&mut self, now: Timestamp, called: &LegId, signal: CallSignal) {
        let (Phase::External { place, external, stage }, Some(call)) = (&mut self.phase, &self.call) else {
            return;
        };
        if external.leg_id != *called {
            return;
        }
        match (signal, *stage) {
            (CallSignal::Answered, Stage::Ringing(since)) => {
                *stage = Stage::Talking(now);
                let connected = ContactFact::OutsideConnected {
                    contact_id: call.contact_id.clone(),
                    company_id: place.service.company_id.clone(),
                    queue_id: place.service.queue.queue_id.clone(),
                    visit: place.visit,
                    leg_id: called.clone(),
                    rang_ms: now.since(since),
                    dialog: None,
                };
                self.timers.cancel(&Timer::RingLimit);
                self.limit_external(now);
                self.record(now, vec![connected]);
                self.outputs
                    .push_back(Output::Connect(vec![LegRef::Caller, LegRef::External(called.clone())]));
            }
            (CallSignal::Failed(reason), Stage::Ringing(_)) => self.external_failed(now, reason),
            (CallSignal::HungUp, Stage::Talking(_)) => {
                self.end(now, End { cause: ContactEndCause::FlowedOut, by: Party::Outside, flow_out: None });
            }
            _ => {}
        }
    }

    /// Two outside parties have been alone with each other since then. No agent will end their call, and the operator pays for it.
    pub(super) fn limit_external(&mut self, since: Timestamp) {
        self.timers.set(Timer::ExternalLimit, since + self.limits.or_default().external_ms_max);
    }

    pub(super) fn external_too_long(&mut self, now: Timestamp) {
        self.end(now, End { cause: ContactEndCause::FlowedOut, by: Party::System, flow_out: None });
    }

    /// The number did not answer: the contact goes on to the next destination of its plan.
    pub(super) fn external_failed(&mut self, now: Timestamp, reason: CallFailure) {
        match (std::mem::take(&mut self.phase), &self.call) {
            (Phase::External { place, external, stage: Stage::Ringing(since) }, Some(call)) => {
                let leg_id = external.leg_id.clone();
                let (contact_id, rang_ms) = (call.contact_id.clone(), now.since(since));
                self.timers.cancel(&Timer::RingLimit);
                let failed =
                    ContactFact::OutsideFailed { contact_id, leg_id: leg_id.clone(), reason, rang_ms };
                self.record(now, vec![failed]);
                self.outputs.push_back(Output::hang_up(LegRef::External(leg_id)));
                self.outputs.push_back(Output::Music { class: place.service.music.clone() });
                self.go_on(now, place, external.otherwise, Vec::new());
            }
            (other, _) => self.phase = other,
        }
    }

    /// The facts and effects that end the call to the number, when the contact ends.
    pub(super) fn end_external(
        &self,
        now: Timestamp,
        place: QueuePlace,
        external: ExternalNumber,
        stage: Stage,
        by: Party,
    ) -> (Vec<ContactFact>, Vec<Output>) {
        let (Some(call), leg_id) = (&self.call, external.leg_id) else { return Default::default() };
        let contact_id = call.contact_id.clone();
        let hang_up = (by != Party::Outside).then(|| Output::hang_up(LegRef::External(leg_id.clone())));
        match stage {
            Stage::Ringing(since) => {
                let (reason, rang_ms) = (CallFailure::TakenBack, now.since(since));
                let failed = ContactFact::OutsideFailed { contact_id, leg_id, reason, rang_ms };
                (vec![failed], hang_up.into_iter().collect())
            }
            Stage::Talking(since) => {
                let disconnected = ContactFact::OutsideDisconnected {
                    contact_id,
                    company_id: place.service.company_id,
                    queue_id: place.service.queue.queue_id,
                    visit: place.visit,
                    leg_id,
                    talked_ms: now.since(since),
                    by,
                    interpreter: None,
                    interpreted_ms: Millis::ZERO,
                };
                (vec![disconnected], std::iter::once(Output::Connect(Vec::new())).chain(hang_up).collect())
            }
        }
    }
}
