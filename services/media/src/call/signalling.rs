//! SIP signalling from a contact's phones: in-dialog requests, and the progress of calls to them.

use tokio::sync::mpsc;
use tracing::info;
use trunkline_media_rules::{CallSignal, Input};
use trunkline_model::vocabulary::{OfferId, Party, Timestamp};

use super::{ContactTask, Fenced, KeySource};
use crate::call::message::{CallMessage, PhoneSignal};
use crate::leg::legs::{SDP, Session};
use crate::sip::dialog::Dialog;
use crate::sip::info;
use crate::sip::message::{Message, Method};
use crate::sip::refreshing::Refreshing;
use crate::sip::stack::{ServerSignal, ServerTransaction};
use crate::sip::validator::ALLOW;

impl ContactTask {
    /// Answers a request that one of the parties sent inside its dialog.
    pub(super) async fn request(&mut self, transaction: ServerTransaction) -> Result<(), Fenced> {
        if self.second.as_ref().is_some_and(|it| it.dialog.matches(&transaction.request)) {
            return self.second_request(transaction).await;
        }
        let Some(transaction) = self.listener_request(transaction).await? else { return Ok(()) };
        let ServerTransaction { request, source, arrived_at, responder, signals } = transaction;
        let side = self.side_of(&request);
        let answer = |status| Message::response(&request, status, "none");
        let Some((party, offer_id)) = side else {
            responder.respond(answer(481));
            return Ok(());
        };
        let dialog = self.dialog_with(party, offer_id.as_ref());
        if let Some(Err(status)) = dialog.map(|dialog| dialog.admit(&request)) {
            responder.respond(answer(status).with("Retry-After", "1"));
            return Ok(());
        }
        match request.method() {
            Some(Method::Bye) => {
                let sent_to = self.outside.as_ref().filter(|_| party == Party::Outside);
                let input = match (offer_id, sent_to) {
                    (_, Some(leg)) => {
                        Input::Called { leg_id: leg.leg_id.clone(), signal: CallSignal::HungUp }
                    }
                    (None, None) => Input::CallerBye,
                    (Some(offer_id), None) => {
                        if let Some(agent) = self.agents.get_mut(&offer_id) {
                            agent.dialog = None;
                        }
                        Input::AgentBye { offer_id }
                    }
                };
                // The BYE is answered once its facts are durable.
                let turned = self.turn(arrived_at, input).await;
                responder.respond(answer(200));
                turned
            }
            Some(Method::Invite | Method::Update) => {
                match self.renegotiate(&request, party, offer_id.as_ref()) {
                    Ok((body, held)) => {
                        let mut ok = answer(200)
                            .with("Contact", self.node.stack.contact("", &source, request.uri()))
                            .with("Allow", ALLOW);
                        if let Some(body) = body {
                            ok = ok.with_body(SDP, body);
                        }
                        let asked = Refreshing::asked(&request, arrived_at);
                        if let Some(dialog) = self.dialog_with(party, offer_id.as_ref()) {
                            let going_on = dialog.refreshing.map(|it| it.again(arrived_at));
                            dialog.refreshing = asked.or(going_on);
                        }
                        ok = asked.into_iter().fold(ok, |ok, it| it.confirm(ok));
                        if request.body.is_empty() && request.method() == Some(&Method::Invite) {
                            tokio::spawn(answer_in_ack(signals, self.outbox.clone()));
                        }
                        if self.may_hold(party, offer_id.as_ref()) {
                            self.turn(arrived_at, Input::Direction { by: party, held }).await?;
                        }
                        responder.respond(ok);
                    }
                    Err(status) => responder.respond(answer(status)),
                }
                Ok(())
            }
            Some(Method::Info) if !request.body.is_empty() => {
                if self.node.config.feature_keys
                    && self.may_hold(party, offer_id.as_ref())
                    && let Some((offer_id, key)) = offer_id.zip(info::key_of(&request))
                {
                    responder.respond(answer(200));
                    return self.agent_pressed(arrived_at, &offer_id, key).await;
                }
                // Media does not forward DTMF digits, so it accepts one only where the digit means something to the queue.
                match info::key_of(&request).filter(|_| party == Party::Caller && !self.engine.is_connected())
                {
                    Some(key) => {
                        let turned = self.pressed(arrived_at, key, KeySource::Info).await;
                        responder.respond(answer(200));
                        turned
                    }
                    None => {
                        responder.respond(answer(415).with("Accept", info::ACCEPTED));
                        Ok(())
                    }
                }
            }
            Some(Method::Refer) if party == Party::Agent => {
                if !self.may_hold(party, offer_id.as_ref()) {
                    responder.respond(answer(403));
                    return Ok(());
                }
                self.refer(&request, &source, responder, arrived_at).await
            }
            Some(Method::Prack) => {
                let ringing = self.caller.ringing.as_mut().filter(|_| party == Party::Caller);
                let known = ringing.is_some_and(|it| it.acknowledged(&request));
                responder.respond(answer(if known { 200 } else { 481 }));
                Ok(())
            }
            Some(Method::Info | Method::Options) => {
                responder.respond(answer(200).with("Allow", ALLOW));
                Ok(())
            }
            _ => {
                responder.respond(answer(405).with("Allow", ALLOW));
                Ok(())
            }
        }
    }

