//! Rebuilds the file of published figures beside the one in use, when that is damaged or an operator asks.

use std::panic::{AssertUnwindSafe, catch_unwind};

use redb::Durability;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::error_chain;
use trunkline_runtime_log::SharedLog;

use super::{AGAIN_AFTER, DURABLE_EVERY, Revisions, Stopped, reader_at};

/// Blocks its thread during a rebuild.
pub(super) async fn when_requested(log: SharedLog, published: Revisions) -> ! {
    loop {
        published.rebuild().requested().await;
        while let Err(error) = rebuild(&log, &published).await {
            tracing::warn!(
                reason = error_chain(&error),
                "published figures could not be built anew; it is tried again"
            );
            tokio::time::sleep(AGAIN_AFTER).await;
        }
        tracing::info!("the published figures were read from their log again");
    }
}

async fn rebuild(log: &SharedLog, published: &Revisions) -> Result<(), Stopped> {
    let (successor, mut count) = (published.successor()?, 0_usize);
    loop {
        for cell in (0..log.cell_count()).map(Cell) {
            let Some(end) = log.end(LogName::Reports, cell).await? else { continue };
            let mut reader = reader_at(log, cell, &successor.mark(cell)?).await?;
            while let Some(delivered) = reader.next_to(end).await? {
                count += 1;
                let durability = if count.is_multiple_of(DURABLE_EVERY) {
                    Durability::Immediate
                } else {
                    Durability::None
                };
                successor.take(cell, &delivered, reader.fence(), durability)?;
            }
        }
        if published.replace_by(&successor)? {
            // It has the old file now, and closing a damaged one may panic.
            let _ = catch_unwind(AssertUnwindSafe(|| drop(successor)));
            return Ok(());
        }
    }
}
