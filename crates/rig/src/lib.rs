//! Starts clusters, callers and phones, and queries the gateway: for tests, benchmarks, chaos and the demo.
//!
//! | what | where |
//! |---|---|
//! | a cluster: all services in one process, a process a service over Apache Kafka, or the voters of agent-state alone | [`Cluster`] |
//! | one process of it: where it answers and logs; kill, pause, start again | [`Process`] |
//! | the command line on a data directory | [`Trunkline`] |
//! | callers and phones, played by sipp | [`sipp`]; what callers say and hear, [`AudioProbe`] |
//! | REST, metrics and health | [`http`] |
//! | waiting for what must happen | [`until`] |
//! | the figures of a bench and their bars | [`BenchVerdict`] |
//!
//! Everything listens on loopback, on exclusively allocated [`Ports`]. Processes started through a [`ClusterGuard`] or a
//! [`sipp::Sipp`] end with the program that started them.

mod audio_probe;
mod brokers;
mod caught_up;
mod cluster;
mod directory_lock;
pub mod http;
mod layout;
mod machine;
mod midnight;
mod ports;
mod process;
mod secure;
pub mod sipp;
mod site;
mod spread;
mod trunkline;
mod verdict;
mod voters;
mod wait;
pub mod webrtc;

use std::time::{SystemTime, UNIX_EPOCH};

pub use self::audio_probe::{AudioProbe, ReceivedAudio, tone_share};
pub use self::brokers::{Broker, Brokers};
pub use self::caught_up::caught_up;
pub use self::cluster::{Cluster, ClusterGuard, Shape, clear};
pub use self::directory_lock::DirectoryLock;
pub use self::layout::Place;
pub use self::machine::machine;
pub use self::midnight::wait_for_midnight;
pub use self::ports::Ports;
pub use self::process::{Process, State, children_cpu_ms, cpu_ms, memory_kib_max};
pub use self::secure::ADMIN;
pub use self::site::{PartitionDirection, SITES, join_sites, tell_sites_apart};
pub use self::spread::{CELL_OWNERS, spread};
pub use self::trunkline::{Output, Trunkline, beside_us};
pub use self::verdict::{Bar, BenchVerdict};
pub use self::wait::{PATIENCE, until, within};

#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct Failure(String);

impl Failure {
    pub fn new(what: impl std::fmt::Display) -> Self {
        Self(what.to_string())
    }
}

impl From<std::io::Error> for Failure {
    fn from(error: std::io::Error) -> Self {
        Self::new(error)
    }
}

/// Resolves on Ctrl-C or SIGTERM. A program that then returns drops its guards, which ends every process.
pub async fn interrupted() {
    use tokio::signal::unix::{SignalKind, signal};
    let Ok(mut terminate) = signal(SignalKind::terminate()) else { return std::future::pending().await };
    tokio::select! {
        _ = tokio::signal::ctrl_c() => {}
        _ = terminate.recv() => {}
    }
}

pub fn unix_ms() -> i64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(since.as_millis()).unwrap_or(i64::MAX)
}
