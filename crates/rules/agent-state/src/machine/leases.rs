//! Grants, renews and ends leases, and applies the loss of a lease to the media node's reservations.

use super::{ApplyContext, DueTimer, Machine};
use crate::agent::Agent;
use crate::lease::{Holding, Lease, node_of_resource, shows_life};
use crate::reply::{CommandResult, Rejection, Reply};
use crate::state::OutboxKey;
use crate::{FEATURE_LEVEL_ONE_GRANT, LEASE_COUNT_MAX, LEASE_TTL};
use trunkline_model::facts::AgentFact;
use trunkline_model::vocabulary::{AgentId, Epoch, Millis, NodeId, Timestamp};

impl Machine {
    pub(super) fn acquire_lease(
        &mut self,
        turn: &mut ApplyContext,
        resource: String,
        holder: NodeId,
        ttl: Millis,
        address: String,
    ) -> Reply {
        let now = self.state.now;
        if !LEASE_TTL.contains(&ttl) {
            return Err(Rejection::TtlOutOfBounds);
        }
        if !self.state.leases.contains_key(&resource) && self.state.leases.len() >= LEASE_COUNT_MAX {
            return Err(Rejection::TooManyLeases);
        }
        let lease = self.state.leases.entry(resource.clone()).or_default();
        if let Some(other) = lease.holding.as_ref().filter(|it| it.holder != holder) {
            let (holder, expires_at) = (other.holder.clone(), other.expires_at);
            return Err(Rejection::LeaseHeld { holder, expires_at });
        }
        if let Some(again) = lease.holding.as_ref().filter(|it| it.epoch == Epoch(turn.index)) {
            let (epoch, expires_at) = (again.epoch, again.expires_at);
            return Ok(CommandResult::LeaseAcquired {
                epoch,
                expires_at,
                previous_renewed_at: lease.previous_renewed_at,
            });
        }
        if self.state.feature_level >= FEATURE_LEVEL_ONE_GRANT
            && let Some(over) = self.granted_at(turn.index, &resource)
        {
            return Err(over);
        }
        let lease = self.state.leases.entry(resource.clone()).or_default();
        lease.previous_renewed_at = lease.renewed_at;
        if shows_life(&resource, &holder, self.state.feature_level) {
            lease.renewed_at = Some(now);
        }
        let previous_renewed_at = lease.previous_renewed_at;
        let (epoch, expires_at) = (Epoch(turn.index), now + ttl);
        let holding = Holding { holder: holder.clone(), epoch, expires_at, address: address.clone() };
        lease.holding = Some(holding);
        self.timers.set(DueTimer::Lease(resource.clone()), expires_at);
        let fact = AgentFact::LeaseGranted { resource: resource.clone(), holder, epoch, expires_at, address };
        self.post_lease(turn, &resource, now, fact);
        self.unconfirm_node(turn, &resource, previous_renewed_at.unwrap_or(now), now);
        Ok(CommandResult::LeaseAcquired { epoch, expires_at, previous_renewed_at })
    }

    /// Rejects a second grant of a resource at one Raft index: both grants would have the same epoch, and no reader could tell
    /// their records apart. The commands of one entry are timestamped separately, so the first lease may lapse before the second
    /// request. Grants at this index are still in the outbox, because nothing is published before the index is applied.
    fn granted_at(&self, index: u64, resource: &str) -> Option<Rejection> {
        let first = OutboxKey { index, ordinal: 0 };
        self.state.outbox.range(first..).find_map(|(_, posted)| match &posted.fact {
            AgentFact::LeaseGranted { resource: granted, holder, expires_at, .. } if granted == resource => {
                Some(Rejection::LeaseHeld { holder: holder.clone(), expires_at: *expires_at })
            }
            _ => None,
        })
    }

