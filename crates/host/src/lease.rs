//! Acquires a lease, renews it, and reports its loss at once.
//!
//! A holder never relies on a lease for longer than agent-state does, and checks the time before every step. A process
//! that was suspended and resumes therefore finds its lease lapsed before it does anything.

mod renewer;
mod standalone;

use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::task::Poll;
use std::time::Duration;

use tokio::sync::watch;
use tonic::metadata::MetadataValue;
use tonic::{Code, Status};
use trunkline_agent_state_api::v1::{AcquireLeaseRequest, ReleaseLeaseRequest, RenewLeaseRequest};
use trunkline_model::vocabulary::{Epoch, Millis, NodeId, Timestamp};
use trunkline_runtime::clock::{Clock, SKEW_MAX};
use trunkline_runtime::grpc;
use trunkline_runtime::shutdown::Shutdown;

use self::renewer::LeaseRenewer;
pub use self::standalone::Standalone;
use crate::agent_state_client::{AgentStateClient, CALL_TIME_MAX};

/// How long a lease lasts without renewal, by default.
pub const TTL_DEFAULT: Millis = Millis(3_000);
/// The reason in agent-state's rejection when another process holds the lease.
pub const LEASE_HELD: &str = "LEASE_HELD";
/// The reason in agent-state's rejection of a candidate whose clock is ahead.
const CLOCK_AHEAD: &str = "CLOCK_AHEAD";
/// The metadata key for how far that clock is ahead, in ms.
const AHEAD_KEY: &str = "trunkline-clock-ahead-ms";
/// The metadata key under which [`LEASE_HELD`] names the lease holder.
const HOLDER_KEY: &str = "trunkline-lease-holder";
/// The metadata key for the time left on the lease unless it is renewed, in ms. It is a duration because the waiting client's
/// clock may differ.
const LEFT_KEY: &str = "trunkline-lease-left-ms";
/// The shortest time to live asked for.
const TTL_MIN: Millis = Millis(30);
/// The pause between two attempts for a lease that expires soon, should have expired, or has no known expiry.
const PAUSE_SOON: Millis = Millis(100);
/// The minimum timeout of a lease call, so that a short TTL does not make every call time out.
const CALL_TIME_MIN: Millis = Millis(250);

/// Adds the lease holder, and the time left unless the lease is renewed, to a rejection. For the service that grants leases.
pub fn tell_holder(refusal: &mut Status, holder: &NodeId, left: Millis) {
    if let Ok(holder) = MetadataValue::try_from(holder.as_str()) {
        refusal.metadata_mut().insert(HOLDER_KEY, holder);
    }
    refusal.metadata_mut().insert(LEFT_KEY, MetadataValue::from(left.0));
}

/// Refuses a candidate whose clock read `sent_at` before agent-state's read `now`. For the service that grants leases.
///
/// A grant counts as a sign of life, even if it is given back. The earlier holder's work would then seem to go on.
///
/// # Errors
/// When the candidate's clock is too far ahead.
pub fn check_clock(sent_at: Timestamp, now: Timestamp) -> Result<(), Status> {
    let by = sent_at.since(now);
    if by <= SKEW_MAX {
        return Ok(());
    }
    let message = AcquireError::Ahead { by }.to_string();
    let mut refusal = grpc::status_of(grpc::RejectionKind::FailedPrecondition, CLOCK_AHEAD, message);
    refusal.metadata_mut().insert(AHEAD_KEY, MetadataValue::from(by.0));
    Err(refusal)
}

/// Why an attempt to acquire the lease failed.
#[derive(Debug, Clone)]
pub enum AcquireError {
    /// Another process holds it.
    Held {
        /// The holder, if agent-state named it.
        holder: Option<NodeId>,
        /// The time left unless it is renewed, if agent-state gave it.
        left: Option<Millis>,
    },
    /// The local clock is ahead of agent-state's by this much.
    Ahead { by: Millis },
    /// No replica that can decide has answered.
    Unanswered(Box<Status>),
    /// The request is one that agent-state will never grant.
    Never(Box<Status>),
}

/// Why there is no lease.
#[derive(Debug, thiserror::Error)]
pub enum LeaseError {
    #[error("lease {resource} was not taken: shutdown has begun")]
    ShuttingDown { resource: String },
    /// The request is one that agent-state will never grant.
    #[error("could not take lease {resource}")]
    Refused {
        resource: String,
        /// Agent-state's status.
        #[source]
        source: Box<Status>,
    },
}

