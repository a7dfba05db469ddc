//! One more shift: the agents who could work it, and the rule that keeps the others from it.

use std::collections::BTreeMap;

use trunkline_model::facts::workforce::Shift;
use trunkline_model::vocabulary::{AgentId, Millis, QueueId, Timestamp};

use super::leave::with_leave;
use super::templates::TemplateStart;
use super::week::Week;
use super::{Planner, Rejection, Rule, Shortfall};
use crate::skills::SkillMap;

/// An agent who could work an extra shift. The best sorts first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Candidate<'a> {
    /// The shift lies outside the agent's work pattern, so the agent may well decline.
    pub outside_pattern: bool,
    /// The overtime that the shift would add.
    pub overtime: Millis,
    /// The week's work without it.
    pub work: Millis,
    pub agent_id: &'a AgentId,
}

impl<'a> Planner<'a> {
    /// The rule that keeps most agents with a shortfall's skills from one more shift over its peak. `None` when one could work it,
    /// and [`Rule::ContractHours`] when that would be overtime.
    pub fn binding_rule(
        &self,
        week: &Week,
        draft: bool,
        skills: &SkillMap,
        shortfall: &Shortfall,
    ) -> Option<Rule> {
        let at = shortfall.peak_at;
        let mut members = self.members(week);
        members.retain(|it| skills.sets_of(it, at).contains(&shortfall.set));
        let day = week.day_of(at);
        let mut options: Vec<(i32, TemplateStart<'_>)> = Vec::new();
        for starts in self.templates(week) {
            let starts = ((day - 1).max(0)..=day).flat_map(|day| starts.iter().map(move |it| (day, *it)));
            let starts: Vec<_> = starts.filter(|(day, it)| it.covers(week, *day, at)).collect();
            // The rules of rest bind least at one of the two ends.
            options.extend(starts.first().into_iter().chain(starts.last()));
        }
        if options.is_empty() {
            return Some(Rule::Templates);
        }
        if members.is_empty() {
            return Some(Rule::Skills);
        }
        let mut counts: BTreeMap<Rule, usize> = BTreeMap::new();
        for agent_id in members {
            let busy: Vec<i32> =
                self.roster(week).shifts_of(agent_id, draft).map(|it| week.day_of(it.from)).collect();
            let rules = self.work_rules(week, agent_id);
            for (day, start) in options.iter().filter(|(day, _)| !busy.contains(day)) {
                let shift = start.shift(week, *day, agent_id, &rules);
                let rule = match self.new_violations(week, draft, agent_id, None, Some(&shift)).first() {
                    _ if !start.is_for(&rules) => Rule::Templates,
                    Some(broken) => broken.rule,
                    // The night of a clock change is too long for these rules.
                    None if shift.to <= at => Rule::DayHours,
                    None if self.added_overtime(week, agent_id, draft, shift.work()) > Millis::ZERO => {
                        Rule::ContractHours
                    }
                    None => return None,
                };
                *counts.entry(rule).or_default() += 1;
            }
        }
        // A template for other agents explains nothing while one for these exists.
        if counts.len() > 1 {
            counts.remove(&Rule::Templates);
        }
        if counts.contains_key(&Rule::ContractHours) {
            return Some(Rule::ContractHours);
        }
        Some(counts.into_iter().max_by_key(|it| it.1).map_or(Rule::Overlap, |it| it.0))
    }

    /// The agents who could work one more published shift, the best first. With `queue_ids`, they can
    /// serve one of these queues.
    ///
    /// # Errors
    /// When the span is no shift, or a queue is not in the staff group.
    pub fn candidates(
        &self,
        week: &Week,
        (from, to): (Timestamp, Timestamp),
        queue_ids: &[QueueId],
    ) -> Result<Vec<Candidate<'a>>, Rejection> {
        let mut members = self.members(week);
        if !queue_ids.is_empty() {
            let skills = self.skills(week);
            let wanted = queue_ids
                .iter()
                .map(|it| skills.skill_of(it).ok_or_else(|| Rejection::UnknownQueue(it.clone())));
            let wanted = wanted.collect::<Result<Vec<_>, _>>()?;
            members.retain(|it| skills.sets_of(it, from).iter().any(|set| wanted.contains(set)));
        }
        let mut free = Vec::new();
        for agent_id in members {
            let shift = self.extra_shift(week, agent_id, from, to)?;
            if self.new_violations(week, false, agent_id, None, Some(&shift)).is_empty() {
                let overtime = self.added_overtime(week, agent_id, false, shift.work());
                let outside_pattern = self.is_outside_pattern(week, agent_id, &shift);
                free.push(Candidate {
                    outside_pattern,
                    overtime,
                    work: self.work(week, agent_id, false),
                    agent_id,
                });
            }
        }
        free.sort();
        Ok(free)
    }

    /// An extra shift is pinned, because the agent has agreed to it.
    pub(super) fn extra_shift(
        &self,
        week: &Week,
        agent_id: &AgentId,
        from: Timestamp,
        to: Timestamp,
    ) -> Result<Shift, Rejection> {
        let shift = Shift { agent_id: agent_id.clone(), from, to, activities: Vec::new(), pinned: true };
        // Leave in that time forbids it, and is no part of it.
        Ok(with_leave(&self.completed(week, shift)?, &[]))
    }
}
