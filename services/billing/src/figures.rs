//! Follows the figures that reporting publishes. Only service credits and bonuses depend on them, so everything else continues
//! when they cannot be read.

use std::time::Duration;

use tokio::time::{Instant, sleep_until};
use trunkline_model::facts::{Delivered, LogFact as _, ReportFact};
use trunkline_model::vocabulary::Cell;
use trunkline_runtime::error_chain;
use trunkline_runtime::event_log::{Pace, SharedLog};
use trunkline_runtime::facts::FactReader;
use trunkline_runtime::host::sources::Mark;

use crate::inputs::{mark_of, reader};
use crate::ledger_log::Stopped;
use crate::store::{Store, StoreError};
use crate::view::SharedView;

/// The retry delay after a failed read.
const AGAIN_AFTER: Duration = Duration::from_secs(5);
/// Publications written to the store in one batch.
const RECORD_COUNT: usize = 256;

/// A reader of the reports log of a cell, for the store.
pub(crate) struct Figures {
    log: SharedLog,
    cell: Cell,
    view: SharedView,
    store: Store,
    /// The reader, or the time of the next attempt to open it.
    reader: Result<FactReader<ReportFact>, Instant>,
}

impl Figures {
    /// Reads all publications after the store's position.
    pub async fn open(log: &SharedLog, cell: Cell, view: &SharedView, store: &Store) -> Self {
        let (log, view, store) = (log.clone(), view.clone(), store.clone());
        let mut figures = Self { log, cell, view, store, reader: Err(Instant::now()) };
        figures.begin().await;
        figures
    }

    async fn begin(&mut self) {
        self.reader = match read(&self.log, self.cell, &self.view, &self.store).await {
            Ok(reader) => Ok(reader),
            Err(error) => Err(self.failed(&error)),
        };
    }

    fn failed(&self, error: &Stopped) -> Instant {
        let reason = error_chain(error);
        tracing::warn!(cell = %self.cell, reason, "published figures are not read, so credits for service wait; tries again");
        Instant::now() + AGAIN_AFTER
    }

    /// Waits for the next publication, to be applied with [`Figures::take`]. Cancel-safe.
    pub async fn next(&mut self) -> Option<Delivered<ReportFact>> {
        match &mut self.reader {
            Ok(reader) => match reader.next().await {
                Ok(delivered) => return Some(delivered),
                Err(error) => self.reader = Err(self.failed(&error.into())),
            },
            Err(again_at) => {
                sleep_until(*again_at).await;
                self.begin().await;
            }
        }
        None
    }

    /// Applies a publication.
    pub async fn take(&mut self, published: Delivered<ReportFact>) {
        let mark = self.reader.as_ref().ok().and_then(mark_of);
        if let Err(error) = learn(self.cell, &self.view, &self.store, mark, vec![published]).await {
            self.reader = Err(self.failed(&error.into()));
        }
    }
}

/// Reads all publications after the store's position.
async fn read(
    log: &SharedLog,
    cell: Cell,
    view: &SharedView,
    store: &Store,
) -> Result<FactReader<ReportFact>, Stopped> {
    let known = store.run(move |store| store.read_to("reports", ReportFact::LOG, cell)).await?;
    let mut reader = reader(log, cell, known.map(|it| it.mark).as_ref()).await?;
    if let Some(end) = log.end(ReportFact::LOG, cell).await? {
        let mut records = Vec::new();
        while let Some(next) = reader.next_to(end).await? {
            records.push(next);
            if records.len() >= RECORD_COUNT {
                learn(cell, view, store, mark_of(&reader), std::mem::take(&mut records)).await?;
            }
        }
        learn(cell, view, store, mark_of(&reader), records).await?;
    }
    reader.pace(Pace::Unhurried);
    Ok(reader)
}

async fn learn(
    cell: Cell,
    view: &SharedView,
    store: &Store,
    mark: Option<Mark>,
    records: Vec<Delivered<ReportFact>>,
) -> Result<(), StoreError> {
    let Some(mark) = mark else { return Ok(()) };
    let zone = view.lock().terms.time_zone().to_owned();
    store.run(move |store| store.learn(cell, &records, &zone, &mark)).await
}
