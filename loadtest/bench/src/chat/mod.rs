//! Measures web chats on one node: the time from sending a message until the other side's event stream shows it, and the
//! process's memory before and after the history has grown tenfold. Then `history.rs` measures lists and searches in another cluster.
//!
//! Visitors and agents use the gateway's routes, as the widget and the desk do. A timed message's text is its time of sending.

mod history;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::{StreamExt, TryStreamExt, stream};
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use trunkline_rig::http::{Rest, list, text};
use trunkline_rig::{Bar, BenchVerdict, Cluster, Failure, until};

use crate::Paths;

const KEY: &str = "demo-operator-key";
const KEY_SHA256: &str = "4a7c449d22a99026fac16a47621ff68792ff589f72334ea3950ce186a5615e9a";
const CHATS_PER_AGENT: usize = 25;
const REQUESTS_AT_ONCE: usize = 32;
const P95_MS_MAX: u64 = 300;
/// Caches fill while the history grows.
const MEMORY_PERCENT_MAX: u64 = 125;

/// The size of a run.
#[derive(Debug, Clone, clap::Args)]
pub struct Options {
    /// How many chats are open; 0 leaves them out.
    #[arg(long, default_value_t = 2_000)]
    pub chats: u32,
    /// How many messages a second are sent, half of them by agents.
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..))]
    pub rate: u32,
    /// How many timed messages each chat gets.
    #[arg(long, default_value_t = 2)]
    pub rounds: u32,
    /// Among how many messages lists and searches are measured; 0 leaves them out. A million take some 10 GB.
    #[arg(long, default_value_t = 1_000_000)]
    pub messages: u64,
    /// Measures only lists and searches, after a start of the cluster that the last run has left.
    #[arg(long)]
    pub again: bool,
}

/// What the event streams have shown.
#[derive(Default)]
struct ReceivedEvents {
    /// The agent and the contact of each chat that was offered.
    offers: BTreeMap<usize, (usize, String)>,
    /// The milliseconds that each timed message took, by its text.
    delays: BTreeMap<String, u64>,
}

#[derive(Clone)]
struct ChatBench {
    gateway: String,
    rest: Arc<Rest>,
    began: Instant,
    seen: Arc<Mutex<ReceivedEvents>>,
}

pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    if options.chats > 0 && !options.again {
        Box::pin(live_chats(options, paths, verdict)).await?;
    }
    if options.messages > 0 {
        Box::pin(history::run(options, paths, verdict)).await?;
    }
    Ok(())
}

