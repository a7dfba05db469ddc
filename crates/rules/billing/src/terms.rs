//! What billing needs from the directory log: contracts and teams by date, company names, and the time zone of the
//! months.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use crate::segments::with_margin;
use crate::staff::Staff;
use crate::work::Work;
use trunkline_model::facts::{
    Calendar, Contract, DefinitionKind, DirectoryFact, Invoicing, MinimumPeriod, PricedPer, Recorded, Seller,
    UsageUnit,
};
use trunkline_model::kernel::{Projection, StateHash, StateHasher};
use trunkline_model::vocabulary::{
    AgentId, CalendarId, Cell, CompanyId, ContractId, Millis, Month, SellerId, Term, Timestamp,
};

/// The version of the rules by which a month is added up. Issued invoices pin it, and those of the first rules name none. It
/// rises with every change that can give the same work another amount: invoiced months are then added up again, and each
/// difference becomes a correction.
pub(super) const RULES: &str = "rules/2";

/// A time later than any other.
const FOR_EVER: Timestamp = Timestamp(i64::MAX);

/// A definition with its two dates; `None` when it was retired.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Dated<T> {
    /// When the revision that defined it takes effect.
    revision_at: Timestamp,
    /// When it was recorded in the directory log.
    known_at: Timestamp,
    effective_at: Timestamp,
    value: Option<T>,
}

/// The version of a contract that was in force at `at`, as known at `known_by`; none while it was retired.
fn standing(versions: &[Dated<Contract>], at: Timestamp, known_by: Timestamp) -> Option<&Contract> {
    let known = versions.iter().filter(|it| it.effective_at <= at && it.known_at <= known_by);
    known.fold(None::<&Contract>, |best, it| match (best, &it.value) {
        (_, None) => None,
        (Some(best), Some(next)) if next.version < best.version => Some(best),
        (_, Some(next)) => Some(next),
    })
}

/// Inserts a definition in order of its revision's effective time. A revision may be scheduled for later than its successor.
fn put<T>(definitions: &mut Vec<Dated<T>>, definition: Dated<T>) {
    let place = definitions.partition_point(|it| it.revision_at <= definition.revision_at);
    definitions.insert(place, definition);
}

/// The fold of the directory log.
///
/// Work is priced by what was **in force at its time, as known when it ended**. So the price of a piece of work is a function of the
/// facts alone, not of which log billing happened to read first, and a version that is signed later does not touch work that has
/// a price. Where work has none, because no contract was known for its time, the first one that becomes known prices it: the first
/// version of a contract may look back.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Terms {
    sequence: u64,
    revision_effective_at: Timestamp,
    contracts: BTreeMap<ContractId, Vec<Dated<Contract>>>,
    teams: BTreeMap<AgentId, Vec<Dated<Option<CompanyId>>>>,
    /// By the date of each revision that defined the company; the last one applies.
    companies: BTreeMap<CompanyId, BTreeMap<Timestamp, (String, Cell)>>,
    /// Likewise, the SLA terms of the companies that have any.
    agreed: BTreeMap<CompanyId, BTreeMap<Timestamp, Vec<Term>>>,
    time_zones: BTreeMap<Timestamp, String>,
    calendars: BTreeMap<CalendarId, Calendar>,
    revision: u64,
    /// Every version of each calendar, by the revision that defined it.
    calendar_versions: BTreeMap<CalendarId, BTreeMap<u64, Calendar>>,
    /// The operator's legal entities, for each revision that defined them.
    sellers: BTreeMap<Timestamp, Vec<Seller>>,
    /// Each company's invoicing settings, for each revision that defined them.
    invoicing: BTreeMap<CompanyId, BTreeMap<Timestamp, Option<Box<Invoicing>>>>,
    /// The agents, with what they are paid.
    staff: Staff,
}

impl Projection for Terms {
    type Event = Recorded<DirectoryFact>;

