//! The machine: passes each action to the agent, lease or reservation that it concerns, and handles time, retries and
//! the outbox.

use std::collections::{BTreeMap, BTreeSet};

use super::agent::{Agent, DecisionContext, Stage};
use super::command::{Action, Command, Device};
use super::lease::{Holding, cell_of_resource};
use super::reply::{CommandResult, Rejection, Reply};
use super::state::{Answer, DirtyKeys, OutboxFact, OutboxKey, State};
use super::{ANSWER_COUNT_MAX, ANSWER_INDEX_SPAN, DEVICE_COUNT_MAX, OUTBOX_COUNT_MAX, SESSION_LEASE};
use trunkline_model::facts::AgentFact;
use trunkline_model::kernel::{StateHash, Timers};
use trunkline_model::vocabulary::{AgentId, Cell, CommandId, ContactId, DeviceId, Millis, Timestamp};

mod heartbeats;
mod history;
mod leases;
mod outage;
mod reservations;
mod roster;

/// The replicated machine: the state, and indexes derived from it.
#[derive(Debug, Clone, Default)]
pub struct Machine {
    state: State,
    /// The agents reserved for each contact; an index of the reservations in `state.agents`. More than one only while the
    /// contact rings at several.
    held: BTreeMap<ContactId, BTreeSet<AgentId>>,
    /// The next deadline of every agent and lease that has one. That of an agent whose session was extended is early.
    timers: Timers<DueTimer>,
    /// The cached replies of `state.answers`, ordered by Raft index.
    answered: BTreeSet<(u64, CommandId)>,
    touched: DirtyKeys,
    heartbeats: heartbeats::Heartbeats,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum DueTimer {
    /// Stands for all reclaimed leases of sessions, from the earliest deadline. It fires before other timers of that time.
    Reclaimed,
    Agent(AgentId),
    Lease(String),
}

/// The context of applying one command: its Raft index, term and trace.
struct ApplyContext {
    index: u64,
    term: u64,
    traceparent: String,
}

impl Machine {
    pub fn from_state(state: State) -> Self {
        let mut timers = Timers::default();
        let mut held: BTreeMap<ContactId, BTreeSet<AgentId>> = BTreeMap::new();
        let mut heartbeats = heartbeats::Heartbeats::default();
        for (agent_id, agent) in &state.agents {
            heartbeats.track(agent);
            if let Some(at) = agent.next_deadline() {
                timers.set(DueTimer::Agent(agent_id.clone()), at);
            }
            for reservation in agent.held() {
                held.entry(reservation.wish.contact_id.clone()).or_default().insert(agent_id.clone());
            }
        }
        for (resource, lease) in &state.leases {
            if let Some(holding) = &lease.holding {
                timers.set(DueTimer::Lease(resource.clone()), holding.expires_at);
            }
        }
        let answered = state.answers.iter().map(|(id, answer)| (answer.index, id.clone())).collect();
        Self { state, held, timers, answered, touched: DirtyKeys::default(), heartbeats }
    }

    pub fn state(&self) -> &State {
        &self.state
    }

    pub fn state_hash(&self) -> StateHash {
        self.state.hash()
    }

    /// The earliest deadline, or a time before it. The leader proposes [`Action::Expire`] then.
    pub fn next_deadline(&self) -> Option<Timestamp> {
        self.timers.next_timeout()
    }

    /// How many agents and facts the command may have to visit beside those that it names.
    pub fn may_visit(&self, term: u64, command: &Command) -> usize {
        let all_agents = term > self.state.last_term
            || self.next_deadline().is_some_and(|at| at <= command.proposed_at)
            || matches!(
                command.action,
                Action::Resume { .. } | Action::BeginHistory { .. } | Action::DefineRoster(_)
            );
        let all_facts = matches!(command.action, Action::AdvancePublished { .. });
        usize::from(all_agents) * self.state.agents.len() + usize::from(all_facts) * self.state.outbox.len()
    }

    /// What changed since the last call.
    pub fn take_touched(&mut self) -> DirtyKeys {
        std::mem::take(&mut self.touched)
    }

