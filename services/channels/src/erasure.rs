//! Erases threads: on request, and when their company's retention has passed.
//!
//! The fact comes first. Keys and objects are deleted after it, and again after a crash until they are gone.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::try_join_all;
use trunkline_channels_rules::{Index, ThreadRecord};
use trunkline_model::vocabulary::{CompanyId, ContactId, CustomerId, ThreadId, Timestamp};
use trunkline_runtime::clock::AgreedTime;
use trunkline_runtime::id_generator::time_of;
use trunkline_runtime::telemetry::names;
use trunkline_runtime_keys::{Erasure, FinishedMark};

use crate::content::ContentError;
use crate::imports::profiles;
use crate::lost_threads;
use crate::port::{Port, PortError};

const BATCH_LEN: usize = 100;
const CHECK_EVERY: Duration = Duration::from_secs(60);

/// Finishes interrupted erasures, applies retention and destroys lost threads, until the future is dropped.
pub(crate) async fn maintain(port: Port) {
    let mut cleaned = BTreeSet::new();
    loop {
        let agreed = port.platform().clock.until_agreed().await;
        if let Err(error) = Box::pin(apply_retention(&port, agreed)).await {
            tracing::warn!(cell = %port.cell(), %error, "could not erase threads; it is tried again");
        }
        if let Err(error) = Box::pin(lost_threads::destroy_due(&port, agreed, &mut cleaned)).await {
            tracing::warn!(cell = %port.cell(), %error, "could not destroy lost threads; it is tried again");
        }
        tokio::time::sleep(CHECK_EVERY).await;
    }
}

/// Applies each erasure of the key store once in a history, so that logs from an older backup bring no thread back.
pub(crate) async fn repeat_recorded(port: Port) {
    let (port, keys) = (&port, &port.platform().keys);
    let name = format!("channels-{}", port.cell());
    let mark = port
        .content()
        .place()
        .ok()
        .map(|it| FinishedMark::new(it.clone(), &name).and_own(&port.platform().data_dir));
    keys.follow_erasures(
        "erase threads",
        mark,
        |it| async move { Box::pin(finish(port, &it)).await.map(drop) },
    )
    .await;
}

/// Does this cell's part of an erasure, from the record alone. Returns how many threads were not erased before.
pub(crate) async fn finish(port: &Port, erasure: &Erasure) -> Result<usize, PortError> {
    let Ok(company_id) = CompanyId::parse(&erasure.company_id) else { return Ok(0) };
    // The cell that takes the company on repeats its erasures.
    if !port.moves(|it| it.holds(&company_id))? {
        return Ok(0);
    }
    let thread_ids = port.read(|index| covered_threads(index, &company_id, erasure))?;
    let erased_count = erase(port, &company_id, &thread_ids).await?;
    // An erased profile keeps no linked address.
    let (customer_ids, erased_at) =
        (parsed::<CustomerId>(&erasure.customers), Timestamp(erasure.erased_at_ms));
    port.act(move |it| customer_ids.iter().for_each(|id| it.expire_profile(id, erased_at))).await?;
    Box::pin(purge(port)).await?;
    let cell = port.context().with_directory(|it, now| Some(it.last_company(&company_id, now)?.cell));
    if port.content().is_configured() && cell.is_none_or(|it| it == port.cell()) {
        Box::pin(delete_named(port, &company_id, erasure)).await?;
    }
    for (thread_id, message_ids) in &erasure.redacted_messages {
        let thread = port.read(|index| index.thread(&thread_id.parse().ok()?))?;
        let Some(thread) = thread.filter(|it| !it.erased) else { continue };
        for message_id in parsed(message_ids) {
            Box::pin(port.redact(&thread, &message_id)).await?;
        }
    }
    // No log says whose a lost thread is, so the erasure of any customer takes them all.
    let after_loss = port.lossy_recovery().is_some_and(|it| it.at_ms <= erasure.erased_at_ms);
    if after_loss && !erasure.customers.is_empty() && cell == Some(port.cell()) {
        Box::pin(lost_threads::destroy(port, &company_id)).await?;
    }
    Ok(erased_count)
}

fn parsed<'a, T: std::str::FromStr>(ids: impl IntoIterator<Item = &'a String>) -> Vec<T> {
    ids.into_iter().filter_map(|it| it.parse().ok()).collect()
}

