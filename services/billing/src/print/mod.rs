//! Turns an invoice, a credit note or the preview of one into the document that people and programs read.

mod cause;
mod file;
mod lines;
mod quantity;
mod words;

#[cfg(test)]
mod tests;

use jiff::civil::Date;
use trunkline_invoices::{
    Account, Address, Adjustment, Amount, Contact, Day, Decimal, Definition, Document, Effect, Endpoint,
    Kind, Language, Line, Payment, Period, Preceding, Refused, Share, Signatories, Totals, Unit,
    UnknownCurrency, Vat, VatCategory, VatTotal,
};
use trunkline_model::facts::{
    BankAccount, InvoiceLine, InvoiceLineKind, Invoicing, IssuedDocument, LegalParty, Seller,
};
use trunkline_model::vocabulary::Currency;

pub(crate) use file::{Fonts, Printable};
pub(crate) use lines::explain;
use lines::{ExplainedLine, LineId};
use quantity::Quantity;
use words::Translations;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum PrintError {
    #[error(transparent)]
    Refused(#[from] Refused),
    #[error(transparent)]
    Currency(#[from] UnknownCurrency),
    #[error("`{0}` is not a day, month or VAT category of an invoice")]
    Unknown(String),
    #[error("the VAT comes to {printed}, and {issued} was issued")]
    Tax {
        /// In the smallest unit of the currency.
        printed: i64,
        issued: i64,
    },
}

/// What is printed, in the language of its reader.
pub(crate) struct Print<'a> {
    pub kind: Kind,
    pub issued: &'a IssuedDocument,
    pub currency: Currency,
    pub language: Language,
}

/// The language with this code; English when there is none.
pub(crate) fn language(code: &str) -> Option<Language> {
    match code {
        "en" | "" => Some(Language::English),
        "de" => Some(Language::German),
        "ru" => Some(Language::Russian),
        _ => None,
    }
}

fn date(text: &str) -> Result<Date, PrintError> {
    text.parse().map_err(|_| PrintError::Unknown(text.to_owned()))
}

/// All days of a month, `YYYY-MM`.
fn period(month: &str) -> Result<Period, PrintError> {
    let first = date(&format!("{month}-01")).map_err(|_| PrintError::Unknown(month.to_owned()))?;
    Ok(Period { first, last: first.last_of_month() })
}

/// `None` for an empty text.
fn said(text: &str) -> Option<String> {
    (!text.trim().is_empty()).then(|| text.to_owned())
}

impl Print<'_> {
    pub fn document(self) -> Result<Document, PrintError> {
        let (issued, words) = (self.issued, Translations::of(self.language));
        let Seller { party: seller, account, .. } = &issued.seller;
        let Invoicing { party: buyer, reference, payment_day_count, .. } = &issued.invoicing;
        let mut lines = Vec::new();
        let mut adjustments = Vec::new();
        let for_service = |it: &InvoiceLine| {
            matches!(it.kind, InvoiceLineKind::Credit | InvoiceLineKind::Bonus)
                && it.corrected_month.is_empty()
        };
        // EN 16931 requires at least one line (BR-16), even on a credit note that reverses only a bonus.
        let has_charges = !issued.lines.iter().all(for_service);
        for (line, explained) in issued.lines.iter().zip(explain(&issued.lines, self.currency, self.language))
        {
            if has_charges && for_service(line) {
                adjustments.extend(self.adjustment(line, &explained)?);
            } else {
                lines.push(self.line(line, explained)?);
            }
        }
        let payment = match self.kind {
            Kind::Invoice => Payment {
                due_on: Some(date(&issued.due_on)?),
                terms: words.within(*payment_day_count),
                account: account_of(account),
            },
            Kind::CreditNote => Payment { due_on: None, terms: words.set_off.to_owned(), account: None },
            Kind::Preview => Payment { due_on: None, terms: String::new(), account: None },
        };
        let contracts: Vec<&str> =
            issued.pinned.iter().map(String::as_str).filter(|it| it.starts_with("ctr_")).collect();
        let preceding = match issued.corrected_number.as_str() {
            "" => Vec::new(),
            number => {
                vec![Preceding { number: number.to_owned(), issued_on: date(&issued.corrected_issued_on)? }]
            }
        };
        let days = issued
            .days
            .iter()
            .map(|it| Ok(Day { on: date(&it.date)?, amount: self.amount(it.amount_micros) }));
        let document = Document {
            kind: self.kind,
            number: issued.printed_number.clone(),
            issued_on: date(&issued.issued_on)?,
            period: period(&issued.month)?,
            currency: trunkline_invoices::Currency::new(self.currency.as_str())?,
            seller: party(seller),
            buyer: party(buyer),
            buyer_reference: said(reference),
            order: None,
            contract: said(&issued.invoicing.contract),
            contract_id: said(&contracts.join(", ")),
            preceding,
            definitions: definitions(&issued.lines, words),
            lines,
            adjustments,
            paid: Amount(0),
            totals: Totals { vat: self.vat()?, ..Totals::default() },
            tax_currency: None,
            payment,
            notes: said(&issued.reason).into_iter().collect(),
            items: None,
            days: days.collect::<Result<_, PrintError>>()?,
        };
        let document = document.total()?;
        let (printed, issued) = (document.totals.tax.0, self.amount(issued.tax_micros).0);
        if printed != issued {
            return Err(PrintError::Tax { printed, issued });
        }
        Ok(document)
    }

    /// Amounts are whole numbers of the smallest unit since they were rounded.
    fn amount(&self, micros: i64) -> Amount {
        Amount(micros / self.currency.smallest_micros())
    }

    /// What was stated: the reasons, and on a credit note the tax, which [`Document::total`] takes over.
    fn vat(&self) -> Result<Vec<VatTotal>, PrintError> {
        let totals = self.issued.vat.iter().map(|it| {
            Ok(VatTotal {
                vat: taxed(&it.category, it.rate_milli_percent)?,
                taxable: self.amount(it.taxable_micros),
                tax: self.amount(it.tax_micros),
                reason: said(&it.reason),
            })
        });
        totals.collect()
    }

    fn adjustment(
        &self,
        line: &InvoiceLine,
        explained: &ExplainedLine,
    ) -> Result<Option<Adjustment>, PrintError> {
        let amount = self.amount(line.amount_micros);
        let effect = if amount.0 < 0 { Effect::Allowance } else { Effect::Charge };
        let base = line
            .details
            .as_ref()
            .filter(|_| explained.quantity.unit == Unit::Percent)
            .map(|it| it.base_micros);
        let adjustment = Adjustment {
            effect,
            amount: Amount(amount.0.abs()),
            share: base
                .map(|it| Share { percent: explained.quantity.quantity.abs(), of: self.amount(it.abs()) }),
            reason: format!("{}. {}", explained.name, explained.explanation).trim_end().to_owned(),
            // "Special agreement", of UNTDID 5189. Charges have no such code.
            reason_code: (effect == Effect::Allowance).then(|| "64".to_owned()),
            vat: taxed(&line.vat_category, line.vat_rate_milli_percent)?,
        };
        Ok((amount.0 != 0).then_some(adjustment))
    }

    fn line(&self, line: &InvoiceLine, explained: ExplainedLine) -> Result<Line, PrintError> {
        let Quantity { quantity, unit, price, per } = explained.quantity;
        Ok(Line {
            id: line.line_id.clone(),
            name: explained.name,
            description: said(&explained.explanation),
            period: None,
            contract_version: LineId::parse(&line.line_id).and_then(|it| it.version.parse().ok()),
            quantity,
            unit,
            price,
            per,
            adjustments: Vec::new(),
            net: self.amount(line.amount_micros),
            vat: taxed(&line.vat_category, line.vat_rate_milli_percent)?,
            item_count: line.item_count,
        })
    }
}

