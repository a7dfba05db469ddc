//! Spreads the cells of a service over its processes (docs/adr/0044-cells.md, docs/adr/0092-standbys.md).
//!
//! A process that has started holds a membership lease, and a replica lease with the cells that it has caught up with. Every
//! process reads the leases, computes the same [assignment](super::assignment), asks for its own cells, and releases the others.
//! With one cell there is nothing to spread: no process reads the leases or becomes a member.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures::future::join_all;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::Instant;
use trunkline_agent_state_api::v1::{LeaseView, ListLeasesRequest};
use trunkline_model::vocabulary::{Cell, Millis, NodeId};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::{Gauge, names};

use super::assignment::{Balancer, GroupState, Role};
use super::cells;
use super::owner::{Grant, IdleReason, OwnerSpec, Standby, hold_as};
use crate::agent_state_client::AgentStateClient;
use crate::lease::{Candidate, ExpiryPolicy, Lease};
use crate::platform::Platform;

/// The prefix of membership leases, as in `members/routing-0`. Members reuse the lowest free number, because agent-state
/// remembers every lease's name for ever.
pub(crate) const MEMBERS: &str = "members/";
/// A replica lease, such as `replicas/routing-0-2`, has a list of cells in place of an address: `cells=0,1,5`.
const CELL_LIST: &str = "cells=";
/// An address has at most 128 bytes, so a longer list takes several leases.
const CELL_LIST_LEN_MAX: usize = 24;
/// A replica lease counts only while its holder keeps the membership that it had at the grant. So it need not lapse soon.
const REPLICA_TTL: Millis = Millis::from_secs(30);
/// The interval between two readings of the leases. It adds to the time of a take-over.
const READ_EVERY: Duration = Duration::from_millis(250);
const READ_TIME_MAX: Duration = Duration::from_millis(750);
/// How long a starting process waits for the leases before it opens every cell.
const FIRST_READ_WITHIN: Duration = Duration::from_secs(10);
/// The least time for which a free cell is left to its assignee.
const GRACE_MIN: Millis = Millis::from_secs(2);

/// One process's part in the placement of a service's cells. Cheap to clone.
#[derive(Clone)]
pub struct Placement(Arc<PlacementInner>);

struct PlacementInner {
    platform: Platform,
    kind: &'static str,
    /// The cells that this process may own; all when empty.
    only: BTreeSet<Cell>,
    address: String,
    ttl: Millis,
    shutdown: Shutdown,
    roles: watch::Sender<BTreeMap<Cell, Role>>,
    /// `None` if every process follows every cell.
    standby_count: Option<usize>,
    /// The cells whose standby has caught up, and has neither been closed nor failed to begin since.
    warm: Mutex<BTreeSet<Cell>>,
    /// Whether this process has once caught up with all cells that it had to follow.
    started: AtomicBool,
}

/// The leases by which the other processes know of this one.
#[derive(Default)]
struct Membership {
    member: Option<Lease>,
    /// By the number and the text of their part of the list.
    replicas: BTreeMap<(usize, String), Lease>,
}

impl Placement {
    /// Takes part in the placement of the leases `<kind>/<cell>` until shutdown begins. `address` is where this process answers.
    /// The process opens a cell only when [`Placement::assigned`] says so.
    pub fn join(
        platform: &Platform,
        kind: &'static str,
        address: &str,
        ttl: Millis,
        shutdown: &Shutdown,
    ) -> Self {
        Self::start(platform, kind, (BTreeSet::new(), Some(platform.standby_count)), address, ttl, shutdown)
    }

    /// As [`Placement::join`], for a process that follows `only` these cells, or all if none is named. It
    /// shares their leases with the processes that name the same ones.
    pub fn join_for(
        platform: &Platform,
        kind: &'static str,
        only: BTreeSet<Cell>,
        address: &str,
        ttl: Millis,
        shutdown: &Shutdown,
    ) -> Self {
        Self::start(platform, kind, (only, None), address, ttl, shutdown)
    }

