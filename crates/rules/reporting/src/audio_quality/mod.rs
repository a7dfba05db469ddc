//! The audio quality of legs, summed by quarter-hour and by agent or trunk.

mod mos;

use trunkline_model::facts::{ContactFact, LegQuality};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, Millis, TrunkId};

pub use self::mos::{AudioRating, Mos};

/// The far end of a leg, by which the report groups legs.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum AudioPeer {
    Agent(AgentId),
    /// A carrier; `None` for peers that are no configured trunk.
    Trunk(Option<TrunkId>),
}

/// The leg with the lowest MOS. Equal scores are ordered by contact, so the order of merging does not matter.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct WorstLeg {
    pub mos: Mos,
    pub contact_id: ContactId,
    pub company_id: Option<CompanyId>,
}

/// A sum and the number of its terms, or a part and its whole.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Quotient {
    /// The sum or the part.
    pub numerator: u64,
    /// The number of terms or the whole.
    pub denominator: u64,
}

impl Quotient {
    fn of_sample(sample: Option<u64>) -> Self {
        Self { numerator: sample.unwrap_or(0), denominator: sample.is_some().into() }
    }

    fn merge(&mut self, other: Self) {
        self.numerator = self.numerator.saturating_add(other.numerator);
        self.denominator = self.denominator.saturating_add(other.denominator);
    }

    /// The quotient times `scale`, rounded half up. `None` when the denominator is zero.
    fn scaled(self, scale: u128) -> Option<u32> {
        let (numerator, denominator) = (u128::from(self.numerator), u128::from(self.denominator));
        let rounded = (numerator * scale + denominator / 2).checked_div(denominator)?;
        Some(u32::try_from(rounded).unwrap_or(u32::MAX))
    }
}

/// The sums over some legs, from which their figures follow.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct AudioTotals {
    pub leg_count: u64,
    pub poor_leg_count: u64,
    /// How long the legs had audio.
    pub duration_ms: Millis,
    /// Scores in hundredths, of the legs that have one.
    pub mos: Quotient,
    /// Lost and expected packets from the parties.
    pub inbound_loss: Quotient,
    /// Lost and expected packets to the parties.
    pub outbound_loss: Quotient,
    /// The highest loss in 5 s, in hundredths of a percent.
    pub peak_loss_basis_points: u32,
    /// The jitter of each leg's worse direction, in ms.
    pub jitter: Quotient,
    /// Round-trip times in ms, of the legs that have one.
    pub round_trip: Quotient,
    pub worst: Option<WorstLeg>,
}

impl AudioTotals {
    /// The peer and the totals of the leg that a fact measures. `None` for every other fact.
    pub fn of_fact(fact: &ContactFact) -> Option<(AudioPeer, Self)> {
        let ContactFact::LegMeasured { contact_id, company_id, agent_id, trunk_id, quality, .. } = fact
        else {
            return None;
        };
        let peer = agent_id.clone().map_or_else(|| AudioPeer::Trunk(trunk_id.clone()), AudioPeer::Agent);
        let worst = |mos| WorstLeg { mos, contact_id: contact_id.clone(), company_id: company_id.clone() };
        Some((peer, Self { worst: Mos::of(quality).map(worst), ..Self::of_leg(quality) }))
    }

    /// The totals of one leg, without its contact.
    pub fn of_leg(leg: &LegQuality) -> Self {
        let mos = Mos::of(leg);
        let jitter = leg.inbound_jitter_ms.max(leg.outbound_jitter_ms).0.unsigned_abs();
        Self {
            leg_count: 1,
            poor_leg_count: mos.is_some_and(|it| it.rating() == AudioRating::Poor).into(),
            duration_ms: leg.duration_ms,
            mos: Quotient::of_sample(mos.map(|it| it.0.into())),
            inbound_loss: Quotient {
                numerator: leg.inbound_lost_count,
                denominator: leg.inbound_expected_count,
            },
            outbound_loss: Quotient {
                numerator: leg.outbound_lost_count,
                denominator: leg.outbound_expected_count,
            },
            peak_loss_basis_points: leg.inbound_peak_loss_basis_points,
            jitter: Quotient::of_sample(mos.map(|_| jitter)),
            round_trip: Quotient::of_sample(Some(leg.round_trip_ms.0.unsigned_abs()).filter(|ms| *ms > 0)),
            worst: None,
        }
    }

    pub fn merge(&mut self, other: &Self) {
        self.leg_count += other.leg_count;
        self.poor_leg_count += other.poor_leg_count;
        self.duration_ms = self.duration_ms + other.duration_ms;
        self.mos.merge(other.mos);
        self.inbound_loss.merge(other.inbound_loss);
        self.outbound_loss.merge(other.outbound_loss);
        self.peak_loss_basis_points = self.peak_loss_basis_points.max(other.peak_loss_basis_points);
        self.jitter.merge(other.jitter);
        self.round_trip.merge(other.round_trip);
        self.worst = self.worst.take().into_iter().chain(other.worst.clone()).min();
    }

    pub fn mean_mos(&self) -> Option<Mos> {
        self.mos.scaled(1).map(Mos)
    }

    /// Inbound and outbound loss, in hundredths of a percent.
    pub fn loss_basis_points(&self) -> [Option<u32>; 2] {
        [self.inbound_loss, self.outbound_loss].map(|it| it.scaled(10_000))
    }

    pub fn mean_jitter(&self) -> Millis {
        Millis(self.jitter.scaled(1).unwrap_or(0).into())
    }

    pub fn mean_round_trip(&self) -> Option<Millis> {
        self.round_trip.scaled(1).map(|ms| Millis(ms.into()))
    }
}
