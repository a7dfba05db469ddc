//! The phones of all calls: one socket for the callers, one for the agents. They send G.711 in packets of 20 ms.

use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use trunkline_media::wire::rtp::{HEADER_LEN, Header};
use trunkline_rig::{Failure, cpu_ms};

const PACKET_MS: usize = 20;
const SAMPLES: usize = 160;
/// Calls begin to talk before they are measured.
const WARM_UP: Duration = Duration::from_secs(1);

/// The two sides of all calls.
pub struct Phones([UdpSocket; 2]);

pub struct Talk {
    pub sent: u64,
    /// Packets that arrived at the other side.
    pub heard: u64,
    /// Sides that received nothing.
    pub silent: usize,
    /// CPU time of the relay between them, in ms.
    pub cpu_ms: u64,
}

impl Talk {
    pub fn lost_share(&self) -> f64 {
        self.sent.saturating_sub(self.heard) as f64 / self.sent.max(1) as f64
    }
}

/// The counters that run during the calls.
struct Counts {
    sent: AtomicU64,
    /// For each side and call.
    heard: [Vec<AtomicU64>; 2],
    over: AtomicBool,
}

impl Counts {
    fn all_heard(&self) -> u64 {
        self.heard.iter().flatten().map(|count| count.load(Ordering::Relaxed)).sum()
    }
}

impl Phones {
    /// On free ports of this machine.
    pub fn new() -> Result<Self, Failure> {
        let socket = || {
            let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
            socket.set_read_timeout(Some(Duration::from_millis(200)))?;
            Ok::<_, Failure>(socket)
        };
        Ok(Self([socket()?, socket()?]))
    }

    /// Where the callers and the agents receive their audio.
    pub fn ports(&self) -> Result<[u16; 2], Failure> {
        Ok([self.0[0].local_addr()?.port(), self.0[1].local_addr()?.port()])
    }

    /// Lets both sides of every call talk, and measures the process `pid` between them.
    ///
    /// # Errors
    /// When the process has ended.
    pub fn talk(&self, calls: &[[SocketAddr; 2]], pid: u32, span: Duration) -> Result<Talk, Failure> {
        let zeros = || calls.iter().map(|_| AtomicU64::new(0)).collect::<Vec<_>>();
        let counts =
            Counts { sent: AtomicU64::new(0), heard: [zeros(), zeros()], over: AtomicBool::new(false) };
        std::thread::scope(|scope| {
            scope.spawn(|| self.send(calls, &counts));
            for (socket, heard) in self.0.iter().zip(&counts.heard) {
                scope.spawn(|| hear(socket, heard, &counts.over));
            }
            let sample = || {
                let cpu =
                    cpu_ms(pid).ok_or_else(|| Failure::new("the program that is measured has ended"))?;
                Ok::<_, Failure>((cpu, counts.sent.load(Ordering::Relaxed), counts.all_heard()))
            };
            std::thread::sleep(WARM_UP);
            let before = sample();
            std::thread::sleep(span);
            let after = sample();
            counts.over.store(true, Ordering::Relaxed);
            let ((cpu, sent, heard), (cpu_after, sent_after, heard_after)) = (before?, after?);
            let silent = counts.heard.iter().flatten().filter(|it| it.load(Ordering::Relaxed) == 0).count();
            Ok(Talk { sent: sent_after - sent, heard: heard_after - heard, silent, cpu_ms: cpu_after - cpu })
        })
    }

    /// Sends a packet of each side of each call every 20 ms. The calls take turns, so that no queue gets all packets at once.
    fn send(&self, calls: &[[SocketAddr; 2]], counts: &Counts) {
        let began = Instant::now();
        let mut turn = 0;
        while !counts.over.load(Ordering::Relaxed) {
            let round = turn / PACKET_MS;
            for (number, sides) in calls.iter().enumerate().skip(turn % PACKET_MS).step_by(PACKET_MS) {
                let packet = packet(number, round);
                for (socket, relay) in self.0.iter().zip(sides) {
                    // A packet that cannot be sent counts as lost.
                    drop(socket.send_to(&packet, relay));
                    counts.sent.fetch_add(1, Ordering::Relaxed);
                }
            }
            turn += 1;
            let due = began + Duration::from_millis(turn as u64);
            std::thread::sleep(due.saturating_duration_since(Instant::now()));
        }
    }
}

/// The audio of a call begins with the number of the call.
fn packet(call: usize, round: usize) -> [u8; HEADER_LEN + SAMPLES] {
    let header = Header {
        marker: round == 0,
        payload_type: 0,
        sequence: round as u16,
        timestamp: (round * SAMPLES) as u32,
        ssrc: call as u32 + 1,
    };
    let mut packet = [0xff; HEADER_LEN + SAMPLES];
    packet[..HEADER_LEN].copy_from_slice(&header.to_bytes());
    packet[HEADER_LEN..HEADER_LEN + 4].copy_from_slice(&(call as u32).to_be_bytes());
    packet
}

/// Counts what one side of the calls hears.
fn hear(socket: &UdpSocket, heard: &[AtomicU64], over: &AtomicBool) {
    let mut packet = [0; 1_500];
    while !over.load(Ordering::Relaxed) {
        let Ok(length) = socket.recv(&mut packet) else { continue };
        let number = packet[..length].get(HEADER_LEN..).and_then(|payload| payload.first_chunk());
        if let Some(count) = number.and_then(|bytes| heard.get(u32::from_be_bytes(*bytes) as usize)) {
            count.fetch_add(1, Ordering::Relaxed);
        }
    }
}
