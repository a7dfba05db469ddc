//! Snapshots of states: how one is taken, kept, checked and read.

use std::io::{Read, Write};
use std::time::Instant;

use bytes::Bytes;
use flate2::Compression;
use flate2::read::ZlibDecoder;
use flate2::write::ZlibEncoder;
use sha2::{Digest, Sha256};
use trunkline_model::kernel::{Saved, restored, saved};
use trunkline_model::saved_records;
use trunkline_model::vocabulary::{Cell, LogName, Position};
use trunkline_runtime_log::archive::{Mirror, Snapshots};
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog};
use trunkline_runtime_places::PlaceError;

use super::{Fold, ReadLimit};
use crate::sources::{Marks, Sources};

const MAGIC: &[u8; 8] = b"TRKSNP01";
/// The length of magic and digest, in bytes.
const PREFIX_LEN: usize = 40;

/// The header that precedes the state in a snapshot.
struct Head {
    cluster: String,
    fold: String,
    version: u32,
    /// How far each log was read, as [`Marks::to_bytes`] gives it.
    marks: String,
    /// The digest of the last record read of each partition, so that the snapshot of another log is recognised.
    seals: Vec<(LogName, Cell, String)>,
}
saved_records!(Head { cluster, fold, version, marks, seals });

fn name<F: Fold>(cell: Cell) -> String {
    format!("{}-{cell}.v{}", F::NAME, F::VERSION)
}

/// The state and marks of the newest usable snapshot. Without one: a new state and no marks.
pub async fn begin<F: Fold>(log: &SharedLog, cell: Cell) -> (F, Marks) {
    let began = Instant::now();
    let (state, marks) = newest::<F>(log, cell).await;
    if marks != Marks::default() {
        let took_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
        tracing::info!(fold = F::NAME, %cell, took_ms, "began with a snapshot");
    }
    (state, marks)
}

async fn newest<F: Fold>(log: &SharedLog, cell: Cell) -> (F, Marks) {
    let Some(snapshots) = log.snapshots() else { return (F::new(cell), Marks::default()) };
    match read::<F>(&snapshots, log, cell).await {
        Ok(found) => found.unwrap_or_else(|| (F::new(cell), Marks::default())),
        Err(reason) => {
            tracing::warn!(fold = F::NAME, %cell, reason, "snapshot cannot be used; the whole history is read");
            (F::new(cell), Marks::default())
        }
    }
}

async fn read<F: Fold>(
    snapshots: &Snapshots,
    log: &SharedLog,
    cell: Cell,
) -> Result<Option<(F, Marks)>, String> {
    let file = match snapshots.get(&name::<F>(cell)).await {
        Err(PlaceError::Missing) => return Ok(None),
        file => file.map_err(|error| error.to_string())?,
    };
    let cluster = snapshots.cluster().clone();
    let unpacked = tokio::task::spawn_blocking(move || unpack::<F>(&file, &cluster));
    let (head, state, marks) = unpacked.await.map_err(|error| error.to_string())??;
    for (log_name, cell, seal) in &head.seals {
        let position = marks.0.get(&(*log_name, *cell)).map(|mark| mark.position);
        let found = match position {
            Some(position) => sealed(log, *log_name, *cell, position).await.map_err(|it| it.to_string())?,
            None => None,
        };
        if found.as_ref() != Some(seal) {
            return Err(format!("it is of another log {log_name}/{cell}, as after a restored backup"));
        }
    }
    Ok(Some((state, marks)))
}

/// Copies the newest snapshot to this disk. Returns the position of each partition from which a start then reads.
pub async fn mirror<F: Fold>(
    mirror: &Mirror,
    log: &SharedLog,
    cell: Cell,
) -> Result<Vec<(LogName, Cell, Position)>, PlaceError> {
    let file = mirror.keep_snapshot(&name::<F>(cell)).await?;
    let read = move || {
        let head = Head::restore(&mut inflate(&file?).ok()?.as_slice())?;
        Marks::from_bytes(head.marks.as_bytes())
    };
    let marks = tokio::task::spawn_blocking(read).await.ok().flatten().unwrap_or_default();
    // The record at a mark is read too, to compare it with the snapshot's digest.
    let from =
        |partition| Position(marks.0.get(&partition).map_or(0, |mark| mark.position.0.saturating_sub(1)));
    Ok(F::sources(log, cell).into_iter().map(|(name, cell)| (name, cell, from((name, cell)))).collect())
}

fn damaged() -> String {
    "it is damaged".to_owned()
}

fn inflate(file: &Bytes) -> Result<Vec<u8>, String> {
    let digest = file.get(MAGIC.len()..PREFIX_LEN).filter(|_| file.starts_with(MAGIC)).ok_or_else(damaged)?;
    let packed = file.get(PREFIX_LEN..).ok_or_else(damaged)?;
    if Sha256::digest(packed).as_slice() != digest {
        return Err(damaged());
    }
    let mut plain = Vec::new();
    ZlibDecoder::new(packed).read_to_end(&mut plain).map_err(|error| error.to_string())?;
    Ok(plain)
}

