//! The files of a store of recordings, for commands that run without a media node.

use std::io;
use std::path::Path;

use trunkline_media_api::v1::AudioSpan;

use super::encryption::{MasterKey, RecordingKey, decrypt, encrypt};
use super::store::RecordingName;

/// Two channels of 8 samples.
const BYTES_PER_MS: i64 = 16;
const ULAW_SILENCE: u8 = 0xff;

/// The keys in `media.recordings.key_file`.
pub struct RecordingKeys(MasterKey);

impl RecordingKeys {
    pub fn read(file: &Path) -> Result<Self, String> {
        MasterKey::read(file).map(Self)
    }

    pub fn fingerprints(&self) -> Vec<String> {
        self.0.fingerprints()
    }

    fn of(&self, path: &str) -> io::Result<RecordingKey> {
        let name =
            RecordingName::parse(path).ok_or_else(|| io::Error::other("it is in no company's folder"))?;
        Ok(self.0.of(&name))
    }

    /// Decrypts the file at `path` of the store.
    pub fn open(&self, path: &str, file: &[u8]) -> io::Result<Vec<u8>> {
        decrypt(file, &self.of(path)?)
    }

    /// Encrypts content for `path` of the store.
    pub fn seal(&self, path: &str, content: &[u8]) -> io::Result<Vec<u8>> {
        encrypt(content, &self.of(path)?)
    }
}

/// Silences both channels of a recording's audio within `spans`.
pub fn silence(audio: &mut [u8], spans: &[AudioSpan]) {
    let len = audio.len() as i64;
    let offset = |ms: i64| ms.saturating_mul(BYTES_PER_MS).clamp(0, len) as usize;
    for span in spans {
        audio.get_mut(offset(span.from_ms)..offset(span.to_ms)).unwrap_or_default().fill(ULAW_SILENCE);
    }
}
