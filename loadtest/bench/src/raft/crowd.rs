//! Measures the voters with many agents: memory, the time of a snapshot, the time of a restart, and reservations a second.

use std::fs;
use std::path::Path;
use std::time::Instant;

use futures::stream::{self, TryStreamExt};
use serde::Serialize;
use trunkline_loadtest::floor::{Floor, Offer, decided, token};
use trunkline_rig::{Bar, BenchVerdict, Cluster, DirectoryLock, Failure, Place};

use super::VOTER_COUNT;
use crate::Paths;

pub(super) const AGENT_COUNT: usize = 10_000;
/// Reservations asked for at the same time.
const AT_ONCE: usize = 64;

/// The options of the benchmark.
#[derive(Debug, Clone, clap::Args)]
pub struct Options {
    /// The agents that are signed in. A fifth of them get a reservation.
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(100..))]
    agents: u32,
}

/// Limits on memory, snapshot time and restart time.
#[derive(Debug, Clone, Copy, Serialize)]
struct Needs {
    /// The most resident memory of any voter at any time, in MiB.
    memory_mib: u64,
    /// The slowest of the last snapshots, from the state until its file is durable, in ms.
    snapshot_ms: u64,
    /// The slowest restart after kill -9, from the start of the process until it is ready, in ms.
    restart_ms: u64,
}

const BAR: Needs = Needs { memory_mib: 512, snapshot_ms: 1_000, restart_ms: 3_000 };

impl Needs {
    fn times(self, factor: u64) -> Self {
        let Self { memory_mib, snapshot_ms, restart_ms } = self;
        Self {
            memory_mib: memory_mib * factor,
            snapshot_ms: snapshot_ms * factor,
            restart_ms: restart_ms * factor,
        }
    }

    fn bars(self, limit: Self) -> [Bar; 3] {
        [
            Bar::at_most("memory_mib", self.memory_mib, limit.memory_mib),
            Bar::at_most("snapshot_ms", self.snapshot_ms, limit.snapshot_ms),
            Bar::at_most("restart_ms", self.restart_ms, limit.restart_ms),
        ]
    }
}

#[derive(Debug, Serialize)]
struct ResultLine {
    ours: Needs,
    snapshot_bytes: u64,
    /// Agents that were signed in, given a phone and made ready, a second.
    sign_ins_per_s: u64,
    reservations_per_s: u64,
}

/// The needs may grow no faster than the agents.
pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let _alone = DirectoryLock::in_dir(&paths.dir)?;
    if paths.dir.exists() {
        fs::remove_dir_all(&paths.dir)?;
    }
    measured(&paths.dir, &paths.program()?, options.agents as usize, verdict).await
}

/// # Errors
/// When the voters do not come up, refuse, or differ after their restarts.
pub(super) async fn measured(
    dir: &Path,
    program: &Path,
    agent_count: usize,
    verdict: &mut BenchVerdict,
) -> Result<(), Failure> {
    let places = vec![Place::default(); VOTER_COUNT];
    // Several snapshots are made while the floor fills, each of a larger state.
    let snapshots = format!("agent_state.snapshot_every={}", agent_count / 10);
    let voters = Cluster::voters(dir, program, places, &[&snapshots]).await?;
    let per_s = |count: usize, since: Instant| (count as f64 / since.elapsed().as_secs_f64()) as u64;
    let begun = Instant::now();
    let floor = Floor::open(&voters.grpc("agent-state"), agent_count).await?;
    let sign_ins_per_s = per_s(agent_count, begun);
    eprintln!("bench: {agent_count} agents are signed in and ready");
    let (reservation_count, begun) = (agent_count / 5, Instant::now());
    let offers = stream::iter((0..reservation_count).map(Ok::<_, Failure>));
    tokio::select! {
        biased;
        failure = floor.keep() => return Err(failure),
        done = offers.try_for_each_concurrent(AT_ONCE, |agent| reserve(&floor, agent)) => done?,
    }
    let reservations_per_s = per_s(reservation_count, begun);
    voters.published().await?;
    let (mut needs, mut snapshot_bytes) = (Needs { memory_mib: 0, snapshot_ms: 0, restart_ms: 0 }, 0);
    for voter in &voters.processes {
        let failed = |what: &str| Failure::new(format!("{} does not tell its {what}", voter.name));
        let memory_kib = voter.memory_kib_max().ok_or_else(|| failed("memory"))?;
        let snapshot_ms = voter.metric("trunkline_agent_state_snapshot_ms").await;
        let snapshot_ms = snapshot_ms.ok_or_else(|| failed("snapshot"))? as u64;
        needs.memory_mib = needs.memory_mib.max(memory_kib.div_ceil(1 << 10));
        needs.snapshot_ms = needs.snapshot_ms.max(snapshot_ms);
        snapshot_bytes = snapshot_bytes.max(largest(&voter.data.join("agent-state").join("snapshots"))?);
    }
    if snapshot_bytes == 0 {
        return Err(Failure::new("no snapshot was made"));
    }
    let before = voters.agree().await?;
    for voter in &voters.processes {
        voter.kill().await?;
        let begun = Instant::now();
        voter.start(&voters.program)?;
        voter.ready().await?;
        let took = u64::try_from(begun.elapsed().as_millis()).unwrap_or(u64::MAX);
        needs.restart_ms = needs.restart_ms.max(took);
        voters.ready().await?;
    }
    for voter in &voters.processes {
        let memory_kib = voter.memory_kib_max().unwrap_or_default();
        needs.memory_mib = needs.memory_mib.max(memory_kib.div_ceil(1 << 10));
    }
    let after = voters.agree().await?;
    eprintln!(
        "bench: state {} at {} before the restarts, {} at {} after",
        before.1, before.0, after.1, after.0
    );
    verdict.report(
        &format!("crowd/agents={agent_count},reservations={reservation_count}"),
        ResultLine { ours: needs, snapshot_bytes, sign_ins_per_s, reservations_per_s },
        needs.bars(BAR.times(agent_count.div_ceil(AGENT_COUNT) as u64)),
    );
    voters.down().await
}

async fn reserve(floor: &Floor, agent: usize) -> Result<(), Failure> {
    let offer = Offer { agent, name: format!("crowd-{agent}") };
    let request = floor.reserve(&offer);
    let answer = decided(|| floor.client().reserve_agents(request.clone())).await?;
    match token(&answer) {
        Some(_) => Ok(()),
        None => Err(Failure::new(format!("agent {agent} was not reserved: {answer:?}"))),
    }
}

fn largest(dir: &Path) -> Result<u64, Failure> {
    let mut largest = 0;
    for entry in fs::read_dir(dir)? {
        largest = largest.max(entry?.metadata()?.len());
    }
    Ok(largest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_need_has_to_be_within_the_bar() {
        let needs = |memory_mib, snapshot_ms, restart_ms| Needs { memory_mib, snapshot_ms, restart_ms };
        for (needs, within) in [
            (needs(512, 1_000, 3_000), true),
            (needs(513, 0, 0), false),
            (needs(0, 1_001, 0), false),
            (needs(0, 0, 3_001), false),
        ] {
            assert_eq!(needs.bars(BAR).iter().all(Bar::met), within, "{needs:?}");
        }
    }
}
