//! Commands that check, apply and try a configuration.

pub(crate) mod apply;
pub(crate) mod check;
pub(crate) mod flow;
pub(crate) mod get;
mod media_pools;
pub(crate) mod password;
pub(crate) mod prompts;
pub(crate) mod sites;
