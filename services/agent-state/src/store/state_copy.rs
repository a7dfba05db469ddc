//! Copies the replicated state a part at a time, while entries are applied in between.
//!
//! One clone of 100,000 agents holds the machine's lock for longer than a follower waits for its leader.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use trunkline_agent_state_rules::{DirtyKeys, OutboxKey, Roster, State};
use trunkline_model::vocabulary::AgentId;

/// The entries of each table that one step copies.
pub(super) const PART_LEN: usize = 256;

#[derive(Default)]
pub(super) struct StateCopy(State);

impl StateCopy {
    /// Copies the next entries. Returns whether a table may have more.
    pub fn advance(&mut self, state: &State) -> bool {
        let copy = &mut self.0;
        copy_part(&state.roster.agents, &mut copy.roster.agents)
            | copy_part(&state.roster.channels, &mut copy.roster.channels)
            | copy_part(&state.agents, &mut copy.agents)
            | copy_part(&state.answers, &mut copy.answers)
            | copy_part(&state.outbox, &mut copy.outbox)
    }

    /// Copies a changed agent again, after the last step.
    pub fn refresh_agent(&mut self, state: &State, agent_id: &AgentId) {
        update(&mut self.0.agents, &state.agents, agent_id);
    }

    pub fn refresh_fact(&mut self, state: &State, key: OutboxKey) {
        update(&mut self.0.outbox, &state.outbox, &key);
    }

    /// `changed` has the keys that have changed since they were copied.
    pub fn finish(self, state: &State, changed: &DirtyKeys) -> State {
        let State { roster: Roster { agents: cells, channels, .. }, agents, answers, outbox, .. } = self.0;
        let Roster { revision, queues, reasons, .. } = &state.roster;
        let roster = match changed.roster {
            true => state.roster.clone(),
            false => Roster {
                revision: *revision,
                agents: cells,
                queues: queues.clone(),
                reasons: reasons.clone(),
                channels,
            },
        };
        State {
            roster,
            agents: updated(agents, &state.agents, &changed.agents),
            answers: updated(answers, &state.answers, &changed.answers),
            outbox: updated(outbox, &state.outbox, &changed.outbox),
            leases: state.leases.clone(),
            history_id: state.history_id.clone(),
            ..*state
        }
    }
}

fn copy_part<K: Ord + Clone, V: Clone>(table: &BTreeMap<K, V>, copy: &mut BTreeMap<K, V>) -> bool {
    let (last, len) = (copy.keys().next_back().cloned(), copy.len());
    let rest = table.range((last.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded));
    copy.extend(rest.take(PART_LEN).map(|(key, value)| (key.clone(), value.clone())));
    copy.len() == len + PART_LEN
}

fn updated<K: Ord + Clone, V: Clone>(
    mut copy: BTreeMap<K, V>,
    table: &BTreeMap<K, V>,
    changed: &BTreeSet<K>,
) -> BTreeMap<K, V> {
    changed.iter().for_each(|key| update(&mut copy, table, key));
    copy
}

fn update<K: Ord + Clone, V: Clone>(copy: &mut BTreeMap<K, V>, table: &BTreeMap<K, V>, key: &K) {
    match table.get(key) {
        Some(value) => copy.insert(key.clone(), value.clone()),
        None => copy.remove(key),
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_that_changes_before_and_behind_the_copied_part_is_copied_as_it_ends() {
        let mut table: BTreeMap<usize, usize> = (0..4 * PART_LEN).map(|it| (2 * it, 0)).collect();
        let (mut copy, mut changed, mut step) = (BTreeMap::new(), BTreeSet::new(), 0);
        while copy_part(&table, &mut copy) {
            step += 1;
            for key in (step..9 * PART_LEN).step_by(37) {
                changed.insert(key);
                if key % 3 == 0 {
                    table.remove(&key)
                } else {
                    table.insert(key, step)
                };
            }
        }
        assert!(step >= 3 && copy != table);
        assert_eq!(updated(copy, &table, &changed), table);
    }
}
