//! The gRPC services, and what they share.

use std::fmt::Display;
use std::str::FromStr;
use std::sync::Arc;

use tonic::Status;
use tonic::service::Routes;
use trunkline_runtime::grpc::{RejectionKind, status_of};

use crate::context::Context;

pub(crate) fn routes(context: &Arc<Context>) -> Routes {
    let routes = Routes::default();
    routes
}

pub(crate) fn invalid(code: &'static str, why: impl Into<String>) -> Status {
    status_of(RejectionKind::InvalidArgument, code, why)
}

pub(crate) fn id<T: FromStr<Err: Display>>(text: &str) -> Result<T, Status> {
    text.parse().map_err(|error: T::Err| invalid("MALFORMED_ID", error.to_string()))
}
