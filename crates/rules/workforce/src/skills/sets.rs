//! The sets of skills whose need is checked.
//!
//! Most subsets say nothing new: one whose parts share no agent follows from its parts, and one whose agents alone have a further
//! skill follows from the set with that skill. So a set is known by its agents.

use std::collections::{BTreeMap, BTreeSet};

/// The most combinations besides each skill's closure and pool. All combinations of six skills fit.
const COMBINATION_COUNT_MAX: usize = 64;
/// The most agents' own combinations that are checked besides: the work of a team.
const PROFILE_COUNT_MAX: usize = 32;

/// Skills whose contacts are one load for the agents who have any of them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SkillSet {
    /// Indexes into [`super::SkillMap::skills`], in order.
    pub skills: Vec<usize>,
    /// The set of all skills that share agents with these, directly or through others.
    pub pool: usize,
}

/// Whether each profile has one of a set's skills.
type Holders = Vec<bool>;

fn overlap(one: &Holders, other: &Holders) -> bool {
    one.iter().zip(other).any(|(one, other)| *one && *other)
}

fn union(one: &Holders, other: &Holders) -> Holders {
    one.iter().zip(other).map(|(one, other)| *one || *other).collect()
}

/// The sets, and each skill's closure among them. `day_counts` has the agents' days with each profile.
pub(super) fn find(skills: &[Holders], day_counts: &[usize]) -> (Vec<SkillSet>, Vec<usize>) {
    let mut numbers: BTreeMap<Vec<usize>, usize> = (0..skills.len()).map(|it| (vec![it], it)).collect();
    let mut number = |holders: &Holders| {
        let within = |skill: &Holders| overlap(skill, holders) && union(skill, holders) == *holders;
        let set: Vec<usize> = (0..skills.len()).filter(|it| within(&skills[*it])).collect();
        let next = numbers.len();
        (!set.is_empty()).then(|| *numbers.entry(set).or_insert(next))
    };
    let grown = |holders: &Holders| -> Vec<Holders> {
        let unions = skills.iter().filter(|it| overlap(it, holders)).map(|it| union(it, holders));
        unions.filter(|it| it != holders).collect()
    };
    let pool = |skill: &Holders| {
        let merged = |pool: &Holders| grown(pool).into_iter().reduce(|all, it| union(&all, &it));
        std::iter::successors(Some(skill.clone()), merged).last().unwrap_or_default()
    };
    // A skill that no agent has is its own closure and pool.
    let closures = skills.iter().enumerate().map(|(nth, it)| number(it).unwrap_or(nth)).collect();
    let pools: Vec<usize> =
        skills.iter().enumerate().map(|(nth, it)| number(&pool(it)).unwrap_or(nth)).collect();

    let mut commonest: Vec<usize> = (0..day_counts.len()).collect();
    commonest.sort_by_key(|it| std::cmp::Reverse(day_counts[*it]));
    let teams = commonest.into_iter().filter_map(|profile| {
        let mut own = skills.iter().filter(|it| it[profile]);
        let two = union(own.next()?, own.next()?);
        Some(own.fold(two, |all, it| union(&all, it)))
    });
    for holders in teams.take(PROFILE_COUNT_MAX) {
        number(&holders);
    }

    // Combinations with few agents come first: a roster is likeliest to leave them short.
    let ranked = |holders: Holders| {
        (holders.iter().zip(day_counts).filter(|it| *it.0).map(|it| it.1).sum::<usize>(), holders)
    };
    let mut open: BTreeSet<(usize, Holders)> = skills.iter().flat_map(grown).map(ranked).collect();
    for _ in 0..COMBINATION_COUNT_MAX {
        let Some((_, holders)) = open.pop_first() else { break };
        number(&holders);
        open.extend(grown(&holders).into_iter().map(ranked));
    }

    let mut sets: Vec<_> = numbers.into_iter().collect();
    sets.sort_by_key(|(_, number)| *number);
    (sets.into_iter().map(|(skills, _)| SkillSet { pool: pools[skills[0]], skills }).collect(), closures)
}
