//! Gathers the states of queues and agents, and has the rules decide which alerts there are.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use tonic::Status;
use trunkline_agent_state_api::v1::{self as agent_state, AgentView};
use trunkline_channels_api::v1::FailingInbox;
use trunkline_directory_rules::Directory;
use trunkline_gateway_api::v1 as pb;
use trunkline_gateway_rules::{
    AgentActivity, AgentStatus, Alert, AlertRules, AlertSubject, Breach, QueueLevel, QueueStatus, Roster,
    SupervisorScope, group,
};
use trunkline_media_api::v1::ReachedCallLimit;
use trunkline_model::vocabulary::{AgentId, CompanyId, IdError, SiteId, TeamId, Timestamp};
use trunkline_proto::common::v1::Channel;
use trunkline_proto::convert::alert_kind_number;
use trunkline_reporting_api::v1::{QueueToday, ServiceLevelRatio};
use trunkline_routing_api::v1::QueueView;
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::{FIGURES_AGE_MAX, figures, roster, text};
use crate::Gateway;

/// A service that takes longer is reported as unavailable, and does not delay the others' alerts.
const SOURCE_TIME_MAX: Duration = Duration::from_secs(3);

pub(super) async fn list(
    gateway: &Gateway,
    scope: Option<&SupervisorScope>,
    request: &pb::ListAlertsRequest,
) -> Result<pb::ListAlertsResponse, Status> {
    let company_id: Option<CompanyId> = optional(&request.company_id)?;
    let (team_id, site_id): (Option<TeamId>, Option<SiteId>) =
        (optional(&request.team_id)?, optional(&request.site_id)?);
    let for_queues = Arc::clone(&gateway.upstreams);
    let (agents, queues, today, inboxes, call_limits) = tokio::join!(
        in_time(agent_statuses(gateway)),
        in_time(gateway.floor.queues.get(Duration::ZERO, async move { for_queues.queues().await })),
        in_time(figures(gateway)),
        in_time(failing_inboxes(gateway)),
        in_time(reached_call_limits(gateway)),
    );
    let sources = [
        ("agent-state", agents.is_none()),
        ("routing", queues.is_none()),
        ("reporting", today.is_none()),
        ("channels", inboxes.is_none()),
        ("media", call_limits.is_none()),
    ];
    let unavailable_services =
        sources.iter().filter(|(_, away)| *away).map(|(name, _)| (*name).to_owned()).collect();

    let roster = roster(gateway);
    let covers = |id: &str| scope.is_none_or(|scope| scope.covers(id));
    let company_shown = |id: &str| covers(id) && company_id.as_ref().is_none_or(|it| it.as_str() == id);
    let queues = queues.iter().flat_map(|it| it.iter()).filter(|it| company_shown(&it.company_id));
    let companies = today.iter().flat_map(|it| &it.companies).filter(|it| company_shown(&it.company_id));
    let agents = agents.iter().flat_map(|it| it.iter()).filter(|it| covers(it.agent_id.as_str()));
    let agents = agents.filter(|it| site_id.is_none() || it.site_id == site_id);
    let shown = |breach: &Breach| match &breach.subject {
        AlertSubject::Queue(queue_id) => team_id
            .as_ref()
            .is_none_or(|team_id| roster.queues.get(queue_id).is_some_and(|it| it.teams.contains(team_id))),
        AlertSubject::Agent(agent_id) => roster.agents.get(agent_id).is_some_and(|agent| {
            let serves = company_id.as_ref().is_none_or(|it| roster.profile(agent).companies.contains(it));
            serves && (team_id.is_none() || agent.team_id == team_id)
        }),
    };

    let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
    let rules = AlertRules::new(keys.directory(), now);
    let mut breaches: Vec<Breach> = queues.filter_map(|it| rules.of_queue(&queue_status(it)?)).collect();
    breaches.extend(companies.flat_map(|it| &it.queues).filter_map(|it| rules.of_level(&queue_level(it)?)));
    breaches.extend(agents.filter_map(|it| rules.of_agent(it)));
    for failing in inboxes.iter().flat_map(|it| it.iter()) {
        let inbox = failing.inbox_id.parse().ok().and_then(|it| keys.directory().inbox(&it, now));
        if let Some(inbox) = inbox.filter(|it| company_shown(it.company_id.as_str())) {
            breaches.push(Breach::of_failing_inbox(inbox, Timestamp(failing.since_ms)));
        }
    }
    // Several nodes may have met one limit.
    let mut at_limit = BTreeSet::new();
    for reached in call_limits.iter().flat_map(|it| it.iter()) {
        let queue = reached.queue_id.parse().ok().and_then(|it| keys.directory().queue(&it, now));
        let queue = queue.filter(|it| company_shown(it.company_id.as_str()));
        let agent = reached.agent_id.parse().ok().and_then(|it| keys.directory().agent(&it, now));
        let agent =
            agent.filter(|it| covers(it.agent_id.as_str()) && (site_id.is_none() || it.site_id == site_id));
        let subject = queue.map(|it| AlertSubject::Queue(it.queue_id.clone()));
        let subject = subject.or(agent.map(|it| AlertSubject::Agent(it.agent_id.clone())));
        let subject = subject.filter(|it| at_limit.insert(it.clone()));
        breaches.extend(subject.map(|it| Breach::of_call_limit(it, Timestamp(reached.since_ms))));
    }
    for company in keys.directory().companies(now).filter(|it| company_shown(it.company_id.as_str())) {
        let warnings = keys.directory().certification_warnings(&company.company_id, now);
        breaches.extend(
            warnings.into_iter().map(|(queue_id, end)| Breach::of_ending_certifications(queue_id, end)),
        );
    }
    breaches.retain(shown);
    let alerts = group(breaches, &keys.acknowledgements, now);
    let alerts = alerts.iter().map(|it| alert_answer(it, keys.directory(), now)).collect();
    Ok(pb::ListAlertsResponse { alerts, unavailable_services })
}

