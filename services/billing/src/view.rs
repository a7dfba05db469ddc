//! The state that RPCs read: the terms, and the cells that this process follows, with their stores and their work in progress.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::{mpsc, oneshot};
use trunkline_billing_rules::Terms;
use trunkline_model::vocabulary::{Cell, CompanyId};
use trunkline_runtime::health::Component;
use trunkline_runtime_host::owner_client::OwnerClient;
use trunkline_runtime_host::shared_directory::SharedDirectory;

use crate::issued::IssuerRequest;
use crate::meter::SharedMeter;
use crate::owner::lane_of;
use crate::release::Releasing;
use crate::store::Store;
use crate::terms::FoldedTerms;

/// This process's role in a cell that it has caught up with.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LedgerRole {
    Owner,
    Standby,
}

/// The current state in memory, together with the stores, which hold the history.
pub(crate) struct View {
    /// The cells of the cluster.
    pub cell_count: u32,
    /// The ledger of each open cell.
    pub stores: BTreeMap<Cell, Store>,
    /// The processes of billing, for the other cells; `None` without a cluster.
    pub peers: Option<OwnerClient>,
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
    /// The store sessions of the owners and standbys that have read their billing log. Queries use these: a store that was
    /// replaced since may lack the newest items.
    pub sessions: BTreeMap<Cell, Store>,
    /// The cells that keep the process from being ready, each with the reason. A cell that comes to a running process is not
    /// among them while it catches up.
    behind: BTreeMap<Cell, String>,
    roles: BTreeMap<Cell, LedgerRole>,
    component: Component,
}

/// A view shared by the owners and the RPCs.
#[derive(Clone)]
pub(crate) struct SharedView(Arc<Mutex<View>>);

impl SharedView {
    /// A view of `cell_count` cells, all behind.
    pub fn new(component: Component, cell_count: u32) -> Self {
        let behind = (0..cell_count).map(|cell| (Cell(cell), "starting".to_owned())).collect();
        let view = View {
            cell_count,
            stores: BTreeMap::new(),
            peers: None,
            terms: Arc::default(),
            directory: SharedDirectory::new(FoldedTerms::fold),
            meters: BTreeMap::new(),
            orders: None,
            issuer_elsewhere: false,
            releases: BTreeMap::new(),
            refreshes: BTreeMap::new(),
            sessions: BTreeMap::new(),
            behind,
            roles: BTreeMap::new(),
            component,
        };
        Self(Arc::new(Mutex::new(view)))
    }

    pub fn of_one_cell(store: Store, component: Component) -> Self {
        let view = Self::new(component, 1);
        view.lock().stores.insert(Cell(0), store);
        view
    }

    /// Locks the view. Hold it briefly, and release it before querying a store.
    pub fn lock(&self) -> MutexGuard<'_, View> {
        self.0.lock()
    }
}

impl View {
    /// Takes a cell's terms, unless another cell has read further.
    pub fn learn(&mut self, terms: &Arc<Terms>) {
        if terms.newer_than(&self.terms) {
            self.terms = Arc::clone(terms);
        }
    }

    pub fn open(&mut self, cell: Cell, store: Store) {
        self.stores.insert(cell, store);
        self.tell();
    }

    /// Marks a cell as not caught up, with the reason.
    pub fn fell_behind(&mut self, cell: Cell, reason: impl Into<String>) {
        self.roles.remove(&cell);
        self.behind.insert(cell, reason.into());
        self.tell();
    }

    /// Marks a cell as caught up. An owner has everything that existed when it started, and a standby what the owner has priced.
    pub fn caught_up(&mut self, cell: Cell, role: LedgerRole) {
        self.roles.insert(cell, role);
        self.behind.remove(&cell);
        self.tell();
    }

    /// Refuses queries about a cell whose store no longer follows the logs.
    pub fn stop_answering(&mut self, cell: Cell) {
        self.sessions.remove(&cell);
        self.roles.remove(&cell);
    }

    /// Leaves a cell to other processes.
    pub fn close(&mut self, cell: Cell) {
        self.stores.remove(&cell);
        self.meters.remove(&cell);
        self.releases.remove(&cell);
        self.refreshes.remove(&cell);
        self.stop_answering(cell);
        self.behind.remove(&cell);
        self.tell();
    }

    /// `None` unless this process has caught up with the cell.
    pub fn role(&self, cell: Cell) -> Option<LedgerRole> {
        self.roles.get(&cell).copied()
    }

    /// Without a cell, the process does not follow the terms either.
    pub fn has_cells(&self) -> bool {
        !self.roles.is_empty()
    }

    /// Asks the owner or the standby of a cell to read on. The receiver fails if this process is neither.
    pub fn refresh(&self, cell: Cell) -> oneshot::Receiver<()> {
        let (done, refreshed) = oneshot::channel();
        if let Some(reader) = self.refreshes.get(&cell) {
            let _ = reader.send(done);
        }
        refreshed
    }

    pub fn cell_of(&self, company_id: &CompanyId) -> Option<Cell> {
        self.terms.companies().find(|(it, _)| *it == company_id).map(|(_, cell)| cell)
    }

    /// The first cell that is behind, with the reason.
    pub fn behind(&self) -> Option<(Cell, &str)> {
        self.behind.first_key_value().map(|(cell, reason)| (*cell, reason.as_str()))
    }

    fn tell(&self) {
        let standing_by = self.roles.iter().filter(|(_, role)| **role == LedgerRole::Standby);
        let cells: Vec<String> = standing_by.map(|(cell, _)| lane_of(*cell)).collect();
        let opening = self.stores.keys().find(|it| !self.roles.contains_key(it));
        match (self.behind(), opening) {
            (None, Some(cell)) => self.component.ready_with(format!("folds the logs of {}", lane_of(*cell))),
            (None, None) if cells.is_empty() => self.component.ready(),
            (None, None) => self.component.ready_with(format!("stands by for {}", cells.join(", "))),
            (Some((cell, reason)), _) => self.component.not_ready(format!("cell {cell}: {reason}")),
        }
    }
}
