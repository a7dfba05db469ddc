//! The logs that a media node follows: the directory, for what callers reach, and the agents log, for where agents are called.
//! Failures to follow or record are reported in the node's health.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{AgentFact, Delivered, DirectoryFact, Outcome, Prompt};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, NodeId};
use trunkline_runtime::health::Component;
use trunkline_runtime::long_work;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cells::each_added_cell;
use trunkline_runtime_host::snapshots;
use trunkline_runtime_log::facts::FactReader;
use trunkline_runtime_log::spool::SpoolState;
use trunkline_runtime_log::{LogError, Pace, ReadFrom, retrying};

use crate::node::Node;
use crate::node::browsers::BROWSER_GONE;
use crate::node::followed_state::KnownAgents;
use crate::node::inbox::CallMessage;

/// The pause before texts that could not be spoken are tried again. A revision that was planned for later is noticed as late.
const TEXTS_REFRESHED_EVERY: Duration = Duration::from_secs(30);

/// Reads both logs to their ends, and keeps following them. From then on, `gone` is told of each media node whose lease runs
/// out.
///
/// # Errors
/// When a log cannot be read for good. It waits for an archive that is away.
pub(crate) async fn logs(
    node: &Arc<Node>,
    followers: &Shutdown,
    gone: &mpsc::UnboundedSender<NodeId>,
) -> Result<(), LogError> {
    let log = &retrying(node.platform.log.clone(), node.platform.health.component("media logs"));
    let directory = snapshots::read_directory(log, |it| fold_directory(node, &it.outcome)).await?;
    let known = Arc::downgrade(node);
    node.plane.uploads().resolve_with(move |name| {
        let node = known.upgrade()?;
        node.directory.read().prompt(name, node.now()).cloned()
    });
    let follower = follow_directory(Arc::clone(node), directory, followers.clone());
    followers.spawn("media directory fold", follower);
    let (known, marks) = snapshots::begin::<KnownAgents>(log, Cell(0)).await;
    *node.phones.write() = known.phones;
    *node.routing_owners.lock() = known.owners;
    *node.neighbours.lock() = trunkline_media_rules::Neighbours::after(known.takeovers);
    let cell_count = log.cell_count();
    for cell in (0..cell_count).map(Cell) {
        let mut agents = marks.reader::<AgentFact>(log, cell).await?;
        agents.fold_to_end(|delivered| drop(fold_agents(node, &delivered.outcome))).await?;
        // No call waits for this log: an offer says where the agent is called, and a new routing owner's commands
        // carry its epoch.
        agents.pace(Pace::Unhurried);
        let follower = follow_agents(Arc::clone(node), cell, agents, followers.clone(), gone.clone());
        followers.spawn("media agents fold", follower);
    }
    let (node, gone, group) = (Arc::clone(node), gone.clone(), followers.clone());
    each_added_cell(log, cell_count, followers, move |cell| {
        let (node, gone, shutdown) = (Arc::clone(&node), gone.clone(), group.clone());
        group.spawn("media agents fold", async move {
            match FactReader::<AgentFact>::open(&node.platform.log, cell, ReadFrom::Start).await {
                Ok(mut agents) => {
                    agents.pace(Pace::Unhurried);
                    follow_agents(node, cell, agents, shutdown, gone).await;
                }
                Err(error) => stop(&node, "agents", &error, &shutdown),
            }
        });
    });
    Ok(())
}

/// Folds one record of the directory log. The media plane keeps the audio of uploads.
fn fold_directory(node: &Node, outcome: &Outcome<DirectoryFact>) {
    let fold = |directory: &mut Directory| {
        for fact in &outcome.facts {
            if let DirectoryFact::AudioStored { sha256, samples } = &fact.fact {
                node.plane.uploads().store(sha256, samples);
            }
            directory.fold(fact);
        }
    };
    if !long_work::is_long(outcome.facts.len()) {
        return fold(&mut node.directory.write());
    }
    // Calls must not wait for the lock.
    let mut next = node.directory.read().clone();
    fold(&mut next);
    std::mem::swap(&mut *node.directory.write(), &mut next);
}

async fn follow_directory(node: Arc<Node>, mut reader: FactReader<DirectoryFact>, shutdown: Shutdown) {
    loop {
        let delivered = tokio::select! {
            biased;
            () = shutdown.begun() => return,
            delivered = reader.next() => delivered,
        };
        match delivered {
            Ok(Delivered { outcome, .. }) => {
                let node = &node;
                let prompts =
                    outcome.facts.iter().any(|it| matches!(it.fact, DirectoryFact::PromptDefined(_)));
                long_work::run_for(outcome.facts.len(), move || fold_directory(node, &outcome));
                if prompts {
                    node.prompts_changed.notify_one();
                }
            }
            Err(error) => return stop(&node, "directory", &error, &shutdown),
        }
    }
}

