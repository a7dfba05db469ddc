//! The wire form of what planners and agents see.

use trunkline_model::facts::workforce::{RequestStatus, Shift};
use trunkline_model::vocabulary::{AgentId, SwapId};
use trunkline_proto::convert::workforce::{pattern_days, request_status_number};
use trunkline_workforce_api::v1 as wire;
use trunkline_workforce_rules::roster::{
    AgentFit, Cover, Leave, Need, Planner, Rule, Shortfall, Swap, SwapTerms, Violation, Week,
};
use trunkline_workforce_rules::skills::{PlannedSkill, SkillMap};

const VIOLATION_COUNT_MAX: usize = 200;

fn rule(rule: Rule) -> i32 {
    use wire::RosterRule as Wire;
    let rule = match rule {
        Rule::Overlap => Wire::Overlap,
        Rule::Rest => Wire::Rest,
        Rule::DayHours => Wire::DayHours,
        Rule::WeekHours => Wire::WeekHours,
        Rule::ContractHours => Wire::ContractHours,
        Rule::Overtime => Wire::Overtime,
        Rule::Balance => Wire::Balance,
        Rule::WorkDays => Wire::WorkDays,
        Rule::DaysOff => Wire::DaysOff,
        Rule::Weekends => Wire::Weekends,
        Rule::Breaks => Wire::Breaks,
        Rule::Absence => Wire::Absence,
        Rule::Pattern => Wire::Pattern,
        Rule::Certification => Wire::Certification,
        Rule::Membership => Wire::Membership,
        Rule::Templates => Wire::Templates,
        Rule::Skills => Wire::Skills,
        Rule::Spread => Wire::Spread,
        Rule::LeaveBalance => Wire::LeaveBalance,
        Rule::LeaveQuota => Wire::LeaveQuota,
    };
    rule.into()
}

pub(super) fn violations(violations: Vec<Violation>) -> Vec<wire::RuleViolation> {
    let view = |it: Violation| wire::RuleViolation {
        agent_id: it.agent_id.to_string(),
        from_ms: it.from.0,
        rule: rule(it.rule),
        detail: it.detail,
    };
    violations.into_iter().take(VIOLATION_COUNT_MAX).map(view).collect()
}

pub(super) fn shortfall(it: &Shortfall, map: &SkillMap, binding: Option<Rule>) -> wire::Shortfall {
    let short: Vec<_> = map.sets[it.set].skills.iter().map(|it| &map.skills[*it]).collect();
    let all = short.len() == map.skills.len();
    wire::Shortfall {
        from_ms: it.from.0,
        to_ms: it.to.0,
        agent_count: it.agent_count,
        rule: binding.map_or(0, rule),
        skill_names: short.iter().filter(|_| !all).map(|it| it.name.clone()).collect(),
        queue_ids: short.iter().flat_map(|it| &it.queue_ids).map(ToString::to_string).collect(),
        unstaffed_ms: it.unstaffed.0,
    }
}

pub(super) fn skills(
    need: &Need,
    cover: &Cover<'_>,
    shown: impl Fn(&AgentId) -> bool,
) -> Vec<wire::SkillCover> {
    let view = |(nth, skill): (usize, &PlannedSkill)| {
        let (missing, unstaffed) = cover.shortage(nth);
        wire::SkillCover {
            name: skill.name.clone(),
            queue_ids: skill.queue_ids.iter().map(ToString::to_string).collect(),
            agent_ids: need.skills.holders(nth).filter(|it| shown(it)).map(ToString::to_string).collect(),
            needed_count: if need.unforecast.contains(&nth) { Vec::new() } else { need.counts[nth].clone() },
            scheduled_count: cover.skilled[nth].iter().map(|it| it.unsigned_abs()).collect(),
            missing_ms: missing.0,
            unstaffed_ms: unstaffed.0,
        }
    };
    need.skills.skills.iter().enumerate().map(view).collect()
}

