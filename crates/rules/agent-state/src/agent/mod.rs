//! One agent: session, presence, devices, and slots with a reservation or a wrap-up each.

use std::collections::BTreeMap;

use super::command::Device;
use super::roster::{QueuePolicy, Roster};
use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{AgentId, Cell, DeviceId, QueueId, Timestamp};

mod choice;
mod draft;
mod presence;
mod reservation;
mod session;
mod slots;
mod stand_by;
mod steadiness;
mod wrap_up;

pub use draft::WrapUpDraft;
pub use presence::{NextPresence, PauseLimit, Presence};
pub use reservation::{Reservation, Stage};
pub use session::{Session, SessionLease, SessionState};
pub use slots::Slot;
pub use stand_by::StandBy;
pub use steadiness::Steadiness;
pub use wrap_up::WrapUp;

/// The state of an agent.
///
/// Invariants: without a session no slot is taken; a taken slot means the presence is [`Presence::Ready`]; no two slots are
/// under one offer, and no two reservations for one contact.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Agent {
    pub agent_id: AgentId,
    /// The cell that the agent's facts go to; it changes only between sessions.
    pub cell: Cell,
    pub session: Option<Session>,
    /// Whether it takes contacts.
    pub presence: Presence,
    /// The presence to apply once all contacts and wrap-ups have ended.
    pub next: Option<NextPresence>,
    /// Reservations and wrap-ups, in reservation order.
    pub slots: Vec<Slot>,
    pub devices: BTreeMap<DeviceId, Device>,
    /// Offers missed in a row.
    pub missed_count: u32,
    /// Recent presence changes, to detect flapping.
    pub steadiness: Steadiness,
    /// When the current activity began.
    pub since: Timestamp,
    /// Facts written about it so far.
    pub sequence: u64,
}

/// An agent's current activity, derived from its state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Activity {
    SignedOut,
    NotReady,
    Ready,
    Reserved,
    Talking,
    OnHold,
    WrapUp,
}

impl Agent {
    pub fn new(agent_id: AgentId, cell: Cell, now: Timestamp) -> Self {
        Self {
            agent_id,
            cell,
            session: None,
            presence: Presence::not_ready(String::new()),
            next: None,
            slots: Vec::new(),
            devices: BTreeMap::new(),
            missed_count: 0,
            steadiness: Steadiness::default(),
            since: now,
            sequence: 0,
        }
    }

    /// The agent's main activity. With several slots in use, the precedence is talking, on hold, reserved, wrap-up.
    pub fn activity(&self) -> Activity {
        if self.session.is_none() {
            return Activity::SignedOut;
        }
        let busy = self.slots.iter().map(Slot::activity).max_by_key(|it| match it {
            Activity::Talking => 3,
            Activity::OnHold => 2,
            Activity::Reserved => 1,
            _ => 0,
        });
        busy.unwrap_or(match self.presence {
            Presence::Ready => Activity::Ready,
            Presence::NotReady { .. } => Activity::NotReady,
        })
    }

    /// Whether the session is lost: the desktop's heartbeat timed out.
    pub fn lost(&self) -> bool {
        self.session.as_ref().is_some_and(Session::lost)
    }

    /// Whether the agent has a registered device. Expired devices were unregistered at their deadline.
    pub fn reachable(&self) -> bool {
        !self.devices.is_empty()
    }

    /// The device whose registration expires last.
    pub fn device(&self) -> Option<&Device> {
        self.devices.values().max_by_key(|device| device.expires_at)
    }

    pub fn next_deadline(&self) -> Option<Timestamp> {
        let slot = self.slots.iter().filter_map(Slot::deadline).min();
        let session = self.session.as_ref().and_then(Session::deadline);
        let presence = self.presence.deadline();
        let device = self.devices.values().map(|it| it.expires_at).min();
        [slot, session, presence, device].into_iter().flatten().min()
    }

    /// The trace for a change that a deadline at `at` causes, and that therefore has no request of its own.
    pub fn traceparent(&self, at: Timestamp) -> &str {
        let due = self.slots.iter().find(|it| it.deadline() == Some(at));
        due.or(self.slots.first()).map(Slot::traceparent).unwrap_or_default()
    }

    pub(super) fn register(&mut self, device_id: DeviceId, device: Device, moment: &mut DecisionContext<'_>) {
        if self.devices.get(&device_id) == Some(&device) {
            return;
        }
        moment.tell(AgentFact::DeviceRegistered {
            agent_id: self.agent_id.clone(),
            device_id: device_id.clone(),
            contact_uri: device.contact_uri.clone(),
            node_id: device.node_id.clone(),
            expires_at: device.expires_at,
        });
        self.devices.insert(device_id, device);
    }

    pub(super) fn unregister(
        &mut self,
        device_id: DeviceId,
        reason: String,
        moment: &mut DecisionContext<'_>,
    ) {
        if self.devices.remove(&device_id).is_some() {
            let agent_id = self.agent_id.clone();
            moment.tell(AgentFact::DeviceUnregistered { agent_id, device_id, reason });
        }
    }

    /// Handles the one deadline that is due. `moment` is at [`Agent::next_deadline`].
    pub(super) fn expire(&mut self, moment: &mut DecisionContext<'_>) {
        let at = moment.at;
        match self.slots.iter().find(|it| it.deadline() == Some(at)) {
            Some(Slot::Held(held)) => {
                let (offer_id, outcome) = (held.wish.offer_id.clone(), held.outcome_at_deadline(at));
                return self.release(&offer_id, outcome, moment);
            }
            Some(Slot::WrapUp(wrap_up)) => {
                let offer_id = wrap_up.offer_id.clone();
                return self.end_wrap_up(&offer_id, false, String::new(), moment);
            }
            None => {}
        }
        if self.session.as_ref().and_then(Session::deadline) == Some(at) {
            return self.expire_session(moment);
        }
        if self.presence.deadline() == Some(at) {
            return self.expire_presence(moment);
        }
        let due = self.devices.iter().find(|(_, device)| device.expires_at == at);
        if let Some(device_id) = due.map(|(device_id, _)| device_id.clone()) {
            self.unregister(device_id, "expired".to_owned(), moment);
        }
    }
}

/// The context of one decision about an agent: the time, the rules in force, and the facts that it produces.
pub(super) struct DecisionContext<'a> {
    pub at: Timestamp,
    pub roster: &'a Roster,
    pub feature_level: u32,
    pub facts: Vec<AgentFact>,
    /// Whether the change is invisible to other clients.
    pub unseen: bool,
}

impl DecisionContext<'_> {
    fn tell(&mut self, fact: AgentFact) {
        self.facts.push(fact);
    }

    /// A queue's policy for wrap-up and missed offers; the default policy if the queue has since been removed from the
    /// directory.
    fn policy(&self, queue_id: &QueueId) -> QueuePolicy {
        self.roster.queues.get(queue_id).cloned().unwrap_or_default()
    }
}
