//! What an agent reads beside the current contact: colleagues and queues, the agent's own day, and callbacks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use parking_lot::Mutex;
use tonic::Status;
use trunkline_directory_rules::Directory;
use trunkline_model::contact::QueueEntry;
use trunkline_model::facts::{Agent, Queue};
use trunkline_model::text::search_key;
use trunkline_model::vocabulary::{AgentId, Channel, ContactId, Millis, QueueId, TermPeriod, Timestamp};
use trunkline_reporting_api::v1::{self as api, ColleaguePresence};
use trunkline_reporting_rules::Period;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_work::WorkActivity;

use super::cells::{BookQuery, Emit, QueryArgs, QueryContext, message_rows, only};
use super::desk::{not_at_desk, place};
use super::live::serves;
use super::report::{bad_period, optional};
use super::timesheets::lines;
use super::{ReportingApi, bad_id};
use crate::book::ReportState;

const COLLEAGUE_COUNT_MAX: usize = 50;
const SEARCH_BYTES_MAX: usize = 200;
/// Every desk polls its queues, so all of them share one count of the waiting contacts for this long.
const BACKLOGS_CACHED_FOR: Millis = Millis(1_000);

/// The number of waiting contacts of each queue that has some, and the start of the longest wait.
type Backlogs = BTreeMap<QueueId, (u32, Timestamp)>;

/// The last [`Backlogs`] of each cell, and when they were counted.
pub(super) type BacklogCache = Arc<Mutex<BTreeMap<u32, Option<(Timestamp, Arc<Backlogs>)>>>>;

pub(super) const TRANSFER_TARGETS: BookQuery<api::ListTransferTargetsResponse> =
    BookQuery(api::CellQuery::TransferTargets, transfer_targets);
pub(super) const AGENT_QUEUES: BookQuery<api::QueueBacklog> =
    BookQuery(api::CellQuery::AgentQueues, agent_queues);
message_rows!(api::ListTransferTargetsResponse, api::QueueBacklog);

impl ReportingApi {
    pub(super) fn transfer_targets(
        &self,
        request: &api::ListTransferTargetsRequest,
    ) -> Result<api::ListTransferTargetsResponse, Status> {
        if request.search.len() > SEARCH_BYTES_MAX {
            let message = format!("search is longer than {SEARCH_BYTES_MAX} bytes");
            return Err(status_of(RejectionKind::InvalidArgument, "MALFORMED_FILTER", message));
        }
        let contact_id: Option<ContactId> = optional(&request.contact_id)?;
        let agent = self.known_agent(&request.agent_id)?;
        // A moved agent may still serve a contact of the former cell.
        let cells = if contact_id.is_some() {
            self.cells_of(&request.agent_id)?
        } else {
            self.cells(|it| it == agent.cell)
        };
        let args = QueryArgs {
            agent_ids: vec![request.agent_id.clone()],
            contact_ids: contact_id.iter().map(ToString::to_string).collect(),
            text: request.search.clone(),
            ..QueryArgs::default()
        };
        self.find_row(&cells, &TRANSFER_TARGETS, &args)?.ok_or_else(not_at_desk)
    }

    pub(super) fn agent_queues(&self, agent_id: &str) -> Result<api::ListAgentQueuesResponse, Status> {
        let cell = self.known_agent(agent_id)?.cell;
        let args = QueryArgs { agent_ids: vec![agent_id.to_owned()], ..QueryArgs::default() };
        Ok(api::ListAgentQueuesResponse {
            queues: self.rows(&self.cells(|it| it == cell), &AGENT_QUEUES, &args)?,
        })
    }

    pub(super) fn agent_callbacks(
        &self,
        request: &api::ListAgentCallbacksRequest,
    ) -> Result<api::ListAgentCallbacksResponse, Status> {
        let api::ListAgentCallbacksRequest { agent_id, page_size, page_token } = request.clone();
        let cells = self.cells_of(self.known_agent(&agent_id)?.agent_id.as_str())?;
        let request =
            api::ListCallbacksRequest { company_id: String::new(), agent_id, page_size, page_token };
        let api::ListCallbacksResponse { callbacks, next_page_token } =
            self.callbacks_in(&cells, &request)?;
        Ok(api::ListAgentCallbacksResponse { callbacks, next_page_token })
    }

