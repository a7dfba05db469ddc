//! The round `take-calls-over`: a media node is killed with all its calls up, and stays dead. The other one goes on with them.
//!
//! Each caller and each agent plays its own tone and listens for the other's, so the round knows for every call whether it
//! survived, and how long each side heard nothing.

pub mod party;

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use futures::future::try_join_all;
use serde_json::{Value, json};
use tonic::Status;
use trunkline_agent_state_api::v1 as api;
use trunkline_loadtest::facts::History;
use trunkline_rig::http::{field, int, list};
use trunkline_rig::{Cluster, ClusterGuard, Failure, Shape, clear, unix_ms, within};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::agent_state_client::AgentStateClient;

use self::party::Party;

pub const NAME: &str = "take-calls-over";
pub const WHAT: &str = "kill -9 a media node with 50 calls up, for good; the other node goes on with them";

/// Calls that are up when the node dies.
const CALL_COUNT: usize = 50;
/// The percentage of calls that must survive.
const KEPT_PERCENT_MIN: usize = 95;
/// The longest silence in a surviving call, in ms.
const SILENCE_MS_MAX: i64 = 5_000;
/// How far the end of a conversation in the log may be from the time at which all parties hang up, in ms.
const TALK_OFF_MS_MAX: i64 = 2_000;
/// How far an outage may differ from the silence that the parties heard, in ms. It begins at the node's last lease renewal.
const OUTAGE_OFF_MS_MAX: i64 = 1_500;
/// How long the calls may take to be up.
const UP_WITHIN: Duration = Duration::from_secs(60);
/// How long the calls go on after the node's death.
const GOES_ON: Duration = Duration::from_secs(12);
const OPERATOR_KEY: &str = trunkline_loadtest::plan::OPERATOR_KEY;
/// The dialled number, from the range reserved for fiction.
const DIALLED: &str = "+493023125500";

