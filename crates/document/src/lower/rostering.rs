//! Reads work rules, shift templates, leave and the rules of adherence.

use serde_saphyr::Spanned;
use trunkline_model::facts::{
    AdherenceRules, BalancePeriod, BreakRule, LeaveQuota, LeaveType, Rostering, ShiftTemplate, TemplateBreak,
    WorkRules,
};
use trunkline_model::vocabulary::Millis;

use super::{Lower, unplaced};
use crate::scalars;
use crate::schema::{DocumentSchema, Text, rostering as schema};

impl Lower {
    pub(super) fn rostering(&mut self, at: &str, node: Option<&Spanned<schema::Rostering>>) -> Rostering {
        let read = |it: &mut Self, at: &str, node: &schema::Rostering| Rostering {
            work_rules: unplaced(it.all(&format!("{at}.work_rules"), &node.work_rules, Self::work_rules)),
            shift_templates: unplaced(it.all(
                &format!("{at}.shift_templates"),
                &node.shift_templates,
                Self::shift_template,
            )),
            leave_types: unplaced(it.all(&format!("{at}.leave_types"), &node.leave_types, Self::leave_type)),
            leave_quotas: unplaced(it.all(
                &format!("{at}.leave_quotas"),
                &node.leave_quotas,
                Self::leave_quota,
            )),
            adherence: match &node.adherence {
                Some(node) => it.one(format!("{at}.adherence"), node, Self::adherence_rules).wanted,
                None => AdherenceRules::default(),
            },
        };
        node.map(|node| self.one(format!("{at}.rosters"), node, read).wanted).unwrap_or_default()
    }

    fn work_rules(&mut self, at: &str, node: &schema::WorkRules) -> WorkRules {
        let unlimited = WorkRules::unlimited(self.id(at, "id", &node.id));
        let germany = WorkRules::germany(unlimited.work_rule_id.clone());
        let preset = match &node.preset {
            Some(preset) => self.read(format!("{at}.preset"), preset, unlimited, |text| match text {
                "germany" => Ok(germany),
                _ => Err(format!("`{text}` is no preset: expected `germany`")),
            }),
            None => unlimited,
        };
        let count = |it: &mut Self, key: &str, node: &Option<DocumentSchema>, preset: u32| match node {
            Some(node) => it.whole(at, key, Some(node), "a count: 0, 1, 2, …"),
            None => preset,
        };
        let pause = |it: &mut Self, at: &str, node: &schema::BreakRule| BreakRule {
            above_ms: it.span(at, "above", &node.above),
            length_ms: it.span(at, "length", &node.length),
        };
        let breaks = unplaced(self.all(&format!("{at}.breaks"), &node.breaks, pause));
        WorkRules {
            work_rule_id: preset.work_rule_id,
            day_ms_max: self.span_or(at, "day_max", node.day_max.as_ref(), preset.day_ms_max),
            week_ms_max: self.span_or(at, "week_max", node.week_max.as_ref(), preset.week_ms_max),
            rest_ms_min: self.span_or(at, "rest_min", node.rest_min.as_ref(), preset.rest_ms_min),
            work_day_count_max: count(self, "work_days_max", &node.work_days_max, preset.work_day_count_max),
            off_day_count_min: count(self, "days_off_min", &node.days_off_min, preset.off_day_count_min),
            weekend_count_max: count(self, "weekends_max", &node.weekends_max, preset.weekend_count_max),
            breaks: if breaks.is_empty() { preset.breaks } else { breaks },
            break_ms_min: self.span_or(at, "break_min", node.break_min.as_ref(), preset.break_ms_min),
            stretch_ms_max: self.span_or(
                at,
                "without_break_max",
                node.without_break_max.as_ref(),
                preset.stretch_ms_max,
            ),
            overtime_ms_max: node.overtime_max.as_ref().map(|it| self.span(at, "overtime_max", it)),
            balance_period: node.balance_period.as_ref().map(|it| {
                self.read(format!("{at}.balance_period"), it, BalancePeriod::Month, |text| {
                    let found = BalancePeriod::ALL.into_iter().find(|it| it.as_str() == text);
                    found.ok_or_else(|| {
                        format!("`{text}` is no period: expected `month`, `quarter`, `half_year` or `year`")
                    })
                })
            }),
            balance_ms_max: node.balance_max.as_ref().map(|it| self.span(at, "balance_max", it)),
            spread_ms_max: self.span_or(at, "spread_max", node.spread_max.as_ref(), preset.spread_ms_max),
        }
    }

