//! Opens the place that a setting names.

use std::sync::Arc;

use trunkline_buckets::BucketSettings;
use trunkline_runtime::config::Secret;
use trunkline_runtime::error_chain;

use super::{Bucket, Folder, Place};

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
pub fn place(named: &str, key: BucketKey<'_>) -> Result<Option<Arc<dyn Place>>, String> {
    let wrong = |reason: &str| format!("`{named}`: {reason}");
    if named.is_empty() {
        return Ok(None);
    }
    if let Some(folder) = named.strip_prefix("file://").filter(|path| path.starts_with('/')) {
        return Ok(Some(Arc::new(Folder::new(folder))));
    }
    let Some(path) = named.strip_prefix("s3://") else {
        return Err(wrong("expected a folder, as file:///srv/archive, or a bucket, as s3://bucket/folder"));
    };
    let (name, folder) = path.split_once('/').unwrap_or((path, ""));
    let bucket = Bucket::new(BucketSettings {
        name,
        folder,
        endpoint: key.endpoint,
        region: key.region,
        access_key_id: key.access_key_id,
        secret_access_key: key.secret_access_key.reveal(),
    });
    Ok(Some(Arc::new(bucket.map_err(|error| wrong(&error_chain(&error)))?)))
}
