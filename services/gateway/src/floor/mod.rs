//! Answers `FloorService`: joins the directory with what agent-state, routing and reporting know now
//! (docs/adr/0041-alerts-and-supervisor-scope.md).

mod alerts;
mod polled;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use prost::Message;
use prost_reflect::DynamicMessage;
use tonic::Status;
use trunkline_channels_api::v1::FailingInbox;
use trunkline_gateway_api::v1 as pb;
use trunkline_gateway_rules::{AgentStatus, Roster, SupervisorScope};
use trunkline_media_api::v1::ReachedCallLimit;
use trunkline_model::vocabulary::SkillLevel;
use trunkline_proto::common::v1::Channel;
use trunkline_reporting_api::v1::GetTodayFiguresResponse;
use trunkline_routing_api::v1::QueueView;

use self::polled::Polled;
use crate::Gateway;
use crate::directory_copy::Derived;
use crate::surface::Route;

const STATES_FRESH_FOR: Duration = Duration::from_millis(400);
const FIGURES_FRESH_FOR: Duration = Duration::from_secs(5);
/// Figures up to this age are served while newer ones are computed.
const FIGURES_AGE_MAX: Duration = Duration::from_secs(15);

/// What all requests about the floor share.
pub(crate) struct FloorCache {
    /// The agents whose state can raise an alert.
    agents: Polled<Vec<AgentStatus>>,
    queues: Polled<Vec<QueueView>>,
    figures: Polled<GetTodayFiguresResponse>,
    failing_inboxes: Polled<Vec<FailingInbox>>,
    call_limits: Polled<Vec<ReachedCallLimit>>,
    roster: Mutex<Option<Derived<Roster>>>,
}

impl Default for FloorCache {
    fn default() -> Self {
        Self {
            agents: Polled::new(STATES_FRESH_FOR),
            queues: Polled::new(STATES_FRESH_FOR),
            figures: Polled::new(FIGURES_FRESH_FOR),
            failing_inboxes: Polled::new(FIGURES_FRESH_FOR),
            call_limits: Polled::new(FIGURES_FRESH_FOR),
            roster: Mutex::default(),
        }
    }
}

/// # Errors
/// INVALID_ARGUMENT for a malformed filter, or the status of reporting when it has no figures.
pub(crate) async fn answer(
    gateway: &Gateway,
    scope: Option<&SupervisorScope>,
    route: &Route,
    request: &DynamicMessage,
) -> Result<DynamicMessage, Status> {
    let internal = |error: prost::DecodeError| Status::internal(error.to_string());
    let answer = match route.rpc.name() {
        "ListAlerts" => {
            let request = request.transcode_to().map_err(internal)?;
            Box::pin(alerts::list(gateway, scope, &request)).await?.encode_to_vec()
        }
        "GetFloorFigures" => {
            let pb::GetFloorFiguresRequest { by_agent } = request.transcode_to().map_err(internal)?;
            let today = figures(gateway).await?;
            let (companies, agents) = if by_agent {
                (Vec::new(), today.agents.clone())
            } else {
                (today.companies.clone(), Vec::new())
            };
            pb::GetFloorFiguresResponse { companies, agents }.encode_to_vec()
        }
        "GetRoster" => roster_answer(&roster(gateway)).encode_to_vec(),
        "ListProviderFaults" => Box::pin(provider_faults(gateway)).await.encode_to_vec(),
        other => return Err(Status::unimplemented(other)),
    };
    DynamicMessage::decode(route.rpc.output(), answer.as_slice()).map_err(internal)
}

async fn figures(gateway: &Gateway) -> Result<Arc<GetTodayFiguresResponse>, Status> {
    let upstreams = Arc::clone(&gateway.upstreams);
    gateway.floor.figures.get(FIGURES_AGE_MAX, async move { upstreams.today().await }).await
}

async fn provider_faults(gateway: &Gateway) -> pb::ListProviderFaultsResponse {
    let (inboxes, trunks) =
        tokio::join!(gateway.upstreams.failing_inboxes(), gateway.upstreams.failing_trunks());
    let unavailable = [inboxes.is_err().then_some("channels"), trunks.is_err().then_some("media")];
    let inboxes = inboxes.into_iter().flatten().map(|it| (it.inbox_id, it.reason));
    // Every media node meets the same fault of a carrier.
    let faults: BTreeSet<_> =
        trunks.into_iter().flatten().map(|it| (it.trunk_id, it.reason)).chain(inboxes).collect();
    pb::ListProviderFaultsResponse {
        faults: faults.into_iter().map(|(owner_id, reason)| pb::ProviderFault { owner_id, reason }).collect(),
        unavailable_services: unavailable.into_iter().flatten().map(str::to_owned).collect(),
    }
}

fn roster(gateway: &Gateway) -> Arc<Roster> {
    let mut cached = gateway.floor.roster.lock();
    let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
    let directory = keys.directory();
    let valid = cached.take().filter(|it| it.holds(directory, now));
    let roster = valid.unwrap_or_else(|| Derived::new(directory, now, Arc::new(Roster::of(directory, now))));
    Arc::clone(&cached.insert(roster).value)
}

fn text(id: Option<&impl ToString>) -> String {
    id.map(ToString::to_string).unwrap_or_default()
}

fn roster_answer(roster: &Roster) -> pb::GetRosterResponse {
    let skills = |skills: &[SkillLevel]| -> Vec<pb::RosterSkill> {
        skills
            .iter()
            .map(|it| pb::RosterSkill { skill_id: it.skill_id.to_string(), level: it.level.into() })
            .collect()
    };
    let agents = roster.agents.iter().map(|(agent_id, it)| pb::RosterAgent {
        agent_id: agent_id.to_string(),
        team_id: text(it.team_id.as_ref()),
        site_id: text(it.site_id.as_ref()),
        extension: it.extension.clone(),
        profile_index: u32::try_from(it.profile_index).unwrap_or(u32::MAX),
    });
    let profiles = roster.profiles.iter().map(|it| pb::SkillProfile {
        skills: skills(&it.skills),
        company_ids: it.companies.iter().map(ToString::to_string).collect(),
    });
    let queues = roster.queues.iter().map(|(queue_id, it)| pb::RosterQueue {
        queue_id: queue_id.to_string(),
        company_id: it.company_id.to_string(),
        channel: Channel::from(it.channel).into(),
        skills: skills(&it.skills),
        team_ids: it.teams.iter().map(ToString::to_string).collect(),
    });
    pb::GetRosterResponse { agents: agents.collect(), profiles: profiles.collect(), queues: queues.collect() }
}
