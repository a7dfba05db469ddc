//! One side of a SIP dialog (RFC 3261 §12): makes requests inside the dialog, and checks those that come.

mod stored;

use super::fields::{NameAddr, Uri};
use super::message::{Message, Method};
use super::outbound::Binding;
use super::session_timer::SessionTimer;
use super::stack::Peer;
use super::validator::NULL_TAG;

/// A dialog. The other side is a caller that called us, or a phone that we called.
#[derive(Debug, Clone)]
pub struct Dialog {
    pub call_id: String,
    pub local_tag: String,
    pub remote_tag: String,
    /// The From value of our requests, with our tag.
    local: String,
    /// The To value of our requests, with the other side's tag.
    remote: String,
    remote_target: String,
    /// The proxies on the way, in the order in which our requests pass them.
    route_set: Vec<String>,
    local_cseq: u32,
    /// The number of our INVITE that began the dialog. 0 in a caller's dialog.
    invite_cseq: u32,
    remote_cseq: Option<u32>,
    /// Whether the other side says that it takes UPDATE (RFC 3311).
    pub updates: bool,
    /// When the session must be refreshed, if both sides agreed on that.
    pub session_timer: Option<SessionTimer>,
    /// Where the dialog's first message came from or went to.
    pub peer: Peer,
    /// Whether every request goes to `peer`, because the other side's Contact cannot be reached: it is behind a NAT.
    pub flow: bool,
    /// The registration through which a phone's dialog runs. `None` for carriers, browsers, and phones without a flow.
    pub binding: Option<Box<Binding>>,
}

impl Dialog {
    /// The dialog that a caller's INVITE begins, with our tag. `None` when the INVITE has no usable Contact.
    pub fn from_invite(invite: &Message, local_tag: &str, peer: Peer) -> Option<Self> {
        Some(Self {
            call_id: invite.call_id().to_owned(),
            local_tag: local_tag.to_owned(),
            remote_tag: invite.from_tag()?,
            local: format!("{};tag={local_tag}", invite.value("to")?),
            remote: invite.value("from")?.to_owned(),
            remote_target: contact_uri(invite)?,
            route_set: invite.list("record-route"),
            local_cseq: 0,
            invite_cseq: 0,
            remote_cseq: Some(invite.cseq()?.number),
            updates: takes_update(invite),
            session_timer: None,
            peer,
            flow: false,
            binding: None,
        })
    }

    /// The dialog that a 2xx to our INVITE begins. `None` when the 2xx has no tag or no usable Contact.
    pub fn from_response(invite: &Message, response: &Message, peer: Peer) -> Option<Self> {
        let mut route_set = response.list("record-route");
        route_set.reverse();
        Some(Self {
            call_id: invite.call_id().to_owned(),
            local_tag: invite.from_tag()?,
            remote_tag: response.to_tag()?,
            local: invite.value("from")?.to_owned(),
            remote: response.value("to")?.to_owned(),
            remote_target: contact_uri(response)?,
            route_set,
            local_cseq: invite.cseq()?.number,
            invite_cseq: invite.cseq()?.number,
            remote_cseq: None,
            updates: takes_update(response),
            session_timer: None,
            peer,
            flow: false,
            binding: None,
        })
    }

    /// The same dialog with a phone behind a NAT.
    #[must_use]
    pub fn on_its_flow(self) -> Self {
        Self { flow: true, ..self }
    }

    /// Moves a phone's dialog to the phone's current binding, which is reached at `peer`.
    pub fn rebind(&mut self, binding: Binding, peer: Peer) {
        // On a new flow the phone has a new Contact, and may be behind other proxies.
        if self.peer.address != peer.address {
            self.remote_target.clone_from(&binding.contact);
            self.route_set.clone_from(&binding.path);
        }
        (self.binding, self.peer) = (Some(Box::new(binding)), peer);
    }

    /// The same dialog, which goes on where its early one ended.
    #[must_use]
    pub fn continuing(self, early: &Self) -> Self {
        Self { local_cseq: early.local_cseq, ..self }
    }

    /// The ACK of the 2xx to our INVITE.
    pub fn ack_invite(&self) -> Message {
        self.ack(self.invite_cseq)
    }

    pub fn request(&mut self, method: Method) -> Message {
        self.local_cseq += 1;
        self.request_numbered(method, self.local_cseq)
    }

    /// The ACK of a 2xx. `cseq` is the CSeq number of our INVITE (RFC 3261 §13.2.2.4).
    pub fn ack(&self, cseq: u32) -> Message {
        self.request_numbered(Method::Ack, cseq)
    }

