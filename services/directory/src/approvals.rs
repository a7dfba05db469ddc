//! The requests about proposals, certifications and news holds.

use std::collections::BTreeSet;
use std::str::FromStr;

use tonic::{Request, Response, Status};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::approval_service_server::ApprovalService;
use trunkline_directory_api::v1::certification_service_server::CertificationService;
use trunkline_directory_rules::{
    CertificationChange, CertificationRejection, DecideProposal, Directory, ProposalRecord, ProposalRejection,
};
use trunkline_model::facts::ProposalOutcome;
use trunkline_model::vocabulary::{AgentId, CompanyId, IdError, ProposalId, Timestamp};
use trunkline_proto::convert::approval_scope_number;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};
use trunkline_runtime::telemetry;

use crate::proposal_view::proposal_view;
use crate::service::{Api, OwnerRequest, author_of, comment_of};

/// How many ended proposals a list has.
const ENDED_COUNT_MAX: usize = 100;
/// A list has no further ended proposals once theirs have this much text, so that large forms cannot hide the pending ones.
const ENDED_BYTES_MAX: usize = 1 << 20;

fn text_bytes(view: &pb::ProposalView) -> usize {
    view.texts
        .iter()
        .flat_map(|it| [&it.before, &it.after, &it.before_json, &it.after_json])
        .map(String::len)
        .sum()
}

fn id<T: FromStr<Err = IdError>>(text: &str) -> Result<T, Status> {
    text.parse()
        .map_err(|why: IdError| status_of(RejectionKind::InvalidArgument, "MALFORMED_ID", why.to_string()))
}

pub(crate) fn unknown_company(company_id: &CompanyId) -> Status {
    status_of(RejectionKind::NotFound, "UNKNOWN_COMPANY", format!("no company {company_id} is defined"))
}

fn proposal_refused(rejection: ProposalRejection) -> Status {
    let (kind, reason) = match rejection {
        ProposalRejection::Unknown => (RejectionKind::NotFound, "UNKNOWN_PROPOSAL"),
        ProposalRejection::NotManager => (RejectionKind::PermissionDenied, "NOT_MANAGER"),
        ProposalRejection::OtherDigest => (RejectionKind::Conflict, "OTHER_DIGEST"),
        ProposalRejection::ReasonMissing => (RejectionKind::InvalidArgument, "REASON_MISSING"),
        ProposalRejection::Decided(_) => (RejectionKind::FailedPrecondition, "PROPOSAL_DECIDED"),
        ProposalRejection::Outdated(_) => (RejectionKind::FailedPrecondition, "PROPOSAL_OUTDATED"),
    };
    status_of(kind, reason, rejection.to_string())
}

fn certification_refused(rejection: CertificationRejection) -> Status {
    let (kind, reason) = match rejection {
        CertificationRejection::NoExam(_) => (RejectionKind::FailedPrecondition, "NO_EXAM"),
        CertificationRejection::UnknownAgent(_) => (RejectionKind::NotFound, "UNKNOWN_AGENT"),
    };
    status_of(kind, reason, rejection.to_string())
}

impl Api {
    /// The texts are the company, the proposal, its digest, the reason and the author.
    pub(crate) async fn end_proposal(
        &self,
        traceparent: String,
        outcome: ProposalOutcome,
        texts: [&str; 5],
    ) -> Result<Option<pb::ProposalView>, Status> {
        let [company_id, proposal_id, digest, reason, author] = texts;
        let proposal_id: ProposalId = id(proposal_id)?;
        let command = DecideProposal {
            company_id: id(company_id)?,
            proposal_id: proposal_id.clone(),
            digest: digest.to_owned(),
            outcome,
            author: author_of(author)?,
            reason: comment_of(reason)?,
            cell_count: self.platform.log.cell_count(),
        };
        let decide = Box::new(move |directory: &Directory, now: Timestamp| {
            directory.decide_proposal(now, command).map_err(proposal_refused)
        });
        self.gate.ask(|answer| OwnerRequest::Decide { decide, traceparent, answer }).await?;
        self.gate
            .inspect(move |state| state.directory().proposal(&proposal_id).map(|it| proposal_view(state, it)))
            .await
    }

    async fn certify(
        &self,
        traceparent: String,
        company_id: &str,
        agent_id: &str,
        change: CertificationChange,
    ) -> Result<pb::AgentCertification, Status> {
        let (company_id, agent_id): (CompanyId, AgentId) = (id(company_id)?, id(agent_id)?);
        let (company, agent) = (company_id.clone(), agent_id.clone());
        let decide = Box::new(move |directory: &Directory, now: Timestamp| {
            let fact = directory.change_certification(now, company, agent, change);
            fact.map(Vec::from_iter).map_err(certification_refused)
        });
        self.gate.ask(|answer| OwnerRequest::Decide { decide, traceparent, answer }).await?;
        let now = self.platform.clock.now();
        self.gate
            .inspect(move |state| certification_view(state.directory(), &company_id, &agent_id, now))
            .await
    }
}

