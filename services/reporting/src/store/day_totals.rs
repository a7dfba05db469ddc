//! The totals of a report for each stored day, kept in memory while the day's contacts and the company's terms stay the same.
//!
//! They are not stored: they depend on a report's filters and time zone, and on thresholds that a revision can change for the past.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

use moka::policy::EvictionPolicy;
use moka::sync::Cache;
use trunkline_model::vocabulary::{CompanyId, Millis, Timestamp};
use trunkline_reporting_rules::{Definitions, ReportQuery, ReportTotals, TermVersion};

use super::DatabaseError;
use super::chunks::{DAY_MS, HeadRow};
use super::read::StoreSnapshot;
use super::stays::StayDecoder;

/// A report takes about 12 bytes a contact, because its percentiles are exact.
const CACHE_BYTES_MAX: u64 = 64 << 20;

/// By company, day and the day's part of a query. Cheap to clone.
#[derive(Clone)]
pub(super) struct DayCache(Cache<(u32, i32, ReportQuery), Arc<DayTotals>>);

struct DayTotals {
    /// The day's chunks when it was counted, each with the lines of contacts that were in memory again.
    chunks: Vec<(HeadRow, Option<BTreeSet<u32>>)>,
    /// Of the thresholds and terms.
    terms_hash: u64,
    totals: ReportTotals,
}

impl Default for DayCache {
    fn default() -> Self {
        let cache = Cache::builder().max_capacity(CACHE_BYTES_MAX).eviction_policy(EvictionPolicy::lru());
        Self(
            cache
                .weigher(|_, day: &Arc<DayTotals>| u32::try_from(day.totals.byte_count()).unwrap_or(u32::MAX))
                .build(),
        )
    }
}

impl StoreSnapshot {
    /// Adds the company's closed contacts to a report. Returns how many days had to be counted.
    pub fn add_to_report(
        &self,
        report: &mut ReportTotals,
        company_id: &CompanyId,
        query: &ReportQuery,
        (definitions, terms): (&Definitions, &[Vec<TermVersion>]),
    ) -> Result<usize, DatabaseError> {
        let mut hasher = DefaultHasher::new();
        format!("{:?}", (terms, definitions.thresholds.get(company_id), &definitions.queue_thresholds))
            .hash(&mut hasher);
        let (terms_hash, mut counted_count) = (hasher.finish(), 0);
        let (mut decoder, mut thresholds) =
            (StayDecoder::new(&self.names, company_id), definitions.thresholds_of(company_id));
        for heads in
            self.noted(self.chunks_with_visits(company_id, query.range()))?.chunk_by(|a, b| a.0.1 == b.0.1)
        {
            let (company, day, _) = heads[0].0;
            let begin = Timestamp(i64::from(day) * DAY_MS);
            let entered_max =
                heads.iter().map(|(_, head)| i64::from(head.entered_max) + 1).fold(DAY_MS, i64::max);
            let (first_step, query) = query.within(begin, begin + Millis(entered_max));
            let chunks: Vec<_> =
                heads.iter().map(|(key, head)| (head.clone(), self.hidden.get(key).cloned())).collect();
            let key = (company, day, query);
            if let Some(kept) =
                self.days.0.get(&key).filter(|it| it.chunks == chunks && it.terms_hash == terms_hash)
            {
                report.merge(first_step, &kept.totals);
                continue;
            }
            let (query, mut totals) = (&key.2, ReportTotals::new(&key.2));
            self.noted(self.read_stays(heads, &mut decoder, query.range(), |stays| {
                stays.iter_mut().for_each(|stay| thresholds.set(stay));
                totals.add(query, terms, stays);
            }))?;
            report.merge(first_step, &totals);
            self.days.0.insert(key, Arc::new(DayTotals { chunks, terms_hash, totals }));
            counted_count += 1;
        }
        // The cache evicts only when it is asked to, or after many more entries.
        self.days.0.run_pending_tasks();
        Ok(counted_count)
    }
}
