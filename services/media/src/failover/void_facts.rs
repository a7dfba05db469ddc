//! Brings what this node recorded under its previous lease into the log, also when another node has fenced its lane meanwhile
//! (docs/adr/0119-void-facts-are-recorded-again.md).

use std::collections::BTreeMap;

use tracing::info;
use trunkline_media_rules::facts_to_record_again;
use trunkline_model::facts::{ContactFact, Delivered, Outcome};
use trunkline_model::vocabulary::{Cell, Epoch, LogName};
use trunkline_runtime_host::snapshots;
use trunkline_runtime_log::Mark;
use trunkline_runtime_log::spool::{SpoolError, SpooledWriter};
use trunkline_runtime_log::void::void_facts;

use crate::node::Node;
use crate::node::followed_state::KnownContacts;

/// Keeps a record well below its limit of 1 MiB.
const RECORD_FACT_COUNT_MAX: usize = 200;

/// For each cell, the last epoch in which this node has recorded facts, and its fence if this run wrote it.
#[derive(Default)]
pub(crate) struct LaneHistory(BTreeMap<Cell, (Epoch, Option<Mark>)>);

impl LaneHistory {
    /// Begins `epoch` of the lane in a cell, behind all facts of the previous one. Adds its writer to `writers`, and returns the cell's
    /// live contacts.
    pub async fn reopen(
        &mut self,
        node: &Node,
        (cell, lane, epoch): (Cell, &str, Epoch),
        writers: &mut Vec<SpooledWriter<ContactFact>>,
    ) -> Result<KnownContacts, SpoolError> {
        let log = &node.platform.log;
        let (mut known, marks) = snapshots::begin::<KnownContacts>(log, cell).await;
        if let Some(spooled) = node.spool.left_epoch(LogName::Contacts, cell).await? {
            self.0.entry(cell).or_insert((spooled, None));
        }
        let from = self.before_take_over(cell, lane, marks.0.get(&(LogName::Contacts, cell)));
        node.spool.drain(log, LogName::Contacts, cell, lane, from).await?;
        let (writer, position) = SpooledWriter::open(log, &node.spool, cell, lane, epoch).await?;
        let writer = &*writers.push_mut(writer);
        let mut reader = marks.reader::<ContactFact>(log, cell).await?;
        writer.catch_up(&mut reader, position, |delivered| known.fold(&delivered)).await?;
        let contacts = facts_to_record_again(void_facts(log, cell, lane, from).await?, &known.of(lane));
        let mut appends = Vec::new();
        for facts in contacts.iter().flat_map(|it| it.chunks(RECORD_FACT_COUNT_MAX)) {
            let outcome = Outcome { epoch, consumed: Vec::new(), facts: facts.to_vec() };
            appends.push(writer.send(&outcome).await?);
            known.fold(&Delivered { position, lane: lane.to_owned(), outcome });
        }
        for append in appends {
            append.durable().await?;
        }
        if !contacts.is_empty() {
            info!(%cell, contact_count = contacts.len(), "recorded again what a take-over had made void");
        }
        self.0.insert(cell, (epoch, Some(Mark { position, fence: reader.fence().clone() })));
        Ok(known)
    }

    /// The latest known place in the log that is before any fence of another node. `None` is the beginning.
    fn before_take_over<'a>(
        &'a self,
        cell: Cell,
        lane: &str,
        snapshot: Option<&'a Mark>,
    ) -> Option<&'a Mark> {
        let Some((epoch, own_fence)) = self.0.get(&cell) else { return snapshot };
        let snapshot = snapshot.filter(|it| it.fence.lane(lane).is_none_or(|it| it.epoch <= *epoch));
        snapshot.into_iter().chain(own_fence).max_by_key(|it| it.position)
    }
}
