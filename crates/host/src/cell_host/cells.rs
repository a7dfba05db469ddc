//! The cells that a process owns or stands by for: their leases and stores, the readiness that follows, and the way to their owners.

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tonic::Status;
use tonic::service::Routes;
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId, LogName};
use trunkline_proto::stores::v1::store_service_server::StoreServiceServer;
use trunkline_runtime::grpc::{RejectionKind, ServeError, status_of};
use trunkline_runtime::health::Component;
use trunkline_runtime::shutdown::Shutdown;

use super::check::RowCheck;
use super::follower::Follower;
use super::rows::{RowDatabase, RowSchema};
use super::{CellError, CellService, HostSettings, ServiceSpec, owner};
use crate::cells::{CellClosed, each_cell, keep_open};
use crate::database::host::{DatabaseHost, DatabaseSpec};
use crate::owner::{IdleReason, OwnerSpec, hold};
use crate::owner_client::not_owned;
use crate::placement::Placement;
use crate::projection::ProjectionHost;

/// The role of a process in each cell of a service. Cheap to clone.
pub struct Cells<S: CellService>(Arc<CellRoles<S>>);

struct CellRoles<S: CellService> {
    service: Arc<S>,
    settings: HostSettings,
    health: Component,
    store_health: Component,
    check: RowCheck,
    roles: Mutex<BTreeMap<Cell, CellState<S::Port>>>,
}

enum CellState<P> {
    NotReady(String),
    Standby(String),
    Owner(P),
    Unassigned,
}

#[derive(Clone)]
pub(super) enum LeaseSource {
    Placement(Placement),
    Single(OwnerSpec),
    /// One tenure, without agent-state.
    #[cfg(feature = "testing")]
    Granted(crate::owner::Grant),
}

/// Keeps a cell among the owned ones until it is dropped.
pub(super) struct CellOwnership<'a, S: CellService>(&'a Cells<S>, Cell);

impl<S: CellService> Drop for CellOwnership<'_, S> {
    fn drop(&mut self) {
        self.0.set(self.1, CellState::NotReady(format!("no longer owns {}/{}", S::SPEC.name, self.1)));
    }
}

impl<S: CellService> Clone for Cells<S> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<S: CellService> Cells<S> {
    /// Follows the configuration until shutdown begins. No cell is opened yet.
    pub fn new(service: S, settings: HostSettings, shutdown: &Shutdown) -> Self {
        let directory = ProjectionHost {
            log: service.platform.log.clone(),
            sources: vec![(LogName::Directory, Cell(0))],
            state: service.directory.clone(),
            component: service.directory_health.clone(),
            shutdown: shutdown.clone(),
        };
        shutdown.spawn("configuration", directory.run_retrying());
        let health = service.platform.health.component(S::SPEC.name);
        let store_health = service.platform.health.component(format!("{}/store", S::SPEC.name).leak());
        store_health.ready();
        Self(Arc::new(CellRoles {
            check: RowCheck::new(service.platform.node_id.clone()),
            service: Arc::new(service),
            settings,
            health,
            store_health,
            roles: Mutex::default(),
        }))
    }

    /// Until shutdown: answers `routes` on `listener`, and owns or stands by for this process's share of the cells.
    pub async fn serve(
        &self,
        listener: TcpListener,
        routes: Routes,
        shutdown: &Shutdown,
    ) -> Result<(), ServeError> {
        let (platform, name, ttl) = (&self.0.service.platform, S::SPEC.name, self.0.settings.lease_ttl);
        let address = listener.local_addr().map_err(ServeError::Listen)?.to_string();
        if S::SPEC.single {
            let lease = OwnerSpec { resource: format!("{name}/0"), address, ttl };
            self.spawn(Cell(0), LeaseSource::Single(lease), shutdown);
        } else {
            let lease = LeaseSource::Placement(Placement::join(platform, name, &address, ttl, shutdown));
            let (cells, group) = (self.clone(), shutdown.clone());
            each_cell(&platform.log, shutdown, move |cell| cells.spawn(cell, lease.clone(), &group));
        }
        let routes = routes.add_service(StoreServiceServer::new(self.0.check.clone()));
        platform.serve(listener, platform.audit_direct_calls(name, routes, shutdown), shutdown).await
    }

