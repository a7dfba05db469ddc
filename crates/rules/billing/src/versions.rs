//! Adds up the month of each contract that has a tariff, across its versions.

use std::collections::{BTreeMap, BTreeSet};

use crate::invoice::{InvoiceError, rated_micros};
use crate::ledger::Ledger;
use crate::measured::Charged;
use crate::segments::{invoiced_items, usage_by_contact, with_margin};
use crate::tariff::bill::{ContractMonth, LineKind, Version, bill_versions};
use crate::tariff::proration::VersionSpan;
use crate::tariff::usage::{Usage, served_at};
use crate::term_results::Service;
use crate::terms::Terms;
use trunkline_model::facts::{Contract, Measure, MinimumPeriod, PricedPer};
use trunkline_model::vocabulary::{CompanyId, ContactId, ItemId, Millis, Month, Timestamp};

/// The months of a company's contracts with tariffs, by version. The first of the books is the ledger.
pub(super) fn charged<'a>(
    terms: &'a Terms,
    books: &[&Ledger],
    company_id: &CompanyId,
    month: Month,
) -> Result<Vec<Charged<'a>>, InvoiceError> {
    let (from, to) = bounds(month, terms.time_zone())?;
    let mut all = Vec::new();
    for contract in terms.contracts_in(company_id, from, to) {
        let versions = terms.versions_in(&contract.contract_id, from, to);
        let Some(tariff) = versions.iter().rev().find_map(|(.., it)| it.tariff.as_deref()) else { continue };
        let zone = if tariff.time_zone.is_empty() { terms.time_zone() } else { &tariff.time_zone };
        let account = Account { terms, books, contract, zone };
        all.extend(account.month(month, account.earlier_micros(month)?)?);
    }
    Ok(all)
}

/// The contacts that the invoice of a month counts, each as often as it is counted; also those that an allowance makes free.
///
/// A tariff counts what its prices of `contacts` count, and without such a price every served contact. A contract with one
/// price counts a contact in the month in which its first item ends.
pub fn contacts_invoiced(
    terms: &Terms,
    ledger: &Ledger,
    company_id: &CompanyId,
    month: Month,
) -> Result<Vec<ContactId>, InvoiceError> {
    let contact_of = |name: &str| ledger.measured(&name.parse::<ItemId>().ok()?)?.contact_id.clone();
    let mut contacts = Vec::new();
    for version in charged(terms, &[ledger], company_id, month)? {
        let mut prices = version.tariff.prices.iter().filter(|it| it.measure == Measure::Contacts).peekable();
        if prices.peek().is_some() {
            let charges = prices.filter_map(|it| version.bill.charges.get(&it.name)).flatten();
            contacts.extend(charges.filter_map(|it| contact_of(&it.usage)));
            continue;
        }
        let (from, to) = version.period;
        let usage = usage_by_contact(&[ledger], company_id, version.period, version.contract.priced_per);
        let served = usage.iter().filter(|it| served_at(it).is_some_and(|at| (from..to).contains(&at)));
        contacts.extend(served.filter_map(|it| contact_of(&it.first()?.name)));
    }
    let (from, to) = bounds(month, terms.time_zone())?;
    let (mut seen, (since, until)) = (BTreeSet::new(), with_margin((from, to)));
    let mut under_tariffs: BTreeMap<&ContactId, Timestamp> = BTreeMap::new();
    for work in ledger.measured_in(company_id, since, until).filter(|it| served_at(&[it.usage()]).is_some()) {
        let first = work.contact_id.as_ref().map(|it| under_tariffs.entry(it).or_insert(work.began_at));
        first.into_iter().for_each(|at| *at = work.began_at.min(*at));
    }
    let mut began_per_segment = BTreeMap::new();
    for item in ledger.items_of(company_id, since, to) {
        let Some(contact_id) = &item.contact_id else { continue };
        let timed = item.measured_ms > Millis::ZERO;
        // A tariff has counted the contacts that were first served under it.
        let counted = under_tariffs.get(contact_id).is_some_and(|at| !timed || *at < item.occurred_at);
        if counted || (!timed && item.outage_ms > Millis::ZERO) {
            continue;
        }
        let version = terms.contract(&item.contract_id, item.contract_version);
        let per_segment = version.is_some_and(|it| it.priced_per == PricedPer::Segment);
        let per_segment = *began_per_segment.entry(contact_id).or_insert(per_segment);
        if seen.insert((contact_id, item.agent_id.as_ref().filter(|_| per_segment)))
            && from <= item.occurred_at
        {
            contacts.push(contact_id.clone());
        }
    }
    Ok(contacts)
}

fn bounds(month: Month, zone: &str) -> Result<(Timestamp, Timestamp), InvoiceError> {
    month.bounds(zone).ok_or_else(|| InvoiceError::UnknownZone(zone.to_owned()))
}

