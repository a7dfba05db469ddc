//! Follows the contacts of the pool's cells, so that this node can go on with the calls of one that dies.
//!
//! Without this, a node would first have to read the contacts log when another one has died, while callers hear nothing.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::future::join_all;
use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};
use tracing::error;
use trunkline_media_rules::{LiveContact, LiveContacts};
use trunkline_model::facts::{ContactFact, Delivered};
use trunkline_model::vocabulary::{Cell, ContactId, Epoch, NodeId};
use trunkline_runtime::error_chain;
use trunkline_runtime::health::Health;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cells::each_cell;
use trunkline_runtime_host::snapshots;
use trunkline_runtime_log::facts::{FactReader, FactWriter};
use trunkline_runtime_log::{LogError, Pace, retrying};

use crate::failover::recovery::{give_up, lane};
use crate::node::Node;
use crate::node::follow::stop;
use crate::node::followed_state::KnownContacts;

#[derive(Clone)]
pub(crate) struct Standby(Arc<Mutex<Vec<FollowedCell>>>);

#[derive(Clone)]
struct FollowedCell {
    cell: Cell,
    /// Whether the cell is one of the pool's. Another one is followed only for this node's own contacts.
    served: bool,
    fences: mpsc::Sender<Fence>,
    catch_ups: mpsc::Sender<oneshot::Sender<()>>,
    /// Empty until the cell's log has been read to its end.
    known: Arc<Mutex<KnownContacts>>,
}

/// A request to fence a lane and return the contacts that its owner had.
struct Fence {
    lane: String,
    epoch: Epoch,
    reply: oneshot::Sender<Result<LiveContacts, LogError>>,
}

impl Standby {
    pub fn begin(node: &Arc<Node>, followers: &Shutdown) -> Self {
        let standby = Self(Arc::default());
        let (known, all, group) = (Arc::clone(node), standby.clone(), followers.clone());
        each_cell(&node.platform.log, followers, move |cell| {
            let ((fences, asked), (catch_ups, awaited)) = (mpsc::channel(4), mpsc::channel(4));
            let (node, shutdown) = (Arc::clone(&known), group.clone());
            let contacts = Arc::<Mutex<KnownContacts>>::default();
            all.0.lock().push(FollowedCell {
                cell,
                served: node.pool.serves(cell),
                fences,
                catch_ups,
                known: Arc::clone(&contacts),
            });
            group.spawn("media standby", async move {
                tokio::select! {
                    biased;
                    () = node.cell_closed(cell), if !node.pool.serves(cell) => {}
                    followed = follow(&node, cell, asked, awaited, &contacts, &shutdown) => {
                        return followed.unwrap_or_else(|error| stop(&node, "contacts", &error, &shutdown));
                    }
                }
                *contacts.lock() = KnownContacts::default();
            });
        });
        standby
    }

    /// The media nodes that have live contacts in the pool's cells.
    pub fn nodes(&self) -> BTreeSet<NodeId> {
        let mut nodes = BTreeSet::new();
        for cell in self.0.lock().iter().filter(|it| it.served) {
            nodes.extend(cell.known.lock().nodes());
        }
        nodes
    }

    /// The live contacts of a media node, in the pool's cells.
    pub fn contacts_of(&self, node_id: &NodeId) -> Vec<(ContactId, LiveContact)> {
        let (lane, mut contacts) = (format!("media/{node_id}"), Vec::new());
        for cell in self.0.lock().iter().filter(|it| it.served) {
            contacts.extend(cell.known.lock().of(&lane).take());
        }
        contacts
    }

    /// The cells in which a media node has live contacts, of all that are followed.
    pub fn cells_of(&self, node_id: &NodeId) -> BTreeSet<Cell> {
        let cells = self.0.lock();
        cells.iter().filter(|it| it.known.lock().nodes().any(|it| it == *node_id)).map(|it| it.cell).collect()
    }

    /// The live contacts of all media nodes in some cells.
    pub fn contact_ids(&self, wanted: impl Fn(Cell) -> bool) -> BTreeSet<ContactId> {
        let mut ids = BTreeSet::new();
        for cell in self.0.lock().iter().filter(|it| wanted(it.cell)) {
            ids.extend(cell.known.lock().ids().cloned());
        }
        ids
    }

    /// Returns when every cell's log has been read to its present end. Waits while the log is away.
    pub async fn catch_up(&self) {
        let cells = self.0.lock().clone();
        for cell in cells {
            let (reply, caught_up) = oneshot::channel();
            // A cell whose reader has ended is left out.
            let _ = cell.catch_ups.send(reply).await;
            let _ = caught_up.await;
        }
    }

