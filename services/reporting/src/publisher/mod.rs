//! Publishes the figures of complete days and months, and publishes them again when a late fact changes one.
//!
//! The owner of a cell writes the lane `reports/<cell>` under the lease of that name. `trunkline_reporting_rules` decides; here the
//! figures are fetched and the facts written. Every process folds the reports log, so that each can tell what was published.
//!
//! A *round* measures all periods that may be due at one position of the source, and reads every fact up to that position. Its
//! outcomes record that position. After a restart the owner rereads the facts since the second-last round, because the last one
//! may have been interrupted. A period whose figures did not change is not published again.
//!
//! An owner also measures every period that was published under earlier counting rules, or that began before the store was
//! rebuilt, a few in each round. Years of imported months are likewise published a few in each round.

mod rebuild;
mod revisions;
mod source;
mod tail;
mod terms;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use redb::Durability;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{FiguresPublished, Meta, Outcome, Recorded, ReportFact};
use trunkline_model::vocabulary::{Cell, ContactId, Epoch, EventId, LogName, Millis, Position, Timestamp};
use trunkline_reporting_rules::{Measurement, Span};
use trunkline_runtime::error_chain;
use trunkline_runtime::health::Component;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cells::each_cell;
use trunkline_runtime_host::owner::{ColdStandby, IdleReason};
use trunkline_runtime_host::placement::Placement;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::facts::{FactReader, FactWriter};
use trunkline_runtime_log::{LogError, Pace, ReadFrom, SharedLog};

use self::revisions::Mark;
pub(crate) use self::revisions::Revisions;
pub(crate) use self::source::{CellFigures, OtherCells};
use self::source::{INPUTS, Reached};
use self::tail::TailReader;
use crate::store::DatabaseError;

/// How often an owner checks whether something is due.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// The retry delay of a failed reader, and of an owner whose topic is missing.
const AGAIN_AFTER: Duration = Duration::from_secs(5);
/// How often the owner searches for new periods and remeasures those that a live contact blocks.
const SEARCH_EVERY: Millis = Millis::from_secs(60);
/// Event time follows the clock at this distance while no fact comes, so that a month ends in an idle cluster too.
const IDLE_AFTER: Millis = Millis::from_secs(3_600);
/// During the first read of the reports log, progress is made durable after this many records.
const DURABLE_EVERY: usize = 500;
/// The most periods measured at once.
const SPAN_COUNT_MAX: usize = 31;

