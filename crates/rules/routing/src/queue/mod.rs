//! How a contact comes into a queue, waits there, and leaves it without an agent.
//!
//! - It comes: `client_centre.rs` may send it to the client's own centre, and `limits.rs` says whether there is room.
//! - It waits: `steps.rs` has what changes with time, `switches.rs` paused and drained queues,
//!   `retired.rs` skills that are no longer defined.
//! - It leaves: `moving.rs` sends it to another queue, `unserved.rs` takes it out when no agent serves it, `promised.rs`
//!   calls a callback off, and `turned_away.rs` tells its media node.

pub(super) mod client_centre;
pub(super) mod limits;
pub(super) mod moving;
pub(super) mod promised;
pub(super) mod retired;
pub(super) mod steps;
pub(super) mod switches;
pub(super) mod turned_away;
pub(super) mod unserved;
