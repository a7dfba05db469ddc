//! What a desk keeps open: its session and its stream.

mod heartbeats;
mod watch;
