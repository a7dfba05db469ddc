//! Authenticated encryption and keyed digests.

use std::fmt;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};

use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::hmac;

pub(super) const KEY_LEN: usize = 32;

/// Random bytes from the operating system.
pub(super) fn random<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).expect("the operating system has a source of randomness");
    bytes
}

/// Counts from a random start, so that a nonce costs no system call and processes do not repeat each other's.
fn next_nonce() -> [u8; NONCE_LEN] {
    static START: LazyLock<u128> = LazyLock::new(|| u128::from_le_bytes(random()));
    static COUNT: AtomicU64 = AtomicU64::new(0);
    let number = START.wrapping_add(u128::from(COUNT.fetch_add(1, Ordering::Relaxed))).to_le_bytes();
    std::array::from_fn(|index| number[index])
}

/// A key for ChaCha20-Poly1305. `Debug` prints none of it.
#[derive(Clone, PartialEq, Eq)]
pub struct DataKey(pub(super) [u8; KEY_LEN]);

impl DataKey {
    /// A key for one purpose that reveals nothing of `source`.
    pub fn derived(source: &hmac::Key, purpose: &str) -> Self {
        let tag = hmac::sign(source, purpose.as_bytes());
        Self(std::array::from_fn(|index| tag.as_ref()[index]))
    }

    fn cipher(&self) -> LessSafeKey {
        LessSafeKey::new(
            UnboundKey::new(&CHACHA20_POLY1305, &self.0).expect("the key has the cipher's length"),
        )
    }

    /// Encrypts `plain`; the result is 28 bytes longer. It opens only with the same `context`, such as the object's name.
    pub fn seal(&self, context: &str, plain: &[u8]) -> Vec<u8> {
        let nonce = next_nonce();
        let mut sealed = [nonce.as_slice(), plain].concat();
        let tag = self
            .cipher()
            .seal_in_place_separate_tag(
                Nonce::assume_unique_for_key(nonce),
                Aad::from(context),
                &mut sealed[NONCE_LEN..],
            )
            .expect("the cipher takes 256 GB");
        sealed.extend_from_slice(tag.as_ref());
        sealed
    }

    /// Decrypts what [`DataKey::seal`] returned; `None` for another key, another context or damaged bytes.
    pub fn open(&self, context: &str, sealed: &[u8]) -> Option<Vec<u8>> {
        let (nonce, rest) = sealed.split_first_chunk()?;
        let mut plain = rest.to_vec();
        let nonce = Nonce::assume_unique_for_key(*nonce);
        let len = self.cipher().open_in_place(nonce, Aad::from(context), &mut plain).ok()?.len();
        plain.truncate(len);
        Some(plain)
    }

    /// Identifies the key in the log, and reveals nothing of it.
    pub(super) fn fingerprint(&self) -> String {
        hex::encode(&hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &self.0), b"fingerprint").as_ref()[..16])
    }

    /// A key for digests that reveals nothing of this one.
    pub(super) fn digest_key(&self) -> DigestKey {
        let derived = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &self.0), b"digests");
        DigestKey(hmac::Key::new(hmac::HMAC_SHA256, derived.as_ref()))
    }
}

impl fmt::Debug for DataKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("DataKey(…)")
    }
}

/// A company's key for digests of addresses and of providers' ids. It outlives erasures, so a digest is still personal data.
#[derive(Debug, Clone)]
pub struct DigestKey(hmac::Key);

impl DigestKey {
    /// HMAC-SHA256 of a value. Digests of different purposes cannot be matched.
    pub fn digest(&self, purpose: &str, value: &[u8]) -> [u8; 32] {
        let mut context = hmac::Context::with_key(&self.0);
        [purpose.as_bytes(), &[0], value].into_iter().for_each(|part| context.update(part));
        context.sign().as_ref().try_into().expect("SHA-256 has 32 bytes")
    }
}
