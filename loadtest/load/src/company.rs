//! The test company in the cluster's configuration: what `--setup` adds, and what must hold before any call is placed.
//!
//! A cluster under test may serve real clients too. Test calls must reach only simulated agents, and real callers none of them.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use crate::scenario::Scenario;

/// A definition in force, as the gateway lists it.
#[derive(Debug, Clone)]
pub(crate) struct Definition {
    pub kind: String,
    pub key: String,
    pub company_id: String,
    pub keys: Value,
}

#[derive(Debug, Clone)]
pub(crate) struct TestAgent {
    /// From 1.
    pub number: u32,
    pub agent_id: String,
    pub sip_user: String,
    pub sip_password: String,
}

/// The scenario's agents. Their passwords derive from the API key, so that a run needs no second secret.
pub(crate) fn agents(scenario: &Scenario, api_key: &str) -> Vec<TestAgent> {
    let agent = |number| {
        let sip_user = format!("{}-{number}", scenario.name());
        let sip_password = hex::encode(Sha256::digest(format!("trunkline load:{sip_user}:{api_key}")));
        TestAgent { number, agent_id: format!("agt_{sip_user}"), sip_user, sip_password }
    };
    (1..=scenario.agents).map(agent).collect()
}

/// The configuration in force, seen from a scenario.
pub(crate) struct Configuration<'a> {
    scenario: &'a Scenario,
    by_key: BTreeMap<(&'a str, &'a str), &'a Definition>,
    /// The skill that the simulated agents have, and no other agent.
    skill: String,
}

impl<'a> Configuration<'a> {
    pub(crate) fn new(scenario: &'a Scenario, definitions: &'a [Definition]) -> Self {
        let by_key = definitions.iter().map(|it| ((it.kind.as_str(), it.key.as_str()), it)).collect();
        Self { scenario, by_key, skill: format!("skl_{}", scenario.name()) }
    }

    fn get<'s>(&'s self, kind: &'s str, key: &'s str) -> Option<&'s Definition> {
        self.by_key.get(&(kind, key)).copied()
    }

    fn all(&self, kind: &'static str) -> impl Iterator<Item = &'a Definition> {
        self.by_key.values().copied().filter(move |it| it.kind == kind)
    }

    /// Why the cluster must not be loaded, or changed by `--setup`.
    pub(crate) fn check_isolated(&self, agents: &[TestAgent]) -> Result<(), String> {
        let Scenario { company, number, .. } = self.scenario;
        let skill = &self.skill;
        if self.get("company", company).is_some_and(|it| it.keys["test"] != true) {
            return Err(format!("{company} is not a test company: only one with `test: true` is loaded"));
        }
        if let Some(other) = self.get("number", number).filter(|it| it.company_id != *company) {
            return Err(format!(
                "{number} is a number of {}: choose one that is not in use",
                other.company_id
            ));
        }
        let simulated = format!("agt_{}-", self.scenario.name());
        let has_skill = |it: &&Definition| texts(&it.keys["skills"]).any(|it| skill_of(it) == skill);
        if let Some(real) = self.all("agent").filter(has_skill).find(|it| !it.key.starts_with(&simulated)) {
            return Err(format!("{} has {skill}, and would get test calls: take the skill away", real.key));
        }
        let mut defined = agents.iter().filter_map(|it| self.get("agent", &it.agent_id));
        if let Some(real) = defined.find(|it| !texts(&it.keys["skills"]).eq([skill.as_str()])) {
            return Err(format!("{} has other skills than {skill}, so it is no simulated agent", real.key));
        }
        let cell = self.get("company", company).map_or(u64::from(self.scenario.cell), cell_of);
        let in_cell =
            |it: &&Definition| self.get("company", &it.company_id).is_some_and(|it| cell_of(it) == cell);
        let voice = |it: &&Definition| it.keys["channel"].as_str().is_none_or(|it| it == "voice");
        for queue in self.all("queue").filter(in_cell).filter(voice) {
            let (id, owner) = (&queue.key, &queue.company_id);
            if owner == company {
                if !requirements(queue).all(|clauses| texts(clauses).any(|it| it == skill)) {
                    return Err(format!(
                        "{id} must always require {skill}, or real agents would get test calls"
                    ));
                }
            } else if requirements(queue).any(|clauses| texts(clauses).all(|it| self.may_fulfil(it))) {
                return Err(format!(
                    "{id} of {owner} could offer its callers to simulated agents: let it always require a skill, \
                     or give the test company a cell of its own"
                ));
            }
        }
        Ok(())
    }

    /// Whether an agent with only the test skill may fulfil a clause such as `not skl_a` or `skl_a or skl_b >= 5`.
    fn may_fulfil(&self, clause: &str) -> bool {
        clause.split(" or ").any(|it| it.trim().starts_with("not ") || skill_of(it) == self.skill)
    }

    /// What the scenario needs and the configuration lacks.
    pub(crate) fn check_complete(&self, agents: &[TestAgent]) -> Result<(), String> {
        let Scenario { company, number, .. } = self.scenario;
        let agents = agents.iter().map(|it| ("agent", &it.agent_id));
        let mut needed = [("company", company), ("number", number)].into_iter().chain(agents);
        match needed.find(|(kind, key)| self.get(kind, key).is_none()) {
            Some((kind, key)) => {
                Err(format!("the cluster has no {kind} {key}: --setup adds what the scenario needs"))
            }
            None => Ok(()),
        }
    }

    /// The edits that add what is missing, and set the agents' passwords. Other definitions keep the operator's changes.
    pub(crate) fn edits(&self, agents: &[TestAgent]) -> Vec<Value> {
        let Scenario { company, number, .. } = self.scenario;
        let (name, skill) = (self.scenario.name(), &self.skill);
        let cell = self.get("company", company).map_or(u64::from(self.scenario.cell), cell_of);
        let (queue, flow, title) =
            (format!("que_{name}"), format!("flw_{name}"), format!("Load test {name}"));
        let edit = |kind: &str, key: &str, owner: &str, change: &str, keys: Value| json!({"kind": kind, "key": key, "companyId": owner, "change": change, "json": keys.to_string()});
        let of_company = json!({"id": company, "name": title, "cell": cell, "test": true, "service_level_threshold": "20s"});
        let of_queue = json!({"id": queue, "name": title, "required_skills": [skill], "offer_timeout": "30s", "reoffer_after": "1s"});
        let wanted = [
            ("skill", skill, "", json!({"id": skill, "name": title})),
            ("company", company, "", of_company),
            ("queue", &queue, company.as_str(), of_queue),
            ("flow", &flow, company.as_str(), json!({"id": flow, "queue": queue})),
            ("number", number, company.as_str(), json!({"number": number, "flow": flow})),
        ];
        let missing = wanted.into_iter().filter(|(kind, key, ..)| self.get(kind, key).is_none());
        let added = missing.map(|(kind, key, owner, keys)| edit(kind, key, owner, "CHANGE_KIND_ADDED", keys));
        let agents = agents.iter().map(|TestAgent { number, agent_id, sip_user, sip_password }| {
            if self.get("agent", agent_id).is_some() {
                return edit(
                    "agent",
                    agent_id,
                    "",
                    "CHANGE_KIND_CHANGED",
                    json!({"sip_password": sip_password}),
                );
            }
            let keys = json!({
                "id": agent_id, "name": format!("Simulated agent {number}"), "cell": cell, "skills": [skill],
                "sip_user": sip_user, "sip_password": sip_password,
            });
            edit("agent", agent_id, "", "CHANGE_KIND_ADDED", keys)
        });
        added.chain(agents).collect()
    }
}