async fn live_chats(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let settings = vec![
        "gateway.visitor_messages_per_minute_max=0".to_owned(),
        format!("gateway.connection_count_max={}", 3 * options.chats + 1_000),
    ];
    let cluster = paths.start_one_process(settings).await?;
    let process = &cluster.processes[0];
    let (chat_count, round_count) = (options.chats as usize, options.rounds as usize);
    let agent_count = chat_count.div_ceil(CHATS_PER_AGENT);
    configure(&cluster, paths, agent_count).await?;
    let rest = Arc::new(Rest::new(&process.http, KEY));
    let bench =
        &ChatBench { gateway: process.http.clone(), rest, began: Instant::now(), seen: Arc::default() };
    let mut streams = JoinSet::new();
    for agent in 0..agent_count {
        for verb in ["signIn", "goReady"] {
            let path = format!("/v1/agents/agt_{agent}:{verb}");
            until("the node knows the agent", async || bench.rest.post(&path, &json!({})).await).await?;
        }
        let credential = format!("Authorization: Bearer {KEY}");
        let events =
            bench.request(&format!("GET /v1/agents/agt_{agent}/work:watch"), &credential, "").await?;
        streams.spawn(bench.clone().follow(events, Some(agent)));
    }
    let opened = stream::iter(0..chat_count).map(|chat| bench.open(chat)).buffer_unordered(REQUESTS_AT_ONCE);
    for events in opened.try_collect::<Vec<_>>().await? {
        streams.spawn(bench.clone().follow(events, None));
    }

    // Messages leave on schedule, whether or not earlier ones were answered.
    let (timed_count, start) = (chat_count * round_count, tokio::time::Instant::now());
    let mut sending = JoinSet::new();
    for nth in 0..timed_count {
        let due = start + Duration::from_secs(1) * nth as u32 / options.rate;
        tokio::time::sleep_until(due).await;
        let (bench, chat, round) = (bench.clone(), nth % chat_count, nth / chat_count);
        let sent_us = due.into_std().duration_since(bench.began).as_micros();
        sending.spawn(async move {
            if (chat + round).is_multiple_of(2) {
                bench.reply(chat, round + 1, &format!("agent {sent_us}")).await
            } else {
                bench.say(chat, &format!("visitor {sent_us}")).await
            }
        });
    }
    sending.join_all().await.into_iter().collect::<Result<(), _>>()?;
    let all_shown = async || (bench.seen.lock().delays.len() == timed_count).then_some(()).ok_or("not yet");
    // The bar below judges a timeout.
    let _ = until("every message is shown", all_shown).await;
    let mut delays: Vec<u64> = bench.seen.lock().delays.values().copied().collect();
    delays.sort_unstable();
    let at = |percent: usize| delays.get(delays.len() * percent / 100).copied().unwrap_or(0);
    let figures = json!({
        "chats": chat_count, "per_second": options.rate, "sent": timed_count,
        "shown": delays.len(), "p50_ms": at(50), "p95_ms": at(95), "p99_ms": at(99),
    });
    let bars = [
        Bar::holds("every message is shown", delays.len() == timed_count),
        Bar::at_most("p95_ms", at(95), P95_MS_MAX),
    ];
    verdict.report("to_other_side", figures, bars);

    let memory = || process.memory_kib().ok_or_else(|| Failure::new("could not read the node's memory"));
    let (before, length) = (memory()?, round_count + 1);
    for last_number in length..10 * length {
        let replies = stream::iter(0..chat_count).map(|chat| bench.reply(chat, last_number, "More history"));
        replies.buffer_unordered(REQUESTS_AT_ONCE).try_collect::<()>().await?;
    }
    let after = memory()?;
    let figures =
        json!({ "messages": [chat_count * length, 10 * chat_count * length], "memory_kib": [before, after] });
    verdict.report("memory", figures, [Bar::at_most("memory_kib", after, before * MEMORY_PERCENT_MAX / 100)]);
    Ok(())
}

async fn configure(cluster: &Cluster, paths: &Paths, agent_count: usize) -> Result<(), Failure> {
    let file = paths.dir.join("operator.yaml");
    std::fs::write(&file, document(agent_count))?;
    cluster
        .trunkline()
        .demand(&["apply", "-f", &file.to_string_lossy(), "--author", "bench", "--yes"])
        .await
        .map(drop)
}

fn document(agent_count: usize) -> String {
    let agent = |it: usize| {
        json!({
            "id": format!("agt_{it}"), "name": format!("Agent {it}"), "sip_user": format!("1{it:04}"), "keep_secret": true,
            "channels": [{ "channel": "chat", "capacity": CHATS_PER_AGENT }],
        })
    };
    json!({
        "operator": { "id": "opr_bench", "name": "ChatBench", "time_zone": "UTC" },
        "api_keys": [{ "name": "bench", "key_sha256": KEY_SHA256 }],
        "companies": [{
            "id": "cmp_bench", "name": "ChatBench", "service_level_threshold": "20s",
            "queues": [{ "id": "que_chat", "name": "Chat", "channel": "chat", "offer_timeout": "60s" }],
            "inboxes": [{
                "id": "inb_site", "name": "Site", "queue": "que_chat", "web_chat": { "origins": ["https://shop.example"] },
            }, { "id": "inb_app", "name": "App", "queue": "que_chat", "api": {} }],
        }],
        "agents": (0..agent_count).map(agent).collect::<Vec<_>>(),
    })
    .to_string()
}

