//! The legs of one call, by role.

use std::sync::Arc;

use tokio::sync::mpsc;
use trunkline_media_rules::HangUpCause;
use trunkline_model::vocabulary::{ContactId, LegId, Timestamp};

use super::dial::{DialError, DialTarget};
use super::requests::DeferredResponse;
use super::ringing::hang_up_late;
use super::{EndReason, HOPS_MAX, Leg, LegEvent, LegMeasurement, LegState, ReferTarget, Referral};
use crate::node::Node;
use crate::node::inbox::{CallMessage, Inbox, LegKey, LegSignal, PhoneSignal};
use crate::plane::LegHandle;
use crate::sip::message::Message;

/// The legs of one call. `R` is the role of a leg; no two legs have the same.
pub(crate) struct Legs<R> {
    node: Arc<Node>,
    inbox: Inbox,
    /// The contact by which a SIP trace finds the legs.
    contact_id: Option<ContactId>,
    legs: Vec<(R, Leg)>,
    /// Of the legs that have ended, until the call takes them.
    measurements: Vec<(R, LegMeasurement)>,
}

pub(crate) struct LegUpdate<R> {
    pub role: R,
    pub leg_id: LegId,
    pub at: Timestamp,
    pub event: LegEvent,
    /// Give it to [`Legs::settle`] once the facts of the event are durable.
    pub pending: Pending,
}

/// What follows the handling of an event: the response to the party's request, and the removal of a leg that has ended.
pub(crate) struct Pending {
    _response: DeferredResponse,
    ended: Option<LegKey>,
}

impl<R: Clone + PartialEq> Legs<R> {
    pub fn new(node: &Arc<Node>, inbox: &Inbox) -> Self {
        Self {
            node: Arc::clone(node),
            inbox: inbox.clone(),
            contact_id: None,
            legs: Vec::new(),
            measurements: Vec::new(),
        }
    }

    pub fn of_contact(node: &Arc<Node>, inbox: &Inbox, contact_id: ContactId) -> Self {
        Self { contact_id: Some(contact_id), ..Self::new(node, inbox) }
    }

    /// Called when a leg begins, and again at its end, when a long call's first messages may have left the trace.
    fn link_in_trace(&self, leg: &Leg) {
        let Some(contact_id) = &self.contact_id else { return };
        leg.dialog_ids.iter().for_each(|(call_id, _)| self.node.stack.trace().link(contact_id, call_id));
    }

    /// Adds a leg. From now on its requests and the events of its audio come to the call's inbox.
    pub fn insert(&mut self, role: R, mut leg: Leg) {
        for (call_id, local_tag) in &leg.dialog_ids {
            self.node.route_dialog(call_id, local_tag, self.inbox.clone());
        }
        leg.handle().inspect(|handle| self.node.listen(*handle, &self.inbox));
        self.link_in_trace(&leg);
        leg.forward_invite_signals(&self.inbox);
        self.legs.push((role, leg));
    }

    /// Takes a leg out for the call with the inbox `to`, which gets its requests from now on and has to insert it.
    pub fn hand_over(&mut self, role: &R, to: &Inbox) -> Option<Leg> {
        let (_, leg) = self.legs.remove(self.legs.iter().position(|(it, _)| it == role)?);
        leg.dialog_ids
            .iter()
            .for_each(|(call_id, local_tag)| self.node.route_dialog(call_id, local_tag, to.clone()));
        Some(leg)
    }

    /// Whether a signal is a request in the dialog of none of these legs.
    pub fn is_foreign(&self, signal: &LegSignal) -> bool {
        let LegSignal::Request(it) = signal else { return false };
        !self.iter().any(|(_, leg)| leg.dialog.as_ref().is_some_and(|dialog| dialog.matches(&it.request)))
    }

    pub fn iter(&self) -> impl Iterator<Item = (&R, &Leg)> {
        self.legs.iter().map(|(role, leg)| (role, leg))
    }

    pub fn get(&self, role: &R) -> Option<&Leg> {
        self.iter().find(|(it, _)| *it == role).map(|(_, leg)| leg)
    }

