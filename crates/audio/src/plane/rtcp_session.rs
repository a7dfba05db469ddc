//! The RTCP of one leg: when it reports, what it reports, and what the peer's reports say about the stream that it sends.

use std::time::{Duration, Instant};

use trunkline_model::facts::LegQuality;
use trunkline_model::vocabulary::Millis;

use super::outbound::{OutboundStream, ticks};
use super::stats::{Jitter, LegStats, Loss, Reception, mean_ms};
use crate::wire::rtcp::{Report, ReportBlock, SenderInfo};

/// The mean time between two reports (RFC 3550 §6.2).
const INTERVAL: Duration = Duration::from_secs(5);
/// From 1900, where NTP time begins, to 1970.
const NTP_TO_UNIX: Duration = Duration::from_secs(2_208_988_800);
/// A longer round trip is an error of the peer: 10 s, in 65,536ths of a second.
const ROUND_TRIP_MAX: i32 = 10 << 16;
/// A round trip may come out this far below zero, because peers round their delay: 20 ms.
const ROUND_TRIP_MIN: i32 = -1_311;
/// A peer that is further behind than this second of packets no longer receives the stream.
const IN_FLIGHT_MAX: u16 = 50;

pub(super) struct RtcpSession {
    /// When the leg got its peer, by both clocks.
    began_at: Instant,
    began_unix_time: Duration,
    report_at: Instant,
    /// The state of the generator that spreads the reports.
    random: u64,
    /// The packets sent at the last two reports, latest first.
    sent_counts: [u64; 2],
    /// The time in the peer's last sender report, and when that report arrived.
    peer_report: Option<(u32, Instant)>,
    /// When a report last named one of the newest packets.
    pub(super) confirmed_at: Option<Instant>,
    pub(super) reception: Reception,
    /// The jitter with which packets leave. A relayed stream has that of its source.
    pub(super) departure_jitter: Jitter,
    outbound: Loss,
    /// Sums, and their numbers of terms: of the jitter in ticks, and of round trips in 65,536ths of a second.
    outbound_jitter: (u64, u64),
    round_trip: (u64, u64),
}

impl RtcpSession {
    pub(super) fn new(now: Instant, unix_time: Duration, random: u64) -> Self {
        let mut session = Self {
            began_at: now,
            began_unix_time: unix_time,
            report_at: now,
            random,
            sent_counts: [0; 2],
            peer_report: None,
            confirmed_at: None,
            reception: Reception::default(),
            departure_jitter: Jitter::default(),
            outbound: Loss::default(),
            outbound_jitter: (0, 0),
            round_trip: (0, 0),
        };
        session.report_at = now + session.next_interval() / 2;
        session
    }

    /// From half of [`INTERVAL`] to one and a half, so that the reports of many legs do not fall together (RFC 3550 §6.3.1).
    fn next_interval(&mut self) -> Duration {
        self.random = self.random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        INTERVAL / 2 + INTERVAL * (self.random >> 54) as u32 / 1_024
    }

    /// The time in ticks of the RTP clock.
    pub(super) fn clock(&self, now: Instant) -> u32 {
        ticks(now.saturating_duration_since(self.began_at))
    }

    fn ntp_time(&self, now: Instant) -> u64 {
        let time = NTP_TO_UNIX + self.began_unix_time + now.saturating_duration_since(self.began_at);
        (time.as_secs() << 32) | ((u64::from(time.subsec_nanos()) << 32) / 1_000_000_000)
    }

    pub(super) fn report_due(&self, now: Instant) -> bool {
        now >= self.report_at
    }

    /// The next report: a sender report if the leg has sent since its last report but one (RFC 3550 §6.4).
    pub(super) fn report(&mut self, now: Instant, stream: &OutboundStream, stats: &LegStats) -> Report {
        self.report_at = now + self.next_interval();
        let sender = (stats.rtp_sent_count > self.sent_counts[1]).then(|| SenderInfo {
            ntp_time: self.ntp_time(now),
            timestamp: stream.timestamp_at(now),
            packet_count: stats.rtp_sent_count as u32,
            byte_count: stats.sent_bytes as u32,
        });
        self.sent_counts = [stats.rtp_sent_count, self.sent_counts[0]];
        let (last_sender_report, delay) = self.peer_report.map_or((0, 0), |(time, at)| {
            (time, (now.saturating_duration_since(at).as_micros() * 65_536 / 1_000_000) as u32)
        });
        let block = self.reception.report().map(|block| ReportBlock { last_sender_report, delay, ..block });
        Report { ssrc: stream.ssrc, sender, block }
    }

