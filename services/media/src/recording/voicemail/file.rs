//! A caller's message on disk: a µ-law WAV file that names its company. While the message is being recorded, the
//! header says that its length is zero.

use std::fs::{self, File, OpenOptions};
use std::io::{self, ErrorKind, Read as _};
use std::os::unix::fs::FileExt as _;
use std::path::Path;

use sha2::{Digest as _, Sha256};
use tokio::task::spawn_blocking;
use trunkline_media_rules::{VOICEMAIL_MS_MIN, Voicemail};
use trunkline_model::vocabulary::{CompanyId, Millis};

use crate::wire::Codec;
use crate::wire::g711::CLOCK_HZ;
use crate::wire::wav::{ULAW_HEADER_LEN, set_ulaw_length, ulaw_header};

/// The length of the header: the audio begins after it.
const HEADER_LEN: u64 = ULAW_HEADER_LEN as u64;

/// A message that is being recorded.
pub(crate) struct Recorded {
    file: File,
    /// How many samples there are. Each is one byte.
    end: u64,
    end_max: u64,
}

impl Recorded {
    /// Makes the file and its directory. Both names are durable when this returns.
    pub fn create(path: &Path, company_id: &CompanyId, length_ms_max: Millis) -> io::Result<Self> {
        path.parent().map_or(Ok(()), make_dir)?;
        let file = OpenOptions::new().write(true).create_new(true).open(path)?;
        file.write_all_at(&ulaw_header(company_id.as_str(), 0), 0)?;
        let end_max = length_ms_max.0.unsigned_abs() * u64::from(CLOCK_HZ) / 1_000;
        Ok(Self { file, end: 0, end_max })
    }

    /// Writes audio at its position. A gap before it is filled with silence, and audio after the longest message is
    /// dropped.
    pub fn write(&mut self, position: u64, codec: Codec, said: &[u8]) -> io::Result<()> {
        let room = self.end_max.saturating_sub(position);
        let said = &said[..said.len().min(usize::try_from(room).unwrap_or(usize::MAX))];
        if said.is_empty() {
            return Ok(());
        }
        if position > self.end {
            let gap = usize::try_from(position - self.end).unwrap_or_default();
            self.file.write_all_at(&vec![Codec::Pcmu.silence(); gap], HEADER_LEN + self.end)?;
        }
        let table = codec.table_to(Codec::Pcmu);
        let codes: Vec<u8> = said.iter().map(|code| table[usize::from(*code)]).collect();
        self.file.write_all_at(&codes, HEADER_LEN + position)?;
        self.end = self.end.max(position + codes.len() as u64);
        Ok(())
    }

    /// Removes the audio after sample `end`.
    pub fn cut(&mut self, end: u64) -> io::Result<()> {
        self.end = self.end.min(end);
        self.file.set_len(HEADER_LEN + self.end)
    }
}

/// Completes a recording and makes it durable, also one that an earlier run of this node began. Removes a recording
/// that is too short. `None` when it was removed, or there is no file.
pub(crate) fn finish(path: &Path) -> io::Result<Option<Voicemail>> {
    let file = match OpenOptions::new().read(true).write(true).open(path) {
        Ok(file) => file,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(error),
    };
    let said = file.metadata()?.len().saturating_sub(HEADER_LEN);
    if length_ms(said) < VOICEMAIL_MS_MIN {
        fs::remove_file(path)?;
        path.parent().map_or(Ok(()), sync_dir)?;
        return Ok(None);
    }
    // Chunks of a WAV file have even lengths.
    let length = said.next_multiple_of(2);
    if length > said {
        file.write_all_at(&[Codec::Pcmu.silence()], HEADER_LEN + said)?;
    }
    let mut header = [0; ULAW_HEADER_LEN];
    file.read_exact_at(&mut header, 0)?;
    set_ulaw_length(&mut header, u32::try_from(length).unwrap_or(u32::MAX));
    file.write_all_at(&header, 0)?;
    file.sync_all()?;
    path.parent().map_or(Ok(()), sync_dir)?;
    let audio = fs::read(path)?;
    Ok(Some(described(&audio)))
}

/// A complete message of a company, with its file. `None` when there is none, or it is another company's.
pub(super) fn read(path: &Path, company_id: &CompanyId) -> io::Result<Option<(Voicemail, Vec<u8>)>> {
    let mut file = match File::open(path) {
        Ok(file) => file,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(error),
    };
    let mut audio = Vec::new();
    file.read_to_end(&mut audio)?;
    let length = (audio.len() as u64).saturating_sub(HEADER_LEN);
    let whole = ulaw_header(company_id.as_str(), u32::try_from(length).unwrap_or(u32::MAX));
    if length == 0 || !audio.starts_with(&whole) {
        return Ok(None);
    }
    Ok(Some((described(&audio), audio)))
}

