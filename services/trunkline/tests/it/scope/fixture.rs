//! A cluster in which Alpha and Beta each have an object of every kind, and a shared agent talks to a customer of Beta.

use std::collections::BTreeMap;
use std::net::{TcpListener, UdpSocket};
use std::path::Path;

use jiff::ToSpan as _;
use serde_json::{Value, json};
use trunkline_model::facts::Role;
use trunkline_model::samples;

use crate::support::cluster::{Cluster, list, text};
use crate::support::operator::{go_ready, sign_in};
use crate::support::{hold, until, within};

pub const SHARED_AGENT: &str = "agt_2";
pub const BETA_NUMBER: &str = "493023125403";

/// The ids of one company's objects by their noun, as `thread`.
pub type Objects = BTreeMap<&'static str, Vec<String>>;

pub fn today() -> jiff::civil::Date {
    crate::support::today("UTC")
}

/// Applies the document twice, so that a change of each company's script waits for its approval. Returns the sockets of the carrier
/// and the bot, which never answer.
pub fn configure(cluster: &Cluster, dir: &Path) -> (UdpSocket, TcpListener) {
    let (carrier, bot) = (UdpSocket::bind("127.0.0.1:0").unwrap(), TcpListener::bind("127.0.0.1:0").unwrap());
    let bot_address = bot.local_addr().unwrap().to_string();
    let (first, last) = ((today() - 1.days()).to_string(), (today() + 7.days()).to_string());
    for script in ["Morning", "Evening"] {
        let company = |name: &str, digit: &str| {
            let values = [
                ("$NAME", name),
                ("$DIGIT", digit),
                ("$SCRIPT", script),
                ("$TODAY", &first),
                ("$LATER", &last),
                ("$BOT", &bot_address),
            ];
            values
                .iter()
                .fold(include_str!("company.yaml").to_owned(), |it, (key, value)| it.replace(key, value))
        };
        let operator = include_str!("operator.yaml")
            .replace("$TRUNK", &carrier.local_addr().unwrap().to_string())
            .replace("$HASH", &samples::person("any", Role::Reader).password_hash);
        cluster.apply_text(dir, &[operator, company("alpha", "1"), company("beta", "3")].concat());
    }
    until("the agents", || hold(cluster.agents()?.len() == 3, "not all"));
    (carrier, bot)
}

/// The first text under a key, at any depth.
fn find(value: &Value, key: &str) -> Option<String> {
    match value {
        Value::Object(fields) => match fields.get(key).and_then(Value::as_str) {
            Some(found) if !found.is_empty() => Some(found.to_owned()),
            _ => fields.values().find_map(|it| find(it, key)),
        },
        Value::Array(elements) => elements.iter().find_map(|it| find(it, key)),
        _ => None,
    }
}

/// The slot of an agent that is in a conversation.
pub fn conversation(cluster: &Cluster, agent_id: &str) -> Value {
    until("the agent's conversation", || {
        let listed = cluster.get(&format!("/v1/agents?agentIds={agent_id}"))?;
        let mut slots = list(&listed, "agents").iter().flat_map(|it| list(it, "slots"));
        slots.find(|it| it["activity"] == "AGENT_ACTIVITY_TALKING").cloned().ok_or_else(|| listed.to_string())
    })
}

