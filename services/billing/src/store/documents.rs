//! Issued documents and disputes. They are kept as facts, and folded for one company at a time.

use redb::{ReadableTable, WriteTransaction};
use trunkline_billing_rules::{Disputes, Documents};
use trunkline_model::facts::{BillingFact, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{CompanyId, Position, SellerId};

use super::enter::Companies;
use super::rows::{fact_of, fact_row};
use super::tables::{COMPANIES, DOCUMENTS, SERIES};
use super::{Store, StoreError, bad_row, failed};

/// What was issued to a company, and what it disputes.
#[derive(Debug, Clone, Default)]
pub(crate) struct CompanyDocuments {
    /// Invoices and credit notes. The next number of each seller is known too.
    pub documents: Documents,
    pub disputes: Disputes,
}

pub(super) fn put_document(
    write: &WriteTransaction,
    companies: &mut Companies<'_>,
    position: Position,
    nth: usize,
    recorded: &Recorded<BillingFact>,
) -> Result<(), StoreError> {
    let known = companies.get(recorded.fact.company_id())?;
    let key = (known.number, position.0, u32::try_from(nth).unwrap_or(u32::MAX));
    let mut documents = write.open_table(DOCUMENTS).map_err(failed("write"))?;
    documents.insert(key, fact_row(recorded).as_slice()).map_err(failed("write"))?;
    if let BillingFact::InvoiceIssued { number, document: Some(says), .. }
    | BillingFact::CreditNoteIssued { number, document: Some(says), .. } = &recorded.fact
    {
        let seller_id = says.seller.seller_id.as_str();
        let mut series = write.open_table(SERIES).map_err(failed("write"))?;
        let last = series.get(seller_id).map_err(failed("read"))?.map_or(0, |it| it.value());
        series.insert(seller_id, last.max(*number)).map_err(failed("write"))?;
    }
    Ok(())
}

impl Store {
    /// The last number of each seller.
    pub fn last_numbers(&self) -> Result<Vec<(String, u64)>, StoreError> {
        let series = self.reading()?.open_table(SERIES).map_err(failed("read"))?;
        let rows = series.iter().map_err(failed("read"))?;
        rows.map(|row| {
            row.map(|(seller_id, last)| (seller_id.value().to_owned(), last.value())).map_err(failed("read"))
        })
        .collect()
    }

    /// Everything that was issued to a company.
    pub fn company_documents(&self, company_id: &CompanyId) -> Result<CompanyDocuments, StoreError> {
        let read = self.reading()?;
        let mut docs = CompanyDocuments::default();
        let series = read.open_table(SERIES).map_err(failed("read"))?;
        for row in series.iter().map_err(failed("read"))? {
            let (seller_id, last) = row.map_err(failed("read"))?;
            if let Ok(seller_id) = SellerId::parse(seller_id.value()) {
                docs.documents.reach(&seller_id, last.value());
            }
        }
        let companies = read.open_table(COMPANIES).map_err(failed("read"))?;
        let Some(row) = companies.get(company_id.as_str()).map_err(failed("read"))? else { return Ok(docs) };
        let (number, _, _, _) = row.value();
        let documents = read.open_table(DOCUMENTS).map_err(failed("read"))?;
        for row in documents.range((number, 0, 0)..(number + 1, 0, 0)).map_err(failed("read"))? {
            let (_, row) = row.map_err(failed("read"))?;
            let recorded = fact_of(row.value()).map_err(bad_row("an issued document"))?;
            docs.documents.fold(&recorded);
            docs.disputes.fold(&recorded);
        }
        Ok(docs)
    }
}
