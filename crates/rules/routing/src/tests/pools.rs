//! The pools against a model that looks at every contact and every agent, whatever has changed since the last
//! turn.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;

use super::bench::{agent_id, clauses, contact_id, skill_levels};
use crate::choose::matching::*;
use crate::choose::pools::*;
use crate::choose::selection::{Key, Stats, chance, key_of};
use crate::choose::shares::{GroupNo, NO_SHARE, Precedence, Shares, precedence};
use crate::state::waiting::Rank;
use crate::state::want::Want;
use trunkline_model::facts::Company;
use trunkline_model::vocabulary::*;

const SKILLS: [&str; 4] = ["w", "x", "y", "z"];
const AGENT_COUNT: usize = 24;

fn named(mask: u8) -> Vec<&'static str> {
    SKILLS.iter().enumerate().filter(|(bit, _)| mask & (1 << bit) != 0).map(|(_, name)| *name).collect()
}

/// The requirements of a contact that needs these skills. Each set of skills has a different strategy, so that the test covers
/// all of them.
fn want(mask: u8) -> Want {
    let strategy = SelectionStrategy::ALL[usize::from(mask) % SelectionStrategy::ALL.len()];
    let prefer = if mask & 2 == 0 { Vec::new() } else { clauses(&["w", "z"]) };
    Want {
        required: clauses(&named(mask)),
        selection: Selection { strategy, prefer, ..Selection::default() },
        channel: Channel::Voice,
    }
}

fn stats(idle_since: i64) -> Stats {
    Stats {
        idle_since: Timestamp(idle_since),
        contact_count: (idle_since % 3) as u32,
        talk_ms: Millis(idle_since % 2),
        offered_last: (7 - idle_since).unsigned_abs(),
        ..Stats::default()
    }
}

/// A contact as the model has it: the skills it needs, the group whose claim it has, the agents who missed
/// it, how many phones ring for it, and how many more may.
struct ModelContact {
    mask: u8,
    group: GroupNo,
    missed: BTreeSet<AgentId>,
    count: u32,
    more: u32,
}

/// The shares of the companies whose contacts have a claim of their own.
fn share(nth: usize) -> Share {
    let (guaranteed_agent_count, quota_agent_count, agent_count_max) = [(3, 0, 0), (2, 4, 0), (1, 0, 2)][nth];
    Share { guaranteed_agent_count, quota_agent_count, agent_count_max, waiting_count_max: 0 }
}

fn busy_for(at_work_for: GroupNo, standing: AgentAvailability) -> AgentAvailability {
    AgentAvailability { nearness: [Availability::Busy; 4], at_work_for, ..standing }
}

struct Model {
    masks: Vec<u8>,
    ids: Vec<AgentId>,
    standings: Vec<Option<AgentAvailability>>,
    seekers: BTreeMap<Rank, ModelContact>,
    pools: Pools,
    fresh: MatchCandidates,
}

impl Misses for BTreeMap<Rank, ModelContact> {
    fn missed(&self, rank: &Rank, agent_id: &AgentId) -> bool {
        self.get(rank).is_some_and(|seeker| seeker.missed.contains(agent_id))
    }
}

impl Model {
    fn new(masks: Vec<u8>) -> Self {
        let ids: Vec<AgentId> = (0..masks.len()).map(|nth| agent_id(&format!("{nth:03}"))).collect();
        let known: Vec<_> = masks.iter().map(|mask| skill_levels(&named(*mask))).collect();
        let known = ids.iter().zip(&known);
        let mut pools = Pools::of(known.map(|(agent_id, skills)| (agent_id, skills.as_slice(), &[][..])));
        let companies: Vec<Company> = (0..3)
            .map(|nth| Company {
                company_id: CompanyId::from_name(&format!("{nth}")).unwrap(),
                name: String::new(),
                cell: Cell(0),
                service_level_threshold_ms: Millis(1),
                share: share(nth),
                ..trunkline_model::samples::company("a")
            })
            .collect();
        pools.shares = Shares::of(companies.iter());
        let standings = vec![None; masks.len()];
        Self { masks, ids, standings, seekers: BTreeMap::new(), pools, fresh: MatchCandidates::default() }
    }

    fn stands(&mut self, agent: usize, standing: Option<AgentAvailability>) {
        self.standings[agent] = standing;
        if self.pools.stands(agent as AgentNo, standing) {
            self.fresh.agents.push(agent as AgentNo);
        }
    }