    fn fold(&mut self, event: &Self::Event) {
        if event.meta.sequence <= self.sequence {
            return;
        }
        self.sequence = event.meta.sequence;
        let known_at = event.meta.recorded_at;
        let revision_at = self.revision_effective_at;
        self.staff.fold(revision_at, &event.fact);
        match &event.fact {
            DirectoryFact::RevisionApplied { revision, effective_at, .. } => {
                self.revision_effective_at = *effective_at;
                self.revision = *revision;
            }
            DirectoryFact::OperatorDefined(it) => {
                self.time_zones.insert(revision_at, it.time_zone.clone());
                self.sellers.insert(revision_at, it.sellers.clone());
            }
            DirectoryFact::CompanyDefined(it) => {
                let named = self.companies.entry(it.company_id.clone()).or_default();
                named.insert(revision_at, (it.name.clone(), it.cell));
                let invoicing = self.invoicing.entry(it.company_id.clone()).or_default();
                invoicing.insert(revision_at, it.invoicing.clone());
                if !it.terms.is_empty() || self.agreed.contains_key(&it.company_id) {
                    let agreed = self.agreed.entry(it.company_id.clone()).or_default();
                    agreed.insert(revision_at, it.terms.clone());
                }
            }
            DirectoryFact::ContractDefined(it) => {
                let versions = self.contracts.entry(it.contract_id.clone()).or_default();
                let first = versions.is_empty();
                let effective_at = if first { it.effective_at } else { revision_at.max(it.effective_at) };
                // A scheduled revision does not count as known before it takes effect.
                let known_at = known_at.max(revision_at);
                put(versions, Dated { revision_at, known_at, effective_at, value: Some(it.clone()) });
            }
            DirectoryFact::CalendarDefined(it) => {
                self.calendars.insert(it.calendar_id.clone(), it.clone());
                let versions = self.calendar_versions.entry(it.calendar_id.clone()).or_default();
                versions.insert(self.revision, it.clone());
            }
            DirectoryFact::AgentDefined(it) => {
                let value = Some(it.team_company_id.clone());
                let dated = Dated { revision_at, known_at, effective_at: revision_at, value };
                put(self.teams.entry(it.agent_id.clone()).or_default(), dated);
            }
            DirectoryFact::DefinitionRetired { kind, key } => self.retire(*kind, key, known_at, revision_at),
            DirectoryFact::ContractRestored { contract_id } => {
                self.restore(contract_id, known_at, revision_at);
            }
            DirectoryFact::RevisionWithdrawn { effective_at } => self.withdraw(*effective_at),
            _ => {}
        }
    }
}

impl Terms {
    /// The terms of one company with the versions of one contract, all known from the start.
    pub(super) fn of_contract(
        company_id: &CompanyId,
        versions: &[Contract],
        time_zone: &str,
        calendars: BTreeMap<CalendarId, Calendar>,
    ) -> Self {
        let always = Timestamp(i64::MIN);
        let mut terms = Self { calendars, ..Self::default() };
        terms.time_zones.insert(always, time_zone.to_owned());
        terms
            .companies
            .insert(company_id.clone(), BTreeMap::from([(always, (company_id.to_string(), Cell(0)))]));
        for it in versions {
            let (effective_at, value) = (it.effective_at, Some(it.clone()));
            let dated = Dated { revision_at: always, known_at: always, effective_at, value };
            terms.contracts.entry(it.contract_id.clone()).or_default().push(dated);
        }
        terms
    }

    /// Whether these terms were folded further than the `other` ones.
    pub fn newer_than(&self, other: &Self) -> bool {
        self.sequence > other.sequence
    }

    fn restore(&mut self, contract_id: &ContractId, known_at: Timestamp, revision_at: Timestamp) {
        let Some(definitions) = self.contracts.get_mut(contract_id) else { return };
        let versions: BTreeMap<u32, Contract> =
            definitions.iter().filter_map(|it| it.value.clone()).map(|it| (it.version, it)).collect();
        for contract in versions.into_values() {
            let effective_at = revision_at.max(contract.effective_at);
            put(definitions, Dated { revision_at, known_at, effective_at, value: Some(contract) });
        }
    }

    /// Removes the definitions scheduled for an instant.
    fn withdraw(&mut self, at: Timestamp) {
        self.contracts.values_mut().for_each(|it| it.retain(|it| it.revision_at != at));
        self.teams.values_mut().for_each(|it| it.retain(|it| it.revision_at != at));
        self.companies.retain(|_, named| {
            named.remove(&at);
            !named.is_empty()
        });
        self.agreed.values_mut().for_each(|agreed| _ = agreed.remove(&at));
        self.time_zones.remove(&at);
        self.staff.withdraw(at);
        self.sellers.remove(&at);
        self.invoicing.values_mut().for_each(|it| {
            it.remove(&at);
        });
    }

