//! Random durations.

use trunkline_model::kernel::Rng;
use trunkline_model::vocabulary::Millis;

pub trait RandomSpans {
    /// A span between so many seconds, to the millisecond.
    fn secs(&mut self, from: usize, to: usize) -> Millis;
}

impl RandomSpans for Rng {
    fn secs(&mut self, from: usize, to: usize) -> Millis {
        Millis((from * 1_000 + self.index((to - from) * 1_000)) as i64)
    }
}
