//! Measures a reservation, beside a compare-and-swap of etcd on the same machine and disk.
//!
//! Our group has three voter processes, each with its write-ahead log and `fdatasync`. Each of many tasks has its own agent and
//! repeats one turn: `ReserveAgents` with one reservation request, then `ReleaseReservation`. The peer is three members of etcd
//! with its defaults. It has as many tasks, each with its own key, and one turn is two transactions that put a value if the key
//! was not written since. Either turn makes two entries durable at a majority, and etcd's transactions have as many bytes as our
//! commands. `per_s` is turns a second. The durations cover only the reservation, from before the call until its answer.
//!
//! In both cases the clients use one connection to the leader. Both groups run all the time and are measured in turns,
//! round by round, so that changes of the disk's speed affect both. The results are the medians of the rounds, and the
//! largest of the maxima. Our group does more work, which is included: it publishes a fact for each command in an event
//! log. In this bench that is the embedded log of the leading voter, on the same disk and with its own `fdatasync`; no
//! broker runs. Its outbox is empty before etcd has its turn.

pub mod crowd;
pub mod desks;
mod etcd;
mod seats;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use hdrhistogram::Histogram;
use serde::Serialize;
use trunkline_loadtest::floor::Floor;
use trunkline_rig::{Bar, BenchVerdict, Cluster, DirectoryLock, Failure, Place};

use self::etcd::Etcd;
use self::seats::{Agent, Key, Seat, Sizes};
use crate::Paths;
use crate::log::{Figures, Peer, Ratio, figures, histogram, medians, micros};

const IN_FLIGHT: [usize; 3] = [1, 16, 128];
const VOTER_COUNT: usize = 3;
/// Odd, so that there is a median.
const ROUNDS: usize = 5;
const ROUND: Duration = Duration::from_secs(3);
/// etcd writes to its database after replying, every 100 ms; this pause keeps that work in its own round.
const AFTERMATH: Duration = Duration::from_millis(250);

#[derive(Debug, clap::Args)]
pub struct Options {
    /// The `etcd` program.
    #[arg(long, default_value = "etcd")]
    etcd: PathBuf,
}

#[derive(Debug, Serialize)]
struct ResultLine<'a> {
    ours: Figures,
    peer: Peer<'a>,
    ratio: Ratio,
    measured: &'static str,
    /// The durations of the second half of a turn.
    release: Halves,
    /// CPU time of all three processes, in ms per thousand turns.
    cpu_ms_per_1000: BTreeMap<&'static str, u64>,
    rounds: usize,
    entry_bytes: Sizes,
    log: &'static str,
}

impl ResultLine<'_> {
    fn bars(&self) -> [Bar; 2] {
        let (ours, peer) = (self.ours, self.peer.figures);
        [Bar::at_least("per_s", ours.per_s, peer.per_s), Bar::at_most("p99_us", ours.p99_us, peer.p99_us)]
    }
}

#[derive(Debug, Serialize)]
struct Halves {
    ours_p50_us: u64,
    ours_p99_us: u64,
    peer_p50_us: u64,
    peer_p99_us: u64,
}

#[derive(Debug, Clone, Copy)]
struct Round {
    reserve: Figures,
    release: Figures,
    turns: u64,
    cpu_ms: u64,
}

pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let program = paths.program()?;
    let _alone = DirectoryLock::in_dir(&paths.dir)?;
    if paths.dir.exists() {
        std::fs::remove_dir_all(&paths.dir)?;
    }
    std::fs::create_dir_all(&paths.dir)?;
    let dir = paths.dir.canonicalize()?;
    let places = vec![Place::default(); VOTER_COUNT];
    let voters = Cluster::voters(&dir.join("voters"), &program, places, &[]).await?;
    let etcd = Etcd::start(&dir.join("etcd"), &options.etcd).await?;
    let version = etcd.version().await?;
    let seats = IN_FLIGHT.into_iter().max().unwrap_or(1);
    let floor = Floor::open(&voters.grpc("agent-state"), seats).await?;
    let sizes = Sizes::of(&floor);
    eprintln!("bench: {VOTER_COUNT} voters and etcd {version} are up, {seats} agents are ready");
    let (ours, peers) = tokio::select! {
        biased;
        failure = floor.keep() => return Err(failure),
        rounds = rounds(&voters, &floor, &etcd, sizes) => rounds?,
    };
    for ((in_flight, ours), peers) in IN_FLIGHT.into_iter().zip(ours).zip(peers) {
        let line = line(&ours, &peers, &version, sizes);
        verdict.report(&format!("reserve/in_flight={in_flight}"), &line, line.bars());
    }
    voters.down().await?;
    drop(etcd);
    crowd::measured(&dir.join("crowd"), &program, crowd::AGENT_COUNT, verdict).await
}

/// All rounds of both, by case.
type Rounds = [Vec<Round>; IN_FLIGHT.len()];

