//! Random real numbers.

use trunkline_model::kernel::Rng;

/// Uniformly distributed in `[0, 1)`.
pub fn uniform(rng: &mut Rng) -> f64 {
    (rng.next_u64() >> 11) as f64 / (1_u64 << 53) as f64
}

/// Exponentially distributed with this mean, in the unit of the mean.
pub fn exponential(rng: &mut Rng, mean: f64) -> f64 {
    -mean * (1.0 - uniform(rng)).ln()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_distributions_have_their_mean() {
        let (mut rng, count) = (Rng(7), 100_000);
        let sum: f64 = (0..count).map(|_| uniform(&mut rng)).sum();
        assert!((sum / f64::from(count) - 0.5).abs() < 0.005);
        let sum: f64 = (0..count).map(|_| exponential(&mut rng, 60.0)).sum();
        assert!((sum / f64::from(count) - 60.0).abs() < 0.6);
    }
}
