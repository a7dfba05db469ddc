//! A company's campaigns have at most one call to a person or a number at a time, and a permit starts at most one call.
//!
//! Otherwise a person's phone rings while that person talks to the same company.

use std::collections::BTreeMap;

use trunkline_model::facts::ContactFact;
use trunkline_model::facts::campaigns::{AttemptOutcome, CampaignFact};
use trunkline_model::vocabulary::{AttemptId, CompanyId, ContactId, Timestamp};

use crate::checks::{Invariant, Violation};
use crate::history::History;

pub const INVARIANT: Invariant =
    Invariant { name: "one_call_per_person", promise: "no person gets two campaign calls at once", check };

/// A person or a number, as a company knows it.
type Called<'a> = (&'a CompanyId, &'a str);

/// A permit while another of the same person or number is unsettled; a call while another one lasts; a permit used twice.
pub fn check(history: &History) -> Vec<Violation> {
    let mut found = Vec::new();
    let mut called: BTreeMap<&AttemptId, [Called; 2]> = BTreeMap::new();
    let mut locks: BTreeMap<Called, &AttemptId> = BTreeMap::new();
    let mut ends: BTreeMap<&ContactId, Timestamp> = BTreeMap::new();
    for seen in history.campaign_facts() {
        match seen.fact {
            CampaignFact::AttemptPermitted {
                attempt_id, company_id, person_digest, number_digest, ..
            } => {
                let keys = [(company_id, person_digest.as_str()), (company_id, number_digest.as_str())];
                if let Some(other) = keys.iter().find_map(|key| locks.get(key)) {
                    let message = format!("permitted while {other} is not settled");
                    found.push(Violation::at(INVARIANT.name, seen.place, attempt_id, message));
                }
                locks.extend(keys.map(|key| (key, attempt_id)));
                called.insert(attempt_id, keys);
            }
            CampaignFact::AttemptSettled { attempt_id, contact_id, outcome, .. } => {
                locks.retain(|_, holder| *holder != attempt_id);
                // The call ended with its node, which could not write that.
                if *outcome == AttemptOutcome::Unknown {
                    ends.insert(contact_id, seen.meta.occurred_at);
                }
            }
            _ => {}
        }
    }
    let mut calls = Vec::new();
    for seen in history.contact_facts() {
        match seen.fact {
            ContactFact::AttemptBegun { contact_id, attempt_id, .. } => {
                calls.push((seen.meta.occurred_at, seen.place, contact_id, attempt_id));
            }
            ContactFact::ContactEnded { contact_id, .. } => {
                ends.entry(contact_id).or_insert(seen.meta.occurred_at);
            }
            _ => {}
        }
    }
    calls.sort();
    let mut last: BTreeMap<Called, (&AttemptId, Option<Timestamp>)> = BTreeMap::new();
    for (at, place, contact_id, attempt_id) in calls {
        let Some(keys) = called.get(attempt_id) else { continue };
        let mut earlier = keys.iter().filter_map(|key| last.get(key));
        if let Some((other, _)) =
            earlier.find(|(other, end)| *other == attempt_id || end.is_none_or(|end| end > at))
        {
            let message = if *other == attempt_id {
                "begun twice".to_owned()
            } else {
                format!("begun while {other} lasts")
            };
            found.push(Violation::at(INVARIANT.name, place, attempt_id, message));
        }
        last.extend(keys.map(|key| (key, (attempt_id, ends.get(contact_id).copied()))));
    }
    found
}
