//! What a company's agents see, kept in memory between requests.

use std::collections::BTreeMap;

use trunkline_model::kernel::rows::{Rows, read};
use trunkline_model::text::search_key;
use trunkline_model::vocabulary::{ArticleId, CompanyId, Timestamp};

use crate::article::Publication;
use crate::fold::key;

/// The published articles and news of a company.
#[derive(Debug, Default)]
pub struct Catalog {
    pub published: BTreeMap<ArticleId, Publication>,
    /// The news among them, for the polls of every agent's portal.
    news: Vec<ArticleId>,
    /// The others, sorted.
    titles: Vec<(String, ArticleId)>,
    change_count: u64,
    /// The next publication or expiry.
    changes_at: Option<Timestamp>,
}

impl Catalog {
    pub fn of(rows: &dyn Rows, company_id: &CompanyId, now: Timestamp) -> Self {
        let mut catalog = Self { change_count: change_count(rows, company_id), ..Self::default() };
        for article in crate::articles(rows, company_id) {
            let published = article.published(now);
            let dates =
                article.schedule().map(|(_, at)| at).chain(published.as_ref().and_then(|it| it.ends_at));
            catalog.changes_at = dates.filter(|at| *at > now).chain(catalog.changes_at).min();
            if let Some(it) = published {
                match it.properties().news {
                    Some(_) => catalog.news.push(it.article_id.clone()),
                    None => catalog.titles.push((search_key(&it.properties().title), it.article_id.clone())),
                }
                catalog.published.insert(it.article_id.clone(), it);
            }
        }
        catalog.titles.sort();
        catalog
    }

    /// Whether it has every change up to a [`change_count`], and no date has come since.
    pub fn is_current(&self, change_count: u64, now: Timestamp) -> bool {
        self.change_count >= change_count && self.changes_at.is_none_or(|at| now < at)
    }

    /// The articles without the news, each with its place in the order of titles.
    pub fn by_title(&self, after: Option<(&str, &str)>) -> impl Iterator<Item = (&str, &Publication)> {
        let first = self.titles.partition_point(|(title, id)| Some((title.as_str(), id.as_str())) <= after);
        self.titles[first..].iter().filter_map(|(title, id)| Some((title.as_str(), self.published.get(id)?)))
    }

    /// The important news whose receipts are due.
    pub fn holding_news(&self, now: Timestamp) -> impl Iterator<Item = &Publication> {
        self.news().filter(move |it| {
            it.properties().news.as_ref().is_some_and(|it| it.important)
                && it.due_at.is_some_and(|at| at <= now)
        })
    }

    pub fn news(&self) -> impl Iterator<Item = &Publication> {
        self.news.iter().filter_map(|it| self.published.get(it))
    }
}

/// How many versions and decisions a company has.
pub fn change_count(rows: &dyn Rows, company_id: &CompanyId) -> u64 {
    read(rows, &key::change_count(company_id)).unwrap_or(0)
}
