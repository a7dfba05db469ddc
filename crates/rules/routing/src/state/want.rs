//! What a contact needs of an agent.

use trunkline_model::vocabulary::{Channel, Clause, Selection};

/// A contact's requirements, and how its agent is selected.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Want {
    /// The clauses that an agent must fulfil, every one.
    pub required: Vec<Clause>,
    /// How one of the agents who fulfil them is selected.
    pub selection: Selection,
    pub channel: Channel,
}

trunkline_model::saved_records!(Want { required, selection, channel });