    pub fn get_mut(&mut self, role: &R) -> Option<&mut Leg> {
        self.legs.iter_mut().find(|(it, _)| it == role).map(|(_, leg)| leg)
    }

    pub fn handle(&self, role: &R) -> Option<LegHandle> {
        self.get(role)?.handle()
    }

    pub fn role_of(&self, handle: LegHandle) -> Option<R> {
        self.iter().find(|(_, leg)| leg.handle() == Some(handle)).map(|(role, _)| role.clone())
    }

    /// Gives a leg another role and id. Returns whether there is a leg in the role `from`.
    pub fn reassign(&mut self, from: &R, to: R, leg_id: LegId) -> bool {
        let Some((role, leg)) = self.legs.iter_mut().find(|(it, _)| it == from) else { return false };
        (*role, leg.leg_id) = (to, leg_id);
        true
    }

    /// The leg beside which new ports are opened, so that all legs of the call can be connected and prefer one codec.
    pub fn first(&self) -> Option<&Leg> {
        self.legs.first().map(|(_, leg)| leg)
    }

    pub fn dial(&mut self, role: R, leg_id: LegId, target: DialTarget<'_>) -> Result<(), DialError> {
        let (node, inbox) = (&self.node, &self.inbox);
        let hops = self.iter().map(|(_, leg)| leg.hops_left).min().unwrap_or(HOPS_MAX);
        let leg = match target {
            DialTarget::Phones(call) => Leg::dial_phones(node, inbox, leg_id, self.first(), call)?,
            DialTarget::Number(call) => Leg::dial_number(node, inbox, leg_id, self.first(), call, hops)?,
        };
        self.insert(role, leg);
        Ok(())
    }

    /// Re-INVITEs a party of a failed node. Returns `false` when there is nothing to invite; otherwise [`LegEvent::Resumed`] follows.
    pub fn resume(&mut self, role: &R) -> bool {
        let inbox = self.inbox.clone();
        self.get_mut(role).is_some_and(|leg| leg.resume(inbox))
    }

    /// Moves the legs of phones that have registered on another flow.
    pub fn follow_flows(&mut self) {
        self.legs.iter_mut().for_each(|(_, leg)| leg.follow_flow(&self.inbox));
    }

    pub fn any_resuming(&self) -> bool {
        self.iter().any(|(_, leg)| leg.resuming)
    }

    pub async fn hang_up(&mut self, role: &R, cause: HangUpCause) {
        if let Some(place) = self.legs.iter().position(|(it, _)| it == role) {
            self.end(place, cause).await;
        }
    }

    async fn end(&mut self, index: usize, cause: HangUpCause) {
        let (role, leg) = self.legs.remove(index);
        self.link_in_trace(&leg);
        self.measurements.extend(leg.measure().await.map(|it| (role, it)));
        leg.hang_up(cause).await;
    }

    /// Takes the measurements of the legs that have ended. When the call is `over`, also those of all others.
    pub async fn take_measurements(&mut self, over: bool) -> Vec<(R, LegMeasurement)> {
        let mut measurements = std::mem::take(&mut self.measurements);
        if over {
            for (role, leg) in &self.legs {
                measurements.extend(leg.measure().await.map(|it| (role.clone(), it)));
            }
        }
        measurements
    }

    pub async fn hang_up_all(&mut self, cause: HangUpCause) {
        for (_, leg) in std::mem::take(&mut self.legs) {
            self.link_in_trace(&leg);
            leg.hang_up(cause).await;
        }
    }

    /// Frees the `inherited` legs without a BYE, because their parties talk through another node. Hangs up on the others.
    pub async fn abandon(&mut self, inherited: &[LegId]) {
        for (_, leg) in
            self.legs.iter_mut().filter(|(_, it)| !it.is_dialling() && inherited.contains(&it.leg_id))
        {
            leg.state = LegState::Ended;
        }
        self.hang_up_all(HangUpCause::Ended(trunkline_model::vocabulary::ContactEndCause::MediaLost)).await;
    }

