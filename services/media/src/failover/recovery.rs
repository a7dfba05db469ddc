//! Recovers this node's contacts when it takes ownership of its lane.
//!
//! The node drains what an earlier ownership left in the spool, fences its lane in every cell and folds it. It goes on with
//! the contacts of an earlier run of this node: it invites the parties of each call again. Calls that cannot go on end. After
//! a lost lease the contacts are still live: they go on, and keep their agents, unless another node has taken them over.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::StreamExt as _;
use tokio::sync::watch;
use tracing::info;
use trunkline_model::facts::{AgentFact, ContactFact, Outcome, ReleaseOutcome};
use trunkline_model::vocabulary::{Cell, ContactId, LegId};
use trunkline_runtime::telemetry::names::span;
use trunkline_runtime_host::lease::Lease;
use trunkline_runtime_host::snapshots;
use trunkline_runtime_host::sources::Marks;
use trunkline_runtime_log::LogError;
use trunkline_runtime_log::spool::{SpoolError, SpooledWriter};

use crate::call::CallStart;
use crate::call::fact_stream::FactStream;
use crate::call::reservation::{ReservationState, Reservations};
use crate::failover::lost_calls::{Lost, Next, hang_up};
use crate::failover::resumed::{handed_to_channels, resume};
use crate::failover::sealed::{self, DeferredCallback};
use crate::failover::void_facts::LaneHistory;
use crate::node::Node;
use crate::node::followed_state::KnownAgents;
use crate::node::inbox::CallMessage;
use crate::node::writer::{LeasedWriter, PausedWriter};

/// The lane of this node's facts. Its lease has the same name.
pub(crate) fn lane(node: &Node) -> String {
    format!("media/{}", node.platform.node_id)
}

/// Opens the lane under a new lease. The contacts of `paused` go on. Returns the other contacts that go on: calls, and callers
/// that wait for a callback. Every contact that cannot go on ends once, as lost. Calls go on only in the `first`
/// ownership of this run: a later one finds calls that this run has hung up on.
///
/// # Errors
/// When the log cannot be read or written, or when the spool of an earlier ownership cannot be drained. `paused` stays paused.
pub(crate) async fn begin(
    node: &Arc<Node>,
    lease: &Lease,
    history: &mut LaneHistory,
    paused: &mut Option<PausedWriter>,
    first: bool,
) -> Result<(Arc<LeasedWriter>, Vec<CallStart>), SpoolError> {
    let mut writers = Vec::new();
    match fence(node, lease, history, &mut writers, paused.as_ref(), first).await {
        Ok(RecoveredState { kept, deferred }) => {
            let writer = match paused.take() {
                Some(paused) => paused.resume(lease, writers),
                None => Arc::new(LeasedWriter::new(lease, writers)),
            };
            if !deferred.is_empty() {
                tokio::spawn(sealed::resume_deferred(Arc::clone(node), Arc::clone(&writer), deferred));
            }
            Ok((writer, kept))
        }
        Err(error) => {
            for writer in &writers {
                writer.end().await;
            }
            Err(error)
        }
    }
}

/// Opens the lane in the cells that were added since `writer` began, under its lease.
///
/// # Errors
/// When the log cannot be read or written, or another node has fenced the lane there.
pub(crate) async fn open_added_cells(
    node: &Node,
    lease: &Lease,
    writer: &LeasedWriter,
) -> Result<(), SpoolError> {
    let (log, lane) = (&node.platform.log, lane(node));
    for cell in (writer.cell_count()..log.cell_count()).map(Cell) {
        let (added, fence) = SpooledWriter::open(log, &node.spool, cell, &lane, lease.epoch).await?;
        let mut reader = Marks::default().reader::<ContactFact>(log, cell).await?;
        added.catch_up(&mut reader, fence, drop).await?;
        writer.add_lane(added);
    }
    Ok(())
}

/// The contacts recovered from an earlier tenure.
#[derive(Default)]
struct RecoveredState {
    kept: Vec<CallStart>,
    /// Callbacks that go on once the key store is back.
    deferred: Vec<DeferredCallback>,
}

/// Ends the task of a contact that is no longer this node's. Another node has the `inherited` legs.
pub(crate) fn give_up(node: &Node, contact_id: &ContactId, inherited: Vec<LegId>) {
    if let Some(contact) = node.contact(contact_id) {
        tokio::spawn(async move { drop(contact.send(CallMessage::TakenOver(inherited)).await) });
    }
}

