//! Durations, distributions of durations, and percentages, as a scenario writes them.

use std::time::Duration;

use serde::Deserialize;
use trunkline_model::kernel::Rng;
use trunkline_replay::random::{exponential, uniform};

pub(crate) const SPAN_MAX: Duration = Duration::from_secs(7 * 24 * 3600);
/// An exponential duration is cut off at this multiple of its mean, so that a run ends. That lowers the mean by 0.7 %.
const MEANS_MAX: f64 = 5.0;

/// A duration, such as `250ms` or `1m30s`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Span(pub Duration);

impl TryFrom<String> for Span {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        span(&text).map(Self)
    }
}

pub(crate) fn span(text: &str) -> Result<Duration, String> {
    let parsed = text.trim().parse::<jiff::SignedDuration>().ok().and_then(|it| Duration::try_from(it).ok());
    parsed
        .filter(|it| *it <= SPAN_MAX)
        .ok_or_else(|| format!("`{text}` is not a duration of up to 168h: expected as 250ms, 4s or 1m30s"))
}

/// A percentage from 0 to 100, such as `0.5 %`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Percent(pub f64);

impl TryFrom<String> for Percent {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        percent(&text).map(Self)
    }
}

pub(crate) fn percent(text: &str) -> Result<f64, String> {
    let number = text.trim().strip_suffix('%').and_then(|it| it.trim().parse::<f64>().ok());
    number
        .filter(|it| (0.0..=100.0).contains(it))
        .ok_or_else(|| format!("`{text}` is not a percentage: expected as 0.5 % or 100 %"))
}

/// How durations vary: `20s`, `10s-30s` or `exponential 20s`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub(crate) enum Distribution {
    Uniform(Duration, Duration),
    Exponential(Duration),
}

impl TryFrom<String> for Distribution {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let bad = |_| format!("`{text}` is not a duration: expected as 20s, 10s-30s or exponential 20s");
        if let Some(mean) = text.strip_prefix("exponential ") {
            return span(mean).map(Self::Exponential).map_err(bad);
        }
        let (low, high) = text.split_once('-').unwrap_or((&text, &text));
        let (low, high) = (span(low).map_err(bad)?, span(high).map_err(bad)?);
        if low > high {
            return Err(format!("`{text}` ends before it begins"));
        }
        Ok(Self::Uniform(low, high))
    }
}

impl Distribution {
    pub(crate) const fn fixed(seconds: u64) -> Self {
        Self::Uniform(Duration::from_secs(seconds), Duration::from_secs(seconds))
    }

    pub(crate) fn mean(self) -> Duration {
        match self {
            Self::Uniform(low, high) => (low + high) / 2,
            Self::Exponential(mean) => mean,
        }
    }

    pub(crate) fn draw(self, rng: &mut Rng) -> Duration {
        match self {
            Self::Uniform(low, high) => low + high.saturating_sub(low).mul_f64(uniform(rng)),
            Self::Exponential(mean) => mean.mul_f64(exponential(rng, 1.0).clamp(0.0, MEANS_MAX)),
        }
    }
}