    fn retire(&mut self, kind: DefinitionKind, key: &str, known_at: Timestamp, revision_at: Timestamp) {
        if kind == DefinitionKind::Contract {
            let versions = ContractId::parse(key).ok().and_then(|id| self.contracts.get_mut(&id));
            versions.into_iter().for_each(|it| {
                put(it, Dated { revision_at, known_at, effective_at: revision_at, value: None })
            });
        } else if kind == DefinitionKind::Agent {
            let teams = AgentId::parse(key).ok().and_then(|id| self.teams.get_mut(&id));
            teams.into_iter().for_each(|it| {
                put(it, Dated { revision_at, known_at, effective_at: revision_at, value: None })
            });
        }
    }

    /// The contracts of a company that were in force at `at`, as known at `known_by`: of each the highest version, by id.
    fn in_force(
        &self,
        company_id: &CompanyId,
        at: Timestamp,
        known_by: Timestamp,
    ) -> impl Iterator<Item = &Contract> {
        let contracts = self.contracts.values().filter_map(move |versions| standing(versions, at, known_by));
        contracts.filter(move |it| it.company_id == *company_id)
    }

    /// The contract that prices a unit of work of a company at `at`, as known at `known_by`; when there was none, the one that became
    /// known first. When several do, the first by id. Without a unit, only a tariff does.
    pub(super) fn price_at(
        &self,
        company_id: &CompanyId,
        unit: Option<UsageUnit>,
        at: Timestamp,
        known_by: Timestamp,
    ) -> Option<&Contract> {
        self.first_known(company_id, at, known_by, |it| it.tariff.is_some() || Some(it.unit) == unit)
    }

    /// Whether the company has no contract at all at `at`, so that it pays nothing.
    pub fn free_at(&self, company_id: &CompanyId, at: Timestamp) -> bool {
        self.first_known(company_id, at, at, |_| true).is_none()
    }

    fn first_known(
        &self,
        company_id: &CompanyId,
        at: Timestamp,
        known_by: Timestamp,
        wanted: impl Fn(&Contract) -> bool,
    ) -> Option<&Contract> {
        let find = |known_by| self.in_force(company_id, at, known_by).find(|it| wanted(it));
        find(known_by).or_else(|| {
            let of_company = |it: &Contract| it.company_id == *company_id;
            let later = self.contracts.values().flatten().filter(|it| {
                it.known_at > known_by && it.effective_at <= at && it.value.as_ref().is_some_and(of_company)
            });
            let mut later: Vec<Timestamp> = later.map(|it| it.known_at).collect();
            later.sort_unstable();
            later.into_iter().find_map(find)
        })
    }

    /// The contract that prices a unit of work of a company at `at`. When several do, the first by id.
    pub fn contract_at(&self, company_id: &CompanyId, unit: UsageUnit, at: Timestamp) -> Option<&Contract> {
        self.price_at(company_id, Some(unit), at, at)
    }

    /// The instants between `from` and `to` at which a piece of work may get another price or payer.
    pub(super) fn changes(&self, work: &Work, from: Timestamp, to: Timestamp) -> Vec<Timestamp> {
        let teams = work.agent_id.as_ref().filter(|_| work.company_id.is_none());
        let teams = teams.and_then(|it| self.teams.get(it));
        let teams = || teams.into_iter().flatten();
        let pays = |company_id: &CompanyId| match &work.company_id {
            Some(payer) => payer == company_id,
            None => teams().any(|it| it.value.as_ref().and_then(Option::as_ref) == Some(company_id)),
        };
        let contracts = self.contracts.values().filter(|versions| {
            versions.iter().any(|it| it.value.as_ref().is_some_and(|it| pays(&it.company_id)))
        });
        let changes = contracts.flatten().map(|it| it.effective_at).chain(teams().map(|it| it.effective_at));
        changes.filter(|it| from < *it && *it < to).collect()
    }

