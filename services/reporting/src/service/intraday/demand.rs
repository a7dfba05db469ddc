//! The history that forecasts learn from, and the forecast of `GetIntraday`.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::Arc;
use std::time::Duration;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use parking_lot::Mutex;
use tonic::transport::Channel;
use tonic::{Code, Request, Response, Status};
use trunkline_model::facts::calendar::{parse_date, time_zone};
use trunkline_model::facts::workforce::ImportedDay;
use trunkline_model::vocabulary::{Cell, CompanyId, LogName, Millis, QueueId, Timestamp};
use trunkline_proto::convert::workforce::{read_adjustments, read_imported_days};
use trunkline_reporting_api::v1::demand_service_server::DemandService;
use trunkline_reporting_api::v1::{DemandDay, DemandTotals, GetDemandRequest, GetDemandResponse};
use trunkline_reporting_rules::{Measured, Scope, VisitExit};
use trunkline_runtime::grpc::{MESSAGE_BYTES_MAX, RejectionKind, status_of};
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::OwnerClient;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::LogError;
use trunkline_workforce_api::v1::forecast_service_client::ForecastServiceClient;
use trunkline_workforce_api::v1::interval_import_service_client::IntervalImportServiceClient;
use trunkline_workforce_api::v1::{GetImportedHistoryRequest, ListAdjustmentsRequest};
use trunkline_workforce_rules::forecast::{
    AdjustmentRecord, CompanyForecaster, DayDemand, QueueSeries, SEASON_DAY_COUNT, add_days, days_between,
    local_slot, midnight,
};

use super::overlap::TimeCache;
use crate::service::ReportingApi;

const DAY_COUNT_MAX: u32 = 200;
const EARLIER_DAY_COUNT_MAX: u32 = 400;
/// Pages ask for eight weeks every few seconds, and days before yesterday hardly change.
pub(super) const KEPT_FOR: Millis = Millis::from_secs(600);
/// The totals of the year before them take seconds to count at a large company, and change only through retention.
const TOTALS_KEPT_FOR: Millis = Millis::from_secs(86_400);
/// A report does not wait longer for adjustments and imports.
const WORKFORCE_TIME_MAX: Duration = Duration::from_secs(1);

/// Recently read days by company and first instant, each with the time of reading.
type DayCache<T> = Arc<Mutex<BTreeMap<(CompanyId, Timestamp), (Timestamp, Arc<BTreeMap<QueueId, T>>)>>>;
/// Each queue's days that had contacts.
pub(super) type QueueDays<T> = BTreeMap<QueueId, BTreeMap<Date, T>>;

/// What planners have entered and imported.
#[derive(Default)]
pub(super) struct PlannerInput {
    adjustments: Vec<AdjustmentRecord>,
    history: Vec<ImportedDay>,
}

/// The caches of days, and the way to the planners' input.
#[derive(Clone, Default)]
pub(crate) struct ForecastSources {
    days: DayCache<DayDemand>,
    totals: DayCache<u32>,
    pub(super) times: TimeCache,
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
        if request.earlier_day_count > EARLIER_DAY_COUNT_MAX {
            return Err(malformed(format!("earlier_day_count: expected at most {EARLIER_DAY_COUNT_MAX}")));
        }
        self.blocking(move |reports| {
            let company_id = reports.known_company(&request.company_id)?;
            let last = add_days(first, request.day_count.cast_signed() - 1);
            let (zone, earlier_count) = (reports.forecast_zone()?, request.earlier_day_count.cast_signed());
            let mut histories = reports.histories(&company_id, (first, last), &zone)?;
            reports.set_overlaps(&company_id, &mut histories, &zone)?;
            let earlier = reports.totals_before(&company_id, first, earlier_count, &zone)?.into_iter();
            let earlier = earlier.map(|(queue_id, totals)| DemandTotals {
                queue_id: queue_id.to_string(),
                offered_count: (-earlier_count..0)
                    .map(|nth| totals.get(&add_days(first, nth)).copied().unwrap_or(0))
                    .collect(),
            });
            let days = histories.iter().flat_map(|(queue_id, history)| {
                history.iter().map(move |(date, day)| DemandDay {
                    queue_id: queue_id.to_string(),
                    date: date.to_string(),
                    offered_count: day.offered.to_vec(),
                    handled_count: day.handled.to_vec(),
                    handle_ms: day.handle_ms.to_vec(),
                    wrap_up_ms: day.wrap_up_ms,
                    overlap_ms: day.overlap_ms,
                    wait_ms: day.wait_ms,
                    abandoned_count: day.abandoned_count,
                })
            });
            Ok(GetDemandResponse { days: days.collect(), earlier_days: earlier.collect() })
        })
        .await
    }
}

