//! One more shift: the agents who could work it, and the rule that keeps the others from it.

use std::collections::BTreeMap;

use trunkline_model::facts::ShiftTemplate;
use trunkline_model::facts::workforce::Shift;
use trunkline_model::vocabulary::{AgentId, Millis, QueueId, Timestamp};

use super::week::Week;
use super::{Planner, Rejection, Rule, Shortfall, breaks};
use crate::skills::SkillMap;

impl<'a> Planner<'a> {
    /// The rule that keeps most agents with a shortfall's skills from one more shift over its peak. `None` when one could work it.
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
        let mut options: Vec<(Timestamp, &ShiftTemplate)> = Vec::new();
        for template in self.templates(week) {
            let starts = ((day - 1).max(0)..=day)
                .flat_map(|day| template.start_minutes().map(move |minute| week.at(day, minute)));
            let starts: Vec<Timestamp> =
                starts.filter(|from| *from <= at && at < *from + template.length_ms).collect();
            // The rules of rest bind least at one of the two ends.
            options.extend(starts.first().into_iter().chain(starts.last()).map(|from| (*from, template)));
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
            for (from, template) in options.iter().filter(|(from, _)| !busy.contains(&week.day_of(*from))) {
                let shift =
                    template_shift(agent_id, *from, template.length_ms, &template_breaks(template, &rules));
                let broken = self.new_violations(week, draft, agent_id, None, Some(&shift));
                *counts.entry(broken.first()?.rule).or_default() += 1;
            }
        }
        Some(counts.into_iter().max_by_key(|it| it.1).map_or(Rule::Overlap, |it| it.0))
    }

    /// The agents who could work one more published shift, those with the fewest hours first. With `queue_ids`, they can serve
    /// one of these queues.
    ///
    /// # Errors
    /// When the span is no shift, or a queue is not in the staff group.
    pub fn candidates(
        &self,
        week: &Week,
        (from, to): (Timestamp, Timestamp),
        queue_ids: &[QueueId],
    ) -> Result<Vec<&'a AgentId>, Rejection> {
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
                free.push(agent_id);
            }
        }
        free.sort_by_cached_key(|it| self.hours(week, it, false).0);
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
        self.completed(
            week,
            Shift { agent_id: agent_id.clone(), from, to, activities: Vec::new(), pinned: true },
        )
    }

    pub(super) fn templates(&self, week: &Week) -> Vec<&'a ShiftTemplate> {
        let operator = self.directory.operator(self.now.max(week.midnight(0)));
        let all = operator.into_iter().flat_map(|it| &it.rostering.shift_templates);
        all.filter(|it| it.staff_group_ids.is_empty() || it.staff_group_ids.contains(&week.staff_group_id))
            .collect()
    }
}

pub(super) fn template_breaks(
    template: &ShiftTemplate,
    rules: &trunkline_model::facts::WorkRules,
) -> Vec<Millis> {
    match template.breaks.as_slice() {
        [] => breaks::needed(rules, template.length_ms),
        own => own.iter().map(|it| it.length_ms).collect(),
    }
}

pub(super) fn template_shift(
    agent_id: &AgentId,
    from: Timestamp,
    length: Millis,
    breaks: &[Millis],
) -> Shift {
    let mut shift =
        Shift { agent_id: agent_id.clone(), from, to: from + length, activities: Vec::new(), pinned: false };
    breaks::place(&mut shift, breaks);
    shift
}
