//! How a price turns the counted time of one piece of work into billed time.

use crate::measured::MeasuredWork;
use crate::tariff::quantity::{Charge, Free};
use crate::tariff::usage::counts;
use trunkline_model::facts::{Activity, Boundary, Price};
use trunkline_model::vocabulary::{Millis, Timestamp};

/// How one time price billed one piece of work: the counted time plus `rounding_ms` is the sum of `free` and `parts`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Breakdown {
    /// The spans that the price counts: activity, start and end (exclusive).
    pub counted: Vec<(Activity, Timestamp, Timestamp)>,
    /// What rounding to increments added; negative when it took time off.
    pub rounding_ms: Millis,
    /// Counted time that is not charged, by reason.
    pub free: Vec<(Free, Millis)>,
    /// The charged time with the id of its line, in order of time.
    pub parts: Vec<(String, Millis)>,
}

impl Breakdown {
    /// The breakdown of `charge`, which `price` made of `work` within `period`. `line_ids` are those of its portions.
    pub(crate) fn new(
        price: &Price,
        work: &MeasuredWork,
        period: (Timestamp, Timestamp),
        charge: &Charge,
        line_ids: impl Iterator<Item = String>,
    ) -> Self {
        let counted = work.spans.iter().filter(|it| counts(&price.activities, it.activity, work.sliced));
        let counted = counted.map(|it| match price.boundary {
            Boundary::Split => (it.activity, it.from.max(period.0), it.to.min(period.1)),
            Boundary::Start => (it.activity, it.from, it.to),
        });
        let free = charge.free.iter().filter(|(reason, _)| reason.counted());
        Self {
            counted: counted.filter(|(_, from, to)| from < to).collect(),
            rounding_ms: Millis(charge.added),
            free: free.map(|(reason, ms)| (*reason, Millis(*ms))).collect(),
            parts: line_ids.zip(&charge.portions).map(|(id, it)| (id, Millis(it.quantity))).collect(),
        }
    }

    pub fn counted_ms(&self) -> Millis {
        self.counted.iter().map(|(_, from, to)| to.since(*from)).sum()
    }
}
