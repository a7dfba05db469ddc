//! `KnowledgeService`: the routes of the company and of the operator's staff.

use tonic::{Request, Response, Status};
use trunkline_articles::{read_file, render_html};
use trunkline_channels_api::v1 as api;
use trunkline_channels_api::v1::knowledge_service_server::KnowledgeService;
use trunkline_knowledge_rules::{
    ArticleDraft, ArticleRecord, KnowledgeRejection, article_id_of, articles, body, check_body,
    count_failed_searches,
};
use trunkline_model::facts::{ArticleProperties, ProposalOutcome};
use trunkline_model::text::search_key;
use trunkline_model::vocabulary::{AgentId, ArticleId, CommandId};
use trunkline_proto::convert::read_article_properties;
use trunkline_runtime::paging::{Pager, TextKey};
use trunkline_runtime_host::cell_host::request::{blocking, id, invalid, optional_id};
use unicode_normalization::UnicodeNormalization as _;

use super::views::{count, state, version_view};
use super::{CompanyPort, KnowledgeApi, PAGE_SIZES, refused};

const VERSION_COUNT_MAX: usize = 100;
const PATH_LEN_MAX: usize = 500;
const AUTHOR_LEN_MAX: usize = 320;

impl CompanyPort {
    /// The latest version after a change, which may have ended a hold.
    async fn changed_view(&self, article_id: ArticleId) -> Result<Option<api::ArticleView>, Status> {
        self.port.knowledge().news_changed.notify_one();
        self.blocking(move |company| {
            let view = company
                .read(|base| base.article(&article_id).map(|it| version_view(base, &it, it.latest())))?;
            view.map(Some).map_err(refused)
        })
        .await
    }

    async fn decide(
        &self,
        article_id: &str,
        version: u32,
        outcome: ProposalOutcome,
        reason: String,
        author: &str,
    ) -> Result<Option<api::ArticleView>, Status> {
        let (article_id, author): (ArticleId, _) = (id(article_id)?, checked_author(author)?);
        let decided_id = article_id.clone();
        self.change(move |base| base.decide(decided_id, version, outcome, &reason, author)).await?;
        self.changed_view(article_id).await
    }
}

fn checked_author(author: &str) -> Result<String, Status> {
    let too_long = || invalid("BAD_TEXT", format!("the author is longer than {AUTHOR_LEN_MAX} bytes"));
    (author.len() <= AUTHOR_LEN_MAX).then(|| author.to_owned()).ok_or_else(too_long)
}

/// Articles by title; news by its first version, newest first.
fn list_key(article: &ArticleRecord) -> (i64, TextKey, String) {
    let properties = &article.latest().properties;
    let first = article.versions.first().filter(|_| properties.news.is_some());
    (
        first.map_or(0, |it| -it.saved_at.0),
        TextKey(search_key(&properties.title)),
        article.article_id.to_string(),
    )
}

#[tonic::async_trait]
impl KnowledgeService for KnowledgeApi {
    async fn list_articles(
        &self,
        request: Request<api::ListArticlesRequest>,
    ) -> Result<Response<api::ListArticlesResponse>, Status> {
        let (company, it) = (self.company(&request, &request.get_ref().company_id)?, request.into_inner());

        let pager = Pager::new(it.page_size, &it.page_token, PAGE_SIZES)?;
        let listed = company.blocking(move |company| {
            let (mut all, now) = (
                company.port.rows(|rows| articles(rows, &company.company_id))?,
                company.port.platform().clock.now(),
            );
            let pending_count = count(all.iter().filter(|it| it.latest().outcome.is_none()).count());
            all.retain(|article| {
                article.latest().properties.news.is_some() == it.news
                    && [api::ArticleState::Unspecified, state(article.state(article.latest(), now))]
                        .contains(&it.state())
            });
            let (page, next_page_token) = pager.sort(all, list_key);
            let views = page.iter().map(|it| company.read(|base| version_view(base, it, it.latest())));
            let (articles, approval_required) =
                (views.collect::<Result<_, _>>()?, company.read(|it| it.approval_required())?);
            Ok(api::ListArticlesResponse { articles, next_page_token, approval_required, pending_count })
        });
        listed.await.map(Response::new)
    }

