//! Independent streams of random numbers from one seed.

pub use trunkline_model::kernel::Rng;

/// The stream with this number. Streams that differ in seed or number are unrelated.
pub fn stream(seed: u64, number: u64) -> Rng {
    let mut rng = Rng(Rng(seed).next_u64() ^ number);
    rng.next_u64();
    rng
}
