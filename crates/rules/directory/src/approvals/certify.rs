//! Grants and revokes certifications, and finds the queues that are about to have no certified agent.

use trunkline_model::facts::{Agent, Certification, Company, DirectoryFact, Queue};
use trunkline_model::vocabulary::{
    AgentId, Channel, Clause, CompanyId, Millis, QueueId, Timestamp, level_of,
};

use crate::Directory;

/// How long before a queue's last certification ends the warning begins.
pub const CERTIFICATION_WARNING: Millis = Millis(14 * 86_400_000);

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CertificationChange {
    Grant { author: String },
    Pass { exam_version: u32, attempt_number: u32, passed_at: Timestamp },
    Revoke { author: String },
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CertificationRejection {
    #[error("{0} has no exam: define one, with or without questions")]
    NoExam(CompanyId),
    #[error("no agent {0} is defined")]
    UnknownAgent(AgentId),
}

impl Directory {
    /// The fact of a change; `None` when there is nothing to change.
    pub fn change_certification(
        &self,
        now: Timestamp,
        company_id: CompanyId,
        agent_id: AgentId,
        change: CertificationChange,
    ) -> Result<Option<DirectoryFact>, CertificationRejection> {
        let exam =
            self.exam(&company_id, now).ok_or_else(|| CertificationRejection::NoExam(company_id.clone()))?;
        self.agent(&agent_id, now).ok_or_else(|| CertificationRejection::UnknownAgent(agent_id.clone()))?;
        let (exam_version, attempt_number, author, since) = match change {
            CertificationChange::Grant { author } => (exam.version, 0, author, now),
            CertificationChange::Pass { exam_version, attempt_number, passed_at } => {
                // A pass is reported until it is confirmed. A repeat must not undo what a trainer has done since.
                let settled = self.certification_records(&agent_id, &company_id).iter().any(|it| {
                    let granted = &it.certification;
                    granted.attempt_number == attempt_number
                        || it.revoked_at.unwrap_or(granted.granted_at) > passed_at
                });
                if settled {
                    return Ok(None);
                }
                (exam_version, attempt_number, String::new(), passed_at.min(now))
            }
            CertificationChange::Revoke { author } => {
                let valid = self.certified_until(&agent_id, &company_id, now).is_some();
                return Ok(valid.then_some(DirectoryFact::CertificationRevoked {
                    company_id,
                    agent_id,
                    author,
                    revoked_at: now,
                }));
            }
        };
        let expires_at = since + exam.validity_ms;
        let certification = Certification {
            company_id,
            agent_id,
            exam_version,
            attempt_number,
            author,
            granted_at: now,
            expires_at,
        };
        Ok(Some(DirectoryFact::CertificationGranted(certification)))
    }

    /// Whether a company's exam concerns an agent: one of its queues could ring the agent, at once or after a step, or the agent has
    /// had its certification. Other agents have no business with the company's questions.
    pub fn exam_concerns(&self, agent: &Agent, company: &Company, now: Timestamp) -> bool {
        let could_ring = |queue: &Queue| {
            let mut later = queue.plan.steps.iter().filter_map(|it| it.required_skills.as_deref());
            skilled(agent, queue, &queue.required_skills)
                || later.any(|required| skilled(agent, queue, required))
        };
        agent.cell == company.cell
            && (!self.certification_records(&agent.agent_id, &company.company_id).is_empty()
                || self.queues(now).filter(|it| it.company_id == company.company_id).any(could_ring))
    }

    /// The queues of a company that have no certified agent with their skills within [`CERTIFICATION_WARNING`]. Each comes with the
    /// end of its last certification, or `None` when it has none now.
    pub fn certification_warnings(
        &self,
        company_id: &CompanyId,
        now: Timestamp,
    ) -> Vec<(QueueId, Option<Timestamp>)> {
        let Some(company) =
            self.company(company_id, now).filter(|_| self.certification_required(company_id, now))
        else {
            return Vec::new();
        };
        let agents =
            self.last_certifications(company_id).filter_map(|it| self.agent(&it.certification.agent_id, now));
        let certified: Vec<(&Agent, Timestamp)> = agents
            .filter(|it| it.cell == company.cell)
            .filter_map(|it| Some((it, self.certified_until(&it.agent_id, company_id, now)?)))
            .collect();
        let last_end = |queue: &Queue| {
            certified
                .iter()
                .filter(|(agent, _)| skilled(agent, queue, &queue.required_skills))
                .map(|(_, end)| *end)
                .max()
        };
        let ends = self
            .queues(now)
            .filter(|it| it.company_id == *company_id)
            .map(|it| (it.queue_id.clone(), last_end(it)));
        ends.filter(|(_, end)| end.is_none_or(|end| end <= now + CERTIFICATION_WARNING)).collect()
    }
}

fn skilled(agent: &Agent, queue: &Queue, required: &[Clause]) -> bool {
    let channel = queue.plan.channel;
    let serves = agent.channels.iter().any(|it| it.channel == channel)
        || (agent.channels.is_empty() && channel == Channel::Voice);
    serves && required.iter().all(|clause| clause.holds(|skill_id: &_| level_of(&agent.skills, skill_id)))
}
