//! The live counts of a company, and the stream of them.
//!
//! All clients that watch a company see the same counts, made at most four times a second.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::Stream;
use futures::stream::unfold;
use parking_lot::Mutex;
use prost::Message;
use tonic::{Response, Status};
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{Agent, Queue};
use trunkline_model::vocabulary::{
    AgentId, Channel, CompanyId, Millis, QueueId, ServiceLevel, TermPeriod, Timestamp, level_of,
};
use trunkline_reporting_api::v1::{CellQuery, GetLiveBoardResponse, LiveQueue, LiveWait, WatchLiveResponse};
use trunkline_reporting_rules::{Figures, Period, Scope, ServiceCounts};
use trunkline_work::WorkActivity;

use super::ReportingApi;
use super::answers::figures_answer;
use super::cells::state::WATERMARKS;
use super::cells::{BookQuery, Emit, QueryArgs, QueryContext, company_args, message_rows};
use crate::book::ReportState;

/// The minimum interval between computing counts, and the maximum between sending them.
const MADE_EVERY: Duration = Duration::from_millis(250);
const TOLD_EVERY: Duration = Duration::from_secs(10);
const WAIT_COUNT_MAX: usize = 100;

/// The last counts of each company that was watched. Each has its own lock, because counting may wait for another process.
pub(super) type Boards = Arc<Mutex<BTreeMap<CompanyId, Arc<Mutex<Option<CachedBoard>>>>>>;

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

/// Of each queue of a company, the agents that can serve it, by id.
fn teams(
    directory: &Directory,
    company_id: &CompanyId,
    at: Timestamp,
) -> BTreeMap<QueueId, (String, Vec<AgentId>)> {
    let queues = directory.queues(at).filter(|queue| queue.company_id == *company_id);
    let mut cells = BTreeMap::new();
    let in_cell =
        |it: &&Agent| *cells.entry(it.cell).or_insert_with(|| directory.is_in_cell(company_id, it.cell, at));
    let in_cell: Vec<&Agent> = directory.agents(at).filter(in_cell).collect();
    let team = |queue: &Queue| {
        let agents = in_cell.iter().filter(|agent| serves(agent, queue, directory, at));
        (queue.queue_id.clone(), (queue.name.clone(), agents.map(|it| it.agent_id.clone()).collect()))
    };
    queues.map(team).collect()
}

fn board_of(
    book: &ReportState,
    company_id: &CompanyId,
    teams: &BTreeMap<QueueId, (String, Vec<AgentId>)>,
) -> GetLiveBoardResponse {
    let board = book.reporting.live_board(company_id, |agent_id| {
        teams.values().any(|(_, team)| team.binary_search(agent_id).is_ok())
    });
    GetLiveBoardResponse {
        live_contact_count: board.live_contact_count,
        waiting_count: board.waiting_count,
        talking_count: board.talking_count,
        longest_waiting_since_ms: board.longest_waiting_since.map_or(0, |at| at.0),
        ready_agent_count: board.ready_agent_count,
        signed_in_agent_count: board.signed_in_agent_count,
    }
}

/// One cell's counts, without today's figures.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct LiveRow {
    #[prost(message, required, tag = "1")]
    counts: WatchLiveResponse,
    /// The agents on duty, by queue.
    #[prost(btree_map = "string, uint32", tag = "2")]
    serving: BTreeMap<String, u32>,
}
message_rows!(LiveRow);

impl LiveRow {
    fn merge_with(mut self, Self { counts: other, serving }: Self) -> Self {
        serving.into_iter().for_each(|(queue_id, count)| *self.serving.entry(queue_id).or_default() += count);
        let earliest =
            |one: i64, other: i64| [one, other].into_iter().filter(|it| *it != 0).min().unwrap_or(0);
        let counts = &mut self.counts;
        counts.occurred_at_ms = counts.occurred_at_ms.max(other.occurred_at_ms);
        let (sum, it) = (counts.board.get_or_insert_default(), other.board.unwrap_or_default());
        sum.live_contact_count += it.live_contact_count;
        sum.waiting_count += it.waiting_count;
        sum.talking_count += it.talking_count;
        sum.ready_agent_count += it.ready_agent_count;
        sum.signed_in_agent_count += it.signed_in_agent_count;
        sum.longest_waiting_since_ms = earliest(sum.longest_waiting_since_ms, it.longest_waiting_since_ms);
        for it in other.queues {
            match counts.queues.binary_search_by(|sum| sum.queue_id.cmp(&it.queue_id)) {
                Ok(index) => {
                    let sum = &mut counts.queues[index];
                    sum.waiting_count += it.waiting_count;
                    sum.talking_count += it.talking_count;
                    sum.ready_agent_count += it.ready_agent_count;
                    sum.longest_waiting_since_ms =
                        earliest(sum.longest_waiting_since_ms, it.longest_waiting_since_ms);
                }
                Err(index) => counts.queues.insert(index, it),
            }
        }
        counts.waits.extend(other.waits);
        keep_longest(&mut counts.waits);
        self
    }
}

