//! The stores from which reporting and billing answer: their comparison with the logs, and their rebuild. The loss of a
//! store that cannot be rebuilt.

pub(crate) mod accept_loss;
pub(crate) mod compare;
mod processes;
pub(crate) mod rebuild;
