//! The promises, one file each.

pub mod agent_time_agrees;
pub mod billed_as_measured;
pub mod campaigns;
pub mod contacts_end_once;
pub mod lines_sum_their_items;
pub mod one_contact_per_thread;
pub mod one_offer_per_contact;
pub mod one_reservation_per_agent;
pub mod oversight;
pub mod places_are_kept;
pub mod promises_are_kept;
pub mod reports_recount;
pub mod reservations_expire;
pub mod served_are_invoiced;
pub mod served_in_order;
pub mod stale_epochs_are_void;
pub mod statements_reconcile;
pub mod streams_have_no_gaps;
pub mod visits_end_once;
pub mod work_seconds_add_up;

use std::fmt;

use crate::history::{History, RecordLocation};

#[derive(Clone, Copy)]
pub struct Invariant {
    pub name: &'static str,
    pub promise: &'static str,
    /// Finds where a history breaks it. Pure.
    pub check: fn(&History) -> Vec<Violation>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    pub invariant: &'static str,
    /// The record that breaks it; `None` if no single record does.
    pub place: Option<RecordLocation>,
    /// Its subject, as the text of an id.
    pub subject: String,
    pub message: String,
}

impl Violation {
    pub fn at(
        invariant: &'static str,
        place: RecordLocation,
        subject: impl fmt::Display,
        message: impl Into<String>,
    ) -> Self {
        Self { invariant, place: Some(place), subject: subject.to_string(), message: message.into() }
    }

    /// A violation without a single record as its place.
    pub fn of(invariant: &'static str, subject: impl fmt::Display, message: impl Into<String>) -> Self {
        Self { invariant, place: None, subject: subject.to_string(), message: message.into() }
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: ", self.invariant)?;
        if let Some(place) = self.place {
            write!(f, "{}/{} at {}: ", place.log, place.cell, place.position)?;
        }
        write!(f, "{}: {}", self.subject, self.message)
    }
}

/// Every promise that can be checked from the logs.
pub const INVARIANTS: &[Invariant] = &[
    one_reservation_per_agent::INVARIANT,
    one_offer_per_contact::INVARIANT,
    reservations_expire::INVARIANT,
    contacts_end_once::INVARIANT,
    visits_end_once::INVARIANT,
    one_contact_per_thread::INVARIANT,
    places_are_kept::INVARIANT,
    promises_are_kept::INVARIANT,
    served_in_order::INVARIANT,
    streams_have_no_gaps::INVARIANT,
    stale_epochs_are_void::INVARIANT,
    work_seconds_add_up::INVARIANT,
    reports_recount::INVARIANT,
    billed_as_measured::INVARIANT,
    lines_sum_their_items::INVARIANT,
    agent_time_agrees::INVARIANT,
    served_are_invoiced::INVARIANT,
    statements_reconcile::INVARIANT,
    oversight::offers_are_certified::INVARIANT,
    oversight::changes_are_approved::INVARIANT,
    campaigns::one_call_per_person::INVARIANT,
    campaigns::calls_are_permitted::INVARIANT,
    campaigns::abandons_within_budget::INVARIANT,
    campaigns::rows_add_up::INVARIANT,
];

pub fn check_all(history: &History) -> Vec<Violation> {
    INVARIANTS.iter().flat_map(|it| (it.check)(history)).collect()
}
