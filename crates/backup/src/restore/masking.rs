//! Masks a restored recording again whose copy is from before the masking of its card numbers.
//!
//! The transcript beside it says what to silence. Without one it comes back as it is, and quality reports it as not masked.

use std::collections::BTreeSet;

use bytes::Bytes;
use prost::Message as _;
use trunkline_media::{RecordingKeys, silence};
use trunkline_model::stores::{ORIGINAL, TRANSCRIPT, beside};
use trunkline_quality_api::v1::Transcript;
use trunkline_runtime::command::Failure;

use super::fill::Fill;
use crate::failed_at;
use crate::progress::Tally;
use crate::stores::Store;

pub(super) struct Masking<'a> {
    pub fill: &'a Fill<'a>,
    pub store: &'a Store,
    /// The files of the recordings' shard that the store has.
    pub present: &'a BTreeSet<String>,
}

/// The recordings that could not be masked.
#[derive(Default)]
pub(super) struct MaskedAgain {
    as_they_are: Tally,
    left_out: Tally,
}

impl Masking<'_> {
    /// Returns whether it added the file. No recording is ever in the store unmasked beside its transcript.
    pub async fn add(
        &self,
        path: &str,
        mut file: Bytes,
        failures: &mut MaskedAgain,
    ) -> Result<bool, Failure> {
        let (place, failed) = (&self.store.place, failed_at(self.store.name.setting()));
        let transcript = beside(path, TRANSCRIPT);
        if self.present.contains(&transcript) {
            let transcript = place.get(&transcript).await.map_err(&failed)?;
            let masked =
                self.fill.stores.recording_keys().and_then(|keys| mask(&keys, path, &file, &transcript));
            let (masked, original) = match masked {
                Ok(files) => files,
                Err(reason) => {
                    failures.left_out.extend([format!("{path}: {reason}")]);
                    return Ok(false);
                }
            };
            if self.fill.inventory.is_held(path) {
                place.put_new(&beside(path, ORIGINAL), original.into()).await.map_err(&failed)?;
            }
            file = masked.into();
        } else {
            failures.as_they_are.extend([path.to_owned()]);
        }
        place.put_new(path, file).await.map_err(failed)
    }
}

impl MaskedAgain {
    pub fn remarks(&self) -> impl Iterator<Item = String> {
        let as_they_are = self.as_they_are.first().map(|first| {
            format!(
                "not masked: {} recordings with card numbers, whose transcripts are lost, such as {first}",
                self.as_they_are.count
            )
        });
        let left_out = self.left_out.first().map(|first| {
            format!(
                "not restored: {} recordings that must be masked again, such as {first}; give the cluster's media.recordings.key_file to \
                 `trunkline recover --only recordings`",
                self.left_out.count
            )
        });
        as_they_are.into_iter().chain(left_out)
    }
}

/// The files of the masked audio, and of the original that a legal hold keeps.
fn mask(
    keys: &RecordingKeys,
    path: &str,
    file: &[u8],
    transcript: &[u8],
) -> Result<(Vec<u8>, Vec<u8>), String> {
    let masked = || -> std::io::Result<_> {
        let transcript = keys.open(&beside(path, TRANSCRIPT), transcript)?;
        let transcript = Transcript::decode(transcript.as_slice()).map_err(std::io::Error::other)?;
        let mut audio = keys.open(path, file)?;
        let original = keys.seal(&beside(path, ORIGINAL), &audio)?;
        silence(&mut audio, &transcript.masked);
        Ok((keys.seal(path, &audio)?, original))
    };
    masked().map_err(|_| "it or its transcript does not open with the recordings' keys".to_owned())
}
