//! The parts of the facts about articles and news.

use crate::vocabulary::{Millis, QueueId, Timestamp};

/// A version of an article, without its text.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ArticleProperties {
    pub title: String,
    /// A language tag in lower case.
    pub language: String,
    pub keywords: String,
    pub publish_at: Option<Timestamp>,
    pub expires_at: Option<Timestamp>,
    /// The version takes the article away from the agents.
    pub archived: bool,
    pub news: Option<NewsTerms>,
}

/// Which agents confirm that they have read news, and by when.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NewsTerms {
    /// Without any, the audience is every agent of the company.
    pub queue_ids: Vec<QueueId>,
    /// Counted from the publication, so that a late approval leaves the agents their time.
    pub confirm_within_ms: Millis,
    /// An agent whose receipt is overdue gets no contact of the company.
    pub important: bool,
    /// The receipts of earlier versions no longer count.
    pub confirm_again: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ArticleUse {
    Opened,
    Helpful,
    Unhelpful,
}
