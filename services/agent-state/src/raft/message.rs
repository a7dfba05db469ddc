//! The wire form of openraft's messages: small parts as JSON, entries and snapshot chunks as they are on disk.

use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult, VoteRequest};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::store::codec::{self, CodecError, Input, Wire};
use crate::store::raft_types::{Entry, LogId, SnapshotMeta, TypeConfig, Vote, to_json};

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

/// A follower's answer to entries. It names no log id: the leader knows what it has sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AppendAnswer {
    Success,
    /// The follower lacks the entry before those that were sent.
    Conflict,
    HigherVote(Vote),
}

impl AppendAnswer {
    pub fn of(result: &AppendResult<TypeConfig>) -> Self {
        match result {
            Ok(_) => Self::Success,
            Err(AppendError::Conflict { .. }) => Self::Conflict,
            Err(AppendError::HigherVote(vote)) => Self::HigherVote(*vote),
        }
    }

    /// What it says of the entries after `previous` up to `last`. `None` for a conflict before the first entry, which cannot be.
    pub fn result(self, previous: Option<LogId>, last: Option<LogId>) -> Option<AppendResult<TypeConfig>> {
        Some(match self {
            Self::Success => Ok(last),
            Self::Conflict => Err(AppendError::Conflict { log_id: previous?, hint: None }),
            Self::HigherVote(vote) => Err(AppendError::HigherVote(vote)),
        })
    }
}

/// A candidate's request for a vote.
#[derive(Serialize, Deserialize)]
struct Candidacy {
    vote: Vote,
    last_log_id: Option<LogId>,
    /// Whether a leader hands over to it. Earlier releases read and write only this, and do not say which leader.
    #[serde(default)]
    leadership_transfer: bool,
    #[serde(default)]
    leadership_transfer_from: Option<Vote>,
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

pub fn vote(request: &VoteRequest<TypeConfig>) -> Vec<u8> {
    let VoteRequest { vote, last_log_id, leadership_transfer_from } = *request;
    let leadership_transfer = leadership_transfer_from.is_some();
    to_json(&Candidacy { vote, last_log_id, leadership_transfer, leadership_transfer_from })
}

/// `own` is this voter's vote. A permission that names no leader is that of the leader of the term before the candidate's.
pub fn read_vote(bytes: &[u8], own: Vote) -> Result<VoteRequest<TypeConfig>, MessageError> {
    let Candidacy { vote, last_log_id, leadership_transfer, leadership_transfer_from } =
        serde_json::from_slice(bytes)?;
    let permitted = leadership_transfer && vote.leader_id.term.checked_sub(1) == Some(own.leader_id.term);
    let leadership_transfer_from = leadership_transfer_from.or(permitted.then_some(own));
    Ok(VoteRequest { vote, last_log_id, leadership_transfer_from })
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::raft_types::LeaderId;

    #[test]
    fn answers_to_entries_are_written_and_read_as_by_earlier_releases() {
        let log_id = |index| LogId::new(LeaderId { term: 1, node_id: 1 }, index);
        for (result, text) in [
            (Ok(Some(log_id(7))), r#""Success""#),
            (Err(AppendError::Conflict { log_id: log_id(4), hint: None }), r#""Conflict""#),
            (
                Err(AppendError::HigherVote(Vote::new(3, 2))),
                r#"{"HigherVote":{"leader_id":{"term":3,"node_id":2},"committed":false}}"#,
            ),
        ] {
            assert_eq!(to_json(&AppendAnswer::of(&result)), text.as_bytes());
            let read: AppendAnswer = serde_json::from_str(text).unwrap();
            assert_eq!(read.result(Some(log_id(4)), Some(log_id(7))), Some(result));
        }
        assert_eq!(AppendAnswer::Conflict.result(None, None), None);
    }

    #[test]
    fn leadership_is_handed_over_between_this_release_and_earlier_ones() {
        let (leader, later) = (Vote::new_committed(3, 1), Vote::new_committed(4, 3));
        let earlier = |permitted: bool| {
            let candidate = r#"{"leader_id":{"term":4,"node_id":2},"committed":false}"#;
            format!(r#"{{"vote":{candidate},"last_log_id":null,"leadership_transfer":{permitted}}}"#)
        };
        let from = |bytes: &[u8], own| read_vote(bytes, own).unwrap().leadership_transfer_from;
        assert_eq!(from(earlier(true).as_bytes(), leader), Some(leader));
        assert_eq!(from(earlier(true).as_bytes(), later), None);
        assert_eq!(from(earlier(false).as_bytes(), leader), None);

        let request =
            VoteRequest { vote: Vote::new(4, 2), last_log_id: None, leadership_transfer_from: Some(leader) };
        let sent = vote(&request);
        assert!(sent.starts_with(earlier(true).trim_end_matches('}').as_bytes()));
        assert_eq!(from(&sent, later), Some(leader));
    }
}
