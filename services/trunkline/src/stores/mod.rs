//! The stores from which reporting and billing answer: their comparison with the logs, and their rebuild.

pub(crate) mod compare;
mod processes;
pub(crate) mod rebuild;
