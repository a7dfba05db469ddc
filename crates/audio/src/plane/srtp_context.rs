//! The encryption of a leg: SRTP and SRTCP in both directions, each with a key of its own.

use crate::wire::sdes::Keys;
use crate::wire::srtp::{Opener, Sealer};

pub(super) struct SrtpContext {
    keys: Keys,
    pub(super) sealer: Sealer,
    pub(super) opener: Opener,
}

impl SrtpContext {
    fn new(keys: Keys) -> Self {
        Self { keys, sealer: Sealer::new(&keys.ours), opener: Opener::new(&keys.theirs) }
    }

    /// Signalling named these keys. A stream whose key stays continues, because a key must not begin a second stream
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
}
