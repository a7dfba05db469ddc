//! The balance of a month's work time. Each millisecond of work is charged, free by a rule of the contract, or suspended until
//! it has a price: `worked = charged + free + suspended`.
//!
//! Work is the agents' time on a company's contacts, plus its team's sessions if those are charged. A talk-time contract charges
//! conversations, and the wrap-up after them is free. Under a tariff, time without an agent is also work if a price counts it.
//! An outage within the work is always free, and has its own reason.

use std::collections::BTreeMap;

use crate::invoice::InvoiceError;
use crate::ledger::Ledger;
use crate::measured::{Charged, MeasuredWork};
use crate::segments::{invoiced_items, with_margin};
use crate::tariff::exempt::{exempt_contacts, exempt_items};
use crate::tariff::quantity::{Charge, Free};
use crate::terms::Terms;
use crate::unpriced::{Count, Unpriced};
use crate::versions::charged;
use trunkline_model::facts::{Activity, PricedPer, UsageUnit, WorkFate as Fate, WorkPart};
use trunkline_model::vocabulary::{CompanyId, ContactId, Millis, Month, Timestamp};

/// A month's work time, split into charged, free and suspended.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct WorkBalance {
    /// By fate and reason; charged time has no reason.
    pub parts: BTreeMap<(Fate, String), Count>,
    /// What rounding to increments added to the charged time.
    pub rounding_ms: Millis,
}

/// The balance of a company for a month. `books` are those of its invoice, and `unpriced` is what has no item.
pub fn work_balance<'a>(
    terms: &Terms,
    books: &[&Ledger],
    unpriced: impl IntoIterator<Item = &'a Unpriced>,
    company_id: &CompanyId,
    month: Month,
) -> Result<WorkBalance, InvoiceError> {
    let charged = charged(terms, books, company_id, month)?;
    balance_of(terms, books, &charged, unpriced, company_id, month)
}

/// [`work_balance`] with the month's tariff charges already computed.
pub(super) fn balance_of<'a>(
    terms: &Terms,
    books: &[&Ledger],
    charged: &[Charged<'_>],
    unpriced: impl IntoIterator<Item = &'a Unpriced>,
    company_id: &CompanyId,
    month: Month,
) -> Result<WorkBalance, InvoiceError> {
    terms.company_name(company_id).ok_or(InvoiceError::UnknownCompany)?;
    let zone = terms.time_zone();
    let (from, to) = month.bounds(zone).ok_or_else(|| InvoiceError::UnknownZone(zone.to_owned()))?;
    let mut balance = WorkBalance::default();
    for item in invoiced_items(terms, books, company_id, from, to) {
        balance.add(Fate::Charged, "", item.measured_ms);
        // The work around a conversation has the same outage.
        if item.unit != UsageUnit::TalkTime {
            balance.add_outage(item.outage_ms);
        }
        balance.rounding_ms = balance.rounding_ms + (item.billed_ms - item.measured_ms);
    }
    for (item, why) in exempt_items(books, company_id, from, to) {
        balance.add(Fate::Free, why.reason(), item.measured_ms);
        if item.unit != UsageUnit::TalkTime {
            balance.add_outage(item.outage_ms);
        }
    }
    for version in charged {
        let exempt = exempt_contacts(books, company_id, version.period.0, version.period.1);
        let (from, to) = with_margin(version.period);
        let work: Vec<_> = books.iter().flat_map(|it| it.measured_in(company_id, from, to)).collect();
        balance.add_version(version, &work, &exempt);
    }
    for unpriced in unpriced {
        balance.add_all(
            Fate::Free,
            "the contract does not charge this activity",
            unpriced.free(company_id, month),
        );
        balance.add_all(Fate::Free, Free::Outage.reason(), unpriced.outage(company_id, month));
        balance.add_all(Fate::Suspended, "no contract is for it", unpriced.suspended(company_id, month));
    }
    for unrated in books.iter().flat_map(|it| it.unrated_of(company_id, from, to)) {
        balance.add(Fate::Suspended, &unrated.reason, Millis::ZERO);
    }
    for waived in books.iter().flat_map(|it| it.waived_of(company_id, from, to)) {
        balance.add(Fate::Free, "the operator made it free", waived.measured_ms);
    }
    Ok(balance)
}

impl WorkBalance {
    pub fn into_parts(self) -> Vec<WorkPart> {
        let parts = self.parts.into_iter().map(|((fate, reason), count)| WorkPart {
            fate,
            reason,
            work_count: count.work_count,
            measured_ms: count.measured_ms,
        });
        parts.collect()
    }

    pub fn worked_ms(&self) -> Millis {
        self.parts.values().map(|it| it.measured_ms).sum()
    }

    fn add(&mut self, fate: Fate, reason: &str, measured_ms: Millis) {
        self.add_all(fate, reason, Count { work_count: 1, measured_ms });
    }

    fn add_outage(&mut self, outage_ms: Millis) {
        if outage_ms > Millis::ZERO {
            self.add(Fate::Free, Free::Outage.reason(), outage_ms);
        }
    }

