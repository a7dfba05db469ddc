//! Decides which process of a service owns which cell, and which stand by for it. Pure: every process computes the same
//! assignment from the same leases, so there is no coordinator. The leases alone guarantee a single owner; a wrong assignment costs
//! only a hand-over.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::vocabulary::{Cell, Millis, NodeId, Timestamp};

/// How long a process keeps a cell that its assignee failed to take. Without it, the cell would be without an owner again at once.
const FALLBACK_LASTS: Millis = Millis::from_secs(30);
/// How much longer a process that has not caught up leaves a free cell to its assignee, which may only be catching up itself.
const COLD_GRACE: Millis = Millis::from_secs(30);
/// How long a closed cell must be due here before it is opened. After an outage of agent-state the members come back one by one,
/// and the first would open every cell.
const OPEN_AFTER: Millis = Millis::from_secs(1);

/// The holder of each cell's lease; `None` for a free one.
pub(super) type Holders = BTreeMap<Cell, Option<NodeId>>;

/// What the leases say about the processes of a service.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct GroupState {
    pub holders: Holders,
    pub members: BTreeSet<NodeId>,
    /// The processes that have caught up with each cell, and could take it over at once.
    pub replicas: BTreeMap<Cell, BTreeSet<NodeId>>,
}

impl GroupState {
    fn replicas_of(&self, cell: Cell) -> impl Iterator<Item = &NodeId> {
        self.replicas.get(&cell).into_iter().flatten()
    }

    fn holder(&self, cell: Cell) -> Option<&NodeId> {
        self.holders.get(&cell)?.as_ref()
    }

    fn caught_up(&self, cell: Cell, node_id: &NodeId) -> bool {
        self.holder(cell).into_iter().chain(self.replicas_of(cell)).any(|it| it == node_id)
    }

    /// The process that is to hold a cell's lease now. It is the assignee only once that has caught up, or if no other has.
    fn owner<'a>(&'a self, cell: Cell, assignee: &'a NodeId) -> &'a NodeId {
        if self.caught_up(cell, assignee) {
            return assignee;
        }
        let held_count =
            |node_id: &&NodeId| self.holders.values().flatten().filter(|it| it == node_id).count();
        self.holder(cell).or_else(|| self.replicas_of(cell).min_by_key(held_count)).unwrap_or(assignee)
    }
}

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
    /// It does not open the cell.
    Unassigned,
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

/// Chooses `count` standbys for each cell, so that the members follow about equally many cells. It prefers members that have caught
/// up, and then different ones for the cells of one owner, so that they share its work when it dies.
fn choose_standbys<'a>(
    group: &'a GroupState,
    assigned: &'a BTreeMap<Cell, NodeId>,
    count: usize,
) -> BTreeSet<(Cell, &'a NodeId)> {
    let owned_count = |member| assigned.values().filter(|it| *it == member).count();
    let mut load: BTreeMap<&NodeId, usize> = group.members.iter().map(|it| (it, owned_count(it))).collect();
    let (mut chosen, mut pairs) = (BTreeSet::new(), BTreeMap::<(&NodeId, &NodeId), usize>::new());
    for (cell, owner) in assigned {
        let mut others: Vec<&NodeId> = group.members.iter().filter(|it| *it != owner).collect();
        others.sort_by_key(|it| (!group.caught_up(*cell, it), pairs.get(&(owner, *it)).copied(), load[it]));
        for standby in others.into_iter().take(count) {
            chosen.insert((*cell, standby));
            *pairs.entry((owner, standby)).or_default() += 1;
            *load.entry(standby).or_default() += 1;
        }
    }
    loop {
        let moves = chosen.iter().flat_map(|&(cell, from)| {
            let most = load[from];
            load.iter().filter(move |(_, it)| **it + 2 <= most).map(move |(to, _)| (cell, from, *to))
        });
        let moves = moves.filter(|&(cell, _, to)| assigned[&cell] != *to && !chosen.contains(&(cell, to)));
        let Some((cell, from, to)) = moves.min_by_key(|&(cell, from, to)| {
            let paired = pairs.get(&(&assigned[&cell], to)).copied();
            (!group.caught_up(cell, to), group.caught_up(cell, from), load[to], Reverse(load[from]), paired)
        }) else {
            return chosen;
        };
        chosen.remove(&(cell, from));
        chosen.insert((cell, to));
        *pairs.entry((&assigned[&cell], to)).or_default() += 1;
        *load.entry(from).or_default() -= 1;
        *load.entry(to).or_default() += 1;
    }
}

