//! The wire form of openraft's messages: small parts as JSON, entries and snapshot chunks as they are on disk.

use openraft::raft::AppendEntriesRequest;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::store::codec::{self, CodecError, Input, Wire};
use crate::store::raft_types::{Entry, SnapshotMeta, TypeConfig, Vote, to_json};

/// The version of the message format. Replicas of different versions exchange messages, so it is independent of the storage
/// format.
const FORM: u8 = 1;

/// A chunk of a snapshot. openraft 0.10 leaves chunking to its users; this is the format of 0.9, so that replicas on both
/// versions interoperate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chunk {
    /// The leader's.
    pub vote: Vote,
    pub meta: SnapshotMeta,
    /// Where in the state's bytes it begins.
    pub offset: u64,
    pub data: Vec<u8>,
    pub done: bool,
}

#[derive(Debug, thiserror::Error)]
pub enum MessageError {
    #[error("message is malformed")]
    Codec(#[from] CodecError),
    #[error("message is malformed")]
    Json(#[from] serde_json::Error),
}

pub fn append(mut request: AppendEntriesRequest<TypeConfig>) -> Vec<u8> {
    let entries = std::mem::take(&mut request.entries);
    let mut out = vec![FORM];
    codec::put_bytes(&to_json(&request), &mut out);
    entries.put(&mut out);
    out
}

pub fn read_append(bytes: &[u8]) -> Result<AppendEntriesRequest<TypeConfig>, MessageError> {
    let mut rest = bytes;
    let mut request: AppendEntriesRequest<TypeConfig> = head(&mut rest)?;
    request.entries = Vec::<Entry>::get(&mut Input { bytes: rest, version: codec::VERSION })?;
    Ok(request)
}

pub fn install(mut chunk: Chunk) -> Vec<u8> {
    let data = std::mem::take(&mut chunk.data);
    let mut out = vec![FORM];
    codec::put_bytes(&to_json(&chunk), &mut out);
    out.extend_from_slice(&data);
    out
}

pub fn read_install(bytes: &[u8]) -> Result<Chunk, MessageError> {
    let mut rest = bytes;
    let mut chunk: Chunk = head(&mut rest)?;
    chunk.data = rest.to_vec();
    Ok(chunk)
}

fn head<T: DeserializeOwned>(rest: &mut &[u8]) -> Result<T, MessageError> {
    match rest.split_first().ok_or(CodecError::Short)? {
        (&FORM, body) => *rest = body,
        (other, _) => return Err(CodecError::Version(*other).into()),
    }
    Ok(serde_json::from_slice(codec::get_bytes(rest)?)?)
}
