//! The gRPC services, and what they share.

use std::fmt::Display;
use std::str::FromStr;
use std::sync::Arc;

use tonic::Status;
use tonic::service::Routes;
use trunkline_proto::workforce::v1::forecast_service_server::ForecastServiceServer;
use trunkline_proto::workforce::v1::what_if_service_server::WhatIfServiceServer;
use trunkline_runtime::grpc::{RejectionKind, status_of};

use crate::context::Context;
use crate::forecast::{ForecastApi, WhatIfApi};

pub(crate) fn routes(context: &Arc<Context>) -> Routes {
    crate::roster::add_routes(Routes::default(), context)
        .add_service(ForecastServiceServer::new(ForecastApi(Arc::clone(context))))
        .add_service(WhatIfServiceServer::new(WhatIfApi::new(Arc::clone(context))))
}

pub(crate) fn invalid(code: &'static str, why: impl Into<String>) -> Status {
    status_of(RejectionKind::InvalidArgument, code, why)
}

pub(crate) fn id<T: FromStr<Err: Display>>(text: &str) -> Result<T, Status> {
    text.parse().map_err(|error: T::Err| invalid("MALFORMED_ID", error.to_string()))
}