pub(super) fn agent_week(
    planner: &Planner<'_>,
    week: &Week,
    agent_id: &AgentId,
    draft: bool,
) -> wire::AgentWeek {
    let hours = planner.hours(week, agent_id, draft);
    wire::AgentWeek {
        agent_id: agent_id.to_string(),
        week: week.monday.to_string(),
        work_ms: hours.work.0,
        contract_ms: hours.contract.0,
        leave_ms: hours.leave.0,
        overtime_ms: hours.overtime.0,
        balance_ms: hours.balance.map(|it| it.0),
        ..wire::AgentWeek::default()
    }
}

pub(super) fn fit(agent_id: &AgentId, it: &AgentFit) -> wire::AgentFit {
    wire::AgentFit {
        agent_id: agent_id.to_string(),
        pattern: pattern_days(&it.pattern),
        preferences: pattern_days(&it.preferences),
        missed_fixed_dates: it.missed_fixed.iter().map(ToString::to_string).collect(),
        missed_preference_dates: it.missed_preferences.iter().map(ToString::to_string).collect(),
        night_count: it.counts.night,
        weekend_count: it.counts.weekend,
        shift_count: it.counts.all,
    }
}

fn name(planner: &Planner<'_>, agent_id: &AgentId) -> String {
    planner
        .directory
        .last_agent(agent_id, planner.now)
        .map_or_else(|| agent_id.to_string(), |it| it.name.clone())
}

pub(super) fn colleague(planner: &Planner<'_>, agent_id: &AgentId, shift: Option<&Shift>) -> wire::Colleague {
    let (from_ms, to_ms) = shift.map_or((0, 0), |it| (it.from.0, it.to.0));
    wire::Colleague { agent_id: agent_id.to_string(), name: name(planner, agent_id), from_ms, to_ms }
}

pub(super) fn leave(planner: &Planner<'_>, leave: &Leave) -> wire::ShiftRequest {
    let (absence_id, it) = (&leave.absence_id, &leave.absence);
    let leave_type_id = it.leave_type_id.as_ref().map(ToString::to_string).unwrap_or_default();
    let counts = matches!(it.status, RequestStatus::Requested | RequestStatus::Approved);
    wire::ShiftRequest {
        request_id: absence_id.to_string(),
        kind: wire::ShiftRequestKind::Leave.into(),
        status: request_status_number(it.status),
        agent_id: it.agent_id.to_string(),
        agent_name: name(planner, &it.agent_id),
        from_ms: it.from.0,
        to_ms: it.to.0,
        leave_type_name: planner.leave_type(it).map_or(&leave_type_id, |it| &it.name).clone(),
        leave_type_id,
        part_day: it.part_day,
        day_hundredths: if counts { planner.day_hundredths(absence_id, it) } else { 0 },
        ..wire::ShiftRequest::default()
    }
}

/// With a `reader`, the overtime is only that agent's own.
pub(super) fn swap(
    planner: &Planner<'_>,
    swap_id: &SwapId,
    it: &Swap,
    reader: Option<&AgentId>,
) -> wire::ShiftRequest {
    let (kind, colleague) = match &it.terms {
        SwapTerms::Exchange { other_agent_id, taken, .. } => {
            (wire::ShiftRequestKind::Swap, Some(colleague(planner, other_agent_id, taken.as_ref())))
        }
        SwapTerms::Extra { .. } => (wire::ShiftRequestKind::Offer, None),
    };
    let shift = it.terms.shift();
    wire::ShiftRequest {
        request_id: swap_id.to_string(),
        kind: kind.into(),
        status: request_status_number(it.status),
        agent_id: shift.agent_id.to_string(),
        agent_name: name(planner, &shift.agent_id),
        from_ms: shift.from.0,
        to_ms: shift.to.0,
        colleague,
        overtime_ms: planner.swap_overtime(it, reader).0,
        ..wire::ShiftRequest::default()
    }
}
