//! The encoding of a query's rows. Rows from this process are not encoded.

use prost::Message;
use tonic::Status;
use trunkline_runtime::error_chain;

use crate::rows::RowError;

pub(crate) trait QueryRow: Sized {
    /// Processes of two releases exchange it during an upgrade, so it can only gain fields.
    type Wire: Message + Default;

    fn into_wire(self) -> Self::Wire;
    fn from_wire(wire: Self::Wire) -> Result<Self, RowError>;
}

/// Makes messages their own encoding.
macro_rules! message_rows {
    ($($message:ty),*) => {$(
        impl $crate::service::cells::QueryRow for $message {
            type Wire = Self;

            fn into_wire(self) -> Self {
                self
            }

            fn from_wire(wire: Self) -> Result<Self, $crate::rows::RowError> {
                Ok(wire)
            }
        }
    )*};
}
pub(crate) use message_rows;

message_rows!(String);

pub(super) fn decode<R: QueryRow>(bytes: &[u8]) -> Result<R, Status> {
    R::Wire::decode(bytes).map_err(RowError::from).and_then(R::from_wire).map_err(|error| {
        tracing::error!(error = error_chain(&error), "could not decode the answer of another process");
        Status::internal("the report could not be made")
    })
}
