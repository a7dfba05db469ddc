//! The faults that strike the voters while clients send requests.

use std::time::Duration;

use rustix::process::Signal;
use trunkline_rig::{Cluster, Failure, Process, until};

use crate::rng::Rng;

pub const VOTER_COUNT: usize = 3;
/// How long a voter that was killed stays away.
const AWAY: Duration = Duration::from_millis(500);
/// How long a voter is paused: longer than an election takes.
const PAUSED: Duration = Duration::from_secs(2);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// kill -9 the leader, and start it again.
    KillLeader,
    /// SIGSTOP the leader for 2 s: it wakes up deposed, with requests waiting.
    PauseLeader,
    /// kill -9 a follower, and start it again.
    KillFollower,
    /// SIGSTOP a follower for 2 s.
    PauseFollower,
    /// kill -9 the leader and a follower: no quorum until they are back.
    KillTwo,
    /// kill -9 all voters.
    KillAll,
    /// SIGTERM to the leader, and start it again.
    RestartLeader,
    /// SIGSTOP the leader, kill -9 the voter that leads then, and wake the first up: it still thinks that it leads, and its
    /// successor is gone.
    PauseLeaderKillNext,
}

impl Fault {
    /// All of them; a run goes through them in this order.
    pub const ALL: [Self; 8] = [
        Self::KillLeader,
        Self::PauseLeader,
        Self::KillFollower,
        Self::PauseLeaderKillNext,
        Self::KillTwo,
        Self::RestartLeader,
        Self::PauseFollower,
        Self::KillAll,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Self::KillLeader => "kill-leader",
            Self::PauseLeader => "pause-leader",
            Self::KillFollower => "kill-follower",
            Self::PauseFollower => "pause-follower",
            Self::KillTwo => "kill-two",
            Self::KillAll => "kill-all",
            Self::RestartLeader => "restart-leader",
            Self::PauseLeaderKillNext => "pause-leader-kill-next",
        }
    }

    /// Injects the fault and heals it. Afterwards all voters run, but may not be ready yet.
    ///
    /// # Errors
    /// When no voter leads, or one does not start again.
    pub async fn strike(self, group: &Cluster, rng: &mut Rng) -> Result<(), Failure> {
        let leading = led(group, None).await?;
        let leader = group.processes.iter().position(|it| it.name == leading.name).unwrap_or_default();
        let follower = (leader + 1 + rng.below(VOTER_COUNT as u64 - 1) as usize) % VOTER_COUNT;
        match self {
            Self::KillLeader => kill(group, &[leader]).await,
            Self::KillFollower => kill(group, &[follower]).await,
            Self::KillTwo => kill(group, &[leader, follower]).await,
            Self::KillAll => kill(group, &[0, 1, 2]).await,
            Self::PauseLeader => pause(leading).await,
            Self::PauseFollower => pause(&group.processes[follower]).await,
            Self::RestartLeader => {
                leading.stop().await?;
                leading.start(&group.program)
            }
            Self::PauseLeaderKillNext => {
                leading.signal(Signal::STOP)?;
                let next = led(group, Some(leading)).await;
                let killed = match &next {
                    Ok(next) => next.kill().await,
                    Err(_) => Ok(()),
                };
                leading.signal(Signal::CONT)?;
                killed?;
                tokio::time::sleep(AWAY).await;
                next?.start(&group.program)
            }
        }
    }
}

/// The faults of a history, each with the percentage of operations after which it strikes.
pub fn plan(history: u32, rng: &mut Rng) -> [(u64, Fault); 2] {
    let fault = |nth: usize| Fault::ALL[nth % Fault::ALL.len()];
    let first = 2 * history as usize;
    [(10 + rng.below(25), fault(first)), (50 + rng.below(30), fault(first + 1))]
}

async fn kill(group: &Cluster, places: &[usize]) -> Result<(), Failure> {
    for place in places {
        group.processes[*place].kill().await?;
    }
    tokio::time::sleep(AWAY).await;
    places.iter().try_for_each(|place| group.processes[*place].start(&group.program))
}

async fn pause(voter: &Process) -> Result<(), Failure> {
    voter.signal(Signal::STOP)?;
    tokio::time::sleep(PAUSED).await;
    voter.signal(Signal::CONT)
}

/// The voter that leads; `but` is not asked, because one that is stopped does not answer.
async fn led<'a>(group: &'a Cluster, but: Option<&Process>) -> Result<&'a Process, Failure> {
    until("a voter that leads", async || group.leader_but(but).await.ok_or("none says so")).await
}
