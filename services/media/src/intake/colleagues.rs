//! A call between two agents, without a customer.
//!
//! No company pays for it, so it is no contact and leaves no facts. The node counts it among its contacts all the same: it
//! takes ports, and a node that stops waits for it.

use std::ops::ControlFlow::{self, Break, Continue};
use std::sync::Arc;

use tokio::sync::mpsc;
use tracing::info;
use trunkline_media_rules::shown;
use trunkline_model::vocabulary::{AgentId, ContactId, LegId, Millis, Timestamp};

use crate::call::message::{CallMessage, CalledPhone, INBOX_LEN_MAX, PhoneSignal};
use crate::intake::opening::{CallPlacement, NotOpened};
use crate::intake::outbound::{NotPlaced, Presence};
use crate::leg::dialled::DialledInvite;
use crate::leg::legs::Session;
use crate::leg::ringing::hang_up_late;
use crate::leg::side_line::SideLine;
use crate::node::Node;
use crate::plane::{PlaneError, RINGING};
use crate::sip::message::Message;
use crate::sip::stack::{ServerSignal, ServerTransaction};

/// How long each of the two phones may ring.
const RINGS_FOR: Millis = Millis(45_000);
/// Frees the ports of two phones that have died without session timers.
const LENGTH_MAX: Millis = Millis(4 * 3_600_000);

/// `Break` ends the call, with the SIP status for a phone that has dialled and was not answered.
type Next = ControlFlow<u16>;

/// Begins a call from one agent to another.
pub(crate) async fn call(
    node: &Arc<Node>,
    agent_id: &AgentId,
    colleague_id: &AgentId,
    from: CallPlacement,
) -> Result<(), NotPlaced> {
    node.open().ok_or(NotOpened::Closed)?;
    if agent_id == colleague_id {
        return Err(NotPlaced::OwnNumber);
    }
    for person in [agent_id, colleague_id] {
        if node.phones_of(person).is_empty() {
            return Err(NotPlaced::NoPhone(person.clone()));
        }
        if matches!(node.presence(person).await, Presence::OnCall(_)) {
            return Err(NotPlaced::Busy(person.clone()));
        }
    }
    // One call an agent, so that a stolen password cannot take all ports.
    let mut lines = node.agent_lines.lock();
    if lines.call_of(agent_id).is_some() {
        return Err(NotPlaced::Busy(agent_id.clone()));
    }
    let (outbox, inbox) = mpsc::channel(INBOX_LEN_MAX);
    let (invite, own) = match from {
        CallPlacement::AtDesk => {
            (None, ring(node, agent_id, colleague_id, None, &outbox).map_err(|_| NotOpened::Full)?)
        }
        CallPlacement::ByPhone(dialled) => {
            let (invite, dialog, session) = dialled.give(node, &outbox, CallMessage::DialledInvite);
            (Some(invite), SideLine::dialled(node, dialog, session))
        }
    };
    lines.begin(agent_id, own.session.media.handle, &outbox);
    let place = node.platform.mint.contact();
    node.meet(place.clone(), None, outbox.clone());
    let (agent_id, colleague_id, ends_at) = (agent_id.clone(), colleague_id.clone(), node.now() + RINGS_FOR);
    let node = Arc::clone(node);
    let call = Colleagues { node, outbox, agent_id, colleague_id, invite, own, other: None, ends_at };
    tokio::spawn(call.run(inbox, place));
    Ok(())
}

/// Rings the phones of an agent. They show the name of `with`.
fn ring(
    node: &Arc<Node>,
    agent_id: &AgentId,
    with: &AgentId,
    other: Option<&Session>,
    owner: &mpsc::Sender<CallMessage>,
) -> Result<SideLine, PlaneError> {
    let from = {
        let directory = node.directory.read();
        let known = directory.agent(with, node.now());
        let (name, user) = known.map_or(("", "anonymous"), |it| (it.name.as_str(), it.sip_user.as_str()));
        format!("\"{}\" <sip:{user}@{}>", shown(name), node.stack.advertised())
    };
    SideLine::ring(node, node.phones_of(agent_id), &from, None, other, owner)
}

struct Colleagues {
    node: Arc<Node>,
    outbox: mpsc::Sender<CallMessage>,
    agent_id: AgentId,
    colleague_id: AgentId,
    /// The INVITE of a phone that has dialled, until it is answered.
    invite: Option<DialledInvite>,
    own: SideLine,
    /// The colleague's line, once the calling agent is on its own.
    other: Option<SideLine>,
    ends_at: Timestamp,
}

