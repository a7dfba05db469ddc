//! The life of every writer: stand by, take the lease, own, and begin again after any failure.
//!
//! ```text
//! ┌─► begin a standby: fold to the ends ─► fold on, ask for the lease ─► tenure: fence the log, catch up, run ─┐
//! └──────────────────── fold failed · lease lost · append failed · log failed ◄────────────────────────────────┘
//! ```
//! Only the logs survive from one tenure to the next, so there is one path for every recovery. Shutdown is no special
//! case: the process drops the tenure at any point, and everything that it had acknowledged is durable.
//!
//! The standby folds the logs before it asks for the lease. A restarted process therefore cannot take the lease, under
//! its old name, from a standby that is ready, and then make all clients wait while it folds.

use std::error::Error;
use std::pin::pin;
use std::time::Duration;

use tokio::time::Instant;
use trunkline_model::vocabulary::{Epoch, Millis, NodeId, Timestamp};
use trunkline_runtime::error_chain;
use trunkline_runtime::grpc::reason_of;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::telemetry::names;

use super::placement::CellRole;
use crate::agent_state_client::AgentStateClient;
use crate::lease::{AcquireError, Candidate, ExpiryPolicy, Lease, LeaseError, Tenure};
use crate::platform::Platform;

const BACKOFF: Backoff = Backoff::doubling(Duration::from_millis(100), Duration::from_secs(5));

/// The resource to own, the owner's address and the lease's TTL.
#[derive(Debug, Clone)]
pub struct OwnerSpec {
    /// The lease's resource and the lane written, as `routing/0`.
    pub resource: String,
    /// Where the owner answers gRPC, as `host:port`; empty when it serves nothing.
    pub address: String,
    /// How long the lease lasts without renewal.
    pub ttl: Millis,
}

/// The granted lease with which a tenure begins.
#[derive(Clone)]
pub struct Grant {
    /// The fencing token of the lease and of everything written under it.
    pub epoch: Epoch,
    /// When the lease before this one was last renewed; `None` when there was none.
    pub previous_renewed_at: Option<Timestamp>,
    /// Tells whether the lease is still valid.
    pub tenure: Tenure,
    /// The client that acquired the lease. It knows the leader of agent-state.
    pub client: AgentStateClient,
}

/// State that is folded while another process holds the lease, so that a tenure need not start from scratch.
pub trait Standby: Send {
    /// Why folding failed.
    type Error: Error;

    /// Folds the next record, when there is one. Cancel-safe: what was read was folded.
    ///
    /// # Errors
    /// When the standby cannot go on. Another one is begun.
    fn step(&mut self) -> impl Future<Output = Result<(), Self::Error>> + Send;
}

/// The standby of an owner that folds everything when its tenure begins.
#[derive(Debug)]
pub struct ColdStandby;

impl ColdStandby {
    /// Begins it.
    ///
    /// # Errors
    /// Never.
    pub async fn begin() -> Result<Self, !> {
        Ok(Self)
    }
}

impl Standby for ColdStandby {
    type Error = !;

    fn step(&mut self) -> impl Future<Output = Result<(), !>> + Send {
        std::future::pending()
    }
}

/// Why a would-be owner does not serve. Its `Display` is a phrase for the operator.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum IdleReason {
    /// The process is not ready to own the resource, and why.
    NotReady(String),
    /// The process is ready, but another node owns the resource.
    OwnedElsewhere {
        resource: String,
        /// The current owner, if agent-state named one.
        owner: Option<NodeId>,
    },
}

impl std::fmt::Display for IdleReason {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::NotReady(reason) => f.write_str(reason),
            Self::OwnedElsewhere { resource, owner: Some(owner) } => write!(f, "{owner} has {resource}"),
            Self::OwnedElsewhere { resource, owner: None } => write!(f, "another node has {resource}"),
        }
    }
}

/// Holds `seat` until shutdown begins: begins a standby and keeps it folded until the lease is granted, runs `tenure` under
/// each lease, and begins again with a new one whenever it ends or the lease is lost. The lease is given back unless it
/// was lost.
///
/// `stand_by` folds the logs to their ends. `idle` gets the reason why this process does not serve, possibly repeatedly; the tenure
/// itself reports that it serves. Errors of a tenure or a standby are logged here, once, with their causes; a standby that keeps
/// failing is logged the first time.
pub async fn hold<S, B, R, E>(
    platform: &Platform,
    seat: &OwnerSpec,
    shutdown: &Shutdown,
    idle: impl Fn(IdleReason),
    stand_by: impl FnMut() -> B,
    tenure: impl FnMut(Grant, S) -> R,
) where
    S: Standby,
    B: Future<Output = Result<S, S::Error>>,
    R: Future<Output = Result<(), E>>,
    E: Error,
{
    hold_as(platform, seat, None, shutdown, idle, stand_by, tenure).await;
}

