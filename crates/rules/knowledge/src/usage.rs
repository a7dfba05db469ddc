//! Which articles agents use, and which of their searches find nothing.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use jiff::ToSpan as _;
use jiff::civil::Date;
use trunkline_model::facts::calendar::{day_of, parse_date};
use trunkline_model::facts::{ArticleUse, Meta, ThreadFact};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, below, between, end_of, read, write};
use trunkline_model::vocabulary::{
    AgentId, ArticleId, CompanyId, ContactId, Millis, SEALED_PREFIX, Timestamp,
};

use crate::fold::key;
use crate::{KnowledgeBase, KnowledgeRejection as Rejection};

const PERIOD_DAY_COUNT_MAX: i32 = 366;
const REMEMBERED_USE_COUNT_MAX: usize = 50;
const LISTED_COUNT_MAX: usize = 200;
/// How many failed searches a report reads.
const SEARCH_COUNT_MAX: usize = 5_000;
/// As long as the key that seals the query.
const SEARCH_KEPT_FOR: Millis = Millis::from_secs(30 * 86_400);
const QUERY_LEN_MAX: usize = 100;
/// A word with more digits may be a customer's number. A year or an error code has no more.
const DIGIT_COUNT_MAX: usize = 4;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ArticleUsage {
    pub article_id: ArticleId,
    pub opened_count: u32,
    pub helpful_count: u32,
    pub unhelpful_count: u32,
}

/// What an agent did with an article on the last day with it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct LastUse {
    date: String,
    /// The latest contacts, each with whether the use was a rating.
    uses: Vec<(Option<ContactId>, bool)>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FailedSearch {
    key: String,
    /// Sealed.
    pub query: String,
    pub contact_id: Option<ContactId>,
    pub searched_at: Timestamp,
}

trunkline_model::saved_records! {
    ArticleUsage { article_id, opened_count, helpful_count, unhelpful_count }
    LastUse { date, uses }
    FailedSearch { key, query, contact_id, searched_at }
}

/// Whole days of the operator's time zone.
#[derive(Debug, Clone)]
pub struct UsagePeriod {
    first: Date,
    last: Date,
}

pub(crate) fn fold(rows: &mut dyn RowsMut, meta: &Meta, fact: &ThreadFact) {
    match fact {
        ThreadFact::ArticleUsed { company_id, article_id, agent_id, contact_id, kind, date } => {
            let (usage_key, last_key) = (
                format!("{}{article_id}", key::usage(company_id, date)),
                key::last_use(article_id, agent_id),
            );
            let mut usage = read(rows, &usage_key).unwrap_or_else(|| ArticleUsage::none(article_id));
            let mut last = LastUse::on(read(rows, &last_key), date);
            last.uses.insert(0, (contact_id.clone(), *kind != ArticleUse::Opened));
            last.uses.truncate(REMEMBERED_USE_COUNT_MAX);
            *match kind {
                ArticleUse::Opened => &mut usage.opened_count,
                ArticleUse::Helpful => &mut usage.helpful_count,
                ArticleUse::Unhelpful => &mut usage.unhelpful_count,
            } += 1;
            write(rows, &usage_key, &usage);
            write(rows, &last_key, &last);
        }
        ThreadFact::ArticleSearchFailed { company_id, contact_id, query, date } => {
            let (prefix, searched_at) = (key::failed_searches(company_id), meta.occurred_at);
            // Two for each new one, so that the outdated rows run out.
            for oldest in below::<FailedSearch>(rows, &prefix, Order::Ascending, 2) {
                if oldest.searched_at + SEARCH_KEPT_FOR <= searched_at {
                    rows.remove(&oldest.key);
                }
            }
            let key = format!("{prefix}{date}/{:020}", meta.sequence);
            write(
                rows,
                &key.clone(),
                &FailedSearch { key, query: query.clone(), contact_id: contact_id.clone(), searched_at },
            );
        }
        // The caller passes no other fact.
        _ => {}
    }
}

