//! A client's way to the process that owns a cell.
//!
//! The leases in agent-state name the owners and their addresses. The configured addresses are tried too, so that a request
//! needs no voter while the processes stay where they are.
//!
//! A service without a configured address is unreachable until it has a lease, and a cluster need not run it at all. Requests wait
//! for it only while an owner is likely to come: just after the client's start, and at the beginning of an outage.

mod attempts;
mod channel;
mod metadata;
pub mod queues;

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use futures::stream::{FuturesOrdered, FuturesUnordered};
use parking_lot::Mutex;
use tokio::time::Instant;
use tonic::metadata::MetadataValue;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};
use trunkline_agent_state_api::v1::ListLeasesRequest;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::deadline::{self, Deadline};
use trunkline_runtime::grpc::{self, RejectionKind, reason_of, status_of};
use trunkline_runtime::tls::Identity;
use trunkline_runtime_log::history::RECOVERY_LANE;
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog};

use self::attempts::HungAttempts;
pub use self::channel::OwnerChannel;
use self::metadata::{AWAY_KEY, CELL_COUNT_KEY, NOT_INSTALLED_KEY, number};
pub use self::metadata::{away_service, not_installed, select_cell, selected_cell, with_cell_count};
use crate::agent_state_client::AgentStateClient;
use crate::placement::MEMBERS;
use crate::platform::Platform;

/// A partition with this many records has more than the markers of recoveries, and is not read.
const RECOVERY_COUNT_MAX: u64 = 64;
/// The reason of a process that does not own the cell.
pub const NOT_OWNED: &str = "NOT_OWNED";
/// The reason of an owner when the request concerns another cell.
pub const OTHER_CELL: &str = "OTHER_CELL";
/// The reasons of a process that lacks the lease that a request needs, or has only just got it. A hand-over may be under way.
const NOT_HERE: [&str; 7] =
    [NOT_OWNED, "NOT_CAUGHT_UP", "NOT_OWNER", "NOT_ISSUING", "NOT_RELEASING", "AUDIT_AWAY", COMPANY_MOVING];
/// How long a request waits for a new owner. A standby takes over within 3 s, or 4 s with the default lease.
const HAND_OVER_TIME_MAX: Duration = Duration::from_millis(4_500);
/// The pause between two rounds over all processes, and the least time between two readings of the leases.
const PAUSE: Duration = Duration::from_millis(100);
/// How long the leases are cached in a cluster of several cells.
const CACHED_FOR: Duration = Duration::from_secs(2);
/// How long a process that hung is asked last, unless it answers again.
const AVOIDED_FOR: Duration = Duration::from_secs(30);
/// The timeout of reading the leases.
const READ_TIME_MAX: Duration = Duration::from_millis(500);

/// The refusal of a process that does not own the cell. [`OwnerClient`] then asks another one.
pub fn not_owned() -> Status {
    status_of(RejectionKind::Unavailable, NOT_OWNED, "this process does not own the cell now")
}

/// The reason of a refusal between a company's move and the end of its copy.
pub const COMPANY_MOVING: &str = "COMPANY_MOVING";

/// As [`ever_owned`], but also for a new cell: a company may have moved there, and the operator's do-not-call list holds there.
pub async fn has_run(log: &SharedLog, name: LogName, cell: Cell) -> Result<bool, Status> {
    Ok(ever_owned(log, name, cell).await? || cell != Cell(0) && ever_owned(log, name, Cell(0)).await?)
}

/// Whether the service that writes a log has ever owned the cell. A cluster need not run every service.
pub async fn ever_owned(log: &SharedLog, name: LogName, cell: Cell) -> Result<bool, Status> {
    match Box::pin(has_owner_record(log, name, cell)).await {
        Err(LogError::UnknownPartition { .. }) => Ok(false),
        found => found.map_err(|it| status_of(RejectionKind::Unavailable, "LOG_UNREADABLE", it.to_string())),
    }
}

