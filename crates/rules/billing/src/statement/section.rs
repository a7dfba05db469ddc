//! Builds the section of one price: the ledger's accounts meet what reporting has counted.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use super::charges::{Accounts, MonthCharges, Suspensions};
use super::rows::{EntryOrigin, EntrySubject, RowKind, RowSums, StatementEntry};
use super::scope::{Period, PriceScope};
use super::{SectionSource, StatementInputs, StatementSection, bounds, caller_time, charges_work, expected};
use crate::invoice::InvoiceError;
use crate::segments::with_margin;
use crate::tariff::bill::RatingError;
use crate::terms::Terms;
use trunkline_model::facts::{Boundary, Contract, InvoiceLine, Measure, Price, UsageUnit};
use trunkline_model::vocabulary::{Currency, Money, Timestamp};
use trunkline_work::{HandledTotals, ReportedContact};

pub(super) struct OpenSection<'a> {
    scope: PriceScope<'a>,
    /// Those that reporting has not named yet.
    accounts: Accounts,
    sums: RowSums<'a>,
    settled_until: Timestamp,
    /// The subjects with work that an earlier release measured.
    earlier: &'a BTreeSet<EntrySubject>,
}

/// The prices that charge work in a month: those of contracts with one price, then those of tariffs.
pub(super) fn scopes<'a>(
    terms: &'a Terms,
    inputs: &StatementInputs<'a>,
    charges: &MonthCharges<'a>,
) -> Result<Vec<PriceScope<'a>>, InvoiceError> {
    let (company_id, report) = (inputs.company_id, inputs.report.period);
    let month = bounds(inputs.month, terms.time_zone())?;
    let mut versions: BTreeMap<_, (&Contract, Period)> = BTreeMap::new();
    // A version that was replaced retroactively keeps the items that it has priced.
    for contract in charges.items.iter().filter_map(|it| terms.contract(&it.contract_id, it.contract_version))
    {
        versions.insert((&contract.contract_id, contract.version), (contract, month));
    }
    for contract in terms.contracts_in(company_id, month.0, month.1) {
        for (from, to, it) in terms.versions_in(&contract.contract_id, month.0, month.1) {
            versions.insert((&it.contract_id, it.version), (it, (from, to)));
        }
    }
    // Amounts are taken from the invoice's lines, so the price of a contract with one needs none.
    let nothing = Money::zero(Currency::parse("XXX").map_err(RatingError::from)?);
    let one_price = |contract: Option<&'a Contract>, period| {
        let team = contract.is_some_and(|it| it.unit == UsageUnit::SignedInTime);
        let measure = if team { Measure::TeamTime } else { Measure::ContactTime };
        let price = Price::new(contract.map_or("", |it| it.unit.as_str()), measure, nothing);
        PriceScope::new(terms, company_id, contract, Cow::Owned(price), (period, month, report))
    };
    if versions.is_empty() {
        return Ok(vec![one_price(None, month)]);
    }
    let plain = versions.into_values().filter(|(it, _)| it.tariff.is_none());
    let mut scopes: Vec<_> = plain.map(|(contract, period)| one_price(Some(contract), period)).collect();
    for version in &charges.tariffs {
        let zone = &version.tariff.time_zone;
        let periods =
            (version.period, if zone.is_empty() { month } else { bounds(inputs.month, zone)? }, report);
        for price in version.tariff.prices.iter().filter(|it| it.measure != Measure::Passed) {
            let mut scope =
                PriceScope::new(terms, company_id, Some(version.contract), Cow::Borrowed(price), periods);
            if price.measure == Measure::ContactTime && price.boundary == Boundary::Start {
                let (from, to) = with_margin(scope.month);
                let work = inputs.books.iter().flat_map(|it| it.measured_in(company_id, from, to));
                let automated = work.filter(|it| it.agent_id.is_none() && it.usage().fits(price));
                scope
                    .automated_at
                    .extend(automated.filter_map(|it| Some((it.contact_id.as_ref()?, it.began_at))));
            }
            scopes.push(scope);
        }
    }
    Ok(scopes)
}

impl<'a> OpenSection<'a> {
    /// `issued` is the month as its invoice saw it, if that differs from `present`.
    pub fn new(
        scope: PriceScope<'a>,
        inputs: &StatementInputs<'a>,
        (present, issued): (&MonthCharges<'_>, Option<&MonthCharges<'_>>),
        suspensions: &Suspensions<'_>,
        earlier: &'a BTreeSet<EntrySubject>,
    ) -> Self {
        let mut accounts = present.accounts(&scope, suspensions);
        if let Some(issued) = issued {
            for account in accounts.values_mut() {
                let billed = std::mem::take(&mut account.billed);
                account.add(RowKind::AfterIssue, -billed);
            }
            for (subject, then) in issued.accounts(&scope, suspensions) {
                let account = accounts.entry(subject).or_default();
                account.add(RowKind::AfterIssue, then.billed);
                (account.billed, account.began_at) = (then.billed, account.began_at.or(then.began_at));
            }
        }
        let sums = RowSums::new(scope.id(), scope.price.measure.timed(), inputs.opened);
        Self { scope, accounts, sums, settled_until: inputs.settled_until, earlier }
    }

