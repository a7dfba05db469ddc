//! `KnowledgeDeskService`: the routes of an agent.

use tonic::{Code, Request, Response, Status};
use trunkline_articles::render_html;
use trunkline_channels_api::v1 as api;
use trunkline_channels_api::v1::knowledge_desk_service_server::KnowledgeDeskService;
use trunkline_channels_rules::Rejection;
use trunkline_knowledge_rules::{KnowledgeRejection, Publication, body, reportable_query};
use trunkline_model::vocabulary::{AgentId, ArticleId, CompanyId, ContactId};
use trunkline_proto::convert::read_article_use;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{Pager, TextKey};
use trunkline_runtime_host::cell_host::request::{blocking, id, invalid, optional_id};

use super::views::desk_view;
use super::{CompanyPort, KnowledgeApi, PAGE_SIZES, refused};
use crate::port;

/// Failed searches expire with the day's key tree, and share this leaf of it.
const KEY_LEAF: &str = "ctc_failed-searches";

impl KnowledgeApi {
    /// The agent's companies in the agent's cell. A company that is moving there is left out.
    fn companies_of(&self, agent_id: &str) -> Result<(Vec<CompanyPort>, AgentId), Status> {
        let agent_id: AgentId = id(agent_id)?;
        let port = self.0.of_agent(&agent_id)?;
        let companies = port.moves(|moves| {
            let served = moves
                .directory
                .companies_worked_for(&agent_id, moves.now)
                .into_iter()
                .filter(|it| moves.serves(it));
            served.map(|it| CompanyPort { port: port.clone(), company_id: it.clone() }).collect()
        })?;
        Ok((companies, agent_id))
    }

    fn article_of(
        &self,
        agent_id: &str,
        article_id: &str,
    ) -> Result<(CompanyPort, AgentId, Publication), Status> {
        let ((companies, agent_id), article_id) =
            (self.companies_of(agent_id)?, id::<ArticleId>(article_id)?);
        for company in companies {
            if let Ok(published) = company.read(|base| base.published(&article_id))? {
                return Ok((company, agent_id, published));
            }
        }
        Err(refused(KnowledgeRejection::UnknownArticle))
    }
}

impl CompanyPort {
    /// The contact that a request names. It must be of this company, and on the agent's desk.
    async fn desk_contact_id(
        &self,
        agent_id: &AgentId,
        contact_id: &str,
    ) -> Result<Option<ContactId>, Status> {
        let Some(contact_id) = optional_id(contact_id)? else { return Ok(None) };
        let found = self.port.context().desk_contact(self.port.cell(), agent_id, &contact_id).await;
        match found {
            Ok(Some(it)) if it.company_id == self.company_id.as_str() => Ok(Some(contact_id)),
            Err(status) if status.code() != Code::NotFound => Err(status),
            _ => Err(port::refused(Rejection::UnknownContact)),
        }
    }

    async fn record_failed_search(&self, query: &str, contact_id: Option<ContactId>) -> Result<(), Status> {
        let (Some(query), platform) = (reportable_query(query), self.port.platform()) else { return Ok(()) };
        let sealed = platform.keys.seal(None, &id::<ContactId>(KEY_LEAF)?, platform.clock.now(), &query);
        // The next owner of the cell needs the key.
        Box::pin(platform.keys.flush()).await?;
        self.change(move |base| Ok(Some(base.search_failed(sealed, contact_id)))).await.map(drop)
    }
}

#[tonic::async_trait]
impl KnowledgeDeskService for KnowledgeApi {
    async fn list_desk_articles(
        &self,
        request: Request<api::ListDeskArticlesRequest>,
    ) -> Result<Response<api::ListDeskArticlesResponse>, Status> {
        let it = request.into_inner();
        let ((companies, agent_id), wanted_id) =
            (self.companies_of(&it.agent_id)?, optional_id::<CompanyId>(&it.company_id)?);
        let pager = Pager::<(TextKey, String)>::new(it.page_size, &it.page_token, PAGE_SIZES)?;
        let listed = blocking(move || {
            let mut catalogs =
                companies.iter().map(|it| Ok((it, it.catalog()?))).collect::<Result<Vec<_>, Status>>()?;
            catalogs.retain(|(_, catalog)| !catalog.published.is_empty());
            let wanted =
                catalogs.iter().filter(|(it, _)| wanted_id.as_ref().is_none_or(|id| *id == it.company_id));
            let after = pager.after().map(|(title, article_id)| (title.0.as_str(), article_id.as_str()));
            let heads = wanted.flat_map(|(company, catalog)| {
                catalog.by_title(after).take(pager.read_count()).map(move |(title, it)| (company, title, it))
            });
            let (page, next_page_token) =
                pager.sort(heads, |(_, title, it)| (TextKey((*title).to_owned()), it.article_id.to_string()));
            let views =
                page.into_iter().map(|(company, _, it)| company.read(|base| desk_view(base, it, &agent_id)));
            Ok(api::ListDeskArticlesResponse {
                articles: views.collect::<Result<_, _>>()?,
                next_page_token,
                company_ids: catalogs.iter().map(|(it, _)| it.company_id.to_string()).collect(),
            })
        });
        listed.await.map(Response::new)
    }

