//! The gRPC interface: offers from routing, call control and digital contacts.

pub(crate) mod call_control;
pub(crate) mod contacts;
pub(crate) mod offers;
