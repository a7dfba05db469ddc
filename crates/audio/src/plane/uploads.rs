//! Prompts and music that administrators have uploaded. Their audio reaches every node through the directory log.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use parking_lot::Mutex;
use trunkline_model::facts::{AudioSamples, Prompt};

use super::library::{Clip, LibraryError, Music};

/// Finds the upload that has a name now. It is asked at each use, so a revision counts from its date on.
type Resolver = Box<dyn Fn(&str) -> Option<Prompt> + Send + Sync>;

#[derive(Default)]
pub struct Uploads {
    resolver: OnceLock<Resolver>,
    /// By SHA-256.
    parts: Mutex<BTreeMap<String, Part>>,
    /// By the digests of their parts. A leg resumes its music only if it gets the same list again.
    playlists: Mutex<BTreeMap<Vec<String>, Music>>,
}

/// A part is encoded when it is first played, because the log also has the audio of uploads that were replaced long ago.
#[derive(Clone)]
enum Part {
    Linear(AudioSamples),
    Encoded(Arc<Clip>),
}

impl Uploads {
    /// Sets where uploads are looked up by name. Only the first call counts.
    pub fn resolve_with(&self, resolver: impl Fn(&str) -> Option<Prompt> + Send + Sync + 'static) {
        let _ = self.resolver.set(Box::new(resolver));
    }

    pub fn store(&self, sha256: &str, samples: &AudioSamples) {
        self.parts.lock().entry(sha256.to_owned()).or_insert_with(|| Part::Linear(samples.clone()));
    }

    /// The parts of the uploaded prompt or music class of this name. `None` when there is no such upload.
    pub(super) async fn clips(&self, name: &str, music: bool) -> Result<Option<Music>, LibraryError> {
        let upload = self.resolver.get().and_then(|resolve| resolve(name));
        let Some(Prompt { audio: digests, .. }) = upload.filter(|it| it.music == music && it.text.is_empty())
        else {
            return Ok(None);
        };
        if let Some(clips) = self.playlists.lock().get(&digests) {
            return Ok(Some(Arc::clone(clips)));
        }
        let mut clips = Vec::new();
        for digest in &digests {
            clips.push(self.clip(digest).await.ok_or_else(|| LibraryError::UploadMissing(name.to_owned()))?);
        }
        Ok(Some(Arc::clone(self.playlists.lock().entry(digests).or_insert_with(|| clips.into()))))
    }

    async fn clip(&self, digest: &str) -> Option<Arc<Clip>> {
        let part = self.parts.lock().get(digest).cloned()?;
        let bytes = match part {
            Part::Encoded(clip) => return Some(clip),
            Part::Linear(AudioSamples(bytes)) => bytes,
        };
        let encode = move || {
            let samples: Vec<i16> =
                bytes.as_chunks().0.iter().map(|pair| i16::from_le_bytes(*pair)).collect();
            Arc::new(Clip::new(&samples))
        };
        let clip = tokio::task::spawn_blocking(encode).await.ok()?;
        self.parts.lock().insert(digest.to_owned(), Part::Encoded(Arc::clone(&clip)));
        Some(clip)
    }
}
