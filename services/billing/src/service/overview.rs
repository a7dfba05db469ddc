//! The invoices, outstanding amounts and open disputes of all companies in one answer.

use std::collections::BTreeMap;

use tonic::Status;
use trunkline_billing_api::v1::{self as wire, GetBillingOverviewRequest, GetBillingOverviewResponse};
use trunkline_billing_rules::{Dispute, DisputeState, Document, InvoiceError};
use trunkline_invoices::Language;

use super::issued::{answer, read_back};
use super::{BillingApi, disputes, refused};

pub(super) async fn get(
    bills: &BillingApi,
    request: GetBillingOverviewRequest,
) -> Result<GetBillingOverviewResponse, Status> {
    let named = {
        let view = bills.view.lock();
        read_back(&view)?;
        bills.month(&view, &request.month)?
    };
    let month = if request.month.is_empty() { named.previous() } else { Some(named) };
    let month = month.ok_or_else(|| refused(&InvoiceError::OutOfRange))?;
    let now = bills.clock.now();
    let overview = bills.ask(move |store, terms| {
        let mut overview = GetBillingOverviewResponse { month: month.to_string(), ..Default::default() };
        let (from, to) = month.bounds(terms.time_zone()).unwrap_or_default();
        for (company_id, _) in terms.companies() {
            let docs = store.company_documents(company_id)?;
            let all = docs.disputes.of_company(company_id);
            let open: Vec<&Dispute> = all.filter(|it| it.state == DisputeState::Open).collect();
            let listed = |it: &&Document| {
                let disputed = open.iter().any(|of| of.objection.target.invoice_id() == Some(&it.invoice_id));
                it.says.month == overview.month || it.outstanding_micros() > 0 || disputed
            };
            let documents: Vec<&Document> =
                docs.documents.of_company(company_id).rev().filter(listed).collect();
            overview.invoices.extend(documents.into_iter().map(|it| wire::Invoice {
                lines: Vec::new(),
                balance: Vec::new(),
                ..answer(it, Language::English, now)
            }));
            let open =
                open.into_iter().map(|it| wire::Dispute { evidence: Vec::new(), ..disputes::shown(it) });
            overview.open_disputes.extend(open);
            let invoiced = docs.documents.invoice_of(company_id, &overview.month).is_some();
            if !invoiced && !terms.contracts_in(company_id, from, to).is_empty() {
                overview.uninvoiced_company_ids.push(company_id.to_string());
            }
        }
        overview.open_disputes.sort_by_key(|it| it.opened_at_ms);
        overview.receivables = receivables(&overview.invoices);
        Ok(Ok(overview))
    });
    overview.await
}

fn receivables(invoices: &[wire::Invoice]) -> Vec<wire::Receivable> {
    let mut sums: BTreeMap<&str, (i64, i64)> = BTreeMap::new();
    for invoice in invoices.iter().filter(|it| it.outstanding_micros > 0) {
        let (outstanding, overdue) = sums.entry(&invoice.currency).or_default();
        *outstanding = outstanding.saturating_add(invoice.outstanding_micros);
        if invoice.overdue {
            *overdue = overdue.saturating_add(invoice.outstanding_micros);
        }
    }
    let receivable = |(currency, (outstanding_micros, overdue_micros)): (&str, _)| wire::Receivable {
        currency: currency.to_owned(),
        outstanding_micros,
        overdue_micros,
    };
    sums.into_iter().map(receivable).collect()
}
