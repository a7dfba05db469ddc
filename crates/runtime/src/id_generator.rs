//! The only source of random numbers and of new ids.

use std::sync::Arc;

use parking_lot::Mutex;
use trunkline_model::kernel::Rng;
use trunkline_model::vocabulary::{
    CommandId, ContactId, DisputeId, EventId, IdError, InvoiceId, LegId, NodeId, SessionId, Timestamp,
};

use crate::clock::Clock;

/// Crockford's base 32 in lower case: no i, l, o, u.
const ALPHABET: &[u8; 32] = b"0123456789abcdefghjkmnpqrstvwxyz";
/// The value of each byte of [`ALPHABET`]. A backup reads the time of millions of names.
const DIGITS: [Option<u8>; 256] = {
    let (mut digits, mut value) = ([None; 256], 0);
    while value < 32 {
        digits[ALPHABET[value as usize] as usize] = Some(value);
        value += 1;
    }
    digits
};
/// The random bits after the 48 bits of milliseconds.
const RANDOM_MASK: u128 = (1 << 80) - 1;

/// Generates names that are unique without coordination, and that sort by creation time.
///
/// A name is a ULID in lower case: 26 characters, 48 bits of Unix milliseconds and 80 random bits. Within one generator they
/// strictly increase, even when the clock stands or is set back: then the last name is counted up by one.
#[derive(Clone)]
pub struct IdGenerator(Arc<Mutex<State>>);

struct State {
    clock: Clock,
    entropy: Entropy,
    last: u128,
}

enum Entropy {
    /// Numbers from the operating system that are not used yet. A call draws about forty.
    System(Vec<[u8; 8]>),
    /// For tests.
    Seeded(Rng),
}

impl IdGenerator {
    pub fn system(clock: Clock) -> Self {
        Self::new(clock, Entropy::System(Vec::new()))
    }

    /// A generator whose names are a function of the seed alone: its clock stands at the epoch. For tests.
    pub fn seeded(seed: u64) -> Self {
        Self::new(Clock::manual(Timestamp(0)).0, Entropy::Seeded(Rng(seed)))
    }

    fn new(clock: Clock, entropy: Entropy) -> Self {
        Self(Arc::new(Mutex::new(State { clock, entropy, last: 0 })))
    }

    /// The next name: 26 characters of `0-9a-z`, larger than every one before from this generator.
    pub fn name(&self) -> String {
        // A panic while the lock is held cannot leave a half-made state: it is one assignment.
        encode(self.0.lock().next())
    }

    /// A number drawn evenly from all 64-bit numbers, as for RTP's SSRC or a SIP tag.
    pub fn random(&self) -> u64 {
        self.0.lock().entropy.draw()
    }

    pub fn contact(&self) -> ContactId {
        named(ContactId::from_name(&self.name()))
    }

    pub fn session(&self) -> SessionId {
        named(SessionId::from_name(&self.name()))
    }

    pub fn leg(&self) -> LegId {
        named(LegId::from_name(&self.name()))
    }

    pub fn node(&self) -> NodeId {
        named(NodeId::from_name(&self.name()))
    }

    /// A new command. A retry carries the one it had, never a new one.
    pub fn command(&self) -> CommandId {
        named(CommandId::from_name(&self.name()))
    }

    pub fn invoice(&self) -> InvoiceId {
        named(InvoiceId::from_name(&self.name()))
    }

    pub fn dispute(&self) -> DisputeId {
        named(DisputeId::from_name(&self.name()))
    }

    /// A new event id, for events whose id is not derived from their stream.
    pub fn event(&self) -> EventId {
        named(EventId::from_name(&self.name()))
    }
}

fn named<T>(id: Result<T, IdError>) -> T {
    id.expect("a minted name is 26 characters of 0-9 and a-z, which every id accepts")
}

impl State {
    fn next(&mut self) -> u128 {
        let millis = u128::try_from(self.clock.now().0.max(0)).unwrap_or(0) & ((1 << 48) - 1);
        let random = (u128::from(self.entropy.draw()) << 64) | u128::from(self.entropy.draw());
        let fresh = (millis << 80) | (random & RANDOM_MASK);
        self.last = if fresh > self.last { fresh } else { self.last + 1 };
        self.last
    }
}

