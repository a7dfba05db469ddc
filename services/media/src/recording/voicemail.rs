//! Voicemail: a recording of the caller alone, with one channel, in the same store as call recordings.
//!
//! Its task writes the audio as it arrives. If the process is killed, what is on disk is still a message, which the node's next
//! run reports.

use std::io;
use std::time::{Duration, Instant};

use sha2::{Digest as _, Sha256};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use tracing::error;
use trunkline_media_rules::{LiveContact, SILENCE_MS_MAX, TONE_MS, VOICEMAIL_MS_MIN, Voicemail};
use trunkline_model::vocabulary::{CompanyId, ContactId, Millis};
use trunkline_runtime::deadline::Deadline;

use super::encryption::DecryptingReader;
use super::store::{RecordingName, RecordingStore, RecordingWriter};
use super::track::{MUTE_MARGIN, Side, Track};
use super::{PACKET_COUNT_MAX, on_disk};
use crate::plane::ReceivedAudio;
use crate::wire::Codec;
use crate::wire::g711::CLOCK_HZ;
use crate::wire::wav::ulaw_header;

/// How late packets may come, all at once.
const LATE_MAX: Duration = Duration::from_secs(30);
/// A packet is silent when the mean of its samples is below this, of 32,768.
const SPEECH_LEVEL_MIN: u32 = 256;
/// How much silence a message keeps at its end, in samples: 1 s.
const TRAILING_SILENCE: u64 = CLOCK_HZ as u64;
/// How much audio waits for reordered packets and for the muting of a digit, in samples: 100 ms.
const HELD_BACK: u64 = MUTE_MARGIN + 320;

/// A voicemail that is being recorded. Dropping this ends the recording.
pub(crate) struct VoicemailRecording {
    /// Takes the caller's audio.
    pub tap: mpsc::Sender<ReceivedAudio>,
    task: JoinHandle<Option<Voicemail>>,
    stop: CancellationToken,
}

impl VoicemailRecording {
    /// Begins to record. The tone has to begin now, and the message begins after it. `on_over` runs when the caller has fallen
    /// silent or the disk has failed.
    pub async fn begin(
        store: &RecordingStore,
        company_id: &CompanyId,
        contact_id: &ContactId,
        length_ms_max: Millis,
        on_over: impl Future<Output = ()> + Send + 'static,
    ) -> io::Result<Self> {
        let name = RecordingName::voicemail(company_id, contact_id);
        let writer = store.create(&name).await?;
        let (tap, packets) = mpsc::channel(PACKET_COUNT_MAX);
        let stop = CancellationToken::new();
        let begins_at = Instant::now() + Duration::from_millis(TONE_MS.0.unsigned_abs());
        let recorder = VoicemailRecorder {
            name,
            writer,
            track: Track::new(begins_at, LATE_MAX),
            written: Vec::new(),
            end_max: length_ms_max.0.unsigned_abs() * u64::from(CLOCK_HZ) / 1_000,
            silent_at: silent_after(begins_at),
            speech_end: 0,
        };
        Ok(Self { tap, task: tokio::spawn(recorder.run(packets, stop.clone(), on_over)), stop })
    }

    /// Ends the recording. When this returns, the message is on disk. `None` when the message is too short, or the
    /// disk failed.
    pub async fn end(mut self) -> Option<Voicemail> {
        self.stop.cancel();
        (&mut self.task).await.ok().flatten()
    }
}

impl Drop for VoicemailRecording {
    fn drop(&mut self) {
        self.stop.cancel();
    }
}

pub(super) struct VoicemailFile {
    pub voicemail: Voicemail,
    /// Mono µ-law.
    pub wav: Vec<u8>,
}

impl VoicemailFile {
    /// `None` when the audio is too short for a message.
    fn new(company_id: &CompanyId, mut audio: Vec<u8>) -> Option<Self> {
        let length = |audio: &[u8]| Millis((audio.len() as u64 * 1_000 / u64::from(CLOCK_HZ)) as i64);
        if length(&audio) < VOICEMAIL_MS_MIN {
            return None;
        }
        // Chunks of a WAV file have even lengths.
        audio.resize(audio.len().next_multiple_of(2), Codec::Pcmu.silence());
        let header = ulaw_header(company_id.as_str(), u32::try_from(audio.len()).unwrap_or(u32::MAX));
        let wav = [&header[..], &audio].concat();
        let sha256 = hex::encode(Sha256::digest(&wav));
        Some(Self {
            voicemail: Voicemail { recorded_ms: length(&audio), byte_count: wav.len() as u64, sha256 },
            wav,
        })
    }

