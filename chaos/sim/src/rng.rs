//! Random choices, all from one seed.

pub(crate) use trunkline_model::kernel::Rng;

/// The generator of a run. Neighbouring seeds give unrelated streams.
pub(crate) fn seeded(seed: u64) -> Rng {
    let mut rng = Rng(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ 0x5851_F42D_4C95_7F2D);
    rng.next_u64();
    rng
}
