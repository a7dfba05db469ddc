//! Where the publisher gets figures from, and how the book gives them.

use std::collections::BTreeMap;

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
use crate::follow::SharedBook;
use crate::store::{DatabaseError, StoreSnapshot};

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

/// A source of figures. Its methods may block.
pub(crate) trait FigureSource: Send + Sync + 'static {
    /// How far it has folded a cell's logs.
    fn reached(&self, cell: Cell) -> Reached;
    /// The definitions that it has folded.
    fn directory(&self) -> Directory;
    fn directory_revision(&self) -> u64;
    /// Whether it is catching up or answers from a store of an earlier version, so that its figures must not be published.
    fn outdated(&self) -> bool;
    /// When its store replaced one whose figures may have been wrong. `None` until it has caught up.
    fn rebuilt_at(&self) -> Option<Timestamp>;
    /// When the first contact of each of these companies arrived. `None` when it cannot answer now.
    fn first_arrivals(&self, companies: &[CompanyId]) -> Option<BTreeMap<CompanyId, Timestamp>>;
    /// The company and the begin of each visit of a contact.
    fn visits(&self, contact_id: &ContactId) -> Vec<(CompanyId, Timestamp)>;
    /// The figures of every span, in order, all as of the returned position. `None` when it cannot answer now; the caller
    /// retries.
    fn measure(&self, cell: Cell, spans: &[Span]) -> Option<(Reached, Vec<Measurement>)>;
}

impl FigureSource for SharedBook {
    fn reached(&self, cell: Cell) -> Reached {
        reached(&self.lock(), cell)
    }

    fn directory(&self) -> Directory {
        self.lock().directory.clone()
    }

    fn directory_revision(&self) -> u64 {
        self.lock().directory.revision()
    }

    fn outdated(&self) -> bool {
        let book = self.lock();
        book.outdated() || book.is_behind()
    }

    fn rebuilt_at(&self) -> Option<Timestamp> {
        let book = self.lock();
        book.rebuilt_at.filter(|_| !book.is_behind())
    }

    fn first_arrivals(&self, companies: &[CompanyId]) -> Option<BTreeMap<CompanyId, Timestamp>> {
        let mut first = BTreeMap::<CompanyId, Timestamp>::new();
        let mut note = |company_id: &CompanyId, at: Timestamp| {
            if first.get(company_id).is_none_or(|known| at < *known) {
                first.insert(company_id.clone(), at);
            }
        };
        let past = {
            let book = self.lock();
            let (past, records) = readable(book.whole())?;
            for record in records {
                record.company_id.iter().for_each(|it| note(it, record.arrived_at));
            }
            past
        };
        if let Some(past) = past {
            for company_id in companies {
                readable(past.first_arrival(company_id))?.into_iter().for_each(|at| note(company_id, at));
            }
        }
        Some(first)
    }

    fn visits(&self, contact_id: &ContactId) -> Vec<(CompanyId, Timestamp)> {
        let of = |record: &ContactRecord| {
            record.history.queues.iter().map(|visit| (visit.company_id.clone(), visit.entered_at)).collect()
        };
        let past = {
            let book = self.lock();
            if let Some(record) = book.reporting.contacts.get(contact_id) {
                return of(record);
            }
            readable(book.whole()).and_then(|(past, _)| past)
        };
        let folder = past.and_then(|past| readable(past.folder(contact_id)).flatten());
        folder.and_then(|folder| folder.record).map_or_else(Vec::new, |record| of(&record))
    }

    fn measure(&self, cell: Cell, spans: &[Span]) -> Option<(Reached, Vec<Measurement>)> {
        let (reached, definitions, past, here, open) = {
            let book = self.lock();
            let (past, records) = readable(book.whole())?;
            // Terms may count a contact by its end, so those that came before the span are wanted too.
            let wanted = |company_id: &CompanyId, at: Timestamp| {
                spans.iter().any(|it| {
                    within(it, company_id, at) || within(it, company_id, at + TermMeter::BEGAN_BEFORE_MAX)
                })
            };
            let reached = reached(&book, cell);
            let (agents, now) = (&book.reporting.agents, reached.heard_to.unwrap_or_default());
            let here = records.map(|record| stays(record, agents, now));
            let here = here.filter(|it| it.iter().any(|it| wanted(&it.company_id, it.measured.entered_at)));
            let here = here.collect::<Vec<_>>();
            let open = book.reporting.contacts.live().flat_map(|record| &record.history.queues);
            let open: Vec<_> = open.map(|visit| (visit.company_id.clone(), visit.entered_at)).collect();
            (reached, book.reporting.definitions.clone(), past, here, open)
        };
        let measure = |span: &Span| {
            let open = open.iter().filter(|(company_id, at)| within(span, company_id, *at));
            let figures = figures(span, &definitions, past.as_ref(), &here)?;
            let terms = terms::figures(span, &definitions, past.as_ref(), &here)?;
            let figures = figures.into_iter().chain(terms).collect();
            Some(Measurement { figures, open_since: open.map(|(_, at)| *at).max() })
        };
        let measured = spans.iter().map(measure).collect::<Option<Vec<_>>>()?;
        Some((reached, measured))
    }
}

/// The store's result; an error is logged here.
pub(super) fn readable<T>(read: Result<T, DatabaseError>) -> Option<T> {
    let told = |error: &DatabaseError| {
        tracing::warn!(error = error_chain(error), "figures wait for the report store");
    };
    read.inspect_err(told).ok()
}

fn within(span: &Span, company_id: &CompanyId, at: Timestamp) -> bool {
    span.company_id == *company_id && (span.from..span.to).contains(&at)
}

fn reached(book: &ReportState, cell: Cell) -> Reached {
    let mut reached = Reached::default();
    for (log, cell) in INPUTS.map(|log| (log, cell)).into_iter().chain([(LogName::Directory, Cell(0))]) {
        let Some(watermark) = book.watermarks.get(&(log, cell)) else { continue };
        reached.consumed.push(InputPosition { log, cell, position: watermark.position });
        if log != LogName::Directory {
            reached.heard_to = reached.heard_to.max(watermark.newest_at);
        }
    }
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
    past: Option<&StoreSnapshot>,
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
    if let Some(past) = past {
        readable(past.stays(&span.company_id, (span.from, span.to), add))?;
    }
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
