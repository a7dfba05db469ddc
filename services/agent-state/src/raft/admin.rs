//! The admin service: the voters' status, membership changes and leadership transfer.

use std::future::Future;

use futures::future::join_all;
use tonic::metadata::MetadataValue;
use tonic::{Request, Response, Status};
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::raft_admin_service_server::{RaftAdminService, RaftAdminServiceServer};
use trunkline_runtime::grpc::{RejectionKind, address_error, status_of};
use trunkline_runtime_host::agent_state_client::LEADER_KEY;

use super::identify::{ANSWER_TIME_MAX, identify};
use super::members::{ChangeError, Member};
use super::network::cause;
use super::{Consensus, Role};
use crate::service::naming;

/// Answers on the leader; a follower names the leader.
pub struct Admin(pub(super) Consensus);

impl Admin {
    pub fn into_service(self) -> RaftAdminServiceServer<Self> {
        RaftAdminServiceServer::new(self)
    }

    fn meant_for_us(&self, cluster: &str) -> Result<(), Status> {
        if cluster.is_empty() || cluster == self.0.cluster {
            return Ok(());
        }
        let message = format!("this is a replica of cluster {}", self.0.cluster);
        Err(status_of(RejectionKind::FailedPrecondition, "OTHER_CLUSTER", message))
    }

    async fn look_at(&self, member: Member) -> api::RaftMemberView {
        let Member { node_id, address, voting } = member;
        let wall = || self.0.clocks.wall();
        let answered = identify(&self.0.cluster, &address, false, ANSWER_TIME_MAX, wall).await;
        let told = match answered {
            Ok(other) if other.node_id != node_id => Err(format!("{} answers there", other.node_id)),
            Ok(own) => own.told.ok_or_else(|| "it is of a version that does not tell".to_owned()),
            Err(status) => Err(cause(&status)),
        };
        let view = api::RaftMemberView { node_id, address, voting, ..Default::default() };
        match told {
            Err(unreachable_reason) => api::RaftMemberView { unreachable_reason, ..view },
            Ok(told) => api::RaftMemberView {
                role: api::RaftRole::from(told.role).into(),
                term: told.term,
                applied_index: told.applied_index,
                clock_offset_ms: told.offset.0,
                feature_level: told.feature_level,
                site: told.site,
                ..view
            },
        }
    }

    /// Runs a change to completion, even if the client stops waiting.
    async fn whole<T: Send + 'static, F>(&self, change: impl FnOnce(Consensus) -> F) -> Result<T, Status>
    where
        F: Future<Output = Result<T, ChangeError>> + Send + 'static,
    {
        match tokio::spawn(change(self.0.clone())).await {
            Ok(done) => done.map_err(Into::into),
            Err(error) => {
                tracing::error!(%error, "a change of the members panicked");
                Err(Status::internal("the change panicked"))
            }
        }
    }
}

#[tonic::async_trait]
impl RaftAdminService for Admin {
    async fn get_raft_status(
        &self,
        request: Request<api::GetRaftStatusRequest>,
    ) -> Result<Response<api::GetRaftStatusResponse>, Status> {
        self.meant_for_us(&request.into_inner().cluster)?;
        let standing = self.0.standing();
        let leader = standing.leader_id.filter(|_| !standing.deserted);
        let answer = api::GetRaftStatusResponse {
            cluster: self.0.cluster.clone(),
            leader_node_id: leader.unwrap_or_default(),
            members: join_all(self.0.members().into_iter().map(|member| self.look_at(member))).await,
        };
        Ok(naming(standing.leader.elsewhere(), answer))
    }

    async fn add_voter(
        &self,
        request: Request<api::AddVoterRequest>,
    ) -> Result<Response<api::AddVoterResponse>, Status> {
        let api::AddVoterRequest { cluster, address, replaced_node_id } = request.into_inner();
        self.meant_for_us(&cluster)?;
        check(&address)?;
        let replaced = Some(replaced_node_id).filter(|id| *id != 0);
        let added = self.whole(|consensus| async move { consensus.add(&address, replaced).await }).await?;
        Ok(Response::new(api::AddVoterResponse {
            node_id: added.node_id,
            voting: added.voting,
            behind_count: added.behind_count,
            voter_count: count(added.voter_count),
        }))
    }

