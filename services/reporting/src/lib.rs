//! Reporting: interval cells, contact records, timesheets and live counts, folded from all logs.
//!
//! Each cell has its live state in memory ([`book`]), and its history on disk ([`mod@store`]). The store is disposable: deleting it
//! costs only the time of a rebuild. Any number of processes may run reporting. They share the cells ([`cells`]), and each answers any
//! request, with what it lacks from the others. The owner of a cell writes its reports log ([`publisher`]).

mod book;
mod call_state;
mod catch_up;
mod cells;
mod config;
mod configuration;
mod desks;
mod exports;
mod fact_lines;
mod folds;
mod follow;
pub mod history;
mod hosting;
mod open_books;
mod privacy;
mod publisher;
mod rebuild;
mod rows;
mod service;
mod setup_support;
mod store;
mod story;
mod summary;
mod unsplit;

use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use futures::FutureExt as _;
use tonic::service::Routes;
use tonic::{Request, Response, Status};
use trunkline_model::vocabulary::{Cell, Millis};
use trunkline_proto::stores::v1::store_service_server::StoreServiceServer;
use trunkline_reporting_api::v1::activity_span_service_server::ActivitySpanServiceServer;
use trunkline_reporting_api::v1::cell_report_service_server::CellReportServiceServer;
use trunkline_reporting_api::v1::contact_cost_service_server::ContactCostServiceServer;
use trunkline_reporting_api::v1::demand_service_server::DemandServiceServer;
use trunkline_reporting_api::v1::intraday_service_server::IntradayServiceServer;
use trunkline_reporting_api::v1::privacy_service_server::PrivacyServiceServer;
use trunkline_reporting_api::v1::report_store_service_server::{
    ReportStoreService, ReportStoreServiceServer,
};
use trunkline_reporting_api::v1::reported_work_service_server::ReportedWorkServiceServer;
use trunkline_reporting_api::v1::reporting_service_server::ReportingServiceServer;
use trunkline_reporting_api::v1::script_service_server::ScriptServiceServer;
use trunkline_reporting_api::v1::setup_support_service_server::SetupSupportServiceServer;
use trunkline_reporting_api::v1::{RebuildReportStoreRequest, RebuildReportStoreResponse};
use trunkline_runtime::grpc::ServeError;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::database::admin::DatabaseAdmin;
use trunkline_runtime_host::placement::Placement;
use trunkline_runtime_host::platform::{Platform, ServiceFuture};
use trunkline_runtime_log::LogError;

use crate::cells::ReportingCells;
pub use crate::config::ReportingConfig;
use crate::configuration::SharedConfiguration;
pub use crate::exports::ExportsConfig;
use crate::open_books::OpenBooks;
use crate::privacy::PrivacyApi;
use crate::publisher::{Publishing, Revisions};
use crate::service::{ReportingApi, ScriptApi};
use crate::setup_support::SetupSupportApi;
use crate::store::DatabaseError;
pub use crate::summary::summary_of_file;

/// How long a cell's lease lasts without renewal. No request waits for it, because a standby answers too.
const LEASE_TTL: Millis = Millis::from_secs(15);
/// The report store of cell 0, in a data directory.
pub const STORE_FILE: &str = "reporting/store.redb";
/// The published figures, in a data directory.
pub const PUBLISHED_FILE: &str = "reporting/published.redb";

/// The report store of a cell.
pub fn store_path(data_dir: &Path, cell: Cell) -> PathBuf {
    data_dir.join(if cell == Cell(0) {
        STORE_FILE.to_owned()
    } else {
        format!("reporting/store-{cell}.redb")
    })
}

