//! Saves, imports and approves the versions of articles.

use sha2::{Digest as _, Sha256};
use trunkline_model::facts::{ApprovalScope, ArticleProperties, ProposalOutcome, ThreadFact};
use trunkline_model::kernel::rows::read;
use trunkline_model::vocabulary::{ArticleId, CompanyId, Millis, Timestamp};

use crate::article::{ArticleRecord, VersionRecord};
use crate::fold::key;
use crate::{KnowledgeBase, KnowledgeRejection as Rejection};

const TITLE_LEN_MAX: usize = 200;
const KEYWORDS_LEN_MAX: usize = 500;
const REASON_LEN_MAX: usize = 500;
const BODY_BYTES_MAX: usize = 100_000;
const CONFIRMATION_TIME_MAX: Millis = Millis::from_secs(30 * 86_400);
/// The end of the year 9999.
const DATE_MAX: Timestamp = Timestamp(253_402_300_799_999);
const ARTICLE_COUNT_MAX: u32 = 10_000;
pub(crate) const VERSION_COUNT_MAX: usize = 1_000;

/// A version as its author sends it.
#[derive(Debug, Clone)]
pub struct ArticleDraft {
    pub article_id: ArticleId,
    pub properties: ArticleProperties,
    pub body: String,
    pub author: String,
}

/// The id of a new article. `source` is the id of its command or the path of its file, so a repeat finds the same article.
pub fn article_id_of(company_id: &CompanyId, source: &str) -> ArticleId {
    let digest = Sha256::digest(format!("{company_id}\n{source}"));
    let name: String = digest.iter().take(12).map(|byte| format!("{byte:02x}")).collect();
    ArticleId::from_name(&name).expect("hex digits are of the alphabet of ids")
}

pub fn check_body(body: &str) -> Result<(), Rejection> {
    (body.len() <= BODY_BYTES_MAX).then_some(()).ok_or(Rejection::LongBody(BODY_BYTES_MAX))
}

