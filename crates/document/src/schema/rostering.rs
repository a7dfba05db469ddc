//! The schema of work rules, shift templates, leave and adherence.

use serde_saphyr::Spanned;

use super::{DocumentSchema, Text};
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// What [rosters](use/planner.md) are made of and judged by.
    Rostering at "operator.rosters" {
        /// The limits that rosters keep. An agent without rules of its own has the first.
        work_rules: Vec<Spanned<WorkRules>> = NOTHING, "list";
        /// The shifts from which the solver chooses.
        shift_templates: Vec<Spanned<ShiftTemplate>> = NOTHING, "list, with at most 200 starts in all";
        /// The kinds of [leave](configure/workforce.md#leave). An agent's request without one has the first that agents can ask for.
        leave_types: Vec<Spanned<LeaveType>> = NOTHING, "list, at most 50";
        /// How many agents may be on leave on a day. Of several that apply to it, the last counts.
        leave_quotas: Vec<Spanned<LeaveQuota>> = NOTHING, "list, at most 1,000";
        /// How adherence is counted.
        adherence: Option<Spanned<AdherenceRules>> = NOTHING, "keys";
    }

    /// Limits of labour law or of an agreement. A key that is left out has the preset's value, or else no limit.
    WorkRules at "operator.rosters.work_rules[]" {
        /// Its id.
        id: Text = NEEDED, "`wrk_…`";
        /// The law that gives the defaults.
        preset: Option<Text> = NOTHING, "`germany`";
        /// The most work in a shift, without breaks.
        day_max: Option<Text> = NOTHING, "span";
        /// The longest time from the start of a shift to its end, with breaks and the gap of a split shift.
        spread_max: Option<Text> = NOTHING, "span";
        /// The most work in the shifts that start from Monday to Sunday.
        week_max: Option<Text> = NOTHING, "span";
        /// The most [overtime](configure/workforce.md#overtime-and-the-balance) in a week. `0s` allows none.
        overtime_max: Option<Text> = NOTHING, "span";
        /// The period over which an agent's hours are balanced. Without it, no balance is kept.
        balance_period: Option<Text> = NOTHING, "`month`, `quarter`, `half_year` or `year`";
        /// The balance above which no further overtime is allowed. With `0s`, overtime only makes up for missing hours.
        balance_max: Option<Text> = NOTHING, "span";
        /// The least rest between two shifts.
        rest_min: Option<Text> = NOTHING, "span";
        /// The most working days in a row.
        work_days_max: Option<DocumentSchema> = NOTHING, "count, at most 14";
        /// The fewest days off in a row.
        days_off_min: Option<DocumentSchema> = NOTHING, "count, at most 7";
        /// The most weekends with work among any four in a row.
        weekends_max: Option<DocumentSchema> = NOTHING, "count, at most 4";
        /// The break time that long work needs.
        breaks: Vec<Spanned<BreakRule>> = NOTHING, "list";
        /// A shorter break does not count.
        break_min: Option<Text> = NOTHING, "span";
        /// The longest work without a break.
        without_break_max: Option<Text> = NOTHING, "span";
    }

    /// The break time that long work needs.
    BreakRule at "operator.rosters.work_rules[].breaks[]" {
        /// It applies to more work than this.
        above: Text = NEEDED, "span";
        /// The sum of the breaks.
        length: Text = NEEDED, "span";
    }

    /// Shifts of one length. All times are whole quarter-hours.
    ShiftTemplate at "operator.rosters.shift_templates[]" {
        /// The start, or the first and the last one.
        starts: Text = NEEDED, "`08:00` or `07:00-13:00`";
        /// The time between two starts.
        every: Option<Text> = "1h", "span";
        /// The length with breaks and the gap.
        length: Text = NEEDED, "span, at most 24h";
        /// Makes it a split shift: the time off duty between its two parts.
        gap: Option<Text> = NOTHING, "span";
        /// The length of the first part; needed with `gap`.
        gap_after: Option<Text> = NOTHING, "span";
        /// The breaks, in order. Without it, those that the agent's work rules need.
        breaks: Vec<Text> = NOTHING, "list of spans";
        /// The staff groups that use it. Without it, all.
        staff_groups: Vec<Text> = NOTHING, "list of `stg_…`";
        /// Only agents with one of these work rules get it, such as part-timers. Without it, all.
        work_rules: Vec<Text> = NOTHING, "list of `wrk_…`";
    }

    /// A kind of leave.
    LeaveType at "operator.rosters.leave_types[]" {
        /// Its id.
        id: Text = NEEDED, "`lvt_…`";
        /// Its name for agents and planners.
        name: Text = NEEDED, "text";
        /// Each agent's allowance in a calendar year. Without it, no balance is kept.
        days: Option<DocumentSchema> = NOTHING, "count, at most 366";
        /// Whether every day of leave counts, and not only working days.
        calendar_days: bool = "false", "`true` or `false`";
        /// The most days that a year leaves to the next.
        carry_over_max: Option<DocumentSchema> = "0", "count, at most 366";
        /// Whether only planners record it.
        planners_only: bool = "false", "`true` or `false`";
        /// Whether it neither counts for a quota nor is limited by one.
        outside_quota: bool = "false", "`true` or `false`";
    }

    /// The most agents of a staff group who are on leave on one day.
    LeaveQuota at "operator.rosters.leave_quotas[]" {
        /// That number; `0` allows no leave.
        agents_max: DocumentSchema = NEEDED, "count";
        /// The staff groups, each of which has this quota. Without it, all.
        staff_groups: Vec<Text> = NOTHING, "list of `stg_…`";
        /// The first day to which it applies.
        first_day: Option<Text> = NOTHING, "`2027-07-01`";
        /// The last day.
        last_day: Option<Text> = NOTHING, "`2027-08-31`";
        /// The weekdays to which it applies. Without it, all.
        weekdays: Vec<Text> = NOTHING, "list of `mon` to `sun`";
    }

    /// How adherence is counted.
    AdherenceRules at "operator.rosters.adherence" {
        /// An exception up to this long is ignored; a longer one counts in full.
        tolerance: Option<Text> = "1m", "span, at most 1h";
        /// The target that the portal shows.
        target: Option<Text> = "90 %", "`90 %`";
        /// Whether time on queue outside a shift is an exception.
        count_outside_shift: bool = "false", "`true` or `false`";
        /// The not-ready reasons that match a planned break. Without it, all but those of training.
        break_reasons: Vec<Text> = NOTHING, "list of text";
        /// The not-ready reasons that match planned training, meetings and coaching. Without it, all but those of breaks.
        training_reasons: Vec<Text> = NOTHING, "list of text";
    }
}
