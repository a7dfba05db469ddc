//! The audio between a browser and a call: PCMU frames, their numbering across sources, and Opus.

use std::time::Instant;

use opus::{Application, Bitrate, Channels, Decoder, Encoder};

use crate::wire::Codec;
use crate::wire::g711::{CLOCK_HZ, FRAME_LEN};

/// The RTP clock of Opus is 48 kHz whatever the sample rate (RFC 7587 §4.1).
pub(super) const OPUS_CLOCK_FACTOR: u32 = 6;
const OPUS_BITS_PER_SECOND: i32 = 24_000;
/// The encoder adds FEC only when it expects loss.
const OPUS_EXPECTED_LOSS_PERCENT: i32 = 10;
/// The samples of the longest Opus packet, 120 ms.
const OPUS_SAMPLE_COUNT_MAX: usize = 960;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Frame {
    /// Changes when sequence and timestamp start anew.
    pub source: u64,
    pub sequence: u16,
    pub timestamp: u32,
    pub payload: Vec<u8>,
}

/// The place of a packet in an outgoing stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Position {
    /// Does not wrap: SRTP counts the wraps, and a connection lasts for a shift.
    pub sequence: u64,
    pub timestamp: u32,
    /// Set on the first packet of a source.
    pub marker: bool,
}

/// Joins the packets of successive sources into one stream. Gaps within a source stay, so that the receiver sees loss.
pub(super) struct Restamper {
    source: Option<u64>,
    sequence_offset: u16,
    timestamp_offset: u32,
    /// The sequence of the source's first packet. Lower ones belong to earlier sources.
    first: u64,
    newest: Position,
    newest_at: Instant,
}

impl Restamper {
    pub fn new(random: u64, now: Instant) -> Self {
        let newest = Position { sequence: random % 0x8000, timestamp: (random >> 32) as u32, marker: false };
        Self { source: None, sequence_offset: 0, timestamp_offset: 0, first: 0, newest, newest_at: now }
    }

    /// The next packet continues the stream without a gap: those in between were left out on purpose.
    pub fn skip(&mut self) {
        self.source = None;
    }

    /// `None` for a packet that repeats the newest one, or that is older than its source's first.
    pub fn place(&mut self, frame: &Frame, now: Instant) -> Option<Position> {
        let newest = self.newest;
        let mut ahead =
            frame.sequence.wrapping_add(self.sequence_offset).wrapping_sub(newest.sequence as u16) as i16;
        // The bounds are MAX_MISORDER and MAX_DROPOUT of RFC 3550 §A.1.
        let marker = self.source != Some(frame.source) || !(-100..3_000).contains(&ahead);
        if marker {
            let frames = (now.saturating_duration_since(self.newest_at).as_millis() / 20).max(1) as u32;
            let timestamp = newest.timestamp.wrapping_add(frames.wrapping_mul(FRAME_LEN as u32));
            (self.source, self.first, ahead) = (Some(frame.source), newest.sequence + 1, 1);
            self.sequence_offset = (self.first as u16).wrapping_sub(frame.sequence);
            self.timestamp_offset = timestamp.wrapping_sub(frame.timestamp);
        }
        let sequence =
            newest.sequence.checked_add_signed(ahead.into()).filter(|it| *it >= self.first && ahead != 0)?;
        let position =
            Position { sequence, timestamp: frame.timestamp.wrapping_add(self.timestamp_offset), marker };
        if ahead > 0 {
            (self.newest, self.newest_at) = (position, now);
        }
        Some(position)
    }
}

/// Transcodes between PCMU and narrowband Opus with in-band FEC.
pub(super) struct OpusTranscoder {
    encoder: Encoder,
    /// Samples that do not fill a frame yet, and the timestamp of the first.
    samples: Vec<i16>,
    samples_from: u32,
    sent_sequence: u64,
    decoder: Decoder,
    /// The source and sequence of the last decoded packet.
    decoded: Option<(u64, u64)>,
}

impl OpusTranscoder {
    pub fn new() -> opus::Result<Self> {
        let mut encoder = Encoder::new(CLOCK_HZ, Channels::Mono, Application::Voip)?;
        encoder.set_bitrate(Bitrate::Bits(OPUS_BITS_PER_SECOND))?;
        encoder.set_inband_fec(true)?;
        encoder.set_packet_loss_perc(OPUS_EXPECTED_LOSS_PERCENT)?;
        encoder.set_complexity(5)?;
        let decoder = Decoder::new(CLOCK_HZ, Channels::Mono)?;
        Ok(Self { encoder, samples: Vec::new(), samples_from: 0, sent_sequence: 0, decoder, decoded: None })
    }

