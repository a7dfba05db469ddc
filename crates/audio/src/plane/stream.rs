//! The audio between a leg and a party outside the plane, such as a voice bot. The party queues µ-law at any pace, and the leg hears
//! 20 ms at a time.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use tokio::sync::{Notify, mpsc};

use super::ReceivedAudio;
use super::voice::VoiceActivity;
use crate::wire::Codec;
use crate::wire::g711::FRAME_LEN;
use crate::wire::rtp::Header;

/// How many of the leg's packets may wait for the party: 5 s of audio. Further ones are lost.
const RECEIVED_COUNT_MAX: usize = 250;

/// Shared by the party and the leg's thread. Positions count the samples that were ever queued.
#[derive(Clone)]
pub struct AudioStream(Arc<Shared>);

struct Shared {
    playout: Mutex<Playout>,
    /// Told when the position reaches [`Playout::awaited`].
    reached: Notify,
    received: mpsc::Sender<ReceivedAudio>,
}

#[derive(Default)]
struct Playout {
    queued: VecDeque<u8>,
    /// The samples that were played or dropped.
    position: u64,
    awaited: Option<u64>,
    /// Whether less than a frame has waited for its rest already.
    waited: bool,
    activity: VoiceActivity,
    recording: Option<mpsc::Sender<ReceivedAudio>>,
    /// The RTP timestamp of the next frame, for the recording.
    timestamp: u32,
}

impl AudioStream {
    /// The stream, and the audio that its leg will receive.
    pub fn open() -> (Self, mpsc::Receiver<ReceivedAudio>) {
        let (received, receiver) = mpsc::channel(RECEIVED_COUNT_MAX);
        (Self(Arc::new(Shared { playout: Mutex::default(), reached: Notify::new(), received })), receiver)
    }

    /// Queues µ-law, unless more than `len_max` samples would then wait. Returns whether it did.
    #[must_use]
    pub fn push(&self, audio: &[u8], len_max: usize) -> bool {
        let mut playout = self.0.playout.lock();
        let fits = playout.queued.len() + audio.len() <= len_max;
        if fits {
            playout.queued.extend(audio);
        }
        fits
    }

    /// Drops the audio that waits. The position passes it.
    pub fn clear(&self) {
        let mut playout = self.0.playout.lock();
        playout.position += playout.queued.len() as u64;
        playout.queued.clear();
    }

    pub fn is_empty(&self) -> bool {
        self.0.playout.lock().queued.is_empty()
    }

    /// The position behind the audio that waits.
    pub fn end(&self) -> u64 {
        let playout = self.0.playout.lock();
        playout.position + playout.queued.len() as u64
    }

    /// Resolves once the audio before `position` is played or dropped. One task waits at a time. Cancel-safe.
    pub async fn reach(&self, position: u64) {
        loop {
            {
                let mut playout = self.0.playout.lock();
                if playout.position >= position {
                    return;
                }
                playout.awaited = Some(position);
            }
            self.0.reached.notified().await;
        }
    }

    /// Whether the leg has heard speech since the last call.
    pub fn take_speech(&self) -> bool {
        self.0.playout.lock().activity.take()
    }

    /// Gives what the leg hears to a recording too, or with `None` ends that.
    pub fn record(&self, recording: Option<mpsc::Sender<ReceivedAudio>>) {
        self.0.playout.lock().recording = recording;
    }

    pub(super) fn receive(&self, audio: ReceivedAudio) {
        // When the party is too slow, the packet is lost.
        drop(self.0.received.try_send(audio));
    }

    /// The next 20 ms for the leg, in its codec. Silence fills what is missing.
    pub(super) fn next_frame(&self, now: Instant, codec: Codec) -> [u8; FRAME_LEN] {
        let (mut frame, mut playout) = ([Codec::Pcmu.silence(); FRAME_LEN], self.0.playout.lock());
        // The rest of a short frame is usually on its way, and silence within a word would click.
        playout.waited = (1..FRAME_LEN).contains(&playout.queued.len()) && !playout.waited;
        let len = if playout.waited { 0 } else { playout.queued.len().min(FRAME_LEN) };
        frame.iter_mut().zip(playout.queued.drain(..len)).for_each(|(to, code)| *to = code);
        playout.position += len as u64;
        let position = playout.position;
        if playout.awaited.take_if(|awaited| *awaited <= position).is_some() {
            self.0.reached.notify_one();
        }
        playout.activity.hear(&frame);
        let timestamp = playout.timestamp;
        playout.timestamp = timestamp.wrapping_add(FRAME_LEN as u32);
        if let Some(recording) = &playout.recording {
            let sequence = (timestamp / FRAME_LEN as u32) as u16;
            let header = Header {
                marker: false,
                payload_type: Codec::Pcmu.payload_type(),
                sequence,
                timestamp,
                ssrc: RECORDED_SSRC,
            };
            drop(recording.try_send(ReceivedAudio {
                at: now,
                header,
                codec: Codec::Pcmu,
                payload: frame.into(),
            }));
        }
        let table = Codec::Pcmu.table_to(codec);
        frame.map(|code| table[usize::from(code)])
    }
}

/// The stream's source in a recording, which tells sources apart by their SSRC. Faulty phones send 0, and others choose at random.
const RECORDED_SSRC: u32 = 0x5EC0_4DED;

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::task::{Context, Waker};

    use super::*;

    fn reached(stream: &AudioStream, position: u64) -> bool {
        pin!(stream.reach(position)).poll(&mut Context::from_waker(Waker::noop())).is_ready()
    }

    /// How many samples of the next frame are not silence.
    fn heard(stream: &AudioStream) -> usize {
        stream
            .next_frame(Instant::now(), Codec::Pcmu)
            .iter()
            .filter(|it| **it != Codec::Pcmu.silence())
            .count()
    }

    #[test]
    fn audio_of_any_length_is_played_in_whole_frames_and_its_end_after_one_pause() {
        let (stream, _) = AudioStream::open();
        assert!(stream.push(&[1; 250], 1_000));
        assert_eq!([heard(&stream), heard(&stream)], [160, 0]);
        assert!(stream.push(&[1; 100], 1_000));
        assert_eq!([heard(&stream), heard(&stream)], [160, 0]);
        assert!(reached(&stream, 320) && !reached(&stream, stream.end()));
        assert_eq!([heard(&stream), heard(&stream)], [30, 0]);
        assert!(reached(&stream, 350));
    }

    #[test]
    fn dropped_audio_counts_as_passed_and_makes_room() {
        let (stream, _) = AudioStream::open();
        assert!(stream.push(&[1; 800], 1_000) && !stream.push(&[1; 201], 1_000));
        stream.clear();
        assert!(reached(&stream, 800) && heard(&stream) == 0 && stream.push(&[1; 1_000], 1_000));
    }

    #[test]
    fn the_leg_gets_its_own_codec_and_the_recording_what_was_played() {
        let ((stream, _), (recording, mut recorded)) = (AudioStream::open(), mpsc::channel(4));
        stream.record(Some(recording));
        assert!(stream.push(&[Codec::Pcmu.encode(4_000); 480], 1_000));
        let frame = stream.next_frame(Instant::now(), Codec::Pcma);
        assert!((Codec::Pcma.decode(frame[0]) - 4_000).abs() < 200);
        stream.clear();
        heard(&stream);
        let recorded =
            [(); 2].map(|()| recorded.try_recv().map(|it| (it.header.timestamp, it.payload[0])).unwrap());
        assert_eq!(recorded, [(0, Codec::Pcmu.encode(4_000)), (160, Codec::Pcmu.silence())]);
    }
}
