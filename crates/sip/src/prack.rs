//! Provisional responses that the other side acknowledges with PRACK (RFC 3262).

use std::time::Duration;

use tokio_util::sync::{CancellationToken, DropGuard};

use super::dialog::Dialog;
use super::message::{Message, Method};
use super::peer::Peer;
use super::stack::Responder;

pub const EXTENSION: &str = "100rel";
/// The first pause before a response is repeated. Each further one is twice as long.
const T1: Duration = Duration::from_millis(500);
/// A response is repeated for 64·T1.
const REPETITION_COUNT: u32 = 6;

/// Whether a request wants its provisional responses to be repeated until it acknowledges them.
pub fn required(request: &Message) -> bool {
    request.list("require").iter().any(|it| it.eq_ignore_ascii_case(EXTENSION))
}

/// A provisional response of ours, which is repeated until this is dropped.
#[derive(Debug)]
pub struct ReliableResponse {
    number: u32,
    retransmission: Option<DropGuard>,
}

impl ReliableResponse {
    /// Sends a response to an INVITE again and again. `number` is any number.
    pub fn send(responder: Responder, response: Message, number: u32) -> Self {
        // RFC 3262 §3: from 1 to 2^31 - 1.
        let number = (number >> 1).max(1);
        let response = response.with("Require", EXTENSION).with("RSeq", number.to_string());
        let stop = CancellationToken::new();
        let retransmission = Some(stop.clone().drop_guard());
        tokio::spawn(async move {
            for nth in 0..=REPETITION_COUNT {
                responder.respond(response.clone());
                tokio::select! {
                    () = stop.cancelled() => return,
                    () = tokio::time::sleep(T1 * 2u32.pow(nth)) => {}
                }
            }
        });
        Self { number, retransmission }
    }

    /// Stops the retransmissions, because the final response is sent.
    pub fn end(&mut self) {
        self.retransmission = None;
    }

    /// Takes a PRACK. Returns whether it is for this response.
    pub fn acknowledged(&mut self, prack: &Message) -> bool {
        let number = prack.value("rack").and_then(|it| it.split_whitespace().next()?.parse().ok());
        let ours = number == Some(self.number);
        if ours {
            self.end();
        }
        ours
    }
}

/// The dialog with a phone that has not answered yet, and the last provisional response that we acknowledged.
#[derive(Debug)]
pub struct EarlyDialog {
    dialog: Dialog,
    sequence: u32,
}

impl EarlyDialog {
    /// The PRACK for a response to our INVITE. `None` when the response wants none, or has been acknowledged.
    pub fn acknowledge(
        early: &mut Option<Self>,
        invite: &Message,
        response: &Message,
        peer: &Peer,
    ) -> Option<Message> {
        let sequence: u32 = response.value("rseq").filter(|_| required(response))?.trim().parse().ok()?;
        let same = |it: &Self| Some(&it.dialog.remote_tag) == response.to_tag().as_ref();
        let known = match early.take().filter(same) {
            Some(known) if sequence <= known.sequence => {
                *early = Some(known);
                return None;
            }
            Some(known) => known.dialog,
            None => Dialog::from_response(invite, response, peer.clone())?,
        };
        let Self { dialog, .. } = early.insert(Self { dialog: known, sequence });
        let invite = invite.cseq()?.number;
        Some(dialog.request(Method::Prack).with("RAck", format!("{sequence} {invite} INVITE")))
    }

    /// The dialog that a 2xx begins. Its CSeq numbers continue after our PRACKs.
    pub fn confirmed(early: Option<Self>, dialog: Dialog) -> Dialog {
        match early.filter(|early| early.dialog.remote_tag == dialog.remote_tag) {
            Some(early) => dialog.continuing(&early.dialog),
            None => dialog,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::super::peer::Transport;
    use super::super::stack::Respond;
    use super::*;

    #[derive(Debug)]
    struct ProvisionalResult(tokio::sync::mpsc::UnboundedSender<Message>);

    impl Respond for ProvisionalResult {
        fn respond(&self, response: Message) {
            self.0.send(response).unwrap();
        }
    }

    fn invite() -> Message {
        Message::request(Method::Invite, "sip:1@them")
            .with("Via", "SIP/2.0/UDP us;branch=z9hG4bK1")
            .with("From", "<sip:us>;tag=us")
            .with("To", "<sip:1@them>")
            .with("Call-ID", "c")
            .with("CSeq", "3 INVITE")
    }

    #[tokio::test]
    async fn a_response_is_repeated_until_it_is_acknowledged() {
        let (sender, mut heard) = tokio::sync::mpsc::unbounded_channel();
        let ringing = Message::response(&invite(), 180, "them");
        let mut repeated = ReliableResponse::send(Responder(Arc::new(ProvisionalResult(sender))), ringing, 7);
        let first = heard.recv().await.unwrap();
        assert_eq!((first.value("rseq"), first.value("require")), (Some("3"), Some("100rel")));
        assert_eq!(heard.recv().await.unwrap().value("rseq"), Some("3"));
        let prack = |number: &str| Message::request(Method::Prack, "sip:x").with("RAck", number);
        assert!(!repeated.acknowledged(&prack("4 3 INVITE")));
        assert!(heard.recv().await.is_some());
        assert!(repeated.acknowledged(&prack("3 3 INVITE")));
        assert!(heard.recv().await.is_none());
    }

    #[test]
    fn each_response_is_acknowledged_once_and_the_call_goes_on_with_the_next_number() {
        let peer = Peer::new("127.0.0.1:5060".parse().unwrap(), Transport::Udp);
        let response = |status, number: &str| {
            Message::response(&invite(), status, "them")
                .with("Contact", "<sip:them@127.0.0.1>")
                .with("Require", "100rel")
                .with("RSeq", number)
        };
        let mut early = None;
        let mut acknowledge = |status, number: &str| {
            let prack = EarlyDialog::acknowledge(&mut early, &invite(), &response(status, number), &peer)?;
            Some((prack.value("cseq")?.to_owned(), prack.value("rack")?.to_owned()))
        };
        let prack = |cseq: &str, rack: &str| Some((cseq.to_owned(), rack.to_owned()));
        assert_eq!(acknowledge(183, "10"), prack("4 PRACK", "10 3 INVITE"));
        assert_eq!(acknowledge(183, "10"), None);
        assert_eq!(acknowledge(180, "11"), prack("5 PRACK", "11 3 INVITE"));
        let ok = response(200, "12");
        let mut dialog = EarlyDialog::confirmed(early, Dialog::from_response(&invite(), &ok, peer).unwrap());
        assert_eq!(dialog.ack_invite().value("cseq"), Some("3 ACK"));
        assert_eq!(dialog.request(Method::Bye).value("cseq"), Some("6 BYE"));
    }
}
