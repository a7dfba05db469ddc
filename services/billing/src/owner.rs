//! The owner of billing for one cell. It takes the lease, reads its own log into the store, and then prices each piece of work exactly
//! once, when the facts of contacts, agents and campaigns end it.
//!
//! The store holds each log's read position and the work in progress. A tenure therefore resumes where the last one stopped, or
//! from the start of the logs if there is no store. Item ids are derived from the work, so the ledger recognises work that was
//! priced before. The price does not depend on which log was read first.
//!
//! A contract may apply retroactively. The owner then prices the stored work that had no price.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures::TryFutureExt as _;
use tokio::sync::{Notify, mpsc};
use tokio::time::Instant;
use trunkline_billing_rules::Work;
use trunkline_model::facts::BillingFact;
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position};
use trunkline_runtime::telemetry::names;
use trunkline_runtime_host::owner::{Grant, IdleReason};
use trunkline_runtime_host::placement::Placement;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::facts::FactWriter;

use crate::figures::Figures;
use crate::inputs::{Ends, Inputs};
use crate::ledger_log::{LedgerLog, Stopped};
use crate::standby::LedgerStandby;
use crate::store::{DatabaseError, Store};
use crate::terms::CellTerms;
use crate::view::{LedgerRole, SharedView};

/// How often the open work is saved. A killed process rereads this much of the logs.
pub(crate) const KEPT_EVERY: Duration = Duration::from_secs(10);
/// The capacity of the queue of decisions about suspended work.
const RELEASE_COUNT_MAX: usize = 64;
/// The batch size for rechecking unpriced work.
pub(crate) const WAITING_COUNT: usize = 512;

/// The lease and the lane of a cell's one writer.
pub(crate) fn lane_of(cell: Cell) -> String {
    format!("billing/{cell}")
}

/// Owns the billing of `cell` while it is assigned here, and follows its owner otherwise, until shutdown begins or the cell is
/// left to other processes. After any failure the state is dropped, and the next round starts from the store. `warm` is notified when
/// the store has caught up.
pub(crate) async fn run(
    platform: &Platform,
    cell: Cell,
    placement: &Placement,
    view: &SharedView,
    store: &Store,
    warm: &Notify,
) {
    let elsewhere = Arc::new(AtomicBool::new(false));
    let idle = |idle: IdleReason| {
        let standing_by = matches!(idle, IdleReason::OwnedElsewhere { .. });
        elsewhere.store(standing_by, Ordering::Relaxed);
        if !standing_by {
            view.lock().fell_behind(cell, idle.to_string());
        }
    };
    let stand_by = || {
        LedgerStandby::begin(platform, cell, view, store, elsewhere.clone()).inspect_ok(|_| warm.notify_one())
    };
    let tenure = |grant: Grant, standby: Box<LedgerStandby>| {
        drop(standby);
        let epoch = grant.epoch;
        Box::pin(async move {
            let store = store.session();
            reopen_after(&store, own(platform, cell, epoch, view, &store).await).await
        })
    };
    placement.hold(cell, idle, stand_by, tenure).await;
}

/// Passes a result on. redb must be reopened after a failure; if reopening fails, the next attempt reports it.
pub(crate) async fn reopen_after<T>(store: &Store, result: Result<T, Stopped>) -> Result<T, Stopped> {
    if matches!(&result, Err(Stopped::Store(error)) if !matches!(error, DatabaseError::Replaced)) {
        let _ = store.run(|store| store.reopen()).await;
    }
    result
}

