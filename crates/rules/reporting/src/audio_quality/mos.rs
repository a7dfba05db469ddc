//! The estimated mean opinion score (MOS) of a leg, by the E-model of ITU-T G.107 reduced to delay and packet loss.

use trunkline_model::facts::LegQuality;
use trunkline_model::vocabulary::Millis;

/// The rating factor R of a G.711 connection without delay or loss.
const R_MAX: f64 = 93.2;
/// The packet-loss robustness Bpl of G.711 with loss concealment (ITU-T G.113 Appendix I). The media plane carries G.722 at the
/// bandwidth of G.711, so the same value applies.
const LOSS_ROBUSTNESS: f64 = 25.1;
/// The delay that every connection has: one packet, and one more in the receiver's jitter buffer.
const FIXED_DELAY_MS: f64 = 40.0;

/// A MOS in hundredths, from 100 to 450.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Mos(pub u32);

/// The bands of user satisfaction of ITU-T G.109.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AudioRating {
    /// R is 80 or more.
    Good,
    /// R is 70 to 80: some users are dissatisfied.
    Fair,
    /// R is below 70: many users are dissatisfied.
    Poor,
}

impl Mos {
    /// The MOS of a leg's worse direction. `None` when no packet was counted in either.
    pub fn of(leg: &LegQuality) -> Option<Self> {
        let direction = |expected: u64, lost: u64, jitter: Millis| {
            // A jitter buffer holds about twice the jitter.
            let delay_ms = FIXED_DELAY_MS + leg.round_trip_ms.0 as f64 / 2.0 + 2.0 * jitter.0 as f64;
            (expected > 0).then(|| Self::estimate(100.0 * lost as f64 / expected as f64, delay_ms))
        };
        let inbound = direction(leg.inbound_expected_count, leg.inbound_lost_count, leg.inbound_jitter_ms);
        let outbound =
            direction(leg.outbound_expected_count, leg.outbound_lost_count, leg.outbound_jitter_ms);
        inbound.into_iter().chain(outbound).min()
    }

    /// With random loss in percent and the one-way delay.
    fn estimate(loss_percent: f64, delay_ms: f64) -> Self {
        let delay_impairment = 0.024 * delay_ms + 0.11 * (delay_ms - 177.3).max(0.0);
        let loss_impairment = 95.0 * loss_percent / (loss_percent + LOSS_ROBUSTNESS);
        let r = (R_MAX - delay_impairment - loss_impairment).clamp(0.0, 100.0);
        let mos = 1.0 + 0.035 * r + 7e-6 * r * (r - 60.0) * (100.0 - r);
        Self((100.0 * mos.max(1.0)).round() as u32)
    }

    /// The user-satisfaction band of this score.
    pub fn rating(self) -> AudioRating {
        match self.0 {
            403.. => AudioRating::Good,
            360.. => AudioRating::Fair,
            _ => AudioRating::Poor,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loss_and_delay_lower_the_score_as_the_e_model_says() {
        for (loss_percent, delay_ms, mos, rating) in [
            (0.0, 50.0, 438, AudioRating::Good),
            (2.0, 100.0, 416, AudioRating::Good),
            (5.0, 100.0, 382, AudioRating::Fair),
            (10.0, 300.0, 234, AudioRating::Poor),
            (100.0, 5_000.0, 100, AudioRating::Poor),
        ] {
            let estimate = Mos::estimate(loss_percent, delay_ms);
            assert_eq!((estimate, estimate.rating()), (Mos(mos), rating), "{loss_percent} %, {delay_ms} ms");
        }
    }

    #[test]
    fn the_worse_direction_counts_and_a_leg_without_packets_has_no_score() {
        let leg = |inbound_lost_count, outbound_lost_count| LegQuality {
            inbound_expected_count: 1_000,
            inbound_lost_count,
            outbound_expected_count: 1_000,
            outbound_lost_count,
            round_trip_ms: Millis(120),
            ..LegQuality::default()
        };
        assert_eq!([leg(50, 20), leg(20, 50)].map(|it| Mos::of(&it)), [Some(Mos(382)); 2]);
        assert_eq!(Mos::of(&LegQuality::default()), None);
    }
}