    fn request_numbered(&self, method: Method, cseq: u32) -> Message {
        let mut routes = self.route_set.clone();
        let mut uri = self.remote_target.clone();
        // A first proxy without `lr` is a strict router. It gets the Request-URI, and the target comes last (RFC 3261
        // §12.2.1.1).
        let strict = routes.first().and_then(|first| {
            let hop = NameAddr::parse(first)?.uri;
            Uri::parse(&hop)?.param("lr").is_none().then_some(hop)
        });
        if let Some(hop) = strict {
            routes.remove(0);
            routes.push(format!("<{uri}>"));
            uri = hop;
        }
        let numbered = format!("{cseq} {}", method.as_str());
        let mut request = Message::request(method, uri);
        for route in routes {
            request.push("Route", route);
        }
        request
            .with("Max-Forwards", "70")
            .with("From", &self.local)
            .with("To", self.remote.trim_end_matches(NULL_TAG))
            .with("Call-ID", &self.call_id)
            .with("CSeq", numbered)
    }

    /// The URI to which the next request is sent: the first proxy, or the other side itself.
    pub fn next_hop(&self) -> String {
        let first = self.route_set.first().and_then(|first| NameAddr::parse(first));
        first.map_or_else(|| self.remote_target.clone(), |hop| hop.uri)
    }

    /// Checks a request that came inside the dialog, and remembers its CSeq and its new Contact.
    ///
    /// # Errors
    /// The status to refuse the request with: 500 when it came out of order (RFC 3261 §12.2.2).
    pub fn admit(&mut self, request: &Message) -> Result<(), u16> {
        let number = request.cseq().ok_or(400u16)?.number;
        if self.remote_cseq.is_some_and(|last| number <= last) {
            return Err(500);
        }
        self.remote_cseq = Some(number);
        if let (Some(Method::Invite | Method::Update), Some(target)) =
            (request.method(), contact_uri(request))
        {
            self.remote_target = target;
        }
        Ok(())
    }

    pub fn remote_target(&self) -> &str {
        &self.remote_target
    }

    /// Whether a message that we received is inside this dialog.
    pub fn matches(&self, request: &Message) -> bool {
        request.call_id() == self.call_id
            && request.to_tag().as_deref() == Some(&self.local_tag)
            && request.from_tag().as_deref() == Some(&self.remote_tag)
    }
}

fn takes_update(message: &Message) -> bool {
    message.list("allow").iter().any(|it| it.eq_ignore_ascii_case("UPDATE"))
}

fn contact_uri(message: &Message) -> Option<String> {
    let uri = NameAddr::parse(message.list("contact").first()?)?.uri;
    Uri::parse(&uri).is_some().then_some(uri)
}

#[cfg(test)]
mod tests {
    use super::super::stack::Transport;
    use super::*;

    fn invite(more: &str) -> Message {
        let raw = format!(
            "INVITE sip:1@us SIP/2.0\r\nVia: SIP/2.0/UDP p;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=them\r\nTo: <sip:1@us>\r\n\
             Call-ID: c\r\nCSeq: 5 INVITE\r\nContact: <sip:a@10.0.0.1:5070>\r\n{more}\r\n"
        );
        Message::parse(raw.as_bytes()).unwrap()
    }

    fn peer() -> Peer {
        Peer::new("127.0.0.1:5060".parse().unwrap(), Transport::Udp)
    }

    #[test]
    fn requests_follow_the_recorded_route_and_tags() {
        let more = "Record-Route: <sip:p1;lr>, <sip:p2;lr>\r\n";
        let mut dialog = Dialog::from_invite(&invite(more), "us", peer()).unwrap();
        let bye = dialog.request(Method::Bye);
        assert_eq!(bye.uri(), Some("sip:a@10.0.0.1:5070"));
        assert_eq!(bye.list("route"), ["<sip:p1;lr>", "<sip:p2;lr>"]);
        assert_eq!(bye.value("from"), Some("<sip:1@us>;tag=us"));
        assert_eq!(bye.value("to"), Some("<sip:a@b>;tag=them"));
        assert_eq!(bye.value("cseq"), Some("1 BYE"));
        assert_eq!(dialog.next_hop(), "sip:p1;lr");
    }

    #[test]
    fn a_strict_router_gets_the_request_uri() {
        let mut dialog =
            Dialog::from_invite(&invite("Record-Route: <sip:strict>\r\n"), "us", peer()).unwrap();
        let bye = dialog.request(Method::Bye);
        assert_eq!(bye.uri(), Some("sip:strict"));
        assert_eq!(bye.list("route"), ["<sip:a@10.0.0.1:5070>"]);
    }

    #[test]
    fn a_request_out_of_order_is_refused_and_a_reinvite_moves_the_target() {
        let mut dialog = Dialog::from_invite(&invite(""), "us", peer()).unwrap();
        assert_eq!(dialog.admit(&invite("")), Err(500));
        let mut again = invite("");
        for (name, value) in &mut again.headers {
            match name.as_str() {
                "CSeq" => *value = "6 INVITE".to_owned(),
                "Contact" => *value = "<sip:a@10.9.9.9>".to_owned(),
                "To" => value.push_str(";tag=us"),
                _ => {}
            }
        }
        assert!(dialog.matches(&again));
        assert_eq!(dialog.admit(&again), Ok(()));
        assert_eq!(dialog.request(Method::Bye).uri(), Some("sip:a@10.9.9.9"));
    }
}
