//! The gRPC interface: offers from routing, call control, callbacks, campaigns and previews of prompts.

mod access_codes;
pub(crate) mod call_control;
mod call_state;
pub(crate) mod campaigns;
pub(crate) mod contacts;
pub(crate) mod offers;
pub(crate) mod prompts;
pub(crate) mod trunks;
