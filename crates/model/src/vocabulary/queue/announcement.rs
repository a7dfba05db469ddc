//! Announcements for callers in a queue.

use crate::vocabulary::{Millis, Timestamp};

/// Announcements of one queue, at most.
pub const ANNOUNCEMENTS_MAX: usize = 10;

/// An announcement that a queue plays to waiting callers, over the music on hold.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Announcement {
    /// Since the contact came to the queue.
    pub after_ms: Millis,
    /// How often from then on; zero for once.
    pub every_ms: Millis,
    /// Its name in the prompt library.
    pub prompt: String,
}

/// A variable part of an announcement, which no single prompt contains.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Spoken {
    Place,
    /// How long the caller will probably wait.
    Wait,
}

/// The variable part that this prompt name stands for; `None` for an ordinary prompt.
pub fn spoken(prompt: &str) -> Option<Spoken> {
    match prompt {
        "say/place" => Some(Spoken::Place),
        "say/wait" => Some(Spoken::Wait),
        _ => None,
    }
}

impl Announcement {
    /// When to repeat an announcement that was due at `due_at` and has been played by `now`. Missed repetitions are skipped.
    pub fn again(&self, due_at: Timestamp, now: Timestamp) -> Option<Timestamp> {
        let missed = now.since(due_at).0.max(0).checked_div(self.every_ms.0)?;
        Some(due_at + Millis((missed + 1) * self.every_ms.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_takes_longer_than_its_pause_is_not_said_without_end() {
        let every = |every_ms| Announcement {
            after_ms: Millis::ZERO,
            every_ms: Millis(every_ms),
            prompt: "wait".to_owned(),
        };
        for (every_ms, said_by, again) in [
            (0, 9_000, None),
            (10_000, 9_000, Some(11_000)),
            (10_000, 11_000, Some(21_000)),
            (10_000, 45_000, Some(51_000)),
        ] {
            let at = every(every_ms).again(Timestamp(1_000), Timestamp(said_by));
            assert_eq!(at, again.map(Timestamp), "every {every_ms} ms, said by {said_by}");
        }
    }
}
