//! The demo's chats: Aurora's sample web page, customers that write through the channel API, and two agents that answer.

use std::net::SocketAddr;
use std::sync::atomic::Ordering;
use std::time::Duration;

use axum::Router;
use axum::response::Html;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::time::MissedTickBehavior;
use trunkline_rig::http::{Rest, RestError, field, int, list, text};
use trunkline_rig::{Cluster, Failure, unix_ms, until};

use super::stand_ins::TelegramChat;
use crate::plan::{OPERATOR_KEY, Rng};
use crate::stage::{agent_does, say};

/// The agents that the demo plays.
const SIMULATED: [&str; 2] = ["agt_aurora-jakob", "agt_aurora-kira"];
/// The chat agent that the visitor plays. The queue prefers it.
const VISITOR: &str = "agt_aurora-leon";
pub const VISITOR_LOGIN: &str = "leon";
const AURORA: &str = "/v1/companies/cmp_aurora";

/// A new customer writes once in this many seconds.
const CUSTOMER_EVERY_SECS: u64 = 60;
/// How long the two sides take to answer.
const AGENT_PAUSE_MS: i64 = 3_000;
const CUSTOMER_PAUSE_MS: i64 = 12_000;

const NAMES: [&str; 6] =
    ["Tomasz Nowak", "Inês Duarte", "Helen Marsh", "Jens Albers", "Aylin Kaya", "Marco Rossi"];
/// What a customer writes, each line with a simulated agent's answer.
const DIALOGUES: [&[(&str, &str)]; 3] = [
    &[
        ("Can I move my flight to Lisbon by a week?", "Of course. What is your booking number?"),
        ("It is AT-48213.", "The same flight on 16 May has seats. The change costs €35."),
        ("Please book it.", "Done. The new ticket is on its way to you."),
    ],
    &[
        ("My name is misspelt on the ticket.", "Sorry about that. How does your passport spell it?"),
        ("With one l, not two.", "I have corrected it, free of charge."),
    ],
    &[
        ("Is a pushchair included in the luggage?", "Yes, one for each child. Hand it in at the gate."),
        ("And a car seat?", "That too. Have a good trip!"),
    ],
];
/// The reason for contact of each dialogue.
const REASONS: [&str; 3] = ["Booking/Change", "Travel/Documents", "Travel/Luggage"];
const TELEGRAM_DIALOGUE: &[(&str, &str)] =
    &[("When does check-in open? (A sample message of the demo.)", "Online, 24 hours before the flight.")];
/// What a simulated agent answers to a person, in turn.
const ANSWERS: [&str; 3] = [
    "Hello, and thank you for writing. What is your booking number?",
    "Thank you, I have found your booking. What would you like to change?",
    "I have noted that. I am a simulated agent: open the chat agent's link of the demo to answer chats yourself.",
];

/// Adds Aurora's chat queue, inboxes, canned replies and chat agents to a document that has the teams and the live calls.
pub fn with_chats(document: &str, site: SocketAddr) -> String {
    edits(site).iter().fold(document.to_owned(), |text, (from, to)| text.replacen(from, to, 1))
}

/// Texts of the document, each with its replacement.
fn edits(site: SocketAddr) -> Vec<(&'static str, String)> {
    let before = |anchor: &'static str, added: &str| (anchor, format!("{added}{anchor}"));
    let chat = "channels: [{ channel: chat, capacity: 3 }], ";
    let queue = "      - id: que_aurora-chat
        name: Aurora chat
        channel: chat
        required_skills: [skl_travel]
        prefer: [skl_premium]
        offer_timeout: 25s
        wrap_up: 15s
";
    let inboxes = format!(
        r##"    inboxes:
      - id: inb_aurora-site
        name: Web site
        queue: que_aurora-chat
        web_chat:
          origins: ["http://{site}"]
          title: Aurora Travel
          greeting: Hello! How can we help with your trip?
          color: "#0b5f5f"
      - {{ id: inb_aurora-app, name: App, queue: que_aurora-chat, api: {{}} }}
    canned_replies:
      - id: rpl_aurora-hello
        title: Greeting
        shortcut: hi
        text: "Hello {{first_name}}, this is {{agent_name}}. What is your booking number?"
      - id: rpl_aurora-change
        title: Booking changed
        shortcut: change
        text: "Yes, we have moved your booking to {{new_date}}. The change costs {{fee}}. You don't need to do anything else."
      - id: rpl_aurora-fee
        title: What a change costs
        text: A change of a booking is free until 30 days before the trip, and costs €35 after that.
      - id: rpl_aurora-copy
        title: Copy of a booking
        text: I have sent a copy of the confirmation to your e-mail address.
"##
    );
    let person = format!(
        "  - {{ login: {VISITOR_LOGIN}, name: Leon, role: agent, agent: {VISITOR}, password: *demo }}\n"
    );
    vec![
        before("      - id: que_aurora-changes\n", queue),
        before("    contracts:\n      - id: ctr_aurora\n", &inboxes),
        before("sip_user: jakob,", chat),
        before("sip_user: kira,", chat),
        ("], sip_user: leon,", format!(", skl_premium], {chat}sip_user: leon,")),
        before("  - { login: ines@", &person),
    ]
}

