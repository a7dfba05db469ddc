//! The audit log: writes the entries of all processes into one chain, and answers queries (docs/adr/0026).
//!
//! The process that owns the directory owns the audit log too, under a lease of its own. So a log that is unavailable or damaged
//! does not block configuration changes.

mod register;
mod search;
mod service;
mod writer;

use std::sync::Arc;

use parking_lot::{Mutex, RwLock};
use tokio::sync::{mpsc, oneshot};
use tonic::Status;
use trunkline_model::facts::AuditEntry;
use trunkline_model::vocabulary::Cell;
use trunkline_runtime::grpc::{RejectionKind, status_of};

pub(crate) use self::register::Register;
pub(crate) use self::service::Auditor;
pub(crate) use self::writer::run;

/// The lease and the lane of the audit log's one writer.
const LANE: &str = "audit/0";
/// The whole audit log is in this partition.
const CELL: Cell = Cell(0);
const BATCHES_MAX: usize = 32;

/// Entries to write, and the answer when they are durable.
pub(crate) struct Batch {
    entries: Vec<AuditEntry>,
    answer: oneshot::Sender<Result<(), Status>>,
}

/// The channel to the audit writer, and its index; present while this process owns the audit log.
#[derive(Clone, Default)]
pub(crate) struct AuditDoor(Arc<Mutex<Option<Open>>>);

#[derive(Clone)]
struct Open {
    batches: mpsc::Sender<Batch>,
    register: Arc<RwLock<Register>>,
}

impl AuditDoor {
    fn open(&self, register: &Arc<RwLock<Register>>) -> mpsc::Receiver<Batch> {
        let (batches, receiver) = mpsc::channel(BATCHES_MAX);
        *self.0.lock() = Some(Open { batches, register: Arc::clone(register) });
        receiver
    }

    fn close(&self) {
        *self.0.lock() = None;
    }

    fn opened(&self) -> Result<Open, Status> {
        let open = self.0.lock().clone();
        open.ok_or_else(|| {
            let reason = "this process does not have the audit log now";
            status_of(RejectionKind::Unavailable, "AUDIT_AWAY", reason)
        })
    }

    /// Reads the register; `None` while the audit log is unavailable.
    pub(crate) fn read<T>(&self, read: impl FnOnce(&Register) -> T) -> Option<T> {
        let open = self.opened().ok()?;
        let register = open.register.read();
        Some(read(&register))
    }

    /// Has entries written; returns when they are durable.
    async fn write(&self, entries: Vec<AuditEntry>) -> Result<(), Status> {
        let away = || status_of(RejectionKind::Unavailable, "AUDIT_AWAY", "the audit log was lost meanwhile");
        let (answer, answered) = oneshot::channel();
        self.opened()?.batches.send(Batch { entries, answer }).await.map_err(|_| away())?;
        answered.await.map_err(|_| away())?
    }
}