    fn add_all(&mut self, fate: Fate, reason: &str, count: Count) {
        if count.work_count > 0 {
            self.parts.entry((fate, reason.to_owned())).or_default().merge(count);
        }
    }

    fn add_version(
        &mut self,
        version: &Charged<'_>,
        work: &[&MeasuredWork],
        exempt: &BTreeMap<&ContactId, Free>,
    ) {
        let mut charges: BTreeMap<&str, Vec<(bool, &Charge)>> = BTreeMap::new();
        for price in &version.tariff.prices {
            for charge in version.bill.charges.get(&price.name).into_iter().flatten() {
                charges.entry(&charge.usage).or_default().push((price.measure.timed(), charge));
            }
        }
        let charges_of =
            |work: &MeasuredWork| charges.get(work.item_id.as_str()).map_or(&[][..], Vec::as_slice);
        // A price by the piece is on one segment, and pays for all segments of the contact.
        let mut pieces: BTreeMap<&ContactId, Vec<&Charge>> = BTreeMap::new();
        for work in work.iter().filter(|_| version.contract.priced_per == PricedPer::Contact) {
            let by_piece = charges_of(work).iter().filter(|(timed, _)| !timed);
            for (contact_id, (_, charge)) in by_piece.filter_map(|it| Some((work.contact_id.as_ref()?, it))) {
                pieces.entry(contact_id).or_default().push(charge);
            }
        }
        for work in work.iter().filter(|it| it.piece.is_none()) {
            let charges = charges_of(work);
            let timed: Vec<TimeSplit> =
                charges.iter().filter(|(timed, _)| *timed).map(|(_, charge)| TimeSplit::of(charge)).collect();
            if !timed.is_empty() {
                self.add_timed(&timed);
                continue;
            }
            if work.ended_at < version.period.0 || version.period.1 <= work.starts_at() {
                continue;
            }
            // A price that dates work by its start carries nothing into the next month. If sessions have no price, the work in
            // them is counted instead of the sessions.
            let usage = work.usage();
            let by_time = version.tariff.prices.iter().any(|it| it.measure.timed() && usage.fits(it));
            if by_time || work.contact_id.is_none() {
                continue;
            }
            let measured = within(work, version.period, |it| it != Activity::Lost);
            self.add_outage(within(work, version.period, |it| it == Activity::Lost));
            let of_contact = work.contact_id.as_ref().and_then(|it| pieces.get(it)).into_iter().flatten();
            match charges.iter().map(|(_, charge)| charge).chain(of_contact).max_by_key(|it| it.charged()) {
                Some(charge) if charge.charged() > 0 => self.add(Fate::Charged, "", measured),
                Some(charge) => {
                    let why = charge.free.keys().next().copied().unwrap_or(Free::Beyond);
                    self.add(Fate::Free, why.reason(), measured);
                }
                None if measured > Millis::ZERO => {
                    let why = work.contact_id.as_ref().and_then(|it| exempt.get(it));
                    self.add(
                        Fate::Free,
                        why.map_or("no price of the contract is for it", |it| it.reason()),
                        measured,
                    );
                }
                None => {}
            }
        }
    }

    /// Adds a piece of work that has time prices. Several may apply, such as one for the first minute and one for the rest. Time
    /// that none of them charges is free, with the reasons of the price that charges most.
    fn add_timed(&mut self, timed: &[TimeSplit]) {
        let Some(most) = timed.iter().max_by_key(|it| it.charged) else { return };
        let charged = timed.iter().map(|it| it.charged).sum::<i64>().min(most.measured);
        if charged > 0 {
            self.add(Fate::Charged, "", Millis(charged));
        }
        let mut rest = most.measured - charged;
        for (why, ms) in &most.free {
            let free = rest.min(*ms);
            rest -= free;
            if free > 0 {
                self.add(Fate::Free, why.reason(), Millis(free));
            }
        }
        self.rounding_ms = self.rounding_ms + Millis(timed.iter().map(|it| it.added).sum());
    }
}

/// How a price splits the measured time of a piece of work: `measured = charged + free`.
struct TimeSplit {
    measured: i64,
    charged: i64,
    /// What rounding added to the charged time.
    added: i64,
    free: BTreeMap<Free, i64>,
}

impl TimeSplit {
    fn of(charge: &Charge) -> Self {
        let mut free = charge.free.clone();
        // The monthly allowance is deducted from the rounded time, so cap it at the measured time.
        let allowance = free.remove(&Free::Allowance).unwrap_or_default();
        let counted = charge.measured - free.values().sum::<i64>();
        let allowed = allowance.min(counted);
        free.insert(Free::Allowance, allowed);
        let charged = counted - allowed;
        Self { measured: charge.measured, charged, added: charge.charged() - charged, free }
    }
}

/// The time of the chosen activities of a piece of work within a period.
fn within(
    work: &MeasuredWork,
    (from, to): (Timestamp, Timestamp),
    chosen: impl Fn(Activity) -> bool,
) -> Millis {
    let spans = work.spans.iter().filter(|it| chosen(it.activity));
    spans.map(|it| Millis(it.to.min(to).since(it.from.max(from)).0.max(0))).sum()
}
