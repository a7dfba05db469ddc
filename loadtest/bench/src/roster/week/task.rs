//! The week in plain numbers, and the check that judges both solvers. It shares no code with either.
//!
//! Times are quarter-hours from Monday's midnight on.

use std::collections::BTreeSet;

use serde::Serialize;

pub(super) const DAY: usize = 96;

#[derive(Debug, Serialize)]
pub(super) struct Task {
    pub agents: Vec<TaskAgent>,
    pub shifts: Vec<TaskShift>,
    pub needs: Vec<TaskNeed>,
    pub rest_count_min: usize,
    pub day_count_max: usize,
}

#[derive(Debug, Serialize)]
pub(super) struct TaskAgent {
    /// One bit for each skill.
    pub skills: u32,
    pub work_count_max: usize,
    pub leave_days: Vec<usize>,
}

#[derive(Debug, Serialize)]
pub(super) struct TaskShift {
    /// From the midnight of its day, as are its breaks.
    pub start: usize,
    pub end: usize,
    pub breaks: Vec<usize>,
}

/// The agents with any of some skills that each quarter-hour needs.
#[derive(Debug, Serialize)]
pub(super) struct TaskNeed {
    pub skills: u32,
    pub counts: Vec<u32>,
}

/// One shift of a roster.
#[derive(Debug)]
pub(super) struct Work {
    pub agent: usize,
    pub day: usize,
    /// An index into [`Task::shifts`].
    pub shift: usize,
    pub on_queue: Vec<usize>,
}

impl Task {
    /// A shift with its breaks at their usual times.
    pub fn work(&self, agent: usize, day: usize, shift: usize) -> Work {
        let TaskShift { start, end, breaks } = &self.shifts[shift];
        let on_queue = (*start..*end).filter(|it| !breaks.contains(it)).map(|it| day * DAY + it).collect();
        Work { agent, day, shift, on_queue }
    }

    pub fn needed_count(&self) -> u32 {
        let most = |at: usize| self.needs.iter().map(|it| it.counts[at]).max().unwrap_or(0);
        (0..self.quarter_count()).map(most).sum()
    }

    /// The sum over quarter-hours of the most agents that any need misses, or the first hard rule that the roster breaks.
    pub fn missing_count(&self, roster: &[Work]) -> Result<u32, String> {
        for (number, agent) in self.agents.iter().enumerate() {
            let mut own: Vec<&Work> = roster.iter().filter(|it| it.agent == number).collect();
            own.sort_by_key(|it| it.day);
            if let Some(rule) = self.broken_rule(agent, &own) {
                return Err(format!("agent {number} breaks the rule of {rule}"));
            }
        }
        let mut missing = vec![0; self.quarter_count()];
        for need in &self.needs {
            let mut open = need.counts.clone();
            let able = roster.iter().filter(|it| self.agents[it.agent].skills & need.skills != 0);
            for at in able.flat_map(|it| &it.on_queue).filter(|at| **at < need.counts.len()) {
                open[*at] = open[*at].saturating_sub(1);
            }
            missing.iter_mut().zip(open).for_each(|(most, open)| *most = open.max(*most));
        }
        Ok(missing.into_iter().sum())
    }

    fn quarter_count(&self) -> usize {
        self.needs.first().map_or(0, |it| it.counts.len())
    }

    fn broken_rule(&self, agent: &TaskAgent, own: &[&Work]) -> Option<&'static str> {
        let start = |it: &Work| it.day * DAY + self.shifts[it.shift].start;
        let end = |it: &Work| it.day * DAY + self.shifts[it.shift].end;
        let on_leave = |it: &&Work| {
            // A shift belongs to the day on which it starts.
            agent.leave_days.contains(&(start(it) / DAY))
        };
        let rules = [
            ("one shift a day", own.iter().map(|it| it.day).collect::<BTreeSet<_>>().len() < own.len()),
            ("rest", own.windows(2).any(|it| start(it[1]) < end(it[0]) + self.rest_count_min)),
            ("hours", own.iter().map(|it| it.on_queue.len()).sum::<usize>() > agent.work_count_max),
            ("working days", own.len() > self.day_count_max),
            ("leave", own.iter().any(on_leave)),
        ];
        rules.into_iter().find(|(_, broken)| *broken).map(|(rule, _)| rule)
    }
}
