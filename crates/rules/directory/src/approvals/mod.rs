//! Approvals: the changes that a client company has to agree to wait as a proposal (docs/adr/0053).
//!
//! `scopes.rs` finds what a change means to a company, `hold.rs` takes those changes out of a revision, and `decide.rs` applies them
//! later. Every revision that can touch a company is planned by [`Directory::foresee`](crate::Directory::foresee), which calls
//! `hold.rs`. `certify.rs` has the other consent that a company gives: to the agents who serve it.

mod certify;
mod decide;
mod hold;
mod scopes;
mod settings;
#[cfg(test)]
mod tests;

pub use certify::{CERTIFICATION_WARNING, CertificationChange, CertificationRejection};
pub use decide::{DecideProposal, ProposalRejection};
pub use scopes::company_of;
pub use settings::{SettingsProposal, SettingsRejection, SettingsSection};
