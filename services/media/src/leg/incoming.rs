//! A leg that its party has dialled: a caller's call, or a call of an agent's phone.

use std::sync::Arc;

use tokio_util::sync::CancellationToken;
use trunkline_media_rules::HangUpCause;

use super::session::{SDP, Session, audio_near};
use super::{EndReason, Leg, LegEvent, LegState};
use crate::node::Node;
use crate::node::inbox::{CallMessage, Inbox, LegSignal};
use crate::registrar;
use crate::sip::dialog::Dialog;
use crate::sip::message::Message;
use crate::sip::outbound::Binding;
use crate::sip::prack::{self, ReliableResponse};
use crate::sip::privacy::WithheldNumbers;
use crate::sip::session_timer::SessionTimer;
use crate::sip::stack::{Peer, Responder, ServerSignal, ServerTransaction};
use crate::sip::validator::ALLOW;

/// An INVITE without a final response.
pub(super) struct Incoming {
    invite: Message,
    source: Peer,
    responder: Responder,
    to_tag: String,
    /// The body of our 200: an answer, or an offer when the INVITE had none.
    description: String,
    /// The status for a hang-up that names none.
    pub refusal: u16,
}

impl Incoming {
    fn response(&self, node: &Node, status: u16) -> Message {
        Message::response(&self.invite, status, &self.to_tag)
            .with("Contact", node.stack.contact("", &self.source, self.invite.uri()))
            .with("Allow", ALLOW)
    }
}

pub(crate) fn refuse(invite: &ServerTransaction, status: u16) {
    invite.responder.respond(Message::response(&invite.request, status, "trunkline"));
}

impl Leg {
    fn incoming(node: &Arc<Node>, transaction: ServerTransaction) -> Self {
        let ServerTransaction { request: invite, source, responder, signals, .. } = transaction;
        let to_tag = node.stack.unique();
        let dialog = Dialog::from_invite(&invite, &to_tag, source.clone());
        let incoming =
            Incoming { invite, source, responder, to_tag, description: String::new(), refusal: 480 };
        let mut leg =
            Self::new(node, node.platform.mint.leg(), LegState::Offered(Box::new(incoming)), None, dialog);
        leg.invite_signals = Some(signals);
        leg
    }

    /// The leg of a caller. It has no audio until [`Leg::open_audio`], so that a refused call uses no ports.
    pub fn from_caller(
        node: &Arc<Node>,
        transaction: ServerTransaction,
        withheld: Option<WithheldNumbers>,
    ) -> Self {
        let hops = transaction.request.value("max-forwards").and_then(|hops| hops.trim().parse::<u32>().ok());
        let mut leg = Self::incoming(node, transaction);
        (leg.hops_left, leg.withheld) = (hops.map_or(leg.hops_left, |hops| hops.saturating_sub(1)), withheld);
        leg
    }

    /// The leg of an agent's phone, with ports beside another leg. `None` when the call cannot be taken; the phone has been told why.
    pub async fn from_phone(
        node: &Arc<Node>,
        transaction: ServerTransaction,
        beside: Option<&Self>,
    ) -> Option<Self> {
        let ServerTransaction { request, source, .. } = &transaction;
        let binding =
            registrar::sender(node, request, source, node.now()).and_then(|(_, uri)| Binding::parse(&uri));
        let binding =
            binding.filter(|it| it.flow.as_ref().is_some_and(|flow| flow.address == source.address));
        let mut leg = Self::incoming(node, transaction);
        if let Err(status) = leg.open_audio(beside) {
            leg.refuse_with(status);
            leg.hang_up(HangUpCause::Normal).await;
            return None;
        }
        // The Contact of a phone behind a NAT cannot be reached.
        if let Some(dialog) = &mut leg.dialog {
            dialog.flow = node.stack.peer_hint(&dialog.next_hop()).address.ip() != dialog.peer.address.ip();
            dialog.binding = binding.map(Box::new);
        }
        Some(leg)
    }

    /// Opens ports, and prepares the body of our 200.
    ///
    /// # Errors
    /// The status to refuse the call with: 400 without a usable Contact, 503 without free ports, 488 without a common codec or
    /// encryption.
    pub fn open_audio(&mut self, beside: Option<&Self>) -> Result<(), u16> {
        let (LegState::Offered(incoming), Some(_)) = (&mut self.state, &self.dialog) else { return Err(400) };
        let (offer, source) = (&incoming.invite.body, &incoming.source);
        let beside = beside.and_then(|leg| leg.session.as_ref());
        let session =
            Session::open(&self.node, beside, audio_near(&self.node, offer, source)).map_err(|error| {
                tracing::warn!(%error, "could not open audio ports for an incoming call");
                503u16
            })?;
        let session = self.session.insert(session);
        incoming.description = match offer.is_empty() {
            true => session.offer_over(source.transport),
            false => session.answer(offer).map_err(|()| 488u16)?,
        };
        Ok(())
    }

