//! The standby of a cell: keeps this process's store as the owner keeps its own, without writing to the log.
//!
//! The billing log has the priced items, but neither the work in progress nor the work without a price. So the standby also folds the
//! inputs, in one batch a second, and before it gives a running invoice. It saves the open work only while the ledger has
//! everything that an owner would write for the work that has ended. A tenure starts from the store alone, so it can miss nothing.
//!
//! An owner of an earlier release may miss work. Its standby then saves no open work, and reads the logs anew when it takes over.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep_until};
use trunkline_billing_rules::{Work, unwritten};
use trunkline_model::vocabulary::{Cell, CompanyId, LogName, Millis, Position};
use trunkline_runtime_host::owner::Standby;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::Pace;

use crate::figures::Figures;
use crate::inputs::{Ends, Inputs, attempts};
use crate::ledger_log::{LedgerLog, Stopped};
use crate::owner::{KEPT_EVERY, WAITING_COUNT, reopen_after};
use crate::price::{waiting_of, written};
use crate::store::{Place, Store};
use crate::terms::CellTerms;
use crate::view::{LedgerRole, SharedView};

const BATCH_EVERY: Duration = Duration::from_secs(1);
/// The most work that waits for the owner's items. At this limit the standby reads no further inputs.
const PENDING_COUNT_MAX: usize = 8_192;
/// When the owner has not priced work that ended so long ago, the sums of this process are incomplete.
pub(crate) const OWNER_LAG_MAX: Millis = Millis::from_secs(10);

/// Work for which the owner may still have to write something.
struct PendingWork {
    work: Work,
    origin: Origin,
}

enum Origin {
    /// A record of an input log ended the work.
    Input(LogName, Position),
    /// The work was stored without a price under this company, which has a retroactive contract now.
    Unpriced(CompanyId),
}

/// Follows the owner of one cell.
pub(crate) struct LedgerStandby {
    platform: Platform,
    cell: Cell,
    view: SharedView,
    store: Store,
    /// Whether another process holds the lease. Without an owner, this process does not answer.
    owned_elsewhere: Arc<AtomicBool>,
    ledger: LedgerLog,
    terms: CellTerms,
    /// The company whose unpriced work is being checked again, and how far.
    looking_back: Option<(CompanyId, Place)>,
    inputs: Inputs,
    figures: Figures,
    pending: Vec<PendingWork>,
    /// Whether work was dropped that an owner has yet to write something for.
    dropped_work: bool,
    save_at: Instant,
    due_at: Instant,
    refreshes: mpsc::UnboundedReceiver<oneshot::Sender<()>>,
}

impl LedgerStandby {
    /// Resumes from the store, and follows the logs as far as the owner has decided.
    pub(crate) async fn begin(
        platform: &Platform,
        cell: Cell,
        view: &SharedView,
        store: &Store,
        owned_elsewhere: Arc<AtomicBool>,
    ) -> Result<Box<Self>, Stopped> {
        view.lock().stop_answering(cell);
        let store = store.session();
        let (refresh, refreshes) = mpsc::unbounded_channel();
        let begun = Box::pin(async {
            let log = &platform.log;
            let ledger = LedgerLog::open(log, cell, &store, "ledger").await?;
            let open_work = store.run(move |store| store.open_work(cell)).await?.unwrap_or_default();
            let terms = CellTerms::open(log, view, &open_work).await?;
            let mut standby = Box::new(Self {
                platform: platform.clone(),
                cell,
                view: view.clone(),
                store: store.clone(),
                owned_elsewhere,
                ledger,
                terms,
                looking_back: None,
                inputs: Inputs::open(log, cell, open_work).await?,
                figures: Figures::open(log, cell, view, &store).await,
                pending: Vec::new(),
                dropped_work: false,
                save_at: Instant::now() + KEPT_EVERY,
                due_at: Instant::now(),
                refreshes,
            });
            standby.catch_up().await?;
            Ok::<_, Stopped>(standby)
        });
        let mut standby = reopen_after(&store, begun.await).await?;
        standby.due_at = Instant::now() + BATCH_EVERY / 4;
        // The cell may come to this process soon, and a tenure folds all unsaved inputs again.
        standby.save_at = Instant::now();
        standby.inputs.unhurried();
        standby.ledger.reader.pace(Pace::Background);
        view.lock().meters.insert(cell, standby.inputs.meter.clone());
        view.lock().refreshes.insert(cell, refresh);
        view.lock().sessions.insert(cell, store);
        Ok(standby)
    }

    /// Reads every log to its end, or until the limit of pending work is reached. Returns whether it reached the ends.
    async fn catch_up(&mut self) -> Result<bool, Stopped> {
        let (log, cell) = (self.platform.log.clone(), self.cell);
        let mut ends = Ends::of(&log, cell).await?;
        let campaigns_end = log.end(LogName::Campaigns, cell).await?;
        if let Some(end) =
            log.end(LogName::Billing, cell).await?.filter(|it| Some(*it) > self.ledger.reader.position())
        {
            self.ledger.read_to(end, |_| {}).await?;
        }
        // After the ends were taken, so that whatever was known when work ended is known here.
        self.terms.catch_up().await?;
        loop {
            self.settle().await?;
            if self.pending.len() >= PENDING_COUNT_MAX {
                self.drop_passed_work();
            }
            if self.pending.len() >= PENDING_COUNT_MAX {
                return Ok(false);
            }
            self.save_when_due().await?;
            self.look_back().await?;
            while self.pending.len() < PENDING_COUNT_MAX {
                let Some((work, log, position)) = self.inputs.next_in_step(&mut ends).await? else { break };
                self.await_items(work, log, position);
            }
            while let Some(end) = campaigns_end.filter(|_| self.pending.len() < PENDING_COUNT_MAX) {
                let Some(record) = self.inputs.campaigns.next_to(end).await? else { break };
                self.await_items(attempts(&record.outcome), LogName::Campaigns, record.position);
            }
            // The owner needs a moment for the newest work: the next batch settles it.
            if self.pending.len() < PENDING_COUNT_MAX {
                return Ok(true);
            }
        }
    }

