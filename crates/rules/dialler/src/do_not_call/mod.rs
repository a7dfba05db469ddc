//! The do-not-call lists of campaigns, companies and the operator (ADR 0079).

mod files;
mod operator;

use std::collections::{BTreeMap, BTreeSet};

use trunkline_directory_rules::Directory;
use trunkline_model::facts::campaigns::{CampaignFact, SuppressionScope, SuppressionSource};
use trunkline_model::kernel::rows::{Order, RowsMut, below, between, end_of, read, write};
use trunkline_model::saved_records;
use trunkline_model::vocabulary::{CampaignId, CompanyId, Timestamp};

pub(crate) use self::files::fold_file;
pub use self::files::{DoNotCallPreview, DoNotCallRow};
pub use self::operator::{DigestPair, fold_operator_list};
use crate::index::{Index, key};
use crate::records::NumberRecord;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DoNotCallList {
    /// The company under whose key its digests are; `None` for the operator's key.
    pub company_id: Option<CompanyId>,
    pub scope: SuppressionScope,
}

impl DoNotCallList {
    pub const OPERATOR: Self = Self { company_id: None, scope: SuppressionScope::Operator };

    pub fn new(company_id: &CompanyId, scope: SuppressionScope) -> Self {
        Self { company_id: Some(company_id.clone()), scope }
    }

    pub fn of_company(company_id: &CompanyId) -> Self {
        Self::new(company_id, SuppressionScope::Company)
    }

    pub fn covers(&self, company_id: &CompanyId, campaign_id: &CampaignId) -> bool {
        self.company_id.as_ref().is_none_or(|it| it == company_id) && self.scope.covers(campaign_id)
    }

    /// The source of an entry that a request or a file makes.
    pub(crate) fn source(&self) -> SuppressionSource {
        if self.scope == SuppressionScope::Operator {
            SuppressionSource::Operator
        } else {
            SuppressionSource::Client
        }
    }

    /// The one country of the caller ids of its campaigns. A guess among several would bar the wrong numbers.
    pub fn usual_country(&self, directory: &Directory, now: Timestamp) -> Option<&'static str> {
        let covered = directory
            .campaigns(now)
            .filter(|(company, it)| self.covers(&company.company_id, &it.campaign_id));
        let countries: BTreeSet<_> = covered.filter_map(|(_, it)| it.caller_id.as_ref()?.country()).collect();
        countries.first().copied().filter(|_| countries.len() == 1)
    }
}

/// Keys of rows and ids of files contain this.
impl std::fmt::Display for DoNotCallList {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}", self.company_id.as_ref().map_or("", |it| it.as_str()), self.scope.as_str())
    }
}

/// The list of a scope in a finding.
pub(crate) fn list_name(scope: &SuppressionScope) -> &'static str {
    match scope {
        SuppressionScope::Company => "the company's do-not-call list",
        SuppressionScope::Campaign(_) => "the campaign's do-not-call list",
        SuppressionScope::Operator => "the operator's do-not-call list",
    }
}

/// An entry of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Suppression {
    pub scope: SuppressionScope,
    pub number_digest: String,
    pub sealed_number: String,
    pub source: SuppressionSource,
    pub suppressed_at: Timestamp,
    /// The only cause, if it can be undone: a file, or the inbox that got a STOP. Otherwise empty.
    pub file_id: String,
}

/// When a number was put on a list, or, without a source, taken off it. Oldest first.
pub(crate) type EntryHistory = Vec<(Timestamp, Option<SuppressionSource>)>;
pub(crate) type EntryHistories = BTreeMap<SuppressionScope, EntryHistory>;

saved_records! {
    DoNotCallList { company_id, scope }
    Suppression { scope, number_digest, sealed_number, source, suppressed_at, file_id }
}

