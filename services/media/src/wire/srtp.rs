//! Encrypts and decrypts RTP packets in place (RFC 3711), with AES in counter mode and tags by HMAC-SHA1.
//!
//! A packet's place in its stream is a number of 48 bits: the rollover counter, which no packet carries, and the 16 bits of
//! the sequence. Both sides count how often the sequence has wrapped.

use std::ops::Range;

use aes::Aes128Enc;
use aes::cipher::{Array, BlockCipherEncrypt as _};
use hmac::{Hmac, KeyInit as _, Mac as _};
use sha1::Sha1;

use super::rtp::{HEADER_LEN, payload_start};
use super::sdes::{Key, MASTER_LEN};

/// Bytes that AES encrypts at once.
const BLOCK_LEN: usize = 16;
/// How many blocks of the key stream are made at once.
const BLOCK_COUNT: usize = 8;
/// How many sources of one peer are remembered. The one that was silent longest is forgotten first.
const SOURCE_COUNT_MAX: usize = 8;

/// Why a datagram was not decrypted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    /// It is no RTP packet.
    NoRtp,
    /// Its tag is wrong: it was encrypted with another key, not at all, or changed on the way.
    WrongTag,
    /// It came before, or is too old to tell.
    Replayed,
}

/// Encrypts the packets of one leg.
pub struct Sealer {
    keys: SessionKeys,
    sent: Window,
}

impl Sealer {
    /// Begins a stream. One key must begin only one stream.
    pub fn new(key: &Key) -> Self {
        Self { keys: SessionKeys::of(key), sent: Window::default() }
    }

    /// Encrypts a packet that lies in `buffer`, and writes its tag behind it. Returns where the packet ends now.
    ///
    /// `None` when the tag has no room, or when a packet with this sequence was sent already: two packets under one key
    /// stream give away what both say (RFC 3711 §9.1).
    pub fn seal(&mut self, buffer: &mut [u8], packet: Range<usize>) -> Option<usize> {
        let end = packet.end + self.keys.tag_len;
        let (body, tag) = buffer.get_mut(packet.start..end)?.split_at_mut(packet.len());
        let (sequence, ssrc) = names(body)?;
        let index = self.sent.place(sequence)?;
        if !self.sent.take(index) {
            return None;
        }
        self.keys.crypt(&mut body[HEADER_LEN..], ssrc, index);
        tag.copy_from_slice(&self.keys.sign(body, index).finalize().into_bytes()[..self.keys.tag_len]);
        Some(end)
    }
}

/// Decrypts the packets of one peer.
pub struct Opener {
    keys: SessionKeys,
    number_len: usize,
    /// What has come from each source, the latest last.
    sources: Vec<(u32, Window)>,
    /// The same under the key before this one.
    before: Vec<(u32, Window)>,
}

impl Opener {
    /// Expects packets that are encrypted with this key.
    pub fn new(key: &Key) -> Self {
        let number_len = usize::from(key.number_len);
        Self { keys: SessionKeys::of(key), number_len, sources: Vec::new(), before: Vec::new() }
    }

    /// Expects packets of the same peer that are encrypted with another key.
    #[must_use]
    pub fn with(self, key: &Key) -> Self {
        Self { before: self.sources, ..Self::new(key) }
    }

    /// Checks and decrypts a datagram in place. Returns the length of the plain packet.
    ///
    /// # Errors
    /// When the packet is not to be heard. The datagram is unchanged then.
    pub fn open(&mut self, datagram: &mut [u8]) -> Result<usize, Refusal> {
        let start = payload_start(datagram).map_err(|_| Refusal::NoRtp)?;
        let tag_at = datagram.len().checked_sub(self.keys.tag_len).ok_or(Refusal::WrongTag)?;
        let end = tag_at.checked_sub(self.number_len).filter(|end| *end >= start).ok_or(Refusal::WrongTag)?;
        let (body, rest) = datagram.split_at_mut(end);
        let (sequence, ssrc) = names(body).ok_or(Refusal::NoRtp)?;
        let of_source = |sources: &[(u32, Window)]| sources.iter().position(|(source, _)| *source == ssrc);
        let known = of_source(&self.sources);
        let mut window = known.map_or_else(Window::default, |at| self.sources[at].1);
        let right = |place: &u64| {
            self.keys.sign(body, *place).verify_truncated_left(&rest[self.number_len..]).is_ok()
        };
        // A source that has restarted may be ahead by more than half of all sequences. The tag says whether that is so.
        let place = Some(window.place(sequence).unwrap_or(u64::from(sequence))).filter(right);
        // With a new key some peers count wraps from 0 again. Others go on, as RFC 3711 §3.3.1 says.
        let goes_on = || {
            let at = of_source(&self.before).filter(|_| known.is_none())?;
            self.before[at].1.place(sequence).filter(right)
        };
        let index = place.or_else(goes_on).ok_or(Refusal::WrongTag)?;
        if !window.take(index) {
            return Err(Refusal::Replayed);
        }
        self.keys.crypt(&mut body[start..], ssrc, index);
        match known {
            Some(at) if at + 1 == self.sources.len() => self.sources[at].1 = window,
            known => {
                // Only packets with a right tag come here, so a stranger cannot push a source out.
                let forgotten = known.or_else(|| (self.sources.len() >= SOURCE_COUNT_MAX).then_some(0));
                forgotten.map(|at| self.sources.remove(at));
                self.sources.push((ssrc, window));
            }
        }
        Ok(end)
    }
}

