//! Copies of the ledger's store, beside the archive of the logs.

use std::path::Path;
use std::sync::Arc;

use trunkline_model::vocabulary::Cell;
use trunkline_runtime::error_chain;
use trunkline_runtime::platform::Platform;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::snapshots::{CopiedStore, fetch_store};
use trunkline_runtime::stores::LazyDownload;

use crate::store::VERSION;
use crate::view::SharedView;

/// A copy is made after so many new records of the logs that billing reads. Its own log says little: one record can price thousands of
/// calls.
const EVERY_COUNT: u64 = 100_000;

fn name() -> String {
    format!("billing.v{VERSION}")
}

/// Lets the newest copy come to `path`, when there is no store and one is kept.
pub(crate) async fn fetch(platform: &Platform, path: &Path) -> Option<Arc<LazyDownload>> {
    fetch_store(platform, [name()], path).await
}

/// Copies the store whenever enough was entered since the last copy, until shutdown begins.
pub(crate) fn begin(platform: &Platform, shutdown: &Shutdown, view: &SharedView) {
    let (counted, copied, cell_count) = (view.clone(), view.clone(), platform.log.cell_count());
    let read = move |cell| {
        let store = counted.lock().store.clone();
        // A store that cannot be read is not copied.
        let marks = store.hand(cell).ok().flatten().map(|hand| hand.marks.0).unwrap_or_default();
        marks.iter().filter(|((_, of), _)| *of == cell).map(|(_, mark)| mark.position.0 + 1).sum::<u64>()
    };
    let behind = view.clone();
    let store = CopiedStore {
        name: name(),
        path: platform.data_dir.join("billing").join("ledger.redb"),
        aside: platform.data_dir.join("billing").join("ledger.copy"),
        every_count: EVERY_COUNT,
        // A store that is behind is no better than an older copy.
        record_count: move || {
            let behind = behind.lock().behind().is_some();
            if behind { 0 } else { (0..cell_count).map(Cell).map(&read).sum() }
        },
        copy_to: move |path: &Path| {
            let store = copied.lock().store.clone();
            store.copy_to(path).map_err(|error| error_chain(&error))
        },
    };
    store.keep(platform, shutdown);
}