/// One contract with the work of its company.
struct Account<'a, 'b> {
    terms: &'a Terms,
    books: &'b [&'b Ledger],
    /// Any version of it.
    contract: &'a Contract,
    zone: &'a str,
}

impl<'a> Account<'a, '_> {
    /// The versions from the beginning of the quarter to the end of `month`. The first one of the month begins with it.
    fn versions(&self, month: Month) -> Result<Vec<(Timestamp, Timestamp, &'a Contract)>, InvoiceError> {
        let (quarter_from, _) = bounds(month.quarter().0, self.zone)?;
        let (from, to) = bounds(month, self.zone)?;
        let mut versions = self.terms.versions_in(&self.contract.contract_id, quarter_from, from);
        versions.extend(self.terms.versions_in(&self.contract.contract_id, from, to));
        Ok(versions)
    }

    /// What the earlier months of the quarter contribute to a quarterly minimum. Their credits count only if the minimum comes
    /// after credits: otherwise the top-up would charge them again.
    fn earlier_micros(&self, month: Month) -> Result<i64, InvoiceError> {
        let versions = self.versions(month)?;
        let mut minimums = versions.iter().filter_map(|(.., it)| it.minimum());
        let Some(minimum) = minimums.rfind(|it| it.period == MinimumPeriod::Quarter) else { return Ok(0) };
        let counts = |kind| minimum.after_credits || !matches!(kind, LineKind::Credit | LineKind::Bonus);
        let mut spent = 0_i64;
        for earlier in
            std::iter::successors(Some(month.quarter().0), |it| it.next()).take_while(|it| *it < month)
        {
            let charged = self.month(earlier, 0)?;
            let lines = charged.iter().flat_map(|it| &it.bill.lines).filter(|it| counts(it.kind));
            let mut amounts = lines.map(|it| it.amount_micros).chain([self.rated_micros(earlier)?]);
            spent = amounts.try_fold(spent, i64::checked_add).ok_or(InvoiceError::OutOfRange)?;
        }
        Ok(spent)
    }

    /// What the versions with one price charge in a month.
    fn rated_micros(&self, month: Month) -> Result<i64, InvoiceError> {
        let (from, to) = bounds(month, self.terms.time_zone())?;
        let items = invoiced_items(self.terms, self.books, &self.contract.company_id, from, to);
        let own = items.iter().map(|it| &**it).filter(|it| it.contract_id == self.contract.contract_id);
        rated_micros(self.terms, own)
    }

    fn month(&self, month: Month, earlier_micros: i64) -> Result<Vec<Charged<'a>>, InvoiceError> {
        let (terms, company_id) = (self.terms, &self.contract.company_id);
        let period = bounds(month, self.zone)?;
        let all = self.versions(month)?;
        let in_month = all.iter().enumerate().filter(|(_, (from, ..))| *from >= period.0);
        let tariffs: Vec<_> = in_month
            .filter_map(|(span, &(from, to, contract))| {
                Some((span, (from, to), contract, contract.tariff.as_deref()?))
            })
            .collect();
        let usage = [PricedPer::Contact, PricedPer::Segment].map(|priced_per| {
            let wanted = tariffs.iter().any(|(_, _, contract, _)| contract.priced_per == priced_per);
            if wanted { usage_by_contact(self.books, company_id, period, priced_per) } else { Vec::new() }
        });
        let [by_contact, by_segment] =
            usage.each_ref().map(|it| it.iter().map(Vec::as_slice).collect::<Vec<&[Usage]>>());
        let services = tariffs.iter().enumerate().map(|(nth, (.., tariff))| {
            let carried_on = tariffs.get(nth + 1).is_some_and(|(.., next)| next.same_credits(tariff));
            let ledger = self.books.first().filter(|_| !carried_on);
            ledger.map(|it| it.reached().service(terms, company_id, tariff, month)).unwrap_or_default()
        });
        let services: Vec<Service> = services.collect();
        let versions =
            tariffs.iter().zip(&services).map(|(&(span, counts, contract, tariff), service)| Version {
                tariff,
                currency: contract.currency,
                span,
                counts,
                contacts: if contract.priced_per == PricedPer::Contact { &by_contact } else { &by_segment },
                kept: &service.kept,
            });
        let bills = bill_versions(&ContractMonth {
            month,
            time_zone: terms.time_zone(),
            calendars: terms.calendars(),
            contract: terms.life(&self.contract.contract_id),
            spans: &all.iter().map(VersionSpan::of).collect::<Vec<_>>(),
            versions: &versions.collect::<Vec<_>>(),
            closing: true,
            rated_micros: self.rated_micros(month)?,
            earlier_micros,
            weights: None,
        })?;
        let charged = tariffs.into_iter().zip(bills).zip(services);
        Ok(charged
            .map(|(((_, period, contract, tariff), bill), service)| Charged {
                contract,
                tariff,
                bill,
                period,
                service,
            })
            .collect())
    }
}
