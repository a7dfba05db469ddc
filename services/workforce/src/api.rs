//! The gRPC services, and what they share.

use std::fmt::Display;
use std::str::FromStr;

use tonic::Status;
use tonic::service::Routes;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_workforce_api::v1::forecast_service_server::ForecastServiceServer;
use trunkline_workforce_api::v1::what_if_service_server::WhatIfServiceServer;

use crate::forecast::{ForecastApi, WhatIfApi};
use crate::service::Context;

pub(crate) fn routes(context: &Context) -> Routes {
    crate::roster::add_routes(Routes::default(), context)
        .add_service(ForecastServiceServer::new(ForecastApi(context.clone())))
        .add_service(WhatIfServiceServer::new(WhatIfApi::new(context.clone())))
}

pub(crate) fn invalid(code: &'static str, why: impl Into<String>) -> Status {
    status_of(RejectionKind::InvalidArgument, code, why)
}

pub(crate) fn id<T: FromStr<Err: Display>>(text: &str) -> Result<T, Status> {
    text.parse().map_err(|error: T::Err| invalid("MALFORMED_ID", error.to_string()))
}
