//! Converts the facts of the workforce log.

use trunkline_model::facts::workforce::{
    AdjustmentKind, ExcuseReason, ForecastAdjustment, ImportedDay, IntervalImport, IntervalImportKind,
    PatternDay, PatternDayKind, PlannedActivity, PlannedKind, RequestStatus, Shift, WorkPattern,
    WorkforceFact,
};

use super::{DecodeError, Field, WireEnum};
use crate::workforce::v1 as wire;

facts! {
    WorkforceFact as workforce_fact, body Workforce, schema version 4 by version_of;
    RosterDrafted { staff_group_id, week, shifts, seed_number, move_count, author }
    ShiftsChanged { staff_group_id, week, published, removed, added, author }
    RosterPublished { staff_group_id, week, author }
    DraftDiscarded { staff_group_id, week, author }
    AbsenceRequested { absence_id, agent_id, leave_type_id, part_day, author | from as from_ms, to as to_ms }
    AbsenceDecided { absence_id, status, author }
    SwapRequested { swap_id, given, other_agent_id, taken, author }
    ShiftOffered { swap_id, staff_group_id, shift, author }
    SwapDecided { swap_id, status, author }
    ExceptionExcused { agent_id, reason, author | from as from_ms, to as to_ms }
    CalendarFeedChanged { agent_id, token_digest }
    WorkPatternSet { agent_id, pattern, author }
    PreferencesSet { agent_id, days, author }
    LeaveAllowanceSet { agent_id, leave_type_id, year_number, day_hundredths, recurring, author }
    ForecastAdjusted { adjustment }
    AdjustmentWithdrawn { adjustment_id, author }
    IntervalsStaged { import_id, company_id, days }
    IntervalsImported { interval_import }
    IntervalImportWithdrawn { import_id, company_id, author }
}

fn version_of(fact: &WorkforceFact) -> u32 {
    let new_kind = |it: &Shift| {
        it.activities.iter().any(|it| !matches!(it.kind, PlannedKind::Break | PlannedKind::Training))
    };
    match fact {
        WorkforceFact::LeaveAllowanceSet { .. }
        | WorkforceFact::AbsenceRequested { leave_type_id: Some(_), .. }
        | WorkforceFact::AbsenceRequested { part_day: true, .. } => 4,
        WorkforceFact::RosterDrafted { shifts, .. } if shifts.iter().any(new_kind) => 4,
        WorkforceFact::ShiftsChanged { removed, added, .. } if removed.iter().chain(added).any(new_kind) => 4,
        WorkforceFact::SwapRequested { given, taken, .. }
            if new_kind(given) || taken.iter().any(new_kind) =>
        {
            4
        }
        WorkforceFact::ShiftOffered { shift, .. } if new_kind(shift) => 4,
        WorkforceFact::WorkPatternSet { .. } | WorkforceFact::PreferencesSet { .. } => 3,
        WorkforceFact::IntervalsStaged { .. }
        | WorkforceFact::IntervalsImported { .. }
        | WorkforceFact::IntervalImportWithdrawn { .. } => 2,
        _ => 1,
    }
}

message!(Shift { agent_id, activities, pinned | from as from_ms, to as to_ms });
repeated!(Shift);
message!(PlannedActivity { kind | from as from_ms, to as to_ms });
repeated!(PlannedActivity);
message!(WorkPattern { first_date, since_date, days });
message!(PatternDay { kind, start_minute, end_minute });
repeated!(PatternDay);
values!(PatternDayKind as wire::PatternDayKind [Any, Off, Window, Fixed]);
values!(PlannedKind as wire::PlannedKind [Break, Training, Meeting, Coaching, Gap, Leave]);
values!(RequestStatus as wire::RequestStatus [Requested, Accepted, Approved, Declined, Withdrawn]);
values!(ExcuseReason as wire::ExcuseReason [Technical, OtherWork, Personal]);

message!(ForecastAdjustment {
    adjustment_id, company_id, queue_ids, kind, factor_basis_points, contact_count, handle_ms, promotion, reason, author
    | from as from_ms, to as to_ms
});
repeated!(ForecastAdjustment);
values!(AdjustmentKind as wire::AdjustmentKind [Factor, Extra, Total, Exclusion]);

message!(ImportedDay { queue_id, date, daily, first_quarter_number, contact_hundredths, handle_ms });
repeated!(ImportedDay);
message!(IntervalImport {
    import_id,
    company_id,
    kind,
    file_name,
    queue_ids,
    first_date,
    last_date,
    contact_count,
    author
});
values!(IntervalImportKind as wire::IntervalImportKind [History, ClientForecast]);

pub fn interval_import(import: &IntervalImport) -> Option<wire::IntervalImport> {
    import.to_wire()
}

/// The kind of a wire number; `None` when it is unspecified or unknown.
pub fn interval_import_kind(number: i32) -> Option<IntervalImportKind> {
    WireEnum::from_number(number, "kind").ok()
}

pub fn imported_days(days: &[ImportedDay]) -> Vec<wire::ImportedDay> {
    days.iter().filter_map(Field::to_wire).collect()
}

/// The days of a response.
///
/// # Errors
/// When an id is malformed.
pub fn read_imported_days(days: Vec<wire::ImportedDay>) -> Result<Vec<ImportedDay>, DecodeError> {
    Field::from_wire(days, "days")
}

pub fn adjustments<'a>(
    all: impl IntoIterator<Item = &'a ForecastAdjustment>,
) -> Vec<wire::ForecastAdjustment> {
    all.into_iter().filter_map(Field::to_wire).collect()
}

/// The adjustments of a response.
///
/// # Errors
/// When an id or a kind is missing or malformed.
pub fn read_adjustments(all: Vec<wire::ForecastAdjustment>) -> Result<Vec<ForecastAdjustment>, DecodeError> {
    Field::from_wire(all, "adjustments")
}

/// The kind of a wire number; `None` when it is unspecified or unknown.
pub fn adjustment_kind(number: i32) -> Option<AdjustmentKind> {
    WireEnum::from_number(number, "kind").ok()
}

pub fn shifts<'a>(shifts: impl IntoIterator<Item = &'a Shift>) -> Vec<wire::Shift> {
    shifts.into_iter().filter_map(Field::to_wire).collect()
}

/// The shifts of a request.
///
/// # Errors
/// When an id or the kind of an activity is missing or malformed.
pub fn read_shifts(shifts: Vec<wire::Shift>) -> Result<Vec<Shift>, DecodeError> {
    Field::from_wire(shifts, "shifts")
}

pub fn request_status_number(status: RequestStatus) -> i32 {
    status.to_number()
}

/// The reason of a wire number; `None` when it is unspecified or unknown.
pub fn excuse_reason(number: i32) -> Option<ExcuseReason> {
    WireEnum::from_number(number, "reason").ok()
}

/// The kind of a wire number; `None` when it is unspecified or unknown.
pub fn planned_kind(number: i32) -> Option<PlannedKind> {
    WireEnum::from_number(number, "kind").ok()
}

pub fn work_patterns(patterns: &[WorkPattern]) -> Vec<wire::WorkPattern> {
    patterns.iter().filter_map(Field::to_wire).collect()
}

pub fn pattern_days(days: &[PatternDay]) -> Vec<wire::PatternDay> {
    days.iter().filter_map(Field::to_wire).collect()
}

/// The days of a request.
///
/// # Errors
/// When a kind is missing or unknown, or a minute is too large.
pub fn read_pattern_days(days: Vec<wire::PatternDay>) -> Result<Vec<PatternDay>, DecodeError> {
    Field::from_wire(days, "days")
}