    async fn get_article(
        &self,
        request: Request<api::GetArticleRequest>,
    ) -> Result<Response<api::GetArticleResponse>, Status> {
        let (company, it) = (self.company(&request, &request.get_ref().company_id)?, request.into_inner());

        let article_id: ArticleId = id(&it.article_id)?;
        let found = company.blocking(move |company| {
            let read = company.read(|base| {
                let article = base.article(&article_id)?;
                let wanted =
                    if it.version == 0 { Some(article.latest()) } else { article.version(it.version) };
                let wanted = wanted.ok_or(KnowledgeRejection::UnknownArticle)?;
                let versions = article.versions.iter().rev().take(VERSION_COUNT_MAX);
                Ok(api::GetArticleResponse {
                    article: Some(version_view(base, &article, wanted)),
                    body: body(base.rows, &article_id, wanted.version),
                    html: String::new(),
                    versions: versions.map(|it| version_view(base, &article, it)).collect(),
                    latest_version: article.latest_version,
                })
            });
            let found = read?.map_err(refused)?;
            Ok(api::GetArticleResponse { html: render_html(&found.body), ..found })
        });
        found.await.map(Response::new)
    }

    async fn search_articles(
        &self,
        request: Request<api::SearchArticlesRequest>,
    ) -> Result<Response<api::SearchArticlesResponse>, Status> {
        let (company, it) = (self.company(&request, &request.get_ref().company_id)?, request.into_inner());
        Ok(Response::new(api::SearchArticlesResponse {
            hits: company.search(&it.query, &it.language).await?,
        }))
    }

    async fn save_article(
        &self,
        request: Request<api::SaveArticleRequest>,
    ) -> Result<Response<api::SaveArticleResponse>, Status> {
        let (company, it) = (self.company(&request, &request.get_ref().company_id)?, request.into_inner());

        let article_id = match optional_id(&it.article_id)? {
            // Only the service makes ids, so that no two companies share one.
            Some(article_id) => company.read(|base| base.article(&article_id))?.map_err(refused)?.article_id,
            None => article_id_of(&company.company_id, id::<CommandId>(&it.command_id)?.as_str()),
        };
        let properties = read_article_properties(it.properties)
            .map_err(|error| invalid("MALFORMED_REQUEST", error.to_string()))?;
        let draft = ArticleDraft {
            article_id: article_id.clone(),
            properties,
            body: it.body,
            author: checked_author(&it.author)?,
        };
        company.change(move |base| base.save(draft, it.base_version)).await?;
        Ok(Response::new(api::SaveArticleResponse { article: company.changed_view(article_id).await? }))
    }

    async fn preview_article(
        &self,
        request: Request<api::PreviewArticleRequest>,
    ) -> Result<Response<api::PreviewArticleResponse>, Status> {
        self.company(&request, &request.get_ref().company_id)?;
        let markdown = request.into_inner().body;
        check_body(&markdown).map_err(refused)?;
        Ok(Response::new(api::PreviewArticleResponse {
            html: blocking(move || Ok(render_html(&markdown))).await?,
        }))
    }

    async fn import_article(
        &self,
        request: Request<api::ImportArticleRequest>,
    ) -> Result<Response<api::ImportArticleResponse>, Status> {
        let (company, it) = (self.company(&request, &request.get_ref().company_id)?, request.into_inner());

        if !(1..=PATH_LEN_MAX).contains(&it.path.chars().count()) {
            return Err(invalid("BAD_PATH", format!("the path needs 1 to {PATH_LEN_MAX} characters")));
        }
        // Windows and macOS spell the same path differently.
        let path: String = it.path.replace('\\', "/").trim_start_matches("./").nfc().collect();
        let article_id = article_id_of(&company.company_id, &format!("/{path}"));
        let read = move || {
            read_file(&path, &it.content, &it.encoding)
                .map_err(|error| invalid("BAD_FILE", error.to_string()))
        };
        let file = blocking(read).await?;
        let (title, keywords, language) = (file.title, file.keywords, file.language.unwrap_or(it.language));
        let properties = ArticleProperties { title, keywords, language, ..ArticleProperties::default() };
        let draft = ArticleDraft {
            article_id: article_id.clone(),
            properties,
            body: file.body,
            author: checked_author(&it.author)?,
        };
        let changed = company.change(move |base| base.import(draft)).await?;
        Ok(Response::new(api::ImportArticleResponse {
            article: company.changed_view(article_id).await?,
            changed,
            image_count: file.image_count,
        }))
    }

