//! Recovery of a media node at the start of an ownership: ends the contacts that the previous ownership left open, and
//! continues those whose caller was promised a callback.

use trunkline_media_rules::{Input, LiveContact, LiveContacts, ResumedCallback};
use trunkline_model::facts::ContactFact;
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{ContactId, LogName, NodeId, Position, Timestamp};

use super::calls::{Call, record};
use super::destinations::{service, terms};
use super::node::{Tenure, lane_of, outcome};
use super::{CELL, Reader};
use crate::bug::Bug;
use crate::message::Outcomes;
use crate::turn::{Effect, Turn};

impl Tenure {
    /// Closes in the log what an earlier ownership left open, and resumes pending callbacks.
    pub(super) fn recover(
        &mut self,
        node_id: &NodeId,
        opened_at: Position,
        previous_renewed_at: Option<Timestamp>,
        turn: &mut Turn<'_>,
    ) {
        for (contact_id, contact) in left_open(node_id, opened_at, turn).take() {
            let at = contact.lost_at(previous_renewed_at);
            let resumed = resumed(node_id, &contact_id, &contact, turn);
            let facts = match &resumed {
                Some(_) => contact.closed(&contact_id, at),
                None => contact.lost(&contact_id, at, None),
            };
            let last = contact.last_sequence + facts.len() as u64;
            let numbered = facts.into_iter().zip(contact.last_sequence + 1..);
            let facts: Vec<_> =
                numbered.map(|(fact, sequence)| record(fact, sequence, at, turn.now)).collect();
            if !facts.is_empty() {
                self.lane.append(outcome(self.epoch, facts), turn);
            }
            if let Some(resumed) = resumed {
                turn.effects.push(Effect::Resumed { contact_id: contact_id.clone() });
                self.calls.insert(contact_id, Call::resumed(resumed, last, turn.now));
            }
        }
    }
}

/// The contacts that have not ended, according to the log.
fn left_open(node_id: &NodeId, opened_at: Position, turn: &Turn<'_>) -> LiveContacts {
    let (mut reader, mut live) = (Reader::new(LogName::Contacts, CELL), LiveContacts::default());
    while let Some((_, kept)) = reader.next(turn.logs, Some(opened_at)) {
        if let Outcomes::Contacts(outcome) = &kept.outcome
            && (kept.record.lane == lane_of(node_id) || turn.has(Bug::RecoverOthers))
        {
            let heeded = |fact: &ContactFact| {
                !(turn.has(Bug::ForgetTalks) && matches!(fact, ContactFact::ContactConnected { .. }))
            };
            outcome.facts.iter().filter(|it| heeded(&it.fact)).for_each(|fact| live.fold(fact));
        }
    }
    live
}

/// The state with which a contact with a pending callback resumes.
fn resumed(
    node_id: &NodeId,
    contact_id: &ContactId,
    contact: &LiveContact,
    turn: &Turn<'_>,
) -> Option<ResumedCallback> {
    let kept = contact.kept().filter(|_| !turn.has(Bug::ForgetPromises))?.clone();
    let directory = &turn.sight.defined;
    let mut service = service(directory, kept.flow_id.as_ref()?, turn.now);
    service.queue = terms(directory, &kept.queue_id, turn.now);
    Some(ResumedCallback {
        contact_id: contact_id.clone(),
        node_id: node_id.clone(),
        service: Box::new(service),
        visit: kept.visit,
        enqueued_at: if turn.has(Bug::LosePlace) { turn.now } else { kept.enqueued_at },
        promise: kept.promise,
        promised_at: kept.promised_at,
        called_count: kept.called_count,
        missed_count: if turn.has(Bug::ForgetAttempts) { 0 } else { kept.missed_count },
    })
}

impl Call {
    /// Resumes a contact after its last fact.
    fn resumed(resumed: ResumedCallback, fact_count: u64, now: Timestamp) -> Self {
        let mut call = Self::new(resumed.promise.number.clone(), fact_count);
        call.handle(now, Input::Resumed(Box::new(resumed)));
        call
    }
}