/// Begins the epoch in every cell, and puts one writer for each cell into `writers`. With `paused`, the contacts that this
/// node knows are live.
async fn fence(
    node: &Arc<Node>,
    lease: &Lease,
    history: &mut LaneHistory,
    writers: &mut Vec<SpooledWriter<ContactFact>>,
    paused: Option<&PausedWriter>,
    first: bool,
) -> Result<RecoveredState, SpoolError> {
    let (lane, cells) = (&lane(node), (0..node.platform.log.cell_count()).map(Cell));
    let lives = |contact_id: &ContactId| {
        let continues = |it: &PausedWriter| it.continues(contact_id);
        paused.is_some_and(continues) && node.contact(contact_id).is_some()
    };
    let renewed_at = node.neighbours.lock().own_renewal(&node.platform.node_id, lease.previous_renewed_at);
    let (mut lost_count, mut left, mut calls) = (0, RecoveredState::default(), BTreeSet::new());
    for cell in cells {
        let known = history.reopen(node, (cell, lane, lease.epoch), writers).await?;
        let (writer, mut live) = (&writers[writers.len() - 1], known.of(lane));
        for contact_id in paused.iter().flat_map(|it| it.reconcile(cell, &live)) {
            give_up(node, &contact_id, known.legs_elsewhere(lane, &contact_id));
        }
        let mut contacts =
            sealed::open_each(node, live.take().filter(|(contact_id, _)| !lives(contact_id)).collect());
        while let Some((contact_id, contact)) = contacts.next().await {
            let at = contact.lost_at(renewed_at);
            if let Some(facts) = handed_to_channels(node, &contact_id, &contact, at) {
                writer.append(&Outcome { epoch: lease.epoch, consumed: Vec::new(), facts }).await?;
                continue;
            }
            // A caller that had begun to leave a message is not called back.
            let voicemail = node.recordings.interrupted_voicemail(&contact_id, &contact).await;
            let resumed = match &voicemail {
                Some(_) => None,
                None => resume(node, &contact_id, &contact, node.now()),
            };
            if first && voicemail.is_none() && resumed.is_none() {
                let from = &node.platform.node_id;
                match (Lost { contact_id: &contact_id, live: &contact, from, at }).next(node) {
                    Next::Continue(arrival, _) => {
                        calls.insert(contact_id);
                        left.kept.push(*arrival);
                        continue;
                    }
                    Next::End(dialogs) => hang_up(node, dialogs),
                    Next::Leave => {}
                }
            }
            if first {
                hang_up(node, contact.stranded_dialogs(node.now()));
            }
            let facts = match &resumed {
                Some(_) => contact.closed(&contact_id, at),
                None => contact.lost(&contact_id, at, voicemail),
            };
            lost_count += u32::from(resumed.is_none());
            let mut stream = FactStream::behind(&contact_id, &contact);
            let span = node.platform.telemetry.span(span::HANG_UP, &contact.traceparent);
            let facts = facts.into_iter().map(|fact| stream.next(node, at, span.traceparent(), fact));
            let outcome = Outcome { epoch: lease.epoch, consumed: Vec::new(), facts: facts.collect() };
            if !outcome.facts.is_empty() {
                writer.append(&outcome).await?;
            }
            match resumed {
                Some(_) if sealed::waits_for_keys(&contact) => {
                    left.deferred.push(DeferredCallback { contact, stream })
                }
                resumed => left.kept.extend(resumed.map(|arrival| CallStart { stream, ..arrival })),
            }
        }
    }
    if lost_count > 0 {
        info!(lost_count, "ended the contacts that were lost with an earlier run of this node");
    }
    settle_reservations(node, lease, lives, &calls).await?;
    Ok(left)
}

/// Keeps the agents that are reserved for live contacts of this node, and releases those whose contact was lost. The tasks of
/// `calls` keep theirs.
async fn settle_reservations(
    node: &Arc<Node>,
    lease: &Lease,
    lives: impl Fn(&ContactId) -> bool,
    calls: &BTreeSet<ContactId>,
) -> Result<(), LogError> {
    let log = &node.platform.log;
    let (mut known, marks) = snapshots::begin::<KnownAgents>(log, Cell(0)).await;
    for cell in (0..log.cell_count()).map(Cell) {
        let mut reader = marks.reader::<AgentFact>(log, cell).await?;
        reader.fold_to_end(|delivered| known.fold(&delivered.outcome)).await?;
    }
    let (mut reservations, mut kept) =
        (Reservations::new(node, watch::Sender::new(lease.epoch).subscribe()), Vec::new());
    for (offer_id, held) in known.phones.reservations_of(&node.platform.node_id) {
        let reservation = (offer_id, held.agent_id, held.token);
        if calls.contains(&held.contact_id) {
            continue;
        } else if lives(&held.contact_id) {
            kept.push(reservation);
        } else {
            reservations.report(
                reservation,
                ReservationState::over(ReleaseOutcome::MediaLost),
                String::new(),
            );
        }
    }
    // All at once: agent-state waits for some seconds only.
    futures::future::join_all(kept.into_iter().map(|it| reservations.keep(it))).await;
    Ok(())
}
