//! The files of webhooks in the shared store: a version, and a value in its `Saved` form.

use std::sync::Arc;

use trunkline_model::kernel::{Saved, restored, saved};
use trunkline_runtime_host::lease::Tenure;
use trunkline_runtime_places::PlaceError;

use crate::{Context, TaskError};

const VERSION: u8 = 1;

/// One file, which only the holder of its cell's lease writes.
///
/// The store has no fencing. A late write of a former holder puts back an earlier state, from which events are delivered again
/// and none is lost.
pub(crate) struct StateFile {
    context: Arc<Context>,
    tenure: Tenure,
    path: String,
}

impl StateFile {
    pub fn new(context: &Arc<Context>, tenure: &Tenure, name: &str) -> Self {
        Self { context: Arc::clone(context), tenure: tenure.clone(), path: format!("webhooks/{name}") }
    }

    /// The stored value. A damaged file is an error: starting anew would silently drop or repeat events.
    pub async fn load<T: Saved>(&self) -> Result<Option<T>, TaskError> {
        let bytes = match self.context.store.get(&self.path).await {
            Err(PlaceError::Missing) => return Ok(None),
            read => read.map_err(|source| self.failed(source))?,
        };
        let value = bytes.strip_prefix(&[VERSION]).and_then(restored);
        let reason = "it is damaged, or of a newer release".to_owned();
        value.map(Some).ok_or_else(|| self.failed(PlaceError::Failed { action: "read", reason }))
    }

    /// The bytes of a value, which a caller can take under a lock and save without it.
    pub fn encode(value: &impl Saved) -> Vec<u8> {
        [vec![VERSION], saved(value)].concat()
    }

    pub async fn save(&self, encoded: Vec<u8>) -> Result<(), TaskError> {
        self.check_lease()?;
        self.context.store.replace(&self.path, encoded.into()).await.map_err(|source| self.failed(source))
    }

    pub async fn remove(&self) -> Result<(), TaskError> {
        self.check_lease()?;
        self.context.store.remove(&self.path).await.map_err(|source| self.failed(source))
    }

    pub fn check_lease(&self) -> Result<(), TaskError> {
        if self.tenure.valid(self.context.platform.clock.now()) {
            Ok(())
        } else {
            Err(TaskError::LeaseExpired)
        }
    }

    fn failed(&self, source: PlaceError) -> TaskError {
        TaskError::Store { path: self.path.clone(), source }
    }
}
