//! The SIP side of one call of a browser phone: a user agent on the node's own stack.

use std::io;
use std::sync::Arc;

use tokio::sync::{mpsc, oneshot};
use trunkline_model::vocabulary::FlowId;

use super::rtp_stream::RtpStream;
use super::{Command, Context};
use crate::sip::dialog::Dialog;
use crate::sip::fields::{Uri, param};
use crate::sip::message::{Message, Method};
use crate::sip::stack::{Peer, Responder, ServerSignal, ServerTransaction, Transport};
use crate::wire::Codec;
use crate::wire::sdp::{self, Direction, Local, Profile};

const SDP: &str = "application/sdp";
const ALLOW: &str = "INVITE, ACK, BYE, CANCEL, OPTIONS, UPDATE, NOTIFY";
/// Tells the contact's node that the agent did not hang up (RFC 3326).
const DEVICE_LOST: &str = "SIP;cause=408;text=\"Device lost\"";

pub(super) enum CallSignal {
    /// The call was cancelled or refused, or the other side no longer knows it.
    Ended,
    /// The visitor's INVITE got this 2xx.
    Answered(Box<Dialog>, Vec<u8>),
    /// The re-INVITE with this description version is over, and was accepted or not.
    Reinvited(u64, bool),
}

pub(super) enum InDialog {
    Nothing,
    Ended,
    /// The agent pressed "answer" on the desk.
    Answer,
}

pub(super) struct SipCall {
    pub id: u64,
    /// What the phone shows of the other party.
    pub name: String,
    pub number: String,
    pub audio: RtpStream,
    context: Arc<Context>,
    commands: mpsc::UnboundedSender<Command>,
    /// The user part of the phone's URI.
    user: String,
    dialog: Option<Dialog>,
    /// The INVITE that waits for its final response, and our SDP answer.
    incoming: Option<(Message, Responder, String)>,
    /// Dropping it cancels the visitor's INVITE.
    dialing: Option<oneshot::Sender<()>>,
    session_id: u64,
    version: u64,
    /// The hold that the phone wants, and the one that the other side has accepted.
    hold_wanted: bool,
    hold_agreed: bool,
    /// The description version and the hold of our re-INVITE that is under way.
    reinviting: Option<(u64, bool)>,
}

/// Whether the caller asks for an answer without ringing: RFC 5373, or the older `answer-after`.
pub(super) fn asks_for_auto_answer(invite: &Message) -> bool {
    invite.value("answer-mode").is_some_and(|it| it.to_ascii_lowercase().starts_with("auto"))
        || invite.values("call-info").any(|it| param(it, "answer-after").as_deref() == Some("0"))
}

impl SipCall {
    fn new(
        context: &Arc<Context>,
        commands: &mpsc::UnboundedSender<Command>,
        user: &str,
    ) -> io::Result<Self> {
        let mint = &context.node.platform.mint;
        Ok(Self {
            // JavaScript's integers have 53 bits.
            id: mint.random() >> 11,
            name: String::new(),
            number: String::new(),
            audio: RtpStream::open(&context.node)?,
            context: Arc::clone(context),
            commands: commands.clone(),
            user: user.to_owned(),
            dialog: None,
            incoming: None,
            dialing: None,
            session_id: mint.random() >> 2,
            version: 0,
            hold_wanted: false,
            hold_agreed: false,
            reinviting: None,
        })
    }

    /// Takes an INVITE that begins a dialog. `None` when it was refused.
    pub fn incoming(
        context: &Arc<Context>,
        commands: &mpsc::UnboundedSender<Command>,
        user: &str,
        transaction: ServerTransaction,
    ) -> Option<Self> {
        let ServerTransaction { request, source, responder, mut signals, .. } = transaction;
        let refuse = |status| {
            responder.respond(Message::response(&request, status, "webrtc"));
            None
        };
        let Ok(mut call) = Self::new(context, commands, user) else { return refuse(503) };
        let Some(description) = call.answer(&request.body, &source) else { return refuse(488) };
        let Some(dialog) = Dialog::from_invite(&request, &context.node.stack.unique(), source) else {
            return refuse(400);
        };
        if let Some(from) = request.from() {
            call.name = from.display.trim_matches('"').to_owned();
            call.number = Uri::parse(&from.uri).map(|uri| uri.user).unwrap_or_default();
        }
        (call.dialog, call.incoming) = (Some(dialog), Some((request, responder, description)));
        let (id, commands) = (call.id, commands.clone());
        context.runtime.spawn(async move {
            if let Some(signal) = signals.recv().await
                && !matches!(signal, ServerSignal::Acked(_))
            {
                let _ = commands.send(Command::Call(id, CallSignal::Ended));
            }
        });
        Some(call)
    }

