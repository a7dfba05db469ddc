//! Decides which process of a service owns which cell. Pure: every process computes the same assignment from the same leases,
//! so there is no coordinator. The leases alone guarantee a single owner; a wrong assignment costs only a hand-over.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::vocabulary::{Cell, Millis, NodeId, Timestamp};

/// How long a process keeps a cell that its assignee failed to take. Without it, the cell would be without an owner again at once.
const FALLBACK_LASTS: Millis = Millis::from_secs(30);

/// The holder of each cell's lease; `None` for a free one.
pub(super) type Holders = BTreeMap<Cell, Option<NodeId>>;

/// What one process does about a cell.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Role {
    /// It asks for the lease, and keeps it.
    Owner,
    /// It leaves the lease to another process, and releases it if it holds it.
    Standby {
        /// The process that holds the lease, or is about to.
        owner: NodeId,
    },
}

/// Spreads the cells over the members so that their counts differ by one at most, with the fewest hand-overs. A cell stays with a
/// holder that is no member, such as a process of an older release. Without members, free cells are left out.
fn assign(holders: &Holders, members: &BTreeSet<NodeId>) -> BTreeMap<Cell, NodeId> {
    let mut assigned = BTreeMap::new();
    let mut shared = Vec::new();
    for (cell, holder) in holders {
        match holder {
            Some(holder) if !members.contains(holder) => drop(assigned.insert(*cell, holder.clone())),
            _ => shared.push((*cell, holder.as_ref())),
        }
    }
    // The members that hold most get the larger shares.
    let mut ranked: Vec<&NodeId> = members.iter().collect();
    ranked
        .sort_by_key(|member| Reverse(shared.iter().filter(|(_, holder)| *holder == Some(*member)).count()));
    let share = |rank: usize| shared.len() / members.len() + usize::from(rank < shared.len() % members.len());
    let mut room: BTreeMap<&NodeId, usize> =
        ranked.into_iter().enumerate().map(|(rank, member)| (member, share(rank))).collect();
    let mut moving = Vec::new();
    for (cell, holder) in &shared {
        match (holder, holder.and_then(|it| room.get_mut(it))) {
            (Some(holder), Some(left)) if *left > 0 => {
                *left -= 1;
                assigned.insert(*cell, (*holder).clone());
            }
            _ => moving.push(*cell),
        }
    }
    let places = room.into_iter().flat_map(|(member, left)| std::iter::repeat_n(member.clone(), left));
    assigned.extend(moving.into_iter().zip(places));
    assigned
}

/// The roles of one process over time.
pub(super) struct Balancer {
    node_id: NodeId,
    /// How long a free cell is left to its assignee.
    grace: Millis,
    free_since: BTreeMap<Cell, Timestamp>,
    /// The cells that this process takes in place of their assignees, and until when.
    fallbacks: BTreeMap<Cell, Timestamp>,
}

impl Balancer {
    pub(super) fn new(node_id: NodeId, grace: Millis) -> Self {
        Self { node_id, grace, free_since: BTreeMap::new(), fallbacks: BTreeMap::new() }
    }

    /// This process's role in each cell, given the leases at `now`.
    pub(super) fn roles(
        &mut self,
        now: Timestamp,
        holders: &Holders,
        members: &BTreeSet<NodeId>,
    ) -> BTreeMap<Cell, Role> {
        let assigned = assign(holders, members);
        let mut roles = BTreeMap::new();
        for (cell, holder) in holders {
            let other = assigned.get(cell).filter(|it| **it != self.node_id);
            let holder_elsewhere = holder.as_ref().filter(|it| **it != self.node_id);
            if holder.is_some() {
                self.free_since.remove(cell);
            } else if *self.free_since.entry(*cell).or_insert(now) + self.grace <= now && other.is_some() {
                self.fallbacks.insert(*cell, now + FALLBACK_LASTS);
            }
            if holder_elsewhere.is_some() || self.fallbacks.get(cell).is_some_and(|until| *until <= now) {
                self.fallbacks.remove(cell);
            }
            let role = match other.filter(|_| !self.fallbacks.contains_key(cell)) {
                Some(assignee) => Role::Standby { owner: holder_elsewhere.unwrap_or(assignee).clone() },
                None => Role::Owner,
            };
            roles.insert(*cell, role);
        }
        roles
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn node(letter: char) -> NodeId {
        NodeId::parse(&format!("nod_{letter}")).unwrap()
    }

    /// One letter a cell; `-` is a free one.
    fn holders(letters: &str) -> Holders {
        (0..).map(Cell).zip(letters.chars().map(|it| (it != '-').then(|| node(it)))).collect()
    }

    fn assigned(held: &str, members: &str) -> String {
        let (held, members) = (holders(held), members.chars().map(node).collect());
        let assigned = assign(&held, &members);
        held.keys().map(|cell| assigned.get(cell).map_or("-", |it| &it.as_str()[4..])).collect()
    }

    #[test]
    fn cells_are_spread_evenly_and_stay_where_they_are_if_they_can() {
        for (held, members, expected) in [
            ("--------", "ab", "aaaabbbb"),
            ("aaaaaaaa", "ab", "aaaabbbb"),
            ("abababab", "ab", "abababab"),
            ("aaaabbbb", "abc", "aaacbbbc"),
            ("aaa-bbb-", "ab", "aaaabbbb"),
            ("bbb", "ab", "bba"),
            ("b", "ab", "b"),
            ("xx--", "ab", "xxab"),
            ("x-", "", "x-"),
        ] {
            assert_eq!(assigned(held, members), expected, "{held} among {members}");
        }
    }

    #[test]
    fn a_cell_that_its_assignee_does_not_take_is_taken_by_another_process_and_kept_for_a_while() {
        let (mut balancer, members) =
            (Balancer::new(node('a'), Millis(2_000)), [node('a'), node('b')].into());
        let mut owns =
            |at, held| balancer.roles(Timestamp(at), &holders(held), &members)[&Cell(1)] == Role::Owner;
        assert!(!owns(0, "aa"), "it hands the cell over");
        assert!(!owns(100, "a-") && !owns(2_099, "a-"), "the assignee has time");
        assert!(owns(2_100, "a-") && owns(32_099, "aa"));
        assert!(!owns(32_100, "aa"), "the assignee gets another chance");
    }

    proptest! {
        /// Hand-overs finish one at a time and in any order, and the assignment is computed again after each step.
        #[test]
        fn hand_overs_end_in_an_even_spread(held in "[-abcd]{1,16}", members in "a?b?c?d", order: [u8; 32]) {
            let members: BTreeSet<NodeId> = members.chars().map(node).collect();
            let mut held = holders(&held);
            held.values_mut().for_each(|holder| drop(holder.take_if(|it| !members.contains(it))));
            for pick in order {
                let assigned = assign(&held, &members);
                let wrong: Vec<_> = assigned.into_iter().filter(|(cell, it)| held[cell].as_ref() != Some(it)).collect();
                let Some((cell, assignee)) = wrong.get(usize::from(pick) % wrong.len().max(1)) else { break };
                let next = held[cell].is_none().then(|| assignee.clone());
                held.insert(*cell, next);
            }
            let counts: Vec<usize> =
                members.iter().map(|member| held.values().flatten().filter(|it| *it == member).count()).collect();
            prop_assert_eq!(counts.iter().sum::<usize>(), held.len());
            prop_assert!(counts.iter().max().unwrap() - counts.iter().min().unwrap() <= 1);
        }
    }
}
