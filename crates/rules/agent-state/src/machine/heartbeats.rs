//! Heartbeats in the leader's memory (docs/adr/0097-heartbeats-in-memory.md).
//!
//! A logged heartbeat delegates the session's lease to the leader, which answers the next ones without a command. The lease gets
//! a deadline again when the leader misses a heartbeat, or loses its memory.

use std::collections::BTreeMap;

use super::{ApplyContext, DueTimer, Machine};
use crate::{Action, Agent, OUTAGE_AFTER, OverdueSession, SessionLease, SessionState};
use trunkline_model::kernel::Timers;
use trunkline_model::vocabulary::{AgentId, Millis, SessionId, Timestamp};

/// The most sessions in one [`Action::ExpireSessions`].
const OVERDUE_COUNT_MAX: usize = 1_000;

/// The last heartbeat of each delegated lease. Replicas differ here, so no command's outcome may depend on it.
#[derive(Debug, Clone, Default)]
pub(super) struct Heartbeats {
    heard_at: BTreeMap<AgentId, Timestamp>,
    /// Each time is less `delay`.
    overdue_at: Timers<AgentId>,
    /// The sum of the pauses, which thus postpone all heartbeats at once.
    delay: Millis,
}

impl Heartbeats {
    /// Follows a change of the agent's replicated state.
    pub(super) fn track(&mut self, agent: &Agent) {
        if let Some(lease) = agent.delegated_lease() {
            self.record(&agent.agent_id, lease.heard_at(), lease.overdue_after());
        } else if self.heard_at.remove(&agent.agent_id).is_some() {
            self.overdue_at.cancel(&agent.agent_id);
        }
    }

    fn record(&mut self, agent_id: &AgentId, at: Timestamp, overdue_after: Millis) {
        if self.heard_at.get(agent_id).is_none_or(|last| *last < at) {
            self.heard_at.insert(agent_id.clone(), at);
            self.overdue_at.set(agent_id.clone(), at + overdue_after - self.delay);
        }
    }
}

impl Machine {
    /// Takes a heartbeat at the leader of `term`, and returns until when the session lasts. `None` when the heartbeat must be
    /// logged as [`Action::KeepSession`].
    pub fn hear(
        &mut self,
        term: u64,
        agent_id: &AgentId,
        session_id: &SessionId,
        now: Timestamp,
    ) -> Option<Timestamp> {
        let (agent, now) = (self.state.agents.get(agent_id)?, now.max(self.state.now));
        let lease = agent.delegated_lease()?;
        let current = term == self.state.last_term && now.since(self.state.now) <= OUTAGE_AFTER;
        // The expiry of an overdue session may be on its way, and only a logged heartbeat cancels it.
        let in_time = now < self.heartbeats.overdue_at.get(agent_id)? + self.heartbeats.delay;
        (current && in_time && agent.session.as_ref()?.session_id == *session_id).then(|| {
            self.heartbeats.record(agent_id, now, lease.overdue_after());
            now + lease.ttl
        })
    }

    /// When the next heartbeat is overdue.
    pub fn next_overdue(&self) -> Option<Timestamp> {
        self.heartbeats.overdue_at.next_timeout().map(|at| at + self.heartbeats.delay)
    }

    /// The sessions for which the leader proposes [`Action::ExpireSessions`]. It goes by machine time, which does not pass a pause
    /// of the leader before the leases are extended by it.
    pub fn overdue_sessions(&mut self) -> Vec<OverdueSession> {
        let Heartbeats { heard_at, overdue_at, delay } = &mut self.heartbeats;
        let now = self.state.now - *delay;
        let due: Vec<_> = std::iter::from_fn(|| overdue_at.pop_due(now)).take(OVERDUE_COUNT_MAX).collect();
        let session = |(at, agent_id): (Timestamp, AgentId)| {
            // The proposal may fail, so the session stays overdue until it is applied.
            overdue_at.set(agent_id.clone(), at);
            let lease = self.state.agents.get(&agent_id)?.delegated_lease()?;
            let left = (at - lease.overdue_after() + lease.ttl).since(now).max(Millis::ZERO);
            Some(OverdueSession { heard_at: *heard_at.get(&agent_id)?, agent_id, left })
        };
        due.into_iter().filter_map(session).collect()
    }

