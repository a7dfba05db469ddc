//! The history that forecasts learn from, and the forecast of `GetIntraday`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use parking_lot::Mutex;
use tonic::transport::Channel;
use tonic::{Request, Response, Status};
use trunkline_model::facts::calendar::{parse_date, time_zone};
use trunkline_model::vocabulary::{Cell, CompanyId, LogName, Millis, QueueId, Timestamp};
use trunkline_proto::convert::workforce::read_adjustments;
use trunkline_reporting_api::v1::demand_service_server::DemandService;
use trunkline_reporting_api::v1::{DemandDay, GetDemandRequest, GetDemandResponse};
use trunkline_reporting_rules::{Scope, VisitExit};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::OwnerClient;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::LogError;
use trunkline_workforce_api::v1::ListAdjustmentsRequest;
use trunkline_workforce_api::v1::forecast_service_client::ForecastServiceClient;
use trunkline_workforce_rules::forecast::{
    AdjustmentRecord, CompanyForecaster, DayDemand, QueueHistory, add_days, days_between, local_slot,
    midnight,
};

use crate::service::ReportingApi;

const DAY_COUNT_MAX: u32 = 200;
/// Pages ask for eight weeks every few seconds, and days before yesterday hardly change.
const KEPT_FOR: Millis = Millis::from_secs(600);
/// A report does not wait longer for adjustments.
const WORKFORCE_TIME_MAX: Duration = Duration::from_secs(1);

type QueueDays = Arc<BTreeMap<QueueId, DayDemand>>;

/// Recently read days by company and first instant, each with the time of reading; and the way to the adjustments.
#[derive(Clone, Default)]
pub(crate) struct ForecastSources {
    #[allow(clippy::type_complexity, reason = "one cache, used in one function")]
    days: Arc<Mutex<BTreeMap<(CompanyId, Timestamp), (Timestamp, QueueDays)>>>,
    workforce: Option<OwnerClient>,
}

#[tonic::async_trait]
impl DemandService for ReportingApi {
    async fn get_demand(
        &self,
        request: Request<GetDemandRequest>,
    ) -> Result<Response<GetDemandResponse>, Status> {
        let request = request.into_inner();
        let first = parse_date(&request.first_date).map_err(malformed)?;
        if !(1..=DAY_COUNT_MAX).contains(&request.day_count) {
            return Err(malformed(format!("day_count: expected 1 to {DAY_COUNT_MAX}")));
        }
        self.blocking(move |reports| {
            let company_id = reports.known_company(&request.company_id)?;
            let last = add_days(first, request.day_count.cast_signed() - 1);
            let histories = reports.histories(&company_id, (first, last), &reports.forecast_zone()?)?;
            let days = histories.iter().flat_map(|(queue_id, history)| {
                history.iter().map(move |(date, day)| DemandDay {
                    queue_id: queue_id.to_string(),
                    date: date.to_string(),
                    offered_count: day.offered.to_vec(),
                    handled_count: day.handled.to_vec(),
                    handle_ms: day.handle_ms.to_vec(),
                    wrap_up_ms: day.wrap_up_ms,
                    wait_ms: day.wait_ms,
                    abandoned_count: day.abandoned_count,
                })
            });
            Ok(GetDemandResponse { days: days.collect() })
        })
        .await
    }
}

fn malformed(why: impl ToString) -> Status {
    status_of(RejectionKind::InvalidArgument, "MALFORMED_PERIOD", why.to_string())
}

impl ReportingApi {
    /// Lets forecasts include the adjustments that `workforce` has.
    pub(crate) fn with_workforce(mut self, platform: &Platform) -> Self {
        let owners = OwnerClient::by_lease(platform, Identity::Workforce, "workforce", WORKFORCE_TIME_MAX);
        self.forecast_sources.workforce = Some(owners);
        self
    }

    /// A company's adjustments; `None` when `workforce` may have some and does not answer.
    pub(super) async fn adjustments(&self, company_id: &str) -> Option<Vec<AdjustmentRecord>> {
        // A cluster need not run the service.
        if matches!(
            self.log.end(LogName::Workforce, Cell(0)).await,
            Ok(None) | Err(LogError::UnknownPartition { .. })
        ) {
            return Some(Vec::new());
        }
        let ask = |channel: Channel, time_max| {
            let mut request = Request::new(ListAdjustmentsRequest {
                company_id: company_id.to_owned(),
                ..Default::default()
            });
            request.set_timeout(time_max);
            async move { ForecastServiceClient::new(channel).list_adjustments(request).await }
        };
        let owners = self.forecast_sources.workforce.as_ref()?;
        let listed = Box::pin(owners.ask(Some(Cell(0)), WORKFORCE_TIME_MAX, ask)).await.ok()?;
        let record = |adjustment| AdjustmentRecord { adjustment, made_at: Timestamp(0), withdrawn_at: None };
        Some(read_adjustments(listed.adjustments).ok()?.into_iter().map(record).collect())
    }