    fn await_items(&mut self, work: Vec<Work>, log: LogName, position: Position) {
        self.pending
            .extend(work.into_iter().map(|work| PendingWork { work, origin: Origin::Input(log, position) }));
    }

    /// Makes the unpriced work pending that a retroactive contract may cover.
    async fn look_back(&mut self) -> Result<(), Stopped> {
        while self.pending.len() < PENDING_COUNT_MAX {
            let next = self.looking_back.take().or_else(|| self.terms.pop_look_back());
            let Some((company_id, place)) = next else { break };
            let whose = company_id.clone();
            let page =
                self.store.run(move |store| store.waiting(&whose, &place, true, WAITING_COUNT)).await?;
            self.looking_back = page.last().map(|last| (company_id.clone(), last.place()));
            for it in page.into_iter().filter(|it| it.cell == self.cell) {
                self.pending
                    .push(PendingWork { work: it.work, origin: Origin::Unpriced(company_id.clone()) });
            }
        }
        Ok(())
    }

    /// Drops the pending work for which an owner would write nothing more, and stores its unpriced parts.
    async fn settle(&mut self) -> Result<(), Stopped> {
        // Before the billing log's first record, the store takes no unpriced work.
        if self.pending.is_empty() || self.ledger.reader.position().is_none() {
            return Ok(());
        }
        let written = written(&self.store, self.terms.get(), self.pending.iter().map(|it| &it.work)).await?;
        let mut waiting = Vec::new();
        for it in std::mem::take(&mut self.pending) {
            if !unwritten(self.terms.get(), &it.work, &written).is_empty() {
                self.pending.push(it);
                continue;
            }
            let again = match &it.origin {
                Origin::Input(..) => None,
                Origin::Unpriced(company_id) => Some(company_id),
            };
            waiting.extend(waiting_of(self.terms.get(), self.cell, &[it.work], &written, again));
        }
        if !waiting.is_empty() {
            self.ledger.enter(Vec::new(), waiting).await?;
        }
        let pending: BTreeSet<_> = self.pending.iter().map(|it| &it.work.item_id).collect();
        self.inputs.meter.forget_ended(|it| pending.contains(it));
        Ok(())
    }

    /// Makes room by dropping the pending work that the owner has read without writing its facts.
    fn drop_passed_work(&mut self) {
        let count = self.pending.len();
        self.pending.retain(|it| match it.origin {
            Origin::Input(log, position) => self.ledger.consumed(log).is_none_or(|read| read < position),
            Origin::Unpriced(_) => true,
        });
        self.dropped_work |= self.pending.len() < count;
    }

    async fn save_when_due(&mut self) -> Result<(), Stopped> {
        let settled = self.pending.is_empty() && self.looking_back.is_none() && !self.terms.has_look_backs();
        if settled && !self.dropped_work && self.save_at <= Instant::now() {
            let (cell, open_work) = (self.cell, self.inputs.open_work(self.terms.mark()));
            self.store.run(move |store| store.save_open_work(cell, open_work)).await?;
            self.save_at = Instant::now() + KEPT_EVERY;
        }
        Ok(())
    }

    /// Whether the owner has yet to read the record that ended some work long ago.
    fn owner_lags(&self) -> bool {
        let now = self.platform.clock.now();
        self.pending.iter().any(|it| match it.origin {
            Origin::Input(log, position) => {
                self.ledger.consumed(log) < Some(position) && it.work.ended_at + OWNER_LAG_MAX < now
            }
            Origin::Unpriced(_) => false,
        })
    }

    async fn batch(&mut self) -> Result<(), Stopped> {
        let mut complete = self.catch_up().await?;
        if self.owner_lags() {
            // Old work that was only just read, as after an import, may have its items already.
            self.settle().await?;
            complete &= !self.owner_lags();
        }
        match self.owned_elsewhere.load(Ordering::Relaxed) {
            true if complete => self.view.lock().caught_up(self.cell, LedgerRole::Standby),
            true => self.view.lock().fell_behind(self.cell, "waits for the owner's items"),
            false => {}
        }
        Ok(())
    }
}

impl Standby for Box<LedgerStandby> {
    type Error = Stopped;

    /// A cancelled step leaves the store consistent, and the standby is dropped with it.
    async fn step(&mut self) -> Result<(), Stopped> {
        let mut asking = Vec::new();
        let published = tokio::select! {
            biased;
            1.. = self.refreshes.recv_many(&mut asking, usize::MAX) => None,
            () = sleep_until(self.due_at) => None,
            published = self.figures.next() => Some(published),
        };
        match published {
            Some(Some(published)) => self.figures.take(published).await,
            Some(None) => {}
            None => {
                if !asking.is_empty() {
                    self.store.check_session().await?;
                }
                let done = Box::pin(self.batch()).await;
                reopen_after(&self.store, done).await?;
                self.due_at = Instant::now() + BATCH_EVERY;
                asking.into_iter().for_each(|done| _ = done.send(()));
            }
        }
        Ok(())
    }
}