    /// The contracts of a company that were in force at any time from `from` to `to` (exclusive): of each the last version, by id.
    pub fn contracts_in(&self, company_id: &CompanyId, from: Timestamp, to: Timestamp) -> Vec<&Contract> {
        let last =
            |contract_id| self.versions_in(contract_id, from, to).pop().map(|(_, _, contract)| contract);
        let contracts = self.contracts.keys().filter_map(last);
        contracts.filter(|it| it.company_id == *company_id).collect()
    }

    /// The versions of a contract from `from` to `to` (exclusive), each with the time for which it was in force.
    pub(super) fn versions_in(
        &self,
        contract_id: &ContractId,
        from: Timestamp,
        to: Timestamp,
    ) -> Vec<(Timestamp, Timestamp, &Contract)> {
        let Some(versions) = self.contracts.get(contract_id) else { return Vec::new() };
        let mut edges: Vec<Timestamp> =
            versions.iter().map(|it| it.effective_at).filter(|it| from < *it && *it < to).collect();
        edges.extend([from, to]);
        edges.sort_unstable();
        edges.dedup();
        let mut found: Vec<(Timestamp, Timestamp, &Contract)> = Vec::new();
        for edge in edges.windows(2) {
            let Some(contract) = standing(versions, edge[0], FOR_EVER) else { continue };
            match found.last_mut().filter(|(_, end, it)| *end == edge[0] && it.version == contract.version) {
                Some((_, end, _)) => *end = edge[1],
                None => found.push((edge[0], edge[1], contract)),
            }
        }
        found
    }

    /// Every version of a company's contracts, oldest first, with the instants from which and until which (exclusive) it is in force.
    pub fn contract_history(&self, company_id: &CompanyId) -> Vec<(Timestamp, Option<Timestamp>, &Contract)> {
        let versions =
            self.contracts.keys().flat_map(|it| self.versions_in(it, Timestamp(i64::MIN), FOR_EVER));
        let own = versions.filter(|(.., it)| it.company_id == *company_id);
        let mut history: Vec<_> =
            own.map(|(from, to, it)| (from, (to != FOR_EVER).then_some(to), it)).collect();
        history.sort_by_key(|(from, ..)| *from);
        history
    }

    /// Start and end (exclusive) of a contract, across all versions.
    pub(super) fn life(&self, contract_id: &ContractId) -> (Timestamp, Timestamp) {
        let versions = self.contracts.get(contract_id).map(Vec::as_slice).unwrap_or_default();
        let begins = versions.iter().filter(|it| it.value.is_some()).map(|it| it.effective_at).min();
        let ends = versions.last().filter(|it| it.value.is_none()).map(|it| it.effective_at);
        (begins.unwrap_or_default(), ends.unwrap_or(FOR_EVER))
    }

    /// A company's SLA term in force at `end`, the end of a period. For work from before the company was defined, its first
    /// definition applies, as in reports.
    pub(super) fn agreed(&self, company_id: &CompanyId, name: &str, end: Timestamp) -> Option<&Term> {
        let (first, _) = self.companies.get(company_id)?.first_key_value()?;
        let known_by = end.max(*first + Millis(1));
        let (_, agreed) = self.agreed.get(company_id)?.range(..known_by).next_back()?;
        agreed.iter().find(|it| it.name == name)
    }

    pub fn calendars(&self) -> &BTreeMap<CalendarId, Calendar> {
        &self.calendars
    }

    /// The revision that last defined a calendar.
    pub fn calendar_version(&self, calendar_id: &CalendarId) -> Option<u64> {
        let (revision, _) = self.calendar_versions.get(calendar_id)?.last_key_value()?;
        Some(*revision)
    }

    /// A legal entity of the operator, as it is at `at`.
    pub fn seller(&self, seller_id: &SellerId, at: Timestamp) -> Option<&Seller> {
        let (_, sellers) = self.sellers.range(..=at).next_back()?;
        sellers.iter().find(|it| it.seller_id == *seller_id)
    }

    pub fn invoicing(&self, company_id: &CompanyId, at: Timestamp) -> Option<&Invoicing> {
        let (_, invoicing) = self.invoicing.get(company_id)?.range(..=at).next_back()?;
        invoicing.as_deref()
    }

