//! Runs services in this process, with the archive and its snapshots.

pub(crate) mod archive;
mod clock;
pub(crate) mod dev;
mod disk;
mod mirror;
pub(crate) mod process;
pub(crate) mod runtimes;
mod setup_link;
pub(crate) mod snapshots;
mod stores;
mod voter;
