//! Compares a voter's clock with those of the others every second, by the real rule (`domain::agent_state::clocks`).

use std::collections::BTreeMap;

use trunkline_agent_state_rules::clocks::{Verdict, judge, jumped, offset};
use trunkline_model::vocabulary::{Millis, Timestamp};

/// How far a leader's clock may be ahead of the others'.
const SKEW_MAX: Millis = Millis(5_000);
/// Between two comparisons.
const ROUND: Millis = Millis(1_000);

/// The state of this voter's clock check. True time serves as the monotonic clock.
#[derive(Debug, Default)]
pub(crate) struct Clocks {
    /// This clock's reading at the start of the last round that it passed, and the true time then.
    agreed: Option<(Timestamp, Timestamp)>,
    /// The same for the current round.
    began: Option<(Timestamp, Timestamp)>,
    offsets: BTreeMap<u32, Millis>,
}

impl Clocks {
    /// Whether a new round of clock requests is due; if so, first judges the replies of the last one.
    ///
    /// A round vouches for what the clock said when it began, as in the real shell: the others were compared with that. A
    /// clock that was set ahead since is caught by [`Clocks::agrees`].
    pub(crate) fn round(&mut self, now: Timestamp, wall: Timestamp, voter_count: usize) -> bool {
        if self.began.is_some_and(|(_, at)| now < at + ROUND) {
            return false;
        }
        let offsets: Vec<Millis> = std::mem::take(&mut self.offsets).into_values().collect();
        // A new voter that does not know the membership yet does not count as the only voter: its clock is unverified.
        let judged = if voter_count == 0 { None } else { judge(&offsets, voter_count, SKEW_MAX) };
        match judged {
            Some(Verdict::Agrees) => self.agreed = self.began,
            Some(Verdict::Off { .. }) => self.agreed = None,
            None => {}
        }
        self.began = Some((wall, now));
        true
    }

    /// Records another voter's reply. Replies to an earlier round are ignored.
    pub(crate) fn told(&mut self, voter: u32, asked_at: Timestamp, answered_at: Timestamp, wall: Timestamp) {
        if self.began.is_some_and(|(said, _)| said == asked_at) {
            self.offsets.insert(voter, offset(asked_at, answered_at, wall));
        }
    }

    /// Whether the clock's reading may be stamped into a command.
    pub(crate) fn agrees(&self, now: Timestamp, wall: Timestamp) -> bool {
        self.agreed.is_some_and(|(said, at)| jumped(said, now.since(at), wall, SKEW_MAX).is_none())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_does_not_know_the_others_does_not_vouch_for_itself() {
        let (began, mut clocks) = (Timestamp(0), Clocks::default());
        assert!(clocks.round(began, began, 0) && clocks.round(began + ROUND, began + ROUND, 0));
        assert!(!clocks.agrees(began + ROUND, began + ROUND));
    }

    #[test]
    fn a_clock_that_jumps_once_the_others_have_answered_is_not_vouched_for() {
        let (began, next) = (Timestamp(0), Timestamp(ROUND.0));
        let hour_ahead = next + Millis(3_600_000);
        let mut clocks = Clocks::default();
        assert!(clocks.round(began, began, 3));
        clocks.told(2, began, began, began);
        clocks.told(3, began, began, began);
        assert!(clocks.round(next, hour_ahead, 3));
        assert!(clocks.agrees(next, next), "as it went on from what was compared");
        assert!(!clocks.agrees(next, hour_ahead));
        // Replies to the previous round do not count in this one.
        clocks.told(2, began, next, next);
        clocks.told(3, began, next, next);
        let later = next + ROUND;
        assert!(clocks.round(later, hour_ahead + ROUND, 3));
        assert!(!clocks.agrees(later, hour_ahead + ROUND));
    }
}
