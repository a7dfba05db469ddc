//! Builds the report from what a run has recorded.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Duration;

use super::bottlenecks::{Diagnosis, SLOW_MS};
use super::figures::{TimeAxis, timeline};
use super::{
    Bottleneck, Capacity, Check, Process, Report, Step, Summary, WorkloadFigures, duration_text, rate_text,
};
use crate::caller::CallRecord;
use crate::capacity;
use crate::metrics::ScrapedProcess;
use crate::plan::Schedule;
use crate::scenario::{CapacitySearch, Scenario};
use crate::thresholds::{Threshold, judge};
use crate::workload::Workload;

pub(super) const RATE_LIMITED: &str = "The gateway's limits refused chats. Raise gateway.visitor_messages_per_minute_max, \
    connection_count_max or requests_per_second_max.";

/// What was played of one workload.
#[derive(Default)]
pub(crate) struct WorkloadRun {
    pub records: Vec<CallRecord>,
    pub schedule: Schedule,
    /// Of a capacity search.
    pub steps: Vec<Step>,
}

pub(crate) struct Run<'a> {
    pub scenario: &'a Scenario,
    pub thresholds: &'a [Threshold],
    pub length: Duration,
    pub workloads: BTreeMap<Workload, WorkloadRun>,
    pub processes: BTreeMap<SocketAddr, ScrapedProcess>,
}

impl Run<'_> {
    /// Adds the figures and the verdict to a report that describes the run.
    pub(crate) fn complete(&self, mut report: Report) -> Report {
        let axis = TimeAxis::of(self.length);
        report.interval_seconds = axis.interval_seconds;
        for (&workload, run) in &self.workloads {
            let (mut summary, timeline) =
                (Summary::of(&run.records), timeline(&run.records, &run.schedule, axis));
            if let Some(lag) = summary.lag_ms.map(|it| it.p99).filter(|it| *it > SLOW_MS) {
                let (lag, unit) = (duration_text(lag), workload.unit());
                report.warnings.push(format!("The generator placed 1 % of the {unit} {lag} late or more. Give it more processors: the figures include its delays."));
            }
            if summary.failures.contains_key("http_429") {
                report.warnings.push(RATE_LIMITED.to_owned());
            }
            match &self.scenario.capacity {
                Some(search) => {
                    (summary, report.thresholds, report.capacity) = conclude(search, run.steps.clone())
                }
                None => report.thresholds.extend(judge(self.thresholds, workload, &summary)),
            }
            match workload {
                Workload::Calls => (report.summary, report.timeline) = (summary, timeline),
                Workload::Chats => report.chats = Some(WorkloadFigures { summary, timeline }),
                Workload::Campaign => report.campaign = Some(WorkloadFigures { summary, timeline }),
            }
        }
        report.passed = !report.stopped && report.thresholds.iter().all(|it| it.passed);
        report.processes =
            self.processes.iter().map(|(address, it)| Process::of(address.to_string(), it, axis)).collect();
        report.bottlenecks = self.diagnose(&report);
        report.processes.sort_by(|a, b| a.services.cmp(&b.services));
        report
    }

    fn records(&self, workload: Workload) -> impl Iterator<Item = &CallRecord> {
        self.workloads.get(&workload).into_iter().flat_map(|it| &it.records)
    }

    fn diagnose(&self, report: &Report) -> Vec<Bottleneck> {
        let missed =
            self.thresholds.iter().filter(|threshold| report.missed().any(|it| it.name == threshold.name));
        let breaches = missed.flat_map(|it| self.records(it.workload).filter_map(|record| it.breach(record)));
        let mut diagnosis = Diagnosis::new(breaches.collect());
        for (process, scraped) in report.processes.iter().zip(self.processes.values()) {
            diagnosis.add_process(process, scraped);
        }
        let voice = self.records(Workload::Calls).chain(self.records(Workload::Campaign));
        diagnosis.add_agents(Workload::Calls, self.scenario.agents, voice);
        if let Some(chats) = &self.scenario.chats {
            diagnosis.add_agents(
                Workload::Chats,
                chats.agents * chats.concurrency,
                self.records(Workload::Chats),
            );
        }
        diagnosis.add_generator(self.workloads.values().flat_map(|it| &it.records));
        diagnosis.conclude()
    }
}

/// The figures and checks of the highest step that passed, or else of the first.
fn conclude(search: &CapacitySearch, steps: Vec<Step>) -> (Summary, Vec<Check>, Option<Capacity>) {
    let best = capacity::highest(&steps);
    let rate = best.map(|it| it.rate);
    let (summary, mut checks) =
        best.or(steps.first()).map(|it| (it.summary.clone(), it.thresholds.clone())).unwrap_or_default();
    let required = search.required.unwrap_or(search.from);
    checks.push(Check {
        name: "capacity".to_owned(),
        limit: format!("at least {} calls/s", rate_text(required)),
        measured: rate.map_or_else(|| "less".to_owned(), |it| format!("{} calls/s", rate_text(it))),
        limit_value: Some(required),
        passed: rate.is_some_and(|it| it >= required),
    });
    (
        summary,
        checks,
        Some(Capacity { calls_per_second: rate, limit_found: steps.iter().any(|it| !it.passed()), steps }),
    )
}
