//! The gRPC interface: offers from routing, call control and callbacks.

pub(crate) mod call_control;
mod call_state;
pub(crate) mod contacts;
pub(crate) mod offers;
