//! What requests to owners, and their answers, say in gRPC metadata.

use tonic::metadata::{MetadataMap, MetadataValue};
use tonic::{Request, Response, Status};
use trunkline_model::vocabulary::Cell;

/// The metadata key with which a request names the one cell that is to answer it.
const CELL_KEY: &str = "trunkline-cell";
/// The metadata key with which a service tells how many cells it has.
pub(super) const CELL_COUNT_KEY: &str = "trunkline-cell-count";
/// The metadata key that names the service which gave no answer. It stays on a status that another service passes on.
pub(super) const AWAY_KEY: &str = "trunkline-away";
/// The metadata key that marks that service as one that has never run.
pub(super) const NOT_INSTALLED_KEY: &str = "trunkline-not-installed";

pub fn select_cell<T>(request: &mut Request<T>, cell: Cell) {
    request.metadata_mut().insert(CELL_KEY, MetadataValue::from(cell.0));
}

pub fn selected_cell<T>(request: &Request<T>) -> Option<Cell> {
    number(request.metadata(), CELL_KEY).map(Cell)
}

/// Adds the number of cells to an answer, so that a client can ask each of them.
pub fn with_cell_count<T>(answer: Result<T, Status>, cell_count: u32) -> Result<Response<T>, Status> {
    let mut answer = answer.map(Response::new);
    let metadata = match &mut answer {
        Ok(response) => response.metadata_mut(),
        Err(status) => status.metadata_mut(),
    };
    metadata.insert(CELL_COUNT_KEY, MetadataValue::from(cell_count));
    answer
}

/// The service that gave no answer. It need not be the one that was asked, which may have asked another.
pub fn away_service(status: &Status) -> Option<&str> {
    status.metadata().get(AWAY_KEY)?.to_str().ok()
}

/// Whether the [`away_service`] has never run in this cluster.
pub fn not_installed(status: &Status) -> bool {
    status.metadata().contains_key(NOT_INSTALLED_KEY)
}

pub(super) fn number(metadata: &MetadataMap, key: &str) -> Option<u32> {
    metadata.get(key)?.to_str().ok()?.parse().ok()
}