/// Why reporting stopped without a shutdown request.
#[derive(Debug, thiserror::Error)]
pub enum ReportingError {
    #[error("could not keep the report store")]
    Store(#[from] DatabaseError),
    /// A log's end position cannot be read.
    #[error("could not look at a log")]
    Log(#[from] LogError),
    #[error("could not keep exports")]
    Exports(#[from] exports::ExportStoreError),
    #[error("could not serve reports")]
    Serve(#[from] ServeError),
    #[error("could not finish a blocking task")]
    Task(#[from] tokio::task::JoinError),
}

/// Runs reporting until shutdown: answers on `listener`, folds the logs of its cells, stores as it goes.
///
/// Ready once each of their partitions was folded up to the end it had at the start.
pub fn run(
    config: ReportingConfig,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<ReportingError> {
    Box::pin(async move {
        let platform = platform.for_service("reporting");
        // Keeps the process unready until the cells report.
        platform.health.component("reporting");
        let (dir, published) = (platform.data_dir.join("reporting"), platform.data_dir.join(PUBLISHED_FILE));
        let published = hosting::blocking(move || {
            // The store of releases before redb; the logs have everything that was in it.
            let _ = std::fs::remove_dir_all(dir.join("state"));
            Revisions::open(&published)
        });
        let published = publisher::up_to_date(&platform.log, published.await?).await?;
        let address = listener.local_addr().map_err(ServeError::Listen)?;
        let books = OpenBooks::new(SharedConfiguration::follow(&platform, &shutdown));
        let reports = ReportingApi::new(books.clone(), &platform, address, published.clone(), &shutdown);
        Box::pin(unsplit::begin(&platform, &config, &reports, &shutdown)).await?;
        let cells = ReportingCells {
            platform: platform.clone(),
            config: config.clone(),
            reports: reports.clone(),
            publishing: Publishing::begin(&platform, &shutdown, &published),
            placement: placement(&platform, &config, address, &shutdown),
            shutdown: shutdown.clone(),
            served: Shutdown::new(),
        };
        let hosted = Box::pin(cells.run());

        let source = Arc::new(exports::ReportSource::new(reports.never_stale()));
        let (exports, files, mail) = exports::start(&config.exports, source, &platform, &shutdown).await?;
        let audit = platform.audit_trail("privacy", &shutdown);
        let privacy = PrivacyApi::new(reports.never_stale(), files, audit, &platform);
        if platform.keys.is_configured() {
            shutdown.spawn_endless("reporting/privacy", privacy.clone().maintain());
        }
        let admin = summary::admin(&platform, books, published);
        let costs = exports::ContactCostApi::new(reports.clone(), &platform, &shutdown);
        let routes = Routes::new(ReportingServiceServer::new(reports.clone()))
            .add_service(ScriptServiceServer::new(ScriptApi::new(reports.clone(), &platform)))
            .add_service(CellReportServiceServer::new(reports.clone()))
            .add_service(ActivitySpanServiceServer::new(reports.clone()))
            .add_service(ReportedWorkServiceServer::new(reports.clone()))
            .add_service(ContactCostServiceServer::new(costs))
            .add_service(DemandServiceServer::new(reports.clone()))
            .add_service(IntradayServiceServer::new(reports.with_workforce(&platform)))
            .add_service(PrivacyServiceServer::new(privacy))
            .add_service(StoreServiceServer::new(admin.clone()))
            .add_service(ReportStoreServiceServer::new(RebuildApi(admin)))
            .add_service(SetupSupportServiceServer::new(SetupSupportApi {
                keys: platform.keys.clone(),
                mail,
            }))
            .add_service(exports);
        let routes = platform.audit_direct_calls("reporting", routes, &shutdown);
        let serving = platform.serve(listener, routes, &shutdown).inspect(|_| cells.served.begin());
        tokio::try_join!(serving, hosted.map(Ok))?;
        Ok(())
    })
}

fn placement(
    platform: &Platform,
    config: &ReportingConfig,
    address: SocketAddr,
    shutdown: &Shutdown,
) -> Option<Placement> {
    // Processes that listen on all interfaces cannot find each other by their leases.
    let fixed = address.ip().is_unspecified() || !config.cells.is_empty();
    let (only, address) = (config.cells.iter().copied().map(Cell).collect(), address.to_string());
    (!platform.endpoints.agent_state.is_empty()).then(|| match fixed {
        true => Placement::join_for(platform, "reports", only, &address, LEASE_TTL, shutdown),
        false => Placement::join(platform, "reports", &address, LEASE_TTL, shutdown),
    })
}

struct RebuildApi(DatabaseAdmin);

#[tonic::async_trait]
impl ReportStoreService for RebuildApi {
    async fn rebuild_report_store(
        &self,
        _: Request<RebuildReportStoreRequest>,
    ) -> Result<Response<RebuildReportStoreResponse>, Status> {
        self.0.rebuild().await.map(|()| Response::new(RebuildReportStoreResponse {}))
    }
}
