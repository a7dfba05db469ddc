//! Rebuilds an outdated or damaged store while the old one keeps answering.
//!
//! The new store is a separate file beside the old one. It is folded from the logs like any other, also across restarts, and
//! replaces the old one once it has caught up. Stores of the same version are compared first. The logs are the source of truth:
//! differences are logged and the new store wins. A published figure that differs is published again, with its cause.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use trunkline_model::vocabulary::{CompanyId, Millis, Timestamp};
use trunkline_reporting_rules::{CountedVisit, VisitExit, stays};
use trunkline_runtime::health::Component;
use trunkline_runtime::platform::Platform;
use trunkline_runtime::shutdown::Shutdown;

use crate::catch_up::CatchUp;
use crate::folds::{Folds, partitions};
use crate::follow::SharedBook;
use crate::hosting::store_now;
use crate::store::{Store, StoreError};
use crate::{ReportingConfig, ReportingError, up_to_date};

/// How often what was folded is stored.
const STORE_EVERY: Duration = Duration::from_millis(500);
/// Both stores keep changing during the comparison, so a difference counts only if it is seen this many times, a second apart.
const COMPARED_COUNT: usize = 5;
/// Visits of the last hour are not compared: they may still get new facts.
const SETTLED_AFTER: Millis = Millis::from_secs(3_600);

/// Builds a new store at `path` up to the end of the logs, and closes it. `old` answers meanwhile.
///
/// # Errors
/// When the new store cannot be made or written. What it has is kept for the next attempt.
pub(crate) async fn build(
    platform: &Platform,
    config: &ReportingConfig,
    process: &Shutdown,
    path: &Path,
    old: &SharedBook,
    component: &Component,
) -> Result<(), ReportingError> {
    let path = path.to_owned();
    let (store, book) = tokio::task::spawn_blocking(move || Store::open_or_quarantine(&path)).await??;
    let (store, mut book) = up_to_date(&platform.log, store, book).await?;
    let partitions = partitions(&platform.log, config);
    book.follow(partitions.iter().copied());
    let book = SharedBook::new(book);
    let catch_up = CatchUp::beside(component.clone(), partitions);
    let folds = Folds::begin(platform, config, process, &book, &catch_up);
    let built = async {
        while catch_up.progress().is_some() {
            store_now(&book).await?;
            tokio::select! {
                () = tokio::time::sleep(STORE_EVERY) => {}
                () = book.checkpoint_wanted() => {}
                () = catch_up.done() => {}
            }
        }
        // A store of an earlier version was filled by other rules, so it is expected to differ.
        let outdated = old.lock().outdated();
        if outdated { Ok(()) } else { compare(old, &book).await }
    };
    let built = built.await;
    folds.stop().await;
    let stored = store_now(&book).await;
    store.file.close();
    Ok(built.and(stored)?)
}

/// What is compared of a company.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct Sums {
    entered: u64,
    answered: u64,
    abandoned: u64,
    waited_ms: i64,
    worked_ms: i64,
}

impl Sums {
    fn add(&mut self, stay: &CountedVisit) {
        let it = &stay.measured;
        self.entered += 1;
        self.answered += u64::from(it.leaving == VisitExit::Answered);
        self.abandoned += u64::from(it.leaving == VisitExit::Abandoned);
        self.waited_ms += it.waited_ms().0;
        self.worked_ms += (it.talk_ms + it.hold_ms + it.wrap_up_ms).0;
    }
}

/// Logs the differences between two stores.
async fn compare(old: &SharedBook, new: &SharedBook) -> Result<(), StoreError> {
    for count in 1..=COMPARED_COUNT {
        let (one, other) = (old.clone(), new.clone());
        let compared = tokio::task::spawn_blocking(move || {
            let until = [&one, &other].map(|it| it.lock().reporting.contacts.newest_at());
            let until = until.into_iter().min().flatten().unwrap_or_default() - SETTLED_AFTER;
            // Damage in the old store is the reason for the rebuild, and no error.
            let before = sums(&one, until).ok();
            sums(&other, until).map(|after| (before, after))
        });
        let (before, after) = compared.await.unwrap_or(Err(StoreError::Panicked))?;
        let Some(before) = before else { break };
        let differs = |it: &(&CompanyId, &Sums)| before.get(it.0) != Some(it.1);
        if !after.iter().any(|it| differs(&it)) {
            tracing::info!(company_count = after.len(), "the new report store agrees with the old one");
            break;
        }
        if count == COMPARED_COUNT {
            for (company_id, new) in after.iter().filter(differs) {
                let old = before.get(company_id).copied().unwrap_or_default();
                tracing::warn!(%company_id, ?old, ?new, "the new report store differs from the old one");
            }
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    Ok(())
}

/// The sums of every company over all visits that began before `until`.
fn sums(book: &SharedBook, until: Timestamp) -> Result<BTreeMap<CompanyId, Sums>, StoreError> {
    let (past, mut sums) = {
        let book = book.lock();
        let companies = book.reporting.definitions.thresholds.keys();
        let mut sums: BTreeMap<CompanyId, Sums> = companies.map(|it| (it.clone(), Sums::default())).collect();
        let (past, records) = book.whole()?;
        let here = records.flat_map(|record| stays(record, &book.reporting.agents.handlings, until));
        for stay in here.filter(|it| it.measured.entered_at < until) {
            sums.entry(stay.company_id.clone()).or_default().add(&stay);
        }
        (past, sums)
    };
    if let Some(past) = past {
        for (company_id, sums) in &mut sums {
            past.stays(company_id, (Timestamp(i64::MIN / 2), until), |stays| {
                stays.iter().filter(|it| it.measured.entered_at < until).for_each(|it| sums.add(it));
            })?;
        }
    }
    Ok(sums)
}
