//! The dialler: runs outbound campaigns (docs/configure/campaigns.md, ADR 0051).
//!
//! `trunkline_dialler_rules` makes every decision. `trunkline_runtime_host::cell_host` runs the cells.
//!
//! | job | file |
//! |---|---|
//! | what the host calls: fold, decide, perform | `service.rs` |
//! | a tenure's handle for requests; what the cells of a process share | `port.rs`; `context.rs` |
//! | ask the media nodes, and tick; send permits and demands | `ticks.rs`; `effects.rs` |
//! | the journal of suppressions, and the restart after a recovery | `recovery.rs` |
//! | open the numbers of calls that no campaign made; open cells for a list's filter and order | `other_calls.rs`; `sorting.rs` |
//! | compare leads with the operator's do-not-call list; undo files | `scrubbing.rs` |
//! | gRPC | `api/` |
//! | upload, import and results of lists, and do-not-call files; funnel and compliance | `lists/`; `reports/` |

mod api;
mod config;
mod context;
mod effects;
mod erasures;
mod lists;
mod moves;
mod other_calls;
mod port;
mod recovery;
mod reports;
mod scrubbing;
mod service;
mod sorting;
mod ticks;

use std::net::TcpListener;

use trunkline_dialler_api::v1::campaign_report_service_server::CampaignReportServiceServer;
use trunkline_dialler_api::v1::do_not_call_service_server::DoNotCallServiceServer;
use trunkline_dialler_api::v1::lead_list_service_server::LeadListServiceServer;
use trunkline_dialler_api::v1::operator_list_service_server::OperatorListServiceServer;
use trunkline_runtime::grpc::ServeError;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cell_host::Cells;
use trunkline_runtime_host::platform::{Platform, ServiceFuture};

use crate::api::DiallerApi;
pub use crate::config::DiallerConfig;
use crate::context::Context;
use crate::lists::ListApi;

/// Runs the dialler until shutdown: answers on `listener`, owns its share of the cells, and stands by for the others.
pub fn run(
    config: DiallerConfig,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<ServeError> {
    Box::pin(async move {
        let cells = Cells::new(Context::new(&platform), config.host(), &shutdown);
        let api = DiallerApi::new(cells.clone());
        let lists = ListApi::new(api.clone());
        let routes = api::routes(api.clone())
            .add_service(DoNotCallServiceServer::new(lists.clone()))
            .add_service(OperatorListServiceServer::new(lists.clone()))
            .add_service(LeadListServiceServer::new(lists))
            .add_service(CampaignReportServiceServer::new(api));
        cells.serve(listener, routes, &shutdown).await
    })
}
