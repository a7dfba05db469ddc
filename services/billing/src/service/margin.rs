//! A company's revenue and agent cost. The agents' time comes from reporting, and their bonuses from quality.

use tonic::{Request, Status};
use trunkline_billing_api::v1::{GetMarginRequest, GetMarginResponse, MarginHour};
use trunkline_billing_rules::{AgentTime, InvoiceError, MarginError, margin};
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId, LogName, Millis, Timestamp};
use trunkline_quality_api::v1::ListBonusesRequest;
use trunkline_quality_api::v1::kpi_service_client::KpiServiceClient;
use trunkline_reporting_api::v1::reporting_service_client::ReportingServiceClient;
use trunkline_reporting_api::v1::{ListTimesheetsRequest, TimesheetLine};
use trunkline_runtime::grpc::{DEADLINE_DEFAULT, RejectionKind, status_of};
use trunkline_runtime_host::owner_client::{OwnerClient, ever_owned, select_cell};

use super::issued::company;
use super::{BillingApi, caught_up, refused};

const QUARTER: Millis = Millis(900_000);
/// The time range of one request to reporting.
const SPAN: Millis = Millis(6 * 3_600_000);
/// The maximum response size, in bytes: six hours of ten thousand agents.
const ANSWER_BYTES_MAX: usize = 128 * 1024 * 1024;

pub(super) async fn get(bills: &BillingApi, request: GetMarginRequest) -> Result<GetMarginResponse, Status> {
    let company_id = company(&request.company_id)?;
    let (month, from, to) = {
        let view = bills.view.lock();
        caught_up(&view)?;
        view.terms.company_name(&company_id).ok_or_else(|| refused(&InvoiceError::UnknownCompany))?;
        let month = bills.month(&view, &request.month)?;
        let zone = view.terms.time_zone();
        let bounds =
            month.bounds(zone).ok_or_else(|| refused(&InvoiceError::UnknownZone(zone.to_owned())))?;
        (month, bounds.0, bounds.1.min(bills.clock.now().floor_to(QUARTER) + QUARTER))
    };
    let time = Box::pin(time(bills.reporting.as_ref(), from, to)).await?;
    caught_up(&bills.view.lock())?;
    let margin = bills.read(&company_id, move |company, terms| {
        let books = [&company.month(terms, month)?, &company.going_on];
        let margin = margin(terms, &books, &company.company_id, month, &time);
        margin.map(|it| (it, terms.time_zone().to_owned())).map_err(|error| not_known(&error))
    });
    let (margin, time_zone) = margin.await?;
    let bonus_micros = Box::pin(bonuses(bills, &company_id, month.to_string())).await?;
    let hours = margin.hours.iter().map(|(at, it)| MarginHour {
        from_ms: at.0,
        revenue_micros: it.revenue_micros,
        cost_micros: it.cost_micros,
        worked_ms: it.worked_ms.0,
    });
    Ok(GetMarginResponse {
        company_id: company_id.to_string(),
        month: month.to_string(),
        currency: margin.currency.map(|it| it.to_string()).unwrap_or_default(),
        hours: hours.collect(),
        monthly_micros: margin.monthly_micros,
        revenue_micros: margin.revenue_micros,
        cost_micros: margin.cost_micros + bonus_micros,
        bonus_micros,
        idle_cost_micros: margin.idle_cost_micros,
        time_zone,
    })
}

/// The company's part of the bonuses of a month. A scorecard's bonus is in the currency of pay.
async fn bonuses(bills: &BillingApi, company_id: &CompanyId, month: String) -> Result<i64, Status> {
    let Some((owners, log)) = &bills.quality else { return Ok(0) };
    let mut sum = 0;
    // Every cell is asked, since the company may have been in another one then.
    for cell in (0..log.cell_count()).map(Cell) {
        if !ever_owned(log, LogName::Quality, cell).await? {
            continue;
        }
        let ask = |channel, _| {
            let mut request = Request::new(ListBonusesRequest {
                month: month.clone(),
                company_id: company_id.to_string(),
                ..Default::default()
            });
            select_cell(&mut request, cell);
            async move { KpiServiceClient::new(channel).list_bonuses(request).await }
        };
        let bonuses = owners.ask(Some(cell), DEADLINE_DEFAULT, ask).await?.bonuses;
        sum += bonuses.iter().filter_map(|it| Some(it.amount.as_ref()?.amount_micros)).sum::<i64>();
    }
    Ok(sum)
}

fn not_known(error: &MarginError) -> Status {
    match error {
        MarginError::Invoice(error) => refused(error),
        MarginError::NoPay => status_of(RejectionKind::FailedPrecondition, "NO_PAY", error.to_string()),
        MarginError::Currencies { .. } => {
            status_of(RejectionKind::FailedPrecondition, "MIXED_CURRENCIES", error.to_string())
        }
        MarginError::Pay(_) => status_of(RejectionKind::FailedPrecondition, "PAY", error.to_string()),
    }
}

/// What all agents did between two instants, by quarter-hour.
async fn time(
    reporting: Option<&OwnerClient>,
    from: Timestamp,
    to: Timestamp,
) -> Result<Vec<AgentTime>, Status> {
    let message = "billing does not know where reporting answers, which has the agents' time: see `endpoints.reporting`";
    let reporting =
        reporting.ok_or_else(|| status_of(RejectionKind::FailedPrecondition, "NO_REPORTING", message))?;
    let client = ReportingServiceClient::new(reporting.channel(DEADLINE_DEFAULT));
    let mut client = client.max_decoding_message_size(ANSWER_BYTES_MAX);
    let (mut time, mut begin) = (Vec::new(), from);
    while begin < to {
        let end = (begin + SPAN).min(to);
        let request = ListTimesheetsRequest {
            from_ms: begin.0,
            until_ms: end.0,
            by_quarter: true,
            ..ListTimesheetsRequest::default()
        };
        let lines = client.list_timesheets(Request::new(request)).await?.into_inner().lines;
        time.extend(lines.iter().filter(|it| it.duration_ms > 0).filter_map(spent));
        begin = end;
    }
    Ok(time)
}

fn spent(line: &TimesheetLine) -> Option<AgentTime> {
    Some(AgentTime {
        from: Timestamp(line.from_ms),
        agent_id: AgentId::parse(&line.agent_id).ok()?,
        company_id: CompanyId::parse(&line.company_id).ok().filter(|_| line.activity != "outage"),
        paused: line.activity == "paused",
        ms: Millis(line.duration_ms),
    })
}
