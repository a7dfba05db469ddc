//! The stores from which reporting and billing answer: their comparison with the logs, and their rebuild. The places of the
//! archive and the journal.

pub(crate) mod compare;
pub(crate) mod places;
mod processes;
pub(crate) mod rebuild;
