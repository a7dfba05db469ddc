//! Where the publisher gets figures from, and how the book gives them.

use std::collections::BTreeMap;
use std::error::Error;
use std::sync::Arc;

use parking_lot::Mutex;
use tonic::Status;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::Figure;
use trunkline_model::vocabulary::{
    Cell, CompanyId, ContactId, InputPosition, LogName, QueueId, ResponseKind, ServiceLevel, TermMetric,
    Timestamp,
};
use trunkline_reporting_rules::{
    ContactRecord, Counted, CountedVisit, Definitions, Figures, Measurement, Metric, Scope, Span, TermMeter,
    stays,
};
use trunkline_runtime::error_chain;

use super::terms;
use crate::book::ReportState;
use crate::configuration::Configuration;
use crate::follow::SharedBook;
use crate::open_books::OpenBooks;

/// The logs that figures of a cell are made of, besides the directory.
pub(crate) const INPUTS: [LogName; 2] = [LogName::Contacts, LogName::Agents];

/// How far the logs of a cell were folded.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Reached {
    /// The last consumed record of each log.
    pub consumed: Vec<InputPosition>,
    /// When the newest fact of the cell happened; `None` before the first.
    pub heard_to: Option<Timestamp>,
}

/// Takes all visits of one contact.
pub(super) type VisitSink<'a> = &'a mut dyn FnMut(&mut [CountedVisit]);
/// Gives a company's contacts with a visit in a range, except those in the publisher's book. `None` when it cannot answer now.
pub(super) type PastVisits<'a> = &'a dyn Fn((Timestamp, Timestamp), VisitSink<'_>) -> Option<()>;

/// What a moved company has in cells other than `own`. Its methods block.
pub(crate) trait OtherCells: Send + Sync {
    fn visits(
        &self,
        own: Cell,
        company_id: &CompanyId,
        range: (Timestamp, Timestamp),
        each: VisitSink<'_>,
    ) -> Result<(), Status>;
    fn live(&self, own: Cell, company_id: &CompanyId) -> Result<Vec<ContactRecord>, Status>;
    /// When the first contact arrived, and when a store was rebuilt last, in any cell.
    fn history(&self, company_id: &CompanyId) -> Result<[Option<Timestamp>; 2], Status>;
}

/// The figures of one cell's companies. Its methods may block.
pub(crate) struct CellFigures {
    cell: Cell,
    book: SharedBook,
    books: OpenBooks,
    others: Arc<dyn OtherCells>,
    /// Of the stores that have its companies, as of the last [`CellFigures::first_arrivals`].
    any_rebuilt_at: Mutex<Option<Timestamp>>,
}

impl CellFigures {
    pub fn new(cell: Cell, book: SharedBook, books: OpenBooks, others: Arc<dyn OtherCells>) -> Self {
        Self { cell, book, books, others, any_rebuilt_at: Mutex::default() }
    }

    pub(super) fn reached(&self) -> Reached {
        reached(&self.book.lock(), self.cell, &self.books.configuration.get())
    }

    pub(super) fn directory(&self) -> Arc<Directory> {
        self.books.configuration.get().directory
    }

    pub(super) fn is_current(&self) -> bool {
        self.books.configuration.is_current() && self.book.is_current()
    }

    /// Whether it is catching up or answers from a store of an earlier release, so that its figures must not be published.
    pub(super) fn outdated(&self) -> bool {
        let book = self.book.lock();
        book.outdated() || book.is_behind() || self.books.unsplit().is_some()
    }

    /// When a store replaced one whose figures may have been wrong. `None` until it has caught up.
    pub(super) fn rebuilt_at(&self) -> Option<Timestamp> {
        let book = self.book.lock();
        book.rebuilt_at.max(*self.any_rebuilt_at.lock()).filter(|_| !book.is_behind())
    }

    /// When the first contact of each of these companies arrived. It leaves out a company whose cells cannot answer now.
    pub(super) fn first_arrivals(&self, companies: Vec<CompanyId>) -> Vec<(CompanyId, Option<Timestamp>)> {
        let first = |company_id| {
            let [arrived_at, rebuilt_at] = readable(self.others.history(&company_id))?;
            let mut known = self.any_rebuilt_at.lock();
            *known = rebuilt_at.max(*known);
            Some((company_id, arrived_at))
        };
        companies.into_iter().filter_map(first).collect()
    }

    /// The company and the begin of each visit of a contact.
    pub(super) fn visits(&self, contact_id: &ContactId) -> Vec<(CompanyId, Timestamp)> {
        let of = |record: &ContactRecord| {
            record.history.queues.iter().map(|visit| (visit.company_id.clone(), visit.entered_at)).collect()
        };
        let past = {
            let book = self.book.lock();
            if let Some(record) = book.reporting.contacts.get(contact_id) {
                return of(record);
            }
            readable(book.whole()).and_then(|(past, _)| past)
        };
        let folder = past.and_then(|past| readable(past.folder(contact_id)).flatten());
        folder.and_then(|folder| folder.record).map_or_else(Vec::new, |record| of(&record))
    }

    /// The figures of every span, in order, all as of the returned position. `None` for what cannot be read now.
    pub(super) fn measure(&self, spans: &[Span]) -> Option<(Reached, Vec<Option<Measurement>>)> {
        let configuration = self.books.configuration.get();
        let (reached, past, here, open) = {
            let book = self.book.lock();
            let (past, records) = readable(book.whole())?;
            // Terms may count a contact by its end, so those that came before the span are wanted too.
            let wanted = |company_id: &CompanyId, at: Timestamp| {
                spans.iter().any(|it| {
                    within(it, company_id, at) || within(it, company_id, at + TermMeter::BEGAN_BEFORE_MAX)
                })
            };
            let reached = reached(&book, self.cell, &configuration);
            let (agents, now) = (&book.reporting.agents, reached.heard_to.unwrap_or_default());
            let here = records.map(|record| stays(record, agents, now));
            let here = here.filter(|it| it.iter().any(|it| wanted(&it.company_id, it.measured.entered_at)));
            let here = here.collect::<Vec<_>>();
            let open = book.reporting.contacts.live().flat_map(|record| &record.history.queues);
            let open: Vec<_> = open.map(|visit| (visit.company_id.clone(), visit.entered_at)).collect();
            (reached, past, here, open)
        };
        let measure = |span: &Span| {
            let company_id = &span.company_id;
            // Before the visits, so that a contact that ends meanwhile holds the period up.
            let live = readable(self.others.live(self.cell, company_id))?;
            let elsewhere =
                live.iter().flat_map(|it| &it.history.queues).map(|it| (&it.company_id, it.entered_at));
            let open = open.iter().map(|(company_id, at)| (company_id, *at)).chain(elsewhere);
            let open_since =
                open.filter(|(company_id, at)| within(span, company_id, *at)).map(|(_, at)| at).max();
            let past: PastVisits<'_> = &|range, each| {
                readable(self.others.visits(self.cell, company_id, range, each))?;
                past.as_ref().map_or(Some(()), |it| readable(it.stays(company_id, range, each)))
            };
            let figures = figures(span, &configuration.definitions, past, &here)?;
            let terms = terms::figures(span, &configuration.definitions, past, &here)?;
            Some(Measurement { figures: figures.into_iter().chain(terms).collect(), open_since })
        };
        Some((reached, spans.iter().map(measure).collect()))
    }
}

