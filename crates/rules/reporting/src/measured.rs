//! One visit as reports measure it: the input of every figure of a period.

use crate::responses::ResponseTime;
use trunkline_model::vocabulary::{AgentId, Channel, Millis, QueueId, Timestamp};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum VisitExit {
    Waiting,
    Answered,
    /// The caller gave up.
    Abandoned,
    /// The caller asked to be called back.
    CalledBack,
    /// The plan, the operator or a fault removed the contact from the queue.
    FlowedOut,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Measured {
    pub queue_id: QueueId,
    pub entered_at: Timestamp,
    /// When it left the queue; while it waits, the time of the report.
    pub left_at: Timestamp,
    /// When its contact ended; while the contact is live, the time of the report.
    pub ended_at: Timestamp,
    pub leaving: VisitExit,
    pub agent_id: Option<AgentId>,
    /// The talk time of all its agents, without hold.
    pub talk_ms: Millis,
    pub hold_ms: Millis,
    pub wrap_up_ms: Millis,
    /// The threshold in force for its queue when it came.
    pub threshold_ms: Millis,
    /// Whether an agent is still on the line or in wrap-up, so that the handle time is not known yet.
    pub in_progress: bool,
    pub channel: Channel,
    /// The response times that ended during the visit or the work that followed it; of the last visit, also those that go on.
    pub responses: Vec<ResponseTime>,
}

impl Measured {
    /// A visit that has just come to its queue, without a threshold.
    pub fn begun(queue_id: QueueId, at: Timestamp) -> Self {
        Self {
            queue_id,
            entered_at: at,
            left_at: at,
            ended_at: at,
            leaving: VisitExit::Waiting,
            agent_id: None,
            talk_ms: Millis::ZERO,
            hold_ms: Millis::ZERO,
            wrap_up_ms: Millis::ZERO,
            threshold_ms: Millis::ZERO,
            in_progress: false,
            channel: Channel::Voice,
            responses: Vec::new(),
        }
    }

    pub fn waited_ms(&self) -> Millis {
        self.left_at.since(self.entered_at)
    }
}
