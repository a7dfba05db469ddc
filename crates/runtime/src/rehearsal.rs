//! A cluster that `trunkline recover --rehearsal` has restored. It has the real cluster's configuration and credentials, and must use
//! them on nothing.
//!
//! Its log has an id of its own, so the real cluster's topics and stores refuse it. Everything else asks [`check`] before it connects.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};

const PREFIX: &str = "rehearsal-";
/// Begins the user agent of a rehearsal's gRPC clients.
pub(crate) const USER_AGENT: &str = "trunkline-rehearsal";

static ISOLATED: AtomicBool = AtomicBool::new(false);

/// The id of a cluster's rehearsal.
pub fn id_of(cluster: &str) -> String {
    format!("{PREFIX}{cluster}")
}

/// The real cluster, if this id is that of a rehearsal.
pub fn original_of(cluster: &str) -> Option<&str> {
    cluster.strip_prefix(PREFIX)
}

/// Makes this process a rehearsal's, for good. Call it before any service starts.
pub fn isolate() {
    ISOLATED.store(true, Ordering::Relaxed);
}

/// Fails in the process of a rehearsal.
pub fn check() -> io::Result<()> {
    if ISOLATED.load(Ordering::Relaxed) {
        let reason = "this cluster is a rehearsal, which reaches no trunk, phone, mailbox or other system";
        return Err(io::Error::new(io::ErrorKind::PermissionDenied, reason));
    }
    Ok(())
}
