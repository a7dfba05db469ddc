//! Spreads the cells of a service over its processes (docs/adr/0044-cells.md).
//!
//! A process that could take over any cell holds a membership lease. Every process reads the leases, computes the same
//! [assignment](super::assignment), asks for its own cells, and releases the others. With one cell there is nothing to spread:
//! no process reads the leases or becomes a member.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::watch;
use trunkline_agent_state_api::v1::{LeaseView, ListLeasesRequest};
use trunkline_model::vocabulary::{Cell, Millis, NodeId};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::{Gauge, names};

use super::assignment::{Balancer, Holders, Role};
use super::cells;
use super::owner::{Grant, IdleReason, OwnerSpec, Standby, hold_as};
use crate::agent_state_client::AgentStateClient;
use crate::lease::{Candidate, ExpiryPolicy, Lease};
use crate::platform::Platform;

/// The prefix of membership leases, as in `members/routing-0`. Members reuse the lowest free number, because agent-state
/// remembers every lease's name for ever.
pub(crate) const MEMBERS: &str = "members/";
/// The interval between two readings of the leases. It adds to the time of a take-over.
const READ_EVERY: Duration = Duration::from_millis(250);
const READ_TIME_MAX: Duration = Duration::from_millis(750);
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
    /// The cells whose standby has caught up at least once.
    warm: Mutex<BTreeSet<Cell>>,
}

impl Placement {
    /// Takes part in the placement of the leases `<kind>/<cell>` until shutdown begins. `address` is where this process answers.
    pub fn join(
        platform: &Platform,
        kind: &'static str,
        address: &str,
        ttl: Millis,
        shutdown: &Shutdown,
    ) -> Self {
        Self::join_for(platform, kind, BTreeSet::new(), address, ttl, shutdown)
    }

    /// As [`Placement::join`], for a process that may own `only` these cells. It shares them with the processes that name the
    /// same ones.
    pub fn join_for(
        platform: &Platform,
        kind: &'static str,
        only: BTreeSet<Cell>,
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
            warm: Mutex::default(),
        });
        let running = shared.clone();
        shutdown.spawn("placement", async move {
            let mut membership = None;
            tokio::select! {
                biased;
                () = running.shutdown.begun() => {}
                () = running.balance(&mut membership) => {}
            }
            if let Some(membership) = membership {
                membership.release().await;
            }
        });
        Self(shared)
    }

    /// As [`super::owner::hold`], for the lease of `cell`: this process owns the cell while it is assigned here, and stands by
    /// otherwise. A hand-over drops the tenure, as a shutdown does.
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
        let PlacementInner { platform, kind, address, ttl, shutdown, roles, warm, .. } = &*self.0;
        let spec = OwnerSpec { resource: format!("{kind}/{cell}"), address: address.clone(), ttl: *ttl };
        let stand_by = move || {
            let begun = stand_by();
            async move {
                let standby = begun.await?;
                warm.lock().insert(cell);
                Ok::<S, S::Error>(standby)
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
        let role = CellRole { cell, roles: roles.subscribe() };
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
    async fn balance(&self, membership: &mut Option<Lease>) {
        let Platform { log, clock, node_id, endpoints, mint, .. } = &self.platform;
        cells::added(log, 1).await;
        let client = AgentStateClient::new(&endpoints.agent_state, mint.clone()).with_time_max(READ_TIME_MAX);
        let (mut balancer, group) = (Balancer::new(node_id.clone(), self.ttl.max(GRACE_MIN)), self.group());
        loop {
            let roles = match client.list_leases(ListLeasesRequest { stale_ok: false }).await {
                Ok(listed) => {
                    let warm = self.cells().all(|cell| self.warm.lock().contains(&cell));
                    if warm && !membership.as_ref().is_some_and(|it| it.valid(clock.now())) {
                        *membership = self.register(&client, &group, &listed.leases).await;
                    }
                    let members = listed.leases.iter().filter(|it| it.resource.starts_with(&group));
                    let members = members.filter_map(holder).collect();
                    balancer.roles(clock.now(), &self.holders(&listed.leases), &members)
                }
                // Without an assignment, owners keep their cells and the first standby to ask gets a free one.
                Err(_) => self.cells().map(|cell| (cell, Role::Owner)).collect(),
            };
            self.roles.send_if_modified(|known| std::mem::replace(known, roles) != *known);
            tokio::time::sleep(READ_EVERY).await;
        }
    }

    fn holders(&self, leases: &[LeaseView]) -> Holders {
        let by_name: BTreeMap<&str, &LeaseView> =
            leases.iter().map(|it| (it.resource.as_str(), it)).collect();
        let of = |cell: Cell| by_name.get(format!("{}/{cell}", self.kind).as_str()).copied().and_then(holder);
        self.cells().map(|cell| (cell, of(cell))).collect()
    }

    /// Asks once for the first membership lease that no other process holds.
    async fn register(&self, client: &AgentStateClient, group: &str, leases: &[LeaseView]) -> Option<Lease> {
        let Platform { clock, node_id, .. } = &self.platform;
        let taken =
            |name: &String| leases.iter().any(|it| it.resource == *name && it.holder != node_id.as_str());
        let resource = (0..=leases.len()).map(|number| format!("{group}{number}")).find(|it| !taken(it))?;
        let candidate = Candidate {
            client,
            clock,
            resource: &resource,
            holder: node_id,
            address: &self.address,
            ttl: self.ttl,
            standalone: &self.platform.standalone,
            doubt: ExpiryPolicy::Ends,
        };
        candidate.ask().await.ok()
    }
}

fn holder(lease: &LeaseView) -> Option<NodeId> {
    NodeId::parse(&lease.holder).ok()
}

/// This process's role in one cell, as it changes.
pub(super) struct CellRole {
    cell: Cell,
    roles: watch::Receiver<BTreeMap<Cell, Role>>,
}

impl CellRole {
    /// Resolves once this process is to own the cell. Until then `standing_by` gets each other owner. Cancel-safe.
    pub(super) async fn assigned(&self, standing_by: impl Fn(NodeId)) {
        let mut roles = self.roles.clone();
        loop {
            let role = roles.borrow_and_update().get(&self.cell).cloned();
            match role {
                Some(Role::Owner) => return,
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
        let _ = roles.wait_for(|it| matches!(it.get(&self.cell), Some(Role::Standby { .. }))).await;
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
