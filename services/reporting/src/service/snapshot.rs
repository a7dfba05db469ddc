//! A company's visits at one moment, from memory and store together.

use tonic::Status;
use trunkline_model::vocabulary::{CompanyId, Millis, Timestamp};
use trunkline_reporting_api::v1 as api;
use trunkline_reporting_rules::{
    Counted, CountedVisit, Definitions, ReportQuery, ReportTotals, Scope, TermVersion, stays,
};

use super::{ReportingApi, unreadable, watermarks};
use crate::book::ReportState;
use crate::store::StoreSnapshot;

/// The contacts of a company that have a visit beginning in a range of time.
pub(super) struct Snapshot {
    pub company_id: CompanyId,
    pub company_name: String,
    pub definitions: Definitions,
    /// The company's terms at the end of the range, or now, with their earlier versions.
    pub terms: Vec<Vec<TermVersion>>,
    /// How far the contacts log was read.
    pub watermarks: Vec<api::Watermark>,
    range: (Timestamp, Timestamp),
    past: Option<StoreSnapshot>,
    /// The visits of each contact in memory.
    here: Vec<Vec<CountedVisit>>,
}

impl ReportingApi {
    /// The visits of a company that began in `from..to`.
    pub(super) fn snapshot(
        &self,
        company_id: &str,
        range: (Timestamp, Timestamp),
    ) -> Result<Snapshot, Status> {
        let book = self.book.lock();
        let company_id = self.known_company(&book, company_id)?;
        Snapshot::of(&book, company_id, range, self.clock.now())
    }
}

impl Snapshot {
    /// The visits of a company that began in `from..to`.
    pub(super) fn of(
        book: &ReportState,
        company_id: CompanyId,
        range: (Timestamp, Timestamp),
        now: Timestamp,
    ) -> Result<Self, Status> {
        let (past, records) = book.whole().map_err(|error| unreadable(&error))?;
        let records =
            records.filter(|record| record.history.queues.iter().any(|it| it.company_id == company_id));
        let here = records.map(|record| stays(record, &book.reporting.agents, now));
        let wanted = |it: &CountedVisit| it.company_id == company_id && within(range, it.measured.entered_at);
        let here = here.filter(|stays| stays.iter().any(wanted));
        let here = here.collect();
        let company = book.directory.last_company(&company_id, now);
        Ok(Self {
            company_name: company.map_or_else(|| company_id.to_string(), |it| it.name.clone()),
            definitions: book.reporting.definitions.clone(),
            terms: book.reporting.definitions.agreements.terms(&company_id, now.min(range.1 - Millis(1))),
            watermarks: watermarks(book).filter(|it| it.log == "contacts").collect(),
            company_id,
            range,
            past,
            here,
        })
    }

    /// Whether a wait began in the range. Other waits of its contacts belong to other ranges.
    pub(super) fn covers(&self, counted: &Counted) -> bool {
        within(self.range, counted.wait.entered_at)
    }

    /// Calls `each` with every wait in the range, counted per queue.
    pub(super) fn each_by_queue(&self, mut each: impl FnMut(Counted)) -> Result<(), Status> {
        self.each(|stays| {
            Scope::COMPANY.count_by_queue(stays, |it| {
                if self.covers(&it) {
                    each(it);
                }
            });
        })
    }

    /// The totals of a query over this range.
    pub(super) fn report(&self, query: &ReportQuery) -> Result<ReportTotals, Status> {
        let (mut report, mut thresholds) =
            (ReportTotals::new(query), self.definitions.thresholds_of(&self.company_id));
        for mut stays in self.here.iter().cloned() {
            stays.iter_mut().for_each(|stay| thresholds.set(stay));
            report.add(query, &self.terms, &stays);
        }
        if let Some(past) = &self.past {
            let counted =
                past.add_to_report(&mut report, &self.company_id, query, (&self.definitions, &self.terms));
            let counted_day_count = counted.map_err(|error| unreadable(&error))?;
            tracing::debug!(company_id = %self.company_id, counted_day_count, "computed a report");
        }
        Ok(report)
    }

    /// Calls `each` with all visits of each contact, with their thresholds set.
    pub(super) fn each(&self, mut each: impl FnMut(&[CountedVisit])) -> Result<(), Status> {
        let mut thresholds = self.definitions.thresholds_of(&self.company_id);
        let mut give = |stays: &mut [CountedVisit]| {
            stays.iter_mut().for_each(|stay| thresholds.set(stay));
            each(stays);
        };
        self.here.iter().for_each(|stays| give(&mut stays.clone()));
        match &self.past {
            Some(past) => past.stays(&self.company_id, self.range, give).map_err(|error| unreadable(&error)),
            None => Ok(()),
        }
    }
}

fn within((from, to): (Timestamp, Timestamp), at: Timestamp) -> bool {
    from <= at && at < to
}
