//! What the request handlers of the hosted services share.

use std::fmt::Display;
use std::str::FromStr;

use tonic::Status;
use trunkline_runtime::grpc::{RejectionKind, status_of};

pub fn invalid(code: &'static str, why: impl Into<String>) -> Status {
    status_of(RejectionKind::InvalidArgument, code, why)
}

pub fn id<T: FromStr<Err: Display>>(text: &str) -> Result<T, Status> {
    text.parse().map_err(|error: T::Err| invalid("MALFORMED_ID", error.to_string()))
}

/// An id, or `None` for the empty text.
pub fn optional_id<T: FromStr<Err: Display>>(text: &str) -> Result<Option<T>, Status> {
    if text.is_empty() { Ok(None) } else { id(text).map(Some) }
}

/// Runs work that reads the disk, or computes for long, on a thread that may block.
pub async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Status> + Send + 'static,
) -> Result<T, Status> {
    tokio::task::spawn_blocking(work).await.map_err(|error| Status::internal(error.to_string()))?
}
