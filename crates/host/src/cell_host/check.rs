//! Answers `trunkline verify` for the rows of a process. They have no totals to compare, so their pages are checked.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use futures::stream::Empty;
use parking_lot::Mutex;
use tonic::{Request, Response, Status};
use trunkline_model::vocabulary::{Cell, NodeId};
use trunkline_proto::stores::v1::store_service_server::StoreService;
use trunkline_proto::stores::v1::{
    GetStoreRequest, GetStoreResponse, ListStoreTotalsRequest, ListStoreTotalsResponse,
};

use super::rows::RowDatabase;
use crate::database::admin::DatabaseFailure;
use crate::database::host::HostedDatabase;

/// Cheap to clone.
#[derive(Clone)]
pub(super) struct RowCheck {
    node_id: NodeId,
    cells: Arc<Mutex<BTreeMap<Cell, Weak<HostedDatabase<RowDatabase>>>>>,
}

impl RowCheck {
    pub fn new(node_id: NodeId) -> Self {
        Self { node_id, cells: Arc::default() }
    }

    pub fn add(&self, cell: Cell, rows: &Arc<HostedDatabase<RowDatabase>>) {
        self.cells.lock().insert(cell, Arc::downgrade(rows));
    }

    /// Returns whether the cell had been open.
    pub fn remove(&self, cell: Cell) -> bool {
        self.cells.lock().remove(&cell).is_some()
    }
}

#[tonic::async_trait]
impl StoreService for RowCheck {
    type ListStoreTotalsStream = Empty<Result<ListStoreTotalsResponse, Status>>;

    async fn get_store(&self, _: Request<GetStoreRequest>) -> Result<Response<GetStoreResponse>, Status> {
        Ok(Response::new(GetStoreResponse { node_id: self.node_id.to_string(), rebuilding: false }))
    }

    async fn list_store_totals(
        &self,
        _: Request<ListStoreTotalsRequest>,
    ) -> Result<Response<Self::ListStoreTotalsStream>, Status> {
        let cells = self.cells.lock().clone();
        for (cell, rows) in cells {
            let closed = || DatabaseFailure::Unavailable(format!("the rows of cell {cell} are not open"));
            Box::pin(rows.upgrade().ok_or_else(closed)?.check()).await.map_err(DatabaseFailure::from)?;
        }
        Ok(Response::new(futures::stream::empty()))
    }
}
