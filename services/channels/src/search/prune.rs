//! Applies erasures and retention to the index of the process, which also has the files of cells that it owned before.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use trunkline_channels_rules::search::split_entry_id;
use trunkline_model::vocabulary::CompanyId;
use trunkline_runtime::clock::AgreedTime;
use trunkline_runtime_host::cell_host::Cells;
use trunkline_runtime_host::cell_host::request::blocking;
use trunkline_runtime_keys::{Erasure, FinishedMark};

use super::{day_of, period_of};
use crate::context::Context;

const RETENTION_INTERVAL: Duration = Duration::from_secs(60);

/// Never returns.
pub(crate) async fn prune(cells: Cells<Context>) {
    let platform = &cells.context().platform;
    let mark = Some(FinishedMark::in_folder(&platform.data_dir, "channels"));
    let erased = platform.keys.follow_erasures("remove erased threads from the index", mark, |erasure| {
        let context = Arc::clone(cells.context());
        blocking(move || Ok(erase(&context, &erasure)?))
    });
    tokio::join!(erased, apply_retention(&cells));
}

/// Takes whole threads. The indexer adds again what remains of them.
fn erase(context: &Context, erasure: &Erasure) -> io::Result<()> {
    let Ok(company_id) = CompanyId::parse(&erasure.company_id) else { return Ok(()) };
    let index = &context.search_index;
    if erasure.everyone {
        index.erase_days(&company_id, erasure.erased_at_ms.max(erasure.ids_until_ms) + 1)?;
    }
    let named = erasure.threads.iter().chain(erasure.messages.keys());
    let (days, thread_ids): (BTreeSet<_>, BTreeSet<_>) = named.map(|it| (day_of(it), it.as_bytes())).unzip();
    days.into_iter().try_for_each(|day| {
        index.remove(&company_id, period_of(day), |it| thread_ids.contains(split_entry_id(it.id).0))
    })
}

async fn apply_retention(cells: &Cells<Context>) {
    loop {
        tokio::time::sleep(RETENTION_INTERVAL).await;
        let (agreed, cells) = (cells.context().platform.clock.until_agreed().await, cells.clone());
        if let Err(status) = blocking(move || Ok(expire(&cells, agreed)?)).await {
            tracing::warn!(reason = status.message(), "could not remove expired threads from the index");
        }
    }
}

/// An owner's indexer removes each thread as it expires. Any other process cannot tell which old threads are still in use.
fn expire(cells: &Cells<Context>, agreed: AgreedTime) -> io::Result<()> {
    let limits: Vec<_> = cells.context().with_directory(|directory, now| {
        let companies = directory.last_companies(now);
        companies
            .filter_map(|it| {
                Some((
                    it.cell,
                    it.company_id.clone(),
                    agreed.back_to(it.personal_data_kept_from(agreed.get())?),
                ))
            })
            .collect()
    });
    let mut of_others = limits.iter().filter(|(cell, ..)| cells.port(*cell).is_err());
    of_others.try_for_each(|(_, company_id, first)| cells.context().search_index.expire(company_id, *first))
}