    /// Fences a lane in the pool's cells under `epoch`, whose lease this node holds. Returns the contacts that were live
    /// there. A cell that cannot be fenced is left as it is.
    pub async fn fence(&self, lane: &str, epoch: Epoch) -> Vec<LiveContacts> {
        let ask = |cell: &FollowedCell| {
            let (fences, lane) = (cell.fences.clone(), lane.to_owned());
            async move {
                let (reply, answer) = oneshot::channel();
                fences.send(Fence { lane, epoch, reply }).await.ok()?;
                match answer.await.ok()? {
                    Ok(live) => Some(live),
                    Err(error) => {
                        let error = error_chain(&error);
                        error!(error, "could not fence the lane of a lost media node");
                        None
                    }
                }
            }
        };
        let cells = self.0.lock().clone();
        join_all(cells.iter().filter(|it| it.served).map(ask)).await.into_iter().flatten().collect()
    }
}

async fn follow(
    node: &Arc<Node>,
    cell: Cell,
    mut asked: mpsc::Receiver<Fence>,
    mut awaited: mpsc::Receiver<oneshot::Sender<()>>,
    known: &Mutex<KnownContacts>,
    shutdown: &Shutdown,
) -> Result<(), LogError> {
    // Not part of the node's readiness: it takes new calls meanwhile.
    let log = &retrying(node.platform.log.clone(), Health::new().component("media standby"));
    let caught_up = async {
        let (mut known, marks) = snapshots::begin::<KnownContacts>(log, cell).await;
        let mut reader = marks.reader::<ContactFact>(log, cell).await?;
        let fold = |delivered| {
            known.fold(&delivered);
            settle_refusals(node, &delivered);
        };
        reader.fold_to_end(fold).await?;
        Ok::<_, LogError>((known, reader))
    };
    let (contacts, mut reader) = tokio::select! {
        biased;
        () = shutdown.begun() => return Ok(()),
        caught_up = caught_up => caught_up?,
    };
    *known.lock() = contacts;
    let fold = |delivered: Delivered<ContactFact>| {
        known.lock().fold(&delivered);
        notify_contacts(node, &delivered, known);
        settle_refusals(node, &delivered);
    };
    reader.pace(Pace::Unhurried);
    loop {
        tokio::select! {
            biased;
            () = shutdown.begun() => return Ok(()),
            Some(fence) = asked.recv() => {
                reader.pace(Pace::Prompt);
                let live = begin_epoch(node, cell, &fence, &mut reader, known).await;
                reader.pace(Pace::Unhurried);
                // The task that asked may have ended.
                let _ = fence.reply.send(live);
            }
            Some(reply) = awaited.recv() => tokio::select! {
                biased;
                () = shutdown.begun() => return Ok(()),
                folded = reader.fold_to_end(fold) => {
                    folded?;
                    let _ = reply.send(());
                }
            },
            delivered = reader.next() => fold(delivered?),
        }
    }
}

async fn begin_epoch(
    node: &Arc<Node>,
    cell: Cell,
    fence: &Fence,
    reader: &mut FactReader<ContactFact>,
    known: &Mutex<KnownContacts>,
) -> Result<LiveContacts, LogError> {
    let (log, Fence { lane, epoch, .. }) = (&node.platform.log, fence);
    let (writer, position) = FactWriter::<ContactFact>::open(log, cell, lane, *epoch).await?;
    let fold = |delivered| {
        known.lock().fold(&delivered);
        settle_refusals(node, &delivered);
    };
    reader.catch_up(&writer, position, fold).await?;
    Ok(known.lock().of(lane))
}

/// A call that any node has recorded is not recorded as refused.
fn settle_refusals(node: &Node, delivered: &Delivered<ContactFact>) {
    for recorded in &delivered.outcome.facts {
        if let ContactFact::ContactArrived { sip_call_id, .. } = &recorded.fact {
            node.refusals.lock().settle(node.now(), recorded.meta.occurred_at, sip_call_id);
        }
    }
}

/// Another node writes about a contact of this node: it has taken the contact over, because this node seemed lost.
fn notify_contacts(node: &Arc<Node>, delivered: &Delivered<ContactFact>, known: &Mutex<KnownContacts>) {
    let own = lane(node);
    if delivered.lane == own {
        return;
    }
    for contact_id in delivered.outcome.facts.iter().map(|it| it.fact.contact_id()) {
        if node.contact(contact_id).is_some() {
            let inherited = known.lock().legs_elsewhere(&own, contact_id);
            give_up(node, contact_id, inherited);
        }
    }
}