/// A process that competes for a lease.
pub struct Candidate<'a> {
    pub client: &'a AgentStateClient,
    pub clock: &'a Clock,
    /// The resource, as `routing/0`.
    pub resource: &'a str,
    pub holder: &'a NodeId,
    /// Where the holder answers gRPC, empty when it serves nothing.
    pub address: &'a str,
    /// How long it is to last without renewal; at least 30 ms. It is renewed every third of this.
    pub ttl: Millis,
    /// Makes the lease last longer.
    pub standalone: &'a Standalone,
    /// The policy for a lease that expires while agent-state is unreachable.
    pub doubt: ExpiryPolicy,
}

/// How the holder treats a lease that expired because agent-state could not be reached to renew it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExpiryPolicy {
    /// The lease is lost: another process may hold it by now.
    Ends,
    /// The lease is in doubt until agent-state is reachable again. For a resource that no other process can take over, and that
    /// must not be dropped during a network partition. [`Tenure::valid`] is false meanwhile; a renewal makes it true again.
    Lasts,
}

impl Candidate<'_> {
    /// Asks once.
    ///
    /// Requests the lease once. It counts from when the request was sent, so the holder never relies on it for longer than
    /// agent-state does, whatever the clock skew. Each attempt is a separate command, so that a late response cannot belong to
    /// an earlier request. A process that already holds the lease gets a newer one.
    ///
    /// # Errors
    /// When there is no lease.
    pub async fn ask(&self) -> Result<Lease, AcquireError> {
        let ttl = self.standalone.ttl(self.ttl.max(TTL_MIN));
        let (sent_at, judged_at) = (self.clock.now(), judged_time(self.clock));
        let request = AcquireLeaseRequest {
            command_id: String::new(),
            resource: self.resource.to_owned(),
            holder: self.holder.to_string(),
            ttl_ms: ttl.0,
            address: self.address.to_owned(),
            sent_at_ms: judged_at.0,
        };
        let granted = match self.client.with_time_max(call_time_max(ttl)).acquire_lease(request).await {
            Ok(granted) => granted,
            Err(status) => return Err(AcquireError::from(status)),
        };
        // A voter that began to lead after it had taken the request has not checked the clock.
        if let Some(by) = ahead(judged_at, granted.expires_at_ms, ttl) {
            self.give_back(Epoch(granted.epoch)).await;
            return Err(AcquireError::Ahead { by });
        }
        // Deadlines made here are judged by agent-state's time, which never falls.
        let moved = self.clock.not_before(Timestamp(granted.expires_at_ms) - ttl);
        self.clock.confirm(Timestamp(granted.expires_at_ms) - ttl, ttl);
        let until = sent_at + moved + ttl;
        tracing::info!(resource = self.resource, epoch = granted.epoch, "lease taken");
        let tenure = Tenure::new(self.resource, Epoch(granted.epoch), self.clock, until, self.doubt);
        tenure.learn_feature_level(granted.feature_level);
        let previous = granted.previous_renewed_at_ms;
        let previous_renewed_at = (previous != 0).then_some(Timestamp(previous));
        Ok(Lease::kept(self, tenure, previous_renewed_at, sent_at + moved, until))
    }

    /// Releases a lease that was granted but is not wanted. If that fails, it expires by itself.
    async fn give_back(&self, epoch: Epoch) {
        let request = ReleaseLeaseRequest {
            command_id: String::new(),
            resource: self.resource.to_owned(),
            holder: self.holder.to_string(),
            epoch: epoch.0,
        };
        if let Err(status) = self.client.with_time_max(Duration::from_secs(1)).release_lease(request).await {
            tracing::debug!(resource = self.resource, reason = status.message(), "lease left to lapse");
        }
    }

    /// Retries until the lease is granted. `denied` gets every refusal but the last.
    ///
    /// # Errors
    /// When shutdown begins, or agent-state rejects the request as invalid.
    pub async fn wait(
        &self,
        shutdown: &Shutdown,
        mut denied: impl FnMut(&AcquireError),
    ) -> Result<Lease, LeaseError> {
        let resource = || self.resource.to_owned();
        let mut waits = false;
        loop {
            let answer = tokio::select! {
                biased;
                () = shutdown.begun() => return Err(LeaseError::ShuttingDown { resource: resource() }),
                answer = self.ask() => answer,
            };
            let refused = match answer {
                Ok(lease) => return Ok(lease),
                Err(AcquireError::Never(source)) => {
                    return Err(LeaseError::Refused { resource: resource(), source });
                }
                Err(refused) => refused,
            };
            if !waits {
                tracing::info!(resource = self.resource, reason = %refused, "waits for lease");
                waits = true;
            }
            denied(&refused);
            tokio::select! {
                biased;
                () = shutdown.begun() => return Err(LeaseError::ShuttingDown { resource: resource() }),
                () = self.clock.sleep(self.pause(&refused)) => {}
            }
        }
    }

    /// How long to wait after a rejection. A candidate that was told when the lease expires retries then. Before that it polls
    /// only often enough to notice a released lease, because each request is a command that agent-state's replicas write to their
    /// logs.
    pub(crate) fn pause(&self, refused: &AcquireError) -> Millis {
        let usual = Millis(self.ttl.0 / 6).max(Millis(10));
        let soon = match refused {
            AcquireError::Held { left: Some(left), .. } => (*left).max(PAUSE_SOON),
            AcquireError::Held { left: None, .. } | AcquireError::Unanswered(_) | AcquireError::Never(_) => {
                PAUSE_SOON
            }
            // An operator or the machine's time service will correct the clock.
            AcquireError::Ahead { .. } => usual,
        };
        soon.min(usual)
    }
}

