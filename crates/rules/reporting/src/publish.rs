//! Decides which figures are published, and when: those of a local day or month once it is complete, and again when a late fact
//! changes one of them. Published revisions never change.

use std::collections::BTreeMap;

use crate::periods::{Period, PeriodError};
use trunkline_model::facts::{Correction, Figure, FiguresPublished, Recorded, ReportFact};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, CompanyId, EventId, Millis, QueueId, TermPeriod, Timestamp};

/// How long after a period's end, in event time, the publisher waits for its facts.
pub const LATE_MS: Millis = Millis::from_secs(15 * 60);

/// A contact that lasts longer than this no longer blocks the publication of its period.
pub const OPEN_MS_MAX: Millis = Millis::from_secs(24 * 3600);

/// How far back days are published for the first time, as after an import. Months have no such limit: invoices wait for them.
const DAY_AGE_MAX: Millis = Millis::from_secs(62 * 24 * 3600);

/// What each correction of the counting rules changed. Append an entry with any change that can alter a published
/// figure: every period that was published under earlier rules is then measured again.
const RULE_CHANGES: [&str; 3] = [
    "A caller is offered once and waits from first queueing, across overflows. A transfer is no second \
     call. Handle time includes every agent of a contact. Outbound calls are not callbacks, and a callback counts once.",
    "A contact that the report store held twice counts once.",
    "A warm transfer to a queue is offered to that queue, and a consulted colleague's time counts in the colleague's queue. \
     A campaign call, an outbound call or a callback is offered to no queue after a transfer. \
     Dialling and outages are neither talk nor wrap-up. An e-mail waits from its receipt. Spam and mail that needs no answer \
     are offered to no queue. A digital contact that ended before any reply is not resolved.",
];

pub const RULES_VERSION: u32 = RULE_CHANGES.len() as u32;

/// Upper bound on the length of a month, including clock changes.
const MONTH_MS_MAX: Millis = Millis::from_secs(32 * 24 * 3600);

/// A local day or month of a company.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Span {
    pub company_id: CompanyId,
    /// As `2026-12-24` or `2026-12`.
    pub period: String,
    /// An IANA name.
    pub time_zone: String,
    pub from: Timestamp,
    /// The first instant after it.
    pub to: Timestamp,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Measurement {
    /// In any order; duplicates count once.
    pub figures: Vec<Figure>,
    /// The start of the latest visit whose contact is still live.
    pub open_since: Option<Timestamp>,
}

/// The metadata of a published period.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outline {
    /// An IANA name.
    pub time_zone: String,
    pub from: Timestamp,
    /// The first instant after it.
    pub to: Timestamp,
    pub revision: u32,
    pub rules_version: u32,
}

/// The fold of the reports log: every period that was published. The figures are on disk, because every revision is kept for ever.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Published {
    /// By company, then period.
    periods: BTreeMap<CompanyId, BTreeMap<String, Outline>>,
    /// The last fact of each stream. A company that moves to another cell has a stream in each.
    sequences: BTreeMap<(Cell, CompanyId), u64>,
}

impl Projection for Published {
    type Event = Recorded<ReportFact>;

    fn fold(&mut self, event: &Self::Event) {
        let ReportFact::FiguresPublished(fact) = &event.fact;
        self.restore_sequence(event.meta.cell, &fact.company_id, event.meta.sequence);
        self.restore(&fact.company_id, &fact.period, Outline::of(fact));
    }
}

impl Published {
    /// Restores a period's metadata, unless a newer one is already known.
    pub fn restore(&mut self, company_id: &CompanyId, period: &str, outline: Outline) {
        let periods = self.periods.entry(company_id.clone()).or_default();
        if periods.get(period).is_none_or(|known| known.revision < outline.revision) {
            periods.insert(period.to_owned(), outline);
        }
    }

    pub fn restore_sequence(&mut self, cell: Cell, company_id: &CompanyId, sequence: u64) {
        let known = self.sequences.entry((cell, company_id.clone())).or_default();
        *known = sequence.max(*known);
    }

    pub fn outline(&self, company_id: &CompanyId, period: &str) -> Option<&Outline> {
        self.periods.get(company_id)?.get(period)
    }

    /// The number of the next fact about a company in the log of a cell.
    pub fn next_sequence(&self, cell: Cell, company_id: &CompanyId) -> u64 {
        self.sequences.get(&(cell, company_id.clone())).copied().unwrap_or_default() + 1
    }

    /// The published periods that contain an instant.
    pub fn holding(&self, company_id: &CompanyId, at: Timestamp) -> impl Iterator<Item = Span> {
        let periods = self.periods.get(company_id).into_iter().flat_map(|it| it.iter().rev());
        // A month follows its days, so the search cannot stop at the first day that ended earlier.
        let near = periods.take_while(move |(_, it)| it.to + MONTH_MS_MAX > at);
        near.filter(move |(_, it)| (it.from..it.to).contains(&at))
            .map(|(period, it)| it.span(company_id, period))
    }

    /// The periods whose last revision was computed under earlier counting rules.
    pub fn under_earlier_rules(&self) -> impl Iterator<Item = Span> {
        self.spans(|it| it.rules_version < RULES_VERSION)
    }

    /// The periods that began before an instant.
    pub fn begun_before(&self, at: Timestamp) -> impl Iterator<Item = Span> {
        self.spans(move |it| it.from < at)
    }