fn taxed(category: &str, rate_milli_percent: u32) -> Result<Vat, PrintError> {
    let category = match category {
        "S" => VatCategory::Standard,
        "Z" => VatCategory::Zero,
        "E" => VatCategory::Exempt,
        "AE" => VatCategory::ReverseCharge,
        "G" => VatCategory::Export,
        "O" => VatCategory::OutsideScope,
        other => return Err(PrintError::Unknown(other.to_owned())),
    };
    Ok(Vat { category, rate: Decimal::new(i64::from(rate_milli_percent), 3) })
}

fn party(it: &LegalParty) -> trunkline_invoices::Party {
    trunkline_invoices::Party {
        name: it.name.clone(),
        trading_name: None,
        address: Address {
            street: it.street.clone(),
            extra: said(&it.address_extra),
            postcode: it.postcode.clone(),
            city: it.city.clone(),
            region: said(&it.region),
            country: it.country.clone(),
        },
        vat_id: said(&it.vat_id),
        tax_number: said(&it.tax_number),
        kpp: said(&it.kpp),
        signatories: Signatories {
            name: it.signatory.clone(),
            position: it.signatory_position.clone(),
            accountant: it.accountant.clone(),
        },
        registration: said(&it.registration),
        endpoint: said(&it.endpoint).map(|address| Endpoint { scheme: it.endpoint_scheme.clone(), address }),
        contact: said(&it.contact_name).map(|name| Contact {
            name,
            phone: it.contact_phone.clone(),
            email: it.contact_email.clone(),
        }),
    }
}

fn account_of(it: &BankAccount) -> Option<Account> {
    said(&it.number).map(|number| Account {
        holder: it.holder.clone(),
        number,
        bic: said(&it.bic),
        bank: said(&it.bank),
        correspondent: said(&it.correspondent),
    })
}

/// What the units of contracts with one price mean. The prices of others have names that the contract explains.
fn definitions(lines: &[InvoiceLine], words: &Translations) -> Vec<Definition> {
    let on_it =
        |unit: &str| lines.iter().any(|line| LineId::parse(&line.line_id).is_some_and(|it| it.rest == unit));
    let units = words.units.iter().filter(|(unit, ..)| on_it(unit));
    units
        .map(|(_, term, meaning)| Definition { term: (*term).to_owned(), meaning: (*meaning).to_owned() })
        .collect()
}
