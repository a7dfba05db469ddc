//! `trunkline queues`: shows how many contacts wait in each queue, in a table that updates itself, or explains why one
//! contact waits.

mod board;

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use serde_json::json;
use tokio::sync::watch;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use tonic::{Request, Status};
use trunkline_model::vocabulary::{Cell, Timestamp};
use trunkline_routing_api::v1 as api;
use trunkline_routing_api::v1::routing_service_client::RoutingServiceClient;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::queues::QueueClient;
use trunkline_runtime_host::owner_client::select_cell;

use self::board::Board;
use crate::endpoints::{DATA_DIR, Target};
use crate::live::{self, span};
use crate::{Failure, table};

/// How long one look may take.
const ASK_TIME_MAX: Duration = Duration::from_secs(5);

#[derive(Args)]
pub(crate) struct QueuesArgs {
    /// A data directory of the cluster, whose settings name the routing nodes.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR")]
    data: PathBuf,
    /// A TOML file whose section `endpoints` names the routing nodes.
    #[arg(long)]
    config: Option<PathBuf>,
    /// The addresses of the routing nodes, instead of those in the settings.
    #[arg(long, value_name = "HOST:PORT,HOST:PORT", value_delimiter = ',')]
    routing: Vec<String>,
    /// Show only the queues of this company, `cmp_…`.
    #[arg(long, default_value = "")]
    company: String,
    /// Explain why this contact waits, `ctc_…`, and what would end its wait.
    #[arg(long, value_name = "CONTACT")]
    explain: Option<String>,
    /// Print the table once, without updating it.
    #[arg(long)]
    once: bool,
    /// Print JSON once.
    #[arg(long)]
    json: bool,
}

/// Shows the queues once, or on a terminal as they change, until Ctrl-C.
pub(crate) async fn run(args: QueuesArgs) -> Result<(), Failure> {
    let routing =
        Target::find(Identity::Routing, &args.routing, (&args.data, args.config.as_deref()), ASK_TIME_MAX)?;
    let nodes = QueueClient { owners: routing.owners, metadata: MetadataMap::new(), time_max: ASK_TIME_MAX };
    if let Some(contact_id) = args.explain {
        let explain = |cell: Cell, channel: Channel, _: Duration| {
            let mut request = Request::new(api::ExplainContactRequest { contact_id: contact_id.clone() });
            select_cell(&mut request, cell);
            async move { RoutingServiceClient::new(channel).explain_contact(request).await }
        };
        let explained = nodes.owners.ask_any_cell(ASK_TIME_MAX, explain).await;
        let explained = explained.map_err(|status| failure("explain the contact", &status))?;
        match args.json {
            true => println!("{}", explained_as_json(&explained)),
            false => print!("{}", explained_as_text(&explained, Clock::system().now())),
        }
        return Ok(());
    }
    if args.json || live::once(args.once) {
        let request = api::ListQueuesRequest { company_id: args.company, ..Default::default() };
        let listed = Box::pin(nodes.list(request)).await;
        let listed = listed.map_err(|status| failure("list the queues", &status))?;
        match args.json {
            true => println!("{}", as_json(&listed)),
            false => print!("{}", as_text(&listed, Clock::system().now())),
        }
        return Ok(());
    }
    let (kept, board) = watch::channel(Board::default());
    let shown = live::keep(board, |board| followed(board, Clock::system().now()));
    tokio::select! {
        biased;
        () = shown => {}
        never = Box::pin(board::keep(&nodes, &args.company, kept)) => match never {},
    }
    Ok(())
}

/// The last state received, and why it is not being followed, if so.
fn followed(board: &Board, now: Timestamp) -> String {
    let seen = if board.told() { as_text(&board.listed, now) } else { String::new() };
    match &board.broken {
        None => seen,
        Some(status) => format!("{seen}{}\n", failure("follow the queues", status).message),
    }
}

fn failure(attempted: &str, status: &Status) -> Failure {
    Failure::world(format!("could not {attempted}: {}", status.message()))
}

