//! Why a change of a roster is refused.

use trunkline_model::vocabulary::{AgentId, LeaveTypeId, QueueId, StaffGroupId};

use super::Violation;

/// Why a change of a roster is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Rejection {
    #[error("there is no staff group {0}")]
    UnknownStaffGroup(StaffGroupId),
    #[error("there is no agent {0}")]
    UnknownAgent(AgentId),
    #[error("the staff group has no queue {0}")]
    UnknownQueue(QueueId),
    #[error("there is no leave type {0}")]
    UnknownLeaveType(LeaveTypeId),
    #[error("there is no such request")]
    UnknownRequest,
    #[error("{0}")]
    Malformed(String),
    #[error("the roster no longer has that shift of {0}: read it again")]
    ShiftGone(AgentId),
    #[error("the week has no draft")]
    NoDraft,
    #[error("{}", broken(.0))]
    RulesBroken(Vec<Violation>),
    /// What an agent is told instead, because a colleague's leave, hours and pattern are private.
    #[error("the colleague cannot make this swap")]
    ColleagueUnavailable,
    #[error("the leave exceeds a limit: {}", Vec::from_iter(.0.iter().map(|it| it.detail.as_str())).join("; "))]
    LimitsExceeded(Vec<Violation>),
    #[error("{0}")]
    NotPossible(&'static str),
    #[error(
        "no shifts keep the work rules of {0}: check the agent's pinned shifts and those that have begun"
    )]
    Unsolvable(AgentId),
}

fn broken(violations: &[Violation]) -> String {
    let first = violations.iter().take(3).map(|it| format!("{} on {}: {}", it.agent_id, it.date, it.detail));
    let rest = violations.len().checked_sub(3).filter(|it| *it > 0).map(|count| format!("and {count} more"));
    format!("this breaks work rules: {}", first.chain(rest).collect::<Vec<_>>().join("; "))
}
