//! Reads and writes WAV files (RIFF, Multimedia Programming Interface 1.0), for prompts, music and callers' messages.

use super::Codec;
use super::g711::CLOCK_HZ;
use super::resample::at_8_khz;

const RATE_MAX: u32 = 192_000;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum WavError {
    #[error("not a WAV file")]
    NotWav,
    #[error("the file ends within its `{0}` chunk")]
    Cut(String),
    #[error("it has no `{0}` chunk")]
    Missing(&'static str),
    #[error("it has {0}; expected PCM of 16 bits, µ-law or A-law, one or two channels, 8 to 192 kHz")]
    Unsupported(String),
}

/// Reads a file as linear 16-bit samples at 8 kHz.
///
/// Accepts the format tags 1 (PCM, 16 bits), 6 (A-law), 7 (µ-law) and 0xFFFE (extensible, with one of these). Two channels are
/// mixed.
pub fn samples(file: &[u8]) -> Result<Vec<i16>, WavError> {
    read(file, false)
}

/// As [`samples`], for a file whose writer did not know its length when it wrote the header.
pub fn streamed_samples(file: &[u8]) -> Result<Vec<i16>, WavError> {
    read(file, true)
}

/// Reads 16-bit little-endian mono samples without a header, as linear samples at 8 kHz.
pub fn bare_samples(data: &[u8], rate: u32) -> Vec<i16> {
    Format { coding: Coding::Pcm16, stereo: false, rate }.decode(data)
}

fn read(file: &[u8], streamed: bool) -> Result<Vec<i16>, WavError> {
    let riff = file.first_chunk::<12>().ok_or(WavError::NotWav)?;
    if &riff[..4] != b"RIFF" || &riff[8..] != b"WAVE" {
        return Err(WavError::NotWav);
    }
    let mut rest = &file[12..];
    let mut format = None;
    while let Some((head, body)) = rest.split_first_chunk::<8>() {
        let name = &head[..4];
        let length = u32::from_le_bytes([head[4], head[5], head[6], head[7]]) as usize;
        let open_ended = streamed && name == b"data" && (length == 0 || length > body.len());
        let length = if open_ended { body.len() } else { length };
        let chunk =
            body.get(..length).ok_or_else(|| WavError::Cut(String::from_utf8_lossy(name).into_owned()))?;
        match name {
            b"fmt " => format = Some(Format::parse(chunk)?),
            b"data" => return Ok(format.ok_or(WavError::Missing("fmt "))?.decode(chunk)),
            _ => {}
        }
        // Chunks are padded to even lengths. The last padding byte may be missing.
        rest = body.get(length + length % 2..).unwrap_or(&[]);
    }
    Err(WavError::Missing(if format.is_none() { "fmt " } else { "data" }))
}

#[derive(Clone, Copy)]
enum Coding {
    Pcm16,
    G711(Codec),
}

#[derive(Clone, Copy)]
struct Format {
    coding: Coding,
    stereo: bool,
    rate: u32,
}

impl Format {
    fn parse(chunk: &[u8]) -> Result<Self, WavError> {
        let cut = || WavError::Cut("fmt ".to_owned());
        let field =
            |at: usize| chunk.get(at..at + 2).map(|b| u16::from_le_bytes([b[0], b[1]])).ok_or_else(cut);
        let rate = chunk.get(4..8).map(|b| u32::from_le_bytes([b[0], b[1], b[2], b[3]])).ok_or_else(cut)?;
        let (channels, bits) = (field(2)?, field(14)?);
        let tag = match field(0)? {
            0xfffe => field(24)?, // the GUID of the sub-format begins with the plain tag
            tag => tag,
        };
        if !(1..=2).contains(&channels) || !(CLOCK_HZ..=RATE_MAX).contains(&rate) {
            let plural = if channels == 1 { "" } else { "s" };
            return Err(WavError::Unsupported(format!("{channels} channel{plural} at {rate} Hz")));
        }
        let coding = match (tag, bits) {
            (1, 16) => Coding::Pcm16,
            (6, 8) => Coding::G711(Codec::Pcma),
            (7, 8) => Coding::G711(Codec::Pcmu),
            (tag, bits) => return Err(WavError::Unsupported(format!("format {tag} with {bits} bits"))),
        };
        Ok(Self { coding, stereo: channels == 2, rate })
    }

    fn decode(self, data: &[u8]) -> Vec<i16> {
        let samples: Vec<i16> = match self.coding {
            Coding::Pcm16 => data.as_chunks().0.iter().copied().map(i16::from_le_bytes).collect(),
            Coding::G711(codec) => data.iter().map(|code| codec.decode(*code)).collect(),
        };
        match self.stereo {
            false => at_8_khz(&samples, self.rate),
            true => {
                let mixed = samples.as_chunks().0.iter().map(|[left, right]| left.midpoint(*right));
                at_8_khz(&mixed.collect::<Vec<_>>(), self.rate)
            }
        }
    }
}

/// The longest owner that [`ulaw_header`] writes, in bytes.
const OWNER_LEN: usize = 64;
/// The length of a µ-law file's header. The audio begins after it.
pub const ULAW_HEADER_LEN: usize = 78 + OWNER_LEN;
/// Where the header has the number of samples.
const FACT_AT: usize = 46;

/// The header of a file with `data_len` µ-law samples, at 8 kHz and mono. `owner` is written into `ICMS` (Multimedia
/// Programming Interface 1.0), cut to 64 bytes. `data_len` must be even.
pub fn ulaw_header(owner: &str, data_len: u32) -> [u8; ULAW_HEADER_LEN] {
    let mut header = [0; ULAW_HEADER_LEN];
    let mut at = 0;
    let mut put = |bytes: &[u8]| {
        header[at..at + bytes.len()].copy_from_slice(bytes);
        at += bytes.len();
    };
    put(b"RIFF\0\0\0\0WAVEfmt ");
    put(&18_u32.to_le_bytes());
    for field in [7_u16, 1] {
        put(&field.to_le_bytes());
    }
    for rate in [CLOCK_HZ; 2] {
        put(&rate.to_le_bytes());
    }
    for field in [1_u16, 8, 0] {
        put(&field.to_le_bytes());
    }
    put(b"fact\x04\0\0\0\0\0\0\0LIST");
    put(&(12 + OWNER_LEN as u32).to_le_bytes());
    put(b"INFOICMS");
    put(&(OWNER_LEN as u32).to_le_bytes());
    let owner = owner.as_bytes();
    let mut padded = [0; OWNER_LEN];
    let len = owner.len().min(OWNER_LEN);
    padded[..len].copy_from_slice(&owner[..len]);
    put(&padded);
    put(b"data");
    set_ulaw_length(&mut header, data_len);
    header
}

/// The length of the header of a file with two channels.
pub const STEREO_HEADER_LEN: usize = 58;

/// The header of a µ-law file with two channels at 8 kHz and `data_len` bytes of audio.
pub fn ulaw_stereo_header(data_len: u32) -> [u8; STEREO_HEADER_LEN] {
    let mut header = [0; STEREO_HEADER_LEN];
    let mut at = 0;
    let mut put = |bytes: &[u8]| {
        header[at..at + bytes.len()].copy_from_slice(bytes);
        at += bytes.len();
    };
    put(b"RIFF");
    put(&(STEREO_HEADER_LEN as u32 - 8).saturating_add(data_len).to_le_bytes());
    put(b"WAVEfmt ");
    put(&18_u32.to_le_bytes());
    for field in [7_u16, 2] {
        put(&field.to_le_bytes());
    }
    for rate in [CLOCK_HZ, 2 * CLOCK_HZ] {
        put(&rate.to_le_bytes());
    }
    for field in [2_u16, 8, 0] {
        put(&field.to_le_bytes());
    }
    put(b"fact");
    put(&4_u32.to_le_bytes());
    put(&(data_len / 2).to_le_bytes());
    put(b"data");
    put(&data_len.to_le_bytes());
    header
}

/// The owner in a file that begins with a header of [`ulaw_header`], whatever length it gives.
pub fn ulaw_owner(file: &[u8]) -> Option<&str> {
    let header: &[u8; ULAW_HEADER_LEN] = file.first_chunk()?;
    let owner =
        str::from_utf8(&header[ULAW_HEADER_LEN - 8 - OWNER_LEN..][..OWNER_LEN]).ok()?.trim_end_matches('\0');
    let mut empty = *header;
    set_ulaw_length(&mut empty, 0);
    (empty == ulaw_header(owner, 0)).then_some(owner)
}

fn set_ulaw_length(header: &mut [u8; ULAW_HEADER_LEN], data_len: u32) {
    let whole = (ULAW_HEADER_LEN as u32 - 8).saturating_add(data_len);
    for (at, length) in [(4, whole), (FACT_AT, data_len), (ULAW_HEADER_LEN - 4, data_len)] {
        header[at..at + 4].copy_from_slice(&length.to_le_bytes());
    }
}

/// A WAV file of these samples, as 16-bit PCM at 8 kHz and mono. For tests and the load generator.
pub fn file_of(samples: &[i16]) -> Vec<u8> {
    let data_len = (samples.len() * 2) as u32;
    let mut file = Vec::with_capacity(44 + samples.len() * 2);
    file.extend_from_slice(b"RIFF");
    file.extend_from_slice(&(36 + data_len).to_le_bytes());
    file.extend_from_slice(b"WAVEfmt ");
    file.extend_from_slice(&16_u32.to_le_bytes());
    file.extend_from_slice(&1_u16.to_le_bytes());
    file.extend_from_slice(&1_u16.to_le_bytes());
    file.extend_from_slice(&CLOCK_HZ.to_le_bytes());
    file.extend_from_slice(&(CLOCK_HZ * 2).to_le_bytes());
    file.extend_from_slice(&2_u16.to_le_bytes());
    file.extend_from_slice(&16_u16.to_le_bytes());
    file.extend_from_slice(b"data");
    file.extend_from_slice(&data_len.to_le_bytes());
    for sample in samples {
        file.extend_from_slice(&sample.to_le_bytes());
    }
    file
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn file(tag: u16, channels: u16, rate: u32, bits: u16, data: &[u8]) -> Vec<u8> {
        let mut file = b"RIFF\0\0\0\0WAVELIST\x03\0\0\0abc\0fmt \x10\0\0\0".to_vec();
        file.extend_from_slice(&tag.to_le_bytes());
        file.extend_from_slice(&channels.to_le_bytes());
        file.extend_from_slice(&rate.to_le_bytes());
        file.extend_from_slice(&[0; 6]);
        file.extend_from_slice(&bits.to_le_bytes());
        file.extend_from_slice(b"data");
        file.extend_from_slice(&(data.len() as u32).to_le_bytes());
        file.extend_from_slice(data);
        file
    }

    #[test]
    fn a_file_is_read_or_refused_for_a_named_reason() {
        let cut = || file(1, 1, 8_000, 16, &[0; 8]);
        for (what, file, expected) in [
            ("PCM", file(1, 1, 8_000, 16, &[1, 0, 0xff, 0xff]), Ok(vec![1, -1])),
            ("µ-law", file(7, 1, 8_000, 8, &[0xff, 0x00]), Ok(vec![0, -32_124])),
            ("A-law", file(6, 1, 8_000, 8, &[0xd5]), Ok(vec![8])),
            ("no samples", file(1, 1, 8_000, 16, &[]), Ok(vec![])),
            ("empty", vec![], Err("not a WAV file")),
            ("text", b"once upon a time".to_vec(), Err("not a WAV file")),
            ("cut data", cut()[..58].to_vec(), Err("the file ends within its `data` chunk")),
            ("no data", cut()[..50].to_vec(), Err("it has no `data` chunk")),
            ("no format", b"RIFF\0\0\0\0WAVEdata\0\0\0\0".to_vec(), Err("it has no `fmt ` chunk")),
            ("stereo", file(1, 2, 8_000, 16, &[4, 0, 8, 0, 1, 0, 1, 0]), Ok(vec![6, 1])),
            ("16 kHz", file(1, 1, 16_000, 16, &[0; 8]), Ok(vec![0, 0])),
            (
                "surround",
                file(1, 6, 48_000, 16, &[]),
                Err(
                    "it has 6 channels at 48000 Hz; expected PCM of 16 bits, µ-law or A-law, one or two channels, 8 to 192 kHz",
                ),
            ),
            (
                "slow",
                file(1, 1, 4_000, 16, &[]),
                Err(
                    "it has 1 channel at 4000 Hz; expected PCM of 16 bits, µ-law or A-law, one or two channels, 8 to 192 kHz",
                ),
            ),
            (
                "GSM",
                file(49, 1, 8_000, 0, &[]),
                Err(
                    "it has format 49 with 0 bits; expected PCM of 16 bits, µ-law or A-law, one or two channels, 8 to 192 kHz",
                ),
            ),
        ] {
            let got = samples(&file).map_err(|error| error.to_string());
            assert_eq!(got, expected.map_err(str::to_owned), "{what}");
        }
    }

    proptest! {
        #[test]
        fn no_file_makes_the_reader_panic(mut bytes in proptest::collection::vec(any::<u8>(), 0..120), wav: bool) {
            if wav && bytes.len() >= 12 {
                bytes[..4].copy_from_slice(b"RIFF");
                bytes[8..12].copy_from_slice(b"WAVE");
            }
            let _ = samples(&bytes);
        }

        #[test]
        fn a_mu_law_file_is_read_back_whoever_ordered_it(owner in "[a-z_]{0,80}", codes in proptest::collection::vec(any::<u8>(), 0..300)) {
            let file = [&ulaw_header(&owner, codes.len() as u32)[..], &codes].concat();
            let audio: Vec<i16> = codes.iter().map(|code| Codec::Pcmu.decode(*code)).collect();
            prop_assert_eq!(samples(&file).unwrap(), audio);
            prop_assert_eq!(&file[4..8], &(file.len() as u32 - 8).to_le_bytes());
        }

        #[test]
        fn what_is_written_is_read_back(audio in proptest::collection::vec(any::<i16>(), 0..300)) {
            prop_assert_eq!(samples(&file_of(&audio)).unwrap(), audio);
        }
    }
}
