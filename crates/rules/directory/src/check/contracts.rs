//! Rules about contracts: a version never changes, and one piece of work has one price.

use std::collections::BTreeMap;

use super::{Check, Located, WantedContract};
use crate::{Problem, span_text};
use trunkline_model::facts::{Contract, Measure, UsageUnit};
use trunkline_model::vocabulary::{CompanyId, ContractId, Millis, Timestamp};

const MINUTE: Millis = Millis(60_000);
const HOUR: Millis = Millis(3_600_000);

/// The period in which a contract prices a unit: from, to (exclusive; `None` for open-ended).
struct Period {
    contract_id: ContractId,
    from: Timestamp,
    to: Option<Timestamp>,
    /// Its path in the document; a retired contract has none.
    path: Option<String>,
}

/// The units that a contract prices. One with a tariff prices all of them, so the company can have no other contract at the same
/// time.
fn units(contract: &Contract) -> &[UsageUnit] {
    if contract.tariff.is_some() { &UsageUnit::ALL } else { std::slice::from_ref(&contract.unit) }
}

/// The parts of a span that lie outside the pauses.
fn spans_between(
    from: Timestamp,
    to: Option<Timestamp>,
    pauses: &[(Timestamp, Option<Timestamp>)],
) -> Vec<(Timestamp, Option<Timestamp>)> {
    let mut spans = vec![(from, to)];
    for (pause, until) in pauses {
        let around = |(from, to): (Timestamp, Option<Timestamp>)| {
            let before = (from, Some(to.map_or(*pause, |to| to.min(*pause))));
            let after = until.map(|until| (from.max(until), to));
            std::iter::once(before).chain(after)
        };
        spans = spans.into_iter().flat_map(around).collect();
        spans.retain(|(from, to)| to.is_none_or(|to| *from < to));
    }
    spans
}

