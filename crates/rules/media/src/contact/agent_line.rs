//! The agent's side of a conversation: holds from its phone and its desk, and the loss of its device.
//!
//! While the device is lost, the caller is on hold and the agent keeps its reservation. Each new connection of the device is
//! dialled. If none answers in time, the caller returns to the queue with the time that it has waited.

use super::callback::QueuePlace;
use super::{Contact, Phase, Timer};
use crate::output::{Endpoint, LegRef, Output};
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{AgentId, Millis, OfferId, Party, RecordingEnd, Timestamp};

/// How long a caller waits for the agent's device to reconnect.
pub(super) const RECONNECT_WAIT_MAX: Millis = Millis(20_000);

/// The reasons for which the agent's side holds the caller. The facts record only whether there is any.
#[derive(Debug)]
pub(super) struct AgentLine {
    pub phone_hold: bool,
    pub desk_hold: bool,
    /// The hold was taken over from a failed node. It counts as the desk's until the phone shows that it holds.
    inherited: bool,
    pub lost_at: Option<Timestamp>,
}

impl AgentLine {
    pub fn new(held: bool) -> Self {
        Self { phone_hold: false, desk_hold: held, inherited: held, lost_at: None }
    }
}

impl Contact {
    fn change_line(&mut self, now: Timestamp, change: impl FnOnce(&mut AgentLine)) {
        let Phase::Talking { line, .. } = &mut self.phase else { return };
        change(line);
        let held = line.phone_hold || line.desk_hold || line.lost_at.is_some();
        self.direction(now, Party::Agent, held);
    }

    pub(super) fn phone_hold(&mut self, now: Timestamp, held: bool) {
        self.change_line(now, |line| {
            line.phone_hold = held;
            if held && std::mem::take(&mut line.inherited) {
                line.desk_hold = false;
            }
        });
    }

    pub(super) fn desk_hold(&mut self, now: Timestamp, held: bool) {
        self.change_line(now, |line| (line.desk_hold, line.inherited) = (held, false));
    }

    /// An agent's leg broke. With a third party on the call, that counts as a hang-up. An interpreter is hung up on instead.
    pub(super) fn device_lost(&mut self, now: Timestamp, offer_id: &OfferId, may_return: bool) {
        if self.has_interpreter(Some(offer_id)) {
            self.cancel_consultation(now, Party::System);
        }
        let agent_id = match &self.phase {
            Phase::Talking { offer, consultation: None, .. } if offer.offer_id == *offer_id => {
                offer.agent_id.clone()
            }
            _ => return self.agent_bye(now, offer_id),
        };
        if !self.reconnects(offer_id) {
            self.interrupt(now, LegRef::Agent(offer_id.clone()), now);
            self.timers.set(Timer::Reconnect, now + RECONNECT_WAIT_MAX);
            self.change_line(now, |line| (line.lost_at, line.phone_hold) = (Some(now), false));
        }
        if may_return { self.redial(&agent_id) } else { self.requeue_caller(now) }
    }

    /// Whether the caller waits for the device of the agent with this offer.
    pub(super) fn reconnects(&self, offer_id: &OfferId) -> bool {
        matches!(&self.phase, Phase::Talking { offer, line, .. } if offer.offer_id == *offer_id && line.lost_at.is_some())
    }

    /// Dials the newest connection of an agent whose device is lost.
    pub(super) fn redial(&mut self, agent_id: &AgentId) {
        if let Phase::Talking { offer, line, .. } = &self.phase
            && offer.agent_id == *agent_id
            && line.lost_at.is_some()
        {
            let (leg, leg_id) = (LegRef::Agent(offer.offer_id.clone()), offer.leg_id.clone());
            let to = Endpoint::Reconnect(agent_id.clone());
            self.outputs.extend([Output::hang_up(leg.clone()), Output::Dial { leg, leg_id, to }]);
        }
    }

    /// The lost device has answered. The fact carries its new dialog, for the next failover.
    pub(super) fn reconnected(&mut self, now: Timestamp) {
        let (Phase::Talking { offer, .. }, Some(call)) = (&self.phase, &self.call) else { return };
        let answered = ContactFact::LegAnswered {
            contact_id: call.contact_id.clone(),
            leg_id: offer.leg_id.clone(),
            party: Party::Agent,
            agent_id: Some(offer.agent_id.clone()),
            dialog: None,
        };
        let leg = LegRef::Agent(offer.offer_id.clone());
        self.outputs.push_back(Output::Answer(leg.clone()));
        self.timers.cancel(&Timer::Reconnect);
        self.record(now, vec![answered]);
        self.heard(now, &leg);
        self.change_line(now, |line| line.lost_at = None);
    }

    /// The device stays away. The caller's wait counts from its first arrival, which puts it at the front of the queue.
    pub(super) fn requeue_caller(&mut self, now: Timestamp) {
        if !matches!(&self.phase, Phase::Talking { line, .. } if line.lost_at.is_some()) {
            return;
        }
        self.timers.cancel(&Timer::Reconnect);
        self.cancel_consultation(now, Party::System);
        self.recording_over(now, RecordingEnd::Over);
        let Some((QueuePlace { service, visit, enqueued_at }, offer)) = self.disconnect_agent(now) else {
            return;
        };
        let Some(call) = &mut self.call else { return };
        (call.owner, call.callback) = (None, None);
        let requested = call.queue_requested_again(&service, visit + 1, enqueued_at);
        self.record(now, vec![requested]);
        self.outputs.push_back(Output::Music { class: service.music.clone() });
        self.release_agent(offer);
        self.begin_visit(now, service, visit + 1, enqueued_at);
    }
}
