//! What a client company is promised about the agents who serve it and about its configuration.

pub mod changes_are_approved;
pub mod offers_are_certified;