    /// Tells the party that its call rings. With `early_media`, its phone plays what the node sends (RFC 3960). Does nothing once
    /// the call is answered.
    pub fn ring(&mut self, early_media: bool) {
        let LegState::Offered(incoming) = &self.state else { return };
        if prack::required(&incoming.invite) {
            let (ringing, number) =
                (incoming.response(&self.node, 180), self.node.platform.mint.random() as u32);
            self.ringing
                .get_or_insert_with(|| ReliableResponse::send(incoming.responder.clone(), ringing, number));
        } else if early_media && !incoming.invite.body.is_empty() {
            incoming
                .responder
                .respond(incoming.response(&self.node, 183).with_body(SDP, incoming.description.as_str()));
            self.address();
        } else {
            incoming.responder.respond(incoming.response(&self.node, 180));
        }
    }

    /// Answers the party's call. Does nothing in any other state.
    pub fn answer(&mut self) {
        let (LegState::Offered(incoming), Some(dialog)) = (&self.state, &mut self.dialog) else { return };
        self.ringing.iter_mut().for_each(ReliableResponse::end);
        dialog.session_timer = SessionTimer::requested(&incoming.invite, self.node.now());
        let ok = incoming.response(&self.node, 200).with_body(SDP, incoming.description.as_str());
        incoming.responder.respond(dialog.session_timer.into_iter().fold(ok, |ok, it| it.confirm(ok)));
        self.state = LegState::Established;
        self.address();
    }

    /// Sets the status with which a hang-up refuses the party's call, if that is not answered by then.
    pub fn refuse_with(&mut self, status: u16) {
        if let LegState::Offered(incoming) = &mut self.state {
            incoming.refusal = status;
        }
    }

    /// Refuses a caller before any contact has begun.
    pub fn refuse_for_lack_of_ports(mut self) {
        if let LegState::Offered(incoming) = &self.state {
            self.node.note_refusal(&incoming.invite, incoming.source.address.ip());
        }
        self.reject(503, None);
    }

    pub(super) fn reject(&mut self, status: u16, reason: Option<String>) {
        let LegState::Offered(incoming) = &self.state else { return };
        self.ringing.iter_mut().for_each(ReliableResponse::end);
        let refusal =
            reason.into_iter().fold(incoming.response(&self.node, status), |it, why| it.with("Reason", why));
        incoming.responder.respond(if status == 503 { refusal.with("Retry-After", "5") } else { refusal });
    }

    /// Brings the events of the party's INVITE to the call. The wait for the ACK outlasts the call: a BYE may wait for it.
    pub(super) fn forward_invite_signals(&mut self, inbox: &Inbox) {
        let Some(mut signals) = self.invite_signals.take() else { return };
        let (key, inbox) = (self.key, inbox.clone());
        let settled = self.awaits_ack.insert(CancellationToken::new()).clone();
        tokio::spawn(async move {
            while let Some(signal) = signals.recv().await {
                if signal != ServerSignal::Cancelled {
                    settled.cancel();
                }
                let _ = inbox.send(CallMessage::Leg(LegSignal::Invite(key, signal))).await;
            }
            settled.cancel();
        });
    }

    pub(super) fn invite_signal(&mut self, signal: ServerSignal) -> Option<LegEvent> {
        let reason = match signal {
            // RFC 3261 §9.2: after the final response a CANCEL changes nothing.
            ServerSignal::Cancelled if !self.is_offered() => return None,
            ServerSignal::Cancelled => {
                self.refuse_with(487);
                EndReason::Cancelled
            }
            ServerSignal::Gone => {
                self.state = LegState::Ended;
                EndReason::HungUp
            }
            // The ACK has the answer when our 200 carried the offer (RFC 3264 §5, delayed offer).
            ServerSignal::Acked(ack) => {
                let agreed = self.session.as_ref()?.agreed.is_some();
                (!agreed && !ack.body.is_empty() && self.accept(&ack.body).is_none())
                    .then_some(EndReason::Broken)?
            }
            ServerSignal::NeverAcked => EndReason::Broken,
        };
        Some(LegEvent::Ended(reason))
    }
}
