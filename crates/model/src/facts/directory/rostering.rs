//! What rosters are made of and judged by: work rules, shift templates, leave, and how adherence is counted.

use jiff::civil::Date;

use crate::vocabulary::{LeaveTypeId, Millis, StaffGroupId, WorkRuleId};

const MINUTE_MS: i64 = 60_000;
const HOUR_MS: i64 = 60 * MINUTE_MS;

/// The operator's definitions for rosters.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Rostering {
    /// An agent without rules of its own has the first.
    pub work_rules: Vec<WorkRules>,
    /// The shifts from which the solver chooses.
    pub shift_templates: Vec<ShiftTemplate>,
    pub adherence: AdherenceRules,
    pub leave_types: Vec<LeaveType>,
    pub leave_quotas: Vec<LeaveQuota>,
}

impl Rostering {
    pub fn leave_type(&self, leave_type_id: &LeaveTypeId) -> Option<&LeaveType> {
        self.leave_types.iter().find(|it| it.leave_type_id == *leave_type_id)
    }

    /// The most agents on leave on a day, by the last quota that applies to it.
    pub fn leave_quota(&self, staff_group_id: &StaffGroupId, date: Date) -> Option<u32> {
        let (text, weekday) = (date.to_string(), date.weekday().to_monday_one_offset() as u32);
        let applies = |it: &&LeaveQuota| {
            (it.staff_group_ids.is_empty() || it.staff_group_ids.contains(staff_group_id))
                && (it.weekdays.is_empty() || it.weekdays.contains(&weekday))
                && it.first_date <= text
                && (it.last_date.is_empty() || text <= it.last_date)
        };
        self.leave_quotas.iter().rfind(applies).map(|it| it.agent_count_max)
    }

    pub fn rules(&self, work_rule_id: Option<&WorkRuleId>) -> Option<&WorkRules> {
        self.work_rules.iter().find(|it| work_rule_id.is_none_or(|id| it.work_rule_id == *id))
    }
}

/// Limits of labour law or of an agreement. Zero is no limit. Breaks are no working time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WorkRules {
    pub work_rule_id: WorkRuleId,
    pub day_ms_max: Millis,
    pub week_ms_max: Millis,
    pub rest_ms_min: Millis,
    pub work_day_count_max: u32,
    pub off_day_count_min: u32,
    pub weekend_count_max: u32,
    pub breaks: Vec<BreakRule>,
    pub break_ms_min: Millis,
    pub stretch_ms_max: Millis,
    /// The most overtime in a week. Here zero is a limit.
    pub overtime_ms_max: Option<Millis>,
    pub balance_period: Option<BalancePeriod>,
    /// The balance above which no further overtime is allowed. Here zero is a limit.
    pub balance_ms_max: Option<Millis>,
    /// From the start of a shift to its end, with breaks and gaps.
    pub spread_ms_max: Millis,
}

impl WorkRules {
    pub fn unlimited(work_rule_id: WorkRuleId) -> Self {
        Self {
            work_rule_id,
            day_ms_max: Millis::ZERO,
            week_ms_max: Millis::ZERO,
            rest_ms_min: Millis::ZERO,
            work_day_count_max: 0,
            off_day_count_min: 0,
            weekend_count_max: 0,
            breaks: Vec::new(),
            break_ms_min: Millis::ZERO,
            stretch_ms_max: Millis::ZERO,
            overtime_ms_max: None,
            balance_period: None,
            balance_ms_max: None,
            spread_ms_max: Millis::ZERO,
        }
    }

    /// The German Arbeitszeitgesetz, §§ 3 to 5. A day may have 10 hours if six working days average 8; the limit of 48 hours
    /// restores that average within each week.
    pub fn germany(work_rule_id: WorkRuleId) -> Self {
        let pause = |hours, minutes| BreakRule {
            above_ms: Millis(hours * HOUR_MS),
            length_ms: Millis(minutes * MINUTE_MS),
        };
        Self {
            day_ms_max: Millis(10 * HOUR_MS),
            week_ms_max: Millis(48 * HOUR_MS),
            rest_ms_min: Millis(11 * HOUR_MS),
            work_day_count_max: 6,
            breaks: vec![pause(6, 30), pause(9, 45)],
            break_ms_min: Millis(15 * MINUTE_MS),
            stretch_ms_max: Millis(6 * HOUR_MS),
            ..Self::unlimited(work_rule_id)
        }
    }

