//! Compares a roster with the agents needed, and says what keeps a shortfall open.

use std::collections::BTreeMap;

use trunkline_model::facts::ShiftTemplate;
use trunkline_model::facts::workforce::Shift;
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

use super::week::{QUARTER, Week};
use super::{Planner, Rejection, Rule, breaks};

/// Quarter-hours in a row with fewer agents than needed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shortfall {
    pub from: Timestamp,
    pub to: Timestamp,
    /// The most agents that are missing.
    pub agent_count: u32,
    /// The middle of the first quarter-hour in which so many are missing.
    pub peak_at: Timestamp,
}

/// Adds `step` to each quarter-hour in which a shift is on queue.
pub(super) fn count(week: &Week, counts: &mut [i32], shift: &Shift, step: i32) {
    for (from, to) in shift.on_queue() {
        let quarters = week.quarters(from, to, counts.len());
        counts[quarters].iter_mut().for_each(|it| *it += step);
    }
}

impl<'a> Planner<'a> {
    /// The agents on queue in each quarter-hour of the week. The previous Sunday's night shifts count too.
    pub fn scheduled(&self, week: &Week, draft: bool) -> Vec<i32> {
        let mut counts = vec![0; (week.midnight(7).since(week.midnight(0)).0 / QUARTER.0) as usize];
        let shifts = self.neighbours(week).into_iter().chain(self.roster(week).shifts(draft));
        shifts.for_each(|it| count(week, &mut counts, it, 1));
        counts
    }

    /// The published shifts of other weeks that overlap this one or the next Monday.
    pub(super) fn neighbours(&self, week: &Week) -> Vec<&Shift> {
        let mut shifts =
            self.rosters.shifts_of_group(&week.staff_group_id, week.midnight(0), week.midnight(8), false);
        shifts.retain(|it| !week.contains(it.from));
        shifts
    }

    /// The shortfalls from the current quarter-hour on, by missing agent time, largest first.
    pub fn shortfalls(&self, week: &Week, needed: &[u32], scheduled: &[i32]) -> Vec<Shortfall> {
        let starts = (0..).map(|nth| week.midnight(0) + Millis(nth * QUARTER.0));
        let missing = needed
            .iter()
            .zip(scheduled)
            .map(|(needed, scheduled)| needed.saturating_sub((*scheduled).max(0) as u32));
        let quarters: Vec<(Timestamp, u32)> =
            starts.zip(missing).filter(|(at, count)| *count > 0 && *at + QUARTER > self.now).collect();
        let mut runs: Vec<_> = quarters.chunk_by(|one, next| one.0 + QUARTER == next.0).collect();
        runs.sort_by_key(|run| std::cmp::Reverse(run.iter().map(|it| it.1).sum::<u32>()));
        let shortfall = |run: &[(Timestamp, u32)]| {
            let (peak, agent_count) = *run.iter().rev().max_by_key(|it| it.1)?;
            Some(Shortfall {
                from: run.first()?.0,
                to: run.last()?.0 + QUARTER,
                agent_count,
                peak_at: peak + Millis(QUARTER.0 / 2),
            })
        };
        runs.into_iter().filter_map(shortfall).collect()
    }

    /// The largest shortfall in the published shifts that an agent would miss during a span.
    pub fn shortfall_without(
        &self,
        week: &Week,
        needed: &[u32],
        agent_id: &AgentId,
        from: Timestamp,
        to: Timestamp,
    ) -> Option<Shortfall> {
        let before = self.scheduled(week, false);
        let mut after = before.clone();
        for shift in self.roster(week).shifts_of(agent_id, false).filter(|it| it.from < to && from < it.to) {
            count(week, &mut after, shift, -1);
        }
        let affected = needed
            .iter()
            .zip(before.iter().zip(&after))
            .map(|(needed, (before, after))| if before == after { 0 } else { *needed });
        self.shortfalls(week, &affected.collect::<Vec<_>>(), &after).first().copied()
    }

    /// The rule that keeps most agents from one more shift over an instant. `None` when an agent could work it.
    pub fn binding_rule(&self, week: &Week, draft: bool, at: Timestamp) -> Option<Rule> {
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
        let mut counts: BTreeMap<Rule, usize> = BTreeMap::new();
        for agent_id in self.members(week) {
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

    /// The agents who could work one more published shift, those with the fewest hours first.
    ///
    /// # Errors
    /// When the span is no shift.
    pub fn candidates(
        &self,
        week: &Week,
        from: Timestamp,
        to: Timestamp,
    ) -> Result<Vec<&'a AgentId>, Rejection> {
        let mut free = Vec::new();
        for agent_id in self.members(week) {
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
