//! Approves, rejects, overrides and withdraws proposals.

use trunkline_model::facts::{DirectoryFact, HoursChange, ProposalOutcome, Role};
use trunkline_model::vocabulary::{CompanyId, ProposalId, Timestamp};

use super::hold::UNDATED;
use super::scopes::{ConfigurationAt, CoveredChanges, same_hours};
use crate::{Directory, ProposalRecord};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DecideProposal {
    pub company_id: CompanyId,
    pub proposal_id: ProposalId,
    /// The digest of the content that the author has read.
    pub digest: String,
    pub outcome: ProposalOutcome,
    /// A manager's login for an approval or a rejection.
    pub author: String,
    /// Why. A rejection and an override need one.
    pub reason: String,
    /// How many partitions the logs have.
    pub cell_count: u32,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProposalRejection {
    #[error("the company has no such proposal")]
    Unknown,
    #[error("only a manager of the company approves or rejects a proposal")]
    NotManager,
    #[error("the digest is not that of the proposal: read it again")]
    OtherDigest,
    #[error("a rejection and an override need a reason")]
    ReasonMissing,
    #[error("the proposal is {} already", .0.as_str())]
    Decided(ProposalOutcome),
    #[error("the proposal no longer fits the configuration, and the operator has to make it again: {0}")]
    Outdated(String),
}

impl Directory {
    /// The facts of a decision: a revision when the changes apply, and none when the decision was made already.
    pub fn decide_proposal(
        &self,
        now: Timestamp,
        command: DecideProposal,
    ) -> Result<Vec<DirectoryFact>, ProposalRejection> {
        let DecideProposal { company_id, proposal_id, digest, outcome, author, reason, cell_count } = command;
        let record = self.proposal(&proposal_id).filter(|it| it.proposal.company_id == company_id);
        let record = record.ok_or(ProposalRejection::Unknown)?;
        let manages = self
            .person(&author, now)
            .is_some_and(|it| it.role == Role::Manager && it.companies.contains(&company_id));
        match (outcome, &record.decision) {
            (ProposalOutcome::Approved | ProposalOutcome::Rejected, _) if !manages => {
                return Err(ProposalRejection::NotManager);
            }
            _ if digest != record.proposal.digest => return Err(ProposalRejection::OtherDigest),
            (_, Some(decision)) if decision.outcome == outcome => return Ok(Vec::new()),
            (_, Some(decision)) if !record.unsettled() => {
                return Err(ProposalRejection::Decided(decision.outcome));
            }
            (ProposalOutcome::Rejected | ProposalOutcome::Overridden, _) if reason.is_empty() => {
                return Err(ProposalRejection::ReasonMissing);
            }
            _ => {}
        }
        let comment = format!("Proposal {proposal_id}, {} by {author}", outcome.as_str());
        let decided = DirectoryFact::ProposalDecided {
            proposal_id,
            outcome,
            author: author.clone(),
            reason,
            decided_at: now,
        };
        if !outcome.applied() {
            return Ok(vec![decided]);
        }
        let at = record.proposal.planned_at.map_or(now, |planned| planned.max(now));
        let mut facts = vec![DirectoryFact::RevisionApplied {
            revision: self.revision() + 1,
            author: record.author.clone(),
            effective_at: at,
            // The definitions stay the document's or the portal's, as if they had not waited (docs/adr/0040).
            source_sha256: if record.documented { digest } else { String::new() },
        }];
        facts.extend(record.proposal.facts.iter().cloned().map(|mut fact| {
            if let DirectoryFact::ContractDefined(contract) = &mut fact
                && contract.effective_at == UNDATED
            {
                contract.effective_at = at;
            }
            fact
        }));
        // A rejected proposal can still be applied, and a later one about its definitions then no longer fits.
        let subjects: Vec<_> = record.proposal.facts.iter().filter_map(DirectoryFact::subject).collect();
        let overlaps = |it: &DirectoryFact| it.subject().is_some_and(|it| subjects.contains(&it));
        let others = self.proposals().filter(|it| it.decision.is_none() && *it != record);
        facts.extend(others.filter(|it| it.proposal.facts.iter().any(overlaps)).map(|it| {
            DirectoryFact::ProposalDecided {
                proposal_id: it.proposal.proposal_id.clone(),
                outcome: ProposalOutcome::Superseded,
                author: author.clone(),
                reason: String::new(),
                decided_at: now,
            }
        }));
        facts.extend([decided, DirectoryFact::RevisionCommented { comment }]);
        match self.misfit(record, &self.with(&facts), at, cell_count) {
            Some(why) => Err(ProposalRejection::Outdated(why.to_owned())),
            None => Ok(facts),
        }
    }

    /// Why a proposal would no longer do what its reader was shown. The reader is a client, so the text names nothing.
    fn misfit(
        &self,
        record: &ProposalRecord,
        after: &Self,
        at: Timestamp,
        cell_count: u32,
    ) -> Option<&'static str> {
        let proposal = &record.proposal;
        if !proposal.facts.iter().map(|fact| self.replaced_by(fact, at)).eq(record.replaced.iter().cloned()) {
            return Some("a definition has changed since");
        }
        let shown = |new: &HoursChange| {
            proposal.hours.iter().any(|old| old.key == new.key && same_hours(&old.after, &new.after, at))
        };
        for company_id in self.companies(at).filter(|it| !it.approvals.is_empty()).map(|it| &it.company_id) {
            let covered =
                CoveredChanges::between(ConfigurationAt(self, at), ConfigurationAt(after, at), company_id);
            if *company_id != proposal.company_id && !covered.keys.is_empty() {
                return Some("it needs another company's approval now");
            }
            if !covered.hours.iter().all(shown)
                || !covered.keys.iter().all(|(scope, _)| proposal.scopes.contains(scope))
            {
                return Some("it would change more than it shows");
            }
        }
        if !self.new_problems(after, at, cell_count).is_empty() {
            return Some("it refers to a definition that is gone, or to a date that has passed");
        }
        (!self.broken_later(after, at, cell_count).is_empty())
            .then_some("it collides with a planned revision")
    }
}
