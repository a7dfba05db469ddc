//! The content of a log of any kind, before anything is assumed.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::vocabulary::{Millis, Timestamp};

use crate::day::Shift;
use trunkline_tables::fault::Place;

/// How a call left its queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Outcome {
    Answered,
    GaveUp,
    /// The queue's rules or a DTMF digit sent it elsewhere.
    FlowedOut,
}

#[derive(Debug, Clone)]
pub(crate) struct LoggedCall {
    /// The call's id, which its other visits share; empty when the log has none.
    pub call: String,
    pub place: Place,
    pub kind: String,
    /// As YYMMDD.
    pub date: String,
    pub high: bool,
    pub head_start: Millis,
    pub at: Timestamp,
    pub waited: Millis,
    pub outcome: Outcome,
    /// The conversation of an answered call, if the log names its agent.
    pub talk: Option<Talk>,
}

#[derive(Debug, Clone)]
pub(crate) struct Talk {
    pub from: Timestamp,
    /// `None` if the log does not record its end.
    pub length: Option<Millis>,
    pub server: String,
    /// The ring time before the answer; zero if the log does not record it.
    pub rang: Millis,
}

/// One agent's presence, as far as the log records it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Presence {
    /// From adding to removing, or from sign-in to sign-out; `None` when the log has neither.
    pub there: Option<Vec<Shift>>,
    /// Pauses.
    pub paused: Vec<Shift>,
    /// From each missed call to the agent's next activity. The agent is assumed to be away then.
    pub missed: Vec<Shift>,
}

#[derive(Debug, Default)]
pub(crate) struct LogContent {
    pub calls: Vec<LoggedCall>,
    /// Calls that came to no queue.
    pub not_offered: usize,
    /// Visits whose beginning or end is not in the log, so that their duration is unknown.
    pub cut_off: usize,
    /// The lines of those visits.
    pub cut_off_lines: Vec<Place>,
    pub presence: BTreeMap<String, Presence>,
    /// The queues that the log explicitly assigns to each agent, in addition to those that it was seen to serve.
    pub serves: BTreeMap<String, BTreeSet<String>>,
    /// Phone names that were matched to queue members, with the members' names.
    pub joined: Vec<(String, String)>,
    /// Whether the times are absolute instants rather than local times.
    pub instants: bool,
}

/// Subtracts the periods `taken`, which may overlap, from `shifts`.
pub(crate) fn without(shifts: &[Shift], taken: &[Shift]) -> Vec<Shift> {
    let mut taken = taken.to_vec();
    taken.sort_unstable_by_key(|it| it.from);
    let mut left = Vec::new();
    for shift in shifts {
        let mut from = shift.from;
        for gone in taken.iter().filter(|gone| gone.until > shift.from && gone.from < shift.until) {
            if gone.from > from {
                left.push(Shift { from, until: gone.from });
            }
            from = from.max(gone.until);
        }
        if from < shift.until {
            left.push(Shift { from, until: shift.until });
        }
    }
    left
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_taken_out_of_a_time_leaves_its_ends() {
        let all = |spans: &[(i64, i64)]| -> Vec<Shift> {
            spans
                .iter()
                .map(|(from, until)| Shift { from: Timestamp(*from), until: Timestamp(*until) })
                .collect()
        };
        for (taken, left) in [
            (&[][..], &[(10, 20), (30, 40)][..]),
            (&[(12, 14), (18, 32)], &[(10, 12), (14, 18), (32, 40)]),
            (&[(13, 19), (12, 15)], &[(10, 12), (19, 20), (30, 40)]),
            (&[(0, 35)], &[(35, 40)]),
            (&[(20, 30)], &[(10, 20), (30, 40)]),
        ] {
            assert_eq!(without(&all(&[(10, 20), (30, 40)]), &all(taken)), all(left), "{taken:?}");
        }
    }
}