    /// These terms with the time zone and the calendars (by revision) that an issued invoice pinned. Other terms of a month that is
    /// over do not change.
    pub fn as_pinned(&self, time_zone: &str, calendars: &[(CalendarId, u64)]) -> Cow<'_, Self> {
        let same = |(id, revision): &(CalendarId, u64)| self.calendar_version(id) == Some(*revision);
        if self.time_zone() == time_zone && calendars.iter().all(same) {
            return Cow::Borrowed(self);
        }
        let mut terms = self.clone();
        terms.time_zones = BTreeMap::from([(Timestamp(0), time_zone.to_owned())]);
        for (calendar_id, revision) in calendars {
            let version = self.calendar_versions.get(calendar_id).and_then(|it| it.get(revision));
            terms.calendars.extend(version.map(|it| (calendar_id.clone(), it.clone())));
        }
        Cow::Owned(terms)
    }

    /// Makes every contract price each segment alone, as the first rules did.
    pub(super) fn price_per_segment(&mut self) {
        for contract in self.contracts.values_mut().flatten().filter_map(|it| it.value.as_mut()) {
            contract.priced_per = PricedPer::Segment;
        }
    }

    pub fn contract(&self, contract_id: &ContractId, version: u32) -> Option<&Contract> {
        let versions = self.contracts.get(contract_id)?;
        versions.iter().filter_map(|it| it.value.as_ref()).find(|it| it.version == version)
    }

    /// The company whose team the agent of a piece of work was in at `at`. An agent that is removed from the configuration stays in
    /// its team until the session ends: it works until then.
    pub fn team_at(&self, work: &Work, at: Timestamp) -> Option<&CompanyId> {
        let counts = |it: &&Dated<_>| {
            let known = it.effective_at <= at && it.known_at <= work.ended_at;
            known && (it.value.is_some() || it.effective_at <= work.began_at)
        };
        let latest = self.teams.get(work.agent_id.as_ref()?)?.iter().rfind(counts)?;
        latest.value.as_ref()?.as_ref()
    }

    /// The company in whose team an agent was at `at`, whenever that became known.
    pub(super) fn team_of(&self, agent_id: &AgentId, at: Timestamp) -> Option<&CompanyId> {
        let latest = self.teams.get(agent_id)?.iter().rfind(|it| it.effective_at <= at)?;
        latest.value.as_ref()?.as_ref()
    }

    /// Whether the agent of a piece of work was ever in the team of a company.
    pub(super) fn was_in_team(&self, work: &Work, company_id: &CompanyId) -> bool {
        let teams = work.agent_id.as_ref().and_then(|it| self.teams.get(it));
        teams.into_iter().flatten().any(|it| it.value.as_ref().and_then(Option::as_ref) == Some(company_id))
    }

    /// The periods in which agents are in a company's team, by agent. A removed agent stays in its team until it signs out.
    pub(super) fn team_periods(
        &self,
        company_id: &CompanyId,
    ) -> BTreeMap<&AgentId, Vec<(Timestamp, Timestamp)>> {
        let mut periods: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (agent_id, teams) in &self.teams {
            let mut until = FOR_EVER;
            for (from, team) in
                teams.iter().rev().filter_map(|it| Some((it.effective_at, it.value.as_ref()?)))
            {
                if team.as_ref() == Some(company_id) && from < until {
                    periods.entry(agent_id).or_default().push((from, until));
                }
                until = until.min(from);
            }
        }
        periods
    }

    pub fn staff(&self) -> &Staff {
        &self.staff
    }

    /// The name of a company, as on invoices; `None` when it was never defined.
    pub fn company_name(&self, company_id: &CompanyId) -> Option<&str> {
        let (_, (name, _)) = self.companies.get(company_id)?.last_key_value()?;
        Some(name)
    }

    /// Every company, with the partition its contacts are in.
    pub fn companies(&self) -> impl Iterator<Item = (&CompanyId, Cell)> {
        let last = |(company_id, named)| {
            let (_, (_, cell)) = BTreeMap::last_key_value(named)?;
            Some((company_id, *cell))
        };
        self.companies.iter().filter_map(last)
    }

    /// The cells that a company is in, has been in, or is scheduled to move to.
    pub fn cells_of(&self, company_id: &CompanyId) -> BTreeSet<Cell> {
        self.companies.get(company_id).into_iter().flatten().map(|(_, (_, cell))| *cell).collect()
    }

    /// The IANA zone of the operator's months; `UTC` until it is defined.
    pub fn time_zone(&self) -> &str {
        self.time_zones.last_key_value().map_or("UTC", |(_, time_zone)| time_zone)
    }

    /// Every version of every contract of a company.
    fn contracts_of(&self, company_id: &CompanyId) -> impl Iterator<Item = &Contract> {
        let versions = self.contracts.values().flatten().filter_map(|it| it.value.as_ref());
        versions.filter(move |it| it.company_id == *company_id)
    }

    /// The zone in which a company's month is charged: that of its last tariff, or else the operator's.
    pub(super) fn charging_zone(&self, company_id: &CompanyId, month: Month) -> &str {
        let (from, to) = month.bounds(self.time_zone()).unwrap_or_default();
        let contracts = self.contracts_in(company_id, from, to).into_iter();
        let versions = contracts.flat_map(|it| self.versions_in(&it.contract_id, from, to));
        let tariffs = versions.filter_map(|(_, until, it)| Some((until, it.tariff.as_deref()?)));
        let zone = tariffs.max_by_key(|(until, _)| *until).map(|(_, it)| it.time_zone.as_str());
        zone.filter(|it| !it.is_empty()).unwrap_or(self.time_zone())
    }

    /// From the first start of a company's month to its last end, in the zones of the operator and of the tariff. Reports and
    /// contracts with one price follow the first. `None` when a zone is unknown.
    pub(super) fn month_in_any_zone(
        &self,
        company_id: &CompanyId,
        month: Month,
    ) -> Option<(Timestamp, Timestamp)> {
        let (reported, charged) =
            (month.bounds(self.time_zone())?, month.bounds(self.charging_zone(company_id, month))?);
        Some((reported.0.min(charged.0), reported.1.max(charged.1)))
    }

    /// The time range (end exclusive) whose facts determine a company's charges for a month. A contract may have its own zone
    /// and a quarterly minimum, and a contact may have segments in the next or previous month. `None` when a zone is unknown.
    pub fn reach(&self, company_id: &CompanyId, month: Month) -> Option<(Timestamp, Timestamp)> {
        let (mut from, mut to) = month.bounds(self.time_zone())?;
        for tariff in self.contracts_of(company_id).filter_map(|it| it.tariff.as_ref()) {
            let zone = if tariff.time_zone.is_empty() { self.time_zone() } else { &tariff.time_zone };
            let by_quarter = tariff.minimum.as_ref().is_some_and(|it| it.period == MinimumPeriod::Quarter);
            let first = if by_quarter { month.quarter().0 } else { month };
            from = from.min(first.bounds(zone)?.0);
            to = to.max(month.bounds(zone)?.1);
        }
        Some(with_margin((from, to)))
    }

    /// The digest of the rules and of all definitions that decide what the work of a company before `end` costs.
    pub fn digest_for(&self, company_id: &CompanyId, end: Timestamp) -> StateHash {
        let mut hasher = StateHasher::new();
        let agreed = self.agreed.get(company_id).and_then(|it| it.range(..end).next_back());
        hasher.text(RULES).text(self.time_zone()).canonical_v1(&agreed);
        let ours = |versions: &&Vec<Dated<Contract>>| {
            versions.iter().filter_map(|it| it.value.as_ref()).any(|it| it.company_id == *company_id)
        };
        let versions = self.contracts.values().filter(ours).flatten().filter(|it| it.effective_at < end);
        versions.for_each(|it| _ = hasher.canonical_v1(it));
        let surcharges = self.contracts_of(company_id).filter_map(|it| it.tariff.as_ref());
        for calendar_id in surcharges.flat_map(|it| &it.surcharges).filter_map(|it| it.calendar_id.as_ref()) {
            hasher.canonical_v1(&self.calendars.get(calendar_id));
        }
        hasher.finish()
    }
}

trunkline_model::canonical! {
    checksum 826993
    records { Dated<Contract> { revision_at, known_at, effective_at, value } }
}
