//! The unit of the measurement, for both groups: a seat that can be reserved and released.

use prost::Message as _;
use trunkline_agent_state_api::v1::logged_command::Action as Logged;
use trunkline_loadtest::floor::{Floor, Offer, decided, logged_bytes, token};
use trunkline_rig::Failure;

use super::etcd::{Client, compare_and_swap};

/// A resource with at most one reservation at a time. Each has its own task, so no request is refused.
pub(super) trait Seat: Send + 'static {
    /// Reserves it; durable at a majority when this is over.
    fn reserve(&mut self) -> impl Future<Output = Result<(), Failure>> + Send;
    /// Releases it; durable at a majority when this returns.
    fn release(&mut self) -> impl Future<Output = Result<(), Failure>> + Send;
}

pub(super) struct Agent {
    floor: Floor,
    number: usize,
    /// Tells the offers of one round and case from those of another.
    series: usize,
    offer_count: usize,
    held: Option<(Offer, u64)>,
}

impl Agent {
    pub fn new(floor: &Floor, number: usize, series: usize) -> Self {
        Self { floor: floor.clone(), number, series, offer_count: 0, held: None }
    }
}

impl Seat for Agent {
    async fn reserve(&mut self) -> Result<(), Failure> {
        self.offer_count += 1;
        let name = format!("{}-{}-{}", self.series, self.number, self.offer_count);
        let offer = Offer { agent: self.number, name };
        let request = self.floor.reserve(&offer);
        let answer = decided(|| self.floor.client().reserve_agents(request.clone())).await?;
        let refusal = || {
            let answers = answer.answers.iter().map(|it| it.refusal.as_str());
            Failure::new(format!("a reservation was refused: {}", answers.collect::<String>()))
        };
        self.held = Some((offer, token(&answer).ok_or_else(refusal)?));
        Ok(())
    }

    async fn release(&mut self) -> Result<(), Failure> {
        let (offer, token) =
            self.held.take().ok_or_else(|| Failure::new("nothing is reserved at this agent"))?;
        let request = self.floor.release(&offer, token);
        let answer = decided(|| self.floor.client().release_reservation(request.clone())).await?;
        if answer.released { Ok(()) } else { Err(Failure::new("a reservation was gone before its release")) }
    }
}

/// How many bytes one command of each kind has in a Raft log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
pub(super) struct Sizes {
    pub reserve: usize,
    pub release: usize,
}

impl Sizes {
    pub fn of(floor: &Floor) -> Self {
        let offer = Offer { agent: 0, name: "1-100-1000".to_owned() };
        Self {
            reserve: logged_bytes(Logged::ReserveAgents(floor.reserve(&offer))),
            release: logged_bytes(Logged::ReleaseReservation(floor.release(&offer, 1 << 20))),
        }
    }
}

pub(super) struct Key {
    client: Client,
    key: Vec<u8>,
    /// The revision of its last write; 0 if the key does not exist.
    mod_revision: i64,
    /// What is written, so that the transaction has as many bytes as our command.
    held: Vec<u8>,
    free: Vec<u8>,
}

impl Key {
    /// A key that was never used.
    pub fn new(client: &Client, number: usize, series: usize, sizes: Sizes) -> Self {
        let key = format!("agents/{series}-{number}").into_bytes();
        let value = |size: usize| filling(&key, size);
        let (held, free) = (value(sizes.reserve), value(sizes.release));
        Self { client: client.clone(), key, mod_revision: 0, held, free }
    }

    async fn swap(&mut self, value: Vec<u8>) -> Result<(), Failure> {
        let request = compare_and_swap(&self.key, self.mod_revision, value);
        self.mod_revision = self.client.swap(request).await?;
        Ok(())
    }
}

impl Seat for Key {
    async fn reserve(&mut self) -> Result<(), Failure> {
        self.swap(self.held.clone()).await
    }

    async fn release(&mut self) -> Result<(), Failure> {
        self.swap(self.free.clone()).await
    }
}

/// The value with which a transaction on the key has about `size` bytes, once revisions are in the thousands.
fn filling(key: &[u8], size: usize) -> Vec<u8> {
    let without = compare_and_swap(key, 1 << 14, Vec::new()).encoded_len();
    // A non-empty value adds its own tag and length, and lengthens the enclosing messages.
    let mut value = vec![b'.'; size.saturating_sub(without)];
    while !value.is_empty() && compare_and_swap(key, 1 << 14, value.clone()).encoded_len() > size {
        value.pop();
    }
    value
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_transaction_has_as_many_bytes_as_our_command() {
        for size in [120, 180, 250, 300] {
            let value = filling(b"agents/3-17", size);
            assert_eq!(compare_and_swap(b"agents/3-17", 20_000, value).encoded_len(), size);
        }
    }
}
