//! Upper limits on the figures of a run.

use std::time::Duration;

use crate::caller::{CallRecord, Failure, Outcome};
use crate::quantity::{percent, span};
use crate::report::{Check, Percentiles, Period, Summary, duration_text, percent_text};
use crate::workload::{Timing, Workload};

#[derive(Debug, Clone)]
pub(crate) struct Threshold {
    pub workload: Workload,
    /// As in the report, such as `chats.wait_p95`.
    pub name: String,
    figure: Figure,
    /// In percent, or in milliseconds.
    limit: f64,
}

#[derive(Debug, Clone, Copy)]
enum Figure {
    Failed,
    Abandoned,
    AudioLoss,
    Time(Timing, fn(Percentiles) -> f64),
}

/// A contact that counted against a threshold.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Breach {
    pub workload: Workload,
    /// The cause lies in this period.
    pub period: Period,
    /// How much of the period the customer waited; 0 for a failure, which takes only a moment.
    pub delay_seconds: f64,
    /// Whether the customer waited for an agent.
    pub queued: bool,
}

impl Figure {
    fn named(workload: Workload, name: &str) -> Option<Self> {
        Some(match name.rsplit_once('_').unwrap_or((name, "")) {
            ("failed", "") => Self::Failed,
            ("abandoned", "") => Self::Abandoned,
            ("audio", "loss") if workload != Workload::Chats => Self::AudioLoss,
            (time, statistic) => Self::Time(
                *workload.timings().iter().find(|it| it.name() == time)?,
                match statistic {
                    "p50" => |it| it.p50,
                    "p95" => |it| it.p95,
                    "p99" => |it| it.p99,
                    "max" => |it| it.max,
                    _ => return None,
                },
            ),
        })
    }
}

impl Threshold {
    pub(crate) fn parse(workload: Workload, name: &str, limit: &str) -> Result<Self, String> {
        let figure = Figure::named(workload, name).ok_or_else(|| {
            let audio = if workload == Workload::Chats { "" } else { " audio_loss," };
            let times: Vec<&str> = workload.timings().iter().map(|it| it.name()).collect();
            format!(
                "expected failed, abandoned,{audio} or one of {} with _p50, _p95, _p99 or _max",
                times.join(", ")
            )
        })?;
        let limit = match figure {
            Figure::Failed | Figure::Abandoned | Figure::AudioLoss => percent(limit)?,
            Figure::Time(..) => span(limit)?.as_secs_f64() * 1000.0,
        };
        Ok(Self { workload, name: workload.key(name), figure, limit })
    }

    /// Whether it needs inbound calls with audio.
    pub(crate) fn needs_audio(&self) -> bool {
        self.name == "audio_loss" || self.name.starts_with("silence_")
    }

    /// A figure that could not be measured misses its threshold.
    fn check(&self, summary: &Summary) -> Check {
        let (measured, text): (Option<f64>, fn(f64) -> String) = match self.figure {
            Figure::Failed => (summary.percent(summary.failed), percent_text),
            Figure::Abandoned => (summary.percent(summary.abandoned), percent_text),
            Figure::AudioLoss => (summary.audio_loss_percent, percent_text),
            Figure::Time(timing, statistic) => (timing.percentiles(summary).map(statistic), duration_text),
        };
        Check {
            name: self.name.clone(),
            limit: format!("at most {}", text(self.limit)),
            limit_value: Some(self.limit),
            measured: measured.map_or_else(|| "nothing".to_owned(), text),
            passed: measured.is_some_and(|it| it <= self.limit),
        }
    }

