//! A caller who was promised a callback is called until the caller has talked to an agent, at most as often as
//! promised. Otherwise the contact ends with a cause that the promise allows.
//!
//! Without this, a caller who hung up because of the promise waits for a call that never comes, or is called again and
//! again.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::{ContactFact, DirectoryFact, FlowOutReason};
use trunkline_model::vocabulary::{CallbackTerms, ContactEndCause, ContactId, Party, QueueId, Timestamp};

use super::{Invariant, Violation};
use crate::history::{History, LocatedFact};
use crate::verifier::Check;
use crate::verifier::contacts::ContactPart;

pub const INVARIANT: Invariant = Invariant {
    name: "promises_are_kept",
    promise: "a caller who was promised a callback is called until a conversation takes place, and no more often than promised",
    start: |context| Box::new(CallbackCheck { retired: retired(&context.directory) }),
};

struct CallbackCheck<'a> {
    retired: BTreeSet<&'a str>,
}

impl Check for CallbackCheck<'_> {
    fn contacts(&mut self, part: &ContactPart<'_>, found: &mut Vec<Violation>) {
        found.extend(check(&part.history, &self.retired));
    }
}

/// A promised callback that has not taken place yet.
struct OpenCallback<'a> {
    since: Timestamp,
    terms: &'a CallbackTerms,
    time_zone: &'a str,
    /// Where the contact waits, or did last.
    queue_id: &'a QueueId,
    /// Attempts that count.
    missed_count: u32,
    /// The caller was reached, and waits.
    on_line: bool,
}

/// Finds a call too many, and an end that neither the caller caused nor the promise allows.
fn check(history: &History, retired: &BTreeSet<&str>) -> Vec<Violation> {
    let mut open: BTreeMap<&ContactId, OpenCallback> = BTreeMap::new();
    let (mut served, mut legs) = (BTreeSet::new(), BTreeMap::<_, BTreeSet<_>>::new());
    // Customers whom an agent calls: once, without a promise.
    let mut placed = BTreeSet::new();
    let mut found = Vec::new();
    for seen in history.contact_facts() {
        let contact_id = seen.fact.contact_id();
        if let ContactFact::CallbackPromised { queue_id, time_zone, terms, due_at, .. } = seen.fact {
            let since = due_at.unwrap_or(seen.meta.occurred_at);
            let promise = OpenCallback { since, terms, time_zone, queue_id, missed_count: 0, on_line: false };
            open.insert(contact_id, promise);
            continue;
        }
        let wrong = match (open.get_mut(contact_id), seen.fact) {
            (Some(_), ContactFact::CallbackBegun { leg_id, .. })
                if !legs.entry(contact_id).or_default().insert(leg_id) =>
            {
                Some(format!("called on {leg_id}, as before: what is heard of one call counts for the other"))
            }
            (Some(promise), _) => promise.broken_by(&seen, retired),
            (None, ContactFact::CallPlaced { .. }) => {
                placed.insert(contact_id);
                None
            }
            (None, ContactFact::CallbackBegun { .. }) if placed.remove(contact_id) => None,
            (None, ContactFact::CallbackBegun { .. }) if served.contains(contact_id) => {
                Some("called again after a conversation".to_owned())
            }
            (None, ContactFact::CallbackBegun { .. }) => Some("called without a promise".to_owned()),
            (None, _) => None,
        };
        if let Some(message) = wrong {
            found.push(Violation::at(INVARIANT.name, seen.place, contact_id, message));
        }
        let talks =
            matches!(seen.fact, ContactFact::ContactConnected { .. } | ContactFact::OutsideConnected { .. });
        if talks && open.remove(contact_id).is_some() {
            served.insert(contact_id);
            // The calls of this promise are over. A caller who is transferred may get another, whose calls count from 1.
            legs.remove(contact_id);
        }
        if matches!(seen.fact, ContactFact::ContactEnded { .. }) {
            open.remove(contact_id);
        }
    }
    found
}

impl<'a> OpenCallback<'a> {
    /// Applies a fact of its contact; returns how the fact breaks the promise, if it does.
    fn broken_by(&mut self, seen: &LocatedFact<'a, ContactFact>, retired: &BTreeSet<&str>) -> Option<String> {
        match seen.fact {
            ContactFact::CallbackBegun { .. } if self.missed_count >= self.terms.attempts_max => {
                return Some(format!("called once more than {} times", self.terms.attempts_max));
            }
            ContactFact::CallbackFailed { reason, .. } => self.missed_count += u32::from(reason.counts()),
            ContactFact::LegAnswered { party: Party::Caller, .. } => self.on_line = true,
            // Its node was lost or stopped; the next node calls again.
            ContactFact::ContactFlowedOut {
                reason: FlowOutReason::MediaLost | FlowOutReason::Drained,
                ..
            } => self.on_line = false,
            ContactFact::ContactQueueRequested { queue_id, .. } => self.queue_id = queue_id,
            // The company does not want it any more, or the caller was served otherwise.
            ContactFact::ContactEnded { cause: ContactEndCause::CalledOff, .. } => {}
            // The same, as earlier versions recorded it.
            ContactFact::ContactEnded { cause: ContactEndCause::Abandoned, by: Party::Caller, .. } => {}
            ContactFact::ContactEnded { cause, .. } if !self.allows(*cause, seen.meta.occurred_at) => {
                // No agent could serve it once its queue is gone.
                let gone = *cause == ContactEndCause::MediaLost && retired.contains(self.queue_id.as_str());
                let missed_count = self.missed_count;
                return (!gone).then(|| format!("ended as {} after {missed_count} attempts", cause.as_str()));
            }
            _ => {}
        }
        None
    }

    /// Whether the contact may end with this cause at this time.
    fn allows(&self, cause: ContactEndCause, at: Timestamp) -> bool {
        let Self { since, terms, time_zone, .. } = self;
        match cause {
            ContactEndCause::NotReached => {
                let next = terms.hours.next(at + terms.retry_ms, time_zone);
                self.missed_count >= terms.attempts_max || next >= *since + terms.within_ms
            }
            ContactEndCause::MediaLost => false,
            _ => self.on_line,
        }
    }
}

fn retired(history: &History) -> BTreeSet<&str> {
    let keys = history.directory_facts().filter_map(|seen| match seen.fact {
        DirectoryFact::DefinitionRetired { key, .. } => Some(key.as_str()),
        _ => None,
    });
    keys.collect()
}
