//! What a desk keeps open: its session and its stream.

mod election;
mod heartbeats;
mod outage;
mod watch;
