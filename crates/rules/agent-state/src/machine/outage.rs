//! The time in which agent-state did not run, stood still or had no leader.

use super::{ApplyContext, DueTimer, Machine};
use crate::agent::{Agent, Reservation};
use crate::state::{OutboxFact, OutboxKey, State};
use crate::{
    Action, FEATURE_LEVEL_HEARTBEATS, FEATURE_LEVEL_OUTAGES, FEATURE_LEVEL_PAUSED_WRAP_UPS,
    FEATURE_LEVEL_PAUSES, LOST_SESSION_LEN_MAX, OUTAGE_AFTER,
};
use trunkline_model::facts::{AgentFact, OutageCause};
use trunkline_model::vocabulary::{AgentId, Millis, NodeId, Timestamp};

impl Machine {
    /// The pause that a command ends. Only time without commands counts: another leader may have served meanwhile.
    pub(super) fn pause_before(&self, action: &Action, at: Timestamp) -> Millis {
        match action {
            Action::Resume { paused, .. } if self.state.feature_level >= FEATURE_LEVEL_PAUSES => {
                at.since(self.state.now).min(*paused)
            }
            _ => Millis::ZERO,
        }
    }

    /// Lets the leases of a process that has died lapse when they would have without their margin.
    pub(super) fn drop_lease_margins(&mut self, action: &Action) {
        let Action::Resume { restarted: Some((holder, margin)), .. } = action else { return };
        if self.state.feature_level < FEATURE_LEVEL_PAUSES {
            return;
        }
        for (resource, lease) in &mut self.state.leases {
            if let Some(holding) = lease.holding.as_mut().filter(|it| it.holder == *holder) {
                holding.expires_at = (holding.expires_at - *margin).max(self.state.now);
                self.timers.set(DueTimer::Lease(resource.clone()), holding.expires_at);
                self.touched.leases.insert(resource.clone());
            }
        }
    }

    /// Whether a command ends an outage that does not count against sessions, although there was no election: the leader has
    /// restarted or regained its quorum. After a longer one, the agents are taken to have left.
    pub(super) fn ends_short_outage(&self, action: &Action, at: Timestamp) -> bool {
        self.state.feature_level >= FEATURE_LEVEL_HEARTBEATS
            && matches!(action, Action::Resume { .. })
            && self.was_down_until(at)
            && at.since(self.state.now) <= LOST_SESSION_LEN_MAX
    }

    /// Extends every unanswered offer by a period in which no answer could have been accepted.
    pub(super) fn spare_offers(&mut self, turn: &mut ApplyContext, by: Millis) {
        if by <= Millis::ZERO {
            return;
        }
        let offered = |agent: &&Agent| agent.held().any(Reservation::awaits_answer);
        let agents: Vec<AgentId> =
            self.state.agents.values().filter(offered).map(|it| it.agent_id.clone()).collect();
        for agent_id in agents {
            self.change(turn, &agent_id, self.state.now, |agent, moment| agent.spare_offers(by, moment));
        }
    }

    /// Extends every timed wrap-up by a period in which no wrap-up code could have been accepted.
    pub(super) fn spare_wrap_ups(&mut self, turn: &mut ApplyContext, by: Millis) {
        if by <= Millis::ZERO || self.state.feature_level < FEATURE_LEVEL_PAUSED_WRAP_UPS {
            return;
        }
        let timed = self.state.agents.values().filter(|it| it.has_timed_wrap_up());
        for agent_id in timed.map(|it| it.agent_id.clone()).collect::<Vec<_>>() {
            self.change(turn, &agent_id, self.state.now, |agent, moment| agent.spare_wrap_ups(by, moment));
        }
    }

    pub(super) fn was_down_until(&self, at: Timestamp) -> bool {
        self.state.feature_level >= FEATURE_LEVEL_OUTAGES && at.since(self.state.now) > OUTAGE_AFTER
    }

    /// Advances the time to `until`. The deadlines of the gap fire inside the outage, so a wrap-up that runs out there is no work.
    pub(super) fn pass_outage(&mut self, turn: &mut ApplyContext, until: Timestamp) {
        let (cause, since) = (OutageCause::Cluster, self.state.now);
        self.post_for_sessions(turn, |agent_id| AgentFact::OutageBegan { agent_id, cause, since });
        self.spare_channels(until);
        self.state.now = until;
        self.settle(turn);
        self.post_for_sessions(turn, |agent_id| AgentFact::OutageEnded { agent_id, cause });
    }

    /// Extends the leases of channels that would lapse in the gap, as an election does. A call ends with its process, but a chat can
    /// go on with its agent.
    fn spare_channels(&mut self, until: Timestamp) {
        let gap = until.since(self.state.now);
        for (resource, lease) in &mut self.state.leases {
            let of_channels = NodeId::of_lease(resource).is_some_and(|it| it.channels_cell().is_some());
            if let Some(holding) = lease.holding.as_mut().filter(|it| of_channels && it.expires_at <= until) {
                holding.expires_at = holding.expires_at + gap;
                self.timers.set(DueTimer::Lease(resource.clone()), holding.expires_at);
                self.touched.leases.insert(resource.clone());
            }
        }
    }

    /// Posts a fact for each agent that is signed in. Not through [`Machine::change`], which for 100,000 agents takes so long that
    /// the next command would find another outage.
    fn post_for_sessions(&mut self, turn: &mut ApplyContext, fact: impl Fn(AgentId) -> AgentFact) {
        turn.traceparent.clear();
        let State { agents, outbox, fact_count, now, .. } = &mut self.state;
        let (mut agent_ids, mut posted) = (Vec::new(), Vec::new());
        for agent in agents.values_mut().filter(|it| it.session.is_some()) {
            agent.sequence += 1;
            let (cell, sequence, fact) = (agent.cell, agent.sequence, fact(agent.agent_id.clone()));
            posted.push((
                OutboxKey { index: turn.index, ordinal: *fact_count },
                OutboxFact { cell, sequence, occurred_at: *now, traceparent: String::new(), fact },
            ));
            *fact_count += 1;
            agent_ids.push(agent.agent_id.clone());
        }
        self.touched.agents.append(&mut agent_ids.into_iter().collect());
        self.touched.outbox.append(&mut posted.iter().map(|(key, _)| *key).collect());
        outbox.append(&mut posted.into_iter().collect());
    }
}
