//! An agent's activity over time: the number of concurrent contacts, and the availability between contacts.

use std::collections::BTreeSet;

use trunkline_model::facts::{Activity, WorkSpan};
use trunkline_model::vocabulary::{OfferId, Timestamp};

/// The contacts that an agent had at each instant, since the oldest of those that it still has.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Busy(Vec<(Timestamp, BTreeSet<OfferId>)>);

impl Busy {
    /// Records that the agent gains or loses a contact at `at`.
    pub fn change(&mut self, at: Timestamp, offer_id: &OfferId, with_agent: bool) {
        let mut now = self.0.last().map(|(_, now)| now.clone()).unwrap_or_default();
        let changed = if with_agent { now.insert(offer_id.clone()) } else { now.remove(offer_id) };
        // Drop the history from before the oldest remaining contact.
        let since = self.0.iter().position(|(_, with)| !with.is_disjoint(&now)).unwrap_or(self.0.len());
        self.0.drain(..since);
        if changed && !now.is_empty() {
            self.0.push((at, now));
        }
    }

    pub fn any(&self) -> bool {
        !self.0.is_empty()
    }

    /// The time that a contact took, cut where the agent got or lost another one.
    pub fn spans(
        &self,
        offer_id: &OfferId,
        activity: Activity,
        from: Timestamp,
        to: Timestamp,
    ) -> Vec<WorkSpan> {
        let mut spans = Vec::new();
        let ends = self.0.iter().skip(1).map(|(at, _)| *at).chain([to]);
        for ((begin, with), end) in self.0.iter().zip(ends) {
            let (begin, end) = (from.max(*begin), to.min(end));
            let place = with.iter().position(|it| it == offer_id);
            if let Some(place) = place.filter(|_| begin < end) {
                let count = |it: usize| u32::try_from(it).unwrap_or(u32::MAX);
                let (at_once, place) = (count(with.len()), count(place));
                spans.push(WorkSpan { activity, from: begin, to: end, at_once, place });
            }
        }
        spans
    }
}

/// An agent's activities since sign-in: working, idle or paused.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Day(Vec<(Timestamp, Activity)>);

impl Day {
    pub fn change(&mut self, at: Timestamp, activity: Activity) {
        if self.0.last().is_none_or(|(_, before)| *before != activity) {
            self.0.push((at, activity));
        }
    }

    /// The activity spans up to the sign-out.
    pub fn spans(&self, to: Timestamp) -> Vec<WorkSpan> {
        let ends = self.0.iter().skip(1).map(|(at, _)| *at).chain([to]);
        let spans = self.0.iter().zip(ends).filter(|((from, _), to)| from < to);
        spans.map(|((from, activity), to)| WorkSpan::new(*activity, *from, to)).collect()
    }
}

trunkline_model::saved_records! {
    Busy { 0 }
    Day { 0 }
}