    fn start(
        platform: &Platform,
        kind: &'static str,
        (only, standby_count): (BTreeSet<Cell>, Option<usize>),
        address: &str,
        ttl: Millis,
        shutdown: &Shutdown,
    ) -> Self {
        let alone = (platform.log.cell_count() == 1).then_some((Cell(0), Role::Owner));
        let shared = Arc::new(PlacementInner {
            platform: platform.clone(),
            kind,
            only,
            address: address.to_owned(),
            ttl,
            shutdown: shutdown.clone(),
            roles: watch::Sender::new(alone.into_iter().collect()),
            standby_count,
            warm: Mutex::default(),
            started: AtomicBool::new(false),
        });
        let running = shared.clone();
        shutdown.spawn("placement", async move {
            let mut membership = Membership::default();
            tokio::select! {
                biased;
                () = running.shutdown.begun() => {}
                () = running.balance(&mut membership) => {}
            }
            join_all(
                membership.member.into_iter().chain(membership.replicas.into_values()).map(Lease::release),
            )
            .await;
        });
        Self(shared)
    }

    /// Waits until this process is to own `cell` or to stand by for it; false when shutdown begins. `elsewhere` is called when the
    /// cell turns out to be left to other processes. Cancel-safe.
    pub async fn assigned(&self, cell: Cell, elsewhere: impl Fn()) -> bool {
        let mut roles = self.0.roles.subscribe();
        let followed = roles.wait_for(|roles| match roles.get(&cell) {
            Some(Role::Unassigned) => {
                elsewhere();
                false
            }
            role => role.is_some(),
        });
        tokio::select! {
            biased;
            () = self.0.shutdown.begun() => false,
            followed = followed => followed.is_ok(),
        }
    }

    /// As [`super::owner::hold`], for the lease of `cell`: this process owns the cell while it is assigned here, and stands by
    /// otherwise. A hand-over drops the tenure, as a shutdown does. Also ends when the cell is left to other processes.
    pub async fn hold<S, B, R, E>(
        &self,
        cell: Cell,
        idle: impl Fn(IdleReason),
        mut stand_by: impl FnMut() -> B,
        mut tenure: impl FnMut(Grant, S) -> R,
    ) where
        S: Standby,
        B: Future<Output = Result<S, S::Error>>,
        R: Future<Output = Result<(), E>>,
        E: Error,
    {
        let PlacementInner { platform, kind, address, ttl, shutdown, roles, .. } = &*self.0;
        let spec = OwnerSpec { resource: format!("{kind}/{cell}"), address: address.clone(), ttl: *ttl };
        let replica = &Replica(&self.0, cell);
        let stand_by = move || {
            let begun = stand_by();
            async move {
                let standby = begun.await;
                replica.set_warm(standby.is_ok());
                standby
            }
        };
        let owned = platform.telemetry.gauge(names::CELLS_OWNED, &[("resource", *kind)]);
        let tenure = move |grant: Grant, standby: S| {
            let (counted, owning) = (Counted::begin(owned.clone()), tenure(grant, standby));
            async move {
                let _counted = counted;
                owning.await
            }
        };
        let added_later = self.0.standby_count.is_some() && self.0.started.load(Ordering::Relaxed);
        let role = CellRole { cell, roles: roles.subscribe(), added_later };
        hold_as(platform, &spec, Some(&role), shutdown, idle, stand_by, tenure).await;
    }
}

