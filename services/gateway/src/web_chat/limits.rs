//! What anonymous visitors may use of one gateway: rates by visitor, address and inbox, open streams, and memory for files.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::Arc;

use http::StatusCode;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use trunkline_channels_api::v1::Visitor;
use trunkline_model::vocabulary::Timestamp;

use crate::auth::rate_limit::Rates;
use crate::problem::Problem;

/// Messages a minute. Each whole megabyte of a message counts as one more.
const VISITOR_MESSAGES_MAX: u32 = 30;
const INBOX_MESSAGES_MAX: u32 = 12_000;
/// An address may make this many requests of any kind for each message that it may send.
const REQUESTS_PER_MESSAGE: u32 = 10;
const MEGABYTE: usize = 1_000_000;
/// The bytes of all uploads and downloads under way.
const MEMORY_BYTES_MAX: u32 = 128 * 1024 * 1024;
const RETRY_SECONDS: i64 = 5;

/// The source and the time of a request.
pub(super) struct Client {
    /// An IPv4 address, or the /64 of an IPv6 address, which one subscriber has whole.
    network: String,
    now_us: i64,
}

impl Client {
    pub(super) fn new(address: IpAddr, now: Timestamp) -> Self {
        let network = match address {
            IpAddr::V4(address) => address.to_string(),
            IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() & (u128::MAX << 64)).to_string(),
        };
        Self { network, now_us: now.0.saturating_mul(1_000) }
    }
}

pub(crate) struct VisitorLimits {
    requests: Mutex<Rates>,
    /// By address, visitor and inbox. In this order, a flood from one address uses up nothing of its inbox's rate.
    messages: Mutex<[Rates; 3]>,
    streams: Arc<Semaphore>,
    streams_by_network: Arc<Mutex<HashMap<String, u32>>>,
    /// Zero for no limit.
    network_stream_count_max: u32,
    memory: Arc<Semaphore>,
}

pub(super) struct StreamSlot {
    _permit: OwnedSemaphorePermit,
    counts: Arc<Mutex<HashMap<String, u32>>>,
    network: String,
}

impl Drop for StreamSlot {
    fn drop(&mut self) {
        let mut counts = self.counts.lock();
        if let Some(count) = counts.remove(&self.network).filter(|count| *count > 1) {
            counts.insert(self.network.clone(), count - 1);
        }
    }
}

impl VisitorLimits {
    /// Visitors' streams get half of the connections, so that agents always have room.
    pub(crate) fn new(address_messages_max: u32, connection_count_max: usize) -> Self {
        let messages = [address_messages_max, VISITOR_MESSAGES_MAX, INBOX_MESSAGES_MAX];
        Self {
            requests: Mutex::new(Rates::per_minute(
                address_messages_max.saturating_mul(REQUESTS_PER_MESSAGE),
            )),
            messages: Mutex::new(messages.map(Rates::per_minute)),
            streams: Arc::new(Semaphore::new(connection_count_max / 2)),
            streams_by_network: Arc::default(),
            network_stream_count_max: address_messages_max,
            memory: Arc::new(Semaphore::new(MEMORY_BYTES_MAX as usize)),
        }
    }

    pub(super) fn request(&self, client: &Client) -> Result<(), Problem> {
        self.download(client, MEGABYTE)
    }

    /// Each whole megabyte counts as a request.
    pub(super) fn download(&self, client: &Client, byte_count: usize) -> Result<(), Problem> {
        let taken = self.requests.lock().take_many(&client.network, client.now_us, byte_count / MEGABYTE);
        if taken { Ok(()) } else { Err(too_many("this address makes too many requests")) }
    }

    pub(super) fn message(
        &self,
        client: &Client,
        visitor: &Visitor,
        byte_count: usize,
    ) -> Result<(), Problem> {
        let keys =
            [("address", &client.network), ("visitor", &visitor.visitor_token), ("inbox", &visitor.inbox_id)];
        for (rates, (kind, key)) in self.messages.lock().iter_mut().zip(keys) {
            if !rates.take_many(key, client.now_us, 1 + byte_count / MEGABYTE) {
                return Err(too_many(&format!("too many messages for this {kind}")));
            }
        }
        Ok(())
    }