/// The simulated sides of the chats.
#[derive(Debug)]
pub struct Chats {
    api: Rest,
    rng: Rng,
}

impl Chats {
    /// Serves the sample page, makes the simulated agents available, and returns when they have answered on Telegram.
    pub async fn start(
        site: TcpListener,
        telegram: &TelegramChat,
        cluster: &Cluster,
        seed: u64,
    ) -> Result<Self, Failure> {
        let api = cluster.rest(OPERATOR_KEY);
        for agent_id in SIMULATED {
            agent_does(&api, agent_id, "signIn", json!({})).await?;
            agent_does(&api, agent_id, "goReady", json!({})).await?;
        }
        let page = include_str!("site.html").replace("{gateway}", &format!("http://{}", cluster.http()));
        tokio::spawn(axum::serve(site, Router::new().fallback(Html(page))).into_future());
        telegram.question.get_or_init(|| TELEGRAM_DIALOGUE[0].0);
        until("the answer on Telegram", async || {
            tokio::time::sleep(Duration::from_secs(1)).await;
            step_all(&api).await;
            telegram.answered.load(Ordering::Relaxed).then_some(()).ok_or("none was sent")
        })
        .await?;
        Ok(Self { api, rng: Rng(seed) })
    }

    pub async fn run(self) {
        Box::pin(converse(&self.api, self.rng)).await;
    }
}

/// Takes one step of every chat each second. The threads themselves say what comes next.
async fn converse(api: &Rest, mut rng: Rng) {
    let mut seconds = tokio::time::interval(Duration::from_secs(1));
    seconds.set_missed_tick_behavior(MissedTickBehavior::Delay);
    for second in 0..u64::MAX {
        seconds.tick().await;
        if second < 3 || second.is_multiple_of(CUSTOMER_EVERY_SECS) {
            // Callers of the history, so that customers return and have a timeline.
            let nth = rng.index(4 * NAMES.len());
            let (address, first) = (format!("+496990009{nth:03}"), rng.one_of(&DIALOGUES)[0].0);
            if let Err(error) = customer_writes(api, &address, NAMES[nth % NAMES.len()], first).await {
                say(&error.to_string());
            }
        }
        step_all(api).await;
    }
}

async fn step_all(api: &Rest) {
    let chat_agents = format!("/v1/agents?agentIds={VISITOR}&agentIds={}", SIMULATED.join("&agentIds="));
    let agents = api.get(&chat_agents).await.unwrap_or_default();
    for agent in list(&agents, "agents") {
        for slot in list(agent, "slots") {
            // A refusal is ordinary: the other side may have acted first. The next second starts from what is true then.
            let _ = Box::pin(step(api, text(agent, "agent_id"), slot)).await;
        }
    }
}

async fn customer_writes(api: &Rest, address: &str, name: &str, line: &str) -> Result<Value, RestError> {
    let external_id = format!("{address} {}", unix_ms());
    let message = json!({"externalId": external_id, "address": address, "name": name, "text": line});
    api.post(&format!("{AURORA}/inboxes/inb_aurora-app/messages"), &message).await
}