/// Why nothing more is published or read.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Stopped {
    #[error("could not go on with a log")]
    Log(#[from] LogError),
    #[error("could not keep published figures")]
    Store(#[from] DatabaseError),
}

/// What the publishers of a process share. Reporting's readiness does not depend on them.
#[derive(Clone)]
pub(crate) struct Publishing {
    platform: Platform,
    published: Revisions,
    component: Component,
}

impl Publishing {
    /// Folds the publications of every cell. They are few, and a moved company's are in several logs.
    pub fn begin(platform: &Platform, shutdown: &Shutdown, published: &Revisions) -> Self {
        let component = platform.health.component("reporting/publisher");
        component.ready_with(match platform.endpoints.agent_state.is_empty() {
            true => "publishes no figures: endpoints.agent_state names no voter",
            false => "has not begun to publish",
        });
        let (rebuilds, ended) =
            (rebuild::when_requested(platform.log.clone(), published.clone()), shutdown.clone());
        shutdown.spawn_thread("reporting/published", async move {
            tokio::select! {
                biased;
                () = ended.begun() => {}
                never = Box::pin(rebuilds) => match never {},
            }
        });
        let (log, all, group) = (platform.log.clone(), published.clone(), shutdown.clone());
        each_cell(&platform.log, shutdown, move |cell| {
            let (log, all, ended) = (log.clone(), all.clone(), group.clone());
            all.begin(cell);
            group.spawn_thread("reporting/published", async move {
                tokio::select! {
                    biased;
                    () = ended.begun() => {}
                    () = read_on(&log, cell, &all) => {}
                }
            });
        });
        Self { platform: platform.clone(), published: published.clone(), component }
    }

    /// Publishes whenever this process has the cell's lease, until shutdown begins or the cell is left to other processes.
    pub async fn hold(self, cell: Cell, figures: CellFigures, placement: &Placement) {
        let Self { platform, published, component } = self;
        Publisher { platform, cell, source: Arc::new(figures), published, component }.run(placement).await;
    }
}

/// Folds the reports log of a cell until it is cancelled.
async fn read_on(log: &SharedLog, cell: Cell, published: &Revisions) {
    loop {
        match read(log, cell, published).await {
            Stopped::Log(LogError::Closed { .. }) => return,
            error => {
                published.stop_waiting_for(cell);
                tracing::error!(%cell, error = error_chain(&error), "published figures are not read; tries again");
            }
        }
        tokio::time::sleep(AGAIN_AFTER).await;
    }
}

/// Reads until it fails; returns the reason.
async fn read(log: &SharedLog, cell: Cell, published: &Revisions) -> Stopped {
    let all = async {
        let mut reader = reader_at(log, cell, &published.mark(cell)?).await?;
        let mut count = 0_usize;
        if let Some(end) = log.end(LogName::Reports, cell).await? {
            while let Some(delivered) = reader.next_to(end).await? {
                count += 1;
                let last = delivered.position == end || count.is_multiple_of(DURABLE_EVERY);
                let durability = if last { Durability::Immediate } else { Durability::None };
                published.take(cell, &delivered, reader.fence(), durability)?;
            }
        }
        published.end(cell);
        reader.pace(Pace::Background);
        loop {
            let delivered = reader.next().await?;
            published.take(cell, &delivered, reader.fence(), Durability::Immediate)?;
        }
    };
    let ended: Result<!, Stopped> = all.await;
    match ended {
        Err(error) => error,
    }
}

/// A reader of the reports log that resumes after a mark, or at the oldest retained record.
async fn reader_at(log: &SharedLog, cell: Cell, mark: &Mark) -> Result<FactReader<ReportFact>, LogError> {
    if let Some((position, fence)) = &mark.read {
        match FactReader::open_at(log, cell, *position, fence.clone()).await {
            Err(LogError::Gone { .. }) => {}
            opened => return opened,
        }
    }
    FactReader::open(log, cell, ReadFrom::Start).await
}

/// The stored figures, if the logs contain everything that they were read from. Otherwise they are different logs, and
/// everything is read again.
pub(crate) async fn up_to_date(log: &SharedLog, published: Revisions) -> Result<Revisions, DatabaseError> {
    for cell in (0..log.cell_count()).map(Cell) {
        let Some((position, fence)) = published.mark(cell)?.read else { continue };
        // A missing topic is reported where it is needed.
        let end = log.end(LogName::Reports, cell).await.unwrap_or(Some(position));
        // The check of the report store has the same need of the directory log, and reports its failure.
        let recoveries = trunkline_runtime_log::history::recoveries(log).await.unwrap_or_default();
        if end < Some(position)
            || recoveries.iter().any(|it| it.outdates(LogName::Reports, cell, position, &fence))
        {
            tracing::warn!(%cell, stored = %position, "published figures are ahead of their log, reading it again");
            let begun = tokio::task::spawn_blocking(move || published.begin_anew()).await;
            return begun.unwrap_or(Err(DatabaseError::Panicked));
        }
    }
    Ok(published)
}

/// The lease and the lane of a cell's one writer.
fn lane_of(cell: Cell) -> String {
    format!("reports/{cell}")
}

struct Publisher {
    platform: Platform,
    cell: Cell,
    source: Arc<CellFigures>,
    published: Revisions,
    component: Component,
}

impl Publisher {
    async fn run(self, placement: &Placement) {
        let idle = |idle: IdleReason| self.component.ready_with(format!("publishes no figures: {idle}"));
        // A process gets no cell, and so no requests, before it has caught up.
        let stand_by = || async {
            while !self.source.is_current() {
                tokio::time::sleep(LOOK_EVERY / 10).await;
            }
            ColdStandby::begin().await
        };
        placement.hold(self.cell, idle, stand_by, |grant, _| self.own(grant.epoch)).await;
    }

    /// Publishes under `epoch` until something fails.
    async fn own(&self, epoch: Epoch) -> Result<(), Stopped> {
        let log = &self.platform.log;
        let (writer, fence) = self.fenced(epoch).await?;
        let mut ledger = reader_at(log, self.cell, &self.published.mark(self.cell)?).await?;
        self.learn(&mut ledger, fence).await?;
        check_still_owner(&ledger, &writer, self.cell)?;
        // A company that has moved here has publications in the log of its former cell.
        while !self.source.is_current() || self.source.outdated() || !self.published.complete() {
            tokio::time::sleep(LOOK_EVERY).await;
        }
        // Where nothing was published yet, nothing can have changed.
        let now = self.source.reached().consumed;
        let rounds = self.published.mark(self.cell)?.rounds;
        let mut news = Vec::new();
        for name in INPUTS {
            let [before, last] = rounds.get(&name).copied().unwrap_or_default();
            let reached = now.iter().find(|it| it.log == name).map(|it| it.position);
            news.push(TailReader::open(log, name, self.cell, before.or(last).or(reached)).await?);
        }
        let (definitions, touched, search) = (self.source.directory(), BTreeMap::new(), Search::default());
        let earlier = self.published.published().under_earlier_rules().collect();
        let mut owner =
            Owner { of: self, writer, ledger, definitions, news, touched, search, earlier, rebuilt_at: None };
        self.component.ready();
        tracing::info!(cell = %self.cell, %epoch, "published figures are owned");
        loop {
            if !owner.round().await? {
                tokio::time::sleep(LOOK_EVERY).await;
            }
        }
    }

    /// Applies the reports log up to a position.
    async fn learn(&self, ledger: &mut FactReader<ReportFact>, to: Position) -> Result<(), Stopped> {
        while let Some(delivered) = ledger.next_to(to).await? {
            self.published.take(self.cell, &delivered, ledger.fence(), Durability::Immediate)?;
        }
        Ok(())
    }

    /// Begins the epoch; waits while the log has no topic yet, as after an upgrade.
    async fn fenced(&self, epoch: Epoch) -> Result<(FactWriter<ReportFact>, Position), LogError> {
        loop {
            match FactWriter::open(&self.platform.log, self.cell, &lane_of(self.cell), epoch).await {
                Err(error @ LogError::UnknownPartition { .. }) => {
                    let remark = format!("publishes no figures: {error}; `trunkline topics create` makes it");
                    self.component.ready_with(remark);
                    tokio::time::sleep(AGAIN_AFTER).await;
                }
                other => return other,
            }
        }
    }
}

struct Owner<'a> {
    of: &'a Publisher,
    writer: FactWriter<ReportFact>,
    /// Positioned after the last folded outcome of the owner's own log.
    ledger: FactReader<ReportFact>,
    /// As of the last search.
    definitions: Arc<Directory>,
    news: Vec<TailReader>,
    /// Published periods affected by new facts, each with the last such fact and its contact.
    touched: BTreeMap<Span, (EventId, ContactId)>,
    search: Search,
    /// Periods that were published under earlier counting rules or from an earlier store, and that this owner has not measured yet.
    earlier: BTreeSet<Span>,
    /// The last rebuild whose periods were added to `earlier`.
    rebuilt_at: Option<Timestamp>,
}