fn keep_longest(waits: &mut Vec<LiveWait>) {
    waits.sort_by(|left, right| (left.since_ms, &left.contact_id).cmp(&(right.since_ms, &right.contact_id)));
    waits.truncate(WAIT_COUNT_MAX);
}

pub(super) const LIVE_COUNTS: BookQuery<LiveRow> = BookQuery(CellQuery::LiveCounts, live_counts);
pub(super) const SIGNED_IN: BookQuery<String> = BookQuery(CellQuery::SignedIn, signed_in);

fn live_counts(cell: QueryContext<'_>, emit: Emit<'_, LiveRow>) -> Result<(), Status> {
    let (company_id, directory, now) =
        (&cell.company_id()?, cell.reports.configuration()?.directory, cell.reports.clock.now());
    let (teams, book) = (teams(&directory, company_id, now), cell.book.lock());
    let mut queues: BTreeMap<QueueId, LiveQueue> = BTreeMap::new();
    let agents = &book.reporting.agents;
    let mut serving: BTreeMap<String, u32> = BTreeMap::new();
    for (queue_id, (name, team)) in &teams {
        let (mut count, mut ready) = (0, 0);
        let by_phone = directory.queue(queue_id, now).is_some_and(|it| it.plan.channel == Channel::Voice);
        for agent_id in team.iter().filter(|it| !by_phone || agents.has_device(it)) {
            let activity = agents.current(agent_id).map(|it| it.activity);
            count += u32::from(
                activity.is_some_and(|it| !matches!(it, WorkActivity::Paused | WorkActivity::Outage)),
            );
            ready += u32::from(agents.available(agent_id));
        }
        serving.insert(queue_id.to_string(), count);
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
    keep_longest(&mut waits);
    let newest = book.reporting.contacts.newest_at().max(book.reporting.agents.newest_at());
    let counts = WatchLiveResponse {
        at_ms: now.0,
        occurred_at_ms: newest.unwrap_or_default().0,
        board: Some(board_of(&book, company_id, &teams)),
        queues: queues.into_values().collect(),
        waits,
        today: None,
    };
    drop(book);
    emit(LiveRow { counts, serving })
}

fn signed_in(cell: QueryContext<'_>, emit: Emit<'_, String>) -> Result<(), Status> {
    let book = cell.book.lock();
    let agents = &book.reporting.agents;
    let agent_ids: Vec<_> =
        agents.sheets().keys().filter(|it| agents.signed_in(it)).map(ToString::to_string).collect();
    drop(book);
    agent_ids.into_iter().try_for_each(emit)
}

impl ReportingApi {
    pub(super) fn board(&self, company_id: &CompanyId) -> Result<GetLiveBoardResponse, Status> {
        Ok(self.live_counts(company_id)?.counts.board.unwrap_or_default())
    }

    fn live_counts(&self, company_id: &CompanyId) -> Result<LiveRow, Status> {
        let rows =
            self.rows(&self.cells_of(company_id.as_str())?, &LIVE_COUNTS, &company_args(company_id))?;
        Ok(rows.into_iter().reduce(LiveRow::merge_with).unwrap_or_default())
    }

    /// Changes whenever a company's counts may have.
    fn fact_count(&self, company_id: &CompanyId) -> Result<u64, Status> {
        let rows = self.rows(&self.cells_of(company_id.as_str())?, &WATERMARKS, &QueryArgs::default())?;
        Ok(self.configuration()?.fact_count() + rows.iter().map(|it| it.fact_count).sum::<u64>())
    }

    /// The counts of a company as they are now, or were a moment ago.
    fn live(&self, company_id: &CompanyId) -> Result<CachedBoard, Status> {
        let board = self.boards.lock().entry(company_id.clone()).or_default().clone();
        let mut board = board.lock();
        if let Some(made) = board.as_ref().filter(|it| it.at.elapsed() < MADE_EVERY) {
            return Ok(made.clone());
        }
        Ok(board.insert(self.count(company_id)?).clone())
    }

    fn count(&self, company_id: &CompanyId) -> Result<CachedBoard, Status> {
        let now = self.clock.now();
        let zone = self.time_zone();
        let today = Period::holding(TermPeriod::Day, now, &zone).map(|it| (it.from, it.to));
        let today = today.unwrap_or((now - Millis::from_secs(86_400), now));
        let fact_count = self.fact_count(company_id)?;
        let LiveRow { mut counts, serving } = self.live_counts(company_id)?;
        let snapshot = self.snapshot(company_id.as_str(), today)?;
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
                expected_wait(queue, today, serving.get(queue_id.as_str()).copied().unwrap_or_default(), now);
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
                let company_id = company_id.clone();
                let facts = reports
                    .blocking(move |it| it.fact_count(&company_id))
                    .await
                    .map_or(0, Response::into_inner);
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
