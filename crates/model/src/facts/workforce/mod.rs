//! The facts of the workforce log: forecasts, rosters, absences and swaps. The log holds results, so folding it never runs
//! the solver.

mod forecast;
mod intervals;
mod pattern;
mod shift;

pub use forecast::{AdjustmentKind, ForecastAdjustment};
pub use intervals::{ImportedDay, IntervalImport, IntervalImportKind};
pub use pattern::{PatternDay, PatternDayKind, WorkPattern};
pub use shift::*;

use super::LogFact;
use crate::vocabulary::{
    AbsenceId, AdjustmentId, AgentId, CompanyId, ImportId, LeaveTypeId, LogName, StaffGroupId, SwapId,
    Timestamp,
};

facts! {
    /// A fact about a forecast, a roster or an agent's request.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum WorkforceFact {
        /// The draft of a week was replaced as a whole.
        RosterDrafted {
            staff_group_id: StaffGroupId,
            week: String,
            shifts: Vec<Shift>,
            seed_number: u64,
            move_count: u64,
            author: String,
        },
        /// Shifts of a draft or of a published roster were removed and added.
        ShiftsChanged {
            staff_group_id: StaffGroupId,
            week: String,
            published: bool,
            removed: Vec<Shift>,
            added: Vec<Shift>,
            author: String,
        },
        RosterPublished { staff_group_id: StaffGroupId, week: String, author: String },
        DraftDiscarded { staff_group_id: StaffGroupId, week: String, author: String },
        /// With `part_day` it takes its span out of a shift. Otherwise it takes the shifts that start in the span.
        AbsenceRequested {
            absence_id: AbsenceId,
            agent_id: AgentId,
            from: Timestamp,
            to: Timestamp,
            leave_type_id: Option<LeaveTypeId>,
            part_day: bool,
            author: String,
        },
        AbsenceDecided { absence_id: AbsenceId, status: RequestStatus, author: String },
        /// An agent asked a colleague to take or exchange a shift.
        SwapRequested { swap_id: SwapId, given: Shift, other_agent_id: AgentId, taken: Vec<Shift>, author: String },
        /// A planner offered an agent an extra shift.
        ShiftOffered { swap_id: SwapId, staff_group_id: StaffGroupId, shift: Shift, author: String },
        /// A swap or an offered shift was accepted, decided or withdrawn.
        SwapDecided { swap_id: SwapId, status: RequestStatus, author: String },
        ExceptionExcused { agent_id: AgentId, from: Timestamp, to: Timestamp, reason: ExcuseReason, author: String },
        /// The secret address of an agent's calendar feed was replaced or revoked.
        CalendarFeedChanged { agent_id: AgentId, token_digest: String },
        /// It replaces the agent's other patterns from its `since_date` on.
        WorkPatternSet { agent_id: AgentId, pattern: WorkPattern, author: String },
        /// `days` run from Monday to Sunday, or are empty.
        PreferencesSet { agent_id: AgentId, days: Vec<PatternDay>, author: String },
        /// Without `day_hundredths` the agent has the allowance of the leave type. A `recurring` one applies to later years too.
        LeaveAllowanceSet {
            agent_id: AgentId,
            leave_type_id: LeaveTypeId,
            year_number: u16,
            day_hundredths: Option<u16>,
            recurring: bool,
            author: String,
        },
        /// A planner adjusted a forecast, or a client announced a promotion.
        ForecastAdjusted { adjustment: ForecastAdjustment },
        AdjustmentWithdrawn { adjustment_id: AdjustmentId, author: String },
        /// Some days of an import were stored. They count once `IntervalsImported` follows.
        IntervalsStaged { import_id: ImportId, company_id: CompanyId, days: Vec<ImportedDay> },
        IntervalsImported { interval_import: IntervalImport },
        IntervalImportWithdrawn { import_id: ImportId, company_id: CompanyId, author: String },
    }
}

impl LogFact for WorkforceFact {
    const LOG: LogName = LogName::Workforce;

    fn name(&self) -> &'static str {
        self.arm()
    }

    fn stream(&self) -> String {
        match self {
            Self::ForecastAdjusted { adjustment } => adjustment.adjustment_id.to_string(),
            Self::AdjustmentWithdrawn { adjustment_id, .. } => adjustment_id.to_string(),
            Self::IntervalsImported { interval_import } => interval_import.import_id.to_string(),
            Self::IntervalsStaged { import_id, .. } | Self::IntervalImportWithdrawn { import_id, .. } => {
                import_id.to_string()
            }
            Self::RosterDrafted { staff_group_id, .. }
            | Self::ShiftsChanged { staff_group_id, .. }
            | Self::RosterPublished { staff_group_id, .. }
            | Self::DraftDiscarded { staff_group_id, .. } => staff_group_id.to_string(),
            Self::AbsenceRequested { absence_id, .. } | Self::AbsenceDecided { absence_id, .. } => {
                absence_id.to_string()
            }
            Self::SwapRequested { swap_id, .. }
            | Self::ShiftOffered { swap_id, .. }
            | Self::SwapDecided { swap_id, .. } => swap_id.to_string(),
            Self::ExceptionExcused { agent_id, .. }
            | Self::WorkPatternSet { agent_id, .. }
            | Self::PreferencesSet { agent_id, .. }
            | Self::LeaveAllowanceSet { agent_id, .. }
            | Self::CalendarFeedChanged { agent_id, .. } => agent_id.to_string(),
        }
    }
}
