//! The gRPC interface: offers from routing, call control, callbacks and campaigns.

pub(crate) mod call_control;
mod call_state;
pub(crate) mod campaigns;
pub(crate) mod contacts;
pub(crate) mod offers;