impl NumberRecord {
    /// The first list that barred a campaign's calls to the number at an instant, with the entry's time and source.
    pub fn suppression_at(
        &self,
        campaign_id: &CampaignId,
        at: Timestamp,
    ) -> Option<(SuppressionScope, Timestamp, SuppressionSource)> {
        self.suppressions.iter().filter(|it| it.0.covers(campaign_id)).find_map(|(scope, history)| {
            let (since, source) = history.iter().rfind(|it| it.0 <= at)?;
            Some((scope.clone(), *since, (*source)?))
        })
    }
}

impl Index<'_> {
    pub fn entry(self, list: &DoNotCallList, digest: &str) -> Option<Suppression> {
        read(self.0, &key::suppression(list, digest))
    }

    /// A number's entry in its company's own list.
    pub fn suppression(self, company_id: &CompanyId, digest: &str) -> Option<Suppression> {
        self.entry(&DoNotCallList::of_company(company_id), digest)
    }

    /// A number's entries in the lists of a company and its campaigns, and the copy of the operator's, in that order.
    pub fn entries_of(self, company_id: &CompanyId, digest: &str) -> Vec<Suppression> {
        let scopes = self.number(digest).suppressions.into_keys();
        scopes.filter_map(|scope| self.entry(&DoNotCallList::new(company_id, scope), digest)).collect()
    }

    /// The entries of a list, by digest, from the one after `after` on.
    pub fn entries(self, list: &DoNotCallList, after: &str, count_max: usize) -> Vec<Suppression> {
        let (from, to) = (key::suppression(list, after) + " ", end_of(&key::suppression(list, "")));
        between(self.0, &from, &to, Order::Ascending, count_max)
    }

    /// A number's former entries. The log still has their sealed numbers, which an erasure must reach.
    pub fn lifted_entries(self, digest: &str) -> Vec<Suppression> {
        below(self.0, &key::lifted_entries(digest), Order::Ascending, usize::MAX)
    }

    pub fn entry_count(self, list: &DoNotCallList) -> u64 {
        read(self.0, &key::entry_count(list)).unwrap_or(0)
    }

    pub(crate) fn entry_history(self, scope: &SuppressionScope, digest: &str) -> EntryHistory {
        self.number(digest).suppressions.remove(scope).unwrap_or_default()
    }
}

pub(crate) fn fold_entry(rows: &mut dyn RowsMut, at: Timestamp, fact: &CampaignFact) {
    let (list, digest, new) = match fact.clone() {
        CampaignFact::NumberSuppressed {
            company_id,
            scope,
            number_digest,
            sealed_number,
            source,
            file_id,
        } => {
            let (list, digest) = (DoNotCallList { company_id, scope: scope.clone() }, number_digest.clone());
            (
                list,
                digest,
                Some(Suppression { scope, number_digest, sealed_number, source, suppressed_at: at, file_id }),
            )
        }
        CampaignFact::SuppressionLifted { company_id, scope, number_digest } => {
            (DoNotCallList { company_id, scope }, number_digest, None)
        }
        _ => return,
    };
    let index = Index(&*rows);
    let (mut number, old, count) =
        (index.number(&digest), index.entry(&list, &digest), index.entry_count(&list));
    number.suppressions.entry(list.scope.clone()).or_default().push((at, new.as_ref().map(|it| it.source)));
    write(rows, &key::number(&digest), &number);
    write(rows, &key::entry_count(&list), &(count + u64::from(new.is_some()) - u64::from(old.is_some())));
    if let Some(old) = &old {
        rows.remove(&key::file_entry(&old.file_id, &digest));
    }
    let entry = match (old, new) {
        (old, None) => {
            if let Some(old) = old.filter(|it| !it.sealed_number.is_empty()) {
                write(rows, &key::lifted_entry(&digest, old.suppressed_at.0), &old);
            }
            return rows.remove(&key::suppression(&list, &digest));
        }
        (Some(old), Some(new)) => Suppression { source: new.source, file_id: new.file_id, ..old },
        (None, Some(new)) => new,
    };
    if !entry.file_id.is_empty() {
        write(rows, &key::file_entry(&entry.file_id, &digest), &digest);
    }
    write(rows, &key::suppression(&list, &digest), &entry);
}
