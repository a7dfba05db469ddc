//! Encrypts and decrypts RTP and RTCP packets in place (RFC 3711), with AES in counter mode and tags by HMAC-SHA1.
//!
//! A packet's index in its stream is a number of 48 bits: the rollover counter, which no packet carries, and the 16 bits of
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
/// Bytes at the start of an SRTCP packet that stay in the clear.
const RTCP_HEADER_LEN: usize = 8;
/// Bytes of an SRTCP tag, in both suites (RFC 4568 §6.2.2).
const RTCP_TAG_LEN: usize = 10;
/// The bit beside the SRTCP index that says that the packet is encrypted.
const RTCP_ENCRYPTED: u32 = 1 << 31;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SrtpError {
    Malformed,
    /// Its tag is wrong: it was encrypted with another key, not at all, or changed on the way.
    Unauthentic,
    /// It came before, or is too old to tell.
    Replayed,
}

pub struct Sealer {
    keys: SessionKeys,
    sent: ReplayWindow,
    rtcp_keys: SessionKeys,
    rtcp_index: u32,
}

impl Sealer {
    /// Begins a stream. One key must begin only one stream.
    pub fn new(key: &Key) -> Self {
        let (keys, rtcp_keys) = (SessionKeys::rtp(key), SessionKeys::rtcp(key));
        Self { keys, sent: ReplayWindow::default(), rtcp_keys, rtcp_index: 0 }
    }

    /// Encrypts a compound RTCP packet, and appends its index and tag (RFC 3711 §3.4). `None` when the packet has no header, or the
    /// key has used up its indices.
    pub fn seal_rtcp(&mut self, mut packet: Vec<u8>) -> Option<Vec<u8>> {
        let ssrc = rtcp_ssrc(&packet)?;
        self.rtcp_index = Some(self.rtcp_index + 1).filter(|index| *index < RTCP_ENCRYPTED)?;
        self.rtcp_keys.crypt(&mut packet[RTCP_HEADER_LEN..], ssrc, self.rtcp_index.into());
        packet.extend((RTCP_ENCRYPTED | self.rtcp_index).to_be_bytes());
        let tag = self.rtcp_keys.signer.clone().chain_update(&packet).finalize().into_bytes();
        packet.extend(&tag[..RTCP_TAG_LEN]);
        Some(packet)
    }

    /// Encrypts a packet that lies in `buffer`, and writes its tag after it. Returns where the packet ends now.
    ///
    /// `None` when the tag has no room, or when a packet with this sequence was sent already: two packets under one key
    /// stream reveal both payloads (RFC 3711 §9.1).
    pub fn seal(&mut self, buffer: &mut [u8], packet: Range<usize>) -> Option<usize> {
        let end = packet.end + self.keys.tag_len;
        let (body, tag) = buffer.get_mut(packet.start..end)?.split_at_mut(packet.len());
        let (sequence, ssrc) = sequence_and_ssrc(body)?;
        let index = self.sent.index(sequence)?;
        if !self.sent.take(index) {
            return None;
        }
        self.keys.crypt(&mut body[HEADER_LEN..], ssrc, index);
        tag.copy_from_slice(&self.keys.sign(body, index).finalize().into_bytes()[..self.keys.tag_len]);
        Some(end)
    }
}

pub struct Opener {
    keys: SessionKeys,
    mki_len: usize,
    /// What has come from each source, the latest last.
    sources: Vec<(u32, ReplayWindow)>,
    /// The same under the key before this one.
    before: Vec<(u32, ReplayWindow)>,
    rtcp_keys: SessionKeys,
    /// What has come from the latest source of RTCP.
    rtcp_source: (u32, ReplayWindow),
}

impl Opener {
    /// Expects packets that are encrypted with this key.
    pub fn new(key: &Key) -> Self {
        Self {
            keys: SessionKeys::rtp(key),
            mki_len: usize::from(key.mki_len),
            sources: Vec::new(),
            before: Vec::new(),
            rtcp_keys: SessionKeys::rtcp(key),
            rtcp_source: Default::default(),
        }
    }

