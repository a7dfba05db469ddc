//! The state of a cell's agents, folded from the agents log.

use std::collections::BTreeMap;

use trunkline_model::facts::{AgentFact, Recorded, ReleaseOutcome};
use trunkline_model::kernel::{Index, Projection, StateHasher};
use trunkline_model::vocabulary::{
    AgentId, AgentPhones, Channel, CompanyId, ContactId, Epoch, Millis, OfferId, Phone, Timestamp,
};

/// How the name of a stand-by's offer begins. It marks the stand-by in a state whose stored form is older than campaigns.
pub(crate) const STAND_BY_PREFIX: &str = "stand-by-";

pub(crate) fn is_stand_by(offer_id: &OfferId) -> bool {
    offer_id.as_str()[OfferId::PREFIX.len() + 1..].starts_with(STAND_BY_PREFIX)
}

/// The agents of one cell, folded from their log.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Agents {
    by_id: Index<AgentId, Box<AgentView>>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AgentView {
    pub signed_in: bool,
    /// Whether the agent takes contacts, now or once its contact and its wrap-up are over.
    pub ready: bool,
    /// The offers that the agent does wrap-up for, each with its channel.
    pub wrap_ups: BTreeMap<OfferId, Channel>,
    pub held: Vec<HeldFor>,
    /// The company of each contact that the agent has or does wrap-up for, the latest last.
    pub work: Vec<(OfferId, CompanyId)>,
    pub last_release: Option<(OfferId, ReleaseOutcome)>,
    pub devices: AgentPhones,
    /// Since when the agent has been idle. A missed offer resets this; an offer that failed for another reason does not.
    pub idle_since: Timestamp,
    pub signed_in_at: Timestamp,
    /// When the agent's last contact ended, wrap-up included; its sign-in when it had none.
    pub last_contact_at: Timestamp,
    /// How many contacts the agent has answered since it signed in.
    pub contact_count: u32,
    /// How long the agent has talked since it signed in.
    pub talk_ms: Millis,
}

/// A reservation, according to the agents log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldFor {
    pub offer_id: OfferId,
    pub contact_id: ContactId,
    pub token: u64,
    pub routing_epoch: Epoch,
    /// When the agent answered; `None` while its phone rings.
    pub accepted_at: Option<Timestamp>,
    pub channel: Channel,
}

impl HeldFor {
    /// Whether the agent stands by for a campaign, or is about to be connected to its call.
    pub(crate) fn stands_by(&self) -> bool {
        !self.accepted() && is_stand_by(&self.offer_id)
    }

    pub fn accepted(&self) -> bool {
        self.accepted_at.is_some()
    }
}

impl AgentView {
    /// Whether the agent takes contacts and has neither a contact nor wrap-up.
    pub fn free(&self) -> bool {
        self.signed_in && self.ready && !self.busy()
    }

    /// Whether the agent is reserved, talks or does wrap-up.
    pub fn busy(&self) -> bool {
        !self.wrap_ups.is_empty() || !self.held.is_empty()
    }

    /// The company that the agent works for. Of several contacts, the one that came last counts.
    pub fn at_work_for(&self) -> Option<&CompanyId> {
        self.work.last().map(|(_, company_id)| company_id)
    }

    pub fn held_under(&self, offer_id: &OfferId) -> Option<&HeldFor> {
        self.held.iter().find(|held| held.offer_id == *offer_id)
    }

    /// Until when the agent can be called, unless a phone registers again.
    pub(crate) fn reachable_until(&self) -> Option<Timestamp> {
        self.devices.until()
    }

    /// Whether the agent can be called at `now`.
    pub fn reachable(&self, now: Timestamp) -> bool {
        self.reachable_until().is_some_and(|until| until > now)
    }
}

impl Agents {
    /// One agent; `None` when the log has never named it.
    pub fn get(&self, agent_id: &AgentId) -> Option<&AgentView> {
        self.by_id.get(agent_id).map(AsRef::as_ref)
    }

    /// Every agent that the log has ever named, by id. Sorts them on each call.
    pub fn all(&self) -> impl Iterator<Item = (&AgentId, &AgentView)> {
        self.by_id.in_order().map(|(agent_id, view)| (agent_id, view.as_ref()))
    }

    pub(crate) fn hash_into(&self, hasher: &mut StateHasher) {
        hasher.saved(&self.by_id);
    }
}

impl Projection for Agents {
    type Event = Recorded<AgentFact>;

