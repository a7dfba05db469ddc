//! Group commit: the commands that arrive while an entry becomes durable form the next entry.
//!
//! A write to disk and a round trip cost the same for one command and for many.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use openraft::async_runtime::watch::WatchReceiver;
use openraft::error::{ClientWriteError, ForwardReason, RaftError};
use parking_lot::MutexGuard;
use prost::Message;
use tokio::sync::{Mutex, Notify, oneshot};
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_rules::{OUTAGE_AFTER, Reply, WISH_COUNT_MAX};
use trunkline_model::vocabulary::{NodeId, Timestamp};
use trunkline_runtime::deadline;
use trunkline_runtime_host::lease::Standalone;

use super::quorum::Quorum;
use super::waiting::{FairQueue, Pace, Party};
use crate::clocks::{ClockError, Clocks};
use crate::store::raft_types::{Applied, Proposed, Raft, TypeConfig};

/// Upper and lower bound on the length of the proposal queue. When it is full, a command is rejected; see [`FairQueue`].
const WAITING_COUNT_MAX: usize = 4096;
const WAITING_COUNT_MIN: usize = 256;
/// Within these bounds, the queue holds as many commands as are committed in this time: half of a client's timeout for one
/// attempt. After a longer wait the client would time out before the reply.
const WAIT_MAX: Duration = Duration::from_secs(1);
const BATCH_COUNT_MAX: usize = 256;
/// Approximate maximum size of one entry, in bytes.
const BATCH_BYTES_MAX: usize = 1 << 20;

/// Why there is no reply. After [`ProposeError::TimedOut`] and [`ProposeError::Stopped`] the command may or may not take effect;
/// a retry with the same command id shows which. After any other error it was not accepted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProposeError {
    /// Another replica leads, or no leader is known.
    #[error("{}", if leader.is_empty() { "no quorum: this replica knows of no leader" } else { "this replica does not lead" })]
    NotLeader {
        /// The leader's address; empty if there is none.
        leader: String,
    },
    #[error("no quorum: too few voters answer the leader")]
    NoQuorum,
    #[error("too many commands wait")]
    Overloaded {
        /// The estimated time until there is room again.
        again_after: Duration,
    },
    #[error("this replica does not lead: {0}")]
    Clock(#[from] ClockError),
    #[error("no quorum confirmed the command in time")]
    TimedOut,
    #[error("this replica has stopped: {0}")]
    Stopped(String),
}

/// How often the quorum is checked while an entry is in flight.
const QUORUM_LOOK_EVERY: Duration = Duration::from_millis(50);
/// How often a leader without a lease tries again.
const LEASE_LOOK_EVERY: Duration = Duration::from_millis(2);

type Written = openraft::raft::ClientWriteResponse<TypeConfig>;
type Refused = ClientWriteError<TypeConfig>;

/// How long a deferred command waits for an entry to join.
const RIDE_WAIT_MAX: Duration = Duration::from_millis(50);

/// After this time without a commit, an entry begins with a tick that lets the machine look for an outage.
const RESUMES_AFTER: Duration = Duration::from_millis(OUTAGE_AFTER.0.unsigned_abs() / 2);

/// How often an idle proposer notes that it runs.
const IDLE_TURN_EVERY: Duration = Duration::from_millis(250);
/// What a turn of the proposer takes beyond this is a pause. So much of each turn always counts against leases, and that of a
/// dead node lapses also while every commit is slow.
const TURN_TIME_MAX: Duration = Duration::from_millis(500);

struct Waiting {
    command: api::LoggedCommand,
    /// `None` for a deferred command, which may have been stamped before the process was suspended.
    stamped_at: Option<Instant>,
    /// `None` for a deferred command.
    reply: Option<oneshot::Sender<Result<(u64, Reply), ProposeError>>>,
}

impl Waiting {
    fn rider(command: api::LoggedCommand) -> Self {
        Self { command, stamped_at: None, reply: None }
    }

