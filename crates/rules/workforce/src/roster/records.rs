//! What the rows hold of rosters, absences, swaps and excuses.

use std::collections::BTreeSet;

use trunkline_model::facts::workforce::{ExcuseReason, PlannedKind, RequestStatus, Shift, WorkPattern};
use trunkline_model::vocabulary::{AbsenceId, AgentId, LeaveTypeId, Millis, StaffGroupId, Timestamp};

/// No shift is longer.
pub(super) const SHIFT_LENGTH_MAX: Millis = Millis::from_secs(24 * 3_600);

#[derive(Debug, Clone, Default)]
pub struct WeekRoster {
    /// The shifts that agents see.
    pub published: BTreeSet<Shift>,
    pub published_at: Option<Timestamp>,
    /// The planners' working copy.
    pub draft: Option<Draft>,
}

impl WeekRoster {
    /// The draft's shifts if `draft` is set and there is one, else the published ones.
    pub fn shifts(&self, draft: bool) -> &BTreeSet<Shift> {
        self.draft.as_ref().filter(|_| draft).map_or(&self.published, |it| &it.shifts)
    }

    /// One agent's part of [`WeekRoster::shifts`], by start.
    pub fn shifts_of<'a>(
        &'a self,
        agent_id: &AgentId,
        draft: bool,
    ) -> impl Iterator<Item = &'a Shift> + use<'a> {
        let edge = |ms| Shift {
            agent_id: agent_id.clone(),
            from: Timestamp(ms),
            to: Timestamp(ms),
            activities: Vec::new(),
            pinned: false,
        };
        self.shifts(draft).range(edge(i64::MIN)..edge(i64::MAX))
    }
}

/// A roster that agents do not see yet.
#[derive(Debug, Clone, Default)]
pub struct Draft {
    pub shifts: BTreeSet<Shift>,
    pub seed: u64,
    /// The moves that the solver tried; zero for a draft by hand.
    pub move_count: u64,
}

/// A shift, and the time during which it was published.
#[derive(Debug, Clone)]
pub struct ShiftVersion {
    pub shift: Shift,
    pub staff_group_id: StaffGroupId,
    /// When it was published.
    pub since: Timestamp,
    /// When it was removed or replaced.
    pub until: Option<Timestamp>,
}

/// Leave, requested or granted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Absence {
    pub agent_id: AgentId,
    pub from: Timestamp,
    pub to: Timestamp,
    pub status: RequestStatus,
    pub leave_type_id: Option<LeaveTypeId>,
    pub part_day: bool,
}

impl Absence {
    /// Whole days take the shifts that start on them, and a part of a day takes from a shift that it overlaps.
    pub(super) fn concerns(&self, shift: &Shift) -> bool {
        shift.from < self.to && if self.part_day { self.from < shift.to } else { self.from <= shift.from }
    }
}

/// An absence with its id, and its approval if it ever had one.
#[derive(Debug, Clone)]
pub struct Leave {
    pub absence_id: AbsenceId,
    pub absence: Absence,
    pub(super) approval: Option<LeaveApproval>,
}

/// An agent's own allowance of a leave type. A later one for the same year replaces it.
#[derive(Debug, Clone)]
pub(super) struct Allowance {
    pub year: u16,
    /// `None` for that of the leave type.
    pub day_hundredths: Option<u16>,
    /// It also applies to later years.
    pub recurring: bool,
}

/// What the approval of leave did. It stays when the leave is cancelled, because the shifts do not come back.
#[derive(Debug, Clone)]
pub(super) struct LeaveApproval {
    pub approved_at: Timestamp,
    pub cancelled_at: Option<Timestamp>,
    /// The published shifts that the leave concerned.
    pub shifts: Vec<Shift>,
}

impl LeaveApproval {
    /// Whether the planner knew of the leave when publishing a week, or will.
    pub fn known(&self, published_at: Option<Timestamp>) -> bool {
        published_at.is_none_or(|at| self.approved_at <= at && self.cancelled_at.is_none_or(|end| at < end))
    }
}

#[derive(Debug, Clone)]
pub struct Swap {
    pub terms: SwapTerms,
    pub status: RequestStatus,
}

#[derive(Debug, Clone)]
pub enum SwapTerms {
    /// A colleague takes a shift, and may give one in return.
    Exchange { given: Shift, other_agent_id: AgentId, taken: Option<Shift> },
    /// An agent works one more shift.
    Extra { staff_group_id: StaffGroupId, shift: Shift },
}

impl SwapTerms {
    pub fn shift(&self) -> &Shift {
        match self {
            Self::Exchange { given: shift, .. } | Self::Extra { shift, .. } => shift,
        }
    }

    /// The shifts that it removes, and those that it adds, in the same order.
    pub(super) fn changes(&self) -> (Vec<Shift>, Vec<Shift>) {
        match self {
            Self::Extra { shift, .. } => (Vec::new(), vec![shift.clone()]),
            Self::Exchange { given, other_agent_id, taken } => {
                // Pinned, so that the solver does not undo what the two agreed on.
                let handed = |(shift, taker): (&Shift, &AgentId)| {
                    let mut taken = Shift { agent_id: taker.clone(), pinned: true, ..shift.clone() };
                    taken.activities.retain(|it| it.kind != PlannedKind::Coaching);
                    (shift.clone(), taken)
                };
                std::iter::once(given).chain(taken).zip([other_agent_id, &given.agent_id]).map(handed).unzip()
            }
        }
    }

    pub fn addressee(&self) -> &AgentId {
        match self {
            Self::Exchange { other_agent_id, .. } => other_agent_id,
            Self::Extra { shift, .. } => &shift.agent_id,
        }
    }
}

/// A work pattern, and when it was set. It replaces earlier ones from its `since_date` on.
#[derive(Debug, Clone)]
pub(super) struct PatternVersion {
    pub pattern: WorkPattern,
    pub set_at: Timestamp,
}

/// A span in which an agent's exceptions do not count.
#[derive(Debug, Clone)]
pub struct Excuse {
    pub from: Timestamp,
    pub to: Timestamp,
    pub reason: ExcuseReason,
}

trunkline_model::saved_records! {
    WeekRoster { published, published_at, draft }
    Draft { shifts, seed, move_count }
    ShiftVersion { shift, staff_group_id, since, until }
    Absence { agent_id, from, to, status, leave_type_id, part_day }
    Allowance { year, day_hundredths, recurring }
    LeaveApproval { approved_at, cancelled_at, shifts }
    PatternVersion { pattern, set_at }
    Swap { terms, status }
    Excuse { from, to, reason }
}

trunkline_model::saved_choices! {
    SwapTerms { Exchange { given, other_agent_id, taken }, Extra { staff_group_id, shift } }
}
