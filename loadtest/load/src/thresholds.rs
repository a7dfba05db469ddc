//! Upper limits on the figures of a run.

use crate::quantity::{percent, span};
use crate::report::{Check, Percentiles, Summary, duration_text, percent_text};

#[derive(Debug, Clone)]
pub(crate) struct Threshold {
    pub name: String,
    figure: Figure,
    /// In percent, or in milliseconds.
    limit: f64,
}

#[derive(Debug, Clone, Copy)]
enum Figure {
    Share(fn(&Summary) -> Option<f64>),
    Time(fn(&Summary) -> Option<Percentiles>, fn(Percentiles) -> f64),
}

impl Figure {
    fn named(name: &str) -> Option<Self> {
        Some(match name.rsplit_once('_').unwrap_or((name, "")) {
            ("failed", "") => Self::Share(|it| it.percent(it.failed)),
            ("abandoned", "") => Self::Share(|it| it.percent(it.abandoned)),
            ("audio", "loss") => Self::Share(|it| it.audio_loss_percent),
            (time, statistic) => Self::Time(
                match time {
                    "setup" => |it| it.setup_ms,
                    "ring" => |it| it.ring_ms,
                    "wait" => |it| it.wait_ms,
                    "silence" => |it| it.silence_ms,
                    _ => return None,
                },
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
    pub(crate) fn parse(name: &str, limit: &str) -> Result<Self, String> {
        let figure = Figure::named(name).ok_or(
            "expected failed, abandoned, audio_loss, or setup, ring, wait or silence with _p50, _p95, _p99 or _max",
        )?;
        let limit = match figure {
            Figure::Share(_) => percent(limit)?,
            Figure::Time(..) => span(limit)?.as_secs_f64() * 1000.0,
        };
        Ok(Self { name: name.to_owned(), figure, limit })
    }

    pub(crate) fn needs_audio(&self) -> bool {
        self.name == "audio_loss" || self.name.starts_with("silence_")
    }

    /// A figure that could not be measured misses its threshold.
    fn check(&self, summary: &Summary) -> Check {
        let (measured, text): (Option<f64>, fn(f64) -> String) = match self.figure {
            Figure::Share(of) => (of(summary), percent_text),
            Figure::Time(of, statistic) => (of(summary).map(statistic), duration_text),
        };
        Check {
            name: self.name.clone(),
            limit: format!("at most {}", text(self.limit)),
            measured: measured.map_or_else(|| "nothing".to_owned(), text),
            passed: measured.is_some_and(|it| it <= self.limit),
        }
    }
}

/// Checks every threshold. A run in which no caller reached an agent fails, whatever its thresholds.
pub(crate) fn judge(thresholds: &[Threshold], summary: &Summary) -> Vec<Check> {
    let mut checks: Vec<Check> = thresholds.iter().map(|it| it.check(summary)).collect();
    if summary.completed == 0 {
        let (name, limit, measured) = ("completed".to_owned(), "at least 1".to_owned(), "0".to_owned());
        checks.push(Check { name, limit, measured, passed: false });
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
            let checks = judge(&[Threshold::parse(name, limit).unwrap()], &summary);
            assert_eq!(checks.iter().map(|it| it.passed).collect::<Vec<_>>(), [passed], "{name} {limit}");
        }
        let unanswered = Summary { calls: 9, abandoned: 9, ..Summary::default() };
        assert!(judge(&[], &unanswered).iter().any(|it| !it.passed));
    }
}
