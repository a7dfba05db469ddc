//! The time that agents spent on contacts, and the contacts that they spent it on.

use crate::handling::{ContactHandlings, Handling};
use trunkline_model::contact::{AgentSegment, ContactHistory, QueueEntry};
use trunkline_model::vocabulary::Millis;

/// Sums of agents' work. In the work of one segment each count is 0 or 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Work {
    /// Time on the line without hold.
    pub talk_ms: Millis,
    /// Hold. As in timesheets, a consultation is hold for both agents.
    pub hold_ms: Millis,
    /// The part of the hold that was a consultation.
    pub consult_ms: Millis,
    /// Waiting for the customer to answer a callback or an outbound call.
    pub dialling_ms: Millis,
    pub wrap_up_ms: Millis,
    /// Contacts that an agent was in charge of.
    pub handled_count: u64,
    pub transferred_count: u64,
    /// Contacts in which an agent assisted as a consulted colleague or a conference member.
    pub consulted_count: u64,
    pub held_count: u64,
    /// Segments whose agent is still on the line or in wrap-up.
    pub unfinished_count: u64,
}

impl Work {
    /// The work of an agent that handled a contact alone and did not transfer it.
    pub fn of_sole_handler(talk_ms: Millis, hold_ms: Millis, wrap_up_ms: Millis) -> Self {
        let held_count = u64::from(hold_ms > Millis::ZERO);
        Self { talk_ms, hold_ms, wrap_up_ms, handled_count: 1, held_count, ..Self::default() }
    }

    /// The work of one segment of a contact. Talk and hold count once the agent has left.
    pub fn of_segment(
        history: &ContactHistory,
        segment: &AgentSegment,
        handlings: &ContactHandlings,
    ) -> Self {
        let unknown = Handling::default();
        let handling =
            handlings.get(&(segment.agent_id.clone(), segment.offer_id.clone())).unwrap_or(&unknown);
        let connected = segment.connected_ms().unwrap_or_default();
        let consulted = segment.joined_at.map_or(connected, |at| at.since(segment.began_at));
        // The agents log and the contacts log have clocks of their own: hold is never longer than the segment.
        let hold_ms = handling.hold_ms.max(consulted).min(connected);
        let mut visits = history.queues.iter();
        let dialled = consulted == Millis::ZERO
            && visits.any(|visit| visit.visit == segment.visit && dials(visit.entry));
        let dialling_ms = handling.accepted_at.filter(|_| dialled).map(|at| segment.began_at.since(at));
        Self {
            talk_ms: connected - hold_ms,
            hold_ms,
            consult_ms: handling.consult_ms.max(consulted).min(hold_ms),
            dialling_ms: dialling_ms.unwrap_or_default().max(Millis::ZERO),
            wrap_up_ms: handling.wrap_up_ms(),
            handled_count: u64::from(segment.role.handles()),
            transferred_count: u64::from(segment.transferred),
            consulted_count: u64::from(!segment.role.handles()),
            held_count: u64::from(hold_ms > Millis::ZERO),
            unfinished_count: u64::from(
                segment.ended_at.is_none() || handling.wrap_up.is_some_and(|it| it.ended_at.is_none()),
            ),
        }
    }

    /// The work of an agent that accepted an offer and was never connected.
    pub(super) fn unconnected(entry: QueueEntry, handling: &Handling) -> Self {
        let left_at = handling.wrap_up.map(|it| it.started_at).or(handling.over_at);
        let waited = handling.accepted_at.zip(left_at).filter(|_| dials(entry));
        Self {
            dialling_ms: waited.map_or(Millis::ZERO, |(from, to)| to.since(from)),
            wrap_up_ms: handling.wrap_up_ms(),
            ..Self::default()
        }
    }

    pub fn merge(&mut self, other: &Work) {
        self.talk_ms = self.talk_ms + other.talk_ms;
        self.hold_ms = self.hold_ms + other.hold_ms;
        self.consult_ms = self.consult_ms + other.consult_ms;
        self.dialling_ms = self.dialling_ms + other.dialling_ms;
        self.wrap_up_ms = self.wrap_up_ms + other.wrap_up_ms;
        self.handled_count += other.handled_count;
        self.transferred_count += other.transferred_count;
        self.consulted_count += other.consulted_count;
        self.held_count += other.held_count;
        self.unfinished_count += other.unfinished_count;
    }

    /// This work without the counts that `earlier` work for the same contact has already.
    pub(super) fn after(mut self, earlier: &Work) -> Self {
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

fn dials(entry: QueueEntry) -> bool {
    matches!(entry, QueueEntry::Callback | QueueEntry::Outbound)
}