impl KnowledgeBase<'_> {
    /// Whether the company approves every version.
    pub fn approval_required(self) -> bool {
        let company = self.directory.last_company(self.company_id, self.now);
        company.is_some_and(|it| it.approvals.contains(&ApprovalScope::Articles))
    }

    /// `base_version` is the latest version that the author has read, or zero for a new article.
    pub fn save(self, draft: ArticleDraft, base_version: u32) -> Result<Option<ThreadFact>, Rejection> {
        let draft = self.checked(draft)?;
        let Ok(article) = self.article(&draft.article_id) else {
            return if base_version == 0 {
                self.revise(None, draft, false)
            } else {
                Err(Rejection::UnknownArticle)
            };
        };
        // A retry finds its own version.
        if base_version != article.latest_version && !self.equals(&draft, article.latest()) {
            return Err(Rejection::ArticleChanged(article.latest_version));
        }
        self.revise(Some(&article), draft, false)
    }

    /// Saves the title, language, keywords and text of a file. An unchanged file leaves the edits since its last import alone.
    pub fn import(self, draft: ArticleDraft) -> Result<Option<ThreadFact>, Rejection> {
        let mut draft = self.checked(draft)?;
        let Ok(article) = self.article(&draft.article_id) else { return self.revise(None, draft, true) };
        let with_dates_of = |it: &VersionRecord| {
            let ArticleProperties { title, language, keywords, .. } = draft.properties.clone();
            let keywords = if keywords.is_empty() { it.properties.keywords.clone() } else { keywords };
            ArticleProperties { title, language, keywords, ..it.properties.clone() }
        };
        let unchanged = article.versions.iter().rfind(|it| it.imported).is_some_and(|it| {
            with_dates_of(it) == it.properties
                && crate::body(self.rows, &draft.article_id, it.version) == draft.body
        });
        if unchanged {
            return Ok(None);
        }
        draft.properties = with_dates_of(article.latest());
        self.revise(Some(&article), draft, true)
    }

    /// Approves, rejects or overrides the latest version. A rejected one can still be approved.
    pub fn decide(
        self,
        article_id: ArticleId,
        version: u32,
        outcome: ProposalOutcome,
        reason: &str,
        author: String,
    ) -> Result<Option<ThreadFact>, Rejection> {
        let (article, reason) = (self.article(&article_id)?, reason.trim().to_owned());
        if reason.chars().count() > REASON_LEN_MAX
            || (reason.is_empty() && outcome != ProposalOutcome::Approved)
        {
            return Err(Rejection::BadReason(REASON_LEN_MAX));
        }
        if version != article.latest_version {
            return Err(Rejection::ArticleChanged(article.latest_version));
        }
        let company_id = self.company_id.clone();
        match article.latest().outcome {
            Some(earlier) if earlier == outcome => Ok(None),
            None | Some(ProposalOutcome::Rejected) => Ok(Some(ThreadFact::ArticleVersionDecided {
                company_id,
                article_id,
                version,
                outcome,
                author,
                reason,
            })),
            Some(_) => Err(Rejection::NotPending),
        }
    }

    fn revise(
        self,
        article: Option<&ArticleRecord>,
        draft: ArticleDraft,
        imported: bool,
    ) -> Result<Option<ThreadFact>, Rejection> {
        let company_id = self.company_id.clone();
        if let Some(article) = article {
            let latest = article.latest();
            if latest.properties.news.is_some() != draft.properties.news.is_some() {
                return Err(Rejection::KindChanged);
            }
            if self.equals(&draft, latest) {
                return Ok(None);
            }
            if article.schedule().next().is_some_and(|(approved, _)| self.equals(&draft, approved)) {
                return Ok(Some(ThreadFact::ArticleVersionDecided {
                    company_id,
                    article_id: draft.article_id,
                    version: latest.version,
                    outcome: ProposalOutcome::Withdrawn,
                    author: draft.author,
                    reason: String::new(),
                }));
            }
            let archives = draft.properties.archived && !latest.properties.archived;
            if article.versions.len() >= VERSION_COUNT_MAX + usize::from(archives) {
                return Err(Rejection::TooManyVersions(VERSION_COUNT_MAX));
            }
        } else if read(self.rows, &key::article_count(&company_id)).unwrap_or(0_u32) >= ARTICLE_COUNT_MAX {
            return Err(Rejection::TooManyArticles(ARTICLE_COUNT_MAX));
        }
        let ArticleDraft { article_id, properties, body, author } = draft;
        // Held contacts cost the company its service level, so that needs its consent.
        let holds_contacts = !properties.archived && properties.news.as_ref().is_some_and(|it| it.important);
        Ok(Some(ThreadFact::ArticleRevised {
            company_id,
            article_id,
            version: article.and_then(|it| it.versions.last()).map_or(1, |it| it.version + 1),
            properties,
            body,
            author,
            imported,
            approval_required: holds_contacts || self.approval_required(),
        }))
    }

    fn equals(self, draft: &ArticleDraft, stored: &VersionRecord) -> bool {
        draft.properties == stored.properties
            && draft.body == crate::body(self.rows, &draft.article_id, stored.version)
    }

    /// The draft in the one form in which it is stored and compared.
    fn checked(self, mut draft: ArticleDraft) -> Result<ArticleDraft, Rejection> {
        check_body(&draft.body)?;
        draft.body = draft.body.replace("\r\n", "\n").trim_start_matches('\n').trim_end().to_owned();
        if draft.body.is_empty() {
            return Err(Rejection::EmptyBody);
        }
        let it = &mut draft.properties;
        (it.title, it.keywords) = (one_line(&it.title), one_line(&it.keywords));
        it.language = it.language.trim().to_ascii_lowercase().replace('_', "-");
        if !(1..=TITLE_LEN_MAX).contains(&it.title.chars().count()) {
            return Err(Rejection::BadTitle(TITLE_LEN_MAX));
        }
        if it.keywords.chars().count() > KEYWORDS_LEN_MAX {
            return Err(Rejection::BadKeywords(KEYWORDS_LEN_MAX));
        }
        if !is_language_tag(&it.language) {
            return Err(Rejection::BadLanguage);
        }
        let in_range =
            it.publish_at.iter().chain(&it.expires_at).all(|at| (Timestamp(1)..=DATE_MAX).contains(at));
        if !in_range || it.publish_at.zip(it.expires_at).is_some_and(|(from, to)| to <= from) {
            return Err(Rejection::BadDates);
        }
        if let Some(news) = &mut it.news {
            if !(Millis::ZERO..=CONFIRMATION_TIME_MAX).contains(&news.confirm_within_ms) {
                return Err(Rejection::BadConfirmationTime);
            }
            news.queue_ids.sort();
            news.queue_ids.dedup();
            let company_of =
                |queue_id| self.directory.last_queue(queue_id, self.now).map(|it| &it.company_id);
            if let Some(unknown) = news.queue_ids.iter().find(|it| company_of(it) != Some(self.company_id)) {
                return Err(Rejection::UnknownQueue(unknown.clone()));
            }
        }
        Ok(draft)
    }
}

fn one_line(text: &str) -> String {
    let words = text.split(|it: char| it.is_whitespace() || it.is_control()).filter(|it| !it.is_empty());
    words.collect::<Vec<_>>().join(" ")
}

/// The shape of RFC 5646, whose section 4.4.1 asks for room for 35 characters.
fn is_language_tag(tag: &str) -> bool {
    let mut parts = tag.split('-');
    let primary = parts.next().unwrap_or_default();
    tag.len() <= 35
        && (2..=3).contains(&primary.len())
        && primary.bytes().all(|it| it.is_ascii_lowercase())
        && parts.all(|it| (1..=8).contains(&it.len()) && it.bytes().all(|it| it.is_ascii_alphanumeric()))
}
