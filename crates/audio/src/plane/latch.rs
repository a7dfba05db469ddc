//! Decides from which address a leg takes audio, and where it sends audio: symmetric RTP (RFC 4961) without RTP bleed
//! (RFC 7362 §5).

use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

/// How many valid packets in a row make an unsignalled source the leg's peer.
pub const PROBATION_COUNT: u32 = 3;

/// The rules for each leg:
///
/// 1. Signalling names an address. Audio is sent there until a source is latched.
/// 2. The first valid packet from exactly that address latches it. From then on, packets from other sources are
///    dropped.
/// 3. Until a source is latched, and while the window after signalling is open, another source can latch. It has to
///    send [`PROBATION_COUNT`] valid packets in a row, with one SSRC and a sequence that rises by one to three. A
///    phone behind a NAT does this. The packets before the last of them are dropped.
/// 4. After the window, rule 3 holds only for sources with the IP address that the signalling came from.
/// 5. The signalled address replaces another latched source with its first valid packet. That source may be a party of an
///    earlier call that still sends to this port.
/// 6. Otherwise only signalling ends a latch: a new address starts again at rule 1. The same address changes nothing, except
///    at the end of a hold, during which a NAT may have forgotten its mapping.
///
/// A valid packet is RTP with an agreed payload type. The caller of [`Latch::check_source`] checks that first.
#[derive(Debug, Clone)]
pub struct Latch {
    signalled: Option<SocketAddr>,
    /// The IP address that the signalling came from.
    pub signalling_ip: Option<IpAddr>,
    latched: Option<SocketAddr>,
    /// The source that was latched before a hold. It counts as signalled.
    previous: Option<SocketAddr>,
    window: Duration,
    window_ends: Option<Instant>,
    candidate: Option<CandidateSource>,
}

#[derive(Debug, Clone, Copy)]
struct CandidateSource {
    source: SocketAddr,
    ssrc: u32,
    sequence: u16,
    count: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// Take it: it comes from the latched source.
    Accept,
    /// Take it: it has just latched its source.
    Latched,
    /// Drop it: its source is not latched.
    Drop,
}

impl Latch {
    /// A leg without a signalled address drops every packet.
    pub fn new(window: Duration) -> Self {
        Self {
            signalled: None,
            signalling_ip: None,
            latched: None,
            previous: None,
            window,
            window_ends: None,
            candidate: None,
        }
    }

    /// Signalling named the other side's address. An unspecified address or port 0 means that it has none now.
    pub fn signal(&mut self, now: Instant, address: SocketAddr) {
        let address = Some(address).filter(|a| !a.ip().is_unspecified() && a.port() != 0);
        if address != self.signalled {
            let window_ends = address.and_then(|_| now.checked_add(self.window));
            *self = Self {
                signalled: address,
                signalling_ip: self.signalling_ip,
                window_ends,
                ..Self::new(self.window)
            };
        }
    }

    /// A hold has ended: the window opens again.
    pub fn reopen(&mut self, now: Instant) {
        self.previous = self.latched.take().or(self.previous);
        self.window_ends = now.checked_add(self.window);
    }

    pub fn check_source(&mut self, now: Instant, source: SocketAddr, ssrc: u32, sequence: u16) -> Verdict {
        let Some(signalled) = self.signalled else { return Verdict::Drop };
        match self.latched {
            Some(latched) if source == latched => return Verdict::Accept,
            Some(_) if source != signalled => return Verdict::Drop,
            _ => {}
        }
        if source == signalled || Some(source) == self.previous {
            return self.lock(source);
        }
        if self.window_ends.is_none_or(|end| now >= end) && self.signalling_ip != Some(source.ip()) {
            return Verdict::Drop;
        }
        let count = match self.candidate {
            Some(known)
                if known.source == source
                    && known.ssrc == ssrc
                    && (1..=3).contains(&sequence.wrapping_sub(known.sequence)) =>
            {
                known.count + 1
            }
            _ => 1,
        };
        if count >= PROBATION_COUNT {
            return self.lock(source);
        }
        self.candidate = Some(CandidateSource { source, ssrc, sequence, count });
        Verdict::Drop
    }

    fn lock(&mut self, source: SocketAddr) -> Verdict {
        self.latched = Some(source);
        self.candidate = None;
        Verdict::Latched
    }

