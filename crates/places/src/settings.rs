//! Opens the place that a setting names.

use std::path::PathBuf;
use std::sync::Arc;

use trunkline_buckets::{BucketSettings, SILENCE_MAX};
use trunkline_runtime::config::Secret;

use super::breaker::Breaker;
use super::bucket::Bucket;
use super::guarded::GuardedPlace;
use super::probe::{PROBE_INTERVAL, Probe};
use super::{Deletion, Folder, Place};

/// How a bucket is reached.
#[derive(Clone, Copy)]
pub struct BucketKey<'a> {
    /// The address of the storage service; empty for Amazon.
    pub endpoint: &'a str,
    /// The region of the bucket.
    pub region: &'a str,
    /// The access key id.
    pub access_key_id: &'a str,
    /// The key.
    pub secret_access_key: &'a Secret,
}

/// The folder or bucket that a setting names; `None` when it names none. No request is made.
///
/// # Errors
/// One sentence that begins with the setting's text.
pub fn place(named: &str, key: BucketKey<'_>, deletion: Deletion) -> Result<Option<Arc<dyn Place>>, String> {
    let wrong = |reason: &str| format!("`{named}`: {reason}");
    if named.is_empty() {
        return Ok(None);
    }
    if let Some(root) = named.strip_prefix("file://").filter(|path| path.starts_with('/')) {
        return Ok(Some(folder(root, deletion)));
    }
    let Some(path) = named.strip_prefix("s3://") else {
        return Err(wrong("expected a folder, as file:///srv/archive, or a bucket, as s3://bucket/folder"));
    };
    let (name, folder) = path.split_once('/').unwrap_or((path, ""));
    let bucket = Bucket::new(
        BucketSettings {
            name,
            folder,
            endpoint: key.endpoint,
            region: key.region,
            access_key_id: key.access_key_id,
            secret_access_key: key.secret_access_key.reveal(),
        },
        deletion,
        SILENCE_MAX,
    );
    Ok(Some(guarded(bucket.map_err(|reason| wrong(&reason))?, deletion)))
}

/// An existing folder. No request is made.
pub fn folder(root: impl Into<PathBuf>, deletion: Deletion) -> Arc<dyn Place> {
    guarded(Folder::new(root), deletion)
}

fn guarded(place: impl Place, deletion: Deletion) -> Arc<dyn Place> {
    Arc::new(GuardedPlace {
        place,
        probe: Probe::new(deletion, PROBE_INTERVAL),
        breaker: Breaker::new(SILENCE_MAX),
    })
}
