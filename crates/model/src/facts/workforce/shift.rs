//! Shifts, and the values of the facts about them.

use crate::vocabulary::{AgentId, Millis, Timestamp};

/// One agent's planned work on one day. The agent is on queue except during the activities.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Shift {
    pub agent_id: AgentId,
    pub from: Timestamp,
    pub to: Timestamp,
    /// In order, within the shift and without overlap.
    pub activities: Vec<PlannedActivity>,
    /// The solver keeps a pinned shift as it is.
    pub pinned: bool,
}

impl Shift {
    /// Working time: the length without breaks, gaps and leave.
    pub fn work(&self) -> Millis {
        self.to.since(self.from) - self.time_in(|kind| !kind.is_work())
    }

    /// The time that counts towards the contract's hours, and for the work rules.
    pub fn work_and_leave(&self) -> Millis {
        self.work() + self.time_in(|kind| kind == PlannedKind::Leave)
    }

    pub fn has(&self, kind: PlannedKind) -> bool {
        self.activities.iter().any(|it| it.kind == kind)
    }

    /// Whether two shifts have the same start, end and gaps.
    pub fn same_times(&self, other: &Self) -> bool {
        let gap = |kind| kind == PlannedKind::Gap;
        self.spans_outside(gap).eq(other.spans_outside(gap))
    }

    /// The spans that are planned on queue, in order.
    pub fn on_queue(&self) -> impl Iterator<Item = (Timestamp, Timestamp)> + '_ {
        self.spans_outside(|_| true)
    }

    /// The spans between the activities of some kinds, in order.
    pub fn spans_outside(
        &self,
        chosen: fn(PlannedKind) -> bool,
    ) -> impl Iterator<Item = (Timestamp, Timestamp)> + '_ {
        let activities = move || self.activities.iter().filter(move |it| chosen(it.kind));
        let starts = std::iter::once(self.from).chain(activities().map(|it| it.to));
        starts.zip(activities().map(|it| it.from).chain([self.to])).filter(|(from, to)| from < to)
    }

    fn time_in(&self, chosen: fn(PlannedKind) -> bool) -> Millis {
        self.activities.iter().filter(|it| chosen(it.kind)).map(|it| it.to.since(it.from)).sum()
    }
}

/// A part of a shift that is not on queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct PlannedActivity {
    pub from: Timestamp,
    pub to: Timestamp,
    pub kind: PlannedKind,
}

/// What an agent is to do while off queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum PlannedKind {
    Break,
    Training,
    Meeting,
    Coaching,
    /// The time between the parts of a split shift.
    Gap,
    /// Approved leave for a part of the day.
    Leave,
}

impl PlannedKind {
    pub const fn is_work(self) -> bool {
        matches!(self, Self::Training | Self::Meeting | Self::Coaching)
    }

    /// Whether the agent is as free as before or after the shift.
    pub const fn is_off_duty(self) -> bool {
        matches!(self, Self::Gap | Self::Leave)
    }
}

/// The status of a request for leave, a swap or an offered shift.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestStatus {
    /// It waits for its first answer.
    Requested,
    /// The colleague agreed to a swap, which now waits for a planner.
    Accepted,
    Approved,
    Declined,
    Withdrawn,
}

impl RequestStatus {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Requested => "requested",
            Self::Accepted => "accepted",
            Self::Approved => "approved",
            Self::Declined => "declined",
            Self::Withdrawn => "withdrawn",
        }
    }
}

/// Why an exception is excused. It is a code, because free text would bring health data into the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExcuseReason {
    /// A fault of the agent's equipment or connection.
    Technical,
    OtherWork,
    Personal,
}