impl Check<'_> {
    pub(super) fn contracts(&mut self) {
        let contracts = &self.wanted.contracts;
        self.unique(contracts, "version", "contract version", |it| {
            format!("{}/{}", it.contract.contract_id, it.contract.version)
        });
        for placed in contracts {
            self.terms(&placed.path, &placed.wanted.contract);
        }
        let mut by_id: BTreeMap<&ContractId, BTreeMap<u32, &Located<WantedContract>>> = BTreeMap::new();
        for placed in contracts {
            let contract = &placed.wanted.contract;
            by_id.entry(&contract.contract_id).or_default().entry(contract.version).or_insert(placed);
        }
        let mut periods: BTreeMap<(CompanyId, UsageUnit), Vec<Period>> = BTreeMap::new();
        for (contract_id, versions) in by_id {
            self.versions(contract_id, &versions, &mut periods);
        }
        self.retired_periods(&mut periods);
        for ((company_id, unit), periods) in periods {
            self.overlaps(&company_id, unit, &periods);
        }
        self.one_currency();
    }

    fn terms(&mut self, path: &str, contract: &Contract) {
        if let Some(tariff) = &contract.tariff {
            self.tariff(path, contract, tariff);
        }
        if contract.version == 0 {
            self.problem(format!("{path}.version"), "versions count from 1");
        }
        if contract.price.micros < 0 {
            self.problem(format!("{path}.price"), "a price cannot be negative");
        }
        if contract.price_per_ms != MINUTE && contract.price_per_ms != HOUR {
            self.problem(format!("{path}.price"), "a price is per minute or per hour");
        }
        if contract.price.currency != contract.currency {
            let reason =
                format!("the price is in {}, the contract in {}", contract.price.currency, contract.currency);
            self.problem(format!("{path}.price"), reason);
        }
        if contract.monthly_minimum.currency != contract.currency {
            let reason = format!(
                "the monthly minimum is in {}, the price in {}",
                contract.monthly_minimum.currency, contract.currency
            );
            self.problem(format!("{path}.monthly_minimum"), reason);
        }
        if contract.monthly_minimum.micros < 0 {
            self.problem(format!("{path}.monthly_minimum"), "a monthly minimum cannot be negative");
        }
        // A first increment that follows the increment has no fault of its own.
        if contract.first_increment_ms != contract.increment_ms {
            self.span(format!("{path}.first_increment"), contract.first_increment_ms, Millis(1), HOUR);
        }
        self.span(format!("{path}.increment"), contract.increment_ms, Millis(1), HOUR);
    }

    /// The versions of one contract: known ones unchanged, new ones in order and not in the past.
    fn versions(
        &mut self,
        contract_id: &ContractId,
        wanted: &BTreeMap<u32, &Located<WantedContract>>,
        periods: &mut BTreeMap<(CompanyId, UsageUnit), Vec<Period>>,
    ) {
        let mut all: BTreeMap<u32, (Contract, Option<&str>)> = self
            .directory
            .contract_versions(contract_id)
            .map(|known| (known.version, (known.clone(), None)))
            .collect();
        for (version, placed) in wanted {
            let path = &placed.path;
            let known = self.directory.contract_version(contract_id, *version);
            let planned = self.directory.contract_planned(contract_id, *version, self.effective_at);
            let contract = placed.wanted.resolved(known.filter(|_| !planned), self.effective_at);
            let same_terms = |known: &Contract| {
                *known == Contract { effective_at: known.effective_at, ..contract.clone() }
            };
            match known {
                // A version that is only scheduled may be brought forward.
                Some(known) if planned && same_terms(known) => {}
                Some(known) if *known != contract => {
                    let difference = crate::describe::difference(
                        &trunkline_model::facts::DirectoryFact::ContractDefined(known.clone()),
                        &trunkline_model::facts::DirectoryFact::ContractDefined(contract.clone()),
                    );
                    let last = all.keys().next_back().copied().unwrap_or(*version);
                    let reason = format!(
                        "version {version} of {contract_id} is agreed and cannot change ({difference}): add version {}",
                        last + 1
                    );
                    self.problem(path.clone(), reason);
                    return;
                }
                Some(_) => {}
                None => self.new_version(path, &contract, &all),
            }
            all.insert(*version, (contract, Some(path)));
        }
        self.withdrawn(contract_id, wanted, &all);
        let ends: Vec<Option<Timestamp>> =
            all.values().skip(1).map(|(next, _)| Some(next.effective_at)).chain([None]).collect();
        let pauses = self.pauses(contract_id, true);
        for ((contract, path), to) in all.values().zip(ends) {
            for unit in units(contract) {
                let spans = spans_between(contract.effective_at, to, &pauses).into_iter();
                periods.entry((contract.company_id.clone(), *unit)).or_default().extend(spans.map(
                    |(from, to)| Period {
                        contract_id: contract_id.clone(),
                        from,
                        to,
                        path: path.map(str::to_owned),
                    },
                ));
            }
        }
    }

    /// The periods in which a contract prices nothing. A listed contract resumes with this revision at the latest; an unlisted
    /// one ends with it.
    fn pauses(&self, contract_id: &ContractId, listed: bool) -> Vec<(Timestamp, Option<Timestamp>)> {
        let mut pauses = self.directory.contract_pauses(contract_id);
        match pauses.last_mut() {
            Some((from, until @ None)) if listed && *from <= self.effective_at => {
                *until = Some(self.effective_at);
            }
            _ if !listed => pauses.push((self.effective_at, None)),
            _ => {}
        }
        pauses
    }

    fn new_version(
        &mut self,
        path: &str,
        contract: &Contract,
        before: &BTreeMap<u32, (Contract, Option<&str>)>,
    ) {
        let Some((last, _)) = before.values().next_back() else {
            // The first version may be retroactive: it prices work done before it was entered.
            if contract.version != 1 && !(self.alone && contract.version > 1) {
                let reason =
                    format!("the first version of {} is 1, not {}", contract.contract_id, contract.version);
                self.problem(format!("{path}.version"), reason);
            }
            return;
        };
        if contract.version != last.version + 1 {
            let reason =
                format!("version {} follows {}, not {}", last.version + 1, last.version, contract.version);
            self.problem(format!("{path}.version"), reason);
        }
        if contract.company_id != last.company_id {
            let reason = format!("contract {} is of {}", contract.contract_id, last.company_id);
            self.problem(format!("{path}.id"), reason);
        }
        if contract.effective_at <= last.effective_at {
            let reason = format!("version {} counts from {} already", last.version, last.effective_at);
            self.problem(format!("{path}.effective_from"), reason);
        } else if contract.effective_at < self.effective_at {
            let reason = format!(
                "a new version cannot count from the past: {} is before {}",
                contract.effective_at, self.effective_at
            );
            self.problem(format!("{path}.effective_from"), reason);
        }
    }

    /// A version that is agreed and not yet in force cannot be dropped silently.
    fn withdrawn(
        &mut self,
        contract_id: &ContractId,
        wanted: &BTreeMap<u32, &Located<WantedContract>>,
        all: &BTreeMap<u32, (Contract, Option<&str>)>,
    ) {
        let Some((last_listed, listed)) = wanted.last_key_value() else { return };
        let dropped = all
            .values()
            .map(|(contract, _)| contract)
            .filter(|it| !self.directory.contract_planned(contract_id, it.version, self.effective_at))
            .find(|contract| contract.version > *last_listed && contract.effective_at > self.effective_at);
        if let Some(dropped) = dropped {
            let reason = format!(
                "version {} of {contract_id} is agreed from {} on and cannot be taken back: list it too",
                dropped.version, dropped.effective_at
            );
            self.problem(format!("{}.version", listed.path), reason);
        }
    }

    /// Contracts that the document omits end when this revision takes effect, at the latest.
    fn retired_periods(&self, periods: &mut BTreeMap<(CompanyId, UsageUnit), Vec<Period>>) {
        for contract_id in self.directory.all_contract_ids() {
            if self.wanted.contracts.iter().any(|it| it.wanted.contract.contract_id == *contract_id) {
                continue;
            }
            let pauses = self.pauses(contract_id, false);
            let versions: Vec<&Contract> = self.directory.contract_versions(contract_id).collect();
            for (index, version) in versions.iter().enumerate() {
                let next = versions.get(index + 1).map(|next| next.effective_at);
                for (from, to) in spans_between(version.effective_at, next, &pauses) {
                    for unit in units(version) {
                        let contract_id = contract_id.clone();
                        let period = Period { contract_id, from, to, path: None };
                        periods.entry((version.company_id.clone(), *unit)).or_default().push(period);
                    }
                }
            }
        }
    }

    fn overlaps(&mut self, company_id: &CompanyId, unit: UsageUnit, periods: &[Period]) {
        for (index, later) in periods.iter().enumerate() {
            for earlier in &periods[..index] {
                let apart = |one: &Period, other: &Period| one.to.is_some_and(|to| to <= other.from);
                if later.contract_id == earlier.contract_id || apart(later, earlier) || apart(earlier, later)
                {
                    continue;
                }
                if let Some(path) = later.path.as_ref().or(earlier.path.as_ref()) {
                    let reason = format!(
                        "{} and {} would both price {} of {company_id}: one must end before the other begins",
                        earlier.contract_id,
                        later.contract_id,
                        unit.as_str()
                    );
                    let other = earlier.path.clone().filter(|other| other != path);
                    // Two tariffs overlap in every unit; report that as one problem.
                    let told = |it: &Problem| it.path == *path && it.other == other && other.is_some();
                    if !self.problems.iter().any(told) {
                        self.problems.push(Problem { path: path.clone(), reason, other });
                    }
                }
            }
        }
    }

    /// A company gets one invoice a month, in one currency.
    fn one_currency(&mut self) {
        let mut first = BTreeMap::new();
        let mut found = Vec::new();
        for placed in &self.wanted.contracts {
            let contract = &placed.wanted.contract;
            let currency = first.entry(&contract.company_id).or_insert(contract.currency);
            if *currency != contract.currency {
                found.push((
                    format!("{}.price", placed.path),
                    format!(
                        "{} is invoiced in {currency}, not in {}",
                        contract.company_id, contract.currency
                    ),
                ));
            }
        }
        for (path, reason) in found {
            self.problem(path, reason);
        }
        let with_team: std::collections::BTreeSet<_> =
            self.wanted.agents.iter().filter_map(|it| it.wanted.team_company_id.as_ref()).collect();
        for placed in &self.wanted.contracts {
            let contract = &placed.wanted.contract;
            let no_team = !with_team.contains(&contract.company_id);
            if let Some(tariff) = contract.tariff.as_ref().filter(|_| no_team) {
                let of_team = tariff.prices.iter().position(|it| it.measure == Measure::TeamTime);
                if let Some(nth) = of_team {
                    let reason = format!("no agent has {} as team_company", contract.company_id);
                    self.problem(format!("{}.prices[{nth}].measure", placed.path), reason);
                }
            } else if contract.unit == UsageUnit::SignedInTime && no_team {
                let reason = format!(
                    "{} is per {} of {}'s team, and no agent has it as team_company",
                    contract.contract_id,
                    span_text(contract.price_per_ms),
                    contract.company_id
                );
                self.problem(format!("{}.unit", placed.path), reason);
            }
        }
    }
}
