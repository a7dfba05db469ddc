//! The calls that a media node has refused with 503 and not recorded yet.
//!
//! A carrier answers a 503 by sending the call to the next node, under the same Call-ID (RFC 3263 §4.3). So a refused call is lost only
//! if no node records an arrival with that id.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use trunkline_model::vocabulary::{Millis, Timestamp};

/// Further refusals are only counted.
const WAITING_COUNT_MAX: usize = 10_000;
/// How long an arrival is remembered: twice the time for which an INVITE is retransmitted (RFC 3261 §17.1.1.2).
const ARRIVAL_KEPT: Millis = Millis::from_secs(64);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RefusedCall<I> {
    pub sip_call_id: String,
    pub invite: I,
}

#[derive(Debug)]
pub struct RefusedCalls<I> {
    /// By their numbers, which rise.
    waiting: BTreeMap<u64, RefusedCall<I>>,
    numbers: BTreeMap<String, u64>,
    count: u64,
    /// The Call-IDs of recent contacts of all nodes, and the same in the order in which they were learnt.
    arrived: BTreeSet<String>,
    arrivals: VecDeque<(Timestamp, String)>,
}

impl<I> Default for RefusedCalls<I> {
    fn default() -> Self {
        let (waiting, numbers, arrived, arrivals) = Default::default();
        Self { waiting, numbers, count: 0, arrived, arrivals }
    }
}

impl<I: Clone> RefusedCalls<I> {
    /// Notes a refusal, unless the call is known or the list is full.
    pub fn add(&mut self, sip_call_id: &str, invite: impl FnOnce() -> I) {
        let known = self.numbers.contains_key(sip_call_id) || self.arrived.contains(sip_call_id);
        if known || self.waiting.len() >= WAITING_COUNT_MAX {
            return;
        }
        self.count += 1;
        self.numbers.insert(sip_call_id.to_owned(), self.count);
        self.waiting
            .insert(self.count, RefusedCall { sip_call_id: sip_call_id.to_owned(), invite: invite() });
    }

    /// A call that arrived `at` is settled: some node has recorded it, or it is not to be recorded.
    pub fn settle(&mut self, now: Timestamp, at: Timestamp, sip_call_id: &str) {
        if let Some(number) = self.numbers.remove(sip_call_id) {
            self.waiting.remove(&number);
        }
        let old_count = self.arrivals.iter().take_while(|(at, _)| *at + ARRIVAL_KEPT < now).count();
        for (_, old) in self.arrivals.drain(..old_count) {
            self.arrived.remove(&old);
        }
        if now <= at + ARRIVAL_KEPT && self.arrived.insert(sip_call_id.to_owned()) {
            self.arrivals.push_back((at, sip_call_id.to_owned()));
        }
    }

    /// The number of the newest refusal that waits.
    pub fn newest(&self) -> Option<u64> {
        self.waiting.keys().next_back().copied()
    }

    /// The oldest refusals up to that number. They stay until they are settled.
    pub fn oldest(&self, through: u64, count_max: usize) -> Vec<RefusedCall<I>> {
        self.waiting.range(..=through).take(count_max).map(|(_, it)| it.clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn waiting(calls: &RefusedCalls<()>) -> Vec<String> {
        calls.oldest(u64::MAX, usize::MAX).into_iter().map(|it| it.sip_call_id).collect()
    }

    #[test]
    fn a_call_waits_once_and_not_when_a_node_has_it_before_or_after_the_refusal() {
        let mut calls = RefusedCalls::default();
        calls.settle(Timestamp(1_000), Timestamp(900), "taken before");
        for id in ["lost", "taken before", "taken after", "lost", "lost too"] {
            calls.add(id, || ());
        }
        // The log is read long after the other node took the call.
        calls.settle(Timestamp(500_000), Timestamp(1_100), "taken after");
        assert_eq!(waiting(&calls), ["lost", "lost too"]);
        assert_eq!((calls.oldest(1, 9).len(), calls.oldest(9, 1).len(), calls.newest()), (1, 1, Some(3)));
        assert!(calls.arrived.is_empty() && calls.arrivals.is_empty(), "old arrivals are forgotten");
    }

    #[test]
    fn the_list_is_bounded_and_keeps_the_oldest() {
        let mut calls = RefusedCalls::default();
        (0..WAITING_COUNT_MAX + 5).for_each(|nth| calls.add(&nth.to_string(), || ()));
        let waiting = waiting(&calls);
        assert_eq!((waiting.len(), waiting[0].as_str()), (WAITING_COUNT_MAX, "0"));
    }
}
