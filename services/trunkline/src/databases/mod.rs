//! The databases from which the services answer: their check, and their rebuild.

pub(crate) mod compare;
mod processes;
pub(crate) mod rebuild;
