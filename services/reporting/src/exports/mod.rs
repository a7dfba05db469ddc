//! Reports as files: written as jobs, kept for a while, and regularly delivered.
//!
//! | file | what |
//! |---|---|
//! | `service.rs` | answers requests |
//! | `queue.rs` | what is asked for and what is due next |
//! | `runner.rs` | writes and delivers what is due |
//! | `record.rs`, `store.rs` | exports and schedules as they are kept on disk |
//! | `source.rs`, `tables.rs` | where rows come from, and the columns of each table |
//! | `layout.rs`, `names.rs`, `translations.tsv` | names for ids, and headings in the reader's language |
//! | `amounts.rs`, `costs.rs` | ask billing what each contact costs, for an export and for the list of contacts |
//! | `targets.rs` | folders, buckets and mail server of the settings |
//!
//! Unlike the report store, schedules cannot be rebuilt from the logs, so the directory `reporting/exports` must be backed up.

mod amounts;
mod config;
mod costs;
mod layout;
mod names;
mod queue;
mod record;
mod runner;
mod service;
mod source;
mod store;
mod tables;
mod targets;

use std::sync::Arc;

use trunkline_exports::MailServer;
use trunkline_reporting_api::v1::export_service_server::ExportServiceServer;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_keys::Erasure;

use amounts::BillingClient;
pub use config::ExportsConfig;
pub(crate) use costs::ContactCostApi;
use queue::ExportQueue;
use service::ExportApi;
pub(crate) use source::{ReportSource, Source};
pub(crate) use store::ExportStoreError;
use targets::Targets;

const TRANSLATIONS: &str = include_str!("translations.tsv");

/// Resumes the exports that an earlier process left, and returns their service.
pub(crate) async fn start(
    config: &ExportsConfig,
    source: Arc<dyn Source>,
    platform: &Platform,
    shutdown: &Shutdown,
) -> Result<(ExportServiceServer<ExportApi>, ExportFiles, Option<MailServer>), ExportStoreError> {
    let targets = Arc::new(Targets::new(config).map_err(ExportStoreError::Settings)?);
    let (dir, limits) = (platform.data_dir.join("reporting").join("exports"), config.limits());
    let (clock, mint) = (platform.clock.clone(), platform.mint.clone());
    let desk = tokio::task::spawn_blocking(move || ExportQueue::open(&dir, limits, clock, mint)).await??;
    let desk = Arc::new(desk);
    let run = runner::run(
        desk.clone(),
        source.clone(),
        BillingClient::new(platform, shutdown),
        targets.clone(),
        shutdown.clone(),
    );
    shutdown.spawn("reporting/exports", run);
    let mail = targets.mail.clone();
    Ok((ExportServiceServer::new(ExportApi::new(desk.clone(), source, targets)), ExportFiles(desk), mail))
}

#[derive(Clone)]
pub(crate) struct ExportFiles(Arc<ExportQueue>);

impl ExportFiles {
    /// Removes an erasure's personal data from the files. Returns `false` when that has to be tried again.
    pub(crate) async fn rewrite(&self, erasure: Arc<Erasure>) -> bool {
        let queue = self.0.clone();
        let done = tokio::task::spawn_blocking(move || queue.rewrite(&erasure)).await;
        done.map_err(ExportStoreError::from).and_then(|done| done).unwrap_or_else(|error| {
            tracing::warn!(%error, "could not remove erased data from export files");
            false
        })
    }
}
