//! The companies' SLA terms in every version, with their effective dates and the calendars and time zone in which they are
//! measured.

use std::collections::BTreeMap;

use trunkline_model::facts::{Calendar, Company, DefinitionKind, DirectoryFact};
use trunkline_model::kernel::NamedTuple;
use trunkline_model::vocabulary::{CalendarId, CompanyId, Term, Timestamp};

/// The zone of an operator that was never defined.
const NO_ZONE: &str = "UTC";

/// The facts of the directory log that agreements depend on, stored unchanged. There are few of them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Agreements(Vec<DirectoryFact>);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TermVersion {
    /// From 1, in the order in which versions take effect.
    pub number: u32,
    pub since: Timestamp,
    /// When it ceases to apply; `None` for the version in force.
    pub until: Option<Timestamp>,
    pub term: Term,
}

impl Agreements {
    /// Applies a fact that is not a duplicate.
    pub(super) fn take(&mut self, fact: &DirectoryFact) {
        match fact {
            DirectoryFact::RevisionApplied { .. } => {
                // The revision before it changed nothing here.
                self.0.pop_if(|last| matches!(last, DirectoryFact::RevisionApplied { .. }));
            }
            DirectoryFact::RevisionWithdrawn { .. }
            | DirectoryFact::OperatorDefined(_)
            | DirectoryFact::CompanyDefined(_)
            | DirectoryFact::CalendarDefined(_)
            | DirectoryFact::DefinitionRetired {
                kind: DefinitionKind::Company | DefinitionKind::Calendar,
                ..
            } => {}
            _ => return,
        }
        self.0.push(fact.clone());
    }

    /// Every version of a definition by its effective time, `None` where it is retired. `of` extracts it from a fact.
    fn versions<'a, T>(
        &'a self,
        of: impl Fn(&'a DirectoryFact) -> Option<Option<&'a T>>,
    ) -> BTreeMap<Timestamp, Option<&'a T>> {
        let (mut since, mut known) = ((Timestamp(0), 0), BTreeMap::new());
        for fact in &self.0 {
            match fact {
                DirectoryFact::RevisionApplied { revision, effective_at, .. } => {
                    since = (*effective_at, *revision);
                }
                DirectoryFact::RevisionWithdrawn { effective_at } => {
                    known.retain(|(at, _), _| at != effective_at)
                }
                fact => {
                    if let Some(version) = of(fact) {
                        known.insert(since, version);
                    }
                }
            }
        }
        // Among revisions with the same effective time, the latest wins.
        known.into_iter().map(|((at, _), version)| (at, version)).collect()
    }

    /// The IANA zone of the operator at an instant; before the first definition, the first.
    pub fn time_zone(&self, at: Timestamp) -> &str {
        let versions = self.versions(|fact| match fact {
            DirectoryFact::OperatorDefined(it) => Some(Some(it)),
            _ => None,
        });
        let in_force = versions.range(..=at).next_back().or(versions.iter().next());
        in_force.and_then(|(_, operator)| *operator).map_or(NO_ZONE, |operator| &operator.time_zone)
    }

    /// The versions of a calendar by their effective time, `None` where it is retired.
    pub fn calendar(&self, calendar_id: &CalendarId) -> BTreeMap<Timestamp, Option<&Calendar>> {
        self.versions(|fact| match fact {
            DirectoryFact::CalendarDefined(it) if it.calendar_id == *calendar_id => Some(Some(it)),
            DirectoryFact::DefinitionRetired { kind: DefinitionKind::Calendar, key }
                if key == calendar_id.as_str() =>
            {
                Some(None)
            }
            _ => None,
        })
    }

    fn company(&self, company_id: &CompanyId) -> BTreeMap<Timestamp, Option<&Company>> {
        self.versions(|fact| match fact {
            DirectoryFact::CompanyDefined(it) if it.company_id == *company_id => Some(Some(it)),
            DirectoryFact::DefinitionRetired { kind: DefinitionKind::Company, key }
                if key == company_id.as_str() =>
            {
                Some(None)
            }
            _ => None,
        })
    }

    /// The terms of a company that are in force at an instant, in the order of the contract, each with all its versions until then.
    /// The last version is the one in force. Before the company was defined, its first definition counts.
    pub fn terms(&self, company_id: &CompanyId, at: Timestamp) -> Vec<Vec<TermVersion>> {
        let mut known = self.company(company_id);
        let first = known.keys().next().copied().unwrap_or(at);
        known.retain(|since, _| *since <= at.max(first));
        let now = known.values().next_back().copied().flatten();
        now.map_or(&[][..], |company| &company.terms)
            .iter()
            .map(|term| versions_of(&term.name, &known))
            .collect()
    }
}

