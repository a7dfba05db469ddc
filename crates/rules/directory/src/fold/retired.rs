//! Definitions that contacts and phones may still refer to after a revision has retired them.

use super::Directory;
use trunkline_model::facts::{Agent, Company, Flow, Queue};
use trunkline_model::vocabulary::{AgentId, CompanyId, FlowId, QueueId, SkillId, Timestamp};

impl Directory {
    /// A queue; if retired, its last version.
    pub fn last_queue(&self, queue_id: &QueueId, at: Timestamp) -> Option<&Queue> {
        self.queues.last(queue_id.as_str(), at)
    }

    /// Every queue that is or was defined, by id.
    pub fn last_queues(&self, at: Timestamp) -> impl Iterator<Item = &Queue> {
        self.queues.last_of_all(at)
    }

    /// A flow; if retired, its last version.
    pub fn last_flow(&self, flow_id: &FlowId, at: Timestamp) -> Option<&Flow> {
        self.flows.last(flow_id.as_str(), at)
    }

    /// A client company; if retired, its last version.
    pub fn last_company(&self, company_id: &CompanyId, at: Timestamp) -> Option<&Company> {
        self.companies.last(company_id.as_str(), at)
    }

    /// A client company; before its first definition, as for imported contacts, that one.
    pub fn company_or_first(&self, company_id: &CompanyId, at: Timestamp) -> Option<&Company> {
        let (since, _) = self.companies.dated(company_id.as_str()).next()?;
        self.company(company_id, at.max(since))
    }

    /// Every client company that is or was defined, by id.
    pub fn last_companies(&self, at: Timestamp) -> impl Iterator<Item = &Company> {
        self.companies.last_of_all(at)
    }

    /// An agent; if retired, its last version.
    pub fn last_agent(&self, agent_id: &AgentId, at: Timestamp) -> Option<&Agent> {
        self.agents.last(agent_id.as_str(), at)
    }

    /// Whether a skill was defined and is no longer.
    pub fn skill_retired(&self, skill_id: &SkillId, at: Timestamp) -> bool {
        self.skill(skill_id, at).is_none() && self.skills.last(skill_id.as_str(), at).is_some()
    }
}
