//! Supervisor commands, and why the router refuses one. `supervise/orders.rs` carries them out.

use trunkline_model::facts::{OpenedReason, QueueMode};
use trunkline_model::vocabulary::{AgentId, ContactId, Millis, QueueId};

/// Maximum length of a command's author, in bytes.
pub const AUTHOR_LEN_MAX: usize = 128;
/// Maximum length of a command's reason, in bytes.
pub const REASON_LEN_MAX: usize = 200;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SupervisorCommand {
    pub what: SupervisorAction,
    /// The author of the command: 1 to [`AUTHOR_LEN_MAX`] bytes.
    pub author: String,
    /// Why: 1 to [`REASON_LEN_MAX`] bytes.
    pub reason: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SupervisorAction {
    /// Applies the queue's current definition to its waiting contacts, except those that are leaving it.
    Replan(QueueId),
    /// Pauses, drains or opens the queue.
    Switch(QueueId, QueueMode),
    /// Sets the contact's priority. Its steps and ageing continue from there.
    Reprioritise(ContactId, i32),
    /// Moves the contact to this queue, keeping its wait time. A ringing offer runs to its end first.
    Move(ContactId, QueueId),
    /// The contact belongs to this agent: for a time, no other agent gets it.
    Want {
        contact_id: ContactId,
        agent_id: AgentId,
        /// For how long: 1 s to [`WANTED_MS_MAX`](trunkline_model::vocabulary::WANTED_MS_MAX).
        for_ms: Millis,
        /// Whether the contact waits while the agent has another one.
        wait_if_busy: bool,
    },
    /// Makes the contact this agent's next, ahead of all other waiting contacts and regardless of its requirements.
    Push {
        contact_id: ContactId,
        agent_id: AgentId,
        /// How long the contact waits for that agent: 1 s to
        /// [`WANTED_MS_MAX`](trunkline_model::vocabulary::WANTED_MS_MAX).
        for_ms: Millis,
    },
    /// The agent takes this contact out of turn. The contact's queue must let agents do so.
    Pull { contact_id: ContactId, agent_id: AgentId },
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OrderRefused {
    #[error("this partition is being taken over, or another partition decides this")]
    NotOwned,
    #[error("contact {0} waits in no queue")]
    NotWaiting(ContactId),
    #[error("queue {0} is not defined, or it belongs to another company")]
    UnknownQueue(QueueId),
    /// The queue does not admit contacts now.
    #[error("queue {0} is full or drained, and would turn the contact away")]
    NoRoom(QueueId),
    #[error("contact {0} waits in that queue already")]
    SameQueue(ContactId),
    #[error("priority {0} is out of bounds: it must be from -1000 to 1000")]
    BadPriority(i32),
    #[error("a contact can wait for one agent for 1 s to 1 h, not for {0}")]
    BadSpan(Millis),
    #[error("the contact cannot wait for {agent_id}: {}", reason.as_str())]
    InVain {
        agent_id: AgentId,
        /// Why the contact cannot wait for it.
        reason: OpenedReason,
    },
    #[error("agents may not choose contacts from {0}")]
    NotPullable(QueueId),
    #[error("{0} has already taken another contact")]
    TakesAnother(AgentId),
    #[error(
        "an order needs an author of 1 to {AUTHOR_LEN_MAX} bytes and a reason of 1 to {REASON_LEN_MAX} bytes"
    )]
    NotSigned,
}