/// The sequence and the source of a packet.
fn names(packet: &[u8]) -> Option<(u16, u32)> {
    let header: &[u8; HEADER_LEN] = packet.first_chunk()?;
    let [_, _, a, b, _, _, _, _, c, d, e, f] = *header;
    Some((u16::from_be_bytes([a, b]), u32::from_be_bytes([c, d, e, f])))
}

/// The latest packets of a stream.
#[derive(Debug, Clone, Copy, Default)]
struct Window {
    /// The highest place so far.
    highest: u64,
    /// Bit `n` is set when the packet `n` places before the highest was seen. 0 before the first packet.
    seen: u128,
}

impl Window {
    /// The place that is nearest to the highest, of all that have this sequence (RFC 3711 §3.3.1). `None` when that is before
    /// the beginning of the stream.
    fn place(&self, sequence: u16) -> Option<u64> {
        if self.seen == 0 {
            return Some(u64::from(sequence));
        }
        let step = sequence.wrapping_sub(self.highest as u16) as i16;
        self.highest.checked_add_signed(i64::from(step))
    }

    /// Notes a packet. Returns false when it was seen already, or is older than the window.
    fn take(&mut self, place: u64) -> bool {
        if self.seen == 0 || place > self.highest {
            let step = u32::try_from(place.saturating_sub(self.highest)).unwrap_or(u32::MAX);
            self.seen = self.seen.checked_shl(step).unwrap_or(0) | 1;
            self.highest = place;
            return true;
        }
        let bit = u32::try_from(self.highest - place).ok().and_then(|back| 1_u128.checked_shl(back));
        let fresh = bit.is_some_and(|bit| self.seen & bit == 0);
        self.seen |= bit.unwrap_or(0);
        fresh
    }
}

/// The session keys derived from a master key (RFC 3711 §4.3).
struct SessionKeys {
    cipher: Aes128Enc,
    /// The salt, moved to its place in a counter.
    salt: u128,
    signer: Hmac<Sha1>,
    tag_len: usize,
}

impl SessionKeys {
    fn of(key: &Key) -> Self {
        let (mut master, mut salt) = ([0; BLOCK_LEN], [0; BLOCK_LEN]);
        master.copy_from_slice(&key.master[..BLOCK_LEN]);
        salt[..MASTER_LEN - BLOCK_LEN].copy_from_slice(&key.master[BLOCK_LEN..]);
        let (master, salt) = (Aes128Enc::new(&Array::from(master)), u128::from_be_bytes(salt));
        // The label stands in front of 48 bits for the place of the packet, which is 0: keys are derived once.
        let derive = |label: u128, derived: &mut [u8]| {
            xor_with_stream(&master, salt ^ (label << 64), derived);
        };
        let (mut encrypts, mut signs, mut salts) = ([0; BLOCK_LEN], [0; 20], [0; BLOCK_LEN]);
        derive(0, &mut encrypts);
        derive(1, &mut signs);
        derive(2, &mut salts[..MASTER_LEN - BLOCK_LEN]);
        Self {
            cipher: Aes128Enc::new(&Array::from(encrypts)),
            salt: u128::from_be_bytes(salts),
            signer: Hmac::new_from_slice(&signs).expect("HMAC takes keys of every length"),
            tag_len: key.suite.tag_len(),
        }
    }

    /// Encrypts or decrypts a payload (RFC 3711 §4.1.1).
    fn crypt(&self, payload: &mut [u8], ssrc: u32, place: u64) {
        let counter = self.salt ^ (u128::from(ssrc) << 64) ^ (u128::from(place) << 16);
        xor_with_stream(&self.cipher, counter, payload);
    }

    /// The tag covers the packet and the rollover counter (RFC 3711 §4.2).
    fn sign(&self, packet: &[u8], place: u64) -> Hmac<Sha1> {
        let rollover_count = (place >> 16) as u32;
        self.signer.clone().chain_update(packet).chain_update(rollover_count.to_be_bytes())
    }
}

/// Combines bytes with the key stream that begins at `counter`.
fn xor_with_stream(cipher: &Aes128Enc, counter: u128, bytes: &mut [u8]) {
    let mut counter = counter;
    for chunk in bytes.chunks_mut(BLOCK_LEN * BLOCK_COUNT) {
        let mut stream = [Array::from([0; BLOCK_LEN]); BLOCK_COUNT];
        let needed = &mut stream[..chunk.len().div_ceil(BLOCK_LEN)];
        for block in needed.iter_mut() {
            *block = Array::from(counter.to_be_bytes());
            counter = counter.wrapping_add(1);
        }
        cipher.encrypt_blocks(needed);
        for (part, block) in chunk.chunks_mut(BLOCK_LEN).zip(needed.iter()) {
            part.iter_mut().zip(block.iter()).for_each(|(byte, key)| *byte ^= key);
        }
    }
}

#[cfg(test)]
mod tests;