    pub(super) fn stream(&self, client: &Client) -> Result<StreamSlot, Problem> {
        let permit = Arc::clone(&self.streams).try_acquire_owned().map_err(|_| busy("chats"))?;
        let mut counts = self.streams_by_network.lock();
        let count = counts.entry(client.network.clone()).or_default();
        if self.network_stream_count_max > 0 && *count >= self.network_stream_count_max {
            return Err(too_many("this address has too many open chats"));
        }
        *count += 1;
        let (counts, network) = (Arc::clone(&self.streams_by_network), client.network.clone());
        Ok(StreamSlot { _permit: permit, counts, network })
    }

    pub(crate) fn memory(&self, byte_count: usize) -> Result<OwnedSemaphorePermit, Problem> {
        let byte_count = u32::try_from(byte_count).ok().filter(|it| *it <= MEMORY_BYTES_MAX);
        let permit = byte_count.and_then(|it| Arc::clone(&self.memory).try_acquire_many_owned(it).ok());
        permit.ok_or_else(|| busy("files"))
    }
}

fn too_many(detail: &str) -> Problem {
    Problem::too_many("TOO_MANY_REQUESTS", detail, RETRY_SECONDS)
}

fn busy(what: &str) -> Problem {
    Problem::new(
        StatusCode::SERVICE_UNAVAILABLE,
        "CHAT_BUSY",
        format!("this gateway has no room for more {what}"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn client(address: &str, at_ms: i64) -> Client {
        Client::new(address.parse().unwrap(), Timestamp(at_ms))
    }

    #[test]
    fn messages_are_limited_by_visitor_and_by_address_and_large_ones_count_for_more() {
        let limits = VisitorLimits::new(50, 100);
        let taken = |address, token: &str, byte_count, at_ms| {
            let visitor = Visitor { visitor_token: token.to_owned(), ..Default::default() };
            (0..100)
                .take_while(|_| limits.message(&client(address, at_ms), &visitor, byte_count).is_ok())
                .count()
        };
        assert_eq!(taken("2001:db8::1", "one", 100, 0), 30);
        assert_eq!(
            taken("2001:db8::2", "two", 100, 0),
            19,
            "the same /64, and a refused message counted too"
        );
        assert_eq!(taken("192.0.2.1", "three", 14 * MEGABYTE, 0), 2);
        assert_eq!(taken("2001:db8::1", "one", 100, 10_000), 5);
    }

    #[test]
    fn an_inbox_has_a_limit_even_without_one_by_address() {
        let limits = VisitorLimits::new(0, 100);
        let visitor = |nth: u32| Visitor { visitor_token: (nth / 10).to_string(), ..Default::default() };
        let from = client("192.0.2.1", 0);
        let taken = (0..13_000).filter(|nth| limits.message(&from, &visitor(*nth), 100).is_ok());
        assert_eq!(taken.count(), 12_000);
    }

    #[test]
    fn streams_leave_half_of_the_connections_and_one_address_cannot_take_them_all() {
        let limits = VisitorLimits::new(2, 6);
        let open = |address| limits.stream(&client(address, 0)).map_err(|it| it.status.as_u16());
        let (first, second) = (open("192.0.2.1").unwrap(), open("192.0.2.1").unwrap());
        assert_eq!(open("192.0.2.1").err(), Some(429));
        let third = open("192.0.2.2").unwrap();
        assert_eq!(open("192.0.2.3").err(), Some(503));
        drop(first);
        assert!(open("192.0.2.1").is_ok());
        drop((second, third));
        assert!(limits.streams_by_network.lock().is_empty());
    }

    #[test]
    fn files_under_way_share_a_fixed_amount_of_memory() {
        let limits = VisitorLimits::new(0, 2);
        let held: Vec<_> = (0..20).map_while(|_| limits.memory(15 * MEGABYTE).ok()).collect();
        assert_eq!(held.len(), 8);
        drop(held);
        assert!(limits.memory(15 * MEGABYTE).is_ok() && limits.memory(usize::MAX).is_err());
    }
}