    pub fn context(&self) -> &Arc<S> {
        &self.0.service
    }

    /// # Errors
    /// When this process does not own the cell.
    pub fn port(&self, cell: Cell) -> Result<S::Port, Status> {
        match self.0.roles.lock().get(&cell) {
            Some(CellState::Owner(port)) => Ok(port.clone()),
            _ => Err(not_owned()),
        }
    }

    pub fn ports(&self) -> Vec<S::Port> {
        let owned =
            |role: &_| if let CellState::Owner(port) = role { Some(S::Port::clone(port)) } else { None };
        self.0.roles.lock().values().filter_map(owned).collect()
    }

    /// The port of a company's cell, also after the company was removed.
    ///
    /// # Errors
    /// When there is no such company, or this process does not own its cell.
    pub fn of_company(&self, company_id: &CompanyId) -> Result<S::Port, Status> {
        let cell = self.0.service.with_directory(|it, now| Some(it.last_company(company_id, now)?.cell));
        let unknown = || status_of(RejectionKind::NotFound, "UNKNOWN_COMPANY", "there is no such company");
        self.port(self.known(cell, unknown)?)
    }

    /// The port of an agent's cell, also after the agent was removed.
    ///
    /// # Errors
    /// When there is no such agent, or this process does not own its cell.
    pub fn of_agent(&self, agent_id: &AgentId) -> Result<S::Port, Status> {
        let cell = self.0.service.with_directory(|it, now| Some(it.last_agent(agent_id, now)?.cell));
        let unknown = || status_of(RejectionKind::NotFound, "UNKNOWN_AGENT", "there is no such agent");
        self.port(self.known(cell, unknown)?)
    }

    /// What was `found` in the configuration.
    ///
    /// # Errors
    /// `unknown`, unless the process is still folding the configuration and cannot tell that something does not exist.
    pub fn known<T>(&self, found: Option<T>, unknown: impl FnOnce() -> Status) -> Result<T, Status> {
        found.ok_or_else(|| if self.0.service.directory_health.is_ready() { unknown() } else { not_owned() })
    }

