//! What no id of a request shows: an agent's sums and state, a thread's team, and a visitor's token. Each returns its findings.

use serde_json::{Value, json};

use super::client::Client;
use super::fixture::{Objects, SHARED_AGENT};
use crate::support::cluster::{Cluster, list};
use crate::support::operator::OPERATOR_KEY;
use crate::support::{hold, until};

/// The status and the JSON of an answer, once the services give one.
fn ask(client: &Client, method: &str, target: &str, body: &str) -> (u16, Value) {
    let answer = until("an answer", || {
        let answer = client.rest(method, target, body)?;
        hold(answer.status < 500, &answer).map(|()| answer)
    });
    (answer.status, serde_json::from_str(&answer.body).unwrap_or_default())
}

/// A team's supervisor reads and finds a thread exactly when it may read the thread's contact.
pub fn other_teams_thread(cluster: &Cluster, alpha: &Objects) -> Vec<String> {
    let mut findings = Vec::new();
    for (login, of_first_team) in [("team-lead", 200), ("other-lead", 404)] {
        let client = Client::signed_in(cluster.http(), login);
        for (path, expected) in [
            (format!("contacts/{}", alpha["contact"][0]), of_first_team),
            (format!("threads/{}", alpha["thread"][1]), of_first_team),
            (format!("contact-subjects?contactIds={}", alpha["contact"][0]), of_first_team),
            // The bot has this one, and no team.
            (format!("threads/{}", alpha["thread"][0]), 200),
            ("cases".to_owned(), 404),
            ("events".to_owned(), 404),
        ] {
            let (status, _) = ask(&client, "GET", &format!("/v1/companies/cmp_alpha/{path}"), "");
            findings.extend((status != expected).then(|| format!("{login} gets {status} for {path}")));
        }
        let search = |page_size: u32| {
            until("a complete index", || {
                let query = json!({"query": "alpha", "pageSize": page_size}).to_string();
                let (_, found) = ask(&client, "POST", "/v1/companies/cmp_alpha/threads:search", &query);
                hold(found["incomplete"] == false, &found).map(|()| found)
            })
        };
        let (all, first) = (search(50).to_string(), search(1));
        let shown = [0, 1].map(|it| all.contains(&alpha["thread"][it]));
        findings.extend((shown != [true, of_first_team == 200]).then(|| format!("{login} finds {all}")));
        let sealed = first["messages"]["nextPageToken"].as_str().is_some_and(|it| it.starts_with("sealed-"));
        findings.extend((!sealed).then(|| format!("{login} can read the page token of {first}")));
    }
    for (login, expected) in [("agent", 200), ("team-lead", 404), ("supervisor", 404)] {
        let client = Client::signed_in(cluster.http(), login);
        for path in ["cases".to_owned(), format!("threads/{}", alpha["thread"][1])] {
            let (status, _) = ask(&client, "GET", &format!("/v1/agents/agt_1/{path}"), "");
            findings
                .extend((status != expected).then(|| format!("{login} gets {status} for an agent's {path}")));
        }
    }
    findings
}

/// No other person or key lists, replaces or deletes a view, also not in its owner's name.
pub fn other_persons_view(cluster: &Cluster) -> Vec<String> {
    let (owner, mut findings) = (Client::signed_in(cluster.http(), "supervisor"), Vec::new());
    let mut view =
        json!({"title": "Private", "page": "contacts", "companyId": "cmp_alpha", "author": "supervisor"});
    let view_id =
        ask(&owner, "POST", "/v1/views", &view.to_string()).1["viewId"].as_str().unwrap().to_owned();
    view["viewId"] = json!(view_id);
    let lists =
        |it: &Client| ask(it, "GET", "/v1/views?author=supervisor", "").1.to_string().contains(&view_id);
    let delete =
        |it: &Client| ask(it, "DELETE", &format!("/v1/views/{view_id}?author=supervisor"), "").0 == 200;
    let people =
        ["manager", "reader", "team-lead", "agent"].map(|it| (it, Client::signed_in(cluster.http(), it)));
    let keys = [OPERATOR_KEY, "test-alpha-key"].map(|it| (it, Client::with_key(cluster.http(), it)));
    for (name, other) in people.iter().chain(&keys) {
        let reached =
            [lists(other), ask(other, "POST", "/v1/views", &view.to_string()).0 == 200, delete(other)];
        findings.extend(reached.contains(&true).then(|| format!("{name} reaches the view: {reached:?}")));
    }
    findings.extend((!lists(&owner) || !delete(&owner)).then(|| "the owner has lost the view".to_owned()));
    findings
}

