//! Reads as much of a STUN binding request (RFC 8489) as the shared port needs to find and authenticate its connection.

use ring::hmac;

const HEADER_LEN: usize = 20;
const BINDING_REQUEST: [u8; 2] = [0, 1];
const MAGIC_COOKIE: [u8; 4] = [0x21, 0x12, 0xa4, 0x42];
const USERNAME: u16 = 0x0006;
const MESSAGE_INTEGRITY: u16 = 0x0008;

/// An ICE connectivity check.
pub(super) struct BindingRequest<'a> {
    /// Our ICE username fragment.
    pub ufrag: &'a str,
    /// The message up to its MESSAGE-INTEGRITY attribute.
    signed: &'a [u8],
    integrity: &'a [u8],
}

impl<'a> BindingRequest<'a> {
    /// `None` for anything but a binding request with USERNAME and MESSAGE-INTEGRITY.
    pub fn parse(datagram: &'a [u8]) -> Option<Self> {
        if datagram.get(..2)? != BINDING_REQUEST || datagram.get(4..8)? != MAGIC_COOKIE {
            return None;
        }
        let (mut at, mut ufrag) = (HEADER_LEN, None);
        loop {
            let head = datagram.get(at..at + 4)?;
            let len = usize::from(u16::from_be_bytes([head[2], head[3]]));
            let value = datagram.get(at + 4..at + 4 + len)?;
            match u16::from_be_bytes([head[0], head[1]]) {
                USERNAME => ufrag = Some(std::str::from_utf8(value).ok()?.split_once(':')?.0),
                MESSAGE_INTEGRITY => {
                    return Some(Self { ufrag: ufrag?, signed: &datagram[..at], integrity: value });
                }
                _ => {}
            }
            at += 4 + len.next_multiple_of(4);
        }
    }

    /// Whether the sender knows our ICE password (RFC 8489 §14.5).
    pub fn signed_with(&self, password: &hmac::Key) -> bool {
        // The signed length field counts the attributes up to and including MESSAGE-INTEGRITY, which has 24 bytes.
        let mut signed = self.signed.to_vec();
        let len = (signed.len() - HEADER_LEN + 24) as u16;
        signed[2..4].copy_from_slice(&len.to_be_bytes());
        hmac::verify(password, &signed, self.integrity).is_ok()
    }
}

/// The key of a short-term credential.
pub(super) fn key(password: &str) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, password.as_bytes())
}
