//! The settings of lists, the supply of leads, recycling, and the list of callbacks.

use std::collections::BTreeMap;

use tonic::{Request, Response, Status};
use trunkline_dialler_api::v1 as api;
use trunkline_dialler_api::v1::steering_service_server::SteeringService;
use trunkline_dialler_rules::{
    Decision, LeadRecord, LeadResult, ListChange, ListRecord, ListSupply, OWN_CALLBACK_KEPT_MS, Recycling,
    RecyclingCounts, Rejection, ZoneSupply, filter_columns,
};
use trunkline_model::facts::campaigns::AttemptOutcome;
use trunkline_model::vocabulary::Timestamp;
use trunkline_proto::convert::campaigns as convert;
use trunkline_runtime::paging::{Cursor as _, PageSizes, Pager};
use trunkline_runtime_host::cell_host::request::blocking;

use super::explain::lead_view;
use super::{DiallerApi, invalid};
use crate::port::{Port, refused};

/// The rows of one request, and of one command. Ticks run between commands.
const REQUEST_ROW_COUNT: usize = 10_000;
const COMMAND_ROW_COUNT: usize = 250;
const CALLBACK_PAGE_SIZES: PageSizes = PageSizes::new(50, 200);

fn ms(at: Option<Timestamp>) -> i64 {
    at.map_or(0, |it| it.0)
}

fn list_view(it: ListSupply) -> api::ListSupply {
    api::ListSupply {
        list_id: it.list.list_id.to_string(),
        priority: it.settings.priority,
        paused_at_ms: ms(it.paused_at),
        selection: convert::lead_selection(&it.settings.selection),
        state: it.state().to_owned(),
        lead_count: it.list.taken_count,
        open_count: it.open_count,
        due_count: it.due_count,
        held_count: it.held_count,
        recycled_count: it.recycled_count,
        sorted_percent: it.sorted_percent.unwrap_or(0),
        filter_columns: filter_columns(&it.list).cloned().collect(),
        title: it.list.title,
    }
}

fn zone_view(
    (ZoneSupply { closed, obstacle, changes_at, time_zones }, lead_count): (ZoneSupply, u64),
) -> api::ZoneSupply {
    api::ZoneSupply { time_zones, open: !closed, changes_at_ms: ms(changes_at), lead_count, obstacle }
}

fn counts_view(it: RecyclingCounts) -> api::RecyclingCounts {
    let reasons = |counts: BTreeMap<&str, u64>| {
        counts
            .into_iter()
            .map(|(reason, lead_count)| api::ReasonCount { reason: reason.to_owned(), lead_count })
            .collect()
    };
    let results = it.results.into_iter().map(|(result, lead_count)| match result {
        LeadResult::Outcome(it) => {
            api::ResultCount { outcome: it.as_str().to_owned(), lead_count, ..Default::default() }
        }
        LeadResult::WrapUpCode(wrap_up_code) => {
            api::ResultCount { wrap_up_code, lead_count, ..Default::default() }
        }
    });
    api::RecyclingCounts {
        open_count: it.open_count,
        barred: reasons(it.barred),
        results: results.collect(),
        skipped: reasons(it.skipped),
        recycled_count: it.recycled_count,
    }
}

pub(super) async fn callback_views(
    port: &Port,
    leads: Vec<LeadRecord>,
) -> Result<Vec<api::LeadCallback>, Status> {
    let mut views = Vec::new();
    for lead in leads {
        let (view, state) = (lead_view(port, &lead, Timestamp(i64::MAX)).await?, lead.state());
        views.push(api::LeadCallback {
            lead_id: view.lead_id,
            campaign_id: view.campaign_id,
            company_id: view.company_id,
            name: [view.name].into_iter().chain(view.numbers).find(|it| !it.is_empty()).unwrap_or_default(),
            due_at_ms: view.callback_at_ms,
            time_zones: port
                .read_campaign(&lead.company_id, &lead.campaign_id, |_, it| it.zones_of(&lead.place))?,
            kept_until_ms: ms(state
                .callback
                .filter(|_| state.callback_owner.is_some())
                .map(|it| it + OWN_CALLBACK_KEPT_MS)),
            agent_id: state.callback_owner.map(|it| it.to_string()).unwrap_or_default(),
        });
    }
    Ok(views)
}

