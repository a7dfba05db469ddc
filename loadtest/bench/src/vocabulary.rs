//! Made-up words with the frequencies of a language, for the benches of searches.

use trunkline_model::kernel::Rng;

pub const VOCABULARY_LEN: usize = 20_000;

/// By falling frequency. Rare words are longer.
pub struct Vocabulary(pub Vec<String>);

impl Vocabulary {
    pub fn new() -> Self {
        let mut rng = Rng(1);
        let word = |rank: usize| {
            (0..2 + (rank + 1).ilog2() / 2).map(|_| char::from(b'a' + rng.below(26) as u8)).collect()
        };
        Self((0..VOCABULARY_LEN).map(word).collect())
    }

    /// The endless text of a document, by Zipf's law.
    pub fn text(&self, number: u64) -> impl Iterator<Item = &str> {
        let mut rng = Rng(number.wrapping_mul(0xd134_2543_de82_ef95));
        // A rank whose logarithm is uniform has a frequency of 1 / rank.
        let mut rank =
            move || (VOCABULARY_LEN as f64).powf(rng.below(1 << 20) as f64 / f64::from(1 << 20)) as usize;
        std::iter::repeat_with(move || self.0[rank() - 1].as_str())
    }
}
