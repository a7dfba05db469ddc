//! Limits the calls of anonymous visitors, for each call button and for each address.

use core::net::{IpAddr, Ipv6Addr};
use std::collections::{BTreeMap, VecDeque};

use trunkline_model::vocabulary::{FlowId, Millis, Timestamp};

/// One address may begin this many calls in [`WINDOW`].
const CALLS_PER_ADDRESS: u32 = 3;
const WINDOW: Millis = Millis(60_000);
/// All addresses together may begin this many, which bounds the limiter's memory.
const CALLS_PER_WINDOW: usize = 10_000;

/// Why a visitor may not call now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VisitorRefusal {
    /// The button, or the node, has as many calls as it takes.
    Busy,
    /// The visitor's address has called too often in the last minute.
    TooOften,
}

/// The live and the recent calls of visitors on one node.
#[derive(Debug, Default)]
pub struct VisitorLimiter {
    live: BTreeMap<FlowId, u32>,
    /// The calls of the window, oldest first.
    recent: VecDeque<(Timestamp, IpAddr)>,
    by_address: BTreeMap<IpAddr, u32>,
}

impl VisitorLimiter {
    /// Counts a call to a button that takes `limit` calls at a time, until [`VisitorLimiter::release`].
    ///
    /// # Errors
    /// When a limit is reached. A refused call is not counted.
    pub fn admit(
        &mut self,
        now: Timestamp,
        flow_id: &FlowId,
        limit: u32,
        address: IpAddr,
    ) -> Result<(), VisitorRefusal> {
        while let Some(&(at, address)) = self.recent.front()
            && at + WINDOW <= now
        {
            self.recent.pop_front();
            decrement(&mut self.by_address, &address);
        }
        let address = subscriber(address);
        if self.by_address.get(&address).is_some_and(|count| *count >= CALLS_PER_ADDRESS) {
            return Err(VisitorRefusal::TooOften);
        }
        if self.live.get(flow_id).is_some_and(|count| *count >= limit)
            || self.recent.len() >= CALLS_PER_WINDOW
        {
            return Err(VisitorRefusal::Busy);
        }
        self.recent.push_back((now, address));
        *self.by_address.entry(address).or_default() += 1;
        *self.live.entry(flow_id.clone()).or_default() += 1;
        Ok(())
    }

    /// An admitted call has ended, or never connected.
    pub fn release(&mut self, flow_id: &FlowId) {
        decrement(&mut self.live, flow_id);
    }

    pub fn live_count(&self) -> usize {
        self.live.values().map(|count| *count as usize).sum()
    }
}

fn decrement<K: Ord>(counts: &mut BTreeMap<K, u32>, key: &K) {
    match counts.get_mut(key) {
        Some(count) if *count > 1 => *count -= 1,
        _ => drop(counts.remove(key)),
    }
}

/// An IPv6 subscriber has a whole /64 (RFC 6177).
fn subscriber(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
        address => address,
    }
}