fn described(audio: &[u8]) -> Voicemail {
    let byte_count = audio.len() as u64;
    let recorded_ms = length_ms(byte_count.saturating_sub(HEADER_LEN));
    Voicemail { recorded_ms, byte_count, sha256: hex::encode(Sha256::digest(audio)) }
}

fn length_ms(samples: u64) -> Millis {
    Millis(i64::try_from(samples * 1_000 / u64::from(CLOCK_HZ)).unwrap_or(i64::MAX))
}

/// Runs work that may wait for the disk on a thread of its own.
pub(crate) async fn on_disk<T: Send + 'static>(
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    spawn_blocking(work).await?
}

/// Makes a directory and its parents. Each name is durable when this returns.
fn make_dir(dir: &Path) -> io::Result<()> {
    if dir.is_dir() {
        return Ok(());
    }
    dir.parent().map_or(Ok(()), make_dir)?;
    match fs::create_dir(dir) {
        Err(error) if error.kind() != ErrorKind::AlreadyExists => return Err(error),
        _ => {}
    }
    dir.parent().map_or(Ok(()), sync_dir)
}

fn sync_dir(dir: &Path) -> io::Result<()> {
    File::open(dir)?.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::wav;

    fn company(name: &str) -> CompanyId {
        CompanyId::from_name(name).unwrap()
    }

    #[test]
    fn a_recording_is_whole_whoever_finishes_it_and_only_its_company_reads_it() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("media/voicemail/ctc_1.wav");
        let mut recorded = Recorded::create(&path, &company("acme"), Millis(2_000)).unwrap();
        let said = |sample| vec![Codec::Pcma.encode(sample); 8_000];
        recorded.write(0, Codec::Pcma, &said(1_000)[..4_000]).unwrap();
        // Half a second is lost, and half a second is after the longest message.
        recorded.write(8_000, Codec::Pcma, &said(-1_000)).unwrap();
        recorded.write(16_000, Codec::Pcma, &said(5_000)).unwrap();
        assert_eq!(read(&path, &company("acme")).unwrap(), None, "it is being recorded");
        // The recording task has ended without completing the file.
        drop(recorded);
        let voicemail = finish(&path).unwrap().unwrap();
        assert_eq!((voicemail.recorded_ms, voicemail.byte_count), (Millis(2_000), HEADER_LEN + 16_000));
        assert_eq!(finish(&path).unwrap(), Some(voicemail.clone()), "once more changes nothing");
        let (read_back, audio) = read(&path, &company("acme")).unwrap().unwrap();
        assert_eq!(read_back, voicemail);
        assert_eq!(read(&path, &company("bolt")).unwrap(), None);
        let samples = wav::samples(&audio).unwrap();
        let near = |at: usize, sample: i16| (samples[at] - sample).abs() < 40;
        assert!(near(0, 1_000) && near(3_999, 1_000) && near(4_000, 0) && near(7_999, 0));
        assert!(near(8_000, -1_000) && near(15_999, -1_000) && samples.len() == 16_000);
    }

    #[test]
    fn less_than_a_second_is_no_message_and_leaves_no_file() {
        let dir = tempfile::tempdir().unwrap();
        for (said, kept) in [(0, false), (7_999, false), (8_000, true), (8_001, true)] {
            let path = dir.path().join(format!("{said}.wav"));
            let mut recorded = Recorded::create(&path, &company("acme"), Millis(60_000)).unwrap();
            recorded.write(0, Codec::Pcmu, &vec![1; said]).unwrap();
            drop(recorded);
            let voicemail = finish(&path).unwrap();
            assert_eq!(voicemail.is_some(), kept, "{said}");
            assert!(voicemail.is_none_or(|it| it.byte_count % 2 == 0));
            assert_eq!(path.exists(), kept, "{said}");
        }
        assert_eq!(finish(&dir.path().join("none.wav")).unwrap(), None);
    }

    #[test]
    fn what_is_cut_off_is_silence_no_more() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("cut.wav");
        let mut recorded = Recorded::create(&path, &company("acme"), Millis(60_000)).unwrap();
        recorded.write(0, Codec::Pcmu, &[1; 40_000]).unwrap();
        recorded.cut(16_000).unwrap();
        drop(recorded);
        assert_eq!(finish(&path).unwrap().unwrap().recorded_ms, Millis(2_000));
    }
}