    /// Answers what came at the moment at which the call ended: a phone's 200 with a BYE, and a request, such as a crossing BYE, with 481.
    pub async fn close(&mut self, inbox: &mut mpsc::Receiver<CallMessage>) {
        inbox.close();
        while let Some(message) = inbox.recv().await {
            match message {
                CallMessage::Phone { signal: PhoneSignal::Answered { dialog, .. }, .. } => {
                    hang_up_late(&self.node, *dialog).await;
                }
                CallMessage::Leg(LegSignal::Request(it)) => {
                    it.responder.respond(Message::response(&it.request, 481, "none"));
                }
                _ => {}
            }
        }
    }

    /// When the next session must be refreshed, or ends without a refresh (RFC 4028).
    pub fn refresh_at(&self) -> Option<Timestamp> {
        self.iter().filter_map(|(_, leg)| leg.dialog.as_ref()?.session_timer).map(|it| it.due_at).min()
    }

    pub async fn refresh(&mut self) {
        let now = self.node.now();
        for (_, leg) in &mut self.legs {
            leg.refresh(now, &self.inbox).await;
        }
    }

    /// Brings signalling to its leg. Returns what it means to the call, if anything.
    pub async fn signal(&mut self, signal: LegSignal) -> Option<LegUpdate<R>> {
        let owns = |leg: &Leg| match &signal {
            LegSignal::Request(it) => leg.dialog.as_ref().is_some_and(|dialog| dialog.matches(&it.request)),
            LegSignal::Invite(key, _)
            | LegSignal::Progress(key, ..)
            | LegSignal::LateAnswer(key, _)
            | LegSignal::Reinvited(key, _)
            | LegSignal::Expired(key) => leg.key == *key,
        };
        let Some(place) = self.legs.iter().position(|(_, leg)| owns(leg)) else {
            match signal {
                LegSignal::Request(it) => it.responder.respond(Message::response(&it.request, 481, "none")),
                LegSignal::Progress(_, PhoneSignal::Answered { dialog, .. }, _) => {
                    hang_up_late(&self.node, *dialog).await
                }
                _ => {}
            }
            return None;
        };
        let (now, mut response) = (self.node.now(), DeferredResponse::default());
        let (role, leg) = &mut self.legs[place];
        let (at, event) = match signal {
            LegSignal::Request(it) => (it.arrived_at, leg.request(*it, &self.inbox, &mut response)),
            LegSignal::Invite(_, signal) => (now, leg.invite_signal(signal)),
            LegSignal::Progress(_, signal, at) => (at, leg.progress(signal).await),
            LegSignal::LateAnswer(_, ack) => (now, leg.accept(&ack.body).map(LegEvent::Held)),
            LegSignal::Reinvited(_, answer) => (now, leg.reinvited(answer).await),
            LegSignal::Expired(_) => (now, Some(LegEvent::Ended(EndReason::Broken))),
        };
        let event = event?;
        let ended = matches!(event, LegEvent::Ended(_) | LegEvent::Failed(_)).then_some(leg.key);
        let (role, leg_id) = (role.clone(), leg.leg_id.clone());
        if matches!(event, LegEvent::Failed(Some(486 | 600 | 603))) {
            // A phone that waits for this party shows its agent why the call failed.
            self.legs.iter_mut().for_each(|(_, leg)| leg.refuse_with(486));
        }
        Some(LegUpdate { role, leg_id, at, event, pending: Pending { _response: response, ended } })
    }

    /// Finishes an event that the call has handled.
    pub async fn settle(&mut self, pending: Pending) {
        if let Some(place) = self.legs.iter().position(|(_, leg)| Some(leg.key) == pending.ended) {
            self.end(place, HangUpCause::Normal).await;
        }
    }

    pub fn refer_target(&self, referral: &Referral) -> ReferTarget {
        referral.target(self.iter().filter_map(|(_, leg)| leg.dialog.as_ref()))
    }
}