fn recycling_of(
    api::Recycling { outcomes, wrap_up_codes, rest_day_count, attempt_count }: api::Recycling,
) -> Result<Recycling, Status> {
    let outcomes = outcomes.iter().map(|word| {
        let unknown = || {
            Rejection::BadRecycling(format!(
                "outcomes: `{word:.40}` is no outcome: expected one such as unanswered"
            ))
        };
        AttemptOutcome::parse(word).map(LeadResult::Outcome).ok_or_else(|| refused(unknown()))
    });
    let results = outcomes
        .chain(wrap_up_codes.into_iter().map(|it| Ok(LeadResult::WrapUpCode(it))))
        .collect::<Result<_, _>>()?;
    Ok(Recycling { results, rest_day_count, attempt_count })
}

/// The rows of a list that one request covers.
struct RequestRows {
    port: Port,
    list: ListRecord,
    /// The last line that is done; `None` at the end of the list.
    after: Option<u64>,
    row_count: u64,
}

impl RequestRows {
    fn new(
        api: &DiallerApi,
        [company_id, campaign_id, list_id, page_token]: [&str; 4],
    ) -> Result<Self, Status> {
        let (port, _, campaign) = api.campaign(company_id, campaign_id)?;
        let list = port.list(&campaign.campaign_id, list_id)?;
        if list.withdrawn_at.is_some() {
            return Err(refused(Rejection::ListWithdrawn));
        }
        let after = Pager::<u64>::new(0, page_token, PageSizes::WHOLE)?
            .after()
            .map_or(0, |it| list.last_line_number.min(*it));
        Ok(Self { port, list, after: Some(after), row_count: 0 })
    }

    fn next(&self) -> Option<u64> {
        self.after.filter(|_| self.row_count < REQUEST_ROW_COUNT as u64)
    }

    fn next_page_token(&self) -> String {
        self.after.filter(|it| *it < self.list.last_line_number).map(|it| it.to_token()).unwrap_or_default()
    }

    /// Has the owner read the leads and run a command on them, some at a time.
    async fn decide<T: Send + 'static>(
        &mut self,
        mut total: T,
        command: fn(&mut Decision<'_>, &ListRecord, &[LeadRecord], &mut T) -> Result<(), Rejection>,
    ) -> Result<T, Status> {
        while let Some(after) = self.next() {
            let list = self.list.clone();
            let decided = self.port.decide(move |it| {
                let part = it.index().list_part(&list.list_id, after, COMMAND_ROW_COUNT);
                command(it, &list, &part.leads, &mut total).map(|()| (total, part))
            });
            let part;
            (total, part) = decided.await?;
            (self.after, self.row_count) = (part.last_line_number, self.row_count + part.row_count as u64);
        }
        Ok(total)
    }

    /// Blocks.
    fn preview(mut self, recycling: &Recycling) -> Result<api::PreviewRecyclingResponse, Status> {
        let mut counts = RecyclingCounts::default();
        while let Some(after) = self.next() {
            let counted =
                self.port.read_campaign(&self.list.company_id, &self.list.campaign_id, |index, subject| {
                    recycling.check(subject)?;
                    let part = index.list_part(&self.list.list_id, after, COMMAND_ROW_COUNT);
                    part.leads.iter().for_each(|lead| _ = counts.add(index, subject, recycling, lead));
                    Ok(part)
                });
            let part = counted?.map_err(refused)?;
            (self.after, self.row_count) = (part.last_line_number, self.row_count + part.row_count as u64);
        }
        Ok(api::PreviewRecyclingResponse {
            counts: Some(counts_view(counts)),
            row_count: self.row_count,
            next_page_token: self.next_page_token(),
        })
    }
}

#[tonic::async_trait]
impl SteeringService for DiallerApi {
    async fn get_lead_supply(
        &self,
        request: Request<api::GetLeadSupplyRequest>,
    ) -> Result<Response<api::GetLeadSupplyResponse>, Status> {
        let (port, company_id, campaign) =
            self.campaign(&request.get_ref().company_id, &request.get_ref().campaign_id)?;
        let counted = blocking(move || {
            port.read_campaign(&company_id, &campaign.campaign_id, |index, it| (index.lead_supply(it), it.at))
        });
        let (supply, counted_at) = counted.await?;
        Ok(Response::new(api::GetLeadSupplyResponse {
            lists: supply.lists.into_iter().map(list_view).collect(),
            zones: supply.zones.into_iter().map(zone_view).collect(),
            due_count: supply.due_count,
            lasts_until_ms: ms(supply.lasts_until),
            callback_count: supply.callback_count,
            counted_at_ms: counted_at.0,
        }))
    }

