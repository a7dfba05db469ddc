//! One party's connection: its SIP dialog and its audio.

pub(crate) mod dialled;
pub(crate) mod forking;
pub(crate) mod legs;
pub(crate) mod ringing;
pub(crate) mod side_line;
pub(crate) mod trunk_call;
