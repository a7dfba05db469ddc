//! A history: the requests of the clients and their answers, with the times of both.
//!
//! All times come from one monotonic clock, in nanoseconds since it started. An operation that was called after another
//! had returned comes after it, also when two clients made them. Equal times give no order.

use serde::{Deserialize, Serialize};

/// The result of an operation, as far as its client knows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OperationResult<R> {
    /// A reply came. A rejection counts too: it shows the state at some instant between call and return.
    Ok {
        reply: R,
        /// When the reply was received.
        returned_at: u64,
    },
    /// It is known to have had no effect, and tells nothing.
    Fail,
    /// No reply came: it may take effect at any instant after it was called, or never.
    Unknown,
}

/// One operation of one client on one key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation<K, C, R> {
    /// The client. It waits for one operation before it begins the next, unless no reply came.
    pub client: u32,
    /// The key. Operations on different keys never touch the same state.
    pub key: K,
    pub call: C,
    /// When it was sent for the first time.
    pub called_at: u64,
    pub fate: OperationResult<R>,
    /// The Raft index in the reply, if it is that of this operation itself.
    pub index: Option<Index>,
}

/// The position of an operation in the Raft log, according to its reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Index {
    /// It is the entry at this index.
    Entry(u64),
    /// It saw the state up to and including this index.
    Through(u64),
}

impl<K, C, R> Operation<K, C, R> {
    pub fn returned_at(&self) -> Option<u64> {
        match &self.fate {
            OperationResult::Ok { returned_at, .. } => Some(*returned_at),
            OperationResult::Fail | OperationResult::Unknown => None,
        }
    }

    pub fn reply(&self) -> Option<&R> {
        match &self.fate {
            OperationResult::Ok { reply, .. } => Some(reply),
            OperationResult::Fail | OperationResult::Unknown => None,
        }
    }
}