    /// The tick that goes before a batch, at the time of the batch's newest command. After a pause it is at the time when that ended:
    /// the commands may have waited through most of it.
    fn resuming(
        batch: &[Self],
        pause: Option<(Duration, Timestamp)>,
        restarted: Option<&NodeId>,
        started: bool,
    ) -> Self {
        let stamps = batch.iter().map(|it| it.command.proposed_at_ms);
        let proposed_at_ms = stamps.chain(pause.map(|(_, now)| now.0)).max().unwrap_or_default();
        let paused_ms = pause.and_then(|(length, _)| i64::try_from(length.as_millis()).ok()).unwrap_or(0);
        let command_id = format!("cmd_resume-{proposed_at_ms}");
        let tick = api::DeadlineTick {
            command_id,
            resumes: true,
            paused_ms,
            restarted_node_id: restarted.map(ToString::to_string).unwrap_or_default(),
            lease_margin_ms: restarted.map_or(0, |_| Standalone::MARGIN.0),
            started,
        };
        let action = Some(api::logged_command::Action::DeadlineTick(tick));
        Self::rider(api::LoggedCommand { proposed_at_ms, traceparent: String::new(), action })
    }
}

/// A command whose result is not awaited. It does not justify an entry of its own, and is added to the next one.
#[derive(Default)]
struct DeferredCommand {
    command: parking_lot::Mutex<Option<api::LoggedCommand>>,
    came: Notify,
}

impl DeferredCommand {
    fn seat(&self) -> parking_lot::MutexGuard<'_, Option<api::LoggedCommand>> {
        self.command.lock()
    }

    /// Takes the deferred command once it has waited long enough.
    async fn waited(&self) -> api::LoggedCommand {
        loop {
            if self.seat().is_none() {
                self.came.notified().await;
                continue;
            }
            tokio::time::sleep(RIDE_WAIT_MAX).await;
            if let Some(command) = self.seat().take() {
                return command;
            }
        }
    }
}

/// Accepts commands for proposal. Cheap to clone; clones share the queue.
#[derive(Clone)]
pub struct Proposer {
    room: Arc<QueueGuard>,
    rider: Arc<DeferredCommand>,
}

struct ProposalQueue {
    lines: parking_lot::Mutex<(FairQueue<Waiting>, Pace)>,
    came: Notify,
    closed: AtomicBool,
}

impl ProposalQueue {
    fn lines(&self) -> MutexGuard<'_, (FairQueue<Waiting>, Pace)> {
        self.lines.lock()
    }

    /// Queues a command. If that evicts a command, its client is told when to retry.
    fn join(&self, party: Party, command_id: &str, waiting: Waiting) {
        let (refused, again_after) = {
            let (lines, pace) = &mut *self.lines();
            let refused = lines.join(party, command_id, waiting);
            (refused, pace.time_for(lines.count()))
        };
        self.came.notify_one();
        if let Some(reply) = refused.and_then(|it| it.reply) {
            let _ = reply.send(Err(ProposeError::Overloaded { again_after }));
        }
    }

    fn count(&self) -> usize {
        self.lines().0.count()
    }

    /// Records that `count` commands were committed in `took`, and that `left_count` had to wait for the next batch.
    fn decided(&self, count: usize, took: Duration, left_count: usize) {
        let (lines, pace) = &mut *self.lines();
        pace.decided(count, took, left_count);
        lines.narrow(pace.count_in(WAIT_MAX).clamp(WAITING_COUNT_MIN, WAITING_COUNT_MAX));
    }

    /// The next command, if it fits. Commands whose clients have given up are skipped: nothing was accepted, and a retry keeps
    /// its place.
    fn next(&self, size: &mut Size) -> Option<Waiting> {
        let (lines, _) = &mut *self.lines();
        while let Some(next) = lines.next() {
            if next.reply.as_ref().is_some_and(oneshot::Sender::is_closed) {
                lines.leave();
            } else if size.add(&next.command) {
                return lines.leave();
            } else {
                return None;
            }
        }
        None
    }
}

/// Closes the proposal queue when no more commands can arrive.
struct QueueGuard(Arc<ProposalQueue>);

impl Drop for QueueGuard {
    fn drop(&mut self) {
        self.0.closed.store(true, Ordering::Release);
        self.0.came.notify_one();
    }
}

/// The write lock: one entry is in flight at a time, and none during a leadership transfer.
pub type WriteTurn = Arc<Mutex<()>>;

