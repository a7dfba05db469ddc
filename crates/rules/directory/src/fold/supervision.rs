//! Teams, the part of the floor that a supervisor runs, and the thresholds of its alerts.

use std::collections::BTreeSet;

use super::Directory;
use super::names::{qualifies, requirements};
use trunkline_model::facts::{Agent, AlertThresholds, Person, Queue, Team};
use trunkline_model::vocabulary::{AgentId, Clause, CompanyId, QueueId, TeamId, Timestamp, level_of};

/// The part of the floor that a limited supervisor sees and controls.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Supervision {
    /// The members of its teams; without teams, the agents that can serve its companies. Also its own agent.
    pub agents: BTreeSet<AgentId>,
    /// Its companies; without any, those that a member of its teams can serve.
    pub companies: BTreeSet<CompanyId>,
}

impl Directory {
    pub fn team(&self, team_id: &TeamId, at: Timestamp) -> Option<&Team> {
        self.teams.get(team_id.as_str(), at)
    }

    pub fn teams(&self, at: Timestamp) -> impl Iterator<Item = &Team> {
        self.teams.all(at)
    }

    /// The thresholds of a queue's alerts, or without a queue the operator's. Each one is set.
    pub fn alerts(&self, queue_id: Option<&QueueId>, at: Timestamp) -> AlertThresholds {
        let queue = queue_id.and_then(|it| self.last_queue(it, at)).map(|it| it.alerts);
        let operator = self.operator(at).map(|it| it.alerts);
        queue.unwrap_or_default().or(operator.unwrap_or_default()).or(AlertThresholds::DEFAULT)
    }

    /// What a supervisor is limited to; `None` for a supervisor without limits, and for every other role.
    pub fn supervision(&self, person: &Person, at: Timestamp) -> Option<Supervision> {
        if !person.role.limitable() || (person.teams.is_empty() && person.companies.is_empty()) {
            return None;
        }
        let mut companies: BTreeSet<CompanyId> = person.companies.iter().cloned().collect();
        let agents: Vec<&Agent> = if person.teams.is_empty() {
            let queues: Vec<&Queue> =
                self.queues(at).filter(|it| companies.contains(&it.company_id)).collect();
            let dedicated =
                |agent: &Agent| agent.team_company_id.as_ref().is_some_and(|it| companies.contains(it));
            self.agents(at)
                .filter(|agent| dedicated(agent) || queues.iter().any(|it| qualifies(agent, it)))
                .collect()
        } else {
            self.agents(at)
                .filter(|it| it.team_id.as_ref().is_some_and(|it| person.teams.contains(it)))
                .collect()
        };
        if companies.is_empty() {
            let served = self.queues(at).filter(|queue| agents.iter().any(|it| qualifies(it, queue)));
            companies.extend(served.map(|it| it.company_id.clone()));
        }
        let agents = agents.iter().map(|it| it.agent_id.clone()).chain(person.agent_id.clone()).collect();
        Some(Supervision { agents, companies })
    }

    /// Whether an agent is in a company's dedicated team, or has the skills for one of its queues. Only such an agent may read what
    /// the company's customers wrote, apart from a contact that the agent has now.
    pub fn works_for(&self, agent_id: &AgentId, company_id: &CompanyId, at: Timestamp) -> bool {
        self.agent(agent_id, at).is_some_and(|agent| {
            agent.team_company_id.as_ref() == Some(company_id)
                || self.queues(at).any(|it| it.company_id == *company_id && qualifies(agent, it))
        })
    }

    /// The companies for which [`Directory::works_for`] holds, in one pass over the queues.
    pub fn companies_worked_for(&self, agent_id: &AgentId, at: Timestamp) -> BTreeSet<&CompanyId> {
        let Some(agent) = self.agent(agent_id, at) else { return BTreeSet::new() };
        let by_skills = self.queues(at).filter(|it| qualifies(agent, it)).map(|it| &it.company_id);
        by_skills.chain(&agent.team_company_id).collect()
    }

    /// The agents for which [`Directory::works_for`] holds, in one pass over the queues.
    pub fn agents_working_for(&self, company_id: &CompanyId, at: Timestamp) -> Vec<&Agent> {
        let queues: Vec<&Queue> = self.queues(at).filter(|it| it.company_id == *company_id).collect();
        let works = |agent: &&Agent| {
            agent.team_company_id.as_ref() == Some(company_id) || queues.iter().any(|it| qualifies(agent, it))
        };
        self.agents(at).filter(works).collect()
    }

    /// Whether a login may confirm something as an agent. The empty login is an operator's key, as of a custom agent desktop.
    pub fn acts_as_agent(&self, login: &str, agent_id: &AgentId, at: Timestamp) -> bool {
        login.is_empty() || self.person(login, at).is_some_and(|it| it.agent_id.as_ref() == Some(agent_id))
    }

    /// Whether an agent has the skills for a queue, at once or after a step.
    pub fn qualified_for(&self, agent: &Agent, queue_id: &QueueId, at: Timestamp) -> bool {
        self.queue(queue_id, at).is_some_and(|it| qualifies(agent, it))
    }