/// The roles of one process over time.
pub(super) struct Balancer {
    node_id: NodeId,
    /// How long a free cell is left to its assignee.
    grace: Millis,
    /// `None` if every process follows every cell.
    standby_count: Option<usize>,
    free_since: BTreeMap<Cell, Timestamp>,
    /// The cells that this process takes in place of their assignees, and until when.
    fallbacks: BTreeMap<Cell, Timestamp>,
    /// The cells that are closed here, and since when each is due.
    closed: BTreeMap<Cell, Option<Timestamp>>,
}

impl Balancer {
    pub(super) fn new(node_id: NodeId, grace: Millis, standby_count: Option<usize>) -> Self {
        let (free_since, fallbacks, closed) = Default::default();
        Self { node_id, grace, standby_count, free_since, fallbacks, closed }
    }

    /// This process's role in each cell, given the leases at `now`.
    pub(super) fn roles(&mut self, now: Timestamp, group: &GroupState) -> BTreeMap<Cell, Role> {
        let assigned = assign(&group.holders, &group.members);
        let standbys = choose_standbys(group, &assigned, self.standby_count.unwrap_or(0));
        let mut roles = BTreeMap::new();
        for &cell in group.holders.keys() {
            let assignee = assigned.get(&cell);
            let owner =
                assignee.map(|it| if self.standby_count.is_some() { group.owner(cell, it) } else { it });
            let role = self.lease_role(now, group, cell, owner);
            let due = group.members.iter().filter(|it| standbys.contains(&(cell, *it))).chain(assignee);
            if role != Role::Owner && !self.follows(group, cell, due) {
                self.closed.insert(cell, None);
            } else if self
                .closed
                .get_mut(&cell)
                .is_some_and(|since| *since.get_or_insert(now) + OPEN_AFTER <= now)
            {
                self.closed.remove(&cell);
            }
            roles.insert(cell, if self.closed.contains_key(&cell) { Role::Unassigned } else { role });
        }
        roles
    }

    /// The role while the leases cannot be read: owners keep their cells, and the first standby to ask gets a free one.
    pub(super) fn role_without_leases(&self, cell: Cell) -> Role {
        if self.closed.contains_key(&cell) { Role::Unassigned } else { Role::Owner }
    }

    fn lease_role(&mut self, now: Timestamp, group: &GroupState, cell: Cell, owner: Option<&NodeId>) -> Role {
        let holder = group.holder(cell);
        let cold = self.standby_count.is_some() && !group.caught_up(cell, &self.node_id);
        let grace = if cold { self.grace + COLD_GRACE } else { self.grace };
        let [other, holder_elsewhere] = [owner, holder].map(|it| it.filter(|it| **it != self.node_id));
        if holder.is_some() {
            self.free_since.remove(&cell);
        } else if *self.free_since.entry(cell).or_insert(now) + grace <= now && other.is_some() {
            self.fallbacks.insert(cell, now + FALLBACK_LASTS);
        }
        if holder_elsewhere.is_some() || self.fallbacks.get(&cell).is_some_and(|until| *until <= now) {
            self.fallbacks.remove(&cell);
        }
        match other.filter(|_| !self.fallbacks.contains_key(&cell)) {
            Some(other) => Role::Standby { owner: holder_elsewhere.unwrap_or(other).clone() },
            None => Role::Owner,
        }
    }

