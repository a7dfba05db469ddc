//! The lookups that a contact needs before it can continue a flow, and media's answers.

use crate::input::NextDestination;
use trunkline_model::vocabulary::{CalendarId, Destination, Millis};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FlowQuery {
    /// Resolves a destination in the current directory.
    Way(Destination),
    /// Whether a calendar is open now.
    Hours(CalendarId),
    /// A CRM lookup of the caller.
    Customer {
        url: String,
        wait_ms: Millis,
        /// What the caller typed last. Empty for nothing.
        digits: String,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Answer {
    /// The resolved destination. `None` when the directory no longer has it.
    Way(Option<Box<NextDestination>>),
    Hours {
        open: bool,
    },
    /// The result of the CRM lookup, or why it failed. The reason goes into a fact, so it quotes no personal data.
    Customer(Result<Customer, String>),
}

/// The result of a CRM lookup for a caller.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Customer {
    /// The answer that selects the branch.
    pub answer: String,
    /// What the agent reads about the caller. Empty for nothing.
    pub note: String,
    /// The language in which the caller hears prompts from now on. Empty keeps the current one.
    pub language: String,
    /// What is added to the priority of queues.
    pub priority: i32,
    /// The keys of the answer with their values, for text prompts.
    pub values: Vec<(String, String)>,
}
