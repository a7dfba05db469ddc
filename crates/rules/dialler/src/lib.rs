//! Campaigns, leads, calling rules and permits.
