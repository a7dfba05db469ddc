//! The type parameters for openraft.

use openraft::alias;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use trunkline_agent_state_rules::Reply;

use crate::store::MachineStore;
use crate::store::codec::{self, Wire};

openraft::declare_raft_types!(
    pub TypeConfig:
        D = Proposed,
        R = Applied,
        NodeId = u64,
        Node = openraft::BasicNode,
);

pub type Raft = openraft::Raft<TypeConfig, MachineStore>;
pub type Entry = alias::EntryOf<TypeConfig>;
/// The origin of an entry: term and leader.
pub type LeaderId = alias::CommittedLeaderIdOf<TypeConfig>;
/// Term, leader and index of an entry.
pub type LogId = alias::LogIdOf<TypeConfig>;
pub type Vote = alias::VoteOf<TypeConfig>;
/// The cluster's membership, and the entry that set it.
pub type StoredMembership = alias::StoredMembershipOf<TypeConfig>;
pub type Metrics = openraft::RaftMetrics<TypeConfig>;
pub type MetricsReceiver = alias::WatchReceiverOf<TypeConfig, Metrics>;
pub type Snapshot = alias::SnapshotOf<TypeConfig, SnapshotData>;
pub type BareSnapshotMeta = alias::SnapshotMetaOf<TypeConfig>;
/// The error that openraft gets when the disk fails.
pub type StorageError = openraft::StorageError<TypeConfig>;

/// Snapshot metadata, as stored on disk and sent between replicas. openraft 0.10 knows of no id; ours carries the checksum of the
/// state.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct SnapshotMeta {
    /// The last entry it holds.
    pub last_log_id: Option<LogId>,
    /// The cluster's membership as of that entry.
    pub last_membership: StoredMembership,
    /// See [`crate::store::snapshot::id`].
    pub snapshot_id: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SnapshotData {
    /// See [`crate::store::snapshot::id`].
    pub snapshot_id: String,
    pub state: Vec<u8>,
}

impl SnapshotMeta {
    /// Combines the metadata with the state into openraft's snapshot.
    pub fn with(self, state: Vec<u8>) -> Snapshot {
        let Self { last_log_id, last_membership, snapshot_id } = self;
        let meta = BareSnapshotMeta { last_log_id, last_membership };
        Snapshot { meta, snapshot: SnapshotData { snapshot_id, state } }
    }

    /// The opposite of [`SnapshotMeta::with`].
    pub fn of(snapshot: Snapshot) -> (Self, Vec<u8>) {
        let Snapshot { meta, snapshot: SnapshotData { snapshot_id, state } } = snapshot;
        let BareSnapshotMeta { last_log_id, last_membership } = meta;
        (Self { last_log_id, last_membership, snapshot_id }, state)
    }
}

/// An entry's payload: an encoded `trunkline.agent_state.v1.LoggedBatch`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposed(pub Vec<u8>);

impl std::fmt::Display for Proposed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} bytes", self.0.len())
    }
}

/// The result of applying an entry: one reply per command; empty for openraft's own entries.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Applied(pub Vec<Reply>);

/// openraft requires serde; the replies never leave the process.
impl Serialize for Applied {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        codec::encode(&self.0).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Applied {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let bytes = Vec::<u8>::deserialize(deserializer)?;
        codec::decode(&bytes).map(Self).map_err(serde::de::Error::custom)
    }
}

impl Wire for LogId {
    fn put(&self, out: &mut Vec<u8>) {
        self.leader_id.term.put(out);
        self.leader_id.node_id.put(out);
        self.index.put(out);
    }
    fn get(input: &mut codec::Input<'_>) -> Result<Self, codec::CodecError> {
        let (term, node_id) = (u64::get(input)?, u64::get(input)?);
        Ok(LogId::new(LeaderId { term, node_id }, u64::get(input)?))
    }
}

impl Wire for Vote {
    fn put(&self, out: &mut Vec<u8>) {
        self.leader_id.term.put(out);
        self.leader_id.node_id.put(out);
        self.committed.put(out);
    }
    fn get(input: &mut codec::Input<'_>) -> Result<Self, codec::CodecError> {
        let mut vote = Vote::new(u64::get(input)?, u64::get(input)?);
        vote.committed = bool::get(input)?;
        Ok(vote)
    }
}

impl Wire for Entry {
    fn put(&self, out: &mut Vec<u8>) {
        self.log_id.put(out);
        match &self.payload {
            openraft::EntryPayload::Blank => 0u8.put(out),
            openraft::EntryPayload::Normal(Proposed(batch)) => {
                1u8.put(out);
                codec::put_bytes(batch, out);
            }
            openraft::EntryPayload::Membership(membership) => {
                2u8.put(out);
                codec::put_bytes(&to_json(membership), out);
            }
        }
    }
    fn get(input: &mut codec::Input<'_>) -> Result<Self, codec::CodecError> {
        let log_id = LogId::get(input)?;
        let payload = match u8::get(input)? {
            0 => openraft::EntryPayload::Blank,
            1 => openraft::EntryPayload::Normal(Proposed(codec::get_bytes(&mut input.bytes)?.to_vec())),
            2 => {
                let membership = serde_json::from_slice(codec::get_bytes(&mut input.bytes)?);
                openraft::EntryPayload::Membership(
                    membership.map_err(|_| codec::CodecError::Bad("membership"))?,
                )
            }
            _ => return Err(codec::CodecError::Bad("payload")),
        };
        Ok(Entry { log_id, payload })
    }
}

/// JSON of openraft's own small messages.
pub fn to_json(value: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(value).expect("openraft's messages have text keys or number keys, and no map fails")
}
