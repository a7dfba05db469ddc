//! The live counts of a company, and the stream of them.
//!
//! All clients that watch a company see the same counts, made at most four times a second.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::Stream;
use futures::stream::unfold;
use parking_lot::Mutex;
use tonic::Status;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{Agent, Queue};
use trunkline_model::vocabulary::{
    AgentId, Channel, CompanyId, Millis, QueueId, ServiceLevel, TermPeriod, Timestamp, level_of,
};
use trunkline_reporting_api::v1::{GetLiveBoardResponse, LiveQueue, LiveWait, WatchLiveResponse};
use trunkline_reporting_rules::{Figures, Period, Scope, ServiceCounts};
use trunkline_work::WorkActivity;

use super::ReportingApi;
use super::answers::figures_answer;
use super::snapshot::Snapshot;
use crate::book::ReportState;

/// The minimum interval between computing counts, and the maximum between sending them.
const MADE_EVERY: Duration = Duration::from_millis(250);
const TOLD_EVERY: Duration = Duration::from_secs(10);
const WAIT_COUNT_MAX: usize = 100;

/// The last counts of each company that is watched.
pub(super) type Boards = Arc<Mutex<BTreeMap<CompanyId, CachedBoard>>>;

/// Counts, when they were made, and from how many facts.
#[derive(Clone)]
pub(super) struct CachedBoard {
    at: Instant,
    fact_count: u64,
    counts: Arc<WatchLiveResponse>,
}

/// Whether an agent can serve a queue's newly arrived callers.
pub(super) fn serves(agent: &Agent, queue: &Queue, directory: &Directory, at: Timestamp) -> bool {
    let channel = queue.plan.channel;
    let on_channel = match agent.channels.as_slice() {
        [] => channel == Channel::Voice,
        rules => rules.iter().any(|rule| rule.channel == channel),
    };
    on_channel
        && directory.is_in_cell(&queue.company_id, agent.cell, at)
        && queue
            .required_skills
            .iter()
            .all(|clause| clause.holds(|skill_id| level_of(&agent.skills, skill_id)))
}

/// Of each queue of a company, the agents who can serve it.
fn teams(
    directory: &Directory,
    company_id: &CompanyId,
    at: Timestamp,
) -> BTreeMap<QueueId, (String, Vec<AgentId>)> {
    let queues = directory.queues(at).filter(|queue| queue.company_id == *company_id);
    let team = |queue: &Queue| {
        let agents = directory.agents(at).filter(|agent| serves(agent, queue, directory, at));
        (queue.queue_id.clone(), (queue.name.clone(), agents.map(|it| it.agent_id.clone()).collect()))
    };
    queues.map(team).collect()
}

pub(super) fn board(book: &ReportState, company_id: &CompanyId, now: Timestamp) -> GetLiveBoardResponse {
    board_of(book, company_id, &teams(&book.directory, company_id, now))
}

fn board_of(
    book: &ReportState,
    company_id: &CompanyId,
    teams: &BTreeMap<QueueId, (String, Vec<AgentId>)>,
) -> GetLiveBoardResponse {
    let board = book
        .reporting
        .live_board(company_id, |agent_id| teams.values().any(|(_, team)| team.contains(agent_id)));
    GetLiveBoardResponse {
        live_contact_count: board.live_contact_count,
        waiting_count: board.waiting_count,
        talking_count: board.talking_count,
        longest_waiting_since_ms: board.longest_waiting_since.map_or(0, |at| at.0),
        ready_agent_count: board.ready_agent_count,
        signed_in_agent_count: board.signed_in_agent_count,
    }
}

impl ReportingApi {
    /// The counts of a company as they are now, or were a moment ago.
    fn live(&self, company_id: &CompanyId) -> Result<CachedBoard, Status> {
        let mut boards = self.boards.lock();
        if let Some(made) = boards.get(company_id).filter(|it| it.at.elapsed() < MADE_EVERY) {
            return Ok(made.clone());
        }
        boards.retain(|_, made| made.at.elapsed() < TOLD_EVERY * 2);
        let made = self.count(company_id)?;
        boards.insert(company_id.clone(), made.clone());
        Ok(made)
    }

