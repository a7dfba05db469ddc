//! Holds for overdue news: an agent gets no contact of a company until the agent confirms its important news.
//!
//! Channels reports the holds and renews them. They expire, so that an outage of channels, where agents confirm news, keeps no caller
//! waiting for long. A snapshot drops expired records, so holds are no part of the state hash.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::DirectoryFact;
use trunkline_model::vocabulary::{AgentId, CompanyId, Millis, Timestamp};

use super::Directory;

/// How long a hold lasts unless it is renewed.
pub const NEWS_HOLD_TIME: Millis = Millis::from_secs(15 * 60);

/// The expiry of each hold, by company and agent.
#[derive(Debug, Clone, Default)]
pub(super) struct NewsHolds(BTreeMap<CompanyId, BTreeMap<AgentId, Timestamp>>);

impl NewsHolds {
    pub(super) fn change(
        &mut self,
        company_id: &CompanyId,
        held: &[AgentId],
        released: &[AgentId],
        expires_at: Timestamp,
    ) {
        let (holds, recorded_at) =
            (self.0.entry(company_id.clone()).or_default(), expires_at - NEWS_HOLD_TIME);
        holds.retain(|_, expiry| *expiry > recorded_at);
        holds.extend(held.iter().map(|it| (it.clone(), expires_at)));
        for agent_id in released {
            holds.remove(agent_id);
        }
    }

    pub(super) fn next_expiry_after(&self, at: Timestamp) -> Option<Timestamp> {
        self.0.values().flat_map(BTreeMap::values).copied().filter(|it| *it > at).min()
    }
}

impl Directory {
    /// Whether a company's new contacts are held back from an agent. Past holds are not kept, so `at` is the present.
    pub fn held_for_news(&self, agent_id: &AgentId, company_id: &CompanyId, at: Timestamp) -> bool {
        self.news_holds.0.get(company_id).and_then(|it| it.get(agent_id)).is_some_and(|expiry| at < *expiry)
    }

    /// The held agents of a company, by id, each with the expiry of the hold.
    pub fn news_holds(
        &self,
        company_id: &CompanyId,
        at: Timestamp,
    ) -> impl Iterator<Item = (&AgentId, Timestamp)> + use<'_> {
        let holds = self.news_holds.0.get(company_id).into_iter().flatten();
        holds.map(|(agent_id, expiry)| (agent_id, *expiry)).filter(move |(_, expiry)| at < *expiry)
    }

    /// The fact that begins, renews and ends holds; `None` when there is nothing to change. An agent in both sets is released.
    pub fn change_news_holds(
        &self,
        now: Timestamp,
        company_id: CompanyId,
        mut held: BTreeSet<AgentId>,
        mut released: BTreeSet<AgentId>,
    ) -> Option<DirectoryFact> {
        self.last_company(&company_id, now)?;
        held.retain(|it| self.agent(it, now).is_some() && !released.contains(it));
        released.retain(|it| self.held_for_news(it, &company_id, now));
        (!held.is_empty() || !released.is_empty()).then(|| DirectoryFact::NewsHoldsChanged {
            company_id,
            held_agent_ids: Vec::from_iter(held),
            released_agent_ids: Vec::from_iter(released),
            expires_at: now + NEWS_HOLD_TIME,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_model::samples::{self, id};
    use trunkline_model::vocabulary::Cell;

    #[test]
    fn a_hold_lasts_until_its_release_or_expiry_and_concerns_only_the_routing_of_its_cell() {
        let (mut it, aurora) = (Directory::default(), id::<CompanyId>("cmp_aurora"));
        it.take(&samples::revision(1, 0));
        it.take(&DirectoryFact::CompanyDefined(samples::company("aurora")));
        ["anna", "ben"].iter().for_each(|name| it.take(&DirectoryFact::AgentDefined(samples::agent(name))));
        let unconcerned = |it: &Directory| {
            (it.state_hash(), it.configured_revision, it.change_count(), it.change_count_in(Cell(1)))
        };
        let before = unconcerned(&it);
        let ids = |names: &str| names.split_whitespace().map(|it| id(&format!("agt_{it}"))).collect();
        // The minute and the request; whether it is recorded, the held agents, and the minute of the next expiry.
        for (minute, held, released, recorded, holds, expiry) in [
            (0, "zoe", "anna", false, "", None),
            (0, "anna ben zoe", "", true, "anna ben", Some(15)),
            (10, "anna", "", true, "anna ben", Some(15)),
            (15, "", "ben", false, "anna", Some(25)),
            (16, "anna", "anna", true, "", None),
        ] {
            let (now, count) = (Timestamp(minute * 60_000), it.change_count_in(Cell(0)));
            it.change_news_holds(now, aurora.clone(), ids(held), ids(released)).inspect(|fact| it.take(fact));
            assert_eq!(it.change_count_in(Cell(0)) > count, recorded, "{minute}");
            let found: BTreeSet<AgentId> = it.news_holds(&aurora, now).map(|it| it.0.clone()).collect();
            assert_eq!(found, ids(holds), "{minute}");
            assert_eq!(it.next_change_after(now).map(|at| at.0 / 60_000), expiry, "{minute}");
            assert_eq!(unconcerned(&it), before);
        }
        assert!(it.news_holds.0[&aurora].is_empty(), "the expired hold is dropped");
    }
}