    /// Applies one command of the entry at a Raft index. Indexes never fall; the commands of one entry are applied in
    /// order with the same index. From here on an index is the Raft index plus [`State::index_offset`].
    ///
    /// `term` is the entry's Raft term. Between the last command of one term and the first of the next there was no leader to
    /// receive renewals, so that time does not count against leases.
    pub fn apply(&mut self, index: u64, term: u64, command: Command) -> Reply {
        let Command { command_id, proposed_at, traceparent, action } = command;
        let index = index + self.state.index_offset;
        if let Some(answer) = self.state.answers.get(&command_id) {
            return if answer.kind == action.kind() {
                answer.reply.clone()
            } else {
                Err(Rejection::CommandIdReused)
            };
        }
        debug_assert!(index >= self.state.last_index, "raft indexes never fall");
        if index > self.state.last_index {
            self.state.last_index = index;
            (self.state.fact_count, self.state.wish_count) = (0, 0);
        }
        // The only voter starts in a new term too, but the holders of its leases have died with it.
        let restarted = matches!(action, Action::Resume { restarted: Some(_), .. });
        let elected = !restarted && (1..term).contains(&self.state.last_term);
        self.state.last_term = self.state.last_term.max(term);
        let (gap, paused) = (proposed_at.since(self.state.now), self.pause_before(&action, proposed_at));
        let mut turn = ApplyContext { index, term, traceparent: String::new() };
        self.drop_lease_margins(&action);
        self.reclaim_leases(&action, elected, gap);
        self.spare_leases(if elected { gap } else { paused });
        let unreachable = elected || self.ends_short_outage(&action, proposed_at);
        self.spare_sessions(if unreachable { gap } else { paused });
        self.spare_offers(&mut turn, paused);
        self.spare_wrap_ups(&mut turn, paused);
        if matches!(action, Action::Resume { .. }) && self.was_down_until(proposed_at) {
            self.pass_outage(&mut turn, proposed_at);
        }
        self.state.now = self.state.now.max(proposed_at);
        self.settle(&mut turn);
        turn.traceparent = traceparent;
        let (kind, remembered) = (action.kind(), action.remembered());
        let full = self.state.outbox.len() >= OUTBOX_COUNT_MAX && action.starts_work();
        let reply = if full { Err(Rejection::OutboxFull) } else { self.act(&mut turn, action) };
        if remembered {
            self.remember(command_id, Answer { index, kind, reply: reply.clone() });
        }
        self.forget_answers(index);
        reply
    }

