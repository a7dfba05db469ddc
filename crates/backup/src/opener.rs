//! Tries whether the content of a file decrypts.

use trunkline_media::RecordingKeys;
use trunkline_model::stores::{KeyPath, MessagePath, RecordingPath, THREADS};
use trunkline_runtime_keys::{KeyStore, KeyStoreError};

use super::stores::StoreName;

/// The keys that are at hand.
#[derive(Default)]
pub(super) struct Opener {
    pub keys: Option<KeyStore>,
    pub recording_keys: Option<RecordingKeys>,
}

impl Opener {
    /// Covers key trees, the objects of threads, and recordings. `None` for other files, and without the key.
    pub async fn opens(
        &self,
        store: StoreName,
        path: &str,
        content: &[u8],
    ) -> Result<Option<bool>, KeyStoreError> {
        match (store, &self.keys, KeyPath::parse(path), MessagePath::parse(path)) {
            (StoreName::Keys, Some(keys), Some(KeyPath::Tree { company, .. }), _) => {
                keys.opens_tree(company, path, content).await.map(Some)
            }
            (StoreName::Messages, Some(keys), _, Some(MessagePath::Thread { company, thread, .. })) => {
                // Without a key, no log names the thread.
                let key = Box::pin(keys.stored_key(company, THREADS, thread)).await?;
                Ok(key.map(|it| it.open(path, content).is_some()))
            }
            // A node that was killed may have left an empty file.
            (StoreName::Recordings, ..) if RecordingPath::parse(path).is_some() && !content.is_empty() => {
                Ok(self.recording_keys.as_ref().map(|it| it.open(path, content).is_ok()))
            }
            _ => Ok(None),
        }
    }
}
