//! Session descriptions (RFC 8866), and offer and answer (RFC 3264), for one audio stream with telephone-event. The
//! stream is plain RTP, or SRTP with the keys in the description (RFC 4568). G.722 is always offered last, and chosen only when
//! the other side has no G.711.
//!
//! Lines that media does not need are skipped. Our descriptions contain only our own values, and the media lines that
//! an answer must repeat (RFC 3264 §6). So no attribute of one leg reaches the other leg.

mod model;
#[cfg(test)]
mod tests;

use std::fmt::Write as _;
use std::net::{IpAddr, SocketAddr};

pub use model::{Direction, Host, Media, SdpError, Session, parse};

use super::sdes::{Crypto, Key, Keys, Suite};
use super::{Codec, g722};

/// The payload type of telephone-event (RFC 4733) in our offers.
pub const TELEPHONE_EVENT: u8 = 101;

/// The values of our descriptions.
#[derive(Debug, Clone, Copy)]
pub struct Local<'a> {
    /// The address on which we receive audio.
    pub address: SocketAddr,
    /// The session's number in `o=`. The same in all descriptions of one dialog.
    pub session_id: u64,
    /// The description's number in `o=`. One higher each time that the description changes.
    pub version: u64,
    /// Whether we want to send and receive.
    pub direction: Direction,
    /// Our G.711 codecs, best first. Not empty.
    pub codecs: &'a [Codec],
    /// Our key for each suite, best first.
    pub keys: &'a [Key],
    /// How our offers are sent. Our answers are as the other side's offer is.
    pub profile: Profile,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Profile {
    /// As RTP: `RTP/AVP`.
    Plain,
    /// As SRTP: `RTP/SAVP`.
    Secured,
    /// One peer was offered RTP and another one SRTP, and either may answer.
    Either,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RtcpRoute {
    /// On its RTP port (RFC 5761).
    Multiplexed,
    Separate(SocketAddr),
}

impl RtcpRoute {
    /// The port after the RTP port (RFC 3550 §11).
    pub fn beside(rtp: SocketAddr) -> Self {
        Self::Separate(SocketAddr::new(rtp.ip(), rtp.port().wrapping_add(1)))
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NegotiatedAudio {
    /// The address on which the other side receives audio. `0.0.0.0` is the old way to hold (RFC 3264 §8.4).
    pub remote: SocketAddr,
    pub rtcp: RtcpRoute,
    /// The codec in both directions. With `g722`, the codec to and from which the media plane transcodes.
    pub codec: Codec,
    pub g722: bool,
    /// The codec's payload type towards the other side.
    pub payload_type: u8,
    /// The payload type of telephone-event towards the other side, when it has one.
    pub telephone_event: Option<u8>,
    /// Whether we may send and receive.
    pub direction: Direction,
    /// The keys of both sides. `None` for plain RTP.
    pub keys: Option<Keys>,
}

impl NegotiatedAudio {
    /// Whether the other side holds us: it does not want our audio.
    pub fn held(&self) -> bool {
        !self.direction.sends() || self.remote.ip().is_unspecified()
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Audio {
    /// The number of its media line, from 0.
    pub index: usize,
    pub address: SocketAddr,
    /// Where the other side receives RTCP. We agree to `a=rtcp-mux` in every offer and answer.
    pub rtcp: RtcpRoute,
    /// Its G.711 codecs, with its payload types and in its order. Empty only when it has G.722.
    pub codecs: Vec<(Codec, u8)>,
    /// The payload type of G.722.
    pub g722: Option<u8>,
    /// The payload type of telephone-event.
    pub telephone_event: Option<u8>,
    /// Whether the other side sends and receives.
    pub direction: Direction,
    /// The other side's keys, in its order. Empty for plain RTP, and only then.
    pub crypto: Vec<Crypto>,
}

impl Audio {
    /// The first audio stream over RTP or SRTP that has an address, a port and one of our codecs.
    ///
    /// # Errors
    /// When there is none. The reason is about the last stream.
    pub fn of(session: &Session) -> Result<Self, SdpError> {
        let mut refused = SdpError::new(0, "no audio stream is offered");
        for (index, media) in session.media.iter().enumerate() {
            if media.kind == "audio" && media.port != 0 {
                match Self::of_media(session, index, media) {
                    Ok(audio) => return Ok(audio),
                    Err(error) => refused = error,
                }
            }
        }
        Err(refused)
    }

    fn of_media(session: &Session, index: usize, media: &Media) -> Result<Self, SdpError> {
        let refuse = |reason: String| Err(SdpError { line: media.line, reason });
        let crypto = match media.protocol.as_str() {
            // Without a=rtcp-fb in the answer, the feedback profiles are the plain ones (RFC 4585 §4.2).
            "RTP/AVP" | "RTP/AVPF" => Vec::new(),
            "RTP/SAVP" | "RTP/SAVPF" if media.crypto.is_empty() => {
                let suites = Suite::ALL.map(Suite::name).join(" or ");
                return refuse(format!("SRTP needs an a=crypto line with {suites}"));
            }
            "RTP/SAVP" | "RTP/SAVPF" => media.crypto.clone(),
            other => {
                return refuse(format!(
                    "audio over `{other}` is not supported, only RTP/AVP(F) and RTP/SAVP(F)"
                ));
            }
        };
        let ip = match media.connection.as_ref().or(session.connection.as_ref()) {
            Some(Host::Ip(ip)) if !ip.is_multicast() => *ip,
            Some(Host::Ip(ip)) => return refuse(format!("the audio's address {ip} is a multicast address")),
            Some(Host::Name(name)) => return refuse(format!("the audio's address `{name}` is a host name")),
            None => return refuse("the audio has no c= line".to_owned()),
        };
        let codecs: Vec<(Codec, u8)> =
            media.formats.iter().filter_map(|format| codec_of(media, format)).collect();
        let g722 = media.formats.iter().filter_map(|format| payload_type(format)).find(|payload_type| {
            let name = media.encodings.get(payload_type).map(|(name, _)| name);
            name.map_or(*payload_type == g722::PAYLOAD_TYPE, |name| name.eq_ignore_ascii_case(g722::NAME))
        });
        if codecs.is_empty() && g722.is_none() {
            return refuse("none of its codecs is PCMU, PCMA or G722".to_owned());
        }
        let address = SocketAddr::new(ip, media.port);
        let rtcp = match media.rtcp {
            _ if media.rtcp_mux => RtcpRoute::Multiplexed,
            Some((port, own)) => {
                let own = own.filter(|own| !own.is_multicast() && !own.is_unspecified());
                RtcpRoute::Separate(SocketAddr::new(own.unwrap_or(ip), port))
            }
            None => RtcpRoute::beside(address),
        };
        let telephone_event = media.formats.iter().find_map(|format| {
            let payload_type = payload_type(format)?;
            let (name, clock) = media.encodings.get(&payload_type)?;
            (name.eq_ignore_ascii_case("telephone-event") && *clock == 8_000).then_some(payload_type)
        });
        Ok(Self {
            index,
            address,
            rtcp,
            codecs,
            g722,
            telephone_event,
            direction: media.direction.unwrap_or(session.direction),
            crypto,
        })
    }

    /// The parameters of plain RTP with the first G.711 codec that both sides have, or else with G.722.
    fn negotiate(&self, local: &Local<'_>) -> Option<NegotiatedAudio> {
        let g711 = self.codecs.iter().copied().find(|(codec, _)| local.codecs.contains(codec));
        let (codec, payload_type) = g711.or_else(|| local.codecs.first().copied().zip(self.g722))?;
        Some(NegotiatedAudio {
            remote: self.address,
            rtcp: self.rtcp,
            codec,
            g722: g711.is_none(),
            payload_type,
            telephone_event: self.telephone_event,
            direction: local.direction.and(self.direction.reversed()),
            keys: None,
        })
    }
}

fn payload_type(format: &str) -> Option<u8> {
    format.parse().ok().filter(|payload_type| *payload_type < 128)
}

fn codec_of(media: &Media, format: &str) -> Option<(Codec, u8)> {
    let payload_type = payload_type(format)?;
    let codec = match media.encodings.get(&payload_type) {
        Some((name, 8_000)) => {
            [Codec::Pcmu, Codec::Pcma].into_iter().find(|codec| name.eq_ignore_ascii_case(codec.name()))?
        }
        Some(_) => return None,
        None => Codec::of_payload_type(payload_type)?,
    };
    Some((codec, payload_type))
}

pub fn offer(local: &Local<'_>) -> String {
    let mut text = head(local);
    let g711 = local.codecs.iter().map(|codec| (codec.name(), codec.payload_type()));
    let codecs: Vec<(&str, u8)> = g711.chain([(g722::NAME, g722::PAYLOAD_TYPE)]).collect();
    let keys = if local.profile == Profile::Plain { &[] } else { local.keys };
    let crypto: Vec<Crypto> = (1..).zip(keys).map(|(tag, key)| Crypto { tag, key: *key }).collect();
    let description = AudioDescription {
        protocol: if crypto.is_empty() { "RTP/AVP" } else { "RTP/SAVP" },
        codecs: &codecs,
        telephone_event: Some(TELEPHONE_EVENT),
        crypto: &crypto,
        rtcp_mux: true,
        direction: local.direction,
    };
    description.write(&mut text, local.address.port());
    text
}

/// Our answer to an offer. It takes one codec of the offer, and refuses every other stream.
///
/// # Errors
/// When we can use no stream of the offer. The SIP answer is 488 then.
pub fn answer(offer: &Session, local: &Local<'_>) -> Result<(String, NegotiatedAudio), SdpError> {
    let audio = Audio::of(offer)?;
    let line = offer.media.get(audio.index).map_or(0, |media| media.line);
    let agreed =
        audio.negotiate(local).ok_or_else(|| SdpError::new(line, "none of its codecs is one of ours"))?;
    let ours = |theirs: &Crypto| {
        let ours = *local.keys.iter().find(|key| key.suite == theirs.key.suite)?;
        Some((Crypto { tag: theirs.tag, key: ours }, Keys { ours, theirs: theirs.key }))
    };
    let (crypto, keys) = audio.crypto.iter().find_map(ours).unzip();
    if !audio.crypto.is_empty() && keys.is_none() {
        return Err(SdpError::new(line, "none of its a=crypto lines has one of our suites"));
    }
    let mut text = head(local);
    for (index, media) in offer.media.iter().enumerate() {
        if index == audio.index {
            let description = AudioDescription {
                protocol: &media.protocol,
                codecs: &[(if agreed.g722 { g722::NAME } else { agreed.codec.name() }, agreed.payload_type)],
                telephone_event: agreed.telephone_event,
                crypto: crypto.as_slice(),
                rtcp_mux: media.rtcp_mux,
                direction: agreed.direction,
            };
            description.write(&mut text, local.address.port());
        } else {
            let _ = write!(text, "m={} 0 {} {}\r\n", media.kind, media.protocol, media.formats.join(" "));
        }
    }
    Ok((text, NegotiatedAudio { keys, ..agreed }))
}

/// What the other side's answer to our offer agreed to.
///
/// # Errors
/// When the other side refused the stream, or answered with a codec or an encryption that we did not offer.
pub fn accept(answer: &Session, local: &Local<'_>) -> Result<NegotiatedAudio, SdpError> {
    let audio = Audio::of(answer)?;
    let line = answer.media.get(audio.index).map_or(0, |media| media.line);
    let agreed =
        audio.negotiate(local).ok_or_else(|| SdpError::new(line, "the answer has no codec of the offer"))?;
    let keys = match (audio.crypto.first(), local.profile) {
        (None, Profile::Plain | Profile::Either) => None,
        (None, Profile::Secured) => {
            return Err(SdpError::new(line, "the answer is RTP, and SRTP was offered"));
        }
        (Some(_), Profile::Plain) => {
            return Err(SdpError::new(line, "the answer is SRTP, and RTP was offered"));
        }
        (Some(theirs), Profile::Secured | Profile::Either) => {
            let ours =
                (1..).zip(local.keys).find(|(tag, key)| (*tag, key.suite) == (theirs.tag, theirs.key.suite));
            let Some((_, ours)) = ours else {
                return Err(SdpError::new(line, "the answer has no a=crypto line of the offer"));
            };
            Some(Keys { ours: *ours, theirs: theirs.key })
        }
    };
    Ok(NegotiatedAudio { keys, ..agreed })
}

fn head(local: &Local<'_>) -> String {
    let (family, ip) = match local.address.ip() {
        IpAddr::V4(ip) => ("IP4", ip.to_string()),
        IpAddr::V6(ip) => ("IP6", ip.to_string()),
    };
    let Local { session_id, version, .. } = local;
    format!("v=0\r\no=- {session_id} {version} IN {family} {ip}\r\ns=-\r\nc=IN {family} {ip}\r\nt=0 0\r\n")
}

struct AudioDescription<'a> {
    protocol: &'a str,
    /// Encoding names and payload types, best first.
    codecs: &'a [(&'a str, u8)],
    telephone_event: Option<u8>,
    crypto: &'a [Crypto],
    rtcp_mux: bool,
    direction: Direction,
}

impl AudioDescription<'_> {
    fn write(&self, text: &mut String, port: u16) {
        // Writing into a String cannot fail.
        let _ = write!(text, "m=audio {port} {}", self.protocol);
        for payload_type in
            self.codecs.iter().map(|(_, payload_type)| *payload_type).chain(self.telephone_event)
        {
            let _ = write!(text, " {payload_type}");
        }
        text.push_str("\r\n");
        for (name, payload_type) in self.codecs {
            let _ = write!(text, "a=rtpmap:{payload_type} {name}/8000\r\n");
        }
        if let Some(payload_type) = self.telephone_event {
            let _ = write!(text, "a=rtpmap:{payload_type} telephone-event/8000\r\n");
            let _ = write!(text, "a=fmtp:{payload_type} 0-15\r\n");
        }
        self.crypto.iter().for_each(|crypto| text.push_str(&crypto.line()));
        if self.rtcp_mux {
            text.push_str("a=rtcp-mux\r\n");
        }
        let _ = write!(text, "a=ptime:20\r\na={}\r\n", self.direction.as_str());
    }
}