/// The store's result; an error is logged here.
fn readable<T, E: Error>(read: Result<T, E>) -> Option<T> {
    let told = |error: &E| {
        tracing::warn!(error = error_chain(error), "figures wait for the report store");
    };
    read.inspect_err(told).ok()
}

fn within(span: &Span, company_id: &CompanyId, at: Timestamp) -> bool {
    span.company_id == *company_id && (span.from..span.to).contains(&at)
}

fn reached(book: &ReportState, cell: Cell, configuration: &Configuration) -> Reached {
    let mut reached = Reached::default();
    for log in INPUTS {
        let Some(watermark) = book.watermarks.get(&(log, cell)) else { continue };
        reached.consumed.push(InputPosition { log, cell, position: watermark.position });
        reached.heard_to = reached.heard_to.max(watermark.newest_at);
    }
    let (log, cell) = (LogName::Directory, Cell(0));
    reached.consumed.extend(configuration.position.map(|position| InputPosition { log, cell, position }));
    reached
}

/// Which definition of the company's threshold was in force when the span began, from 1.
fn version(definitions: &Definitions, span: &Span) -> u32 {
    let known = definitions.thresholds.get(&span.company_id).map_or(&[][..], Vec::as_slice);
    let count = known.iter().filter(|it| it.effective_at <= span.from).count();
    u32::try_from(count.max(1)).unwrap_or(u32::MAX)
}

