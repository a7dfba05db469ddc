//! The conference mixer for three or more legs. Every 20 ms each leg gets the sum of the others' audio.

use std::time::{Duration, Instant};

use super::LegHandle;
use super::jitter_buffer::JitterBuffer;
use super::player::FRAME;
use crate::wire::Codec;
use crate::wire::g711::FRAME_LEN;
use crate::wire::rtp::Header;

/// When the thread is later than this, it skips the time it missed.
const CATCH_UP_MAX: Duration = Duration::from_millis(200);

/// The legs that hear a leg in a mixer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    All,
    /// No other leg: this one only listens.
    Nobody,
    One(LegHandle),
}

impl Audience {
    fn has(self, leg: u64) -> bool {
        match self {
            Self::All => true,
            Self::Nobody => false,
            Self::One(other) => other.number == leg,
        }
    }
}

pub(super) struct Mixer {
    members: Vec<Member>,
    pub next_at: Instant,
}

struct Member {
    leg: u64,
    audience: Audience,
    buffer: JitterBuffer,
}

impl Mixer {
    pub fn new(now: Instant, legs: impl IntoIterator<Item = (u64, Audience)>) -> Self {
        let member = |(leg, audience)| Member { leg, audience, buffer: JitterBuffer::default() };
        Self { members: legs.into_iter().map(member).collect(), next_at: now }
    }

    /// Takes a leg out. Returns whether at least two are left.
    pub fn leave(&mut self, leg: u64) -> bool {
        self.members.retain(|member| member.leg != leg);
        self.members.len() > 1
    }

    /// The legs, in the order in which they came.
    pub fn legs(&self) -> impl Iterator<Item = u64> {
        self.members.iter().map(|member| member.leg)
    }

    /// The legs that get a leg's DTMF digits: those that hear it, except supervisors who listen or whisper. The digits may be a
    /// card number.
    pub fn dtmf_audience(&self, leg: u64) -> Vec<u64> {
        let audience =
            self.members.iter().find(|it| it.leg == leg).map_or(Audience::Nobody, |it| it.audience);
        let gets = |it: &&Member| it.leg != leg && it.audience == Audience::All && audience.has(it.leg);
        self.members.iter().filter(gets).map(|it| it.leg).collect()
    }

    pub fn insert(&mut self, leg: u64, header: &Header, codec: Codec, payload: &[u8]) {
        if let Some(member) =
            self.members.iter_mut().find(|it| it.leg == leg && it.audience != Audience::Nobody)
        {
            member.buffer.insert(header, codec, payload);
        }
    }

    /// What each leg hears in the next 20 ms.
    pub fn mix(&mut self, now: Instant) -> Vec<(u64, [i16; FRAME_LEN])> {
        if now.saturating_duration_since(self.next_at) > CATCH_UP_MAX {
            self.next_at = now;
        }
        self.next_at += FRAME;
        let frames: Vec<_> =
            self.members.iter_mut().map(|it| (it.leg, it.audience, it.buffer.next_frame())).collect();
        let others = |leg: u64| {
            let mut sum = [0_i32; FRAME_LEN];
            for (_, _, frame) in
                frames.iter().filter(|(other, audience, _)| *other != leg && audience.has(leg))
            {
                for (sum, sample) in sum.iter_mut().zip(frame) {
                    *sum += i32::from(*sample);
                }
            }
            sum.map(|sample| sample.clamp(i16::MIN.into(), i16::MAX.into()) as i16)
        };
        frames.iter().map(|(leg, ..)| (*leg, others(*leg))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_leg_hears_the_others_and_a_supervisor_is_heard_by_its_audience() {
        let now = Instant::now();
        let levels = [1_000, 200, -4_000].map(|sample| Codec::Pcmu.decode(Codec::Pcmu.encode(sample)));
        let [caller, anna, vera] = levels;
        for (audience, expected, dtmf_audience) in [
            (Audience::Nobody, [anna, caller, caller + anna], vec![2]),
            (Audience::One(LegHandle { shard: 0, number: 2 }), [anna, caller + vera, caller + anna], vec![2]),
            (Audience::All, [anna + vera, caller + vera, caller + anna], vec![2, 3]),
        ] {
            let mut mixer = Mixer::new(now, [(1, Audience::All), (2, Audience::All), (3, audience)]);
            let header = Header { marker: false, payload_type: 0, sequence: 1, timestamp: 0, ssrc: 1 };
            for (leg, sample) in (1..).zip(levels) {
                mixer.insert(leg, &header, Codec::Pcmu, &[Codec::Pcmu.encode(sample); FRAME_LEN]);
            }
            let heard =
                [(); 4].map(|()| mixer.mix(now).into_iter().map(|(_, frame)| frame[80]).collect::<Vec<_>>());
            assert_eq!(heard, [[0; 3], [0; 3], expected, [0; 3]], "{audience:?}");
            assert_eq!(mixer.dtmf_audience(1), dtmf_audience, "{audience:?}");
            assert!(mixer.leave(1) && !mixer.leave(2), "a mixer needs two legs");
        }
    }
}
