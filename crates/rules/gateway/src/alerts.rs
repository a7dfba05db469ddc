//! Compares queues and agents with their thresholds, and groups the breaches into alerts.
//!
//! Alerts have no state of their own: they follow from the present, so every gateway computes the same ones.

use std::collections::BTreeMap;

use crate::acknowledgements::{Acknowledgement, Acknowledgements};
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{AlertThresholds, Inbox};
use trunkline_model::vocabulary::{AgentId, AlertKind, Channel, Millis, QueueId, SiteId, Timestamp};

/// More queues than this with one cause share an alert, so that one cause cannot bury the others. The worst keeps its own.
const SINGLE_COUNT_MAX: usize = 2;
/// The reason that agent-state gives an agent during a call with a colleague. That is no break.
const INTERNAL_CALL: &str = "internal_call";

/// A queue as routing sees it now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueueStatus {
    pub queue_id: QueueId,
    pub waiting_since: Option<Timestamp>,
    pub stopped_since: Option<Timestamp>,
}

/// The service level of a queue, as contacts in time and contacts that count.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueueLevel {
    pub queue_id: QueueId,
    /// Since midnight.
    pub today: (u64, u64),
    /// In the last 30 minutes.
    pub recent: (u64, u64),
    /// The agreed level in hundredths of a percent; zero for none.
    pub target_basis_points: u32,
}

/// An agent in a state that can raise an alert.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AgentStatus {
    pub agent_id: AgentId,
    pub site_id: Option<SiteId>,
    pub activity: AgentActivity,
    pub since: Timestamp,
}

/// The states of an agent that can raise an alert.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AgentActivity {
    /// Ready without a phone, or with a silent desktop.
    Unreachable,
    NotReady(String),
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum AlertSubject {
    Queue(QueueId),
    Agent(AgentId),
}

/// One queue or agent beyond a threshold.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Breach {
    pub kind: AlertKind,
    pub subject: AlertSubject,
    pub site_id: Option<SiteId>,
    pub since: Timestamp,
    pub limit: Millis,
    pub level_basis_points: u32,
    pub target_basis_points: u32,
    pub recent: bool,
}

/// Breaches of one kind that a supervisor decides about together.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Alert {
    pub kind: AlertKind,
    /// The site of unreachable agents: a site's phones tend to fail together.
    pub site_id: Option<SiteId>,
    /// The worst first.
    pub breaches: Vec<Breach>,
    /// `None` while it is open.
    pub acknowledgement: Option<Acknowledgement>,
}

impl Breach {
    /// A queue whose last certification ends at `end`, or that has none. `since` holds that end, so the earliest comes first.
    pub fn of_ending_certifications(queue_id: QueueId, end: Option<Timestamp>) -> Self {
        Self::new(
            AlertKind::CertificationsEnding,
            AlertSubject::Queue(queue_id),
            end.unwrap_or(Timestamp(0)),
            Millis::ZERO,
        )
    }

    /// An inbox that cannot receive or send. The alert is about its queue, which looks quiet while customers wait unseen.
    pub fn of_failing_inbox(inbox: &Inbox, since: Timestamp) -> Self {
        Self::new(AlertKind::InboxFailing, AlertSubject::Queue(inbox.queue_id.clone()), since, Millis::ZERO)
    }

    /// An agent, or a number that is dialled for a queue, at its daily limit of calls.
    pub fn of_call_limit(subject: AlertSubject, since: Timestamp) -> Self {
        let kind = match subject {
            AlertSubject::Agent(_) => AlertKind::AgentCallLimit,
            AlertSubject::Queue(_) => AlertKind::NumberCallLimit,
        };
        Self::new(kind, subject, since, Millis::ZERO)
    }

    fn new(kind: AlertKind, subject: AlertSubject, since: Timestamp, limit: Millis) -> Self {
        Self {
            kind,
            subject,
            site_id: None,
            since,
            limit,
            level_basis_points: 0,
            target_basis_points: 0,
            recent: false,
        }
    }
}

/// The thresholds in force at an instant.
pub struct AlertRules<'a> {
    directory: &'a Directory,
    operator: AlertThresholds,
    now: Timestamp,
}

impl<'a> AlertRules<'a> {
    pub fn new(directory: &'a Directory, now: Timestamp) -> Self {
        Self { directory, operator: directory.alerts(None, now), now }
    }

