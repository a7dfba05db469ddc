//! Playback on a leg: a prompt once, music in a loop, or a stream, with one packet every 20 ms.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::oneshot::{self, error::TryRecvError};

use super::library::Clip;
use super::{AudioStream, LegHandle, PlaneEvent, PlayEnd};
use crate::wire::Codec;
use crate::wire::g711::FRAME_LEN;

pub(super) const FRAME: Duration = Duration::from_millis(20);
/// When the thread is later than this, it skips the time it missed instead of sending all packets at once.
const CATCH_UP_MAX: Duration = Duration::from_millis(200);

pub(super) struct Player {
    source: Source,
    /// When the next packet is due. It is counted from the first packet, so that delays do not add up.
    pub(super) next_at: Instant,
    /// Distinguishes this prompt or music from earlier ones on the same leg.
    pub(super) serial: u64,
}

enum Source {
    Prompt {
        name: String,
        clip: Arc<Clip>,
        next: usize,
    },
    /// A prompt whose audio is still being made. The leg hears silence meanwhile.
    Pending {
        name: String,
        clip: oneshot::Receiver<Arc<Clip>>,
        silence: [u8; FRAME_LEN],
    },
    Music(MusicPosition),
    Stream {
        stream: AudioStream,
        frame: [u8; FRAME_LEN],
    },
}

/// A position in the music, which starts again after its last clip.
pub(super) struct MusicPosition {
    clips: Arc<[Arc<Clip>]>,
    clip: usize,
    next: usize,
}

impl Player {
    pub(super) fn prompt(now: Instant, serial: u64, name: String, clip: Arc<Clip>) -> Self {
        Self { source: Source::Prompt { name, clip, next: 0 }, next_at: now, serial }
    }

    pub(super) fn pending(
        now: Instant,
        serial: u64,
        name: String,
        clip: oneshot::Receiver<Arc<Clip>>,
    ) -> Self {
        Self { source: Source::Pending { name, clip, silence: [0; FRAME_LEN] }, next_at: now, serial }
    }

    pub(super) fn music(now: Instant, serial: u64, clips: Arc<[Arc<Clip>]>) -> Self {
        let music = MusicPosition { clips, clip: 0, next: 0 };
        Self { source: Source::Music(music), next_at: now, serial }
    }

    pub(super) fn stream(now: Instant, serial: u64, stream: AudioStream) -> Self {
        Self { source: Source::Stream { stream, frame: [0; FRAME_LEN] }, next_at: now, serial }
    }

    pub(super) fn audio_stream(&self) -> Option<&AudioStream> {
        if let Source::Stream { stream, .. } = &self.source { Some(stream) } else { None }
    }

    /// Resumes where the leg's last music stopped, if this is the same music.
    pub(super) fn resume_from(&mut self, stopped: &MusicPosition) {
        if let Source::Music(music) = &mut self.source
            && Arc::ptr_eq(&music.clips, &stopped.clips)
        {
            (music.clip, music.next) = (stopped.clip, stopped.next);
        }
    }

    /// The position in the music. `None` for a prompt.
    pub(super) fn position(&self) -> Option<MusicPosition> {
        match &self.source {
            Source::Music(MusicPosition { clips, clip, next }) => {
                Some(MusicPosition { clips: Arc::clone(clips), clip: *clip, next: *next })
            }
            Source::Prompt { .. } | Source::Pending { .. } | Source::Stream { .. } => None,
        }
    }

    pub(super) fn plays_music(&self) -> bool {
        matches!(self.source, Source::Music(_))
    }

    /// The payload of the next packet. `None` when the prompt is over. Call this once `next_at` has come.
    pub(super) fn next_frame(&mut self, now: Instant, codec: Codec) -> Option<&[u8]> {
        if now.saturating_duration_since(self.next_at) > CATCH_UP_MAX {
            self.next_at = now;
        }
        if let Source::Pending { name, clip, .. } = &mut self.source {
            match clip.try_recv() {
                Ok(clip) => self.source = Source::Prompt { name: std::mem::take(name), clip, next: 0 },
                Err(TryRecvError::Empty) => {}
                Err(TryRecvError::Closed) => return None,
            }
        }
        let frame = match &mut self.source {
            Source::Pending { silence, .. } => {
                silence.fill(codec.silence());
                &silence[..]
            }
            Source::Stream { stream, frame } => {
                *frame = stream.next_frame(now, codec);
                &frame[..]
            }
            Source::Prompt { clip, next, .. } => {
                let frame = clip.frame(codec, *next)?;
                *next += 1;
                frame
            }
            Source::Music(MusicPosition { clips, clip, next }) => {
                if *next >= clips.get(*clip)?.frame_count() {
                    (*clip, *next) = ((*clip + 1) % clips.len(), 0);
                }
                let frame = clips.get(*clip)?.frame(codec, *next)?;
                *next += 1;
                frame
            }
        };
        self.next_at += FRAME;
        Some(frame)
    }

