//! The skills that a staff group is planned by, and the agents who have them (ADR 0112).
//!
//! Queues that the same agents can serve are one skill. A set of skills needs as many agents with any of them as its contacts
//! need as one load. One agent with two skills therefore covers either, and not both.

mod eligibility;
mod sets;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use trunkline_directory_rules::Directory;
use trunkline_model::facts::{Agent, Queue};
use trunkline_model::vocabulary::{AgentId, QueueId, StaffGroupId, Timestamp};

pub(crate) use self::eligibility::{Eligibility, group_queues};
pub use self::sets::SkillSet;

/// The most queues in the name of a skill.
const NAMED_QUEUE_COUNT_MAX: usize = 3;

/// The queues that the same agents can serve.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PlannedSkill {
    pub name: String,
    pub queue_ids: Vec<QueueId>,
    /// The set of this skill and those that no other agents have.
    pub(crate) closure: usize,
}

/// A staff group's skills on some days.
#[derive(Debug, Clone)]
pub struct SkillMap {
    pub skills: Vec<PlannedSkill>,
    /// Each skill by itself, in the same order, and then combinations.
    pub sets: Vec<SkillSet>,
    /// The sets in which an agent with each profile counts, in order. The first profile has no skill.
    pub(crate) profiles: Vec<Vec<usize>>,
    /// Each agent's profile, by day.
    agents: BTreeMap<AgentId, Vec<usize>>,
    midnights: Vec<Timestamp>,
}

impl SkillMap {
    /// The skills of some agents on the days between `midnights`. Past days have today's skills.
    pub fn new<'a>(
        directory: &Directory,
        now: Timestamp,
        staff_group_id: &StaffGroupId,
        agent_ids: impl IntoIterator<Item = &'a AgentId>,
        midnights: Vec<Timestamp>,
    ) -> Self {
        let queues = group_queues(directory, staff_group_id, now);
        let mut agents: BTreeMap<AgentId, Vec<usize>> =
            agent_ids.into_iter().map(|it| (it.clone(), Vec::new())).collect();
        // The queues that each profile serves.
        let mut profiles = BTreeMap::from([(vec![false; queues.len()], 0)]);
        for day in midnights.windows(2) {
            let eligibility = Eligibility::new(directory, now, staff_group_id, day[0]..day[1]);
            for (agent_id, days) in &mut agents {
                let next = profiles.len();
                days.push(*profiles.entry(eligibility.served(agent_id)).or_insert(next));
            }
        }

        let mut skills: Vec<(Vec<bool>, Vec<&Queue>)> = Vec::new();
        for (nth, queue) in queues.into_iter().enumerate() {
            let mut holders = vec![false; profiles.len()];
            profiles.iter().for_each(|(served, profile)| holders[*profile] = served[nth]);
            // Two skills that no agent has are still two.
            let same = |(others, queues): &&mut (Vec<bool>, Vec<&Queue>)| {
                *others == holders
                    && (holders.contains(&true) || queues[0].required_skills == queue.required_skills)
            };
            match skills.iter_mut().find(same) {
                Some((_, queues)) => queues.push(queue),
                None => skills.push((holders, vec![queue])),
            }
        }
        let (holders, queues): (Vec<_>, Vec<_>) = skills.into_iter().unzip();
        let mut day_counts = vec![0; profiles.len()];
        agents.values().flatten().for_each(|profile| day_counts[*profile] += 1);
        let (sets, closures) = sets::find(&holders, &day_counts);

        let counts_in = |profile: usize| {
            (0..sets.len()).filter(|set| sets[*set].skills.iter().any(|it| holders[*it][profile])).collect()
        };
        let skills = names(directory, now, &queues).into_iter().zip(&queues).zip(closures);
        let skills = skills.map(|((name, queues), closure)| PlannedSkill {
            name,
            queue_ids: queues.iter().map(|it| it.queue_id.clone()).collect(),
            closure,
        });
        let profiles = (0..profiles.len()).map(counts_in).collect();
        Self { skills: skills.collect(), sets, profiles, agents, midnights }
    }

    /// The skills of the agents who are in the staff group on the first or the last day.
    pub fn of_members(
        directory: &Directory,
        now: Timestamp,
        staff_group_id: &StaffGroupId,
        midnights: Vec<Timestamp>,
    ) -> Self {
        let days = midnights.first().into_iter().chain(midnights.iter().nth_back(1));
        let agents: Vec<_> =
            days.flat_map(|at| directory.staff_group_agents(staff_group_id, now.max(*at))).collect();
        Self::new(directory, now, staff_group_id, agents.into_iter().map(|it| &it.agent_id), midnights)
    }

    /// The index of a queue's skill.
    pub fn skill_of(&self, queue_id: &QueueId) -> Option<usize> {
        self.skills.iter().position(|it| it.queue_ids.contains(queue_id))
    }

    /// The agents who have a skill on any of the days.
    pub fn holders(&self, skill: usize) -> impl Iterator<Item = &AgentId> {
        let holds = move |days: &[usize]| days.iter().any(|it| self.profiles[*it].contains(&skill));
        self.agents.iter().filter(move |(_, days)| holds(days)).map(|(agent_id, _)| agent_id)
    }

    /// Those of `agents` that can serve a queue on any of the days. The need for its chats goes by their capacity.
    pub fn serving<'a>(&self, queue_id: &QueueId, agents: &'a [Agent]) -> Vec<&'a Agent> {
        let holders: BTreeSet<_> =
            self.skill_of(queue_id).into_iter().flat_map(|it| self.holders(it)).collect();
        agents.iter().filter(|it| holders.contains(&it.agent_id)).collect()
    }

    /// The sets that share no agent with each other, and have all skills between them. The group's need is the sum of theirs.
    pub fn pools(&self) -> impl Iterator<Item = usize> {
        (0..self.sets.len()).filter(|set| self.sets[*set].pool == *set)
    }

    /// An agent's profile on the day of an instant.
    pub(crate) fn profile(&self, agent_id: &AgentId, at: Timestamp) -> usize {
        let day = self.midnights.partition_point(|it| *it <= at).saturating_sub(1);
        self.agents.get(agent_id).and_then(|days| days.get(day)).copied().unwrap_or(0)
    }

    /// The sets in which an agent counts with a shift that begins at an instant.
    pub(crate) fn sets_of(&self, agent_id: &AgentId, at: Timestamp) -> &[usize] {
        &self.profiles[self.profile(agent_id, at)]
    }
}