    pub(super) fn agent_day(&self, agent_id: &str) -> Result<api::GetAgentDayResponse, Status> {
        let agent_id = self.known_agent(agent_id)?.agent_id;
        let now = self.clock.now();
        let day = Period::holding(TermPeriod::Day, now, &self.time_zone()).map_err(|it| bad_period(&it))?;
        let time = self.time_of(&[agent_id.clone()].into(), (day.from, now))?;
        let time = time.into_values().next().unwrap_or_default();
        // The timesheet names every company that the agent worked for, also after a transfer from outside its queues.
        let accounts = time.booked.keys().chain(time.contact_time.keys());
        let companies: BTreeSet<_> = accounts.filter_map(|it| it.company_id.as_ref()).collect();
        let mut contacts = Vec::new();
        for company_id in companies {
            let may_read = self.configuration()?.directory.works_for(&agent_id, company_id, now);
            let request = api::ListContactsRequest {
                company_id: company_id.to_string(),
                agent_id: agent_id.to_string(),
                from_ms: day.from.0,
                page_size: u32::MAX,
                ..Default::default()
            };
            let mut found = self.contacts(&request)?.contacts;
            found.iter_mut().filter(|_| !may_read).for_each(|it| self.hide_record(it));
            contacts.extend(found);
        }
        contacts.sort_by_key(|it| std::cmp::Reverse(it.arrived_at_ms));
        let mut answer = api::GetAgentDayResponse { from_ms: day.from.0, ..Default::default() };
        for segment in contacts.iter().flat_map(|it| &it.agent_segments) {
            let in_charge = !matches!(segment.role.as_str(), "consulted" | "conference");
            if segment.agent_id == agent_id.as_str() && segment.ended_at_ms != 0 && in_charge {
                answer.handled_count += 1;
                answer.handling_ms += segment.talk_ms + segment.hold_ms + segment.wrap_up_ms;
            }
        }
        Ok(api::GetAgentDayResponse { lines: lines(&agent_id, time), contacts, ..answer })
    }

    fn known_agent(&self, text: &str) -> Result<Agent, Status> {
        let agent_id = AgentId::parse(text).map_err(|error| bad_id(&error))?;
        let agent = self.configuration()?.directory.last_agent(&agent_id, self.clock.now()).cloned();
        agent.ok_or_else(|| status_of(RejectionKind::NotFound, "UNKNOWN_AGENT", "no such agent"))
    }
}

fn transfer_targets(
    cell: QueryContext<'_>,
    emit: Emit<'_, api::ListTransferTargetsResponse>,
) -> Result<(), Status> {
    let search = search_key(&cell.args.text);
    let matches = |text: &str| search.split_whitespace().all(|word| text.contains(word));
    let contact_id: Option<ContactId> = optional(only(&cell.args.contact_ids))?;
    let (asker, directory) =
        (cell.reports.known_agent(only(&cell.args.agent_ids))?, &cell.reports.configuration()?.directory);
    let (book, now) = (cell.book.lock(), cell.reports.clock.now());
    let others = directory.agents(now).filter(|it| it.cell == asker.cell && it.agent_id != asker.agent_id);
    let at_desk = contact_id.as_ref().and_then(|it| place(&book, &asker.agent_id, it));
    if contact_id.is_some() && at_desk.is_none() {
        return Ok(());
    }
    let queue = at_desk.as_ref().and_then(|(_, queue_id)| directory.queue(queue_id, now));
    let channel = queue.map_or(Channel::Voice, |it| it.plan.channel);
    // A digital contact can go only to a colleague that serves its channel and its company.
    let takes = |it: &Agent| {
        it.channels.iter().any(|rule| rule.channel == channel)
            && queue.is_none_or(|queue| directory.works_for(&it.agent_id, &queue.company_id, now))
    };
    let others = others.filter(|it| channel == Channel::Voice || takes(it));
    let others = others
        .filter(|it| queue.is_none_or(|queue| directory.certified(&it.agent_id, &queue.company_id, now)));
    let mut others: Vec<_> = others.map(|it| (presence(&book, &it.agent_id, channel), it)).collect();

    let mut queues = Vec::new();
    if let Some((company_id, _)) = at_desk {
        let mut found: Vec<&Queue> = directory
            .queues(now)
            .filter(|it| it.company_id == company_id && it.plan.channel == channel)
            .filter(|it| matches(&search_key(&it.name)))
            .collect();
        found.sort_by_cached_key(|it| search_key(&it.name));
        let backlogs = backlogs(cell, &book, now);
        for queue in found {
            let backlog = Some(backlog(&backlogs, &queue.queue_id));
            let mut target = api::TransferQueue { backlog, ..api::TransferQueue::default() };
            for (presence, agent) in &others {
                if *presence != ColleaguePresence::SignedOut && serves(agent, queue, directory, now) {
                    target.signed_in_agent_count += 1;
                    target.available_agent_count += u32::from(*presence == ColleaguePresence::Available);
                }
            }
            queues.push(target);
        }
    }

    others.retain(|(_, agent)| search.is_empty() || matches(&searchable(agent, directory, now)));
    others.sort_by_cached_key(|(presence, agent)| (*presence, search_key(&agent.name)));
    let first = others.iter().take(COLLEAGUE_COUNT_MAX);
    let answer = api::ListTransferTargetsResponse {
        colleagues: first.map(|(presence, agent)| colleague(&book, agent, *presence)).collect(),
        colleague_count: u32::try_from(others.len()).unwrap_or(u32::MAX),
        queues,
    };
    drop(book);
    emit(answer)
}

