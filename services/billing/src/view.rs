//! What answers come from: the store, the terms, the agents' engagements, and the cells that have not caught up.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard};
use tokio::sync::mpsc;
use trunkline_billing_rules::{Ledger, Terms, going_on};
use trunkline_model::vocabulary::{Cell, CompanyId, Timestamp};
use trunkline_runtime::health::Component;

use crate::engagements::SharedEngagements;
use crate::issued::IssuerRequest;
use crate::release::Releasing;
use crate::store::Store;

/// What is in memory of the present, beside the store, which has the past.
pub(crate) struct View {
    /// The ledger and all documents.
    pub store: Store,
    /// As far as the owner who read the directory last.
    pub terms: Arc<Terms>,
    /// The agents' engagements in each cell.
    pub engagements: BTreeMap<Cell, SharedEngagements>,
    /// Where the issuer takes orders, while it does.
    pub orders: Option<mpsc::Sender<IssuerRequest>>,
    /// Where the owner of each cell takes decisions about suspended work, while it does.
    pub releases: BTreeMap<Cell, mpsc::Sender<Releasing>>,
    /// Why a cell is not caught up; absent when it is.
    behind: BTreeMap<Cell, String>,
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
            engagements: BTreeMap::new(),
            orders: None,
            releases: BTreeMap::new(),
            behind,
            component,
        };
        Self(Arc::new(Mutex::new(view)))
    }

    /// The view, alone, for a moment. The store is asked without it.
    pub fn lock(&self) -> MutexGuard<'_, View> {
        self.0.lock()
    }
}

impl View {
    /// The work for a company that goes on at `now`, as a book of its own behind the ledger.
    pub fn going_on(&self, company_id: &CompanyId, now: Timestamp) -> Ledger {
        let engagements: Vec<_> = self.engagements.values().map(SharedEngagements::lock).collect();
        going_on(&self.terms, engagements.iter().map(|it| &**it), company_id, now)
    }

    /// A cell is behind, and why.
    pub fn fell_behind(&mut self, cell: Cell, reason: impl Into<String>) {
        self.behind.insert(cell, reason.into());
        self.tell();
    }

    /// A cell has everything that was there when its owner began.
    pub fn caught_up(&mut self, cell: Cell) {
        self.behind.remove(&cell);
        self.tell();
    }

    /// The first cell that is behind, with the reason.
    pub fn behind(&self) -> Option<(Cell, &str)> {
        self.behind.first_key_value().map(|(cell, reason)| (*cell, reason.as_str()))
    }

    fn tell(&self) {
        match self.behind() {
            None => self.component.ready(),
            Some((cell, reason)) => self.component.not_ready(format!("cell {cell}: {reason}")),
        }
    }
}