fn visitor(chat: usize) -> String {
    format!("X-Visitor-Token: the-token-of-the-visitor-{chat}")
}

impl ChatBench {
    /// Sends a request on a connection of its own, and returns the response after its status line.
    async fn request(&self, line: &str, header: &str, body: &str) -> Result<BufReader<TcpStream>, Failure> {
        let mut socket = BufReader::new(TcpStream::connect(&self.gateway).await?);
        let kind = "Content-Type: application/json";
        let head = format!("Host: localhost\r\n{header}\r\n{kind}\r\nContent-Length: {}", body.len());
        socket.write_all(format!("{line} HTTP/1.1\r\n{head}\r\n\r\n{body}").as_bytes()).await?;
        let mut status = String::new();
        socket.read_line(&mut status).await?;
        if status.contains(" 200") {
            Ok(socket)
        } else {
            Err(Failure::new(format!("{line}: {}", status.trim())))
        }
    }

    /// Starts a chat, lets its agent take it, and returns the visitor's event stream.
    async fn open(&self, chat: usize) -> Result<BufReader<TcpStream>, Failure> {
        let events = self.request("GET /chat/inb_site/events", &visitor(chat), "").await?;
        self.say(chat, "Hello").await?;
        let take = async || {
            let (agent, contact_id) = self.offer(chat)?;
            let body = json!({ "agentId": format!("agt_{agent}") });
            self.rest.post(&format!("/v1/contacts/{contact_id}:take"), &body).await.map_err(Failure::new)
        };
        until("the chat is offered", take).await?;
        Ok(events)
    }

    fn offer(&self, chat: usize) -> Result<(usize, String), Failure> {
        self.seen.lock().offers.get(&chat).cloned().ok_or_else(|| Failure::new("no agent has the chat"))
    }

    async fn say(&self, chat: usize, words: &str) -> Result<(), Failure> {
        let body = json!({ "id": words, "text": words, "name": chat.to_string() }).to_string();
        self.request("POST /chat/inb_site/messages", &visitor(chat), &body).await.map(drop)
    }

    async fn reply(&self, chat: usize, last_number: usize, words: &str) -> Result<(), Failure> {
        let (agent, contact_id) = self.offer(chat)?;
        let number = last_number.to_string();
        let body = json!({ "commandId": format!("reply-{number}"), "lastSeenNumber": number, "text": words });
        let path = format!("/v1/agents/agt_{agent}/contacts/{contact_id}:reply");
        self.rest.post(&path, &body).await.map(drop).map_err(Failure::new)
    }

    /// Reads the work list of an agent, or the thread of a visitor.
    async fn follow(self, events: BufReader<TcpStream>, agent: Option<usize>) {
        let (mut lines, mut offered) = (events.lines(), BTreeSet::new());
        let (key, field, other_side) =
            if agent.is_some() { ("items", "preview", "visitor ") } else { ("messages", "text", "agent ") };
        while let Ok(Some(line)) = lines.next_line().await {
            let now_us = self.began.elapsed().as_micros() as u64;
            let event = line.strip_prefix("data: ").and_then(|it| serde_json::from_str::<Value>(it).ok());
            let Some(event) = event else { continue };
            let mut seen = self.seen.lock();
            for item in list(&event, key) {
                let words = text(item, field);
                if let Some(sent_us) = words.strip_prefix(other_side).and_then(|it| it.parse::<u64>().ok()) {
                    seen.delays.entry(words.to_owned()).or_insert(now_us.saturating_sub(sent_us) / 1_000);
                }
                if let (Some(agent), Ok(chat)) = (agent, text(item, "customer_name").parse::<usize>())
                    && offered.insert(chat)
                {
                    seen.offers.insert(chat, (agent, text(item, "contact_id").to_owned()));
                }
            }
        }
    }
}