    /// Takes a report of the peer.
    ///
    /// The peer also sees the loss and jitter that a relayed stream had before it reached this node. Both belong to the other
    /// leg, so they are taken out.
    pub(super) fn receive(&mut self, now: Instant, report: &Report, stream: &OutboundStream) {
        if let Some(sender) = report.sender {
            self.peer_report = Some(((sender.ntp_time >> 16) as u32, now));
        }
        let Some(block) = report.block else { return };
        let in_flight = stream.sequence.wrapping_sub(block.highest_sequence as u16);
        if in_flight <= IN_FLIGHT_MAX {
            self.confirmed_at = Some(now);
        }
        let expected = stream.numbered_count.saturating_sub(u64::from(in_flight) + stream.gap_count);
        if expected > self.outbound.expected {
            let lost = u64::try_from(block.lost_count).unwrap_or(0).saturating_sub(stream.gap_count);
            // Some peers count from zero again after a re-INVITE.
            self.outbound = Loss { expected, lost: lost.max(self.outbound.lost).min(expected) };
            self.outbound_jitter.0 += u64::from(block.jitter.saturating_sub(self.departure_jitter.current()));
            self.outbound_jitter.1 += 1;
        }
        let arrived = (self.ntp_time(now) >> 16) as u32;
        let round_trip = arrived.wrapping_sub(block.last_sender_report).wrapping_sub(block.delay) as i32;
        if block.last_sender_report != 0 && (ROUND_TRIP_MIN..ROUND_TRIP_MAX).contains(&round_trip) {
            self.round_trip.0 += round_trip.max(1) as u64;
            self.round_trip.1 += 1;
        }
    }

    /// The measurements so far, without codec and encryption.
    pub(super) fn quality(&self, now: Instant) -> LegQuality {
        let inbound = self.reception.total();
        let (round_trip_sum, round_trip_count) = self.round_trip;
        LegQuality {
            duration_ms: Millis(now.saturating_duration_since(self.began_at).as_millis() as i64),
            inbound_expected_count: inbound.expected,
            inbound_lost_count: inbound.lost,
            inbound_jitter_ms: self.reception.jitter.mean(),
            inbound_peak_loss_basis_points: self.reception.peak_loss_basis_points(),
            outbound_expected_count: self.outbound.expected,
            outbound_lost_count: self.outbound.lost,
            outbound_jitter_ms: mean_ms(self.outbound_jitter.0, self.outbound_jitter.1),
            round_trip_ms: Millis((round_trip_sum * 1_000).div_ceil(round_trip_count.max(1) << 16) as i64),
            ..LegQuality::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::rtp::Header;

    #[test]
    fn the_peers_report_gives_round_trip_and_the_loss_of_this_leg_alone() {
        let start = Instant::now();
        let at = |ms| start + Duration::from_millis(ms);
        let mut session = RtcpSession::new(start, Duration::from_secs(1_800_000_000), 7);
        let mut stream = OutboundStream::new(9);
        // The other leg loses 10 of its 200 packets.
        for sequence in (0..200_u16).filter(|n| n % 20 != 5) {
            let header = Header { marker: false, payload_type: 0, sequence, timestamp: 0, ssrc: 1 };
            stream.relayed(at(20 * u64::from(sequence)), &header).unwrap();
        }
        let stats = LegStats { rtp_sent_count: 190, ..LegStats::default() };
        let sent = session.report(at(4_000), &stream, &stats).sender.unwrap();
        // The peer misses 4 more, and answers after 0.5 s.
        let block = ReportBlock {
            ssrc: 9,
            lost_count: 14,
            highest_sequence: u32::from(stream.sequence),
            jitter: 96,
            last_sender_report: (sent.ntp_time >> 16) as u32,
            delay: 1 << 15,
            ..ReportBlock::default()
        };
        let peer = SenderInfo { ntp_time: 0x1234_5678_9abc_def0, ..sent };
        session.receive(at(4_625), &Report { ssrc: 1, sender: Some(peer), block: Some(block) }, &stream);
        let quality = session.quality(at(5_000));
        assert_eq!((quality.outbound_expected_count, quality.outbound_lost_count), (190, 4));
        assert_eq!((quality.outbound_jitter_ms, quality.round_trip_ms), (Millis(12), Millis(125)));
        // The stream no longer reaches the peer, whose reports still arrive.
        let stale = ReportBlock { highest_sequence: u32::from(stream.sequence.wrapping_sub(51)), ..block };
        session.receive(at(4_700), &Report { ssrc: 1, sender: None, block: Some(stale) }, &stream);
        assert_eq!(session.confirmed_at, Some(at(4_625)));

        session.reception.count(&Header {
            marker: false,
            payload_type: 0,
            sequence: 3,
            timestamp: 0,
            ssrc: 1,
        });
        let next = session.report(at(5_625), &stream, &stats);
        assert_eq!(next.block.map(|it| (it.last_sender_report, it.delay)), Some((0x5678_9abc, 1 << 16)));
        assert!(next.sender.is_some() && session.report(at(9_000), &stream, &stats).sender.is_none());
    }

    #[test]
    fn reports_are_between_two_and_a_half_and_seven_and_a_half_seconds_apart() {
        let mut session = RtcpSession::new(Instant::now(), Duration::ZERO, 7);
        let intervals: Vec<u128> = (0..1_000).map(|_| session.next_interval().as_millis()).collect();
        assert!(intervals.iter().all(|ms| (2_500..7_500).contains(ms)));
        assert!((4_800..5_200).contains(&(intervals.iter().sum::<u128>() / 1_000)));
    }
}