    fn seeks(&mut self, rank: Rank, seeker: ModelContact) {
        let ask = (seeker.count, rank.clone());
        let missed = !seeker.missed.is_empty();
        self.pools.seeks(ask.clone(), seeker.group, &want(seeker.mask), seeker.more, missed);
        self.fresh.contacts.push(ask);
        self.seekers.insert(rank, seeker);
    }

    fn available(&self, agent: usize) -> Option<Stats> {
        let standing = self.standings[agent]?;
        (standing.near(Channel::Voice) == Availability::Available).then_some(standing.stats)
    }

    /// A group's precedence, found by counting every working agent.
    fn stands_for(&self, group: GroupNo) -> Option<Precedence> {
        let at_work = self.standings.iter().flatten().filter(|it| it.at_work_for == group).count();
        let share = (group as usize).checked_sub(1).map(share).unwrap_or_default();
        precedence(&share, at_work as u32)
    }

    /// The pairs of a turn, found by looking at every contact and every agent again for each pair.
    fn expected(&mut self) -> Vec<(Rank, AgentNo)> {
        let before = self.standings.clone();
        // Each contact with how many phones ring for it, and how many more may.
        let mut left: Vec<(&Rank, u32, u32)> =
            self.seekers.iter().map(|(rank, seeker)| (rank, seeker.count, seeker.more)).collect();
        let mut pairs = Vec::new();
        loop {
            let stands = |rank: &Rank| self.stands_for(self.seekers[rank].group);
            left.sort_by_key(|(rank, count, _)| (*count, stands(rank), *rank));
            let next = left.iter().position(|(rank, ..)| stands(rank).is_some() && self.best(rank).is_some());
            let Some((rank, count, more)) = next.map(|nth| left.remove(nth)) else { break };
            let (agent, group) = (self.best(rank).unwrap(), self.seekers[rank].group);
            self.standings[agent] = self.standings[agent].map(|standing| busy_for(group, standing));
            pairs.push((rank.clone(), agent as AgentNo));
            if more > 1 {
                left.push((rank, count + 1, more - 1));
            }
        }
        self.standings = before;
        pairs
    }

    /// The agent that a contact gets among those who are available.
    fn best(&self, rank: &Rank) -> Option<usize> {
        let seeker = &self.seekers[rank];
        let able = (0..self.ids.len()).filter(|agent| {
            self.masks[*agent] & seeker.mask == seeker.mask && !seeker.missed.contains(&self.ids[*agent])
        });
        let want = want(seeker.mask);
        let able = able.filter_map(|agent| {
            let skills = skill_levels(&named(self.masks[agent]));
            let fixed = want.fixed(&self.ids[agent], &skills);
            let key = key_of(&want.selection, fixed, &self.available(agent)?);
            let drawn = Key::of(key.group(), chance(rank.2.as_str()));
            let passed = want.selection.strategy == SelectionStrategy::Random && key < drawn;
            Some((key.group(), passed, key, agent))
        });
        able.min().map(|(_, _, _, agent)| agent)
    }

    fn turn(&mut self, count_max: usize) -> Vec<(Rank, AgentNo)> {
        let mut fresh = std::mem::take(&mut self.fresh);
        fresh.groups = self.pools.shares.opened();
        let pairs = self.pools.turn(&fresh, &self.seekers, count_max, |_, rank, agent| (rank.clone(), agent));
        self.fresh.all = pairs.len() == count_max;
        for (rank, agent) in &pairs {
            let seeker = self.seekers.get_mut(rank).unwrap();
            let group = seeker.group;
            (seeker.count, seeker.more) = (seeker.count + 1, seeker.more - 1);
            if seeker.more == 0 {
                self.seekers.remove(rank);
            }
            let standing = &mut self.standings[*agent as usize];
            *standing = standing.map(|standing| busy_for(group, standing));
        }
        pairs
    }
}

/// A change of one agent or one contact.
#[derive(Debug, Clone)]
enum Change {
    Agent { agent: usize, nearness: Option<Availability>, idle_since: i64, group: GroupNo },
    Comes { priority: i32, at: i64, mask: u8, group: GroupNo, missed: Vec<usize>, rings: (u32, u32) },
    Goes { nth: usize },
}

