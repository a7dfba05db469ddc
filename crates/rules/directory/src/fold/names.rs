//! Display names of definitions and wrap-up codes. Reports outlive definitions, so removed ones
//! keep their last name.

use std::collections::{BTreeMap, BTreeSet};

use super::Directory;
use crate::rebase::Rebase;
use crate::versions::Table;
use trunkline_model::facts::{Agent, Calendar, Flow, Queue, Role, Team};
use trunkline_model::vocabulary::{AgentId, Channel, Clause, CompanyId, SkillId, Timestamp, level_of};

/// The name of a definition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DisplayName {
    pub id: String,
    pub name: String,
    pub removed: bool,
    pub queue: Option<(CompanyId, Channel)>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WrapUpCodeName {
    pub company_id: CompanyId,
    pub code: String,
    pub meaning: String,
    pub removed: bool,
}

/// The names that one audience may read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Names {
    /// Each kind by id.
    pub names: Vec<DisplayName>,
    /// By company and code.
    pub wrap_up_codes: Vec<WrapUpCodeName>,
}

impl Directory {
    /// Every name of the operator.
    pub fn all_names(&self, at: Timestamp) -> Names {
        self.for_staff(self.names(at, |_| true, |_| true, |_| true), at)
    }

    /// For an agent's desktop: all colleagues and skills, and the companies that the agent can serve.
    pub fn names_for_agent(&self, agent_id: &AgentId, at: Timestamp) -> Names {
        let mut companies = BTreeSet::new();
        if let Some(agent) = self.last_agent(agent_id, at) {
            let served = self.last_queues(at).filter(|queue| qualifies(agent, queue));
            companies.extend(served.map(|queue| &queue.company_id).chain(&agent.team_company_id));
        }
        self.for_staff(self.names(at, |it| companies.contains(it), |_| true, |_| true), at)
    }

    /// For the operator's staff on the pages of one company: its own names, and all agents and skills.
    pub fn names_about_company(&self, company_id: &CompanyId, at: Timestamp) -> Names {
        self.names(at, |it| it == company_id, |_| true, |_| true)
    }

    /// For a client company: its own names, the skills that its queues required, and the agents of its team and those that
    /// `served` it. No agents when the operator hides their names.
    pub fn names_for_client(
        &self,
        company_id: &CompanyId,
        served: &BTreeSet<AgentId>,
        at: Timestamp,
    ) -> Names {
        let queues = self.queues.history(at).map(|(_, it)| it).filter(|it| it.company_id == *company_id);
        let conditions = queues.flat_map(requirements).flatten().flat_map(|it| &it.conditions);
        let skills: BTreeSet<&SkillId> = conditions.map(|it| &it.skill_id).collect();
        let team = self.agents.history(at).filter(|(_, it)| it.team_company_id.as_ref() == Some(company_id));
        let agents: BTreeSet<&AgentId> = team.map(|(_, it)| &it.agent_id).chain(served).collect();
        let named = !self.operator(at).is_some_and(|it| it.agents_unnamed);
        self.names(at, |it| it == company_id, |it| skills.contains(it), |it| named && agents.contains(it))
    }

    /// The name of the author of something about a company; empty if the login is no person's. A client's API key can name any
    /// login as its author, so agents and the people of other companies stay unnamed.
    pub fn person_name(&self, login: &str, company_id: &CompanyId, at: Timestamp) -> String {
        let person = self.person(login, at).filter(|it| it.role != Role::Agent);
        person
            .filter(|it| it.companies.is_empty() || it.companies.contains(company_id))
            .map(|it| it.name.clone())
            .unwrap_or_default()
    }

    /// Adds the names that only the operator's staff read: teams, calendars and sites.
    fn for_staff(&self, mut names: Names, at: Timestamp) -> Names {
        let name =
            |it: &Team| DisplayName { id: String::new(), name: it.name.clone(), removed: false, queue: None };
        names.names.extend(last_names(&self.teams, at, |_| true, name));
        let calendar = |it: &Calendar| DisplayName {
            id: String::new(),
            name: it.name.clone(),
            removed: false,
            queue: None,
        };
        names.names.extend(last_names(&self.calendars, at, |_| true, calendar));
        let sites = self.operator(at).into_iter().flat_map(|it| &it.sites);
        names.names.extend(sites.map(|it| DisplayName {
            id: it.site_id.to_string(),
            name: it.name.clone(),
            removed: false,
            queue: None,
        }));
        names
    }

