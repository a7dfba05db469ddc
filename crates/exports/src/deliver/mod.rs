//! Delivers a finished file to a folder, a bucket or a mailbox.

mod bucket;
mod folder;
mod key;
mod mail;

use std::path::PathBuf;

pub use bucket::{Bucket, BucketError};
pub use folder::FolderError;
pub use key::{Key, KeyError};
pub use mail::{ATTACHMENT_BYTES_MAX, Email, LetterError, MailError, MailServer, Security, mail_address};
pub use trunkline_buckets::BucketSettings;

use crate::attempts::Failure;

#[derive(Debug, Clone)]
pub struct ExportFile {
    pub path: PathBuf,
    /// Its path at the destination. An e-mail uses only the file name.
    pub key: Key,
    pub media_type: &'static str,
}

#[derive(Debug, Clone)]
pub enum Target<'a> {
    /// Below this folder, which exists. A file of the same name is replaced.
    Folder(&'a std::path::Path),
    /// An object of this bucket. One of the same name is replaced.
    Bucket(&'a Bucket),
    Mail(&'a MailServer, &'a Email),
}

#[derive(Debug, thiserror::Error)]
pub enum DeliveryError {
    #[error(transparent)]
    Folder(#[from] FolderError),
    #[error(transparent)]
    Bucket(#[from] BucketError),
    #[error(transparent)]
    Mail(#[from] MailError),
    #[error("could not finish the delivery")]
    Task(#[from] tokio::task::JoinError),
}

impl DeliveryError {
    /// Whether the error is transient, so that a retry may succeed.
    pub fn passing(&self) -> bool {
        match self {
            // Retried, so that the file is still delivered if an operator fixes the fault within a day.
            Self::Folder(_) | Self::Bucket(_) | Self::Task(_) => true,
            Self::Mail(error) => error.passing(),
        }
    }

    /// The whole chain of causes, for the person who asked for the delivery.
    pub fn failure(&self) -> Failure {
        let (mut reason, mut cause) = (self.to_string(), std::error::Error::source(self));
        while let Some(error) = cause {
            let text = error.to_string();
            // Some libraries already include the cause in their message.
            if !reason.contains(&text) {
                reason = format!("{reason}: {text}");
            }
            cause = error.source();
        }
        Failure { reason, passing: self.passing() }
    }
}

/// Delivers a file atomically. After an error the file may still have arrived, if only the response was lost; a second delivery
/// replaces it.
pub async fn deliver(target: Target<'_>, parcel: &ExportFile) -> Result<(), DeliveryError> {
    let parcel = parcel.clone();
    match target {
        Target::Folder(root) => {
            let root = root.to_owned();
            tokio::task::spawn_blocking(move || folder::put(&root, &parcel)).await??;
        }
        Target::Bucket(bucket) => bucket.put(&parcel).await?,
        Target::Mail(server, letter) => server.send(letter, &parcel).await?,
    }
    Ok(())
}
