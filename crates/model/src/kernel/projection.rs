//! The shape of a report: a fold over facts.

/// A fold. Folding the same events in the same per-stream order gives the same state, whatever the interleaving of streams.
pub trait Projection {
    type Event;
    /// Applies one event. Cannot fail: the event has already happened.
    fn fold(&mut self, event: &Self::Event);
}
