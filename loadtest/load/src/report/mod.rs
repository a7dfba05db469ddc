//! The result of a load test. Its JSON is public: add fields, and keep the existing ones.

mod bottlenecks;
mod chart;
mod figures;
mod html;
mod processes;
mod run;
mod text;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::workload::Workload;

pub(crate) use run::{Run, WorkloadRun};
pub(crate) use text::{duration_text, percent_text, rate_text};

/// From and until, in seconds since the start of the run.
pub type Period = [f64; 2];

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Report {
    /// Whether the run came to its end and met every threshold.
    pub passed: bool,
    pub stopped: bool,
    pub company: String,
    pub agents: u32,
    /// Media nodes that were called at the end.
    pub media_nodes: usize,
    /// The start of the run, in RFC 3339. All timelines and periods count from it.
    pub started_at: String,
    pub thresholds: Vec<Check>,
    /// Of all inbound calls; in a capacity search, of the highest step that passed.
    pub summary: Summary,
    pub capacity: Option<Capacity>,
    /// What a reader should know beside the figures.
    pub warnings: Vec<String>,
    /// The length of each interval of the timeline.
    pub interval_seconds: u64,
    /// The course of the inbound calls; empty if the scenario has none.
    pub timeline: Vec<Interval>,
    /// The URL that was used, which a flag may have set in place of the scenario's.
    #[serde(default)]
    pub gateway: String,
    /// The generator's version.
    #[serde(default)]
    pub version: String,
    /// The text of the scenario file.
    #[serde(default)]
    pub scenario: String,
    pub chats: Option<WorkloadFigures>,
    pub campaign: Option<WorkloadFigures>,
    /// The cluster's processes that gave their metrics.
    #[serde(default)]
    pub processes: Vec<Process>,
    #[serde(default)]
    pub bottlenecks: Vec<Bottleneck>,
}

impl Report {
    /// The summary and the timeline of each workload that was played.
    fn workloads(&self) -> impl Iterator<Item = (Workload, &Summary, &[Interval])> {
        let calls =
            (!self.timeline.is_empty()).then_some((Workload::Calls, &self.summary, self.timeline.as_slice()));
        let others = [(Workload::Chats, &self.chats), (Workload::Campaign, &self.campaign)].into_iter();
        let others = others.filter_map(|(workload, it)| {
            it.as_ref().map(|it| (workload, &it.summary, it.timeline.as_slice()))
        });
        calls.into_iter().chain(others)
    }

    /// The thresholds that the run missed, or a step of its capacity search.
    fn missed(&self) -> impl Iterator<Item = &Check> {
        let of_steps = self.capacity.iter().flat_map(|it| &it.steps).flat_map(|it| &it.thresholds);
        self.thresholds.iter().chain(of_steps).filter(|it| !it.passed)
    }
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct WorkloadFigures {
    pub summary: Summary,
    pub timeline: Vec<Interval>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Process {
    /// Where it serves its metrics.
    pub address: String,
    /// Empty for a release that does not name them.
    pub services: Vec<String>,
    /// Several after an upgrade during the run.
    pub versions: Vec<String>,
    /// Of the whole run.
    pub summary: ProcessInterval,
    pub timeline: Vec<ProcessInterval>,
}

/// A process's means over a period. A figure is absent where nothing was measured.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub struct ProcessInterval {
    pub cpu_cores: Option<f64>,
    /// Threads that could run and had no processor.
    pub cpu_wait_threads: Option<f64>,
    pub context_switches_per_second: Option<f64>,
    /// The peak of resident memory.
    pub memory_mib: Option<f64>,
    /// Until a record was durable in the event log.
    pub append_ms: Option<f64>,
    /// From the proposal of a Raft command to its answer.
    pub raft_ms: Option<f64>,
}

/// Something that was exhausted or out of order.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Bottleneck {
    /// A code, such as `processor`.
    pub cause: String,
    /// The address of the process, if it is in one.
    pub process: Option<String>,
    pub description: String,
    /// How long it lasted in all.
    pub seconds: f64,
    /// Short gaps between them are closed.
    pub periods: Vec<Period>,
    /// Of the contacts that counted against a missed threshold, the share that coincided with it.
    pub breaches_percent: Option<f64>,
    /// Whether it is the likely limit of the run. At most the first one is.
    pub limiting: bool,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Check {
    /// Its key in the scenario.
    pub name: String,
    /// The limit, with its unit.
    pub limit: String,
    /// The limit as a number: in percent for a share, and in milliseconds for a time.
    pub limit_value: Option<f64>,
    /// The measurement, with its unit.
    pub measured: String,
    pub passed: bool,
}

/// The figures of some calls, chats or attempts of a campaign. A time is absent when none got so far.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Summary {
    /// Calls placed. Those that a stop cut short are in no other count.
    pub calls: u64,
    /// Calls that were talked to their end.
    pub completed: u64,
    /// Callers who hung up before an agent answered.
    pub abandoned: u64,
    pub failed: u64,
    /// Attempts that the lead did not answer. Shares leave them out.
    #[serde(default)]
    pub unanswered: u64,
    pub failures: BTreeMap<String, u64>,
    /// From the first INVITE to the answer of a media node.
    pub setup_ms: Option<Percentiles>,
    /// From that answer until an agent's phone rang.
    pub ring_ms: Option<Percentiles>,
    /// From the first INVITE until an agent was connected.
    pub wait_ms: Option<Percentiles>,
    /// Of each conversation, the longest time in which a party did not hear the other.
    pub silence_ms: Option<Percentiles>,
    /// Of each chat, the longest time until a message was shown to the other side.
    pub delivery_ms: Option<Percentiles>,
    /// From a lead's answer until it heard the agent.
    pub connect_ms: Option<Percentiles>,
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
    /// Contacts a second; absent in a campaign, whose pace the dialler sets.
    pub planned_rate: Option<f64>,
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
