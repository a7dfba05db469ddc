//! Numbers that client companies read in place of agents, where the operator does not show them the agents' names.

use std::collections::BTreeMap;

use trunkline_model::facts::DirectoryFact;
use trunkline_model::vocabulary::AgentId;

/// The number of every agent ever defined, from 1: it never changes and says nothing about the agent.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct AgentNumbers {
    /// In order: an agent's position is its number.
    agents: Vec<AgentId>,
    numbers: BTreeMap<AgentId, usize>,
}

impl AgentNumbers {
    /// The prefix of a masked agent id.
    const PREFIX: &str = "agt_no-";
    /// Stands for every agent that was never defined.
    pub const OTHER: &str = "agt_other";

    pub fn take(&mut self, fact: &DirectoryFact) {
        if let DirectoryFact::AgentDefined(agent) = fact
            && !self.numbers.contains_key(&agent.agent_id)
        {
            self.agents.push(agent.agent_id.clone());
            self.numbers.insert(agent.agent_id.clone(), self.agents.len());
        }
    }

    /// The masked id that a company sees for an agent, such as `agt_no-3`.
    pub fn cover(&self, agent_id: &str) -> String {
        let number = AgentId::parse(agent_id).ok().and_then(|it| self.numbers.get(&it));
        number.map_or_else(|| Self::OTHER.to_owned(), |number| format!("{}{number}", Self::PREFIX))
    }

    /// The agent that a masked id stands for.
    pub fn uncover(&self, text: &str) -> Option<&AgentId> {
        self.agents.get(Self::number_of(text)?.checked_sub(1)?)
    }

    /// The number in a masked id.
    pub fn number_of(text: &str) -> Option<usize> {
        text.strip_prefix(Self::PREFIX)?.parse().ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_model::samples;

    #[test]
    fn an_agent_keeps_the_number_of_its_first_definition() {
        let mut numbers = AgentNumbers::default();
        for name in ["zoe", "anna", "zoe", "bert"] {
            numbers.take(&DirectoryFact::AgentDefined(samples::agent(name)));
        }
        let covered = ["agt_zoe", "agt_bert", "agt_carl", "agt_", "…0123"].map(|it| numbers.cover(it));
        assert_eq!(covered, ["agt_no-1", "agt_no-3", "agt_other", "agt_other", "agt_other"]);
        let meant = |text| numbers.uncover(text).map(AgentId::as_str);
        assert_eq!(meant("agt_no-2"), Some("agt_anna"));
        assert_eq!(["agt_no-0", "agt_no-4", "agt_no-", "agt_anna"].map(meant), [None; 4]);
    }
}
