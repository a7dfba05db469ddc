//! The audio session of a leg: its ports, and the SDP offer and answer (RFC 3264).

use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, OnceLock};

use tokio_util::sync::CancellationToken;
use trunkline_model::facts::SipDialog;
use trunkline_runtime::id_generator::IdGenerator;

use crate::node::{AudioAddress, Node};
use crate::plane::{LegMedia, PlaneError, RemoteMedia};
use crate::sip::dialog::Dialog;
use crate::sip::stack::{Peer, Transport};
use crate::wire::Codec;
use crate::wire::sdes::{Key, MASTER_LEN, Suite};
use crate::wire::sdp::{self, Direction, Local, NegotiatedAudio, Profile, SdpError};

pub(crate) const SDP: &str = "application/sdp";

/// The codecs that we offer to a caller. When the caller makes the offer, its order decides.
pub(crate) const CODECS: [Codec; 2] = [Codec::Pcmu, Codec::Pcma];

/// The audio session of one leg: our description, and what both sides agreed on.
pub(crate) struct Session {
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
    pub fn open(node: &Node, other: Option<&Self>, home: AudioAddress) -> Result<Self, PlaneError> {
        let media = match other {
            Some(other) => node.plane.allocate_beside(other.media.handle, home.ip)?,
            None => node.plane.allocate(home.ip)?,
        };
        let first = other.and_then(|other| other.agreed).map_or(Codec::Pcmu, |agreed| agreed.codec);
        let rest = CODECS.into_iter().filter(|codec| *codec != first);
        let codecs = std::iter::once(first).chain(rest).collect();
        Ok(Self::new(media, home.advertised, &node.platform.mint, codecs))
    }

    /// Opens ports for a lead or an open line. Any lead may be bridged to any line, so they share one audio thread.
    pub fn pooled(node: &Node, near: &Peer) -> Result<Self, PlaneError> {
        let home = node.audio_near(near.address.ip());
        Ok(Self::new(
            node.plane.allocate_first(home.ip)?,
            home.advertised,
            &node.platform.mint,
            CODECS.to_vec(),
        ))
    }

    pub fn towards(node: &Node, other: Option<&Self>, near: Option<&Peer>) -> Result<Self, PlaneError> {
        Self::open(node, other, near.map_or(node.audio, |peer| node.audio_near(peer.address.ip())))
    }

    /// Tells the media plane where the other side receives audio. Behind a NAT, its audio comes from `signalling_ip`.
    pub fn address(&self, node: &Node, signalling_ip: Option<IpAddr>) {
        let remote = self.remote().map(|remote| RemoteMedia { signalling_ip, ..remote });
        if let Some(Err(error)) = remote.map(|remote| node.plane.set_remote(self.media.handle, remote)) {
            tracing::warn!(%error, "the media plane refused the address of a phone");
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
        let offered = Some(if Dialog::uses_srtp(kept) { Profile::Secured } else { Profile::Plain });
        Self { id: kept.session_id, version: u64::from(kept.cseq), offered, ..session }
    }

    /// Our first offer in the session of a lost node. The audio stays encrypted, or plain.
    pub fn offer_inherited(&mut self) -> String {
        self.offer_as(self.offered.unwrap_or(Profile::Plain))
    }

    /// The dialog of this session for a fact.
    pub fn kept(&self, dialog: &Dialog, withheld: bool) -> SipDialog {
        let codec = self.agreed.map_or(Codec::Pcmu, |agreed| agreed.codec);
        let srtp = self.agreed.map_or(self.offered == Some(Profile::Secured), |agreed| agreed.keys.is_some());
        SipDialog { withheld, ..dialog.to_fact(self.id, codec.payload_type(), srtp) }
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

    /// Our first offer to a peer that is reached over this transport. It contains the SRTP keys, so only TLS keeps them secret.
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
    Key { suite, master, mki_len: 0 }
}

/// The description stays out of the log, because it may have keys.
fn refused(error: SdpError) {
    tracing::info!(%error, "refused a session description");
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

    pub async fn cancelled(&self) {
        self.token.cancelled().await;
    }

    pub fn reason(&self) -> Option<&'static str> {
        self.reason.get().copied()
    }
}

/// The node's addresses for the audio of an incoming call: the receiving and the advertised one. They have the IP family of the
/// caller's description, or else of its signalling.
pub(crate) fn audio_near(node: &Node, offer: &[u8], source: &Peer) -> AudioAddress {
    let described = sdp::parse(offer).and_then(|session| sdp::Audio::of(&session));
    node.audio_near(described.map_or(source.address.ip(), |audio| audio.address.ip()))
}
