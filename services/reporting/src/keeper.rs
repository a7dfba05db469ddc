//! Writes the changes of the book to the store. If the store cannot be written, for example on a full disk, reports
//! still come from the book and from what was stored before, and readiness names the reason. The changes are kept until the
//! store takes them.

use std::time::{Duration, Instant};

use trunkline_runtime::clock::Clock;
use trunkline_runtime::error_chain;
use trunkline_runtime::health::Component;

use crate::follow::SharedBook;
use crate::store::{Flaw, Store, StoreError};

/// How long after a failure the store is tried again.
const AGAIN_AFTER: Duration = Duration::from_secs(2);
/// How often what companies no longer keep is looked for.
const FORGETS_EVERY: Duration = Duration::from_secs(600);

/// Writes the store.
pub(crate) struct Checkpointer {
    store: Store,
    component: Component,
    clock: Clock,
}

impl Checkpointer {
    pub(crate) fn new(store: Store, component: Component, clock: Clock) -> Self {
        component.ready();
        Self { store, component, clock }
    }

    /// Writes what changed, again and again, and forgets what companies no longer keep; never ends.
    pub(crate) async fn store_every(&self, every: Duration, book: &SharedBook) {
        let mut failing = false;
        let mut forgot = None::<Instant>;
        loop {
            if !failing && forgot.is_none_or(|at| at.elapsed() >= FORGETS_EVERY) {
                forgot = Some(Instant::now());
                if let Err(error) = self.forget(book).await {
                    let reason = error_chain(&error);
                    tracing::warn!(reason, "what companies no longer keep is not forgotten yet");
                }
            }
            match self.store_now(book).await {
                Ok(()) if failing => {
                    tracing::info!("report store is written again");
                    self.component.ready();
                    failing = false;
                }
                Ok(()) => {}
                Err(error) => {
                    let reason = error_chain(&error);
                    if !std::mem::replace(&mut failing, true) {
                        tracing::warn!(
                            reason,
                            "report store cannot be written; what is new is kept in memory"
                        );
                    }
                    self.component.not_ready(reason);
                }
            }
            let pause = tokio::time::sleep(if failing { AGAIN_AFTER } else { every });
            tokio::select! {
                () = pause => {}
                () = book.checkpoint_wanted() => {}
            }
        }
    }

    /// Whether the store has to be built anew.
    pub(crate) fn flaw(&self) -> Flaw {
        self.store.flaw()
    }

    /// Closes the store and goes on with another one.
    pub(crate) fn replace(&mut self, store: Store) {
        std::mem::replace(&mut self.store, store).close();
    }

    /// Closes the store.
    pub(crate) fn close(self) {
        self.store.close();
    }

    /// Forgets what companies no longer keep.
    async fn forget(&self, book: &SharedBook) -> Result<(), StoreError> {
        let (all, now) = (book.clone(), self.clock.now());
        let kept = tokio::task::spawn_blocking(move || all.lock().kept(now)).await;
        let kept = kept.map_err(|_| StoreError::Panicked)?;
        for (company_id, kept) in kept {
            let mut more = true;
            while more {
                let (store, company_id) = (self.store.clone(), company_id.clone());
                let forgotten = tokio::task::spawn_blocking(move || store.forget(&company_id, kept));
                more = forgotten.await.unwrap_or(Err(StoreError::Panicked))?;
            }
        }
        Ok(())
    }

    /// Writes what changed since the last time.
    ///
    /// # Errors
    /// When the store cannot be written; nothing is forgotten.
    pub(crate) async fn store_now(&self, book: &SharedBook) -> Result<(), StoreError> {
        store_now(&self.store, book).await
    }
}

/// Writes what changed in a book since the last time. Folds that wait for it go on.
///
/// # Errors
/// When the store cannot be written; nothing is forgotten.
pub(crate) async fn store_now(store: &Store, book: &SharedBook) -> Result<(), StoreError> {
    let (store, changed) = (store.clone(), book.clone());
    let written = tokio::task::spawn_blocking(move || write_changes(&store, &changed)).await;
    book.checkpoint_over();
    written.unwrap_or(Err(StoreError::Panicked))
}

fn write_changes(store: &Store, book: &SharedBook) -> Result<(), StoreError> {
    loop {
        let Some(checkpoint) = book.lock().checkpoint() else { return Ok(()) };
        match store.apply(&checkpoint) {
            Ok(applied) => book.lock().stored(&checkpoint, &applied),
            Err(error) => {
                book.lock().not_stored(checkpoint);
                // What this says is said again at the next attempt.
                let _ = store.reopen();
                return Err(error);
            }
        }
        if !book.lock().crowded {
            return Ok(());
        }
    }
}
