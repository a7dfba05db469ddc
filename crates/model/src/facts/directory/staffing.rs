//! How load and agents are shared: staff groups, lending between companies, and overflow to and from a client's own centre.

use super::{Company, Queue};
use crate::vocabulary::{
    CalendarId, CompanyId, Millis, PhoneNumber, QueueId, ServiceLevel, StaffGroupId, TeamId, TermMetric,
    TrunkId,
};

/// Queues that share agents, and are therefore staffed together.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StaffGroup {
    pub staff_group_id: StaffGroupId,
    pub name: String,
    /// Its queues, of any companies of one cell. A queue is in one group at most.
    pub queues: Vec<QueueId>,
    /// The teams whose agents belong to it; when empty, every agent able to serve one of its queues.
    pub teams: Vec<TeamId>,
    /// The calendar of special days for all its queues, in addition to those of their flows and inboxes.
    pub calendar_id: Option<CalendarId>,
    /// The service level that it is staffed for; zero for the terms of its companies.
    pub service_level_basis_points: u32,
    /// The highest occupancy; zero for no limit.
    pub occupancy_max_basis_points: u32,
    /// The share of rostered on-queue time that is lost without plan. Rostered breaks and training are not part of it.
    pub shrinkage_basis_points: u32,
}

impl StaffGroup {
    pub fn new(staff_group_id: StaffGroupId, queues: Vec<QueueId>) -> Self {
        Self {
            name: staff_group_id.to_string(),
            staff_group_id,
            queues,
            teams: Vec::new(),
            calendar_id: None,
            service_level_basis_points: 0,
            occupancy_max_basis_points: 0,
            shrinkage_basis_points: 0,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ServiceGoal {
    /// The share of contacts that are answered in time.
    pub basis_points: u32,
    /// Which contacts count. Its threshold is set.
    pub definition: ServiceLevel,
}

impl Company {
    /// The goal of a queue: that of the term that names it, of a term about all queues, or else 80 %.
    pub fn service_goal(&self, queue: &Queue) -> ServiceGoal {
        let naming = self.terms.iter().filter(|it| it.queues.contains(&queue.queue_id));
        let general = self.terms.iter().filter(|it| it.queues.is_empty());
        let agreed = naming.chain(general).find_map(|term| match term.metric {
            TermMetric::ServiceLevel => Some((term.target_basis_points, term.service_level)),
            TermMetric::IntervalsKept => Some((term.interval_basis_points, term.service_level)),
            _ => None,
        });
        let (basis_points, definition) = agreed.unwrap_or((8_000, ServiceLevel::DEFAULT));
        let own = [definition.threshold_ms, queue.service_level_threshold_ms].into_iter().find(|it| it.0 > 0);
        let threshold_ms = own.unwrap_or(self.service_level_threshold_ms);
        ServiceGoal { basis_points, definition: ServiceLevel { threshold_ms, ..definition } }
    }
}

/// When a company's dedicated agents may serve other companies.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lending {
    /// The companies that may borrow; all when empty.
    pub borrowers: Vec<CompanyId>,
    /// Lending stops while the recent service level of a queue is below this; zero for the company's terms.
    pub service_level_basis_points: u32,
    /// The agents who stay available for each of the lender's queues.
    pub free_agent_count: u32,
}

/// Overflow between a queue and the client's own contact centre.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClientCentre {
    pub direction: OverflowDirection,
    /// The centre's number. Without one, a call that the queue does not take ends.
    pub number: Option<PhoneNumber>,
    /// Through which trunk; the operator's first when absent.
    pub trunk_id: Option<TrunkId>,
    /// How long the number rings before the caller waits in the queue after all.
    pub ring_ms: Millis,
    /// The share of calls that overflows; zero for no share.
    pub share_basis_points: u32,
    /// The queue takes no call whose expected wait is longer; zero for no limit.
    pub expected_wait_ms_max: Millis,
    /// The season's first day in the operator's zone, `YYYY-MM-DD`; empty for no limit.
    pub first_date: String,
    /// The season's last day; empty for no limit.
    pub last_date: String,
}

/// Which way calls overflow, seen from the operator.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum OverflowDirection {
    /// The queue serves the calls, and the client's centre takes its overflow.
    #[default]
    ToClient,
    /// The client's centre serves the calls, and the queue takes its overflow.
    FromClient,
}

impl OverflowDirection {
    pub const ALL: [Self; 2] = [Self::ToClient, Self::FromClient];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::ToClient => "to_client",
            Self::FromClient => "from_client",
        }
    }
}

impl ClientCentre {
    /// Whether a new call goes to the client's centre. `date` is today, and `draw` is the call's lot, uniform below 10,000.
    pub fn takes(&self, date: &str, draw: u32, expected_wait: Millis) -> bool {
        let in_season = self.first_date.as_str() <= date
            && (self.last_date.is_empty() || date <= self.last_date.as_str());
        let too_long = self.expected_wait_ms_max > Millis::ZERO && expected_wait > self.expected_wait_ms_max;
        let in_share = draw < self.share_basis_points;
        match self.direction {
            OverflowDirection::ToClient => in_season && (in_share || too_long),
            OverflowDirection::FromClient => {
                !in_season || too_long || (self.share_basis_points > 0 && !in_share)
            }
        }
    }
}