/// Each recovery marks every partition, also those of services that never ran.
async fn has_owner_record(log: &SharedLog, name: LogName, cell: Cell) -> Result<bool, LogError> {
    let Some(end) = log.end(name, cell).await? else { return Ok(false) };
    if end.0 >= RECOVERY_COUNT_MAX {
        return Ok(true);
    }
    let mut stream = log.read(name, cell, ReadFrom::Start).await?;
    loop {
        let stored = stream.next().await?;
        if stored.record.lane != RECOVERY_LANE || stored.position >= end {
            return Ok(stored.record.lane != RECOVERY_LANE);
        }
    }
}

/// The addresses in a setting that separates them with commas.
pub fn addresses(setting: &str) -> Vec<String> {
    setting.split(',').map(str::trim).filter(|it| !it.is_empty()).map(str::to_owned).collect()
}

/// The processes of one service. Cheap to clone; clones share connections.
#[derive(Clone)]
pub struct OwnerClient(Arc<OwnerClientInner>);

struct OwnerClientInner {
    service: Identity,
    kind: &'static str,
    configured: Vec<String>,
    agent_state: Option<AgentStateClient>,
    connect: Box<dyn Fn(&str) -> Channel + Send + Sync>,
    known: Mutex<AddressCache>,
    /// Held while the leases are read, so that concurrent requests share one reading.
    reading: tokio::sync::Mutex<()>,
    presence: Mutex<Presence>,
}

/// What tells a service that has no owner yet from one that does not run.
#[derive(Default)]
struct Presence {
    /// Until then the service may be starting together with this process.
    starting_until: Option<Instant>,
    /// Whether a process of the service has ever answered this client.
    answered: bool,
    /// Shows whether the service has ever run.
    log: Option<SharedLog>,
    /// When a request first found no process, since the last answer.
    absent_since: Option<Instant>,
}

#[derive(Default)]
struct AddressCache {
    /// The address of each of the service's leases, by resource.
    leases: BTreeMap<String, String>,
    /// When the last reading ended, with or without an answer.
    read_at: Option<Instant>,
    /// Set when a process did not answer in time: it may have lost its leases.
    doubted: bool,
    /// When each of the processes that hang was found to.
    hung_at: BTreeMap<String, Instant>,
    /// The address that answered last.
    last: Option<String>,
    /// The highest number of cells that the service or the caller has told; zero before.
    cell_count: u32,
    channels: BTreeMap<String, Channel>,
}

impl OwnerClient {
    /// The processes of `service`, whose leases are `<kind>/<cell>`. Without `agent_state`, only the `configured` addresses are
    /// asked. Requests time out after `deadline` at the latest.
    pub fn new(
        service: Identity,
        kind: &'static str,
        configured: Vec<String>,
        agent_state: Option<AgentStateClient>,
        deadline: Duration,
    ) -> Self {
        let connect = move |address: &str| grpc::channel_to(service, address, deadline);
        let owners = Self::connecting(service, kind, configured, agent_state, connect);
        owners.0.presence.lock().starting_until = Some(Instant::now() + HAND_OVER_TIME_MAX);
        owners
    }