fn as_text(listed: &api::ListQueuesResponse, now: Timestamp) -> String {
    let rows = listed.queues.iter().map(|queue| {
        let longest = (queue.longest_waiting_since_ms != 0)
            .then(|| span(now.since(Timestamp(queue.longest_waiting_since_ms)).0));
        let expected =
            queue.expected_wait.as_ref().map(|it| format!("{} … {}", span(it.p50_ms), span(it.p95_ms)));
        vec![
            queue.queue_id.clone(),
            queue.company_id.clone(),
            queue.waiting_count.to_string(),
            queue.offered_count.to_string(),
            longest.unwrap_or_default(),
            queue.ready_agent_count.to_string(),
            expected.unwrap_or_default(),
        ]
    });
    let rows: Vec<Vec<String>> = rows.collect();
    let waiting: u32 = listed.queues.iter().map(|queue| queue.waiting_count).sum();
    let mut text = table::render(
        &["queue", "company", "waiting", "offered", "longest", "free agents", "expected wait"],
        &rows,
    );
    text.push_str(&format!("{waiting} wait in {} queues\n", listed.queues.len()));
    for (queue, it) in listed.queues.iter().filter_map(|queue| Some((queue, queue.switched.as_ref()?))) {
        text.push_str(&switched(&queue.queue_id, it, now));
    }
    text
}

fn as_json(listed: &api::ListQueuesResponse) -> serde_json::Value {
    let queues = listed.queues.iter().map(|queue| {
        let waiting = queue.waiting.iter().map(|it| {
            json!({
                "contact_id": it.contact_id,
                "enqueued_at_ms": it.enqueued_at_ms,
                "offer_id": it.offer_id,
                "round_count": it.round_count,
                "ringing_count": it.ringing_count,
            })
        });
        json!({
            "queue_id": queue.queue_id,
            "company_id": queue.company_id,
            "name": queue.name,
            "waiting_count": queue.waiting_count,
            "offered_count": queue.offered_count,
            "longest_waiting_since_ms": queue.longest_waiting_since_ms,
            "ready_agent_count": queue.ready_agent_count,
            "expected_wait": queue.expected_wait.as_ref().map(wait_as_json),
            "waiting": waiting.collect::<Vec<_>>(),
            "switched": queue.switched.as_ref().map(switch_as_json),
        })
    });
    json!({ "queues": queues.collect::<Vec<_>>() })
}

fn wait_as_json(wait: &api::ExpectedWait) -> serde_json::Value {
    json!({ "p50_ms": wait.p50_ms, "p80_ms": wait.p80_ms, "p95_ms": wait.p95_ms })
}

fn explained_as_text(it: &api::ExplainContactResponse, now: Timestamp) -> String {
    let needs =
        if it.required_skills.is_empty() { "no skill".to_owned() } else { it.required_skills.join(" and ") };
    let staffing = it.staffing.unwrap_or_default();
    let mut text = format!(
        "{} waits in {} for {}, place {}, priority {}\n\
         needs {needs}, agents selected by {}; {} steps of its plan have begun\n\
         {}; agents who can serve it: {} ({} free, {} busy, {} not ready, {} without a phone)\n",
        it.contact_id,
        it.queue_id,
        span(now.since(Timestamp(it.enqueued_at_ms)).0),
        it.place,
        it.priority,
        it.strategy,
        it.step,
        it.reason.replace("nobody", "no agent").replace('_', " "),
        staffing.able_count,
        staffing.available_count,
        staffing.busy_count,
        staffing.not_ready_count,
        staffing.no_device_count,
    );
    if let Some(switch) = &it.switched {
        text.push_str(&switched(&it.queue_id, switch, now));
    }
    if !it.share.is_empty() {
        text.push_str(&format!("{}\n", it.share));
    }
    for skill_id in &it.nobody_has {
        text.push_str(&format!("no agent has {skill_id}\n"));
    }
    for release in &it.releases {
        text.push_str(&format!("released when {release}\n"));
    }
    for candidate in &it.candidates {
        text.push_str(&format!("not {}: {}\n", candidate.agent_id, candidate.reason));
    }
    if let Some(wait) = &it.expected_wait {
        let (p50, p80, p95) = (span(wait.p50_ms), span(wait.p80_ms), span(wait.p95_ms));
        text.push_str(&format!("expected remaining wait: {p50} (p50), {p80} (p80), {p95} (p95)\n"));
    }
    text
}

/// `que_aurora is paused by ada since 0:40: a storm`.
fn switched(queue_id: &str, it: &api::QueueSwitch, now: Timestamp) -> String {
    let mode = if it.mode() == api::QueueMode::Drained { "drained" } else { "paused" };
    let since = span(now.since(Timestamp(it.since_ms)).0);
    format!("{queue_id} is {mode} by {} for {since}: {}\n", it.author, it.reason)
}