    fn names(
        &self,
        at: Timestamp,
        company: impl Fn(&CompanyId) -> bool,
        skill: impl Fn(&SkillId) -> bool,
        agent: impl Fn(&AgentId) -> bool,
    ) -> Names {
        let plain = |name: &String| DisplayName {
            id: String::new(),
            name: name.clone(),
            removed: false,
            queue: None,
        };
        let queue = |it: &Queue| DisplayName {
            queue: Some((it.company_id.clone(), it.plan.channel)),
            ..plain(&it.name)
        };
        let mut names = last_names(&self.companies, at, |it| company(&it.company_id), |it| plain(&it.name));
        names.extend(last_names(&self.queues, at, |it| company(&it.company_id), queue));
        names.extend(last_names(&self.skills, at, |it| skill(&it.skill_id), |it| plain(&it.name)));
        names.extend(last_names(&self.agents, at, |it| agent(&it.agent_id), |it| plain(&it.name)));
        names.extend(last_names(&self.scripts, at, |it| company(&it.company_id), |it| plain(&it.title)));
        // A flow without a name goes by its queue's.
        let flow = |it: &Flow| {
            let queue = self.last_queue(&it.queue_id, at).filter(|_| it.name.is_empty());
            plain(queue.map_or(&it.name, |queue| &queue.name))
        };
        names.extend(last_names(&self.flows, at, |it| company(&it.company_id), flow));
        names.extend(last_names(&self.inboxes, at, |it| company(&it.company_id), |it| plain(&it.name)));
        let (mut meanings, mut campaigns) = (BTreeMap::new(), BTreeMap::new());
        for (_, version) in self.companies.history(at).filter(|(_, it)| company(&it.company_id)) {
            campaigns.extend(version.campaigns.iter().map(|it| (&it.campaign_id, &it.title)));
            meanings.extend(
                version.wrap_up_codes.iter().map(|it| ((&version.company_id, &it.code), &it.meaning)),
            );
        }
        let defined: BTreeSet<_> = self.campaigns(at).map(|(_, it)| &it.campaign_id).collect();
        names.extend(campaigns.into_iter().map(|(id, title)| DisplayName {
            id: id.to_string(),
            removed: !defined.contains(id),
            ..plain(title)
        }));
        let wrap_up_codes = meanings.into_iter().map(|((company_id, code), meaning)| {
            let mut current = self.company(company_id, at).into_iter().flat_map(|it| &it.wrap_up_codes);
            let removed = !current.any(|it| it.code == *code);
            WrapUpCodeName {
                company_id: company_id.clone(),
                code: code.clone(),
                meaning: meaning.clone(),
                removed,
            }
        });
        Names { names, wrap_up_codes: wrap_up_codes.collect() }
    }
}

/// The name of each definition in its last visible version.
fn last_names<T: Rebase>(
    table: &Table<T>,
    at: Timestamp,
    visible: impl Fn(&T) -> bool,
    name: impl Fn(&T) -> DisplayName,
) -> Vec<DisplayName> {
    let mut last = BTreeMap::new();
    last.extend(table.history(at).filter(|(_, it)| visible(it)));
    let removed = |id: &str| !table.get(id, at).is_some_and(&visible);
    last.into_iter()
        .map(|(id, it)| DisplayName { id: id.to_owned(), removed: removed(id), ..name(it) })
        .collect()
}

/// The skills that a queue requires at first, and at each later step.
pub(super) fn requirements(queue: &Queue) -> impl Iterator<Item = &Vec<Clause>> {
    let steps = queue.plan.steps.iter().filter_map(|it| it.required_skills.as_ref());
    std::iter::once(&queue.required_skills).chain(steps)
}