/// Each skill's name: what its queues require, or where that does not tell it from the others, the queues themselves.
fn names(directory: &Directory, now: Timestamp, skills: &[Vec<&Queue>]) -> Vec<String> {
    let required = |queue: &Queue| {
        let names = queue.required_skills.iter().map(|clause| match clause.conditions.as_slice() {
            [only] if !only.negated => directory.skill(&only.skill_id, now).map(|it| it.name.as_str()),
            _ => None,
        });
        names.collect::<Option<Vec<_>>>().unwrap_or_default().join(" + ")
    };
    let required: Vec<BTreeSet<String>> =
        skills.iter().map(|queues| queues.iter().copied().map(required).collect()).collect();
    // Clients of an outsourcer often have queues of the same name.
    let queue_name = |queue: &Queue| {
        let namesake = |it: &&Queue| it.name == queue.name && it.company_id != queue.company_id;
        let company =
            directory.company(&queue.company_id, now).filter(|_| skills.iter().flatten().any(namesake));
        company.map_or_else(|| queue.name.clone(), |it| format!("{} ({})", queue.name, it.name))
    };
    let name = |(own, queues): (&BTreeSet<String>, &Vec<&Queue>)| {
        let telling = |name: &&String| {
            own.len() == 1 && !name.is_empty() && required.iter().filter(|it| it.contains(*name)).count() == 1
        };
        own.first().filter(telling).cloned().unwrap_or_else(|| {
            let named = queues.iter().take(NAMED_QUEUE_COUNT_MAX).copied().map(queue_name);
            let more = (queues.len() > NAMED_QUEUE_COUNT_MAX).then(|| "…".to_owned());
            named.chain(more).collect::<Vec<_>>().join(", ")
        })
    };
    required.iter().zip(skills).map(name).collect()
}
