//! The duties of the leader: it keeps time, publishes the outbox, and follows the directory.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::logged_command::Action as Logged;
use trunkline_agent_state_rules::{
    FEATURE_LEVEL_OUTAGES, FEATURE_LEVEL_ROSTER_CHANGES, OverdueSession, Reply, Roster, RosterChange,
};
use trunkline_directory_rules::Directory;
use trunkline_model::vocabulary::{AgentId, Epoch, Timestamp};
use trunkline_runtime::error_chain;
use trunkline_runtime::health::Component;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::cells;
use trunkline_runtime_host::shared_directory::SharedDirectory;
use trunkline_runtime_log::{LogError, SharedLog};

use crate::codes::Codes;
use crate::history::Gate;
use crate::outbox::{Outbox, OutboxError};
use crate::raft::{ANSWER_TIME_MAX, Consensus, Party, PeerPoller, PeerReport, ProposeError};
use crate::roster::{DeviceOwners, change_roster, define_roster, let_finish, roster};

/// The pause before something that failed is tried again.
const PAUSE: Duration = Duration::from_millis(500);
/// An idle leader ticks this often while an agent is signed in, so that a longer gap between two commands means an outage.
const IDLE_TICK_EVERY: Duration = Duration::from_secs(1);
/// How long the agents log may take to open before this voter is ready without it.
const OPENS_WITHIN: Duration = Duration::from_secs(5);
/// After this many pauses the leader logs which voters hold the feature level back. A group that has just started is complete
/// before then.
const PATIENCE: u32 = 20;
/// The most agents in one change of the roster. Reservations and renewals of leases come between two.
const CHANGED_AGENT_COUNT_MAX: usize = 2_000;

/// One term in which this replica leads.
pub struct Leading {
    pub consensus: Consensus,
    pub term: u64,
    pub log: SharedLog,
    pub directory: SharedDirectory,
    pub codes: Codes,
    /// Ids for the leader's own commands.
    pub mint: IdGenerator,
    pub health: Component,
    pub gate: Gate,
    pub address: String,
    /// See [`crate::Config::lane_epoch_every`].
    pub lane_epoch_every: u64,
}

impl Leading {
    /// Does the leader's duties. Dropped when the term is over.
    pub async fn run(self) {
        tracing::info!(term = self.term, "leads agent-state");
        tokio::join!(self.announce(), self.raise_feature_level(), Box::pin(self.serve()));
    }

    /// The duties that change agents, leases or the log. They pause while the state does not continue the log.
    async fn serve(&self) {
        loop {
            self.health.not_ready("opens the agents log");
            let compared = !self.gate.is_open();
            if compared {
                Box::pin(self.open_gate()).await;
            }
            let others =
                async { tokio::join!(self.keep_time(), self.follow_directory(), self.adopt_history()) };
            tokio::select! {
                biased;
                () = Box::pin(self.publish(compared)) => {}
                _ = Box::pin(others) => return,
            }
        }
    }

    pub async fn propose(&self, action: Logged) -> Result<Reply, ProposeError> {
        self.propose_at(action).await.map(|(_, reply)| reply)
    }

    async fn propose_at(&self, action: Logged) -> Result<(u64, Reply), ProposeError> {
        self.consensus.propose(Party::Own, &self.command_id(), self.logged(action)?).await
    }

    /// Adds one of the leader's own commands to the next entry, or soon to an entry of its own.
    ///
    /// # Errors
    /// When this replica's clock is wrong.
    pub fn take_along(&self, action: Logged) -> Result<(), ProposeError> {
        self.consensus.take_along(self.logged(action)?);
        Ok(())
    }

    fn logged(&self, action: Logged) -> Result<api::LoggedCommand, ProposeError> {
        let proposed_at_ms = self.consensus.stamp()?.0;
        Ok(api::LoggedCommand { proposed_at_ms, traceparent: String::new(), action: Some(action) })
    }

    pub fn command_id(&self) -> String {
        self.mint.command().to_string()
    }