    fn act(&mut self, turn: &mut ApplyContext, action: Action) -> Reply {
        let now = self.state.now;
        match action {
            Action::SignIn { agent_id, session_id, site_id, lease } => {
                let cell = self.cell_of(&agent_id)?;
                if lease > Millis::ZERO && !SESSION_LEASE.contains(&lease) {
                    return Err(Rejection::TtlOutOfBounds);
                }
                // A separate change, because the agent's cell may change between the two sessions.
                self.change(turn, &agent_id, now, |it, moment| it.make_way(&session_id, moment));
                let (session_id, client_sequence) = self.change(turn, &agent_id, now, |agent, moment| {
                    let moves = agent.session.is_none() && std::mem::replace(&mut agent.cell, cell) != cell;
                    let signed_in = agent.sign_in(session_id, site_id, lease, moment);
                    if moves && moment.feature_level >= crate::FEATURE_LEVEL_MOVES {
                        // The router of a cell knows only the phones in its own partition.
                        for (device_id, device) in std::mem::take(&mut agent.devices) {
                            agent.register(device_id, device, moment);
                        }
                    }
                    signed_in
                })?;
                Ok(CommandResult::SignedIn { session_id, client_sequence })
            }
            Action::KeepSession { agent_id, session_id } => {
                self.known(&agent_id)?;
                let kept =
                    self.change(turn, &agent_id, now, |it, moment| it.keep_session(&session_id, moment));
                Ok(CommandResult::SessionKept { expires_at: kept? })
            }
            Action::ExpireSessions(sessions) => {
                self.expire_sessions(turn, sessions);
                Ok(CommandResult::Expired)
            }
            Action::SignOut { agent_id, reason, said } => {
                self.known(&agent_id)?;
                let signed_out =
                    self.change(turn, &agent_id, now, |it, moment| it.leave(reason, said, moment));
                Ok(CommandResult::SignedOut { session_id: signed_out? })
            }
            Action::GoReady { agent_id, said } => {
                self.known(&agent_id)?;
                self.change(turn, &agent_id, now, |it, moment| it.go_ready(said, moment))?;
                Ok(CommandResult::Ready)
            }
            Action::GoNotReady { agent_id, reason, duration, said } => {
                self.known(&agent_id)?;
                self.change(turn, &agent_id, now, |agent, moment| {
                    agent.go_not_ready(reason, duration, said, moment)
                })?;
                Ok(CommandResult::NotReady)
            }
            Action::ForcePresence { agent_id, force, author, reason } => {
                self.known(&agent_id)?;
                self.change(turn, &agent_id, now, |it, moment| it.force(force, author, reason, moment))?;
                Ok(CommandResult::Forced)
            }
            Action::RequestWrapUp { agent_id, offer_id } => {
                self.known(&agent_id)?;
                self.change(turn, &agent_id, now, |agent, _| agent.request_wrap_up(offer_id))?;
                Ok(CommandResult::WrapUpRequested)
            }
            Action::FinishWrapUp { agent_id, offer_id, code } => {
                self.known(&agent_id)?;
                self.change(turn, &agent_id, now, |it, moment| it.finish_wrap_up(offer_id, code, moment))?;
                Ok(CommandResult::WrapUpFinished)
            }
            Action::ExtendWrapUp { agent_id, offer_id, span } => {
                self.known(&agent_id)?;
                let ends_at =
                    self.change(turn, &agent_id, now, |it, moment| it.extend_wrap_up(offer_id, span, moment));
                Ok(CommandResult::WrapUpExtended { ends_at: ends_at? })
            }
            Action::NoteContact { agent_id, offer_id, note } => {
                self.known(&agent_id)?;
                self.change(turn, &agent_id, now, |it, moment| it.note_contact(offer_id, note, moment))?;
                Ok(CommandResult::ContactNoted)
            }
            Action::RecordScriptAnswers { agent_id, contact_id, script_id, answers, page } => {
                self.known(&agent_id)?;
                self.change(turn, &agent_id, now, |it, moment| {
                    it.answer_script(contact_id, script_id, answers, page, moment)
                })?;
                Ok(CommandResult::ContactNoted)
            }
            Action::ReportInternalCall { agent_id, colleague_id, outgoing, busy_for, talked } => {
                self.known(&agent_id)?;
                self.change(turn, &agent_id, now, |it, moment| match busy_for {
                    Millis::ZERO => it.end_internal_call(colleague_id, outgoing, talked, moment),
                    _ => it.begin_internal_call(busy_for, moment),
                });
                Ok(CommandResult::InternalCallReported)
            }
            Action::SaveWrapUpDraft { agent_id, offer_id, draft } => {
                self.known(&agent_id)?;
                self.change(turn, &agent_id, now, |it, moment| it.save_draft(offer_id, draft, moment))?;
                Ok(CommandResult::DraftSaved)
            }
            Action::RegisterDevice { agent_id, device_id, device } => {
                self.register_device(turn, &agent_id, device_id, device)
            }
            Action::UnregisterDevice { agent_id, device_id, reason } => {
                if self.state.agents.contains_key(&agent_id) {
                    self.change(turn, &agent_id, now, |it, moment| it.unregister(device_id, reason, moment));
                } else {
                    self.cell_of(&agent_id)?;
                }
                Ok(CommandResult::DeviceForgotten)
            }
            Action::DefineRoster(roster) => Ok(self.define_roster(turn, roster)),
            Action::ChangeRoster(change) => Ok(self.change_roster(turn, change)),
            Action::ReserveAgents { cell, routing_epoch, wishes } => {
                self.reserve_agents(turn, cell, routing_epoch, wishes, None)
            }
            Action::ReserveStandBys { cell, routing_epoch, campaign_id, wishes } => {
                self.reserve_agents(turn, cell, routing_epoch, wishes, Some(&campaign_id))
            }
            Action::ConnectStandBy { agent_id, offer_id, token, contact_id, node_id, media_epoch } => {
                self.connect_stand_by(turn, &agent_id, &offer_id, token, contact_id, &node_id, media_epoch)
            }
            Action::AcceptReservation { agent_id, offer_id, token, node_id, media_epoch } => {
                self.accept(turn, &agent_id, &offer_id, token, &node_id, media_epoch)
            }
            Action::HoldReservation {
                agent_id,
                offer_id,
                token,
                on_hold,
                consulting,
                node_id,
                media_epoch,
            } => {
                let stage = match (on_hold, consulting) {
                    (false, _) => Stage::Connected,
                    (true, false) => Stage::OnHold,
                    (true, true) => Stage::Consulting,
                };
                self.hold(turn, &agent_id, &offer_id, token, stage, &node_id, media_epoch)
            }
            Action::TakeOverReservation { agent_id, offer_id, token, from_node_id, node_id, media_epoch } => {
                self.take_over(turn, &agent_id, &offer_id, token, &from_node_id, &node_id, media_epoch)
            }
            Action::ReleaseReservation {
                agent_id,
                offer_id,
                token,
                outcome,
                node_id,
                epoch,
                wrap_up_skipped,
            } => self.release(turn, &agent_id, &offer_id, token, (outcome, wrap_up_skipped), &node_id, epoch),
            Action::AcquireLease { resource, holder, ttl, address } => {
                self.acquire_lease(turn, resource, holder, ttl, address)
            }
            Action::RenewLease { resource, holder, epoch, ttl } => {
                self.renew_lease(resource, &holder, epoch, ttl)
            }
            Action::ReleaseLease { resource, holder, epoch } => {
                self.release_lease(turn, resource, &holder, epoch)
            }
            Action::Expire | Action::Resume { .. } => Ok(CommandResult::Expired),
            Action::AdvancePublished { through, term } => {
                if term == turn.term {
                    self.advance_published(through);
                }
                Ok(CommandResult::Advanced)
            }
            Action::RaiseFeatureLevel { level } => {
                self.state.feature_level = self.state.feature_level.max(level);
                Ok(CommandResult::FeatureLevelRaised)
            }
            Action::BeginHistory { history_id, index_floor, restored } => {
                Ok(self.begin_history(history_id, index_floor, restored))
            }
        }
    }

