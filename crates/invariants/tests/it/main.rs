//! All integration tests of this crate, in one program.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod pen;

mod architecture;
mod planted;
mod planted_campaigns;
mod planted_oversight;
mod planted_statements;
mod priced_as_modelled;
mod segments;
mod transfers;
mod work_seconds;

use trunkline_invariants::{History, INVARIANTS, Scratch, Violation, verify};

/// Checks a history in one part, and with each key in a part of its own. Both must find the same.
#[track_caller]
fn check_all(history: &History) -> Vec<Violation> {
    let found = trunkline_invariants::check_all(history);
    let smallest = Scratch { held_len_max: 1_000, part_len_max: 0, ..Scratch::default() };
    assert_eq!(verify(history.logs(), INVARIANTS, &[], &smallest).unwrap().violations, found);
    found
}
