//! `FigureService`.

use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};

use tonic::{Request, Response, Status};
use trunkline_model::kernel::rows::Rows;
use trunkline_model::vocabulary::{AgentId, ContactId, QueueId, TermMetric, Timestamp};
use trunkline_quality_api::v1::figure_service_server::FigureService;
use trunkline_quality_api::v1::*;
use trunkline_quality_rules::figures::{
    ContactSelection, QualityFigures, contribution, counts_against, reasons,
};
use trunkline_runtime::paging::{PageSizes, Pager};

use super::refused;
use crate::api::{QualityApi, id, invalid};

const CONTACT_PAGE_SIZES: PageSizes = PageSizes::new(500, 500);
const DAY_COUNT_MAX: usize = 1_000;

fn metrics() -> impl Iterator<Item = TermMetric> {
    TermMetric::ALL.into_iter().filter(|it| it.of_quality())
}

fn metric(name: &str) -> Result<TermMetric, Status> {
    metrics().find(|it| it.as_str() == name).ok_or_else(|| {
        let names: Vec<&str> = metrics().map(TermMetric::as_str).collect();
        invalid("BAD_METRIC", format!("metric is not one of {}", names.join(", ")))
    })
}

fn queues(ids: &[String]) -> Result<Vec<QueueId>, Status> {
    ids.iter().map(|it| id(it)).collect()
}

fn values(figures: &QualityFigures) -> Vec<QualityFigure> {
    let value = |metric: TermMetric| QualityFigure {
        metric: metric.as_str().to_owned(),
        basis_points: figures.value(metric),
        sample_count: figures.sample_count(metric),
        low_basis_points: figures.interval(metric).map(|it| it.0),
        high_basis_points: figures.interval(metric).map(|it| it.1),
    };
    metrics().map(value).collect()
}

fn report(rows: &dyn Rows, selection: &ContactSelection) -> GetQualityFiguresResponse {
    let mut all = QualityFigures::default();
    let (mut agents, mut counts) =
        (BTreeMap::<AgentId, QualityFigures>::new(), BTreeMap::<String, u64>::new());
    for it in selection.evaluations(rows) {
        all.add_evaluation(&it);
        agents.entry(it.agent_id.clone()).or_default().add_evaluation(&it);
    }
    selection.each_contact(rows, |contact, agent_id| {
        all.add_contact(contact);
        agents.entry(agent_id.clone()).or_default().add_contact(contact);
        *counts.entry(reasons::reason(rows, &contact.contact_id)).or_default() += 1;
    });
    if counts.keys().all(String::is_empty) {
        counts.clear();
    }
    let mut reasons: Vec<_> =
        counts.into_iter().map(|(reason, contact_count)| ReasonCount { reason, contact_count }).collect();
    reasons.sort_by_key(|it| Reverse(it.contact_count));
    let agents = agents.iter().map(|(agent_id, it)| AgentFigures {
        agent_id: agent_id.to_string(),
        figures: values(it),
        call_count: it.call_count,
        surveyed_count: it.surveyed_count,
    });
    GetQualityFiguresResponse {
        figures: values(&all),
        served_count: all.served_count,
        call_count: all.call_count,
        surveyed_count: all.surveyed_count,
        rated_count: all.rated_count,
        digital_surveyed_count: all.digital_surveyed_count,
        digital_rated_count: all.digital_rated_count,
        open_count: all.open_count,
        cancelled_count: all.cancelled_count,
        reasons,
        agents: agents.collect(),
        ..GetQualityFiguresResponse::default()
    }
}

fn behind(
    rows: &dyn Rows,
    selection: &ContactSelection,
    metric: Option<TermMetric>,
    reason: &str,
    pager: &Pager<ContactKey>,
) -> ListFigureContactsResponse {
    let (mut contacts, mut contact_count) = (VecDeque::new(), 0);
    let mut add = |contact_id: &ContactId,
                   agent_id: &AgentId,
                   ended_at: Option<Timestamp>,
                   evaluation_id: String| {
        let (contact_id, agent_id) = (contact_id.to_string(), agent_id.to_string());
        let contact =
            FigureContact { contact_id, agent_id, ended_at_ms: ended_at.map_or(0, |it| it.0), evaluation_id };
        if pager.after().is_none_or(|after| contact_key(&contact) > *after) {
            contacts.push_front(contact);
            contacts.truncate(pager.read_count());
        }
        contact_count += 1;
    };
    match metric {
        Some(metric) if metric.of_evaluations() => {
            for it in selection.evaluations(rows).iter().filter(|it| counts_against(metric, it)) {
                add(&it.contact_id, &it.agent_id, Some(it.ended_at), it.evaluation_id.to_string());
            }
        }
        _ => selection.each_contact(rows, |it, agent_id| {
            let listed = match metric {
                Some(metric) => contribution(metric, it) == Some(0),
                None => reasons::reason(rows, &it.contact_id) == reason,
            };
            if listed {
                add(&it.contact_id, agent_id, it.ended_at, String::new());
            }
        }),
    }
    let (contacts, next_page_token) = pager.cut(contacts, contact_key);
    ListFigureContactsResponse { contacts, contact_count, next_page_token }
}

