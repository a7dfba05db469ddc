//! A caller who was promised a callback is called until the caller has talked to an agent, at most as often as
//! promised. The caller keeps the place in the queue, whichever node calls.
//!
//! Otherwise the cluster forgets a caller who hung up because of the promise, as soon as the node that gave it is lost.
//! The check of the logs is the one of the chaos suite. At each call, this file also checks that the log does not show
//! the caller as served.

use trunkline_invariants::History;
pub(crate) use trunkline_invariants::checks::promises_are_kept::INVARIANT;
use trunkline_invariants::checks::{Invariant, places_are_kept};
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::ContactId;

use super::Verdict;
use crate::checker::Violation;

const OF_THE_LOGS: [Invariant; 2] = [places_are_kept::INVARIANT, INVARIANT];

/// Checks a callback attempt against the log.
pub(crate) fn called(history: &History, contact_id: &ContactId) -> Verdict {
    let talked = |fact: &ContactFact| {
        matches!(fact, ContactFact::ContactConnected { .. } | ContactFact::OutsideConnected { .. })
            && fact.contact_id() == contact_id
    };
    if history.contact_facts().any(|seen| talked(seen.fact)) {
        return Err(format!("{contact_id} is called, and has talked to somebody"));
    }
    Ok(())
}

pub(crate) fn end(history: &History) -> Result<(), Violation> {
    let found = trunkline_invariants::check(&OF_THE_LOGS, history).into_iter().next();
    found.map_or(Ok(()), |it| {
        let message = format!("{}: {}", it.subject, it.message);
        Err(Violation { invariant: it.invariant, message })
    })
}
