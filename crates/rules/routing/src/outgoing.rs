//! Batches the router's outputs for the log and the other services.
//!
//! A contact's visit makes three outcomes, and phones wait for only one of them: the outcome with the offer.
//! The others may be held back and join a later outcome. One record with several outcomes costs the log and
//! all its readers about as much as a record with one.
//!
//! No other service has seen an outcome that is held back. If the owner dies, the next owner finds its cause in the input logs
//! and decides again, at its own time. Only one thing is then lost: that agent-state refused a reservation. Nothing depends on
//! that.

use std::collections::VecDeque;

use super::input::Output;
use trunkline_model::facts::{Outcome, RoutingFact};
use trunkline_model::vocabulary::Millis;

/// How long an outcome may be held back for the next one. The shell runs this timer.
pub const HELD_MAX: Millis = Millis(50);
/// An outcome with this many facts is flushed at once.
const FACT_COUNT_MAX: usize = 64;

/// Output buffer between a [`Router`](super::Router) and its shell.
#[derive(Debug, Default)]
pub struct Outgoing {
    /// The outcome that is held back. Nothing relies on it yet.
    held: Option<Outcome<RoutingFact>>,
    out: VecDeque<Output>,
}

impl Outgoing {
    /// Accepts the router's next output, in the router's order.
    pub fn put(&mut self, output: Output) {
        match output {
            Output::Append(outcome) => self.hold(outcome),
            // A reservation relies on no fact. The next owner gives back reservations that have no offer.
            Output::Reserve(_) => self.out.push_back(output),
            Output::Offer(_) | Output::Cancel(_) | Output::TurnAway(_) | Output::Release(_) => {
                self.let_go();
                self.out.push_back(output);
            }
        }
    }

    fn hold(&mut self, outcome: Outcome<RoutingFact>) {
        let fact_count = match &mut self.held {
            Some(held) => {
                assert_eq!(held.epoch, outcome.epoch, "all of it is of one owner");
                held.facts.extend(outcome.facts);
                // Each outcome has the consumed positions of all logs, so the latest is enough.
                held.consumed = outcome.consumed;
                held.facts.len()
            }
            None => self.held.insert(outcome).facts.len(),
        };
        if fact_count >= FACT_COUNT_MAX {
            self.let_go();
        }
    }

    /// Flushes the held outcome, because an output depends on it or its delay has expired.
    pub fn let_go(&mut self) {
        self.out.extend(self.held.take().map(Output::Append));
    }

    /// Whether an outcome is held back.
    pub fn holds(&self) -> bool {
        self.held.is_some()
    }

    /// The next output. An outcome must be durable before any later output is performed, except for [`Output::Reserve`] and
    /// [`Output::Offer`].
    ///
    /// An offer relies on its reservation, which is durable in agent-state. The next owner withdraws an offer that is not in the
    /// log.
    pub fn poll(&mut self) -> Option<Output> {
        self.out.pop_front()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::bench::*;
    use trunkline_model::vocabulary::InputPosition;

    /// A summary of all outputs. For a record, its number of facts and its consumed position.
    fn out(outgoing: &mut Outgoing) -> String {
        let word = |output| match output {
            Output::Append(Outcome { facts, consumed, .. }) => {
                let read: u64 = consumed.iter().map(|InputPosition { position, .. }| position.0 + 1).sum();
                format!("{} facts, {read} read", facts.len())
            }
            Output::Reserve(wishes) => format!("reserve {}", wishes.len()),
            Output::Offer(_) => "offer".to_owned(),
            other => format!("{other:?}"),
        };
        std::iter::from_fn(|| outgoing.poll()).map(word).collect::<Vec<_>>().join("; ")
    }

    #[test]
    fn an_outcome_waits_until_something_relies_on_it_and_a_reservation_waits_for_nothing() {
        let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
        let mut outgoing = Outgoing::default();
        let mut seen = bench.outputs.len();
        let mut put = |bench: &RouterFixture, outgoing: &mut Outgoing| {
            bench.outputs[seen..].iter().cloned().for_each(|output| outgoing.put(output));
            seen = bench.outputs.len();
        };
        bench.comes("anna");
        bench.queues("one", &[]);
        put(&bench, &mut outgoing);
        assert_eq!(out(&mut outgoing), "reserve 1");
        assert!(outgoing.holds());

        bench.queues("two", &[]);
        bench.granted("r0-1-1", 7);
        put(&bench, &mut outgoing);
        let read = bench.agents.len() + bench.contacts.len() + bench.directory.len();
        assert_eq!(out(&mut outgoing), format!("3 facts, {read} read; offer"));
        assert!(!outgoing.holds());

        bench.queues("three", &[]);
        put(&bench, &mut outgoing);
        assert_eq!(out(&mut outgoing), "");
        outgoing.let_go();
        assert_eq!(out(&mut outgoing), format!("1 facts, {} read", read + 1));
        outgoing.let_go();
        assert_eq!(out(&mut outgoing), "");
    }
}
