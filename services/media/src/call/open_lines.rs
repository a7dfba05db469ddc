//! The task that holds the open lines of agents between a campaign's calls. [`CampaignCalls`](trunkline_media_rules::CampaignCalls)
//! decides.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::sync::{mpsc, oneshot};
use tracing::warn;
use trunkline_media_rules::{HangUpCause, PoolAction, StandBy, shown_as};
use trunkline_model::facts::ReleaseOutcome;
use trunkline_model::vocabulary::AgentId;
use trunkline_runtime::shutdown::Shutdown;

use super::reservation::{ReservationState, Reservations};
use crate::leg::{AutoAnswer, DialTarget, EndReason, Leg, LegEvent, LegUpdate, Legs, PhoneCall};
use crate::node::Node;
use crate::node::inbox::{CallMessage, Inbox, LegSignal};

/// Messages that may wait for the task. It serves every open line of the node.
const INBOX_LEN_MAX: usize = 4_096;
/// How often deadlines and the agents' devices are checked.
const CHECK_EVERY: Duration = Duration::from_millis(500);

enum LineRequest {
    Lend { agent_id: AgentId, to: Inbox, reply: oneshot::Sender<Option<Leg>> },
    Return(AgentId, Box<Leg>),
}

/// Lends open lines to contacts. Cheap to clone.
#[derive(Clone)]
pub(crate) struct OpenLines {
    /// Unbounded, because a line has at most two requests under way.
    requests: mpsc::UnboundedSender<LineRequest>,
    pub(super) inbox: Inbox,
}

impl OpenLines {
    /// Starts the task, which hangs up on every line at `shutdown`.
    pub fn start(node: &Arc<Node>, shutdown: &Shutdown) -> Self {
        let ((requests, requested), (outbox, inbox)) =
            (mpsc::unbounded_channel(), mpsc::channel(INBOX_LEN_MAX));
        let _ = node.open_lines.set(outbox.clone());
        let task = LineTask { node: Arc::clone(node), legs: Legs::new(node, &outbox) };
        shutdown.spawn("media open lines", task.run(inbox, requested, shutdown.clone()));
        Self { requests, inbox: outbox }
    }

    /// The line of an agent that the contact with this inbox has claimed. `None` when it has just ended.
    pub(super) async fn lend(&self, agent_id: AgentId, to: Inbox) -> Option<Leg> {
        let (reply, line) = oneshot::channel();
        self.requests.send(LineRequest::Lend { agent_id, to, reply }).ok()?;
        line.await.ok()?
    }

    pub(super) fn give_back(&self, agent_id: AgentId, leg: Leg) {
        let _ = self.requests.send(LineRequest::Return(agent_id, Box::new(leg)));
    }
}

struct LineTask {
    node: Arc<Node>,
    legs: Legs<AgentId>,
}