impl From<Status> for AcquireError {
    fn from(status: Status) -> Self {
        if never(&status) {
            return Self::Never(Box::new(status));
        }
        let said = |key| status.metadata().get(key).and_then(|value| value.to_str().ok());
        let span = |key| said(key).and_then(|text| text.parse().ok()).map(Millis);
        match (grpc::reason_of(&status), span(AHEAD_KEY)) {
            (Some(LEASE_HELD), _) => Self::Held {
                holder: said(HOLDER_KEY).and_then(|text| NodeId::parse(text).ok()),
                left: span(LEFT_KEY),
            },
            (Some(CLOCK_AHEAD), Some(by)) => Self::Ahead { by },
            _ => Self::Unanswered(Box::new(status)),
        }
    }
}

impl std::fmt::Display for AcquireError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Held { holder: Some(holder), .. } => write!(f, "{holder} has it"),
            Self::Held { holder: None, .. } => f.write_str("another node has it"),
            Self::Ahead { by } => {
                write!(f, "this clock is {:.1} s ahead of agent-state's", by.0 as f64 / 1_000.0)
            }
            Self::Unanswered(status) | Self::Never(status) => f.write_str(status.message()),
        }
    }
}

impl std::error::Error for AcquireError {}

/// The ownership of a resource, renewed in the background every third of its time to live until dropped or lost.
pub struct Lease {
    /// The leased resource, such as `routing/0`.
    pub resource: String,
    /// The fencing token: the Raft index of the grant.
    pub epoch: Epoch,
    /// When the lease before this one was last renewed; `None` when there was none.
    pub previous_renewed_at: Option<Timestamp>,
    holder: NodeId,
    client: AgentStateClient,
    /// Ends the renewals when dropped.
    renewals: Renewals,
}

/// Tells code that acts under a lease whether the lease is still valid. Cheap to clone.
#[derive(Clone)]
pub struct Tenure(Arc<TenureInner>);

struct TenureInner {
    resource: String,
    epoch: Epoch,
    clock: Clock,
    doubt: ExpiryPolicy,
    state: watch::Sender<State>,
    feature_level: AtomicU32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    Held { until: Timestamp },
    Over,
}

impl Tenure {
    /// A tenure that ends at `until` unless a [`Lease`] extends it. Without a lease it serves to test code that runs under one.
    pub fn new(resource: &str, epoch: Epoch, clock: &Clock, until: Timestamp, doubt: ExpiryPolicy) -> Self {
        let (resource, clock) = (resource.to_owned(), clock.clone());
        let (state, _) = watch::channel(State::Held { until });
        Self(Arc::new(TenureInner { resource, epoch, clock, doubt, state, feature_level: AtomicU32::new(0) }))
    }

    /// Resolves when a renewal is refused, the lease expires (unless the policy keeps it in doubt), or it is released.
    /// Cancel-safe.
    ///
    /// The time is checked at every poll. Polled before the work under the lease, it stops that work once the lease has expired,
    /// even in a process that was suspended past the TTL and whose timers have not fired yet.
    pub async fn over(&self) {
        let mut state = self.0.state.subscribe();
        // The sender lives in `self`: the channel cannot close while we wait.
        let mut told = pin!(state.wait_for(|state| *state == State::Over));
        poll_fn(|context| {
            if self.0.doubt == ExpiryPolicy::Ends && !self.valid(self.0.clock.now()) {
                self.end(Some("it ran out unrenewed"));
                return Poll::Ready(());
            }
            told.as_mut().poll(context).map(drop)
        })
        .await;
    }