    fn fold(&mut self, event: &Recorded<AgentFact>) {
        let Some(agent_id) = event.fact.agent_id() else { return };
        let at = event.meta.occurred_at;
        let agent = self.by_id.of(agent_id);
        let was_free = agent.free();
        let mut keeps_its_turn = false;
        match &event.fact {
            AgentFact::AgentSignedIn { .. } => {
                agent.signed_in = true;
                agent.ready = false;
                (agent.signed_in_at, agent.last_contact_at) = (at, at);
                (agent.contact_count, agent.talk_ms) = (0, Millis::ZERO);
            }
            AgentFact::AgentSignedOut { .. } => {
                agent.signed_in = false;
                agent.ready = false;
            }
            AgentFact::AgentBecameReady { .. } => agent.ready = true,
            AgentFact::AgentBecameNotReady { .. } => agent.ready = false,
            AgentFact::DeviceRegistered { device_id, contact_uri, expires_at, .. } => {
                let (contact_uri, expires_at) = (contact_uri.clone(), *expires_at);
                let device = Phone { contact_uri, expires_at, registered_at: at };
                agent.devices.register(device_id.clone(), device);
            }
            AgentFact::DeviceUnregistered { device_id, .. } => agent.devices.unregister(device_id),
            AgentFact::AgentReserved {
                offer_id,
                contact_id,
                company_id,
                token,
                routing_epoch,
                channel,
                ..
            } => {
                agent.work.push((offer_id.clone(), company_id.clone()));
                agent.held.push(HeldFor {
                    offer_id: offer_id.clone(),
                    contact_id: contact_id.clone(),
                    token: *token,
                    routing_epoch: *routing_epoch,
                    accepted_at: None,
                    channel: *channel,
                });
            }
            AgentFact::AgentStoodBy { offer_id, company_id, token, .. } => {
                agent.work.push((offer_id.clone(), company_id.clone()));
                let placeholder = ContactId::from_name(&offer_id.as_str()[OfferId::PREFIX.len() + 1..]).ok();
                agent.held.extend(placeholder.map(|contact_id| HeldFor {
                    offer_id: offer_id.clone(),
                    contact_id,
                    token: *token,
                    routing_epoch: Epoch(0),
                    accepted_at: None,
                    channel: Channel::Voice,
                }));
            }
            AgentFact::StandByEnded { offer_id, outcome, .. } => {
                agent.work.retain(|(it, _)| it != offer_id);
                agent.held.retain(|held| held.offer_id != *offer_id);
                keeps_its_turn = !its_doing(*outcome);
            }
            AgentFact::ReservationAccepted { token, .. } => {
                if let Some(held) = agent.held.iter_mut().find(|held| held.token == *token) {
                    held.accepted_at = Some(at);
                    agent.contact_count += 1;
                }
            }
            AgentFact::ReservationReleased { offer_id, token, outcome, .. } => {
                agent.work.retain(|(it, _)| it != offer_id);
                if let Some(place) = agent.held.iter().position(|held| held.token == *token) {
                    keeps_its_turn = !its_doing(*outcome);
                    if let Some(answered_at) = agent.held.remove(place).accepted_at {
                        agent.talk_ms = Millis(agent.talk_ms.0 + at.since(answered_at).0);
                        agent.last_contact_at = at;
                    }
                }
                agent.last_release = Some((offer_id.clone(), *outcome));
            }
            AgentFact::WrapUpStarted { offer_id, company_id, channel, .. } => {
                agent.work.push((offer_id.clone(), company_id.clone()));
                agent.wrap_ups.insert(offer_id.clone(), *channel);
            }
            AgentFact::WrapUpEnded { offer_id, .. } => {
                agent.work.retain(|(it, _)| it != offer_id);
                agent.wrap_ups.remove(offer_id);
                agent.last_contact_at = at;
            }
            // Any other fact leaves an agent as free as it was. Agent-state decides: a busy agent that looks free here costs a
            // refused reservation, never a second contact.
            _ => {}
        }
        if agent.free() && !was_free && !keeps_its_turn {
            agent.idle_since = at;
        }
    }
}

/// Whether a reservation ended through the agent's action or inaction, or after a conversation.
fn its_doing(outcome: ReleaseOutcome) -> bool {
    match outcome {
        ReleaseOutcome::Completed
        | ReleaseOutcome::Declined
        | ReleaseOutcome::Unanswered
        | ReleaseOutcome::SignedOut
        | ReleaseOutcome::SessionLost => true,
        ReleaseOutcome::CallerGone
        | ReleaseOutcome::Rescinded
        | ReleaseOutcome::Expired
        | ReleaseOutcome::Failed
        | ReleaseOutcome::MediaLost => false,
    }
}

trunkline_model::saved_records! {
    Agents { by_id }
    AgentView {
        signed_in, ready, wrap_ups, held, work, last_release, devices, idle_since, signed_in_at, last_contact_at,
        contact_count, talk_ms
    }
    HeldFor { offer_id, contact_id, token, routing_epoch, accepted_at, channel }
}
