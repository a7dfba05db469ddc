//! DTMF digits: as telephone-events (RFC 4733) or as in-band tones, received and sent.

mod events;
mod sender;
mod tones;

pub(super) use self::events::{EventDetector, FeatureKeyReader};
pub(super) use self::sender::{DtmfFrame, DtmfSender};
pub use self::tones::ToneDetector;
pub(super) use self::tones::power;
