//! Proposals with their outcomes, and the opening hours that companies keep until they approve new ones.

use std::collections::BTreeMap;
use std::sync::Arc;

use trunkline_model::facts::{Calendar, DirectoryFact, Proposal, ProposalOutcome};
use trunkline_model::kernel::StateHasher;
use trunkline_model::vocabulary::{CalendarId, CompanyId, ProposalId, Timestamp};

use super::Directory;
use crate::versions::VersionKey;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProposalRecord {
    pub proposal: Proposal,
    /// For each of its facts, the definition that the fact would replace.
    pub replaced: Vec<Option<DirectoryFact>>,
    pub revision: u64,
    pub author: String,
    /// Whether that revision came from a document.
    pub documented: bool,
    /// The last decision about it; `None` while it is pending.
    pub decision: Option<ProposalDecision>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProposalDecision {
    pub outcome: ProposalOutcome,
    /// The person or key that decided.
    pub author: String,
    pub reason: String,
    pub decided_at: Timestamp,
    /// The effective date of the revision that has the decision.
    pub effective_at: Timestamp,
}

impl ProposalRecord {
    /// Whether it is pending or rejected: then the same changes make no new proposal.
    pub fn unsettled(&self) -> bool {
        self.decision.as_ref().is_none_or(|it| it.outcome == ProposalOutcome::Rejected)
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct Proposals {
    /// Oldest first.
    records: Vec<Arc<ProposalRecord>>,
    /// Whether a company keeps a calendar's old hours, from each version on.
    pins: BTreeMap<CompanyId, BTreeMap<CalendarId, BTreeMap<VersionKey, bool>>>,
}

impl Proposals {
    /// Removes the pins that were scheduled for an instant.
    pub(super) fn withdraw(&mut self, at: Timestamp) {
        for versions in self.pins.values_mut().flat_map(BTreeMap::values_mut) {
            versions.retain(|(since, _), _| *since != at);
        }
    }

    /// A directory without proposals keeps the hash that earlier releases gave it.
    pub(super) fn hash_into(&self, hasher: &mut StateHasher) {
        if !self.records.is_empty() {
            hasher.canonical_v1(self);
        }
    }
}

impl Directory {
    /// Every proposal, newest first.
    pub fn proposals(&self) -> impl Iterator<Item = &ProposalRecord> {
        self.proposals.records.iter().rev().map(|it| &**it)
    }

    pub fn proposal(&self, proposal_id: &ProposalId) -> Option<&ProposalRecord> {
        self.proposals().find(|it| it.proposal.proposal_id == *proposal_id)
    }

    /// Business hours as they apply to a company's flows and inboxes: the old ones until it approves a change.
    pub fn calendar_for(
        &self,
        company_id: &CompanyId,
        calendar_id: &CalendarId,
        at: Timestamp,
    ) -> Option<&Calendar> {
        match self.pinned_since(company_id, calendar_id, at) {
            Some(since) => self.calendars.before(calendar_id.as_str(), since),
            None => self.calendar(calendar_id, at),
        }
    }

    /// Whether a calendar is open for a company. An undefined calendar is closed.
    pub fn open_for(&self, company_id: &CompanyId, calendar_id: &CalendarId, at: Timestamp) -> bool {
        self.calendar_for(company_id, calendar_id, at).is_some_and(|it| it.open_at(at).unwrap_or(false))
    }

    /// The calendars whose old hours a company keeps at an instant.
    pub(crate) fn pinned_calendars(&self, company_id: &CompanyId, at: Timestamp) -> Vec<CalendarId> {
        let ever = self.proposals.pins.get(company_id).into_iter().flat_map(BTreeMap::keys);
        ever.filter(|it| self.pinned_since(company_id, it, at).is_some()).cloned().collect()
    }

    /// The first pin since the last release: several changes in a row leave the company with the hours before all of them.
    fn pinned_since(
        &self,
        company_id: &CompanyId,
        calendar_id: &CalendarId,
        at: Timestamp,
    ) -> Option<VersionKey> {
        let past = self.proposals.pins.get(company_id)?.get(calendar_id)?.range(..=(at, u64::MAX));
        past.rev().take_while(|(_, pinned)| **pinned).last().map(|(since, _)| *since)
    }

    /// The definition that a fact would replace at an instant.
    pub(crate) fn replaced_by(&self, fact: &DirectoryFact, at: Timestamp) -> Option<DirectoryFact> {
        let (kind, key) = fact.subject()?;
        self.definition(kind, &key, at)
    }

    /// Applies a fact about proposals, pins or certifications.
    pub(super) fn take_oversight(&mut self, fact: &DirectoryFact) {
        let (effective_at, revision) = self.folding;
        match fact {
            DirectoryFact::ChangeProposed(proposal) if self.proposal(&proposal.proposal_id).is_none() => {
                let origin = self.revisions.get(&revision);
                let record = ProposalRecord {
                    proposal: proposal.clone(),
                    replaced: proposal.facts.iter().map(|it| self.replaced_by(it, effective_at)).collect(),
                    revision,
                    author: origin.map(|it| it.author.clone()).unwrap_or_default(),
                    documented: origin.is_some_and(|it| it.documented),
                    decision: None,
                };
                self.proposals.records.push(Arc::new(record));
            }
            DirectoryFact::ProposalDecided { proposal_id, outcome, author, reason, decided_at } => {
                let mut records = self.proposals.records.iter_mut();
                if let Some(record) = records.rfind(|it| it.proposal.proposal_id == *proposal_id) {
                    let (outcome, author, reason, decided_at) =
                        (*outcome, author.clone(), reason.clone(), *decided_at);
                    Arc::make_mut(record).decision =
                        Some(ProposalDecision { outcome, author, reason, decided_at, effective_at });
                }
            }
            DirectoryFact::CalendarPinned { company_id, calendar_id, pinned } => {
                let calendars = self.proposals.pins.entry(company_id.clone()).or_default();
                calendars.entry(calendar_id.clone()).or_default().insert(self.folding, *pinned);
            }
            DirectoryFact::CertificationGranted(certification) => self.certifications.grant(certification),
            DirectoryFact::CertificationRevoked { company_id, agent_id, revoked_at, .. } => {
                self.certifications.revoke(company_id, agent_id, *revoked_at);
            }
            // A proposal that is folded already.
            _ => {}
        }
    }
}

trunkline_model::canonical! {
    checksum 934193
    records {
        Proposals { records, pins }
        ProposalRecord { proposal, replaced, revision, author, documented, decision }
        ProposalDecision { outcome, author, reason, decided_at, effective_at }
    }
}
