//! The legs of a contact: the caller's dialog, and the calls to agents' phones and to external numbers.

use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, OnceLock};

use tokio_util::sync::CancellationToken;
use trunkline_model::facts::SipDialog;
use trunkline_model::vocabulary::LegId;
use trunkline_runtime::id_generator::IdGenerator;

use crate::node::{AudioHome, Node};
use crate::plane::{LegMedia, PlaneError, RemoteMedia};
use crate::sip::dialog::Dialog;
use crate::sip::message::Message;
use crate::sip::reliable::{self, Repeated};
use crate::sip::stack::{Peer, Responder, Transport};
use crate::wire::Codec;
use crate::wire::sdes::{Key, MASTER_LEN, Suite};
use crate::wire::sdp::{self, Direction, Local, NegotiatedAudio, Profile, SdpError};

/// The content type of a session description.
pub(crate) const SDP: &str = "application/sdp";

/// How many servers a call may pass that begins here (RFC 3261 §8.1.1.6).
pub(crate) const HOPS_MAX: u32 = 70;

/// The codecs that we offer to a caller. When the caller makes the offer, its order decides.
pub(crate) const CODECS: [Codec; 2] = [Codec::Pcmu, Codec::Pcma];

/// The audio session of one leg: our description, and what both sides agreed on.
pub(crate) struct Session {
    /// The leg's ports.
    pub media: LegMedia,
    /// The address in our descriptions.
    address: SocketAddr,
    id: u64,
    version: u64,
    codecs: Vec<Codec>,
    /// Our SRTP key for each suite.
    keys: [Key; 2],
    /// What was offered since the last answer.
    offered: Option<Profile>,
    mint: IdGenerator,
    pub agreed: Option<NegotiatedAudio>,
}

impl Session {
    /// `advertised` is the address in our descriptions.
    pub fn new(media: LegMedia, advertised: IpAddr, mint: &IdGenerator, codecs: Vec<Codec>) -> Self {
        let address = SocketAddr::new(advertised, media.local.port());
        let (id, keys) =
            (crate::plane::new_session_id(mint.random()), Suite::ALL.map(|suite| new_key(suite, mint)));
        Self { media, address, id, version: 1, codecs, keys, offered: None, mint: mint.clone(), agreed: None }
    }

    /// Opens ports at `home`. With `other`, the two legs can be bridged, and the new one prefers that leg's codec.
    pub fn open(node: &Node, other: Option<&Self>, home: AudioHome) -> Result<Self, PlaneError> {
        let media = match other {
            Some(other) => node.plane.allocate_beside(other.media.handle, home.ip)?,
            None => node.plane.allocate(home.ip)?,
        };
        let first = other.and_then(|other| other.agreed).map_or(Codec::Pcmu, |agreed| agreed.codec);
        let rest = CODECS.into_iter().filter(|codec| *codec != first);
        let codecs = std::iter::once(first).chain(rest).collect();
        Ok(Self::new(media, home.advertised, &node.platform.mint, codecs))
    }

    /// Opens ports for a call to a peer.
    pub fn towards(node: &Node, other: Option<&Self>, near: Option<&Peer>) -> Result<Self, PlaneError> {
        Self::open(node, other, near.map_or(node.audio, |peer| node.audio_near(peer.address.ip())))
    }

    /// Tells the media plane where the other side receives audio.
    pub fn address(&self, node: &Node) {
        if let Some(Err(error)) = self.remote().map(|remote| node.plane.set_remote(self.media.handle, remote))
        {
            tracing::warn!(%error, "the media plane refused the address of a phone");
        }
    }

    /// Takes the answer out of an ACK. It is there when our 200 carried the first offer.
    pub fn acknowledged(&mut self, node: &Node, ack: &Message) {
        if self.agreed.is_none() && !ack.body.is_empty() && self.accept(&ack.body).is_ok() {
            self.address(node);
        }
    }

    /// The session of a lost node, on ports of this one. Its next description has a higher version than all before.
    pub fn again(
        media: LegMedia,
        advertised: IpAddr,
        mint: &IdGenerator,
        kept: &SipDialog,
        codecs: Vec<Codec>,
    ) -> Self {
        let session = Self::new(media, advertised, mint, codecs);
        Self { id: kept.session_id, version: u64::from(kept.cseq), ..session }
    }

    /// The dialog of this session for a fact.
    pub fn kept(&self, dialog: &Dialog, withheld: bool) -> SipDialog {
        let codec = self.agreed.map_or(Codec::Pcmu, |agreed| agreed.codec);
        dialog.kept(self.id, codec.payload_type(), withheld)
    }

