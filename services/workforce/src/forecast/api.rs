//! Answers `ForecastService`.

use std::collections::BTreeSet;

use jiff::civil::Date;
use tonic::{Request, Response, Status};
use trunkline_directory_rules::Directory;
use trunkline_model::facts::workforce::{AdjustmentKind, ForecastAdjustment};
use trunkline_model::vocabulary::{AdjustmentId, CompanyId, Millis, QueueId, StaffGroupId, Timestamp};
use trunkline_proto::convert::workforce::{adjustment_kind, adjustments};
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};
use trunkline_workforce_api::v1 as api;
use trunkline_workforce_api::v1::forecast_service_server::ForecastService;
use trunkline_workforce_rules::forecast::{
    AdjustmentRejection, Adjustments, CompanyForecaster, HISTORY_DAY_COUNT_MIN, SCORED_DAY_COUNT,
    SCORED_LEADS, add_days, midnight,
};

use super::answers;
use super::history::{DaySpan, day, forecaster, today, unknown_company, zone_name, zone_of};
use super::workload::Workload;
use crate::api::{Answer, blocking, id, invalid};
use crate::service::Context;

/// The days of a request by default, and at most.
const DAY_COUNTS: (u32, u32) = (7, 42);
pub(super) const AUTHOR_LEN_MAX: usize = 256;

pub(crate) struct ForecastApi(pub Context);

#[tonic::async_trait]
impl ForecastService for ForecastApi {
    async fn get_forecast(
        &self,
        request: Request<api::GetForecastRequest>,
    ) -> Answer<api::GetForecastResponse> {
        let (context, request) = (&self.0, request.into_inner());
        let company_id: CompanyId = id(&request.company_id)?;
        let span = DaySpan::requested(context, &request.date, request.day_count, DAY_COUNTS)?;
        let company = forecaster(context, &company_id, span).await?;
        let queue_ids = own_queues(&company, &request.queue_ids)?;
        let (time_zone, now) = (context.with_directory(zone_name), context.platform.clock.now());
        let answer = blocking(move || {
            let from = midnight(span.first, &company.zone);
            let in_force =
                company.adjustments.iter().filter(|it| it.withdrawn_at.is_none()).map(|it| &it.adjustment);
            let promotions = adjustments(in_force.filter(|it| it.promotion && it.to > from));
            Ok(api::GetForecastResponse {
                time_zone,
                promotions,
                ..answers::forecast(&company, &queue_ids, span, now)
            })
        });
        let mut answer = answer.await?;
        let logins = answer.promotions.iter().map(|it| &it.author).collect();
        answer.authors =
            context.with_directory(|directory, now| authors(directory, &company_id, &logins, now));
        Ok(Response::new(answer))
    }

    async fn get_forecast_accuracy(
        &self,
        request: Request<api::GetForecastAccuracyRequest>,
    ) -> Answer<api::GetForecastAccuracyResponse> {
        let request = request.into_inner();
        let company_id: CompanyId = id(&request.company_id)?;
        let scored = DaySpan { first: add_days(today(&self.0)?, -SCORED_DAY_COUNT), count: SCORED_DAY_COUNT };
        let longest_lead = SCORED_LEADS.into_iter().max().unwrap_or_default();
        let company = forecaster(&self.0, &company_id, scored.widened(longest_lead)).await?;
        let queue_ids = own_queues(&company, &request.queue_ids)?;
        let answer = blocking(move || {
            let leads = company.accuracy(scored.first, scored.last(), &SCORED_LEADS, &queue_ids);
            let [client_forecast, beside_client_forecast] = company
                .client_accuracy(scored.first, scored.last(), &queue_ids)
                .map(|it| it.as_ref().map(answers::accuracy));
            let leads = leads.iter().map(answers::accuracy).collect();
            Ok(api::GetForecastAccuracyResponse { leads, client_forecast, beside_client_forecast })
        });
        answer.await.map(Response::new)
    }

    async fn announce_promotion(
        &self,
        request: Request<api::AnnouncePromotionRequest>,
    ) -> Answer<api::AnnouncePromotionResponse> {
        let it = request.into_inner();
        let adjustment_id =
            self.adjust(&it.company_id, it.promotion.unwrap_or_default(), true, it.author).await?;
        Ok(Response::new(api::AnnouncePromotionResponse { adjustment_id }))
    }

    async fn withdraw_promotion(
        &self,
        request: Request<api::WithdrawPromotionRequest>,
    ) -> Answer<api::WithdrawPromotionResponse> {
        let it = request.into_inner();
        self.withdraw(&it.company_id, &it.adjustment_id, true, it.author).await?;
        Ok(Response::new(api::WithdrawPromotionResponse {}))
    }

