//! Decides when this replica stands for election, and when a leader stops its heartbeats.
//!
//! openraft adds its election timeout to the lease of the dead leader. Here the timeout is drawn each time and counts
//! from the last heartbeat. Before the replica asks for votes, a majority must miss the leader too and must not have
//! more of the log (pre-vote, Ongaro's dissertation, §9.6). A replica that was cut off therefore returns without a term
//! that deposes a working leader. A leader that no majority answers stops its heartbeats (check-quorum, §6.2).
//! Otherwise, if it could send but not receive, the others would follow it for ever.
//!
//! This module has no influence on the result. openraft decides it: its voters respect the lease of a leader that they have heard
//! from, and refuse a candidate that has less of the log.

use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use openraft::ServerState;
use openraft::async_runtime::watch::WatchReceiver;
use parking_lot::Mutex;
use tokio::time::{Instant, MissedTickBehavior};

use super::Consensus;
use super::identify::{PeerPoller, PeerReport};
use crate::config::Config;

/// Polling interval while this replica leads or must not stand for election.
const LOOK_EVERY: Duration = Duration::from_millis(50);
/// The minimum wait for an election's result before the next election: two round trips with a write to a slow disk.
const OUTCOME_TIME_MIN: Duration = Duration::from_millis(150);

/// When this replica last heard from a leader or granted a vote. Cheap to clone; clones share their state.
#[derive(Clone)]
pub struct LastHeartbeat(Arc<Mutex<Instant>>);

impl LastHeartbeat {
    /// Starts counting from now.
    pub fn new() -> Self {
        Self(Arc::new(Mutex::new(Instant::now())))
    }

    pub fn beat(&self) {
        *self.0.lock() = Instant::now();
    }

    fn last(&self) -> Instant {
        *self.0.lock()
    }

    pub fn silent(&self) -> Duration {
        self.last().elapsed()
    }
}

#[derive(Debug, Clone, Copy)]
pub struct Timing {
    /// A leader that is silent for this long counts as missing. This is also its lease: until then, no voter votes for another
    /// candidate.
    pub silent_max: Duration,
    /// The leader's heartbeat interval.
    beat_every: Duration,
    /// The maximum random delay before standing for election; drawn each time.
    window: Duration,
}

impl Timing {
    pub fn of(config: &Config) -> Self {
        Self {
            silent_max: Duration::from_millis(config.election_ms),
            beat_every: Duration::from_millis(config.heartbeat_ms),
            window: Duration::from_millis(config.election_window_ms),
        }
    }

    /// A random delay within the window.
    fn chance(&self) -> Duration {
        // The standard library's hash keys differ from one call to the next; nothing better is needed.
        let drawn = RandomState::new().hash_one(0u8) % 1_000;
        self.window * u32::try_from(drawn).unwrap_or_default() / 1_000
    }
}

impl Consensus {
    /// Runs elections and heartbeats for as long as the replica runs. A replica whose clock is wrong does not stand for
    /// election. If it leads, it stops its heartbeats, and the others time out as if it had died.
    pub async fn campaign(&self) -> ! {
        tokio::select! {
            // `stand` runs first, because it decides whether heartbeats may be sent.
            biased;
            never = self.stand() => never,
            never = self.beat() => never,
        }
    }