/// Plays the side whose turn it is, unless a person plays that side.
async fn step(api: &Rest, agent_id: &str, slot: &Value) -> Result<Value, RestError> {
    let (contact_id, simulated) = (text(slot, "contact_id"), SIMULATED.contains(&agent_id));
    let own = json!({"agentId": agent_id});
    match text(slot, "activity") {
        "AGENT_ACTIVITY_RESERVED" if simulated => {
            return api.post(&format!("/v1/contacts/{contact_id}:take"), &own).await;
        }
        "AGENT_ACTIVITY_TALKING" => {}
        _ => return Ok(Value::Null),
    }
    let at_desk = format!("/v1/agents/{agent_id}/contacts/{contact_id}");
    let read = api.get(&format!("{at_desk}/thread")).await?;
    let (thread, messages) = (field(&read, "thread"), list(&read, "messages"));
    let last_of = |kind: &str| messages.iter().rfind(|it| text(it, "kind") == kind);
    let Some(question) = last_of("MESSAGE_KIND_CUSTOMER") else { return Ok(Value::Null) };
    let reply = last_of("MESSAGE_KIND_AGENT").filter(|it| int(it, "number") > int(question, "number"));
    let idle_ms = unix_ms() - int(reply.unwrap_or(question), "added_at_ms");
    let rest = rest_of_dialogue(text(field(question, "content"), "text"));
    match reply {
        None if simulated && idle_ms >= AGENT_PAUSE_MS => {
            let reply_count = messages.iter().filter(|it| text(it, "kind") == "MESSAGE_KIND_AGENT").count();
            let line = rest.first().map_or(ANSWERS[reply_count.min(ANSWERS.len() - 1)], |it| it.1);
            let body = json!({"text": line, "lastSeenNumber": int(thread, "last_number").to_string()});
            if let Some(nth) = DIALOGUES.iter().position(|it| *it == rest) {
                // The reply does not depend on it: the visitor may have edited the reasons.
                let _ = api.post(&format!("{at_desk}/reasons"), &json!({"reason": REASONS[nth]})).await;
            }
            api.post(&format!("{at_desk}:reply"), &body).await
        }
        None if simulated => api.post(&format!("{at_desk}:typing"), &json!({})).await,
        Some(_) if simulated && text(thread, "inbox_kind") == "telegram" => {
            api.post(&format!("/v1/contacts/{contact_id}:complete"), &own).await
        }
        Some(reply) if text(thread, "inbox_kind") == "api" && idle_ms >= CUSTOMER_PAUSE_MS => {
            if text(reply, "status") != "DELIVERY_STATUS_READ" {
                let (thread_id, number) = (text(thread, "thread_id"), int(reply, "number"));
                let report = format!("{AURORA}/threads/{thread_id}/messages/{number}:report");
                api.post(&report, &json!({"status": "DELIVERY_STATUS_READ"})).await?;
            }
            let customer = field(thread, "customer");
            match rest.get(1) {
                Some(next) => {
                    customer_writes(api, text(customer, "address"), text(customer, "name"), next.0).await
                }
                None if simulated => api.post(&format!("/v1/contacts/{contact_id}:complete"), &own).await,
                None => Ok(Value::Null),
            }
        }
        _ => Ok(Value::Null),
    }
}

/// A dialogue from this line of its customer on; empty for what a person wrote.
fn rest_of_dialogue(line: &str) -> &'static [(&'static str, &'static str)] {
    let from_line = |dialogue: &'static [(&'static str, &'static str)]| {
        dialogue.iter().position(|it| it.0 == line).map(|at| &dialogue[at..])
    };
    DIALOGUES.into_iter().chain([TELEGRAM_DIALOGUE]).find_map(from_line).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::super::roster;
    use super::*;

    #[test]
    fn every_edit_finds_its_one_place_in_the_document() {
        let address = SocketAddr::from(([127, 0, 0, 1], 5080));
        let document = roster::with_teams(include_str!("../../../deploy/demo/operator.yaml"));
        let document = roster::with_live_calls(&document, address);
        for (from, _) in edits(address) {
            assert_eq!(document.matches(from).count(), 1, "{from}");
        }
    }

    #[test]
    fn the_chat_agents_take_no_simulated_calls() {
        let agents = roster::agents();
        for id in SIMULATED.into_iter().chain([VISITOR]) {
            assert!(agents.iter().any(|it| it.id == id && !it.simulated), "{id}");
        }
    }
}