    /// The event that reports the end of a prompt. Music and streams have none.
    pub(super) fn ended(self, leg: LegHandle, end: PlayEnd) -> Option<PlaneEvent> {
        let (prompt, played_ms) = match self.source {
            Source::Prompt { name, clip, next } => {
                (name, (next as u64 * FRAME.as_millis() as u64).min(clip.length_ms()))
            }
            Source::Pending { name, .. } => (name, 0),
            Source::Music(_) | Source::Stream { .. } => return None,
        };
        Some(PlaneEvent::PlayEnded { leg, prompt, played_ms, end })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn clip(value: i16, frame_count: usize) -> Arc<Clip> {
        Arc::new(Clip::new(&vec![value; frame_count * 160]))
    }

    #[test]
    fn deadlines_do_not_drift_when_packets_are_late() {
        let start = Instant::now();
        let mut player = Player::prompt(start, 1, "p".to_owned(), clip(1, 100));
        for late_ms in [0, 7, 19, 150, 3] {
            let now = player.next_at + Duration::from_millis(late_ms);
            assert!(player.next_frame(now, Codec::Pcmu).is_some());
        }
        assert_eq!(player.next_at, start + FRAME * 5);
    }

    #[test]
    fn after_a_long_stall_the_rest_is_played_from_now() {
        let start = Instant::now();
        let mut player = Player::prompt(start, 1, "p".to_owned(), clip(1, 100));
        let now = start + Duration::from_secs(5);
        assert!(player.next_frame(now, Codec::Pcmu).is_some());
        assert_eq!(player.next_at, now + FRAME);
    }

    #[test]
    fn the_same_music_goes_on_where_it_was_left_and_other_music_begins() {
        let now = Instant::now();
        let heard = |player: &mut Player| player.next_frame(now, Codec::Pcma).unwrap()[0] & 0x80 != 0;
        let clips: Arc<[Arc<Clip>]> = vec![clip(1_000, 2), clip(-1_000, 2)].into();
        let mut first = Player::music(now, 1, Arc::clone(&clips));
        assert_eq!([(); 3].map(|()| heard(&mut first)), [true, true, false]);
        let stopped = first.position().unwrap();
        let mut again = Player::music(now, 2, clips);
        let mut other = Player::music(now, 3, vec![clip(1_000, 1)].into());
        again.resume_from(&stopped);
        other.resume_from(&stopped);
        assert_eq!(([(); 2].map(|()| heard(&mut again)), heard(&mut other)), ([false, true], true));
        assert!(Player::prompt(now, 4, "p".to_owned(), clip(1, 1)).position().is_none());
    }

    #[test]
    fn a_pending_prompt_is_silence_until_its_audio_comes_and_ends_when_none_will() {
        let (now, codec) = (Instant::now(), Codec::Pcma);
        let heard = |player: &mut Player| player.next_frame(now, codec).map(|it| it[0]);
        let (audio, pending) = oneshot::channel();
        let mut player = Player::pending(now, 1, "p".to_owned(), pending);
        assert_eq!([(); 2].map(|()| heard(&mut player)), [Some(codec.silence()); 2]);
        audio.send(clip(1_000, 1)).unwrap();
        assert_eq!([(); 2].map(|()| heard(&mut player)), [Some(codec.encode(1_000)), None]);
        let (_, abandoned) = oneshot::channel();
        assert_eq!(heard(&mut Player::pending(now, 2, "p".to_owned(), abandoned)), None);
    }

    #[test]
    fn music_goes_round_over_all_its_clips() {
        let now = Instant::now();
        let mut player = Player::music(now, 1, vec![clip(1_000, 2), clip(-1_000, 1)].into());
        let heard: String = (0..7)
            .map(|_| if player.next_frame(now, Codec::Pcma).unwrap()[0] & 0x80 != 0 { '+' } else { '-' })
            .collect();
        assert_eq!(heard, "++-++-+");
    }
}
