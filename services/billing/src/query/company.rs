//! A company's entries in the ledgers of all cells.
//!
//! The configuration does not tell which cells have any: costs are recorded in cell 0, and the session of an agent who joins the
//! company's team ends in the cell where it began. So every cell is asked first.

use tonic::Status;
use trunkline_billing_api::v1::{LedgerQuery, ReadCellLedgerRequest, ReadCellLedgerResponse, SuspendedWork};
use trunkline_billing_rules::{Ledger, Month, Terms, Unpriced};
use trunkline_model::facts::{BillingFact, Recorded, ReportFact};
use trunkline_model::kernel::{Projection, StateHash, StateHasher};
use trunkline_model::vocabulary::{Cell, CompanyId, ItemId, Timestamp};
use trunkline_proto::convert::WireFact;

use super::source::LedgerSource;
use super::{ask_all, request, unreadable};
use crate::issuer::PARTITION;
use crate::store::{CompanyDocuments, DatabaseError, Place, decode_fact, unpriced_of};
use crate::view::SharedView;

/// The sources of one answer about a company. Its methods block.
pub(crate) struct CompanyLedger {
    pub company_id: CompanyId,
    /// The work in progress, as a separate book that follows the ledger.
    pub going_on: Ledger,
    /// Cell 0, and the cells that have anything of the company.
    sources: Vec<LedgerSource>,
}

impl CompanyLedger {
    /// Open sessions count up to `now`.
    ///
    /// # Errors
    /// UNAVAILABLE unless every cell answers: an incomplete sum is never served.
    pub async fn open(view: &SharedView, company_id: &CompanyId, now: Timestamp) -> Result<Self, Status> {
        let asked = ReadCellLedgerRequest { to_ms: now.0, ..request(LedgerQuery::Company, Some(company_id)) };
        let answers = ask_all(view, asked).await?;
        let facts =
            answers.iter().flat_map(|(_, it)| &it.facts).map(|it| Ok(decoded::<BillingFact>(it)?.fact));
        let going_on = facts.collect::<Result<_, Status>>()?;
        let sources = answers.into_iter().filter(|(source, it)| it.found || source.cell == PARTITION);
        Ok(Self { company_id: company_id.clone(), going_on, sources: sources.map(|(it, _)| it).collect() })
    }

    pub fn empty(company_id: &CompanyId) -> Self {
        Self { company_id: company_id.clone(), going_on: Ledger::default(), sources: Vec::new() }
    }

    /// Everything on which the invoice of a month depends. Empty if the zone is unknown, which the rules report.
    pub fn month(&self, terms: &Terms, month: Month) -> Result<Ledger, Status> {
        terms
            .reach(&self.company_id, month)
            .map_or_else(|| Ok(Ledger::default()), |it| self.within(month, it))
    }

    /// Everything that happened within `reach`, and all that was published of `month` and its quarter.
    pub fn within(&self, month: Month, reach: (Timestamp, Timestamp)) -> Result<Ledger, Status> {
        let (request, mut ledger) =
            (self.month_request(LedgerQuery::Entries, month, reach), Ledger::default());
        for source in &self.sources {
            source.read(&request, |part| {
                part.sequences.iter().for_each(|it| ledger.reach(&it.company_id, it.sequence));
                part.facts.iter().try_for_each(|it| decoded(it).map(|it| ledger.fold(&it)))?;
                part.figures
                    .iter()
                    .try_for_each(|it| decoded::<ReportFact>(it).map(|it| ledger.learn(&it.fact)))
            })?;
        }
        Ok(ledger)
    }

    /// The key under which this process's store of cell 0 caches the lines of a month: `definitions`, and the month's entries in all
    /// other stores. Take it before the month is read.
    pub fn cache_key(
        &self,
        definitions: StateHash,
        month: Month,
        reach: (Timestamp, Timestamp),
    ) -> Result<StateHash, Status> {
        let (request, mut key) = (self.month_request(LedgerQuery::Digest, month, reach), definitions);
        for source in self.sources.iter().filter(|it| it.cell != PARTITION || !it.is_local()) {
            let mut hasher = StateHasher::new();
            hasher.bytes(&key.0).text(&single_part(source, &request)?.digest);
            key = hasher.finish();
        }
        Ok(key)
    }

    /// What was issued and disputed, without the sellers' next numbers.
    pub fn documents(&self) -> Result<CompanyDocuments, Status> {
        let (request, mut docs) = (self.request(LedgerQuery::Documents), CompanyDocuments::default());
        for source in self.sources.iter().filter(|it| it.cell == PARTITION) {
            source.read(&request, |part| {
                part.facts.iter().try_for_each(|it| decoded(it).map(|it| docs.fold(&it)))
            })?;
        }
        Ok(docs)
    }

    pub fn unpriced(&self) -> Result<Unpriced, Status> {
        Ok(unpriced_of(
            self.ask_each(&self.request(LedgerQuery::Unpriced))?.into_iter().flat_map(|it| it.unpriced),
        ))
    }

    /// A page of the suspended work.
    pub fn suspended(&self, after: Place, count_max: usize) -> Result<Vec<SuspendedWork>, Status> {
        let (from_ms, item_id, count) = (after.0.0, after.1, u32::try_from(count_max).unwrap_or(u32::MAX));
        let request =
            ReadCellLedgerRequest { from_ms, item_id, count, ..self.request(LedgerQuery::Suspended) };
        let mut work: Vec<_> = self.ask_each(&request)?.into_iter().flat_map(|it| it.suspended).collect();
        work.sort_by_cached_key(|it| (it.ended_at_ms, it.item_id.clone()));
        work.truncate(count_max);
        Ok(work)
    }

    /// The cell in which a piece of work is suspended, or was released.
    pub fn cell_of_suspended(&self, item_id: &ItemId) -> Result<Option<Cell>, Status> {
        let request = ReadCellLedgerRequest {
            item_id: item_id.to_string(),
            ..self.request(LedgerQuery::SuspendedItem)
        };
        Ok(self.sources.iter().zip(self.ask_each(&request)?).find(|(_, it)| it.found).map(|(it, _)| it.cell))
    }

    fn ask_each(&self, request: &ReadCellLedgerRequest) -> Result<Vec<ReadCellLedgerResponse>, Status> {
        self.sources.iter().map(|it| single_part(it, request)).collect()
    }

    fn request(&self, query: LedgerQuery) -> ReadCellLedgerRequest {
        request(query, Some(&self.company_id))
    }

    fn month_request(
        &self,
        query: LedgerQuery,
        month: Month,
        (from, to): (Timestamp, Timestamp),
    ) -> ReadCellLedgerRequest {
        ReadCellLedgerRequest {
            month: month.to_string(),
            from_ms: from.0,
            to_ms: to.0,
            ..self.request(query)
        }
    }
}

fn single_part(
    source: &LedgerSource,
    request: &ReadCellLedgerRequest,
) -> Result<ReadCellLedgerResponse, Status> {
    let mut answer = ReadCellLedgerResponse::default();
    source.read(request, |part| {
        answer = part;
        Ok(())
    })?;
    Ok(answer)
}

fn decoded<F: WireFact>(body: &[u8]) -> Result<Recorded<F>, Status> {
    decode_fact(body).map_err(|source| unreadable(&DatabaseError::Row { what: F::LOG.to_string(), source }))
}