/// The skill requirements of a queue: at first, and from each step on that changes them.
fn requirements(queue: &Definition) -> impl Iterator<Item = &Value> {
    let steps =
        queue.keys["steps"].as_array().into_iter().flatten().filter_map(|it| it.get("required_skills"));
    std::iter::once(&queue.keys["required_skills"]).chain(steps)
}

fn texts(list: &Value) -> impl Iterator<Item = &str> {
    list.as_array().into_iter().flatten().filter_map(Value::as_str)
}

/// The skill in `skl_a >= 5`.
fn skill_of(text: &str) -> &str {
    text.split_whitespace().next().unwrap_or_default()
}

fn cell_of(company: &Definition) -> u64 {
    let cell = &company.keys["cell"];
    cell.as_u64().or_else(|| cell.as_str()?.parse().ok()).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::tests::parse;

    /// The verdict on a configuration with two real companies, `cmp_near` in the test company's cell, and one more definition.
    fn verdict(kind: &str, key: &str, company_id: &str, keys: Value) -> String {
        let definition = |kind: &str, key: &str, company_id: &str, keys| Definition {
            kind: kind.to_owned(),
            key: key.to_owned(),
            company_id: company_id.to_owned(),
            keys,
        };
        let definitions = [
            definition("company", "cmp_load", "", json!({"test": true})),
            definition("company", "cmp_near", "", json!({})),
            definition("company", "cmp_far", "", json!({"cell": 1})),
            definition(kind, key, company_id, keys),
        ];
        let scenario = parse("stages: [{duration: 1s, rate: 1}]").unwrap();
        let checked = Configuration::new(&scenario, &definitions).check_isolated(&agents(&scenario, "key"));
        checked.err().unwrap_or_else(|| "allowed".to_owned())
    }

    #[test]
    fn test_calls_and_real_calls_cannot_meet() {
        let relaxed =
            json!({"required_skills": ["skl_a"], "steps": [{"after": "1m", "required_skills": []}]});
        let open = "could offer its callers to simulated agents";
        for (kind, key, company_id, keys, expected) in [
            ("company", "cmp_load", "", json!({}), "cmp_load is not a test company"),
            ("number", "+493023125999", "cmp_near", json!({}), "is a number of cmp_near"),
            ("agent", "agt_anna", "", json!({"skills": ["skl_load 5"]}), "agt_anna has skl_load"),
            ("agent", "agt_load-2", "", json!({"skills": ["skl_a"]}), "is no simulated agent"),
            ("agent", "agt_load-2", "", json!({"skills": ["skl_load"]}), "allowed"),
            ("queue", "que_a", "cmp_load", json!({}), "must always require skl_load"),
            ("queue", "que_a", "cmp_load", json!({"required_skills": ["skl_load"]}), "allowed"),
            ("queue", "que_a", "cmp_near", json!({}), open),
            ("queue", "que_a", "cmp_near", json!({"required_skills": ["not skl_a"]}), open),
            ("queue", "que_a", "cmp_near", json!({"required_skills": ["skl_a or skl_load >= 2"]}), open),
            ("queue", "que_a", "cmp_near", relaxed, open),
            ("queue", "que_a", "cmp_near", json!({"required_skills": ["not skl_b", "skl_a"]}), "allowed"),
            ("queue", "que_a", "cmp_near", json!({"channel": "chat"}), "allowed"),
            ("queue", "que_a", "cmp_far", json!({}), "allowed"),
        ] {
            let verdict = verdict(kind, key, company_id, keys.clone());
            assert!(verdict.contains(expected), "{key} {keys}: {verdict}");
        }
    }
}