fn versions_of(name: &str, companies: &BTreeMap<Timestamp, Option<&Company>>) -> Vec<TermVersion> {
    let mut versions: Vec<TermVersion> = Vec::new();
    for (since, company) in companies {
        let term = company.and_then(|it| it.terms.iter().find(|term| term.name == name));
        let before = versions.last_mut().filter(|it| it.until.is_none());
        if before.as_ref().map(|it| &it.term) == term {
            continue;
        }
        if let Some(before) = before {
            before.until = Some(*since);
        }
        if let Some(term) = term {
            let number = u32::try_from(versions.len()).unwrap_or(u32::MAX).saturating_add(1);
            versions.push(TermVersion { number, since: *since, until: None, term: term.clone() });
        }
    }
    versions
}

trunkline_model::canonical! {
    custom { Agreements = |Agreements(facts)| NamedTuple("Agreements", &[facts]); }
}

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_model::samples::{self, id, revision};
    use trunkline_model::vocabulary::{TermMetric, TermPeriod};

    fn term(name: &str, percent: u32) -> Term {
        let (metric, period) = (TermMetric::ServiceLevel, TermPeriod::Month);
        Term { target_basis_points: percent * 100, ..Term::new(name, metric, period) }
    }

    fn company(terms: &[Term]) -> DirectoryFact {
        DirectoryFact::CompanyDefined(Company { terms: terms.to_vec(), ..samples::company("a") })
    }

    /// What is in force at an instant: `name vNUMBER since SINCE: PERCENT`.
    fn told(agreements: &Agreements, at: i64) -> Vec<String> {
        let terms = agreements.terms(&id("cmp_a"), Timestamp(at));
        let text = |versions: &Vec<TermVersion>| {
            let it = versions.last().unwrap();
            assert!(it.until.is_none() && versions.iter().rev().skip(1).all(|it| it.until.is_some()));
            format!(
                "{} v{} since {}: {}",
                it.term.name,
                it.number,
                it.since.0,
                it.term.target_basis_points / 100
            )
        };
        terms.iter().map(text).collect()
    }

    #[test]
    fn a_term_has_a_new_version_whenever_it_changes_and_none_when_something_else_does() {
        let mut agreements = Agreements::default();
        let mut say = |number, effective_at, fact| {
            agreements.take(&revision(number, effective_at));
            agreements.take(&fact);
            agreements.clone()
        };
        say(1, 10, company(&[term("speed", 80)]));
        // A second term is added, and the first is unchanged.
        let two = say(2, 20, company(&[term("speed", 80), term("loss", 5)]));
        assert_eq!(told(&two, 9), ["speed v1 since 10: 80"]);
        assert_eq!(told(&two, 19), ["speed v1 since 10: 80"]);
        assert_eq!(told(&two, 20), ["speed v1 since 10: 80", "loss v1 since 20: 5"]);
        // A revision is scheduled for 50, then another for 40.
        let planned = say(3, 50, company(&[term("speed", 90)]));
        assert_eq!(told(&planned, 49), told(&two, 49));
        assert_eq!(told(&planned, 50), ["speed v2 since 50: 90"]);
        let sooner = say(4, 40, company(&[term("speed", 85)]));
        assert_eq!(told(&sooner, 45), ["speed v2 since 40: 85"]);
        assert_eq!(told(&sooner, 50), ["speed v3 since 50: 90"]);
        // What was planned for 50 is withdrawn.
        let withdrawn = say(5, 30, DirectoryFact::RevisionWithdrawn { effective_at: Timestamp(50) });
        assert_eq!(told(&withdrawn, 60), ["speed v2 since 40: 85"]);
        let retired =
            DirectoryFact::DefinitionRetired { kind: DefinitionKind::Company, key: "cmp_a".to_owned() };
        assert_eq!(told(&say(6, 70, retired), 70), Vec::<String>::new());
        let back = say(7, 80, company(&[term("speed", 85)]));
        assert_eq!(told(&back, 80), ["speed v3 since 80: 85"]);
    }

    #[test]
    fn revisions_that_change_no_agreement_leave_no_trace() {
        let mut agreements = Agreements::default();
        for number in 1..100 {
            agreements.take(&revision(number, 1));
            agreements.take(&DirectoryFact::QueueDefined(samples::queue("a")));
        }
        assert_eq!(agreements.0.len(), 1);
        assert_eq!(agreements.time_zone(Timestamp(0)), "UTC");
        agreements.take(&DirectoryFact::OperatorDefined(samples::operator()));
        assert_eq!(agreements.time_zone(Timestamp(0)), "Europe/Berlin");
    }
}
