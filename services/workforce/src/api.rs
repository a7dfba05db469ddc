//! The gRPC services, and what they share.

use tonic::service::Routes;
pub(crate) use trunkline_runtime_host::cell_host::request::{blocking, id, invalid, optional_id};
use trunkline_workforce_api::v1::forecast_service_server::ForecastServiceServer;
use trunkline_workforce_api::v1::interval_import_service_server::IntervalImportServiceServer;
use trunkline_workforce_api::v1::what_if_service_server::WhatIfServiceServer;

use crate::forecast::{ForecastApi, ImportApi, WhatIfApi};
use crate::service::Context;

/// More than the largest file, so that the message which refuses one names the limit.
const IMPORT_BYTES_MAX: usize = 16 << 20;

pub(crate) type Answer<T> = Result<tonic::Response<T>, tonic::Status>;

pub(crate) fn routes(context: &Context) -> Routes {
    crate::roster::add_routes(Routes::default(), context)
        .add_service(ForecastServiceServer::new(ForecastApi(context.clone())))
        .add_service(
            IntervalImportServiceServer::new(ImportApi::new(context.clone()))
                .max_decoding_message_size(IMPORT_BYTES_MAX),
        )
        .add_service(WhatIfServiceServer::new(WhatIfApi::new(context.clone())))
}