    fn local(&self) -> Local<'_> {
        Local {
            address: self.address,
            session_id: self.id,
            version: self.version,
            direction: Direction::SendRecv,
            codecs: &self.codecs,
            keys: &self.keys,
            profile: self.offered.unwrap_or(Profile::Plain),
        }
    }

    /// Our first offer to a peer that is reached in this way. The keys of SRTP stand in it, so only TLS keeps them secret.
    pub fn offer_over(&mut self, transport: Transport) -> String {
        self.offer_as(if transport == Transport::Tls { Profile::Secured } else { Profile::Plain })
    }

    /// Our offer in a session that both sides have agreed on before. The audio stays encrypted, or plain.
    pub fn offer(&mut self) -> String {
        self.renew_keys();
        self.offered = None;
        if self.agreed.is_some() {
            self.version += 1;
        }
        let secured = self.agreed.is_some_and(|agreed| agreed.keys.is_some());
        self.offer_as(if secured { Profile::Secured } else { Profile::Plain })
    }

    fn offer_as(&mut self, profile: Profile) -> String {
        let text = sdp::offer(&Local { profile, ..self.local() });
        let other = self.offered.is_some_and(|before| before != profile);
        self.offered = Some(if other { Profile::Either } else { profile });
        text
    }

    /// Our answer to an offer. `Err` when we can use no stream of the offer (488).
    pub fn answer(&mut self, offer: &[u8]) -> Result<String, ()> {
        let session = sdp::parse(offer).map_err(refused)?;
        if self.agreed.is_some() {
            self.version += 1;
        }
        self.renew_keys();
        let (text, agreed) = sdp::answer(&session, &self.local()).map_err(refused)?;
        self.agree(agreed)?;
        Ok(text)
    }

    /// Takes the answer to our offer.
    pub fn accept(&mut self, answer: &[u8]) -> Result<(), ()> {
        let session = sdp::parse(answer).map_err(refused)?;
        self.agree(sdp::accept(&session, &self.local()).map_err(refused)?)
    }

    fn agree(&mut self, agreed: NegotiatedAudio) -> Result<(), ()> {
        let ip = agreed.remote.ip();
        if ip.is_ipv4() != self.address.is_ipv4() && !ip.is_unspecified() {
            let (theirs, ours) = if ip.is_ipv4() { ("IPv4", "IPv6") } else { ("IPv6", "IPv4") };
            tracing::info!(
                theirs,
                ours,
                "refused a session description: the audio has no common kind of address"
            );
            return Err(());
        }
        self.agreed = Some(agreed);
        Ok(())
    }

    /// Replaces the keys that are not in use, so that none ever begins a second stream (RFC 3711 §9.1).
    fn renew_keys(&mut self) {
        let used = self.agreed.and_then(|agreed| agreed.keys).map(|keys| keys.ours);
        for key in self.keys.iter_mut().filter(|key| Some(**key) != used) {
            *key = new_key(key.suite, &self.mint);
        }
    }

    /// What the media plane has to know about the other side. While that side holds us, media sends it only RTCP.
    pub fn remote(&self) -> Option<RemoteMedia> {
        Some(RemoteMedia::negotiated(self.agreed.as_ref()?, self.id))
    }
}

fn new_key(suite: Suite, mint: &IdGenerator) -> Key {
    let mut master = [0; MASTER_LEN];
    for part in master.chunks_mut(8) {
        part.copy_from_slice(&mint.random().to_le_bytes()[..part.len()]);
    }
    Key { suite, master, number_len: 0 }
}

/// The description stays out of the log, because it may have keys.
fn refused(error: SdpError) {
    tracing::info!(%error, "refused a session description");
}

/// The caller's leg.
pub(crate) struct CallerLeg {
    /// The caller's INVITE. `None` when media called the caller, or no caller is on the line.
    pub incoming: Option<Incoming>,
    pub dialog: Option<Dialog>,
    pub session: Option<Session>,
    /// Whether we sent the final response.
    pub answered: bool,
    /// Whether the caller has acknowledged our 2xx, or never will.
    pub settled: bool,
    /// Our BYE, until `settled` is true (RFC 3261 §15).
    pub bye_waits: Option<Message>,
    /// How many prompts have begun without the media plane having reported their end.
    pub play_count: u32,
    /// The ringing that the caller's carrier acknowledges.
    pub ringing: Option<Repeated>,
}

/// A caller's INVITE, and the means to answer it.
pub(crate) struct Incoming {
    pub invite: Message,
    pub responder: Responder,
    pub to_tag: String,
    /// The body of our 200: an answer, or an offer when the INVITE had none.
    pub description: String,
}

impl CallerLeg {
    /// No caller is on the line.
    pub fn away() -> Self {
        Self {
            incoming: None,
            dialog: None,
            session: None,
            answered: true,
            settled: true,
            bye_waits: None,
            play_count: 0,
            ringing: None,
        }
    }