impl Colleagues {
    async fn run(mut self, mut inbox: mpsc::Receiver<CallMessage>, place: ContactId) {
        let mut next = if self.invite.is_some() { self.ring_colleague().await } else { Continue(()) };
        let status = loop {
            if let Break(status) = next {
                break status;
            }
            next = tokio::select! {
                biased;
                Some(letter) = inbox.recv() => self.read(letter).await,
                () = self.node.platform.clock.sleep_until(Some(self.given_up_at())) => Break(480),
            };
        };
        let Self { node, invite, mut own, other, agent_id, colleague_id, .. } = self;
        node.agent_lines.lock().end(own.session.media.handle);
        if let Some(invite) = invite {
            own.dialog = None;
            invite.refuse(&node, status);
        }
        for line in std::iter::once(own).chain(other) {
            line.hang_up(&node).await;
        }
        // A phone may have been answered in the same moment.
        inbox.close();
        while let Some(letter) = inbox.recv().await {
            if let CallMessage::Phone { signal: PhoneSignal::Answered { dialog, .. }, .. } = letter {
                hang_up_late(&node, *dialog).await;
            }
        }
        node.forget(&place, None);
        info!(%agent_id, %colleague_id, "a call between colleagues ended");
    }

    /// The call's limit, or the time by which a phone should have refreshed its session.
    fn given_up_at(&self) -> Timestamp {
        let lines = std::iter::once(&self.own).chain(&self.other);
        let timers = lines.filter_map(|line| line.dialog.as_ref()?.refreshing).filter(|it| it.theirs);
        timers.map(|it| it.due_at).fold(self.ends_at, Timestamp::min)
    }

    async fn read(&mut self, letter: CallMessage) -> Next {
        match letter {
            CallMessage::Phone { called: CalledPhone::Side(leg_id), signal, .. } => {
                self.signal(&leg_id, signal).await?
            }
            CallMessage::Request(transaction) => self.request(&transaction)?,
            CallMessage::DialledInvite(ServerSignal::Acked(ack)) => {
                self.own.session.acknowledged(&self.node, &ack)
            }
            // RFC 3261 §9.2: after the final response a CANCEL changes nothing.
            CallMessage::DialledInvite(ServerSignal::Cancelled) if self.invite.is_none() => {}
            CallMessage::DialledInvite(_) => return Break(487),
            CallMessage::PhoneCalls { transaction, .. } => {
                transaction.responder.respond(Message::response(&transaction.request, 486, "trunkline"));
            }
            CallMessage::Drain => return Break(503),
            // Any other message is about a caller, and there is none.
            _ => {}
        }
        Continue(())
    }

    async fn ring_colleague(&mut self) -> Next {
        let (node, own) = (&self.node, &self.own.session);
        let Ok(other) = ring(node, &self.colleague_id, &self.agent_id, Some(own), &self.outbox) else {
            return Break(503);
        };
        (self.other, self.ends_at) = (Some(other), node.now() + RINGS_FOR);
        own.address(node);
        match &self.invite {
            Some(invite) => invite.ring(node, false),
            None => done(node.plane.music(own.media.handle, RINGING).await)?,
        }
        Continue(())
    }

    async fn signal(&mut self, leg_id: &LegId, signal: PhoneSignal) -> Next {
        let (dialog, body) = match signal {
            PhoneSignal::Trying | PhoneSignal::Alerting | PhoneSignal::Early(_) => return Continue(()),
            PhoneSignal::Refused(486 | 600 | 603) => return Break(486),
            PhoneSignal::Refused(_) | PhoneSignal::Unreachable | PhoneSignal::Gone => return Break(480),
            PhoneSignal::Answered { dialog, body } => (*dialog, body),
        };
        let Some(other) = self.other.as_mut().filter(|it| it.leg_id == *leg_id) else {
            let heard = self.own.answered(&self.node, dialog, &body).await;
            return if heard { self.ring_colleague().await } else { Break(488) };
        };
        if !other.answered(&self.node, dialog, &body).await {
            return Break(488);
        }
        other.session.address(&self.node);
        done(self.node.plane.bridge(self.own.session.media.handle, other.session.media.handle))?;
        if let Some((invite, dialog)) = self.invite.take().zip(self.own.dialog.as_mut()) {
            invite.answer(&self.node, dialog);
        }
        self.ends_at = self.node.now() + LENGTH_MAX;
        Continue(())
    }

    fn request(&mut self, transaction: &ServerTransaction) -> Next {
        let ServerTransaction { request, source, responder, .. } = transaction;
        let Some(line) = std::iter::once(&mut self.own).chain(&mut self.other).find(|it| it.has(request))
        else {
            responder.respond(Message::response(request, 481, "none"));
            return Continue(());
        };
        responder.respond(line.respond(&self.node, request, source));
        if line.dialog.is_some() { Continue(()) } else { Break(487) }
    }
}

/// Ends the call when the media plane could not do its part.
fn done(result: Result<(), PlaneError>) -> Next {
    let Err(error) = result else { return Continue(()) };
    tracing::warn!(%error, "the media plane refused a call between colleagues");
    Break(503)
}
