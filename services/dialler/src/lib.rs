//! The dialler: runs outbound campaigns (docs/campaigns.md, docs/calling-rules.md, ADR 0051).
//!
//! `trunkline_dialler_rules` makes every decision. One task owns a cell or stands by for it.
//!
//! | job | file |
//! |---|---|
//! | follow the logs; decide, append and reply | `owner.rs` |
//! | a tenure's handle for requests; what the cells of a process share | `port.rs`; `context.rs` |
//! | ask the media nodes, and tick; send permits and demands | `ticks.rs`; `effects.rs` |
//! | gRPC | `api/` |
//! | upload, import and results of lists; funnel and compliance | `lists/`; `reports/` |

mod api;
mod config;
mod context;
mod effects;
mod lists;
mod owner;
mod port;
mod reports;
mod ticks;

use std::net::TcpListener;
use std::sync::Arc;

use trunkline_model::vocabulary::{Cell, LogName, Millis};
use trunkline_proto::dialler::v1::campaign_report_service_server::CampaignReportServiceServer;
use trunkline_proto::dialler::v1::lead_list_service_server::LeadListServiceServer;
use trunkline_runtime::grpc::ServeError;
use trunkline_runtime::host::cells::each_cell;
use trunkline_runtime::host::placement::Placement;
use trunkline_runtime::host::projection::ProjectionHost;
use trunkline_runtime::owners::owned_cells::OwnedCells;
use trunkline_runtime::platform::{Platform, ServiceFuture};
use trunkline_runtime::shutdown::Shutdown;

use crate::api::DiallerApi;
pub use crate::config::DiallerConfig;
use crate::context::Context;
use crate::lists::ListApi;
use crate::reports::ReportApi;

/// Runs the dialler until shutdown: answers on `listener`, owns its share of the cells, and stands by for the others.
///
/// # Errors
/// When gRPC cannot be served.
pub fn run(
    config: DiallerConfig,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<ServeError> {
    Box::pin(async move {
        let platform = platform.for_service("dialler");
        let address = listener.local_addr().map_err(ServeError::Listen)?.to_string();
        let ttl = Millis(config.lease_ttl_ms);
        let context = Arc::new(Context::new(config, platform.clone()));
        let cells = Arc::new(OwnedCells::new("dialler", platform.health.component("dialler")));
        let directory = ProjectionHost {
            log: platform.log.clone(),
            sources: vec![(LogName::Directory, Cell(0))],
            state: context.directory.clone(),
            component: context.directory_health.clone(),
            shutdown: shutdown.clone(),
        };
        shutdown.spawn("dialler/directory", directory.run_retrying());
        let placement = Placement::join(&platform, "dialler", &address, ttl, &shutdown);
        each_cell(&platform.log, &shutdown, {
            let (context, cells, group) = (Arc::clone(&context), Arc::clone(&cells), shutdown.clone());
            move |cell| {
                cells.not_ready(cell, "starting".to_owned());
                let (context, cells, placement) =
                    (Arc::clone(&context), Arc::clone(&cells), placement.clone());
                group.spawn("dialler/owner", async move {
                    let idle = |reason| cells.idle(cell, reason);
                    let stand_by = || Box::pin(owner::stand_by(&context, cell));
                    let tenure =
                        |grant, follower| Box::pin(owner::own(&context, &cells, cell, grant, follower));
                    Box::pin(placement.hold(cell, idle, stand_by, tenure)).await;
                });
            }
        });
        let api = DiallerApi::new(context, cells);
        let routes = api::routes(api.clone())
            .add_service(LeadListServiceServer::new(ListApi::new(api.clone())))
            .add_service(CampaignReportServiceServer::new(ReportApi(api)));
        platform.serve(listener, routes, &shutdown).await
    })
}