    fn dialog_with(&mut self, party: Party, offer_id: Option<&OfferId>) -> Option<&mut Dialog> {
        match offer_id {
            None if party == Party::Outside => self.outside.as_mut().map(|leg| &mut leg.dialog),
            None => self.caller.dialog.as_mut(),
            Some(offer_id) => self.agents.get_mut(offer_id)?.dialog.as_mut(),
        }
    }

    /// The answer to an offer that we made in a 200: it may name another address for the audio (RFC 3261 §13.2.1).
    pub(super) async fn late_answer(&mut self, ack: &Message, now: Timestamp) -> Result<(), Fenced> {
        let Some((party, offer_id)) = self.side_of(ack) else { return Ok(()) };
        let session = match &offer_id {
            None if party == Party::Outside => self.outside.as_mut().map(|leg| &mut leg.session),
            None => self.caller.session.as_mut(),
            Some(offer_id) => self.agents.get_mut(offer_id).and_then(|agent| agent.session.as_mut()),
        };
        let Some(session) = session.filter(|_| !ack.body.is_empty()) else { return Ok(()) };
        if session.accept(&ack.body).is_err() {
            // The session stays as it was (RFC 3261 §14.1).
            return Ok(());
        }
        let held = session.agreed.is_some_and(|agreed| agreed.held());
        let (handle, remote) = (session.media.handle, session.remote());
        if let Some(remote) = remote {
            self.said(self.node.plane.set_remote(handle, remote), "address a party anew");
        }
        if !self.may_hold(party, offer_id.as_ref()) {
            return Ok(());
        }
        self.turn(now, Input::Direction { by: party, held }).await
    }

    /// Whether a party may hold the other side or transfer the caller: the caller and its agent may. A consulted party may do
    /// neither.
    pub(super) fn may_hold(&self, party: Party, offer_id: Option<&OfferId>) -> bool {
        let own = self.engine.talks_with().and_then(|agent_id| self.engine.held_by(agent_id));
        party == Party::Caller || (offer_id.is_some() && offer_id == own)
    }

    /// The party whose dialog a request is in; for an agent, with the offer. `None` when the request is in no dialog
    /// we know.
    fn side_of(&self, request: &Message) -> Option<(Party, Option<OfferId>)> {
        if self.caller.dialog.as_ref().is_some_and(|dialog| dialog.matches(request)) {
            return Some((Party::Caller, None));
        }
        if self.outside.as_ref().is_some_and(|leg| leg.dialog.matches(request)) {
            return Some((Party::Outside, None));
        }
        self.agents
            .iter()
            .find(|(_, agent)| agent.dialog.as_ref().is_some_and(|dialog| dialog.matches(request)))
            .map(|(offer_id, _)| (Party::Agent, Some(offer_id.clone())))
    }

