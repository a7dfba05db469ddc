//! The requests that a party sends inside its dialog: BYE, re-INVITE, UPDATE, INFO, PRACK and REFER.

use tokio::sync::mpsc;

use super::ringing::send;
use super::session::SDP;
use super::{EndReason, Leg, LegEvent, LegState};
use crate::node::inbox::{CallMessage, Inbox, LegKey, LegSignal};
use crate::sip::dialog::Dialog;
use crate::sip::fields::{NameAddr, Uri, param, unescape};
use crate::sip::info;
use crate::sip::message::{Message, Method};
use crate::sip::session_timer::SessionTimer;
use crate::sip::stack::{Responder, ServerSignal, ServerTransaction};
use crate::sip::validator::ALLOW;

/// A response that is sent when this is dropped: after the facts of its request are durable.
#[derive(Default)]
pub(super) struct DeferredResponse(Option<(Responder, Message)>);

impl Drop for DeferredResponse {
    fn drop(&mut self) {
        if let Some((responder, response)) = self.0.take() {
            responder.respond(response);
        }
    }
}

/// A REFER (RFC 3515) that has no response yet.
pub(crate) struct Referral {
    request: Message,
    responder: Responder,
    contact: String,
    to: String,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum ReferTarget {
    /// A name or a number, for a blind transfer.
    Dialled(String),
    /// Another leg of the same call (Replaces, RFC 3891), for a warm transfer.
    OwnCall,
    Unknown,
}

impl Referral {
    pub fn forbid(self) {
        self.responder.respond(Message::response(&self.request, 403, "none"));
    }

    pub(super) fn target<'a>(&self, mut dialogs: impl Iterator<Item = &'a Dialog>) -> ReferTarget {
        let Some((call_id, tags)) = replaces(&self.to) else {
            return Uri::parse(&self.to).map_or(ReferTarget::Unknown, |uri| ReferTarget::Dialled(uri.user));
        };
        let named = |it: &Dialog| {
            it.call_id == call_id && tags.contains(&it.local_tag) && tags.contains(&it.remote_tag)
        };
        if dialogs.any(named) { ReferTarget::OwnCall } else { ReferTarget::Unknown }
    }
}

/// The Call-ID and the tags of the `Replaces` header in the URI of a Refer-To (RFC 3891 §3).
fn replaces(uri: &str) -> Option<(String, [String; 2])> {
    let (_, headers) = uri.split_once('?')?;
    let value = headers.split('&').find_map(|header| {
        let (name, value) = header.split_once('=')?;
        name.eq_ignore_ascii_case("replaces").then(|| unescape(value))
    })?;
    let tag = |name: &str| value.split(';').find_map(|it| it.trim().strip_prefix(name)).map(str::to_owned);
    Some((value.split(';').next()?.to_owned(), [tag("to-tag=")?, tag("from-tag=")?]))
}