fn malformed(why: impl ToString) -> Status {
    status_of(RejectionKind::InvalidArgument, "MALFORMED_PERIOD", why.to_string())
}

impl ReportingApi {
    /// Lets forecasts include the adjustments and imports that `workforce` has.
    pub(crate) fn with_workforce(mut self, platform: &Platform) -> Self {
        let owners = OwnerClient::by_lease(platform, Identity::Workforce, "workforce", WORKFORCE_TIME_MAX);
        self.forecast_sources.workforce = Some(owners);
        self
    }

    /// What planners have entered for the forecast of a request's day; `None` when `workforce` may have some and does not answer.
    pub(super) async fn planner_input(&self, company_id: &str, date: &str) -> Option<PlannerInput> {
        // A cluster need not run the service.
        if matches!(
            self.log.end(LogName::Workforce, Cell(0)).await,
            Ok(None) | Err(LogError::UnknownPartition { .. })
        ) {
            return Some(PlannerInput::default());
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
        let today = local_slot(self.clock.now(), &self.forecast_zone().ok()?).0;
        let date = parse_date(date).unwrap_or(today);
        // The request's zone may be another one than the operator's.
        let (first, last) = CompanyForecaster::history_span(add_days(date, -2), add_days(date, 2), today);
        let ask_history = |channel: Channel, time_max| {
            let mut request = Request::new(GetImportedHistoryRequest {
                company_id: company_id.to_owned(),
                first_date: first.to_string(),
                last_date: last.to_string(),
            });
            request.set_timeout(time_max);
            let mut client =
                IntervalImportServiceClient::new(channel).max_decoding_message_size(16 * MESSAGE_BYTES_MAX);
            async move { client.get_imported_history(request).await }
        };
        let (listed, imported) = tokio::join!(
            Box::pin(owners.ask(Some(Cell(0)), WORKFORCE_TIME_MAX, ask)),
            Box::pin(owners.ask(Some(Cell(0)), WORKFORCE_TIME_MAX, ask_history)),
        );
        let history = match imported {
            // An earlier release of workforce has no imports.
            Err(status) if status.code() == Code::Unimplemented => Vec::new(),
            imported => read_imported_days(imported.ok()?.days).ok()?,
        };
        let record = |adjustment| AdjustmentRecord { adjustment, made_at: Timestamp(0), withdrawn_at: None };
        let adjustments = read_adjustments(listed.ok()?.adjustments).ok()?.into_iter().map(record).collect();
        Some(PlannerInput { adjustments, history })
    }

    /// What the forecasts of the days that overlap a span need, and the first of these days with their number.
    pub(super) fn forecaster(
        &self,
        company_id: &CompanyId,
        (from, to): (Timestamp, Timestamp),
        PlannerInput { adjustments, history }: PlannerInput,
    ) -> Result<(CompanyForecaster, Date, i32), Status> {
        let (zone, now) = (self.forecast_zone()?, self.clock.now());
        let [first, last, today] = [from, to - Millis(1), now].map(|at| local_slot(at, &zone).0);
        let span = CompanyForecaster::history_span(first, last, today);
        let mut queues = BTreeMap::<QueueId, QueueSeries>::new();
        for (queue_id, history) in self.histories(company_id, span, &zone)? {
            queues.entry(queue_id).or_default().history = history;
        }
        for (queue_id, totals) in self.totals_before(company_id, span.0, SEASON_DAY_COUNT, &zone)? {
            queues.entry(queue_id).or_default().totals = totals;
        }
        let directory = &self.configuration()?.directory;
        let mut forecaster = CompanyForecaster::new(directory, company_id, now, zone, queues, adjustments);
        forecaster.import_history(&history);
        Ok((forecaster, first, days_between(first, last) + 1))
    }

    fn forecast_zone(&self) -> Result<TimeZone, Status> {
        time_zone(&self.time_zone()).map_err(malformed)
    }

    fn histories(
        &self,
        company_id: &CompanyId,
        span: (Date, Date),
        zone: &TimeZone,
    ) -> Result<QueueDays<DayDemand>, Status> {
        self.cached(company_id, span, zone, (&self.forecast_sources.days, KEPT_FOR), |day, slot, wait| {
            let day = day.or_insert(DayDemand::EMPTY);
            let handle = wait.talk_ms + wait.hold_ms + wait.wrap_up_ms;
            let finished = !wait.in_progress && handle > Millis::ZERO;
            day.add(slot, finished.then_some(handle));
            day.wrap_up_ms += if finished { wait.wrap_up_ms.0 } else { 0 };
            day.wait_ms += wait.waited_ms().0;
            day.abandoned_count += u32::from(wait.leaving == VisitExit::Abandoned);
        })
    }

    /// The contacts of the `count` days before a date.
    fn totals_before(
        &self,
        company_id: &CompanyId,
        date: Date,
        count: i32,
        zone: &TimeZone,
    ) -> Result<QueueDays<u32>, Status> {
        let (span, cache) =
            ((add_days(date, -count), add_days(date, -1)), (&self.forecast_sources.totals, TOTALS_KEPT_FOR));
        self.cached(company_id, span, zone, cache, |total, _, _| *total.or_default() += 1)
    }

    /// Counts the days that a cache lacks. A contact counts once, in its first queue and quarter-hour, with the work of all its
    /// agents.
    fn cached<T: Clone>(
        &self,
        company_id: &CompanyId,
        (first, last): (Date, Date),
        zone: &TimeZone,
        (cache, kept_for): (&DayCache<T>, Millis),
        count: impl Fn(Entry<'_, QueueId, T>, usize, &Measured),
    ) -> Result<QueueDays<T>, Status> {
        let now = self.clock.now();
        cache.lock().retain(|_, (read_at, _)| now.since(*read_at) < kept_for);
        let key = |date: Date| (company_id.clone(), midnight(date, zone));
        let dates: Vec<Date> = (0..=days_between(first, last)).map(|nth| add_days(first, nth)).collect();
        let cached = |date: &Date| Some((*date, cache.lock().get(&key(*date))?.1.clone()));
        let mut days: BTreeMap<Date, _> = dates.iter().filter_map(cached).collect();
        let missing: Vec<Date> = dates.into_iter().filter(|it| !days.contains_key(it)).collect();
        let yesterday = add_days(local_slot(now, zone).0, -1);
        // A month at a time, so that a request that runs out of time leaves less to the next one.
        for run in missing.chunk_by(|one, next| add_days(*one, 1) == *next).flat_map(|it| it.chunks(31)) {
            let mut read: BTreeMap<Date, BTreeMap<QueueId, T>> =
                run.iter().map(|it| (*it, BTreeMap::new())).collect();
            let range = (midnight(run[0], zone), midnight(add_days(run[run.len() - 1], 1), zone));
            self.snapshot(company_id.as_str(), range)?.each(|stays| {
                let Some(wait) = Scope::COMPANY.offered(stays) else { return };
                let (date, slot) = local_slot(wait.entered_at, zone);
                if let Some(queues) = read.get_mut(&date) {
                    count(queues.entry(wait.queue_id.clone()), slot, &wait);
                }
            })?;
            for (date, queues) in read {
                let queues = Arc::new(queues);
                if date < yesterday {
                    cache.lock().insert(key(date), (now, Arc::clone(&queues)));
                }
                days.insert(date, queues);
            }
        }
        let mut histories = QueueDays::new();
        for (date, queues) in days {
            for (queue_id, day) in queues.iter() {
                histories.entry(queue_id.clone()).or_default().insert(date, day.clone());
            }
        }
        Ok(histories)
    }
}