fn unpack<F: Fold>(file: &Bytes, cluster: &str) -> Result<(Head, F, Marks), String> {
    let plain = inflate(file)?;
    let mut rest = plain.as_slice();
    let head = Head::restore(&mut rest).ok_or_else(damaged)?;
    if (head.cluster.as_str(), head.fold.as_str(), head.version) != (cluster, F::NAME, F::VERSION) {
        return Err(format!("it is that of {} of cluster {}", head.fold, head.cluster));
    }
    let marks = Marks::from_bytes(head.marks.as_bytes()).ok_or_else(damaged)?;
    let state = restored(rest).ok_or("it has another form than its version says")?;
    Ok((head, state, marks))
}

fn pack<F: Fold>(head: &Head, state: &F) -> Bytes {
    let mut packed = ZlibEncoder::new(Vec::new(), Compression::fast());
    packed.write_all(&saved(head)).expect("memory takes everything");
    packed.write_all(&saved(state)).expect("memory takes everything");
    let packed = packed.finish().expect("memory takes everything");
    let mut file = MAGIC.to_vec();
    file.extend_from_slice(Sha256::digest(&packed).as_slice());
    file.extend_from_slice(&packed);
    file.into()
}

/// The digest of the record at a position; `None` when the log has none there.
async fn sealed(
    log: &SharedLog,
    name: LogName,
    cell: Cell,
    position: Position,
) -> Result<Option<String>, LogError> {
    if log.end(name, cell).await? < Some(position) {
        return Ok(None);
    }
    let from = position.0.checked_sub(1).map_or(ReadFrom::Start, |before| ReadFrom::After(Position(before)));
    let stored = log.read(name, cell, from).await?.next().await?;
    let record = &stored.record;
    let digest = Sha256::new()
        .chain_update(record.lane.as_bytes())
        .chain_update(record.epoch.0.to_le_bytes())
        .chain_update(record.sequence.to_le_bytes())
        .chain_update(&record.payload)
        .finalize();
    Ok((stored.position == position).then(|| hex::encode(digest)))
}

/// Takes a snapshot when the logs have `count` records beyond the last one, and returns how many it read. `taken` holds the
/// marks of the last snapshot that this process took or tried to store.
pub async fn extend<F: Fold>(
    log: &SharedLog,
    cell: Cell,
    taken: &mut Option<Marks>,
    count: u64,
) -> Result<Option<u64>, String> {
    let Some(snapshots) = log.snapshots() else { return Ok(None) };
    let refused = |error: LogError| error.to_string();
    let partitions = F::sources(log, cell);
    if let Some(taken) = taken
        && behind(log, &partitions, taken).await.map_err(refused)? < count
    {
        return Ok(None);
    }
    let (mut state, marks) = newest::<F>(log, cell).await;
    let new = behind(log, &partitions, &marks).await.map_err(refused)?;
    if new < count {
        *taken = Some(marks);
        return Ok(None);
    }
    let mut sources = Sources::open(log, &partitions, &marks).await.map_err(refused)?;
    for (place, (name, cell)) in partitions.iter().enumerate() {
        let until = match state.until(*name, *cell) {
            ReadLimit::End => None,
            ReadLimit::Record(position) => Some(position),
            ReadLimit::Nothing => continue,
        };
        sources.catch_up_one(place, until, &mut |input| state.take(input)).await.map_err(refused)?;
    }
    let marks = sources.marks();
    drop(sources);
    let mut seals = Vec::new();
    for ((name, cell), mark) in &marks.0 {
        let seal = sealed(log, *name, *cell, mark.position).await.map_err(refused)?;
        seals.push((*name, *cell, seal.ok_or("a log has lost its end")?));
    }
    let head = Head {
        cluster: snapshots.cluster().to_string(),
        fold: F::NAME.to_owned(),
        version: F::VERSION,
        marks: String::from_utf8(marks.to_bytes()).expect("JSON is text"),
        seals,
    };
    // Set even if storing fails, so that the history is not read again at once.
    *taken = Some(marks);
    let packed = tokio::task::spawn_blocking(move || pack(&head, &state)).await;
    let packed = packed.map_err(|error| error.to_string())?;
    let bytes = packed.len();
    snapshots.put(&name::<F>(cell), packed).await.map_err(|error| error.to_string())?;
    tracing::info!(fold = F::NAME, %cell, record_count = new, bytes, "took a snapshot");
    Ok(Some(new))
}

/// The number of records after the marks, estimated from positions, which is close enough.
async fn behind(log: &SharedLog, partitions: &[(LogName, Cell)], marks: &Marks) -> Result<u64, LogError> {
    let mut count = 0;
    for (name, cell) in partitions {
        let end = log.end(*name, *cell).await?.map_or(0, |end| end.0 + 1);
        let read = marks.0.get(&(*name, *cell)).map_or(0, |mark| mark.position.0 + 1);
        count += end.saturating_sub(read);
    }
    Ok(count)
}