    /// Sends heartbeats while this replica leads and is allowed to. openraft's own heartbeats time out after one heartbeat
    /// interval, which is too short for a busy two-core machine.
    async fn beat(&self) -> ! {
        let mut beats = tokio::time::interval(self.timing.beat_every);
        beats.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            beats.tick().await;
            let leads = self.raft.metrics().borrow_watched().state == ServerState::Leader;
            if leads && self.speaks.load(Ordering::Relaxed) && self.raft.trigger().heartbeat().await.is_err()
            {
                // Raft has stopped; other tasks detect that.
                std::future::pending::<!>().await;
            }
        }
    }

    async fn stand(&self) -> ! {
        let mut asker = PeerPoller::new(self);
        loop {
            let permitted = self.clocks.trust().permits().is_ok();
            let (state, deserted, voting) = {
                let metrics = self.raft.metrics();
                let metrics = metrics.borrow_watched();
                let voting = metrics.membership_config.voter_ids().any(|id| id == self.node_id);
                (metrics.state, self.quorum.silent(&metrics), voting)
            };
            self.speaks.store(permitted && !deserted, Ordering::Relaxed);
            match state {
                ServerState::Follower | ServerState::Candidate if permitted && voting => {}
                state => {
                    if state == ServerState::Leader {
                        self.pulse.beat();
                    }
                    tokio::time::sleep(LOOK_EVERY).await;
                    continue;
                }
            }
            let patience = self.timing.silent_max + self.timing.chance();
            tokio::time::sleep_until(self.pulse.last() + patience).await;
            if self.pulse.silent() < patience || self.leaving.load(Ordering::Relaxed) {
                // The leader was heard from meanwhile; or this replica is leaving, and another should stand.
                tokio::time::sleep(Duration::from_millis(1)).await;
                continue;
            }
            let wanted = self.wanted(&mut asker).await;
            // On a busy machine, the last election may have been won meanwhile, here or elsewhere.
            if wanted && self.silent() >= patience && self.clocks.trust().permits().is_ok() {
                tracing::info!(silent_ms = self.pulse.silent().as_millis(), "stands for election");
                if self.raft.trigger().elect(false).await.is_err() {
                    // Raft has stopped; other tasks detect that.
                    std::future::pending::<!>().await;
                }
            }
            self.outcome().await;
        }
    }

    /// Whether a majority of the voters, this one included, has heard of no leader for longer than its lease, and has no more of
    /// the log than this one. A candidate with a shorter log would be refused, and leave a higher term that the right candidate
    /// has to overtake.
    async fn wanted(&self, asker: &mut PeerPoller) -> bool {
        let Some(others) = self.others() else { return false };
        let (own, silent_max) = (self.log_end(), self.timing.silent_max);
        let enough = |told: &[(String, PeerReport)]| {
            wanted_by_majority(told.iter().map(|(_, it)| it), others.len(), silent_max, own)
        };
        enough(&asker.ask_all(&others, Duration::ZERO, enough).await)
    }

    /// Waits until there is a leader, for no longer than an election takes.
    async fn outcome(&self) {
        let mut metrics = self.raft.metrics();
        let term = metrics.borrow_watched().current_term;
        let led = metrics.wait_until(|it| it.current_leader.is_some() && it.current_term > term);
        let _ = tokio::time::timeout(OUTCOME_TIME_MIN + self.timing.chance(), led).await;
    }

    /// Term and index of the last entry of this replica's log.
    pub(super) fn log_end(&self) -> (u64, u64) {
        self.wal.memory().last_log_id().map_or((0, 0), |id| (id.leader_id.term, id.index))
    }

    /// Whether this replica's leader has been silent for so long that it counts as gone.
    pub(super) fn lost(&self) -> bool {
        self.pulse.silent() > 2 * self.timing.silent_max
    }

    /// The time since this replica last heard from a leader. A leader counts its own heartbeats, unless it has stopped sending
    /// them.
    pub(super) fn silent(&self) -> Duration {
        match self.raft.metrics().borrow_watched().state {
            ServerState::Leader if self.speaks.load(Ordering::Relaxed) => Duration::ZERO,
            ServerState::Leader => Duration::MAX,
            _ => self.pulse.silent(),
        }
    }
}

/// Whether a candidate with this last log id and the other voters that replied form a majority that misses a leader and has no
/// longer log.
fn wanted_by_majority<'a>(
    told: impl Iterator<Item = &'a PeerReport>,
    others: usize,
    silent_max: Duration,
    own: (u64, u64),
) -> bool {
    // Voters of a version without this reply still decide by their votes.
    let misses = |it: &&PeerReport| it.silent.is_none_or(|silent| silent >= silent_max && it.log_end <= own);
    (told.filter(misses).count() + 1) * 2 > others + 1
}

#[cfg(test)]
mod tests {
    use trunkline_model::vocabulary::Millis;

    use super::*;
    use crate::raft::Role;

    #[test]
    fn nobody_stands_whom_a_majority_does_not_want() {
        let told = |(silent_ms, log_end): (Option<u64>, _)| PeerReport {
            offset: Millis::ZERO,
            term: 4,
            role: Role::Follower,
            leader: None,
            silent: silent_ms.map(Duration::from_millis),
            log_end,
            applied_index: 0,
            state_hash: String::new(),
            members: Vec::new(),
            feature_level: 0,
            site: String::new(),
        };
        let (own, misses, hears) = ((4, 90), Some(500), Some(499));
        for (others, answers, wanted) in [
            (0, vec![], true),
            (2, vec![], false),
            (2, vec![(misses, (4, 90))], true),
            (2, vec![(misses, (4, 89))], true),
            // The voter with the most up-to-date log should stand; a later term counts for more than a longer log.
            (2, vec![(misses, (4, 91))], false),
            (2, vec![(misses, (5, 1))], false),
            (2, vec![(misses, (3, 900))], true),
            (2, vec![(misses, (4, 91)), (misses, (4, 90))], true),
            (2, vec![(hears, (4, 90)), (hears, (4, 90))], false),
            (2, vec![(hears, (4, 90)), (misses, (4, 90))], true),
            (2, vec![(None, (0, 0))], true),
            (4, vec![(misses, (4, 90))], false),
            (4, vec![(misses, (4, 90)), (misses, (4, 90))], true),
        ] {
            let told: Vec<_> = answers.into_iter().map(told).collect();
            let silent_max = Duration::from_millis(500);
            assert_eq!(wanted_by_majority(told.iter(), others, silent_max, own), wanted, "{told:?}");
        }
    }

    #[test]
    fn chance_is_drawn_each_time_and_stays_within_the_window() {
        let config = Config { election_window_ms: 100, ..Config::default() };
        let timing = Timing::of(&config);
        let drawn: std::collections::BTreeSet<_> = (0..200).map(|_| timing.chance()).collect();
        assert!(drawn.len() > 20, "{drawn:?}");
        assert!(drawn.iter().all(|it| *it < Duration::from_millis(100)), "{drawn:?}");
    }
}
