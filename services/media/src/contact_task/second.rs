//! An agent's phone has a second call while its caller waits, and hands the caller on with REFER (RFC 3515), also to the
//! person of the second call (Replaces, RFC 3891).

use tokio::sync::mpsc;
use tracing::{debug, info};
use trunkline_domain::media::{Input, Target};
use trunkline_domain::vocabulary::{AgentId, OfferId, Timestamp};

use super::{ContactTask, Fenced};
use crate::legs::{Incoming, SDP, Session, audio_near};
use crate::letter::{Handling, Letter, NotDone};
use crate::phone_calls::{replaced, target_of};
use crate::ringing::next_hop;
use crate::sip::dialog::Dialog;
use crate::sip::door::ALLOW;
use crate::sip::fields::NameAddr;
use crate::sip::message::{Message, Method};
use crate::sip::reliable;
use crate::sip::stack::{Peer, Responder, ServerSignal, ServerTransaction};

/// The second call of an agent's phone.
pub(crate) struct SecondCall {
    /// The offer by which the agent has the caller.
    pub offer_id: OfferId,
    pub incoming: Incoming,
    pub dialog: Dialog,
    pub session: Session,
    pub answered: bool,
}

impl ContactTask {
    /// The phone of the agent that has the caller calls another person.
    pub(super) async fn phone_calls(
        &mut self,
        transaction: ServerTransaction,
        agent_id: &AgentId,
        target: Target,
    ) -> Result<(), Fenced> {
        let ServerTransaction { request, source, arrived_at, responder, signals } = transaction;
        let refuse = |status| responder.respond(Message::response(&request, status, "trunkline"));
        let Some(offer_id) = self.engine.held_by(agent_id).cloned().filter(|_| self.second.is_none()) else {
            refuse(486);
            return Ok(());
        };
        let to_tag = self.node.stack.unique();
        let home = audio_near(&self.node, &request.body, &source);
        let transport = source.transport;
        let Some(dialog) = Dialog::of_caller(&request, &to_tag, source) else {
            refuse(400);
            return Ok(());
        };
        let Ok(mut session) = self.session_at(self.caller.session.as_ref(), home) else {
            refuse(503);
            return Ok(());
        };
        let described = match request.body.is_empty() {
            true => Ok(session.offer_over(transport)),
            false => session.answer(&request.body),
        };
        let Ok(description) = described else {
            self.node.free(session.media.handle).await;
            refuse(488);
            return Ok(());
        };
        self.node.expect(&dialog.call_id, &dialog.local_tag, self.outbox.clone());
        tokio::spawn(forward(signals, self.outbox.clone()));
        let incoming = Incoming { invite: request, responder, to_tag, description };
        self.second = Some(SecondCall { offer_id, incoming, dialog, session, answered: false });
        match self.handle_call(arrived_at, agent_id, Handling::Consult(target)).await? {
            // The phone rings by itself when it wants to acknowledge that.
            Ok(()) if self.second.as_ref().is_some_and(|it| reliable::required(&it.incoming.invite)) => {}
            Ok(()) => self.respond_second(180, None),
            Err(why) => {
                debug!(contact_id = %self.stream.contact_id, ?why, "refused the second call of an agent's phone");
                self.end_second(why.sip_status()).await;
            }
        }
        Ok(())
    }

    fn respond_second(&self, status: u16, body: Option<&str>) {
        let Some(SecondCall { incoming, dialog, .. }) = &self.second else { return };
        let response = Message::response(&incoming.invite, status, &incoming.to_tag)
            .with("Contact", self.node.stack.contact("", &dialog.peer, incoming.invite.uri()))
            .with("Allow", ALLOW);
        incoming.responder.respond(match body {
            Some(body) => response.with_body(SDP, body),
            None => response,
        });
    }