    fn shift_template(&mut self, at: &str, node: &schema::ShiftTemplate) -> ShiftTemplate {
        let (first_start_minute, last_start_minute) =
            self.read(format!("{at}.starts"), &node.starts, (0, 0), |text| {
                let (first, last) = text.split_once('-').unwrap_or((text, text));
                let starts = scalars::clock(first.trim()).zip(scalars::clock(last.trim()));
                starts
                    .filter(|(first, last)| first <= last && *last < 1_440)
                    .ok_or_else(|| format!("`{text}` is no start: expected as 08:00 or 07:00-13:00"))
            });
        let pause = |(nth, node): (usize, &Text)| TemplateBreak {
            length_ms: self.span(at, &format!("breaks[{nth}]"), node),
        };
        let breaks = node.breaks.iter().enumerate().map(pause).collect();
        ShiftTemplate {
            first_start_minute,
            last_start_minute,
            step_ms: self.span_or(at, "every", node.every.as_ref(), Millis::from_secs(3_600)),
            length_ms: self.span(at, "length", &node.length),
            breaks,
            staff_group_ids: self.texts(&format!("{at}.staff_groups"), &node.staff_groups),
            work_rule_ids: self.texts(&format!("{at}.work_rules"), &node.work_rules),
            gap_ms: self.span_or(at, "gap", node.gap.as_ref(), Millis::ZERO),
            gap_after_ms: self.span_or(at, "gap_after", node.gap_after.as_ref(), Millis::ZERO),
        }
    }

    fn leave_type(&mut self, at: &str, node: &schema::LeaveType) -> LeaveType {
        let what = "a count of days: 0, 1, 2, …";
        LeaveType {
            leave_type_id: self.id(at, "id", &node.id),
            name: self.text(at, "name", &node.name),
            day_count: node.days.as_ref().map(|it| self.whole(at, "days", Some(it), what)),
            calendar_days: node.calendar_days,
            carried_day_count_max: self.whole(at, "carry_over_max", node.carry_over_max.as_ref(), what),
            planners_only: node.planners_only,
            outside_quota: node.outside_quota,
        }
    }

    fn leave_quota(&mut self, at: &str, node: &schema::LeaveQuota) -> LeaveQuota {
        let weekday = |(nth, node): (usize, &Text)| {
            self.read(format!("{at}.weekdays[{nth}]"), node, 1, |text| {
                let found = (1..).zip(scalars::WEEKDAYS).find(|it| it.1 == text);
                found.map(|it| it.0).ok_or_else(|| format!("`{text}` is no weekday: expected `mon` to `sun`"))
            })
        };
        LeaveQuota {
            weekdays: node.weekdays.iter().enumerate().map(weekday).collect(),
            agent_count_max: self.whole(at, "agents_max", Some(&node.agents_max), "a count: 0, 1, 2, …"),
            staff_group_ids: self.texts(&format!("{at}.staff_groups"), &node.staff_groups),
            first_date: self.optional_text(at, "first_day", node.first_day.as_ref()),
            last_date: self.optional_text(at, "last_day", node.last_day.as_ref()),
        }
    }

    fn adherence_rules(&mut self, at: &str, node: &schema::AdherenceRules) -> AdherenceRules {
        let default = AdherenceRules::default();
        AdherenceRules {
            tolerance_ms: self.span_or(at, "tolerance", node.tolerance.as_ref(), default.tolerance_ms),
            target_basis_points: match &node.target {
                Some(node) => self.read(format!("{at}.target"), node, 0, scalars::percent),
                None => default.target_basis_points,
            },
            outside_counted: node.count_outside_shift,
            break_reasons: self.texts(&format!("{at}.break_reasons"), &node.break_reasons),
            training_reasons: self.texts(&format!("{at}.training_reasons"), &node.training_reasons),
        }
    }
}
