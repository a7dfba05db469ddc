//! The counts of a leg, and the loss and jitter of a stream as RFC 3550 defines them.

use std::time::Duration;

use trunkline_model::facts::LegQuality;
use trunkline_model::vocabulary::Millis;

use super::outbound::{MAX_DROPOUT, MAX_MISORDER};
use crate::wire::g711::CLOCK_HZ;
use crate::wire::rtcp::ReportBlock;
use crate::wire::rtp::Header;

/// An interval with fewer expected packets says too little about its loss: 1 s.
const INTERVAL_COUNT_MIN: u64 = 50;

/// The counts of a leg. Bytes are payload bytes, without headers.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LegStats {
    pub rtp_received_count: u64,
    pub rtp_sent_count: u64,
    pub received_bytes: u64,
    pub sent_bytes: u64,
    /// Packets of the peer that were lost: expected less received (RFC 3550 A.3). Never below 0 here.
    pub lost_count: u64,
    /// Datagrams that are neither RTP nor RTCP.
    pub invalid_count: u64,
    /// Packets with a payload type that was not agreed.
    pub other_payload_count: u64,
    /// Packets from a source that is not latched.
    pub other_source_count: u64,
    /// Telephone-events that were not relayed, because the other leg has none. A digit among them is sent as tones instead.
    pub unmapped_count: u64,
    /// Packets that were not encrypted with the agreed key.
    pub unauthentic_count: u64,
    /// Encrypted packets that came a second time, or much too late.
    pub replayed_count: u64,
    /// Packets that the system refused to send.
    pub send_failed_count: u64,
    pub rtcp_received_count: u64,
    /// The time since the peer's last RTP packet, comfort noise included. `None` before its first.
    pub silent_for: Option<Duration>,
    /// The time since an RTCP report last showed that the peer receives this leg's audio. `None` before the first.
    pub confirmed_ago: Option<Duration>,
    pub(super) quality: Option<LegQuality>,
}

impl LegStats {
    /// The leg's audio quality. `None` when it never had a peer.
    pub fn quality(&self) -> Option<LegQuality> {
        self.quality.clone()
    }
}

/// The interarrival jitter of a stream, in ticks of the RTP clock (RFC 3550 A.8).
#[derive(Default)]
pub(super) struct Jitter {
    /// The last packet's time less its timestamp.
    transit: Option<u32>,
    /// The running estimate, times 16.
    scaled: u32,
    deviation_sum: u64,
    sample_count: u64,
}

impl Jitter {
    /// Takes a packet of audio. The first packet of a talk spurt may begin a new timeline, so it only sets the reference.
    pub(super) fn update(&mut self, clock: u32, timestamp: u32, marker: bool) {
        let transit = clock.wrapping_sub(timestamp);
        let Some(before) = self.transit.replace(transit).filter(|_| !marker) else { return };
        let deviation = (transit.wrapping_sub(before) as i32).unsigned_abs();
        // A second or more is an outage or a jump of the timestamps.
        if deviation < CLOCK_HZ {
            self.scaled = self.scaled + deviation - ((self.scaled + 8) >> 4);
            self.deviation_sum += u64::from(deviation);
            self.sample_count += 1;
        }
    }

    pub(super) fn current(&self) -> u32 {
        self.scaled >> 4
    }

    pub(super) fn mean(&self) -> Millis {
        mean_ms(self.deviation_sum, self.sample_count)
    }
}

/// The mean of spans in ticks of the RTP clock, rounded. Zero without any.
pub(super) fn mean_ms(sum: u64, count: u64) -> Millis {
    let divisor = count * u64::from(CLOCK_HZ / 1_000);
    Millis((sum + divisor / 2).checked_div(divisor).unwrap_or(0) as i64)
}

/// Expected and lost packets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) struct Loss {
    pub(super) expected: u64,
    pub(super) lost: u64,
}

impl Loss {
    /// The share of lost packets since `before`, times `scale`. Zero for fewer than `count_min` packets.
    fn share_since(self, before: Self, scale: u64, count_min: u64) -> u64 {
        let expected = self.expected.saturating_sub(before.expected);
        let lost = self.lost.saturating_sub(before.lost).min(expected);
        if expected < count_min { 0 } else { lost * scale / expected }
    }
}

/// What has arrived from a peer, over all the sources that it has had (RFC 3550 A.1, A.3).
#[derive(Default)]
pub(super) struct Reception {
    source: Option<Source>,
    /// Of earlier sources.
    earlier: Loss,
    /// The total at the last report.
    reported: Loss,
    peak_basis_points: u64,
    pub(super) jitter: Jitter,
}

struct Source {
    ssrc: u32,
    first: u16,
    /// The highest sequence number less the first.
    span: u64,
    received: u64,
}

