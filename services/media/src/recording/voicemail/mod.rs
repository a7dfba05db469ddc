//! Voicemail. The media plane captures the caller, `tape.rs` finds each packet's place in time, and `file.rs` writes the audio to
//! this node's disk.
//!
//! No audio thread waits for the disk: each recording has a task that writes the packets, in larger batches when the
//! disk is slow. If the process is killed, the audio on disk is still a message: the next ownership finds it.

pub(crate) mod answer;
mod file;

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use tracing::error;
use trunkline_media_rules::{SILENCE_MS_MAX, TONE_MS, Voicemail};
use trunkline_model::vocabulary::{CompanyId, ContactId, Millis};

pub(crate) use self::file::on_disk;
use self::file::{Recorded, finish};
use super::timeline::Timeline;
use crate::node::Node;
use crate::node::inbox::CallMessage;
use crate::plane::ReceivedAudio;
use crate::wire::g711::CLOCK_HZ;

/// How many packets may wait for the disk: 20 s of audio. Further packets are lost, and the message has silence
/// there.
pub(crate) const HEARD_COUNT_MAX: usize = 1_000;
/// How late packets may come, all at once.
const LATE_MAX: Duration = Duration::from_secs(30);
/// A packet is silent when the mean of its samples is below this, of 32,768.
const LOUD_MIN: u32 = 256;
/// How much silence a message keeps at its end, in samples: 1 s.
const FADES_FOR: u64 = CLOCK_HZ as u64;

/// A recording that is under way. Dropping this ends the recording.
pub(crate) struct Recording {
    task: JoinHandle<Option<Voicemail>>,
    stop: CancellationToken,
}

impl Recording {
    /// Makes the file for a message.
    ///
    /// # Errors
    /// When the disk refuses it, or the contact has a message already.
    pub async fn create(
        path: &Path,
        company_id: CompanyId,
        length_ms_max: Millis,
    ) -> std::io::Result<Recorded> {
        let path = path.to_owned();
        on_disk(move || Recorded::create(&path, &company_id, length_ms_max)).await
    }

    /// Begins to record. The tone begins now, and the message after it. The contact is told when the message is over.
    pub fn begin(
        file: Recorded,
        path: PathBuf,
        heard: mpsc::Receiver<ReceivedAudio>,
        contact: mpsc::Sender<CallMessage>,
    ) -> Self {
        let stop = CancellationToken::new();
        let begins_at = Instant::now() + Duration::from_millis(TONE_MS.0.unsigned_abs());
        let recorder = Recorder {
            recorded: Some(file),
            tape: Timeline::new(begins_at, LATE_MAX),
            loud_at: begins_at,
            loud_until: 0,
            contact,
            stop: stop.clone(),
        };
        Self { task: tokio::spawn(recorder.run(heard, path)), stop }
    }

    /// Ends the recording. When this returns, the message is on disk. `None` when the message is too short, or the
    /// disk failed.
    pub async fn end(mut self) -> Option<Voicemail> {
        self.stop.cancel();
        (&mut self.task).await.ok().flatten()
    }
}

impl Drop for Recording {
    fn drop(&mut self) {
        self.stop.cancel();
    }
}

impl Node {
    /// The file of a contact's message.
    pub fn voicemail_path(&self, contact_id: &ContactId) -> PathBuf {
        self.platform.data_dir.join("media").join("voicemail").join(format!("{contact_id}.wav"))
    }

    /// The message that a caller was leaving when this node was lost.
    pub async fn voicemail_of(&self, contact_id: &ContactId) -> Option<Voicemail> {
        finished(self.voicemail_path(contact_id), || Ok(())).await
    }
}

/// The task that writes one message.
struct Recorder {
    /// The file. `None` during a write, and after one that failed.
    recorded: Option<Recorded>,
    tape: Timeline,
    /// When the caller last spoke.
    loud_at: Instant,
    /// The end of the last packet in which the caller spoke, as a sample.
    loud_until: u64,
    contact: mpsc::Sender<CallMessage>,
    stop: CancellationToken,
}

impl Recorder {
    async fn run(mut self, mut heard: mpsc::Receiver<ReceivedAudio>, path: PathBuf) -> Option<Voicemail> {
        let silence = Duration::from_millis(SILENCE_MS_MAX.0.unsigned_abs());
        let (mut batch, mut silent) = (Vec::new(), false);
        while !silent {
            let going_on = tokio::select! {
                biased;
                () = self.stop.cancelled() => false,
                count = heard.recv_many(&mut batch, HEARD_COUNT_MAX) => count > 0,
                () = tokio::time::sleep_until((self.loud_at + silence).into()) => {
                    silent = true;
                    true
                }
            };
            if !going_on {
                batch.extend(std::iter::from_fn(|| heard.try_recv().ok()));
            }
            let written = self.write(std::mem::take(&mut batch)).await;
            if let Err(error) = &written {
                error!(path = %path.display(), %error, "could not go on recording a caller's message");
            }
            if !going_on || written.is_err() {
                break;
            }
        }
        // The contact may be waiting for this task to end, and then reads no messages.
        tokio::select! {
            biased;
            () = self.stop.cancelled() => {}
            _ = self.contact.send(CallMessage::VoicemailOver) => {}
        }
        let end = if self.loud_until == 0 { 0 } else { self.loud_until + FADES_FOR };
        let recorded = self.recorded.take();
        finished(path, move || match recorded {
            Some(mut recorded) if silent => recorded.cut(end),
            _ => Ok(()),
        })
        .await
    }

    async fn write(&mut self, batch: Vec<ReceivedAudio>) -> std::io::Result<()> {
        let mut placed = Vec::with_capacity(batch.len());
        for heard in batch {
            let Some(position) = self.tape.place(&heard) else { continue };
            if loud(&heard) {
                self.loud_at = self.loud_at.max(heard.at);
                self.loud_until = self.loud_until.max(position + heard.payload.len() as u64);
            }
            placed.push((position, heard));
        }
        if placed.is_empty() {
            return Ok(());
        }
        let Some(mut recorded) = self.recorded.take() else { return Ok(()) };
        let written = on_disk(move || {
            for (position, heard) in placed {
                recorded.write(position, heard.codec, &heard.payload)?;
            }
            Ok(recorded)
        });
        self.recorded = Some(written.await?);
        Ok(())
    }
}

/// Completes a recording after `last` has run. When the disk fails, the file stays as it is and the log has an error.
async fn finished(
    path: PathBuf,
    last: impl FnOnce() -> std::io::Result<()> + Send + 'static,
) -> Option<Voicemail> {
    let file = path.clone();
    on_disk(move || last().and_then(|()| finish(&file))).await.unwrap_or_else(|error| {
        error!(path = %path.display(), %error, "could not save a caller's message");
        None
    })
}

/// Whether a packet has speech in it.
fn loud(heard: &ReceivedAudio) -> bool {
    let sum: u32 = heard.payload.iter().map(|code| u32::from(heard.codec.decode(*code).unsigned_abs())).sum();
    sum >= LOUD_MIN * heard.payload.len() as u32
}
