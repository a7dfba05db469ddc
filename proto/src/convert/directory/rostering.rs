//! Converts work rules, shift templates, leave and the rules of adherence.

use trunkline_model::facts::{
    AdherenceRules, BalancePeriod, BreakRule, LeaveQuota, LeaveType, Rostering, ShiftTemplate, TemplateBreak,
    WorkRules,
};

use crate::convert::{DecodeError, Field, WireEnum};
use crate::directory::v1 as wire;

/// Absent while nothing is defined, so that such an operator keeps its bytes.
impl Field for Rostering {
    type Wire = Option<wire::Rostering>;

    fn to_wire(&self) -> Self::Wire {
        (*self != Self::default()).then(|| wire::Rostering {
            work_rules: self.work_rules.to_wire(),
            shift_templates: self.shift_templates.to_wire(),
            adherence: self.adherence.to_wire(),
            leave_types: self.leave_types.to_wire(),
            leave_quotas: self.leave_quotas.to_wire(),
        })
    }

    fn from_wire(wire: Self::Wire, _: &'static str) -> Result<Self, DecodeError> {
        let Some(wire) = wire else { return Ok(Self::default()) };
        Ok(Self {
            work_rules: Field::from_wire(wire.work_rules, "Rostering.work_rules")?,
            shift_templates: Field::from_wire(wire.shift_templates, "Rostering.shift_templates")?,
            adherence: Field::from_wire(wire.adherence, "Rostering.adherence")?,
            leave_types: Field::from_wire(wire.leave_types, "Rostering.leave_types")?,
            leave_quotas: Field::from_wire(wire.leave_quotas, "Rostering.leave_quotas")?,
        })
    }
}

impl Field for Option<BalancePeriod> {
    type Wire = i32;

    fn to_wire(&self) -> i32 {
        self.map_or(0, WireEnum::to_number)
    }

    fn from_wire(wire: i32, field: &'static str) -> Result<Self, DecodeError> {
        if wire == 0 { Ok(None) } else { BalancePeriod::from_number(wire, field).map(Some) }
    }
}

message!(WorkRules {
    work_rule_id,
    day_ms_max,
    week_ms_max,
    rest_ms_min,
    work_day_count_max,
    off_day_count_min,
    weekend_count_max,
    breaks,
    break_ms_min,
    stretch_ms_max,
    overtime_ms_max,
    balance_period,
    balance_ms_max,
    spread_ms_max
});
values!(BalancePeriod as wire::BalancePeriod [Month, Quarter, HalfYear, Year]);
repeated!(WorkRules);
message!(BreakRule { above_ms, length_ms });
repeated!(BreakRule);
message!(ShiftTemplate {
    first_start_minute,
    last_start_minute,
    step_ms,
    length_ms,
    breaks,
    staff_group_ids,
    work_rule_ids,
    gap_ms,
    gap_after_ms
});
repeated!(ShiftTemplate);
message!(TemplateBreak { length_ms });
repeated!(TemplateBreak);
message!(AdherenceRules {
    tolerance_ms,
    target_basis_points,
    outside_counted,
    break_reasons,
    training_reasons
});
message!(LeaveType {
    leave_type_id,
    name,
    day_count,
    calendar_days,
    carried_day_count_max,
    planners_only,
    outside_quota
});
repeated!(LeaveType);
message!(LeaveQuota { agent_count_max, staff_group_ids, first_date, last_date, weekdays });
repeated!(LeaveQuota);
