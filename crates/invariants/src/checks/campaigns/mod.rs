//! The promises of outbound campaigns. They share no code with the dialler.

pub mod abandons_within_budget;
pub mod calls_are_permitted;
pub mod one_call_per_person;
pub mod rows_add_up;