    async fn configure_list(
        &self,
        request: Request<api::ConfigureListRequest>,
    ) -> Result<Response<api::ConfigureListResponse>, Status> {
        let it = request.into_inner();
        let (port, _, campaign) = self.campaign(&it.company_id, &it.campaign_id)?;
        let list = port.list(&campaign.campaign_id, &it.list_id)?;
        let incomplete =
            || refused(Rejection::BadListSettings("conditions: each needs a comparison".to_owned()));
        let selection =
            it.selection.map(|it| convert::read_lead_selection(it).ok_or_else(incomplete)).transpose()?;
        let change = ListChange { priority: it.priority, paused: it.paused, selection };
        port.decide(move |it| it.configure_list(&list, change)).await?;
        Ok(Response::new(api::ConfigureListResponse {}))
    }

    async fn preview_recycling(
        &self,
        request: Request<api::PreviewRecyclingRequest>,
    ) -> Result<Response<api::PreviewRecyclingResponse>, Status> {
        let it = request.into_inner();
        let rows = RequestRows::new(self, [&it.company_id, &it.campaign_id, &it.list_id, &it.page_token])?;
        let recycling =
            recycling_of(it.recycling.unwrap_or(api::Recycling { attempt_count: 1, ..Default::default() }))?;
        blocking(move || rows.preview(&recycling)).await.map(Response::new)
    }

    async fn recycle_leads(
        &self,
        request: Request<api::RecycleLeadsRequest>,
    ) -> Result<Response<api::RecycleLeadsResponse>, Status> {
        let it = request.into_inner();
        let mut rows =
            RequestRows::new(self, [&it.company_id, &it.campaign_id, &it.list_id, &it.page_token])?;
        let recycling = recycling_of(it.recycling.unwrap_or_default())?;
        if recycling.results.is_empty() {
            return Err(invalid("BAD_RECYCLING", "recycling: expected outcomes or wrap_up_codes"));
        }
        let recycled_at_ms = self.context.platform.clock.now().0;
        let recycled = rows
            .decide((recycling, RecyclingCounts::default()), |it, list, leads, (recycling, counts)| {
                it.recycle(list, leads, recycling, counts)
            });
        let counts = Some(counts_view(recycled.await?.1));
        Ok(Response::new(api::RecycleLeadsResponse {
            counts,
            row_count: rows.row_count,
            next_page_token: rows.next_page_token(),
            recycled_at_ms,
        }))
    }

    async fn undo_recycling(
        &self,
        request: Request<api::UndoRecyclingRequest>,
    ) -> Result<Response<api::UndoRecyclingResponse>, Status> {
        let it = request.into_inner();
        let mut rows =
            RequestRows::new(self, [&it.company_id, &it.campaign_id, &it.list_id, &it.page_token])?;
        let undone = rows.decide((Timestamp(it.since_ms), 0), |it, _, leads, (since, closed_count)| {
            *closed_count += leads.iter().filter(|lead| it.undo_recycling(lead, *since)).count() as u64;
            Ok(())
        });
        let closed_count = undone.await?.1;
        Ok(Response::new(api::UndoRecyclingResponse {
            closed_count,
            row_count: rows.row_count,
            next_page_token: rows.next_page_token(),
        }))
    }

    async fn list_lead_callbacks(
        &self,
        request: Request<api::ListLeadCallbacksRequest>,
    ) -> Result<Response<api::ListLeadCallbacksResponse>, Status> {
        let it = request.into_inner();
        let (port, _, campaign) = self.campaign(&it.company_id, &it.campaign_id)?;
        let pager = Pager::new(it.page_size, &it.page_token, CALLBACK_PAGE_SIZES)?;
        let rest = port.read(|index| {
            index.callbacks(campaign.campaign_id.as_str(), pager.after(), pager.read_count())
        })?;
        let (page, next_page_token) =
            pager.cut(rest, |it| (it.state().callback.unwrap_or_default(), it.lead_id.to_string()));
        Ok(Response::new(api::ListLeadCallbacksResponse {
            callbacks: callback_views(&port, page).await?,
            next_page_token,
        }))
    }
}
