//! The settings of backups and of the journal.

use std::sync::Arc;

use serde::Deserialize;
use trunkline_runtime::config::Secret;
use trunkline_runtime_places::Deletion;
use trunkline_runtime_places::Place;
use trunkline_runtime_places::{BucketKey, place};

/// Section `backup`.
#[derive(Debug, Clone, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct BackupConfig {
    /// The folder or bucket of the backups, as `file:///srv/backup` or `s3://bucket/folder`. Erasures and opt-outs are written to
    /// its journal before they are acknowledged, so that a restore does not undo them. Without it, the journal is in `log.archive`.
    pub place: String,
    /// How many days a generation is kept. The newest good one is never deleted.
    pub keep_days: u32,
    /// The address of a storage service with the interface of S3. Without it, that of Amazon.
    pub s3_endpoint: String,
    /// The region of the bucket. Without it, `us-east-1`.
    pub s3_region: String,
    /// The access key id for the bucket.
    pub s3_access_key_id: String,
    /// The secret access key for the bucket.
    pub s3_secret_access_key: Secret,
}

impl Default for BackupConfig {
    fn default() -> Self {
        Self {
            place: String::new(),
            keep_days: 30,
            s3_endpoint: String::new(),
            s3_region: String::new(),
            s3_access_key_id: String::new(),
            s3_secret_access_key: Secret::default(),
        }
    }
}

impl BackupConfig {
    pub fn check(&self) -> Result<(), String> {
        self.place().map(drop)
    }

    /// The folder or bucket that `place` names, for the journal, which has nothing to erase; `None` when it is empty.
    pub fn place(&self) -> Result<Option<Arc<dyn Place>>, String> {
        self.place_with(Deletion::Optional)
    }

    pub(crate) fn place_with(&self, deletion: Deletion) -> Result<Option<Arc<dyn Place>>, String> {
        let key = BucketKey {
            endpoint: &self.s3_endpoint,
            region: if self.s3_region.is_empty() { "us-east-1" } else { &self.s3_region },
            access_key_id: &self.s3_access_key_id,
            secret_access_key: &self.s3_secret_access_key,
        };
        place(&self.place, key, deletion).map_err(|reason| format!("place: {reason}"))
    }
}
