//! The order of an agent's facts across cells. An agent changes cell at a sign-in, and the sequence goes on.

use std::collections::BTreeSet;

use trunkline_model::facts::{AgentFact, Outcome};
use trunkline_model::vocabulary::AgentId;

/// Whether a record has a sign-in whose preceding facts are not folded yet. `folded` gives an agent's last folded sequence.
pub fn signs_in_early(outcome: &Outcome<AgentFact>, folded: impl Fn(&AgentId) -> u64) -> bool {
    let mut seen = BTreeSet::new();
    outcome.facts.iter().any(|event| {
        let first = event.fact.agent_id().filter(|agent_id| seen.insert(*agent_id));
        let signs_in = matches!(event.fact, AgentFact::AgentSignedIn { .. });
        first.is_some_and(|agent_id| signs_in && event.meta.sequence > folded(agent_id) + 1)
    })
}
