//! Turns the scraped metrics of a process into figures.

use super::figures::{TimeAxis, overlap, round};
use super::{Period, Process, ProcessInterval};
use crate::metrics::{Sample, ScrapedProcess};

/// A rate over a shorter window, such as the last of a run, is mostly the scrape's own work.
pub(super) const WINDOW_SECONDS_MIN: f64 = 0.4;

/// The time between two answered scrapes of a process.
pub(super) struct Window {
    pub period: Period,
    pub before: Sample,
    pub after: Sample,
}

impl Window {
    /// Without those in which the process restarted, and its counters with it.
    pub(super) fn all(process: &ScrapedProcess) -> Vec<Self> {
        let answered = || process.samples.iter().filter_map(|(at, sample)| Some((*at, (*sample)?)));
        let pairs = answered().zip(answered().skip(1));
        let windows = pairs.map(|((from, before), (to, after))| Self { period: [from, to], before, after });
        windows.filter(|it| it.seconds() > 0.0 && !restarted(&it.before, &it.after)).collect()
    }

    pub(super) fn seconds(&self) -> f64 {
        self.period[1] - self.period[0]
    }

    pub(super) fn increase(&self, counter: fn(&Sample) -> f64) -> f64 {
        (counter(&self.after) - counter(&self.before)).max(0.0)
    }

    /// The increase in a second.
    pub(super) fn rate(&self, counter: fn(&Sample) -> Option<f64>) -> Option<f64> {
        Some((counter(&self.after)? - counter(&self.before)?).max(0.0) / self.seconds())
    }
}

pub(super) fn restarted(before: &Sample, after: &Sample) -> bool {
    after.cpu_seconds < before.cpu_seconds || after.append_count < before.append_count
}

impl ProcessInterval {
    /// Each window counts with the part of it that is in the period.
    pub(super) fn of(windows: &[Window], period: Period) -> Self {
        let parts = || windows.iter().map(|it| (it, overlap(it.period, period))).filter(|it| it.1 > 0.0);
        let mean = |pairs: &mut dyn Iterator<Item = (f64, f64)>| {
            let (sum, weight) = pairs.fold((0.0, 0.0), |all, it| (all.0 + it.0, all.1 + it.1));
            (weight > 0.0).then(|| round(sum / weight))
        };
        let rate = |counter: fn(&Sample) -> Option<f64>| {
            let measurable = parts().filter(|(it, _)| it.seconds() >= WINDOW_SECONDS_MIN);
            mean(&mut measurable.filter_map(|(it, seconds)| Some((it.rate(counter)? * seconds, seconds))))
        };
        let mean_ms = |sum: fn(&Sample) -> f64, count: fn(&Sample) -> f64| {
            mean(&mut parts().map(|(it, seconds)| {
                let share = seconds / it.seconds();
                (1000.0 * share * it.increase(sum), share * it.increase(count))
            }))
        };
        Self {
            cpu_cores: rate(|it| Some(it.cpu_seconds)),
            cpu_wait_threads: rate(|it| it.cpu_wait_seconds),
            context_switches_per_second: rate(|it| it.context_switch_count),
            memory_mib: parts().map(|(it, _)| (it.after.memory_bytes / 1_048_576.0).round()).reduce(f64::max),
            append_ms: mean_ms(|it| it.append_seconds, |it| it.append_count),
            raft_ms: mean_ms(|it| it.command_seconds, |it| it.command_count),
        }
    }
}

impl Process {
    pub(super) fn of(address: String, scraped: &ScrapedProcess, axis: TimeAxis) -> Self {
        let windows = Window::all(scraped);
        Self {
            address,
            services: scraped.services.clone(),
            versions: scraped.versions.iter().cloned().collect(),
            summary: ProcessInterval::of(&windows, [0.0, f64::MAX]),
            timeline: axis.periods().map(|period| ProcessInterval::of(&windows, period)).collect(),
        }
    }

    /// Such as `media 10.0.0.7:7590`.
    pub(super) fn label(&self) -> String {
        match self.services.len() {
            0 => self.address.clone(),
            1 | 2 => format!("{} {}", self.services.join(", "), self.address),
            count => format!("{} ({count} services)", self.address),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn counters_become_rates_of_intervals_and_a_restart_leaves_a_gap() {
        let sample = |cpu_seconds, append_count, append_seconds| {
            Some(Sample { cpu_seconds, append_seconds, append_count, ..Sample::default() })
        };
        let samples = vec![
            (0.0, sample(100.0, 0.0, 0.0)),
            (1.5, sample(101.5, 3.0, 0.03)),
            (2.0, sample(101.5, 4.0, 0.06)),
            (2.5, None),
            (3.0, sample(1.0, 0.0, 0.0)),
            (4.0, sample(1.25, 0.0, 0.0)),
        ];
        let scraped = ScrapedProcess { samples, ..ScrapedProcess::default() };
        let process = Process::of(String::new(), &scraped, TimeAxis::of(Duration::from_millis(3_900)));
        let seen: Vec<_> = process.timeline.iter().map(|it| (it.cpu_cores, it.append_ms)).collect();
        assert_eq!(
            seen,
            [(Some(1.0), Some(10.0)), (Some(0.5), Some(20.0)), (None, None), (Some(0.25), None)]
        );
        assert_eq!((process.summary.cpu_cores, process.summary.cpu_wait_threads), (Some(0.583), None));
    }
}
