//! Which calls need a yes of the dialler's gate, and what follows a no (ADR 0077).
//!
//! The gate is asked before the agent's reservation is accepted. So a refused call is no attempt, and no work.

use crate::contact::{Contact, Phase};
use crate::dialling::{CallKind, DialDenial, DialRequest};
use crate::input::Offer;
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::{CompanyId, Millis, PhoneNumber, QueueId, Timestamp};

/// When a callback asks again after the gate has given no answer.
pub const GATE_RETRY_MS: Millis = Millis::from_secs(10);

/// A call that may be dialled only with a yes of the gate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GatedCall {
    pub company_id: CompanyId,
    pub queue_id: QueueId,
    pub number: PhoneNumber,
}

impl Contact {
    /// Whether the caller has asked for a callback in a queue or a flow. `CallbackPromised` is the proof, and the call waits for
    /// no other service.
    fn caller_requested_callback(&self) -> bool {
        self.promised().is_some_and(|it| it.placed_by.is_none() && it.promise.due_at.is_none())
    }

    /// The manual call, preview call or scheduled callback that this contact waits to make.
    pub fn gated_call(&self) -> Option<GatedCall> {
        let callback = self.promised().filter(|it| !it.on_line && !self.caller_requested_callback())?;
        let service = match &self.phase {
            Phase::Promised(place) => &place.service,
            Phase::Queued { service, .. } => service,
            _ => return None,
        };
        let (company_id, queue_id) = (service.company_id.clone(), service.queue.queue_id.clone());
        Some(GatedCall { company_id, queue_id, number: callback.promise.number.clone() })
    }

    /// The call that a callback makes if this offer is taken. Asking the outbound policy first spares the agent a call that fails.
    pub fn callback_request(&self, offer: &Offer) -> Option<DialRequest> {
        let callback = self.promised().filter(|it| !it.on_line && it.placed_by.is_none())?;
        let Phase::Queued { service, visit, .. } = &self.phase else { return None };
        let agent_id = (!self.calls_caller_first(offer)).then(|| offer.agent_id.clone());
        let kind = match callback.promise.due_at {
            None => CallKind::RequestedCallback,
            Some(_) => CallKind::ScheduledCallback(agent_id),
        };
        let repeated = self.past.knows(&offer.offer_id) || self.lives(&offer.offer_id);
        (*visit == offer.visit && !repeated)
            .then(|| *service.dial_request(kind, callback.promise.number.clone()))
    }

    /// A callback to a forbidden number is called off. Any other comes back after its pause, and uses up no attempt.
    pub(in crate::contact) fn callback_denied(&mut self, now: Timestamp, denial: DialDenial) {
        match denial {
            DialDenial::Number(_) => self.withdraw(now),
            _ if self.is_away() => self.later(now, FlowOutReason::CallbackFailed),
            _ => {}
        }
    }

    /// Whether the next input puts a callback into its queue. A check before that spares an agent a call that is refused.
    pub fn is_callback_due(&self, now: Timestamp) -> bool {
        matches!(self.phase, Phase::Promised(_)) && self.timers.next_timeout().is_some_and(|at| at <= now)
    }

    /// A scheduled callback waits until `retry_at`, if its promise lasts that long. Any other call is called off.
    pub(in crate::contact) fn call_refused(&mut self, now: Timestamp, retry_at: Option<Timestamp>) {
        if self.gated_call().is_none() {
            return;
        }
        // The dialler's clock may be behind this one.
        let retry_at = retry_at.map(|at| at.max(now + Millis::from_secs(1)));
        let Some(from) = retry_at.filter(|at| self.placed_by().is_none() && Some(*at) < self.kept_until())
        else {
            return self.withdraw(now);
        };
        self.end_round(now);
        if let Some((place, since)) = self.leave_place() {
            let left = self.flowed_out(now, &place, since, FlowOutReason::CallbackFailed);
            self.record(now, left);
            self.queue_again(now, place, from);
        } else if let Phase::Promised(place) = std::mem::take(&mut self.phase) {
            self.queue_again(now, place, from);
        }
    }
}
