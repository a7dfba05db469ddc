//! The data that a replica keeps on disk.
//!
//! ```text
//! agent-state/wal/          votes and entries: the only copy of what was promised
//! agent-state/snapshots/    the state at an index, plain files; the only copy of what was purged
//! agent-state/node_id       who this replica is for Raft; written last, when the two above are durable
//! agent-state/state/        sled: the applied state, rebuildable
//! agent-state/quarantine-…  what was found damaged and set aside
//! ```
//! All files except sled's own go through [`disk`], and `tests/it/crash_points.rs` ends them at every step.

mod applied;
mod checkpointer;
pub mod codec;
pub mod disk;
pub mod failure;
pub mod feed;
mod identity;
mod log_store;
mod machine_store;
pub mod raft_types;
mod rows;
pub mod snapshot;
mod state_copy;
mod state_db;
pub mod wal;

use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

pub use self::applied::View;
use self::disk::{Disk, RealDisk, SharedDisk, make_durably};
use self::failure::Failure;
use self::feed::Feed;
use self::identity::Identity;
pub use self::machine_store::MachineStore;
pub use self::state_db::StateDb;
use self::state_db::{Meta, UNLOCKED_WITHIN};
use self::wal::memory::Memory;
use self::wal::{Wal, WalError};
use crate::store::raft_types::LogId;
use trunkline_agent_state_rules::{DirtyKeys, Machine, State};

#[derive(Debug, thiserror::Error)]
pub enum RaftStoreError {
    #[error("could not {action} {}", path.display())]
    Io {
        action: &'static str,
        path: PathBuf,
        #[source]
        source: std::io::Error,
    },
    #[error(transparent)]
    Wal(#[from] WalError),
    #[error("another replica has {} open", path.display())]
    InUse { path: PathBuf },
    /// The node id is invalid, or is missing although the log exists.
    #[error("{} does not hold a node id", path.display())]
    NotANodeId { path: PathBuf },
    /// The node has an identity, and no log.
    #[error("{} is gone, and with it for whom this replica voted; replace this replica", path.display())]
    WalLost { path: PathBuf },
    #[error("state database {} is damaged: {reason}", path.display())]
    StateDamaged { path: PathBuf, reason: String },
    #[error("could not use state database {}", path.display())]
    State {
        path: PathBuf,
        #[source]
        source: sled::Error,
    },
    /// A newer version wrote the data: this one must neither run on it nor quarantine it.
    #[error("{} was written by a newer version of this program; start that one", path.display())]
    Newer {
        path: PathBuf,
        /// What this version cannot decode.
        #[source]
        source: codec::CodecError,
    },
    #[error("could not apply entry {index}")]
    Entry {
        index: u64,
        #[source]
        source: crate::convert::DoorError,
    },
    #[error("could not read a snapshot")]
    Snapshot(#[from] codec::CodecError),
    #[error("snapshot {snapshot_id} was changed on its way")]
    SnapshotChanged { snapshot_id: String },
    /// The log was purged, and neither the state nor a snapshot covers the purged entries.
    #[error(
        "the log begins behind index {purged}, and neither the state nor a snapshot reaches it; replace this replica"
    )]
    StateLost { purged: u64 },
    /// The state is ahead of the log and the snapshots: acknowledged entries are lost.
    #[error(
        "the state was applied up to index {applied}, the log ends at {last}: entries are lost; replace this replica"
    )]
    LogLost { applied: u64, last: u64 },
}

fn io_error<'a>(action: &'static str, path: &'a Path) -> impl Fn(std::io::Error) -> RaftStoreError + 'a {
    move |source| RaftStoreError::Io { action, path: path.to_owned(), source }
}

pub struct Store {
    pub node_id: u64,
    /// Votes and entries.
    pub wal: Wal,
    pub machine: MachineStore,
    /// The first failure of either.
    pub failure: Failure,
}

impl Store {
    /// Opens the store in `dir`, creating it if needed. `minted` becomes the node's id if it has none yet.
    ///
    /// The applied state comes from the database if that is intact and newest, else from the newest snapshot; a damaged one is
    /// quarantined. openraft then applies the later log entries.
    ///
    /// # Errors
    /// When something that cannot be rebuilt is damaged or lost.
    pub fn open(dir: &Path, wal_segment_bytes: u64, minted: u64) -> Result<Self, RaftStoreError> {
        // Before the log is read: one that is being written looks damaged, and would be quarantined or cut off.
        let lock = lock(dir)?;
        let store = Self::open_on(Arc::new(RealDisk), dir, wal_segment_bytes, minted)?;
        store.wal.hold(lock);
        Ok(store)
    }

