//! Rebuilds an outdated or damaged store while the old one keeps answering.
//!
//! The new store is a separate file beside the old one. It is folded from the logs like any other, also across restarts, and
//! replaces the old one once it has caught up. The publisher then measures the published periods again, and corrects those that differ.

use std::path::Path;
use std::time::Duration;

use trunkline_model::vocabulary::Cell;
use trunkline_runtime::health::Component;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::platform::Platform;

use crate::ReportingError;
use crate::catch_up::CatchUp;
use crate::folds::{Folds, partitions};
use crate::follow::SharedBook;
use crate::hosting::{blocking, open, store_now};

/// How often what was folded is stored.
const STORE_EVERY: Duration = Duration::from_millis(500);

/// Builds a new store at `path` up to the end of the logs, and closes it.
///
/// # Errors
/// When the new store cannot be made or written. What it has is kept for the next attempt.
pub(crate) async fn build(
    platform: &Platform,
    cell: Cell,
    tasks: &Shutdown,
    path: &Path,
    component: &Component,
) -> Result<(), ReportingError> {
    let (store, book) = open(&platform.log, cell, path).await?;
    let book = SharedBook::new(book);
    let catch_up = CatchUp::beside(component.clone(), partitions(cell));
    let folds = Folds::begin(platform, tasks, &book, &catch_up);
    let built = async {
        // Without a partition that cannot be read now, the new store would be worse than the old one.
        while catch_up.progress().is_some() || catch_up.any_stopped() {
            store_now(&book).await?;
            tokio::select! {
                () = tokio::time::sleep(STORE_EVERY) => {}
                () = book.checkpoint_wanted() => {}
                () = catch_up.done(), if !catch_up.any_stopped() => {}
            }
        }
        let (store, now) = (store.clone(), platform.clock.now());
        blocking(move || store.mark_rebuilt(now)).await
    };
    let built = built.await;
    folds.stop().await;
    let stored = store_now(&book).await;
    store.file.close();
    Ok(built.and(stored)?)
}