    /// Calls a flow on this node, for a visitor.
    pub fn dial(
        context: &Arc<Context>,
        commands: &mpsc::UnboundedSender<Command>,
        user: &str,
        flow_id: FlowId,
    ) -> io::Result<Self> {
        let mut call = Self::new(context, commands, user)?;
        let (node, address) = (Arc::clone(&context.node), context.sip_address);
        let (call_id, uri) =
            (node.stack.unique() + &node.stack.unique(), format!("sip:call-button@{address}"));
        call.version += 1;
        let invite = Message::request(Method::Invite, uri.clone())
            .with("Max-Forwards", "70")
            .with("From", format!("<sip:web.visitor@{address}>;tag={}", node.stack.unique()))
            .with("To", format!("<{uri}>"))
            .with("Call-ID", &call_id)
            .with("CSeq", "1 INVITE")
            .with("Contact", call.contact())
            .with("Allow", ALLOW)
            .with_body(SDP, sdp::offer(&call.local()));
        let (dialing, mut cancelled) = oneshot::channel::<()>();
        call.dialing = Some(dialing);
        let (id, commands) = (call.id, commands.clone());
        context.runtime.spawn(async move {
            node.browsers.visitor_calls.lock().insert(call_id.clone(), flow_id);
            let peer = Peer::new(address, Transport::Udp);
            let mut sent = node.stack.request(invite, peer.clone()).await;
            let (mut provisional, mut cancelling) = (false, false);
            let response = loop {
                tokio::select! {
                    response = sent.responses.recv() => match response {
                        Some(response) if response.status() < Some(200) => provisional = true,
                        response => break response,
                    },
                    // RFC 3261 §9.1: no CANCEL before a provisional response.
                    _ = &mut cancelled, if provisional && !cancelling => {
                        cancelling = true;
                        node.stack.cancel(&sent.request, peer.clone(), None).await;
                    }
                }
            };
            node.browsers.visitor_calls.lock().remove(&call_id);
            let accepted = response.filter(|it| it.status() < Some(300));
            let answered = accepted
                .and_then(|it| Some((Dialog::from_response(&sent.request, &it, peer.clone())?, it.body)));
            let Some((mut dialog, body)) = answered else {
                let _ = commands.send(Command::Call(id, CallSignal::Ended));
                return;
            };
            node.stack.acknowledge(dialog.ack_invite(), peer.clone()).await;
            // A visitor's phone ends with its call, so a closed channel means that the visitor has left.
            if commands.send(Command::Call(id, CallSignal::Answered(Box::new(dialog.clone()), body))).is_err()
            {
                node.stack.request(dialog.request(Method::Bye), peer).await;
            }
        });
        Ok(call)
    }

    /// The visitor's call was answered. False when the answer has no usable audio.
    pub fn answered(&mut self, dialog: Dialog, body: &[u8]) -> bool {
        let agreed = sdp::parse(body).and_then(|answer| sdp::accept(&answer, &self.local()));
        let usable = agreed.map(|agreed| self.audio.agree(agreed, dialog.peer.address.ip())).is_ok();
        (self.dialog, self.dialing) = (Some(dialog), None);
        usable
    }

    fn contact(&self) -> String {
        format!("<sip:{}@{}>", self.user, self.context.sip_address)
    }