    /// The break time that so much work needs.
    pub fn break_for(&self, work: Millis) -> Millis {
        self.breaks.iter().filter(|it| work > it.above_ms).map(|it| it.length_ms).max().unwrap_or_default()
    }
}

/// The calendar period at whose start an agent's balance of hours is zero.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BalancePeriod {
    Month,
    Quarter,
    HalfYear,
    Year,
}

impl BalancePeriod {
    pub const ALL: [Self; 4] = [Self::Month, Self::Quarter, Self::HalfYear, Self::Year];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Month => "month",
            Self::Quarter => "quarter",
            Self::HalfYear => "half_year",
            Self::Year => "year",
        }
    }

    pub const fn month_count(self) -> i8 {
        match self {
            Self::Month => 1,
            Self::Quarter => 3,
            Self::HalfYear => 6,
            Self::Year => 12,
        }
    }
}

/// The break time that long work needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BreakRule {
    /// It applies to more work than this.
    pub above_ms: Millis,
    /// The sum of the breaks.
    pub length_ms: Millis,
}

/// Shifts of one length that start within a part of the day.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ShiftTemplate {
    pub first_start_minute: u16,
    pub last_start_minute: u16,
    pub step_ms: Millis,
    pub length_ms: Millis,
    pub breaks: Vec<TemplateBreak>,
    pub staff_group_ids: Vec<StaffGroupId>,
    /// The work rules whose agents get it; all when empty.
    pub work_rule_ids: Vec<WorkRuleId>,
    /// The time between the two parts of a split shift; zero for a shift in one piece.
    pub gap_ms: Millis,
    /// The length of the first part.
    pub gap_after_ms: Millis,
}

impl ShiftTemplate {
    /// Its starts, in minutes after local midnight.
    pub fn start_minutes(&self) -> impl Iterator<Item = u16> + use<> {
        let step = usize::try_from(self.step_ms.0 / MINUTE_MS).unwrap_or(0).max(1);
        (self.first_start_minute..=self.last_start_minute).step_by(step)
    }

    /// Its starts as a document writes them: `08:00` or `07:00-13:00`.
    pub fn starts_text(&self) -> String {
        let [first, last] = [self.first_start_minute, self.last_start_minute]
            .map(|it| format!("{:02}:{:02}", it / 60, it % 60));
        if first == last { first } else { format!("{first}-{last}") }
    }
}

/// A break of a shift template. The solver chooses its start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TemplateBreak {
    pub length_ms: Millis,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AdherenceRules {
    pub tolerance_ms: Millis,
    pub target_basis_points: u32,
    pub outside_counted: bool,
    pub break_reasons: Vec<String>,
    pub training_reasons: Vec<String>,
}

impl Default for AdherenceRules {
    fn default() -> Self {
        Self {
            tolerance_ms: Millis(MINUTE_MS),
            target_basis_points: 9_000,
            outside_counted: false,
            break_reasons: Vec::new(),
            training_reasons: Vec::new(),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeaveType {
    pub leave_type_id: LeaveTypeId,
    pub name: String,
    /// Each agent's allowance in a calendar year; `None` when no balance is kept.
    pub day_count: Option<u16>,
    /// Every day of leave counts. Otherwise only working days do.
    pub calendar_days: bool,
    pub carried_day_count_max: u16,
    pub planners_only: bool,
    pub outside_quota: bool,
}

/// The most agents of a staff group who are on leave on one day. An empty field is no condition.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LeaveQuota {
    pub agent_count_max: u32,
    pub staff_group_ids: Vec<StaffGroupId>,
    pub first_date: String,
    pub last_date: String,
    /// From 1 for Monday to 7.
    pub weekdays: Vec<u32>,
}