    async fn list_adjustments(
        &self,
        request: Request<api::ListAdjustmentsRequest>,
    ) -> Answer<api::ListAdjustmentsResponse> {
        let company_id: CompanyId = id(&request.get_ref().company_id)?;
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        self.0.read(|rows, directory, now| {
            directory.company(&company_id, now).ok_or_else(unknown_company)?;
            let all = Adjustments(rows).of(&company_id);
            // The last row of the previous page may have been withdrawn since.
            let rest = pager.resume(all.iter(), |it| it.adjustment.adjustment_id.to_string());
            let in_force = rest.filter(|it| it.withdrawn_at.is_none()).map(|it| &it.adjustment);
            let (page, next_page_token) = pager.cut(in_force, |it| it.adjustment_id.to_string());
            let adjustments = adjustments(page);
            let authors =
                authors(directory, &company_id, &adjustments.iter().map(|it| &it.author).collect(), now);
            Ok(Response::new(api::ListAdjustmentsResponse { adjustments, authors, next_page_token }))
        })
    }

    async fn adjust_forecast(
        &self,
        request: Request<api::AdjustForecastRequest>,
    ) -> Answer<api::AdjustForecastResponse> {
        let it = request.into_inner();
        let adjustment_id =
            self.adjust(&it.company_id, it.adjustment.unwrap_or_default(), false, it.author).await?;
        Ok(Response::new(api::AdjustForecastResponse { adjustment_id }))
    }

    async fn withdraw_adjustment(
        &self,
        request: Request<api::WithdrawAdjustmentRequest>,
    ) -> Answer<api::WithdrawAdjustmentResponse> {
        let it = request.into_inner();
        self.withdraw(&it.company_id, &it.adjustment_id, false, it.author).await?;
        Ok(Response::new(api::WithdrawAdjustmentResponse {}))
    }

    async fn list_staff_groups(
        &self,
        request: Request<api::ListStaffGroupsRequest>,
    ) -> Answer<api::ListStaffGroupsResponse> {
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        self.0.read(|_, directory, now| {
            let (page, next_page_token) =
                pager.sort(directory.staff_groups(now), |it| it.staff_group_id.to_string());
            let groups = page.into_iter().map(|group| {
                let queues = group.queues.iter().filter_map(|it| directory.queue(it, now));
                let companies: BTreeSet<String> = queues.map(|it| it.company_id.to_string()).collect();
                let agents = directory.staff_group_agents(&group.staff_group_id, now);
                api::StaffGroupView {
                    staff_group_id: group.staff_group_id.to_string(),
                    name: group.name.clone(),
                    queue_ids: group.queues.iter().map(ToString::to_string).collect(),
                    company_ids: companies.into_iter().collect(),
                    agent_ids: agents.iter().map(|it| it.agent_id.to_string()).collect(),
                }
            });
            Ok(Response::new(api::ListStaffGroupsResponse {
                staff_groups: groups.collect(),
                next_page_token,
                time_zone: zone_name(directory, now),
            }))
        })
    }

    async fn get_staffing_need(
        &self,
        request: Request<api::GetStaffingNeedRequest>,
    ) -> Answer<api::GetStaffingNeedResponse> {
        let request = request.into_inner();
        let staff_group_id: StaffGroupId = id(&request.staff_group_id)?;
        let span = DaySpan::requested(&self.0, &request.date, request.day_count, DAY_COUNTS)?;
        let workload = Workload::of_group(&self.0, &staff_group_id, span).await?;
        let context = self.0.clone();
        let answer =
            blocking(move || answers::staffing(&workload, &workload.skills(&context, &staff_group_id)))
                .await?;
        Ok(Response::new(api::GetStaffingNeedResponse {
            time_zone: self.0.with_directory(zone_name),
            ..answer
        }))
    }
}