impl PlacementInner {
    fn cells(&self) -> impl Iterator<Item = Cell> + '_ {
        let all = (0..self.platform.log.cell_count()).map(Cell);
        all.filter(|cell| self.only.is_empty() || self.only.contains(cell))
    }

    /// The prefix of the membership leases of the processes that share this one's cells.
    fn group(&self) -> String {
        let cells: Vec<u8> = self.only.iter().flat_map(|cell| cell.0.to_le_bytes()).collect();
        match cells.is_empty() {
            true => format!("{MEMBERS}{}-", self.kind),
            false => format!("{MEMBERS}{}.{:08x}-", self.kind, crc32c::crc32c(&cells)),
        }
    }

    /// Keeps the roles and this process's membership up to date. Never ends.
    async fn balance(&self, membership: &mut Membership) {
        let Platform { log, clock, node_id, endpoints, mint, .. } = &self.platform;
        cells::added(log, 1).await;
        let client = AgentStateClient::new(&endpoints.agent_state, mint.clone()).with_time_max(READ_TIME_MAX);
        let mut balancer = Balancer::new(node_id.clone(), self.ttl.max(GRACE_MIN), self.standby_count);
        let began = Instant::now();
        loop {
            let listed = client.list_leases(ListLeasesRequest { stale_ok: false }).await;
            let roles = match &listed {
                Ok(listed) => balancer.roles(clock.now(), &self.group_state(&listed.leases)),
                Err(_) if self.roles.borrow().is_empty() && began.elapsed() < FIRST_READ_WITHIN => {
                    tokio::time::sleep(READ_EVERY).await;
                    continue;
                }
                Err(_) => self.cells().map(|cell| (cell, balancer.role_without_leases(cell))).collect(),
            };
            if roles.iter().all(|(cell, role)| *role == Role::Unassigned || self.warm.lock().contains(cell)) {
                self.started.store(true, Ordering::Relaxed);
            }
            self.roles.send_if_modified(|known| std::mem::replace(known, roles) != *known);
            if let Some(listed) = listed.ok().filter(|_| self.started.load(Ordering::Relaxed)) {
                self.announce(&client, membership, &listed.leases).await;
            }
            tokio::time::sleep(READ_EVERY).await;
        }
    }

    fn group_state(&self, leases: &[LeaseView]) -> GroupState {
        let (own, group) = (&self.platform.node_id, self.group());
        let mut state =
            GroupState { holders: self.cells().map(|it| (it, None)).collect(), ..GroupState::default() };
        let members = leases.iter().filter(|it| it.resource.starts_with(&group));
        let joined_at: BTreeMap<NodeId, u64> =
            members.filter_map(|it| Some((holder(it)?, it.epoch))).collect();
        let (owners, replicas) = (format!("{}/", self.kind), self.replica_prefix());
        for lease in leases {
            let cell = |number: &str| number.parse().ok().map(Cell);
            let valid =
                |it: &NodeId| it != own && joined_at.get(it).is_some_and(|epoch| *epoch < lease.epoch);
            if let Some(held) =
                lease.resource.strip_prefix(&owners).and_then(|it| state.holders.get_mut(&cell(it)?))
            {
                *held = holder(lease);
            } else if lease.resource.starts_with(&replicas)
                && let Some(member) = holder(lease).filter(valid)
            {
                for cell in lease.address.trim_start_matches(CELL_LIST).split(',').filter_map(cell) {
                    state.replicas.entry(cell).or_default().insert(member.clone());
                }
            }
        }
        // About itself the process knows better: its leases may be on their way, or be those of an earlier run.
        state.members = joined_at.into_keys().filter(|it| it != own).collect();
        state.members.extend(self.started.load(Ordering::Relaxed).then(|| own.clone()));
        for cell in self.warm.lock().iter() {
            state.replicas.entry(*cell).or_default().insert(own.clone());
        }
        state
    }

    fn replica_prefix(&self) -> String {
        format!("replicas/{}-", self.kind)
    }

    /// Brings this process's leases in line with its state. What fails is tried again after the next reading.
    async fn announce(&self, client: &AgentStateClient, membership: &mut Membership, leases: &[LeaseView]) {
        let (Membership { member, replicas }, now) = (membership, self.platform.clock.now());
        if !member.as_ref().is_some_and(|it| it.valid(now)) {
            replicas.clear();
            *member = self.register(client, (self.group(), &self.address, self.ttl), leases).await;
        }
        if member.is_none() || self.standby_count.is_none() {
            return;
        }
        let warm: Vec<String> = self.warm.lock().iter().map(Cell::to_string).collect();
        let mut parts = warm.chunks(CELL_LIST_LEN_MAX);
        // A part that is no longer needed stays as an empty list.
        for number in 0..parts.len().max(replicas.last_key_value().map_or(0, |((last, _), _)| last + 1)) {
            let part = (number, format!("{CELL_LIST}{}", parts.next().unwrap_or_default().join(",")));
            if replicas.get(&part).is_some_and(|it| it.valid(now)) {
                continue;
            }
            replicas.retain(|(other, _), _| *other != number);
            let asked = self.register(
                client,
                (format!("{}{number}-", self.replica_prefix()), &part.1, REPLICA_TTL),
                leases,
            );
            // The next reading must not wait for a voter that has fallen silent.
            let Ok(Some(lease)) = tokio::time::timeout(READ_TIME_MAX, asked).await else { return };
            replicas.insert(part, lease);
        }
    }

    /// Asks once for a lease `<prefix><number>`: the one that is listed for this process, or else the first free one.
    async fn register(
        &self,
        client: &AgentStateClient,
        (prefix, address, ttl): (String, &str, Millis),
        leases: &[LeaseView],
    ) -> Option<Lease> {
        let Platform { clock, node_id: holder, standalone, .. } = &self.platform;
        let own = leases.iter().find(|it| it.resource.starts_with(&prefix) && it.holder == holder.as_str());
        let mut names = (0..=leases.len()).map(|number| format!("{prefix}{number}"));
        let free = || names.find(|name| leases.iter().all(|it| it.resource != *name));
        let (resource, doubt) = (&own.map(|it| it.resource.clone()).or_else(free)?, ExpiryPolicy::Ends);
        Candidate { client, clock, resource, holder, address, ttl, standalone, doubt }.ask().await.ok()
    }
}

