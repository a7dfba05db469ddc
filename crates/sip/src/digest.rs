//! Digest authentication of phones (RFC 7616, RFC 8760, RFC 3261 §22), with MD5 or SHA-256 and `qop=auth`.
//!
//! A password is checked only with a nonce that was sent to the request's own address, so no guess has a forged source.
//! A nonce contains its time and a signature, so the server stores nothing for a nonce that is never used. For a used
//! nonce it keeps the highest count until the nonce expires. The same or a lower count is a replay.

mod common_passwords;

use std::collections::BTreeMap;
use std::net::IpAddr;

use md5::{Digest as _, Md5};
use sha2::Sha256;
use trunkline_model::vocabulary::{Millis, Timestamp};

pub use self::common_passwords::CommonPasswords;
use super::fields::split_list;

pub const REALM: &str = "trunkline";

/// How long a nonce may be used.
const NONCE_AGE_MAX: Millis = Millis(300_000);
/// How many used nonces are kept. When there are more, new nonces are refused as stale.
const USED_COUNT_MAX: usize = 100_000;
/// How many phones are remembered that have not answered a challenge.
const CHALLENGED_COUNT_MAX: usize = 10_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// The credentials are right, and not a replay.
    Granted,
    /// There are no credentials that the server can check.
    Missing,
    /// The nonce is too old, not ours, for another address, or was used with this count. The phone has to try again (`stale=true`).
    Stale,
    Wrong,
}

/// A hash of RFC 7616.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Algorithm {
    /// For phones that know no other.
    Md5,
    /// The better one.
    Sha256,
}

impl Algorithm {
    /// Both hashes, in the order in which we ask for them.
    pub const ALL: [Algorithm; 2] = [Algorithm::Md5, Algorithm::Sha256];

