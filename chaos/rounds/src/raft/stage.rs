//! The voters of a round, their clients, and what every fault needs of both.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use serde_json::Value;
use trunkline_model::kernel::Rng;
use trunkline_rig::{ClusterGuard, Failure, Process, until};

use super::load::{Load, RECOVERED_WITHIN};

/// The healthy period before the next fault, in µs: the minimum, and the maximum added to it.
const WELL_US_MIN: u64 = 200_000;
const WELL_US_MORE: u64 = 500_000;

#[derive(Debug, Clone, Copy)]
pub struct FaultRecord {
    /// µs since the load began.
    pub at: u64,
    pub kind: &'static str,
    /// The number of terms until the cluster had recovered.
    pub terms: u64,
}

pub struct Stage {
    pub voters: ClusterGuard,
    pub load: Arc<Load>,
    pub rng: Rng,
    pub dir: PathBuf,
    /// How long a pause or a partition lasts at most.
    pub span_max: Duration,
    pub notes: Vec<Value>,
}

impl Stage {
    /// Waits for a period without faults.
    pub async fn well(&mut self) {
        tokio::time::sleep(Duration::from_micros(WELL_US_MIN + self.rng.below(WELL_US_MORE))).await;
    }

    /// Returns true with a probability of one in `times`.
    pub fn once_in(&mut self, times: u64) -> bool {
        self.rng.below(times) == 0
    }

    /// A random fault duration: mostly a few seconds, one time in ten the maximum.
    pub fn span(&mut self) -> Duration {
        let max = if self.once_in(10) { self.span_max } else { self.span_max.min(Duration::from_secs(5)) };
        let more = max.saturating_sub(Duration::from_secs(1)).as_millis();
        Duration::from_millis(1_000 + self.rng.below(u64::try_from(more).unwrap_or(u64::MAX)))
    }

    /// The voter that leads.
    ///
    /// # Errors
    /// When none does, for longer than any election takes.
    pub async fn leader(&self) -> Result<Process, Failure> {
        until("a voter that leads", async || self.voters.leader().await.cloned().ok_or("none says so")).await
    }

    /// A random follower.
    pub async fn follower(&mut self) -> Result<Process, Failure> {
        let leader = self.leader().await?;
        let others: Vec<_> =
            self.voters.processes.iter().filter(|it| it.name != leader.name).cloned().collect();
        let chosen = self.rng.below(others.len() as u64) as usize;
        others.into_iter().nth(chosen).ok_or_else(|| Failure::new("there is one voter only"))
    }

    /// The leader or a follower, at random.
    pub async fn anybody(&mut self) -> Result<(Process, bool), Failure> {
        match self.once_in(2) {
            true => Ok((self.leader().await?, true)),
            false => Ok((self.follower().await?, false)),
        }
    }

    /// The term of the leader.
    pub async fn term(&self) -> Result<u64, Failure> {
        Ok(term(&self.leader().await?).await)
    }

    /// Waits until a new reservation succeeds; returns when it did.
    ///
    /// # Errors
    /// When none succeeds within the time limit.
    pub async fn recovered(&self) -> Result<u64, Failure> {
        let within = RECOVERED_WITHIN.as_secs();
        let granted_at = self.load.probe().await?;
        granted_at.ok_or_else(|| Failure::new(format!("no reservation succeeded for {within} s")))
    }

    /// The node id of the member at an address.
    ///
    /// # Errors
    /// When no voter reports it.
    pub async fn node_id(&self, address: &str) -> Result<String, Failure> {
        let status = self.status().await?;
        let members = status["members"].as_array();
        let member = members.and_then(|all| all.iter().find(|it| it["address"].as_str() == Some(address)));
        let id = member.and_then(|it| it["node_id"].as_str()).map(ToOwned::to_owned);
        id.ok_or_else(|| Failure::new(format!("no member is at {address}: {status}")))
    }

    /// The output of `trunkline raft status`.
    ///
    /// # Errors
    /// When the command gives no status.
    pub async fn status(&self) -> Result<Value, Failure> {
        let voters = self.voters.grpc("agent-state").join(",");
        let output = self.voters.trunkline().run(&["raft", "status", "--json", "--voters", &voters]).await?;
        serde_json::from_str(&output.stdout).map_err(|_| Failure::new(output.stderr.trim().to_owned()))
    }
}

pub async fn term(voter: &Process) -> u64 {
    voter.metric("trunkline_agent_state_raft_term").await.unwrap_or(0.0) as u64
}
