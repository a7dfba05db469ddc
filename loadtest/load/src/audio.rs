//! The audio of one party: it sends a tone as G.711 µ-law over RTP, and measures the other party's tone.
//!
//! Only frames with the tone count. Music, or silence that a media node fills in, is not the other party.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::net::UdpSocket;
use tokio::task::JoinHandle;
use tokio::time::Instant;

const FRAME: Duration = Duration::from_millis(20);
const FRAME_BYTES: usize = 160;
const HEADER_BYTES: usize = 12;
/// The µ-law code of the tone's amplitude; the top bit is the sign.
const LEVEL: u8 = 0x30;

/// One RTP stream in each direction. It ends when dropped.
pub(crate) struct Audio {
    pub port: u16,
    state: Arc<Mutex<State>>,
    task: JoinHandle<()>,
}

#[derive(Default)]
struct State {
    remote: Option<SocketAddr>,
    reception: Reception,
}

/// The frames with the tone that have arrived.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Reception {
    /// The arrival of the first and of the last.
    period: Option<(Instant, Instant)>,
    frame_count: u32,
    gap_max: Duration,
}

/// What one or both parties of a conversation heard.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Quality {
    pub expected_count: u32,
    pub lost_count: u32,
    /// The longest time without a frame.
    pub silence: Duration,
}

impl Quality {
    pub(crate) fn and(self, other: Self) -> Self {
        Self {
            expected_count: self.expected_count + other.expected_count,
            lost_count: self.lost_count + other.lost_count,
            silence: self.silence.max(other.silence),
        }
    }
}

impl Reception {
    fn add(&mut self, at: Instant) {
        let (first, last) = self.period.unwrap_or((at, at));
        *self = Self {
            period: Some((first, at)),
            frame_count: self.frame_count + 1,
            gap_max: self.gap_max.max(at - last),
        };
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.period.is_none()
    }

    /// The quality of a conversation that lasted from `from` to `until`. Loss counts between the first frame and the last, less
    /// one frame for jitter; the time before and after them counts as silence.
    pub(crate) fn quality(&self, from: Instant, until: Instant) -> Quality {
        let Some((first, last)) = self.period else {
            return Quality { silence: until - from, ..Quality::default() };
        };
        let expected_count =
            u32::try_from((last - first).as_millis() / FRAME.as_millis()).unwrap_or(u32::MAX);
        let silence = self.gap_max.max(first - from).max(until - last);
        Quality { expected_count, lost_count: expected_count.saturating_sub(self.frame_count), silence }
    }
}

impl Audio {
    pub(crate) async fn open(ip: IpAddr) -> io::Result<Self> {
        let socket = UdpSocket::bind((ip, 0)).await?;
        let (port, state) = (socket.local_addr()?.port(), Arc::<Mutex<State>>::default());
        Ok(Self { port, task: tokio::spawn(stream(socket, port, Arc::clone(&state))), state })
    }

    pub(crate) fn send_to(&self, remote: SocketAddr) {
        self.state.lock().remote = Some(remote);
    }

    /// Waits for the other party's first frame, and returns when it arrived. Cancel-safe.
    pub(crate) async fn first_heard(&self) -> Instant {
        loop {
            if let Some((first, _)) = self.reception().period {
                return first;
            }
            tokio::time::sleep(FRAME).await;
        }
    }

    pub(crate) fn reception(&self) -> Reception {
        self.state.lock().reception
    }
}

impl Drop for Audio {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn stream(socket: UdpSocket, port: u16, state: Arc<Mutex<State>>) {
    // A square wave of 400 Hz.
    let mut packet: [u8; HEADER_BYTES + FRAME_BYTES] =
        std::array::from_fn(|at| if at % 20 < 10 { LEVEL } else { LEVEL | 0x80 });
    packet[..2].copy_from_slice(&[0x80, 0]);
    packet[8..HEADER_BYTES].copy_from_slice(&u32::from(port).to_be_bytes());
    let (mut ticks, mut frame, mut buffer) = (tokio::time::interval(FRAME), 0_u32, [0; 1_500]);
    loop {
        tokio::select! {
            _ = ticks.tick() => {
                let Some(remote) = state.lock().remote else { continue };
                frame = frame.wrapping_add(1);
                packet[2..4].copy_from_slice(&frame.to_be_bytes()[2..]);
                packet[4..8].copy_from_slice(&frame.wrapping_mul(FRAME_BYTES as u32).to_be_bytes());
                // A packet that cannot be sent shows as loss at the other party.
                let _ = socket.try_send_to(&packet, remote);
            }
            Ok(length) = socket.recv(&mut buffer) => {
                if has_tone(&buffer[..length]) {
                    state.lock().reception.add(Instant::now());
                }
            }
        }
    }
}

fn has_tone(packet: &[u8]) -> bool {
    let samples = packet.get(HEADER_BYTES..).unwrap_or_default();
    samples.iter().filter(|it| **it & 0x7f == LEVEL).count() > FRAME_BYTES / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gaps_count_as_loss_and_both_ends_as_silence() {
        let start = Instant::now();
        let quality = |frames: &[u32], end: u32| {
            let mut reception = Reception::default();
            frames.iter().for_each(|nth| reception.add(start + FRAME * *nth));
            let quality = reception.quality(start, start + FRAME * end);
            (quality.lost_count, quality.silence.as_millis())
        };
        assert_eq!(quality(&[1, 2, 3, 4], 4), (0, 20));
        assert_eq!(quality(&[1, 2, 9, 10], 10), (5, 140));
        assert_eq!(quality(&[1, 2], 52), (0, 1_000));
        assert_eq!(quality(&[], 100), (0, 2_000));
    }
}
