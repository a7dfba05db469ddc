//! `CaseService`: an agent's work on cases outside of contacts.

pub(super) mod change;
mod lists;
mod merges;
mod new_mail;

use tonic::{Request, Response, Status};
use trunkline_channels_api::v1 as api;
use trunkline_channels_api::v1::case_service_server::CaseService;
use trunkline_channels_rules::{CaseScope, Rejection, ThreadRecord, check_meant_case};
use trunkline_model::text::search_key;
use trunkline_model::vocabulary::{AgentId, CompanyId, ThreadId};
use trunkline_proto::convert::case_status;
use trunkline_runtime::paging::{PageSizes, Pager, TextKey};

use super::views::{self, Audience, Download};
use super::{ChannelsApi, id, search, text};
use crate::port::{Port, refused};

const OWNER_PAGE_SIZES: PageSizes = PageSizes::new(50, 200);

impl ChannelsApi {
    /// A thread within the agent's scope.
    fn case_thread<T>(
        &self,
        request: &Request<T>,
        agent_id: &str,
        thread_id: &str,
    ) -> Result<(Port, AgentId, ThreadRecord), Status> {
        let (agent_id, thread_id): (AgentId, ThreadId) = (id(agent_id)?, id(thread_id)?);
        let port = self.0.of_agent(&agent_id)?.traced(request);
        let thread = port.context().with_directory(|directory, now| {
            port.query(|index| CaseScope { directory, now }.thread(index, &agent_id, &thread_id))
        })?;
        port.check_served(&thread.company_id)?;
        Ok((port, agent_id, thread))
    }
}

/// A thread as it is now, and its company.
async fn thread_view(port: &Port, thread_id: &ThreadId) -> Result<(Option<api::Thread>, String), Status> {
    let thread = port.query(|index| index.thread(thread_id).ok_or(Rejection::UnknownThread))?;
    Ok((Some(Box::pin(views::thread(port, &thread)).await?), thread.company_id.to_string()))
}

fn agent_name(port: &Port, agent_id: Option<&AgentId>) -> String {
    let name = port.context().with_directory(|it, now| Some(it.last_agent(agent_id?, now)?.name.clone()));
    name.unwrap_or_default()
}

fn company_name(port: &Port, company_id: &CompanyId) -> String {
    let name = port.context().with_directory(|it, now| Some(it.last_company(company_id, now)?.name.clone()));
    name.unwrap_or_default()
}

#[tonic::async_trait]
impl CaseService for ChannelsApi {
    async fn list_desk_cases(
        &self,
        request: Request<api::ListDeskCasesRequest>,
    ) -> Result<Response<api::ListDeskCasesResponse>, Status> {
        let agent_id: AgentId = id(&request.get_ref().agent_id)?;
        let port = self.0.of_agent(&agent_id)?;
        Ok(Response::new(Box::pin(lists::page(&port, &agent_id, request.get_ref())).await?))
    }

    async fn count_desk_cases(
        &self,
        request: Request<api::CountDeskCasesRequest>,
    ) -> Result<Response<api::CountDeskCasesResponse>, Status> {
        let agent_id: AgentId = id(&request.get_ref().agent_id)?;
        let port = self.0.of_agent(&agent_id)?;
        let named = |it: &CompanyId| api::CaseCompany {
            company_id: it.to_string(),
            company_name: company_name(&port, it),
        };
        let companies = lists::companies(&port, &agent_id)?.iter().map(named).collect();
        Ok(Response::new(api::CountDeskCasesResponse { counts: lists::counts(&port, &agent_id)?, companies }))
    }

    async fn get_case_thread(
        &self,
        request: Request<api::GetCaseThreadRequest>,
    ) -> Result<Response<api::GetCaseThreadResponse>, Status> {
        let it = request.get_ref();
        let (port, _, record) = self.case_thread(&request, &it.agent_id, &it.thread_id)?;
        let (thread, messages, truncated) =
            views::transcript(&port, &record, it.after_number, Audience::Staff).await?;
        let (case, live) = port.read(|index| (index.case_of(&record), index.live_of(&record.thread_id)))?;
        let serving_id = live.as_ref().and_then(|it| it.agent_id());
        Ok(Response::new(api::GetCaseThreadResponse {
            thread,
            messages,
            truncated,
            company_id: record.company_id.to_string(),
            company_name: company_name(&port, &record.company_id),
            owner_name: agent_name(&port, case.as_ref().and_then(|it| it.owner_id())),
            serving_agent_id: serving_id.map(ToString::to_string).unwrap_or_default(),
            serving_agent_name: agent_name(&port, serving_id),
        }))
    }

    type GetCaseFileStream = Download<api::GetCaseFileResponse>;