/// The result of a round in which calls change their media node.
pub struct Outcome {
    pub name: &'static str,
    pub seconds: u64,
    pub call_count: usize,
    /// The longest silence in a surviving call, in ms.
    pub silence_ms_max: i64,
    /// Promises that did not hold, with what was found.
    pub failed: Vec<(&'static str, String)>,
    pub figures: Value,
}

impl Outcome {
    pub fn json(&self) -> Value {
        let failed: Vec<_> =
            self.failed.iter().map(|(promise, found)| json!({"promise": promise, "found": found})).collect();
        json!({
            "round": self.name, "pass": self.failed.is_empty(), "seconds": self.seconds, "calls_up": self.call_count,
            "figures": self.figures, "failed": failed,
        })
    }
}

/// One company, one queue, and an agent for each call.
fn document() -> String {
    let mut text = "operator: { id: opr_keep, name: Keep, time_zone: Europe/Berlin }\n\
         skills: [{ id: skl_voice, name: Voice }]\n\
         companies:\n\
         \x20 - id: cmp_keep\n\
         \x20   name: Keep\n\
         \x20   service_level_threshold: 20s\n\
         \x20   queues:\n\
         \x20     - { id: que_keep, name: Keep, required_skills: [skl_voice], offer_timeout: 15s, wrap_up: 0s, miss_count_max: 0, reoffer_after: 1s }\n\
         \x20   flows: [{ id: flw_keep, greeting_prompt: beep, music: macroform-cold_day, queue: que_keep }]\n\
         \x20   numbers: [{ number: \"+49 30 23125 500\", flow: flw_keep }]\n\
         \x20   contracts: [{ id: ctr_keep, version: 1, unit: talk_time, price: 0.60 EUR per minute, first_increment: 1s, increment: 1s }]\n\
         api_keys: [{ name: operator, key_sha256: 4a7c449d22a99026fac16a47621ff68792ff589f72334ea3950ce186a5615e9a }]\n\
         agents:\n"
        .to_owned();
    for number in 1..=CALL_COUNT {
        // Writing to a String cannot fail.
        let _ = writeln!(
            text,
            "  - {{ id: agt_{number}, name: Agent {number}, skills: [skl_voice], sip_user: \"{number}\", sip_password: keep-{number} }}"
        );
    }
    text
}

/// Plays the round on a cluster of its own.
pub async fn play(dir: &Path, program: &Path) -> Result<Outcome, Failure> {
    let began = Instant::now();
    let dir: PathBuf = dir.join(NAME);
    clear(&dir)?;
    std::fs::create_dir_all(&dir)?;
    let cluster = Cluster::make(&dir.join("data"), program, Shape::default()).await?.hold();
    cluster.up().await?;
    let described = dir.join("operator.yaml");
    std::fs::write(&described, document())?;
    cluster
        .trunkline()
        .demand(&["apply", "-f", &described.display().to_string(), "--author", "chaos"])
        .await?;
    // Tones are 50 Hz apart: callers have those below, agents those above.
    let parties =
        |from| try_join_all((0..CALL_COUNT as u32).map(move |nth| Party::open(from + 50 * (nth % 25))));
    let (callers, agents) = (parties(400).await?, parties(2_000).await?);
    sign_in(&cluster, &agents).await?;
    let victim = cluster.process("media-1")?;
    let server = cluster.sip().first().cloned().ok_or_else(|| Failure::new("there is no media node"))?;
    for (nth, caller) in callers.iter().enumerate() {
        caller.call(&server, &format!("+4917139200{nth:02}"), DIALLED, &format!("keep-{nth:02}")).await?;
        tokio::time::sleep(Duration::from_millis(60)).await;
    }
    let pairs = pairs(&cluster, &callers, &agents).await?;
    eprintln!("chaos: {CALL_COUNT} conversations are up; hit media-1");
    tokio::time::sleep(Duration::from_secs(2)).await;

    let hit_at = unix_ms();
    victim.kill().await?;
    tokio::time::sleep(GOES_ON).await;
    let gone_at = unix_ms();
    // Half of the callers hang up, and half of the agents.
    let hang_up = pairs.iter().enumerate().map(|(nth, pair)| if nth % 2 == 0 { pair.0 } else { pair.1 });
    try_join_all(hang_up.filter(|party| !party.is_over()).map(Party::hang_up)).await?;
    judge(&cluster, &pairs, (hit_at, gone_at), began).await
}

async fn sign_in(cluster: &ClusterGuard, agents: &[Party]) -> Result<(), Failure> {
    let client = AgentStateClient::new(&cluster.grpc("agent-state"), IdGenerator::system(Clock::system()));
    for (nth, phone) in agents.iter().enumerate() {
        let (number, agent_id) = (nth + 1, format!("agt_{}", nth + 1));
        let refused = |status: Status| Failure::new(format!("{agent_id} is not ready: {status}"));
        let session = api::SignInRequest { agent_id: agent_id.clone(), ..Default::default() };
        // The document was applied a moment ago.
        within(UP_WITHIN, "a session", async || client.sign_in(session.clone()).await.map_err(refused))
            .await?;
        let device = api::RegisterDeviceRequest {
            command_id: String::new(),
            agent_id: agent_id.clone(),
            device_id: format!("dev_{number}"),
            contact_uri: format!("sip:{number}@{}", phone.local),
            node_id: "nod_keep".to_owned(),
            expires_at_ms: unix_ms() + 3_600_000,
        };
        client.register_device(device).await.map_err(refused)?;
        let ready = api::GoReadyRequest { agent_id: agent_id.clone(), ..Default::default() };
        client.go_ready(ready).await.map_err(refused)?;
    }
    Ok(())
}

/// Each caller with its agent, when all of them talk.
async fn pairs<'a>(
    cluster: &ClusterGuard,
    callers: &'a [Party],
    agents: &'a [Party],
) -> Result<Vec<(&'a Party, &'a Party)>, Failure> {
    within(UP_WITHIN, "conversations", async || {
        let history = History::read(&cluster.dir).await?;
        let talks: Vec<_> = history.contacts.values().filter(|it| it.connected_at > 0).collect();
        if talks.len() < CALL_COUNT {
            return Err(Failure::new(format!("{} of {CALL_COUNT} callers talk", talks.len())));
        }
        let pair = |nth: usize| {
            let contact = history.contacts.get(&format!("keep-{nth:02}"))?;
            let agent: usize = contact.agent_id.strip_prefix("agt_")?.parse().ok()?;
            Some((callers.get(nth)?, agents.get(agent.checked_sub(1)?)?))
        };
        let pairs: Vec<_> = (0..callers.len()).filter_map(pair).collect();
        let hears = |(caller, agent): &&(&Party, &Party)| {
            !caller.heard_at(agent.tone_hz).is_empty() && !agent.heard_at(caller.tone_hz).is_empty()
        };
        match pairs.iter().filter(hears).count() {
            CALL_COUNT => Ok(pairs),
            count => Err(Failure::new(format!("{count} of {CALL_COUNT} hear each other"))),
        }
    })
    .await
}

/// How long a party did not hear a tone around an instant, in ms. `None` when it never heard it again.
fn silence(heard_at: &[i64], hit_at: i64, gone_at: i64) -> Option<i64> {
    let back_at = heard_at.iter().copied().rfind(|at| *at > hit_at + 500)?;
    let gaps = heard_at.windows(2).filter(|pair| pair[1] > hit_at).map(|pair| pair[1] - pair[0]);
    // It must last until the end.
    (gone_at - back_at < 1_000).then(|| gaps.max().unwrap_or(0))
}