    /// Lets the phone hear a carrier's announcement before the answer (RFC 3960).
    pub(super) fn announce_second(&self) {
        let Some(second) = self.second.as_ref().filter(|it| !it.answered && it.session.agreed.is_some())
        else {
            return;
        };
        if !reliable::required(&second.incoming.invite) {
            self.respond_second(183, Some(&second.incoming.description));
        }
    }

    /// The person whom the phone called has answered.
    pub(super) fn answer_second(&mut self) {
        let Some(second) = self.second.as_mut().filter(|it| !it.answered) else { return };
        second.answered = true;
        let description = second.incoming.description.clone();
        self.respond_second(200, Some(&description));
    }

    /// The agent goes from one line of its phone to the other. Its phone holds the line that it leaves.
    pub(super) async fn change_line(&mut self, offer_id: &OfferId, music: Option<&str>) {
        if self.second.as_ref().is_none_or(|it| it.offer_id != *offer_id) {
            return;
        }
        match music {
            Some(class) => {
                self.with_caller(Vec::new());
                self.music(class).await;
            }
            None => self.bridge(offer_id),
        }
    }

    /// Ends the phone's second call: `status` is for a call that was not answered.
    pub(super) async fn end_second(&mut self, status: u16) {
        if self.second.as_ref().is_some_and(|it| !it.answered) {
            self.respond_second(status, None);
        }
        let Some(SecondCall { mut dialog, session, answered, .. }) = self.second.take() else { return };
        if answered {
            let target = next_hop(&self.node, &dialog).await;
            self.node.stack.request(dialog.request(Method::Bye), target).await;
        }
        self.node.unexpect(&dialog.call_id, &dialog.local_tag);
        self.node.free(session.media.handle).await;
    }

    /// A request in the dialog of the second call.
    pub(super) async fn second_request(&mut self, transaction: ServerTransaction) -> Result<(), Fenced> {
        let ServerTransaction { request, source, arrived_at, responder, .. } = transaction;
        let answer = |status| Message::response(&request, status, "none");
        let Some(second) = &mut self.second else {
            responder.respond(answer(481));
            return Ok(());
        };
        if let Err(status) = second.dialog.admit(&request) {
            responder.respond(answer(status).with("Retry-After", "1"));
            return Ok(());
        }
        match request.method() {
            Some(Method::Bye) => {
                responder.respond(answer(200));
                // No BYE goes back.
                second.answered = false;
                self.turn(arrived_at, Input::Resume).await
            }
            Some(Method::Invite | Method::Update) => {
                let described = match (request.body.is_empty(), request.method()) {
                    (true, Some(Method::Invite)) => Ok(Some(second.session.offer())),
                    (true, _) => Ok(None),
                    (false, _) => second.session.answer(&request.body).map(Some),
                };
                let (handle, remote) = (second.session.media.handle, second.session.remote());
                if let Some(remote) = remote {
                    self.said(self.node.plane.set_remote(handle, remote), "address a party anew");
                }
                responder.respond(match described {
                    Ok(body) => {
                        let ok = answer(200)
                            .with("Contact", self.node.stack.contact("", &source, request.uri()))
                            .with("Allow", ALLOW);
                        body.into_iter().fold(ok, |ok, body| ok.with_body(SDP, body))
                    }
                    Err(()) => answer(488),
                });
                Ok(())
            }
            Some(Method::Refer) => self.refer(&request, &source, responder, arrived_at).await,
            _ => {
                responder.respond(answer(200).with("Allow", ALLOW));
                Ok(())
            }
        }
    }

    /// What becomes of the INVITE of the second call.
    pub(super) async fn second_signal(&mut self, signal: ServerSignal) -> Result<(), Fenced> {
        match signal {
            ServerSignal::Cancelled if self.second.as_ref().is_some_and(|it| !it.answered) => {
                self.end_second(487).await;
                self.turn(self.node.now(), Input::Resume).await
            }
            // RFC 3261 §9.2: after the final response a CANCEL changes nothing.
            ServerSignal::Cancelled => Ok(()),
            ServerSignal::NeverAcked | ServerSignal::Gone => self.turn(self.node.now(), Input::Resume).await,
            ServerSignal::Acked(ack) => {
                if let Some(second) = self.second.as_mut().filter(|_| !ack.body.is_empty())
                    && second.session.agreed.is_none()
                    && second.session.accept(&ack.body).is_ok()
                    && let Some(remote) = second.session.remote()
                {
                    let handle = second.session.media.handle;
                    self.said(self.node.plane.set_remote(handle, remote), "address a party");
                }
                Ok(())
            }
        }
    }

