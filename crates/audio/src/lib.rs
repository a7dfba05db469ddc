//! The audio of a media node: its formats, and the threads that relay, mix and play it.

pub mod plane;
pub mod wire;