    /// What the forecasts of the days that overlap a span need, and the first of these days with their number.
    pub(super) fn forecaster(
        &self,
        company_id: &CompanyId,
        (from, to): (Timestamp, Timestamp),
        adjustments: Vec<AdjustmentRecord>,
    ) -> Result<(CompanyForecaster, Date, i32), Status> {
        let (zone, now) = (self.forecast_zone()?, self.clock.now());
        let [first, last, today] = [from, to - Millis(1), now].map(|at| local_slot(at, &zone).0);
        let histories =
            self.histories(company_id, CompanyForecaster::history_span(first, last, today), &zone)?;
        let forecaster = CompanyForecaster::new(
            &self.configuration()?.directory,
            company_id,
            now,
            zone,
            histories,
            adjustments,
        );
        Ok((forecaster, first, days_between(first, last) + 1))
    }

    fn forecast_zone(&self) -> Result<TimeZone, Status> {
        time_zone(&self.time_zone()).map_err(malformed)
    }

    fn histories(
        &self,
        company_id: &CompanyId,
        (first, last): (Date, Date),
        zone: &TimeZone,
    ) -> Result<BTreeMap<QueueId, QueueHistory>, Status> {
        let (now, cache) = (self.clock.now(), &self.forecast_sources.days);
        cache.lock().retain(|_, (read_at, _)| now.since(*read_at) < KEPT_FOR);
        let key = |date: Date| (company_id.clone(), midnight(date, zone));
        let dates: Vec<Date> = (0..=days_between(first, last)).map(|nth| add_days(first, nth)).collect();
        let cached = |date: &Date| Some((*date, cache.lock().get(&key(*date))?.1.clone()));
        let mut days: BTreeMap<Date, QueueDays> = dates.iter().filter_map(cached).collect();
        let missing: Vec<Date> = dates.into_iter().filter(|it| !days.contains_key(it)).collect();
        let yesterday = add_days(local_slot(now, zone).0, -1);
        for run in missing.chunk_by(|one, next| add_days(*one, 1) == *next) {
            for (date, queues) in self.read_demand(company_id, run, zone)? {
                let queues = Arc::new(queues);
                if date < yesterday {
                    cache.lock().insert(key(date), (now, Arc::clone(&queues)));
                }
                days.insert(date, queues);
            }
        }
        let mut histories = BTreeMap::<QueueId, QueueHistory>::new();
        for (date, queues) in days {
            for (queue_id, day) in queues.iter() {
                histories.entry(queue_id.clone()).or_default().insert(date, day.clone());
            }
        }
        Ok(histories)
    }

    /// Successive days. A contact counts once, in its first queue, with the work of all its agents.
    fn read_demand(
        &self,
        company_id: &CompanyId,
        dates: &[Date],
        zone: &TimeZone,
    ) -> Result<BTreeMap<Date, BTreeMap<QueueId, DayDemand>>, Status> {
        let mut days: BTreeMap<Date, BTreeMap<QueueId, DayDemand>> =
            dates.iter().map(|date| (*date, BTreeMap::new())).collect();
        let (Some(first), Some(last)) = (dates.first(), dates.last()) else { return Ok(days) };
        let range = (midnight(*first, zone), midnight(add_days(*last, 1), zone));
        self.snapshot(company_id.as_str(), range)?.each(|stays| {
            let Some(wait) = Scope::COMPANY.offered(stays) else { return };
            let (date, slot) = local_slot(wait.entered_at, zone);
            let Some(queues) = days.get_mut(&date) else { return };
            let day = queues.entry(wait.queue_id.clone()).or_insert(DayDemand::EMPTY);
            let handle = wait.talk_ms + wait.hold_ms + wait.wrap_up_ms;
            let finished = !wait.in_progress && handle > Millis::ZERO;
            day.add(slot, finished.then_some(handle));
            day.wrap_up_ms += if finished { wait.wrap_up_ms.0 } else { 0 };
            day.wait_ms += wait.waited_ms().0;
            day.abandoned_count += u32::from(wait.leaving == VisitExit::Abandoned);
        })?;
        Ok(days)
    }
}