/// The search for periods that are over and not published.
#[derive(Default)]
struct Search {
    /// The event time reached and the clock's time, in steps of [`SEARCH_EVERY`]. An import moves no event time.
    at: [Timestamp; 2],
    /// The periods that no round has measured since.
    found: Vec<Span>,
    /// Earlier periods that could not be read, as when a company's former cell is away. They wait for the next search.
    postponed: Vec<Span>,
}

impl Owner<'_> {
    /// Publishes what is due; returns whether more may be due.
    async fn round(&mut self) -> Result<bool, Stopped> {
        if let Some(at) = self.of.source.rebuilt_at().filter(|at| Some(*at) != self.rebuilt_at) {
            self.earlier.extend(self.of.published.published().begun_before(at));
            self.rebuilt_at = Some(at);
        }
        let reached = self.of.source.reached();
        self.hear(&reached).await?;
        let Some(heard_to) = self.heard_to(&reached) else { return Ok(false) };
        let mut spans = self.awaited(heard_to).await;
        let (definitions, now, own) = (&self.definitions, self.defined_at(heard_to), self.of.cell);
        let ours =
            |span: &&Span| definitions.last_company(&span.company_id, now).is_some_and(|it| it.cell == own);
        spans.extend(self.earlier.iter().filter(ours).take(SPAN_COUNT_MAX).cloned());
        loop {
            spans.extend(self.touched.keys().cloned());
            if spans.is_empty() {
                return Ok(false);
            }
            let (source, asked) = (self.of.source.clone(), Vec::from_iter(spans.clone()));
            let measured = tokio::task::spawn_blocking(move || source.measure(&asked)).await;
            let Ok(Some((reached, measurements))) = measured else { return Ok(false) };
            self.hear(&reached).await?;
            // Publish only if every affected period was measured; otherwise recording this position would hide a change after a
            // restart.
            if self.touched.keys().all(|it| spans.contains(it)) {
                let measured: Vec<_> = spans.into_iter().zip(measurements).collect();
                if measured.iter().any(|(span, it)| it.is_none() && self.touched.contains_key(span)) {
                    return Ok(false);
                }
                self.publish(measured, &reached).await?;
                return Ok(!self.search.found.is_empty());
            }
        }
    }

    /// The time up to which the facts count as complete; `None` before the first fact.
    fn heard_to(&self, reached: &Reached) -> Option<Timestamp> {
        let idle_since = (!self.of.source.outdated()).then(|| self.of.platform.clock.now() - IDLE_AFTER);
        reached.heard_to.map(|at| at.max(idle_since.unwrap_or(at)))
    }

    /// The time whose definitions say which companies are published. Imported facts are older than their company's definition.
    fn defined_at(&self, heard_to: Timestamp) -> Timestamp {
        heard_to.max(self.of.platform.clock.now())
    }

    /// Reads every fact up to `reached`, and notes the published periods that it may have changed.
    async fn hear(&mut self, reached: &Reached) -> Result<(), LogError> {
        let (touched, of) = (&mut self.touched, self.of);
        for news in &mut self.news {
            for it in &reached.consumed {
                news.hear_to(it, |contact_id, event_id| {
                    for (company_id, entered_at) in of.source.visits(&contact_id) {
                        for span in of.published.published().holding(&company_id, entered_at) {
                            touched.insert(span, (event_id.clone(), contact_id.clone()));
                        }
                    }
                })
                .await?;
            }
        }
        Ok(())
    }

    /// The next periods that are over and not published yet.
    async fn awaited(&mut self, heard_to: Timestamp) -> BTreeSet<Span> {
        let at = [heard_to, self.of.platform.clock.now()].map(|it| it.floor_to(SEARCH_EVERY));
        // The source may fold a company's first contacts before its definition.
        let redefined = self.definitions.revision() != self.of.source.directory().revision();
        // A search is worked off before the next, so that periods that are held up cannot take every round.
        if (self.search.at != at || redefined) && self.search.found.is_empty() {
            self.earlier.extend(self.search.postponed.drain(..));
            (self.search.at, self.search.found) = (at, self.unpublished(heard_to).await);
        }
        let count = self.search.found.len().min(SPAN_COUNT_MAX);
        self.search.found.drain(..count).collect()
    }

    /// All periods of the cell's companies that are over and not published.
    async fn unpublished(&mut self, heard_to: Timestamp) -> Vec<Span> {
        self.definitions = self.of.source.directory();
        let Publisher { cell, source, published, .. } = self.of;
        let now = self.defined_at(heard_to);
        let zone = self.definitions.operator(now).map_or("UTC", |it| it.time_zone.as_str());
        let defined = self.definitions.companies(now).map(|company| &company.company_id);
        // A removed company may still have an unpublished month.
        let mut companies: BTreeSet<_> = published.published().companies(*cell).cloned().collect();
        companies.extend(defined.cloned());
        companies.retain(|it| self.definitions.is_in_cell(it, *cell, now));
        let (source, asked) = (source.clone(), Vec::from_iter(companies));
        let first = tokio::task::spawn_blocking(move || source.first_arrivals(asked)).await;
        let Ok(first) = first else { return Vec::new() };
        let awaited = first.into_iter().flat_map(|(company_id, first_at)| {
            // The directory accepts only valid zones.
            published.published().awaited(&company_id, zone, first_at, heard_to).unwrap_or_default()
        });
        awaited.collect()
    }

    async fn publish(
        &mut self,
        measured: Vec<(Span, Option<Measurement>)>,
        reached: &Reached,
    ) -> Result<(), Stopped> {
        let heard_to = self.heard_to(reached).unwrap_or_default();
        for (span, measurement) in measured {
            let earlier = self.earlier.take(&span);
            let Some(measurement) = measurement else {
                self.search.postponed.extend(earlier);
                continue;
            };
            let cause = self.touched.remove(&span);
            let because = cause.as_ref().map(|(event_id, _)| event_id);
            let before = self.of.published.newest_figures(&span.company_id, &span.period)?;
            let decided = span.decide(before.as_ref(), measurement, heard_to, because);
            if let Some(figures) = decided {
                self.append(figures, cause.map(|(_, contact_id)| contact_id), reached).await?;
            }
        }
        Ok(())
    }

    /// Writes one publication, and folds it once it is durable.
    async fn append(
        &mut self,
        figures: FiguresPublished,
        contact_id: Option<ContactId>,
        reached: &Reached,
    ) -> Result<(), Stopped> {
        let Publisher { platform, cell, published, .. } = self.of;
        let (company_id, period, revision) = (&figures.company_id, &figures.period, figures.revision);
        let company = company_id.as_str().split_once('_').map_or("", |(_, name)| name);
        let event_id = EventId::from_name(&format!("r-{company}-{period}-{revision}"));
        let now = platform.clock.now();
        let meta = Meta {
            // If the company's name leaves no room for the rest, mint a unique id instead.
            event_id: event_id.unwrap_or_else(|_| platform.mint.event()),
            cell: *cell,
            stream: company_id.to_string(),
            sequence: published.published().next_sequence(*cell, company_id),
            occurred_at: now,
            recorded_at: now,
            correlation_id: contact_id.filter(|_| figures.cause.is_some()),
            causation_id: figures.cause.clone(),
            traceparent: String::new(),
        };
        let told = (company_id.clone(), period.clone());
        let fact = ReportFact::FiguresPublished(figures);
        let outcome = Outcome {
            epoch: self.writer.epoch(),
            consumed: reached.consumed.clone(),
            facts: vec![Recorded { meta, fact }],
        };
        let ticket = match self.writer.append(&outcome) {
            Err(error @ LogError::TooLarge { .. }) => {
                tracing::error!(%error, "figures of too many queues are not published");
                return Ok(());
            }
            ticket => ticket?,
        };
        let position = ticket.await?;
        self.of.learn(&mut self.ledger, position).await?;
        tracing::info!(company_id = %told.0, period = told.1, revision, "figures published");
        Ok(check_still_owner(&self.ledger, &self.writer, *cell)?)
    }
}

/// Checks that the log, as read after this owner's record, is still in this epoch.
fn check_still_owner(
    ledger: &FactReader<ReportFact>,
    writer: &FactWriter<ReportFact>,
    cell: Cell,
) -> Result<(), LogError> {
    let (lane, epoch) = (writer.lane(), writer.epoch());
    let current = ledger.fence().lane(lane).map_or(Epoch(0), |it| it.epoch);
    if current == epoch {
        return Ok(());
    }
    Err(LogError::Fenced { log: LogName::Reports, cell, lane: lane.to_owned(), epoch, current })
}
