//! Keeps the first failure of the disk, which ends the replica.
//!
//! After a failed write or sync the content of the disk is unknown, so the replica writes nothing more. It keeps one
//! sentence that says what failed, on which file and why, for the code that ends the process. openraft receives its own
//! error and stops too.

use std::sync::Arc;

use tokio::sync::watch;

use super::RaftStoreError;

/// Holds the first failure. Cheap to clone; clones share their state.
#[derive(Clone)]
pub struct Failure(Arc<watch::Sender<Option<Arc<RaftStoreError>>>>);

impl Default for Failure {
    fn default() -> Self {
        Self(Arc::new(watch::channel(None).0))
    }
}

impl Failure {
    /// Stores an error, unless one is already stored.
    pub fn note(&self, error: RaftStoreError) {
        self.0.send_if_modified(|first| {
            let fresh = first.is_none();
            first.get_or_insert_with(|| Arc::new(error));
            fresh
        });
    }

    pub fn seen(&self) -> Option<Arc<RaftStoreError>> {
        self.0.borrow().clone()
    }

    /// Resolves at the first failure. Cancel-safe.
    pub async fn failed(&self) -> Arc<RaftStoreError> {
        let mut seen = self.0.subscribe();
        loop {
            if let Some(error) = seen.borrow_and_update().clone() {
                return error;
            }
            if seen.changed().await.is_err() {
                // The sender lives in `self`: the channel cannot close while we wait.
                std::future::pending::<()>().await;
            }
        }
    }
}