    async fn decide_article(
        &self,
        request: Request<api::DecideArticleRequest>,
    ) -> Result<Response<api::DecideArticleResponse>, Status> {
        let (company, it) = (self.company(&request, &request.get_ref().company_id)?, request.into_inner());
        let outcome = if it.approved { ProposalOutcome::Approved } else { ProposalOutcome::Rejected };
        let article = company.decide(&it.article_id, it.version, outcome, it.reason, &it.author).await?;
        Ok(Response::new(api::DecideArticleResponse { article }))
    }

    async fn override_article(
        &self,
        request: Request<api::OverrideArticleRequest>,
    ) -> Result<Response<api::OverrideArticleResponse>, Status> {
        let (company, it) = (self.company(&request, &request.get_ref().company_id)?, request.into_inner());
        let article = company
            .decide(&it.article_id, it.version, ProposalOutcome::Overridden, it.reason, &it.author)
            .await?;
        Ok(Response::new(api::OverrideArticleResponse { article }))
    }

    async fn list_news_receipts(
        &self,
        request: Request<api::ListNewsReceiptsRequest>,
    ) -> Result<Response<api::ListNewsReceiptsResponse>, Status> {
        let (company, it) = (self.company(&request, &request.get_ref().company_id)?, request.into_inner());

        let article_id: ArticleId = id(&it.article_id)?;
        let pager = Pager::<(u32, AgentId)>::new(it.page_size, &it.page_token, PAGE_SIZES)?;
        let read = company.blocking(move |company| {
            let read = company.read(|base| {
                let news = base.article(&article_id)?.in_force(base.now);
                Ok(news.map(|it| (base.receipts(&it), it.due_at.is_some_and(|at| at <= base.now))))
            });
            read?.map_err(refused)
        });
        let (receipts, overdue) = read.await?.unwrap_or_default();
        let missing = receipts.missing.into_iter().map(|it| (it, 0, 0));
        let all = missing.chain(receipts.given.into_iter().map(|it| (it.agent_id, it.version, it.read_at.0)));
        let (page, next_page_token) =
            pager.sort(all, |(agent_id, version, _)| (u32::from(*version > 0), agent_id.clone()));
        let receipts = page.into_iter().map(|(agent_id, version, read_at_ms)| api::NewsReceipt {
            agent_id: agent_id.to_string(),
            read_at_ms,
            version,
            overdue: overdue && version == 0,
        });
        Ok(Response::new(api::ListNewsReceiptsResponse { receipts: receipts.collect(), next_page_token }))
    }

    async fn get_knowledge_usage(
        &self,
        request: Request<api::GetKnowledgeUsageRequest>,
    ) -> Result<Response<api::GetKnowledgeUsageResponse>, Status> {
        let (company, it) = (self.company(&request, &request.get_ref().company_id)?, request.into_inner());

        let read = company.blocking(move |company| {
            let period = company.read(|base| base.period(&it.first_date, &it.last_date))?.map_err(refused)?;
            let used = company.port.rows(|rows| period.usage(rows, &company.company_id))?;
            company.read(|base| {
                let views = used.into_iter().map(|it| api::ArticleUsage {
                    title: base
                        .article(&it.article_id)
                        .map(|it| it.latest().properties.title.clone())
                        .unwrap_or_default(),
                    article_id: it.article_id.to_string(),
                    opened_count: it.opened_count,
                    helpful_count: it.helpful_count,
                    unhelpful_count: it.unhelpful_count,
                });
                (views.collect(), base.failed_searches(&period))
            })
        });
        let ((articles, searches), keys) = (read.await?, &company.port.platform().keys);
        let mut opened = Vec::with_capacity(searches.len());
        for it in searches {
            let contact_id = it.contact_id.as_ref().map_or("", |it| it.as_str());
            if !keys.is_erased(company.company_id.as_str(), contact_id, it.searched_at) {
                opened.push((Box::pin(keys.open(&it.query)).await?, it.searched_at));
            }
        }
        let failed = count_failed_searches(opened).into_iter();
        let failed_searches =
            failed.map(|(query, (count, at))| api::FailedSearch { query, count, last_at_ms: at.0 }).collect();
        Ok(Response::new(api::GetKnowledgeUsageResponse {
            company_id: company.company_id.to_string(),
            articles,
            failed_searches,
        }))
    }
}
