//! Work that is not charged, because its company had no contract or the contract does not charge such time. It is counted so
//! that free work never goes unnoticed.

use std::collections::BTreeMap;

use crate::parts::{Gap, gaps};
use crate::terms::Terms;
use crate::work::Work;
use trunkline_model::facts::{Activity, UsageUnit};
use trunkline_model::vocabulary::{CompanyId, Millis, Month};

/// Work without a price, by company and month.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Unpriced {
    /// Of companies without a contract, by unit.
    suspended: BTreeMap<(CompanyId, Month, UsageUnit), Count>,
    /// Agents' time that a contract with one price does not charge.
    free: BTreeMap<(CompanyId, Month), Count>,
    /// The outages within the agents' work of both kinds.
    outage: BTreeMap<(CompanyId, Month), Count>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Count {
    pub work_count: u64,
    /// How long they took.
    pub measured_ms: Millis,
}

impl Count {
    pub fn merge(&mut self, other: Self) {
        self.work_count += other.work_count;
        self.measured_ms = self.measured_ms + other.measured_ms;
    }

    /// Subtracts pieces of work that were added before.
    pub fn split(&mut self, other: Self) {
        self.work_count = self.work_count.saturating_sub(other.work_count);
        self.measured_ms = self.measured_ms - other.measured_ms;
    }
}

/// What a piece of work adds to the time without a price.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnpricedPart {
    pub company_id: CompanyId,
    /// In which month of the operator's zone.
    pub month: Month,
    /// The unit that a contract would charge; `None` when there is a contract, which makes this free.
    pub suspended: Option<UsageUnit>,
    pub measured_ms: Millis,
    /// The outage beside that time. Only an agent's work for a contact has it, so that it counts once.
    pub outage_ms: Millis,
}

/// The parts of a piece of work for which there is no price.
pub fn unpriced_parts(terms: &Terms, work: &Work) -> Vec<UnpricedPart> {
    let Some(unit) = work.unit.filter(|_| work.measured.is_ok()) else { return Vec::new() };
    let parts = gaps(terms, work).into_iter().filter(|gap| gap.free || unit == UsageUnit::WorkTime);
    let parts = parts.map(|gap| UnpricedPart {
        company_id: gap.company_id.clone(),
        month: gap.month,
        suspended: gap.free.then_some(unit),
        measured_ms: if gap.free { work.within(gap.window(work)) } else { uncharged(terms, work, &gap) },
        outage_ms: if unit == UsageUnit::WorkTime { work.outage(gap.window(work)) } else { Millis::ZERO },
    });
    parts.collect()
}

impl Unpriced {
    /// Counts the time of a piece of work for which there is no price.
    pub fn note(&mut self, terms: &Terms, work: &Work) {
        for part in unpriced_parts(terms, work) {
            if part.outage_ms > Millis::ZERO {
                let count = Count { work_count: 1, measured_ms: part.outage_ms };
                self.put_outage(part.company_id.clone(), part.month, count);
            }
            self.put(
                part.company_id,
                part.month,
                part.suspended,
                Count { work_count: 1, measured_ms: part.measured_ms },
            );
        }
    }

    /// Adds previously counted time; `suspended` is as in [`UnpricedPart`].
    pub fn put(&mut self, company_id: CompanyId, month: Month, suspended: Option<UsageUnit>, count: Count) {
        match suspended {
            Some(unit) => self.suspended.entry((company_id, month, unit)).or_default().merge(count),
            None => self.free.entry((company_id, month)).or_default().merge(count),
        }
    }

    /// Adds previously counted outages.
    pub fn put_outage(&mut self, company_id: CompanyId, month: Month, count: Count) {
        self.outage.entry((company_id, month)).or_default().merge(count);
    }

    pub(super) fn outage(&self, company_id: &CompanyId, month: Month) -> Count {
        self.outage.get(&(company_id.clone(), month)).copied().unwrap_or_default()
    }

    /// The work of companies without a contract, by company, month and unit.
    pub fn all(&self) -> impl Iterator<Item = (&CompanyId, Month, UsageUnit, Count)> {
        self.suspended.iter().map(|((company_id, month, unit), count)| (company_id, *month, *unit, *count))
    }

    /// The agents' time that the contract of a company did not charge in a month.
    pub(super) fn free(&self, company_id: &CompanyId, month: Month) -> Count {
        self.free.get(&(company_id.clone(), month)).copied().unwrap_or_default()
    }

    /// The agents' time of a month in which a company had no contract.
    pub(super) fn suspended(&self, company_id: &CompanyId, month: Month) -> Count {
        let key = (company_id.clone(), month, UsageUnit::WorkTime);
        self.suspended.get(&key).copied().unwrap_or_default()
    }
}

/// The uncharged part of an agent's work: all of it, or the wrap-up if the conversation is charged.
fn uncharged(terms: &Terms, work: &Work, gap: &Gap<'_>) -> Millis {
    let talk = terms.price_at(gap.company_id, Some(UsageUnit::TalkTime), gap.from, work.ended_at);
    let window = gap.window(work);
    if talk.is_some() { work.time_of(Activity::WrapUp, window) } else { work.within(window) }
}

trunkline_model::saved_records! {
    UnpricedPart { company_id, month, suspended, measured_ms, outage_ms }
}
