//! The encryption of a leg: SRTP in both directions, each with a key of its own.

use std::ops::Range;

use crate::wire::sdes::Keys;
use crate::wire::srtp::{Opener, Refusal, Sealer};

/// A leg's SRTP keys, and the state of both streams under them.
pub(super) struct SrtpContext {
    keys: Keys,
    sealer: Sealer,
    opener: Opener,
}

impl SrtpContext {
    fn new(keys: Keys) -> Self {
        Self { keys, sealer: Sealer::new(&keys.ours), opener: Opener::new(&keys.theirs) }
    }

    /// Signalling named these keys. A stream whose key stays goes on, because a key must not begin a second stream
    /// (RFC 3711 §9.1).
    pub(super) fn signal(current: &mut Option<Box<Self>>, keys: Option<Keys>) {
        *current = keys.map(|keys| match current.take() {
            None => Box::new(Self::new(keys)),
            Some(before) => {
                let Self { keys: old, mut sealer, mut opener } = *before;
                if old.ours != keys.ours {
                    sealer = Sealer::new(&keys.ours);
                }
                if old.theirs != keys.theirs {
                    opener = opener.with(&keys.theirs);
                }
                Box::new(Self { keys, sealer, opener })
            }
        });
    }

    /// Decrypts a datagram of the peer in place. Returns its plain length.
    pub(super) fn open(&mut self, datagram: &mut [u8]) -> Result<usize, Refusal> {
        self.opener.open(datagram)
    }

    /// Encrypts a packet in place. Returns where it ends now, or `None` when it must not be sent.
    pub(super) fn seal(&mut self, buffer: &mut [u8], packet: Range<usize>) -> Option<usize> {
        self.sealer.seal(buffer, packet)
    }
}