/// Keeps the audio of text prompts in step with the directory. A failure is a remark in the node's health: calls go on.
pub(crate) async fn text_prompts(node: Arc<Node>, health: Component) {
    loop {
        let texts: Vec<Prompt> =
            node.directory.read().prompts(node.now()).filter(|it| !it.text.is_empty()).cloned().collect();
        if node.fixed_texts.refresh(&texts, |fault| health.ready_with(fault)).await {
            health.ready();
        }
        let _ = tokio::time::timeout(TEXTS_REFRESHED_EVERY, node.prompts_changed.notified()).await;
    }
}

/// Folds one record of the agents log: where agents are called, which routing owner media obeys, and which media nodes hold
/// their leases. Returns the nodes whose leases have run out.
fn fold_agents(node: &Node, outcome: &Outcome<AgentFact>) -> Vec<NodeId> {
    let mut phones = node.phones.write();
    let mut owners = node.routing_owners.lock();
    let mut neighbours = node.neighbours.lock();
    let mut gone = Vec::new();
    for fact in &outcome.facts {
        gone.extend(neighbours.fold(fact.meta.occurred_at, &fact.fact));
        phones.fold(fact);
        node.home_devices.lock().fold(&node.platform.node_id, fact);
        node.browsers.fold(&fact.fact, node.now());
        owners.fold(&fact.fact);
        node.fold_stand_bys(fact);
        // A home node that gives a browser up ends its call with a BYE, which this fact must not overtake.
        if let AgentFact::DeviceRegistered { agent_id, .. } | AgentFact::DeviceUnregistered { agent_id, .. } =
            &fact.fact
            && !matches!(&fact.fact, AgentFact::DeviceUnregistered { reason, .. } if reason == BROWSER_GONE)
        {
            for call in node.agent_calls.occupying(agent_id) {
                let changed = CallMessage::DevicesChanged(agent_id.clone());
                tokio::spawn(async move { drop(call.inbox.send(changed).await) });
            }
        }
    }
    gone
}

/// As [`fold_agents`], for the leases of media nodes alone.
fn fold_leases(node: &Node, outcome: &Outcome<AgentFact>) -> Vec<NodeId> {
    let mut neighbours = node.neighbours.lock();
    outcome.facts.iter().filter_map(|it| neighbours.fold(it.meta.occurred_at, &it.fact)).collect()
}

async fn follow_agents(
    node: Arc<Node>,
    cell: Cell,
    mut reader: FactReader<AgentFact>,
    shutdown: Shutdown,
    gone: mpsc::UnboundedSender<NodeId>,
) {
    loop {
        let delivered = tokio::select! {
            biased;
            () = shutdown.begun() => return,
            // Cell 0 has the leases of all media nodes.
            () = node.cell_closed(cell), if cell != Cell(0) && !node.pool.serves(cell) => return,
            delivered = reader.next() => delivered,
        };
        match delivered {
            Ok(delivered) => {
                let fold = if node.follows(cell) { fold_agents } else { fold_leases };
                // The receiver is gone when the node stops.
                fold(&node, &delivered.outcome).into_iter().for_each(|it| drop(gone.send(it)));
            }
            Err(error) => return stop(&node, "agents", &error, &shutdown),
        }
    }
}

/// Says in the node's health whether facts reach the log. If not: why, and how many wait on disk.
pub(crate) async fn spool(node: Arc<Node>, component: Component, shutdown: Shutdown) {
    let mut spool = node.spool.watch();
    loop {
        say(&component, &spool.borrow_and_update());
        tokio::select! {
            biased;
            () = shutdown.begun() => return,
            // Never fails: the node keeps the sender.
            _ = spool.changed() => {}
        }
    }
}

fn say(component: &Component, spool: &SpoolState) {
    let SpoolState { record_count, bytes, bytes_max, .. } = spool;
    match spool.reason() {
        None => component.ready(),
        Some(reason) if spool.short_of_room() => component
            .not_ready(format!("the spool is full, {bytes} of {bytes_max} bytes: no new calls; {reason}")),
        Some(reason) => {
            component.ready_with(format!("spools its facts: {reason}, {record_count} records, {bytes} bytes"))
        }
    }
}

/// A log can no longer be read. The node goes on with what it knows, and /livez asks for a restart.
pub(crate) fn stop(node: &Node, log: &'static str, error: &LogError, shutdown: &Shutdown) {
    if !shutdown.is_begun() {
        tracing::error!(log, %error, "could not go on reading a log");
        let said = format!("can no longer read the {log} log: {error}");
        node.platform.health.component("media readers").fail(said);
    }
}
