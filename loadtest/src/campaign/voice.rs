//! An agent's voice. A lead played by sipp echoes it, so the agent hears itself exactly while audio flows both ways.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::net::UdpSocket;
use tokio::task::JoinHandle;
use trunkline_rig::unix_ms;

/// The µ-law code that fills every packet.
const CODE: u8 = 0x35;
const HEADER_LEN: usize = 12;
const FRAME_LEN: usize = 160;

/// Speaks to the source of the last packet that it received, until it is dropped.
pub struct Voice {
    pub port: u16,
    echoes: Arc<Mutex<Vec<i64>>>,
    task: JoinHandle<()>,
}

impl Voice {
    pub async fn open() -> std::io::Result<Self> {
        let (socket, echoes) = (UdpSocket::bind(("127.0.0.1", 0)).await?, Arc::default());
        Ok(Self {
            port: socket.local_addr()?.port(),
            task: tokio::spawn(speak(socket, Arc::clone(&echoes))),
            echoes,
        })
    }

    /// The Unix time in ms of the first echo from `at` on.
    pub fn echo_from(&self, at: i64) -> Option<i64> {
        let echoes = self.echoes.lock();
        echoes.get(echoes.partition_point(|it| *it < at)).copied()
    }
}

impl Drop for Voice {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn speak(socket: UdpSocket, echoes: Arc<Mutex<Vec<i64>>>) {
    let (mut buffer, mut peer, mut count) = ([0; 2_048], None, 0_u32);
    let mut ticks = tokio::time::interval(Duration::from_millis(20));
    loop {
        tokio::select! {
            Ok((length, source)) = socket.recv_from(&mut buffer) => {
                if length == HEADER_LEN + FRAME_LEN {
                    peer = Some(source);
                    if buffer[HEADER_LEN..length].iter().all(|it| *it == CODE) {
                        echoes.lock().push(unix_ms());
                    }
                }
            }
            _ = ticks.tick() => {
                let Some(peer) = peer else { continue };
                count += 1;
                let (sequence, timestamp) = ((count as u16).to_be_bytes(), (count * FRAME_LEN as u32).to_be_bytes());
                let packet = [&[0x80, 0][..], &sequence, &timestamp, &[0, 0, 0, 1], &[CODE; FRAME_LEN]].concat();
                let _ = socket.send_to(&packet, peer).await;
            }
        }
    }
}
