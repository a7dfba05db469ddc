//! The databases from which the services answer: their check, and their rebuild.

pub(crate) mod compare;
pub(crate) mod integrity;
mod processes;
pub(crate) mod rebuild;