    fn spans(&self, wanted: impl Fn(&Outline) -> bool + Copy) -> impl Iterator<Item = Span> {
        self.periods.iter().flat_map(move |(company_id, periods)| {
            let periods = periods.iter().filter(move |(_, it)| wanted(it));
            periods.map(move |(period, it)| it.span(company_id, period))
        })
    }

    /// The companies with publications in the log of a cell.
    pub fn companies(&self, cell: Cell) -> impl Iterator<Item = &CompanyId> {
        self.sequences.keys().filter(move |(of, _)| *of == cell).map(|(_, company_id)| company_id)
    }

    /// A company's days and months that have ended and are not published yet, in order. `first_at` is the arrival of its first
    /// contact, which an import may move before periods that are published. `heard_to` is the event time that the facts have
    /// reached.
    ///
    /// # Errors
    /// When there is no such zone.
    pub fn awaited(
        &self,
        company_id: &CompanyId,
        time_zone: &str,
        first_at: Option<Timestamp>,
        heard_to: Timestamp,
    ) -> Result<Vec<Span>, PeriodError> {
        let mut awaited = Vec::new();
        let first_published =
            self.periods.get(company_id).and_then(|it| it.values().next()).map(|it| it.from);
        for (kind, begins) in [
            (
                TermPeriod::Day,
                [first_at.map(|at| at.max(heard_to - DAY_AGE_MAX)), self.end_of_days(company_id)],
            ),
            (TermPeriod::Month, [first_at, first_published]),
        ] {
            let Some(begin) = begins.into_iter().flatten().min() else { continue };
            let mut period = Period::holding(kind, begin, time_zone)?;
            while period.to + LATE_MS <= heard_to {
                let next = period.to;
                if self.outline(company_id, &period.name).is_none() {
                    awaited.push(Span {
                        company_id: company_id.clone(),
                        period: period.name,
                        time_zone: time_zone.to_owned(),
                        from: period.from,
                        to: period.to,
                    });
                }
                period = Period::holding(kind, next, time_zone)?;
            }
        }
        Ok(awaited)
    }

    /// Where the last published day ends.
    fn end_of_days(&self, company_id: &CompanyId) -> Option<Timestamp> {
        // A day has two hyphens, a month one.
        let last = self.periods.get(company_id)?.iter().rfind(|(name, _)| name.matches('-').count() == 2);
        last.map(|(_, it)| it.to)
    }
}

impl Outline {
    fn of(it: &FiguresPublished) -> Self {
        Self {
            time_zone: it.time_zone.clone(),
            from: it.from,
            to: it.to,
            revision: it.revision,
            rules_version: it.rules_version,
        }
    }

    fn span(&self, company_id: &CompanyId, period: &str) -> Span {
        let (company_id, period, time_zone) = (company_id.clone(), period.to_owned(), self.time_zone.clone());
        Span { company_id, period, time_zone, from: self.from, to: self.to }
    }
}

impl Span {
    /// The revision to publish now: the first if the period is complete, or a new one if a published figure changed. `before` is
    /// the last revision, and `cause` the last fact that touched the period since.
    pub fn decide(
        &self,
        before: Option<&FiguresPublished>,
        measurement: Measurement,
        heard_to: Timestamp,
        cause: Option<&EventId>,
    ) -> Option<FiguresPublished> {
        let held_up = measurement.open_since.is_some_and(|since| since + OPEN_MS_MAX > heard_to);
        let mut figures = measurement.figures;
        figures.sort();
        figures.dedup();
        let corrections = before.map(|it| corrections(&it.figures, &figures));
        match &corrections {
            None if held_up || self.to + LATE_MS > heard_to => return None,
            Some(corrections) if corrections.is_empty() => return None,
            None | Some(_) => {}
        }
        let rules_before = before.map_or(RULES_VERSION, |it| it.rules_version);
        Some(FiguresPublished {
            rules_version: RULES_VERSION,
            rule_change: RULE_CHANGES.get(rules_before as usize..).unwrap_or_default().join(" "),
            company_id: self.company_id.clone(),
            period: self.period.clone(),
            time_zone: self.time_zone.clone(),
            from: self.from,
            to: self.to,
            revision: before.map_or(0, |it| it.revision) + 1,
            figures,
            cause: corrections.as_ref().and(cause.cloned()),
            corrections: corrections.unwrap_or_default(),
        })
    }
}

/// Every figure whose value differs, in the order of figures. Another version of a definition that gives the same value
/// corrects nothing.
fn corrections(old: &[Figure], new: &[Figure]) -> Vec<Correction> {
    type Values = ((u64, u64), (u64, u64));
    let mut values: BTreeMap<(&Option<QueueId>, &str), Values> = BTreeMap::new();
    for it in old {
        values.entry((&it.queue_id, &it.name)).or_default().0 = (it.numerator, it.denominator);
    }
    for it in new {
        values.entry((&it.queue_id, &it.name)).or_default().1 = (it.numerator, it.denominator);
    }
    let changed = values.into_iter().filter(|(_, (old, new))| old != new);
    let correction = |((queue_id, name), (old, new)): ((&Option<QueueId>, &str), Values)| Correction {
        queue_id: queue_id.clone(),
        name: name.to_owned(),
        old_numerator: old.0,
        old_denominator: old.1,
        new_numerator: new.0,
        new_denominator: new.1,
    };
    changed.map(correction).collect()
}