/// Makes a company's objects. Its own agent ends one chat, and stays in another; a bot has a third. What cannot be made is added to `findings`.
pub fn objects(cluster: &Cluster, name: &str, digit: u8, findings: &mut Vec<String>) -> Objects {
    let (company, agent_id) = (format!("/v1/companies/cmp_{name}"), format!("agt_{digit}"));
    let mut objects = Objects::new();
    #[rustfmt::skip]
    let defined = [
        ("company", "cmp"), ("queue", "que"), ("staff_group", "stg"), ("inbox", "inb"), ("canned_reply", "rpl"), ("script", "scr"),
        ("campaign", "cpg"), ("exam", "exm"), ("trial", "trl"), ("form", "frm"), ("flow", "flw"), ("interpreter_line", "itp"),
    ];
    objects.extend(defined.map(|(noun, prefix)| (noun, vec![format!("{prefix}_{name}")])));
    let numbered = [("agent", "agt"), ("team", "tem"), ("skill", "skl")];
    objects.extend(numbered.map(|(noun, prefix)| (noun, vec![format!("{prefix}_{digit}")])));
    objects.entry("queue").or_default().push(format!("que_{name}-chat"));

    for certified in [agent_id.as_str(), SHARED_AGENT] {
        let path = format!("{company}/certifications/{certified}:grant");
        until("the certification", || cluster.post(&path, &json!({"author": "trainer"})));
    }
    sign_in(cluster, &agent_id);
    go_ready(cluster, &agent_id);
    let chat = |address: &str| {
        let message =
            json!({"externalId": address, "address": format!("{address}@{name}.example"), "text": name});
        let posted =
            until("the inbox", || cluster.post(&format!("{company}/inboxes/inb_{name}/messages"), &message));
        let take = format!("/v1/contacts/{}:take", text(&posted, "contact_id"));
        until("the offer", || cluster.post(&take, &json!({"agentId": agent_id})));
        (text(&posted, "contact_id").to_owned(), text(&posted, "thread_id").to_owned())
    };
    let (ended, _) = chat("ended");
    until("the end", || {
        cluster.post(&format!("/v1/contacts/{ended}:complete"), &json!({"agentId": agent_id}))
    });
    let (live, thread_id) = chat("live");
    until("the chat at reporting", || cluster.get(&format!("{company}/contacts/{live}")));
    objects.insert("offer", vec![text(&conversation(cluster, &agent_id), "offer_id").to_owned()]);
    objects.insert("contact", vec![live, ended.clone()]);
    let message = json!({"externalId": "bot", "address": format!("bot@{name}.example"), "text": name});
    let posted = until("the bot's inbox", || {
        cluster.post(&format!("{company}/inboxes/inb_{name}-bot/messages"), &message)
    });
    let bot_thread_id = text(&posted, "thread_id").to_owned();
    // A bot that has answered keeps its thread.
    let reply = json!({"externalId": "reply", "text": name});
    until("the bot's reply", || cluster.post(&format!("{company}/threads/{bot_thread_id}:reply"), &reply));
    until("the bot's chat at reporting", || {
        cluster.get(&format!("{company}/contacts/{}", text(&posted, "contact_id")))
    });
    objects.insert("thread", vec![bot_thread_id, thread_id.clone()]);

    let month = today().first_of_month().yesterday().unwrap().strftime("%Y-%m").to_string();
    let mut make = |noun: &'static str, key: &str, path: &str, body: Option<Value>| {
        let path = if path.starts_with('/') { path.to_owned() } else { format!("{company}/{path}") };
        let made = within(crate::support::DEADLINE, || {
            let answer = body.as_ref().map_or_else(|| cluster.get(&path), |it| cluster.post(&path, it))?;
            find(&answer, key).ok_or_else(|| format!("no {key} in {answer}"))
        });
        match &made {
            Ok(id) => objects.entry(noun).or_default().push(id.clone()),
            Err(error) => findings.push(format!("could not make {name}'s {noun}: {error}")),
        }
        made.unwrap_or_default()
    };
    let campaign = format!("campaigns/cpg_{name}");
    let leads = json!({"leads": [{"values": {"phone": format!("+491713920001{digit}"), "name": name}}]});
    let list_id = make("list", "listId", &format!("{campaign}/leads"), Some(leads));
    make("lead", "leadId", &format!("{campaign}/lists/{list_id}/rows"), None);
    let upload = Some(json!({"byteCount": "21", "content": "cGhvbmUKKzQ5MTcxMzkyMDAwOTYK"}));
    let upload_id = make("upload", "uploadId", "do-not-call/uploads", upload);
    make("file", "fileId", "do-not-call/files", Some(json!({"uploadId": upload_id})));
    make(
        "upload",
        "uploadId",
        &format!("{campaign}/uploads"),
        Some(json!({"byteCount": "21", "content": "cGhvbmUKKzQ5MTcxMzkyMDAwOTcK"})),
    );
    make("customer", "customerId", &format!("threads/{thread_id}"), None);
    let properties = json!({"title": name, "language": "en", "news": {}});
    make("article", "articleId", "articles", Some(json!({"properties": properties, "body": name})));
    make("proposal", "proposalId", "proposals", None);
    make("export", "exportId", "exports", Some(json!({"what": "contacts"})));
    let schedule = json!({"what": "contacts", "every": "month", "target": "share"});
    make("schedule", "scheduleId", "schedules", Some(schedule));
    let issue = json!({"month": month, "withoutFigures": true});
    let invoice_id = make("invoice", "invoiceId", &format!("/v1/billing/cmp_{name}/invoices"), Some(issue));
    let line_id = make("line", "lineId", &format!("invoices/{invoice_id}"), None);
    let dispute = json!({"invoiceId": invoice_id, "lineId": line_id, "claim": name});
    make("dispute", "disputeId", "disputes", Some(dispute));
    make("evaluation", "evaluationId", &format!("contacts/{ended}/assignments"), Some(json!({})));
    let author = json!({"author": "trainer"});
    make("calibration", "calibrationId", &format!("contacts/{ended}/calibrations"), Some(author));
    let to_ms = (jiff::Timestamp::now().as_millisecond() + 7 * 86_400_000).to_string();
    let contest = json!({"author": "trainer", "title": name, "metric": "KPI_METRIC_QUALITY", "toMs": to_ms});
    make("contest", "contestId", "contests", Some(contest));
    let defect = json!({"defectId": format!("dfc_{name}"), "severity": "DEFECT_SEVERITY_BLOCKING", "title": name, "author": "trainer"});
    make("defect", "defectId", "trial/defects", Some(defect));
    let promotion = json!({
        "adjustmentId": format!("adj_{name}"), "firstDate": (today() + 2.days()).to_string(),
        "kind": "ADJUSTMENT_KIND_FACTOR", "factorBasisPoints": 12_000, "reason": name,
    });
    let promotion = json!({"promotion": promotion, "author": "trainer"});
    make("adjustment", "adjustmentId", "forecast/promotions", Some(promotion));
    let queues = json!([{"queueId": format!("que_{name}")}]);
    let file = json!({"kind": "INTERVAL_IMPORT_KIND_HISTORY", "content": "RGF0ZSxDYWxscwoyMDI2LTAxLTE0LDUK", "queues": queues});
    make("import", "importId", "forecast/imports", Some(json!({"file": file})));
    objects
}