    /// An agent's phone hands the caller on.
    pub(super) async fn refer(
        &mut self,
        request: &Message,
        source: &Peer,
        responder: Responder,
        at: Timestamp,
    ) -> Result<(), Fenced> {
        let answer = |status| Message::response(request, status, "none");
        let agent = self.engine.talks_with().cloned();
        let (Some(agent_id), Some(to)) = (agent, request.value("refer-to").and_then(NameAddr::parse)) else {
            responder.respond(answer(400));
            return Ok(());
        };
        let handling = match replaced(&to.uri) {
            Some(replaced) if self.second.as_ref().is_some_and(|it| replaced.names(&it.dialog)) => {
                Ok(Handling::HandOver)
            }
            // The phone hands over its second call, and names the one with the caller.
            Some(replaced)
                if self.agents.values().filter_map(|it| it.dialog.as_ref()).any(|it| replaced.names(it)) =>
            {
                Ok(Handling::HandOver)
            }
            Some(_) => Err(NotDone::NotTheirs),
            None => {
                let target = target_of(&self.node, &to.uri, at);
                target
                    .map(|target| Handling::Transfer { target, note: String::new() })
                    .ok_or(NotDone::NotTheirs)
            }
        };
        responder.respond(answer(202).with("Contact", self.node.stack.contact("", source, request.uri())));
        let number = request.cseq().map_or(0, |cseq| cseq.number);
        let checked = match handling {
            Ok(handling) => self.input_for(at, &agent_id, handling),
            Err(why) => Err(why),
        };
        // The phone is told before its call ends.
        let told = match &checked {
            Ok(_) => "SIP/2.0 200 OK".to_owned(),
            Err(why) => format!("SIP/2.0 {} Refused", why.sip_status()),
        };
        self.notify(request, number, "SIP/2.0 100 Trying", "active;expires=60").await;
        self.notify(request, number, &told, "terminated;reason=noresource").await;
        match checked {
            Ok(input) => self.turn(at, input).await,
            Err(why) => {
                info!(contact_id = %self.stream.contact_id, ?why, "an agent's phone could not hand the caller on");
                Ok(())
            }
        }
    }

    /// Tells a phone what became of its REFER, in the dialog in which it came.
    async fn notify(&mut self, refer: &Message, id: u32, fragment: &str, state: &str) {
        let in_second = self.second.as_ref().is_some_and(|it| it.dialog.matches(refer));
        let dialog = match &mut self.second {
            Some(second) if in_second => Some(&mut second.dialog),
            _ => self.agents.values_mut().filter_map(|it| it.dialog.as_mut()).find(|it| it.matches(refer)),
        };
        let Some(dialog) = dialog else { return };
        let target = dialog.remote_target().to_owned();
        let notify = dialog
            .request(Method::Notify)
            .with("Event", format!("refer;id={id}"))
            .with("Subscription-State", state)
            .with("Contact", self.node.stack.contact("", &dialog.peer, Some(&target)))
            .with_body("message/sipfrag;version=2.0", format!("{fragment}\r\n"));
        let target = next_hop(&self.node, dialog).await;
        self.node.stack.request(notify, target).await;
    }
}

async fn forward(mut signals: mpsc::UnboundedReceiver<ServerSignal>, contact: mpsc::Sender<Letter>) {
    while let Some(signal) = signals.recv().await {
        if contact.send(Letter::SecondInvite(signal)).await.is_err() {
            return;
        }
    }
}
