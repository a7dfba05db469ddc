//! What a supervisor who is limited to teams or companies may see and control.

use std::collections::BTreeSet;

use trunkline_directory_rules::{Directory, Permission};
use trunkline_model::facts::Person;
use trunkline_model::vocabulary::{AgentId, CompanyId, Timestamp};

/// The ids within a limited supervisor's reach.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SupervisorScope {
    /// Companies with their queues, campaigns and staff groups, agents, teams and skills. The prefixes of ids keep the kinds apart.
    ids: BTreeSet<String>,
    /// Of these, the agents and staff groups that also serve a company outside the scope.
    shared_ids: BTreeSet<String>,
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
    /// Stop listening to it, also after a transfer to another team.
    Leave,
}

/// An offer that an agent holds, from its reservation to the end of its wrap-up.
#[derive(Debug, Clone, Copy)]
pub struct AgentOffer<'a> {
    pub offer_id: &'a str,
    pub company_id: &'a str,
    /// Whether it is in the state that the request needs.
    pub fitting: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OfferRefusal {
    /// The agent has no such offer within the scope.
    Unknown,
    /// The request names no offer, and several fit.
    Ambiguous,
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

        let own = |company_id: &CompanyId| supervision.companies.contains(company_id);
        ids.extend(
            directory.last_queues(at).filter(|it| own(&it.company_id)).map(|it| it.queue_id.to_string()),
        );
        let campaigns = directory.campaigns(at).filter(|(company, _)| own(&company.company_id));
        ids.extend(campaigns.map(|(_, it)| it.campaign_id.to_string()));
        ids.extend(directory.flows(at).filter(|it| own(&it.company_id)).map(|it| it.flow_id.to_string()));
        ids.extend(directory.inboxes(at).filter(|it| own(&it.company_id)).map(|it| it.inbox_id.to_string()));
        let mut shared_ids = BTreeSet::new();
        for group in directory.staff_groups(at) {
            let own_count = group.queues.iter().filter(|it| ids.contains(it.as_str())).count();
            if own_count > 0 {
                ids.insert(group.staff_group_id.to_string());
                shared_ids.extend((own_count < group.queues.len()).then(|| group.staff_group_id.to_string()));
            }
        }
        let foreign_queues: Vec<_> = directory.queues(at).filter(|it| !own(&it.company_id)).collect();
        let agents = supervision.agents.iter().filter_map(|it| directory.agent(it, at));
        let shared =
            agents.filter(|agent| foreign_queues.iter().any(|it| directory.can_serve(agent, it, at)));
        shared_ids.extend(shared.map(|it| it.agent_id.to_string()));
        let (own_agent_id, team_limited) = (person.agent_id.clone(), !person.teams.is_empty());
        Some(Self { ids, shared_ids, own_agent_id, team_limited })
    }

    /// Whether an id of the directory is within reach.
    pub fn covers(&self, id: &str) -> bool {
        self.ids.contains(id)
    }

    /// Whether an agent or staff group within reach also serves a company outside it.
    pub fn shares(&self, id: &str) -> bool {
        self.shared_ids.contains(id)
    }

    /// The offer that a request about an agent's work is held to: the named one, or else the present one within the scope.
    pub fn offer<'a>(&self, offers: &[AgentOffer<'a>], named: &str) -> Result<&'a str, OfferRefusal> {
        let meant =
            |it: &&AgentOffer<'a>| self.covers(it.company_id) && (named.is_empty() || it.offer_id == named);
        let mut fitting = offers.iter().filter(meant).filter(|it| it.fitting);
        match (fitting.next(), fitting.next()) {
            (Some(only), None) => Ok(only.offer_id),
            (Some(_), Some(_)) => Err(OfferRefusal::Ambiguous),
            // Agent-state's refusal would name the offer that fits.
            (None, _) if offers.iter().any(|it| it.fitting && !self.covers(it.company_id)) => {
                Err(OfferRefusal::Unknown)
            }
            // Agent-state says why this one does not fit.
            (None, _) => offers.iter().find(meant).map(|it| it.offer_id).ok_or(OfferRefusal::Unknown),
        }
    }

    pub fn is_own_agent(&self, agent_id: &str) -> bool {
        self.own_agent_id.as_ref().is_some_and(|it| it.as_str() == agent_id)
    }

    /// Whether it is limited to teams. Otherwise it sees the whole history of its companies, with every agent in it.
    pub fn team_limited(&self) -> bool {
        self.team_limited
    }

    /// Whether a permission of the role remains. Exports and invoices list the work of all teams, and cannot be cut down. A
    /// company's settings apply to all its teams, and the operator's to all companies.
    pub fn allows(&self, permission: Permission) -> bool {
        match permission {
            Permission::StatusRead | Permission::WorkforceConfigure | Permission::ScorecardsWrite => false,
            Permission::ExportsRead
            | Permission::ExportsWrite
            | Permission::InvoicesRead
            | Permission::QualityConfigure
            | Permission::ExamsWrite => !self.team_limited,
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
            ContactUse::Leave => true,
        };
        self.covers(contact.company_id) && (of_team || !self.team_limited)
    }
}

/// Whether an agent is in a company's dedicated team, or can serve one of its queues.
pub fn serves(directory: &Directory, agent_id: &str, company_id: &str, at: Timestamp) -> bool {
    let Some(agent) = AgentId::parse(agent_id).ok().and_then(|it| directory.agent(&it, at)) else {
        return false;
    };
    let mut queues = directory.queues(at).filter(|it| it.company_id.as_str() == company_id);
    agent.team_company_id.as_ref().is_some_and(|it| it.as_str() == company_id)
        || queues.any(|it| directory.can_serve(agent, it, at))
}