    async fn get_case_file(
        &self,
        request: Request<api::GetCaseFileRequest>,
    ) -> Result<Response<Self::GetCaseFileStream>, Status> {
        let it = request.get_ref();
        let (port, _, thread) = self.case_thread(&request, &it.agent_id, &it.thread_id)?;
        let file = views::file(&port, &thread, it.number, (!it.original).then_some(it.file_index)).await?;
        Ok(Response::new(views::download(
            file,
            |api::FileInfo { file_name, media_type, byte_count }, content| api::GetCaseFileResponse {
                content,
                file_name,
                media_type,
                byte_count,
            },
        )))
    }

    async fn get_case_html(
        &self,
        request: Request<api::GetCaseHtmlRequest>,
    ) -> Result<Response<api::GetCaseHtmlResponse>, Status> {
        let it = request.get_ref();
        let (port, _, thread) = self.case_thread(&request, &it.agent_id, &it.thread_id)?;
        let (html, blocked_image_count) = views::html(&port, &thread, it.number).await?;
        Ok(Response::new(api::GetCaseHtmlResponse { html, blocked_image_count }))
    }

    async fn list_case_owners(
        &self,
        request: Request<api::ListCaseOwnersRequest>,
    ) -> Result<Response<api::ListCaseOwnersResponse>, Status> {
        let it = request.get_ref();
        let (port, _, thread) = self.case_thread(&request, &it.agent_id, &it.thread_id)?;
        let pager = Pager::new(it.page_size, &it.page_token, OWNER_PAGE_SIZES)?;
        let query = search_key(&text("query", &it.query, 0..=200)?);
        let mut owners: Vec<api::CaseOwner> = port.context().with_directory(|directory, now| {
            let agents = CaseScope { directory, now }.agents(&thread.company_id).into_iter();
            agents
                .map(|it| api::CaseOwner { agent_id: it.agent_id.to_string(), name: it.name.clone() })
                .collect()
        });
        owners.retain(|it| search_key(&it.name).contains(&query));
        let key = |it: &api::CaseOwner| (TextKey(search_key(&it.name)), it.agent_id.clone());
        owners.sort_by_cached_key(key);
        let (owners, next_page_token) = pager.page(owners, key);
        Ok(Response::new(api::ListCaseOwnersResponse { owners, next_page_token }))
    }

    async fn change_case(
        &self,
        request: Request<api::ChangeCaseRequest>,
    ) -> Result<Response<api::ChangeCaseResponse>, Status> {
        let it = request.get_ref();
        let (port, agent_id, thread) = self.case_thread(&request, &it.agent_id, &it.thread_id)?;
        if thread.erased {
            return Err(refused(Rejection::Erased));
        }
        let company_id = thread.company_id.to_string();
        let latest = port.read(|index| index.case_of(&thread))?;
        if let Some(closed) =
            check_meant_case(latest.as_ref(), it.case_number, case_status(it.status)).map_err(refused)?
        {
            let case = Some(views::case(&port, closed).await?);
            return Ok(Response::new(api::ChangeCaseResponse { case, company_id }));
        }
        let change = Box::pin(change::prepare(&port, &thread, latest, request.into_inner())).await?;
        let thread_id = thread.thread_id.clone();
        let changed = port.decide(move |it| it.change_case(&agent_id, &thread_id, change)).await;
        let changed = port.purge_if_erased(&thread, changed).await?;
        let case = Some(views::case(&port, &changed).await?);
        Ok(Response::new(api::ChangeCaseResponse { case, company_id }))
    }

    async fn work_on_case(
        &self,
        request: Request<api::WorkOnCaseRequest>,
    ) -> Result<Response<api::WorkOnCaseResponse>, Status> {
        let it = request.get_ref();
        let (port, agent_id, thread) = self.case_thread(&request, &it.agent_id, &it.thread_id)?;
        let company_id = thread.company_id.to_string();
        let (contact_id, waits_until) =
            port.decide(move |it| it.work_on_case(&agent_id, &thread.thread_id)).await?;
        Ok(Response::new(api::WorkOnCaseResponse {
            contact_id: contact_id.to_string(),
            waits_until_ms: waits_until.map_or(0, |at| at.0),
            company_id,
        }))
    }

    async fn list_desk_mailboxes(
        &self,
        request: Request<api::ListDeskMailboxesRequest>,
    ) -> Result<Response<api::ListDeskMailboxesResponse>, Status> {
        let it = request.get_ref();
        let agent_id: AgentId = id(&it.agent_id)?;
        let all = new_mail::mailboxes(&self.0.of_agent(&agent_id)?, &agent_id);
        let pager = Pager::new(it.page_size, &it.page_token, PageSizes::WHOLE)?;
        let (mailboxes, next_page_token) = pager.page(all, |it| it.inbox_id.clone());
        Ok(Response::new(api::ListDeskMailboxesResponse { mailboxes, next_page_token }))
    }

