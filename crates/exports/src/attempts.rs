//! The retry schedule and status of a delivery.

use serde::{Deserialize, Serialize};

/// Delay after each failed attempt, in milliseconds. The retries span a night and a morning, so that a server that was down
/// still gets the file and an operator can fix other faults at 9:00.
const AGAIN_AFTER_MS: [i64; 8] =
    [60_000, 5 * 60_000, 15 * 60_000, 3_600_000, 2 * 3_600_000, 4 * 3_600_000, 6 * 3_600_000, 8 * 3_600_000];
/// Maximum length of a stored reason, in characters.
const REASON_LENGTH_MAX: usize = 300;

/// The progress of a delivery. It is stored in this form, so the field names must not change.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Attempts {
    pub count: u32,
    /// Unix milliseconds of the last one; zero before the first.
    pub last_at_ms: i64,
    pub state: State,
}

#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    #[default]
    Waiting,
    Delivered,
    /// The last attempt failed, and another one follows.
    Retrying {
        /// Unix milliseconds.
        at_ms: i64,
        reason: String,
    },
    Failed {
        reason: String,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    /// In words, for the person who asked for the delivery.
    pub reason: String,
    /// Whether the failure is transient, so that a retry may succeed.
    pub passing: bool,
}

impl Attempts {
    /// The progress after an attempt with this outcome.
    #[must_use]
    pub fn after(&self, outcome: Result<(), Failure>, now_ms: i64) -> Self {
        let again_after = AGAIN_AFTER_MS.get(self.count as usize);
        let state = match (outcome, again_after) {
            (Ok(()), _) => State::Delivered,
            (Err(failure), Some(after)) if failure.passing => {
                State::Retrying { at_ms: now_ms.saturating_add(*after), reason: short(&failure.reason) }
            }
            (Err(failure), _) => State::Failed { reason: short(&failure.reason) },
        };
        Self { count: self.count.saturating_add(1), last_at_ms: now_ms, state }
    }

    /// When the next attempt is due, in Unix milliseconds; `None` when none is.
    pub fn next_at_ms(&self) -> Option<i64> {
        match &self.state {
            State::Waiting => Some(0),
            State::Retrying { at_ms, .. } => Some(*at_ms),
            State::Delivered | State::Failed { .. } => None,
        }
    }

    /// Why the last attempt failed; empty when it did not.
    pub fn reason(&self) -> &str {
        match &self.state {
            State::Retrying { reason, .. } | State::Failed { reason } => reason,
            State::Waiting | State::Delivered => "",
        }
    }
}

/// Shortens a reason to one line. Servers may send whole pages.
fn short(reason: &str) -> String {
    let line: String = reason.split_whitespace().collect::<Vec<_>>().join(" ");
    line.chars().filter(|it| !it.is_control()).take(REASON_LENGTH_MAX).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failure(passing: bool) -> Result<(), Failure> {
        Err(Failure { reason: "connection\r\n refused".to_owned(), passing })
    }

    #[test]
    fn a_delivery_is_tried_for_a_day_and_then_given_up() {
        let (mut attempts, mut now, mut minutes) = (Attempts::default(), 1_000, Vec::new());
        assert_eq!(attempts.next_at_ms(), Some(0));
        while attempts.next_at_ms().is_some() {
            attempts = attempts.after(failure(true), now);
            if let State::Retrying { at_ms, .. } = attempts.state {
                minutes.push((at_ms - now) / 60_000);
                now = at_ms;
            }
        }
        assert_eq!(minutes, [1, 5, 15, 60, 120, 240, 360, 480]);
        assert_eq!(attempts.state, State::Failed { reason: "connection refused".to_owned() });
        assert_eq!((attempts.count, attempts.last_at_ms), (9, now));
    }

    #[test]
    fn what_cannot_succeed_later_is_not_tried_again() {
        let attempts = Attempts::default().after(failure(false), 5);
        assert_eq!((attempts.next_at_ms(), attempts.reason()), (None, "connection refused"));
    }

    #[test]
    fn a_success_ends_the_attempts() {
        let attempts = Attempts::default().after(failure(true), 5).after(Ok(()), 60_005);
        assert_eq!(attempts, Attempts { count: 2, last_at_ms: 60_005, state: State::Delivered });
        assert_eq!((attempts.next_at_ms(), attempts.reason()), (None, ""));
    }
}
