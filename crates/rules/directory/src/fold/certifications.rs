//! The certifications of agents, and the gate that they open.

use std::collections::BTreeMap;

use trunkline_model::facts::{Certification, Exam};
use trunkline_model::kernel::{NamedTuple, StateHasher};
use trunkline_model::vocabulary::{AgentId, CompanyId, Timestamp};

use super::Directory;

/// A certification, and its end if it was revoked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CertificationRecord {
    pub certification: Certification,
    pub revoked_at: Option<Timestamp>,
}

/// Every certification by company and agent, oldest first.
#[derive(Debug, Clone, Default)]
pub(super) struct Certifications(BTreeMap<CompanyId, BTreeMap<AgentId, Vec<CertificationRecord>>>);

impl Certifications {
    pub(super) fn grant(&mut self, certification: &Certification) {
        let agents = self.0.entry(certification.company_id.clone()).or_default();
        let records = agents.entry(certification.agent_id.clone()).or_default();
        if records.iter().all(|it| it.certification != *certification) {
            records.push(CertificationRecord { certification: certification.clone(), revoked_at: None });
        }
    }

    pub(super) fn revoke(&mut self, company_id: &CompanyId, agent_id: &AgentId, at: Timestamp) {
        if let Some(last) = self.0.get_mut(company_id).and_then(|it| it.get_mut(agent_id)?.last_mut()) {
            last.revoked_at.get_or_insert(at);
        }
    }

    /// A directory without certifications keeps the hash that earlier releases gave it.
    pub(super) fn hash_into(&self, hasher: &mut StateHasher) {
        if !self.0.is_empty() {
            hasher.canonical_v1(self);
        }
    }
}

impl Directory {
    pub fn exam(&self, company_id: &CompanyId, at: Timestamp) -> Option<&Exam> {
        self.last_company(company_id, at)?.exam.as_deref()
    }

    /// Whether only certified agents serve a company. The contacts of a retired company keep its last rule.
    pub fn certification_required(&self, company_id: &CompanyId, at: Timestamp) -> bool {
        self.exam(company_id, at).is_some_and(|it| !it.voluntary)
    }

    /// Whether an agent may be given a new contact of a company. Every agent may when the company requires no certification.
    pub fn certified(&self, agent_id: &AgentId, company_id: &CompanyId, at: Timestamp) -> bool {
        !self.certification_required(company_id, at)
            || self.certified_until(agent_id, company_id, at).is_some()
    }

    /// The end of the certification that is valid at an instant.
    pub fn certified_until(
        &self,
        agent_id: &AgentId,
        company_id: &CompanyId,
        at: Timestamp,
    ) -> Option<Timestamp> {
        let record = self
            .certification_records(agent_id, company_id)
            .iter()
            .rfind(|it| it.certification.granted_at <= at)?;
        Some(self.certification_end(record)).filter(|end| at < *end)
    }

    /// Every certification that an agent has had for a company, oldest first.
    pub fn certification_records(
        &self,
        agent_id: &AgentId,
        company_id: &CompanyId,
    ) -> &[CertificationRecord] {
        self.certifications.0.get(company_id).and_then(|it| it.get(agent_id)).map_or(&[], Vec::as_slice)
    }

    /// The last certification of each agent for a company, valid or not, by agent.
    pub fn last_certifications(&self, company_id: &CompanyId) -> impl Iterator<Item = &CertificationRecord> {
        self.certifications
            .0
            .get(company_id)
            .into_iter()
            .flat_map(BTreeMap::values)
            .filter_map(|it| it.last())
    }

    /// When a certification ends: at its expiry, at its revocation, or with the grace period of a newer exam.
    pub fn certification_end(&self, record: &CertificationRecord) -> Timestamp {
        let granted = &record.certification;
        let versions = || self.companies.dated(granted.company_id.as_str());
        // An exam that was removed before the grant does not count, whatever its version.
        let earlier_count =
            versions().filter(|(since, _)| *since <= granted.granted_at).count().saturating_sub(1);
        let mut exams =
            versions().skip(earlier_count).filter_map(|(since, it)| Some((since, it.exam.as_ref()?)));
        let outdated_at = exams.find(|(_, exam)| exam.version > granted.exam_version);
        let ends = [record.revoked_at, outdated_at.map(|(since, exam)| since + exam.grace_ms)];
        ends.into_iter().flatten().fold(granted.expires_at, Timestamp::min)
    }

    /// When the next certification begins or ends.
    pub(super) fn next_certification_change(&self, at: Timestamp) -> Option<Timestamp> {
        let records = self.certifications.0.values().flat_map(BTreeMap::values).flatten();
        let changes = records.flat_map(|it| [it.certification.granted_at, self.certification_end(it)]);
        changes.filter(|it| *it > at).min()
    }
}

trunkline_model::canonical! {
    checksum 712557
    records { CertificationRecord { certification, revoked_at } }
    custom { Certifications = |Certifications(records)| NamedTuple("Certifications", &[records]); }
}
