//! Call recording. The media plane captures both sides, `track.rs` aligns them in time, and `sealed.rs` encrypts them. `shelf.rs`
//! stores finished recordings in a folder or a bucket.
//!
//! No audio thread waits for the disk: each recording has a task that writes every two seconds. If the process is killed, what is
//! on disk until then is a recording: the next run of the node puts it into the recording store.

pub(crate) mod answer;
mod encryption;
pub(crate) mod store;
mod timeline;
mod track;
pub(crate) mod voicemail;

use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tracing::error;
use trunkline_model::vocabulary::{CompanyId, ContactId};

use self::encryption::EncryptingWriter;
use self::store::RecordingName;
use self::track::{Side, Track};
use crate::node::Node;
use crate::node::inbox::CallMessage;
use crate::plane::ReceivedAudio;
use crate::recording::voicemail::on_disk;

/// How often the audio goes to the disk.
const WRITES_EVERY: Duration = Duration::from_secs(2);
/// How much later than their time packets may come.
const LATE_MAX: Duration = Duration::from_secs(1);
/// How many packets of a side may wait: 20 s of audio. Further packets are lost, and the recording has silence there.
const HEARD_COUNT_MAX: usize = 1_000;
/// The longest recording.
const LENGTH_MAX: Duration = Duration::from_secs(4 * 3_600);

/// A recording that is under way. Dropping this ends the recording.
pub(crate) struct Recording {
    /// Takes what the caller says.
    pub caller: mpsc::Sender<ReceivedAudio>,
    /// Takes what everybody else says that the caller hears.
    pub others: mpsc::Sender<ReceivedAudio>,
    stop: CancellationToken,
}

impl Recording {
    /// Begins to record. The contact is told when the recording ends by itself.
    ///
    /// # Errors
    /// When the disk refuses the file.
    pub async fn begin(
        node: &Node,
        company_id: &CompanyId,
        contact_id: &ContactId,
        number: u32,
        contact: mpsc::Sender<CallMessage>,
    ) -> std::io::Result<Self> {
        let name = RecordingName::new(company_id, contact_id, number);
        let (key, path) = (node.recordings.key(&name), node.recordings.begin(&name));
        let begins_at = std::time::Instant::now();
        let file = on_disk(move || EncryptingWriter::create(&path, &key)).await;
        if file.is_err() {
            node.recordings.end(&name);
        }
        let (caller, caller_heard) = mpsc::channel(HEARD_COUNT_MAX);
        let (others, others_heard) = mpsc::channel(HEARD_COUNT_MAX);
        let stop = CancellationToken::new();
        let recorder = Recorder {
            file: Some(file?),
            track: Track::new(begins_at, LATE_MAX),
            heard: [(Side::Caller, caller_heard), (Side::Others, others_heard)],
            stop: stop.clone(),
        };
        let shelf = node.recordings.clone();
        tokio::spawn(async move {
            let whole = recorder.run(&name).await;
            shelf.end(&name);
            if !whole {
                // The contact may have ended meanwhile.
                let _ = contact.send(CallMessage::RecordingCut(number)).await;
            }
        });
        Ok(Self { caller, others, stop })
    }
}

impl Drop for Recording {
    fn drop(&mut self) {
        self.stop.cancel();
    }
}

/// The task that writes one recording.
struct Recorder {
    /// The file. `None` during a write, and after one that failed.
    file: Option<EncryptingWriter>,
    track: Track,
    heard: [(Side, mpsc::Receiver<ReceivedAudio>); 2],
    stop: CancellationToken,
}

impl Recorder {
    /// Writes until the recording ends. Returns whether it was ended by its contact.
    async fn run(mut self, name: &RecordingName) -> bool {
        let began = Instant::now();
        let mut next = began;
        loop {
            next += WRITES_EVERY;
            let stopped = tokio::select! {
                biased;
                () = self.stop.cancelled() => true,
                () = tokio::time::sleep_until(next) => false,
            };
            for (side, heard) in &mut self.heard {
                while let Ok(packet) = heard.try_recv() {
                    self.track.insert(*side, &packet);
                }
            }
            let now = std::time::Instant::now();
            let until = if stopped { now } else { now.checked_sub(LATE_MAX).unwrap_or(now) };
            let cut = began.elapsed() > LENGTH_MAX;
            let audio = self.track.drain(self.track.position(until), &[Side::Caller, Side::Others]);
            if let Err(error) = self.write(audio, stopped || cut).await {
                error!(%name, %error, "could not go on recording a conversation");
                return false;
            }
            if stopped || cut {
                return stopped;
            }
        }
    }

    async fn write(&mut self, audio: Vec<u8>, last: bool) -> std::io::Result<()> {
        let Some(mut file) = self.file.take() else { return Ok(()) };
        let written = on_disk(move || {
            file.write(&audio, last)?;
            Ok(file)
        });
        self.file = Some(written.await?);
        Ok(())
    }
}
