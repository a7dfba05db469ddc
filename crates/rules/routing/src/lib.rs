//! How a waiting contact gets an agent. One [`Router`] decides for each partition.
//!
//! A call passes through these steps, in this order:
//!
//! | step | file |
//! |---|---|
//! | 1. The contacts log says that the call asks for a queue. | `contacts.rs` |
//! | 2. The queue takes the call in, or the router turns it away. | `queue/limits.rs`, `queue/turned_away.rs` |
//! | 3. The call waits in its place. Its plan changes what it needs, or sends it to another queue. | `state/waiting.rs`, `queue/steps.rs` |
//! | 4. **A turn chooses an agent.** | `choose/matching.rs` |
//! | 5. The router has agent-state reserve the agent, and offers the call. | `offer/propose.rs` |
//! | 6. The agent answers, and the call leaves the queue. Or the offer ends, and step 4 follows again. | `contacts.rs`, `offer/live.rs` |
//!
//! The rest of this folder:
//!
//! - `engine.rs` is the router itself: it takes each [`Input`] and calls the part that decides. `input.rs` lists what
//!   goes in and what comes out; `outgoing.rs` says which outputs wait for the log.
//! - `state/` holds what the router knows, folded from the logs.
//! - `supervise/` has what people see and order: boards, explanations, orders.
//!
//! The folders import one way: `state ← choose ← offer, queue ← supervise`.
//!
//! `LIFECYCLE.md` draws the life of a queued contact and of an offer, with every fact and wire message.

mod choose;
mod command;
mod contacts;
mod engine;
mod input;
mod offer;
mod outgoing;
mod queue;
mod state;
mod supervise;
#[cfg(test)]
mod tests;

pub use choose::shares::ShareView;
pub use command::{AUTHOR_LEN_MAX, OrderRefused, REASON_LEN_MAX, SupervisorAction, SupervisorCommand};
pub use engine::Router;
pub use input::{
    Input, OfferCommand, OfferRefusal, Output, ReleaseCommand, ReservationRequest, TurnAwayCommand,
};
pub use offer::live::LAPSE_AFTER;
pub use offer::propose::PASSED_OVER_MAX;
pub use offer::stand_by::{DEMAND_LASTS, StandByDemand, StandByPlan};
pub use outgoing::{HELD_MAX, Outgoing};
pub use queue::turned_away::TELL_AGAIN_AFTER;
pub use state::agents::{AgentView, Agents, HeldFor};
pub use state::book::{Offer, RoutingState, TurnedAway};
pub use state::expected::{ExpectedWait, Pace};
pub use state::switches::Switch;
pub use state::waiting::{Rank, Waiting};
pub use state::want::Want;
pub use supervise::boards::QueueBoard;
pub use supervise::explain::{Explanation, NextStep, Staffing, WaitReason};