    /// A stopped queue, or else a long wait in it. Callers of a stopped queue wait by decision.
    pub fn of_queue(&self, queue: &QueueStatus) -> Option<Breach> {
        let subject = || AlertSubject::Queue(queue.queue_id.clone());
        if let Some(since) = queue.stopped_since {
            return Some(Breach::new(AlertKind::QueueStopped, subject(), since, Millis::ZERO));
        }
        let since = queue.waiting_since?;
        let limit = self.directory.alerts(Some(&queue.queue_id), self.now).wait_ms;
        // E-mails and tasks may wait for hours, so the operator's threshold for callers is not theirs.
        let defined = self.directory.queue(&queue.queue_id, self.now);
        let watched = defined.is_none_or(|it| it.alerts.wait_ms > Millis::ZERO || is_live(it.plan.channel));
        (watched && self.now.since(since) >= limit)
            .then(|| Breach::new(AlertKind::LongWait, subject(), since, limit))
    }

    /// A service level at risk: today's is below the target plus the margin, or that of the last 30 minutes is below the target.
    /// The target is the agreed level; for calls and chats without one, the configured level.
    pub fn of_level(&self, level: &QueueLevel) -> Option<Breach> {
        let queue = self.directory.queue(&level.queue_id, self.now)?;
        let thresholds = self.directory.alerts(Some(&level.queue_id), self.now);
        let configured = if is_live(queue.plan.channel) { thresholds } else { queue.alerts };
        let target = [level.target_basis_points, configured.service_level_basis_points]
            .into_iter()
            .find(|it| *it > 0)?;
        let below = |(in_time, count): (u64, u64), basis_points: u32| {
            count >= u64::from(thresholds.contact_count_min)
                && in_time * 10_000 < count * u64::from(basis_points.min(10_000))
        };
        let recent = below(level.recent, target);
        if !recent && !below(level.today, target + thresholds.service_level_margin_basis_points) {
            return None;
        }
        let (in_time, count) = if recent { level.recent } else { level.today };
        let subject = AlertSubject::Queue(level.queue_id.clone());
        Some(Breach {
            level_basis_points: u32::try_from(in_time * 10_000 / count).unwrap_or(u32::MAX),
            target_basis_points: target,
            recent,
            ..Breach::new(AlertKind::ServiceLevel, subject, Timestamp(0), Millis::ZERO)
        })
    }

    /// An agent who is unreachable, or on a break for too long.
    pub fn of_agent(&self, agent: &AgentStatus) -> Option<Breach> {
        let (kind, limit) = match &agent.activity {
            AgentActivity::Unreachable => (AlertKind::Unreachable, Millis::ZERO),
            AgentActivity::NotReady(reason) if reason == INTERNAL_CALL => return None,
            AgentActivity::NotReady(reason) => (AlertKind::LongBreak, self.break_limit(reason)),
        };
        if self.now.since(agent.since) < limit {
            return None;
        }
        let breach = Breach::new(kind, AlertSubject::Agent(agent.agent_id.clone()), agent.since, limit);
        Some(Breach { site_id: agent.site_id.clone().filter(|_| kind == AlertKind::Unreachable), ..breach })
    }

    fn break_limit(&self, reason: &str) -> Millis {
        let mut reasons = self.directory.operator(self.now).into_iter().flat_map(|it| &it.not_ready_reasons);
        let own = reasons.find(|it| it.reason == reason && it.limit_ms > Millis::ZERO);
        own.map_or(self.operator.break_ms, |it| it.limit_ms)
    }
}

/// Whether the customer is there while the contact waits.
fn is_live(channel: Channel) -> bool {
    matches!(channel, Channel::Voice | Channel::Chat)
}

/// Groups breaches into alerts: open ones by urgency, then acknowledged ones.
pub fn group(mut breaches: Vec<Breach>, acknowledgements: &Acknowledgements, now: Timestamp) -> Vec<Alert> {
    let shortfall = |it: &Breach| i64::from(it.level_basis_points) - i64::from(it.target_basis_points);
    breaches.sort_by_key(|it| (shortfall(it), it.since + it.limit));
    let mut groups: BTreeMap<_, Vec<Breach>> = BTreeMap::new();
    for breach in breaches {
        let acknowledgement = acknowledgements.covering(&breach, now).cloned();
        groups.entry((acknowledgement, breach.kind, breach.site_id.clone())).or_default().push(breach);
    }
    let mut alerts = Vec::new();
    for ((acknowledgement, kind, site_id), mut rest) in groups {
        let single_count = match rest.len() {
            _ if !kind.about_queues() || acknowledgement.is_some() => 0,
            count if count <= SINGLE_COUNT_MAX => count,
            _ => 1,
        };
        let singles: Vec<Vec<Breach>> = rest.drain(..single_count).map(|it| vec![it]).collect();
        for breaches in singles.into_iter().chain([rest]).filter(|it| !it.is_empty()) {
            alerts.push(Alert {
                kind,
                site_id: site_id.clone(),
                breaches,
                acknowledgement: acknowledgement.clone(),
            });
        }
    }
    alerts
}
