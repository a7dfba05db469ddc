//! The companies, agents and numbers of `operator.yaml`, and helpers that sign agents in.

use std::path::Path;

use serde_json::json;

use super::cluster::{Cluster, facts, text};
use super::sipp::{Phone, Sipp, call_and_stay};
use super::{hold, until};

pub const DOCUMENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/it/operator.yaml");

pub const COMPANIES: [&str; 2] = ["cmp_alpha", "cmp_beta"];

/// The agents; the phone user of `agt_N` is `200N`, its password `test-200N`.
pub const AGENTS: [&str; 8] = ["agt_1", "agt_2", "agt_3", "agt_4", "agt_5", "agt_6", "agt_7", "agt_8"];

pub const OPERATOR_KEY: &str = "test-operator-key";
pub const ALPHA_KEY: &str = "test-alpha-key";
pub const BETA_KEY: &str = "test-beta-key";

/// Numbers: a short wrap-up; a long one; a long greeting; another company's; an unknown one.
pub const ALPHA: &str = "+493023125400";
pub const ALPHA_LONG: &str = "+493023125401";
pub const ALPHA_TALKATIVE: &str = "+493023125402";
pub const BETA: &str = "+493023125500";
pub const NOBODY: &str = "+493023125999";

/// The text of [`DOCUMENT`] with replacements. Each replaced text must occur exactly once.
#[track_caller]
pub fn document_with(replacements: &[(&str, &str)]) -> String {
    let mut document = std::fs::read_to_string(DOCUMENT).unwrap();
    for (before, after) in replacements {
        assert_eq!(document.matches(before).count(), 1, "{before} in {DOCUMENT}");
        document = document.replace(before, after);
    }
    document
}

/// What a phone does with each successive call; the plan repeats after the last.
pub type Plan<'a> = &'a [Answer];

#[derive(Clone, Copy)]
pub enum Answer {
    /// Answers after a moment, and talks until the other side hangs up.
    Talk,
    /// The same after 1.3 s of ringing.
    TalkLate,
    /// Declines with 486.
    Decline,
    /// Rings until it is cancelled.
    Ring,
}

/// Starts a phone for an agent and registers it.
#[track_caller]
pub fn phone(cluster: &Cluster, dir: &Path, agent_id: &str, plan: Plan) -> Phone {
    let user = format!("200{}", agent_id.trim_start_matches("agt_"));
    Phone::start(dir, cluster.sip(), &user, &format!("test-{user}"), plan)
}

/// Waits for the agent first: agent-state learns of a revision from the log, after `apply` has returned.
#[track_caller]
pub fn sign_in(cluster: &Cluster, agent_id: &str) {
    until("the agent in the roster", || hold(cluster.agents()?.contains_key(agent_id), agent_id));
    let signed_in = cluster.post(&format!("/v1/agents/{agent_id}:signIn"), &json!({}));
    assert!(signed_in.is_ok(), "{signed_in:?}");
}

/// Ends a session and waits for its fact. A restart adds an outage to an open session, and so changes the reports' state.
#[track_caller]
pub fn sign_out(cluster: &Cluster, data: &Path, agent_id: &str) {
    cluster.post(&format!("/v1/agents/{agent_id}:signOut"), &json!({})).unwrap();
    until("the sign-out in the log", || {
        let facts = facts(data, "agents")?;
        let last = facts
            .iter()
            .rfind(|it| text(it, "stream") == agent_id && text(it, "name").starts_with("AgentSigned"));
        hold(last.is_some_and(|it| text(it, "name") == "AgentSignedOut"), last)
    });
}

#[track_caller]
pub fn go_ready(cluster: &Cluster, agent_id: &str) {
    let ready = cluster.post(&format!("/v1/agents/{agent_id}:goReady"), &json!({}));
    assert!(ready.is_ok(), "{ready:?}");
    until("the agent's readiness", || {
        let agents = cluster.agents()?;
        hold(agents.get(agent_id).is_some_and(|activity| activity != "not_ready"), agents)
    });
}

/// A phone, registered, and its agent signed in and ready.
#[track_caller]
pub fn at_work(cluster: &Cluster, dir: &Path, agent_id: &str, plan: Plan) -> Phone {
    let phone = phone(cluster, dir, agent_id, plan);
    sign_in(cluster, agent_id);
    go_ready(cluster, agent_id);
    phone
}

/// Calls a number, and waits until an agent has answered.
#[track_caller]
pub fn connected_caller(cluster: &Cluster, dir: &Path, number: &str, dialled: &str) -> Sipp {
    let connection_count = || {
        let facts = facts(&cluster.data, "contacts")?;
        Ok::<_, String>(facts.iter().filter(|it| text(it, "name") == "ContactConnected").count())
    };
    let before = connection_count().unwrap();
    let caller = call_and_stay(dir, cluster.sip(), number, dialled);
    until("the conversation", || hold(connection_count()? > before, before));
    caller
}
