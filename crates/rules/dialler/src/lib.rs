//! Campaigns, leads, calling rules and permits.

pub mod list;
