//! Lists and releases suspended work.

use tokio::sync::oneshot;
use tonic::Status;
use trunkline_billing_api::v1::{
    ListSuspendedWorkRequest, ListSuspendedWorkResponse, ReleaseWorkRequest, ReleaseWorkResponse,
    SuspendedWork,
};
use trunkline_billing_rules::{Release, ReleaseRejection};
use trunkline_model::vocabulary::{CompanyId, ItemId, Timestamp};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};

use super::{BillingApi, bad_id, caught_up, refused as not_billable};
use crate::release::Releasing;
use crate::store::Place;

const PAGE_SIZES: PageSizes = PageSizes::new(100, 1_000);

fn refused(refusal: &ReleaseRejection) -> Status {
    let (kind, reason) = match refusal {
        ReleaseRejection::Unknown => (RejectionKind::NotFound, "UNKNOWN_WORK"),
        ReleaseRejection::AwaitsContract => (RejectionKind::FailedPrecondition, "AWAITS_CONTRACT"),
        ReleaseRejection::NoPrice => (RejectionKind::FailedPrecondition, "NO_PRICE"),
        ReleaseRejection::Times | ReleaseRejection::Elsewhen { .. } => {
            (RejectionKind::InvalidArgument, "MALFORMED_TIMES")
        }
        ReleaseRejection::Reason => (RejectionKind::InvalidArgument, "MALFORMED_TEXT"),
    };
    status_of(kind, reason, refusal.to_string())
}

pub(super) async fn list(
    bills: &BillingApi,
    request: ListSuspendedWorkRequest,
) -> Result<ListSuspendedWorkResponse, Status> {
    let company_id = CompanyId::parse(&request.company_id).map_err(|error| bad_id(&error))?;
    let pager = Pager::<Place>::new(request.page_size, &request.page_token, PAGE_SIZES)?;
    let (after, to) = {
        let view = bills.view.lock();
        caught_up(&view)?;
        if view.terms.company_name(&company_id).is_none() {
            return Err(not_billable(&trunkline_billing_rules::InvoiceError::UnknownCompany));
        }
        let (from, to) = match request.month.as_str() {
            "" => (Timestamp(i64::MIN), Timestamp(i64::MAX)),
            text => {
                let zone = view.terms.time_zone();
                let unknown = || trunkline_billing_rules::InvoiceError::UnknownZone(zone.to_owned());
                let month = bills.month(&view, text)?;
                month.bounds(zone).ok_or_else(|| not_billable(&unknown()))?
            }
        };
        (pager.after().cloned().unwrap_or((from, String::new())), to)
    };
    let count = pager.read_count();
    let found = bills.read(&company_id, move |company, _| company.suspended(after, count)).await?;
    let place = |it: &SuspendedWork| (Timestamp(it.ended_at_ms), it.item_id.clone());
    let (work, next_page_token) = pager.cut(found.into_iter().filter(|it| it.ended_at_ms < to.0), place);
    Ok(ListSuspendedWorkResponse { work, next_page_token })
}

pub(super) async fn release(
    bills: &BillingApi,
    request: ReleaseWorkRequest,
) -> Result<ReleaseWorkResponse, Status> {
    let company_id = CompanyId::parse(&request.company_id).map_err(|error| bad_id(&error))?;
    let item_id = ItemId::parse(&request.item_id).map_err(|error| bad_id(&error))?;
    let timed = request.began_at_ms != 0 || request.ended_at_ms != 0;
    if timed == request.free {
        let message = "say from when to when the work went on, or that it is free";
        return Err(status_of(RejectionKind::InvalidArgument, "MALFORMED_TIMES", message));
    }
    let worked = timed.then_some((Timestamp(request.began_at_ms), Timestamp(request.ended_at_ms)));
    caught_up(&bills.view.lock())?;
    let item = item_id.clone();
    let cell = bills.read(&company_id, move |company, _| company.cell_of_suspended(&item)).await?;
    let cell = cell.ok_or_else(|| refused(&ReleaseRejection::Unknown))?;
    let unavailable = |message: &str| status_of(RejectionKind::Unavailable, "NOT_RELEASING", message);
    let owner = bills.view.lock().releases.get(&cell).cloned();
    let owner = owner
        .filter(|it| !it.is_closed())
        .ok_or_else(|| unavailable("the owner of the company's cell is not at work"))?;
    let (answer, answered) = oneshot::channel();
    let release = Release { worked, reason: request.reason };
    owner
        .try_send(Releasing { company_id, item_id, release, answer })
        .map_err(|_| unavailable("too many decisions wait"))?;
    let interrupted = |_| unavailable("the owner was interrupted: send the same request again");
    let released = answered.await.map_err(interrupted)?.map_err(|it| refused(&it))?;
    Ok(ReleaseWorkResponse {
        charged: released.charged,
        measured_ms: released.measured_ms.0,
        reason: released.reason,
    })
}
