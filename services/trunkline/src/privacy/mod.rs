//! The commands for personal data and its keys.

pub(crate) mod erase;
pub(crate) mod rotate_key;