    /// Checks and decrypts an SRTCP datagram in place. Returns the length of the plain compound packet.
    pub fn open_rtcp(&mut self, datagram: &mut [u8]) -> Result<usize, SrtpError> {
        let ssrc = rtcp_ssrc(datagram).ok_or(SrtpError::Malformed)?;
        let end = datagram.len().checked_sub(4 + self.mki_len + RTCP_TAG_LEN);
        let end = end.filter(|end| *end >= RTCP_HEADER_LEN).ok_or(SrtpError::Unauthentic)?;
        let signed = self.rtcp_keys.signer.clone().chain_update(&datagram[..end + 4]);
        signed
            .verify_truncated_left(&datagram[end + 4 + self.mki_len..])
            .map_err(|_| SrtpError::Unauthentic)?;
        let word = u32::from_be_bytes([0, 1, 2, 3].map(|at| datagram[end + at]));
        let index = u64::from(word & !RTCP_ENCRYPTED);
        if self.rtcp_source.0 != ssrc {
            self.rtcp_source = (ssrc, ReplayWindow::default());
        }
        if !self.rtcp_source.1.take(index) {
            return Err(SrtpError::Replayed);
        }
        if word & RTCP_ENCRYPTED != 0 {
            self.rtcp_keys.crypt(&mut datagram[RTCP_HEADER_LEN..end], ssrc, index);
        }
        Ok(end)
    }

    /// Expects packets of the same peer that are encrypted with another key.
    #[must_use]
    pub fn with(self, key: &Key) -> Self {
        Self { before: self.sources, ..Self::new(key) }
    }

    /// Checks and decrypts a datagram in place. Returns the length of the plain packet.
    ///
    /// # Errors
    /// When the packet is to be dropped. The datagram is unchanged then.
    pub fn open(&mut self, datagram: &mut [u8]) -> Result<usize, SrtpError> {
        let start = payload_start(datagram).map_err(|_| SrtpError::Malformed)?;
        let tag_at = datagram.len().checked_sub(self.keys.tag_len).ok_or(SrtpError::Unauthentic)?;
        let end =
            tag_at.checked_sub(self.mki_len).filter(|end| *end >= start).ok_or(SrtpError::Unauthentic)?;
        let (body, rest) = datagram.split_at_mut(end);
        let (sequence, ssrc) = sequence_and_ssrc(body).ok_or(SrtpError::Malformed)?;
        let of_source =
            |sources: &[(u32, ReplayWindow)]| sources.iter().position(|(source, _)| *source == ssrc);
        let known = of_source(&self.sources);
        let mut window = known.map_or_else(ReplayWindow::default, |at| self.sources[at].1);
        let authentic =
            |index: &u64| self.keys.sign(body, *index).verify_truncated_left(&rest[self.mki_len..]).is_ok();
        // A source that has restarted may be ahead by more than half of all sequences. The tag says whether that is so.
        let index = Some(window.index(sequence).unwrap_or(u64::from(sequence))).filter(authentic);
        // With a new key some peers count wraps from 0 again. Others continue, as RFC 3711 §3.3.1 says.
        let continued = || {
            let at = of_source(&self.before).filter(|_| known.is_none())?;
            self.before[at].1.index(sequence).filter(authentic)
        };
        let index = index.or_else(continued).ok_or(SrtpError::Unauthentic)?;
        if !window.take(index) {
            return Err(SrtpError::Replayed);
        }
        self.keys.crypt(&mut body[start..], ssrc, index);
        match known {
            Some(at) if at + 1 == self.sources.len() => self.sources[at].1 = window,
            known => {
                // Only packets with a right tag come here, so a forged one cannot evict a source.
                let forgotten = known.or_else(|| (self.sources.len() >= SOURCE_COUNT_MAX).then_some(0));
                forgotten.map(|at| self.sources.remove(at));
                self.sources.push((ssrc, window));
            }
        }
        Ok(end)
    }
}

fn sequence_and_ssrc(packet: &[u8]) -> Option<(u16, u32)> {
    let header: &[u8; HEADER_LEN] = packet.first_chunk()?;
    let [_, _, a, b, _, _, _, _, c, d, e, f] = *header;
    Some((u16::from_be_bytes([a, b]), u32::from_be_bytes([c, d, e, f])))
}

