//! The state of a party's SIP dialog that a media node needs to take a call over from another node.

use std::fmt;

use crate::vocabulary::Timestamp;

/// CSeq increase per second since the leg was answered. Media sends a few requests a minute inside a dialog, so the next node's
/// CSeq is certain to exceed any that the lost node used.
const CSEQ_PER_SECOND: i64 = 10;
/// Fixed CSeq increase, which covers some seconds of clock skew.
const CSEQ_AT_ONCE: i64 = 1_000;
/// RFC 3261 §8.1.1.5: "The sequence number value MUST be … less than 2**31."
const CSEQ_MAX: i64 = (1 << 31) - 1_000;

/// A party's SIP dialog and its audio, as they were when the party answered.
///
/// Has personal data, so `Debug` prints none of it.
#[derive(Clone, PartialEq, Eq)]
pub struct SipDialog {
    pub call_id: String,
    /// The From value of our requests, with our tag.
    pub local: String,
    /// The To value of our requests, with the party's tag.
    pub remote: String,
    /// The URI in the party's Contact.
    pub remote_target: String,
    /// The proxies on the way, in the order in which our requests pass them.
    pub route_set: Vec<String>,
    /// The CSeq number of our last request.
    pub cseq: u32,
    /// Where the dialog's first message came from or went to, as `10.0.0.1:5060`.
    pub peer: String,
    /// How the messages reached it: `UDP`, `TCP` or `TLS`.
    pub transport: String,
    /// Whether every request goes to `peer`, because the party is behind a NAT.
    pub behind_nat: bool,
    /// The number in `o=` of our session descriptions.
    pub session_id: u64,
    /// The payload type of the agreed codec (RFC 3551): 0 for PCMU, 8 for PCMA.
    pub payload_type: u8,
    pub withheld: bool,
}

impl SipDialog {
    /// The same dialog for the next node. Its CSeq is higher than any that the lost node can have used.
    #[must_use]
    pub fn for_next_node(&self, answered_at: Timestamp, now: Timestamp) -> Self {
        let seconds = now.since(answered_at).0.max(0) / 1_000;
        let risen = i64::from(self.cseq) + CSEQ_AT_ONCE + seconds.saturating_mul(CSEQ_PER_SECOND);
        let cseq = u32::try_from(risen.min(CSEQ_MAX)).unwrap_or(self.cseq);
        Self { cseq, ..self.clone() }
    }
}

impl fmt::Debug for SipDialog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SipDialog(…)")
    }
}

crate::saved_records! {
    SipDialog {
        call_id, local, remote, remote_target, route_set, cseq, peer, transport, behind_nat, session_id, payload_type, withheld
    }
}