/// Keeps a cell among the warm ones, at most for as long as it lives.
struct Replica<'a>(&'a PlacementInner, Cell);

impl Replica<'_> {
    fn set_warm(&self, warm: bool) {
        let Self(placement, cell) = self;
        let mut cells = placement.warm.lock();
        if warm {
            cells.insert(*cell);
        } else {
            cells.remove(cell);
        }
        let gauge =
            placement.platform.telemetry.gauge(names::CELLS_FOLLOWED, &[("resource", placement.kind)]);
        gauge.set(cells.len() as i64);
    }
}

impl Drop for Replica<'_> {
    fn drop(&mut self) {
        self.set_warm(false);
    }
}

fn holder(lease: &LeaseView) -> Option<NodeId> {
    NodeId::parse(&lease.holder).ok()
}

/// This process's role in one cell, as it changes.
pub(super) struct CellRole {
    cell: Cell,
    roles: watch::Receiver<BTreeMap<Cell, Role>>,
    /// The cell came to a running process, which stays ready while it catches up. The death of one process would otherwise make
    /// all others unready.
    pub(super) added_later: bool,
}

impl CellRole {
    /// Resolves once this process is to own the cell, or with false once it is to close it. Until then `standing_by` gets each
    /// other owner. Cancel-safe.
    pub(super) async fn assigned(&self, standing_by: impl Fn(NodeId)) -> bool {
        let mut roles = self.roles.clone();
        loop {
            let role = roles.borrow_and_update().get(&self.cell).cloned();
            match role {
                Some(Role::Owner) => return true,
                Some(Role::Unassigned) => return false,
                Some(Role::Standby { owner }) => standing_by(owner),
                None => {}
            }
            // The placement outlives its holds, so the channel cannot close.
            let _ = roles.changed().await;
        }
    }

    /// Resolves once another process is to own the cell. Cancel-safe.
    pub(super) async fn revoked(&self) {
        let mut roles = self.roles.clone();
        let _ = roles.wait_for(|it| it.get(&self.cell).is_some_and(|role| *role != Role::Owner)).await;
    }

    /// Resolves once this process is to close the cell. Cancel-safe.
    pub(super) async fn unassigned(&self) {
        let mut roles = self.roles.clone();
        let _ = roles.wait_for(|it| it.get(&self.cell) == Some(&Role::Unassigned)).await;
    }
}

/// Counts one owned cell for as long as it lives.
struct Counted(Gauge);

impl Counted {
    fn begin(gauge: Gauge) -> Self {
        gauge.add(1);
        Self(gauge)
    }
}

impl Drop for Counted {
    fn drop(&mut self) {
        self.0.add(-1);
    }
}
