//! The commands of campaigns.

mod client;
mod do_not_call;
pub(crate) mod leads;
mod numbers;
