//! The Raft index of each agent's last change, so that a watching client receives changes instead of the whole state, and a
//! desktop's stream wakes only for its own agent.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use tokio::sync::Notify;
use trunkline_model::vocabulary::AgentId;

/// Holds one entry for each agent that has changed.
#[derive(Debug, Default)]
pub struct Feed {
    /// The feed has every change after this index.
    since: u64,
    by_agent: BTreeMap<AgentId, u64>,
    by_index: BTreeSet<(u64, AgentId)>,
    subscribers: BTreeMap<AgentId, Vec<Arc<Notify>>>,
}

impl Feed {
    pub fn beginning_at(index: u64) -> Self {
        Self { since: index, ..Self::default() }
    }

    /// Records that agents changed at `index`. Indexes must not decrease.
    pub fn note(&mut self, index: u64, agents: impl IntoIterator<Item = AgentId>) {
        for agent_id in agents {
            self.subscribers.get(&agent_id).into_iter().flatten().for_each(|it| it.notify_one());
            if let Some(before) = self.by_agent.insert(agent_id.clone(), index) {
                self.by_index.remove(&(before, agent_id.clone()));
            }
            self.by_index.insert((index, agent_id));
        }
    }

    /// Clears the feed after a snapshot, which may change every agent.
    pub fn forget(&mut self, index: u64) {
        *self = Self { subscribers: std::mem::take(&mut self.subscribers), ..Self::beginning_at(index) };
        self.subscribers.values().flatten().for_each(|it| it.notify_one());
    }

    /// The agents that changed after an index, among `only` unless that is empty; `None` when that is no longer known.
    pub fn after(&self, index: u64, only: &BTreeSet<AgentId>) -> Option<BTreeSet<AgentId>> {
        if index < self.since {
            None
        } else if only.is_empty() {
            let newer = self.by_index.iter().rev().take_while(|(at, _)| *at > index);
            Some(newer.map(|(_, agent_id)| agent_id.clone()).collect())
        } else {
            let newer = |it: &&AgentId| self.by_agent.get(*it).is_some_and(|at| *at > index);
            Some(only.iter().filter(newer).cloned().collect())
        }
    }

    /// Notifies of each change of these agents, until [`Feed::unsubscribe`].
    pub fn subscribe(&mut self, agents: &BTreeSet<AgentId>) -> Arc<Notify> {
        let subscriber = Arc::<Notify>::default();
        for agent_id in agents {
            self.subscribers.entry(agent_id.clone()).or_default().push(subscriber.clone());
        }
        subscriber
    }

    pub fn unsubscribe(&mut self, agents: &BTreeSet<AgentId>, subscriber: &Arc<Notify>) {
        for agent_id in agents {
            let Some(all) = self.subscribers.get_mut(agent_id) else { continue };
            all.retain(|it| !Arc::ptr_eq(it, subscriber));
            if all.is_empty() {
                self.subscribers.remove(agent_id);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt as _;

    use super::*;

    fn agents(names: &str) -> BTreeSet<AgentId> {
        names.split_whitespace().map(|it| AgentId::from_name(it).unwrap()).collect()
    }

    #[test]
    fn a_feed_has_the_changes_after_an_index_and_one_entry_for_each_agent() {
        let mut feed = Feed::beginning_at(10);
        feed.note(11, agents("anna"));
        feed.note(13, agents("ben carla"));
        (14..10_000).for_each(|index| feed.note(index, agents("anna")));
        for (index, only, expected) in [
            (9, "", None),
            (10, "", Some("anna ben carla")),
            (12, "ben zoe", Some("ben")),
            (13, "", Some("anna")),
            (13, "ben", Some("")),
            (9_999, "", Some("")),
        ] {
            assert_eq!(feed.after(index, &agents(only)), expected.map(agents), "{index} {only}");
        }
        assert_eq!(feed.by_index.len(), 3);
        feed.forget(50_000);
        assert_eq!([49_999, 50_000].map(|it| feed.after(it, &agents(""))), [None, Some(agents(""))]);
    }

    #[test]
    fn a_change_wakes_only_the_subscribers_of_its_agent_and_a_snapshot_wakes_all() {
        let mut feed = Feed::default();
        let watched = ["anna", "anna ben", "carla"].map(agents);
        let subscribers = watched.each_ref().map(|it| feed.subscribe(it));
        let woken = || subscribers.each_ref().map(|it| it.notified().now_or_never().is_some());
        feed.note(1, agents("ben"));
        assert_eq!(woken(), [false, true, false]);
        feed.forget(2);
        assert_eq!(woken(), [true; 3]);
        feed.unsubscribe(&watched[1], &subscribers[1]);
        feed.note(3, agents("anna ben"));
        assert_eq!(woken(), [true, false, false]);
        assert_eq!(feed.subscribers.len(), 2);
    }
}