    pub(crate) fn breach(&self, record: &CallRecord) -> Option<Breach> {
        let (zero, whole) = (Duration::ZERO, [Duration::ZERO, record.length]);
        let (phase, delay, queued) = match self.figure {
            // These failures name their own cause.
            Figure::Failed
                if matches!(record.outcome, Outcome::Failed(Failure::Http(429) | Failure::Generator)) =>
            {
                return None;
            }
            Figure::Failed => matches!(record.outcome, Outcome::Failed(_)).then_some((whole, zero, false))?,
            Figure::Abandoned => {
                (record.outcome == Outcome::Abandoned).then_some((whole, record.length, true))?
            }
            Figure::AudioLoss => {
                record.quality.filter(|it| {
                    100.0 * f64::from(it.lost_count) > self.limit * f64::from(it.expected_count)
                })?;
                (Timing::Silence.phase(record), zero, false)
            }
            Figure::Time(timing, _) => {
                let delay = timing.of(record).filter(|it| 1000.0 * it.as_secs_f64() > self.limit)?;
                (timing.phase(record), delay, matches!(timing, Timing::Ring | Timing::Wait))
            }
        };
        let period = phase.map(|it| (record.began + it).as_secs_f64());
        Some(Breach { workload: self.workload, period, delay_seconds: delay.as_secs_f64(), queued })
    }
}

/// Checks the thresholds of a workload. One in which no customer was served fails, whatever its thresholds.
pub(crate) fn judge(thresholds: &[Threshold], workload: Workload, summary: &Summary) -> Vec<Check> {
    let own = thresholds.iter().filter(|it| it.workload == workload);
    let mut checks: Vec<Check> = own.map(|it| it.check(summary)).collect();
    if summary.completed == 0 {
        let (name, limit, measured) = (workload.key("completed"), "at least 1".to_owned(), "0".to_owned());
        checks.push(Check { name, limit, limit_value: Some(1.0), measured, passed: false });
    }
    checks
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_threshold_holds_up_to_its_limit_and_only_with_a_measurement() {
        let setup_ms = Some(Percentiles { p50: 5.0, p95: 100.0, p99: 250.0, max: 900.0 });
        let summary = Summary { calls: 200, completed: 199, failed: 1, setup_ms, ..Summary::default() };
        for (name, limit, passed) in [
            ("failed", "0.5 %", true),
            ("failed", "0.4%", false),
            ("abandoned", "0 %", true),
            ("setup_p99", "250ms", true),
            ("setup_max", "250ms", false),
            ("wait_p50", "1h", false),
        ] {
            let checks =
                judge(&[Threshold::parse(Workload::Calls, name, limit).unwrap()], Workload::Calls, &summary);
            assert_eq!(checks.iter().map(|it| it.passed).collect::<Vec<_>>(), [passed], "{name} {limit}");
        }
        let unanswered = Summary { calls: 9, abandoned: 9, ..Summary::default() };
        assert!(judge(&[], Workload::Calls, &unanswered).iter().any(|it| !it.passed));
    }

    #[test]
    fn a_campaign_is_judged_by_its_own_thresholds_and_its_answered_calls() {
        let thresholds =
            [Workload::Calls, Workload::Campaign].map(|it| Threshold::parse(it, "abandoned", "3 %").unwrap());
        let summary =
            Summary { calls: 200, unanswered: 100, completed: 96, abandoned: 4, ..Summary::default() };
        let checks = judge(&thresholds, Workload::Campaign, &summary);
        let seen: Vec<_> =
            checks.iter().map(|it| (it.name.as_str(), it.measured.as_str(), it.passed)).collect();
        assert_eq!(seen, [("campaign.abandoned", "4 %", false)]);
    }

    #[test]
    fn a_breach_lies_in_the_part_of_the_contact_that_was_too_slow() {
        let [setup, ring, wait, delivery] = [1, 2, 4, 3].map(|it| Some(Duration::from_secs(it)));
        let begun = CallRecord::new(Duration::from_secs(10), Duration::ZERO);
        let record = CallRecord { setup, ring, wait, delivery, length: Duration::from_secs(9), ..begun };
        for (name, limit, expected) in [
            ("setup_p99", "1s", None),
            ("setup_p99", "999ms", Some(([10.0, 11.0], 1.0, false))),
            ("ring_p50", "1s", Some(([11.0, 13.0], 2.0, true))),
            ("delivery_max", "1s", Some(([14.0, 19.0], 3.0, false))),
            ("failed", "0 %", None),
        ] {
            let breach = Threshold::parse(Workload::Chats, name, limit).unwrap().breach(&record);
            assert_eq!(breach.map(|it| (it.period, it.delay_seconds, it.queued)), expected, "{name}");
        }
    }
}
