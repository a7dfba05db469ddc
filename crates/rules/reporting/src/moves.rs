//! The order of an agent's facts across cells. An agent changes cell at a sign-in, and the sequence goes on.

use std::collections::BTreeSet;

use trunkline_model::facts::{AgentFact, Outcome};
use trunkline_model::vocabulary::AgentId;

/// Whether a record has a sign-in whose preceding facts are not folded yet. `folded` gives an agent's last folded sequence.
pub fn signs_in_early(outcome: &Outcome<AgentFact>, folded: impl Fn(&AgentId) -> u64) -> bool {
    arrivals(outcome, folded).next().is_some()
}

/// The agents of those sign-ins. To the fold of a single cell, they come from another one.
pub(crate) fn arrivals(
    outcome: &Outcome<AgentFact>,
    folded: impl Fn(&AgentId) -> u64,
) -> impl Iterator<Item = &AgentId> {
    let mut seen = BTreeSet::new();
    outcome.facts.iter().filter_map(move |event| {
        let first = event.fact.agent_id().filter(|agent_id| seen.insert(*agent_id));
        let signs_in = matches!(event.fact, AgentFact::AgentSignedIn { .. });
        first.filter(|agent_id| signs_in && event.meta.sequence > folded(agent_id) + 1)
    })
}
