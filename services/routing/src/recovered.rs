//! The state that a new owner recovers for a cell: folded from the logs, with a snapshot.

use std::collections::BTreeSet;

use trunkline_model::facts::{Outcome, RoutingFact};
use trunkline_model::kernel::{Engine, Projection};
use trunkline_model::saved_records;
use trunkline_model::vocabulary::{Cell, LogName, Position, Timestamp};
use trunkline_routing_rules::{Input, Router};
use trunkline_runtime_host::snapshots::{Fold, ReadLimit};
use trunkline_runtime_host::sources::Input as Source;
use trunkline_runtime_log::SharedLog;

use crate::trace::Contexts;

/// The recovered router before it makes decisions, and the trace contexts of its live contacts.
pub struct RecoveredRouter {
    pub(crate) router: Router,
    pub(crate) contexts: Contexts,
}
saved_records!(RecoveredRouter { router, contexts });

impl RecoveredRouter {
    pub(crate) fn own(&mut self, now: Timestamp, outcome: Outcome<RoutingFact>) {
        outcome.facts.iter().for_each(|fact| self.contexts.fold(fact));
        self.router.handle(now, Input::Own(outcome));
    }

    /// Folds a record of the agents log.
    pub(crate) fn other(&mut self, now: Timestamp, source: Source) {
        if let Some(input) = input_of(source) {
            self.router.handle(now, input);
        }
    }

    /// The last record of the contacts log that an owner consumed, according to routing's own log.
    pub(crate) fn consumed(&self, cell: Cell) -> Option<Position> {
        self.router.position(LogName::Contacts, cell)
    }
}

/// A snapshot has no directory: that log has a snapshot of its own.
impl Fold for RecoveredRouter {
    const NAME: &'static str = "routing";
    const VERSION: u32 = 1;

    fn new(cell: Cell) -> Self {
        Self { router: Router::new(cell), contexts: Contexts::default() }
    }

    fn sources(_: &SharedLog, cell: Cell) -> Vec<(LogName, Cell)> {
        let mut sources = vec![(LogName::Routing, cell), (LogName::Contacts, cell)];
        sources.extend(agents_partitions(cell));
        sources
    }

    fn take(&mut self, input: Source) {
        // Without a decision, no state depends on the time.
        let now = Timestamp(i64::MIN);
        match input {
            Source::Routing(_, it) => self.own(now, it.outcome),
            // The meaning of a contact's fact depends on routing's own log before it: an owner decides on it.
            Source::Contacts(..) => {}
            other => self.other(now, other),
        }
    }

    fn until(&self, log: LogName, cell: Cell) -> ReadLimit {
        match log {
            LogName::Contacts => self.consumed(cell).map_or(ReadLimit::Nothing, ReadLimit::Record),
            _ => ReadLimit::End,
        }
    }
}

/// The partitions of the agents log that a cell's router reads: its own, and the first, which has the leases of media nodes.
pub(crate) fn agents_partitions(cell: Cell) -> impl Iterator<Item = (LogName, Cell)> {
    BTreeSet::from([Cell(0), cell]).into_iter().map(|cell| (LogName::Agents, cell))
}

/// The router input for a record; `None` for a log that the router does not take record by record.
pub(crate) fn input_of(source: Source) -> Option<Input> {
    match source {
        Source::Agents(cell, it) => Some(Input::Agents { cell, position: it.position, outcome: it.outcome }),
        Source::Contacts(_, it) => Some(Input::Contacts { position: it.position, outcome: it.outcome }),
        Source::Directory(..)
        | Source::Routing(..)
        | Source::Billing(..)
        | Source::Reports(..)
        | Source::Audit(..)
        | Source::Threads(..)
        | Source::Campaigns(..)
        | Source::Quality(..)
        | Source::Workforce(..) => None,
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::{Delivered, DequeueReason, FlowOutReason, OfferEnd, WayOut};
    use trunkline_model::kernel::{restored, saved};
    use trunkline_model::samples::{Call, FactRecorder, call, id, leased, registered, signed_in};
    use trunkline_model::vocabulary::{CallerDigest, CapacityLimit, Destination};

    use super::*;

    #[test]
    fn a_state_comes_back_whole() {
        let (mut known, mut pen) = (RecoveredRouter::new(Cell(0)), FactRecorder::default());
        let caller = |name, digest| Call { caller_digest: CallerDigest::new(digest), ..call(name) };
        let (one, two, three, four) = (call("one"), caller("two", 2), caller("three", 3), call("four"));
        let away = RoutingFact::ContactTurnedAway {
            contact_id: four.contact_id.clone(),
            queue_id: four.queue_id.clone(),
            visit: 1,
            node_id: four.node_id.clone(),
            waiting_count: 0,
            way_out: WayOut { reason: FlowOutReason::QueueFull, to: Destination::end() },
            room: CapacityLimit::Queue,
        };
        let own = [
            vec![one.queued(), two.queued(), three.queued()],
            vec![one.offered(), one.missed(OfferEnd::Declined), two.offered()],
            vec![two.taken(), two.dequeued(DequeueReason::Answered), three.dequeued(DequeueReason::Promised)],
            vec![one.offered(), away],
        ];
        for (at, facts) in (0..).zip(own) {
            let outcome = pen.outcome(at, facts);
            let it =
                Delivered { position: Position(at.unsigned_abs()), lane: "routing/0".to_owned(), outcome };
            known.take(Source::Routing(Cell(0), it));
        }
        let anna = one.agent_id.clone();
        let facts = vec![
            signed_in(&anna),
            registered(&anna, &id("nod_one")),
            leased(&id("nod_one"), 1, "m:1"),
            one.reserved(),
        ];
        let outcome = pen.outcome(9, facts);
        known.take(Source::Agents(
            Cell(0),
            Delivered { position: Position(0), lane: "agents".to_owned(), outcome },
        ));
        let bytes = saved(&known);
        let back: RecoveredRouter = restored(&bytes).unwrap();
        assert_eq!((back.router.state_hash(), &back.contexts), (known.router.state_hash(), &known.contexts));
        assert!(saved(&back) == bytes);
        assert!(restored::<RecoveredRouter>(&bytes[1..]).is_none());
    }
}
