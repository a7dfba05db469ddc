//! Campaigns, leads, calling rules and permits.

pub mod compliance;
pub mod list;
