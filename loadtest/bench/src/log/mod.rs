//! Measures an append to the embedded log, beside a plain loop of write and fdatasync on the same disk.
//!
//! In our case, each of many tasks appends 256 bytes and waits until they are durable. The peer is one loop that writes
//! the bytes of as many records at once and syncs once, the best that group commit could do. Both are measured in
//! turns, round by round, so that changes of the disk's speed affect both. The results are the medians of the rounds.

mod kafka;

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use hdrhistogram::Histogram;
use serde::Serialize;
use trunkline_model::vocabulary::{Cell, Epoch, LogName};
use trunkline_rig::{Bar, BenchVerdict};
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, LogError, OpenError, Record, SharedLog};

const PAYLOAD_LEN: usize = 256;
const IN_FLIGHT: [usize; 3] = [1, 8, 64];
/// Odd, so that there is a median.
const ROUNDS: usize = 7;
const ROUND: Duration = Duration::from_millis(700);
/// The least throughput, relative to that of the bare loop.
const PER_S_RATIO_MIN: f64 = 0.5;

#[derive(Debug, clap::Args)]
pub struct Options {
    /// The event log.
    #[arg(long, value_parser = ["embedded", "kafka"], default_value = "embedded")]
    log: String,
    /// The brokers to measure, as HOST:PORT,HOST:PORT. The bench creates topics there and removes them afterwards.
    #[arg(long, required_if_eq("log", "kafka"))]
    brokers: Option<String>,
}

#[derive(Debug, thiserror::Error)]
pub enum BenchError {
    #[error("could not {action} {}", path.display())]
    Io {
        action: &'static str,
        path: PathBuf,
        #[source]
        source: io::Error,
    },
    #[error("could not open the log")]
    Open(#[from] OpenError),
    #[error("could not open the log")]
    OpenKafka(#[from] trunkline_runtime_log::KafkaOpenError),
    #[error("could not produce beside the log")]
    Produce(#[from] rdkafka::error::KafkaError),
    #[error("could not append to the log")]
    Append(#[from] LogError),
    /// A task of the bench ended before its time.
    #[error("could not finish a round")]
    Task(#[from] tokio::task::JoinError),
}

#[derive(Debug, Serialize)]
struct ResultLine<'a> {
    ours: Figures,
    peer: Peer<'a>,
    ratio: Ratio,
    rounds: usize,
    payload_bytes: usize,
}

impl<'a> ResultLine<'a> {
    fn new(ours: Figures, peer: Peer<'a>) -> Self {
        Self { ours, ratio: Ratio::new(ours, peer.figures), peer, rounds: ROUNDS, payload_bytes: PAYLOAD_LEN }
    }
}

#[derive(Debug, Serialize)]
pub(crate) struct Peer<'a> {
    pub name: String,
    pub version: &'a str,
    #[serde(flatten)]
    pub figures: Figures,
}

/// The figures of one round, or the medians of all.
#[derive(Debug, Clone, Copy, Serialize)]
pub(crate) struct Figures {
    pub per_s: u64,
    pub p50_us: u64,
    pub p99_us: u64,
    pub max_us: u64,
}

/// Our figures divided by the peer's.
#[derive(Debug, Serialize)]
pub(crate) struct Ratio {
    per_s: f64,
    p50: f64,
    p99: f64,
}

impl Ratio {
    pub(crate) fn new(ours: Figures, peers: Figures) -> Self {
        Self {
            per_s: ratio(ours.per_s, peers.per_s),
            p50: ratio(ours.p50_us, peers.p50_us),
            p99: ratio(ours.p99_us, peers.p99_us),
        }
    }
}

pub async fn run(options: &Options, dir: &Path, verdict: &mut BenchVerdict) -> Result<(), BenchError> {
    match &options.brokers {
        Some(brokers) if options.log == "kafka" => kafka::run(brokers, verdict).await,
        _ => embedded(dir, verdict).await,
    }
}

async fn embedded(dir: &Path, verdict: &mut BenchVerdict) -> Result<(), BenchError> {
    let dir = tempfile::tempdir_in(dir).map_err(io_error("create a directory in", dir))?;
    let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.path().join("log"), "bench", 1))?;
    let log: SharedLog = Arc::new(log);
    let bare_path = dir.path().join("bare");
    let bare = File::create(&bare_path).map_err(io_error("create", &bare_path))?;

    // An unmeasured warm-up round of each: files get their first blocks, and threads start.
    let mut epoch = 0;
    let (mut ours, mut peers) = ([const { Vec::new() }; 3], [const { Vec::new() }; 3]);
    for round in 0..=ROUNDS {
        for (nth, in_flight) in IN_FLIGHT.into_iter().enumerate() {
            epoch += 1;
            let our = appends(&log, Epoch(epoch), in_flight).await?;
            let peer = syncs(bare.try_clone().map_err(io_error("reopen", &bare_path))?, in_flight)
                .await?
                .map_err(io_error("write", &bare_path))?;
            if round > 0 {
                ours[nth].push(our);
                peers[nth].push(peer);
            }
        }
    }
    let kernel = kernel();
    for ((in_flight, ours), peers) in IN_FLIGHT.into_iter().zip(ours).zip(peers) {
        let (ours, figures) = (medians(&ours), medians(&peers));
        let name = match in_flight {
            1 => "write+fdatasync loop".to_owned(),
            _ => format!("write+fdatasync loop, {in_flight} records a sync"),
        };
        let line = ResultLine::new(ours, Peer { name, version: &kernel, figures });
        let bar = Bar::at_least("ratio.per_s", line.ratio.per_s, PER_S_RATIO_MIN);
        verdict.report(&format!("embedded/in_flight={in_flight}"), line, [bar]);
    }
    Ok(())
}

fn io_error(action: &'static str, path: &Path) -> impl FnOnce(io::Error) -> BenchError {
    move |source| BenchError::Io { action, path: path.to_owned(), source }
}

/// One round of ours: `in_flight` tasks in closed loops.
async fn appends(log: &SharedLog, epoch: Epoch, in_flight: usize) -> Result<Figures, BenchError> {
    let started = Instant::now();
    let tasks: Vec<_> = (0..in_flight)
        .map(|task| {
            let log = log.clone();
            tokio::spawn(async move {
                let mut latencies = histogram();
                for sequence in 0.. {
                    let begun = Instant::now();
                    if begun - started > ROUND {
                        break;
                    }
                    let record = Record {
                        lane: format!("bench/{task}"),
                        epoch,
                        sequence,
                        headers: Vec::new(),
                        payload: Bytes::from_static(&[7; PAYLOAD_LEN]),
                    };
                    log.append(LogName::Contacts, Cell(0), record)?.await?;
                    latencies.saturating_record(micros(begun.elapsed()));
                }
                Ok::<_, LogError>(latencies)
            })
        })
        .collect();
    let mut all = histogram();
    for task in tasks {
        // The histograms have the same bounds.
        let _ = all.add(task.await??);
    }
    Ok(figures(&all, all.len(), started.elapsed()))
}

/// One round of the peer: `records` at once, one sync.
async fn syncs(mut file: File, records: usize) -> Result<io::Result<Figures>, BenchError> {
    let round = tokio::task::spawn_blocking(move || {
        let bytes = vec![7; PAYLOAD_LEN * records];
        let started = Instant::now();
        let mut latencies = histogram();
        while started.elapsed() < ROUND {
            let begun = Instant::now();
            file.write_all(&bytes)?;
            file.sync_data()?;
            latencies.saturating_record(micros(begun.elapsed()));
        }
        Ok(figures(&latencies, latencies.len() * records as u64, started.elapsed()))
    });
    Ok(round.await?)
}

/// From 1 µs to 100 s, to three significant digits.
pub(crate) fn histogram() -> Histogram<u64> {
    Histogram::new_with_bounds(1, 100_000_000, 3)
        .expect("the bounds are in order and the digits at most five")
}

pub(crate) fn micros(duration: Duration) -> u64 {
    u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)
}