    /// The leg of a caller that media called and that answered.
    pub fn reached(dialog: Dialog, session: Session) -> Self {
        Self { dialog: Some(dialog), session: Some(session), ..Self::away() }
    }

    /// Gives the INVITE its final response, with our tag and Contact. `dress` may add headers and a body.
    pub fn respond(&mut self, node: &Node, status: u16, dress: impl FnOnce(Message) -> Message) {
        if let Some(ringing) = &mut self.ringing {
            ringing.end();
        }
        if let Some((response, responder)) = self.response(node, status) {
            responder.respond(dress(response));
        }
    }

    /// Tells the caller that it rings. The carrier may want to acknowledge that.
    pub fn ring(&mut self, node: &Node) {
        let Some((response, responder)) = self.response(node, 180) else { return };
        if self.incoming.as_ref().is_some_and(|it| reliable::required(&it.invite)) {
            let number = node.platform.mint.random() as u32;
            self.ringing = Some(Repeated::send(responder.clone(), response, number));
        } else {
            responder.respond(response);
        }
    }

    fn response(&self, node: &Node, status: u16) -> Option<(Message, &Responder)> {
        let Incoming { invite, responder, to_tag, .. } = self.incoming.as_ref()?;
        let unknown = Peer::new(node.stack.local(), Transport::Udp);
        let peer = self.dialog.as_ref().map_or(&unknown, |dialog| &dialog.peer);
        let response = Message::response(invite, status, to_tag)
            .with("Contact", node.stack.contact("", peer, invite.uri()))
            .with("Allow", crate::sip::validator::ALLOW);
        Some((response, responder))
    }

    /// How many more servers a call may pass that goes on outside. Each takes one off (RFC 3261 §16.6), so that a call that comes
    /// back again and again ends.
    pub fn hops_left(&self) -> u32 {
        let incoming = self.incoming.as_ref().and_then(|it| it.invite.value("max-forwards"));
        incoming.and_then(|hops| hops.trim().parse::<u32>().ok()).unwrap_or(HOPS_MAX + 1).saturating_sub(1)
    }
}

/// An agent's leg.
pub(crate) struct AgentLeg {
    pub leg_id: LegId,
    pub session: Option<Session>,
    /// Call-ID and our tag of the call to each of the agent's phones.
    pub calls: Vec<(String, String)>,
    pub dialog: Option<Dialog>,
    pub cseq: u32,
    /// Ends the call before the agent answers.
    pub cancel: Cancel,
    /// Whether the final response to our INVITE has been dealt with.
    pub finished: bool,
    pub acked: bool,
}

/// The party at an external number.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ExternalParty {
    /// The caller, who is called back.
    Caller,
    /// Another person, to whom the caller is sent.
    Other,
}

/// A call to an external number that is not answered yet.
pub(crate) struct CallOutside {
    pub whom: ExternalParty,
    pub session: Session,
    pub local_tag: String,
    pub call_id: String,
    pub cancel: Cancel,
    /// The contact has gone on without this call. If the number still answers, media hangs up.
    pub given_up: bool,
}

/// The leg of the person to whom the caller was sent, after the answer.
pub(crate) struct OutsideLeg {
    pub leg_id: LegId,
    pub dialog: Dialog,
    pub session: Session,
}

/// The reason that a phone is told when another phone answered, so that it shows no missed call (RFC 3326 §2).
pub(crate) const ANSWERED_ELSEWHERE: &str = "SIP;cause=200;text=\"Call completed elsewhere\"";

/// Ends a call that is not answered yet. All clones end the same call.
#[derive(Clone, Default)]
pub(crate) struct Cancel {
    token: CancellationToken,
    reason: Arc<OnceLock<&'static str>>,
}

impl Cancel {
    /// Ends the call. Only the first call of this function sets the reason.
    pub fn cancel(&self, reason: Option<&'static str>) {
        if let Some(reason) = reason.filter(|_| !self.token.is_cancelled()) {
            let _ = self.reason.set(reason);
        }
        self.token.cancel();
    }

    pub fn is_cancelled(&self) -> bool {
        self.token.is_cancelled()
    }

    /// Waits until the call is cancelled.
    pub async fn cancelled(&self) {
        self.token.cancelled().await;
    }

    /// The reason that the phone is told.
    pub fn reason(&self) -> Option<&'static str> {
        self.reason.get().copied()
    }
}

/// The node's addresses for the audio of a call that came in: where it is received, and what the caller is told. They are of
/// the kind that the caller's description has, or else its signalling.
pub(crate) fn audio_near(node: &Node, offer: &[u8], source: &Peer) -> AudioHome {
    let described = sdp::parse(offer).and_then(|session| sdp::Audio::of(&session));
    node.audio_near(described.map_or(source.address.ip(), |audio| audio.address.ip()))
}