    async fn add_learner(
        &self,
        request: Request<api::AddLearnerRequest>,
    ) -> Result<Response<api::AddLearnerResponse>, Status> {
        let api::AddLearnerRequest { cluster, address } = request.into_inner();
        self.meant_for_us(&cluster)?;
        check(&address)?;
        let (node_id, behind_count) =
            self.whole(|consensus| async move { consensus.add_learner(&address).await }).await?;
        Ok(Response::new(api::AddLearnerResponse { node_id, behind_count }))
    }

    async fn remove_voter(
        &self,
        request: Request<api::RemoveVoterRequest>,
    ) -> Result<Response<api::RemoveVoterResponse>, Status> {
        let api::RemoveVoterRequest { cluster, node_id } = request.into_inner();
        self.meant_for_us(&cluster)?;
        let (removed, voters) =
            self.whole(|consensus| async move { consensus.remove(node_id).await }).await?;
        Ok(Response::new(api::RemoveVoterResponse { removed, voter_count: count(voters) }))
    }

    async fn transfer_leadership(
        &self,
        request: Request<api::TransferLeadershipRequest>,
    ) -> Result<Response<api::TransferLeadershipResponse>, Status> {
        let api::TransferLeadershipRequest { cluster, node_id } = request.into_inner();
        self.meant_for_us(&cluster)?;
        let to = Some(node_id).filter(|id| *id != 0);
        let handed = self.whole(|consensus| async move { consensus.hand_over(to).await }).await?;
        Ok(Response::new(api::TransferLeadershipResponse {
            node_id: handed.node_id,
            address: handed.address,
            transferred: !handed.led_before,
            paused_ms: i64::try_from(handed.paused.as_millis()).unwrap_or(i64::MAX),
        }))
    }
}

fn check(address: &str) -> Result<(), Status> {
    let refuse = |problem| {
        status_of(RejectionKind::InvalidArgument, "INVALID_ARGUMENT", format!("address: {problem}"))
    };
    address_error(address).map_or(Ok(()), |problem| Err(refuse(problem)))
}

fn count(voters: usize) -> u32 {
    u32::try_from(voters).unwrap_or(u32::MAX)
}

impl From<Role> for api::RaftRole {
    fn from(role: Role) -> Self {
        match role {
            Role::Follower => Self::Follower,
            Role::Candidate => Self::Candidate,
            Role::Leader => Self::Leader,
            Role::Learner => Self::Learner,
        }
    }
}

impl From<ChangeError> for Status {
    fn from(error: ChangeError) -> Self {
        use RejectionKind::{FailedPrecondition, NotFound, ResourceExhausted, Unavailable};
        let (kind, reason) = match &error {
            ChangeError::NotLeader { leader } => {
                let mut status = status_of(FailedPrecondition, "NOT_LEADER", error.to_string());
                if let Ok(leader) = MetadataValue::try_from(leader.as_str()) {
                    status.metadata_mut().insert(LEADER_KEY, leader);
                }
                return status;
            }
            ChangeError::Clock(_) => (Unavailable, "CLOCK_OFF"),
            ChangeError::UnderWay => (Unavailable, "CHANGE_UNDER_WAY"),
            ChangeError::Silent { .. } => (FailedPrecondition, "REPLICA_SILENT"),
            ChangeError::Foreign { .. } => (FailedPrecondition, "OTHER_CLUSTER"),
            ChangeError::Older { .. } => (FailedPrecondition, "OLDER_VERSION"),
            ChangeError::Votes(_) => (FailedPrecondition, "VOTES_ALREADY"),
            ChangeError::Unknown(_) => (NotFound, "UNKNOWN_MEMBER"),
            ChangeError::Last(_) => (FailedPrecondition, "LAST_VOTER"),
            ChangeError::Full(_) => (ResourceExhausted, "TOO_MANY_VOTERS"),
            ChangeError::Minority { .. } => (FailedPrecondition, "TOO_FEW_ANSWER"),
            ChangeError::NoSuccessor(_) => (FailedPrecondition, "NO_SUCCESSOR"),
            ChangeError::TimedOut => (Unavailable, "NO_QUORUM"),
            ChangeError::Refused(_) => (Unavailable, "STOPPED"),
        };
        status_of(kind, reason, error.to_string())
    }
}