impl ForecastApi {
    /// Records an adjustment, and returns its id.
    async fn adjust(
        &self,
        company_id: &str,
        input: api::AdjustmentInput,
        promotion: bool,
        author: String,
    ) -> Result<String, Status> {
        let adjustment_id: AdjustmentId = match input.adjustment_id.as_str() {
            "" => id(&format!("{}_{}", AdjustmentId::PREFIX, self.0.platform.mint.name()))?,
            given => id(given)?,
        };
        let malformed = |why: &str| invalid("MALFORMED_ADJUSTMENT", why);
        let (zone, first) = (self.0.with_directory(zone_of)?, day("first_date", &input.first_date)?);
        let last = if input.last_date.is_empty() { first } else { day("last_date", &input.last_date)? };
        let instant = |date: Date, minute: u32| {
            let clock = date.at(0, 0, 0, 0).checked_add(jiff::SignedDuration::from_mins(minute.into()));
            let at = clock
                .and_then(|it| zone.to_timestamp(it))
                .ok()
                .filter(|_| minute <= 1_440 && minute.is_multiple_of(15));
            let why = "from_minute, to_minute: expected a multiple of 15, at most 1440";
            at.map(|it| Timestamp(it.as_millisecond())).ok_or_else(|| malformed(why))
        };
        let adjustment = ForecastAdjustment {
            adjustment_id: adjustment_id.clone(),
            company_id: id(company_id)?,
            queue_ids: input.queue_ids.iter().map(|it| id(it)).collect::<Result<_, _>>()?,
            from: instant(first, input.from_minute)?,
            to: instant(last, if input.to_minute == 0 { 1_440 } else { input.to_minute })?,
            kind: adjustment_kind(input.kind)
                .ok_or_else(|| malformed("kind: expected FACTOR, EXTRA, TOTAL or EXCLUSION"))?,
            factor_basis_points: input.factor_basis_points,
            contact_count: input.contact_count,
            handle_ms: Millis(input.handle_ms),
            promotion,
            reason: input.reason,
            author: author.chars().take(AUTHOR_LEN_MAX).collect(),
        };
        if adjustment.kind == AdjustmentKind::Total && adjustment.handle_ms == Millis::ZERO {
            self.knows_handle_time(&adjustment).await?;
        }
        self.0
            .decide(move |rows, directory, now| {
                directory.company(&adjustment.company_id, now).ok_or_else(unknown_company)?;
                Adjustments(rows).adjust(directory, now, adjustment).map_err(refused)
            })
            .await?;
        Ok(adjustment_id.to_string())
    }

    /// A total for queues without history would otherwise be staffed as if its contacts took no time.
    async fn knows_handle_time(&self, adjustment: &ForecastAdjustment) -> Result<(), Status> {
        let (span, now) = (DaySpan { first: today(&self.0)?, count: 1 }, self.0.platform.clock.now());
        let company = forecaster(&self.0, &adjustment.company_id, span).await?;
        let run = company.run_now(now);
        let mut queues = company.selected(&adjustment.queue_ids).peekable();
        if queues.peek().is_some() && queues.all(|(it, _)| run.history_day_count(it) < HISTORY_DAY_COUNT_MIN)
        {
            return Err(invalid(
                "MALFORMED_ADJUSTMENT",
                "handle_ms: needed, because these queues have too little history to tell it",
            ));
        }
        Ok(())
    }

    async fn withdraw(
        &self,
        company_id: &str,
        adjustment_id: &str,
        by_client: bool,
        author: String,
    ) -> Result<(), Status> {
        let (company_id, adjustment_id): (CompanyId, AdjustmentId) = (id(company_id)?, id(adjustment_id)?);
        let author: String = author.chars().take(AUTHOR_LEN_MAX).collect();
        self.0
            .decide(move |rows, _, _| {
                Adjustments(rows).withdraw(&company_id, adjustment_id, by_client, author).map_err(refused)
            })
            .await
    }
}

fn own_queues(company: &CompanyForecaster, texts: &[String]) -> Result<Vec<QueueId>, Status> {
    let own = |text: &String| {
        let queue_id: QueueId = id(text)?;
        if company.queues.contains_key(&queue_id) {
            Ok(queue_id)
        } else {
            Err(refused(AdjustmentRejection::UnknownQueue(queue_id)))
        }
    };
    texts.iter().map(own).collect()
}

fn refused(why: AdjustmentRejection) -> Status {
    let (kind, reason) = match why {
        AdjustmentRejection::UnknownQueue(_) => (RejectionKind::NotFound, "UNKNOWN_QUEUE"),
        AdjustmentRejection::UnknownAdjustment(_) => (RejectionKind::NotFound, "UNKNOWN_ADJUSTMENT"),
        AdjustmentRejection::IdTaken(_) => (RejectionKind::AlreadyExists, "ID_TAKEN"),
        AdjustmentRejection::Invalid(_) => (RejectionKind::InvalidArgument, "MALFORMED_ADJUSTMENT"),
    };
    status_of(kind, reason, why.to_string())
}

/// An adjustment is sent as it is stored, so the names of the authors are listed beside it.
fn authors(
    directory: &Directory,
    company_id: &CompanyId,
    logins: &BTreeSet<&String>,
    now: Timestamp,
) -> Vec<api::AdjustmentAuthor> {
    let author = |login: &String| api::AdjustmentAuthor {
        author: login.clone(),
        author_name: directory.person_name(login, company_id, now),
    };
    logins.iter().copied().map(author).collect()
}