    /// Where audio is sent now. `None` before signalling.
    pub fn target(&self) -> Option<SocketAddr> {
        self.latched.or(self.previous).or(self.signalled)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Steps: `S1@0` is a packet from the signalled address with sequence 1 at 0 s, `X…` and `Y…` are from other
    /// addresses. `signal A`, `signal B` and `signal -` are signalling.
    #[track_caller]
    fn check(steps: &str, expected: &str) {
        let start = Instant::now();
        let address = |name: char| -> SocketAddr {
            let port = match name {
                'S' | 'A' => 4_000,
                'B' => 4_002,
                'X' => 5_000,
                'Y' => 6_000,
                _ => return "0.0.0.0:9".parse().unwrap(),
            };
            SocketAddr::from(([192, 0, 2, 1], port))
        };
        let mut latch = Latch::new(Duration::from_secs(10));
        let mut got = Vec::new();
        for step in steps.split(',').map(str::trim) {
            if let Some(ip) = step.strip_prefix("from ") {
                latch.signalling_ip = ip.parse().ok();
                continue;
            }
            if step == "resume" {
                latch.reopen(start + Duration::from_secs(60));
                continue;
            }
            if let Some(name) = step.strip_prefix("signal ") {
                latch.signal(start, address(name.chars().next().unwrap()));
                continue;
            }
            let (packet, second) = step.split_once('@').unwrap();
            let now = start + Duration::from_secs(second.parse().unwrap());
            let source = address(packet.chars().next().unwrap());
            got.push(match latch.check_source(now, source, 1, packet[1..].parse().unwrap()) {
                Verdict::Accept => 'a',
                Verdict::Latched => 'L',
                Verdict::Drop => '.',
            });
        }
        assert_eq!(got.into_iter().collect::<String>(), expected, "{steps}");
    }

    #[test]
    fn nothing_is_heard_before_signalling() {
        check("S1@0, S2@0, X1@0, X2@0, X3@0", ".....");
    }

    #[test]
    fn the_signalled_address_latches_with_its_first_packet_and_locks_others_out() {
        check("signal A, S1@0, S2@0, X3@0, X4@0, X5@0, X6@0, S3@0", "La....a");
    }

    #[test]
    fn another_source_latches_with_the_third_packet_in_a_row_while_the_window_is_open() {
        check("signal A, X1@0, X2@0, X3@0, X4@0, Y1@0, Y2@0, Y3@0", "..La...");
        check("signal A, X65534@0, X65535@0, X0@0", "..L");
        check("signal A, X1@0, Y1@0, X2@0, Y2@0, X3@0, Y3@0", "......");
        check("signal A, X1@0, X1@0, X1@0, X9@0, X10@0, X11@0", ".....L");
    }

    #[test]
    fn the_signalled_address_wins_over_a_source_on_probation() {
        check("signal A, X1@0, X2@0, S1@0, X3@0, S2@0", "..L.a");
    }

    #[test]
    fn the_signalled_address_replaces_a_latched_source_for_good() {
        check("signal A, X1@0, X2@0, X3@0, S1@0, X4@0, X5@0, X6@0, S2@0", "..LL...a");
        check("from 192.0.2.1, signal A, X1@0, X2@0, X3@0, S1@99, X4@99, X5@99, X6@99", "..LL...");
        check("signal A, X1@0, X2@0, X3@0, resume, X4@61, S1@61, X5@61", "..LLL.");
    }

    #[test]
    fn after_the_window_only_the_signalled_address_latches() {
        check("signal A, X1@9, X2@9, X3@10, X4@10, S1@99, S2@99", "....La");
    }

    #[test]
    fn after_the_window_a_source_still_latches_from_the_address_of_the_signalling() {
        check("from 192.0.2.1, signal A, X1@99, X2@99, X3@99, Y1@99, X4@99", "..L.a");
        check("from 192.0.2.2, signal A, X1@99, X2@99, X3@99, X4@99", "....");
    }

    #[test]
    fn after_a_hold_the_same_source_latches_at_once_and_a_new_one_on_probation() {
        check("signal A, X1@0, X2@0, X3@0, resume, X4@99, Y1@99", "..LL.");
        check("signal A, X1@0, X2@0, X3@0, resume, Y1@61, Y2@61, Y3@61, X4@61", "..L..L.");
    }

    #[test]
    fn only_another_signalled_address_unlocks() {
        check("signal A, S1@0, signal A, X1@0, X2@0, X3@0, S2@0", "L...a");
        check("signal A, S1@0, signal B, S2@0, B1@0, S3@0", "L.L.");
        check("signal A, S1@0, signal -, S2@0, X1@0, X2@0, X3@0", "L....");
    }
}
