//! A call recording, and the detection of speech in it by energy.

use crate::piece::{PAUSE_MS, Piece};
use crate::spans::{Span, union};

const SAMPLES_PER_MS: usize = 8;
const FRAME_MS: usize = 20;
/// The noise floor of a frame is the quietest frame of its block and of the two neighbouring blocks. A block is 1 s.
const BLOCK_FRAME_COUNT: usize = 50;
/// Speech has three times the amplitude of the noise floor (9.5 dB), but no less than -47 dBFS is speech, and all from -29 dBFS on is.
const ABOVE_FLOOR: i64 = 3;
const THRESHOLD_MIN: i64 = 150;
const THRESHOLD_MAX: i64 = 1_200;
/// Shorter gaps lie between words.
const GAP_MS_MAX: i64 = 400;
/// Shorter sounds are clicks.
const SPEECH_MS_MIN: i64 = 100;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Speaker {
    /// The left channel.
    Customer,
    /// The right channel, which has every party that the customer hears.
    Agent,
}

/// A recording: 8,000 Hz, µ-law, two channels.
#[derive(Clone, Copy)]
pub struct Audio<'a>(&'a [u8]);

impl<'a> Audio<'a> {
    /// The audio of a WAV file; `None` unless it has the format of recordings.
    pub fn from_wav(file: &'a [u8]) -> Option<Self> {
        let mut rest = file.strip_prefix(b"RIFF")?.get(4..)?.strip_prefix(b"WAVE")?;
        let mut format_known = false;
        loop {
            let (id, after) = rest.split_first_chunk::<4>()?;
            let (len, body) = after.split_first_chunk::<4>()?;
            let len = u32::from_le_bytes(*len) as usize;
            match id {
                // Format 7, two channels, 8,000 Hz.
                b"fmt " => format_known = body.starts_with(&[7, 0, 2, 0, 0x40, 0x1f, 0, 0]),
                b"data" => return format_known.then(|| Self(&body[..len.min(body.len())])),
                _ => {}
            }
            rest = body.get(len + len % 2..)?;
        }
    }

    pub fn duration_ms(&self) -> i64 {
        (self.0.len() / 2 / SAMPLES_PER_MS) as i64
    }

    /// Where a party speaks. Music and other loud sounds count as speech.
    pub fn speech(&self, speaker: Speaker) -> Vec<Span> {
        let level = |frame: &[u8; 2 * FRAME_MS * SAMPLES_PER_MS]| {
            let energy: i64 = samples(frame, speaker).map(|it| i64::from(it).pow(2)).sum();
            (energy / (FRAME_MS * SAMPLES_PER_MS) as i64).isqrt()
        };
        let levels: Vec<i64> = self.0.as_chunks().0.iter().map(level).collect();
        let floors: Vec<i64> =
            levels.chunks(BLOCK_FRAME_COUNT).map(|it| it.iter().copied().min().unwrap_or(0)).collect();
        let loud = levels.iter().enumerate().filter(|(frame, level)| {
            let block = frame / BLOCK_FRAME_COUNT;
            let floor = floors[block.saturating_sub(1)..floors.len().min(block + 2)]
                .iter()
                .copied()
                .min()
                .unwrap_or(0);
            **level >= (ABOVE_FLOOR * floor).clamp(THRESHOLD_MIN, THRESHOLD_MAX)
        });
        let frames =
            loud.map(|(frame, _)| Span::new((frame * FRAME_MS) as i64, ((frame + 1) * FRAME_MS) as i64));
        let mut speech = union(frames.collect(), GAP_MS_MAX);
        speech.retain(|it| it.length_ms() >= SPEECH_MS_MIN);
        speech
    }

    /// A piece as a WAV file of 16-bit PCM, which every speech-to-text server reads.
    pub fn wav(&self, piece: &Piece) -> Vec<u8> {
        let offset = |ms: i64| (ms.max(0) as usize * 2 * SAMPLES_PER_MS).min(self.0.len());
        let mut data = Vec::new();
        for part in &piece.parts {
            let end = data.len() + (part.length_ms() + PAUSE_MS) as usize * 2 * SAMPLES_PER_MS;
            data.extend(
                samples(&self.0[offset(part.from_ms)..offset(part.to_ms)], piece.speaker)
                    .flat_map(i16::to_le_bytes),
            );
            data.resize(end, 0);
        }
        let len = data.len() as u32;
        // PCM, one channel, 8,000 Hz, 16,000 bytes a second, 2 bytes and 16 bits a sample.
        let format = [16, 0, 0, 0, 1, 0, 1, 0, 0x40, 0x1f, 0, 0, 0x80, 0x3e, 0, 0, 2, 0, 16, 0];
        let parts: [&[u8]; 7] =
            [b"RIFF", &(len + 36).to_le_bytes(), b"WAVEfmt ", &format, b"data", &len.to_le_bytes(), &data];
        parts.concat()
    }
}

fn samples(stereo: &[u8], speaker: Speaker) -> impl Iterator<Item = i16> {
    stereo.iter().skip(usize::from(speaker == Speaker::Agent)).step_by(2).map(|it| linear(*it))
}

/// ITU-T G.711, table 2a.
fn linear(ulaw: u8) -> i16 {
    let bits = !ulaw;
    let magnitude = (((i16::from(bits & 0x0f) << 3) + 0x84) << ((bits >> 4) & 7)) - 0x84;
    if bits & 0x80 == 0 { magnitude } else { -magnitude }
}
