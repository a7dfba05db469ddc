//! Stores a dialog in a fact, so that another media node can take it over.
//!
//! A phone's binding and an unusual RTP profile are stored as parameters of the remote target. A node of an older release sends
//! them to the peer, which ignores them.

use trunkline_model::facts::SipDialog;

use super::{Dialog, contact_uri, takes_update};
use crate::fields::param;
use crate::message::Message;
use crate::outbound::{Binding, contact_of};
use crate::stack::{Peer, Transport};

/// Ends a stored target when the audio is not what the transport suggests: SRTP without TLS, or plain RTP with it.
const OTHER_PROFILE: &str = ";other-rtp-profile";

impl Dialog {
    /// The dialog for a fact. The caller of this function knows the audio.
    pub fn to_fact(&self, session_id: u64, payload_type: u8, srtp: bool) -> SipDialog {
        // The other side chooses its Contact, so text in it that looks like a binding is removed.
        let contact = contact_of(&self.remote_target).to_owned();
        let remote_target = match self.binding.as_deref() {
            Some(binding) => Binding { contact, ..binding.clone() }.to_uri(),
            None if Binding::parse(&self.remote_target).is_some() => contact,
            None => self.remote_target.clone(),
        };
        let other = if srtp == (self.peer.transport == Transport::Tls) { "" } else { OTHER_PROFILE };
        let remote_target = format!("{}{other}", remote_target.trim_end_matches(OTHER_PROFILE));
        SipDialog {
            call_id: self.call_id.clone(),
            local: self.local.clone(),
            remote: self.remote.clone(),
            remote_target,
            route_set: self.route_set.clone(),
            cseq: self.local_cseq,
            peer: self.peer.address.to_string(),
            transport: self.peer.transport.name().to_owned(),
            behind_nat: self.flow,
            session_id,
            payload_type,
            withheld: false,
        }
    }

    /// The dialog of a node that was lost. `None` when the fact has no tags or no address.
    pub fn from_fact(stored: &SipDialog) -> Option<Self> {
        let transport = Transport::named(&stored.transport)?;
        let target = stored.remote_target.trim_end_matches(OTHER_PROFILE);
        let binding = Binding::parse(target);
        Some(Self {
            call_id: stored.call_id.clone(),
            local_tag: param(&stored.local, "tag")?,
            remote_tag: param(&stored.remote, "tag")?,
            local: stored.local.clone(),
            remote: stored.remote.clone(),
            remote_target: binding.as_ref().map_or(target, |it| it.contact.as_str()).to_owned(),
            route_set: stored.route_set.clone(),
            local_cseq: stored.cseq,
            invite_cseq: 0,
            updates: false,
            session_timer: None,
            // The other side may have sent requests since. The next one is taken, whatever its number.
            remote_cseq: None,
            peer: Peer::new(stored.peer.parse().ok()?, transport),
            flow: stored.behind_nat,
            binding: binding.map(Box::new),
        })
    }

    /// Whether the audio of a stored dialog is encrypted.
    pub fn uses_srtp(stored: &SipDialog) -> bool {
        (stored.transport == Transport::Tls.name()) != stored.remote_target.ends_with(OTHER_PROFILE)
    }

    /// Skips some CSeq numbers, which requests made elsewhere may have used.
    pub fn skip(&mut self, count: u32) {
        self.local_cseq += count;
    }

    /// Remembers the Contact in the 2xx to a re-INVITE (RFC 3261 §12.2.1.2).
    pub fn refreshed(&mut self, response: &Message) {
        if let Some(target) = contact_uri(response) {
            self.remote_target = target;
        }
        self.updates = takes_update(response);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::Method;

    #[test]
    fn another_node_s_requests_are_in_the_same_dialog_with_the_next_number() {
        let raw = "INVITE sip:1@us SIP/2.0\r\nVia: SIP/2.0/UDP p;branch=z9hG4bK1\r\nFrom: \"a;b\" <sip:a@b;x=1>;tag=them\r\n\
                   To: <sip:1@us>\r\nCall-ID: c\r\nCSeq: 5 INVITE\r\nContact: <sip:a@10.0.0.1:5070>\r\n\
                   Record-Route: <sip:p1;lr>\r\n\r\n";
        let peer = Peer::new("[::1]:5060".parse().unwrap(), Transport::Tcp);
        let mut dialog =
            Dialog::from_invite(&Message::parse(raw.as_bytes()).unwrap(), "us", peer.clone()).unwrap();
        dialog.request(Method::Update);
        let mut next = Dialog::from_fact(&dialog.to_fact(7, 0, false)).unwrap();
        for srtp in [false, true] {
            let stored = dialog.to_fact(7, 0, srtp);
            assert_eq!(Dialog::uses_srtp(&stored), srtp);
            assert_eq!(Dialog::from_fact(&stored).unwrap().remote_target(), dialog.remote_target());
        }
        let (ours, theirs) = (dialog.request(Method::Bye), next.request(Method::Bye));
        assert_eq!(ours.to_bytes(), theirs.to_bytes());
        assert_eq!((next.local_tag.as_str(), next.remote_tag.as_str(), next.peer), ("us", "them", peer));
        assert!(
            Dialog::from_fact(&SipDialog { peer: "here".to_owned(), ..dialog.to_fact(7, 0, false) })
                .is_none()
        );
    }
}
