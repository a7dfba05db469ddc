//! Why a request about the knowledge base is refused.

use trunkline_model::vocabulary::QueueId;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KnowledgeRejection {
    #[error("there is no such article")]
    UnknownArticle,
    #[error("the article is at version {0} now: read it again")]
    ArticleChanged(u32),
    #[error("the title needs 1 to {0} characters")]
    BadTitle(usize),
    #[error("the article needs a text")]
    EmptyBody,
    #[error("the text is longer than {0} bytes: split the article")]
    LongBody(usize),
    #[error("the keywords are longer than {0} characters")]
    BadKeywords(usize),
    #[error("the language must be a tag such as en, de or pt-BR")]
    BadLanguage,
    #[error("the dates must be in the years 1970 to 9999, and the expiry after the publication")]
    BadDates,
    #[error("the time to confirm news is at most 30 days")]
    BadConfirmationTime,
    #[error("the company has no queue {0}")]
    UnknownQueue(QueueId),
    #[error("news cannot become an article, nor an article news")]
    KindChanged,
    #[error("a company has at most {0} articles and news items")]
    TooManyArticles(u32),
    #[error("an article has at most {0} versions: archive it, and write a new one")]
    TooManyVersions(usize),
    #[error("this version does not wait for approval")]
    NotPending,
    #[error("the reason needs 1 to {0} characters")]
    BadReason(usize),
    #[error("this is no news for the agent")]
    NotInAudience,
    #[error("only the agent can confirm news or rate an article")]
    NotTheAgent,
    #[error("the period needs two days as YYYY-MM-DD, in order and at most {0} days long")]
    BadPeriod(i32),
}

impl KnowledgeRejection {
    pub const fn code(&self) -> &'static str {
        match self {
            Self::UnknownArticle => "UNKNOWN_ARTICLE",
            Self::ArticleChanged(_) => "ARTICLE_CHANGED",
            Self::BadTitle(_) => "BAD_TITLE",
            Self::EmptyBody | Self::LongBody(_) => "BAD_BODY",
            Self::BadKeywords(_) => "BAD_KEYWORDS",
            Self::BadLanguage => "BAD_LANGUAGE",
            Self::BadDates => "BAD_DATES",
            Self::BadConfirmationTime => "BAD_CONFIRMATION_TIME",
            Self::UnknownQueue(_) => "UNKNOWN_QUEUE",
            Self::KindChanged => "KIND_CHANGED",
            Self::TooManyArticles(_) => "TOO_MANY_ARTICLES",
            Self::TooManyVersions(_) => "TOO_MANY_VERSIONS",
            Self::NotPending => "NOT_PENDING",
            Self::BadReason(_) => "BAD_REASON",
            Self::NotInAudience => "NOT_IN_AUDIENCE",
            Self::NotTheAgent => "NOT_THE_AGENT",
            Self::BadPeriod(_) => "BAD_PERIOD",
        }
    }
}