async fn judge(
    cluster: &ClusterGuard,
    pairs: &[(&Party, &Party)],
    (hit_at, gone_at): (i64, i64),
    began: Instant,
) -> Result<Outcome, Failure> {
    let operator = cluster.rest(OPERATOR_KEY);
    let mut failed: Vec<(&'static str, String)> = Vec::new();
    let mut check = |promise, holds: bool, found: String| {
        if !holds {
            failed.push((promise, found));
        }
    };
    let silences = pairs.iter().map(|(caller, agent)| {
        let to_caller = silence(&caller.heard_at(agent.tone_hz), hit_at, gone_at)?;
        Some(to_caller.max(silence(&agent.heard_at(caller.tone_hz), hit_at, gone_at)?))
    });
    let mut silences: Vec<i64> = silences.flatten().collect();
    silences.sort_unstable();
    let (kept, again) = (silences.len(), pairs.iter().filter(|(caller, _)| caller.again_count() > 0).count());
    let silence_ms_max = silences.last().copied().unwrap_or(0);
    check("calls are kept", kept * 100 >= CALL_COUNT * KEPT_PERCENT_MIN, format!("{kept} of {CALL_COUNT}"));
    check("the silence is short", silence_ms_max <= SILENCE_MS_MAX, format!("{silence_ms_max} ms"));

    let history = within(UP_WITHIN, "the ends of all contacts", async || {
        let history = History::read(&cluster.dir).await?;
        let open = history.contacts.values().filter(|it| it.ended_count == 0).count();
        if open == 0 { Ok(history) } else { Err(Failure::new(format!("{open} contacts have not ended"))) }
    })
    .await?;
    let contacts = || history.contacts.values();
    let twice = contacts().filter(|it| it.ended_count != 1 || it.visit_count != 1).count();
    check("each contact is one contact", twice == 0, format!("{twice} ended or waited more than once"));
    let completed = contacts().filter(|it| it.cause == "completed").count();
    check("kept calls are completed", completed >= kept, format!("{completed} of {kept}"));
    let apart = contacts().filter(|it| it.cause == "completed");
    let apart = apart.map(|it| (it.connected_at + it.talked_ms - gone_at).abs());
    let talk_off_ms = apart.max().unwrap_or(0);
    check("talk is counted to its end", talk_off_ms <= TALK_OFF_MS_MAX, format!("{talk_off_ms} ms apart"));
    let outages = || contacts().filter(|it| it.cause == "completed").map(|it| it.outage_ms());
    let (shortest, longest) = (outages().min().unwrap_or(0), outages().max().unwrap_or(0));
    let heard =
        silences.first().copied().unwrap_or(0) - OUTAGE_OFF_MS_MAX..=silence_ms_max + OUTAGE_OFF_MS_MAX;
    check(
        "the silence is outage",
        shortest > 0 && heard.contains(&shortest) && heard.contains(&longest),
        format!("{shortest} to {longest} ms, and at most {silence_ms_max} ms of silence"),
    );

    // The lost node stays down. All other services must know of every call.
    cluster.caught_up(&operator).await?;
    let report = operator.get("/v1/companies/cmp_keep/report?period=2020..2999").await?;
    let answered = int(field(&report, "total"), "answered_count");
    check("the report has each call once", answered == CALL_COUNT as i64, format!("{answered} answered"));
    let invoice = operator.get("/v1/companies/cmp_keep/invoices/running").await?;
    let sum = |name| list(&invoice, "lines").iter().map(|line| int(line, name)).sum::<i64>();
    let (items, billed_ms) = (sum("item_count"), sum("measured_ms"));
    let talked_ms: i64 = contacts().map(|it| it.talk_between_facts_ms - it.outage_ms()).sum();
    let once = items == CALL_COUNT as i64 && billed_ms == talked_ms;
    check("the invoice has each call once", once, format!("{items} items, {billed_ms} of {talked_ms} ms"));
    let verified = cluster.trunkline().run(&["verify", "--json"]).await?;
    if verified.code != 0 {
        let checks: Value = serde_json::from_str(&verified.stdout).unwrap_or_default();
        let broken = list(&checks, "checks").iter().flat_map(|it| list(it, "violations"));
        let found: Vec<&str> = broken.filter_map(Value::as_str).take(5).collect();
        check(
            "trunkline verify finds nothing",
            false,
            format!("{}; {}", found.join("; "), verified.stderr.trim()),
        );
    }
    let lapsed = cluster.trunkline().demand(&["tail", "agents", "--json", "--name", "LeaseLapsed"]).await?;
    let lapsed = lapsed.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    let lapsed_at = lapsed.filter_map(|fact| fact["occurred_at_ms"].as_i64()).find(|at| *at > hit_at);
    let figures = json!({
        "lease_over_after_ms": lapsed_at.map(|at| at - hit_at),
        "kept": kept, "invited_again": again, "silence_ms_max": silence_ms_max,
        "silence_ms_median": silences.get(kept / 2), "completed": completed, "talk_off_ms": talk_off_ms,
        "answered": answered, "items": items, "billed_ms": billed_ms, "talked_ms": talked_ms,
    });
    Ok(Outcome {
        name: NAME,
        seconds: began.elapsed().as_secs(),
        call_count: CALL_COUNT,
        silence_ms_max,
        failed,
        figures,
    })
}