fn covered_threads(index: Index<'_>, company_id: &CompanyId, erasure: &Erasure) -> Vec<ThreadId> {
    let mut named: Vec<ThreadId> = parsed(&erasure.threads);
    let names_parts = !erasure.messages.is_empty() || !erasure.redacted_messages.is_empty();
    if erasure.everyone {
        named = index.threads_idle_since(company_id, Timestamp(i64::MAX), usize::MAX);
    } else if erasure.thread_count > 0 && named.is_empty() && !names_parts {
        // The record of an earlier release names only the threads' contacts.
        let contact_ids: Vec<ContactId> = parsed(erasure.contacts.iter().map(|it| &it.contact_id));
        named.extend(contact_ids.iter().filter_map(|it| index.contact(it)).map(|it| it.thread_id));
    }
    // No address leads to an erased customer, so a thread that was opened during the erasure goes too.
    for customer_id in parsed::<CustomerId>(&erasure.customers) {
        named.extend(index.customer_threads(&customer_id, usize::MAX));
    }
    let covered = |it: ThreadRecord| {
        let named = erasure.covers(it.thread_id.as_str()) || erasure.covers(it.customer_id.as_str());
        // An imported thread has the time of its first mail, and only its id says when it was stored.
        let stored_at = it.opened_at.max(time_of(it.thread_id.as_str()).unwrap_or_default());
        !it.erased && (named || stored_at.0 <= erasure.erased_at_ms)
    };
    named.retain(|it| index.thread(it).is_some_and(covered));
    named
}

/// Deletes what an erasure names and no fact leads to: single messages, customers, and threads that a restored log lacks.
async fn delete_named(port: &Port, company_id: &CompanyId, erasure: &Erasure) -> Result<(), PortError> {
    let content = port.content();
    let (mut thread_ids, mut customer_ids): (Vec<ThreadId>, Vec<CustomerId>) =
        (parsed(&erasure.threads), parsed(&erasure.customers));
    if erasure.ids_until_ms > 0 {
        let keys = port.platform().keys.key_ids(company_id, "customers").await;
        customer_ids = parsed(keys.map_err(ContentError::from)?.iter().filter(|it| erasure.covers(it)));
        thread_ids = content.stored_threads(company_id).await?.into_iter().collect();
    }
    port.read(|index| thread_ids.retain(|it| erasure.covers(it.as_str()) && index.thread(it).is_none()))?;
    for thread_id in &thread_ids {
        content.purge(company_id, thread_id).await?;
    }
    for (thread_id, message_ids) in &erasure.messages {
        let Ok(thread_id) = ThreadId::parse(thread_id) else { continue };
        content.delete_messages(company_id, &thread_id, message_ids).await?;
    }
    for customer_id in &customer_ids {
        let _customers = port.customers().write().await;
        Box::pin(port.forget_customer(company_id, customer_id)).await?;
    }
    Ok(())
}

async fn apply_retention(port: &Port, agreed: AgreedTime) -> Result<(), PortError> {
    purge(port).await?;
    let due: Vec<(CompanyId, Timestamp)> = port.moves(|moves| {
        let companies = moves.directory.last_companies(moves.now).filter(|it| moves.serves(&it.company_id));
        companies
            .filter_map(|it| Some((it.company_id.clone(), it.personal_data_kept_from(agreed.get())?)))
            .collect()
    })?;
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
        Box::pin(profiles::expire(port, &company_id, before)).await?;
    }
    Ok(())
}

/// Records that threads of a company are erased. Returns how many were not before. [`purge`] then deletes their content.
async fn erase(port: &Port, company_id: &CompanyId, thread_ids: &[ThreadId]) -> Result<usize, PortError> {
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
        // Rows that a move has left incomplete cannot tell whether a customer is in use. The cell that holds the company purges for it.
        let (threads, of_others): (Vec<ThreadRecord>, Vec<_>) = port.moves(|moves| {
            let index = Index(moves.rows);
            index
                .unpurged(BATCH_LEN)
                .iter()
                .filter_map(|id| index.thread(id))
                .partition(|it| moves.holds(&it.company_id))
        })?;
        if threads.is_empty() && of_others.is_empty() {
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
        port.act(move |it| threads.iter().chain(&of_others).for_each(|thread| it.purged(&thread.thread_id)))
            .await?;
    }
}

/// Forgets a customer and those linked with it, unless a thread or a profile still holds data of one of them.
pub(crate) async fn forget(
    port: &Port,
    company_id: &CompanyId,
    customer_id: &CustomerId,
) -> Result<(), PortError> {
    let _customers = port.customers().write().await;
    let unused = port.read(|index| {
        Some(index.person(customer_id)).filter(|all| !all.iter().any(|it| index.is_in_use(it)))
    })?;
    for customer_id in unused.unwrap_or_default() {
        Box::pin(port.forget_customer(company_id, &customer_id)).await?;
    }
    Ok(())
}
