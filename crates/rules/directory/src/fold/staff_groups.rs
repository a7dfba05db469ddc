//! Queries of staff groups and their agents.

use trunkline_model::facts::{Agent, Queue, StaffGroup};
use trunkline_model::vocabulary::{Channel, StaffGroupId, Timestamp, level_of};

use super::Directory;

impl Directory {
    /// The staff groups, in the order of the document.
    pub fn staff_groups(&self, at: Timestamp) -> &[StaffGroup] {
        self.operator(at).map_or(&[], |it| it.staff_groups.as_slice())
    }

    pub fn staff_group(&self, staff_group_id: &StaffGroupId, at: Timestamp) -> Option<&StaffGroup> {
        self.staff_groups(at).iter().find(|it| it.staff_group_id == *staff_group_id)
    }

    /// An agent's group: the one that names the agent's team, or else the first without teams that has a queue for the agent.
    pub fn staff_group_of(&self, agent: &Agent, at: Timestamp) -> Option<&StaffGroup> {
        let groups = self.staff_groups(at);
        let by_team =
            groups.iter().find(|it| agent.team_id.as_ref().is_some_and(|team| it.teams.contains(team)));
        by_team.or_else(|| {
            groups.iter().filter(|it| it.teams.is_empty()).find(|group| {
                let mut queues = group.queues.iter().filter_map(|it| self.queue(it, at));
                queues.any(|queue| self.can_serve(agent, queue, at))
            })
        })
    }

    pub fn staff_group_agents(&self, staff_group_id: &StaffGroupId, at: Timestamp) -> Vec<&Agent> {
        let belongs = |agent: &&Agent| {
            self.staff_group_of(agent, at).is_some_and(|it| it.staff_group_id == *staff_group_id)
        };
        self.agents(at).filter(belongs).collect()
    }

    /// Whether an agent has the cell, the channel and the skills that a new contact of a queue needs.
    pub fn can_serve(&self, agent: &Agent, queue: &Queue, at: Timestamp) -> bool {
        let channel = queue.plan.channel;
        let on_channel = match agent.channels.as_slice() {
            [] => channel == Channel::Voice,
            rules => rules.iter().any(|rule| rule.channel == channel),
        };
        on_channel
            && self.is_in_cell(&queue.company_id, agent.cell, at)
            && queue.required_skills.iter().all(|it| it.holds(|skill_id| level_of(&agent.skills, skill_id)))
    }
}
