//! Runs services in this process, with the archive and its snapshots.

pub(crate) mod archive;
pub(crate) mod dev;
pub(crate) mod process;
pub(crate) mod snapshots;