    async fn search_desk_articles(
        &self,
        request: Request<api::SearchDeskArticlesRequest>,
    ) -> Result<Response<api::SearchDeskArticlesResponse>, Status> {
        let it = request.into_inner();
        let (company_id, (companies, agent_id)) =
            (id::<CompanyId>(&it.company_id)?, self.companies_of(&it.agent_id)?);
        let company = companies.into_iter().find(|it| it.company_id == company_id);
        let company = company.ok_or_else(|| {
            status_of(RejectionKind::NotFound, "UNKNOWN_COMPANY", "there is no such company")
        })?;
        // Only the report needs the contact, so a search while the agent types does not depend on reporting.
        let contact_id =
            company.desk_contact_id(&agent_id, if it.submitted { &it.contact_id } else { "" }).await?;
        let hits = company.search(&it.query, &it.language).await?;
        if it.submitted && hits.is_empty() {
            // The agent must not wait for the key store, nor see its failure.
            tokio::spawn(async move {
                if let Err(status) = company.record_failed_search(&it.query, contact_id).await {
                    tracing::debug!(reason = status.message(), "could not record a failed search");
                }
            });
        }
        Ok(Response::new(api::SearchDeskArticlesResponse { hits }))
    }

    async fn get_desk_article(
        &self,
        request: Request<api::GetDeskArticleRequest>,
    ) -> Result<Response<api::GetDeskArticleResponse>, Status> {
        let (company, agent_id, it) =
            self.article_of(&request.get_ref().agent_id, &request.get_ref().article_id)?;
        let found = company.blocking(move |company| {
            let (view, markdown) = company.read(|base| {
                (desk_view(base, &it, &agent_id), body(base.rows, &it.article_id, it.version.version))
            })?;
            Ok(api::GetDeskArticleResponse { article: Some(view), html: render_html(&markdown) })
        });
        found.await.map(Response::new)
    }

    async fn record_article_use(
        &self,
        request: Request<api::RecordArticleUseRequest>,
    ) -> Result<Response<api::RecordArticleUseResponse>, Status> {
        let it = request.into_inner();
        let (company, agent_id, article) = self.article_of(&it.agent_id, &it.article_id)?;
        let kind =
            read_article_use(it.kind).map_err(|error| invalid("MALFORMED_REQUEST", error.to_string()))?;
        let contact_id = company.desk_contact_id(&agent_id, &it.contact_id).await?;
        company
            .change(move |base| base.use_article(article.article_id, agent_id, contact_id, kind, &it.author))
            .await?;
        Ok(Response::new(api::RecordArticleUseResponse {}))
    }

    async fn list_desk_news(
        &self,
        request: Request<api::ListDeskNewsRequest>,
    ) -> Result<Response<api::ListDeskNewsResponse>, Status> {
        let it = request.into_inner();
        let (companies, agent_id) = self.companies_of(&it.agent_id)?;
        let pager = Pager::new(it.page_size, &it.page_token, PAGE_SIZES)?;
        let listed = blocking(move || {
            let mut views = Vec::new();
            for company in companies {
                let catalog = company.catalog()?;
                company.read(|base| {
                    let wanted =
                        catalog.news().filter(|news| !it.unread || base.receipt(news, &agent_id).is_none());
                    views.extend(wanted.map(|it| desk_view(base, it, &agent_id)));
                })?;
            }
            views.retain(|view| view.receipt_required || view.read_at_ms != 0);
            let (news, next_page_token) = pager.sort(views, |it| match it.receipt_required {
                true => (0_u32, it.due_at_ms, it.article_id.clone()),
                false => (1, -it.published_at_ms, it.article_id.clone()),
            });
            Ok(api::ListDeskNewsResponse { news, next_page_token })
        });
        listed.await.map(Response::new)
    }

    async fn confirm_news(
        &self,
        request: Request<api::ConfirmNewsRequest>,
    ) -> Result<Response<api::ConfirmNewsResponse>, Status> {
        let it = request.into_inner();
        let (company, agent_id, news) = self.article_of(&it.agent_id, &it.article_id)?;
        company.change(move |base| base.confirm(news.article_id, it.version, agent_id, &it.author)).await?;
        company.port.knowledge().news_changed.notify_one();
        Ok(Response::new(api::ConfirmNewsResponse {}))
    }
}