    async fn start_mail_thread(
        &self,
        request: Request<api::StartMailThreadRequest>,
    ) -> Result<Response<api::StartMailThreadResponse>, Status> {
        let agent_id: AgentId = id(&request.get_ref().agent_id)?;
        let port = self.0.of_agent(&agent_id)?.traced(&request);
        Ok(Response::new(Box::pin(new_mail::start(&port, agent_id, request.get_ref())).await?))
    }

    async fn search_desk_threads(
        &self,
        request: Request<api::SearchDeskThreadsRequest>,
    ) -> Result<Response<api::SearchDeskThreadsResponse>, Status> {
        let api::SearchDeskThreadsRequest {
            agent_id,
            company_id,
            query,
            caller,
            kind,
            page_size,
            page_token,
        } = request.into_inner();
        let (agent_id, searched_id): (AgentId, CompanyId) = (id(&agent_id)?, id(&company_id)?);
        let port = self.0.of_agent(&agent_id)?;
        if !port
            .context()
            .with_directory(|directory, now| CaseScope { directory, now }.covers(&agent_id, &searched_id))
        {
            return Err(refused(Rejection::UnknownThread));
        }
        port.check_served(&searched_id)?;
        let asked = api::SearchThreadsRequest {
            query,
            caller,
            kind,
            page_size,
            page_token,
            each_thread: true,
            company_id,
        };
        let api::SearchThreadsResponse { customers, cases, messages, incomplete } =
            Box::pin(search::search(port, searched_id, &asked)).await?;
        // An agent opens the thread, and has no business with its colleagues' contacts.
        let [customers, cases, messages] = [customers, cases, messages].map(|mut page| {
            page.iter_mut().flat_map(|it| &mut it.hits).for_each(|it| it.contacts.clear());
            page
        });
        let company_id = asked.company_id;
        Ok(Response::new(api::SearchDeskThreadsResponse {
            customers,
            cases,
            messages,
            incomplete,
            company_id,
        }))
    }

    async fn merge_thread(
        &self,
        request: Request<api::MergeThreadRequest>,
    ) -> Result<Response<api::MergeThreadResponse>, Status> {
        let it = request.get_ref();
        let (port, agent_id, thread) = self.case_thread(&request, &it.agent_id, &it.thread_id)?;
        let (.., target) = self.case_thread(&request, &it.agent_id, &it.target_thread_id)?;
        Box::pin(merges::merge(&port, agent_id, &thread, &target)).await?;
        let (thread, company_id) = thread_view(&port, &target.thread_id).await?;
        Ok(Response::new(api::MergeThreadResponse { thread, company_id }))
    }

    async fn unmerge_thread(
        &self,
        request: Request<api::UnmergeThreadRequest>,
    ) -> Result<Response<api::UnmergeThreadResponse>, Status> {
        let it = request.get_ref();
        let (port, agent_id, thread) = self.case_thread(&request, &it.agent_id, &it.thread_id)?;
        let thread_id = thread.thread_id.clone();
        port.decide(move |it| it.unmerge(&agent_id, &thread_id)).await?;
        let (thread, company_id) = thread_view(&port, &thread.thread_id).await?;
        Ok(Response::new(api::UnmergeThreadResponse { thread, company_id }))
    }

    async fn split_thread(
        &self,
        request: Request<api::SplitThreadRequest>,
    ) -> Result<Response<api::SplitThreadResponse>, Status> {
        let it = request.get_ref();
        let (port, agent_id, thread) = self.case_thread(&request, &it.agent_id, &it.thread_id)?;
        let thread_id = Box::pin(merges::split(&port, agent_id, &thread, it)).await?;
        let (thread, company_id) = thread_view(&port, &thread_id).await?;
        Ok(Response::new(api::SplitThreadResponse { thread, company_id }))
    }

    async fn change_thread_customer(
        &self,
        request: Request<api::ChangeThreadCustomerRequest>,
    ) -> Result<Response<api::ChangeThreadCustomerResponse>, Status> {
        let it = request.get_ref();
        let (port, agent_id, thread) = self.case_thread(&request, &it.agent_id, &it.thread_id)?;
        Box::pin(merges::change_customer(&port, agent_id, &thread, it)).await?;
        let (thread, company_id) = thread_view(&port, &thread.thread_id).await?;
        Ok(Response::new(api::ChangeThreadCustomerResponse { thread, company_id }))
    }

    async fn block_sender(
        &self,
        request: Request<api::BlockSenderRequest>,
    ) -> Result<Response<api::BlockSenderResponse>, Status> {
        let it = request.get_ref();
        let (port, agent_id, thread) = self.case_thread(&request, &it.agent_id, &it.thread_id)?;
        let (thread_id, blocked) = (thread.thread_id.clone(), it.blocked);
        port.decide(move |it| it.block(&agent_id, &thread_id, blocked)).await?;
        let (thread, company_id) = thread_view(&port, &thread.thread_id).await?;
        Ok(Response::new(api::BlockSenderResponse { thread, company_id }))
    }
}