#[tonic::async_trait]
impl ApprovalService for Api {
    async fn list_proposals(
        &self,
        request: Request<pb::ListProposalsRequest>,
    ) -> Result<Response<pb::ListProposalsResponse>, Status> {
        let (company_id, now): (CompanyId, _) =
            (id(&request.get_ref().company_id)?, self.platform.clock.now());
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        let listed = self.gate.inspect(move |state| {
            let company = state
                .directory()
                .last_company(&company_id, now)
                .ok_or_else(|| unknown_company(&company_id))?;
            let mut ended_count = 0;
            let key = |it: &&ProposalRecord| it.proposal.proposal_id.to_string();
            let ours = state.directory().proposals().filter(|it| it.proposal.company_id == company_id);
            let shown = pager.resume(ours, key).filter(|it| {
                ended_count += usize::from(it.decision.is_some());
                !pager.whole() || it.decision.is_none() || ended_count <= ENDED_COUNT_MAX
            });
            let (page, next_page_token) = pager.cut(shown, key);
            let (mut proposals, mut ended_bytes) = (Vec::new(), 0);
            for record in page {
                let optional = pager.whole() && record.decision.is_some();
                if !optional || ended_bytes < ENDED_BYTES_MAX {
                    let view = proposal_view(state, record);
                    ended_bytes += if optional { text_bytes(&view) } else { 0 };
                    proposals.push(view);
                }
            }
            Ok::<_, Status>(pb::ListProposalsResponse {
                next_page_token,
                proposals,
                scopes: company.approvals.iter().copied().map(approval_scope_number).collect(),
            })
        });
        listed.await?.map(Response::new)
    }

    async fn approve_proposal(
        &self,
        request: Request<pb::ApproveProposalRequest>,
    ) -> Result<Response<pb::ApproveProposalResponse>, Status> {
        let (traceparent, it) = (telemetry::extract(&request), request.into_inner());
        let texts = [&*it.company_id, &it.proposal_id, &it.digest, &it.reason, &it.author];
        let proposal = self.end_proposal(traceparent, ProposalOutcome::Approved, texts).await?;
        Ok(Response::new(pb::ApproveProposalResponse { proposal }))
    }

    async fn reject_proposal(
        &self,
        request: Request<pb::RejectProposalRequest>,
    ) -> Result<Response<pb::RejectProposalResponse>, Status> {
        let (traceparent, it) = (telemetry::extract(&request), request.into_inner());
        let texts = [&*it.company_id, &it.proposal_id, &it.digest, &it.reason, &it.author];
        let proposal = self.end_proposal(traceparent, ProposalOutcome::Rejected, texts).await?;
        Ok(Response::new(pb::RejectProposalResponse { proposal }))
    }

    async fn override_proposal(
        &self,
        request: Request<pb::OverrideProposalRequest>,
    ) -> Result<Response<pb::OverrideProposalResponse>, Status> {
        let (traceparent, it) = (telemetry::extract(&request), request.into_inner());
        let texts = [&*it.company_id, &it.proposal_id, &it.digest, &it.reason, &it.author];
        let proposal = self.end_proposal(traceparent, ProposalOutcome::Overridden, texts).await?;
        Ok(Response::new(pb::OverrideProposalResponse { proposal }))
    }

    async fn withdraw_proposal(
        &self,
        request: Request<pb::WithdrawProposalRequest>,
    ) -> Result<Response<pb::WithdrawProposalResponse>, Status> {
        let (traceparent, it) = (telemetry::extract(&request), request.into_inner());
        let texts = [&*it.company_id, &it.proposal_id, &it.digest, &it.reason, &it.author];
        let proposal = self.end_proposal(traceparent, ProposalOutcome::Withdrawn, texts).await?;
        Ok(Response::new(pb::WithdrawProposalResponse { proposal }))
    }
}