    /// The processes of a service that has no configured address, so that only its leases lead to it.
    pub fn by_lease(platform: &Platform, service: Identity, kind: &'static str, deadline: Duration) -> Self {
        let agent_state = AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone());
        Self::new(service, kind, Vec::new(), Some(agent_state), deadline).with_log(&platform.log)
    }

    /// As [`OwnerClient::new`], with the caller's way to connect. It is for commands, which do not start together with the service.
    pub fn connecting(
        service: Identity,
        kind: &'static str,
        configured: Vec<String>,
        agent_state: Option<AgentStateClient>,
        connect: impl Fn(&str) -> Channel + Send + Sync + 'static,
    ) -> Self {
        let agent_state = agent_state.map(|it| it.with_time_max(READ_TIME_MAX));
        let (connect, (known, reading, presence)) = (Box::new(connect), Default::default());
        Self(Arc::new(OwnerClientInner {
            service,
            kind,
            configured,
            agent_state,
            connect,
            known,
            reading,
            presence,
        }))
    }

    /// Lets requests wait for a service that has written to `log`, even if it has never answered this client.
    #[must_use]
    pub fn with_log(self, log: &SharedLog) -> Self {
        self.0.presence.lock().log = Some(log.clone());
        self
    }

    /// Tells the number of cells. With several, the leases are read regularly, so that requests spread over the owners.
    pub fn expect_cells(&self, cell_count: u32) {
        let mut known = self.0.known.lock();
        known.cell_count = known.cell_count.max(cell_count);
    }

    fn cell_count(&self) -> u32 {
        self.0.known.lock().cell_count.max(1)
    }

    /// Asks the owner of `cell`, and the other processes while the answer is UNAVAILABLE or the process hangs. Waits through a start
    /// or a hand-over. `attempt` gets a connection and the time that is left.
    ///
    /// # Errors
    /// The service's refusal, UNAVAILABLE or DEADLINE_EXCEEDED; never with the reason `NOT_OWNED`.
    pub async fn ask<A, F>(
        &self,
        cell: Option<Cell>,
        time_max: Duration,
        attempt: impl Fn(Channel, Duration) -> F,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let (until, wait_until) = (Deadline::after(time_max), wait_until(time_max));
        self.keep_leases_fresh().await;
        let mut hung = HungAttempts::new();
        loop {
            let (mut tried, mut reread) = (hung.addresses().clone(), false);
            let mut refused: Option<Status> = None;
            loop {
                let Some(address) = self.candidates(cell).into_iter().find(|it| !tried.contains(it)) else {
                    if std::mem::replace(&mut reread, true) {
                        break;
                    }
                    self.read_leases(PAUSE).await;
                    continue;
                };
                match hung
                    .run(&address, self.ask_at(address.clone(), until, &attempt), self.hangs(&address))
                    .await
                {
                    Some(Err(status)) if status.code() == Code::Unavailable => {
                        refused = refused.filter(|it| weight(it) > weight(&status)).or(Some(status));
                    }
                    Some(answer) => return answer,
                    None => {}
                }
                tried.insert(address);
            }
            match tokio::time::timeout(PAUSE, hung.next()).await {
                Ok(None) => {}
                Ok(Some(Err(status))) if status.code() == Code::Unavailable => {
                    refused = refused.or(Some(status))
                }
                Ok(Some(answer)) => return answer,
                // The process that hangs will answer, or lose its lease to another one.
                Err(_) => continue,
            }
            let coming = match &refused {
                Some(status) if !disconnected(status) => not_here(status),
                _ => self.expects_owner().await,
            };
            if !coming || wait_until.passed() {
                return Err(self.unavailable(cell, refused).await);
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    /// Asks the owner of every cell at once, for a subject that one cell has. `attempt` must [select](select_cell) the cell.
    ///
    /// # Errors
    /// The refusal of the cell that has the subject. NOT_FOUND only when every cell said so.
    pub async fn ask_any_cell<A, F>(
        &self,
        time_max: Duration,
        attempt: impl Fn(Cell, Channel, Duration) -> F,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let (mut asked_count, attempt) = (0, &attempt);
        let (mut missing, mut away) = (None, None);
        let mut asking = FuturesUnordered::new();
        loop {
            // The first answer may tell of further cells.
            let cell_count = self.cell_count();
            for cell in (asked_count..cell_count).map(Cell) {
                asking
                    .push(self.ask(Some(cell), time_max, move |channel, left| attempt(cell, channel, left)));
            }
            asked_count = cell_count;
            match asking.next().await {
                Some(Err(status)) if reason_of(&status) == Some(OTHER_CELL) => {
                    missing = missing.or(Some(status))
                }
                Some(Err(status)) if status.code() == Code::NotFound => {
                    // Every other cell says that the contact does not wait there.
                    let general = |it: &Status| matches!(reason_of(it), Some(OTHER_CELL | "NOT_WAITING"));
                    missing = missing.filter(|it| !general(it)).or(Some(status));
                }
                Some(Err(status)) if matches!(status.code(), Code::Unavailable | Code::DeadlineExceeded) => {
                    away = Some(status);
                }
                Some(answer) => return answer,
                None => return Err(self.unavailable(None, away.or(missing)).await),
            }
        }
    }

    /// Asks one process after the other, for a subject that only one of them keeps.
    ///
    /// # Errors
    /// The refusal of the process that has the subject. NOT_FOUND when every process that answered said so.
    pub async fn ask_until_found<A, F>(
        &self,
        time_max: Duration,
        attempt: impl Fn(Channel, Duration) -> F,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let until = Deadline::after(time_max);
        self.wait_for_address(time_max).await;
        let (mut missing, mut away) = (None, None);
        let (mut addresses, mut hung) = (self.candidates(None).into_iter(), HungAttempts::new());
        loop {
            let answer = match addresses.next() {
                Some(address) => {
                    hung.run(&address, self.ask_at(address.clone(), until, &attempt), self.hangs(&address))
                        .await
                }
                None if hung.addresses().is_empty() => break,
                None => hung.next().await,
            };
            match answer {
                Some(Err(status)) if status.code() == Code::NotFound => missing = Some(status),
                Some(Err(status)) if status.code() == Code::Unavailable => away = Some(status),
                Some(answer) => return answer,
                None => {}
            }
        }
        Err(self.unavailable(None, missing.or(away)).await)
    }

    /// Asks every process at once, and returns the answers of those that are available. A process that has two addresses answers
    /// twice.
    ///
    /// # Errors
    /// When no process gave an answer: a refusal, or UNAVAILABLE.
    pub async fn ask_all<A, F>(
        &self,
        time_max: Duration,
        attempt: impl Fn(Channel, Duration) -> F,
    ) -> Result<Vec<A>, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let until = Deadline::after(time_max);
        self.wait_for_address(time_max).await;
        let addresses = self.candidates(None);
        let (mut asking, several) = (FuturesOrdered::new(), addresses.len() > 1);
        for address in &addresses {
            let (answer, hangs) = (self.ask_at(address.clone(), until, &attempt), self.hangs(address));
            asking.push_back(async move {
                tokio::select! {
                    biased;
                    answer = answer => answer,
                    // The only process is waited for.
                    () = hangs, if several => Err(Status::unavailable("a process gives no answer")),
                }
            });
        }
        let (mut answers, mut refused) = (Vec::new(), None);
        while let Some(answer) = asking.next().await {
            match answer {
                Ok(answer) => answers.push(answer),
                Err(status) => {
                    refused = refused.filter(|it: &Status| it.code() != Code::Unavailable).or(Some(status))
                }
            }
        }
        if answers.is_empty() { Err(self.unavailable(None, refused).await) } else { Ok(answers) }
    }

    /// A connection to every address that is configured or in a lease, for requests about one process.
    pub async fn processes(&self) -> Vec<(String, Channel)> {
        self.read_leases(PAUSE).await;
        self.candidates(None)
            .into_iter()
            .map(|address| (address.clone(), (self.0.connect)(&address)))
            .collect()
    }

    /// Returns when an address of the service is known, or none is to be expected within `time_max`.
    pub async fn wait_for_address(&self, time_max: Duration) {
        let wait_until = wait_until(time_max);
        self.keep_leases_fresh().await;
        while self.candidates(None).is_empty() && !wait_until.passed() && self.expects_owner().await {
            tokio::time::sleep(PAUSE).await;
            self.read_leases(PAUSE).await;
        }
    }

    /// Whether an owner is likely to come, after no process could be reached. Later in an outage requests fail at once, so that
    /// pages that can do without the service stay fast.
    async fn expects_owner(&self) -> bool {
        if self.0.agent_state.is_none() || !self.0.configured.is_empty() {
            return false;
        }
        let log = {
            let (mut presence, now) = (self.0.presence.lock(), Instant::now());
            let recent = now < *presence.absent_since.get_or_insert(now) + HAND_OVER_TIME_MAX;
            if presence.starting_until.is_some_and(|at| now < at) || (recent && presence.answered) {
                return true;
            }
            presence.log.clone().filter(|_| recent)
        };
        self.has_run(log).await == Some(true)
    }

    /// Whether `log` shows that the service has ever run; `None` when it cannot tell.
    async fn has_run(&self, log: Option<SharedLog>) -> Option<bool> {
        let (log, name) = (log?, log_of(self.0.service)?);
        deadline::timeout(READ_TIME_MAX, ever_owned(&log, name, Cell(0))).await.ok()?.ok()
    }

    async fn ask_at<A, F>(
        &self,
        address: String,
        until: Deadline,
        attempt: &impl Fn(Channel, Duration) -> F,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
    {
        let answer = until.limit(attempt(self.channel_to(&address), until.left())).await;
        let answer = answer.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time")));
        let metadata = answer.as_ref().map_or_else(Status::metadata, Response::metadata);
        self.expect_cells(number(metadata, CELL_COUNT_KEY).unwrap_or(0));
        if !answer.as_ref().is_err_and(disconnected) {
            let mut presence = self.0.presence.lock();
            (presence.answered, presence.absent_since) = (true, None);
        }
        let mut known = self.0.known.lock();
        match answer.as_ref().map_err(Status::code) {
            Ok(_) => {
                known.hung_at.remove(&address);
                known.last = Some(address);
            }
            Err(Code::DeadlineExceeded | Code::Cancelled) => (known.last, known.doubted) = (None, true),
            Err(_) => {}
        }
        answer.map(Response::into_inner).map_err(|status| self.name_service(status))
    }

    fn channel_to(&self, address: &str) -> Channel {
        let mut known = self.0.known.lock();
        known.channels.entry(address.to_owned()).or_insert_with(|| (self.0.connect)(address)).clone()
    }

    /// Resolves when the process is found to hang. Later requests then ask the others first.
    async fn hangs(&self, address: &str) {
        Box::pin(attempts::hangs(self.channel_to(address))).await;
        let mut known = self.0.known.lock();
        known.hung_at.retain(|_, at| at.elapsed() < AVOIDED_FOR);
        known.hung_at.insert(address.to_owned(), Instant::now());
        known.doubted = true;
    }

    /// Every known address once, the most promising first.
    fn candidates(&self, cell: Option<Cell>) -> Vec<String> {
        let known = self.0.known.lock();
        let holder = |cell: Cell| known.leases.get(&format!("{}/{cell}", self.0.kind));
        let likely = [cell.and_then(holder), known.last.as_ref(), holder(Cell(0))].into_iter().flatten();
        let mut seen = BTreeSet::new();
        let all = likely.chain(&self.0.configured).chain(known.leases.values());
        let mut addresses: Vec<String> = all.filter(|it| seen.insert(*it)).cloned().collect();
        addresses.sort_by_key(|it| known.hung_at.get(it).is_some_and(|at| at.elapsed() < AVOIDED_FOR));
        addresses
    }

    async fn keep_leases_fresh(&self) {
        let doubted = std::mem::take(&mut self.0.known.lock().doubted);
        // A request that has an address to try does not wait for another request's reading: the voters may be away.
        let refreshing = || self.0.reading.try_lock().is_err() && !self.candidates(None).is_empty();
        if doubted {
            self.read_leases(PAUSE).await;
        } else if (self.cell_count() > 1 || self.0.configured.is_empty()) && !refreshing() {
            // An empty list is not kept, because the service may have started since.
            self.read_leases(if self.candidates(None).is_empty() { PAUSE } else { CACHED_FOR }).await;
        }
    }

    /// Reads the leases unless they are younger than `age_max`. While no voter answers, the known ones stay.
    async fn read_leases(&self, age_max: Duration) {
        let Some(agent_state) = &self.0.agent_state else { return };
        let _reading = self.0.reading.lock().await;
        if self.0.known.lock().read_at.is_some_and(|at| at.elapsed() < age_max) {
            return;
        }
        let listed = agent_state.list_leases(ListLeasesRequest { stale_ok: true }).await;
        let mut known = self.0.known.lock();
        known.read_at = Some(Instant::now());
        let Ok(listed) = listed else { return };
        let (cells, members) = (format!("{}/", self.0.kind), format!("{MEMBERS}{}", self.0.kind));
        let ours = listed.leases.into_iter().filter(|it| {
            (it.resource.starts_with(&cells) || it.resource.starts_with(&members)) && reachable(&it.address)
        });
        let AddressCache { leases, channels, last, .. } = &mut *known;
        *leases = ours.map(|it| (it.resource, it.address)).collect();
        let current =
            |address: &String| self.0.configured.contains(address) || leases.values().any(|it| it == address);
        channels.retain(|address, _| current(address));
        *last = last.take().filter(current);
    }

    /// What the client is told when no process could answer.
    async fn unavailable(&self, cell: Option<Cell>, refused: Option<Status>) -> Status {
        let (service, log) = (self.0.service.name(), self.0.presence.lock().log.clone());
        let status = match refused {
            Some(status) if reason_of(&status) == Some(NOT_OWNED) => {
                let what = cell.map_or_else(|| "the cell".to_owned(), |cell| format!("cell {cell}"));
                let message = format!("no process of {service} serves {what} at the moment");
                status_of(RejectionKind::Unavailable, "CELL_UNAVAILABLE", message)
            }
            Some(status) => status,
            None => match Box::pin(self.has_run(log)).await {
                Some(false) => {
                    let mut status =
                        Status::unavailable(format!("{service} is not installed, or has never run"));
                    status.metadata_mut().insert(NOT_INSTALLED_KEY, MetadataValue::from_static("1"));
                    status
                }
                _ => Status::unavailable(format!("no address of {service} is known; it may not be running")),
            },
        };
        self.name_service(status)
    }

    /// Sets the [`away_service`], unless this service has named one that it asked.
    fn name_service(&self, mut status: Status) -> Status {
        if matches!(status.code(), Code::Unavailable | Code::DeadlineExceeded | Code::Cancelled)
            && away_service(&status).is_none()
            && let Ok(name) = MetadataValue::try_from(self.0.service.name())
        {
            status.metadata_mut().insert(AWAY_KEY, name);
        }
        status
    }
}

/// Until when a request waits for an owner. It gives up early enough that the client learns the cause, not only that time ran out.
fn wait_until(time_max: Duration) -> Deadline {
    Deadline::after(HAND_OVER_TIME_MAX.min(time_max.saturating_sub(3 * PAUSE)))
}

/// The log of a service that a cluster need not run.
fn log_of(service: Identity) -> Option<LogName> {
    match service {
        Identity::Channels => Some(LogName::Threads),
        Identity::Dialler => Some(LogName::Campaigns),
        Identity::Quality => Some(LogName::Quality),
        Identity::Workforce => Some(LogName::Workforce),
        _ => None,
    }
}

/// Whether the connection failed. Only a status that was made locally has a source.
fn disconnected(status: &Status) -> bool {
    status.source().is_some()
}

fn not_here(status: &Status) -> bool {
    reason_of(status).is_some_and(|reason| NOT_HERE.contains(&reason))
}

/// How much a refusal tells: the owner's says more than a standby's, and that more than a failed connection.
fn weight(status: &Status) -> u8 {
    match reason_of(status) {
        None => 0,
        // It may come from the holder of the lease, which waits for another cell.
        Some("NOT_CAUGHT_UP" | COMPANY_MOVING) => 2,
        Some(_) if not_here(status) => 1,
        Some(_) => 3,
    }
}

/// A process that listens on all interfaces names no address that another machine could use.
fn reachable(address: &str) -> bool {
    grpc::address_error(address).is_none()
        && !address.parse::<SocketAddr>().is_ok_and(|it| it.ip().is_unspecified())
}
