//! Workforce management: forecasts, rosters, absences and adherence (docs/use/planner.md, ADR 0056).
//!
//! `trunkline_workforce_rules` makes every decision. Staff groups span cells, so one process owns all of them under the lease
//! `workforce/0`, and the others stand by. No call waits for this service.
//!
//! | job | file |
//! |---|---|
//! | what the host calls: fold and decide; how requests read and decide | `service.rs` |
//! | forecasts, staffing and what-if | `forecast/` |
//! | rosters, requests and adherence; the solver's runs | `roster/` |
//! | the gRPC services | `api.rs` |

mod api;
mod config;
mod forecast;
mod roster;
mod service;

use std::net::TcpListener;

use trunkline_runtime::grpc::ServeError;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cell_host::Cells;
use trunkline_runtime_host::platform::{Platform, ServiceFuture};

pub use crate::config::WorkforceConfig;
use crate::service::{Context, Workforce};

/// Runs workforce until shutdown: answers on `listener`, and owns the log or stands by for it.
pub fn run(
    config: WorkforceConfig,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<ServeError> {
    Box::pin(async move {
        let cells = Cells::new(Workforce::new(&platform), config.host(), &shutdown);
        cells.serve(listener, api::routes(&Context(cells.clone())), &shutdown).await
    })
}
