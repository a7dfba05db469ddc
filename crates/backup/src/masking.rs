//! Masks a restored recording again whose copy is from before the masking of its card numbers.
//!
//! The transcript beside it says what to silence. Without one it comes back as it is, and quality reports it as not masked.

use std::collections::{BTreeMap, BTreeSet};

use prost::Message as _;
use trunkline_media::{RecordingKeys, silence};
use trunkline_model::stores::{ORIGINAL, TRANSCRIPT, beside};
use trunkline_quality_api::v1::Transcript;
use trunkline_runtime::command::Failure;

use super::catalog::FileCopy;
use super::failed_at;
use super::generations::Backup;
use super::inventory::Inventory;
use super::stores::{Filled, Store, Stores};

/// As [`Store::fill`], but no recording is ever in the store unmasked beside its transcript.
pub(super) async fn fill_masked(
    stores: &Stores,
    store: &Store,
    (backup, copies): (&Backup, &BTreeMap<&str, &FileCopy>),
    inventory: &Inventory,
) -> Result<Filled, Failure> {
    let (unmasked, others): (BTreeMap<&str, &FileCopy>, BTreeMap<&str, &FileCopy>) = copies
        .iter()
        .map(|(path, copy)| (*path, *copy))
        .partition(|(path, copy)| inventory.may_be_unmasked(store.name, path, copy));
    let mut filled = Box::pin(store.fill(backup, &others, &inventory.erasures)).await?;
    if unmasked.is_empty() {
        return Ok(filled);
    }
    let present: BTreeSet<String> = store.walk().await?.into_keys().collect();
    let (keys, failed) = (stores.recording_keys(), failed_at(store.name.setting()));
    let (mut as_they_are, mut left_out) = (Vec::new(), Vec::new());
    for (path, copy) in unmasked.into_iter().filter(|(path, _)| !present.contains(*path)) {
        let Some(mut file) = copy.salvage(backup).await? else {
            filled.lost.insert(path.to_owned());
            continue;
        };
        let transcript = beside(path, TRANSCRIPT);
        if present.contains(&transcript) {
            let transcript = store.place.get(&transcript).await.map_err(&failed)?;
            let keys = keys.as_ref().map_err(String::clone);
            let (masked, original) = match keys.and_then(|keys| mask(keys, path, &file, &transcript)) {
                Ok(files) => files,
                Err(reason) => {
                    left_out.push(format!("{path}: {reason}"));
                    continue;
                }
            };
            if inventory.is_held(path) {
                store.place.put_new(&beside(path, ORIGINAL), original.into()).await.map_err(&failed)?;
            }
            file = masked.into();
        } else {
            as_they_are.push(path);
        }
        if store.place.put_new(path, file).await.map_err(&failed)? {
            filled.added.push(path.to_owned());
        }
    }
    filled.remarks.extend(as_they_are.first().map(|first| {
        format!(
            "not masked: {} recordings with card numbers, whose transcripts are lost, such as {first}",
            as_they_are.len()
        )
    }));
    filled.remarks.extend(left_out.first().map(|first| {
        format!(
            "not restored: {} recordings that must be masked again, such as {first}; give the cluster's media.recordings.key_file to \
             `trunkline recover --only recordings`",
            left_out.len()
        )
    }));
    Ok(filled)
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