fn agent_queues(cell: QueryContext<'_>, emit: Emit<'_, api::QueueBacklog>) -> Result<(), Status> {
    let (agent, now) = (cell.reports.known_agent(only(&cell.args.agent_ids))?, cell.reports.clock.now());
    let (directory, backlogs) =
        (cell.reports.configuration()?.directory, backlogs(cell, &cell.book.lock(), now));
    let served = directory.queues(now).filter(|it| serves(&agent, it, &directory, now));
    served.map(|it| backlog(&backlogs, &it.queue_id)).try_for_each(emit)
}

fn backlogs(cell: QueryContext<'_>, book: &ReportState, now: Timestamp) -> Arc<Backlogs> {
    let mut cache = cell.reports.backlogs.lock();
    let cache = cache.entry(cell.args.cell).or_default();
    if let Some((_, cached)) = cache.as_ref().filter(|(at, _)| *at <= now && now < *at + BACKLOGS_CACHED_FOR)
    {
        return cached.clone();
    }
    let mut backlogs = Backlogs::new();
    for visit in book.reporting.contacts.live().filter_map(|it| it.history.waiting()) {
        if !matches!(visit.entry, QueueEntry::Callback | QueueEntry::Outbound) {
            let (count, since) = backlogs.entry(visit.queue_id.clone()).or_insert((0, visit.entered_at));
            (*count, *since) = (*count + 1, visit.entered_at.min(*since));
        }
    }
    cache.insert((now, Arc::new(backlogs))).1.clone()
}

fn backlog(backlogs: &Backlogs, queue_id: &QueueId) -> api::QueueBacklog {
    let (waiting_count, since) = backlogs.get(queue_id).copied().unwrap_or_default();
    api::QueueBacklog { queue_id: queue_id.to_string(), waiting_count, longest_waiting_since_ms: since.0 }
}

/// Only a call needs a phone.
fn presence(book: &ReportState, agent_id: &AgentId, channel: Channel) -> ColleaguePresence {
    let agents = &book.reporting.agents;
    let Some(account) = agents.current(agent_id) else { return ColleaguePresence::SignedOut };
    match account.activity {
        WorkActivity::Idle if channel == Channel::Voice && !agents.has_device(agent_id) => {
            ColleaguePresence::Unreachable
        }
        WorkActivity::Idle => ColleaguePresence::Available,
        WorkActivity::Paused => ColleaguePresence::Break,
        WorkActivity::WrapUp => ColleaguePresence::WrapUp,
        _ if account.channel == Some(Channel::Voice) => ColleaguePresence::OnCall,
        _ => ColleaguePresence::Busy,
    }
}

fn colleague(book: &ReportState, agent: &Agent, presence: ColleaguePresence) -> api::Colleague {
    api::Colleague {
        colleague_id: agent.agent_id.to_string(),
        presence: presence.into(),
        since_ms: book.desks.state_since(&agent.agent_id).map_or(0, |at| at.0),
        reason: book.reporting.agents.current(&agent.agent_id).map(|it| it.reason).unwrap_or_default(),
        skills: agent.skills.iter().map(|it| it.skill_id.to_string()).collect(),
        site_id: agent.site_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        team_id: agent.team_id.as_ref().map(ToString::to_string).unwrap_or_default(),
    }
}

/// The words by which a colleague is found, as a search key.
fn searchable(agent: &Agent, directory: &Directory, now: Timestamp) -> String {
    let mut words = vec![agent.name.as_str(), agent.public_name.as_str()];
    let skills = agent.skills.iter().filter_map(|it| directory.skill(&it.skill_id, now));
    words.extend(skills.map(|it| it.name.as_str()));
    words.extend(agent.team_id.as_ref().and_then(|it| directory.team(it, now)).map(|it| it.name.as_str()));
    words.extend(agent.site_id.as_ref().map(|it| it.as_str().trim_start_matches("sit_")));
    let sites = directory.operator(now).into_iter().flat_map(|it| &it.sites);
    words.extend(sites.filter(|it| Some(&it.site_id) == agent.site_id.as_ref()).map(|it| it.name.as_str()));
    search_key(&words.join(" "))
}