impl Leg {
    pub(super) fn request(
        &mut self,
        transaction: ServerTransaction,
        inbox: &Inbox,
        deferred: &mut DeferredResponse,
    ) -> Option<LegEvent> {
        let ServerTransaction { request, source, arrived_at, responder, signals } = transaction;
        let answer = |status| Message::response(&request, status, "none");
        let contact = self.node.stack.contact("", &source, request.uri());
        let (response, event) = match (self.dialog.as_mut()?.admit(&request), request.method()) {
            (Err(status), _) => (answer(status).with("Retry-After", "1"), None),
            (_, Some(Method::Bye)) => {
                match self.is_offered() {
                    true => self.refuse_with(487),
                    false => self.state = LegState::Ended,
                }
                let lost = request
                    .values("reason")
                    .any(|it| it.starts_with("SIP") && param(it, "cause").as_deref() == Some("408"));
                let lost = lost && self.is_browser() == Some(true);
                (
                    answer(200),
                    Some(LegEvent::Ended(if lost { EndReason::DeviceLost } else { EndReason::HungUp })),
                )
            }
            (_, Some(Method::Invite | Method::Update)) => match self.renegotiate(&request) {
                Ok(body) => {
                    let (dialog, asked) =
                        (self.dialog.as_mut()?, SessionTimer::requested(&request, arrived_at));
                    dialog.session_timer = asked.or(dialog.session_timer.map(|it| it.again(arrived_at)));
                    if request.body.is_empty() && body.is_some() {
                        tokio::spawn(forward_ack(signals, self.key, inbox.clone()));
                    }
                    let ok = answer(200).with("Contact", contact).with("Allow", ALLOW);
                    let ok = body.into_iter().fold(ok, |ok, body| ok.with_body(SDP, body));
                    (asked.into_iter().fold(ok, |ok, it| it.confirm(ok)), Some(LegEvent::Held(self.holds())))
                }
                Err(()) => (answer(488), None),
            },
            (_, Some(Method::Info)) if !request.body.is_empty() => match info::key_of(&request) {
                Some(key) => (answer(200), Some(LegEvent::Dtmf(key))),
                None => (answer(415).with("Accept", info::ACCEPTED), None),
            },
            (_, Some(Method::Refer)) => match request.value("refer-to").and_then(NameAddr::parse) {
                Some(to) => {
                    let referral = Referral { request: request.clone(), responder, contact, to: to.uri };
                    return Some(LegEvent::Refer(Box::new(referral)));
                }
                None => (answer(400), None),
            },
            (_, Some(Method::Prack)) => {
                let known = self.ringing.as_mut().is_some_and(|it| it.acknowledged(&request));
                (answer(if known { 200 } else { 481 }), None)
            }
            (_, Some(Method::Info | Method::Options)) => (answer(200).with("Allow", ALLOW), None),
            _ => (answer(405).with("Allow", ALLOW), None),
        };
        deferred.0 = Some((responder, response));
        event
    }

    /// The body of the 200 to a re-INVITE or UPDATE. `Err` when there is no audio that both sides can use.
    fn renegotiate(&mut self, request: &Message) -> Result<Option<String>, ()> {
        let session = self.session.as_mut().ok_or(())?;
        if request.body.is_empty() {
            return Ok((request.method() == Some(&Method::Invite)).then(|| session.offer()));
        }
        let answer = session.answer(&request.body)?;
        self.address();
        Ok(Some(answer))
    }

    /// Takes the answer to our offer, and returns whether the party holds the call. After `None` the session stays as it was
    /// (RFC 3261 §14.1).
    pub(super) fn accept(&mut self, answer: &[u8]) -> Option<bool> {
        self.session.as_mut().filter(|_| !answer.is_empty())?.accept(answer).ok()?;
        self.address();
        Some(self.holds())
    }

    /// Accepts a REFER, and reports its result: 200, or the status of the refusal.
    pub async fn report_referral(&mut self, referral: Referral, status: u16) {
        let Referral { request, responder, contact, .. } = referral;
        responder.respond(Message::response(&request, 202, "none").with("Contact", contact));
        let Some(dialog) = &mut self.dialog else { return };
        let id = request.cseq().map_or(0, |cseq| cseq.number);
        let result = format!("{status} {}", if status == 200 { "OK" } else { "Refused" });
        for (line, state) in
            [("100 Trying", "active;expires=60"), (result.as_str(), "terminated;reason=noresource")]
        {
            let contact = self.node.stack.contact("", &dialog.peer, Some(dialog.remote_target()));
            let notify = dialog
                .request(Method::Notify)
                .with("Event", format!("refer;id={id}"))
                .with("Subscription-State", state)
                .with("Contact", contact)
                .with_body("message/sipfrag;version=2.0", format!("SIP/2.0 {line}\r\n"));
            send(&self.node, dialog, notify).await;
        }
    }
}

async fn forward_ack(mut signals: mpsc::UnboundedReceiver<ServerSignal>, key: LegKey, inbox: Inbox) {
    while let Some(signal) = signals.recv().await {
        if let ServerSignal::Acked(ack) = signal {
            let _ = inbox.send(CallMessage::Leg(LegSignal::LateAnswer(key, ack))).await;
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_replaced_call_is_read_out_of_a_refer_to() {
        let found = replaces("sip:1002@h?Replaces=a%40b%3Bto-tag%3Dt1%3Bfrom-tag%3Df1&x=y");
        assert_eq!(found, Some(("a@b".to_owned(), ["t1".to_owned(), "f1".to_owned()])));
        for uri in ["sip:1002@h", "sip:1002@h?x=y", "sip:1002@h?Replaces=a"] {
            assert_eq!(replaces(uri), None, "{uri}");
        }
    }
}
