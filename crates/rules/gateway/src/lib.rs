//! The decisions of the gateway about the floor: which alerts there are, and what a limited supervisor may see and control.

mod acknowledgements;
mod alerts;
mod roster;
mod scope;
#[cfg(test)]
mod tests;

pub use acknowledgements::{Acknowledgement, Acknowledgements};
pub use alerts::{
    AgentActivity, AgentStatus, Alert, AlertRules, AlertSubject, Breach, QueueLevel, QueueStatus, group,
};
pub use roster::{Roster, RosterAgent, RosterQueue, SkillProfile};
pub use scope::{ContactParties, ContactUse, SupervisorScope};