impl Source {
    fn loss(&self) -> Loss {
        Loss { expected: self.span + 1, lost: (self.span + 1).saturating_sub(self.received) }
    }
}

impl Reception {
    /// Counts a packet. Returns whether it is the newest one.
    pub(super) fn count(&mut self, header: &Header) -> bool {
        if let Some(source) = self.source.as_mut().filter(|source| source.ssrc == header.ssrc) {
            let highest = source.first.wrapping_add(source.span as u16);
            let step = i32::from(header.sequence.wrapping_sub(highest) as i16);
            if (-MAX_MISORDER..=MAX_DROPOUT).contains(&step) {
                source.span += step.max(0) as u64;
                source.received += u64::from(step != 0);
                return step > 0;
            }
        }
        self.restart();
        self.source = Some(Source { ssrc: header.ssrc, first: header.sequence, span: 0, received: 1 });
        true
    }

    /// The next packet begins a new source, so that the numbers before it do not count as lost.
    pub(super) fn restart(&mut self) {
        self.earlier = self.total();
        self.source = None;
        self.jitter.transit = None;
    }

    pub(super) fn ssrc(&self) -> Option<u32> {
        self.source.as_ref().map(|source| source.ssrc)
    }

    pub(super) fn total(&self) -> Loss {
        let current = self.source.as_ref().map(Source::loss).unwrap_or_default();
        Loss { expected: self.earlier.expected + current.expected, lost: self.earlier.lost + current.lost }
    }

    /// The highest loss of a reporting interval, the running one included, in hundredths of a percent.
    pub(super) fn peak_loss_basis_points(&self) -> u32 {
        self.peak_basis_points.max(self.total().share_since(self.reported, 10_000, INTERVAL_COUNT_MIN)) as u32
    }

    /// Ends a reporting interval. The block lacks the times of the peer's last sender report.
    pub(super) fn report(&mut self) -> Option<ReportBlock> {
        self.peak_basis_points = self.peak_loss_basis_points().into();
        let total = self.total();
        let before = std::mem::replace(&mut self.reported, total);
        self.source.as_ref().map(|source| ReportBlock {
            ssrc: source.ssrc,
            fraction_lost: total.share_since(before, 256, 1).min(255) as u8,
            lost_count: i32::try_from(source.loss().lost).unwrap_or(i32::MAX),
            highest_sequence: (u64::from(source.first) + source.span) as u32,
            jitter: self.jitter.current(),
            ..ReportBlock::default()
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count(reception: &mut Reception, ssrc: u32, sequence: u16) {
        reception.count(&Header { marker: false, payload_type: 0, sequence, timestamp: 0, ssrc });
    }

    #[test]
    fn lost_is_expected_less_received() {
        for (what, packets, expected, lost) in [
            ("nothing", vec![], 0, 0),
            ("whole", vec![(1, 65_534), (1, 65_535), (1, 0), (1, 1)], 4, 0),
            ("a hole", vec![(1, 10), (1, 13)], 4, 2),
            ("a hole filled late", vec![(1, 10), (1, 13), (1, 11)], 4, 1),
            ("doubled", vec![(1, 10), (1, 10), (1, 12)], 3, 1),
            ("a new source", vec![(1, 10), (1, 12), (2, 500), (2, 502)], 6, 2),
            ("a restarted source", vec![(1, 10), (1, 12), (1, 30_000), (1, 30_002)], 6, 2),
        ] {
            let mut reception = Reception::default();
            packets.into_iter().for_each(|(ssrc, sequence)| count(&mut reception, ssrc, sequence));
            assert_eq!(reception.total(), Loss { expected, lost }, "{what}");
        }
    }

    #[test]
    fn a_report_has_the_loss_of_its_interval_and_the_worst_interval_is_kept() {
        let mut reception = Reception::default();
        let mut interval = |numbers: std::ops::Range<u32>, lost_every: u32| {
            numbers.filter(|n| n % lost_every != 1).for_each(|n| count(&mut reception, 1, n as u16));
            let block = reception.report().unwrap();
            (
                block.fraction_lost,
                block.lost_count,
                block.highest_sequence,
                reception.peak_loss_basis_points(),
            )
        };
        assert_eq!(interval(65_400..65_600, 4), (64, 50, 65_599, 2_500));
        assert_eq!(interval(65_600..65_800, 100), (2, 52, 65_799, 2_500));
    }

    #[test]
    fn jitter_is_the_mean_change_of_the_transit_time() {
        let mut jitter = Jitter::default();
        // Every second packet is 10 ms late, and the timestamps jump once.
        for n in 0..400_u32 {
            jitter.update(160 * n + 80 * (n % 2), (160 * n).wrapping_sub(n / 200 * 50_000), false);
        }
        assert_eq!(jitter.mean(), Millis(10));
        assert!((79..=80).contains(&jitter.current()), "{}", jitter.current());
    }
}
