//! Brings the records that an earlier epoch left in a spool on disk into the log, before the next epoch begins.

use std::path::Path;

use tokio::task::spawn_blocking;
use tokio::time::Instant;
use tracing::{info, warn};
use trunkline_model::vocabulary::{Cell, Epoch, LogName};

use super::forwarder::Forwarder;
use super::outage::SpoolUsage;
use super::segment::{self, SpoolSegment};
use super::store::Store;
use super::{Lane, Spool, SpoolError};
use crate::void::LaneScan;
use crate::{LogError, Mark, Record, SharedLog};

impl Spool {
    /// The epoch of what a previous writer left in the spool of a partition.
    ///
    /// # Errors
    /// [`SpoolError::Disk`].
    pub async fn left_epoch(&self, name: LogName, cell: Cell) -> Result<Option<Epoch>, SpoolError> {
        let lane = Lane { log: name, cell, name: String::new(), epoch: Epoch(0) };
        let folder = segment::folder(self.options(), &lane);
        let dir = folder.clone();
        let first = blocking(&folder, move || Ok(segment::found(&dir)?.into_iter().next())).await?;
        Ok(first.and_then(|it| it.file_name()?.to_str()?.split('-').next()?.parse().ok()).map(Epoch))
    }

    /// Appends what a previous run left in a lane's spool to the log, under its original epoch. Returns the number of records
    /// that the log lacked, once it has them all and nothing is left on disk. The lane must have no writer.
    ///
    /// After this succeeds, the lane's next epoch may begin. Records of a superseded epoch are appended too, where
    /// [`crate::void::void_facts`] finds them. The log is read from `from`, which must not be behind the fence that superseded them.
    ///
    /// # Errors
    /// [`SpoolError::Log`] when the log cannot be read or written; this may be retried. [`SpoolError::Unfit`] when the spool
    /// does not continue the log, and [`SpoolError::Disk`]; both need an operator.
    pub async fn drain(
        &self,
        log: &SharedLog,
        name: LogName,
        cell: Cell,
        lane: &str,
        from: Option<&Mark>,
    ) -> Result<u64, SpoolError> {
        let began = Instant::now();
        let mut lane = Lane { log: name, cell, name: lane.to_owned(), epoch: Epoch(0) };
        let folder = segment::folder(self.options(), &lane);
        let mut found = SpooledLane { reels: self.open_found(&lane, &folder).await?, records: Vec::new() };
        if let Some(epoch) = found.survey(&folder).await? {
            lane.epoch = epoch;
            let known =
                LaneScan::read(log, name, cell, &lane.name, from).await?.last_sequences.get(&epoch).copied();
            let lacking = match found.lacking(&folder, &lane, known) {
                Ok(lacking) => lacking,
                Err(unfit) => {
                    let recoveries = crate::history::recoveries(log).await?;
                    let recovery = recoveries.iter().find(|it| Epoch(it.epoch) > epoch).ok_or(unfit)?;
                    let (from, aside) =
                        (folder.clone(), folder.with_extension(format!("before-{}", recovery.history_id)));
                    warn!(path = %aside.display(), "set aside spooled facts: a recovery lost the records before them");
                    let set_aside = move || {
                        drop(found);
                        std::fs::rename(&from, aside)
                            .map_err(|error| SpoolError::disk("set aside", &from)(error.into()))
                    };
                    return blocking(&folder, set_aside).await.map(|()| 0);
                }
            };
            if lacking.record_count > 0 {
                let record_count = lacking.record_count;
                self.explain(&lane, "an earlier life of this node left it".to_owned());
                let drained = self.carry(log, &lane, found.reels, lacking).await;
                self.calm(&lane);
                drained?;
                let took_ms = began.elapsed().as_millis();
                info!(log = %name, %cell, record_count, took_ms, "the log has everything that an earlier life spooled");
                return Ok(record_count);
            }
        }
        blocking(&folder, move || found.reels.into_iter().try_for_each(SpoolSegment::retire)).await?;
        Ok(0)
    }

