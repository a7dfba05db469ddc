//! Sums of slices as reports show them, with the contacts that the time was spent on.

use super::contact::{ContactWork, OfferWork};
use trunkline_model::contact::AgentSegment;
use trunkline_model::vocabulary::Millis;
use trunkline_work::{WorkActivity, WorkTime};

/// Sums of contact time. In the totals of one segment each count is 0 or 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct WorkTotals {
    /// Talk and written work.
    pub talk_ms: Millis,
    /// Hold and consult.
    pub hold_ms: Millis,
    /// The part of the hold that is consult.
    pub consult_ms: Millis,
    pub dialling_ms: Millis,
    pub wrap_up_ms: Millis,
    pub outage_ms: Millis,
    /// Contacts that an agent was in charge of.
    pub handled_count: u64,
    pub transferred_count: u64,
    /// Contacts in which an agent assisted as a consulted colleague or a conference member.
    pub consulted_count: u64,
    pub held_count: u64,
    /// Segments whose agent is still on the line or in wrap-up.
    pub unfinished_count: u64,
}

impl WorkTotals {
    /// The totals of an agent that handled a contact alone and did not transfer it.
    pub fn of_sole_handler(talk_ms: Millis, hold_ms: Millis, wrap_up_ms: Millis) -> Self {
        let held_count = u64::from(hold_ms > Millis::ZERO);
        Self { talk_ms, hold_ms, wrap_up_ms, handled_count: 1, held_count, ..Self::default() }
    }

    /// The totals of one segment of a contact.
    pub fn of_segment(segment: &AgentSegment, work: &ContactWork) -> Self {
        let offer = work.of_segment(segment);
        let time = offer.map(Self::of_offer).unwrap_or_default();
        let unfinished = segment.ended_at.is_none() || offer.is_some_and(|it| it.ended_at.is_none());
        Self {
            handled_count: u64::from(segment.role.handles()),
            transferred_count: u64::from(segment.transferred),
            consulted_count: u64::from(!segment.role.handles()),
            held_count: u64::from(time.hold_ms > Millis::ZERO),
            unfinished_count: u64::from(unfinished),
            ..time
        }
    }

    /// The time of an offer, without counts. One that only rang has none, and no outage either.
    pub fn of_offer(offer: &OfferWork) -> Self {
        let mut time = WorkTime::default();
        offer
            .counted()
            .filter(|_| offer.accepted_at.is_some())
            .for_each(|it| time.add(it.activity, it.contact_ms()));
        Self {
            talk_ms: time.get(WorkActivity::Talk) + time.get(WorkActivity::Written),
            hold_ms: time.get(WorkActivity::Hold) + time.get(WorkActivity::Consult),
            consult_ms: time.get(WorkActivity::Consult),
            dialling_ms: time.get(WorkActivity::Dial),
            wrap_up_ms: time.get(WorkActivity::WrapUp),
            outage_ms: time.get(WorkActivity::Outage),
            ..Self::default()
        }
    }

    pub fn merge(&mut self, other: &Self) {
        self.talk_ms = self.talk_ms + other.talk_ms;
        self.hold_ms = self.hold_ms + other.hold_ms;
        self.consult_ms = self.consult_ms + other.consult_ms;
        self.dialling_ms = self.dialling_ms + other.dialling_ms;
        self.wrap_up_ms = self.wrap_up_ms + other.wrap_up_ms;
        self.outage_ms = self.outage_ms + other.outage_ms;
        self.handled_count += other.handled_count;
        self.transferred_count += other.transferred_count;
        self.consulted_count += other.consulted_count;
        self.held_count += other.held_count;
        self.unfinished_count += other.unfinished_count;
    }

    /// These totals without the counts that `earlier` work for the same contact has already.
    pub(crate) fn after(mut self, earlier: &Self) -> Self {
        self.handled_count = self.handled_count.saturating_sub(earlier.handled_count);
        self.transferred_count = self.transferred_count.saturating_sub(earlier.transferred_count);
        self.consulted_count = self.consulted_count.saturating_sub(earlier.consulted_count);
        self.held_count = self.held_count.saturating_sub(earlier.held_count);
        self
    }

    /// Handle time: talk, hold and wrap-up.
    pub fn total_ms(&self) -> Millis {
        self.talk_ms + self.hold_ms + self.wrap_up_ms
    }
}
