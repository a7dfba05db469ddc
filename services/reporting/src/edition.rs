//! The store that answers, with the tasks that fold and write it, and its replacement by a newer one.

use std::convert::Infallible;
use std::path::{Path, PathBuf};
use std::time::Duration;

use trunkline_runtime::error_chain;
use trunkline_runtime::health::Component;
use trunkline_runtime::platform::Platform;
use trunkline_runtime::shutdown::Shutdown;

use crate::catch_up::CatchUp;
use crate::folds::{Folds, partitions};
use crate::follow::SharedBook;
use crate::keeper::Checkpointer;
use crate::store::{Store, StoreError};
use crate::{ReportingConfig, ReportingError, rebuild};

/// How long after a failure a store is built anew again.
const AGAIN_AFTER: Duration = Duration::from_secs(60);

/// What belongs to the store that answers.
pub(crate) struct Edition {
    pub(crate) platform: Platform,
    pub(crate) config: ReportingConfig,
    pub(crate) process: Shutdown,
    /// Where the store is.
    pub(crate) path: PathBuf,
    pub(crate) component: Component,
    /// Tells of a store that is built beside.
    pub(crate) beside: Component,
    /// Everything that answers has it. Its content is replaced together with the store.
    pub(crate) book: SharedBook,
    pub(crate) catch_up: CatchUp,
    pub(crate) keeper: Checkpointer,
    pub(crate) folds: Option<Folds>,
}

impl Edition {
    /// Writes what was folded, again and again. Builds the store anew when something is wrong with it.
    ///
    /// # Errors
    /// When the new store cannot take the place of the old one.
    pub(crate) async fn keep(&mut self) -> Result<Infallible, ReportingError> {
        let every = Duration::from_millis(self.config.checkpoint_every_ms);
        loop {
            tokio::select! {
                () = self.keeper.store_every(every, &self.book) => {}
                () = self.build() => {}
            }
            self.replace().await?;
        }
    }

    /// Ends when a new store is there that has to replace this one.
    async fn build(&self) {
        let Self { platform, config, process, path, book, beside, .. } = self;
        self.keeper.flaw().told().await;
        self.catch_up.done().await;
        beside.ready_with("begins");
        while let Err(error) = rebuild::build(platform, config, process, path, book, beside).await {
            let reason = error_chain(&error);
            tracing::warn!(reason, "report store could not be built anew; the old one goes on answering");
            beside.ready_with(format!("could not be built: {reason}"));
            tokio::time::sleep(AGAIN_AFTER).await;
        }
        beside.ready();
    }

    async fn replace(&mut self) -> Result<(), ReportingError> {
        if let Some(folds) = self.folds.take() {
            folds.stop().await;
        }
        let path = self.path.clone();
        let (store, mut book) = tokio::task::spawn_blocking(move || take_place(&path)).await??;
        let partitions = partitions(&self.platform.log, &self.config);
        book.follow(partitions.iter().copied());
        {
            let mut old = self.book.lock();
            book.take_definitions(&mut old);
            *old = book;
        }
        self.keeper.replace(store);
        self.catch_up = CatchUp::beside(self.component.clone(), partitions);
        let Self { platform, config, process, book, catch_up, .. } = &*self;
        self.folds = Some(Folds::begin(platform, config, process, book, catch_up));
        tracing::info!("the new report store answers");
        Ok(())
    }

    /// Writes the rest and closes the store. What cannot be stored is folded again at the next start.
    pub(crate) async fn close(self) {
        if let Err(error) = self.keeper.store_now(&self.book).await {
            tracing::warn!(reason = error_chain(&error), "report store is behind at the end");
        }
        self.keeper.close();
    }
}

/// Puts the new store into the place of the old one. One that cannot be read is put aside, and the logs are folded from the begin.
/// Blocks.
fn take_place(path: &Path) -> Result<(Store, crate::book::ReportState), StoreError> {
    let refused = |source| StoreError::File { path: path.to_owned(), source };
    std::fs::rename(rebuild::path_beside(path), path).map_err(refused)?;
    Store::open_or_quarantine(path)
}
