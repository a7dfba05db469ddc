//! Delivery into a bucket of Amazon S3, or of a service with the same interface.

use std::path::PathBuf;
use std::sync::Arc;

use object_store::aws::AmazonS3;
use object_store::{Attribute, Attributes, MultipartUpload, ObjectStore, PutMultipartOptions, PutOptions};
use tokio::fs::File;
use tokio::io::AsyncReadExt;
use trunkline_buckets::{BucketSettings, SettingsError, connect};

use super::ExportFile;

/// A file is sent in parts of this size, one after the other.
const PART_BYTES: usize = 8 * 1024 * 1024;

#[derive(Debug, Clone)]
pub struct Bucket {
    store: Arc<AmazonS3>,
    name: String,
    folder: String,
}

#[derive(Debug, thiserror::Error)]
pub enum BucketError {
    #[error(transparent)]
    Settings(#[from] SettingsError),
    #[error("could not read {}", path.display())]
    Io {
        path: PathBuf,
        #[source]
        source: std::io::Error,
    },
    #[error("could not put {key} into the bucket {bucket}")]
    Put {
        key: String,
        bucket: String,
        #[source]
        source: Box<object_store::Error>,
    },
}

impl Bucket {
    /// Builds a bucket client; no request is made.
    pub fn new(settings: BucketSettings<'_>) -> Result<Self, BucketError> {
        Ok(Self {
            store: Arc::new(connect(settings)?),
            name: settings.name.to_owned(),
            folder: settings.folder.trim_matches('/').to_owned(),
        })
    }

    /// Uploads a small file in one request and a large one in parts. The object appears once all parts are uploaded.
    pub(super) async fn put(&self, parcel: &ExportFile) -> Result<(), BucketError> {
        let folder = if self.folder.is_empty() { String::new() } else { format!("{}/", self.folder) };
        let key = format!("{folder}{}", parcel.key);
        let failed = |source| BucketError::Put {
            key: key.clone(),
            bucket: self.name.clone(),
            source: Box::new(source),
        };
        let unreadable = |source| BucketError::Io { path: parcel.path.clone(), source };
        let mut attributes = Attributes::new();
        attributes.insert(Attribute::ContentType, parcel.media_type.into());
        let path = object_store::path::Path::from(key.as_str());

        let mut file = File::open(&parcel.path).await.map_err(unreadable)?;
        let first = part(&mut file).await.map_err(unreadable)?;
        if first.len() < PART_BYTES {
            let options = PutOptions { attributes, ..PutOptions::default() };
            self.store.put_opts(&path, first.into(), options).await.map_err(failed)?;
            return Ok(());
        }
        let options = PutMultipartOptions { attributes, ..PutMultipartOptions::default() };
        let mut upload = self.store.put_multipart_opts(&path, options).await.map_err(failed)?;
        let send = async {
            let mut next = first;
            while !next.is_empty() {
                upload.put_part(next.into()).await.map_err(failed)?;
                next = part(&mut file).await.map_err(unreadable)?;
            }
            upload.complete().await.map_err(failed)
        };
        let sent = send.await;
        if sent.is_err() {
            // Parts of an upload that was not finished cost money until they are removed.
            let _ = upload.abort().await;
        }
        sent.map(|_| ())
    }
}

/// The next part; shorter than [`PART_BYTES`] at the end of the file.
async fn part(file: &mut File) -> std::io::Result<Vec<u8>> {
    let mut part = Vec::with_capacity(PART_BYTES);
    file.take(PART_BYTES as u64).read_to_end(&mut part).await?;
    Ok(part)
}
