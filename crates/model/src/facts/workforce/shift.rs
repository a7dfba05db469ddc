//! Shifts, and the values of the facts about them.

use crate::vocabulary::{AgentId, Millis, Timestamp};

/// One agent's planned work on one day. The agent is on queue except during the activities.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Shift {
    pub agent_id: AgentId,
    pub from: Timestamp,
    pub to: Timestamp,
    /// Breaks and training, in order, within the shift and without overlap.
    pub activities: Vec<PlannedActivity>,
    /// The solver keeps a pinned shift as it is.
    pub pinned: bool,
}

impl Shift {
    /// Working time: the length without breaks. Training is work.
    pub fn work(&self) -> Millis {
        let breaks = self.activities.iter().filter(|it| it.kind == PlannedKind::Break);
        self.to.since(self.from) - breaks.map(|it| it.to.since(it.from)).sum()
    }

    /// The spans that are planned on queue, in order.
    pub fn on_queue(&self) -> impl Iterator<Item = (Timestamp, Timestamp)> + '_ {
        let starts = std::iter::once(self.from).chain(self.activities.iter().map(|it| it.to));
        let ends = self.activities.iter().map(|it| it.from).chain([self.to]);
        starts.zip(ends).filter(|(from, to)| from < to)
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
    /// A break, which is no working time.
    Break,
    /// Training, coaching or a meeting.
    Training,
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
