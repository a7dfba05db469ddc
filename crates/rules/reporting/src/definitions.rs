//! What reporting needs from the directory log: the service-level threshold of each company by date, and of each queue that has
//! its own; and the companies' SLA terms.

use std::collections::BTreeMap;

use crate::agreements::Agreements;
use crate::visits::CountedVisit;
use trunkline_model::facts::{DirectoryFact, Recorded};
use trunkline_model::kernel::{Projection, StateHasher};
use trunkline_model::vocabulary::{CompanyId, Millis, QueueId, Timestamp};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Threshold {
    /// In force from this instant on, until a later definition takes over.
    pub effective_at: Timestamp,
    /// Answered within this counts (≤).
    pub threshold_ms: Millis,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Definitions {
    /// The sequence of the last fact folded.
    pub sequence: u64,
    /// The effective time of the revision being read.
    pub revision_effective_at: Timestamp,
    /// The definitions of each company, by date, and of one date in the order they were applied.
    pub thresholds: BTreeMap<CompanyId, Vec<Threshold>>,
    /// Likewise for queues that ever had their own threshold; zero means the company's.
    pub queue_thresholds: BTreeMap<QueueId, Vec<Threshold>>,
    pub agreements: Agreements,
}

impl Projection for Definitions {
    type Event = Recorded<DirectoryFact>;

    fn fold(&mut self, event: &Self::Event) {
        if event.meta.sequence <= self.sequence {
            return;
        }
        self.sequence = event.meta.sequence;
        self.agreements.take(&event.fact);
        match &event.fact {
            DirectoryFact::RevisionApplied { effective_at, .. } => self.revision_effective_at = *effective_at,
            DirectoryFact::CompanyDefined(company) => {
                let definition = Threshold {
                    effective_at: self.revision_effective_at,
                    threshold_ms: company.service_level_threshold_ms,
                };
                put(self.thresholds.entry(company.company_id.clone()).or_default(), definition);
            }
            DirectoryFact::QueueDefined(queue) => {
                let threshold_ms = queue.service_level_threshold_ms;
                if threshold_ms > Millis::ZERO || self.queue_thresholds.contains_key(&queue.queue_id) {
                    let definition = Threshold { effective_at: self.revision_effective_at, threshold_ms };
                    put(self.queue_thresholds.entry(queue.queue_id.clone()).or_default(), definition);
                }
            }
            DirectoryFact::RevisionWithdrawn { effective_at } => {
                let all = self.thresholds.values_mut().chain(self.queue_thresholds.values_mut());
                all.for_each(|definitions| definitions.retain(|it| it.effective_at != *effective_at));
            }
            _ => {}
        }
    }
}

/// A revision may take effect earlier than one that was scheduled before it.
fn put(definitions: &mut Vec<Threshold>, definition: Threshold) {
    let place = definitions.partition_point(|it| it.effective_at <= definition.effective_at);
    definitions.insert(place, definition);
}

/// What is in force at `at`: of the definitions effective by then, the latest; before the first one, the first.
fn in_force(definitions: &[Threshold], at: Timestamp) -> Option<Millis> {
    let in_force = definitions.iter().rfind(|it| it.effective_at <= at);
    in_force.or(definitions.first()).map(|it| it.threshold_ms)
}

impl Definitions {
    /// The threshold in force at `at` for a queue of a company. `None` for an unknown company.
    pub fn service_level_threshold(
        &self,
        company_id: &CompanyId,
        queue_id: &QueueId,
        at: Timestamp,
    ) -> Option<Millis> {
        let own = self.queue_thresholds.get(queue_id).and_then(|definitions| in_force(definitions, at));
        own.filter(|own| *own > Millis::ZERO).or_else(|| self.company_threshold(company_id, at))
    }

    /// The threshold of a company in force at `at`, for queues without one of their own. `None` for an unknown company.
    pub fn company_threshold(&self, company_id: &CompanyId, at: Timestamp) -> Option<Millis> {
        in_force(self.thresholds.get(company_id)?, at)
    }

    /// Sets the threshold that was in force for a visit when it began.
    pub fn set_threshold(&self, stay: &mut CountedVisit) {
        let it = &mut stay.measured;
        let threshold = self.service_level_threshold(&stay.company_id, &it.queue_id, it.entered_at);
        // Without a definition, no wait is within the threshold.
        it.threshold_ms = threshold.unwrap_or(Millis(-1));
    }

    pub fn hash_into(&self, hasher: &mut StateHasher) {
        hasher.text("definitions").canonical_v1(self);
    }
}

trunkline_model::canonical! {
    checksum 368674
    records {
        Definitions { sequence, revision_effective_at, thresholds, queue_thresholds, agreements }
        Threshold { effective_at, threshold_ms }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_model::facts::Company;
    use trunkline_model::samples::{self, FactRecorder, id, revision};

    #[test]
    fn a_threshold_counts_from_its_date_whatever_was_planned_before_it_and_not_when_withdrawn() {
        let (mut definitions, mut pen) = (Definitions::default(), FactRecorder::default());
        let mut say = |effective_at: i64, fact: DirectoryFact| {
            definitions.fold(&pen.write(0, revision(1, effective_at)));
            definitions.fold(&pen.write(0, fact));
            let threshold = |at| {
                definitions.service_level_threshold(&id("cmp_a"), &id("que_a"), Timestamp(at)).map(|it| it.0)
            };
            [1, 2, 3].map(threshold)
        };
        let company = |threshold_ms| {
            let service_level_threshold_ms = Millis(threshold_ms);
            DirectoryFact::CompanyDefined(Company { service_level_threshold_ms, ..samples::company("a") })
        };
        assert_eq!(say(1, company(10)), [Some(10); 3]);
        assert_eq!(say(3, company(30)), [Some(10), Some(10), Some(30)]);
        assert_eq!(say(2, company(20)), [Some(10), Some(20), Some(30)]);
        let withdrawn = DirectoryFact::RevisionWithdrawn { effective_at: Timestamp(3) };
        assert_eq!(say(2, withdrawn), [Some(10), Some(20), Some(20)]);
    }
}