    /// Whether the lease is held at `now`, by this side's clock.
    pub fn valid(&self, now: Timestamp) -> bool {
        matches!(*self.0.state.borrow(), State::Held { until } if now < until)
    }

    /// Agent-state's feature level at the grant or the last renewal.
    pub fn feature_level(&self) -> u32 {
        self.0.feature_level.load(Ordering::Relaxed)
    }

    fn learn_feature_level(&self, level: u32) {
        self.0.feature_level.fetch_max(level, Ordering::Relaxed);
    }

    /// Resolves once the lease is held, or once it is not: over, or in doubt. Cancel-safe.
    pub async fn becomes(&self, held: bool) {
        let mut state = self.0.state.subscribe();
        loop {
            let until = match *state.borrow_and_update() {
                State::Held { until } if self.0.clock.now() < until => Some(until),
                State::Held { .. } | State::Over => None,
            };
            if until.is_some() == held {
                return;
            }
            tokio::select! {
                // The sender lives in `self`: the channel cannot close while we wait.
                _ = state.changed() => {}
                () = self.0.clock.sleep_until(until) => {}
            }
        }
    }

    /// Makes the tenure last to `until` unless it has ended; returns whether it is held.
    fn prolong(&self, until: Timestamp) -> bool {
        self.0.state.send_if_modified(|state| {
            let held = *state != State::Over;
            if held {
                *state = State::Held { until };
            }
            held
        })
    }

    /// Ends the tenure. The first task to notice that the lease is lost reports the reason.
    fn end(&self, lost: Option<&str>) {
        let ended =
            self.0.state.send_if_modified(|state| std::mem::replace(state, State::Over) != State::Over);
        if let Some(reason) = lost.filter(|_| ended) {
            tracing::warn!(resource = self.0.resource, epoch = %self.0.epoch, reason, "lease lost");
        }
    }
}

impl Lease {
    /// Takes the ownership of `resource`; waits while another process holds it or agent-state cannot be reached. `address` is
    /// where the holder answers gRPC, empty when it serves nothing. `ttl` is at least 30 ms.
    #[allow(clippy::too_many_arguments, reason = "each is a different type and all are needed")]
    pub async fn acquire(
        client: &AgentStateClient,
        clock: &Clock,
        resource: &str,
        holder: &NodeId,
        address: &str,
        ttl: Millis,
        shutdown: &Shutdown,
    ) -> Result<Self, LeaseError> {
        let (standalone, doubt) = (&Standalone::default(), ExpiryPolicy::Ends);
        Candidate { client, clock, resource, holder, address, ttl, standalone, doubt }
            .wait(shutdown, |_| {})
            .await
    }

    fn kept(
        by: &Candidate<'_>,
        tenure: Tenure,
        previous_renewed_at: Option<Timestamp>,
        granted_at: Timestamp,
        until: Timestamp,
    ) -> Self {
        let (resource, epoch) = (tenure.0.resource.clone(), tenure.0.epoch);
        let keeper = LeaseRenewer {
            client: by.client.clone(),
            request: RenewLeaseRequest {
                command_id: String::new(),
                resource: resource.clone(),
                holder: by.holder.to_string(),
                epoch: epoch.0,
                ttl_ms: 0,
            },
            ttl: by.ttl.max(TTL_MIN),
            standalone: by.standalone.clone(),
            tenure: tenure.clone(),
        };
        let task = tokio::spawn(keeper.keep(granted_at, until)).abort_handle();
        Self {
            resource,
            epoch,
            previous_renewed_at,
            holder: by.holder.clone(),
            client: by.client.clone(),
            renewals: Renewals { tenure, task },
        }
    }

    /// A handle that tells code acting under this lease whether it is still valid.
    pub fn tenure(&self) -> Tenure {
        self.renewals.tenure.clone()
    }

    /// Resolves when a renewal was refused or the lease ran out unrenewed. Cancel-safe.
    pub async fn lost(&self) {
        self.renewals.tenure.over().await;
    }

