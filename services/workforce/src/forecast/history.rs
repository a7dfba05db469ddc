//! Fetches what a company's forecasts need.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use tonic::transport::Channel;
use tonic::{Request, Status};
use trunkline_directory_rules::Directory;
use trunkline_model::facts::calendar::{parse_date, time_zone};
use trunkline_model::vocabulary::{CompanyId, QueueId, Timestamp};
use trunkline_reporting_api::v1::demand_service_client::DemandServiceClient;
use trunkline_reporting_api::v1::{DemandDay, GetDemandRequest, GetDemandResponse};
use trunkline_runtime::grpc::{MESSAGE_BYTES_MAX, RejectionKind, status_of};
use trunkline_workforce_rules::forecast::{
    Adjustments, CompanyForecaster, DayDemand, Imports, QueueSeries, SEASON_DAY_COUNT, add_days,
    days_between, local_slot,
};

use crate::api::{blocking, invalid};
use crate::service::Context;

/// It leaves a third of a long-running request's time for the computation.
const HISTORY_TIME_MAX: Duration = Duration::from_secs(20);

/// Successive days in the operator's zone.
#[derive(Debug, Clone, Copy)]
pub(super) struct DaySpan {
    pub first: Date,
    pub count: i32,
}

impl DaySpan {
    /// The days of a request: from `date` or today, `count` or `usual` of them, and at most `count_max`.
    pub fn requested(
        context: &Context,
        date: &str,
        count: u32,
        (usual, count_max): (u32, u32),
    ) -> Result<Self, Status> {
        if count > count_max {
            return Err(invalid("MALFORMED_PERIOD", format!("day_count: expected at most {count_max}")));
        }
        let first = if date.is_empty() { today(context)? } else { day("date", date)? };
        Ok(Self { first, count: (if count == 0 { usual } else { count }).cast_signed() })
    }

    pub fn last(self) -> Date {
        add_days(self.first, self.count - 1)
    }

    pub fn dates(self) -> impl Iterator<Item = Date> {
        (0..self.count).map(move |nth| add_days(self.first, nth))
    }

    /// With `margin` more days at both ends.
    pub fn widened(self, margin: i32) -> Self {
        Self { first: add_days(self.first, -margin), count: self.count + 2 * margin }
    }
}

/// A day of a request, in the field of that name.
pub(super) fn day(field: &str, text: &str) -> Result<Date, Status> {
    let date = parse_date(text).map_err(|why| invalid("MALFORMED_PERIOD", format!("{field}: {why}")))?;
    if (1971..=2999).contains(&date.year()) {
        Ok(date)
    } else {
        Err(invalid("MALFORMED_PERIOD", format!("{field}: expected a year from 1971 to 2999")))
    }
}

pub(super) fn zone_name(directory: &Directory, now: Timestamp) -> String {
    directory.operator(now).map_or_else(|| "UTC".to_owned(), |it| it.time_zone.clone())
}

pub(super) fn zone_of(directory: &Directory, now: Timestamp) -> Result<TimeZone, Status> {
    time_zone(&zone_name(directory, now)).map_err(|why| Status::internal(why.to_string()))
}

pub(super) fn today(context: &Context) -> Result<Date, Status> {
    Ok(local_slot(context.platform.clock.now(), &context.with_directory(zone_of)?).0)
}

pub(super) fn unknown_company() -> Status {
    status_of(RejectionKind::NotFound, "UNKNOWN_COMPANY", "no such company")
}

/// What the forecasts of some days need.
pub(super) async fn forecaster(
    context: &Context,
    company_id: &CompanyId,
    span: DaySpan,
) -> Result<CompanyForecaster, Status> {
    let cell = context.read(|_, directory, now| {
        directory.company(company_id, now).map(|it| it.cell).ok_or_else(unknown_company)
    })?;
    let (first, last) = CompanyForecaster::history_span(span.first, span.last(), today(context)?);
    let request = GetDemandRequest {
        company_id: company_id.to_string(),
        first_date: first.to_string(),
        day_count: days_between(first, last).unsigned_abs() + 1,
        earlier_day_count: SEASON_DAY_COUNT.unsigned_abs(),
    };
    let ask = |channel: Channel, time_max| {
        let mut request = Request::new(request.clone());
        request.set_timeout(time_max);
        let mut client = DemandServiceClient::new(channel).max_decoding_message_size(16 * MESSAGE_BYTES_MAX);
        async move { client.get_demand(request).await }
    };
    let demand = Box::pin(context.reporting.ask(Some(cell), HISTORY_TIME_MAX, ask)).await?;
    let (context, company_id) = (context.clone(), company_id.clone());
    blocking(move || {
        let queues =
            read_demand(demand, first).ok_or_else(|| Status::internal("reporting sent a malformed day"))?;
        context.read(|rows, directory, now| {
            let (adjustments, zone) = (Adjustments(rows).of(&company_id), zone_of(directory, now)?);
            let client_forecast =
                Imports(rows).client_forecast(&company_id, (span.first, span.last()), &zone);
            let mut company = CompanyForecaster::new(directory, &company_id, now, zone, queues, adjustments);
            company.import_history(&Imports(rows).history(&company_id, (first, last)));
            company.import_client_forecast(client_forecast);
            Ok(company)
        })
    })
    .await
}

/// `first` is the first of its days with quarter-hours.
fn read_demand(demand: GetDemandResponse, first: Date) -> Option<BTreeMap<QueueId, QueueSeries>> {
    let mut queues = BTreeMap::<QueueId, QueueSeries>::new();
    for day in demand.days {
        let (queue_id, date, demand) = read_day(day)?;
        queues.entry(queue_id).or_default().history.insert(date, demand);
    }
    for earlier in demand.earlier_days {
        let dates = (1..).map(|age| add_days(first, -age));
        let totals = dates.zip(earlier.offered_count.into_iter().rev()).collect();
        queues.entry(earlier.queue_id.parse().ok()?).or_default().totals = totals;
    }
    Some(queues)
}

fn read_day(day: DemandDay) -> Option<(QueueId, Date, DayDemand)> {
    let demand = DayDemand {
        offered: day.offered_count.try_into().ok()?,
        handled: day.handled_count.try_into().ok()?,
        handle_ms: day.handle_ms.try_into().ok()?,
        wrap_up_ms: day.wrap_up_ms,
        overlap_ms: day.overlap_ms,
        wait_ms: day.wait_ms,
        abandoned_count: day.abandoned_count,
    };
    Some((day.queue_id.parse().ok()?, parse_date(&day.date).ok()?, demand))
}