fn change() -> impl Strategy<Value = Change> {
    use Availability::{Available, Busy, NoDevice, NotReady};
    let nearness = prop_oneof![
        5 => Just(Some(Available)),
        1 => Just(Some(Busy)),
        1 => Just(Some(NoDevice)),
        1 => Just(Some(NotReady)),
        1 => Just(None)
    ];
    prop_oneof![
        (0..AGENT_COUNT, nearness, 0_i64..6, 0_u32..4).prop_map(|(agent, nearness, idle_since, group)| {
            Change::Agent { agent, nearness, idle_since, group }
        }),
        (
            (-1_i32..2, 0_i64..6, 0_u8..16, 0_u32..4),
            prop::collection::vec(0..AGENT_COUNT, 0..3),
            (0_u32..2, 1_u32..4)
        )
            .prop_map(|((priority, at, mask, group), missed, rings)| Change::Comes {
                priority,
                at,
                mask,
                group,
                missed,
                rings
            }),
        (0_usize..9).prop_map(|nth| Change::Goes { nth }),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_turn_finds_the_same_pairs_as_looking_at_every_contact_and_agent(
        masks in prop::collection::vec(0_u8..16, AGENT_COUNT),
        turns in prop::collection::vec((prop::collection::vec(change(), 0..40), any::<bool>()), 1..12),
    ) {
        let mut model = Model::new(masks);
        let mut count = 0;
        for (changes, few) in turns {
            for change in changes {
                match change {
                    Change::Agent { agent, nearness, idle_since, group } => {
                        let stats = stats(idle_since);
                        let at_work_for = if nearness == Some(Availability::Busy) { group } else { NO_SHARE };
                        let standing = |nearness| AgentAvailability { nearness: [nearness; 4], stats, at_work_for };
                        model.stands(agent, nearness.map(standing));
                    }
                    Change::Comes { priority, at, mask, group, missed, rings: (rings, more) } => {
                        count += 1;
                        let rank = (priority, Timestamp(at), contact_id(&format!("{count:04}")));
                        let missed = missed.into_iter().map(|nth| model.ids[nth].clone()).collect();
                        model.seeks(rank, ModelContact { mask, group, missed, count: rings, more });
                    }
                    Change::Goes { nth } => {
                        if let Some(rank) = model.seekers.keys().nth(nth).cloned() {
                            model.seekers.remove(&rank);
                            model.fresh.contacts.retain(|(_, other)| *other != rank);
                            model.pools.seeks_no_more(&rank.2);
                        }
                    }
                }
            }
            let count_max = if few { 2 } else { usize::MAX };
            let mut expected = model.expected();
            expected.truncate(count_max);
            prop_assert_eq!(model.turn(count_max), expected);
            // Pairs beyond the limit of one turn come in the next.
            while model.fresh.all {
                let mut expected = model.expected();
                expected.truncate(count_max);
                prop_assert_eq!(model.turn(count_max), expected);
            }
            prop_assert_eq!(model.expected(), vec![], "nobody is left who could be served");
        }
    }
}

#[test]
fn the_nearest_agents_come_first_and_those_who_lack_a_skill_last() {
    use Availability::{Available, Busy, NoDevice, NotReady};
    let mut model = Model::new(vec![1, 1, 3, 1, 1, 2, 0]);
    for (agent, nearness, idle_since) in [
        (0, NotReady, 1),
        (1, Busy, 1),
        (2, Available, 9),
        (3, Available, 8),
        (4, NoDevice, 1),
        (5, Available, 5),
        (6, Busy, 4),
    ] {
        let (nearness, stats) = ([nearness; 4], stats(idle_since));
        let standing = AgentAvailability { nearness, stats, at_work_for: NO_SHARE };
        model.stands(agent, Some(standing));
    }
    let required = Want { required: clauses(&["w"]), ..Want::default() };
    model.pools.prepare(&required);
    let staff: Vec<_> = model.pools.staff(&required).map(|(_, _, agent)| agent).collect();
    assert_eq!(staff, [3, 2, 4, 0, 1]);
    assert_eq!(model.pools.others(&required).collect::<Vec<_>>(), [6, 5]);
    assert!(model.pools.able(2, &required) && !model.pools.able(5, &required));
    // A skill that no agent has.
    let unknown = Want { required: clauses(&["unheard-of"]), ..Want::default() };
    model.pools.prepare(&unknown);
    assert_eq!(model.pools.staff(&unknown).count(), 0);
    assert_eq!(model.pools.others(&unknown).count(), 7);
    assert_eq!(model.pools.unheard_of(&unknown), [&SkillId::from_name("unheard-of").unwrap()]);
    assert!(model.pools.unheard_of(&required).is_empty());
}