    async fn open_found(&self, lane: &Lane, folder: &Path) -> Result<Vec<SpoolSegment>, SpoolError> {
        let (options, lane, dir) = (self.options().clone(), lane.clone(), folder.to_owned());
        let open = move || {
            segment::found(&dir)?.iter().map(|dir| SpoolSegment::open(&options, &lane, dir)).collect()
        };
        blocking(folder, open).await
    }

    async fn carry(
        &self,
        log: &SharedLog,
        lane: &Lane,
        reels: Vec<SpoolSegment>,
        lacking: Backlog,
    ) -> Result<(), SpoolError> {
        let store = Store::of(self.options().clone(), lane.clone(), reels);
        let held = SpoolUsage::found(self.clone(), lacking.record_count, lacking.bytes);
        Forwarder::draining(log.clone(), lane.clone(), store, held, lacking.behind).drain().await
    }
}

async fn blocking<T: Send + 'static>(
    folder: &Path,
    work: impl FnOnce() -> Result<T, SpoolError> + Send + 'static,
) -> Result<T, SpoolError> {
    let done = spawn_blocking(work).await;
    done.unwrap_or_else(|error| Err(SpoolError::disk("work on", folder)(error.into())))
}

/// The segments of one lane as they are on disk, and sequence and size of every record in them.
struct SpooledLane {
    reels: Vec<SpoolSegment>,
    records: Vec<(u64, u64)>,
}

/// The backlog: records that are in the spool and not yet in the log.
struct Backlog {
    /// The last sequence that the log has.
    behind: u64,
    record_count: u64,
    bytes: u64,
}

impl SpooledLane {
    /// Reads all segments and returns their single epoch; `None` when they are empty.
    async fn survey(&mut self, folder: &Path) -> Result<Option<Epoch>, SpoolError> {
        let mut epoch = None;
        for reel in &mut self.reels {
            let records = read(reel).await.map_err(|e| SpoolError::disk("read", &reel.dir)(e.into()))?;
            for record in records {
                let first = *epoch.get_or_insert(record.epoch);
                if first != record.epoch {
                    let reason = format!("it has records of epoch {first} and of epoch {}", record.epoch);
                    return Err(SpoolError::Unfit { dir: folder.to_owned(), reason });
                }
                let (sequence, size) = (record.sequence, record.size() as u64);
                reel.count(sequence, size);
                self.records.push((sequence, size));
            }
        }
        Ok(epoch)
    }

    /// The records that the log lacks. They must follow the last one that is `known` there without a gap.
    fn lacking(&self, folder: &Path, lane: &Lane, known: Option<u64>) -> Result<Backlog, SpoolError> {
        let unfit = |reason| Err(SpoolError::Unfit { dir: folder.to_owned(), reason });
        let Lane { log, cell, name, epoch } = lane;
        let Some(behind) = known else {
            return unfit(format!("log {log}/{cell} has no epoch {epoch} of lane {name}"));
        };
        let mut lacking = Backlog { behind, record_count: 0, bytes: 0 };
        for (sequence, size) in &self.records {
            let next = behind + lacking.record_count + 1;
            if *sequence > next {
                return unfit(format!(
                    "sequence {next} of lane {name} is neither there nor in log {log}/{cell}"
                ));
            }
            if *sequence == next {
                lacking.record_count += 1;
                lacking.bytes += size;
            }
        }
        Ok(lacking)
    }
}

async fn read(reel: &SpoolSegment) -> Result<Vec<Record>, LogError> {
    let mut records = Vec::new();
    if let Some(end) = reel.end().await? {
        let mut stream = reel.read().await?;
        loop {
            let stored = stream.next().await?;
            records.push(stored.record);
            if stored.position >= end {
                break;
            }
        }
    }
    Ok(records)
}
