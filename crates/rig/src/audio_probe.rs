//! A caller's audio endpoint: one socket that plays its own tone and records what it receives.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::net::UdpSocket;
use tokio::task::JoinHandle;

use crate::unix_ms;

/// Samples of a packet: 20 ms at 8 kHz.
const FRAME_LEN: usize = 160;
const HEADER_LEN: usize = 12;

#[derive(Debug, Clone, Default)]
pub struct ReceivedAudio {
    /// Packets, with the Unix time of their arrival in ms and their payload type and payload.
    pub packets: Vec<(i64, u8, Vec<u8>)>,
    pub said_count: u64,
}

/// A caller's audio. It sends to the source of the first received packet, or to an address that it is given.
pub struct AudioProbe {
    pub port: u16,
    told: Arc<Mutex<Option<SocketAddr>>>,
    heard: Arc<Mutex<ReceivedAudio>>,
    task: JoinHandle<()>,
}

/// A probe that went on sending would reach the port of a later call.
impl Drop for AudioProbe {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl AudioProbe {
    /// Opens a socket and begins to listen.
    pub async fn open(tone_hz: u32) -> std::io::Result<Self> {
        let socket = UdpSocket::bind(("127.0.0.1", 0)).await?;
        let port = socket.local_addr()?.port();
        let heard = Arc::new(Mutex::new(ReceivedAudio::default()));
        let told = Arc::default();
        let task = tokio::spawn(converse(socket, tone_hz, heard.clone(), Arc::clone(&told)));
        Ok(Self { port, told, heard, task })
    }

    /// Sends to this address from now on.
    pub fn speak_to(&self, address: SocketAddr) {
        *self.told.lock() = Some(address);
    }

    pub fn heard(&self) -> ReceivedAudio {
        self.heard.lock().clone()
    }

    /// How many packets were received so far.
    pub fn heard_count(&self) -> usize {
        self.heard.lock().packets.len()
    }

