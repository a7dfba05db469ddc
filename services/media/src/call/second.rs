//! Transfers from an agent's phone: it makes a second call while its caller waits, and transfers the caller with REFER (RFC
//! 3515), possibly to the party of the second call (Replaces, RFC 3891).

use tracing::{debug, info};
use trunkline_media_rules::{Input, Target};
use trunkline_model::vocabulary::{AgentId, OfferId, Timestamp};

use super::{ContactTask, Fenced};
use crate::call::message::{CallControl, CallMessage, NotDone};
use crate::intake::targets::{replaced, target_of};
use crate::leg::dialled::{Dialled, DialledInvite};
use crate::leg::legs::Session;
use crate::leg::ringing::next_hop;
use crate::leg::side_line::renegotiate;
use crate::sip::dialog::Dialog;
use crate::sip::fields::NameAddr;
use crate::sip::message::{Message, Method};
use crate::sip::stack::{Peer, Responder, ServerSignal, ServerTransaction};
use crate::sip::validator::ALLOW;

/// The second call of an agent's phone.
pub(crate) struct SecondCall {
    /// The offer by which the agent has the caller.
    pub offer_id: OfferId,
    pub invite: DialledInvite,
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
        let arrived_at = transaction.arrived_at;
        let Some(offer_id) = self.engine.held_by(agent_id).cloned().filter(|_| self.second.is_none()) else {
            transaction.responder.respond(Message::response(&transaction.request, 486, "trunkline"));
            return Ok(());
        };
        let Some(dialled) = Dialled::take(&self.node, transaction, self.caller.session.as_ref()).await else {
            return Ok(());
        };
        let (invite, dialog, session) = dialled.give(&self.node, &self.outbox, CallMessage::SecondInvite);
        self.second = Some(SecondCall { offer_id, invite, dialog, session, answered: false });
        match self.handle_call(arrived_at, agent_id, CallControl::Consult(target)).await? {
            Ok(()) => self.ring_second(false),
            Err(why) => {
                debug!(contact_id = %self.stream.contact_id, ?why, "refused the second call of an agent's phone");
                self.end_second(why.sip_status()).await;
            }
        }
        Ok(())
    }

    /// Tells the phone that the other one rings. With `audio`, it plays the carrier's announcement.
    pub(super) fn ring_second(&self, audio: bool) {
        if let Some(second) = self.second.as_ref().filter(|it| !it.answered) {
            second.invite.ring(&self.node, audio);
        }
    }

    /// The person whom the phone called has answered.
    pub(super) fn answer_second(&mut self) {
        let Some(second) = self.second.as_mut().filter(|it| !it.answered) else { return };
        second.answered = true;
        second.invite.answer(&self.node, &mut second.dialog);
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
        if let Some(second) = self.second.as_ref().filter(|it| !it.answered) {
            second.invite.refuse(&self.node, status);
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
                let SecondCall { dialog, session, .. } = second;
                responder.respond(renegotiate(&self.node, dialog, session, &request, &source));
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
                if let Some(second) = &mut self.second {
                    second.session.acknowledged(&self.node, &ack);
                }
                Ok(())
            }
        }
    }

    /// An agent's phone transfers the caller.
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
                Ok(CallControl::HandOver)
            }
            // The phone hands over its second call, and names the one with the caller.
            Some(replaced)
                if self.agents.values().filter_map(|it| it.dialog.as_ref()).any(|it| replaced.names(it)) =>
            {
                Ok(CallControl::HandOver)
            }
            Some(_) => Err(NotDone::NotTheirs),
            None => {
                let target = target_of(&self.node, &to.uri, at);
                target
                    .map(|target| CallControl::Transfer { target, note: String::new() })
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
