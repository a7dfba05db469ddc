//! The time by which a process may delete what has expired (docs/adr/0118-deletion-needs-the-agreed-time.md).

use std::time::{Duration, Instant};

use trunkline_model::vocabulary::{Millis, Timestamp};

use super::millis;

/// A shorter gap counts at once, so that a long weekend without power delays nothing.
const JUMP_MAX: Millis = Millis(4 * Millis::DAY.0);

/// A time that has passed by agent-state's clock and by this machine's. Only a process with a lease gets one, from
/// [`Clock::agreed`](super::Clock::agreed). Whatever deletes by age takes this type.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AgreedTime(Timestamp);

impl AgreedTime {
    pub(super) fn of_manual_clock(now: Timestamp) -> Self {
        Self(now)
    }

    pub fn get(self) -> Timestamp {
        self.0
    }

    /// An earlier time, such as the start of a retention period. A later one gives this one.
    pub fn back_to(self, at: Timestamp) -> Self {
        Self(at.min(self.0))
    }
}

/// What the leases of a process have said about the time.
#[derive(Debug, Default)]
pub(super) struct Agreement {
    /// The last time that counted, and when it was told.
    trusted: Option<(Timestamp, Instant)>,
    /// The last agreed time, and when the last lease ends.
    agreed: Option<(Timestamp, Instant)>,
    /// A jump that does not count yet, and when it was first seen.
    jump: Option<(Millis, Instant)>,
    jump_wait: Duration,
}

impl Agreement {
    pub fn new(last_agreed: Option<Timestamp>, now: Instant, jump_wait: Duration) -> Self {
        Self { trusted: last_agreed.map(|at| (at, now)), jump_wait, ..Self::default() }
    }

    /// A single process has no other clock to compare with, and a faulty time server misleads all machines. So after a jump the
    /// earlier time goes on for a while.
    pub fn confirm(&mut self, at: Timestamp, now: Instant, ttl: Millis) {
        let expected = self.trusted.map_or(at, |(then, since)| then + Millis(millis(now - since)));
        let (by, seen_at) = (at.since(expected), self.jump.map_or(now, |(_, seen_at)| seen_at));
        self.jump = (by > JUMP_MAX && now - seen_at < self.jump_wait).then_some((by, seen_at));
        if self.jump.is_none() {
            self.trusted = Some((at, now));
        }
        let until = now + Duration::from_millis(ttl.0.unsigned_abs());
        let until = self.agreed.map_or(until, |(_, other)| other.max(until));
        self.agreed = Some((if self.jump.is_some() { expected } else { at }, until));
    }

    pub fn time(&self, now: Instant) -> Option<AgreedTime> {
        self.agreed.filter(|(_, until)| now < *until).map(|(at, _)| AgreedTime(at))
    }

    pub fn pending_jump(&self) -> Option<Millis> {
        self.jump.map(|(by, _)| by)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: i64 = 3_600_000;

    /// The agreed time after each confirmation, all in hours. The previous run ended at 0.
    fn agreed(wait: u64, confirmations: &[(u64, i64)]) -> Vec<i64> {
        let start = Instant::now();
        let mut agreement = Agreement::new(Some(Timestamp(0)), start, Duration::from_hours(wait));
        let confirm = |&(running, at): &(u64, i64)| {
            let now = start + Duration::from_hours(running);
            agreement.confirm(Timestamp(at * HOUR), now, Millis(3_000));
            assert_eq!(agreement.time(now + Duration::from_secs(3)), None, "the lease has lapsed");
            agreement.time(now).unwrap().get().0 / HOUR
        };
        confirmations.iter().map(confirm).collect()
    }

    #[test]
    fn a_jump_of_days_counts_only_when_it_has_lasted() {
        assert_eq!(agreed(24, &[(0, 90), (1, 91)]), [90, 91], "a weekend");
        assert_eq!(agreed(24, &[(0, 9_000), (23, 9_023), (24, 9_024), (25, 9_025)]), [0, 23, 9_024, 9_025]);
        assert_eq!(agreed(24, &[(0, 9_000), (2, 2), (30, 9_030)]), [0, 2, 30], "corrected, and wrong again");
        assert_eq!(agreed(0, &[(0, 9_000)]), [9_000]);
    }
}
