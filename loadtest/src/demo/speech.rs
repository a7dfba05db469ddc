//! The audio of the simulated parties: recorded speech as G.711 over RTP, and DTMF (RFC 4733).
//!
//! Callers and agents take turns by one clock, and send nothing between their sentences. One thread serves all of them.

use std::collections::VecDeque;
use std::net::{SocketAddr, UdpSocket};
use std::ops::RangeInclusive;
use std::path::Path;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use trunkline_rig::Failure;

pub const DTMF_PAYLOAD_TYPE: u8 = 101;
const PACKET_TIME: Duration = Duration::from_millis(20);
const PACKET_SAMPLES: usize = 160;
/// The length of one side's turn, in packets.
const TURN: usize = 300;
/// The size of a prompt that serves as a sentence: 2.5 to 4.5 s of 16-bit samples at 8 kHz.
const SENTENCE_BYTES: RangeInclusive<u64> = 40_000..=72_000;
const SENTENCE_COUNT_MAX: usize = 24;
const WAV_HEADER_BYTES: usize = 44;

/// The side of a call. It decides the voice and the turns.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Side {
    /// Speaks first.
    Agent = 0,
    /// Speaks second, in a lower voice.
    Customer = 1,
}

/// The sending end of one leg. It falls silent when it is dropped.
#[derive(Debug)]
pub struct Voice {
    /// The local RTP port. What arrives there is never read.
    pub port: u16,
    socket: UdpSocket,
    side: Side,
    state: Mutex<VoiceState>,
}

#[derive(Debug, Default)]
struct VoiceState {
    peer: Option<SocketAddr>,
    sequence: u16,
    /// The payloads of the digit that is being sent, and its timestamp once it has begun.
    dtmf: VecDeque<[u8; 4]>,
    dtmf_timestamp: Option<u32>,
}

impl Voice {
    /// Sends to `peer` from now on.
    pub fn send_to(&self, peer: SocketAddr) {
        self.state.lock().peer = Some(peer);
    }

    /// Sends a digit from 0 to 9, for 100 ms.
    pub fn press(&self, digit: u8) {
        let payload = |(end, samples): (u8, u16)| [digit, end | 10, (samples >> 8) as u8, samples as u8];
        let packets = [(0, 160), (0, 320), (0, 480), (0, 640), (0x80, 800), (0x80, 800), (0x80, 800)];
        let mut state = self.state.lock();
        (state.dtmf, state.dtmf_timestamp) = (packets.map(payload).into(), None);
    }

    /// Sends the packet that is due at `tick`, if there is one.
    fn tick(&self, tick: usize, sentences: &[Vec<Vec<u8>>; 2]) {
        let mut state = self.state.lock();
        let Some(peer) = state.peer else { return };
        let now = (tick * PACKET_SAMPLES) as u32;
        let digit = state.dtmf.pop_front();
        let (payload_type, first, timestamp, payload) = match &digit {
            Some(digit) => {
                let first = state.dtmf_timestamp.is_none();
                (DTMF_PAYLOAD_TYPE, first, *state.dtmf_timestamp.get_or_insert(now), &digit[..])
            }
            None if tick / TURN % 2 == self.side as usize => {
                let sentences = &sentences[self.side as usize];
                let sentence = &sentences[(tick / TURN / 2 + usize::from(self.port)) % sentences.len()];
                let offset = tick % TURN * PACKET_SAMPLES;
                let Some(samples) = sentence.get(offset..offset + PACKET_SAMPLES) else { return };
                (0, offset == 0, now, samples)
            }
            None => return,
        };
        state.sequence = state.sequence.wrapping_add(1);
        let mut packet = [0; 12 + PACKET_SAMPLES];
        (packet[0], packet[1]) = (0x80, payload_type | (u8::from(first) << 7));
        packet[2..4].copy_from_slice(&state.sequence.to_be_bytes());
        packet[4..8].copy_from_slice(&timestamp.to_be_bytes());
        packet[10..12].copy_from_slice(&self.port.to_be_bytes());
        packet[12..12 + payload.len()].copy_from_slice(payload);
        // The media node may have closed the leg already.
        let _ = self.socket.send_to(&packet[..12 + payload.len()], peer);
    }
}