impl Proposer {
    /// Starts a replica's proposal queue. It closes when the last clone is dropped. `standalone` is the node of this process, if
    /// this replica is the only voter.
    pub fn start(
        raft: Raft,
        quorum: Quorum,
        clocks: Clocks,
        standalone: Option<NodeId>,
        turn: WriteTurn,
        time_max: Duration,
    ) -> Self {
        let lines = parking_lot::Mutex::new((FairQueue::new(WAITING_COUNT_MAX), Pace::default()));
        let room = Arc::new(ProposalQueue { lines, came: Notify::new(), closed: AtomicBool::new(false) });
        let rider = Arc::new(DeferredCommand::default());
        trunkline_runtime::health::spawn_vital(
            "agent-state proposer",
            run(Writer { raft, quorum, time_max }, clocks, standalone, turn, room.clone(), rider.clone()),
        );
        Self { room: Arc::new(QueueGuard(room)), rider }
    }

    /// Adds a command to the next entry, or to an entry of its own if none comes soon. It replaces a deferred command that is
    /// still waiting. Its result is discarded.
    pub fn take_along(&self, command: api::LoggedCommand) {
        *self.rider.seat() = Some(command);
        self.rider.came.notify_one();
    }

    /// Proposes a client's command and waits for the index of its entry and the result of applying it.
    pub async fn propose(
        &self,
        party: Party,
        command_id: &str,
        command: api::LoggedCommand,
    ) -> Result<(u64, Reply), ProposeError> {
        let (reply, answered) = oneshot::channel();
        self.room.0.join(
            party,
            command_id,
            Waiting { command, stamped_at: Some(Instant::now()), reply: Some(reply) },
        );
        answered.await.unwrap_or_else(|_| Err(ProposeError::Stopped("shut down".to_owned())))
    }
}

async fn run(
    writer: Writer,
    clocks: Clocks,
    mut restarted: Option<NodeId>,
    turn: WriteTurn,
    room: Arc<ProposalQueue>,
    rider: Arc<DeferredCommand>,
) {
    let mut first = None;
    // When the newest command that this replica has committed was stamped.
    let mut committed_at: Option<Instant> = None;
    // The time in which no command could be taken, and that the machine has not been told of.
    let (mut paused, mut turned_at) = (Duration::ZERO, Instant::now());
    loop {
        // Lock before building the batch, so that commands that arrive during the wait join it.
        let mine = turn.lock().await;
        let mut batch: Vec<Waiting> = first.take().into_iter().collect();
        let mut size = Size::default();
        while batch.len() < BATCH_COUNT_MAX {
            let Some(waiting) = room.next(&mut size) else { break };
            batch.push(waiting);
        }
        // After the batch is built, so that no command from after a pause overtakes the news of it.
        let before = std::mem::replace(&mut turned_at, Instant::now());
        paused += (turned_at - before).saturating_sub(TURN_TIME_MAX);
        if !batch.is_empty() {
            batch.extend(rider.seat().take().map(Waiting::rider));
            let (count, left_count, began) = (batch.len(), room.count(), Instant::now());
            let stamped_at = batch.iter().filter_map(|it| it.stamped_at).max();
            // In a cluster that has grown, this run may have got its leases from another leader, and they have no margin.
            restarted.take_if(|_| {
                writer.raft.metrics().borrow_watched().membership_config.voter_ids().count() > 1
            });
            let real = !paused.is_zero() && !clocks.is_manual();
            let pause = real.then(|| clocks.stamp().ok()).flatten().map(|now| (paused, now));
            if pause.is_some() || committed_at.is_none_or(|at| at.elapsed() > RESUMES_AFTER) {
                batch.insert(0, Waiting::resuming(&batch, pause, restarted.as_ref(), committed_at.is_none()));
            }
            if writer.commit(batch).await {
                (committed_at, paused, restarted) = (committed_at.max(stamped_at), Duration::ZERO, None);
            }
            room.decided(count, began.elapsed(), left_count);
            continue;
        }
        drop(mine);
        if room.closed.load(Ordering::Acquire) {
            return;
        }
        tokio::select! {
            biased;
            () = room.came.notified() => {}
            command = rider.waited() => first = Some(Waiting::rider(command)),
            () = tokio::time::sleep(IDLE_TURN_EVERY) => {}
        }
    }
}

/// The size of the entry that is being filled.
#[derive(Default)]
struct Size {
    bytes: usize,
    wishes: usize,
}

