//! Runs outbound campaigns.
