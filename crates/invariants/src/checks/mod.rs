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

use trunkline_spill::Scratch;

use crate::history::History;
use crate::verifier::contacts::ContactPart;
use crate::verifier::{Check, verify};
pub use crate::verifier::{Invariant, Violation};

impl Invariant {
    pub fn check(&self, history: &History) -> Vec<Violation> {
        check(&[*self], history)
    }
}

/// A check that needs only the facts of each contact.
struct ByContact(fn(&History) -> Vec<Violation>);

impl Check for ByContact {
    fn contacts(&mut self, part: &ContactPart<'_>, found: &mut Vec<Violation>) {
        found.extend((self.0)(&part.history));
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

/// Checks a history that is in memory, as tests and simulations have it.
///
/// # Panics
/// When the history has a fact that no log could hold.
pub fn check(invariants: &[Invariant], history: &History) -> Vec<Violation> {
    let findings = verify(history.logs(), invariants, &[], &in_memory());
    findings.expect("a fact reads as it was written").violations
}

pub fn check_all(history: &History) -> Vec<Violation> {
    check(INVARIANTS, history)
}

/// One part of everything, and no file.
fn in_memory() -> Scratch {
    Scratch { held_len_max: usize::MAX, part_len_max: u64::MAX, ..Scratch::default() }
}

/// Keeps the violation of the lowest rank `R` for each key `K`. Different parts may have found them.
fn first_of_each<K: Ord, R: Ord>(mut ranked: Vec<(K, R, Violation)>) -> impl Iterator<Item = Violation> {
    ranked.sort();
    ranked.dedup_by(|later, first| later.0 == first.0);
    ranked.into_iter().map(|(.., violation)| violation)
}
