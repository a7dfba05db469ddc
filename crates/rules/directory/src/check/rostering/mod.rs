//! Rules about work rules, shift templates, leave and contract hours.

use trunkline_model::facts::calendar::parse_date;
use trunkline_model::facts::{Operator, ShiftTemplate, WorkRules};
use trunkline_model::vocabulary::Millis;

use super::Check;

const QUARTER: Millis = Millis::from_secs(900);
const DAY: Millis = Millis::from_secs(86_400);
const WEEK: Millis = Millis::from_secs(7 * 86_400);
const BALANCE_MAX: Millis = Millis::from_secs(1_000 * 3_600);
/// The most starts of all templates together. The solver's tables grow with its square.
const START_COUNT_MAX: usize = 200;
const LEAVE_TYPE_COUNT_MAX: usize = 50;
const LEAVE_QUOTA_COUNT_MAX: usize = 1_000;

impl Check<'_> {
    pub(super) fn rostering(&mut self) {
        let operator = &self.wanted.operator.wanted;
        let (path, rostering) = (format!("{}.rosters", self.wanted.operator.path), &operator.rostering);
        for (index, rules) in rostering.work_rules.iter().enumerate() {
            let at = format!("{path}.work_rules[{index}]");
            if rostering.work_rules[..index].iter().any(|it| it.work_rule_id == rules.work_rule_id) {
                self.problem(format!("{at}.id"), format!("{} is defined twice", rules.work_rule_id));
            }
            self.work_rules(&at, rules);
        }
        for (index, template) in rostering.shift_templates.iter().enumerate() {
            let at = format!("{path}.shift_templates[{index}]");
            self.shift_template(&at, template);
            for (nth, id) in
                template.work_rule_ids.iter().enumerate().filter(|it| rostering.rules(Some(it.1)).is_none())
            {
                self.problem(
                    format!("{at}.work_rules[{nth}]"),
                    format!("{id} is not defined under operator.rosters.work_rules"),
                );
            }
        }
        let start_count: usize = rostering.shift_templates.iter().map(|it| it.start_minutes().count()).sum();
        if start_count > START_COUNT_MAX {
            let reason =
                format!("the templates have {start_count} starts; at most {START_COUNT_MAX} are allowed");
            self.problem(path.clone(), reason);
        }
        self.leave_types(&path, operator);
        self.leave_quotas(&path, operator);
        let adherence = &rostering.adherence;
        self.span(
            format!("{path}.adherence.tolerance"),
            adherence.tolerance_ms,
            Millis::ZERO,
            Millis::from_secs(3_600),
        );
        let known = &operator.not_ready_reasons;
        for (key, reasons) in
            [("break_reasons", &adherence.break_reasons), ("training_reasons", &adherence.training_reasons)]
        {
            for (nth, reason) in reasons.iter().enumerate() {
                if !known.is_empty() && !known.iter().any(|it| it.reason == *reason) {
                    let why = format!("`{reason}` is not among operator.not_ready_reasons");
                    self.problem(format!("{path}.adherence.{key}[{nth}]"), why);
                }
            }
        }
        for agent in &self.wanted.agents {
            self.span(format!("{}.weekly_hours", agent.path), agent.wanted.week_ms, Millis::ZERO, WEEK);
            if let Some(id) =
                agent.wanted.work_rule_id.as_ref().filter(|id| rostering.rules(Some(id)).is_none())
            {
                let reason = format!("{id} is not defined under operator.rosters.work_rules");
                self.problem(format!("{}.work_rules", agent.path), reason);
            }
        }
    }

    fn work_rules(&mut self, at: &str, it: &WorkRules) {
        for (key, span, most) in [
            ("day_max", it.day_ms_max, DAY),
            ("spread_max", it.spread_ms_max, DAY),
            ("week_max", it.week_ms_max, WEEK),
            ("overtime_max", it.overtime_ms_max.unwrap_or_default(), WEEK),
            ("balance_max", it.balance_ms_max.unwrap_or_default(), BALANCE_MAX),
            ("rest_min", it.rest_ms_min, DAY),
            ("break_min", it.break_ms_min, DAY),
            ("without_break_max", it.stretch_ms_max, DAY),
        ] {
            self.span(format!("{at}.{key}"), span, Millis::ZERO, most);
        }
        if it.balance_ms_max.is_some() && it.balance_period.is_none() {
            self.problem(format!("{at}.balance_max"), "a limit of the balance needs a balance_period");
        }
        for (nth, pause) in it.breaks.iter().enumerate() {
            self.span(format!("{at}.breaks[{nth}].length"), pause.length_ms, Millis::ZERO, DAY);
        }
        for (key, count, most) in [
            ("work_days_max", it.work_day_count_max, 14),
            ("days_off_min", it.off_day_count_min, 7),
            ("weekends_max", it.weekend_count_max, 4),
        ] {
            if count > most {
                self.problem(format!("{at}.{key}"), format!("{count} is more than {most}"));
            }
        }
    }

    fn shift_template(&mut self, at: &str, it: &ShiftTemplate) {
        let breaks = it.breaks.iter().enumerate().map(|(nth, it)| (format!("breaks[{nth}]"), it.length_ms));
        let split = it.gap_ms != Millis::ZERO || it.gap_after_ms != Millis::ZERO;
        let spans = [
            ("every", it.step_ms),
            ("length", it.length_ms),
            ("gap", it.gap_ms),
            ("gap_after", it.gap_after_ms),
        ];
        let spans = spans.into_iter().take(if split { 4 } else { 2 });
        for (key, span) in spans.map(|(key, span)| (key.to_owned(), span)).chain(breaks) {
            if span < QUARTER || span > DAY || span.0 % QUARTER.0 != 0 {
                self.problem(format!("{at}.{key}"), "expected whole quarter-hours, from 15m to 24h");
            }
        }
        if !it.first_start_minute.is_multiple_of(15) {
            self.problem(format!("{at}.starts"), "a shift starts on a quarter-hour");
        }
        let gap = it.gap_ms.min(DAY);
        if split && gap + it.gap_after_ms.min(DAY) >= it.length_ms {
            self.problem(format!("{at}.length"), "the length includes the gap, and leaves no time after it");
        } else if it.breaks.iter().map(|it| it.length_ms.0.min(DAY.0)).sum::<i64>() * 2
            > it.length_ms.0 - gap.0
        {
            self.problem(format!("{at}.length"), "the breaks take more than half of the shift");
        }
    }

    fn leave_types(&mut self, path: &str, operator: &Operator) {
        let types = &operator.rostering.leave_types;
        if types.len() > LEAVE_TYPE_COUNT_MAX {
            return self.problem(format!("{path}.leave_types"), "at most 50 leave types are allowed");
        }
        for (index, it) in types.iter().enumerate() {
            let at = format!("{path}.leave_types[{index}]");
            if types[..index].iter().any(|other| other.leave_type_id == it.leave_type_id) {
                self.problem(format!("{at}.id"), format!("{} is defined twice", it.leave_type_id));
            }
            self.name(&at, &it.name);
            for (key, count) in
                [("days", it.day_count.unwrap_or(0)), ("carry_over_max", it.carried_day_count_max)]
            {
                if count > 366 {
                    self.problem(format!("{at}.{key}"), format!("{count} is more than 366"));
                }
            }
            if it.carried_day_count_max > 0 && it.day_count.is_none() {
                self.problem(format!("{at}.carry_over_max"), "only a leave type with days carries some over");
            }
        }
    }

    fn leave_quotas(&mut self, path: &str, operator: &Operator) {
        let quotas = &operator.rostering.leave_quotas;
        if quotas.len() > LEAVE_QUOTA_COUNT_MAX {
            return self.problem(format!("{path}.leave_quotas"), "at most 1,000 leave quotas are allowed");
        }
        for (index, it) in quotas.iter().enumerate() {
            let at = format!("{path}.leave_quotas[{index}]");
            for (key, date) in [("first_day", &it.first_date), ("last_day", &it.last_date)] {
                if !date.is_empty()
                    && let Err(error) = parse_date(date)
                {
                    self.problem(format!("{at}.{key}"), error.to_string());
                }
            }
            if !it.last_date.is_empty() && it.last_date < it.first_date {
                self.problem(format!("{at}.last_day"), "the last day is before the first");
            }
            for (nth, id) in it.staff_group_ids.iter().enumerate() {
                if operator.staff_groups.iter().all(|it| it.staff_group_id != *id) {
                    let why = format!("{id} is not defined under operator.staff_groups");
                    self.problem(format!("{at}.staff_groups[{nth}]"), why);
                }
            }
        }
    }
}