    /// As [`Store::open`], with everything but the state database on the given disk.
    pub fn open_on(
        disk: SharedDisk,
        dir: &Path,
        wal_segment_bytes: u64,
        minted: u64,
    ) -> Result<Self, RaftStoreError> {
        let (snapshots, state_dir) = (dir.join("snapshots"), dir.join("state"));
        let (node_id, wal) = promises(&disk, dir, wal_segment_bytes, minted)?;
        let (mut db, found) = match StateDb::open(&state_dir) {
            Err(RaftStoreError::StateDamaged { path, reason }) => {
                tracing::warn!(path = %path.display(), reason, "state database is set aside and rebuilt");
                set_aside(&RealDisk, &path, dir, "state")?;
                StateDb::open(&state_dir)?
            }
            opened => opened?,
        };
        snapshot::tidy(&*disk, &snapshots)?;
        let snapshot = snapshot::newest(&*disk, &snapshots, dir, snapshot::Check::Decoding)?;
        let (purged, last) = {
            let memory = wal.memory();
            (memory.head.purged, memory.last_log_id())
        };
        let snapshot_at = snapshot.as_ref().and_then(|(meta, _)| meta.last_log_id);
        let found_at = found.as_ref().and_then(|(meta, _)| meta.last_applied);
        let known = last.max(snapshot_at);
        if found_at > known {
            let index = |log_id: Option<LogId>| log_id.map_or(0, |it| it.index);
            return Err(RaftStoreError::LogLost { applied: index(found_at), last: index(known) });
        }
        let mut unkept = DirtyKeys::default();
        let (meta, state) = match (found, snapshot) {
            (Some(found), _) if found_at >= snapshot_at => found,
            (found, Some((meta, bytes))) => {
                let state = snapshot::decode_state(&bytes)?;
                let meta = Meta { last_applied: meta.last_log_id, membership: meta.last_membership };
                match found {
                    Some(_) => db.replace(&state, &meta)?,
                    // The checkpointer fills an empty database once, after the log entries that follow the snapshot are applied.
                    None => unkept = DirtyKeys::everything(&state),
                }
                (meta, state)
            }
            (found, None) => found.unwrap_or_else(|| (Meta::default(), State::default())),
        };
        if meta.last_applied < purged {
            return Err(RaftStoreError::StateLost { purged: purged.map_or(0, |it| it.index) });
        }
        // Do not recreate the database if it is the only copy of the purged entries' state.
        let spare = snapshot_at >= purged;
        if spare && db.size_on_disk() > StateDb::bytes_max(snapshot::encode_state(&state).len()) {
            tracing::warn!(
                state_bytes = db.size_on_disk(),
                "state database has grown too large and is made anew"
            );
            db = db.made_anew(&state, &meta)?;
        }
        let view = View {
            machine: Machine::from_state(state),
            last_applied: meta.last_applied,
            membership: meta.membership,
            feed: Feed::beginning_at(meta.last_applied.map_or(0, |log_id| log_id.index)),
            uncopied: None,
            unkept,
        };
        let failure = wal.failure().clone();
        let log = wal.progress().clone();
        let machine = MachineStore::new(view, db, disk, snapshots, dir.to_owned(), log, failure.clone())?;
        if snapshot_at < purged {
            // The snapshot that allowed the purge is gone. The state is intact, so write a new one before a follower needs it.
            machine.write_snapshot()?;
        }
        Ok(Self { node_id, wal, machine, failure })
    }
}

/// Locks the directory. A replica that is stopping may still hold it for a moment.
fn lock(dir: &Path) -> Result<File, RaftStoreError> {
    make_durably(&RealDisk, dir).map_err(io_error("make", dir))?;
    let (file, began) = (File::open(dir).map_err(io_error("open", dir))?, Instant::now());
    loop {
        match file.try_lock() {
            Ok(()) => return Ok(file),
            Err(TryLockError::Error(error)) => return Err(io_error("lock", dir)(error)),
            Err(TryLockError::WouldBlock) if began.elapsed() < UNLOCKED_WITHIN => {
                std::thread::sleep(Duration::from_millis(20));
            }
            Err(TryLockError::WouldBlock) => return Err(RaftStoreError::InUse { path: dir.to_owned() }),
        }
    }
}

