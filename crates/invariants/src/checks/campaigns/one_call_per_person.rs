//! A company's campaigns have at most one call to a person or a number at a time, and a permit starts at most one call.
//!
//! Otherwise a person's phone rings while that person talks to the same company.

use std::collections::BTreeMap;
use std::io;

use trunkline_model::facts::ContactFact;
use trunkline_model::facts::campaigns::{AttemptOutcome, CampaignFact};
use trunkline_model::vocabulary::{AttemptId, ContactId, Timestamp};
use trunkline_spill::{Partitioner, Scratch};

use crate::checks::{Invariant, Violation, first_of_each};
use crate::history::{LocatedFact, RecordLocation};
use crate::verifier::contacts::ContactPart;
use crate::verifier::{Check, Context, Summary};

pub const INVARIANT: Invariant = Invariant {
    name: "one_call_per_person",
    promise: "no person gets two campaign calls at once",
    start: Calls::start,
};

/// A person or a number, as a company knows it: `<company> <digest>`.
type Called = String;

struct Calls<'a> {
    scratch: &'a Scratch,
    /// The permits that are not settled.
    locks: BTreeMap<Called, AttemptId>,
    /// By attempt.
    rows: Partitioner<Row>,
}

enum Row {
    /// It precedes the attempt's calls.
    Permit {
        attempt_id: AttemptId,
        called: Vec<Called>,
    },
    Call(Call),
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Call {
    at: Timestamp,
    place: RecordLocation,
    contact_id: ContactId,
    attempt_id: AttemptId,
    ended_at: Option<Timestamp>,
}

trunkline_model::saved_choices! {
    Row { Permit { attempt_id, called }, Call(it) }
}

trunkline_model::saved_records! {
    Call { at, place, contact_id, attempt_id, ended_at }
}

impl Calls<'_> {
    fn start(Context { scratch, .. }: &Context) -> Box<dyn Check + '_> {
        Box::new(Calls { scratch, locks: BTreeMap::new(), rows: Partitioner::new(scratch, "attempts") })
    }
}

impl Check for Calls<'_> {
    /// A permit while another of the same person or number is unsettled.
    fn campaign_fact(&mut self, seen: LocatedFact<'_, CampaignFact>, found: &mut Vec<Violation>) {
        match seen.fact {
            CampaignFact::AttemptPermitted {
                attempt_id, company_id, person_digest, number_digest, ..
            } => {
                let mut called =
                    Vec::from([person_digest, number_digest].map(|it| format!("{company_id} {it}")));
                called.dedup();
                if let Some(other) = called.iter().find_map(|it| self.locks.get(it)) {
                    let message = format!("permitted while {other} is not settled");
                    found.push(Violation::at(INVARIANT.name, seen.place, attempt_id, message));
                }
                self.locks.extend(called.iter().map(|it| (it.clone(), attempt_id.clone())));
                self.rows.push(attempt_id.as_str(), &Row::Permit { attempt_id: attempt_id.clone(), called });
            }
            CampaignFact::AttemptSettled { attempt_id, .. } => {
                self.locks.retain(|_, holder| holder != attempt_id)
            }
            _ => {}
        }
    }

    fn contacts(&mut self, ContactPart { history, .. }: &ContactPart<'_>, _: &mut Vec<Violation>) {
        let mut ends: BTreeMap<&ContactId, Timestamp> = BTreeMap::new();
        for seen in history.campaign_facts() {
            // The call ended with its node, which could not write that.
            if let CampaignFact::AttemptSettled { contact_id, outcome: AttemptOutcome::Unknown, .. } =
                seen.fact
            {
                ends.insert(contact_id, seen.meta.occurred_at);
            }
        }
        for seen in history.contact_facts().filter(|it| matches!(it.fact, ContactFact::ContactEnded { .. })) {
            ends.entry(seen.fact.contact_id()).or_insert(seen.meta.occurred_at);
        }
        for LocatedFact { place, meta, fact } in history.contact_facts() {
            let ContactFact::AttemptBegun { contact_id, attempt_id, .. } = fact else { continue };
            let (at, ended_at) = (meta.occurred_at, ends.get(contact_id).copied());
            let call =
                Call { at, place, contact_id: contact_id.clone(), attempt_id: attempt_id.clone(), ended_at };
            self.rows.push(attempt_id.as_str(), &Row::Call(call));
        }
    }

    /// A call while another one lasts; a permit used twice. What is wrong for the person ranks before what is for the number.
    fn finish(self: Box<Self>, _: &Summary, found: &mut Vec<Violation>) -> io::Result<()> {
        let mut by_called = Partitioner::<(Called, Call, u8)>::new(self.scratch, "people called");
        self.rows.for_each_part(|rows| {
            let mut permits = BTreeMap::new();
            for row in rows {
                match row {
                    Row::Permit { attempt_id, called } => _ = permits.insert(attempt_id, called),
                    Row::Call(call) => {
                        for (called, rank) in permits.get(&call.attempt_id).into_iter().flatten().zip(0..) {
                            by_called.push(called, &(called.clone(), call.clone(), rank));
                        }
                    }
                }
            }
        })?;
        let mut ranked = Vec::new();
        by_called.for_each_part(|mut rows| {
            rows.sort();
            for ((before, earlier, _), (called, call, rank)) in rows.iter().zip(rows.iter().skip(1)) {
                let message = match earlier {
                    _ if before != called => continue,
                    it if it.attempt_id == call.attempt_id => "begun twice".to_owned(),
                    it if it.ended_at.is_none_or(|end| end > call.at) => {
                        format!("begun while {} lasts", it.attempt_id)
                    }
                    _ => continue,
                };
                ranked.push((
                    call.clone(),
                    *rank,
                    Violation::at(INVARIANT.name, call.place, &call.attempt_id, message),
                ));
            }
        })?;
        found.extend(first_of_each(ranked));
        Ok(())
    }
}
