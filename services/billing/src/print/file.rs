//! Writes a document as PDF, XML or CSV.

use std::sync::Arc;

use jiff::tz::TimeZone;
use trunkline_billing_rules::Document;
use trunkline_invoices::{Kind, Language, csv, pdf, ubl};
use trunkline_model::facts::{FileFormat, InvoiceProfile, IssuedDocument, RatedItem};
use trunkline_model::vocabulary::Currency;

use super::Print;
use super::words::{Translations, fill};
use crate::store::CompanyDocuments;

/// The operator's fonts for scripts that the built-in ones of PDFs lack.
pub(crate) type Fonts = Arc<[Vec<u8>]>;

/// All that the files of a document are made from.
#[derive(Clone)]
pub(crate) struct Printable {
    pub kind: Kind,
    pub says: IssuedDocument,
    pub currency: Currency,
    /// The items of the one contact that a credit note credits.
    pub credited_items: Vec<RatedItem>,
}

impl Printable {
    pub fn issued(docs: &CompanyDocuments, document: &Document) -> Self {
        Self {
            kind: if document.corrects.is_some() { Kind::CreditNote } else { Kind::Invoice },
            says: IssuedDocument::clone(&document.says),
            currency: document.currency,
            credited_items: docs.credited_items(document),
        }
    }

    /// The company's language, in which the document is issued.
    pub fn language(&self) -> Language {
        super::language(&self.says.invoicing.language).unwrap_or(Language::English)
    }

    /// The file, or a sentence that says why there is none. Runs on a blocking thread: typesetting a long invoice is slow.
    pub async fn write(
        &self,
        format: FileFormat,
        language: Language,
        fonts: &Fonts,
    ) -> Result<Vec<u8>, String> {
        let (printable, fonts) = (self.clone(), fonts.clone());
        let written = tokio::task::spawn_blocking(move || printable.bytes(format, language, &fonts));
        written.await.map_err(|error| error.to_string())?
    }

    fn bytes(&self, format: FileFormat, language: Language, fonts: &[Vec<u8>]) -> Result<Vec<u8>, String> {
        let language = if format == FileFormat::Act { Language::Russian } else { language };
        let print = Print { kind: self.kind, issued: &self.says, currency: self.currency, language };
        let mut document = print.document().map_err(|error| error.to_string())?;
        document.notes.extend(self.credited_contact(language));
        let checked = document.check().map_err(|error| error.to_string())?;
        match format {
            FileFormat::Csv => Ok(csv::lines(checked).into_bytes()),
            FileFormat::Ubl => {
                let profile = match self.says.invoicing.profile {
                    InvoiceProfile::En16931 => ubl::Profile::En16931,
                    InvoiceProfile::Peppol => ubl::Profile::Peppol,
                    InvoiceProfile::Xrechnung => ubl::Profile::XRechnung,
                };
                ubl::write(checked, profile).map(String::into_bytes).map_err(|error| error.to_string())
            }
            FileFormat::Pdf | FileFormat::Act => {
                let fonts: Vec<&[u8]> = fonts.iter().map(Vec::as_slice).collect();
                let written = match format {
                    FileFormat::Act => pdf::write_act(checked, &fonts),
                    _ => pdf::write(checked, pdf::Settings { language, fonts: &fonts }),
                };
                written.map_err(|error| match error {
                    pdf::PdfError::Letter { .. } => format!("{error} to the setting `billing.invoice_fonts`"),
                    _ => error.to_string(),
                })
            }
        }
    }

    /// `Credited: contact ctc_…, ended 2026-10-05 10:02.`
    fn credited_contact(&self, language: Language) -> Option<String> {
        let last = self.credited_items.last()?;
        let zone = TimeZone::get(&self.says.time_zone).ok()?;
        let ended = zone.to_datetime(jiff::Timestamp::from_millisecond(last.occurred_at.0).ok()?);
        let ended = ended.strftime("%Y-%m-%d %H:%M").to_string();
        Some(fill(Translations::of(language).credited_contact, &[last.contact_id.as_ref()?.as_str(), &ended]))
    }
}
