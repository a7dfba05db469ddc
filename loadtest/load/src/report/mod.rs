//! The result of a load test. Its JSON is public: add fields, and keep the existing ones.

mod chart;
mod figures;
mod html;
mod text;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

pub(crate) use figures::timeline;
pub(crate) use text::{duration_text, percent_text, rate_text};

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Report {
    /// Whether the run came to its end and met every threshold.
    pub passed: bool,
    pub stopped: bool,
    pub company: String,
    pub agents: u32,
    /// Media nodes that were called at the end.
    pub media_nodes: usize,
    /// When the calls began, in RFC 3339.
    pub started_at: String,
    pub thresholds: Vec<Check>,
    /// Of all calls; in a capacity search, of the highest step that passed.
    pub summary: Summary,
    pub capacity: Option<Capacity>,
    /// What a reader should know beside the figures.
    pub warnings: Vec<String>,
    /// The length of each interval of the timeline.
    pub interval_seconds: u64,
    /// The course of the run.
    pub timeline: Vec<Interval>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Check {
    /// Its key in the scenario.
    pub name: String,
    /// The limit, with its unit.
    pub limit: String,
    /// The measurement, with its unit.
    pub measured: String,
    pub passed: bool,
}

/// The figures of some calls. A time is absent when no call got so far.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Summary {
    /// Calls placed. Those that a stop cut short are in no other count.
    pub calls: u64,
    /// Calls that were talked to their end.
    pub completed: u64,
    /// Callers who hung up before an agent answered.
    pub abandoned: u64,
    pub failed: u64,
    pub failures: BTreeMap<String, u64>,
    /// From the first INVITE to the answer of a media node.
    pub setup_ms: Option<Percentiles>,
    /// From that answer until an agent's phone rang.
    pub ring_ms: Option<Percentiles>,
    /// From the first INVITE until an agent was connected.
    pub wait_ms: Option<Percentiles>,
    /// Of each conversation, the longest time in which a party did not hear the other.
    pub silence_ms: Option<Percentiles>,
    /// The share of audio frames that did not reach the other party.
    pub audio_loss_percent: Option<f64>,
    /// How much later than planned the generator placed the calls.
    pub lag_ms: Option<Percentiles>,
}

/// Nearest-rank percentiles of a duration, in milliseconds.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Percentiles {
    pub p50: f64,
    pub p95: f64,
    pub p99: f64,
    pub max: f64,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Interval {
    /// Callers who waited for an agent, on average.
    pub waiting: f64,
    /// Callers who talked to an agent, on average.
    pub talking: f64,
    pub summary: Summary,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Capacity {
    /// The highest rate that met the thresholds.
    pub calls_per_second: Option<f64>,
    /// Whether any step failed. If not, the capacity is above the search's range.
    pub limit_found: bool,
    /// In the order in which they were played.
    pub steps: Vec<Step>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Step {
    /// Calls a second.
    pub rate: f64,
    pub summary: Summary,
    pub thresholds: Vec<Check>,
}

impl Step {
    pub fn passed(&self) -> bool {
        self.thresholds.iter().all(|it| it.passed)
    }
}
