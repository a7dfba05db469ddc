//! Destroys the keys that retention ends, completes interrupted erasures, and removes erased data from export files.

use std::time::{Duration, Instant};

use tonic::Status;
use trunkline_model::vocabulary::{Cell, Millis, Timestamp};
use trunkline_reporting_api::v1::ListContactsRequest;
use trunkline_runtime::clock::AgreedTime;
use trunkline_runtime_keys::FinishedMark;

use super::{PrivacyApi, journal};

/// How often it looks whether the books have caught up, and whether retention is due.
const INTERVAL: Duration = Duration::from_secs(1);
/// How often retention is applied, and the keys of recent erasures are checked again.
const RETENTION_INTERVAL: Duration = Duration::from_secs(600);
/// A process may store a key tree this long after an erasure, if an outage kept it from doing so.
const RECENT: Millis = Millis::from_secs(7 * 86_400);
/// How long the numbers of calls that reached no company are kept. No company's retention covers them.
const UNKNOWN_KEPT: Millis = Millis::from_secs(30 * 86_400);
const DAY_MS: i64 = 86_400_000;

impl PrivacyApi {
    /// Never returns. Nothing is destroyed before the process has caught up: it could lack a legal hold or an open callback.
    pub(crate) async fn maintain(self) {
        let (keys, clock) = (self.reports.keys.clone(), self.reports.clock.clone());
        let followed =
            journal::follow(self.journal.clone(), keys, clock, |it| super::audit_begun(&self.audit, it));
        let (exports, books) = (&self.exports, &self.reports.books);
        let rewritten =
            self.reports.keys.follow_erasures("rewrite export files", None, |erasure| async move {
                while !books.have_caught_up() {
                    tokio::time::sleep(INTERVAL).await;
                }
                exports.rewrite(erasure).await.then_some(()).ok_or("a file is being written, or cannot be")
            });
        let keys = &self.reports.keys;
        let mark = keys.place().map(|it| FinishedMark::new(it, "reporting"));
        let completed = keys.follow_erasures("destroy erased keys", mark, |erasure| async move {
            keys.complete(&erasure).await
        });
        tokio::join!(Box::pin(followed), Box::pin(rewritten), Box::pin(completed), Box::pin(self.keep_up()));
    }

    async fn keep_up(&self) {
        let (mut retained_at, mut known_cells) = (None::<Instant>, None);
        loop {
            tokio::time::sleep(INTERVAL).await;
            if !self.reports.books.have_caught_up() {
                continue;
            }
            // Until a cell has caught up, the search would go to another process.
            let mut cells: Vec<Cell> = self.reports.books.cells().keys().copied().collect();
            cells.retain(|it| self.reports.books.of_cell(*it).is_some_and(|it| it.is_current()));
            if known_cells.replace(cells.clone()) != Some(cells) {
                tokio::spawn(self.clone().open_numbers());
            }
            if retained_at.is_none_or(|at| at.elapsed() >= RETENTION_INTERVAL)
                && let Some(agreed) = self.reports.clock.agreed()
            {
                retained_at = Some(Instant::now());
                if let Err(status) = self.destroy_keys(agreed).await {
                    tracing::warn!(
                        reason = status.message(),
                        "could not destroy the keys that are no longer kept"
                    );
                }
            }
        }
    }

    /// Searches each company once, so that no agent waits for a caller's history while the stored numbers are opened.
    async fn open_numbers(self) {
        let now = self.reports.clock.now();
        let directory = self.reports.books.configuration.get().directory;
        let followed = directory.companies(now).filter(|it| self.reports.follows(it.cell));
        let companies: Vec<_> = followed.map(|it| it.company_id.to_string()).collect();
        for company_id in companies {
            let search = ListContactsRequest {
                company_id,
                caller: "0".repeat(15),
                page_size: 1,
                ..Default::default()
            };
            // If this fails, the first search opens them.
            drop(self.reports.blocking(move |it| it.contacts(&search)).await);
        }
    }

    async fn destroy_keys(&self, agreed: AgreedTime) -> Result<(), Status> {
        let (keys, now) = (&self.reports.keys, self.reports.clock.now());
        for erasure in keys.erasures().iter().filter(|it| now.since(Timestamp(it.erased_at_ms)) < RECENT) {
            keys.complete(erasure).await?;
        }
        let (reports, configuration, mut read) = (&self.reports, self.reports.configuration()?, Ok(()));
        for (company_id, days) in configuration.kept(now, agreed) {
            let followed = configuration
                .directory
                .last_company(&company_id, now)
                .is_some_and(|it| reports.follows(it.cell));
            let Some(day) = days.callers_since.filter(|_| followed) else { continue };
            let (first_kept, asked) = (Timestamp(i64::from(day) * DAY_MS), company_id.clone());
            match reports.blocking(move |it| it.retained(&asked, first_kept)).await {
                Ok(contacts) => {
                    keys.expire(Some(&company_id), agreed.back_to(first_kept), contacts.get_ref()).await?
                }
                // A cell that is away holds up only its own companies.
                Err(status) => read = Err(status),
            }
        }
        keys.expire(None, agreed.back_to(agreed.get() - UNKNOWN_KEPT), &[]).await?;
        keys.pack_erasures().await?;
        read
    }
}