type ContactKey = Reverse<(i64, String)>;

/// The reverse of the rows' order. A contact has an evaluation for each of its agents.
fn contact_key(it: &FigureContact) -> ContactKey {
    let id = if it.evaluation_id.is_empty() { &it.contact_id } else { &it.evaluation_id };
    Reverse((it.ended_at_ms, id.clone()))
}

#[tonic::async_trait]
impl FigureService for QualityApi {
    async fn get_quality_figures(
        &self,
        request: Request<GetQualityFiguresRequest>,
    ) -> Result<Response<GetQualityFiguresResponse>, Status> {
        let request = request.into_inner();
        let ((company_id, port), month) =
            (self.company_port(&request.company_id)?, self.local_month(&request.month)?);
        let selection = ContactSelection {
            company_id,
            queues: queues(&request.queue_ids)?,
            period: month.period.clone(),
        };
        let report = port.read(move |rows| report(rows, &selection)).await?;
        Ok(Response::new(GetQualityFiguresResponse {
            month: month.month.to_string(),
            final_at_ms: month.final_at().0,
            ..report
        }))
    }

    async fn list_figure_contacts(
        &self,
        request: Request<ListFigureContactsRequest>,
    ) -> Result<Response<ListFigureContactsResponse>, Status> {
        let request = request.into_inner();
        let ((company_id, port), month) =
            (self.company_port(&request.company_id)?, self.local_month(&request.month)?);
        let metric = (!request.metric.is_empty()).then(|| metric(&request.metric)).transpose()?;
        let selection = ContactSelection { company_id, queues: Vec::new(), period: month.period };
        let pager = Pager::new(request.page_size, &request.page_token, CONTACT_PAGE_SIZES)?;
        Ok(Response::new(
            port.read(move |rows| behind(rows, &selection, metric, &request.reason, &pager)).await?,
        ))
    }

    async fn get_bot_report(
        &self,
        request: Request<GetBotReportRequest>,
    ) -> Result<Response<GetBotReportResponse>, Status> {
        self.bot_report(request.into_inner()).await.map(Response::new)
    }

    async fn list_bot_calls(
        &self,
        request: Request<ListBotCallsRequest>,
    ) -> Result<Response<ListBotCallsResponse>, Status> {
        self.bot_calls(request.into_inner()).await.map(Response::new)
    }

    async fn get_quality_tallies(
        &self,
        request: Request<GetQualityTalliesRequest>,
    ) -> Result<Response<GetQualityTalliesResponse>, Status> {
        let request = request.into_inner();
        let (company_id, port) = self.company_port(&request.company_id)?;
        let (metric, queues, bounds) =
            (metric(&request.metric)?, queues(&request.queue_ids)?, request.bounds_ms);
        if bounds.len() > DAY_COUNT_MAX || !bounds.is_sorted() {
            return Err(invalid("BAD_PERIOD", format!("expected at most {DAY_COUNT_MAX} bounds, in order")));
        }
        let tallies = port.read(move |rows| {
            let tally = |day: &[i64]| {
                let period = Timestamp(day[0])..Timestamp(day[1]);
                let selection =
                    ContactSelection { company_id: company_id.clone(), queues: queues.clone(), period };
                let (numerator, denominator) = selection.figures_for(rows, metric).tally(metric);
                QualityTally { numerator, denominator }
            };
            bounds.windows(2).map(tally).collect::<Vec<_>>()
        });
        Ok(Response::new(GetQualityTalliesResponse { tallies: tallies.await? }))
    }

    async fn list_contact_reasons(
        &self,
        request: Request<ListContactReasonsRequest>,
    ) -> Result<Response<ListContactReasonsResponse>, Status> {
        let (agent_id, contact_id) =
            (id::<AgentId>(&request.get_ref().agent_id)?, id::<ContactId>(&request.get_ref().contact_id)?);
        let port = self.0.of_agent(&agent_id)?;
        let read = port.read(move |rows| {
            reasons::own_contact(rows, &agent_id, &contact_id)
                .map(|it| (it.0, reasons::reason(rows, &contact_id)))
        });
        let (company_id, chosen) = read.await?.map_err(refused)?;
        let reasons =
            port.context().with_directory(|directory, now| reasons::choices(directory, &company_id, now));
        Ok(Response::new(ListContactReasonsResponse { reasons, chosen }))
    }

    async fn choose_contact_reason(
        &self,
        request: Request<ChooseContactReasonRequest>,
    ) -> Result<Response<ChooseContactReasonResponse>, Status> {
        let ChooseContactReasonRequest { agent_id, contact_id, reason } = request.into_inner();
        let (agent_id, contact_id) = (id::<AgentId>(&agent_id)?, id::<ContactId>(&contact_id)?);
        let port = self.0.of_agent(&agent_id)?;
        port.decide(move |decision| reasons::choose(decision, agent_id, contact_id, reason).map_err(refused))
            .await?;
        Ok(Response::new(ChooseContactReasonResponse {}))
    }
}
