//! How long a lead's phone rings. Calling rules set a minimum, so the network's post-dial delay does not count.

use trunkline_model::facts::CallFailure;
use trunkline_model::facts::campaigns::{CANCELLED_WAIT_MAX, POST_DIAL_ALLOWANCE};
use trunkline_model::vocabulary::{Millis, Timestamp};

#[derive(Debug, Default)]
pub(super) struct RingTime {
    pub dialled_at: Timestamp,
    /// The first 183 or the like. Some carriers send it at once, and others instead of a 180.
    pub progress_at: Option<Timestamp>,
    /// The first 180.
    pub ringing_at: Option<Timestamp>,
    /// When and why the call was given up.
    pub cancelled: Option<(Timestamp, CallFailure)>,
}

impl RingTime {
    pub fn began_at(&self) -> Option<Timestamp> {
        self.ringing_at.or(self.progress_at)
    }

    pub fn rang_ms(&self, now: Timestamp) -> Millis {
        let until = self.cancelled.map_or(now, |(at, _)| at);
        self.began_at().map_or(Millis::ZERO, |since| until.since(since).max(Millis::ZERO))
    }

    /// When the call is cancelled, or after that, when its final response is no longer awaited.
    pub fn deadline(&self, ring_ms: Millis) -> Timestamp {
        match (self.cancelled, self.began_at()) {
            (Some((at, _)), _) => at + CANCELLED_WAIT_MAX,
            (None, Some(at)) => at.min(self.dialled_at + POST_DIAL_ALLOWANCE) + ring_ms,
            (None, None) => self.dialled_at + ring_ms,
        }
    }
}