async fn agent_statuses(gateway: &Gateway) -> Result<Arc<Vec<AgentStatus>>, Status> {
    let (upstreams, roster) = (Arc::clone(&gateway.upstreams), roster(gateway));
    let fetch = async move { upstreams.agents(|it| agent_status(it, &roster)).await };
    gateway.floor.agents.get(Duration::ZERO, fetch).await
}

/// Channels is not asked while no inbox is defined: an operator without inboxes need not run it.
async fn failing_inboxes(gateway: &Gateway) -> Result<Arc<Vec<FailingInbox>>, Status> {
    let defined = gateway.keys.read().directory().inboxes(gateway.platform.clock.now()).next().is_some();
    if !defined {
        return Ok(Arc::default());
    }
    let upstreams = Arc::clone(&gateway.upstreams);
    gateway.floor.failing_inboxes.get(Duration::ZERO, async move { upstreams.failing_inboxes().await }).await
}

/// Media is not asked while no trunk is defined: an operator without calls need not run it.
async fn reached_call_limits(gateway: &Gateway) -> Result<Arc<Vec<ReachedCallLimit>>, Status> {
    if gateway.keys.read().directory().trunk(None, gateway.platform.clock.now()).is_none() {
        return Ok(Arc::default());
    }
    let upstreams = Arc::clone(&gateway.upstreams);
    gateway.floor.call_limits.get(FIGURES_AGE_MAX, async move { upstreams.reached_call_limits().await }).await
}

async fn in_time<T>(asked: impl Future<Output = Result<T, Status>>) -> Option<T> {
    deadline::timeout(SOURCE_TIME_MAX, asked).await.ok()?.ok()
}

fn optional<T: std::str::FromStr<Err = IdError>>(text: &str) -> Result<Option<T>, Status> {
    let malformed =
        |error: IdError| status_of(RejectionKind::InvalidArgument, "MALFORMED_ID", error.to_string());
    (!text.is_empty()).then(|| text.parse().map_err(malformed)).transpose()
}

fn queue_status(queue: &QueueView) -> Option<QueueStatus> {
    Some(QueueStatus {
        queue_id: queue.queue_id.parse().ok()?,
        waiting_since: (queue.longest_waiting_since_ms > 0)
            .then_some(Timestamp(queue.longest_waiting_since_ms)),
        stopped_since: queue.switched.as_ref().map(|it| Timestamp(it.since_ms)),
    })
}

fn queue_level(queue: &QueueToday) -> Option<QueueLevel> {
    let pair = |ratio: Option<ServiceLevelRatio>| ratio.map_or((0, 0), |it| (it.numerator, it.denominator));
    Some(QueueLevel {
        queue_id: queue.queue_id.parse().ok()?,
        today: pair(queue.counts?.service_level),
        recent: pair(queue.recent),
        target_basis_points: queue.target_basis_points,
    })
}

/// `None` for a state that raises no alert.
fn agent_status(agent: &AgentView, roster: &Roster) -> Option<AgentStatus> {
    use agent_state::AgentActivity as Wire;
    let voice = i32::from(Channel::from(trunkline_model::vocabulary::Channel::Voice));
    let takes_calls = agent.channels.is_empty() || agent.channels.iter().any(|it| it.channel == voice);
    let activity = match agent.activity() {
        Wire::Unspecified | Wire::SignedOut => return None,
        _ if agent.lost => AgentActivity::Unreachable,
        Wire::Ready if takes_calls && !agent.reachable => AgentActivity::Unreachable,
        Wire::NotReady => AgentActivity::NotReady(agent.reason.clone()),
        _ => return None,
    };
    let agent_id: AgentId = agent.agent_id.parse().ok()?;
    let site_id = agent.site_id.parse().ok().or_else(|| roster.agents.get(&agent_id)?.site_id.clone());
    Some(AgentStatus { agent_id, site_id, activity, since: Timestamp(agent.since_ms) })
}

fn alert_answer(alert: &Alert, directory: &Directory, now: Timestamp) -> pb::Alert {
    let author = alert.acknowledgement.as_ref().and_then(|it| directory.person(&it.author, now));
    let subject = |breach: &Breach| {
        let (queue_id, agent_id) = match &breach.subject {
            AlertSubject::Queue(queue_id) => (queue_id.to_string(), String::new()),
            AlertSubject::Agent(agent_id) => (String::new(), agent_id.to_string()),
        };
        pb::AlertSubject {
            queue_id,
            agent_id,
            since_ms: breach.since.0,
            limit_ms: breach.limit.0,
            level_basis_points: breach.level_basis_points,
            target_basis_points: breach.target_basis_points,
            recent: breach.recent,
        }
    };
    pb::Alert {
        kind: alert_kind_number(alert.kind),
        subjects: alert.breaches.iter().map(subject).collect(),
        site_id: text(alert.site_id.as_ref()),
        acknowledged_by: text(alert.acknowledgement.as_ref().map(|it| &it.author)),
        acknowledged_by_name: text(author.map(|it| &it.name)),
        acknowledged_until_ms: alert.acknowledgement.as_ref().map_or(0, |it| it.expires_at.0),
    }
}