/// As [`hold`]. With a `role`, the process holds the lease only while its cell is assigned here, and it ends when
/// the cell is left to other processes.
pub(super) async fn hold_as<S, B, R, E>(
    platform: &Platform,
    seat: &OwnerSpec,
    role: Option<&CellRole>,
    shutdown: &Shutdown,
    idle: impl Fn(IdleReason),
    mut stand_by: impl FnMut() -> B,
    mut tenure: impl FnMut(Grant, S) -> R,
) where
    S: Standby,
    B: Future<Output = Result<S, S::Error>>,
    R: Future<Output = Result<(), E>>,
    E: Error,
{
    let client = AgentStateClient::new(&platform.endpoints.agent_state, platform.mint.clone());
    let holder = Holder { platform, client: &client, seat, role, shutdown, idle: &idle };
    let (mut failing, mut after_standby, mut after_tenure) = (false, BACKOFF, BACKOFF);
    let mut stays_ready = role.is_some_and(|it| it.added_later);
    loop {
        if !std::mem::take(&mut stays_ready) && !failing {
            idle(IdleReason::NotReady(format!("folds the logs of {}", seat.resource)));
        }
        let begun = tokio::select! {
            biased;
            () = shutdown.begun() => return,
            () = holder.unassigned() => return,
            begun = stand_by() => begun,
        };
        let waited = match begun {
            Ok(standby) => {
                if std::mem::take(&mut failing) {
                    tracing::info!(resource = seat.resource, "standby folds the logs again");
                }
                let began = Instant::now();
                let waited = holder.wait(standby).await;
                after_standby.reset_after(began.elapsed());
                waited
            }
            Err(error) => StandbyResult::FoldFailed(error),
        };
        let reason = match waited {
            StandbyResult::Ended => return,
            StandbyResult::Refused(reason) => reason,
            StandbyResult::FoldFailed(error) => {
                holder.fold_failed(&error, std::mem::replace(&mut failing, true));
                if !after_standby.wait(shutdown.begun()).await {
                    return;
                }
                continue;
            }
            StandbyResult::Granted(lease, standby) => {
                let began = Instant::now();
                let ended = holder.own(lease, standby, &mut tenure).await;
                after_tenure.reset_after(began.elapsed());
                match ended {
                    TenureEnd::ShuttingDown => return,
                    TenureEnd::LeaseLost | TenureEnd::HandedOver => continue,
                    TenureEnd::Failed(reason) => reason,
                }
            }
        };
        tracing::error!(resource = seat.resource, reason, "owner begins again");
        idle(IdleReason::NotReady(format!("the owner of {} failed: {reason}", seat.resource)));
        if !after_tenure.wait(shutdown.begun()).await {
            return;
        }
    }
}

/// A process that competes for and holds a resource, with its clients and signals.
struct Holder<'a, I> {
    platform: &'a Platform,
    client: &'a AgentStateClient,
    seat: &'a OwnerSpec,
    role: Option<&'a CellRole>,
    shutdown: &'a Shutdown,
    idle: &'a I,
}

#[allow(clippy::large_enum_variant, reason = "passed on once")]
enum StandbyResult<S: Standby> {
    Granted(Lease, S),
    FoldFailed(S::Error),
    Refused(String),
    /// By shutdown, or because the cell is left to other processes.
    Ended,
}

enum TenureEnd {
    ShuttingDown,
    LeaseLost,
    HandedOver,
    Failed(String),
}

