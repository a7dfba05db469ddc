//! At how many agents' phones a contact rings at once.

use crate::vocabulary::Millis;

/// Phones that ring for one contact at once, at most.
pub const RINGS_MAX: u32 = 32;

/// How many phones ring for a contact: some from the start, and more the longer it stays unanswered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ring {
    /// The number of phones that ring from the start.
    pub at_once: u32,
    /// The interval at which one more phone is added while the others keep ringing; zero for never.
    pub one_more_every_ms: Millis,
    /// The maximum number of phones ringing at once; equals `at_once` when none are added.
    pub most: u32,
}

impl Default for Ring {
    /// One after the other.
    fn default() -> Self {
        Self { at_once: 1, one_more_every_ms: Millis::ZERO, most: 1 }
    }
}

impl Ring {
    /// Whether more than one may ever ring at once.
    pub fn many(&self) -> bool {
        self.most > 1
    }

    /// How many phones may ring after ringing for `rung`.
    pub fn at(&self, rung: Millis) -> u32 {
        let added = rung.0.max(0).checked_div(self.one_more_every_ms.0).unwrap_or(0);
        self.at_once.saturating_add(u32::try_from(added).unwrap_or(u32::MAX)).min(self.most)
    }

    /// The ringing time at which the next phone is added, given `rung` so far; `None` when no more are added.
    pub fn next_after(&self, rung: Millis) -> Option<Millis> {
        let every = self.one_more_every_ms.0;
        let times = rung.0.max(0).checked_div(every)?;
        (self.at(rung) < self.most).then(|| Millis((times + 1) * every))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_more_rings_each_time_up_to_the_most() {
        let ring = Ring { at_once: 2, one_more_every_ms: Millis(5_000), most: 4 };
        for (rung, at, next) in [
            (-1, 2, Some(5_000)),
            (0, 2, Some(5_000)),
            (4_999, 2, Some(5_000)),
            (5_000, 3, Some(10_000)),
            (10_000, 4, None),
            (i64::MAX, 4, None),
        ] {
            assert_eq!(
                (ring.at(Millis(rung)), ring.next_after(Millis(rung))),
                (at, next.map(Millis)),
                "{rung}"
            );
        }
    }

    #[test]
    fn without_a_span_nobody_is_added() {
        for ring in [Ring::default(), Ring { at_once: 3, most: 3, ..Ring::default() }] {
            assert_eq!((ring.at(Millis(i64::MAX)), ring.next_after(Millis(0))), (ring.at_once, None));
        }
        assert!(!Ring::default().many());
    }
}