impl Size {
    /// Adds a command if it fits. The first always fits.
    fn add(&mut self, command: &api::LoggedCommand) -> bool {
        let bytes = self.bytes + command.encoded_len();
        let wishes = self.wishes
            + match &command.action {
                Some(api::logged_command::Action::ReserveAgents(it)) => it.wishes.len(),
                _ => 0,
            };
        let fits = self.bytes == 0 || (bytes <= BATCH_BYTES_MAX && wishes <= WISH_COUNT_MAX);
        if fits {
            (self.bytes, self.wishes) = (bytes, wishes);
        }
        fits
    }
}

struct Writer {
    raft: Raft,
    quorum: Quorum,
    time_max: Duration,
}

impl Writer {
    /// Returns whether the batch is known to be committed.
    async fn commit(&self, batch: Vec<Waiting>) -> bool {
        let (commands, replies): (Vec<_>, Vec<_>) =
            batch.into_iter().map(|it| (it.command, it.reply)).unzip();
        let payload = api::LoggedBatch { commands }.encode_to_vec();
        match self.write(Proposed(payload)).await {
            Ok((index, Applied(answers))) => {
                debug_assert_eq!(answers.len(), replies.len(), "one answer a command");
                for (reply, answer) in replies.into_iter().zip(answers) {
                    match (reply, answer) {
                        // The client may be gone; the command takes effect regardless.
                        (Some(reply), answer) => drop(reply.send(Ok((index, answer)))),
                        (None, Ok(_)) => {}
                        (None, Err(rejection)) => {
                            tracing::error!(%rejection, "a command of the leader's own was rejected");
                        }
                    }
                }
                true
            }
            Err(error) => {
                for reply in replies.into_iter().flatten() {
                    let _ = reply.send(Err(error.clone()));
                }
                false
            }
        }
    }

    async fn write(&self, entry: Proposed) -> Result<(u64, Applied), ProposeError> {
        if self.quorum.silent(&self.raft.metrics().borrow_watched()) {
            return Err(ProposeError::NoQuorum);
        }
        let written = tokio::select! {
            biased;
            written = self.write_leased(entry) => written,
            () = self.in_vain() => return Err(ProposeError::TimedOut),
        };
        match written {
            Ok(response) => Ok((response.log_id.index, response.data)),
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(forward))) => {
                let leader = forward.leader_node.map(|node| node.addr).unwrap_or_default();
                Err(ProposeError::NotLeader { leader })
            }
            // Another leader may or may not have the entry.
            Err(RaftError::APIError(ClientWriteError::LogEntryDiscarded(_))) => Err(ProposeError::TimedOut),
            Err(RaftError::APIError(
                error
                @ (ClientWriteError::ChangeMembershipError(_) | ClientWriteError::PreconditionFailed(_)),
            )) => Err(ProposeError::Stopped(error.to_string())),
            Err(RaftError::Fatal(error)) => Err(ProposeError::Stopped(error.to_string())),
        }
    }

    /// Writes an entry. openraft 0.10 refuses writes unless a majority has answered the leader within its lease, which includes
    /// a leader's first moments. This function waits for that; a refused write has no effect.
    async fn write_leased(&self, entry: Proposed) -> Result<Written, RaftError<TypeConfig, Refused>> {
        loop {
            match self.raft.client_write(entry.clone()).await {
                Err(RaftError::APIError(ClientWriteError::ForwardToLeader(forward)))
                    if forward.reason == ForwardReason::LeaseExpired =>
                {
                    tokio::time::sleep(LEASE_LOOK_EVERY).await;
                }
                written => return written,
            }
        }
    }

    /// Resolves when the wait for an entry in flight should be abandoned: the quorum is lost or the time is up.
    async fn in_vain(&self) {
        let mut metrics = self.raft.metrics();
        let silent = async {
            // The quorum is checked on timeouts too, because silence changes no metric.
            while !matches!(tokio::time::timeout(QUORUM_LOOK_EVERY, metrics.changed()).await, Ok(Err(_))) {
                if self.quorum.silent(&metrics.borrow_and_update()) {
                    return;
                }
            }
            std::future::pending().await
        };
        // The timeout applies whether or not the quorum is lost.
        let _ = deadline::timeout(self.time_max, silent).await;
    }
}