    /// Whether the lease is held at `now`, by this side's clock.
    pub fn valid(&self, now: Timestamp) -> bool {
        self.renewals.tenure.valid(now)
    }

    /// Releases the lease, so that the next owner need not wait. If that fails, the lease expires by itself.
    pub async fn release(self) {
        drop(self.renewals);
        let request = ReleaseLeaseRequest {
            command_id: String::new(),
            resource: self.resource.clone(),
            holder: self.holder.to_string(),
            epoch: self.epoch.0,
        };
        match self.client.with_time_max(Duration::from_secs(1)).release_lease(request).await {
            Ok(_) => tracing::info!(resource = self.resource, epoch = self.epoch.0, "lease given back"),
            Err(status) => {
                tracing::info!(resource = self.resource, reason = status.message(), "lease left to lapse");
            }
        }
    }
}

/// How long one call about a lease may take. An unanswered renewal leaves time to try the other voters before the lease expires.
fn call_time_max(ttl: Millis) -> Duration {
    Duration::from_millis(Millis(ttl.0 / 3).max(CALL_TIME_MIN).0.unsigned_abs()).min(CALL_TIME_MAX)
}

/// The time that must not be ahead of agent-state's. It includes a jump of the machine's clock that the process ignores: brokers, buckets
/// and TLS still go by the machine's.
fn judged_time(clock: &Clock) -> Timestamp {
    clock.now().max(clock.afresh().now())
}

/// By how much a clock that read `sent_at` is too far ahead of agent-state, judged by the expiry that agent-state granted; 0 without
/// one.
fn ahead(sent_at: Timestamp, expires_at_ms: i64, ttl: Millis) -> Option<Millis> {
    let theirs = Timestamp(expires_at_ms) - ttl;
    let by = sent_at.since(theirs);
    (expires_at_ms > 0 && by > SKEW_MAX).then_some(by)
}

/// Whether agent-state will never grant this.
fn never(status: &Status) -> bool {
    matches!(
        status.code(),
        Code::InvalidArgument | Code::PermissionDenied | Code::Unauthenticated | Code::Unimplemented
    )
}

/// The renewal task. When it ends, the tenure ends for every clone.
struct Renewals {
    tenure: Tenure,
    task: tokio::task::AbortHandle,
}

impl Drop for Renewals {
    fn drop(&mut self) {
        self.task.abort();
        self.tenure.end(None);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use trunkline_runtime::id_generator::IdGenerator;

    /// After `denied`, a candidate for a lease of `ttl` asks again after `pause`, in ms.
    #[track_caller]
    fn check(ttl: i64, denied: AcquireError, pause: i64) {
        let (clock, _hand) = Clock::manual(Timestamp(10_000));
        let client = AgentStateClient::new(&[], IdGenerator::seeded(1));
        let (holder, ttl) = (NodeId::parse("nod_a").unwrap(), Millis(ttl));
        let candidate = Candidate {
            client: &client,
            clock: &clock,
            resource: "x",
            holder: &holder,
            address: "",
            ttl,
            standalone: &Standalone::default(),
            doubt: ExpiryPolicy::Ends,
        };
        assert_eq!(candidate.pause(&denied), Millis(pause));
    }

    #[test]
    fn who_was_told_when_a_lease_lapses_asks_then_and_seldom_before() {
        let held = |left| AcquireError::Held { holder: None, left: Some(Millis(left)) };
        let nobody = || AcquireError::Unanswered(Box::new(Status::unavailable("no quorum")));
        check(2_000, held(2_000), 333);
        check(2_000, held(200), 200);
        // Never later than 100 ms after it lapsed.
        check(2_000, held(1), 100);
        check(2_000, held(-5_000), 100);
        check(2_000, AcquireError::Held { holder: None, left: None }, 100);
        check(2_000, nobody(), 100);
        check(300, held(300), 50);
        check(300, nobody(), 50);
        check(30, nobody(), 10);
    }

    #[test]
    fn a_refusal_carries_who_has_the_lease_and_for_how_long_yet() {
        let mut status = grpc::status_of(grpc::RejectionKind::Conflict, LEASE_HELD, "lease is held");
        let told = |status: &Status| format!("{:?}", AcquireError::from(status.clone()));
        assert_eq!(told(&status), "Held { holder: None, left: None }");
        tell_holder(&mut status, &NodeId::parse("nod_b").unwrap(), Millis(1_200));
        assert_eq!(told(&status), "Held { holder: Some(nod_b), left: Some(1200ms) }");
    }
}
