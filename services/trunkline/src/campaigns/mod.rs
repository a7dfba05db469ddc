//! The commands of campaigns.

pub(crate) mod leads;
mod numbers;
