//! What a supervisor who is limited to teams or companies may see and control.

use std::collections::BTreeSet;

use trunkline_directory_rules::{Directory, Permission};
use trunkline_model::facts::Person;
use trunkline_model::vocabulary::{AgentId, Timestamp};

/// The ids within a limited supervisor's reach.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SupervisorScope {
    /// Companies, their queues, agents, teams and skills. The prefixes of ids keep the kinds apart.
    ids: BTreeSet<String>,
    own_agent_id: Option<AgentId>,
    team_limited: bool,
}

/// The parties of a contact, by which a scope covers it.
#[derive(Debug, Clone, Copy)]
pub struct ContactParties<'a> {
    pub company_id: &'a str,
    /// The agents who took part.
    pub agent_ids: &'a [String],
    /// Of these, those on the line now.
    pub connected_agent_ids: &'a [String],
    pub waiting: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ContactUse {
    /// Read its record, or play its recording.
    Read,
    /// Move, assign or transfer it.
    Control,
    /// Listen in, or take it over.
    Monitor,
}

impl SupervisorScope {
    /// The scope of a person; `None` for an unlimited supervisor, and for every other role.
    pub fn of(directory: &Directory, person: &Person, at: Timestamp) -> Option<Self> {
        let supervision = directory.supervision(person, at)?;
        let mut ids: BTreeSet<String> = supervision.companies.iter().map(ToString::to_string).collect();
        for agent_id in &supervision.agents {
            ids.insert(agent_id.to_string());
            ids.extend(
                directory.agent(agent_id, at).and_then(|it| it.team_id.as_ref()).map(ToString::to_string),
            );
        }
        ids.extend(person.teams.iter().map(ToString::to_string));
        // A skill that only other companies' queues require would put agents into those queues.
        let mut foreign_skills = BTreeSet::new();
        for queue in directory.queues(at) {
            let skills = queue.required_skills.iter().flat_map(|it| &it.conditions).map(|it| &it.skill_id);
            if supervision.companies.contains(&queue.company_id) {
                ids.insert(queue.queue_id.to_string());
                ids.extend(skills.map(ToString::to_string));
            } else {
                foreign_skills.extend(skills);
            }
        }
        let unclaimed = directory.skills(at).map(|it| &it.skill_id).filter(|it| !foreign_skills.contains(it));
        ids.extend(unclaimed.map(ToString::to_string));
        Some(Self { ids, own_agent_id: person.agent_id.clone(), team_limited: !person.teams.is_empty() })
    }

    /// Whether a company, queue, agent, team or skill is within reach.
    pub fn covers(&self, id: &str) -> bool {
        self.ids.contains(id)
    }

    pub fn is_own_agent(&self, agent_id: &str) -> bool {
        self.own_agent_id.as_ref().is_some_and(|it| it.as_str() == agent_id)
    }

    /// Whether it is limited to teams. Otherwise it sees the whole history of its companies, with every agent in it.
    pub fn team_limited(&self) -> bool {
        self.team_limited
    }

    /// Whether a permission of the role remains. Exports and invoices list the work of all teams, and cannot be cut down.
    pub fn allows(&self, permission: Permission) -> bool {
        match permission {
            Permission::StatusRead => false,
            Permission::ExportsRead | Permission::ExportsWrite | Permission::InvoicesRead => {
                !self.team_limited
            }
            _ => true,
        }
    }

    /// Whether a contact is within reach: it is of one of the companies, and no other team has it to itself.
    pub fn covers_contact(&self, contact: ContactParties<'_>, usage: ContactUse) -> bool {
        let any_covered = |agent_ids: &[String]| agent_ids.iter().any(|it| self.covers(it));
        let of_team = match usage {
            ContactUse::Read => contact.agent_ids.is_empty() || any_covered(contact.agent_ids),
            ContactUse::Control if contact.connected_agent_ids.is_empty() => {
                contact.waiting || contact.agent_ids.is_empty() || any_covered(contact.agent_ids)
            }
            ContactUse::Control | ContactUse::Monitor => any_covered(contact.connected_agent_ids),
        };
        self.covers(contact.company_id) && (of_team || !self.team_limited)
    }
}
