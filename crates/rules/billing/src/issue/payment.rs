//! Marks invoices as paid. Trunkline books no payments: the operator marks what its bank statement shows.

use jiff::civil::Date;

use super::documents::{Document, Documents};
use super::draft::local_day;
use super::{Decision, KEY_LEN_MAX, Refused, correctable, cut};
use trunkline_model::facts::BillingFact;
use trunkline_model::vocabulary::{CompanyId, InvoiceId, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Payment {
    /// The day, `YYYY-MM-DD`. In a request it may be empty for today.
    pub paid_on: String,
    /// The operator's reference; may be empty.
    pub reference: String,
}

impl Document {
    /// What remains to pay after credit notes and the payment, with VAT, in micro-units.
    pub fn outstanding_micros(&self) -> i64 {
        self.due_micros().saturating_sub(self.paid_micros).max(0)
    }

    /// What was paid beyond what is due, with VAT, in micro-units. A replaced invoice has passed its payment on.
    pub fn overpaid_micros(&self) -> i64 {
        if self.replacement.is_some() {
            return 0;
        }
        self.paid_micros.saturating_sub(self.due_micros()).max(0)
    }

    fn due_micros(&self) -> i64 {
        if self.corrects.is_some() {
            return 0;
        }
        self.total_micros().saturating_sub(self.credited_micros).max(0)
    }

    /// Whether an amount is outstanding after the due day, in the invoice's time zone.
    pub fn overdue(&self, now: Timestamp) -> bool {
        let due_on = self.says.due_on.parse::<Date>().ok();
        let days = due_on.zip(local_day(now, &self.says.time_zone).ok());
        self.outstanding_micros() > 0 && days.is_some_and(|(due_on, today)| due_on < today)
    }
}

/// Marks an invoice as paid, or without `payment` as unpaid. Repeating a request changes nothing.
///
/// # Errors
/// When there is no such invoice, it is cancelled, or the day or the reference is not valid.
pub fn mark_paid(
    documents: &Documents,
    company_id: &CompanyId,
    invoice_id: &InvoiceId,
    payment: Option<&Payment>,
    now: Timestamp,
) -> Result<Decision<InvoiceId>, Refused> {
    let invoice = correctable(documents, company_id, invoice_id)?;
    let payment = payment.map(|it| checked(invoice, it, now)).transpose()?;
    // The same day and reference can settle what a replacement costs more. A retry after a credit note must keep the overpayment.
    if payment == invoice.payment && documents.paid_micros(invoice, payment.as_ref()) <= invoice.paid_micros {
        return Ok(Decision::Stands(invoice_id.clone()));
    }
    let (paid_on, reference) = payment.map(|it| (it.paid_on, it.reference)).unwrap_or_default();
    let marked = BillingFact::InvoicePaymentMarked {
        invoice_id: invoice_id.clone(),
        company_id: company_id.clone(),
        number: invoice.payment_mark_count + 1,
        paid_on,
        reference,
    };
    Ok(Decision::Decided(invoice_id.clone(), vec![marked]))
}

fn checked(invoice: &Document, payment: &Payment, now: Timestamp) -> Result<Payment, Refused> {
    if invoice.cancelled {
        return Err(Refused::Cancelled(invoice.says.printed_number.clone()));
    }
    let reference = payment.reference.trim();
    if reference.chars().count() > KEY_LEN_MAX {
        return Err(Refused::Text { what: "reference", most: KEY_LEN_MAX });
    }
    let today = local_day(now, &invoice.says.time_zone)?;
    let paid_on = match payment.paid_on.as_str() {
        "" => today,
        text => {
            let day = text.parse::<Date>().ok().filter(|day| *day <= today && day.to_string() == text);
            day.ok_or_else(|| Refused::PaidOn(cut(text)))?
        }
    };
    Ok(Payment { paid_on: paid_on.to_string(), reference: reference.to_owned() })
}