    /// The Opus packets of 20 ms that a packet of any length completes.
    pub fn encode(&mut self, position: Position, pcmu: &[u8]) -> Vec<(Position, Vec<u8>)> {
        if self.samples_from.wrapping_add(self.samples.len() as u32) != position.timestamp {
            self.samples.clear();
            self.samples_from = position.timestamp;
        }
        self.samples.extend(pcmu.iter().map(|code| Codec::Pcmu.decode(*code)));
        let mut packets = Vec::new();
        while self.samples.len() >= FRAME_LEN {
            if let Ok(payload) = self.encoder.encode_vec(&self.samples[..FRAME_LEN], 400) {
                self.sent_sequence += 1;
                let timestamp = self.samples_from.wrapping_mul(OPUS_CLOCK_FACTOR);
                let marker = position.marker && packets.is_empty();
                packets.push((Position { sequence: self.sent_sequence, timestamp, marker }, payload));
            }
            self.samples.drain(..FRAME_LEN);
            self.samples_from = self.samples_from.wrapping_add(FRAME_LEN as u32);
        }
        packets
    }

    /// The frame of a packet. If the packet before it is missing, that frame comes first, restored from this packet's FEC.
    /// `sequence` and `time` do not wrap.
    pub fn decode(&mut self, source: u64, sequence: u64, time: u64, payload: &[u8]) -> Vec<Frame> {
        let previous = self.decoded.filter(|it| it.0 == source).map(|it| it.1);
        let len = self.decoder.get_nb_samples(payload).unwrap_or(0);
        if previous.is_some_and(|it| it >= sequence) || !(1..=OPUS_SAMPLE_COUNT_MAX).contains(&len) {
            return Vec::new();
        }
        self.decoded = Some((source, sequence));
        let timestamp = (time / u64::from(OPUS_CLOCK_FACTOR)) as u32;
        let lost_count = u16::from(previous.is_some_and(|it| it + 1 < sequence));
        let mut samples = [0; OPUS_SAMPLE_COUNT_MAX];
        let frames = (0..=lost_count).rev().filter_map(|back| {
            let count = self.decoder.decode(payload, &mut samples[..len], back == 1).ok()?;
            Some(Frame {
                source,
                sequence: (sequence as u16).wrapping_sub(back),
                timestamp: timestamp.wrapping_sub(u32::from(back) * len as u32),
                payload: samples[..count].iter().map(|sample| Codec::Pcmu.encode(*sample)).collect(),
            })
        });
        frames.collect()
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn frame(source: u64, sequence: u16) -> Frame {
        Frame { source, sequence, timestamp: u32::from(sequence) * 160, payload: Vec::new() }
    }

    #[test]
    fn a_stream_keeps_the_gaps_of_a_source_and_has_none_between_sources() {
        let start = Instant::now();
        let mut stream = Restamper::new(0, start);
        let placed = [(0, 1, 10), (20, 1, 12), (21, 1, 11), (22, 1, 12), (1_020, 2, 500), (1_021, 2, 499)]
            .map(|(ms, source, sequence)| {
                let position = stream.place(&frame(source, sequence), start + Duration::from_millis(ms));
                position.map(|it| (it.sequence, it.timestamp))
            });
        assert_eq!(placed, [Some((1, 160)), Some((3, 480)), Some((2, 320)), None, Some((4, 8_480)), None]);
    }

    #[test]
    fn the_sequence_goes_on_past_16_bits() {
        let (mut stream, now) = (Restamper::new(0, Instant::now()), Instant::now());
        for count in 1..=140_000_u64 {
            assert_eq!(stream.place(&frame(1, count as u16), now).unwrap().sequence, count);
        }
    }

    #[test]
    fn opus_reframes_30_ms_and_restores_a_lost_frame_from_fec() {
        // A pitch that keeps changing, so that concealment cannot guess a frame.
        let voice = |n: u32| {
            let (time, hz) = (f64::from(n) / 8_000.0, 150.0 + f64::from(n / 160 % 5) * 70.0);
            Codec::Pcmu.encode(((time * hz * std::f64::consts::TAU).sin() * 9_000.0) as i16)
        };
        let mut sender = OpusTranscoder::new().unwrap();
        let packets: Vec<_> = (0..20)
            .flat_map(|nth| {
                let pcmu: Vec<u8> = (nth * 240..(nth + 1) * 240).map(voice).collect();
                sender.encode(Position { sequence: 0, timestamp: nth * 240, marker: false }, &pcmu)
            })
            .collect();
        assert_eq!((packets.len(), packets[29].0.timestamp), (30, 29 * 960));
        let receive = |lost: u64| {
            let mut receiver = OpusTranscoder::new().unwrap();
            let arrived = packets.iter().filter(|(at, _)| at.sequence != lost);
            let frames =
                arrived.flat_map(|(at, opus)| receiver.decode(1, at.sequence, at.timestamp.into(), opus));
            frames.collect::<Vec<_>>()
        };
        let (whole, restored) = (receive(0), receive(12));
        assert_eq!((restored.len(), restored[11].sequence, restored[11].timestamp), (30, 12, 11 * 160));
        let (mut signal, mut error) = (0.0, 0.0);
        for (a, b) in whole[11].payload.iter().zip(&restored[11].payload) {
            let [a, b] = [a, b].map(|code| f64::from(Codec::Pcmu.decode(*code)));
            (signal, error) = (signal + a * a, error + (a - b) * (a - b));
        }
        assert!(error < signal / 4.0, "error {error}, signal {signal}");
    }
}
