//! The thresholds of a company's queues, looked up for many visits.

use std::collections::BTreeMap;

use crate::definitions::Definitions;
use crate::visits::CountedVisit;
use trunkline_model::vocabulary::{CompanyId, Millis, QueueId, Timestamp};

/// The thresholds of one company. Each queue is looked up once, and then remembered with the times at which it changes.
pub struct Thresholds<'a> {
    definitions: &'a Definitions,
    company_id: &'a CompanyId,
    /// Each threshold with its effective time, in order; the first also applies to earlier times.
    known: BTreeMap<QueueId, Vec<(Timestamp, Millis)>>,
}

impl Definitions {
    pub fn thresholds_of<'a>(&'a self, company_id: &'a CompanyId) -> Thresholds<'a> {
        Thresholds { definitions: self, company_id, known: BTreeMap::new() }
    }
}

impl Thresholds<'_> {
    /// Sets the threshold that was in force for a visit when it began.
    pub fn set(&mut self, stay: &mut CountedVisit) {
        let it = &mut stay.measured;
        let changes = match self.known.get(&it.queue_id) {
            Some(changes) => changes,
            None => {
                let changes = self.changes(&it.queue_id);
                self.known.entry(it.queue_id.clone()).or_insert(changes)
            }
        };
        let place = changes.partition_point(|(from, _)| *from <= it.entered_at);
        let in_force = changes.get(place.saturating_sub(1));
        // Without a definition, no wait is within the threshold.
        it.threshold_ms = in_force.map_or(Millis(-1), |(_, threshold)| *threshold);
    }

    fn changes(&self, queue_id: &QueueId) -> Vec<(Timestamp, Millis)> {
        let of_company = self.definitions.thresholds.get(self.company_id).into_iter().flatten();
        let of_queue = self.definitions.queue_thresholds.get(queue_id).into_iter().flatten();
        let mut dates: Vec<Timestamp> = of_company.chain(of_queue).map(|it| it.effective_at).collect();
        dates.sort_unstable();
        dates.dedup();
        let at = |date: Timestamp| {
            Some((date, self.definitions.service_level_threshold(self.company_id, queue_id, date)?))
        };
        dates.into_iter().filter_map(at).collect()
    }
}
