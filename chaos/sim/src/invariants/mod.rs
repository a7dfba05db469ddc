//! The invariants, one promise a file. Each reports a broken promise at once or at the end of the run.

pub(crate) mod acknowledged_is_kept;
pub(crate) mod agents_go_free;
pub(crate) mod becomes_usable;
pub(crate) mod deadlines_are_kept;
pub(crate) mod epochs_rise;
pub(crate) mod facts_are_there_once;
pub(crate) mod holds_are_known;
pub(crate) mod one_effect;
pub(crate) mod one_reservation;
pub(crate) mod phones_fall_silent;
pub(crate) mod promises_are_kept;
pub(crate) mod replicas_agree;
pub(crate) mod routing_goes_on;
pub(crate) mod seconds_add_up;
pub(crate) mod stale_epochs_are_void;

use trunkline_agent_state_rules::{Action, Command, OutboxFact, OutboxKey, Reply, State};

/// One command, as the committed log has it, right after it was applied.
pub(crate) struct Committed<'a> {
    pub(crate) index: u64,
    pub(crate) command: &'a Command,
    /// The action that the client sent with that id; `None` for the leader's own commands.
    pub(crate) issued: Option<&'a Action>,
    pub(crate) reply: &'a Reply,
    pub(crate) state: &'a State,
    pub(crate) facts: &'a [(OutboxKey, OutboxFact)],
    /// Whether a command of that id was applied before.
    pub(crate) repeated: bool,
}

pub(crate) type Verdict = Result<(), String>;
