//! Recognises calls that an earlier import wrote from other files, such as a shorter export of the same period.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::{ContactFact, Recorded};
use trunkline_model::vocabulary::{ContactId, Millis, QueueId, Timestamp};

use super::{Import, NAME_LEN};

/// A shorter id may be a row number that the next export uses again.
const UNIQUE_ID_LEN_MIN: usize = 10;
/// A call that is imported again with another `--time-zone` moves by at most so much.
const ZONE_SHIFT_MAX: Millis = Millis::from_secs(26 * 3_600);

/// The imported contacts of one company, folded from the contacts log.
#[derive(Debug)]
pub struct ImportedCalls<'a> {
    import: &'a Import,
    own_prefix: String,
    /// The contacts of this very import.
    written: BTreeSet<ContactId>,
    others: BTreeMap<ContactId, ImportedCall>,
}

#[derive(Debug)]
struct ImportedCall {
    /// The other product's id, if it is long enough to be unique.
    source_id: Option<String>,
    arrived_at: Timestamp,
    /// The first queue, and when the call left it.
    queue_id: Option<QueueId>,
    dequeued_at: Option<Timestamp>,
    answered: bool,
    /// Written by version 0.1.0, which named queues differently and took a row's `start` for its answer.
    legacy: bool,
}

impl<'a> ImportedCalls<'a> {
    pub fn new(import: &'a Import) -> Self {
        let own_prefix = format!("ctc_import-{}-", import.name);
        Self { import, own_prefix, written: BTreeSet::new(), others: BTreeMap::new() }
    }

    pub fn fold(&mut self, recorded: &Recorded<ContactFact>) {
        let (contact_id, at) = (recorded.fact.contact_id(), recorded.meta.occurred_at);
        match (&recorded.fact, self.others.get_mut(contact_id)) {
            (ContactFact::ContactArrived { .. }, _) if contact_id.as_str().starts_with(&self.own_prefix) => {
                self.written.insert(contact_id.clone());
            }
            (ContactFact::ContactArrived { company_id: Some(company_id), sip_call_id, .. }, _)
                if contact_id.imported() && *company_id == self.import.company_id =>
            {
                let call = ImportedCall {
                    source_id: unique(sip_call_id).map(str::to_owned),
                    arrived_at: at,
                    queue_id: None,
                    dequeued_at: None,
                    answered: false,
                    legacy: contact_id.as_str().split('-').nth(1).is_some_and(|name| name.len() < NAME_LEN),
                };
                self.others.insert(contact_id.clone(), call);
            }
            (ContactFact::ContactQueueRequested { queue_id, visit: 1, .. }, Some(call)) => {
                call.queue_id = Some(queue_id.clone());
            }
            (ContactFact::ContactConnected { visit: 1, .. }, Some(call)) => {
                (call.dequeued_at, call.answered) = (Some(at), true);
            }
            (
                ContactFact::ContactAbandoned { visit: 1, .. }
                | ContactFact::ContactFlowedOut { visit: 1, .. },
                Some(call),
            ) => {
                call.dequeued_at = Some(at);
            }
            // The first visit is enough to recognise a call.
            _ => {}
        }
    }

    /// Whether this import has written the call at a position already.
    pub fn written(&self, call: usize) -> bool {
        self.written.contains(&self.import.contact_id(call))
    }

    /// The positions of the calls that other imports have written. Each stored contact stands for at most one call.
    pub fn duplicates(&self) -> BTreeSet<usize> {
        let stored: Vec<&ImportedCall> = self.others.values().collect();
        let mut by_id: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        let mut by_time: BTreeMap<Timestamp, Vec<usize>> = BTreeMap::new();
        for (nth, it) in stored.iter().enumerate() {
            it.source_id.iter().for_each(|id| by_id.entry(id).or_default().push(nth));
            let times = [Some(it.arrived_at), it.dequeued_at.filter(|_| it.legacy && it.answered)];
            times.into_iter().flatten().for_each(|at| by_time.entry(at).or_default().push(nth));
        }
        let (mut matched, mut duplicates) = (vec![false; stored.len()], BTreeSet::new());
        for (position, call) in self.import.calls.iter().enumerate() {
            let (source_id, first) = (unique(&call.id), call.segments.first());
            let same_id = source_id.and_then(|id| by_id.get(id)).into_iter().flatten().copied();
            let same_id = same_id
                .filter(|nth| stored[*nth].arrived_at.since(call.started_at).0.abs() <= ZONE_SHIFT_MAX.0);
            let is_same = |it: &ImportedCall| match first {
                _ if it.source_id.is_some() && source_id.is_some() => false,
                None => it.queue_id.is_none(),
                Some(first) if it.legacy => it.answered == first.handling().is_some(),
                Some(first) => {
                    it.dequeued_at == Some(first.dequeued_at())
                        && it.queue_id == Some(self.import.queue_id(position, 0))
                }
            };
            let times = [Some(call.started_at), first.map(|it| it.dequeued_at())].into_iter().flatten();
            let same_time = times
                .filter_map(|at| by_time.get(&at))
                .flatten()
                .copied()
                .filter(|nth| is_same(stored[*nth]));
            let found = same_id.chain(same_time).find(|nth| !matched[*nth]);
            if let Some(nth) = found {
                matched[nth] = true;
                duplicates.insert(position);
            }
        }
        duplicates
    }
}

fn unique(id: &str) -> Option<&str> {
    (id.len() >= UNIQUE_ID_LEN_MIN).then_some(id)
}
