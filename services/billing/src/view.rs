//! The state that RPCs read: the store, the terms, the work in progress, and the cells that have not caught up.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::{mpsc, oneshot};
use trunkline_billing_rules::{Ledger, Terms, going_on};
use trunkline_model::vocabulary::{Cell, CompanyId, Timestamp};
use trunkline_runtime::health::Component;
use trunkline_runtime_host::shared_directory::SharedDirectory;

use crate::issued::IssuerRequest;
use crate::meter::SharedMeter;
use crate::release::Releasing;
use crate::store::Store;
use crate::terms::FoldedTerms;

/// The current state in memory, together with the store, which holds the history.
pub(crate) struct View {
    /// The ledger and all documents.
    pub store: Store,
    /// The terms, from the cell that has read the directory furthest.
    pub terms: Arc<Terms>,
    pub directory: SharedDirectory<FoldedTerms>,
    pub meters: BTreeMap<Cell, SharedMeter>,
    /// Command channel of the issuer; `None` unless it runs in this process.
    pub orders: Option<mpsc::Sender<IssuerRequest>>,
    /// Whether another process is the issuer.
    pub issuer_elsewhere: bool,
    /// Channels for decisions about suspended work, one for each cell whose owner is running.
    pub releases: BTreeMap<Cell, mpsc::Sender<Releasing>>,
    /// Channels that make the owner or the standby of a cell read to the ends of its logs, and then answer.
    pub refreshes: BTreeMap<Cell, mpsc::UnboundedSender<oneshot::Sender<()>>>,
    /// Why a cell is not caught up; absent when it is.
    behind: BTreeMap<Cell, String>,
    /// The cells that have caught up with an owner in another process.
    standing_by: BTreeSet<Cell>,
    component: Component,
}

/// A view shared by the owners and the RPCs.
#[derive(Clone)]
pub(crate) struct SharedView(Arc<Mutex<View>>);

impl SharedView {
    /// A view of `cell_count` cells, all behind.
    pub fn new(store: Store, component: Component, cell_count: u32) -> Self {
        let behind = (0..cell_count).map(|cell| (Cell(cell), "starting".to_owned())).collect();
        let view = View {
            store,
            terms: Arc::default(),
            directory: SharedDirectory::new(FoldedTerms::fold),
            meters: BTreeMap::new(),
            orders: None,
            issuer_elsewhere: false,
            standing_by: BTreeSet::new(),
            releases: BTreeMap::new(),
            refreshes: BTreeMap::new(),
            behind,
            component,
        };
        Self(Arc::new(Mutex::new(view)))
    }

    /// Locks the view. Hold it briefly, and release it before querying the store.
    pub fn lock(&self) -> MutexGuard<'_, View> {
        self.0.lock()
    }
}

impl View {
    /// A company's work in progress at `now`, as a separate book that follows the ledger.
    pub fn going_on(&self, company_id: &CompanyId, now: Timestamp) -> Ledger {
        going_on(&self.terms, self.meters.values().flat_map(|it| it.sessions(now)), company_id)
    }

    /// Takes a cell's terms, unless another cell has read further.
    pub fn learn(&mut self, terms: &Arc<Terms>) {
        if terms.newer_than(&self.terms) {
            self.terms = Arc::clone(terms);
        }
    }

    /// Marks a cell as not caught up, with the reason.
    pub fn fell_behind(&mut self, cell: Cell, reason: impl Into<String>) {
        self.behind.insert(cell, reason.into());
        self.tell();
    }

    /// Marks a cell as caught up: it has everything that existed when its owner started.
    pub fn caught_up(&mut self, cell: Cell) {
        self.standing_by.remove(&cell);
        self.behind.remove(&cell);
        self.tell();
    }

    /// Marks a cell as caught up with its owner in another process.
    pub fn stands_by(&mut self, cell: Cell) {
        self.standing_by.insert(cell);
        self.behind.remove(&cell);
        self.tell();
    }

    /// Whether another process owns a company's cell.
    pub fn stands_by_for(&self, company_id: &CompanyId) -> bool {
        self.cell_of(company_id).is_some_and(|it| self.standing_by.contains(&it))
    }

    /// Asks the owner or the standby of a company's cell to read on. `None` if this process has been neither.
    pub fn refresh(&self, company_id: &CompanyId) -> Option<oneshot::Receiver<()>> {
        let (done, refreshed) = oneshot::channel();
        // A reader that has stopped drops `done`, which the receiver sees.
        let _ = self.refreshes.get(&self.cell_of(company_id)?)?.send(done);
        Some(refreshed)
    }

    fn cell_of(&self, company_id: &CompanyId) -> Option<Cell> {
        self.terms.companies().find(|(it, _)| *it == company_id).map(|(_, cell)| cell)
    }

    /// The first cell that is behind, with the reason.
    pub fn behind(&self) -> Option<(Cell, &str)> {
        self.behind.first_key_value().map(|(cell, reason)| (*cell, reason.as_str()))
    }

    fn tell(&self) {
        match self.behind() {
            None if self.standing_by.is_empty() => self.component.ready(),
            None => {
                let cells: Vec<String> =
                    self.standing_by.iter().map(|cell| format!("billing/{cell}")).collect();
                self.component.ready_with(format!("stands by for {}", cells.join(", ")));
            }
            Some((cell, reason)) => self.component.not_ready(format!("cell {cell}: {reason}")),
        }
    }
}