    fn tick(&self) -> Logged {
        Logged::DeadlineTick(api::DeadlineTick { command_id: self.command_id(), ..Default::default() })
    }

    async fn announce(&self) {
        while let Err(error) = self.consensus.settle(&self.address).await {
            tracing::warn!(%error, "could not settle who belongs to the cluster");
            tokio::time::sleep(PAUSE).await;
        }
    }

    /// Raises the feature level once every voter supports it. A voter running an older version would stop at the command, and so
    /// would the group if such voters were a majority.
    async fn raise_feature_level(&self) {
        let wanted = self.consensus.feature_level_max();
        let mut asker = PeerPoller::new(&self.consensus);
        let mut waited = 0;
        while self.consensus.feature_level() < wanted {
            let others = self.consensus.others().unwrap_or_default();
            let told = asker.ask_all(&others, ANSWER_TIME_MAX, |_| false).await;
            let behind = behind(&others, &told, wanted);
            if behind.is_empty() {
                let raise = api::FeatureLevelRaise { command_id: self.command_id(), feature_level: wanted };
                match self.propose(Logged::FeatureLevelRaise(raise)).await {
                    Ok(_) => {
                        tracing::info!(feature_level = wanted, "newer rules hold");
                        continue;
                    }
                    Err(error) => tracing::debug!(%error, "newer rules were not taken"),
                }
            } else {
                waited += 1;
                if waited == PATIENCE {
                    let voters = behind.join(", ");
                    tracing::warn!(feature_level = wanted, voters, "newer rules wait for some voters");
                }
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    /// Proposes a tick whenever something is due, and when there are no other commands. Logs the expiry of silent sessions.
    async fn keep_time(&self) {
        let mut applied = self.consensus.machine().applied();
        loop {
            applied.borrow_and_update();
            let (deadline, overdue) = {
                let machine = &mut self.consensus.machine().view().machine;
                (
                    machine.next_deadline().into_iter().chain(machine.next_overdue()).min(),
                    machine.overdue_sessions(),
                )
            };
            let command = if overdue.is_empty() {
                tokio::select! {
                    biased;
                    changed = applied.changed() => if changed.is_err() { return } else { continue },
                    () = self.consensus.clocks().sleep_until(deadline) => {}
                    () = tokio::time::sleep(IDLE_TICK_EVERY) => if !self.watches_for_outages() { continue },
                }
                self.tick()
            } else {
                self.session_expiry(&overdue)
            };
            if let Err(error) = self.propose(command).await {
                tracing::debug!(%error, "tick was not taken");
                tokio::time::sleep(PAUSE).await;
            }
        }
    }

    fn session_expiry(&self, overdue: &[OverdueSession]) -> Logged {
        let sessions = overdue.iter().map(|it| api::OverdueSession {
            agent_id: it.agent_id.to_string(),
            heard_at_ms: it.heard_at.0,
            left_ms: it.left.0,
        });
        Logged::SessionExpiry(api::SessionExpiry {
            command_id: self.command_id(),
            sessions: sessions.collect(),
        })
    }

    fn watches_for_outages(&self) -> bool {
        let view = self.consensus.machine().view();
        let state = view.machine.state();
        state.feature_level >= FEATURE_LEVEL_OUTAGES && state.agents.values().any(|it| it.session.is_some())
    }

    /// Publishes the outbox. Raft retains the facts that the log does not accept, so this voter still serves its clients when
    /// publishing fails. Returns when the state no longer continues the log.
    async fn publish(&self, mut compared: bool) {
        loop {
            let error = match self.publish_once(std::mem::take(&mut compared)).await {
                // The replica stops.
                Ok(()) => return std::future::pending().await,
                Err(OutboxError::Mismatch) => return,
                Err(OutboxError::Interleaved) => continue,
                Err(error) => error,
            };
            let said = format!("cannot publish: {error}");
            tracing::error!(error = error_chain(&error), "could not publish agent facts");
            if let OutboxError::Older { .. } = error {
                self.health.not_ready(said);
                // No retry: each attempt raises the Raft index, so a later one would wrongly appear up to date.
                return std::future::pending().await;
            }
            self.health.ready_with(said);
            tokio::time::sleep(PAUSE).await;
        }
    }

    async fn publish_once(&self, compared: bool) -> Result<(), OutboxError> {
        let mut opened = Box::pin(async {
            if !compared && !self.continues_log().await? {
                return Err(OutboxError::Mismatch);
            }
            Outbox::open(&self.log, self.new_epoch().await?, self.history_id()).await
        });
        let outbox = match tokio::time::timeout(OPENS_WITHIN, &mut opened).await {
            Ok(outbox) => outbox?,
            Err(_) => {
                self.health.ready_with("publishes nothing: the agents log does not answer");
                opened.await?
            }
        };
        self.health.ready();
        outbox.run(self, self.consensus.machine().applied()).await
    }

    /// A new epoch for the lane; each is used once. The index of a committed entry is higher than any epoch that a leader has
    /// used, this one included.
    pub async fn new_epoch(&self) -> Result<Epoch, ProposeError> {
        let tick = self.tick();
        let (index, _) = self.propose_at(tick).await?;
        Ok(Epoch(index + self.consensus.machine().view().machine.state().index_offset))
    }

    /// Keeps the machine's roster in sync with the directory, now and when a later revision takes effect.
    async fn follow_directory(&self) {
        while let Err(error) = self.follow().await {
            tracing::error!(%error, "could not follow the directory");
            tokio::time::sleep(PAUSE).await;
        }
    }

    async fn follow(&self) -> Result<(), LogError> {
        let mut reader = self.directory.reader(&self.log).await?;
        let mut lines = DeviceOwners::default();
        loop {
            let (now, cell_count) = (self.consensus.clocks().now(), self.log.cell_count());
            let directory = reader.state();
            self.codes.learn(directory, now);
            let (settled, finishing) = self.define(directory, &mut lines, now).await;
            let wake = if settled { directory.next_change_after(now) } else { Some(now) };
            let known = directory.change_count();
            let changed = async {
                while reader.state().change_count() == known {
                    reader.changed().await?;
                }
                Ok::<_, LogError>(())
            };
            tokio::select! {
                biased;
                changed = changed => changed?,
                () = self.one_finished(&finishing) => {}
                () = Box::pin(self.sign_out_moved_agents()) => {}
                // The directory may have put agents into an added cell before this voter learnt of it.
                _ = cells::added(&self.log, cell_count) => {}
                () = self.consensus.clocks().sleep_until(wake) => if !settled { tokio::time::sleep(PAUSE).await },
            }
        }
    }

    /// Waits until an agent that the directory no longer names has no call any more.
    async fn one_finished(&self, finishing: &BTreeSet<AgentId>) {
        if finishing.is_empty() {
            return std::future::pending().await;
        }
        let mut applied = self.consensus.machine().applied();
        loop {
            applied.borrow_and_update();
            {
                let view = self.consensus.machine().view();
                let agents = &view.machine.state().agents;
                if finishing.iter().any(|agent_id| !agents.get(agent_id).is_some_and(|it| it.has_call())) {
                    return;
                }
            }
            if applied.changed().await.is_err() {
                return;
            }
        }
    }

    /// Proposes the roster if it differs from the machine's, and moves phones to their current agents. Returns whether the
    /// machine has the complete roster, and which agents stay in it only until their call ends.
    ///
    /// While a voter does not support everything in the directory, the roster is reduced to the feature level in force: a voter
    /// that holds the level back, or is down for a day, must not keep new agents out.
    async fn define(
        &self,
        directory: &Arc<Directory>,
        lines: &mut DeviceOwners,
        now: Timestamp,
    ) -> (bool, BTreeSet<AgentId>) {
        let (shared, known, cell_count) = (Arc::clone(directory), lines.clone(), self.log.cell_count());
        // Not in place: the outbox is published by this task.
        let read = tokio::task::spawn_blocking(move || {
            (roster(&shared, now, cell_count), known.compare(&shared, now))
        });
        let Ok((mut wanted, mut users)) = read.await else { return (false, BTreeSet::new()) };
        // Read before the view is taken: both take the machine's lock.
        let level = self.consensus.feature_level();
        let finishing = {
            let view = self.consensus.machine().view();
            let state = view.machine.state();
            if wanted.revision < state.roster.revision {
                return (true, BTreeSet::new());
            }
            let gone = state.agents_outside(&wanted).map(|it| it.agent_id.clone()).collect();
            let finishing = let_finish(&mut wanted, state, &gone);
            users.changed.extend(gone);
            lines.look(directory, now, state, &finishing, users);
            finishing
        };
        let whole = wanted.feature_level() <= level;
        let carried = if whole { wanted } else { wanted.at_level(level) };
        if let Err(error) = Box::pin(self.propose_roster(&carried, level)).await {
            tracing::debug!(%error, "roster was not taken");
            return (false, finishing);
        }
        // A removed agent has got a call meanwhile.
        if self.consensus.machine().view().machine.state().roster.agents.len() > carried.agents.len() {
            return (false, finishing);
        }
        while let Some(commands) = lines.next(|| self.command_id()) {
            for command in commands {
                match self.propose(command).await {
                    Ok(Ok(_)) => {}
                    Ok(Err(rejection)) => tracing::info!(%rejection, "a phone must register again"),
                    Err(error) => {
                        tracing::debug!(%error, "a phone was not moved to its agent");
                        return (false, finishing);
                    }
                }
            }
            lines.told();
        }
        (whole, finishing)
    }

    /// Each change is computed after the one before it was applied, and with it any earlier proposal whose answer was lost.
    async fn propose_roster(&self, wanted: &Roster, level: u32) -> Result<(), ProposeError> {
        let mut last = None;
        loop {
            let next = RosterChange::towards(
                wanted,
                self.consensus.machine().view().machine.state(),
                CHANGED_AGENT_COUNT_MAX,
            );
            // A change without an effect is not repeated.
            let Some(change) = next.filter(|it| Some(it) != last.as_ref()) else { return Ok(()) };
            let command = if level < FEATURE_LEVEL_ROSTER_CHANGES {
                define_roster(self.command_id(), wanted)
            } else {
                change_roster(self.command_id(), &change)
            };
            if let Err(rejection) = self.propose(command).await? {
                tracing::error!(%rejection, "roster was rejected");
            }
            last = Some(change);
        }
    }
}

/// The voters that do not support a feature level, each with the reason.
fn behind(voters: &[String], told: &[(String, PeerReport)], level: u32) -> Vec<String> {
    let why = |voter: &String| match told.iter().find(|(address, _)| address == voter) {
        Some((_, told)) if told.feature_level >= level => None,
        Some((_, told)) => Some(format!("{voter} takes part up to level {}", told.feature_level)),
        None => Some(format!("{voter} does not tell")),
    };
    voters.iter().filter_map(why).collect()
}

#[cfg(test)]
mod tests {
    use trunkline_model::vocabulary::Millis;

    use super::*;
    use crate::raft::Role;

    #[test]
    fn newer_rules_wait_for_whoever_does_not_know_them_or_does_not_tell() {
        let voters = ["a:1", "b:2", "c:3"].map(str::to_owned);
        let told = |address: &str, feature_level| {
            let told = PeerReport {
                offset: Millis::ZERO,
                term: 1,
                role: Role::Follower,
                leader: None,
                applied_index: 1,
                state_hash: String::new(),
                feature_level,
                site: String::new(),
                silent: None,
                log_end: (0, 0),
                members: Vec::new(),
            };
            (address.to_owned(), told)
        };
        let some = [told("b:2", 2), told("a:1", 1)];
        assert_eq!(behind(&voters, &some, 2), ["a:1 takes part up to level 1", "c:3 does not tell"]);
        let all = [told("c:3", 2), told("a:1", 2), told("b:2", 3)];
        assert_eq!(behind(&voters, &all, 2), [""; 0]);
    }
}