    fn register_device(
        &mut self,
        turn: &mut ApplyContext,
        agent_id: &AgentId,
        device_id: DeviceId,
        device: Device,
    ) -> Reply {
        self.cell_of(agent_id)?;
        let now = self.state.now;
        if device.expires_at <= now {
            return Err(Rejection::DeadlinePassed);
        }
        let devices = self.state.agents.get(agent_id).map(|it| &it.devices);
        if devices.is_some_and(|it| it.len() >= DEVICE_COUNT_MAX && !it.contains_key(&device_id)) {
            return Err(Rejection::TooManyDevices);
        }
        self.change(turn, agent_id, now, |agent, moment| agent.register(device_id, device, moment));
        Ok(CommandResult::DeviceKnown)
    }

    // Time, retries, outbox.

    /// Fires all deadlines that are due, in order, each at its own time.
    fn settle(&mut self, turn: &mut ApplyContext) {
        while let Some((at, due)) = self.timers.pop_due(self.state.now) {
            match due {
                DueTimer::Reclaimed => self.time_reclaimed_leases(),
                DueTimer::Agent(agent_id) => {
                    let deadline = self.state.agents.get(&agent_id).and_then(Agent::next_deadline);
                    if let Some(later) = deadline.filter(|it| *it > at) {
                        self.timers.set(DueTimer::Agent(agent_id), later);
                        continue;
                    }
                    let trace = self.state.agents.get(&agent_id).map(|agent| agent.traceparent(at));
                    turn.traceparent = trace.unwrap_or_default().to_owned();
                    self.change(turn, &agent_id, at, Agent::expire);
                }
                DueTimer::Lease(resource) => {
                    turn.traceparent = String::new();
                    let holding = self.state.leases.get(&resource).and_then(|it| it.holding.clone());
                    if let Some(Holding { holder, epoch, .. }) = holding {
                        let fact = AgentFact::LeaseLapsed { resource: resource.clone(), holder, epoch };
                        self.end_lease(turn, &resource, at, fact);
                    }
                }
            }
        }
    }

    fn remember(&mut self, command_id: CommandId, answer: Answer) {
        self.touched.answers.insert(command_id.clone());
        self.answered.insert((answer.index, command_id.clone()));
        self.state.answers.insert(command_id, answer);
    }

