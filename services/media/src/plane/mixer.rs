//! The conference mixer for three or more legs. Every 20 ms each leg gets the sum of the others' audio.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use super::LegHandle;
use super::player::FRAME;
use crate::wire::Codec;
use crate::wire::g711::FRAME_LEN;

/// How much a leg must have said before the others hear it. This evens out packets that come late.
const LEAD_LEN: usize = 2 * FRAME_LEN;
/// How much of a leg may wait. What is older is dropped, so that no delay builds up when clocks differ.
const WAITING_LEN_MAX: usize = 6 * FRAME_LEN;
/// When the thread is later than this, it skips the time it missed.
const CATCH_UP_MAX: Duration = Duration::from_millis(200);

/// The legs that hear a leg in a mixer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    /// All others.
    All,
    /// No other leg: this one only listens.
    Nobody,
    /// One other leg.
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

/// Mixes the audio of the legs in a conference.
pub(super) struct Mixer {
    members: Vec<Member>,
    /// When the next packets are due.
    pub next_at: Instant,
}

struct Member {
    leg: u64,
    audience: Audience,
    said: VecDeque<i16>,
    /// Whether the others hear this leg now.
    heard: bool,
}

impl Mixer {
    pub fn new(now: Instant, legs: impl IntoIterator<Item = (u64, Audience)>) -> Self {
        let member = |(leg, audience)| Member { leg, audience, said: VecDeque::new(), heard: false };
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

    /// Takes what a leg said.
    pub fn take(&mut self, leg: u64, codec: Codec, payload: &[u8]) {
        let Some(member) = self.members.iter_mut().find(|member| member.leg == leg) else { return };
        member.said.extend(payload.iter().map(|code| codec.decode(*code)));
        let over = member.said.len().saturating_sub(WAITING_LEN_MAX);
        member.said.drain(..over);
    }

    /// What each leg hears in the next 20 ms.
    pub fn mix(&mut self, now: Instant) -> Vec<(u64, [i16; FRAME_LEN])> {
        if now.saturating_duration_since(self.next_at) > CATCH_UP_MAX {
            self.next_at = now;
        }
        self.next_at += FRAME;
        let mut own = Vec::with_capacity(self.members.len());
        for member in &mut self.members {
            let mut said = [0_i16; FRAME_LEN];
            member.heard = member.said.len() >= if member.heard { FRAME_LEN } else { LEAD_LEN };
            if member.heard {
                for (sample, said) in said.iter_mut().zip(member.said.drain(..FRAME_LEN)) {
                    *sample = said;
                }
            }
            own.push((member.leg, member.audience, said));
        }
        let others = |leg: u64| {
            let mut sum = [0_i32; FRAME_LEN];
            for (_, _, said) in own.iter().filter(|(other, audience, _)| *other != leg && audience.has(leg)) {
                for (sum, sample) in sum.iter_mut().zip(said) {
                    *sum += i32::from(*sample);
                }
            }
            sum.map(|sample| sample.clamp(i16::MIN.into(), i16::MAX.into()) as i16)
        };
        own.iter().map(|(leg, ..)| (*leg, others(*leg))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_hears_the_others_and_not_itself() {
        let now = Instant::now();
        let mut room = Mixer::new(now, [1, 2, 3].map(|leg| (leg, Audience::All)));
        let codec = Codec::Pcma;
        let level = |sample: i16| codec.decode(codec.encode(sample));
        let said = [(1, 1_000), (2, 200), (3, -4_000)];
        for _ in 0..2 {
            for (leg, sample) in said {
                room.take(leg, codec, &[codec.encode(sample); FRAME_LEN]);
            }
        }
        let heard: Vec<(u64, i16)> = room.mix(now).into_iter().map(|(leg, heard)| (leg, heard[80])).collect();
        let [a, b, c] = said.map(|(_, sample)| level(sample));
        assert_eq!(heard, [(1, b + c), (2, a + c), (3, a + b)]);
        assert!(room.leave(1) && !room.leave(2), "nobody is in a room alone");
    }

    #[test]
    fn a_supervisor_hears_both_and_is_heard_as_it_wants() {
        let now = Instant::now();
        let agent = LegHandle { shard: 0, number: 2 };
        let level = |sample: i16| Codec::Pcmu.decode(Codec::Pcmu.encode(sample));
        let [caller, anna, vera] = [1_000, 200, -4_000].map(level);
        for (audience, expected) in [
            (Audience::Nobody, [anna, caller, caller + anna]),
            (Audience::One(agent), [anna, caller + vera, caller + anna]),
            (Audience::All, [anna + vera, caller + vera, caller + anna]),
        ] {
            let mut room = Mixer::new(now, [(1, Audience::All), (2, Audience::All), (3, audience)]);
            for (leg, sample) in [(1, 1_000), (2, 200), (3, -4_000)] {
                (0..2).for_each(|_| room.take(leg, Codec::Pcmu, &[Codec::Pcmu.encode(sample); FRAME_LEN]));
            }
            let heard: Vec<i16> = room.mix(now).into_iter().map(|(_, heard)| heard[80]).collect();
            assert_eq!(heard, expected, "{audience:?}");
        }
    }

    #[test]
    fn who_says_nothing_is_silent_and_who_says_too_much_does_not_fall_behind() {
        let now = Instant::now();
        let mut room = Mixer::new(now, [1, 2].map(|leg| (leg, Audience::All)));
        assert_eq!(room.mix(now)[0].1, [0; FRAME_LEN]);
        for nth in 0..20_i16 {
            room.take(2, Codec::Pcmu, &[Codec::Pcmu.encode(nth * 1_000); FRAME_LEN]);
        }
        let first = Codec::Pcmu.decode(Codec::Pcmu.encode(14_000));
        assert_eq!(room.mix(now)[0].1[0], first, "the last 120 ms are left");
    }
}