    /// Sends a cell's requests to `port`.
    pub(super) fn own(&self, cell: Cell, port: S::Port) -> CellOwnership<'_, S> {
        self.set(cell, CellState::Owner(port));
        CellOwnership(self, cell)
    }

    /// A cell that is not ready speaks for all, and then one that stands by.
    fn set(&self, cell: Cell, role: CellState<S::Port>) {
        let mut roles = self.0.roles.lock();
        roles.insert(cell, role);
        let rank = |role: &&CellState<S::Port>| match role {
            CellState::NotReady(_) => 0,
            CellState::Standby(_) => 1,
            CellState::Owner(_) | CellState::Unassigned => 2,
        };
        match roles.values().min_by_key(rank) {
            Some(CellState::NotReady(reason)) => self.0.health.not_ready(reason),
            Some(CellState::Standby(remark)) => self.0.health.ready_with(remark),
            Some(CellState::Owner(_) | CellState::Unassigned) | None => self.0.health.ready(),
        }
    }

    pub(super) fn spawn(&self, cell: Cell, lease: LeaseSource, shutdown: &Shutdown) {
        self.set(cell, CellState::NotReady("starting".to_owned()));
        let (cells, group) = (self.clone(), shutdown.clone());
        shutdown.spawn(S::SPEC.name, async move {
            let placement = if let LeaseSource::Placement(it) = &lease { Some(it) } else { None };
            let open = || cells.host(cell, &lease, &group);
            keep_open(S::SPEC.name, cell, placement, &group, |why| cells.closed(cell, why), open).await;
        });
    }

    fn closed(&self, cell: Cell, why: CellClosed) {
        match why {
            CellClosed::Unassigned => {
                self.set(cell, CellState::Unassigned);
                if self.0.check.remove(cell) {
                    // Another cell whose rows cannot be written says so again at its next checkpoint.
                    self.0.store_health.ready();
                }
            }
            CellClosed::Expired => {
                (1..=S::SPEC.version).for_each(|it| drop(std::fs::remove_file(self.rows_path(cell, it))));
            }
            CellClosed::Failed(reason) => self.set(cell, CellState::NotReady(reason)),
        }
    }

    fn rows_path(&self, cell: Cell, version: u32) -> PathBuf {
        let ServiceSpec { name, file, .. } = S::SPEC;
        self.0.service.platform.data_dir.join(name).join(format!("{file}-{cell}.v{version}.redb"))
    }

    /// Opens a cell's rows, and holds or stands by for its lease until shutdown begins or the cell is left to other processes.
    async fn host(&self, cell: Cell, lease: &LeaseSource, shutdown: &Shutdown) -> Result<(), CellError> {
        let CellRoles { service, settings, store_health, .. } = &*self.0;
        let (platform, ServiceSpec { name, version, .. }) = (&service.platform, S::SPEC);
        let path_of = |version: u32| self.rows_path(cell, version);
        let store_name = format!("{name}-{cell}-rows{version}");
        let spec = DatabaseSpec {
            path: path_of(version),
            cell: Some(cell),
            copy_name: store_name.clone(),
            copy_every_count: settings.copy_every_count,
            checkpoint_every: settings.checkpoint_every,
            health: store_health.clone(),
            rebuild_health: store_health.clone(),
        };
        let host = DatabaseHost::prepare::<RowSchema>(platform, shutdown, spec).await;
        let rows = RowDatabase::open(path_of(version), &store_name, settings.cache_bytes).await?;
        let store = Arc::new(host.host(rows.clone()));
        self.0.check.add(cell, &store);
        let idle = |reason| match reason {
            IdleReason::NotReady(reason) => self.set(cell, CellState::NotReady(reason)),
            IdleReason::OwnedElsewhere { .. } => {
                self.set(cell, CellState::Standby(format!("stands by: {reason}")))
            }
        };
        let stand_by = || {
            Box::pin(async {
                let follower =
                    Follower::begin(&platform.log, &S::SPEC, cell, rows.session(), S::fold, S::FOLD_SHARED)
                        .await?;
                // The logs have given back all that the files of earlier versions held. Most starts find none.
                (1..version).for_each(|older| drop(std::fs::remove_file(path_of(older))));
                // An owner with a part of the configuration would apply old rules.
                while !service.directory_health.is_ready() {
                    tokio::time::sleep(Duration::from_millis(10)).await;
                }
                Ok(follower)
            })
        };
        let tenure = |grant, follower| {
            let (owning, copying) = (owner::own(self, cell, grant, follower), store.copy_when_due());
            Box::pin(async move {
                tokio::select! {
                    biased;
                    ended = owning => ended.map(drop),
                    never = copying => match never {},
                }
            })
        };
        let held = async {
            match lease {
                LeaseSource::Placement(placement) => placement.hold(cell, idle, stand_by, tenure).await,
                LeaseSource::Single(lease) => hold(platform, lease, shutdown, idle, stand_by, tenure).await,
                #[cfg(feature = "testing")]
                LeaseSource::Granted(grant) => {
                    let once = async { tenure(grant.clone(), stand_by().await?).await };
                    tokio::select! {
                        biased;
                        () = shutdown.begun() => {}
                        Err(error) = once => idle(IdleReason::NotReady(trunkline_runtime::error_chain(&error))),
                    }
                }
            }
        };
        Ok(store.run(Box::pin(held)).await?)
    }
}
