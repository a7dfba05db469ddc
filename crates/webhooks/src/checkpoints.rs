//! Positions in a log by time, so that a new endpoint or a first poll need not read the log from its start.

use std::collections::BTreeMap;

use tokio::sync::watch;
use trunkline_model::facts::Delivered;
use trunkline_model::vocabulary::{Cell, Millis, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_runtime_host::sources::{Mark, Marks};
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{LogError, Pace, SharedLog};

use crate::TaskError;
use crate::recoveries::Recoveries;
use crate::store::StateFile;

/// How far back checkpoints reach.
pub(crate) const KEPT_FOR: Millis = Millis::from_secs(7 * 86_400);
const EVERY: Millis = Millis::from_secs(300);
/// Checkpoints older than two of these are thinned to one each.
const HOUR: Millis = Millis::from_secs(3_600);
/// The writers of a log have clocks of their own.
const SKEW_MAX: Millis = Millis::from_secs(60);

/// Marks in their saved form, each with the time of the newest record up to it; oldest first.
type Series = Vec<(Timestamp, Vec<u8>)>;

/// The checkpoints of one partition; `None` until its end has been reached once.
pub(crate) struct Checkpoints(watch::Sender<Option<Series>>);

impl Checkpoints {
    pub fn new() -> Self {
        Self(watch::channel(None).0)
    }

    pub fn ready(&self) -> bool {
        self.0.borrow().is_some()
    }

    /// Marks after which all facts from `since` on follow. Waits until the checkpoints are known.
    pub async fn before(&self, since: Timestamp) -> Marks {
        let mut series = self.0.subscribe();
        let Ok(known) = series.wait_for(Option::is_some).await else { return Marks::default() };
        marks_before(known.as_deref().unwrap_or_default(), since)
    }

    /// Follows a partition, and takes a checkpoint every five minutes of its time.
    pub async fn follow<F: WireFact>(
        &self,
        log: &SharedLog,
        cell: Cell,
        recoveries: &Recoveries,
        file: StateFile,
    ) -> Result<!, TaskError> {
        let mut series: Series = file.load().await?.unwrap_or_default();
        let mut reader = loop {
            let marks = series.last().and_then(|(_, marks)| Marks::from_bytes(marks)).unwrap_or_default();
            let caught_up = async {
                recoveries.check(&marks)?;
                let (mut reader, mut added) = (marks.reader::<F>(log, cell).await?, series.clone());
                if let Some(end) = log.end(F::LOG, cell).await? {
                    while let Some(record) = reader.next_to(end).await? {
                        add(&mut added, &record, &reader, cell);
                    }
                }
                Ok::<_, LogError>((reader, added))
            };
            match caught_up.await {
                Ok((reader, added)) => {
                    series = added;
                    break reader;
                }
                Err(error) if of_another_log(&error) && !series.is_empty() => _ = series.pop(),
                Err(error) => return Err(error.into()),
            }
        };
        reader.pace(Pace::Background);
        loop {
            self.0.send_replace(Some(series.clone()));
            file.save(StateFile::encode(&series)).await?;
            loop {
                let record = reader.next().await?;
                if add(&mut series, &record, &reader, cell) {
                    break;
                }
            }
        }
    }
}

fn marks_before(series: &[(Timestamp, Vec<u8>)], since: Timestamp) -> Marks {
    let found = series.iter().rfind(|(at, _)| *at + SKEW_MAX < since);
    found.and_then(|(_, marks)| Marks::from_bytes(marks)).unwrap_or_default()
}

/// As [`Checkpoints::before`], from the file of another cell's owner. Without it, the partition is read from its start.
pub(crate) async fn stored_before(file: StateFile, since: Timestamp) -> Marks {
    marks_before(&file.load::<Series>().await.ok().flatten().unwrap_or_default(), since)
}

/// Whether marks do not fit the log, as after the restore of a backup.
pub(crate) fn of_another_log(error: &LogError) -> bool {
    matches!(
        error,
        LogError::NoSuchPosition { .. } | LogError::Gap { .. } | LogError::UnknownPartition { .. }
    )
}

/// How far a reader has read.
pub(crate) fn mark_of<F: WireFact>(reader: &FactReader<F>) -> Option<Mark> {
    Some(Mark { position: reader.position()?, fence: reader.fence().clone() })
}

/// Adds a checkpoint if one is due after this record, and drops those that are no longer needed.
fn add<F: WireFact>(series: &mut Series, record: &Delivered<F>, reader: &FactReader<F>, cell: Cell) -> bool {
    let Some(at) = record.outcome.facts.iter().map(|it| it.meta.recorded_at).max() else { return false };
    if series.last().is_some_and(|(last, _)| at < *last + EVERY) {
        return false;
    }
    let Some(mark) = mark_of(reader) else { return false };
    series.push((at, Marks(BTreeMap::from([((F::LOG, cell), mark)])).to_bytes()));
    let expired = series.partition_point(|(it, _)| *it + KEPT_FOR + SKEW_MAX < at);
    series.drain(..expired.saturating_sub(1));
    series.dedup_by(|next, kept| next.0 + HOUR + HOUR < at && next.0.floor_to(HOUR) == kept.0.floor_to(HOUR));
    true
}
