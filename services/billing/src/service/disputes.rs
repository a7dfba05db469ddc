//! Keeps the disputes about invoices and running months.

use tonic::Status;
use trunkline_billing_api::v1::{
    self as wire, AnswerDisputeRequest, AnswerDisputeResponse, GetDisputeRequest, GetDisputeResponse,
    ListDisputesRequest, ListDisputesResponse, OpenDisputeRequest, OpenDisputeResponse,
    WithdrawDisputeRequest, WithdrawDisputeResponse,
};
use trunkline_billing_rules::{Dispute, DisputeClaim, DisputeState, DisputeTarget, Refused};
use trunkline_model::vocabulary::{CompanyId, ContactId, DisputeId};
use trunkline_proto::convert::rated_items;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};

use super::issued::{company, invoice, read_back, refused};
use super::{BillingApi, bad_id};
use crate::issued::{IssuerCommand, IssuerResult};

fn dispute(text: &str) -> Result<DisputeId, Status> {
    DisputeId::parse(text).map_err(|error| bad_id(&error))
}

async fn find(
    bills: &BillingApi,
    company_id: &CompanyId,
    dispute_id: &DisputeId,
) -> Result<wire::Dispute, Status> {
    let docs = bills.company_documents(company_id).await?;
    let dispute = docs.disputes.get(company_id, dispute_id);
    dispute.map(shown).ok_or_else(|| refused(&Refused::UnknownDispute))
}

/// Sends a dispute command to the issuer, and returns the dispute.
async fn settle(
    bills: &BillingApi,
    company_id: &CompanyId,
    order: IssuerCommand,
) -> Result<wire::Dispute, Status> {
    match bills.order(company_id, order).await? {
        IssuerResult::Dispute(dispute_id) => find(bills, company_id, &dispute_id).await,
        IssuerResult::Document(_) | IssuerResult::Recorded(_) => Err(refused(&Refused::UnknownDispute)),
    }
}

pub(super) async fn open(
    bills: &BillingApi,
    request: OpenDisputeRequest,
) -> Result<OpenDisputeResponse, Status> {
    let company_id = company(&request.company_id)?;
    let contact_id = match request.contact_id.as_str() {
        "" => None,
        text => Some(ContactId::parse(text).map_err(|error| bad_id(&error))?),
    };
    let target = match (request.invoice_id.as_str(), request.month.as_str()) {
        (invoice_id, "") => DisputeTarget::Invoice(invoice(invoice_id)?),
        ("", month) => DisputeTarget::Month(bills.month(&bills.view.lock(), month)?),
        _ => {
            let message = "name invoice_id or month, not both";
            return Err(status_of(RejectionKind::InvalidArgument, "INVOICE_AND_MONTH", message));
        }
    };
    let objection = DisputeClaim {
        target,
        line_id: request.line_id,
        contact_id,
        claim: request.claim,
        claimed_micros: request.claimed_micros,
    };
    let dispute = settle(bills, &company_id, IssuerCommand::Object(objection)).await?;
    Ok(OpenDisputeResponse { dispute: Some(dispute) })
}

pub(super) async fn list(
    bills: &BillingApi,
    request: ListDisputesRequest,
) -> Result<ListDisputesResponse, Status> {
    let company_id = company(&request.company_id)?;
    let invoice_id = match request.invoice_id.as_str() {
        "" => None,
        text => Some(invoice(text)?),
    };
    let pager = Pager::new(request.page_size, &request.page_token, PageSizes::WHOLE)?;
    read_back(&bills.view.lock())?;
    let docs = bills.company_documents(&company_id).await?;
    let key = |it: &&Dispute| it.dispute_id.to_string();
    let disputes = pager
        .resume(docs.disputes.of_company(&company_id).rev(), key)
        .filter(|it| invoice_id.as_ref().is_none_or(|id| it.objection.target.invoice_id() == Some(id)));
    let (mut disputes, next_page_token) = pager.cut(disputes, key);
    // Pages are by time alone: a dispute that is closed between two of them would otherwise be on both.
    if pager.whole() {
        // Stable: within both groups they stay newest first.
        disputes.sort_by_key(|it| it.state != DisputeState::Open);
    }
    let disputes = disputes.into_iter().map(|it| wire::Dispute { evidence: Vec::new(), ..shown(it) });
    Ok(ListDisputesResponse { disputes: disputes.collect(), next_page_token })
}

pub(super) async fn get(
    bills: &BillingApi,
    request: GetDisputeRequest,
) -> Result<GetDisputeResponse, Status> {
    let (company_id, dispute_id) = (company(&request.company_id)?, dispute(&request.dispute_id)?);
    read_back(&bills.view.lock())?;
    Ok(GetDisputeResponse { dispute: Some(find(bills, &company_id, &dispute_id).await?) })
}

pub(super) async fn answer(
    bills: &BillingApi,
    request: AnswerDisputeRequest,
) -> Result<AnswerDisputeResponse, Status> {
    let (company_id, dispute_id) = (company(&request.company_id)?, dispute(&request.dispute_id)?);
    let order = IssuerCommand::Answer {
        dispute_id,
        credited_micros: request.credited_micros,
        answer: request.answer,
    };
    Ok(AnswerDisputeResponse { dispute: Some(settle(bills, &company_id, order).await?) })
}

pub(super) async fn withdraw(
    bills: &BillingApi,
    request: WithdrawDisputeRequest,
) -> Result<WithdrawDisputeResponse, Status> {
    let (company_id, dispute_id) = (company(&request.company_id)?, dispute(&request.dispute_id)?);
    let dispute = settle(bills, &company_id, IssuerCommand::Withdraw { dispute_id }).await?;
    Ok(WithdrawDisputeResponse { dispute: Some(dispute) })
}

pub(super) fn shown(it: &Dispute) -> wire::Dispute {
    let state = match it.state {
        DisputeState::Open => wire::DisputeState::Open,
        DisputeState::Accepted => wire::DisputeState::Accepted,
        DisputeState::PartlyAccepted => wire::DisputeState::PartlyAccepted,
        DisputeState::Refused => wire::DisputeState::Refused,
        DisputeState::Withdrawn => wire::DisputeState::Withdrawn,
    };
    wire::Dispute {
        dispute_id: it.dispute_id.to_string(),
        company_id: it.company_id.to_string(),
        invoice_id: it.objection.target.invoice_id().map(ToString::to_string).unwrap_or_default(),
        month: match &it.objection.target {
            DisputeTarget::Month(month) => month.to_string(),
            DisputeTarget::Invoice(_) => String::new(),
        },
        currency: it.claimed.currency.to_string(),
        line_id: it.objection.line_id.clone(),
        contact_id: it.objection.contact_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        claim: it.objection.claim.clone(),
        claimed_micros: it.claimed.micros,
        state: state.into(),
        opened_at_ms: it.opened_at.0,
        evidence: rated_items(&it.evidence),
        evidence_count: it.evidence_count,
        answer: it.answer.clone(),
        closed_at_ms: it.closed_at.map_or(0, |at| at.0),
        credited_micros: it.credited_micros,
        credit_note_id: it.credit_note_id.as_ref().map(ToString::to_string).unwrap_or_default(),
    }
}
