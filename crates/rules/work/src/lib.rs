//! The one measure of agents' work. [`WorkFold`] turns the agents log and the contacts log into [`WorkSlice`]s; reports,
//! timesheets, adherence, margins, exports and billing only add slices up. `docs/reference/work-time.md` defines the activities.
//!
//! The agents log says what an agent was reserved for, and so how the agent's time is shared (`agent.rs`). The contacts log says
//! when the agent was on the line (`conversation.rs`). An offer's [`Work`] is cut from both halves (`slicing.rs`) once both are
//! complete, so it does not depend on which log was read first.

mod agent;
mod conversation;
mod engagement;
pub mod expected;
mod fold;
mod reported;
mod session;
mod slice;
mod slicing;
#[cfg(test)]
mod tests;
mod work;

pub use agent::{AgentState, Presence};
pub use conversation::ContactState;
pub use fold::{BACKLOG_MAX, Backlog, Clocks, Finished, HALF_WAIT_MAX, WorkFold};
pub use reported::{
    HandledTotals, ReportedAgent, ReportedCallerTime, ReportedContact, ReportedMonth, ReportedWork,
};
pub use session::Session;
pub use slice::{Share, WorkActivity, WorkSlice, WorkTime};
pub use work::{Between, Conversation, Mark, Subject, Work};
