//! Drafts by a language model (docs/configure/drafts.md), with a mock and with llama.cpp.

mod calls;
mod failures;
mod llama;
mod threads;

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::inboxes::provider::Provider;
use crate::support::cluster::{Cluster, int, text};
use crate::support::operator::document_with;
use crate::support::{DEADLINE, hold, until, within};

const ALPHA: &str = "/v1/companies/cmp_alpha";
const ROUTE: &str = "/v1/chat/completions";
const LOOPBACK: &str = "127.0.0.1";
const TOKEN_COUNT_MAX: i64 = 1_000_000;
/// What the mock reports for each completion.
const TOKEN_COUNT: i64 = 120;

const COMPANY: &str = "    speech: { transcribe: true }
    wrap_up_codes: [{ code: replaced, meaning: A product is replaced }, { code: ordered, meaning: A new order }]
    evaluation_forms:
      - id: frm_all
        title: All
        groups:
          - title: All
            questions:
              - { key: greeted, text: The agent greeted the customer }
              - { key: tone, text: The agent was friendly, answer: scale, points: 3 }
              - { key: solved, text: The problem was solved, answer: choice, choices: [{ text: Fully, points: 2 }, { text: Not at all }] }
";

/// A language model that gives the answers of its script, each a status and a body. It answers nothing while the script is locked.
struct MockModel {
    server: Provider,
    script: Arc<Mutex<VecDeque<(u16, String)>>>,
}

impl MockModel {
    /// After the script, it completes each request with what `usual` makes of the request's text.
    fn start(usual: fn(&str) -> Value) -> Self {
        let script = Arc::<Mutex<VecDeque<_>>>::default();
        let shared = Arc::clone(&script);
        let server = Provider::start(move |request, _| {
            shared.lock().pop_front().unwrap_or_else(|| completion(&usual(&request.body).to_string()))
        });
        Self { server, script }
    }

    fn requests(&self) -> Vec<Value> {
        self.server.requests(ROUTE).iter().map(|it| it.json()).collect()
    }
}

fn completion(content: &str) -> (u16, String) {
    let choice = json!({"message": {"role": "assistant", "content": content}});
    (200, json!({"model": "mock-1", "choices": [choice], "usage": {"total_tokens": TOKEN_COUNT}}).to_string())
}

/// A cluster in which `agt_1` serves the API inboxes of both companies. Only `cmp_alpha` ever consents.
struct DraftingCluster {
    cluster: Cluster,
    dir: TempDir,
    settings: Vec<String>,
    /// The longest wait for a draft.
    patience: Duration,
}

impl DraftingCluster {
    fn start(model_url: &str, settings: &[&str]) -> Self {
        let url = format!("quality.llm.url={model_url}{ROUTE}");
        let settings = settings.iter().copied().chain([url.as_str()]).map(str::to_owned).collect();
        Self::start_in(TempDir::new().unwrap(), settings)
    }

    fn start_in(dir: TempDir, settings: Vec<String>) -> Self {
        let arguments: Vec<&str> = settings.iter().flat_map(|it| ["--set", it]).collect();
        Self {
            cluster: Cluster::start(&dir.path().join("data"), &arguments),
            dir,
            settings,
            patience: DEADLINE,
        }
    }

    /// Applies the document with a consent to a host and a monthly limit. A new limit shows that `quality` has the new revision.
    fn configure(&self, consent: Option<(&str, i64)>) {
        let drafts = consent.map(|(host, limit)| {
            format!("    drafts: {{ server: {host}, summaries: true, evaluations: true, monthly_tokens: {limit} }}\n")
        });
        let inbox = |company: &str| {
            format!(
                "      - {{ id: que_{company}-chat, name: Chat, channel: chat, offer_timeout: 60s, reoffer_after: 1s }}\n    \
                 inboxes: [{{ id: inb_{company}, name: App, queue: que_{company}-chat, api: {{}} }}]\n    \
                 flows:\n      - {{ id: flw_{company},"
            )
        };
        let document = document_with(&[
            (
                "    name: Alpha GmbH\n",
                &format!("    name: Alpha GmbH\n{COMPANY}{}", drafts.unwrap_or_default()),
            ),
            ("        name: Alpha, long\n", "        name: Alpha, long\n        recording: always\n"),
            ("    flows:\n      - { id: flw_alpha,", &inbox("alpha")),
            ("    flows:\n      - { id: flw_beta,", &inbox("beta")),
            ("test-2001", "test-2001, channels: [{ channel: voice }, { channel: chat, capacity: 25 }]"),
        ]);
        self.cluster.apply_text(self.dir.path(), &document);
        until("the consent at quality", || {
            let usage = self.cluster.get(&format!("{ALPHA}/drafts"))?;
            hold(int(&usage, "token_count_max") == consent.map_or(0, |it| it.1), usage)
        });
    }

