//! The shifts that templates give on the days of a week.

use trunkline_model::facts::workforce::{PlannedActivity, PlannedKind, Shift};
use trunkline_model::facts::{ShiftTemplate, WorkRules};
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};

use super::check::length_problems;
use super::records::SHIFT_LENGTH_MAX;
use super::{Planner, Week, breaks};

/// One start of a template.
#[derive(Debug, Clone, Copy)]
pub(super) struct TemplateStart<'a> {
    template: &'a ShiftTemplate,
    minute: u16,
}

impl<'a> Planner<'a> {
    /// The starts of each of the staff group's templates.
    pub(super) fn templates(&self, week: &Week) -> Vec<Vec<TemplateStart<'a>>> {
        let operator = self.directory.operator(self.now.max(week.midnight(0)));
        let all = operator.into_iter().flat_map(|it| &it.rostering.shift_templates);
        all.filter(|it| it.staff_group_ids.is_empty() || it.staff_group_ids.contains(&week.staff_group_id))
            .map(|template| {
                template.start_minutes().map(|minute| TemplateStart { template, minute }).collect()
            })
            .collect()
    }
}

impl TemplateStart<'_> {
    pub fn is_for(self, rules: &WorkRules) -> bool {
        self.template.work_rule_ids.is_empty() || self.template.work_rule_ids.contains(&rules.work_rule_id)
    }

    /// Both ends go by the local clock, so that shifts still meet in the night of a clock change.
    fn span(self, week: &Week, day: i32) -> (Timestamp, Timestamp) {
        (self.by_clock(week, day, Millis::ZERO), self.by_clock(week, day, self.template.length_ms))
    }

    fn by_clock(self, week: &Week, day: i32, offset: Millis) -> Timestamp {
        week.reaching(day, self.minute + (offset.0 / 60_000) as u16)
    }

    /// The gap of a split shift, by the time of each offset from the start.
    fn gap(self, time: impl Fn(Millis) -> Timestamp) -> Option<PlannedActivity> {
        let ShiftTemplate { gap_ms, gap_after_ms, length_ms, .. } = *self.template;
        let times = (gap_ms > Millis::ZERO)
            .then(|| [Millis::ZERO, gap_after_ms, gap_after_ms + gap_ms, length_ms].map(time))?;
        // A clock change can take a short part away.
        times.is_sorted_by(|one, next| one < next).then_some(PlannedActivity {
            from: times[1],
            to: times[2],
            kind: PlannedKind::Gap,
        })
    }

    /// Whether the agent of a day's shift is on duty at an instant.
    pub fn covers(self, week: &Week, day: i32, at: Timestamp) -> bool {
        let ((from, to), gap) = (self.span(week, day), self.gap(|it| self.by_clock(week, day, it)));
        (from..to).contains(&at) && gap.is_none_or(|it| !(it.from..it.to).contains(&at))
    }

    /// The shift of a day. One that a clock change makes longer gets the longer breaks that it needs. If it breaks a rule even
    /// so, it keeps the template's length and ends early.
    pub fn shift(self, week: &Week, day: i32, agent_id: &AgentId, rules: &WorkRules) -> Shift {
        let (from, to) = self.span(week, day);
        let own: Vec<Millis> = self.template.breaks.iter().map(|it| it.length_ms).collect();
        let until = |to: Timestamp, gap: Option<PlannedActivity>, own: &[Millis]| {
            let activities = Vec::from_iter(gap);
            let mut shift = Shift { agent_id: agent_id.clone(), from, to, activities, pinned: false };
            match own {
                [] => breaks::place_needed(&mut shift, rules),
                own => breaks::place(&mut shift, own),
            }
            shift
        };
        let legal = |it: &Shift| length_problems(rules, it).is_empty();
        let usual = until(from + self.template.length_ms, self.gap(|it| from + it), &own);
        if usual.to == to || to <= from || to > from + SHIFT_LENGTH_MAX || !legal(&usual) {
            return usual;
        }
        let gap = self.gap(|it| self.by_clock(week, day, it));
        let kept_gap = |it: &Shift| it.has(PlannedKind::Gap) == usual.has(PlannedKind::Gap);
        let by_clock =
            [until(to, gap, &own), until(to, gap, &[])].into_iter().find(|it| legal(it) && kept_gap(it));
        by_clock.unwrap_or(usual)
    }
}
