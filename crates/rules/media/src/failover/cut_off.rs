//! When a network partition may have cut off the phone of an agent in a conversation.
//!
//! There are two cases:
//!
//! - The phone's audio has stopped, and it has another home node or some node is lost. The caller may be waiting in silence.
//! - This node's lease has expired, and the phone has another home node. Agent-state frees the agent after [`UNCONFIRMED_GRACE`], and
//!   that node then rings the phone, so this one has to let go first. The lease alone proves nothing: agent-state may be down.

use trunkline_model::facts::UNCONFIRMED_GRACE;
use trunkline_model::vocabulary::Millis;

/// The longest time between two RTCP reports of a phone (RFC 3550 §6.3.1), with a margin.
const REPORT_AGE_MAX: Millis = Millis::from_secs(8);

/// What a call's node knows about the way to an agent's phone.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct PhonePath {
    /// Whether the phone has another home node.
    pub relayed: bool,
    /// Whether some node is lost. This node may have become the home node of a phone of it that it cannot reach.
    pub node_lost: bool,
    /// Whether this node's lease expired at least [`PhonePath::SUSPECT_AFTER`] ago.
    pub lease_expired: bool,
    /// How long the phone has sent no audio; `None` when none is expected.
    pub silent_for: Option<Millis>,
}

impl PhonePath {
    /// How long a case must have lasted until the first probe, and the time between two. The other half of the grace is for the
    /// watch's period and the probe's time limit.
    pub const SUSPECT_AFTER: Millis = Millis(UNCONFIRMED_GRACE.0 / 2);

    /// Whether a partition could lie on the way. Otherwise the phone's silence need not be measured.
    pub fn is_exposed(self) -> bool {
        self.relayed || self.node_lost
    }

    /// Whether the way must be probed.
    pub fn is_suspect(self) -> bool {
        let silent = self.silent_for.is_some_and(|it| it >= Self::SUSPECT_AFTER);
        (self.relayed && self.lease_expired) || (self.is_exposed() && silent)
    }

    /// Whether the agent is given up after a failed probe. `confirmed_ago` is the age of the phone's last RTCP report of new audio:
    /// audio takes another way than signalling, and may still pass.
    pub fn is_cut_off(self, confirmed_ago: Option<Millis>) -> bool {
        self.is_suspect() && confirmed_ago.is_none_or(|it| it > REPORT_AGE_MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_phone_is_probed_behind_a_possible_partition_and_given_up_unless_its_audio_passes() {
        let own = PhonePath::default();
        let (relayed, adopted) = (PhonePath { relayed: true, ..own }, PhonePath { node_lost: true, ..own });
        let silent = |path, ms| PhonePath { silent_for: Some(Millis(ms)), ..path };
        let expired = |path| PhonePath { lease_expired: true, ..path };
        for (what, path, confirmed_ms_ago, suspect, cut_off) in [
            ("a muted phone of this node", silent(own, 60_000), None, false, false),
            ("agent-state is down", expired(own), None, false, false),
            ("agent-state and a node are down", expired(adopted), None, false, false),
            ("a short silence", silent(relayed, 4_999), None, false, false),
            ("silent behind another node", silent(relayed, 5_000), None, true, true),
            ("silent while a node is lost", silent(adopted, 5_000), None, true, true),
            ("no lease, and another home node", expired(relayed), None, true, true),
            ("audio passes", expired(relayed), Some(8_000), true, false),
            ("audio has stopped passing", expired(relayed), Some(8_001), true, true),
        ] {
            let found = (path.is_suspect(), path.is_cut_off(confirmed_ms_ago.map(Millis)));
            assert_eq!(found, (suspect, cut_off), "{what}");
        }
    }
}
