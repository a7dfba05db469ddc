//! The tasks that carry the messages of a cell's inboxes.

use crate::port::Port;

/// Runs the inboxes of a cell until the future is dropped.
pub(crate) async fn run(port: Port) {
    port.closed().await;
}
