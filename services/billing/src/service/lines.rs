//! Invoice lines as responses show them: with name, explanation, quantity and unit price.

use tonic::Status;
use trunkline_billing_api::v1::{self as wire, LineUnit};
use trunkline_invoices::{Language, Unit};
use trunkline_model::facts::InvoiceLine;
use trunkline_model::vocabulary::Currency;
use trunkline_proto::convert::invoice_lines;
use trunkline_runtime::grpc::{RejectionKind, status_of};

use crate::print;

/// The language that a request names; English when it names none.
pub(super) fn requested_language(code: &str) -> Result<Language, Status> {
    print::language(code).ok_or_else(|| {
        let message = format!("`{code}` is not a language of invoices: expected en, de or ru");
        status_of(RejectionKind::InvalidArgument, "UNKNOWN_LANGUAGE", message)
    })
}

/// The lines of one document. A month without a currency has none.
pub(super) fn explained_lines(
    lines: &Vec<InvoiceLine>,
    currency: Option<Currency>,
    language: Language,
) -> Vec<wire::InvoiceLine> {
    let mut messages = invoice_lines(lines);
    let explained = currency.map(|it| print::explain(lines, it, language)).unwrap_or_default();
    for (message, line) in messages.iter_mut().zip(explained) {
        (message.name, message.explanation) = (line.name, line.explanation);
        message.quantity = line.quantity.quantity.to_string();
        message.unit_price = line.quantity.price.to_string();
        message.price_per = line.quantity.per.to_string();
        message.set_unit(match line.quantity.unit {
            Unit::Second => LineUnit::Second,
            Unit::Day => LineUnit::Day,
            Unit::Percent => LineUnit::Percent,
            Unit::LumpSum => LineUnit::LumpSum,
            _ => LineUnit::Piece,
        });
    }
    messages
}
