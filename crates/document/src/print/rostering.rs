//! Writes work rules, shift templates, leave and the rules of adherence. A preset is written as its values.

use trunkline_directory_rules::span_text;
use trunkline_model::facts::{
    AdherenceRules, BalancePeriod, BreakRule, LeaveQuota, LeaveType, Rostering, ShiftTemplate, WorkRules,
};

use super::tree::{Map, span};
use crate::scalars::WEEKDAYS;

pub(super) fn rostering(it: &Rostering) -> Map {
    let (adherence, default) = (&it.adherence, AdherenceRules::default());
    let adherence = Map::default()
        .span("tolerance", adherence.tolerance_ms, default.tolerance_ms.0)
        .percent("target", adherence.target_basis_points, default.target_basis_points)
        .flag("count_outside_shift", adherence.outside_counted)
        .texts("break_reasons", &adherence.break_reasons)
        .texts("training_reasons", &adherence.training_reasons);
    Map::default()
        .parts("work_rules", it.work_rules.iter().map(work_rules))
        .parts("shift_templates", it.shift_templates.iter().map(template))
        .parts("leave_types", it.leave_types.iter().map(leave_type))
        .parts("leave_quotas", it.leave_quotas.iter().map(leave_quota))
        .filled("adherence", adherence)
}

fn work_rules(it: &WorkRules) -> Map {
    let pause =
        |it: &BreakRule| Map::default().text("above", span(it.above_ms)).text("length", span(it.length_ms));
    Map::default()
        .text("id", &it.work_rule_id)
        .span("day_max", it.day_ms_max, 0)
        .span("spread_max", it.spread_ms_max, 0)
        // In hours, since 48 of them are no two days of work.
        .optional("week_max", (it.week_ms_max.0 != 0).then(|| span_text(it.week_ms_max)))
        .optional("overtime_max", it.overtime_ms_max.map(span_text))
        .optional("balance_period", it.balance_period.map(BalancePeriod::as_str))
        .optional("balance_max", it.balance_ms_max.map(span_text))
        .span("rest_min", it.rest_ms_min, 0)
        .count("work_days_max", it.work_day_count_max, 0)
        .count("days_off_min", it.off_day_count_min, 0)
        .count("weekends_max", it.weekend_count_max, 0)
        .parts("breaks", it.breaks.iter().map(pause))
        .span("break_min", it.break_ms_min, 0)
        .span("without_break_max", it.stretch_ms_max, 0)
}

fn template(it: &ShiftTemplate) -> Map {
    Map::default()
        .text("starts", it.starts_text())
        .span("every", it.step_ms, 3_600_000)
        .text("length", span(it.length_ms))
        .span("gap", it.gap_ms, 0)
        .span("gap_after", it.gap_after_ms, 0)
        .texts("breaks", it.breaks.iter().map(|it| span(it.length_ms)))
        .texts("staff_groups", &it.staff_group_ids)
        .texts("work_rules", &it.work_rule_ids)
}

fn leave_type(it: &LeaveType) -> Map {
    Map::default()
        .text("id", &it.leave_type_id)
        .text("name", &it.name)
        // An allowance of zero is written, and none is not.
        .count("days", it.day_count.map_or(-1, i64::from), -1)
        .flag("calendar_days", it.calendar_days)
        .count("carry_over_max", it.carried_day_count_max, 0)
        .flag("planners_only", it.planners_only)
        .flag("outside_quota", it.outside_quota)
}

fn leave_quota(it: &LeaveQuota) -> Map {
    Map::default()
        .number("agents_max", it.agent_count_max)
        .texts("staff_groups", &it.staff_group_ids)
        .nonempty("first_day", &it.first_date)
        .nonempty("last_day", &it.last_date)
        .texts("weekdays", it.weekdays.iter().map(|day| WEEKDAYS[(*day).clamp(1, 7) as usize - 1]))
}
