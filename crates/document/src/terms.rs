//! SLA terms and retention in a configuration document.

use trunkline_model::vocabulary::{
    CountedWhen, Millis, ServiceLevel, Term, TermMetric, TermPeriod, Treatment,
};

use super::lower::Lower;
use super::scalars;
use super::schema::{self, Text};

const DAY: i64 = 86_400_000;

/// When the parts of a company's contacts are deleted.
#[derive(Default)]
pub(super) struct Retention {
    pub personal_day_count: u32,
    pub contact_day_count: u32,
    pub recording_day_count: u32,
    pub recordings_held: bool,
}

impl Lower {
    pub(super) fn term(&mut self, at: &str, node: &schema::Term) -> Term {
        let known = self.one_of(at, "metric", Some(&node.metric), &TermMetric::ALL, TermMetric::as_str);
        let metric = known.unwrap_or(TermMetric::ServiceLevel);
        let period = self.one_of(at, "period", Some(&node.period), &TermPeriod::ALL, TermPeriod::as_str);
        let mut term = Term {
            queues: node
                .queues
                .iter()
                .enumerate()
                .map(|(place, node)| self.id(at, &format!("queues[{place}]"), node))
                .collect(),
            calendar_id: node.calendar.as_ref().map(|node| self.id(at, "calendar", node)),
            service_level: self.service_level(at, node),
            counted_when: self
                .one_of(
                    at,
                    "counted_when",
                    node.counted_when.as_ref(),
                    &CountedWhen::ALL,
                    CountedWhen::as_str,
                )
                .unwrap_or(CountedWhen::Entered),
            ..Term::new(&self.text(at, "name", &node.name), metric, period.unwrap_or(TermPeriod::Month))
        };
        // Check that the keys fit together only when the metric is known.
        if known.is_some() {
            self.target(at, node, &mut term);
            self.belongs(at, node, metric);
        }
        term
    }

    fn target(&mut self, at: &str, node: &schema::Term, term: &mut Term) {
        let (path, metric) = (format!("{at}.target"), term.metric.as_str());
        if term.metric.share() {
            term.target_basis_points = self.read(path, &node.target, 1, |text| {
                scalars::percent(text).map_err(|why| format!("{metric} is a share: {why}"))
            });
        } else {
            term.target_ms = self.read(path, &node.target, Millis(1), |text| {
                scalars::span(text).map_err(|why| format!("{metric} is a time: {why}"))
            });
        }
        match (&node.interval_target, term.metric) {
            (Some(node), TermMetric::IntervalsKept) => {
                term.interval_basis_points =
                    self.read(format!("{at}.interval_target"), node, 1, scalars::percent);
            }
            (None, TermMetric::IntervalsKept) => {
                self.problem(format!("{at}.interval_target"), "key `interval_target` is missing");
            }
            (Some(node), _) => self.foreign(at, "interval_target", node, metric),
            (None, _) => {}
        }
    }

    /// A key that would change nothing is a mistake.
    fn belongs(&mut self, at: &str, node: &schema::Term, metric: TermMetric) {
        if let TermMetric::ServiceLevel | TermMetric::IntervalsKept = metric {
            return;
        }
        let short = node.short_abandons.as_ref().filter(|_| metric != TermMetric::Abandonment);
        for (key, node) in [
            ("definition", node.definition.as_ref()),
            ("threshold", node.threshold.as_ref().filter(|_| !metric.has_threshold())),
            ("short_abandons", short),
            ("abandons", node.abandons.as_ref()),
            ("flow_outs", node.flow_outs.as_ref()),
            ("callbacks", node.callbacks.as_ref()),
        ] {
            if let Some(node) = node {
                self.foreign(at, key, node, metric.as_str());
            }
        }
    }

    fn foreign(&mut self, at: &str, key: &str, node: &Text, metric: &str) {
        self.text(at, key, node);
        self.problem(format!("{at}.{key}"), format!("{metric} does not depend on {key}: leave it out"));
    }

    fn service_level(&mut self, at: &str, node: &schema::Term) -> ServiceLevel {
        let preset = node.definition.as_ref().map_or(ServiceLevel::DEFAULT, |node| {
            self.read(format!("{at}.definition"), node, ServiceLevel::DEFAULT, |text| {
                ServiceLevel::preset(text).ok_or_else(|| {
                    let names = ServiceLevel::PRESETS.map(|(name, _)| name).join(", ");
                    format!("`{text}` is not a definition of service level: expected one of {names}")
                })
            })
        });
        let mut treatment = |key: &str, node: &Option<Text>, otherwise| {
            self.one_of(at, key, node.as_ref(), &Treatment::ALL, Treatment::as_str).unwrap_or(otherwise)
        };
        let abandons = treatment("abandons", &node.abandons, preset.abandons);
        let flow_outs = treatment("flow_outs", &node.flow_outs, preset.flow_outs);
        let callbacks = treatment("callbacks", &node.callbacks, preset.callbacks);
        ServiceLevel {
            threshold_ms: self.span_or(at, "threshold", node.threshold.as_ref(), preset.threshold_ms),
            short_ms: self.span_or(at, "short_abandons", node.short_abandons.as_ref(), preset.short_ms),
            abandons,
            flow_outs,
            callbacks,
        }
    }

    /// One of the words of a closed list; `None` when absent or not among them.
    pub(super) fn one_of<T: Copy>(
        &mut self,
        at: &str,
        key: &str,
        node: Option<&Text>,
        all: &[T],
        as_str: impl Fn(T) -> &'static str,
    ) -> Option<T> {
        self.read(format!("{at}.{key}"), node?, None, |text| {
            let known = all.iter().copied().find(|it| as_str(*it) == text);
            known.map(Some).ok_or_else(|| {
                let words: Vec<&str> = all.iter().map(|it| as_str(*it)).collect();
                format!("`{text}` is not one of {}", words.join(", "))
            })
        })
    }

    /// When the parts of a company's contacts are deleted.
    pub(super) fn retention(&mut self, at: &str, node: &schema::Retention) -> Retention {
        let mut days = |key: &str, node: Option<&Text>| {
            let Some(node) = node else { return 0 };
            self.read(format!("{at}.{key}"), node, 0, |text| {
                let span = scalars::span(text)?;
                let days = u32::try_from(span.0 / DAY).ok().filter(|_| span.0 % DAY == 0);
                days.ok_or_else(|| format!("`{text}` is not a number of whole days: expected as 90d"))
            })
        };
        Retention {
            personal_day_count: days("personal", node.personal.as_ref()),
            contact_day_count: days("contacts", node.contacts.as_ref()),
            recording_day_count: days("recordings", node.recordings.as_ref()),
            recordings_held: self
                .one_of(at, "hold", node.hold.as_ref(), &[false, true], |it| if it { "yes" } else { "no" })
                .unwrap_or_default(),
        }
    }
}