impl KnowledgeBase<'_> {
    /// An agent counts once for each contact, and otherwise once a day.
    pub fn use_article(
        self,
        article_id: ArticleId,
        agent_id: AgentId,
        contact_id: Option<ContactId>,
        kind: ArticleUse,
        login: &str,
    ) -> Result<Option<ThreadFact>, Rejection> {
        self.published_for(&article_id, &agent_id, login)?;
        let (company_id, date) = (self.company_id.clone(), self.today().to_string());
        let last = read(self.rows, &key::last_use(&article_id, &agent_id));
        let repeated =
            LastUse::on(last, &date).uses.contains(&(contact_id.clone(), kind != ArticleUse::Opened));
        Ok((!repeated).then_some(ThreadFact::ArticleUsed {
            company_id,
            article_id,
            agent_id,
            contact_id,
            kind,
            date,
        }))
    }

    /// `query` is the sealed result of [`reportable_query`].
    pub fn search_failed(self, query: String, contact_id: Option<ContactId>) -> ThreadFact {
        let (company_id, date) = (self.company_id.clone(), self.today().to_string());
        ThreadFact::ArticleSearchFailed { company_id, contact_id, query, date }
    }

    /// Empty dates give the 30 days that end today.
    pub fn period(self, first_date: &str, last_date: &str) -> Result<UsagePeriod, Rejection> {
        let day =
            |text: &str, default: Date| if text.is_empty() { Some(default) } else { parse_date(text).ok() };
        let days = day(last_date, self.today()).and_then(|last| {
            let first = day(first_date, last.saturating_sub(29.days()))?;
            (0..PERIOD_DAY_COUNT_MAX).contains(&first.until(last).ok()?.get_days()).then_some((first, last))
        });
        let (first, last) = days.ok_or(Rejection::BadPeriod(PERIOD_DAY_COUNT_MAX))?;
        Ok(UsagePeriod { first, last })
    }

    /// The period's last failed searches, newest first.
    pub fn failed_searches(self, period: &UsagePeriod) -> Vec<FailedSearch> {
        let prefix = key::failed_searches(self.company_id);
        let [from, to] = [period.first, period.last].map(|date| format!("{prefix}{date}/"));
        let mut searches: Vec<FailedSearch> =
            between(self.rows, &from, &end_of(&to), Order::Descending, SEARCH_COUNT_MAX);
        searches.retain(|it| self.now < it.searched_at + SEARCH_KEPT_FOR);
        searches
    }

    fn today(self) -> Date {
        day_of(self.now, self.directory.operator(self.now).map_or("UTC", |it| &it.time_zone))
    }
}

impl UsagePeriod {
    /// The articles that were opened most.
    pub fn usage(&self, rows: &dyn Rows, company_id: &CompanyId) -> Vec<ArticleUsage> {
        let dates = self.first.series(1.day()).take_while(|it| *it <= self.last);
        let of_date = |it: Date| {
            below::<ArticleUsage>(
                rows,
                &key::usage(company_id, &it.to_string()),
                Order::Ascending,
                usize::MAX,
            )
        };
        let mut sums = BTreeMap::new();
        for day in dates.flat_map(of_date) {
            let sum =
                sums.entry(day.article_id.clone()).or_insert_with(|| ArticleUsage::none(&day.article_id));
            sum.opened_count += day.opened_count;
            sum.helpful_count += day.helpful_count;
            sum.unhelpful_count += day.unhelpful_count;
        }
        let mut sums: Vec<ArticleUsage> = sums.into_values().collect();
        sums.sort_by_key(|it| Reverse(it.opened_count));
        sums.truncate(LISTED_COUNT_MAX);
        sums
    }
}

/// What a report may keep of a query: its words in lower case, without e-mail addresses and long numbers.
pub fn reportable_query(query: &str) -> Option<String> {
    let digit_count = |text: &str| text.chars().filter(|it| it.is_numeric()).count();
    // A telephone number is often typed in groups.
    let digits_allowed = digit_count(query) <= DIGIT_COUNT_MAX;
    // Without a key store the text stays clear, and must not look sealed.
    let plain = query.replace(SEALED_PREFIX, " ").to_lowercase();
    let words =
        plain.split_whitespace().filter(|it| !it.contains('@') && (digits_allowed || digit_count(it) == 0));
    let kept: String = words.collect::<Vec<_>>().join(" ").chars().take(QUERY_LEN_MAX).collect();
    kept.chars().any(char::is_alphanumeric).then_some(kept)
}

/// The most frequent of the opened queries, each with its count and its last time. An erased query is empty.
pub fn count_failed_searches(searches: Vec<(String, Timestamp)>) -> Vec<(String, (u32, Timestamp))> {
    let mut counts: BTreeMap<String, (u32, Timestamp)> = BTreeMap::new();
    for (query, at) in searches.into_iter().filter(|(query, _)| !query.is_empty()) {
        let (count, last_at) = counts.entry(query).or_default();
        (*count, *last_at) = (*count + 1, at.max(*last_at));
    }
    let mut counts: Vec<_> = counts.into_iter().collect();
    counts.sort_by_key(|(_, it)| Reverse(*it));
    counts.truncate(LISTED_COUNT_MAX);
    counts
}

impl ArticleUsage {
    fn none(article_id: &ArticleId) -> Self {
        Self { article_id: article_id.clone(), opened_count: 0, helpful_count: 0, unhelpful_count: 0 }
    }
}

impl LastUse {
    fn on(stored: Option<Self>, date: &str) -> Self {
        stored
            .filter(|it| it.date == date)
            .unwrap_or_else(|| Self { date: date.to_owned(), uses: Vec::new() })
    }
}