/// Owns the billing of `cell` under `epoch` until a log or the store fails.
///
/// # Errors
/// When a log cannot be read or appended to, the store cannot be used, or a newer owner has begun.
pub(crate) async fn own(
    platform: &Platform,
    cell: Cell,
    epoch: Epoch,
    view: &SharedView,
    store: &Store,
) -> Result<(), Stopped> {
    let log = &platform.log;
    view.lock().fell_behind(cell, "reads the billing log");
    let (writer, fence) = FactWriter::open(log, cell, &lane_of(cell), epoch).await?;
    let mut ledger = LedgerLog::open(log, cell, store, "ledger").await?;
    let from = ledger.reader.position().map_or(0, |it| it.0);
    let tell = |at: Position| {
        let part = (at.0 - from) * 100 / (fence.0 - from).max(1);
        view.lock().fell_behind(cell, format!("reads the billing log: {part} %"));
    };
    ledger.read_to(fence, tell).await?;
    // Nothing is left to fold: this checks that the fence holds.
    ledger.reader.catch_up(&writer, fence, |_| {}).await?;
    view.lock().sessions.insert(cell, store.clone());

    let open_work = store.run(move |store| store.open_work(cell)).await?.unwrap_or_default();
    let terms = CellTerms::open(log, view, &open_work).await?;
    let mut inputs = Inputs::open(log, cell, open_work).await?;
    let mut owner = Owner { platform, view, cell, store, writer, ledger, terms };
    owner.look_back(&mut inputs).await?;
    tracing::info!(%cell, %epoch, "billing is owned");

    view.lock().fell_behind(cell, "it is rating the work that ended before the takeover");
    view.lock().meters.insert(cell, inputs.meter.clone());
    let mut kept_at = Instant::now();
    owner.price_to_ends(&mut inputs, &mut kept_at).await?;
    owner.look_back(&mut inputs).await?;
    owner.keep(&mut inputs).await?;
    owner.reached(&inputs);
    let mut figures = Figures::open(log, cell, view, store).await;
    let (sender, mut releases) = mpsc::channel(RELEASE_COUNT_MAX);
    view.lock().releases.insert(cell, sender);
    let (sender, mut refreshes) = mpsc::unbounded_channel();
    view.lock().refreshes.insert(cell, sender);
    view.lock().caught_up(cell, LedgerRole::Owner);
    inputs.unhurried();
    loop {
        owner.look_back(&mut inputs).await?;
        let keep = tokio::time::sleep_until(kept_at + KEPT_EVERY);
        // Unbiased, so that no branch starves the others.
        tokio::select! {
                   delivered = inputs.contacts.next() => {
                       let work = inputs.talked(delivered?)?;
                       owner.price(&mut inputs, work).await?;
                   }
                   delivered = inputs.agents.next() => {
                       let work = inputs.worked(delivered?)?;
                       owner.price(&mut inputs, work).await?;
                   }
                   delivered = inputs.campaigns.next() => {
                       let work = inputs.attempted(delivered?)?;
                       owner.price(&mut inputs, work).await?;
                   }
                   changed = owner.terms.changed() => changed?,
                   record = owner.ledger.follow() => owner.ledger.enter(vec![record?], Vec::new()).await?,
                   Some(asked) = releases.recv() => owner.release(&mut inputs, asked).await?,
                   Some(done) = refreshes.recv() => {
        store.check_session().await?;
                       owner.price_to_ends(&mut inputs, &mut kept_at).await?;
                       _ = done.send(());
                   }
                   published = figures.next() => if let Some(published) = published {
                       figures.take(published).await;
                   },
                   () = keep => owner.keep_sometimes(&mut inputs, &mut kept_at).await?,
               }
        owner.reached(&inputs);
    }
}

pub(crate) struct Owner<'a> {
    pub platform: &'a Platform,
    pub view: &'a SharedView,
    pub cell: Cell,
    pub store: &'a Store,
    pub writer: FactWriter<BillingFact>,
    pub ledger: LedgerLog,
    pub terms: CellTerms,
}

impl Owner<'_> {
    /// Prices all work that has ended in the logs by now.
    async fn price_to_ends(&mut self, inputs: &mut Inputs, kept_at: &mut Instant) -> Result<(), Stopped> {
        let (log, cell) = (&self.platform.log, self.cell);
        let mut ends = Ends::of(log, cell).await?;
        while let Some(work) = inputs.batch_in_step(&mut ends).await? {
            self.price(inputs, work).await?;
            self.keep_sometimes(inputs, kept_at).await?;
        }
        if let Some(end) = log.end(LogName::Campaigns, cell).await? {
            while let Some(delivered) = inputs.campaigns.next_to(end).await? {
                let work = inputs.attempted(delivered)?;
                self.price(inputs, work).await?;
                self.keep_sometimes(inputs, kept_at).await?;
            }
        }
        Ok(())
    }

    /// Prices the unpriced work that a later contract now covers.
    async fn look_back(&mut self, inputs: &mut Inputs) -> Result<(), Stopped> {
        while let Some((company_id, mut place)) = self.terms.pop_look_back() {
            loop {
                let (whose, behind) = (company_id.clone(), place);
                let page =
                    self.store.run(move |store| store.waiting(&whose, &behind, true, WAITING_COUNT)).await?;
                let Some(last) = page.last() else { break };
                place = last.place();
                let ours = page.into_iter().filter(|it| it.cell == self.cell);
                let ours: Vec<Work> = ours.map(|it| it.work).collect();
                self.append(inputs, ours, Some(&company_id)).await?;
            }
        }
        Ok(())
    }

    /// Saves the open work when that is due.
    async fn keep_sometimes(&mut self, inputs: &mut Inputs, kept_at: &mut Instant) -> Result<(), Stopped> {
        if kept_at.elapsed() >= KEPT_EVERY {
            // The next owner skips contracts that were known at this save, so apply them first.
            self.look_back(inputs).await?;
            self.keep(inputs).await?;
            *kept_at = Instant::now();
        }
        Ok(())
    }

    async fn keep(&mut self, inputs: &mut Inputs) -> Result<(), DatabaseError> {
        let (cell, open_work) = (self.cell, inputs.open_work(self.terms.mark()));
        self.store.run(move |store| store.save_open_work(cell, open_work)).await
    }

    /// All work that ended in the logs up to here is in the ledger.
    fn reached(&self, inputs: &Inputs) {
        let cell = self.cell.to_string();
        for it in inputs.consumed(self.terms.mark()) {
            let labels = [("service", "billing"), ("log", it.log.as_str()), ("cell", &cell)];
            let at = self.platform.telemetry.gauge(names::FOLD_POSITION, &labels);
            at.set(i64::try_from(it.position.0).unwrap_or(i64::MAX));
        }
    }
}
