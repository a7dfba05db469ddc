//! When the contacts of a media node without a lease go to another node.
//!
//! A take-over ends or moves calls that the node may still have. So a node that may return has time to.

use trunkline_model::vocabulary::Millis;

/// How many lease periods a node has to return, when its lease ran out unobserved. It may be starting with all others.
const RETURN_TTL_COUNT: i64 = 10;
/// How long a node that has stopped keeps its contacts, and how long a voicemail waits for the disk that has its audio.
const RESTART_WAIT: Millis = Millis::from_secs(600);
/// How long a node of another site keeps its contacts. A site that is cut off still has its calls.
const OTHER_SITE_WAIT: Millis = Millis::from_secs(3_600);

/// How a node's lease ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LeaseEnd {
    /// The observer saw it run out. Callers may be waiting in silence.
    JustLapsed,
    /// It ran out at some earlier time.
    Lapsed,
    /// The node stopped, and gave it back.
    Released,
}

/// What one media node knows of another that holds no lease and does not answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Absence {
    pub lease_end: LeaseEnd,
    /// Whether the node is known to be at the observer's site.
    pub same_site: bool,
    /// Another node answers at its address, or the cluster was recovered after the last fact of its contacts.
    pub replaced: bool,
    /// For how long the observer has had no answer.
    pub lasted: Millis,
}

impl Absence {
    /// Whether the observer takes the node's contacts over now. `ttl` is the period of a media node's lease.
    pub fn permits_takeover(self, ttl: Millis) -> bool {
        let wait = match self.lease_end {
            _ if !self.same_site && !self.replaced => OTHER_SITE_WAIT,
            LeaseEnd::JustLapsed => Millis::ZERO,
            LeaseEnd::Released if !self.replaced => RESTART_WAIT,
            LeaseEnd::Lapsed | LeaseEnd::Released => Millis(ttl.0 * RETURN_TTL_COUNT),
        };
        self.lasted >= wait
    }

    /// Whether the node's disk counts as lost, so that an interrupted voicemail no longer waits for it.
    pub fn disk_lost(self) -> bool {
        self.replaced || self.lasted >= RESTART_WAIT
    }
}

#[cfg(test)]
mod tests {
    use super::LeaseEnd::{JustLapsed, Lapsed, Released};
    use super::*;

    #[test]
    fn every_absence_ends_in_a_takeover_and_a_node_that_may_return_has_time_to() {
        for (lease_end, same_site, replaced, takeover_s, disk_s) in [
            (JustLapsed, true, false, 0, 600),
            (JustLapsed, false, true, 0, 0),
            (JustLapsed, false, false, 3_600, 600),
            (Lapsed, true, false, 30, 600),
            (Lapsed, false, true, 30, 0),
            (Lapsed, false, false, 3_600, 600),
            (Released, true, false, 600, 600),
            (Released, true, true, 30, 0),
            (Released, false, false, 3_600, 600),
        ] {
            let after =
                |seconds: i64| Absence { lease_end, same_site, replaced, lasted: Millis(seconds * 1_000) };
            let takeover = (0..=3_600).find(|seconds| after(*seconds).permits_takeover(Millis(3_000)));
            let disk = (0..=3_600).find(|seconds| after(*seconds).disk_lost());
            assert_eq!((takeover, disk), (Some(takeover_s), Some(disk_s)), "{:?}", after(0));
        }
    }
}
