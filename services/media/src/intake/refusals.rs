//! Records the calls that this node has refused with 503 and that no other node has taken, once it can write to the log.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::Mutex;
use tracing::info;
use trunkline_media_rules::{Contact, RefusedCall};
use trunkline_model::facts::{ContactFact, Recorded};
use trunkline_model::vocabulary::Cell;

use crate::call::fact_stream::FactStream;
use crate::failover::standby::Standby;
use crate::intake::arrival::{self, Arrival};
use crate::node::{Node, RefusedInvite};

/// How long the carrier has to bring a refused call to another node. A round waits up to twice as long, by chance: when all nodes have
/// refused a call, they should not record it at the same moment.
const RETRY_TIME: Duration = Duration::from_secs(1);
/// The most calls of one round, and of one record.
const ROUND_COUNT_MAX: usize = 1_000;
const RECORD_COUNT_MAX: usize = 100;
/// The most calls of one round while the node is full. To record a flood as it comes would add to the overload.
const FLOOD_ROUND_COUNT_MAX: usize = 15;

/// Cheap to clone; clones take turns.
#[derive(Clone)]
pub(crate) struct RefusalRecorder {
    node: Arc<Node>,
    standby: Standby,
    turn: Arc<Mutex<()>>,
}

impl RefusalRecorder {
    pub fn new(node: &Arc<Node>, standby: Standby) -> Self {
        Self { node: Arc::clone(node), standby, turn: Arc::default() }
    }

    /// Never returns.
    pub async fn run(self) {
        loop {
            self.node.refused.notified().await;
            while self.round().await {}
        }
    }

    /// Records the oldest refusals, if the node can. Returns whether there were any.
    pub async fn round(&self) -> bool {
        let node = &self.node;
        let Some(newest) = node.refusals.lock().newest() else { return false };
        tokio::time::sleep(RETRY_TIME + Duration::from_millis(node.platform.mint.random() % 1_000)).await;
        let _turn = self.turn.lock().await;
        self.standby.catch_up().await;
        let count_max = if node.sheds_calls() { FLOOD_ROUND_COUNT_MAX } else { ROUND_COUNT_MAX };
        let calls = node.refusals.lock().oldest(newest, count_max);
        for calls in calls.chunks(RECORD_COUNT_MAX) {
            if self.record(calls).await.is_none() {
                break;
            }
        }
        true
    }

    /// `None` when the node cannot record them now.
    async fn record(&self, calls: &[RefusedCall<RefusedInvite>]) -> Option<()> {
        let node = &self.node;
        let writer = node.writer_with_room()?;
        let mut by_cell: BTreeMap<Cell, Vec<Recorded<ContactFact>>> = BTreeMap::new();
        for RefusedInvite { message, source, at } in calls.iter().map(|it| &it.invite) {
            let Arrival { call, cell, .. } = arrival::read(node, message, *source, *at);
            // This node cannot see whether the call's own pool has taken it.
            if !node.pool.serves(cell) {
                continue;
            }
            node.stack.trace().link(&call.contact_id, message.call_id());
            let mut stream = FactStream::new(call.contact_id.clone(), cell);
            let facts = Contact::refused(*at, call).into_iter();
            by_cell
                .entry(cell)
                .or_default()
                .extend(facts.map(|it| stream.next(node, *at, String::new(), it)));
        }
        for (cell, facts) in by_cell {
            // The writer logs its failure.
            writer.record(cell, facts).await.ok()?;
        }
        let (mut refusals, now) = (node.refusals.lock(), node.now());
        calls.iter().for_each(|it| refusals.settle(now, it.invite.at, &it.sip_call_id));
        info!(count = calls.len(), "recorded refused calls");
        Some(())
    }
}