impl Entropy {
    fn draw(&mut self) -> u64 {
        match self {
            Entropy::System(unused) => loop {
                if let Some(bytes) = unused.pop() {
                    break u64::from_le_bytes(bytes);
                }
                unused.resize(32, [0; 8]);
                getrandom::fill(unused.as_flattened_mut())
                    .expect("getrandom(2) with a small buffer cannot fail once the kernel has booted");
            },
            Entropy::Seeded(rng) => rng.next_u64(),
        }
    }
}

fn encode(value: u128) -> String {
    (0..26).rev().map(|place| char::from(ALPHABET[(value >> (place * 5)) as usize & 31])).collect()
}

/// How the id of a campaign's contact begins. The time of its permit follows, in 11 hex digits.
pub const CAMPAIGN_CONTACT: &str = "ctc_att-";

/// How the ids of the contacts of an instant begin: generated ones, and those of campaigns. Each kind sorts by time.
pub fn contact_prefixes(at: Timestamp) -> [String; 2] {
    // Up to the year 2527, so that the two kinds do not overlap.
    let at = Timestamp(at.0.clamp(0, (1 << 44) - 1));
    [format!("ctc_{}", time_prefix(at)), format!("{CAMPAIGN_CONTACT}{:011x}", at.0)]
}

/// When a name, or the name in an id, was generated; `None` if neither a generator nor the dialler made it.
pub fn time_of(name: &str) -> Option<Timestamp> {
    if let Some(attempt) = name.strip_prefix(CAMPAIGN_CONTACT) {
        return i64::from_str_radix(attempt.split_once('-').filter(|(ms, _)| ms.len() == 11)?.0, 16)
            .ok()
            .map(Timestamp);
    }
    let digit = |character: u8| DIGITS[usize::from(character)];
    let (before, name) = name.as_bytes().split_last_chunk::<26>()?;
    if before.last().is_some_and(|it| *it != b'_') || !name.iter().all(|it| digit(*it).is_some()) {
        return None;
    }
    let ms = name[..10].iter().try_fold(0_i64, |ms, it| Some(ms << 5 | i64::from(digit(*it)?)))?;
    Some(Timestamp(ms))
}

/// How the names that are generated at an instant begin. Earlier names sort before it, and the others after it.
pub fn time_prefix(at: Timestamp) -> String {
    let ms = at.0.clamp(0, (1 << 50) - 1);
    (0..10).rev().map(|place| char::from(ALPHABET[(ms >> (place * 5)) as usize & 31])).collect()
}

#[cfg(test)]
mod tests {
    use trunkline_model::vocabulary::Millis;

    use super::*;

    #[test]
    fn names_strictly_increase_whatever_the_clock_does() {
        let (clock, hand) = Clock::manual(Timestamp(1_790_000_000_000));
        let mint = IdGenerator::system(clock);
        let mut last = mint.name();
        for step in 0..2_000 {
            match step % 3 {
                0 => hand.advance(Millis(1)),
                1 => hand.advance(Millis(-5)),
                _ => {}
            }
            let next = mint.name();
            assert!(next > last, "{next} after {last}");
            assert_eq!(next.len(), 26);
            last = next;
        }
    }

    #[test]
    fn a_name_begins_with_its_time_as_a_ulid_does() {
        // The example of the ULID specification: 1469918176385 is 01ARYZ6S41.
        let (clock, _hand) = Clock::manual(Timestamp(1_469_918_176_385));
        let contact_id = IdGenerator::system(clock).contact();
        assert!(contact_id.as_str().starts_with("ctc_01aryz6s41"));
        assert_eq!(time_of(contact_id.as_str()), Some(Timestamp(1_469_918_176_385)));
        assert_eq!(time_of("ctc_att-1a3185c5000-0-1-1"), Some(Timestamp(1_800_000_000_000)));
        for no_name in [
            "",
            "ctc_1",
            "ctc_att-1-0",
            "ctc_01aryz6s41tsv4rrffq69g5fa!",
            "ctc_o1aryz6s41tsv4rrffq69g5fav",
            "ctc_001aryz6s41tsv4rrffq69g5fav",
        ] {
            assert_eq!(time_of(no_name), None, "{no_name}");
        }
    }

    #[test]
    fn the_same_seed_gives_the_same_names_and_another_seed_others() {
        let names = |seed| {
            let mint = IdGenerator::seeded(seed);
            [mint.contact().to_string(), mint.leg().to_string(), mint.name()]
        };
        assert_eq!(names(7), names(7));
        assert_ne!(names(7), names(8));
    }
}