    /// Whether a change of an agent's skills could change which contacts of a company outside `supervision` the agent gets.
    pub(crate) fn restaffs_others(
        &self,
        supervision: &Supervision,
        [before, after]: [&Agent; 2],
        at: Timestamp,
    ) -> bool {
        let changed = |it: &Clause| {
            it.conditions
                .iter()
                .any(|it| level_of(&before.skills, &it.skill_id) != level_of(&after.skills, &it.skill_id))
        };
        self.queues(at).filter(|it| !supervision.companies.contains(&it.company_id)).any(|queue| {
            // Levels also rank the qualified agents.
            let mut clauses = requirements(queue).flatten().chain(&queue.plan.selection.prefer);
            (qualifies(before, queue) || qualifies(after, queue))
                && self.is_in_cell(&queue.company_id, before.cell, at)
                && clauses.any(changed)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::SkillChange;
    use crate::fixture::{agent, queue};
    use trunkline_model::facts::{DirectoryFact, Operator, Role, Skill};
    use trunkline_model::kernel::replay;
    use trunkline_model::samples::{self, id, person, revision};
    use trunkline_model::vocabulary::{Millis, SkillLevel};

    const NOW: Timestamp = Timestamp(1);

    /// Anna and Bert serve Aurora, Cleo serves Borealis. Bert and Cleo are in the late team.
    fn directory() -> Directory {
        let wait =
            |seconds| AlertThresholds { wait_ms: Millis::from_secs(seconds), ..AlertThresholds::default() };
        let (late, greek) = (Some(id::<TeamId>("tem_late")), vec![SkillLevel::whole(id("skl_greek"))]);
        let required_skills = vec![Clause::has(id("skl_greek"))];
        replay(&[
            revision(1, 0),
            DirectoryFact::OperatorDefined(Operator { alerts: wait(60), ..samples::operator() }),
            DirectoryFact::QueueDefined(queue("aurora", "orders")),
            DirectoryFact::QueueDefined(Queue {
                required_skills,
                alerts: wait(5),
                ..queue("borealis", "loans")
            }),
            DirectoryFact::AgentDefined(Agent { team_id: Some(id("tem_early")), ..agent("anna", "1") }),
            DirectoryFact::AgentDefined(Agent { team_id: late.clone(), ..agent("bert", "2") }),
            DirectoryFact::AgentDefined(Agent { team_id: late, skills: greek, ..agent("cleo", "3") }),
        ])
    }

    #[test]
    fn an_agent_works_for_the_companies_whose_skills_the_agent_has() {
        let works = |agent: &str| directory().works_for(&id(agent), &id("cmp_borealis"), NOW);
        assert_eq!(["agt_cleo", "agt_anna", "agt_unknown"].map(works), [true, false, false]);
    }

    #[test]
    fn a_limited_supervisor_changes_no_skill_by_which_another_company_is_served() {
        let mut directory = directory();
        let clauses = |skills: &[&str]| skills.iter().map(|it| Clause::has(id(it))).collect();
        let sven = Person { companies: vec![id("cmp_aurora")], ..person("sven", Role::Supervisor) };
        let skill =
            |name: &str| DirectoryFact::SkillDefined(Skill { skill_id: id(name), name: name.to_owned() });
        for fact in [
            revision(2, 0),
            DirectoryFact::CompanyDefined(samples::company("borealis")),
            DirectoryFact::PersonDefined(sven),
            DirectoryFact::PersonDefined(person("ada", Role::Supervisor)),
            skill("skl_greek"),
            skill("skl_german"),
            skill("skl_cards"),
            DirectoryFact::QueueDefined(Queue {
                required_skills: clauses(&["skl_german", "skl_cards"]),
                ..queue("borealis", "cards")
            }),
        ] {
            directory.take(&fact);
        }
        for (author, agent, set, removed, allowed) in [
            ("sven", "agt_cleo", &[][..], &["skl_greek"][..], false),
            ("sven", "agt_cleo", &[("skl_greek", 3)], &[], false),
            ("sven", "agt_anna", &[("skl_greek", 10)], &[], false),
            ("sven", "agt_anna", &[("skl_german", 10), ("skl_cards", 10)], &[], false),
            ("sven", "agt_anna", &[("skl_german", 10)], &[], true),
            ("ada", "agt_cleo", &[], &["skl_greek"], true),
        ] {
            let change = SkillChange {
                agents: [id(agent)].into(),
                set: set
                    .iter()
                    .map(|(skill, level)| SkillLevel { skill_id: id(skill), level: *level })
                    .collect(),
                removed: removed.iter().map(|it| id(it)).collect(),
            };
            assert_eq!(
                directory.change_skills(NOW, author, &change, 1).is_ok(),
                allowed,
                "{author} {change:?}"
            );
        }
    }

    #[test]
    fn a_supervisor_runs_its_teams_or_the_agents_of_its_companies() {
        let of = |teams: &[&str], companies: &[&str]| {
            let teams = teams.iter().map(|it| id(it)).collect();
            let companies = companies.iter().map(|it| id(it)).collect();
            let sven = Person { teams, companies, ..person("sven", Role::Supervisor) };
            directory().supervision(&sven, NOW).map(|it| format!("{:?} {:?}", it.agents, it.companies))
        };
        assert_eq!(of(&[], &[]), None);
        assert_eq!(of(&["tem_early"], &[]).unwrap(), "{agt_anna} {cmp_aurora}");
        assert_eq!(of(&["tem_late"], &[]).unwrap(), "{agt_bert, agt_cleo} {cmp_aurora, cmp_borealis}");
        assert_eq!(of(&[], &["cmp_aurora"]).unwrap(), "{agt_anna, agt_bert} {cmp_aurora}");
        assert_eq!(of(&["tem_late"], &["cmp_borealis"]).unwrap(), "{agt_bert, agt_cleo} {cmp_borealis}");
    }

    #[test]
    fn a_threshold_is_the_queues_then_the_operators_then_the_default() {
        let of = |queue: &str| directory().alerts(Some(&id(queue)), NOW);
        assert_eq!((of("que_loans").wait_ms.0, of("que_orders").wait_ms.0), (5_000, 60_000));
        assert_eq!(of("que_loans").break_ms, AlertThresholds::DEFAULT.break_ms);
    }
}
