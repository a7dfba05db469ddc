//! The agents with their teams, sites and skills, and the queues that each can serve.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_directory_rules::Directory;
use trunkline_model::facts::Queue;
use trunkline_model::vocabulary::{
    AgentId, Channel, CompanyId, QueueId, SiteId, SkillLevel, TeamId, Timestamp, level_of,
};

/// The floor as it is configured at an instant.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Roster {
    pub agents: BTreeMap<AgentId, RosterAgent>,
    /// The distinct sets of skills. Thousands of agents share few of them, so queues are matched once for each.
    pub profiles: Vec<SkillProfile>,
    pub queues: BTreeMap<QueueId, RosterQueue>,
}

/// An agent's place on the floor.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RosterAgent {
    pub team_id: Option<TeamId>,
    pub site_id: Option<SiteId>,
    pub extension: String,
    pub profile_index: usize,
}

/// A set of skills, and what an agent can serve with it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SkillProfile {
    /// By id.
    pub skills: Vec<SkillLevel>,
    /// The queues whose requirements they meet.
    pub queues: BTreeSet<QueueId>,
    pub companies: BTreeSet<CompanyId>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RosterQueue {
    pub company_id: CompanyId,
    pub channel: Channel,
    pub skills: Vec<SkillLevel>,
    pub teams: BTreeSet<TeamId>,
}

impl Roster {
    pub fn of(directory: &Directory, at: Timestamp) -> Self {
        let queues: Vec<&Queue> = directory.queues(at).collect();
        let mut roster = Self::default();
        let mut indexes = BTreeMap::new();
        for agent in directory.agents(at) {
            let levels: BTreeMap<_, _> = agent.skills.iter().map(|it| (&it.skill_id, it.level)).collect();
            let profile_index = *indexes.entry(levels).or_insert_with(|| {
                roster.profiles.push(SkillProfile::of(&agent.skills, &queues));
                roster.profiles.len() - 1
            });
            let (team_id, site_id, extension) =
                (agent.team_id.clone(), agent.site_id.clone(), agent.sip_user.clone());
            roster
                .agents
                .insert(agent.agent_id.clone(), RosterAgent { team_id, site_id, extension, profile_index });
        }
        roster.queues = queues.iter().map(|it| (it.queue_id.clone(), RosterQueue::of(it))).collect();
        let members = roster.agents.values().filter_map(|it| Some((it.team_id.as_ref()?, it.profile_index)));
        for (team_id, index) in members.collect::<BTreeSet<_>>() {
            for queue_id in &roster.profiles[index].queues {
                if let Some(queue) = roster.queues.get_mut(queue_id) {
                    queue.teams.insert(team_id.clone());
                }
            }
        }
        roster
    }

    /// The skills of an agent, and what it can serve.
    pub fn profile(&self, agent: &RosterAgent) -> &SkillProfile {
        &self.profiles[agent.profile_index]
    }
}

impl SkillProfile {
    fn of(skills: &[SkillLevel], queues: &[&Queue]) -> Self {
        let met = |queue: &&&Queue| {
            queue.required_skills.iter().all(|it| it.holds(|skill| level_of(skills, skill)))
        };
        let served: Vec<&&Queue> = queues.iter().filter(met).collect();
        let mut skills = skills.to_vec();
        skills.sort_by(|left, right| left.skill_id.cmp(&right.skill_id));
        Self {
            skills,
            queues: served.iter().map(|it| it.queue_id.clone()).collect(),
            companies: served.iter().map(|it| it.company_id.clone()).collect(),
        }
    }
}

impl RosterQueue {
    fn of(queue: &Queue) -> Self {
        let wanted =
            queue.required_skills.iter().filter_map(|clause| clause.conditions.iter().find(|it| !it.negated));
        let skills =
            wanted.map(|it| SkillLevel { skill_id: it.skill_id.clone(), level: it.level_min.max(1) });
        Self {
            company_id: queue.company_id.clone(),
            channel: queue.plan.channel,
            skills: skills.collect(),
            teams: BTreeSet::new(),
        }
    }
}
