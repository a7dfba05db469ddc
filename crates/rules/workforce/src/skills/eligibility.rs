//! The queues of a staff group that an agent can serve on one day.

use std::ops::Range;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::Queue;
use trunkline_model::vocabulary::{AgentId, StaffGroupId, Timestamp};

use crate::deadline::answer_time;

pub(crate) struct Eligibility<'a> {
    directory: &'a Directory,
    /// The start and the end of the day, but not before now.
    instants: [Timestamp; 2],
    over: bool,
    /// Each queue as it is that day, and as each step makes it that begins while an answer is still in time.
    queues: Vec<(&'a Queue, Vec<Queue>)>,
}

/// The queues whose contacts are forecast: those that the group has now.
pub(crate) fn group_queues<'a>(
    directory: &'a Directory,
    staff_group_id: &StaffGroupId,
    now: Timestamp,
) -> Vec<&'a Queue> {
    let queue_ids = directory.staff_group(staff_group_id, now).into_iter().flat_map(|it| &it.queues);
    queue_ids.filter_map(|it| directory.queue(it, now)).collect()
}

impl<'a> Eligibility<'a> {
    pub fn new(
        directory: &'a Directory,
        now: Timestamp,
        staff_group_id: &StaffGroupId,
        day: Range<Timestamp>,
    ) -> Self {
        let instants @ [at, _] = [day.start, day.end].map(|it| it.max(now));
        let with_steps = |queue: &'a Queue| {
            let queue = directory.queue(&queue.queue_id, at).unwrap_or(queue);
            let in_time = directory.company(&queue.company_id, at).map(|company| answer_time(company, queue));
            let steps = queue.plan.steps.iter().filter(|it| Some(it.after_ms) < in_time);
            let later = steps.filter_map(|it| it.required_skills.clone());
            (queue, later.map(|required_skills| Queue { required_skills, ..queue.clone() }).collect())
        };
        let queues = group_queues(directory, staff_group_id, now).into_iter().map(with_steps).collect();
        Self { directory, instants, over: day.end <= now, queues }
    }

    /// Whether an agent has the skills, the channel and the certification for each of [`group_queues`].
    pub fn served(&self, agent_id: &AgentId) -> Vec<bool> {
        let certified = |queue: &Queue| {
            self.instants.iter().all(|at| self.directory.certified(agent_id, &queue.company_id, *at))
        };
        self.skilled(agent_id)
            .zip(&self.queues)
            .map(|(skilled, (queue, _))| skilled && certified(queue))
            .collect()
    }

    /// As [`Eligibility::served`], whether or not the agent is certified.
    pub fn skilled(&self, agent_id: &AgentId) -> impl Iterator<Item = bool> {
        let (directory, at) = (self.directory, self.instants[0]);
        // A removed agent's past shifts still count.
        let agent =
            if self.over { directory.last_agent(agent_id, at) } else { directory.agent(agent_id, at) };
        self.queues.iter().map(move |(queue, steps)| {
            agent.is_some_and(|agent| {
                std::iter::once(*queue).chain(steps).any(|it| directory.can_serve(agent, it, at))
            })
        })
    }
}