    /// Stops the probe and returns the received audio.
    pub fn close(self) -> ReceivedAudio {
        self.heard()
    }
}

async fn converse(
    socket: UdpSocket,
    tone_hz: u32,
    heard: Arc<Mutex<ReceivedAudio>>,
    told: Arc<Mutex<Option<SocketAddr>>>,
) {
    let mut buffer = [0; 2_048];
    let mut peer: Option<SocketAddr> = None;
    let mut ticks = tokio::time::interval(Duration::from_millis(20));
    let (audio, mut count) = (tone(tone_hz), 0_u32);
    loop {
        tokio::select! {
            received = socket.recv_from(&mut buffer) => {
                let Ok((length, source)) = received else { continue };
                let Some(packet) = buffer.get(..length).filter(|it| is_rtp(it)) else {
                    continue;
                };
                if peer.is_none() {
                    peer = Some(source);
                    ticks.reset();
                }
                if !is_keepalive(packet) {
                    let entry = (unix_ms(), packet[1] & 0x7f, packet[HEADER_LEN..].to_vec());
                    heard.lock().packets.push(entry);
                }
            }
            _ = ticks.tick() => {
                let told = *told.lock();
                let Some(peer) = told.or(peer) else { continue };
                let packet = tone_packet(&audio, tone_hz, count);
                count += 1;
                if socket.send_to(&packet, peer).await.is_ok() {
                    heard.lock().said_count += 1;
                }
            }
        }
    }
}

/// Version 2 with a payload, and no packet type of RTCP (RFC 5761 §4).
fn is_rtp(datagram: &[u8]) -> bool {
    datagram.len() > HEADER_LEN && datagram[0] >> 6 == 2 && !(192..=223).contains(&datagram[1])
}

/// A node sends a marked packet of silence when it has nothing to send. That must not pass for audio.
fn is_keepalive(packet: &[u8]) -> bool {
    packet[1] & 0x80 != 0 && packet[HEADER_LEN..].iter().all(|code| matches!(code, 0xff | 0xd5))
}

/// One µ-law packet of a continuous tone. `audio` is what [`tone`] gives for it.
fn tone_packet(audio: &[u8; FRAME_LEN], tone_hz: u32, count: u32) -> Vec<u8> {
    let mut packet = Vec::with_capacity(HEADER_LEN + FRAME_LEN);
    packet.extend_from_slice(&[0x80, if count == 0 { 0x80 } else { 0 }]);
    packet.extend_from_slice(&(count as u16).to_be_bytes());
    packet.extend_from_slice(&count.wrapping_mul(FRAME_LEN as u32).to_be_bytes());
    packet.extend_from_slice(&tone_hz.wrapping_mul(2_654_435_761).to_be_bytes());
    packet.extend_from_slice(audio);
    packet
}

/// The audio of every packet of a tone: a whole number of periods, for tones that are multiples of 50 Hz.
fn tone(tone_hz: u32) -> [u8; FRAME_LEN] {
    std::array::from_fn(|index| {
        let phase = f64::from(tone_hz) * index as f64 / 8_000.0 * std::f64::consts::TAU;
        ulaw((phase.sin() * 8_000.0) as i16)
    })
}

fn ulaw(sample: i16) -> u8 {
    let magnitude = i32::from(sample).abs().min(32_635) + 132;
    let segment = 24 - magnitude.leading_zeros() as i32;
    let code = segment << 4 | (magnitude >> (segment + 3)) & 0x0f;
    !(code as u8 | if sample < 0 { 0x80 } else { 0 })
}

fn of_ulaw(code: u8) -> f64 {
    let code = i32::from(!code);
    let magnitude = ((((code & 0x0f) << 3) + 132) << ((code >> 4) & 7)) - 132;
    f64::from(if code & 0x80 != 0 { -magnitude } else { magnitude })
}

/// How much of a µ-law packet is one tone, 0 to 1: the power at the frequency (Goertzel) over the whole power.
pub fn tone_share(payload: &[u8], tone_hz: u32) -> f64 {
    let coefficient = 2.0 * (f64::from(tone_hz) / 8_000.0 * std::f64::consts::TAU).cos();
    let (mut before, mut last, mut power) = (0.0, 0.0, 0.0);
    for code in payload {
        let sample = of_ulaw(*code);
        power += sample * sample;
        let next = sample + coefficient * last - before;
        (before, last) = (last, next);
    }
    if power < 1.0 {
        return 0.0;
    }
    let at_tone = last * last + before * before - coefficient * last * before;
    at_tone * 2.0 / (power * payload.len() as f64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tone_is_recognised_and_told_from_all_others() {
        for tone_hz in (400..2_400).step_by(50) {
            let packet = tone_packet(&tone(tone_hz), tone_hz, 3);
            for other_hz in (400..2_400).step_by(50) {
                let share = tone_share(&packet[HEADER_LEN..], other_hz);
                assert_eq!(share > 0.9, other_hz == tone_hz, "{tone_hz} as {other_hz}: {share}");
                assert!(other_hz == tone_hz || share < 0.1, "{tone_hz} as {other_hz}: {share}");
            }
        }
        assert_eq!(tone_share(&[0xff; 160], 400), 0.0);
    }

    #[tokio::test]
    async fn an_ear_answers_whom_it_hears_and_keeps_what_it_heard() {
        let ear = AudioProbe::open(400).await.unwrap();
        let peer = UdpSocket::bind(("127.0.0.1", 0)).await.unwrap();
        let report = [&[0x80, 200][..], &[1; 26]].concat();
        for no_audio in [b"no audio".to_vec(), report] {
            peer.send_to(&no_audio, ("127.0.0.1", ear.port)).await.unwrap();
        }
        peer.send_to(&tone_packet(&tone(650), 650, 0), ("127.0.0.1", ear.port)).await.unwrap();
        let mut buffer = [0; 2_048];
        let (length, _) = tokio::time::timeout(Duration::from_secs(10), peer.recv_from(&mut buffer))
            .await
            .unwrap()
            .unwrap();
        assert!(tone_share(&buffer[HEADER_LEN..length], 400) > 0.9);
        let heard = ear.close();
        assert_eq!(heard.packets.len(), 1);
        assert!(tone_share(&heard.packets[0].2, 650) > 0.9 && heard.said_count >= 1);
        let keepalives =
            [(0, 0), (0, 1), (650, 0)].map(|(hz, count)| is_keepalive(&tone_packet(&tone(hz), hz, count)));
        assert_eq!(keepalives, [true, false, false]);
    }

    #[tokio::test]
    async fn a_dropped_probe_stops() {
        let task = AudioProbe::open(400).await.unwrap().task.abort_handle();
        let stopped = async || if task.is_finished() { Ok(()) } else { Err("it runs") };
        crate::until("the end of the probe", stopped).await.unwrap();
    }
}