    fn usage(&self) -> Value {
        self.cluster.get(&format!("{ALPHA}/drafts")).unwrap()
    }

    /// A customer writes to `alpha` or `beta`, and `agt_1` takes the chat. Returns the contact.
    fn chat(&self, company: &str, address: &str, words: &str) -> String {
        let inbox = format!("/v1/companies/cmp_{company}/inboxes/inb_{company}/messages");
        let message = json!({"externalId": address, "address": address, "text": words});
        let posted = until("the inbox", || self.cluster.post(&inbox, &message));
        let contact_id = text(&posted, "contact_id");
        until("the offer", || self.act(contact_id, "take"));
        until("the agent at quality", || self.cluster.get(&own_summary(contact_id)));
        contact_id.to_owned()
    }

    fn act(&self, contact_id: &str, verb: &str) -> Result<Value, String> {
        self.cluster.post(&format!("/v1/contacts/{contact_id}:{verb}"), &json!({"agentId": "agt_1"}))
    }

    fn reply(&self, contact_id: &str, words: &str) {
        let reply = json!({"lastSeenNumber": "1", "text": words});
        until("the reply", || {
            self.cluster.post(&format!("/v1/agents/agt_1/contacts/{contact_id}:reply"), &reply)
        });
    }

    /// Requests a summary once, as soon as `quality` knows that the contact has text.
    #[track_caller]
    fn request(&self, path: &str) -> Value {
        until("the text at quality", || {
            self.cluster.get(path).and_then(|it| hold(state(&it["summary"]) != "UNAVAILABLE NO_TEXT", it))
        });
        self.cluster.post(path, &json!({})).unwrap()["summary"].take()
    }

    /// The summary or the evaluation's draft at a path, once it no longer waits.
    #[track_caller]
    fn outcome(&self, path: &str) -> Value {
        let ended = within(self.patience, || {
            let answer = self.cluster.get(path)?;
            let draft = answer.get("summary").unwrap_or(&answer);
            hold(state(draft) != "WAITING", draft).map(|()| draft.clone())
        });
        ended.unwrap()
    }

    #[track_caller]
    fn summarise(&self, path: &str) -> Value {
        self.request(path);
        self.outcome(path)
    }

    /// Assigns an evaluation of a contact once that has ended. Returns the assignment's path.
    fn assign(&self, contact_id: &str) -> String {
        let path = format!("{ALPHA}/contacts/{contact_id}/assignments");
        let assigned = until("the assignment", || self.cluster.post(&path, &json!({})));
        format!("{path}/{}", text(&assigned["evaluation"], "evaluation_id"))
    }
}

fn own_summary(contact_id: &str) -> String {
    format!("/v1/agents/agt_1/contacts/{contact_id}/summary")
}

fn company_summary(contact_id: &str) -> String {
    format!("{ALPHA}/contacts/{contact_id}/summary")
}

/// A draft's state and its cause, as `READY` or `FAILED REFUSED`.
fn state(draft: &Value) -> String {
    let both = format!("{} {}", text(draft, "state"), text(draft, "failure"));
    both.replace("DRAFT_STATE_", "")
        .replace("DRAFT_FAILURE_", "")
        .replace("UNSPECIFIED", "")
        .trim()
        .to_owned()
}

/// The summaries, evaluations and tokens of a month's usage.
fn counts(usage: &Value) -> [i64; 3] {
    ["summary_count", "evaluation_count", "token_count"].map(|it| int(usage, it))
}
