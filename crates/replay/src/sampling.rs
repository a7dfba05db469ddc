//! Samples the durations that a log lacks.

use std::collections::BTreeMap;

use trunkline_model::kernel::Rng;
use trunkline_model::vocabulary::Millis;

use crate::content::{LoggedCall, Outcome};
use crate::patience::Patience;

/// With fewer abandoning callers of a kind, patience is estimated from all kinds together.
const GAVE_UP_MIN: usize = 100;

pub(crate) struct DurationSampler {
    rng: Rng,
    talks: BTreeMap<String, Vec<Millis>>,
    patience: BTreeMap<String, Patience>,
    of_all: Patience,
    /// The distribution of the time until a flow-out, for each queue that had one.
    exits: BTreeMap<String, Patience>,
}

impl DurationSampler {
    pub(crate) fn of(calls: &[LoggedCall], seed: u64) -> Self {
        let (mut talks, mut waits) = (BTreeMap::<_, Vec<_>>::new(), BTreeMap::<_, Vec<_>>::new());
        for call in calls {
            waits.entry(call.kind.clone()).or_default().push((call.waited, call.outcome));
            let length = call.talk.as_ref().and_then(|talk| talk.length);
            talks.entry(call.kind.clone()).or_default().extend(length);
        }
        let left = |waits: &[(Millis, Outcome)], how: Outcome| {
            Patience::of(waits.iter().map(|(waited, outcome)| (*waited, *outcome == how)))
        };
        let count = |waits: &[(Millis, Outcome)], how: Outcome| {
            waits.iter().filter(|(_, outcome)| *outcome == how).count()
        };
        let all: Vec<_> = waits.values().flatten().copied().collect();
        let of = |how: Outcome, least: usize| -> BTreeMap<String, Patience> {
            let kinds = waits.iter().filter(|(_, waits)| count(waits, how) >= least);
            kinds.map(|(kind, waits)| (kind.clone(), left(waits, how))).collect()
        };
        let (patience, exits) = (of(Outcome::GaveUp, GAVE_UP_MIN), of(Outcome::FlowedOut, 1));
        Self { rng: Rng(seed), talks, patience, of_all: left(&all, Outcome::GaveUp), exits }
    }

    /// Samples a caller's patience, given an observed wait of `longer_than`.
    pub(crate) fn patience(&mut self, kind: &str, longer_than: Millis) -> Option<Millis> {
        let patience = self.patience.get(kind).unwrap_or(&self.of_all);
        patience.draw(longer_than, &mut self.rng)
    }

    /// Samples when its queue would have sent the caller elsewhere.
    pub(crate) fn exit_after(&mut self, kind: &str, longer_than: Millis) -> Option<Millis> {
        self.exits.get(kind)?.draw(longer_than, &mut self.rng)
    }

    pub(crate) fn talk(&mut self, kind: &str) -> Millis {
        let talks = self.talks.get(kind).map(Vec::as_slice).unwrap_or_default();
        talks.get(self.rng.index(talks.len())).copied().unwrap_or(Millis::ZERO)
    }
}