    /// `excuse` is why the contact may differ from the ledger.
    pub fn add_contact(
        &mut self,
        contact: &ReportedContact,
        origin: EntryOrigin<'_>,
        excuse: Option<RowKind>,
    ) {
        let expect = match self.scope.source() {
            SectionSource::Report => expected::of_contact,
            SectionSource::Contacts => caller_time::of_contact,
            SectionSource::Timesheets | SectionSource::Ledger => return,
        };
        let mut account = self.accounts.remove(origin.subject).unwrap_or_default();
        (account.began_at, account.queue_id) = (origin.began_at, origin.queue_id.cloned());
        account.excuse = account.excuse.or(excuse);
        expect(&self.scope, contact, &mut account);
        account.close(
            origin.subject,
            self.settled_until,
            self.earlier.contains(origin.subject),
            &mut self.sums,
        );
    }

    pub fn add_timesheets(
        &mut self,
        terms: &Terms,
        inputs: &StatementInputs<'_>,
        suspensions: &Suspensions<'_>,
    ) {
        if self.scope.source() != SectionSource::Timesheets {
            return;
        }
        let teams = terms.team_periods(inputs.company_id);
        for agent in &inputs.report.agents {
            let team = teams.get(&agent.agent_id).map_or(&[][..], Vec::as_slice);
            let account = self.accounts.entry(EntrySubject::Agent(agent.agent_id.clone())).or_default();
            let unsettled = expected::of_agent(&self.scope, &agent.slices, team, self.settled_until, account);
            let suspended = || agent.slices.iter().find_map(|it| suspensions.of_session_ending(it.to));
            account.excuse = account.excuse.or_else(suspended).or(unsettled.then_some(RowKind::InProgress));
        }
    }

    /// Compares the report's totals with those of the contacts that were `listed`, and closes the accounts that are left.
    pub fn close_accounts(&mut self, inputs: &StatementInputs<'_>, listed: &HandledTotals) {
        let (report, of_report) = (inputs.report, self.scope.source() == SectionSource::Report);
        if of_report {
            let [total, removed, listed] =
                [&report.total, &report.removed, listed].map(|it| expected::counted(&self.scope, it));
            self.sums.add(RowKind::Counted, EntryOrigin::MONTH, total - listed);
            self.sums.add(RowKind::Retention, EntryOrigin::MONTH, -removed);
            self.sums.add(RowKind::Unexplained, EntryOrigin::MONTH, listed + removed - total);
        }
        for (subject, mut account) in std::mem::take(&mut self.accounts) {
            let of_contacts = of_report || self.scope.source() == SectionSource::Contacts;
            let removed =
                of_contacts && account.began_at.is_some() && account.began_at < report.removed_until;
            account.excuse = account.excuse.or(removed.then_some(RowKind::Retention));
            account.close(&subject, self.settled_until, self.earlier.contains(&subject), &mut self.sums);
        }
    }

    /// Takes the price's lines out of the invoice's `lines`. Where one differs from the line that its items make, which is among
    /// `computed`, the difference goes into a row of the kind `cause`.
    pub fn finish(
        mut self,
        lines: &mut Vec<InvoiceLine>,
        (computed, cause): (&[InvoiceLine], RowKind),
        entries: &mut Vec<StatementEntry>,
    ) -> StatementSection {
        let (id, timed) = (self.scope.id(), self.scope.price.measure.timed());
        let own = |line: &InvoiceLine| {
            charges_work(line)
                && line.line_id.strip_prefix(&id).is_some_and(|it| it.is_empty() || it.starts_with('/'))
        };
        let quantity = |it: &InvoiceLine| {
            if timed { it.billed_ms.0 } else { i64::try_from(it.piece_count).unwrap_or(i64::MAX) }
        };
        let own_lines: Vec<InvoiceLine> = lines.extract_if(.., |it| own(it)).collect();
        let mut differences: BTreeMap<&str, i64> = BTreeMap::new();
        own_lines.iter().for_each(|it| *differences.entry(&it.line_id).or_default() += quantity(it));
        computed
            .iter()
            .filter(|it| own(it))
            .for_each(|it| *differences.entry(&it.line_id).or_default() -= quantity(it));
        for (line_id, difference) in differences {
            let origin =
                EntryOrigin { subject: &EntrySubject::Line(line_id.to_owned()), ..EntryOrigin::MONTH };
            [cause, RowKind::Billed].into_iter().for_each(|kind| self.sums.add(kind, origin, difference));
        }
        let rest = own_lines.iter().map(quantity).sum::<i64>() - self.sums.sum(RowKind::Billed);
        [RowKind::Unexplained, RowKind::Billed]
            .into_iter()
            .for_each(|kind| self.sums.add(kind, EntryOrigin::MONTH, rest));
        StatementSection {
            contract: self.scope.contract.map(|it| (it.contract_id.clone(), it.version)),
            price: self.scope.price.name.clone(),
            source: self.scope.source(),
            timed,
            period: self.scope.period,
            rows: self.sums.finish(&[RowKind::Counted, RowKind::Billed], entries),
            lines: own_lines,
        }
    }
}
