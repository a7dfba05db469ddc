//! Copies of the report store, beside the archive of the logs.

use std::path::Path;
use std::sync::Arc;

use trunkline_runtime::error_chain;
use trunkline_runtime::platform::Platform;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::snapshots::{CopiedStore, fetch_store};
use trunkline_runtime::stores::LazyDownload;

use crate::ReportingConfig;
use crate::catch_up::CatchUp;
use crate::follow::SharedBook;
use crate::rows::{VERSION, VERSION_READ_MIN};
use crate::store::StoreError;

/// The cells that a process reports are in the name, as `reporting-1-3.v7`; none when it reports all of them.
fn name(config: &ReportingConfig, version: u8) -> String {
    let cells: String = config.cells.iter().map(|cell| format!("-{cell}")).collect();
    format!("reporting{cells}.v{version}")
}

/// Lets the newest copy come to `path`, when there is no store and one is kept.
pub(crate) async fn fetch(
    platform: &Platform,
    config: &ReportingConfig,
    path: &Path,
) -> Option<Arc<LazyDownload>> {
    let names = (VERSION_READ_MIN..=VERSION).rev().map(|version| name(config, version));
    fetch_store(platform, names, path).await
}

/// Copies the store whenever enough was folded since the last copy, until shutdown begins.
pub(crate) fn begin(
    platform: &Platform,
    config: &ReportingConfig,
    shutdown: &Shutdown,
    book: &SharedBook,
    catch_up: &CatchUp,
) {
    let (counted, copied, catch_up) = (book.clone(), book.clone(), catch_up.clone());
    let store = CopiedStore {
        name: name(config, VERSION),
        path: platform.data_dir.join("reporting").join("store.redb"),
        aside: platform.data_dir.join("reporting").join("store.copy"),
        every_count: config.copy_every_count,
        // A store that is behind is no better than an older copy.
        record_count: move || catch_up.progress().map_or_else(|| counted.lock().record_count(), |_| 0),
        copy_to: move |path: &Path| {
            let store = copied.lock().store().ok_or(StoreError::Closed);
            store.and_then(|store| store.copy_to(path)).map_err(|error| error_chain(&error))
        },
    };
    store.keep(platform, shutdown);
}
