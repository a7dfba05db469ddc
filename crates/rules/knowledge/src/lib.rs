//! The rules of a company's knowledge base: articles, news and their use (docs/configure/knowledge.md, ADR 0106).
//!
//! Channels folds the facts into its rows. A command is a method of [`KnowledgeBase`] that returns the fact to record, if any.

mod article;
mod catalog;
mod fold;
mod news;
mod rejection;
mod revise;
#[cfg(test)]
mod tests;
mod usage;

use trunkline_directory_rules::Directory;
use trunkline_model::kernel::rows::{Order, Rows, below, read};
use trunkline_model::vocabulary::{ArticleId, CompanyId, Timestamp};

pub use crate::article::{ArticleRecord, Publication, VersionRecord, VersionState};
pub use crate::catalog::{Catalog, change_count};
pub use crate::fold::fold;
use crate::fold::key;
pub use crate::news::{HoldChange, NewsReceipt, NewsReceipts};
pub use crate::rejection::KnowledgeRejection;
pub use crate::revise::{ArticleDraft, article_id_of, check_body};
pub use crate::usage::{ArticleUsage, FailedSearch, UsagePeriod, count_failed_searches, reportable_query};

/// One company's knowledge base at an instant.
#[derive(Clone, Copy)]
pub struct KnowledgeBase<'a> {
    pub rows: &'a dyn Rows,
    pub directory: &'a Directory,
    pub company_id: &'a CompanyId,
    pub now: Timestamp,
}

impl KnowledgeBase<'_> {
    pub fn article(self, article_id: &ArticleId) -> Result<ArticleRecord, KnowledgeRejection> {
        read(self.rows, &key::article(self.company_id, article_id)).ok_or(KnowledgeRejection::UnknownArticle)
    }

    /// The version that agents see.
    pub fn published(self, article_id: &ArticleId) -> Result<Publication, KnowledgeRejection> {
        self.article(article_id)?.published(self.now).ok_or(KnowledgeRejection::UnknownArticle)
    }
}

/// A company's articles and news, by id.
pub fn articles(rows: &dyn Rows, company_id: &CompanyId) -> Vec<ArticleRecord> {
    below(rows, &key::articles(company_id), Order::Ascending, usize::MAX)
}

/// The Markdown of a version.
pub fn body(rows: &dyn Rows, article_id: &ArticleId, version: u32) -> String {
    read(rows, &key::body(article_id, version)).unwrap_or_default()
}
