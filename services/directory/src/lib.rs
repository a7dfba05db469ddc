//! Companies, numbers, queues, agents, contracts: versioned, dated, authored.
//!
//! A document says what the whole configuration shall be ([`document`]); the rules and the comparison with what is are
//! `trunkline_directory_rules`; the owner appends each revision to the directory log as one outcome.

mod access;
mod alerts;
mod approvals;
mod audit;
mod backup_status;
mod configuration;
mod document_jobs;
mod owner;
mod proposal_view;
mod revision;
mod secrets;
mod service;
mod setup;
mod stores;
mod traffic;
pub mod trial;
mod views;

pub use backup_status::BackupStatus;
pub use service::{DirectoryConfig, DirectoryError, run};
pub use setup::SetupLink;
