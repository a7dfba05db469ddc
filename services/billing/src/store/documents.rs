//! Issued documents and disputes. They are kept as facts, and folded for one company at a time. Their files are
//! kept apart, and read for one document at a time.

use std::collections::BTreeMap;

use redb::{ReadableTable, WriteTransaction};
use trunkline_billing_rules::{Disputes, Document, Documents};
use trunkline_model::facts::{BillingFact, FileFormat, FilePart, RatedItem, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{CompanyId, InvoiceId, Position, SellerId};

use super::enter::Companies;
use super::rows::{fact_of, fact_row};
use super::tables::{COMPANIES, DOCUMENTS, FILES, SERIES};
use super::{DatabaseError, Store, bad_row, failed};

/// What was issued to a company, and what it disputes.
#[derive(Debug, Clone, Default)]
pub(crate) struct CompanyDocuments {
    /// Invoices and credit notes. The next number of each seller is known too.
    pub documents: Documents,
    pub disputes: Disputes,
}

impl CompanyDocuments {
    pub fn fold(&mut self, recorded: &Recorded<BillingFact>) {
        self.documents.fold(recorded);
        self.disputes.fold(recorded);
    }

    /// The items of the one contact that a credit note credits, as they were disputed; empty for other documents.
    pub fn credited_items(&self, note: &Document) -> Vec<RatedItem> {
        let dispute_id = note.dispute_id.as_ref().filter(|_| note.contact_id.is_some());
        let dispute = dispute_id.and_then(|it| self.disputes.get(&note.company_id, it));
        dispute.map(|it| it.evidence.clone()).unwrap_or_default()
    }
}

/// The stored files of one document.
#[derive(Debug, Default)]
pub(crate) struct DocumentFiles {
    pub complete: BTreeMap<FileFormat, Vec<u8>>,
    /// The number of the last part, also of an incomplete file.
    pub last_number: u64,
    /// The beginning of the file whose parts are being read.
    begun: Vec<u8>,
}

impl DocumentFiles {
    fn add(&mut self, number: u64, part: FilePart) {
        self.last_number = number;
        if part.offset == 0 {
            self.begun.clear();
        }
        self.begun.extend(part.content);
        if self.begun.len() as u64 == part.byte_count {
            self.complete.entry(part.format).or_insert(std::mem::take(&mut self.begun));
        }
    }
}

pub(super) fn put_document(
    write: &WriteTransaction,
    companies: &mut Companies<'_>,
    position: Position,
    nth: usize,
    recorded: &Recorded<BillingFact>,
) -> Result<(), DatabaseError> {
    if let BillingFact::DocumentFileStored { invoice_id, number, .. } = &recorded.fact {
        let mut files = write.open_table(FILES).map_err(failed("write"))?;
        files
            .insert((invoice_id.as_str(), *number), fact_row(recorded).as_slice())
            .map_err(failed("write"))?;
        return Ok(());
    }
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
    pub fn last_numbers(&self) -> Result<Vec<(String, u64)>, DatabaseError> {
        let series = self.reading()?.open_table(SERIES).map_err(failed("read"))?;
        let rows = series.iter().map_err(failed("read"))?;
        rows.map(|row| {
            row.map(|(seller_id, last)| (seller_id.value().to_owned(), last.value())).map_err(failed("read"))
        })
        .collect()
    }

    /// Everything that was issued to a company.
    pub fn company_documents(&self, company_id: &CompanyId) -> Result<CompanyDocuments, DatabaseError> {
        let read = self.reading()?;
        let mut docs = CompanyDocuments::default();
        let series = read.open_table(SERIES).map_err(failed("read"))?;
        for row in series.iter().map_err(failed("read"))? {
            let (seller_id, last) = row.map_err(failed("read"))?;
            if let Ok(seller_id) = SellerId::parse(seller_id.value()) {
                docs.documents.reach(&seller_id, last.value());
            }
        }
        self.document_facts(company_id, |it| docs.fold(it))?;
        Ok(docs)
    }

    /// Visits the facts of a company's documents and disputes, in the order of the log.
    pub fn document_facts(
        &self,
        company_id: &CompanyId,
        mut visit: impl FnMut(&Recorded<BillingFact>),
    ) -> Result<(), DatabaseError> {
        let read = self.reading()?;
        let companies = read.open_table(COMPANIES).map_err(failed("read"))?;
        let Some(row) = companies.get(company_id.as_str()).map_err(failed("read"))? else { return Ok(()) };
        let (number, _, _, _) = row.value();
        let documents = read.open_table(DOCUMENTS).map_err(failed("read"))?;
        for row in documents.range((number, 0, 0)..(number + 1, 0, 0)).map_err(failed("read"))? {
            let (_, row) = row.map_err(failed("read"))?;
            let recorded = fact_of(row.value()).map_err(bad_row("an issued document"))?;
            visit(&recorded);
        }
        Ok(())
    }

    pub fn files(&self, invoice_id: &InvoiceId) -> Result<DocumentFiles, DatabaseError> {
        let table = self.reading()?.open_table(FILES).map_err(failed("read"))?;
        let (mut files, id) = (DocumentFiles::default(), invoice_id.as_str());
        for row in table.range((id, 0)..=(id, u64::MAX)).map_err(failed("read"))? {
            let (_, row) = row.map_err(failed("read"))?;
            let recorded = fact_of(row.value()).map_err(bad_row("a file of a document"))?;
            if let BillingFact::DocumentFileStored { number, part, .. } = recorded.fact {
                files.add(number, part);
            }
        }
        Ok(files)
    }

    /// The documents of all companies that have no stored file.
    pub fn documents_without_files(&self) -> Result<Vec<(CompanyId, InvoiceId)>, DatabaseError> {
        let read = self.reading()?;
        let documents = read.open_table(DOCUMENTS).map_err(failed("read"))?;
        let files = read.open_table(FILES).map_err(failed("read"))?;
        let mut found = Vec::new();
        for row in documents.iter().map_err(failed("read"))? {
            let (_, row) = row.map_err(failed("read"))?;
            let recorded = fact_of(row.value()).map_err(bad_row("an issued document"))?;
            if let BillingFact::InvoiceIssued { invoice_id, company_id, .. }
            | BillingFact::CreditNoteIssued { invoice_id, company_id, .. } = recorded.fact
                && files.get((invoice_id.as_str(), 1)).map_err(failed("read"))?.is_none()
            {
                found.push((company_id, invoice_id));
            }
        }
        Ok(found)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_interrupted_file_is_begun_anew_and_a_complete_one_never_changes() {
        let mut files = DocumentFiles::default();
        for (number, (offset, content)) in (1..).zip([(0, "xy"), (0, "ab"), (2, "cd"), (0, "1234")]) {
            assert_eq!(files.complete.is_empty(), number < 4);
            files.add(
                number,
                FilePart { format: FileFormat::Pdf, offset, byte_count: 4, content: content.into() },
            );
        }
        assert_eq!((files.complete[&FileFormat::Pdf].as_slice(), files.last_number), (&b"abcd"[..], 4));
    }
}
