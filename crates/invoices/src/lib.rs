//! Invoices and credit notes as documents.
//!
//! Billing fills a [`Document`]. [`Document::check`] rejects one with wrong sums or details and names the broken rule. The
//! resulting [`Checked`] document can be written as a PDF ([`pdf`]), as EN 16931 XML ([`ubl`], [`cii`]) and as CSV ([`csv`]).
//!
//! Every writer is pure: the same document gives the same bytes, on every day and on every machine.

// For the sample, which integration tests and the example use too.
#[cfg(test)]
extern crate self as trunkline_invoices;

mod check;
pub mod cii;
mod codes;
pub mod csv;
mod currency;
mod decimal;
mod document;
mod en16931;
mod language;
pub mod pdf;
#[cfg(test)]
#[path = "../tests/it/sample.rs"]
mod sample;
mod text;
mod totals;
pub mod ubl;
mod xml;

pub use check::{Broken, Checked, Refused};
pub use currency::{Currency, UnknownCurrency};
pub use decimal::{Amount, Decimal};
pub use document::{
    Account, Address, Adjustment, Contact, Day, Definition, Document, Effect, Endpoint, Items, Kind, Line,
    Party, Payment, Period, Preceding, Share, Signatories, TaxCurrency, Totals, Unit, Vat, VatCategory,
    VatTotal,
};
pub use language::Language;
