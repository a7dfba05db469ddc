//! What an operator does with invoices.

use clap::Args;
use trunkline_billing_api::v1::{
    CancelInvoiceRequest, CreditInvoiceRequest, Invoice, IssueInvoiceRequest, LineCredit,
    PreviewInvoiceRequest,
};
use trunkline_billing_rules::credit_request_key;
use trunkline_model::vocabulary::{Currency, Money};
use trunkline_tables::amount::money;

use super::{Billing, Server, show};
use crate::Failure;

#[derive(Args)]
pub(super) struct Issue {
    /// The company, `cmp_…`.
    company: String,
    /// The month, as 2026-11.
    month: String,
    /// Issue it although reporting has not published the figures on which credits and bonuses depend. They are a correction on the next
    /// invoice then.
    #[arg(long)]
    without_figures: bool,
    #[command(flatten)]
    server: Server,
}

#[derive(Args)]
pub(super) struct Cancel {
    /// The company, `cmp_…`.
    company: String,
    /// The invoice: its number, `inv_…` or month.
    invoice: String,
    /// The reason, printed on the credit note.
    #[arg(long)]
    reason: String,
    #[command(flatten)]
    server: Server,
}

#[derive(Args)]
pub(super) struct Credit {
    /// The company, `cmp_…`.
    company: String,
    /// The invoice: its number, `inv_…` or month.
    invoice: String,
    /// The net amounts to credit, by line: `ctr_aurora/1/talk_time=12.50`.
    #[arg(required = true)]
    credits: Vec<String>,
    /// The reason, printed on the credit note.
    #[arg(long)]
    reason: String,
    /// An idempotency key. Without it, the same command twice gives one credit note.
    #[arg(long)]
    key: Option<String>,
    #[command(flatten)]
    server: Server,
}

#[derive(Args)]
pub(super) struct List {
    /// The company, `cmp_…`.
    company: String,
    #[command(flatten)]
    server: Server,
}

fn print(invoice: Option<Invoice>) -> Result<(), Failure> {
    let invoice = invoice.ok_or_else(|| Failure::world("billing answered without an invoice"))?;
    print!("{}", show::issued(&invoice));
    Ok(())
}

impl Issue {
    pub async fn run(self) -> Result<(), Failure> {
        let mut billing = Billing::find(&self.server)?;
        let (company_id, month) = (self.company.clone(), self.month.clone());
        let preview = billing
            .client
            .preview_invoice(PreviewInvoiceRequest { company_id, month, language: String::new() })
            .await;
        // If the preview is refused, so is the invoice, with its own reason.
        let preview = preview.map(tonic::Response::into_inner).unwrap_or_default();
        let currency = preview.invoice.and_then(|it| Currency::parse(&it.currency).ok());
        if preview.open_sessions_micros != 0 {
            let money = currency.map(|currency| Money { currency, micros: preview.open_sessions_micros });
            let amount = money.map(|it| format!(" ({it})")).unwrap_or_default();
            eprintln!(
                "agents are still signed in: their time in {}{amount} goes on the next invoice",
                self.month
            );
        }
        let request = IssueInvoiceRequest {
            company_id: self.company,
            month: self.month,
            without_figures: self.without_figures,
        };
        let answer = billing.client.issue_invoice(request).await;
        print(answer.map_err(|status| billing.refused(&status))?.into_inner().invoice)
    }
}

impl Cancel {
    pub async fn run(self) -> Result<(), Failure> {
        let mut billing = Billing::find(&self.server)?;
        let invoice_id = billing.invoice(&self.company, &self.invoice).await?.invoice_id;
        let request = CancelInvoiceRequest { company_id: self.company, invoice_id, reason: self.reason };
        let answer = billing.client.cancel_invoice(request).await;
        print(answer.map_err(|status| billing.refused(&status))?.into_inner().credit_note)
    }
}

impl Credit {
    pub async fn run(self) -> Result<(), Failure> {
        let mut billing = Billing::find(&self.server)?;
        let invoice = billing.invoice(&self.company, &self.invoice).await?;
        let credits: Result<Vec<LineCredit>, String> =
            self.credits.iter().map(|it| credit(it, &invoice.currency)).collect();
        let request_key =
            self.key.unwrap_or_else(|| credit_request_key(&invoice.invoice_id, &self.reason, &self.credits));
        let request = CreditInvoiceRequest {
            company_id: self.company,
            invoice_id: invoice.invoice_id,
            credits: credits.map_err(Failure::usage)?,
            reason: self.reason,
            request_key,
        };
        let answer = billing.client.credit_invoice(request).await;
        print(answer.map_err(|status| billing.refused(&status))?.into_inner().credit_note)
    }
}

/// `ctr_aurora/1/talk_time=12.50`. A line's name may have the sign in it, the amount has not.
fn credit(text: &str, currency: &str) -> Result<LineCredit, String> {
    let bad =
        || format!("`{text}` is no credit: expected a line and an amount, as ctr_aurora/1/talk_time=12.50");
    let (line_id, amount) = text.rsplit_once('=').ok_or_else(bad)?;
    let currency = Currency::parse(currency).map_err(|error| error.to_string())?;
    let money = money(amount, Some(currency)).map_err(|error| format!("line `{line_id}`: {error}"))?;
    Ok(LineCredit { line_id: line_id.to_owned(), amount_micros: money.micros })
}

impl List {
    pub async fn run(self) -> Result<(), Failure> {
        let mut billing = Billing::find(&self.server)?;
        print!("{}", show::list(&billing.all(&self.company).await?));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_credit_is_a_line_and_an_amount() {
        let read = |text: &str| credit(text, "EUR").map(|it| (it.line_id, it.amount_micros));
        assert_eq!(read("ctr_a/1/talk_time=12.50"), Ok(("ctr_a/1/talk_time".to_owned(), 12_500_000)));
        assert_eq!(read("ctr_a/1/a=b=3 EUR"), Ok(("ctr_a/1/a=b".to_owned(), 3_000_000)));
        assert_eq!(read("ctr_a/1/a=€1 012,50"), Ok(("ctr_a/1/a".to_owned(), 1_012_500_000)));
        let doubt = "line `ctr_a/1/a`: `1.500` can be 1500 or 1 and a fraction: write 1500 or 1.5000";
        assert_eq!(read("ctr_a/1/a=1.500"), Err(doubt.to_owned()));
        for bad in
            ["ctr_a/1/talk_time", "ctr_a/1/talk_time=", "ctr_a/1/talk_time=ten", "ctr_a/1/talk_time=1 USD"]
        {
            assert!(read(bad).is_err(), "{bad}");
        }
    }
}
