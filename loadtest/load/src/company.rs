//! The test company in the cluster's configuration: what `--setup` adds, and what must hold before any call is placed.
//!
//! A cluster under test may serve real clients too. Test calls must reach only simulated agents, and real callers none of them.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use crate::gateway::{count, list};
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
    /// How many chats it serves at once; `None` for an agent with a phone.
    pub chat_count: Option<u32>,
}

/// The scenario's agents. Their passwords derive from the API key, so that a run needs no second secret.
pub(crate) fn agents(scenario: &Scenario, api_key: &str) -> Vec<TestAgent> {
    let agent = |number, chat_count: Option<u32>| {
        let sip_user = format!("{}-{}{number}", scenario.name(), chat_count.map_or("", |_| "chat-"));
        let sip_password = hex::encode(Sha256::digest(format!("trunkline load:{sip_user}:{api_key}")));
        TestAgent { number, agent_id: format!("agt_{sip_user}"), sip_user, sip_password, chat_count }
    };
    let chatting = scenario
        .chats
        .iter()
        .flat_map(|it| (1..=it.agents).map(|number| agent(number, Some(it.concurrency))));
    (1..=scenario.agents).map(|number| agent(number, None)).chain(chatting).collect()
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
        Self { scenario, by_key, skill: scenario.id("skl") }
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
        let inbox = self.scenario.id("inb");
        if let Some(other) =
            self.get("inbox", &inbox).filter(|it| self.scenario.chats.is_some() && it.company_id != *company)
        {
            return Err(format!(
                "{inbox} is an inbox of {}: give the test company another id",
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
        let served = |it: &&Definition| match it.keys["channel"].as_str() {
            None | Some("voice") => self.scenario.agents > 0,
            Some(channel) => channel == "chat" && self.scenario.chats.is_some(),
        };
        for queue in self.all("queue").filter(in_cell).filter(served) {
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

    /// Those of the test company. They are a key of its definition.
    fn campaigns(&self) -> impl Iterator<Item = &Value> {
        self.get("company", &self.scenario.company).into_iter().flat_map(|it| list(&it.keys["campaigns"]))
    }

    pub(crate) fn has_campaign(&self) -> bool {
        self.campaigns().any(|it| it["id"] == self.scenario.id("cpg"))
    }

    /// The address of the trunk that the campaign uses. Trunks and rule sets apply to every client, so `--setup` adds neither.
    pub(crate) fn test_trunk(&self) -> Result<&'a str, String> {
        let trunk_id = self.scenario.id("trk");
        if let Some(other) = self.campaigns().find(|it| it["trunk"] != trunk_id) {
            let id = other["id"].as_str().unwrap_or_default();
            return Err(format!(
                "{id} must have `trunk: {trunk_id}`, so that it never calls through a real carrier"
            ));
        }
        let of_operator = |key: &'static str| self.all("operator").flat_map(move |it| list(&it.keys[key]));
        // Beside a real trunk, real calls could fail over to the generator, and real leads reach a simulated agent.
        let only = of_operator("trunks")
            .find(|it| it["id"] == trunk_id)
            .filter(|_| of_operator("trunks").count() == 1);
        let address = only.and_then(|it| it["address"].as_str()).ok_or_else(|| {
            format!("a campaign needs {trunk_id} with this generator's address, as the only one of operator.trunks")
        })?;
        let allows = |list: &Value, word| texts(list).next().is_none() || texts(list).any(|it| it == word);
        match of_operator("rule_sets")
            .any(|it| allows(&it["purposes"], "survey") && allows(&it["regions"], "DE"))
        {
            true => Ok(address),
            false => {
                Err("a campaign needs one of operator.rule_sets that covers surveys in Germany".to_owned())
            }
        }
    }

    /// Whether an agent with only the test skill may fulfil a clause such as `not skl_a` or `skl_a or skl_b >= 5`.
    fn may_fulfil(&self, clause: &str) -> bool {
        clause.split(" or ").any(|it| it.trim().starts_with("not ") || skill_of(it) == self.skill)
    }

    /// What the scenario needs and the configuration lacks.
    pub(crate) fn check_complete(&self, agents: &[TestAgent]) -> Result<(), String> {
        let missing = |kind: &str, key: &str| {
            Err(format!("the cluster has no {kind} {key}: --setup adds what the scenario needs"))
        };
        let Scenario { company, number, .. } = self.scenario;
        let inbox_id = self.scenario.id("inb");
        let inbox = self.scenario.chats.as_ref().map(|_| ("inbox", &inbox_id));
        for (kind, key) in [("company", company), ("number", number)].into_iter().chain(inbox) {
            if self.get(kind, key).is_none() {
                return missing(kind, key);
            }
        }
        for TestAgent { agent_id, chat_count, .. } in agents {
            let Some(defined) = self.get("agent", agent_id) else { return missing("agent", agent_id) };
            let capacity = count(&defined.keys["channels"][0]["capacity"]).max(1);
            if chat_count.is_some_and(|it| u64::from(it) != capacity) {
                return Err(format!(
                    "{agent_id} serves {capacity} chats at once: --setup sets chats.concurrency"
                ));
            }
        }
        self.missing_campaign().map_or(Ok(()), |_| missing("campaign", &self.scenario.id("cpg")))
    }

    /// Its lines and rate are at their maximum, so that the agents set the pace.
    fn missing_campaign(&self) -> Option<Value> {
        let scenario = self.scenario;
        (scenario.campaign.is_some() && !self.has_campaign()).then(|| json!({
            "id": scenario.id("cpg"), "name": "Load test", "queue": scenario.id("que"), "purpose": "survey",
            "caller_id": scenario.number, "trunk": scenario.id("trk"), "attempts": 1, "abandon_prompt": "beep",
            "lines": 10_000, "per_second": 1_000,
        }))
    }

    /// The edits that add what is missing, and set the agents' passwords. Other definitions keep the operator's changes.
    pub(crate) fn edits(&self, agents: &[TestAgent]) -> Vec<Value> {
        let Scenario { company, number, .. } = self.scenario;
        let (name, skill) = (self.scenario.name(), &self.skill);
        let cell = self.get("company", company).map_or(u64::from(self.scenario.cell), cell_of);
        let (queue, flow, title) =
            (format!("que_{name}"), format!("flw_{name}"), format!("Load test {name}"));
        let edit = |kind: &str, key: &str, owner: &str, change: &str, keys: Value| json!({"kind": kind, "key": key, "companyId": owner, "change": change, "json": keys.to_string()});
        let mut of_company = json!({"id": company, "name": title, "cell": cell, "test": true, "service_level_threshold": "20s"});
        let of_queue = json!({"id": queue, "name": title, "required_skills": [skill], "offer_timeout": "30s", "reoffer_after": "1s"});
        let mut extended = None;
        if let Some(campaign) = self.missing_campaign() {
            of_company["campaigns"] = self.campaigns().cloned().chain([campaign]).collect();
            let keys = json!({"campaigns": of_company["campaigns"]});
            extended = self
                .get("company", company)
                .map(|_| edit("company", company, "", "CHANGE_KIND_CHANGED", keys));
        }
        let (inbox, chat_queue, mut of_chats) =
            (format!("inb_{name}"), format!("{queue}-chat"), of_queue.clone());
        for (key, value) in
            [("id", chat_queue.as_str()), ("name", &format!("{title}, chats")), ("channel", "chat")]
        {
            of_chats[key] = value.into();
        }
        let of_inbox = json!({"id": inbox, "name": title, "queue": chat_queue, "web_chat": {},
            "agent_idle": "0s", "customer_idle": "0s"});
        let for_chats = [
            ("queue", &chat_queue, company.as_str(), of_chats),
            ("inbox", &inbox, company.as_str(), of_inbox),
        ];
        let for_chats = for_chats.into_iter().filter(|_| self.scenario.chats.is_some());
        let wanted = [
            ("skill", skill, "", json!({"id": skill, "name": title})),
            ("company", company, "", of_company),
            ("queue", &queue, company.as_str(), of_queue),
            ("flow", &flow, company.as_str(), json!({"id": flow, "queue": queue})),
            ("number", number, company.as_str(), json!({"number": number, "flow": flow})),
        ];
        let missing =
            wanted.into_iter().chain(for_chats).filter(|(kind, key, ..)| self.get(kind, key).is_none());
        let added = missing.map(|(kind, key, owner, keys)| edit(kind, key, owner, "CHANGE_KIND_ADDED", keys));
        let agents = agents.iter().map(|agent| {
            let (change, keys) = self.agent_keys(agent, cell);
            edit("agent", &agent.agent_id, "", change, keys)
        });
        added.chain(extended).chain(agents).collect()
    }

    /// The kind of an agent's edit, and its keys.
    fn agent_keys(&self, agent: &TestAgent, cell: u64) -> (&'static str, Value) {
        let (mut keys, title) = match agent.chat_count {
            Some(count) => (json!({"channels": [{"channel": "chat", "capacity": count}]}), "chat agent"),
            None => (json!({"sip_password": agent.sip_password}), "agent"),
        };
        if self.get("agent", &agent.agent_id).is_some() {
            return ("CHANGE_KIND_CHANGED", keys);
        }
        (keys["id"], keys["name"]) =
            (json!(agent.agent_id), json!(format!("Simulated {title} {}", agent.number)));
        (keys["cell"], keys["skills"]) = (json!(cell), json!([self.skill]));
        if agent.chat_count.is_none() {
            keys["sip_user"] = json!(agent.sip_user);
        }
        ("CHANGE_KIND_ADDED", keys)
    }
}

/// The skill requirements of a queue: at first, and from each step on that changes them.
fn requirements(queue: &Definition) -> impl Iterator<Item = &Value> {
    let steps =
        queue.keys["steps"].as_array().into_iter().flatten().filter_map(|it| it.get("required_skills"));
    std::iter::once(&queue.keys["required_skills"]).chain(steps)
}

fn texts(value: &Value) -> impl Iterator<Item = &str> {
    list(value).filter_map(Value::as_str)
}

/// The skill in `skl_a >= 5`.
fn skill_of(text: &str) -> &str {
    text.split_whitespace().next().unwrap_or_default()
}

fn cell_of(company: &Definition) -> u64 {
    count(&company.keys["cell"])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::tests::{CAMPAIGN, STAGE, parse};

    fn definition(kind: &str, key: &str, company_id: &str, keys: Value) -> Definition {
        Definition { kind: kind.to_owned(), key: key.to_owned(), company_id: company_id.to_owned(), keys }
    }

    /// The verdict on a configuration with two real companies, `cmp_near` in the test company's cell, and one more definition.
    fn verdict(scenario: &str, kind: &str, key: &str, company_id: &str, keys: Value) -> String {
        let definitions = [
            definition("company", "cmp_load", "", json!({"test": true})),
            definition("company", "cmp_near", "", json!({})),
            definition("company", "cmp_far", "", json!({"cell": 1})),
            definition(kind, key, company_id, keys),
        ];
        let scenario = parse(scenario).unwrap();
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
            let verdict = verdict(STAGE, kind, key, company_id, keys.clone());
            assert!(verdict.contains(expected), "{key} {keys}: {verdict}");
        }
    }

    #[test]
    fn test_chats_and_real_chats_cannot_meet() {
        let chats = format!("chats: {{agents: 1, {STAGE}}}");
        for (company_id, keys, expected) in [
            ("cmp_near", json!({"channel": "chat"}), "to simulated agents"),
            ("cmp_near", json!({"channel": "chat", "required_skills": ["skl_a"]}), "allowed"),
            ("cmp_near", json!({"channel": "email"}), "allowed"),
            ("cmp_load", json!({"channel": "chat"}), "must always require skl_load"),
        ] {
            let verdict = verdict(&chats, "queue", "que_a", company_id, keys);
            assert!(verdict.contains(expected), "{verdict}");
        }
        assert!(
            verdict(&chats, "inbox", "inb_load", "cmp_far", json!({})).contains("is an inbox of cmp_far")
        );
    }

    #[test]
    fn a_campaign_runs_only_where_the_test_trunk_is_the_only_one() {
        let (test, real) = (json!({"id": "trk_load", "address": "here:5070"}), json!({"id": "trk_main"}));
        for (key, value, expected) in [
            ("trunks", json!([test]), "here:5070"),
            ("trunks", json!([real]), "needs trk_load"),
            ("trunks", json!([test, real]), "as the only one"),
            ("trunks", json!([real, test]), "as the only one"),
            ("rule_sets", json!([{"purposes": ["sales"]}, {"regions": ["GB"]}]), "covers surveys"),
            ("campaigns", json!([{"id": "cpg_load", "trunk": "trk_load"}]), "here:5070"),
            ("campaigns", json!([{"id": "cpg_load"}]), "cpg_load must have `trunk: trk_load`"),
            ("campaigns", json!([{"id": "cpg_b", "trunk": "trk_main"}]), "cpg_b must have"),
        ] {
            let mut keys = json!({"trunks": [test], "rule_sets": [{"purposes": ["survey"]}]});
            keys[key] = value;
            let definitions = [
                definition("operator", "opr_a", "", keys.clone()),
                definition("company", "cmp_load", "", keys),
            ];
            let scenario = parse(CAMPAIGN).unwrap();
            let verdict =
                Configuration::new(&scenario, &definitions).test_trunk().map_or_else(|it| it, str::to_owned);
            assert!(verdict.contains(expected), "{verdict}");
        }
    }
}