    fn name(self) -> &'static str {
        match self {
            Algorithm::Md5 => "MD5",
            Algorithm::Sha256 => "SHA-256",
        }
    }

    fn hex(self, text: &str) -> String {
        match self {
            Algorithm::Md5 => hex::encode(Md5::digest(text.as_bytes())),
            Algorithm::Sha256 => hex::encode(Sha256::digest(text.as_bytes())),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Credentials {
    /// The user that the phone claims to be.
    pub username: String,
    algorithm: Algorithm,
    realm: String,
    nonce: String,
    uri: String,
    response: String,
    cnonce: String,
    qop: String,
    nc: String,
}

impl Credentials {
    /// Reads the value of `Authorization`. `None` when the server cannot check it.
    pub fn parse(value: &str) -> Option<Self> {
        let (scheme, rest) = value.trim().split_once(' ')?;
        if !scheme.eq_ignore_ascii_case("digest") {
            return None;
        }
        let params: BTreeMap<String, String> = split_list(rest)
            .iter()
            .filter_map(|part| part.split_once('='))
            .map(|(key, value)| (key.trim().to_ascii_lowercase(), value.trim().trim_matches('"').to_owned()))
            .collect();
        let take = |name: &str| params.get(name).cloned();
        let algorithm = match take("algorithm").map(|name| name.to_ascii_uppercase()).as_deref() {
            None | Some("MD5") => Algorithm::Md5,
            Some("SHA-256") => Algorithm::Sha256,
            Some(_) => return None,
        };
        Some(Self {
            username: take("username")?,
            algorithm,
            realm: take("realm")?,
            nonce: take("nonce")?,
            uri: take("uri")?,
            response: take("response")?.to_ascii_lowercase(),
            cnonce: take("cnonce").unwrap_or_default(),
            qop: take("qop").unwrap_or_default(),
            nc: take("nc").unwrap_or_default(),
        })
    }

    pub fn algorithm(&self) -> Algorithm {
        self.algorithm
    }
}

#[derive(Debug)]
pub struct DigestAuthenticator {
    secret: [u8; 32],
    used: BTreeMap<String, (Timestamp, u32)>,
    /// The phones that were asked for an MD5 hash and have not answered, and when.
    challenged: BTreeMap<String, Timestamp>,
}

impl DigestAuthenticator {
    /// `secret` signs the nonces.
    pub fn new(secret: [u8; 32]) -> Self {
        Self { secret, used: BTreeMap::new(), challenged: BTreeMap::new() }
    }

    /// The value of `WWW-Authenticate`. `stale` is the hash of an answer whose nonce is too old.
    ///
    /// RFC 8760 §2.4 lets a server send one challenge for each hash, and a client takes the first one that it knows. Some
    /// phones refuse all when they do not know one of them. So a phone is asked for an MD5 hash, which every phone knows
    /// but those that refuse it. One that comes again without an answer is asked for a SHA-256 hash.
    pub fn challenge(
        &mut self,
        now: Timestamp,
        salt: u64,
        source: IpAddr,
        phone: &str,
        stale: Option<Algorithm>,
    ) -> String {
        self.challenged.retain(|_, at| now.since(*at) <= NONCE_AGE_MAX);
        let unanswered = self.challenged.remove(phone).is_some();
        let algorithm = stale.unwrap_or(if unanswered { Algorithm::Sha256 } else { Algorithm::Md5 });
        if stale.is_none() && !unanswered && self.challenged.len() < CHALLENGED_COUNT_MAX {
            self.challenged.insert(phone.to_owned(), now);
        }
        let (nonce, name) = (self.nonce(now, salt, source), algorithm.name());
        let stale = if stale.is_some() { ", stale=true" } else { "" };
        format!(r#"Digest realm="{REALM}", nonce="{nonce}", algorithm={name}, qop="auth"{stale}"#)
    }

    pub fn answered(&mut self, phone: &str) {
        self.challenged.remove(phone);
    }

    /// Checks the credentials of a request with this method. `ha1` is the user's stored hash, `None` for an unknown
    /// user.
    pub fn check(
        &mut self,
        now: Timestamp,
        source: IpAddr,
        method: &str,
        credentials: &Credentials,
        ha1: Option<&str>,
    ) -> Verdict {
        let Credentials { algorithm, nonce, nc, cnonce, qop, uri, .. } = credentials;
        if qop != "auth" || credentials.realm != REALM {
            return Verdict::Missing;
        }
        let (Some(made_at), Ok(count)) = (self.made_at(nonce, source), u32::from_str_radix(nc, 16)) else {
            return Verdict::Stale;
        };
        if now.since(made_at) > NONCE_AGE_MAX || made_at > now + Millis(1_000) {
            return Verdict::Stale;
        }
        let Some(ha1) = ha1.filter(|ha1| !ha1.is_empty()) else { return Verdict::Wrong };
        let ha2 = algorithm.hex(&format!("{method}:{uri}"));
        let expected =
            algorithm.hex(&format!("{}:{nonce}:{nc}:{cnonce}:{qop}:{ha2}", ha1.to_ascii_lowercase()));
        if !constant_time_eq(expected.as_bytes(), credentials.response.as_bytes()) {
            return Verdict::Wrong;
        }
        self.forget(now);
        let full = self.used.len() >= USED_COUNT_MAX;
        match self.used.get_mut(nonce) {
            Some((_, highest)) if count <= *highest => Verdict::Stale,
            Some((_, highest)) => {
                *highest = count;
                Verdict::Granted
            }
            None if count == 0 || full => Verdict::Stale,
            None => {
                self.used.insert(nonce.clone(), (made_at, count));
                Verdict::Granted
            }
        }
    }

    fn nonce(&self, now: Timestamp, salt: u64, source: IpAddr) -> String {
        let head = format!("{:012x}{salt:016x}", now.0);
        format!("{head}{}", self.signature(&head, source))
    }

    fn signature(&self, head: &str, source: IpAddr) -> String {
        hex::encode(&hmac(&self.secret, format!("{head}{source}").as_bytes())[..16])
    }

    /// When a nonce was made. `None` when we did not sign it for this address.
    fn made_at(&self, nonce: &str, source: IpAddr) -> Option<Timestamp> {
        let head = nonce.get(..28)?;
        let ours = constant_time_eq(self.signature(head, source).as_bytes(), nonce.get(28..)?.as_bytes());
        ours.then(|| i64::from_str_radix(&head[..12], 16).ok().map(Timestamp)).flatten()
    }

    /// Removes expired nonces. A nonce begins with its time, so the oldest come first.
    fn forget(&mut self, now: Timestamp) {
        while self.used.first_key_value().is_some_and(|(_, (at, _))| now.since(*at) > NONCE_AGE_MAX) {
            self.used.pop_first();
        }
    }
}

/// HMAC-SHA-256 (RFC 2104).
fn hmac(key: &[u8; 32], text: &[u8]) -> [u8; 32] {
    let pad = |with: u8| {
        let mut block = [with; 64];
        block.iter_mut().zip(key).for_each(|(byte, key)| *byte ^= key);
        block
    };
    let inner = Sha256::new().chain_update(pad(0x36)).chain_update(text).finalize();
    Sha256::new().chain_update(pad(0x5c)).chain_update(inner).finalize().into()
}

/// Compares in constant time, so that the time taken does not show where the texts differ.
fn constant_time_eq(a: &[u8], b: &[u8]) -> bool {
    a.len() == b.len() && a.iter().zip(b).fold(0, |differs, (a, b)| differs | (a ^ b)) == 0
}

#[cfg(test)]
mod tests {
    use super::*;

    const HA1: &str = "anna:trunkline:secret";
    const PHONE: IpAddr = IpAddr::V4(std::net::Ipv4Addr::LOCALHOST);

    fn answer(
        guard: &DigestAuthenticator,
        algorithm: Algorithm,
        now: i64,
        nc: u32,
        password_ha1: &str,
    ) -> Credentials {
        let nonce = guard.nonce(Timestamp(now), 7, PHONE);
        let ha2 = algorithm.hex("REGISTER:sip:trunkline");
        let nc = format!("{nc:08x}");
        let response = algorithm.hex(&format!("{password_ha1}:{nonce}:{nc}:abc:auth:{ha2}"));
        let name = algorithm.name();
        let value = format!(
            r#"Digest username="anna",realm="trunkline",nonce="{nonce}",uri="sip:trunkline",response="{response}",algorithm={name},cnonce="abc",qop=auth,nc={nc}"#
        );
        Credentials::parse(&value).unwrap()
    }

    #[test]
    fn right_credentials_are_granted_once_per_count_and_wrong_ones_never() {
        for algorithm in Algorithm::ALL {
            let mut guard = DigestAuthenticator::new([7; 32]);
            let ha1 = algorithm.hex(HA1);
            let good = answer(&guard, algorithm, 1_000, 1, &ha1);
            let next = answer(&guard, algorithm, 1_000, 2, &ha1);
            let bad = answer(&guard, algorithm, 1_000, 3, &algorithm.hex("anna:trunkline:wrong"));
            let foreign = answer(&DigestAuthenticator::new([8; 32]), algorithm, 1_000, 1, &ha1);
            for credentials in [&good, &bad] {
                let forged =
                    guard.check(Timestamp(2_000), [10, 0, 0, 1].into(), "REGISTER", credentials, Some(&ha1));
                assert_eq!(forged, Verdict::Stale, "which tells nothing of the password");
            }
            let mut check = |at: i64, credentials: &Credentials, ha1: Option<&str>| {
                guard.check(Timestamp(at), PHONE, "REGISTER", credentials, ha1)
            };
            assert_eq!(check(2_000, &good, None), Verdict::Wrong);
            assert_eq!(check(2_000, &bad, Some(&ha1)), Verdict::Wrong);
            assert_eq!(check(2_000, &foreign, Some(&ha1)), Verdict::Stale);
            assert_eq!(check(2_000, &good, Some(&ha1)), Verdict::Granted);
            assert_eq!(check(2_000, &good, Some(&ha1)), Verdict::Stale, "replayed");
            assert_eq!(check(2_000, &next, Some(&ha1)), Verdict::Granted);
            assert_eq!(check(1_000_000, &next, Some(&ha1)), Verdict::Stale, "too old");
        }
    }

    #[test]
    fn the_hmac_is_that_of_rfc_4231() {
        let mut key = [0; 32];
        key[..4].copy_from_slice(b"Jefe");
        assert_eq!(
            hex::encode(hmac(&key, b"what do ya want for nothing?")),
            "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843"
        );
    }
}