pub(crate) fn figures(latencies: &Histogram<u64>, records: u64, elapsed: Duration) -> Figures {
    Figures {
        per_s: (records as f64 / elapsed.as_secs_f64()) as u64,
        p50_us: latencies.value_at_quantile(0.5),
        p99_us: latencies.value_at_quantile(0.99),
        max_us: latencies.max(),
    }
}

/// The median of each figure separately, and the largest of the maxima.
pub(crate) fn medians(rounds: &[Figures]) -> Figures {
    let median = |figure: fn(&Figures) -> u64| {
        let mut values: Vec<u64> = rounds.iter().map(figure).collect();
        values.sort_unstable();
        values.get(values.len() / 2).copied().unwrap_or(0)
    };
    Figures {
        per_s: median(|round| round.per_s),
        p50_us: median(|round| round.p50_us),
        p99_us: median(|round| round.p99_us),
        max_us: rounds.iter().map(|round| round.max_us).max().unwrap_or(0),
    }
}

/// The ratio, to two decimals.
fn ratio(ours: u64, peer: u64) -> f64 {
    (ours as f64 / peer.max(1) as f64 * 100.0).round() / 100.0
}

fn kernel() -> String {
    let release = fs::read_to_string("/proc/sys/kernel/osrelease").unwrap_or_default();
    format!("kernel {}", release.trim())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_median_is_of_each_figure_by_itself_and_the_maximum_is_of_all() {
        let round = |per_s, p50_us, p99_us, max_us| Figures { per_s, p50_us, p99_us, max_us };
        let median = medians(&[round(3, 10, 9, 100), round(1, 30, 7, 900), round(2, 20, 8, 200)]);
        assert_eq!((median.per_s, median.p50_us, median.p99_us, median.max_us), (2, 20, 8, 900));
    }
}
