//! Virtual time: the next event and when it happens.

use std::collections::BTreeMap;

use trunkline_model::vocabulary::Timestamp;

/// The instant every simulation begins at, so that nothing depends on the calendar.
pub(crate) const BEGINNING: Timestamp = Timestamp(1_750_000_000_000);

/// Events ordered by time; those of one instant in scheduling order.
#[derive(Debug)]
pub(crate) struct EventQueue<E> {
    now: Timestamp,
    count: u64,
    events: BTreeMap<(Timestamp, u64), E>,
}

impl<E> EventQueue<E> {
    pub(crate) fn new() -> Self {
        Self { now: BEGINNING, count: 0, events: BTreeMap::new() }
    }

    pub(crate) fn now(&self) -> Timestamp {
        self.now
    }

    /// How many events have been scheduled.
    pub(crate) fn count(&self) -> u64 {
        self.count
    }

    pub(crate) fn at(&mut self, at: Timestamp, event: E) {
        self.count += 1;
        self.events.insert((at.max(self.now), self.count), event);
    }

    /// Takes the next event; the time is then that of the event.
    pub(crate) fn pop(&mut self) -> Option<E> {
        let ((at, _), event) = self.events.pop_first()?;
        self.now = at;
        Some(event)
    }
}