fn switch_as_json(it: &api::QueueSwitch) -> serde_json::Value {
    let mode = if it.mode() == api::QueueMode::Drained { "drained" } else { "paused" };
    json!({ "mode": mode, "author": it.author, "reason": it.reason, "since_ms": it.since_ms })
}

fn explained_as_json(it: &api::ExplainContactResponse) -> serde_json::Value {
    let staffing = it.staffing.unwrap_or_default();
    let candidates = it.candidates.iter().map(|it| json!({ "agent_id": it.agent_id, "reason": it.reason }));
    json!({
        "contact_id": it.contact_id,
        "company_id": it.company_id,
        "queue_id": it.queue_id,
        "visit": it.visit,
        "enqueued_at_ms": it.enqueued_at_ms,
        "queued_at_ms": it.queued_at_ms,
        "place": it.place,
        "priority": it.priority,
        "step": it.step,
        "required_skills": it.required_skills,
        "strategy": it.strategy,
        "round_count": it.round_count,
        "reason": it.reason,
        "releases": it.releases,
        "staffing": {
            "able_count": staffing.able_count,
            "available_count": staffing.available_count,
            "no_device_count": staffing.no_device_count,
            "busy_count": staffing.busy_count,
            "not_ready_count": staffing.not_ready_count,
        },
        "candidates": candidates.collect::<Vec<_>>(),
        "nobody_has": it.nobody_has,
        "wanted": it.wanted.as_ref().map(|it| {
            json!({ "agent_id": it.agent_id, "until_ms": it.until_ms, "wait_if_busy": it.wait_if_busy })
        }),
        "share": it.share,
        "expected_wait": it.expected_wait.as_ref().map(wait_as_json),
        "switched": it.switched.as_ref().map(switch_as_json),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_says_who_waits_where_and_what_is_to_be_expected() {
        let queue = |id: &str, waiting_count, expected_wait| api::QueueView {
            queue_id: id.to_owned(),
            company_id: "cmp_aurora".to_owned(),
            waiting_count,
            offered_count: waiting_count.min(1),
            longest_waiting_since_ms: if waiting_count == 0 { 0 } else { 10_000 },
            ready_agent_count: 2,
            expected_wait,
            ..api::QueueView::default()
        };
        let wait = api::ExpectedWait { p50_ms: 20_000, p80_ms: 40_000, p95_ms: 75_000 };
        let listed = api::ListQueuesResponse {
            queues: vec![queue("que_aurora", 3, Some(wait)), queue("que_rest", 0, None)],
            ..Default::default()
        };
        assert_eq!(
            as_text(&listed, Timestamp(100_000)),
            "queue       company     waiting  offered  longest  free agents  expected wait\n\
             que_aurora  cmp_aurora        3        1  1:30               2  20 s … 1:15\n\
             que_rest    cmp_aurora        0        0                     2\n\
             3 wait in 2 queues\n"
        );
    }

    #[test]
    fn why_a_contact_waits_is_said_in_sentences() {
        let it = api::ExplainContactResponse {
            contact_id: "ctc_1".to_owned(),
            queue_id: "que_aurora".to_owned(),
            enqueued_at_ms: 10_000,
            place: 2,
            required_skills: vec!["skl_german >= 5".to_owned()],
            strategy: "longest_idle".to_owned(),
            reason: "all_busy".to_owned(),
            releases: vec!["an agent who can serve it becomes free".to_owned()],
            staffing: Some(api::Staffing { able_count: 1, busy_count: 1, ..api::Staffing::default() }),
            candidates: vec![api::Candidate { agent_id: "agt_anna".to_owned(), reason: "busy".to_owned() }],
            share: "its company has reached its quota of agents, 1: contacts of others come first".to_owned(),
            expected_wait: Some(api::ExpectedWait { p50_ms: 20_000, p80_ms: 40_000, p95_ms: 75_000 }),
            ..api::ExplainContactResponse::default()
        };
        assert_eq!(
            explained_as_text(&it, Timestamp(100_000)),
            "ctc_1 waits in que_aurora for 1:30, place 2, priority 0\n\
             needs skl_german >= 5, agents selected by longest_idle; 0 steps of its plan have begun\n\
             all busy; agents who can serve it: 1 (0 free, 1 busy, 0 not ready, 0 without a phone)\n\
             its company has reached its quota of agents, 1: contacts of others come first\n\
             released when an agent who can serve it becomes free\n\
             not agt_anna: busy\n\
             expected remaining wait: 20 s (p50), 40 s (p80), 1:15 (p95)\n"
        );
    }
}