pub(super) fn qualifies(agent: &Agent, queue: &Queue) -> bool {
    let holds = |clause: &Clause| clause.holds(|skill_id| level_of(&agent.skills, skill_id));
    requirements(queue).any(|clauses| clauses.iter().all(holds))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::{agent, company, queue};
    use trunkline_model::facts::{
        Company, DefinitionKind, DirectoryFact, Operator, Person, Skill, WrapUpCode,
    };
    use trunkline_model::kernel::replay;
    use trunkline_model::samples::{self, id, revision};
    use trunkline_model::vocabulary::SkillLevel;

    const NOW: Timestamp = Timestamp(10);

    /// Aurora needs German and Borealis Greek. The second revision removes Anna, a queue and a code; the third is planned.
    fn directory(agents_unnamed: bool) -> Directory {
        let code = |code: &str| WrapUpCode { code: code.to_owned(), meaning: code.to_uppercase() };
        let coded =
            |name, wrap_up_codes| DirectoryFact::CompanyDefined(Company { wrap_up_codes, ..company(name) });
        let skill = |skill_id, name: &str| {
            DirectoryFact::SkillDefined(Skill { skill_id: id(skill_id), name: name.to_owned() })
        };
        let retired = |kind, key: &str| DirectoryFact::DefinitionRetired { kind, key: key.to_owned() };
        let greek =
            Queue { required_skills: vec![Clause::has(id("skl_greek"))], ..queue("borealis", "loans") };
        replay(&[
            revision(1, 0),
            DirectoryFact::OperatorDefined(Operator { agents_unnamed, ..samples::operator() }),
            skill("skl_german", "German"),
            skill("skl_greek", "Greek"),
            coded("aurora", vec![code("sale"), code("old")]),
            coded("borealis", vec![code("loan")]),
            DirectoryFact::QueueDefined(queue("aurora", "orders")),
            DirectoryFact::QueueDefined(greek),
            DirectoryFact::AgentDefined(agent("anna", "1")),
            DirectoryFact::AgentDefined(Agent {
                skills: vec![SkillLevel::whole(id("skl_greek"))],
                ..agent("bert", "2")
            }),
            DirectoryFact::AgentDefined(Agent {
                team_company_id: Some(id("cmp_aurora")),
                ..agent("cleo", "3")
            }),
            revision(2, 5),
            coded("aurora", vec![code("sale")]),
            retired(DefinitionKind::Agent, "agt_anna"),
            retired(DefinitionKind::Queue, "que_orders"),
            revision(3, 99),
            DirectoryFact::QueueDefined(queue("aurora", "planned")),
        ])
    }

    #[test]
    fn an_author_is_named_unless_an_agent_or_of_another_company() {
        for (role, company, name) in [
            (Role::Administrator, None, "The kim"),
            (Role::Manager, Some("cmp_aurora"), "The kim"),
            (Role::Manager, Some("cmp_borealis"), ""),
            (Role::Agent, None, ""),
        ] {
            let person =
                Person { companies: company.map(id).into_iter().collect(), ..samples::person("kim", role) };
            let directory: Directory = replay(&[revision(1, 0), DirectoryFact::PersonDefined(person)]);
            assert_eq!(directory.person_name("kim", &id("cmp_aurora"), NOW), name);
        }
    }

    #[test]
    fn a_client_reads_the_names_of_its_own_flows_and_an_unnamed_one_has_its_queues() {
        let flow = |key, company_id, name: &str| {
            DirectoryFact::FlowDefined(Flow {
                name: name.to_owned(),
                company_id: id(company_id),
                queue_id: id("que_orders"),
                ..samples::flow(key)
            })
        };
        let directory: Directory = replay(&[
            revision(1, 0),
            DirectoryFact::QueueDefined(queue("aurora", "orders")),
            flow("a", "cmp_aurora", "Menu"),
            flow("b", "cmp_aurora", ""),
            flow("c", "cmp_borealis", "Loans"),
        ]);
        let names = directory.names_for_client(&id("cmp_aurora"), &BTreeSet::new(), NOW);
        assert_eq!(listed(&names), "The orders queue, Menu, The orders queue");
    }

    /// Removed ones are in brackets.
    fn listed(names: &Names) -> String {
        let all = names.names.iter().map(|it| (&it.name, it.removed));
        let all = all.chain(names.wrap_up_codes.iter().map(|it| (&it.meaning, it.removed)));
        all.map(|(name, removed)| if removed { format!("[{name}]") } else { name.clone() })
            .collect::<Vec<_>>()
            .join(", ")
    }

    #[test]
    fn a_client_reads_its_own_names_also_removed_ones_and_none_of_another_company() {
        let (aurora, served) = (id("cmp_aurora"), BTreeSet::from([id("agt_anna")]));
        let names = directory(false).names_for_client(&aurora, &served, NOW);
        assert_eq!(listed(&names), "aurora, [The orders queue], German, [anna], cleo, [OLD], SALE");
        let hidden = directory(true).names_for_client(&aurora, &served, NOW);
        assert_eq!(listed(&hidden), "aurora, [The orders queue], German, [OLD], SALE");
    }

    #[test]
    fn staff_read_all_agents_and_an_agent_only_the_companies_that_it_can_serve() {
        let directory = directory(true);
        let borealis = "borealis, The loans queue, German, Greek, [anna], bert, cleo, LOAN";
        assert_eq!(listed(&directory.names_for_agent(&id("agt_bert"), NOW)), borealis);
        assert_eq!(listed(&directory.names_about_company(&id("cmp_borealis"), NOW)), borealis);
        assert_eq!(
            listed(&directory.all_names(NOW)),
            "aurora, borealis, The loans queue, [The orders queue], German, Greek, [anna], bert, cleo, [OLD], SALE, LOAN"
        );
    }
}
