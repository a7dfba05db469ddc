//! The decisions of the gateway on alerts and scope: which alerts there are, and what a limited principal may see and control.

mod acknowledgements;
mod alerts;
mod ids;
mod invitation;
mod roster;
mod scope;
#[cfg(test)]
mod tests;

pub use acknowledgements::{Acknowledgement, Acknowledgements};
pub use alerts::{
    AgentActivity, AgentStatus, Alert, AlertRules, AlertSubject, Breach, QueueLevel, QueueStatus, group,
};
pub use ids::{IdKind, IdPlace, Limit, Resolver};
pub use invitation::Invitation;
pub use roster::{Roster, RosterAgent, RosterQueue, SkillProfile};
pub use scope::{AgentOffer, ContactParties, ContactUse, OfferRefusal, SupervisorScope, serves};
