//! Exclusive allocation of loopback ports.

use std::net::{TcpListener, UdpSocket};
use std::sync::atomic::{AtomicU32, Ordering};

use crate::Failure;

/// Blocks of ports lie from here to 20,000: `./dev kafka` has the next ones, and from 32,768 on the system gives ports to
/// programs that ask for any (`net.ipv4.ip_local_port_range`).
const FIRST: u32 = 10_000;
const BLOCK_COUNT: u32 = 1_250;
const BLOCK_LEN: u16 = 8;

/// Seven ports in a row, free for UDP and TCP. The port before them is held for as long as this lives: it keeps other rigs
/// away from all of them, also while the process that uses them is down.
#[derive(Debug)]
pub struct Ports {
    first: u16,
    _held: UdpSocket,
}

impl Ports {
    pub const COUNT: u16 = BLOCK_LEN - 1;

    /// Takes the next free block.
    pub fn take() -> Result<Self, Failure> {
        static NEXT: AtomicU32 = AtomicU32::new(0);
        for _ in 0..BLOCK_COUNT {
            // Each program begins somewhere else, so that two rarely try the same block.
            let nth = NEXT.fetch_add(1, Ordering::Relaxed).wrapping_add(std::process::id().wrapping_mul(37));
            let held =
                u16::try_from(FIRST + nth % BLOCK_COUNT * u32::from(BLOCK_LEN)).map_err(Failure::new)?;
            let Ok(socket) = UdpSocket::bind(("127.0.0.1", held)) else { continue };
            let free = |port: u16| {
                let at = ("127.0.0.1", port);
                UdpSocket::bind(at).is_ok() && TcpListener::bind(at).is_ok()
            };
            if (held + 1..held + BLOCK_LEN).all(free) {
                return Ok(Self { first: held + 1, _held: socket });
            }
        }
        Err(Failure::new("no block of eight ports from 10000 to 20000 is free"))
    }

    /// One of them, by its place from 0.
    pub fn port(&self, nth: u16) -> u16 {
        assert!(nth < Self::COUNT, "there are {} ports", Self::COUNT);
        self.first + nth
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn ports_are_given_once_and_lie_below_the_systems_own() {
        let taken: Vec<Ports> = (0..50).map(|_| Ports::take().unwrap()).collect();
        let all: BTreeSet<u16> =
            taken.iter().flat_map(|it| (0..Ports::COUNT).map(|nth| it.port(nth))).collect();
        assert_eq!(all.len(), 50 * usize::from(Ports::COUNT));
        assert!(all.iter().all(|port| (10_000..20_000).contains(port)), "{all:?}");
    }
}