impl LineTask {
    async fn run(
        mut self,
        mut inbox: mpsc::Receiver<CallMessage>,
        mut requests: mpsc::UnboundedReceiver<LineRequest>,
        shutdown: Shutdown,
    ) {
        let (clock, mut check) = (self.node.platform.clock.clone(), tokio::time::interval(CHECK_EVERY));
        check.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            let refresh_at = self.legs.refresh_at();
            tokio::select! {
                biased;
                () = shutdown.begun() => break,
                Some(request) = requests.recv() => self.serve(request),
                Some(message) = inbox.recv() => self.receive(message, &mut requests).await,
                _ = check.tick() => self.check_devices().await,
                () = clock.sleep_until(refresh_at) => self.legs.refresh().await,
            }
            self.perform(&mut requests).await;
        }
        self.legs.hang_up_all(HangUpCause::Normal).await;
        self.legs.close(&mut inbox).await;
    }

    fn serve(&mut self, request: LineRequest) {
        match request {
            LineRequest::Lend { agent_id, to, reply } => {
                drop(reply.send(self.legs.hand_over(&agent_id, &to)))
            }
            LineRequest::Return(agent_id, leg) => self.legs.insert(agent_id, *leg),
        }
    }

    async fn receive(&mut self, message: CallMessage, requests: &mut mpsc::UnboundedReceiver<LineRequest>) {
        match message {
            CallMessage::Leg(signal) => self.leg_signal(signal).await,
            CallMessage::Phone { called, signal, at } => {
                self.leg_signal(LegSignal::Progress(called.key(), signal, at)).await
            }
            CallMessage::Action { reply, .. } => {
                self.perform(requests).await;
                let _ = reply.send(Ok(()));
            }
            // Any other message only wakes the task, or is about a caller.
            _ => {}
        }
    }

    async fn leg_signal(&mut self, signal: LegSignal) {
        let Some(LegUpdate { role: agent_id, event, pending, .. }) = self.legs.signal(signal).await else {
            return;
        };
        let holds = self.legs.get(&agent_id).is_some_and(Leg::holds);
        match event {
            LegEvent::Answered => {
                if let Some(leg) = self.legs.get_mut(&agent_id) {
                    leg.acknowledge().await;
                }
                self.node.campaigns.lock().line_answered(self.node.now(), &agent_id);
            }
            // A lead would hear nothing of an agent that holds its line.
            LegEvent::Held(_) if holds => self.end(&agent_id, ReleaseOutcome::Declined).await,
            LegEvent::Failed(Some(_)) | LegEvent::Ended(EndReason::HungUp) => {
                self.end(&agent_id, ReleaseOutcome::Declined).await
            }
            LegEvent::Failed(None) | LegEvent::Ended(_) => self.end(&agent_id, ReleaseOutcome::Failed).await,
            LegEvent::Refer(referral) => referral.forbid(),
            _ => {}
        }
        self.legs.settle(pending).await;
    }

    /// Ends the lines of browsers that have lost their connection.
    async fn check_devices(&mut self) {
        self.legs.follow_flows();
        let gone = |(agent_id, leg): &(&AgentId, &Leg)| {
            leg.is_browser() == Some(true) && leg.browser_gone(&self.node.phones_of(agent_id))
        };
        let gone: Vec<AgentId> =
            self.legs.iter().filter(gone).map(|(agent_id, _)| agent_id.clone()).collect();
        for agent_id in gone {
            self.end(&agent_id, ReleaseOutcome::Failed).await;
        }
    }

    async fn end(&mut self, agent_id: &AgentId, outcome: ReleaseOutcome) {
        let stand_by = self.node.campaigns.lock().line_ended(agent_id);
        self.hang_up(agent_id).await;
        stand_by.into_iter().for_each(|stand_by| self.release(stand_by, outcome));
    }

    async fn hang_up(&mut self, agent_id: &AgentId) {
        self.legs.hang_up(agent_id, HangUpCause::Normal).await;
        // An idle line belongs to no contact, so its quality has no fact.
        self.legs.take_measurements(false).await;
    }

    /// Without a writer the node has lost its lease, and agent-state has ended the stand-by itself.
    fn release(&self, StandBy { agent_id, offer_id, token, .. }: StandBy, outcome: ReleaseOutcome) {
        if let Some(writer) = self.node.writer() {
            Reservations::new(&self.node, writer.epoch()).report(
                (offer_id, agent_id, token),
                ReservationState::over(outcome),
                String::new(),
            );
        }
    }

    async fn perform(&mut self, requests: &mut mpsc::UnboundedReceiver<LineRequest>) {
        let actions = {
            let mut campaigns = self.node.campaigns.lock();
            if self.node.draining.load(Ordering::Acquire) {
                campaigns.recall_all();
            }
            campaigns.due(self.node.now())
        };
        // A contact returns its leg before the pool has the line back, so each line that an action names is here after this.
        while let Ok(request) = requests.try_recv() {
            self.serve(request);
        }
        for action in actions {
            match action {
                PoolAction::Open(stand_by) => self.open(&stand_by).await,
                PoolAction::Close(agent_id) => self.hang_up(&agent_id).await,
                PoolAction::Release(stand_by, outcome) => self.release(stand_by, outcome),
                PoolAction::Wake(contact_id) => {
                    let _ = self.node.contact(&contact_id).map(|it| it.try_send(CallMessage::PoolsChanged));
                }
            }
        }
    }

    async fn open(&mut self, StandBy { agent_id, queue_id, .. }: &StandBy) {
        self.hang_up(agent_id).await;
        let name = {
            let (directory, now) = (self.node.directory.read(), self.node.now());
            let queue = directory.queue(queue_id, now);
            queue
                .and_then(|queue| Some(shown_as(directory.company(&queue.company_id, now)?, queue)))
                .unwrap_or_default()
        };
        let call = PhoneCall {
            uris: self.node.phones_of(agent_id),
            name: &name,
            user: "campaign",
            auto_answer: AutoAnswer::Requested,
            pooled: true,
            ..PhoneCall::default()
        };
        if let Err(error) =
            self.legs.dial(agent_id.clone(), self.node.platform.mint.leg(), DialTarget::Phones(call))
        {
            warn!(%agent_id, %error, "could not open an agent's line");
            self.end(agent_id, ReleaseOutcome::Failed).await;
        }
    }
}