    fn forget_answers(&mut self, index: u64) {
        let oldest = index.saturating_sub(ANSWER_INDEX_SPAN);
        while self.answered.first().is_some_and(|(at, _)| *at < oldest)
            || self.answered.len() > ANSWER_COUNT_MAX
        {
            if let Some((_, command_id)) = self.answered.pop_first() {
                self.state.answers.remove(&command_id);
                self.touched.answers.insert(command_id);
            }
        }
    }

    fn advance_published(&mut self, through: u64) {
        self.state.published = self.state.published.max(through);
        while let Some(first) = self.state.outbox.first_entry().filter(|it| it.key().index <= through) {
            self.touched.outbox.insert(*first.key());
            first.remove();
        }
    }

    /// The only way to modify an agent, but for its session's deadline: keeps indexes, deadlines, `since` and the outbox up to date.
    fn change<R>(
        &mut self,
        turn: &mut ApplyContext,
        agent_id: &AgentId,
        at: Timestamp,
        change: impl FnOnce(&mut Agent, &mut DecisionContext<'_>) -> R,
    ) -> R {
        let roster = std::mem::take(&mut self.state.roster);
        let roster_cell = roster.agents.get(agent_id).copied().unwrap_or_default();
        let mut agent = self
            .state
            .agents
            .remove(agent_id)
            .unwrap_or_else(|| Agent::new(agent_id.clone(), roster_cell, at));
        for held in agent.held() {
            let contact_id = &held.wish.contact_id;
            let others = self.held.get_mut(contact_id);
            if others.is_some_and(|it| it.remove(agent_id) && it.is_empty()) {
                self.held.remove(contact_id);
            }
        }
        let before = agent.activity();
        let feature_level = self.state.feature_level;
        let mut moment =
            DecisionContext { at, roster: &roster, feature_level, facts: Vec::new(), unseen: false };
        let result = change(&mut agent, &mut moment);
        // A pause waits for the end of a stand-by as it does for the end of a call.
        if agent.next.is_some() {
            agent.recall(&mut moment);
        }
        let (facts, unseen) = (moment.facts, moment.unseen);
        self.state.roster = roster;
        if agent.activity() != before {
            agent.since = at;
        }
        for fact in facts {
            agent.sequence += 1;
            self.post(turn, agent.cell, agent.sequence, at, fact);
        }
        for held in agent.held() {
            self.held.entry(held.wish.contact_id.clone()).or_default().insert(agent_id.clone());
        }
        let due = DueTimer::Agent(agent_id.clone());
        match agent.next_deadline() {
            Some(deadline) => self.timers.set(due, deadline),
            None => drop(self.timers.cancel(&due)),
        }
        self.heartbeats.track(&agent);
        self.touched.agents.insert(agent_id.clone());
        if !unseen {
            self.touched.seen.insert(agent_id.clone());
        }
        self.state.agents.insert(agent_id.clone(), agent);
        result
    }

    fn post_lease(&mut self, turn: &mut ApplyContext, resource: &str, at: Timestamp, fact: AgentFact) {
        let lease = self.state.leases.entry(resource.to_owned()).or_default();
        lease.sequence += 1;
        let sequence = lease.sequence;
        self.touched.leases.insert(resource.to_owned());
        self.post(turn, cell_of_resource(resource), sequence, at, fact);
    }

    fn post(&mut self, turn: &mut ApplyContext, cell: Cell, sequence: u64, at: Timestamp, fact: AgentFact) {
        let key = OutboxKey { index: turn.index, ordinal: self.state.fact_count };
        self.state.fact_count += 1;
        let traceparent = turn.traceparent.clone();
        self.touched.outbox.insert(key);
        self.state.outbox.insert(key, OutboxFact { cell, sequence, occurred_at: at, traceparent, fact });
    }

    fn cell_of(&self, agent_id: &AgentId) -> Result<Cell, Rejection> {
        let cell = self.state.roster.agents.get(agent_id).copied();
        cell.ok_or_else(|| Rejection::UnknownAgent { agent_id: agent_id.clone() })
    }

    /// The agent's state; `NotSignedIn` if the agent is in the directory but has no state yet.
    fn known(&self, agent_id: &AgentId) -> Result<&Agent, Rejection> {
        match self.state.agents.get(agent_id) {
            Some(agent) => Ok(agent),
            None => {
                self.cell_of(agent_id)?;
                Err(Rejection::NotSignedIn)
            }
        }
    }
}