    pub(super) fn renew_lease(
        &mut self,
        resource: String,
        holder: &NodeId,
        epoch: Epoch,
        ttl: Millis,
    ) -> Reply {
        let now = self.state.now;
        if !LEASE_TTL.contains(&ttl) {
            return Err(Rejection::TtlOutOfBounds);
        }
        self.owned(&resource, holder, epoch)?;
        let lease = self.state.leases.entry(resource.clone()).or_default();
        let expires_at = now + ttl;
        if shows_life(&resource, holder, self.state.feature_level) {
            lease.renewed_at = Some(now);
        }
        if let Some(holding) = &mut lease.holding {
            holding.expires_at = expires_at;
        }
        self.timers.set(DueTimer::Lease(resource.clone()), expires_at);
        self.touched.leases.insert(resource);
        Ok(CommandResult::LeaseRenewed { expires_at })
    }

    pub(super) fn release_lease(
        &mut self,
        turn: &mut ApplyContext,
        resource: String,
        holder: &NodeId,
        epoch: Epoch,
    ) -> Reply {
        self.owned(&resource, holder, epoch)?;
        let fact = AgentFact::LeaseReleased { resource: resource.clone(), holder: holder.clone(), epoch };
        self.end_lease(turn, &resource, self.state.now, fact);
        Ok(CommandResult::LeaseReleased)
    }

    pub(super) fn end_lease(
        &mut self,
        turn: &mut ApplyContext,
        resource: &str,
        at: Timestamp,
        fact: AgentFact,
    ) {
        let lease = self.state.leases.entry(resource.to_owned()).or_default();
        lease.holding = None;
        let alive_at =
            lease.renewed_at.filter(|_| matches!(fact, AgentFact::LeaseLapsed { .. })).unwrap_or(at);
        self.timers.cancel(&DueTimer::Lease(resource.to_owned()));
        self.post_lease(turn, resource, at, fact);
        self.unconfirm_node(turn, resource, alive_at, at);
    }

    /// Extends the deadline of every lease by a period in which none could have been renewed.
    /// Without this a slow election would end every media lease, and with it every call.
    pub(super) fn spare_leases(&mut self, by: Millis) {
        if by <= Millis::ZERO {
            return;
        }
        for (resource, lease) in &mut self.state.leases {
            if let Some(holding) = &mut lease.holding {
                holding.expires_at = holding.expires_at + by;
                self.timers.set(DueTimer::Lease(resource.clone()), holding.expires_at);
                self.touched.leases.insert(resource.clone());
            }
        }
    }

    /// Marks a media node's reservations as unconfirmed when its lease begins or ends: the node may have lost its state for
    /// them.
    fn unconfirm_node(
        &mut self,
        turn: &mut ApplyContext,
        resource: &str,
        alive_at: Timestamp,
        at: Timestamp,
    ) {
        let Some(node_id) = node_of_resource(resource, self.state.feature_level) else { return };
        let holds = |agent: &&Agent| agent.held().any(|it| it.proven_by(&node_id));
        let agents: Vec<AgentId> =
            self.state.agents.values().filter(holds).map(|it| it.agent_id.clone()).collect();
        for agent_id in agents {
            self.change(turn, &agent_id, at, |agent, moment| agent.unconfirm(&node_id, alive_at, moment));
        }
    }

    pub(super) fn current(&self, resource: &str, epoch: Epoch) -> Result<(), Rejection> {
        let current = self.state.leases.get(resource).and_then(Lease::epoch);
        if current == Some(epoch) {
            return Ok(());
        }
        Err(Rejection::StaleEpoch { resource: resource.to_owned(), current })
    }

    pub(super) fn owned(&self, resource: &str, holder: &NodeId, epoch: Epoch) -> Result<(), Rejection> {
        self.current(resource, epoch)?;
        let holding = self.state.leases.get(resource).and_then(|it| it.holding.as_ref());
        if holding.is_some_and(|it| it.holder == *holder) {
            return Ok(());
        }
        Err(Rejection::StaleEpoch { resource: resource.to_owned(), current: None })
    }
}
