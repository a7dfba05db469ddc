//! Work rules, shift templates, leave and the rules of adherence in words.

use trunkline_model::facts::{AdherenceRules, LeaveQuota, LeaveType, Rostering, ShiftTemplate, WorkRules};
use trunkline_model::vocabulary::Millis;

use super::{Field, field, list, percent_text, span_text};

pub(super) fn fields(it: &Rostering) -> [Field; 5] {
    [
        list("work_rules", &Vec::from_iter(it.work_rules.iter().map(rules_text))),
        list("shift_templates", &Vec::from_iter(it.shift_templates.iter().map(template_text))),
        list("leave_types", &Vec::from_iter(it.leave_types.iter().map(leave_type_text))),
        list("leave_quotas", &Vec::from_iter(it.leave_quotas.iter().map(leave_quota_text))),
        field("adherence", adherence_text(&it.adherence)),
    ]
}

fn rules_text(it: &WorkRules) -> String {
    let spans = [
        ("day_max", it.day_ms_max),
        ("spread_max", it.spread_ms_max),
        ("week_max", it.week_ms_max),
        ("rest_min", it.rest_ms_min),
        ("break_min", it.break_ms_min),
        ("without_break_max", it.stretch_ms_max),
    ];
    let counts = [
        ("work_days_max", it.work_day_count_max),
        ("days_off_min", it.off_day_count_min),
        ("weekends_max", it.weekend_count_max),
    ];
    let spans = spans
        .iter()
        .filter(|it| it.1 != Millis::ZERO)
        .map(|(key, span)| format!("{key} {}", span_text(*span)));
    let counts = counts.iter().filter(|it| it.1 != 0).map(|(key, count)| format!("{key} {count}"));
    let breaks = it
        .breaks
        .iter()
        .map(|it| format!("break {} above {}", span_text(it.length_ms), span_text(it.above_ms)));
    let overtime = [
        it.overtime_ms_max.map(|it| format!("overtime_max {}", span_text(it))),
        it.balance_period.map(|it| format!("balance_period {}", it.as_str())),
        it.balance_ms_max.map(|it| format!("balance_max {}", span_text(it))),
    ];
    let keys: Vec<String> = spans.chain(counts).chain(breaks).chain(overtime.into_iter().flatten()).collect();
    format!("{} ({})", it.work_rule_id, keys.join("; "))
}

fn template_text(it: &ShiftTemplate) -> String {
    let breaks = it.breaks.iter().map(|it| format!("break {}", span_text(it.length_ms)));
    let head = format!("{} at {} every {}", span_text(it.length_ms), it.starts_text(), span_text(it.step_ms));
    let groups = it.staff_group_ids.iter().map(|it| format!("for {it}"));
    let groups = groups.chain(it.work_rule_ids.iter().map(|it| format!("for {it}")));
    let gap = (it.gap_ms != Millis::ZERO)
        .then(|| format!("gap {} after {}", span_text(it.gap_ms), span_text(it.gap_after_ms)));
    std::iter::once(head).chain(gap).chain(breaks).chain(groups).collect::<Vec<_>>().join(" ")
}

fn leave_type_text(it: &LeaveType) -> String {
    let keys = [
        Some(it.name.clone()),
        it.day_count.map(|count| format!("days {count}")),
        (it.carried_day_count_max > 0).then(|| format!("carry_over_max {}", it.carried_day_count_max)),
        it.calendar_days.then(|| "calendar_days".to_owned()),
        it.planners_only.then(|| "planners_only".to_owned()),
        it.outside_quota.then(|| "outside_quota".to_owned()),
    ];
    format!("{} ({})", it.leave_type_id, keys.into_iter().flatten().collect::<Vec<_>>().join("; "))
}

fn leave_quota_text(it: &LeaveQuota) -> String {
    let dates = [("first_day", &it.first_date), ("last_day", &it.last_date)];
    let dates = dates.into_iter().filter(|it| !it.1.is_empty()).map(|(key, date)| format!("{key} {date}"));
    let weekdays = it.weekdays.iter().map(|day| format!("weekday {day}"));
    let groups = it.staff_group_ids.iter().map(|it| format!("for {it}"));
    let head = format!("agents_max {}", it.agent_count_max);
    std::iter::once(head).chain(dates).chain(weekdays).chain(groups).collect::<Vec<_>>().join(" ")
}

fn adherence_text(it: &AdherenceRules) -> String {
    if *it == AdherenceRules::default() {
        return "default".to_owned();
    }
    format!(
        "tolerance {}, target {}, count_outside_shift {}, break_reasons [{}], training_reasons [{}]",
        span_text(it.tolerance_ms),
        percent_text(it.target_basis_points),
        it.outside_counted,
        it.break_reasons.join(", "),
        it.training_reasons.join(", "),
    )
}