    /// The message of a contact. `None` when there is none, or it is still being recorded.
    pub async fn read(
        store: &RecordingStore,
        company_id: &CompanyId,
        contact_id: &ContactId,
    ) -> io::Result<Option<Self>> {
        let name = RecordingName::voicemail(company_id, contact_id);
        if store.in_progress(&name) {
            return Ok(None);
        }
        let Some(file) = store.get(&name).await.map_err(io::Error::other)? else { return Ok(None) };
        let key = store.key(&name);
        on_disk(move || {
            let parts =
                DecryptingReader::new(&file, &key).ok_or_else(|| io::Error::other("it is no recording"))?;
            Ok(Self::new(&name.company_id, parts.collect::<io::Result<Vec<_>>>()?.concat()))
        })
        .await
    }
}

impl RecordingStore {
    /// The message that a contact's caller was leaving when the node was lost.
    pub async fn interrupted_voicemail(
        &self,
        contact_id: &ContactId,
        contact: &LiveContact,
    ) -> Option<Voicemail> {
        let company_id = contact.company_id.as_ref().filter(|_| contact.leaves_voicemail())?;
        let file = VoicemailFile::read(self, company_id, contact_id).await;
        let file =
            file.inspect_err(|error| error!(%contact_id, %error, "could not read an interrupted voicemail"));
        file.ok().flatten().map(|it| it.voicemail)
    }
}

struct VoicemailRecorder {
    name: RecordingName,
    writer: RecordingWriter,
    track: Track,
    written: Vec<u8>,
    /// The longest message, in samples.
    end_max: u64,
    /// When the message ends unless the caller speaks again, and the position after the last speech.
    silent_at: Deadline,
    speech_end: u64,
}

impl VoicemailRecorder {
    async fn run(
        mut self,
        mut packets: mpsc::Receiver<ReceivedAudio>,
        stop: CancellationToken,
        on_over: impl Future<Output = ()>,
    ) -> Option<Voicemail> {
        let end = self.record(&mut packets, &stop).await;
        drop(packets);
        // The contact may be waiting for this task to end, and then reads no messages.
        tokio::select! {
            biased;
            () = stop.cancelled() => {}
            () = on_over => {}
        }
        let finished = match end {
            Ok(end) => self.write(end, true).await,
            Err(error) => Err(error),
        };
        if let Err(error) = finished {
            // The parts that were written before are still a message.
            error!(name = %self.name, %error, "could not finish recording a voicemail");
        }
        let file = VoicemailFile::new(&self.name.company_id, self.written);
        if file.is_none() {
            self.writer.discard().await;
        }
        file.map(|it| it.voicemail)
    }

    /// Writes until the contact ends the recording or the caller falls silent. Returns where the message ends.
    async fn record(
        &mut self,
        packets: &mut mpsc::Receiver<ReceivedAudio>,
        stop: &CancellationToken,
    ) -> io::Result<u64> {
        let mut batch = Vec::new();
        loop {
            let stopped = tokio::select! {
                biased;
                () = stop.cancelled() => true,
                count = packets.recv_many(&mut batch, PACKET_COUNT_MAX) => count == 0,
                () = self.silent_at.wait() => {
                    return Ok(self.track.end().min(self.kept_end()));
                }
            };
            batch.extend(std::iter::from_fn(|| packets.try_recv().ok()));
            for audio in batch.drain(..) {
                if let Some(end) = self.track.insert(Side::Caller, &audio).filter(|_| has_speech(&audio)) {
                    (self.silent_at, self.speech_end) =
                        (self.silent_at.max(silent_after(audio.at)), self.speech_end.max(end));
                }
            }
            if stopped {
                return Ok(self.track.end());
            }
            // The file only grows, so silence is written once speech follows it.
            self.write(self.track.end().saturating_sub(HELD_BACK).min(self.kept_end()), false).await?;
        }
    }

    /// Where the message ends if the caller says nothing more.
    fn kept_end(&self) -> u64 {
        if self.speech_end == 0 { 0 } else { self.speech_end + TRAILING_SILENCE }
    }

    async fn write(&mut self, until: u64, last: bool) -> io::Result<()> {
        let audio = self.track.drain(until.min(self.end_max), &[Side::Caller]);
        if last || !audio.is_empty() {
            self.writer.write(audio.clone(), last).await?;
            self.written.extend(audio);
        }
        Ok(())
    }
}

