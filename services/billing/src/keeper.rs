//! Makes the store durable again and again, and builds it anew when something is wrong with it.
//!
//! The new store is a file of its own beside the old one, which goes on answering and pricing meanwhile. Then it takes the old one's place,
//! and the owners go on from what it has. The logs are the truth: nothing is taken over from the old store.

use std::path::Path;
use std::time::Duration;

use trunkline_billing_rules::{Terms, Work, rate};
use trunkline_model::facts::{BillingFact, DirectoryFact, LogFact as _};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::error_chain;
use trunkline_runtime::health::Component;
use trunkline_runtime::platform::Platform;
use trunkline_runtime::shutdown::Shutdown;

use crate::figures::Figures;
use crate::inputs::{DIRECTORY, Inputs, WORK_COUNT_MAX, reader};
use crate::ledger_log::{LedgerLog, Stopped};
use crate::price::waiting_of;
use crate::store::{OpenWork, Store};
use crate::view::SharedView;

/// A process that was killed reads so much of the logs again.
const SYNC_EVERY: Duration = Duration::from_secs(1);
/// How long after a failure it is tried again.
const AGAIN_AFTER: Duration = Duration::from_secs(5);

/// Keeps the store until shutdown begins.
pub(crate) async fn run(platform: &Platform, view: &SharedView, component: &Component, shutdown: &Shutdown) {
    let store = view.lock().store.clone();
    component.ready();
    loop {
        tokio::select! {
            biased;
            () = shutdown.begun() => break,
            () = build(platform, view, &store, component) => {}
            () = sync_every(&store, component) => {}
        }
    }
    if let Err(error) = store.run(Store::sync).await {
        tracing::warn!(reason = error_chain(&error), "the ledger's store is behind at the end");
    }
    store.close();
}

/// Never ends.
async fn sync_every(store: &Store, component: &Component) {
    let mut failing = false;
    loop {
        tokio::time::sleep(if failing { AGAIN_AFTER } else { SYNC_EVERY }).await;
        match store.run(Store::sync).await {
            Ok(()) if failing => {
                tracing::info!("the ledger's store is written again");
                component.ready();
                failing = false;
            }
            Ok(()) => {}
            Err(error) => {
                let reason = error_chain(&error);
                if !std::mem::replace(&mut failing, true) {
                    tracing::warn!(reason, "the ledger's store cannot be written; billing waits");
                }
                component.not_ready(reason);
                // What this says is said again at the next attempt.
                let _ = store.run(Store::reopen).await;
            }
        }
    }
}

/// Ends when a flaw was found and the store was replaced by a new one.
async fn build(platform: &Platform, view: &SharedView, store: &Store, component: &Component) {
    store.flawed().await;
    let beside = store.path().with_extension("new.redb");
    tracing::info!("the ledger's store is built anew; the old one answers until then");
    while let Err(error) = anew(platform, view, store, &beside, component).await {
        let reason = error_chain(&error);
        tracing::warn!(reason, "the ledger's store could not be built anew; the old one goes on answering");
        component.ready_with(format!("could not be built anew: {reason}"));
        tokio::time::sleep(AGAIN_AFTER).await;
    }
    component.ready();
    tracing::info!("the new ledger's store answers");
}

async fn anew(
    platform: &Platform,
    view: &SharedView,
    store: &Store,
    beside: &Path,
    component: &Component,
) -> Result<(), Stopped> {
    let _ = std::fs::remove_file(beside);
    let path = beside.to_owned();
    let new = store.run(move |_| Store::open_or_quarantine(&path)).await?;
    for cell in (0..platform.log.cell_count()).map(Cell) {
        component.ready_with(format!("is built anew: cell {cell}"));
        fold(platform, view, cell, &new).await?;
    }
    new.run(Store::sync).await?;
    new.close();
    let path = beside.to_owned();
    store.run(move |store| store.take_over(&path)).await?;
    Ok(())
}

/// Takes everything of a cell into a new store that its owner has decided. What ended since is for the owner to price.
async fn fold(platform: &Platform, view: &SharedView, cell: Cell, store: &Store) -> Result<(), Stopped> {
    let log = &platform.log;
    let mut ledger = LedgerLog::open(log, cell, store, "ledger").await?;
    if let Some(end) = log.end(BillingFact::LOG, cell).await? {
        ledger.read_to(end, |_| {}).await?;
    }
    let mut directory = reader::<DirectoryFact>(log, DIRECTORY, None).await?;
    let mut terms = Terms::default();
    let fold = |terms: &mut Terms, facts: &[_]| facts.iter().for_each(|it| terms.fold(it));
    directory.fold_to_end(|it| fold(&mut terms, &it.outcome.facts)).await?;
    let mut inputs = Inputs::open(log, cell, OpenWork::default()).await?;
    if let Some(decided) = ledger.consumed(LogName::Contacts) {
        while let Some(next) = inputs.contacts.next_to(decided).await? {
            let work = inputs.talked_alone(&next);
            wait(&terms, cell, &mut ledger, store, work).await?;
        }
    }
    if let Some(decided) = ledger.consumed(LogName::Agents) {
        while let Some(next) = inputs.agents.next_to(decided).await? {
            let work = inputs.at_work.fold(&next.outcome);
            wait(&terms, cell, &mut ledger, store, work).await?;
        }
    }
    let hand = inputs.hand(&directory);
    store.run(move |store| store.keep(cell, hand)).await?;
    drop(Figures::open(log, cell, view, store).await);
    Ok(())
}

/// Keeps the work that has no price.
async fn wait(
    terms: &Terms,
    cell: Cell,
    ledger: &mut LedgerLog,
    store: &Store,
    work: Vec<Work>,
) -> Result<(), Stopped> {
    for work in work.chunks(WORK_COUNT_MAX) {
        let rated: Vec<_> = work.iter().map(|it| (it.clone(), rate(terms, it))).collect();
        let item_ids: Vec<_> = work.iter().map(|it| it.item_id.clone()).collect();
        let known = store.run(move |store| store.standing(item_ids)).await?;
        let waiting = waiting_of(terms, cell, &rated, &known, None);
        if !waiting.is_empty() {
            ledger.enter(Vec::new(), waiting).await?;
        }
    }
    Ok(())
}
