//! Which agent each caller talked to last, and which contacts want which agent. The router needs the first
//! for `last_agent` in a plan, and the second when an agent changes.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::vocabulary::{AgentId, CallerDigest, ContactId, Millis, REMEMBERED_MAX, Timestamp};

/// How many callers are remembered. Beyond that, the caller with the oldest conversation is evicted.
const CALLERS_MAX: usize = 100_000;

#[derive(Debug, Clone, Default)]
pub(crate) struct LastAgents {
    by_caller: BTreeMap<CallerDigest, (Timestamp, AgentId)>,
    by_time: BTreeSet<(Timestamp, CallerDigest)>,
}

impl LastAgents {
    /// An agent has answered a caller.
    pub(crate) fn talked(&mut self, caller: CallerDigest, agent_id: &AgentId, at: Timestamp) {
        if let Some((before, _)) = self.by_caller.insert(caller, (at, agent_id.clone())) {
            self.by_time.remove(&(before, caller));
        }
        self.by_time.insert((at, caller));
        while let Some((oldest_at, oldest)) = self.by_time.first().copied() {
            if self.by_time.len() <= CALLERS_MAX && oldest_at + REMEMBERED_MAX >= at {
                break;
            }
            self.by_time.remove(&(oldest_at, oldest));
            self.by_caller.remove(&oldest);
        }
    }

    /// The agent that a caller talked to last, if that was not longer ago than `within`.
    pub(crate) fn last(&self, caller: CallerDigest, within: Millis, now: Timestamp) -> Option<&AgentId> {
        let (at, agent_id) = self.by_caller.get(&caller)?;
        (*at + within >= now).then_some(agent_id)
    }
}

#[derive(Debug, Clone, Default)]
pub(crate) struct PreferredAgentIndex(BTreeMap<AgentId, BTreeSet<ContactId>>);

impl PreferredAgentIndex {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn of(&self, agent_id: &AgentId) -> impl Iterator<Item = &ContactId> {
        self.0.get(agent_id).into_iter().flatten()
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &ContactId> {
        self.0.values().flatten()
    }

    pub(crate) fn insert(&mut self, agent_id: &AgentId, contact_id: &ContactId) {
        self.0.entry(agent_id.clone()).or_default().insert(contact_id.clone());
    }

    pub(crate) fn remove(&mut self, agent_id: &AgentId, contact_id: &ContactId) {
        if let Some(contacts) = self.0.get_mut(agent_id) {
            contacts.remove(contact_id);
            if contacts.is_empty() {
                self.0.remove(agent_id);
            }
        }
    }
}

trunkline_model::saved_records! {
    LastAgents { by_caller, by_time }
    PreferredAgentIndex { 0 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn callers_are_remembered_up_to_a_limit_and_none_for_ever() {
        let caller = |number| CallerDigest::new(number).unwrap();
        let (anna, ben) = (AgentId::from_name("anna").unwrap(), AgentId::from_name("ben").unwrap());
        let mut talks = LastAgents::default();
        for number in 1..=CALLERS_MAX as u64 {
            talks.talked(caller(number), &anna, Timestamp(number as i64));
        }
        let known = |talks: &LastAgents, number, now| {
            talks.last(caller(number), REMEMBERED_MAX, Timestamp(now)).map(ToString::to_string)
        };
        assert_eq!(known(&talks, 1, 200_000), Some("agt_anna".to_owned()));
        // A caller who calls again counts as new. The oldest one makes room.
        talks.talked(caller(1), &ben, Timestamp(200_000));
        talks.talked(caller(999_999), &anna, Timestamp(200_001));
        assert_eq!(
            (known(&talks, 1, 200_001), known(&talks, 2, 200_001)),
            (Some("agt_ben".to_owned()), None)
        );
        assert_eq!(talks.by_caller.len(), CALLERS_MAX);
        assert_eq!(talks.last(caller(1), Millis(5_000), Timestamp(205_001)), None, "too long ago");
        talks.talked(caller(3), &ben, Timestamp(300_000) + REMEMBERED_MAX);
        assert_eq!((talks.by_caller.len(), talks.by_time.len()), (1, 1));
    }
}