/// When a silence that begins at `at` ends the message.
fn silent_after(at: Instant) -> Deadline {
    let silence = Duration::from_millis(SILENCE_MS_MAX.0.unsigned_abs());
    Deadline::after((at + silence).saturating_duration_since(Instant::now()))
}

fn has_speech(audio: &ReceivedAudio) -> bool {
    let sum: u32 = audio.payload.iter().map(|code| u32::from(audio.codec.decode(*code).unsigned_abs())).sum();
    sum >= SPEECH_LEVEL_MIN * audio.payload.len() as u32
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::id;

    use super::*;
    use crate::recording::store::RecordingsConfig;
    use crate::wire::rtp::Header;
    use crate::wire::wav::ULAW_HEADER_LEN;

    const SPEECH: u8 = 0x21;
    const SILENCE: u8 = 0xff;

    /// Records runs of packets that all arrived a minute ago, and returns the codes of the stored message, one for each packet.
    async fn recorded(runs: &[(u8, u32)], length_ms_max: u64, hangs_up: bool) -> Option<Vec<u8>> {
        let dir = tempfile::tempdir().unwrap();
        let store = RecordingStore::open(&RecordingsConfig::default(), dir.path()).unwrap();
        let (company_id, contact_id): (CompanyId, ContactId) = (id("cmp_acme"), id("ctc_1"));
        let name = RecordingName::voicemail(&company_id, &contact_id);
        let begins_at = Instant::now() - Duration::from_secs(60);
        let recorder = VoicemailRecorder {
            writer: store.create(&name).await.unwrap(),
            name: name.clone(),
            track: Track::new(begins_at, LATE_MAX),
            written: Vec::new(),
            end_max: 8 * length_ms_max,
            silent_at: silent_after(begins_at),
            speech_end: 0,
        };
        let (tap, packets) = mpsc::channel(PACKET_COUNT_MAX);
        let codes = runs.iter().flat_map(|(code, count)| (0..*count).map(|_| *code));
        for (n, code) in (1_u32..).zip(codes) {
            let header =
                Header { marker: false, payload_type: 0, sequence: n as u16, timestamp: 160 * n, ssrc: 1 };
            let at = begins_at + Duration::from_millis(20) * n;
            tap.try_send(ReceivedAudio { at, header, codec: Codec::Pcmu, payload: vec![code; 160].into() })
                .unwrap();
        }
        let stop = CancellationToken::new();
        if hangs_up {
            stop.cancel();
        }
        assert!(
            VoicemailFile::read(&store, &company_id, &contact_id).await.unwrap().is_none(),
            "in progress"
        );
        let voicemail = recorder.run(packets, stop, async {}).await;
        let file = VoicemailFile::read(&store, &company_id, &contact_id).await.unwrap();
        assert_eq!(file.as_ref().map(|it| &it.voicemail), voicemail.as_ref());
        let stored = store.get(&name).await.unwrap();
        assert_eq!(stored.is_some(), voicemail.is_some(), "too short a message leaves no file");
        assert!(stored.is_none_or(|it| !it.windows(16).any(|it| it == [SPEECH; 16])), "it is encrypted");
        file.map(|it| it.wav[ULAW_HEADER_LEN..].iter().step_by(160).copied().collect())
    }

    #[tokio::test]
    async fn a_message_keeps_its_pauses_and_a_second_of_the_final_silence() {
        let talk = [(SPEECH, 30), (SILENCE, 100), (SPEECH, 10), (SILENCE, 200)];
        for (what, runs, length_ms_max, hangs_up, packet_count) in [
            ("falls silent", &talk[..], 60_000, false, Some(190)),
            ("hangs up", &talk, 60_000, true, Some(340)),
            ("too long", &talk, 2_000, true, Some(100)),
            ("says nothing", &[(SILENCE, 200)], 60_000, false, None),
            ("less than a second", &[(SPEECH, 49)], 60_000, true, None),
            ("a second", &[(SPEECH, 50)], 60_000, true, Some(50)),
        ] {
            let codes = runs.iter().flat_map(|(code, count)| (0..*count).map(|_| *code));
            let expected = packet_count.map(|count| codes.take(count).collect());
            assert_eq!(recorded(runs, length_ms_max, hangs_up).await, expected, "{what}");
        }
    }
}
