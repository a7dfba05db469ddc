//! Erases threads: on request, and when their company's retention has passed.
//!
//! The fact comes first. Keys and objects are deleted after it, and again after a crash until they are gone.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::try_join_all;
use trunkline_channels_rules::ThreadRecord;
use trunkline_model::vocabulary::{CompanyId, ContactId, CustomerId, Millis, ThreadId, Timestamp};
use trunkline_runtime::telemetry::names;
use trunkline_runtime_host::key_store::Erasure;

use crate::port::{Port, PortError};

const BATCH_LEN: usize = 100;
const CHECK_EVERY: Duration = Duration::from_secs(60);
/// How often the key store's erasures are looked through.
const REPEAT_EVERY: Duration = Duration::from_secs(2);
const DAY_MS: i64 = 86_400_000;

/// Finishes interrupted erasures and applies retention, until the future is dropped.
pub(crate) async fn maintain(port: Port) {
    loop {
        if let Err(error) = Box::pin(apply_retention(&port)).await {
            tracing::warn!(cell = %port.cell(), %error, "could not erase threads; it is tried again");
        }
        tokio::time::sleep(CHECK_EVERY).await;
    }
}

/// Applies each erasure of the key store once in a tenure, so that logs from an older backup bring no thread back.
pub(crate) async fn repeat_recorded(port: Port) {
    let mut done = BTreeSet::new();
    loop {
        let (mut pending, mut pause) = (port.platform().keys.erasures(), REPEAT_EVERY);
        pending.retain(|it| !done.contains(&it.erasure_id));
        for erasure in pending {
            if let Err(error) = Box::pin(repeat(&port, &erasure)).await {
                tracing::warn!(cell = %port.cell(), %error, "could not repeat an erasure; it is tried again");
                pause = CHECK_EVERY;
                break;
            }
            done.insert(erasure.erasure_id.clone());
        }
        tokio::time::sleep(pause).await;
    }
}

/// The record has no address, so a person's threads are found by their contacts.
async fn repeat(port: &Port, erasure: &Erasure) -> Result<(), PortError> {
    // The erasure of a single contact leaves its thread.
    let covers_threads = erasure.everyone || erasure.thread_count > 0;
    let Some(company_id) = CompanyId::parse(&erasure.company_id).ok().filter(|_| covers_threads) else {
        return Ok(());
    };
    let thread_ids: Vec<ThreadId> = port.read(|index| {
        let named: Vec<ThreadId> = if erasure.everyone {
            index.threads_idle_since(&company_id, Timestamp(i64::MAX), usize::MAX)
        } else {
            let contact_ids = erasure.contacts.iter().filter_map(|it| ContactId::parse(&it.contact_id).ok());
            contact_ids.filter_map(|it| index.contact(&it)).map(|it| it.thread_id).collect()
        };
        let covered = |it: ThreadRecord| !it.erased && it.opened_at.0 <= erasure.erased_at_ms;
        named.into_iter().filter(|it| index.thread(it).is_some_and(covered)).collect()
    })?;
    if erase(port, &company_id, &thread_ids).await? > 0 {
        Box::pin(purge(port)).await?;
    }
    Ok(())
}

async fn apply_retention(port: &Port) -> Result<(), PortError> {
    purge(port).await?;
    let due: Vec<(CompanyId, Timestamp)> = port.context().with_directory(|directory, now| {
        let kept =
            directory.last_companies(now).filter(|it| it.personal_day_count > 0 && !it.recordings_held);
        kept.map(|it| (it.company_id.clone(), now - Millis(i64::from(it.personal_day_count) * DAY_MS)))
            .collect()
    });
    for (company_id, before) in due {
        // A thread with a live contact stays, and so stays at the front of the list.
        let mut staying_count = 0;
        loop {
            let idle =
                port.read(|index| index.threads_idle_since(&company_id, before, staying_count + BATCH_LEN))?;
            let batch: Vec<ThreadId> = idle.into_iter().skip(staying_count).collect();
            if batch.is_empty() {
                break;
            }
            let company_id = company_id.clone();
            staying_count += port
                .act(move |it| batch.iter().filter(|id| !it.expire(&company_id, id, before)).count())
                .await?;
            purge(port).await?;
        }
    }
    Ok(())
}

/// Records that threads of a company are erased. Returns how many were not before. [`purge`] then deletes their content.
pub(crate) async fn erase(
    port: &Port,
    company_id: &CompanyId,
    thread_ids: &[ThreadId],
) -> Result<usize, PortError> {
    let mut erased_count = 0;
    for batch in thread_ids.chunks(BATCH_LEN) {
        let (company_id, batch) = (company_id.clone(), batch.to_vec());
        erased_count +=
            port.act(move |it| batch.iter().filter(|id| it.erase(&company_id, id)).count()).await?;
    }
    Ok(erased_count)
}

/// Deletes the keys and objects of all erased threads, and forgets the customers that have no thread left.
pub(crate) async fn purge(port: &Port) -> Result<(), PortError> {
    loop {
        let threads: Vec<ThreadRecord> =
            port.read(|index| index.unpurged(BATCH_LEN).iter().filter_map(|id| index.thread(id)).collect())?;
        if threads.is_empty() {
            return Ok(());
        }
        let mut deletions = Vec::new();
        for thread in &threads {
            deletions.push(port.content().purge(&thread.company_id, &thread.thread_id));
        }
        try_join_all(deletions).await?;
        for thread in &threads {
            forget(port, &thread.company_id, &thread.customer_id).await?;
            for customer_id in &thread.other_customer_ids {
                forget(port, &thread.company_id, customer_id).await?;
            }
        }
        port.platform().telemetry.counter(names::THREADS_ERASED, &[]).add(threads.len() as u64);
        port.act(move |it| threads.iter().for_each(|thread| it.purged(&thread.thread_id))).await?;
    }
}

/// Forgets a customer and those linked with it, unless a thread still holds data of one of them.
pub(crate) async fn forget(
    port: &Port,
    company_id: &CompanyId,
    customer_id: &CustomerId,
) -> Result<(), PortError> {
    let _customers = port.customers().write().await;
    let unused = port
        .read(|index| Some(index.person(customer_id)).filter(|it| index.personal_threads(it).is_empty()))?;
    for customer_id in unused.unwrap_or_default() {
        Box::pin(port.content().forget_customer(company_id, &customer_id)).await?;
    }
    Ok(())
}
