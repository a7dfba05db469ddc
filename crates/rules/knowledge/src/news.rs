//! The audience of news, its receipts, and the agents whose contacts it holds back.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_directory_rules::NEWS_HOLD_TIME;
use trunkline_model::facts::{Agent, ThreadFact};
use trunkline_model::kernel::rows::{Order, below, read};
use trunkline_model::vocabulary::{AgentId, ArticleId, Millis, Timestamp};

use crate::fold::key;
use crate::{KnowledgeBase, KnowledgeRejection as Rejection, Publication};

/// A hold is renewed this long before it would expire.
const RENEWED_BEFORE: Millis = Millis(NEWS_HOLD_TIME.0 / 3);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewsReceipt {
    pub agent_id: AgentId,
    pub version: u32,
    pub read_at: Timestamp,
}

trunkline_model::saved_records! { NewsReceipt { agent_id, version, read_at } }

/// The state of one news item's receipts.
#[derive(Debug, Default)]
pub struct NewsReceipts {
    /// Also of agents that have left the audience since.
    pub given: Vec<NewsReceipt>,
    pub missing: Vec<AgentId>,
}

/// What the directory has to be told, so that routing holds back the contacts of the right agents.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct HoldChange {
    pub held: Vec<AgentId>,
    pub released: Vec<AgentId>,
}

impl KnowledgeBase<'_> {
    /// Whether an agent may read the company's articles.
    pub fn open_to(self, agent_id: &AgentId) -> bool {
        self.directory.works_for(agent_id, self.company_id, self.now)
    }

    /// Whether an agent to which the knowledge base is open has to confirm the news.
    pub fn addresses(self, news: &Publication, agent_id: &AgentId) -> bool {
        self.directory.agent(agent_id, self.now).is_some_and(|it| self.in_audience(news, it, self.now))
    }

    /// The agent's receipt, if it counts for this version.
    pub fn receipt(self, news: &Publication, agent_id: &AgentId) -> Option<NewsReceipt> {
        let receipt: NewsReceipt = read(self.rows, &key::receipt(&news.article_id, agent_id))?;
        (receipt.version >= news.receipt_version_min).then_some(receipt)
    }

    /// News that has ended keeps the audience of its last moment, so later agents change no figure.
    pub fn receipts(self, news: &Publication) -> NewsReceipts {
        let mut given: Vec<NewsReceipt> =
            below(self.rows, &key::receipts(&news.article_id), Order::Ascending, usize::MAX);
        given.retain(|it| it.version >= news.receipt_version_min);
        let readers: BTreeSet<&AgentId> = given.iter().map(|it| &it.agent_id).collect();
        let at = news.ends_at.map_or(self.now, |at| at.min(self.now));
        let agents = self.directory.agents_working_for(self.company_id, at).into_iter();
        let missing = agents.filter(|it| !readers.contains(&it.agent_id) && self.in_audience(news, it, at));
        let missing = missing.map(|it| it.agent_id.clone()).collect();
        NewsReceipts { given, missing }
    }

    /// `version` is the one that the agent has read. `login` is empty for an operator's key, as of a custom agent desktop.
    pub fn confirm(
        self,
        article_id: ArticleId,
        version: u32,
        agent_id: AgentId,
        login: &str,
    ) -> Result<Option<ThreadFact>, Rejection> {
        let news = self.published_for(&article_id, &agent_id, login)?;
        if !self.addresses(&news, &agent_id) {
            return Err(Rejection::NotInAudience);
        }
        if !(news.receipt_version_min..=news.version.version).contains(&version) {
            return Err(Rejection::ArticleChanged(news.version.version));
        }
        let (company_id, first) = (self.company_id.clone(), self.receipt(&news, &agent_id).is_none());
        Ok(first.then_some(ThreadFact::NewsRead { company_id, article_id, version, agent_id }))
    }

    /// Compares the agents that are overdue with important news with the holds in the directory.
    pub fn hold_change(self, overdue: BTreeSet<AgentId>) -> HoldChange {
        let holds: BTreeMap<&AgentId, Timestamp> =
            self.directory.news_holds(self.company_id, self.now).collect();
        let released = holds.keys().filter(|it| !overdue.contains(**it)).map(|it| (*it).clone()).collect();
        // Each report makes routing rebuild its pools, so all holds are renewed together.
        let due = overdue.iter().any(|it| holds.get(it).is_none_or(|at| *at - RENEWED_BEFORE <= self.now));
        HoldChange { held: if due { overdue.into_iter().collect() } else { Vec::new() }, released }
    }

    /// The article on which a login acts as an agent. A supervisor's receipt for an agent would prove nothing.
    pub(crate) fn published_for(
        self,
        article_id: &ArticleId,
        agent_id: &AgentId,
        login: &str,
    ) -> Result<Publication, Rejection> {
        if !self.open_to(agent_id) {
            return Err(Rejection::UnknownArticle);
        }
        let published = self.published(article_id)?;
        self.directory
            .acts_as_agent(login, agent_id, self.now)
            .then_some(published)
            .ok_or(Rejection::NotTheAgent)
    }

    fn in_audience(self, news: &Publication, agent: &Agent, at: Timestamp) -> bool {
        let Some(terms) = &news.properties().news else { return false };
        let qualified = |queue_id| self.directory.qualified_for(agent, queue_id, at);
        self.directory.is_in_cell(self.company_id, agent.cell, at)
            && (terms.queue_ids.is_empty() || terms.queue_ids.iter().any(qualified))
    }
}