/// Alpha's supervisor can neither end the shared agent's call of Beta or its wrap-up, nor count it or play it afterwards.
pub fn shared_agent(cluster: &Cluster, supervisor: &Client, contact_id: &str) -> Vec<String> {
    let (agent, mut findings) = (format!("/v1/agents/{SHARED_AGENT}"), Vec::new());
    let draft = cluster.get(&format!("{agent}/wrapUpDraft"));
    if !draft.as_ref().is_ok_and(|it| it["note"] == "beta") {
        findings.push(format!("the shared agent's draft is now {draft:?}"));
    }
    let force = json!({"presence": "PRESENCE_WANTED_SIGNED_OUT", "reason": "gone home"}).to_string();
    let mut refused_during = |activity: &str| {
        until("the shared agent's activity", || {
            let listed = cluster.get(&format!("/v1/agents?agentIds={SHARED_AGENT}"))?;
            hold(list(&listed, "agents").iter().any(|it| it["activity"] == activity), &listed)
        });
        for (verb, body) in [("force", force.as_str()), ("signOut", "{}")] {
            let (status, problem) = ask(supervisor, "POST", &format!("{agent}:{verb}"), body);
            let refused = problem["reason"] == "AGENT_BUSY";
            findings.extend((!refused).then(|| format!("{verb} during {activity}: {status} {problem}")));
        }
    };
    refused_during("AGENT_ACTIVITY_TALKING");
    until("the end of the call", || {
        cluster.post(&format!("/v1/contacts/{contact_id}:hangUp"), &json!({"agentId": SHARED_AGENT}))
    });
    refused_during("AGENT_ACTIVITY_WRAP_UP");
    until("the end of the wrap-up", || cluster.post(&format!("{agent}:finishWrapUp"), &json!({})));

    until("the call in the agent's day", || {
        let day = cluster.get(&format!("{agent}/day"))?;
        // After midnight the call is of the day before.
        hold(day["handledCount"] == 1 || list(&day, "contacts").is_empty(), &day)
    });
    let (status, day) = ask(supervisor, "GET", &format!("{agent}/day"), "");
    let busy_or_idle = list(&day, "lines").iter().any(|it| it["activity"] != "paused");
    if status != 200 || day["handledCount"] != 0 || day["handlingMs"] != "0" || busy_or_idle {
        findings.push(format!("the shared agent's day: {status} {day}"));
    }
    let recording = |name: &str| format!("/v1/companies/cmp_{name}/contacts/{contact_id}/recording");
    let operator = Client::with_key(cluster.http(), OPERATOR_KEY);
    until("the recording", || {
        operator.rest("GET", &recording("beta"), "").and_then(|it| hold(it.status == 200, it.status))
    });
    for target in [recording("alpha"), recording("beta")] {
        let (status, _) = ask(supervisor, "GET", &target, "");
        findings.extend((status != 404).then(|| format!("{target}: {status}")));
    }
    let (status, problem) = ask(supervisor, "POST", &format!("{agent}:force"), &force);
    findings.extend((status != 200).then(|| format!("force of the idle shared agent: {status} {problem}")));
    findings
}

/// A visitor's token opens nothing in another company's chat.
pub fn web_chat(cluster: &Cluster) -> Vec<String> {
    let visitor = Client::with_header(cluster.http(), "x-visitor-token", "the-token-of-one-visitor");
    let shown = |name: &str| visitor.rest("GET", &format!("/chat/inb_{name}-site/events"), "");
    let message = json!({"id": "one", "text": "for beta"}).to_string();
    assert_eq!(ask(&visitor, "POST", "/chat/inb_beta-site/messages", &message).0, 200);
    until("the visitor's own chat", || shown("beta").and_then(|it| hold(it.body.contains("for beta"), &it)));
    let other =
        until("the other chat", || shown("alpha").and_then(|it| hold(it.status == 200, &it).map(|()| it)));
    Vec::from_iter(other.body.contains("beta").then(|| format!("Alpha's chat shows {}", other.body)))
}
