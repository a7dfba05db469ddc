//! How contacts wait: limits, plan steps, callbacks, and queues that are paused or unserved.

mod client_centre;
pub(super) mod limits;
pub(super) mod promises;
pub(super) mod steps;
pub(super) mod switches;
pub(super) mod unserved;
