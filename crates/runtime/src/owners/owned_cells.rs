//! The cells that a process owns or stands by for, and the readiness that follows from them.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use tonic::Status;
use trunkline_model::vocabulary::Cell;

use crate::health::Component;
use crate::host::owner::IdleReason;
use crate::owners::not_owned;

/// The role of a process in each cell. `P` is the handle through which requests reach an owner.
pub struct OwnedCells<P> {
    service: &'static str,
    health: Component,
    roles: Mutex<BTreeMap<Cell, CellState<P>>>,
}

enum CellState<P> {
    NotReady(String),
    Standby(String),
    Owner(P),
}

/// Keeps a cell among the owned ones until it is dropped.
pub struct CellOwnership<'a, P: Clone>(&'a OwnedCells<P>, Cell);

impl<P: Clone> Drop for CellOwnership<'_, P> {
    fn drop(&mut self) {
        self.0.not_ready(self.1, format!("no longer owns {}/{}", self.0.service, self.1));
    }
}

impl<P: Clone> OwnedCells<P> {
    /// No cells yet. `service` is the first part of the leases' names.
    pub fn new(service: &'static str, health: Component) -> Self {
        Self { service, health, roles: Mutex::default() }
    }

    /// Sends a cell's requests to `port`.
    pub fn own(&self, cell: Cell, port: P) -> CellOwnership<'_, P> {
        self.set(cell, CellState::Owner(port));
        CellOwnership(self, cell)
    }

    /// The process can neither own the cell nor stand by for it.
    pub fn not_ready(&self, cell: Cell, reason: String) {
        self.set(cell, CellState::NotReady(reason));
    }

    /// The process does not own the cell.
    pub fn idle(&self, cell: Cell, reason: IdleReason) {
        match reason {
            IdleReason::NotReady(reason) => self.not_ready(cell, reason),
            IdleReason::OwnedElsewhere { .. } => {
                self.set(cell, CellState::Standby(format!("stands by: {reason}")))
            }
        }
    }

    /// A cell that is not ready speaks for all, and then one that stands by.
    fn set(&self, cell: Cell, role: CellState<P>) {
        let mut roles = self.roles.lock();
        roles.insert(cell, role);
        let rank = |role: &&CellState<P>| match role {
            CellState::NotReady(_) => 0,
            CellState::Standby(_) => 1,
            CellState::Owner(_) => 2,
        };
        match roles.values().min_by_key(rank) {
            Some(CellState::NotReady(reason)) => self.health.not_ready(reason),
            Some(CellState::Standby(remark)) => self.health.ready_with(remark),
            Some(CellState::Owner(_)) | None => self.health.ready(),
        }
    }

    /// The ports of all cells that this process owns.
    pub fn ports(&self) -> Vec<P> {
        let roles = self.roles.lock();
        roles
            .values()
            .filter_map(|role| if let CellState::Owner(port) = role { Some(port.clone()) } else { None })
            .collect()
    }

    /// The port of a cell.
    ///
    /// # Errors
    /// When this process does not own the cell.
    pub fn port(&self, cell: Cell) -> Result<P, Status> {
        match self.roles.lock().get(&cell) {
            Some(CellState::Owner(port)) => Ok(port.clone()),
            _ => Err(not_owned()),
        }
    }
}
