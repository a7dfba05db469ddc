//! The tick, with the media nodes' reports.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::future::join_all;
use tokio::time::{Instant, sleep_until, timeout};
use trunkline_dialler_rules::{Constraint, NodeReport, POLL_MS, PoolReport};
use trunkline_media_api::v1::{CampaignPool, DescribePoolsRequest};
use trunkline_model::vocabulary::{Cell, Epoch};
use trunkline_runtime::telemetry::names;

use crate::context::{Context, MediaClient, serves};
use crate::port::Port;

/// A node that does not report in this time is left out of the tick.
const REPORT_TIME_MAX: Duration = Duration::from_millis(400);
const LEASES_EVERY: Duration = Duration::from_secs(2);

/// Ticks until the tenure ends.
pub(crate) async fn run(port: Port) {
    let (context, mut needs_nodes, mut leases_at) = (port.context(), false, Instant::now());
    let owner = port.without_journal_wait();
    let [alarms, over_limits] =
        [names::CAMPAIGN_ALARMS, names::CAMPAIGNS_OVER_LIMIT].map(|it| port.gauge(it));
    loop {
        let (next_at, mut nodes) =
            (Instant::now() + Duration::from_millis(POLL_MS.0.unsigned_abs()), Vec::new());
        if needs_nodes {
            if leases_at <= Instant::now() {
                leases_at = Instant::now() + LEASES_EVERY;
                context.find_nodes().await;
            }
            nodes.extend(
                join_all(
                    context
                        .nodes(port.cell())
                        .into_iter()
                        .map(|it| Box::pin(report(context, port.cell(), it))),
                )
                .await
                .into_iter()
                .flatten(),
            );
        }
        let ticked = owner.run(move |it| {
            it.tick(nodes);
            let statuses: BTreeMap<_, _> =
                it.state.statuses().map(|(id, it)| (id.clone(), it.clone())).collect();
            (it.state.needs_nodes(), statuses)
        });
        let Ok((needs, statuses)) = ticked.await else { return };
        let stopped = [Constraint::Paused, Constraint::Alarm];
        let over_limit =
            statuses.values().filter(|it| !stopped.contains(&it.constraint) && !it.budget().within_limit());
        alarms.set(statuses.values().filter(|it| it.constraint == Constraint::Alarm).count());
        over_limits.set(over_limit.count());
        port.set_statuses(statuses);
        // A campaign that has just started gets its first reports at once.
        if std::mem::replace(&mut needs_nodes, needs) || !needs {
            sleep_until(next_at).await;
        }
    }
}

/// The report of a node that takes calls of a cell.
async fn report(context: &Context, cell: Cell, mut node: MediaClient) -> Option<NodeReport> {
    let answer =
        timeout(REPORT_TIME_MAX, node.describe_pools(DescribePoolsRequest {})).await.ok()?.ok()?.into_inner();
    let pool =
        |CampaignPool {
             campaign_id, free_count, waiting_count, ringing_ms, talking_ms, wrap_up_ms, ..
         }| {
            let (free_count, waiting_count) = (free_count as usize, waiting_count as usize);
            Some((
                campaign_id.parse().ok()?,
                PoolReport { free_count, waiting_count, ringing_ms, talking_ms, wrap_up_ms },
            ))
        };
    let report = NodeReport {
        node_id: answer.node_id.parse().ok()?,
        epoch: Epoch(answer.media_epoch),
        free_line_count: answer.free_line_count,
        paused_trunk_ids: answer.paused_trunk_ids.iter().filter_map(|it| it.parse().ok()).collect(),
        pools: answer.pools.into_iter().filter_map(pool).collect(),
    };
    context.note_cells(&report.node_id, answer.media_epoch, &answer.cells);
    (answer.takes_calls && serves(&answer.cells, cell)).then_some(report)
}