/// What must outlast any crash: this replica's identity, its vote and its log.
///
/// The directories and the log are durable before the id is, so an id proves that a log existed.
pub fn promises(
    disk: &SharedDisk,
    dir: &Path,
    wal_segment_bytes: u64,
    minted: u64,
) -> Result<(u64, Wal), RaftStoreError> {
    let (wal_dir, snapshots) = (dir.join("wal"), dir.join("snapshots"));
    let identity = identity::read(&**disk, dir)?;
    match identity {
        Some(Identity::Checked(_)) if !wal::begun(&**disk, &wal_dir)? => {
            return Err(RaftStoreError::WalLost { path: wal_dir });
        }
        Some(_) => {}
        None => make_durably(&**disk, dir).map_err(io_error("make", dir))?,
    }
    make_durably(&**disk, &snapshots).map_err(io_error("make", &snapshots))?;
    let wal = Wal::open_on(disk.clone(), &wal_dir, wal_segment_bytes)?;
    let node_id = match identity {
        Some(Identity::Checked(id) | Identity::Bare(id)) => id,
        // On the wire, zero means no node.
        None if *wal.memory() == Memory::default() => minted.max(1),
        None => return Err(RaftStoreError::NotANodeId { path: dir.join("node_id") }),
    };
    if identity != Some(Identity::Checked(node_id)) {
        identity::write(&**disk, dir, node_id)?;
    }
    Ok((node_id, wal))
}

/// Moves a damaged file or directory to quarantine, under a unique name.
fn set_aside(disk: &dyn Disk, path: &Path, dir: &Path, what: &str) -> Result<(), RaftStoreError> {
    for number in 1..u32::MAX {
        let target = dir.join(format!("quarantine-{what}-{number}"));
        if !disk.exists(&target).map_err(io_error("look for", &target))? {
            disk.rename(path, &target).map_err(io_error("set aside", path))?;
            tracing::warn!(from = %path.display(), to = %target.display(), "set aside something damaged");
            return disk.sync_dir(dir).map_err(io_error("sync", dir));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use trunkline_agent_state_rules::FEATURE_LEVEL;

    use super::*;
    use crate::store::raft_types::SnapshotMeta;

    fn newer_rules() -> State {
        State { feature_level: FEATURE_LEVEL + 1, last_index: 7, ..State::default() }
    }

    fn open(dir: &Path) -> RaftStoreError {
        match Store::open(dir, 1 << 20, 1) {
            Ok(_) => panic!("opened"),
            Err(error) => error,
        }
    }

    #[track_caller]
    fn refused(error: &RaftStoreError, path: &Path, why: &str) {
        let RaftStoreError::Newer { path: found, source } = error else { panic!("{error:?}") };
        assert_eq!((found.as_path(), source.to_string().as_str()), (path, why));
        assert!(
            error.to_string().ends_with("was written by a newer version of this program; start that one")
        );
    }

    #[test]
    fn a_second_replica_is_refused_before_it_reads_the_log_of_the_first() {
        let dir = tempfile::tempdir().unwrap();
        let wal = Store::open(dir.path(), 1 << 20, 1).unwrap().wal;
        assert!(matches!(open(dir.path()), RaftStoreError::InUse { .. }));
        drop(wal);
        assert_eq!(Store::open(dir.path(), 1 << 20, 2).unwrap().node_id, 1);
    }

    fn nothing_set_aside(dir: &Path) {
        let names = std::fs::read_dir(dir).unwrap().map(|it| it.unwrap().file_name().into_string().unwrap());
        assert!(names.into_iter().all(|name| !name.starts_with("quarantine")));
    }

    /// A newer version's data may exist nowhere else. Quarantining it as damaged would lose it, and continuing under older rules
    /// would diverge from the other replicas.
    #[test]
    fn a_snapshot_of_a_newer_program_stops_this_one_and_stays_where_it_is() {
        let bytes = snapshot::encode_state(&newer_rules());
        let mut other_form = snapshot::encode_state(&State::default());
        other_form[0] = codec::VERSION_MAX + 1;
        for (state, why) in [
            (bytes, format!("the rules of feature level {} are not known", FEATURE_LEVEL + 1)),
            (other_form, format!("version {} is not known", codec::VERSION_MAX + 1)),
        ] {
            let dir = tempfile::tempdir().unwrap();
            drop(Store::open(dir.path(), 1 << 20, 1).unwrap());
            let snapshots = dir.path().join("snapshots");
            let meta = SnapshotMeta { snapshot_id: snapshot::id(None, &state), ..SnapshotMeta::default() };
            snapshot::write(&RealDisk, &snapshots, &meta, &state).unwrap();
            let path = snapshots.join(format!("{:020}.snapshot", 0));
            refused(&open(dir.path()), &path, &why);
            assert!(path.exists());
            nothing_set_aside(dir.path());
        }
    }

    #[test]
    fn a_state_database_of_a_newer_program_stops_this_one_and_stays_where_it_is() {
        let dir = tempfile::tempdir().unwrap();
        drop(Store::open(dir.path(), 1 << 20, 1).unwrap());
        let path = dir.path().join("state");
        {
            let (mut db, _) = StateDb::open(&path).unwrap();
            db.replace(&newer_rules(), &Meta::default()).unwrap();
        }
        let why = format!("the rules of feature level {} are not known", FEATURE_LEVEL + 1);
        refused(&open(dir.path()), &path, &why);
        nothing_set_aside(dir.path());
    }
}
