//! Reporting: interval cells, contact records, timesheets and live counts, folded from all logs.
//!
//! Live state is in memory ([`book`]), and history on disk ([`mod@store`]). The store is disposable: deleting it costs only the
//! time of a rebuild. Any number of processes may run reporting. They share the cells: the owner of a cell gets its requests
//! from the gateway, and writes its reports log ([`publisher`]).

mod book;
mod call_state;
mod catch_up;
mod config;
mod desks;
mod exports;
mod fact_lines;
mod folds;
mod follow;
pub mod history;
mod hosting;
mod privacy;
mod publisher;
mod rebuild;
mod rows;
mod service;
mod setup_support;
mod store;
mod story;
mod summary;

use std::net::TcpListener;
use std::sync::Arc;

use parking_lot::Mutex;
use tonic::service::Routes;
use tonic::{Request, Response, Status};
use trunkline_proto::stores::v1::store_service_server::StoreServiceServer;
use trunkline_reporting_api::v1::activity_span_service_server::ActivitySpanServiceServer;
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
use trunkline_runtime_host::database::rebuild_path;
use trunkline_runtime_host::platform::{Platform, ServiceFuture};
use trunkline_runtime_log::history::recoveries;
use trunkline_runtime_log::{LogError, SharedLog};

use crate::book::ReportState;
use crate::catch_up::CatchUp;
pub use crate::config::ReportingConfig;
pub use crate::exports::ExportsConfig;
use crate::folds::{Folds, partitions};
use crate::follow::SharedBook;
use crate::hosting::{ActiveStore, HostedReports};
use crate::privacy::PrivacyApi;
use crate::publisher::Revisions;
use crate::service::{ReportingApi, ScriptApi};
use crate::setup_support::SetupSupportApi;
use crate::store::{DatabaseError, ReportSchema, Store};
use crate::summary::ServedReports;
pub use crate::summary::summary_of_file;

/// The report store, in a data directory.
pub const STORE_FILE: &str = "reporting/store.redb";
/// The published figures, in a data directory.
pub const PUBLISHED_FILE: &str = "reporting/published.redb";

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

/// Runs reporting until shutdown: answers on `listener`, folds every partition of every log, stores as it goes.
///
/// Ready once every partition was folded up to the end it had at the start.
pub fn run(
    config: ReportingConfig,
    listener: TcpListener,
    platform: Platform,
    shutdown: Shutdown,
) -> ServiceFuture<ReportingError> {
    Box::pin(async move {
        let platform = platform.for_service("reporting");
        let component = platform.health.component("reporting");
        let dir = platform.data_dir.join("reporting");
        let path = platform.data_dir.join(STORE_FILE);
        let host = hosting::host(&platform, &config, &shutdown, path.clone()).await;
        let (opened, published) = (path.clone(), platform.data_dir.join(PUBLISHED_FILE));
        let (published, (store, book)) = tokio::task::spawn_blocking(move || {
            // The store of releases before redb; the logs have everything that was in it.
            let _ = std::fs::remove_dir_all(dir.join("state"));
            let published = Revisions::open(&published)?;
            Ok::<_, DatabaseError>((published, Store::open_or_quarantine(&opened)?))
        })
        .await??;
        let published = publisher::up_to_date(&platform.log, &config, published).await?;
        let (store, mut book) = up_to_date(&platform.log, &config, store, book).await?;
        // A book that starts empty answers nothing until it has caught up.
        let anew = book.watermarks.is_empty();
        let rebuilt = rebuild_path(&path);
        if anew {
            let _ = std::fs::remove_file(rebuilt);
        } else if rebuilt.exists() {
            // An earlier process began a rebuild.
            store.file.rebuild().request();
        }
        let partitions = partitions(&platform.log, &config);
        book.follow(partitions.iter().copied());
        let book = SharedBook::new(book);
        let catch_up = CatchUp::new(component.clone(), partitions);
        let folds = Folds::begin(&platform, &config, &shutdown, &book, &catch_up);

        let address = listener.local_addr().map_err(ServeError::Listen)?.to_string();
        let figures = Arc::new(book.clone());
        publisher::begin(&platform, &config, &shutdown, &address, figures, &component, &published);
        let (log, clock) = (platform.log.clone(), platform.clock.clone());
        let awaited = anew.then(|| catch_up.clone());
        let served = ServedReports { book: book.clone(), published: published.clone() };
        let reports =
            ReportingApi::new(book.clone(), log, &platform, clock, config.clone(), published, awaited);
        let source =
            Arc::new(exports::ReportSource::new(reports.clone(), book.clone(), platform.clock.clone()));
        let (exports, files, mail) =
            exports::start(&config.exports, source, &platform, component.clone(), &shutdown).await?;
        let audit = platform.audit_trail("privacy", &shutdown);
        let privacy = PrivacyApi::new(reports.clone(), files, audit, &platform);
        if platform.keys.is_configured() {
            let (maintained, ended) = (privacy.clone().maintain(component.clone()), shutdown.clone());
            shutdown.spawn("reporting/privacy", async move {
                tokio::select! {
                    () = ended.begun() => {}
                    () = maintained => {}
                }
            });
        }
        let admin =
            DatabaseAdmin::new::<ReportSchema>(&platform, &path, &hosting::copy_name(&config), served);
        let costs = exports::ContactCostApi::new(reports.clone(), &platform, &shutdown);
        let routes = Routes::new(ReportingServiceServer::new(reports.clone()))
            .add_service(ScriptServiceServer::new(ScriptApi::new(reports.clone(), &platform)))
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
        let active = Mutex::new(ActiveStore::new(store, catch_up, folds));
        let hosted = HostedReports {
            platform: platform.clone(),
            config,
            shutdown: shutdown.clone(),
            component,
            book,
            active,
        };
        host.run(hosted, platform.serve(listener, routes, &shutdown)).await??;
        Ok(())
    })
}

/// The stored book, if the logs contain everything that it was folded from, and it has the contacts of the process's cells.
/// Otherwise it starts over.
async fn up_to_date(
    log: &SharedLog,
    config: &ReportingConfig,
    store: Store,
    mut book: ReportState,
) -> Result<(Store, ReportState), ReportingError> {
    book.report_cells(&config.cells);
    if book.lacks_contacts() {
        tracing::warn!("report store lacks the contacts of a cell in `cells`; it is set aside and rebuilt");
    } else if is_ahead(log, &book).await? {
        tracing::warn!("report store is ahead of the log; it is set aside and rebuilt");
    } else {
        return Ok((store, book));
    }
    drop(book);
    let (store, mut book) = tokio::task::spawn_blocking(move || store.begin_anew()).await??;
    book.report_cells(&config.cells);
    Ok((store, book))
}

/// Whether a book was folded from records that the logs lack.
async fn is_ahead(log: &SharedLog, book: &ReportState) -> Result<bool, LogError> {
    let recoveries = if book.watermarks.is_empty() { Vec::new() } else { recoveries(log).await? };
    for ((name, cell), watermark) in &book.watermarks {
        let known = cell.0 < log.cell_count();
        let end = if known { log.end(*name, *cell).await? } else { None };
        let lost =
            recoveries.iter().any(|it| it.outdates(*name, *cell, watermark.position, &watermark.fence));
        if lost || end < Some(watermark.position) {
            tracing::info!(log = %name, %cell, stored = %watermark.position, "the log lacks a record of the report store");
            return Ok(true);
        }
    }
    Ok(false)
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