/// All voices. Their thread ends when this is dropped.
#[derive(Debug)]
pub struct Voices(Arc<Mutex<Vec<Weak<Voice>>>>);

impl Voices {
    /// Reads the sentences from a directory of prompts, and starts the thread.
    ///
    /// # Errors
    /// When the directory has no WAV file of a sentence's length.
    pub fn start(prompt_dir: &Path) -> Result<Self, Failure> {
        let recorded = read_sentences(prompt_dir)?;
        // Playing four samples in the time of five lowers the voice.
        let voice = |fifths: usize| -> Vec<Vec<u8>> {
            let encode = |it: &Vec<i16>| {
                (0..it.len() * 5 / fifths).map(|at| mu_law(it[at * fifths / 5])).collect::<Vec<u8>>()
            };
            recorded.iter().map(encode).collect()
        };
        let sentences = [voice(5), voice(4)];
        let voices: Arc<Mutex<Vec<Weak<Voice>>>> = Arc::default();
        let shared = Arc::downgrade(&voices);
        std::thread::Builder::new().name("speech".to_owned()).spawn(move || {
            let (mut due, mut tick) = (Instant::now(), 0);
            while let Some(voices) = shared.upgrade() {
                voices.lock().retain(|it| it.upgrade().inspect(|it| it.tick(tick, &sentences)).is_some());
                (due, tick) = (due + PACKET_TIME, tick + 1);
                std::thread::sleep(due.saturating_duration_since(Instant::now()));
            }
        })?;
        Ok(Self(voices))
    }

    /// A voice on a free loopback port.
    pub fn add(&self, side: Side) -> Result<Arc<Voice>, Failure> {
        let socket = UdpSocket::bind(("127.0.0.1", 0))?;
        let voice =
            Arc::new(Voice { port: socket.local_addr()?.port(), socket, side, state: Mutex::default() });
        self.0.lock().push(Arc::downgrade(&voice));
        Ok(voice)
    }
}

fn read_sentences(dir: &Path) -> Result<Vec<Vec<i16>>, Failure> {
    let missing = || {
        Failure::new(format!("{} has no WAV prompts (package asterisk-core-sounds-en-wav)", dir.display()))
    };
    let mut paths: Vec<_> =
        std::fs::read_dir(dir).map_err(|_| missing())?.flatten().map(|it| it.path()).collect();
    paths.retain(|it| {
        it.extension().is_some_and(|it| it == "wav")
            && it.metadata().is_ok_and(|it| SENTENCE_BYTES.contains(&it.len()))
    });
    paths.sort();
    let mut sentences = Vec::new();
    for path in paths.iter().step_by(paths.len() / SENTENCE_COUNT_MAX + 1) {
        let bytes = std::fs::read(path)?;
        let samples = (WAV_HEADER_BYTES..bytes.len() - 1).step_by(2);
        sentences.push(samples.map(|at| i16::from_le_bytes([bytes[at], bytes[at + 1]])).collect());
    }
    if sentences.is_empty() { Err(missing()) } else { Ok(sentences) }
}

/// ITU-T G.711, table 2.
fn mu_law(sample: i16) -> u8 {
    let sign = if sample < 0 { 0x80 } else { 0 };
    let biased = sample.unsigned_abs().min(32_635) + 132;
    let segment = 8 - biased.leading_zeros() as u8;
    !(sign | (segment << 4) | ((biased >> (segment + 3)) as u8 & 0x0f))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn samples_are_encoded_as_g711_has_them() {
        assert_eq!(
            [0, 8, 1_000, -1_000, i16::MAX, i16::MIN].map(mu_law),
            [0xff, 0xfe, 0xce, 0x4e, 0x80, 0x00]
        );
    }
}
