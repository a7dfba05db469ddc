//! Call recording and voicemail. The media plane captures the parties, `track.rs` aligns them in time, `encryption.rs` encrypts
//! them, and `store.rs` keeps finished recordings in a folder or a bucket.
//!
//! No audio thread waits for the disk: each recording has a task that writes every two seconds. If the process is killed, what is
//! on disk until then is a recording: the next run of the node puts it into the store.

mod encryption;
mod files;
mod migration;
pub(crate) mod offline;
pub(crate) mod service;
pub(crate) mod store;
mod timeline;
mod track;
pub(crate) mod voicemail;

use std::io;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tracing::error;
use trunkline_model::vocabulary::{CompanyId, ContactId};

use self::store::{RecordingName, RecordingStore, RecordingWriter};
use self::track::{Side, Track};
use crate::plane::ReceivedAudio;

/// How often the audio goes to the disk.
const WRITE_INTERVAL: Duration = Duration::from_secs(2);
/// How much later than their time packets may come.
const LATE_MAX: Duration = Duration::from_secs(1);
/// How many packets of a side may wait: 20 s of audio. Further packets are lost, and the recording has silence there.
const PACKET_COUNT_MAX: usize = 1_000;
const LENGTH_MAX: Duration = Duration::from_secs(4 * 3_600);

/// A call recording that is under way. Dropping this ends the recording.
pub(crate) struct Recording {
    pub caller: mpsc::Sender<ReceivedAudio>,
    /// Takes the audio of the parties that the caller hears.
    pub others: mpsc::Sender<ReceivedAudio>,
    stop: CancellationToken,
}

impl Recording {
    /// Begins to record. `on_cut` runs when the disk fails or the recording reaches its longest length.
    pub async fn begin(
        store: &RecordingStore,
        company_id: &CompanyId,
        contact_id: &ContactId,
        number: u32,
        on_cut: impl Future<Output = ()> + Send + 'static,
    ) -> io::Result<Self> {
        let name = RecordingName::new(company_id, contact_id, number);
        let track = Track::new(std::time::Instant::now(), LATE_MAX);
        let writer = store.create(&name).await?;
        let (caller, caller_packets) = mpsc::channel(PACKET_COUNT_MAX);
        let (others, other_packets) = mpsc::channel(PACKET_COUNT_MAX);
        let stop = writer.end_token();
        let packets = [(Side::Caller, caller_packets), (Side::Others, other_packets)];
        let recorder = Recorder { writer, track, packets, stop: stop.clone() };
        tokio::spawn(async move {
            if !recorder.run(&name).await {
                on_cut.await;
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

struct Recorder {
    writer: RecordingWriter,
    track: Track,
    packets: [(Side, mpsc::Receiver<ReceivedAudio>); 2],
    stop: CancellationToken,
}

impl Recorder {
    /// Writes until the recording ends. Returns whether it was ended by its contact.
    async fn run(mut self, name: &RecordingName) -> bool {
        let began = Instant::now();
        let mut next = began;
        loop {
            next += WRITE_INTERVAL;
            let stopped = tokio::select! {
                biased;
                () = self.stop.cancelled() => true,
                () = tokio::time::sleep_until(next) => false,
            };
            for (side, packets) in &mut self.packets {
                while let Ok(packet) = packets.try_recv() {
                    self.track.insert(*side, &packet);
                }
            }
            let now = std::time::Instant::now();
            let until = if stopped { now } else { now.checked_sub(LATE_MAX).unwrap_or(now) };
            let cut = began.elapsed() > LENGTH_MAX;
            let audio = self.track.drain(self.track.position(until), &[Side::Caller, Side::Others]);
            if let Err(error) = self.writer.write(audio, stopped || cut).await {
                error!(%name, %error, "could not continue a call recording");
                return false;
            }
            if stopped || cut {
                return stopped;
            }
        }
    }
}

/// Runs work that may wait for the disk on a thread of its own.
async fn on_disk<T: Send + 'static>(work: impl FnOnce() -> io::Result<T> + Send + 'static) -> io::Result<T> {
    tokio::task::spawn_blocking(work).await?
}