    fn local(&self) -> Local<'static> {
        Local {
            address: self.audio.local,
            session_id: self.session_id,
            version: self.version,
            direction: if self.hold_wanted { Direction::SendOnly } else { Direction::SendRecv },
            codecs: &[Codec::Pcmu],
            keys: &[],
            profile: Profile::Plain,
        }
    }

    /// Our answer to an offer. `None` when it has no usable audio.
    fn answer(&mut self, offer: &[u8], source: &Peer) -> Option<String> {
        self.version += 1;
        let (text, agreed) = sdp::answer(&sdp::parse(offer).ok()?, &self.local()).ok()?;
        self.audio.agree(agreed, source.address.ip());
        Some(text)
    }

    fn response(&self, request: &Message, status: u16) -> Message {
        let tag = self.dialog.as_ref().map_or("webrtc", |dialog| dialog.local_tag.as_str());
        Message::response(request, status, tag).with("Contact", self.contact()).with("Allow", ALLOW)
    }

    pub fn ring(&self) {
        if let Some((invite, responder, _)) = &self.incoming {
            responder.respond(self.response(invite, 180).with("Allow-Events", "talk"));
        }
    }

    pub fn accept(&mut self) {
        if let Some((invite, responder, description)) = self.incoming.take() {
            responder.respond(self.response(&invite, 200).with_body(SDP, description));
        }
    }

    /// Gives an INVITE that still waits its final response.
    pub fn refuse(self, status: u16) {
        if let Some((invite, responder, _)) = &self.incoming {
            responder.respond(self.response(invite, status));
        }
    }

    pub fn hang_up(self, device_lost: bool) {
        let Some(mut dialog) = self.dialog else { return };
        let mut bye = dialog.request(Method::Bye);
        if device_lost {
            bye.push("Reason", DEVICE_LOST);
        }
        let node = Arc::clone(&self.context.node);
        self.context.runtime.spawn(async move {
            let mut sent = node.stack.request(bye, dialog.peer).await;
            while sent.responses.recv().await.is_some() {}
        });
    }

    pub fn hold(&mut self, on: bool) {
        self.hold_wanted = on;
        self.reinvite();
    }

    /// Sends a re-INVITE if the other side does not know the wanted hold yet. One that failed is repeated with the next call.
    pub fn reinvite(&mut self) {
        if self.hold_wanted == self.hold_agreed || self.reinviting.is_some() || self.incoming.is_some() {
            return;
        }
        self.version += 1;
        let (contact, offer, version) = (self.contact(), sdp::offer(&self.local()), self.version);
        let Some(dialog) = &mut self.dialog else { return };
        let invite = dialog.request(Method::Invite).with("Contact", contact).with_body(SDP, offer);
        let (ack, peer) = (dialog.ack(invite.cseq().map_or(0, |cseq| cseq.number)), dialog.peer.clone());
        self.reinviting = Some((version, self.hold_wanted));
        let (id, commands, node) = (self.id, self.commands.clone(), Arc::clone(&self.context.node));
        self.context.runtime.spawn(async move {
            let mut sent = node.stack.request(invite, peer.clone()).await;
            let mut status = 0;
            while status < 200 {
                status = sent.responses.recv().await.and_then(|it| it.status()).unwrap_or(408);
            }
            if status < 300 {
                node.stack.acknowledge(ack, peer).await;
            }
            let signal =
                if status == 481 { CallSignal::Ended } else { CallSignal::Reinvited(version, status < 300) };
            let _ = commands.send(Command::Call(id, signal));
        });
    }

    pub fn reinvited(&mut self, version: u64, accepted: bool) {
        if let Some((_, hold)) = self.reinviting.take_if(|it| it.0 == version)
            && accepted
        {
            self.hold_agreed = hold;
            self.reinvite();
        }
    }

    pub fn owns(&self, request: &Message) -> bool {
        self.dialog.as_ref().is_some_and(|dialog| dialog.matches(request))
    }

    pub fn take(&mut self, transaction: ServerTransaction) -> InDialog {
        let ServerTransaction { request, source, responder, .. } = transaction;
        if let Some(Err(status)) = self.dialog.as_mut().map(|dialog| dialog.admit(&request)) {
            responder.respond(self.response(&request, status));
            return InDialog::Nothing;
        }
        let talk = request.value("event").is_some_and(|it| it.eq_ignore_ascii_case("talk"));
        let (response, meaning) = match request.method() {
            Some(Method::Bye) => (self.response(&request, 200), InDialog::Ended),
            Some(Method::Notify) if talk => (self.response(&request, 200), InDialog::Answer),
            Some(Method::Invite) => (self.renegotiate(&request, source), InDialog::Nothing),
            Some(Method::Update) if !request.body.is_empty() => {
                (self.renegotiate(&request, source), InDialog::Nothing)
            }
            Some(Method::Update | Method::Options | Method::Notify | Method::Info) => {
                (self.response(&request, 200), InDialog::Nothing)
            }
            _ => (self.response(&request, 405), InDialog::Nothing),
        };
        responder.respond(response);
        meaning
    }

    /// Answers a new offer. After a takeover it comes from another node, which gets our requests from now on.
    fn renegotiate(&mut self, request: &Message, source: Peer) -> Message {
        let Some(description) = self.answer(&request.body, &source) else {
            return self.response(request, 488);
        };
        if let Some(dialog) = self.dialog.as_mut().filter(|dialog| dialog.peer != source) {
            dialog.peer = source;
            self.reinviting = None;
        }
        // The answer has signalled the hold too.
        self.hold_agreed = self.hold_wanted;
        self.response(request, 200).with_body(SDP, description)
    }
}
