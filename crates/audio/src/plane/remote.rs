//! What signalling tells the media plane about the other side of a leg.

use std::net::{IpAddr, SocketAddr};

use crate::wire::Codec;
use crate::wire::sdes::Keys;
use crate::wire::sdp::{NegotiatedAudio, RtcpRoute};

/// The other side of a leg, as its session description says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RemoteMedia {
    /// The signalled address. Nothing is sent or received while it is unspecified (`0.0.0.0`) or its port is 0.
    pub address: SocketAddr,
    pub rtcp: RtcpRoute,
    /// Whether the other side holds the call. The leg then sends only RTCP, and passes no audio on.
    pub held: bool,
    /// The agreed codec. With `g722`, the codec to and from which the leg transcodes.
    pub codec: Codec,
    pub g722: bool,
    /// The other side's payload type for the codec on the wire.
    pub payload_type: u8,
    /// The other side's payload type for telephone-event (RFC 4733), when agreed.
    pub telephone_event: Option<u8>,
    /// The keys of SRTP. `None` for plain RTP.
    pub keys: Option<Keys>,
    /// The IP address that the signalling came from. A source there may latch at any time (RFC 7362 §5).
    pub signalling_ip: Option<IpAddr>,
    /// The number in `o=` of our descriptions, from which the leg numbers its packets: see [`super::new_session_id`].
    pub session_id: Option<u64>,
}

impl RemoteMedia {
    /// A side that uses the static payload type of its codec, without telephone-event and encryption.
    pub fn new(address: SocketAddr, codec: Codec) -> Self {
        Self {
            address,
            rtcp: RtcpRoute::beside(address),
            held: false,
            codec,
            g722: false,
            payload_type: codec.payload_type(),
            telephone_event: None,
            keys: None,
            signalling_ip: None,
            session_id: None,
        }
    }

    /// The side with which offer and answer agreed, in the session with this number in our `o=`.
    pub fn negotiated(agreed: &NegotiatedAudio, session_id: u64) -> Self {
        Self {
            address: agreed.remote,
            rtcp: agreed.rtcp,
            held: agreed.held(),
            codec: agreed.codec,
            g722: agreed.g722,
            payload_type: agreed.payload_type,
            telephone_event: agreed.telephone_event,
            keys: agreed.keys,
            signalling_ip: None,
            session_id: Some(session_id),
        }
    }
}