async fn rounds(
    voters: &Cluster,
    floor: &Floor,
    etcd: &Etcd,
    sizes: Sizes,
) -> Result<(Rounds, Rounds), Failure> {
    let (mut ours, mut peers) = (Rounds::default(), Rounds::default());
    // The first round of each is not counted: connections are made, files grow their first blocks.
    for round in 0..=ROUNDS {
        for (nth, in_flight) in IN_FLIGHT.into_iter().enumerate() {
            // Offers and keys are used once.
            let series = round * IN_FLIGHT.len() + nth;
            for turn in 0..2 {
                // They take turns to come first.
                let measured = if (round + turn) % 2 == 0 {
                    let agents = (0..in_flight).map(|number| Agent::new(floor, number, series));
                    let before = voters.cpu_ms();
                    let measured = turns(agents.collect()).await?;
                    voters.published().await?;
                    (&mut ours, Round { cpu_ms: voters.cpu_ms() - before, ..measured })
                } else {
                    let leader = etcd.leader().await?;
                    let number = |number| Key::new(&leader, number, series, sizes);
                    let before = etcd.cpu_ms();
                    let measured = turns((0..in_flight).map(number).collect()).await?;
                    tokio::time::sleep(AFTERMATH).await;
                    (&mut peers, Round { cpu_ms: etcd.cpu_ms() - before, ..measured })
                };
                let (rounds, measured) = measured;
                if round > 0 {
                    rounds[nth].push(measured);
                }
            }
        }
        eprintln!("bench: round {round} of {ROUNDS} is over");
    }
    Ok((ours, peers))
}

/// One round: a task a seat, each in a closed loop of turns.
async fn turns<S: Seat>(seats: Vec<S>) -> Result<Round, Failure> {
    let started = Instant::now();
    let tasks: Vec<_> = seats
        .into_iter()
        .map(|mut seat| {
            tokio::spawn(async move {
                let (mut reserve, mut release) = (histogram(), histogram());
                while started.elapsed() < ROUND {
                    let begun = Instant::now();
                    seat.reserve().await?;
                    let reserved = Instant::now();
                    seat.release().await?;
                    reserve.saturating_record(micros(reserved - begun));
                    release.saturating_record(micros(reserved.elapsed()));
                }
                Ok::<_, Failure>((reserve, release))
            })
        })
        .collect();
    let (mut reserve, mut release): (Histogram<u64>, Histogram<u64>) = (histogram(), histogram());
    for task in tasks {
        let (of_reserve, of_release) = task.await.map_err(Failure::new)??;
        // The histograms have the same bounds.
        let _ = (reserve.add(of_reserve), release.add(of_release));
    }
    let (turns, elapsed) = (reserve.len(), started.elapsed());
    Ok(Round {
        reserve: figures(&reserve, turns, elapsed),
        release: figures(&release, turns, elapsed),
        turns,
        cpu_ms: 0,
    })
}

fn line<'a>(ours: &[Round], peers: &[Round], version: &'a str, sizes: Sizes) -> ResultLine<'a> {
    let medians_of =
        |rounds: &[Round], of: fn(&Round) -> Figures| medians(&rounds.iter().map(of).collect::<Vec<_>>());
    let (reserve, release) = (|round: &Round| round.reserve, |round: &Round| round.release);
    let (our, peer) = (medians_of(ours, reserve), medians_of(peers, reserve));
    let (our_release, peer_release) = (medians_of(ours, release), medians_of(peers, release));
    let cpu = |rounds: &[Round]| {
        let turns: u64 = rounds.iter().map(|round| round.turns).sum();
        rounds.iter().map(|round| round.cpu_ms).sum::<u64>() * 1_000 / turns.max(1)
    };
    ResultLine {
        ours: our,
        ratio: Ratio::new(our, peer),
        peer: Peer { name: "etcd".to_owned(), version, figures: peer },
        measured: "per_s: reservations, each with its release; times: the reservation alone",
        release: Halves {
            ours_p50_us: our_release.p50_us,
            ours_p99_us: our_release.p99_us,
            peer_p50_us: peer_release.p50_us,
            peer_p99_us: peer_release.p99_us,
        },
        cpu_ms_per_1000: BTreeMap::from([("ours", cpu(ours)), ("etcd", cpu(peers))]),
        rounds: ROUNDS,
        entry_bytes: sizes,
        log: "embedded, in the leader",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_figure_passes_with_at_least_the_peers_throughput_and_at_most_its_p99() {
        let sizes = Sizes { reserve: 1, release: 1 };
        let round = |per_s, p99_us| {
            let figures = Figures { per_s, p50_us: 1, p99_us, max_us: 9 };
            Round { reserve: figures, release: figures, turns: per_s, cpu_ms: 5 }
        };
        for (ours, peers, pass) in [
            (round(100, 10), round(100, 10), true),
            (round(101, 9), round(100, 10), true),
            (round(99, 9), round(100, 10), false),
            (round(101, 11), round(100, 10), false),
        ] {
            assert_eq!(line(&[ours], &[peers], "3", sizes).bars().iter().all(Bar::met), pass);
        }
    }
}
