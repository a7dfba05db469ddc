//! Each company's catalog and search index, in memory for one tenure. They are built from the rows.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::Notify;
use tonic::Status;
use trunkline_articles::plain_text;
use trunkline_channels_api::v1::ArticleHit;
use trunkline_knowledge_rules::{Catalog, body, change_count};
use trunkline_model::kernel::rows::Rows;
use trunkline_model::vocabulary::{ArticleId, CompanyId};
use trunkline_ranking::{Document, RankedIndex, excerpt};
use trunkline_runtime_host::cell_host::request::invalid;

use super::CompanyPort;
use crate::port::Port;

const QUERY_LEN_MAX: usize = 2_000;
const HIT_COUNT_MAX: usize = 10;

#[derive(Default)]
pub(crate) struct KnowledgeCache {
    companies: Mutex<BTreeMap<CompanyId, Arc<CompanyCache>>>,
    /// Wakes the worker that reports holds.
    pub(super) news_changed: Notify,
}

#[derive(Default)]
struct CompanyCache {
    catalog: Mutex<Arc<Catalog>>,
    /// Searches wait for a long build here, and not each on a thread.
    index: Arc<tokio::sync::Mutex<ArticleIndex>>,
}

#[derive(Default)]
struct ArticleIndex {
    ranked: RankedIndex,
    /// What is indexed.
    catalog: Arc<Catalog>,
}

impl ArticleIndex {
    /// Reads only the articles that have changed.
    fn update(&mut self, rows: &dyn Rows, catalog: &Arc<Catalog>) {
        if Arc::ptr_eq(&self.catalog, catalog) {
            return;
        }
        let (before, after) = (&self.catalog.published, &catalog.published);
        before.keys().filter(|it| !after.contains_key(it)).for_each(|it| self.ranked.remove(it.as_str()));
        for (article_id, it) in
            after.iter().filter(|(id, it)| before.get(id).is_none_or(|old| old.version != it.version))
        {
            let (text, properties) =
                (plain_text(&body(rows, article_id, it.version.version)), it.properties());
            let document = Document {
                language: &properties.language,
                title: &properties.title,
                keywords: &properties.keywords,
                text: &text,
            };
            self.ranked.insert(article_id.as_str(), &document);
        }
        self.catalog = Arc::clone(catalog);
    }
}

/// Builds the indexes at the start of a tenure, so that an agent's first search need not.
pub(crate) async fn build_indexes(port: Port) {
    for company in CompanyPort::all(&port).unwrap_or_default() {
        // The next search builds what fails here.
        company.search("", "").await.ok();
    }
}

impl CompanyPort {
    /// Blocks after a change, while it reads the company's articles without their texts.
    pub(super) fn catalog(&self) -> Result<Arc<Catalog>, Status> {
        let (cache, now) = (self.cache(), self.port.platform().clock.now());
        // Read before the wait, so that during an import all waiting requests share one new catalog.
        let change_count = self.port.rows(|rows| change_count(rows, &self.company_id))?;
        let mut catalog = cache.catalog.lock();
        if !catalog.is_current(change_count, now) {
            *catalog = Arc::new(self.port.rows(|rows| Catalog::of(rows, &self.company_id, now))?);
        }
        Ok(Arc::clone(&catalog))
    }

    pub(super) async fn search(&self, query: &str, language: &str) -> Result<Vec<ArticleHit>, Status> {
        if query.chars().count() > QUERY_LEN_MAX {
            return Err(invalid("BAD_QUERY", format!("the query is longer than {QUERY_LEN_MAX} characters")));
        }
        let (query, language) = (query.to_owned(), language.to_ascii_lowercase());
        let mut guard = Arc::clone(&self.cache().index).lock_owned().await;
        self.blocking(move |company| {
            let catalog = company.catalog()?;
            // A failed read gives empty texts, so the index is kept only after a complete update.
            let mut index = std::mem::take(&mut *guard);
            company.port.rows(|rows| index.update(rows, &catalog))?;
            let found = index.ranked.search(
                &query,
                Some(language.as_str()).filter(|it| !it.is_empty()),
                HIT_COUNT_MAX,
            );
            *guard = index;
            drop(guard);
            let hit = |rows: &dyn Rows, article_id: String| {
                let it = catalog.published.get(&ArticleId::parse(&article_id).ok()?)?;
                let (version, properties) = (it.version.version, it.properties());
                Some(ArticleHit {
                    article_id,
                    company_id: company.company_id.to_string(),
                    version,
                    title: properties.title.clone(),
                    language: properties.language.clone(),
                    news: properties.news.is_some(),
                    excerpt: excerpt(
                        &plain_text(&body(rows, &it.article_id, version)),
                        &properties.language,
                        &query,
                    ),
                })
            };
            Ok(company.port.rows(|rows| found.into_iter().filter_map(|it| hit(rows, it)).collect())?)
        })
        .await
    }

    fn cache(&self) -> Arc<CompanyCache> {
        Arc::clone(self.port.knowledge().companies.lock().entry(self.company_id.clone()).or_default())
    }
}
