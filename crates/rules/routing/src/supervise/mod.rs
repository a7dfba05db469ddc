//! Supervision: views of the queues, and supervisor commands.
//!
//! `boards.rs` shows the queues, `explain.rs` says why a contact still waits, and
//! `orders.rs` carries out what an operator decides.

pub(super) mod boards;
pub(super) mod explain;
pub(super) mod orders;
