//! Stops following the cells of other pools.
//!
//! A node starts with all cells, because an earlier run may have had other ones and left contacts there: callbacks outlast a
//! restart. No other node takes them over while this one holds its lease, so it follows each cell until its last contact there ends.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use tracing::info;
use trunkline_model::vocabulary::{AgentId, Cell, Phone};
use trunkline_runtime::telemetry::names;

use crate::failover::standby::Standby;
use crate::node::Node;
use crate::sip::outbound::home_of;

const CHECKED_EVERY: Duration = Duration::from_secs(1);

/// Never returns.
pub(crate) async fn close_unused(node: Arc<Node>, standby: Standby) {
    if node.pool.serves_all() {
        return std::future::pending().await;
    }
    let component = node.platform.health.component("media/pool");
    component.ready();
    let gauge = node.platform.telemetry.gauge(names::CELLS_FOLLOWED, &[("resource", "media")]);
    loop {
        let cell_count = node.platform.log.cell_count();
        let followed = || (0..cell_count).map(Cell).filter(|it| node.follows(*it));
        let others: BTreeSet<Cell> = followed().filter(|it| !node.pool.serves(*it)).collect();
        let mut kept = BTreeSet::new();
        // With a writer the spool is drained, so the log has all contacts of the earlier run.
        if !others.is_empty() && node.writer().is_some() {
            standby.catch_up().await;
            kept = &others & &standby.cells_of(&node.platform.node_id);
            close(&node, &standby, &others - &kept);
        }
        match (node.config.cells.iter().find(|it| **it >= cell_count), kept.first()) {
            (Some(cell), _) => component.ready_with(format!(
                "media.cells: there is no cell {cell}: the logs have {cell_count}, from 0"
            )),
            (None, Some(cell)) => {
                component.ready_with(format!("still has contacts in cell {cell} of another pool"))
            }
            (None, None) => component.ready(),
        }
        gauge.set(followed().count() as i64);
        forget_moved_agents(&node);
        tokio::time::sleep(CHECKED_EVERY).await;
    }
}

fn close(node: &Node, standby: &Standby, cells: BTreeSet<Cell>) {
    if cells.is_empty() {
        return;
    }
    info!(cell_count = cells.len(), "no longer follows cells of other pools");
    node.closed_cells.send_modify(|closed| closed.extend(cells));
    let contacts = standby.contact_ids(|cell| node.follows(cell));
    let (directory, now) = (node.directory.read(), node.now());
    let followed = |agent_id: &AgentId| directory.agent(agent_id, now).is_none_or(|it| node.follows(it.cell));
    let at_home = |phone: &Phone| home_of(&phone.contact_uri) == Some(node.platform.node_id.as_str());
    node.phones.write().retain(followed, &contacts, at_home);
}

/// The agents log has the phones of an agent that has moved into this pool.
fn forget_moved_agents(node: &Node) {
    let (directory, now) = (node.directory.read(), node.now());
    node.located_phones
        .lock()
        .retain(|agent_id, _| node.pool.admit_agent(&directory, agent_id, now).is_err());
}
