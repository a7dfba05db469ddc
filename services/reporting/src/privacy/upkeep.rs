//! Destroys the keys that retention ends, completes interrupted erasures, and removes erased data from export files.

use std::time::{Duration, Instant};

use tonic::{Response, Status};
use trunkline_model::vocabulary::{CompanyId, ContactId, Millis, Timestamp};
use trunkline_reporting_api::v1::ListContactsRequest;
use trunkline_runtime::health::Component;
use trunkline_runtime_keys::FinishedMark;

use super::{PrivacyApi, journal};
use crate::service::unreadable;

/// How often it looks whether the book has caught up, and whether retention is due.
const INTERVAL: Duration = Duration::from_secs(1);
/// How often retention is applied, and the keys of recent erasures are checked again.
const RETENTION_INTERVAL: Duration = Duration::from_secs(600);
/// A process may store a key tree this long after an erasure, if an outage kept it from doing so.
const RECENT: Millis = Millis::from_secs(7 * 86_400);
/// How long the numbers of calls that reached no company are kept. No company's retention covers them.
const UNKNOWN_KEPT: Millis = Millis::from_secs(30 * 86_400);
const DAY_MS: i64 = 86_400_000;

/// What retention keeps of one company.
struct Retained {
    company_id: CompanyId,
    first_kept: Timestamp,
    /// The contacts that arrived earlier, and are open or ended later.
    contacts: Vec<ContactId>,
}

impl PrivacyApi {
    /// Never returns. Nothing is destroyed before `caught_up` is ready: the book could lack a legal hold or an open callback.
    pub(crate) async fn maintain(self, caught_up: Component) {
        let (keys, clock) = (self.reports.keys.clone(), self.reports.clock.clone());
        let followed =
            journal::follow(self.journal.clone(), keys, clock, |it| super::audit_begun(&self.audit, it));
        let (exports, ready) = (&self.exports, &caught_up);
        let rewritten =
            self.reports.keys.follow_erasures("rewrite export files", None, |erasure| async move {
                while !ready.is_ready() {
                    tokio::time::sleep(INTERVAL).await;
                }
                exports.rewrite(erasure).await.then_some(()).ok_or("a file is being written, or cannot be")
            });
        let keys = &self.reports.keys;
        let mark = keys.place().map(|it| FinishedMark::new(it, "reporting"));
        let completed = keys.follow_erasures("destroy erased keys", mark, |erasure| async move {
            keys.complete(&erasure).await
        });
        tokio::join!(
            Box::pin(followed),
            Box::pin(rewritten),
            Box::pin(completed),
            Box::pin(self.keep_up(ready))
        );
    }

    async fn keep_up(&self, caught_up: &Component) {
        let mut retained_at: Option<Instant> = None;
        loop {
            tokio::time::sleep(INTERVAL).await;
            if !caught_up.is_ready() {
                continue;
            }
            if retained_at.is_none_or(|at| at.elapsed() >= RETENTION_INTERVAL) {
                if retained_at.replace(Instant::now()).is_none() {
                    tokio::spawn(self.clone().open_numbers());
                }
                if let Err(status) = self.destroy_keys().await {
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
        let companies = self.reports.blocking(move |it| {
            Ok(it
                .book
                .lock()
                .directory
                .companies(now)
                .map(|it| it.company_id.to_string())
                .collect::<Vec<_>>())
        });
        for company_id in companies.await.map(Response::into_inner).unwrap_or_default() {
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

    async fn destroy_keys(&self) -> Result<(), Status> {
        let (keys, now) = (&self.reports.keys, self.reports.clock.now());
        for erasure in keys.erasures().iter().filter(|it| now.since(Timestamp(it.erased_at_ms)) < RECENT) {
            keys.complete(erasure).await?;
        }
        let companies = self.reports.blocking(move |it| Ok(it.book.lock().kept(now))).await?.into_inner();
        for (company_id, days) in companies {
            let Some(day) = days.callers_since else { continue };
            if let Some(Retained { company_id, first_kept, contacts }) =
                self.retained(company_id, day).await?
            {
                keys.expire(Some(&company_id), first_kept, &contacts).await?;
            }
        }
        keys.expire(None, now - UNKNOWN_KEPT, &[]).await?;
        Ok(keys.pack_erasures().await?)
    }

    /// `None` when this process does not have the company's contacts.
    async fn retained(&self, company_id: CompanyId, day: i32) -> Result<Option<Retained>, Status> {
        let first_kept = Timestamp(i64::from(day) * DAY_MS);
        let retained = self.reports.blocking(move |it| {
            let book = it.book.lock();
            if it.known_company(&book, company_id.as_str()).is_err() {
                return Ok(None);
            }
            let (past, records) = book.whole().map_err(|error| unreadable(&error))?;
            let kept = records.filter(|it| {
                it.company_id.as_ref() == Some(&company_id)
                    && it.arrived_at < first_kept
                    && it.end.is_none_or(|end| end.at >= first_kept)
            });
            let mut contacts: Vec<ContactId> = kept.map(|it| it.contact_id.clone()).collect();
            drop(book);
            if let Some(past) = past {
                contacts.extend(past.ended_since(&company_id, day).map_err(|error| unreadable(&error))?);
            }
            Ok(Some(Retained { company_id, first_kept, contacts }))
        });
        Ok(retained.await?.into_inner())
    }
}