    /// Whether this process follows a cell that it is not to own. `due` are the cell's assignee and standbys.
    fn follows<'a>(
        &self,
        group: &GroupState,
        cell: Cell,
        mut due: impl Iterator<Item = &'a NodeId> + Clone,
    ) -> bool {
        let (own, Some(standby_count)) = (&self.node_id, self.standby_count) else { return true };
        // A rolling upgrade stops the next process as soon as this one is ready. By then every cell must have its standbys.
        if !group.members.contains(own) {
            return group.replicas_of(cell).filter(|it| *it != own).count() <= standby_count;
        }
        let handed_over = group.holder(cell).is_some_and(|it| it != own);
        let replaced =
            handed_over && due.clone().all(|it| group.replicas_of(cell).any(|replica| replica == it));
        due.any(|it| it == own) || (group.caught_up(cell, own) && !replaced)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use trunkline_model::kernel::Rng;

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
            (Balancer::new(node('a'), Millis(2_000), None), BTreeSet::from([node('a'), node('b')]));
        let group =
            |held| GroupState { holders: holders(held), members: members.clone(), ..GroupState::default() };
        let mut owns = |at, held| balancer.roles(Timestamp(at), &group(held))[&Cell(1)] == Role::Owner;
        assert!(!owns(0, "aa"), "it hands the cell over");
        assert!(!owns(100, "a-") && !owns(2_099, "a-"), "the assignee has time");
        assert!(owns(2_100, "a-") && owns(32_099, "aa"));
        assert!(!owns(32_100, "aa"), "the assignee gets another chance");
    }

    /// Processes that act on their roles, one at a time and in a random order.
    struct Simulation {
        group: GroupState,
        processes: BTreeMap<NodeId, Balancer>,
        standby_count: usize,
        now: Timestamp,
        rng: Rng,
    }

    impl Simulation {
        fn new(cell_count: usize, standby_count: usize, seed: u64) -> Self {
            let group = GroupState { holders: holders(&"-".repeat(cell_count)), ..GroupState::default() };
            Self { group, processes: BTreeMap::new(), standby_count, now: Timestamp(0), rng: Rng(seed) }
        }

        /// Returns when the process is ready. No fallback hides a wrong assignment.
        fn start(&mut self, letter: char) {
            self.processes
                .insert(node(letter), Balancer::new(node(letter), Millis(1 << 40), Some(self.standby_count)));
            while !self.group.members.contains(&node(letter)) {
                self.step();
            }
        }

        fn kill(&mut self, letter: char) {
            let dead = node(letter);
            self.processes.remove(&dead);
            self.group.members.remove(&dead);
            self.group.replicas.values_mut().for_each(|it| _ = it.remove(&dead));
            self.group.holders.values_mut().for_each(|holder| drop(holder.take_if(|it| *it == dead)));
        }

        /// Makes one of the changes that are due, and returns whether there was any.
        fn step(&mut self) -> bool {
            let (mut changes, before) = (Vec::new(), self.now);
            self.now = before + OPEN_AFTER;
            for (own, balancer) in &mut self.processes {
                balancer.roles(before, &self.group);
                let mut ready = true;
                for (cell, role) in balancer.roles(self.now, &self.group) {
                    let (holder, warm) = (self.group.holder(cell), self.group.caught_up(cell, own));
                    ready &= warm || role == Role::Unassigned;
                    let change = match role {
                        Role::Owner if warm && holder.is_none() => "take",
                        Role::Standby { .. } if holder == Some(own) => "release",
                        Role::Owner | Role::Standby { .. } if !warm => "open",
                        Role::Unassigned if warm => "close",
                        _ => continue,
                    };
                    changes.push((change, cell, own.clone()));
                }
                changes.extend(
                    (ready && !self.group.members.contains(own)).then(|| ("join", Cell(0), own.clone())),
                );
            }
            for (cell, _) in self.group.holders.iter().filter(|(_, holder)| holder.is_none()) {
                let taken = changes.iter().any(|it| (it.0, it.1) == ("take", *cell));
                assert!(
                    taken || self.group.replicas_of(*cell).count() == 0,
                    "{cell} waits: {:?}",
                    self.group
                );
            }
            if changes.is_empty() {
                return false;
            }
            let (change, cell, own) = changes.swap_remove(self.rng.below(changes.len() as u64) as usize);
            let replicas = self.group.replicas.entry(cell).or_default();
            match change {
                "join" => _ = self.group.members.insert(own),
                "open" => _ = replicas.insert(own),
                "close" => {
                    assert!(replicas.remove(&own) && replicas.len() > self.standby_count, "closed too soon")
                }
                _ => _ = self.group.holders.insert(cell, (change == "take").then_some(own)),
            }
            true
        }

        /// How many cells each process owns, and how many it follows, once nothing changes any more.
        fn settle(&mut self) -> (Vec<usize>, Vec<usize>) {
            assert!((0..1_000).any(|_| !self.step()), "never settles: {:?}", self.group);
            let counts = |own| {
                let owned = self.group.holders.values().flatten().filter(|it| *it == own);
                (owned.count(), self.group.replicas.values().filter(|it| it.contains(own)).count())
            };
            self.processes.keys().map(counts).unzip()
        }
    }

    #[test]
    fn each_of_four_processes_follows_half_of_the_cells_also_after_a_rolling_restart() {
        for seed in 0..10 {
            let mut cluster = Simulation::new(8, 1, seed);
            "abcd".chars().for_each(|it| cluster.start(it));
            assert_eq!(cluster.settle(), (vec![2; 4], vec![4; 4]));
            for letter in "abcd".chars() {
                cluster.kill(letter);
                assert!(cluster.group.replicas.values().all(|it| !it.is_empty()), "a cell had no standby");
                cluster.start(letter);
            }
            assert_eq!(cluster.settle(), (vec![2; 4], vec![4; 4]));
        }
    }

    #[test]
    fn cells_keep_their_standbys_and_settle_whichever_processes_come_and_go() {
        for seed in 0..60 {
            let (cell_count, standby_count) = (2 + seed % 11, seed % 3);
            let mut cluster = Simulation::new(cell_count, standby_count, seed as u64);
            cluster.start('c');
            for _ in 0..6 {
                let letter = ['a', 'b', 'd', 'e'][cluster.rng.below(4) as usize];
                if cluster.processes.contains_key(&node(letter)) {
                    cluster.kill(letter)
                } else {
                    cluster.start(letter)
                }
                (0..cluster.rng.below(20)).for_each(|_| _ = cluster.step());
            }
            let (owned, followed) = cluster.settle();
            let spread = |counts: &[usize]| counts.iter().max().unwrap() - counts.iter().min().unwrap();
            assert_eq!(owned.iter().sum::<usize>(), cell_count);
            assert!(spread(&owned) <= 1 && spread(&followed) <= 2, "seed {seed}: {owned:?}, {followed:?}");
            assert!(cluster.group.replicas.values().all(|it| it.len() == owned.len().min(1 + standby_count)));
        }
    }

    #[test]
    fn an_outage_of_agent_state_opens_no_cell() {
        let mut cluster = Simulation::new(8, 1, 0);
        "abcd".chars().for_each(|it| cluster.start(it));
        cluster.settle();
        let balancer = cluster.processes.get_mut(&node('a')).unwrap();
        assert_eq!((0..8).filter(|it| balancer.role_without_leases(Cell(*it)) == Role::Owner).count(), 4);
        let alone =
            GroupState { holders: holders("--------"), members: [node('a')].into(), ..GroupState::default() };
        let mut open_count = |after| {
            balancer
                .roles(cluster.now + Millis(after), &alone)
                .values()
                .filter(|it| **it == Role::Owner)
                .count()
        };
        assert_eq!([9_000, 9_999, 10_000].map(&mut open_count), [4, 4, 8]);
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
