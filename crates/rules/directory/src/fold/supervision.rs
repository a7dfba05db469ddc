//! Teams, the part of the floor that a supervisor runs, and the thresholds of its alerts.

use std::collections::BTreeSet;

use super::Directory;
use super::names::qualifies;
use trunkline_model::facts::{Agent, AlertThresholds, Person, Queue, Team};
use trunkline_model::vocabulary::{AgentId, CompanyId, QueueId, TeamId, Timestamp};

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
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::{agent, queue};
    use trunkline_model::facts::{DirectoryFact, Operator, Role};
    use trunkline_model::kernel::replay;
    use trunkline_model::samples::{self, id, person, revision};
    use trunkline_model::vocabulary::{Clause, Millis, SkillLevel};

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
