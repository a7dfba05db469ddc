//! Divides a month or a quarter among the versions of a contract, by calendar days.

use jiff::civil::Date;
use jiff::tz::TimeZone;

use trunkline_model::facts::{Contract, Minimum, MinimumPeriod};
use trunkline_model::vocabulary::{Exact, Timestamp};

/// The part of a month for which a fee is charged.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Days {
    pub count: i64,
    /// The days that make the whole fee: those of the month for a prorated fee, else those on which the contract is in force.
    pub of: i64,
}

/// The time in which one version of a contract is in force, with its minimum.
#[derive(Debug, Clone, Copy)]
pub(crate) struct VersionSpan {
    pub from: Timestamp,
    /// Exclusive.
    pub to: Timestamp,
    pub minimum: Option<Minimum>,
}

impl VersionSpan {
    /// The span of a version as [`Terms::versions_in`](crate::Terms::versions_in) gives it.
    pub fn of(&(from, to, contract): &(Timestamp, Timestamp, &Contract)) -> Self {
        Self { from, to, minimum: contract.minimum() }
    }
}

/// The calendar days of a period, by version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Proration {
    /// In the order of the spans.
    pub day_counts: Vec<i64>,
    period_day_count: i64,
}

impl Proration {
    /// Divides `period` among `spans`, which are in order. A day on which the version changes belongs to the new one.
    /// `None` when the zone is unknown or an instant is out of range.
    pub fn new(zone: &str, period: (Timestamp, Timestamp), spans: &[VersionSpan]) -> Option<Self> {
        let zone = TimeZone::get(zone).ok()?;
        let date =
            |at: Timestamp| Some(zone.to_datetime(jiff::Timestamp::from_millisecond(at.0).ok()?).date());
        let day_after = |end: Timestamp| date(Timestamp(end.0 - 1))?.tomorrow().ok();
        let between = |first: Date, end: Date| Some(i64::from(first.until(end).ok()?.get_days()));
        let period_end = day_after(period.1)?;
        let (mut day_counts, mut next_first) = (vec![0; spans.len()], period_end);
        for (span, count) in spans.iter().zip(&mut day_counts).rev() {
            let (from, to) = (span.from.max(period.0), span.to.min(period.1));
            if from < to {
                let first = date(from)?;
                *count = between(first, day_after(to)?.min(next_first))?;
                next_first = first;
            }
        }
        Some(Self { day_counts, period_day_count: between(date(period.0)?, period_end)? })
    }

    /// The days that make a whole fee or minimum. One that is not `prorated` is due in full however few days the contract
    /// has in the period, and its versions share it.
    pub fn whole(&self, prorated: bool) -> i64 {
        if prorated { self.period_day_count } else { self.day_counts.iter().sum::<i64>().max(1) }
    }

    /// The period's minimum charge: each version's minimum for a period of this kind, for that version's days. `None` on 128-bit
    /// overflow.
    pub fn minimum(&self, spans: &[VersionSpan], kind: MinimumPeriod) -> Option<Exact> {
        spans.iter().zip(&self.day_counts).try_fold(Exact::ZERO, |sum, (span, day_count)| {
            match span.minimum.filter(|it| it.period == kind) {
                Some(it) => {
                    sum.checked_add(Exact::from_money(it.amount).part(*day_count, self.whole(it.prorated))?)
                }
                None => Some(sum),
            }
        })
    }
}

/// The shortfall of `spent_micros` against `minimum`; never negative. `None` on 128-bit overflow.
pub(crate) fn top_up(minimum: Exact, spent_micros: i64) -> Option<Exact> {
    let rest = minimum.checked_sub(Exact::new(i128::from(spent_micros), 1)?)?;
    Some(if minimum.numerator() > 0 && rest.numerator() > 0 { rest } else { Exact::ZERO })
}