fn rtcp_ssrc(packet: &[u8]) -> Option<u32> {
    packet.get(4..)?.first_chunk().map(|ssrc| u32::from_be_bytes(*ssrc))
}

#[derive(Debug, Clone, Copy, Default)]
struct ReplayWindow {
    highest: u64,
    /// Bit `n` is set when the packet `n` before the highest was seen. 0 before the first packet.
    seen: u128,
}

impl ReplayWindow {
    /// The index that is nearest to the highest, of all that have this sequence (RFC 3711 §3.3.1). `None` when that is before
    /// the beginning of the stream.
    fn index(&self, sequence: u16) -> Option<u64> {
        if self.seen == 0 {
            return Some(u64::from(sequence));
        }
        let step = sequence.wrapping_sub(self.highest as u16) as i16;
        self.highest.checked_add_signed(i64::from(step))
    }

    /// Notes a packet. Returns false when it was seen already, or is older than the window.
    fn take(&mut self, index: u64) -> bool {
        if self.seen == 0 || index > self.highest {
            let step = u32::try_from(index.saturating_sub(self.highest)).unwrap_or(u32::MAX);
            self.seen = self.seen.checked_shl(step).unwrap_or(0) | 1;
            self.highest = index;
            return true;
        }
        let bit = u32::try_from(self.highest - index).ok().and_then(|back| 1_u128.checked_shl(back));
        let fresh = bit.is_some_and(|bit| self.seen & bit == 0);
        self.seen |= bit.unwrap_or(0);
        fresh
    }
}

/// The session keys derived from a master key (RFC 3711 §4.3).
struct SessionKeys {
    cipher: Aes128Enc,
    /// The salt, shifted to its position in a counter.
    salt: u128,
    signer: Hmac<Sha1>,
    tag_len: usize,
}

impl SessionKeys {
    fn rtp(key: &Key) -> Self {
        Self::derive(key, 0, key.suite.tag_len())
    }

    fn rtcp(key: &Key) -> Self {
        Self::derive(key, 3, RTCP_TAG_LEN)
    }

    fn derive(key: &Key, first_label: u128, tag_len: usize) -> Self {
        let (mut master, mut salt) = ([0; BLOCK_LEN], [0; BLOCK_LEN]);
        master.copy_from_slice(&key.master[..BLOCK_LEN]);
        salt[..MASTER_LEN - BLOCK_LEN].copy_from_slice(&key.master[BLOCK_LEN..]);
        let (master, salt) = (Aes128Enc::new(&Array::from(master)), u128::from_be_bytes(salt));
        // The label precedes 48 bits for the index of the packet, which is 0: keys are derived once.
        let derive = |label: u128, derived: &mut [u8]| {
            xor_with_stream(&master, salt ^ ((first_label + label) << 64), derived);
        };
        let (mut cipher_key, mut auth_key, mut session_salt) = ([0; BLOCK_LEN], [0; 20], [0; BLOCK_LEN]);
        derive(0, &mut cipher_key);
        derive(1, &mut auth_key);
        derive(2, &mut session_salt[..MASTER_LEN - BLOCK_LEN]);
        Self {
            cipher: Aes128Enc::new(&Array::from(cipher_key)),
            salt: u128::from_be_bytes(session_salt),
            signer: Hmac::new_from_slice(&auth_key).expect("HMAC takes keys of every length"),
            tag_len,
        }
    }

    /// Encrypts or decrypts a payload (RFC 3711 §4.1.1).
    fn crypt(&self, payload: &mut [u8], ssrc: u32, index: u64) {
        let counter = self.salt ^ (u128::from(ssrc) << 64) ^ (u128::from(index) << 16);
        xor_with_stream(&self.cipher, counter, payload);
    }

    /// The tag covers the packet and the rollover counter (RFC 3711 §4.2).
    fn sign(&self, packet: &[u8], index: u64) -> Hmac<Sha1> {
        let rollover_count = (index >> 16) as u32;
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