/// The figures of the company and of each queue.
fn figures(
    span: &Span,
    definitions: &Definitions,
    past: PastVisits<'_>,
    here: &[Vec<CountedVisit>],
) -> Option<Vec<Figure>> {
    let mut thresholds = definitions.thresholds_of(&span.company_id);
    let mut sums: BTreeMap<Option<QueueId>, Figures> = BTreeMap::from([(None, Figures::default())]);
    let mut add = |stays: &mut [CountedVisit]| {
        stays.iter_mut().for_each(|stay| thresholds.set(stay));
        let mut count = |queue_id: Option<QueueId>, it: &Counted| {
            if (span.from..span.to).contains(&it.wait.entered_at) {
                sums.entry(queue_id).or_default().add(it);
            }
        };
        Scope::COMPANY.count(stays).for_each(|it| count(None, &it));
        Scope::COMPANY.count_by_queue(stays, |it| count(Some(it.wait.queue_id.clone()), &it));
    };
    terms::of_company(here, span).for_each(|mut stays| add(&mut stays));
    past((span.from, span.to), &mut add)?;
    let definition_version = version(definitions, span);
    let of_each = sums.into_iter().flat_map(|(queue_id, sums)| {
        named(&sums).into_iter().map(move |(name, numerator, denominator)| Figure {
            queue_id: queue_id.clone(),
            name: name.to_owned(),
            definition_version,
            numerator,
            denominator,
        })
    });
    Some(of_each.collect())
}

/// Name, numerator and denominator of what is published. Each metric has one of its definitions here.
fn named(figures: &Figures) -> Vec<(&'static str, u64, u64)> {
    let published = [
        ("service_level", ServiceLevel::DEFAULT.name()),
        ("average_speed_of_answer", "answered"),
        ("average_time_to_abandon", "abandoned"),
        ("average_handling_time", "talk_hold_wrap_up"),
    ];
    let (visits, callbacks) = (&figures.visits, &figures.callbacks);
    let mut named = vec![
        ("entered", visits.entered, 1),
        ("answered", visits.answered, 1),
        ("abandoned", visits.abandoned, 1),
        ("flowed_out", visits.flowed_out, 1),
        ("waiting", visits.waiting, 1),
        ("callbacks_answered", callbacks.answered, 1),
        ("longest_wait", u64::try_from(figures.wait_ms_max.0).unwrap_or(0), 1),
    ];
    let metrics = figures.metrics().into_iter().filter(|it| published.contains(&(it.name, it.variant)));
    named.extend(metrics.map(|Metric { name, numerator, denominator, .. }| (name, numerator, denominator)));
    // Only with messages: a period that was published without these figures must not get them as a correction.
    if figures.responses[ResponseKind::First as usize].answered_count() > 0 {
        let of_messages =
            |name: &str| TermMetric::ALL.iter().any(|it| it.as_str() == name && it.response().is_some());
        let metrics = figures.metrics().into_iter().filter(|it| of_messages(it.name));
        named.extend(metrics.map(|it| (it.name, it.numerator, it.denominator)));
    }
    named
}
