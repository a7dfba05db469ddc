//! Workforce management: forecasts, rosters, absences and adherence (docs/rosters.md, ADR 0056).
//!
//! `trunkline_workforce_rules` makes every decision. Staff groups span cells, so one process owns all of them under the lease
//! `workforce/0`, and the others stand by. No call waits for this service.
//!
//! | job | file |
//! |---|---|
//! | fold the log; decide, append and reply | `owner.rs` |
//! | what requests read, and their way to the owner | `context.rs` |
//! | forecasts, staffing and what-if | `forecast/` |
//! | rosters, requests and adherence; the solver's runs | `roster/` |
//! | the gRPC services | `api.rs` |

mod api;
mod config;
mod context;
mod forecast;
mod owner;
mod roster;

use std::net::TcpListener;
use std::sync::Arc;

use trunkline_model::vocabulary::{Cell, LogName, Millis};
use trunkline_runtime::grpc::ServeError;
use trunkline_runtime::host::projection::ProjectionHost;
use trunkline_runtime::platform::{Platform, ServiceFuture};
use trunkline_runtime::shutdown::Shutdown;

pub use crate::config::WorkforceConfig;
use crate::context::Context;

/// Runs workforce until shutdown: answers on `listener`, and owns the log or stands by for it.
///
/// # Errors
/// When gRPC cannot be served.
pub fn run(
    config: WorkforceConfig,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<ServeError> {
    Box::pin(async move {
        let platform = platform.for_service("workforce");
        let address = listener.local_addr().map_err(ServeError::Listen)?.to_string();
        let context = Arc::new(Context::new(platform.clone()));
        let directory = ProjectionHost {
            log: platform.log.clone(),
            sources: vec![(LogName::Directory, Cell(0))],
            state: context.directory.clone(),
            component: context.directory_health.clone(),
            shutdown: shutdown.clone(),
        };
        shutdown.spawn("workforce/directory", directory.run_retrying());
        let ttl = Millis(config.lease_ttl_ms);
        shutdown.spawn("workforce/owner", owner::run(Arc::clone(&context), address, ttl, shutdown.clone()));
        platform.serve(listener, api::routes(&context), &shutdown).await
    })
}
