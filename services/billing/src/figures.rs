//! Follows the figures that reporting and quality publish. Only service credits and bonuses depend on them, so everything else
//! continues when they cannot be read.

use std::time::Duration;

use tokio::time::{Instant, sleep_until};
use trunkline_billing_rules::quality_publication;
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::{Delivered, Recorded, ReportFact};
use trunkline_model::vocabulary::Cell;
use trunkline_proto::convert::WireFact;
use trunkline_runtime::error_chain;
use trunkline_runtime_host::sources::Mark;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::{LogError, Pace, SharedLog};

use crate::inputs::{mark_of, reader};
use crate::ledger_log::Stopped;
use crate::store::{DatabaseError, Store};
use crate::view::SharedView;

const AGAIN_AFTER: Duration = Duration::from_secs(5);
/// Publications written to the store in one batch.
const RECORD_COUNT: usize = 256;

/// The readers of the two logs of a cell that have figures.
pub(crate) struct Figures(FigureReader<ReportFact>, FigureReader<QualityFact>);

pub(crate) enum FigureRecord {
    Reports(Delivered<ReportFact>),
    Quality(Delivered<QualityFact>),
}

impl Figures {
    /// Reads all publications after the store's positions.
    pub async fn open(log: &SharedLog, cell: Cell, view: &SharedView, store: &Store) -> Self {
        let reports = Box::pin(FigureReader::open(log, cell, view, store)).await;
        Self(reports, Box::pin(FigureReader::open(log, cell, view, store)).await)
    }

    /// Waits for the next record, to be applied with [`Figures::take`]. Cancel-safe.
    pub async fn next(&mut self) -> Option<FigureRecord> {
        tokio::select! {
            record = Box::pin(self.0.next()) => record.map(FigureRecord::Reports),
            record = Box::pin(self.1.next()) => record.map(FigureRecord::Quality),
        }
    }

    pub async fn take(&mut self, record: FigureRecord) {
        match record {
            FigureRecord::Reports(record) => self.0.take(record).await,
            FigureRecord::Quality(record) => self.1.take(record).await,
        }
    }
}

trait FigureFact: WireFact {
    /// The figures that it publishes, if any.
    fn publication(self) -> Option<ReportFact>;
}

impl FigureFact for ReportFact {
    fn publication(self) -> Option<ReportFact> {
        Some(self)
    }
}

impl FigureFact for QualityFact {
    fn publication(self) -> Option<ReportFact> {
        quality_publication(&self)
    }
}

/// A reader of one log of a cell, for the store.
struct FigureReader<F> {
    log: SharedLog,
    cell: Cell,
    view: SharedView,
    store: Store,
    /// The reader, or the time of the next attempt to open it.
    reader: Result<FactReader<F>, Instant>,
}

impl<F: FigureFact> FigureReader<F> {
    async fn open(log: &SharedLog, cell: Cell, view: &SharedView, store: &Store) -> Self {
        let (log, view, store) = (log.clone(), view.clone(), store.clone());
        let mut figures = Self { log, cell, view, store, reader: Err(Instant::now()) };
        figures.begin().await;
        figures
    }

    async fn begin(&mut self) {
        self.reader = match read(&self.log, self.cell, &self.view, &self.store).await {
            Ok(reader) => Ok(reader),
            // A cluster that runs no quality may lack its log.
            Err(Stopped::Log(LogError::UnknownPartition { .. })) => Err(Instant::now() + AGAIN_AFTER),
            Err(error) => Err(self.failed(&error)),
        };
    }

    fn failed(&self, error: &Stopped) -> Instant {
        let reason = error_chain(error);
        tracing::warn!(cell = %self.cell, reason, "published figures are not read, so credits for service wait; tries again");
        Instant::now() + AGAIN_AFTER
    }

    async fn next(&mut self) -> Option<Delivered<F>> {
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

    async fn take(&mut self, published: Delivered<F>) {
        let mark = self.reader.as_ref().ok().and_then(mark_of);
        if let Err(error) = learn(self.cell, &self.view, &self.store, mark, vec![published]).await {
            self.reader = Err(self.failed(&error.into()));
        }
    }
}

/// Reads all publications after the store's position.
async fn read<F: FigureFact>(
    log: &SharedLog,
    cell: Cell,
    view: &SharedView,
    store: &Store,
) -> Result<FactReader<F>, Stopped> {
    let known = store.run(move |store| store.read_to(F::LOG.as_str(), F::LOG, cell)).await?;
    let mut reader = reader::<F>(log, cell, known.map(|it| it.mark).as_ref()).await?;
    if let Some(end) = log.end(F::LOG, cell).await? {
        let mut records = Vec::new();
        while let Some(next) = reader.next_to(end).await? {
            records.push(next);
            if records.len() >= RECORD_COUNT {
                learn(cell, view, store, mark_of(&reader), std::mem::take(&mut records)).await?;
            }
        }
        learn(cell, view, store, mark_of(&reader), records).await?;
    }
    reader.pace(Pace::Background);
    Ok(reader)
}

async fn learn<F: FigureFact>(
    cell: Cell,
    view: &SharedView,
    store: &Store,
    mark: Option<Mark>,
    records: Vec<Delivered<F>>,
) -> Result<(), DatabaseError> {
    let Some(mark) = mark else { return Ok(()) };
    let zone = view.lock().terms.time_zone().to_owned();
    let facts = records.into_iter().flat_map(|it| it.outcome.facts);
    let publications: Vec<_> =
        facts.filter_map(|it| Some(Recorded { meta: it.meta, fact: it.fact.publication()? })).collect();
    store.run(move |store| store.learn((F::LOG, cell), &publications, &zone, &mark)).await
}