impl<I: Fn(IdleReason)> Holder<'_, I> {
    /// Waits for the lease while the standby keeps folding.
    async fn wait<S: Standby>(&self, mut standby: S) -> StandbyResult<S> {
        let OwnerSpec { resource, address, ttl } = self.seat;
        let Platform { clock, node_id: holder, standalone, .. } = self.platform;
        (self.idle)(IdleReason::NotReady(format!("waits for the lease {resource}")));
        let candidate = Candidate {
            client: self.client,
            clock,
            resource,
            holder,
            address,
            ttl: *ttl,
            standalone,
            doubt: ExpiryPolicy::Ends,
        };
        let mut asking = pin!(async {
            let Some(role) = self.role else {
                return candidate
                    .wait(self.shutdown, |denied| (self.idle)(self.idle_because(denied)))
                    .await
                    .map(Some);
            };
            tokio::select! {
                biased;
                () = self.shutdown.begun() => Err(LeaseError::ShuttingDown { resource: resource.clone() }),
                answer = self.ask_when_assigned(&candidate, role) => answer,
            }
        });
        loop {
            tokio::select! {
                biased;
                answer = &mut asking => return match answer {
                    Ok(Some(lease)) => StandbyResult::Granted(lease, standby),
                    Ok(None) | Err(LeaseError::ShuttingDown { .. }) => StandbyResult::Ended,
                    Err(refused @ LeaseError::Refused { .. }) => {
                        self.restarts("lease refused");
                        StandbyResult::Refused(error_chain(&refused))
                    }
                },
                stepped = standby.step() => if let Err(error) = stepped {
                    return StandbyResult::FoldFailed(error);
                },
            }
        }
    }

    /// Asks for the lease whenever the cell is assigned here. A change of the assignment interrupts no request: a lease that was
    /// granted unnoticed would leave the cell without an owner until it lapses. `None` once the cell is left to other processes.
    async fn ask_when_assigned(
        &self,
        candidate: &Candidate<'_>,
        role: &CellRole,
    ) -> Result<Option<Lease>, LeaseError> {
        let (resource, mut logged) = (&self.seat.resource, false);
        loop {
            let elsewhere =
                |owner| IdleReason::OwnedElsewhere { resource: resource.clone(), owner: Some(owner) };
            if !role.assigned(|owner| (self.idle)(elsewhere(owner))).await {
                return Ok(None);
            }
            let denied = match candidate.ask().await {
                Ok(lease) => return Ok(Some(lease)),
                // Agent-state may learn of an added cell a moment later than this process.
                Err(AcquireError::Never(source)) if reason_of(&source) != Some("UNKNOWN_CELL") => {
                    return Err(LeaseError::Refused { resource: resource.clone(), source });
                }
                Err(denied) => denied,
            };
            if !std::mem::replace(&mut logged, true) {
                tracing::info!(resource, reason = %denied, "waits for lease");
            }
            (self.idle)(self.idle_because(&denied));
            self.platform.clock.sleep(candidate.pause(&denied)).await;
        }
    }

    /// Resolves when the cell is assigned to another process.
    async fn revoked(&self) {
        match self.role {
            Some(role) => role.revoked().await,
            None => std::future::pending().await,
        }
    }

    async fn unassigned(&self) {
        match self.role {
            Some(role) => role.unassigned().await,
            None => std::future::pending().await,
        }
    }

    fn idle_because(&self, denied: &AcquireError) -> IdleReason {
        let resource = self.seat.resource.clone();
        match denied {
            // The lease belongs to an earlier run of this process, so no process is serving.
            AcquireError::Held { holder: Some(holder), .. } if *holder == self.platform.node_id => {
                IdleReason::NotReady(format!("waits for its own lease {resource} to lapse"))
            }
            AcquireError::Held { holder, .. } => {
                IdleReason::OwnedElsewhere { resource, owner: holder.clone() }
            }
            AcquireError::Ahead { .. } | AcquireError::Unanswered(_) | AcquireError::Never(_) => {
                IdleReason::NotReady(format!("agent-state does not grant the lease {resource}: {denied}"))
            }
        }
    }

    /// Reports the failure; only the first in a row is logged.
    fn fold_failed(&self, error: &impl Error, failing: bool) {
        let (resource, reason) = (&self.seat.resource, error_chain(error));
        self.restarts("standby failed");
        if !failing {
            tracing::error!(resource, reason, "standby begins again");
        }
        (self.idle)(IdleReason::NotReady(format!("cannot fold the logs of {resource}: {reason}")));
    }

    /// Runs a tenure under a lease, and gives the lease back unless it was lost.
    async fn own<S, R, E>(&self, lease: Lease, standby: S, tenure: impl FnOnce(Grant, S) -> R) -> TenureEnd
    where
        R: Future<Output = Result<(), E>>,
        E: Error,
    {
        let grant = Grant {
            epoch: lease.epoch,
            previous_renewed_at: lease.previous_renewed_at,
            tenure: lease.tenure(),
            client: self.client.clone(),
        };
        let ended = tokio::select! {
            biased;
            () = self.shutdown.begun() => TenureEnd::ShuttingDown,
            // Polled before the tenure: a process that wakes up late must not take another step.
            () = lease.lost() => {
                self.restarts("lease lost");
                return TenureEnd::LeaseLost;
            }
            () = self.revoked() => {
                tracing::info!(resource = self.seat.resource, "hands the cell over to another process");
                TenureEnd::HandedOver
            }
            ended = tenure(grant, standby) => match ended {
                Ok(()) => {
                    self.restarts("ended");
                    TenureEnd::Failed("it ended by itself".to_owned())
                }
                Err(error) => {
                    self.restarts("failed");
                    TenureEnd::Failed(error_chain(&error))
                }
            },
        };
        lease.release().await;
        ended
    }

    fn restarts(&self, reason: &'static str) {
        let kind = self.seat.resource.split('/').next().unwrap_or_default();
        let labels = [("resource", kind), ("reason", reason)];
        self.platform.telemetry.counter(names::OWNER_RESTARTS, &labels).inc();
    }
}