    pub(super) async fn invite_signal(&mut self, signal: ServerSignal) -> Result<(), Fenced> {
        let now = self.node.now();
        let input = match signal {
            ServerSignal::Cancelled => Input::CallerCancelled,
            ServerSignal::Gone => {
                self.caller.settled = true;
                Input::CallerBye
            }
            ServerSignal::Acked(ack) => {
                self.caller.settled = true;
                self.take_late_answer(&ack);
                Input::CallerAcked
            }
            ServerSignal::NeverAcked => {
                self.caller.settled = true;
                Input::CallerFailed
            }
        };
        if let (true, Some(bye)) = (self.caller.settled, self.caller.bye_waits.take()) {
            self.send_to_caller(bye).await;
        }
        self.turn(now, input).await
    }

    pub(super) async fn agent_signal(
        &mut self,
        offer_id: OfferId,
        signal: PhoneSignal,
        at: Timestamp,
    ) -> Result<(), Fenced> {
        let Some(agent) = self.agents.get_mut(&offer_id) else { return Ok(()) };
        let rings = matches!(signal, PhoneSignal::Alerting | PhoneSignal::Trying | PhoneSignal::Early(_));
        agent.finished = !rings;
        let input = match signal {
            PhoneSignal::Trying | PhoneSignal::Early(_) => return Ok(()),
            PhoneSignal::Alerting => Input::AgentAlerting { offer_id },
            PhoneSignal::Answered { dialog, body } => {
                agent.dialog = Some(*dialog);
                if agent.session.as_mut().is_some_and(|session| session.accept(&body).is_err()) {
                    info!(%offer_id, "an agent's phone answered without a codec that media has");
                    self.answered_in_vain(&offer_id).await;
                    self.turn(at, Input::AgentUnreachable { offer_id }).await?;
                    return Ok(());
                }
                Input::AgentAnswered { offer_id }
            }
            PhoneSignal::Refused(status) => {
                self.free_agent(&offer_id).await;
                Input::AgentRefused { offer_id, status }
            }
            PhoneSignal::Unreachable => {
                self.free_agent(&offer_id).await;
                Input::AgentUnreachable { offer_id }
            }
            PhoneSignal::Gone => return Ok(()),
        };
        self.hear(at, input).await
    }

    /// Answers a re-INVITE or UPDATE. Returns the session description for the answer, and whether that party now
    /// holds the other.
    ///
    /// # Errors The status to refuse it with: 488 when there is no audio that both sides can use.
    fn renegotiate(
        &mut self,
        request: &Message,
        party: Party,
        offer_id: Option<&OfferId>,
    ) -> Result<(Option<String>, bool), u16> {
        let session = match offer_id {
            None if party == Party::Outside => self.outside.as_mut().map(|leg| &mut leg.session),
            None => self.caller.session.as_mut(),
            Some(offer_id) => self.agents.get_mut(offer_id).and_then(|agent| agent.session.as_mut()),
        };
        let session = session.ok_or(488u16)?;
        let held = |session: &Session| session.agreed.is_some_and(|agreed| agreed.held());
        if request.body.is_empty() {
            let offers = request.method() == Some(&Method::Invite);
            return Ok((offers.then(|| session.offer()), held(session)));
        }
        let answer = session.answer(&request.body).map_err(|()| 488u16)?;
        let (handle, held) = (session.media.handle, held(session));
        if let Some(remote) = session.remote() {
            self.said(self.node.plane.set_remote(handle, remote), "address a party anew");
        }
        Ok((Some(answer), held))
    }
}

/// Brings the ACK of a re-INVITE to the contact.
async fn answer_in_ack(
    mut signals: mpsc::UnboundedReceiver<ServerSignal>,
    contact: mpsc::Sender<CallMessage>,
) {
    while let Some(signal) = signals.recv().await {
        if let ServerSignal::Acked(ack) = signal {
            let _ = contact.send(CallMessage::LateAnswer(ack)).await;
            return;
        }
    }
}