#[tonic::async_trait]
impl CertificationService for Api {
    async fn list_certifications(
        &self,
        request: Request<pb::ListCertificationsRequest>,
    ) -> Result<Response<pb::ListCertificationsResponse>, Status> {
        let (company_id, now): (CompanyId, _) =
            (id(&request.get_ref().company_id)?, self.platform.clock.now());
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        let listed = self.gate.inspect(move |state| {
            let directory = state.directory();
            let company = directory.company(&company_id, now).ok_or_else(|| unknown_company(&company_id))?;
            let Some(exam) = &company.exam else { return Ok(pb::ListCertificationsResponse::default()) };
            let agents = directory.agents(now).filter(|it| directory.exam_concerns(it, company, now));
            let (agents, next_page_token) = pager.page(agents, |it| it.agent_id.clone());
            let warnings =
                directory.certification_warnings(&company_id, now).into_iter().map(|(queue_id, end)| {
                    pb::CertificationWarning {
                        queue_id: queue_id.to_string(),
                        ends_at_ms: end.map_or(0, |at| at.0),
                    }
                });
            Ok::<_, Status>(pb::ListCertificationsResponse {
                exam_title: exam.title.clone(),
                exam_version: exam.version,
                required: !exam.voluntary,
                next_page_token,
                agents: agents
                    .into_iter()
                    .map(|it| certification_view(directory, &company_id, &it.agent_id, now))
                    .collect(),
                warnings: warnings.collect(),
            })
        });
        listed.await?.map(Response::new)
    }

    async fn grant_certification(
        &self,
        request: Request<pb::GrantCertificationRequest>,
    ) -> Result<Response<pb::GrantCertificationResponse>, Status> {
        let (traceparent, it) = (telemetry::extract(&request), request.into_inner());
        let change = CertificationChange::Grant { author: author_of(&it.author)? };
        let certification = Some(self.certify(traceparent, &it.company_id, &it.agent_id, change).await?);
        Ok(Response::new(pb::GrantCertificationResponse { certification }))
    }

    async fn revoke_certification(
        &self,
        request: Request<pb::RevokeCertificationRequest>,
    ) -> Result<Response<pb::RevokeCertificationResponse>, Status> {
        let (traceparent, it) = (telemetry::extract(&request), request.into_inner());
        let change = CertificationChange::Revoke { author: author_of(&it.author)? };
        let certification = Some(self.certify(traceparent, &it.company_id, &it.agent_id, change).await?);
        Ok(Response::new(pb::RevokeCertificationResponse { certification }))
    }

    async fn record_exam_pass(
        &self,
        request: Request<pb::RecordExamPassRequest>,
    ) -> Result<Response<pb::RecordExamPassResponse>, Status> {
        let (traceparent, it) = (telemetry::extract(&request), request.into_inner());
        let (exam_version, attempt_number, passed_at) =
            (it.exam_version, it.attempt_number, Timestamp(it.passed_at_ms));
        let change = CertificationChange::Pass { exam_version, attempt_number, passed_at };
        self.certify(traceparent, &it.company_id, &it.agent_id, change).await?;
        Ok(Response::new(pb::RecordExamPassResponse {}))
    }

    async fn record_news_holds(
        &self,
        request: Request<pb::RecordNewsHoldsRequest>,
    ) -> Result<Response<pb::RecordNewsHoldsResponse>, Status> {
        let (traceparent, it) = (telemetry::extract(&request), request.into_inner());
        let ids = |texts: &[String]| texts.iter().map(|it| id(it)).collect::<Result<BTreeSet<AgentId>, _>>();
        let (company_id, held, released) =
            (id(&it.company_id)?, ids(&it.held_agent_ids)?, ids(&it.released_agent_ids)?);
        let decide = Box::new(move |directory: &Directory, now: Timestamp| {
            Ok(Vec::from_iter(directory.change_news_holds(now, company_id, held, released)))
        });
        self.gate.ask(|answer| OwnerRequest::Decide { decide, traceparent, answer }).await?;
        Ok(Response::new(pb::RecordNewsHoldsResponse {}))
    }
}

fn certification_view(
    directory: &Directory,
    company_id: &CompanyId,
    agent_id: &AgentId,
    now: Timestamp,
) -> pb::AgentCertification {
    let last = directory.certification_records(agent_id, company_id).last();
    pb::AgentCertification {
        agent_id: agent_id.to_string(),
        valid: directory.certified_until(agent_id, company_id, now).is_some(),
        granted_at_ms: last.map_or(0, |it| it.certification.granted_at.0),
        ends_at_ms: last.map_or(0, |it| directory.certification_end(it).0),
        revoked: last.is_some_and(|it| it.revoked_at.is_some()),
        exam_version: last.map_or(0, |it| it.certification.exam_version),
        author: last.map(|it| it.certification.author.clone()).unwrap_or_default(),
        author_name: last
            .map(|it| {
                directory.person_name(&it.certification.author, company_id, it.certification.granted_at)
            })
            .unwrap_or_default(),
    }
}