    fn count(&self, company_id: &CompanyId) -> Result<CachedBoard, Status> {
        let now = self.clock.now();
        let zone = self.time_zone();
        let today = Period::holding(TermPeriod::Day, now, &zone).map(|it| (it.from, it.to));
        let today = today.unwrap_or((now - Millis::from_secs(86_400), now));
        let (fact_count, mut counts, snapshot, serving) = {
            let book = self.book.lock();
            let teams = teams(&book.directory, company_id, now);
            let mut queues: BTreeMap<QueueId, LiveQueue> = BTreeMap::new();
            let agents = &book.reporting.agents;
            let mut serving: BTreeMap<QueueId, u32> = BTreeMap::new();
            for (queue_id, (name, team)) in &teams {
                let (mut count, mut ready) = (0, 0);
                let by_phone =
                    book.directory.queue(queue_id, now).is_some_and(|it| it.plan.channel == Channel::Voice);
                for agent_id in team.iter().filter(|it| !by_phone || agents.has_device(it)) {
                    let activity = agents.current(agent_id).map(|it| it.activity);
                    count += u32::from(
                        activity.is_some_and(|it| !matches!(it, WorkActivity::Paused | WorkActivity::Outage)),
                    );
                    ready += u32::from(agents.available(agent_id));
                }
                serving.insert(queue_id.clone(), count);
                let queue = LiveQueue {
                    queue_id: queue_id.to_string(),
                    queue_name: name.clone(),
                    ready_agent_count: ready,
                    ..LiveQueue::default()
                };
                queues.insert(queue_id.clone(), queue);
            }
            let mut waits: Vec<LiveWait> = Vec::new();
            let live = book.reporting.contacts.live().filter(|it| it.company_id.as_ref() == Some(company_id));
            for record in live {
                let Some(visit) = record.history.waiting().or(record.history.last_visit()) else { continue };
                let queue = queues.entry(visit.queue_id.clone()).or_insert_with(|| LiveQueue {
                    queue_id: visit.queue_id.to_string(),
                    queue_name: visit.queue_id.to_string(),
                    ..LiveQueue::default()
                });
                queue.talking_count += u32::from(record.talking());
                if visit.exit.is_none() && !visit.entry.dials() {
                    let since = visit.entered_at.0;
                    queue.waiting_count += 1;
                    let longest = queue.longest_waiting_since_ms;
                    queue.longest_waiting_since_ms = if longest == 0 { since } else { longest.min(since) };
                    let (contact_id, queue_id) = (record.contact_id.to_string(), visit.queue_id.to_string());
                    let since_ms = record.history.waiting_since().map_or(since, |at| at.0);
                    waits.push(LiveWait { contact_id, queue_id, since_ms });
                }
            }
            waits.sort_by(|left, right| {
                (left.since_ms, &left.contact_id).cmp(&(right.since_ms, &right.contact_id))
            });
            waits.truncate(WAIT_COUNT_MAX);
            let newest = book.reporting.contacts.newest_at().max(book.reporting.agents.newest_at());
            let counts = WatchLiveResponse {
                at_ms: now.0,
                occurred_at_ms: newest.unwrap_or_default().0,
                board: Some(board_of(&book, company_id, &teams)),
                queues: queues.into_values().collect(),
                waits,
                today: None,
            };
            (book.fact_count(), counts, Snapshot::of(&book, company_id.clone(), today, now)?, serving)
        };
        let mut figures = Figures::default();
        let mut by_queue: BTreeMap<QueueId, ServiceCounts> = BTreeMap::new();
        snapshot.each(|stays| {
            Scope::COMPANY
                .count(stays)
                .filter(|it| snapshot.covers(it))
                .for_each(|it| figures.add_under(&snapshot.terms, &it));
            Scope::COMPANY.count_by_queue(stays, |it| {
                if snapshot.covers(&it) {
                    by_queue.entry(it.wait.queue_id.clone()).or_default().add(&it, &ServiceLevel::DEFAULT);
                }
            });
        })?;
        for queue in &mut counts.queues {
            let Ok(queue_id) = queue.queue_id.parse::<QueueId>() else { continue };
            let today = by_queue.get(&queue_id).copied().unwrap_or_default();
            let expected =
                expected_wait(queue, today, serving.get(&queue_id).copied().unwrap_or_default(), now);
            (queue.expected_wait_ms, queue.expected_wait_unknown) =
                (expected.unwrap_or_default().0, expected.is_none());
        }
        counts.today = Some(figures_answer(&figures));
        Ok(CachedBoard { at: Instant::now(), fact_count, counts: Arc::new(counts) })
    }
}

/// The expected wait of a new caller; `None` without an estimate.
fn expected_wait(
    queue: &LiveQueue,
    today: ServiceCounts,
    serving_count: u32,
    now: Timestamp,
) -> Option<Millis> {
    match queue.waiting_count {
        0 if queue.ready_agent_count > 0 => Some(Millis::ZERO),
        0 => today.expected_wait(0, Millis::ZERO, serving_count),
        count => {
            today.expected_wait(count, now.since(Timestamp(queue.longest_waiting_since_ms)), serving_count)
        }
    }
}

/// Streams a company's counts whenever they change, and periodically.
pub(super) fn watch(
    reports: ReportingApi,
    company_id: CompanyId,
) -> impl Stream<Item = Result<WatchLiveResponse, Status>> + Send {
    unfold(Some(None::<(Instant, u64)>), move |told| {
        let (reports, company_id) = (reports.clone(), company_id.clone());
        async move {
            let told = told?;
            loop {
                let book = reports.book.clone();
                // A fold may hold the book's lock for a while.
                let facts = tokio::task::spawn_blocking(move || book.lock().fact_count()).await.unwrap_or(0);
                if told.is_none_or(|(at, fact_count)| fact_count != facts || at.elapsed() >= TOLD_EVERY) {
                    break;
                }
                tokio::time::sleep(MADE_EVERY).await;
            }
            if told.is_some() {
                tokio::time::sleep(MADE_EVERY).await;
            }
            let made = tokio::task::spawn_blocking(move || reports.live(&company_id)).await;
            Some(match made {
                Ok(Ok(made)) => {
                    let counts = WatchLiveResponse::clone(&made.counts);
                    (Ok(counts), Some(Some((Instant::now(), made.fact_count))))
                }
                Ok(Err(status)) => (Err(status), None),
                Err(_) => (Err(Status::internal("the counts could not be made")), None),
            })
        }
    })
}