    pub(super) fn expire_sessions(&mut self, turn: &mut ApplyContext, sessions: Vec<OverdueSession>) {
        let now = self.state.now;
        for OverdueSession { agent_id, heard_at, left } in sessions {
            let lease = self.state.agents.get(&agent_id).and_then(Agent::delegated_lease);
            // A later heartbeat, also one of another session, may have overtaken this command.
            if lease.is_some_and(|it| it.heard_at() <= heard_at) {
                self.change(turn, &agent_id, now, |agent, moment| {
                    moment.unseen = true;
                    if let Some(lease) = agent.lease_mut() {
                        lease.reclaim(heard_at, now + left);
                    }
                });
            }
        }
        self.settle(turn);
    }

    /// Gives every delegated lease a deadline if this command, `gap` after the last, shows that the heartbeats in memory are gone.
    ///
    /// None was overdue at the last command. So the deadline assumes the latest possible heartbeat, and no session is lost early.
    /// An outage assumes the earliest, so that it is not charged as work. Only a recent pause or outage of the leader can date it later.
    pub(super) fn reclaim_leases(&mut self, action: &Action, elected: bool, gap: Millis) {
        let latest = match action {
            // An election extends every deadline by the gap.
            _ if elected => self.state.now,
            Action::Resume { started: true, .. } | Action::BeginHistory { index_floor: 1.., .. } => {
                self.state.now + gap.clamp(Millis::ZERO, OUTAGE_AFTER)
            }
            _ => return,
        };
        let (now, mut first) = (self.state.now, self.timers.get(&DueTimer::Reclaimed));
        self.heartbeats = Heartbeats::default();
        self.change_leases(
            |it| it == SessionState::Delegated,
            |lease| {
                lease.reclaim(lease.heard_at().max(now - lease.overdue_after()), latest + lease.ttl);
                first = Some(first.map_or(lease.expires_at, |at| at.min(lease.expires_at)));
            },
        );
        if let Some(at) = first {
            self.timers.set(DueTimer::Reclaimed, at);
        }
    }

    /// Sets the timers of the reclaimed leases that no heartbeat has renewed since.
    pub(super) fn time_reclaimed_leases(&mut self) {
        for agent in self.state.agents.values() {
            let state = agent.session.as_ref().and_then(|it| Some(it.lease?.state));
            if let Some(SessionState::Expiring { .. }) = state
                && let Some(at) = agent.next_deadline()
            {
                self.timers.set(DueTimer::Agent(agent.agent_id.clone()), at);
            }
        }
    }

    /// Extends every session by a period in which no heartbeat could have been accepted. The timers move when they fire.
    pub(super) fn spare_sessions(&mut self, by: Millis) {
        if by > Millis::ZERO {
            self.heartbeats.delay = self.heartbeats.delay + by;
            self.change_leases(
                |it| it != SessionState::Delegated,
                |lease| lease.expires_at = lease.expires_at + by,
            );
        }
    }

    /// Changes leases in place, without their timers. Through [`Machine::change`], 100,000 of them stall a voter for longer than
    /// the election timeout, and each election causes the next.
    fn change_leases(
        &mut self,
        chosen: impl Fn(SessionState) -> bool,
        mut change: impl FnMut(&mut SessionLease),
    ) {
        let changed = self.state.agents.values_mut().filter_map(|agent| {
            change(agent.lease_mut().filter(|it| chosen(it.state))?);
            Some(agent.agent_id.clone())
        });
        self.touched.agents.append(&mut changed.collect());
    }
}
