//! Session tokens: the credential that a browser carries after sign-in (docs/adr/0018).
//!
//! A session token names its person and its expiry, and is signed with a key from the directory log, so every gateway accepts a
//! token that another one issued. The signature also covers the person's password hash: a new password invalidates old tokens.

use std::collections::{BTreeMap, BTreeSet};

use ring::hmac;
use trunkline_model::facts::DirectoryFact;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime_keys::DataKey;

/// The prefix of every session token.
const PREFIX: &str = "pass-";
/// The longest lifetime of a session token.
pub const LIFE_MAX: Millis = Millis(7 * 24 * 3_600_000);
/// How long a gateway may take to learn of a new signing key.
const KEY_KNOWN_WITHIN: Millis = Millis(300_000);

/// The purpose of a session token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PassKind {
    SignedIn,
    Link,
    /// A gateway asks a service, on behalf of a person whose role it has checked.
    Gateway,
    /// Lets a person set a password, which then invalidates the token.
    Password,
}

impl PassKind {
    const ALL: [PassKind; 4] = [Self::SignedIn, Self::Link, Self::Gateway, Self::Password];

    const fn letter(self) -> &'static str {
        match self {
            Self::SignedIn => "s",
            Self::Link => "l",
            Self::Gateway => "g",
            Self::Password => "p",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SessionToken {
    pub kind: PassKind,
    /// The token's id, known to gateways and to its person.
    pub pass_id: String,
    /// The person's login; empty in a gateway's token.
    pub login: String,
    pub minted_at: Timestamp,
    /// Until when, exclusive.
    pub expires_at: Timestamp,
}

impl SessionToken {
    fn payload(&self) -> String {
        let Self { kind, pass_id, login, minted_at, expires_at } = self;
        // No part has a space in it.
        format!("{} {pass_id} {login} {} {}", kind.letter(), minted_at.0, expires_at.0)
    }

    fn parse(payload: &str) -> Option<Self> {
        let mut parts = payload.split(' ');
        let letter = parts.next()?;
        let kind = PassKind::ALL.into_iter().find(|kind| kind.letter() == letter)?;
        let (pass_id, login) = (parts.next()?.to_owned(), parts.next()?.to_owned());
        let mut time = || parts.next()?.parse().ok().map(Timestamp);
        Some(Self { kind, pass_id, login, minted_at: time()?, expires_at: time()? })
    }
}

/// The signing keys of session tokens, and the revoked tokens: a fold of the directory log.
#[derive(Clone, Default)]
pub struct SessionTokens {
    /// Each with the time from which it is used, in order.
    keys: Vec<(Timestamp, hmac::Key)>,
    /// The revoked tokens, ordered by expiry.
    ended: BTreeSet<(Timestamp, String)>,
    /// For each login, the time up to which its session tokens are revoked.
    signed_out: BTreeMap<String, Timestamp>,
}

impl SessionTokens {
    /// Applies one fact of the directory log.
    pub fn take(&mut self, fact: &DirectoryFact) {
        match fact {
            DirectoryFact::PassKeyMinted { secret, minted_at } => {
                self.keys.push((*minted_at, hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes())));
            }
            DirectoryFact::PassEnded { pass_id, expires_at } => {
                self.ended.insert((*expires_at, pass_id.clone()));
            }
            DirectoryFact::PersonSignedOut { login, signed_out_at } => {
                self.signed_out.insert(login.clone(), *signed_out_at);
            }
            // Definitions: the directory knows them.
            _ => {}
        }
    }

    /// Drops what has expired before `at`.
    pub fn forget_before(&mut self, at: Timestamp) {
        while self.ended.first().is_some_and(|(expires_at, _)| *expires_at <= at) {
            self.ended.pop_first();
        }
        self.signed_out.retain(|_, signed_out_at| *signed_out_at + LIFE_MAX > at);
    }

    /// Encodes and signs a session token; `None` before any person exists. A change of `bound` invalidates the token.
    pub fn sign(&self, pass: &SessionToken, bound: &str) -> Option<String> {
        let (_, key) = self.keys.last()?;
        let payload = pass.payload();
        let tag = hmac::sign(key, covered(&payload, bound).as_bytes());
        Some(format!("{PREFIX}{}-{}", hex::encode(&payload), hex::encode(tag)))
    }

    /// Decodes a session token, if it is valid at this instant. `bound` returns the value that a login's tokens are bound to;
    /// `None` when there is no such person.
    pub fn read(
        &self,
        text: &str,
        at: Timestamp,
        bound: impl FnOnce(&SessionToken) -> Option<String>,
    ) -> Option<SessionToken> {
        let (payload, tag) = text.strip_prefix(PREFIX)?.split_once('-')?;
        let payload = String::from_utf8(hex::decode(payload).ok()?).ok()?;
        let (pass, tag) = (SessionToken::parse(&payload)?, hex::decode(tag).ok()?);
        let covered = covered(&payload, &bound(&pass)?);
        let signed =
            || self.keys_at(pass.minted_at).any(|key| hmac::verify(key, covered.as_bytes(), &tag).is_ok());
        let lasts = pass.expires_at > at && pass.expires_at <= pass.minted_at + LIFE_MAX;
        let over = self.ended.contains(&(pass.expires_at, pass.pass_id.clone()))
            || self.signed_out.get(&pass.login).is_some_and(|until| pass.minted_at <= *until);
        (lasts && !over && signed()).then_some(pass)
    }

    /// The keys that a gateway could use at an instant: the last one, and the one before while the last is new.
    fn keys_at(&self, at: Timestamp) -> impl Iterator<Item = &hmac::Key> {
        // Each person's first sign-in has brought a key.
        let old_count = self.keys.partition_point(|(since, _)| *since + KEY_KNOWN_WITHIN < at);
        let keys = &self.keys[old_count.saturating_sub(1)..];
        let replaced = keys.iter().skip(1).map(|(since, _)| Some(*since)).chain([None]);
        let used = keys.iter().zip(replaced);
        used.filter(move |(_, replaced)| replaced.is_none_or(|since| at <= since + KEY_KNOWN_WITHIN))
            .map(|((_, key), _)| key)
    }

    /// Keys for another purpose, from the newest two signing keys. No signature is such a key: what is signed has a line break.
    pub(crate) fn derived_keys(&self, purpose: &'static str) -> impl Iterator<Item = DataKey> {
        self.keys.iter().rev().take(2).map(move |(_, key)| DataKey::derived(key, purpose))
    }
}

fn covered(payload: &str, bound: &str) -> String {
    format!("{payload}\n{bound}")
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Timestamp = Timestamp(1_793_577_600_000);
    const HOUR: Millis = Millis(3_600_000);

    fn key(digit: &str, minted_at: Timestamp) -> DirectoryFact {
        DirectoryFact::PassKeyMinted { secret: digit.repeat(64), minted_at }
    }

    fn pass(minted_at: Timestamp, lasts: Millis) -> SessionToken {
        SessionToken {
            kind: PassKind::SignedIn,
            pass_id: "01hzy3v7q8".to_owned(),
            login: "ines@aurora.example".to_owned(),
            minted_at,
            expires_at: minted_at + lasts,
        }
    }

    fn passes(facts: &[DirectoryFact]) -> SessionTokens {
        let mut passes = SessionTokens::default();
        facts.iter().for_each(|fact| passes.take(fact));
        passes
    }

    fn bound(to: &str) -> impl FnOnce(&SessionToken) -> Option<String> {
        let to = to.to_owned();
        move |_| Some(to)
    }

    #[test]
    fn a_pass_counts_at_every_gateway_until_its_end_and_for_the_same_password() {
        let (here, there) = (passes(&[key("1", NOW)]), passes(&[key("1", NOW)]));
        let ines = pass(NOW, HOUR);
        let text = here.sign(&ines, "hash").unwrap();
        assert_eq!(there.read(&text, NOW, bound("hash")), Some(ines));
        assert_eq!(there.read(&text, NOW, bound("another hash")), None, "the password was changed");
        assert_eq!(there.read(&text, NOW, |_| None), None, "the person was removed");
        assert_eq!(there.read(&text, NOW + HOUR, bound("hash")), None, "its time is over");
        assert_eq!(passes(&[key("2", NOW)]).read(&text, NOW, bound("hash")), None, "another cluster");
        assert_eq!(
            SessionTokens::default().sign(&pass(NOW, HOUR), "hash"),
            None,
            "no key before there are people"
        );
    }

    #[test]
    fn no_letter_of_a_pass_can_be_changed() {
        let passes = passes(&[key("1", NOW)]);
        let text = passes.sign(&pass(NOW, HOUR), "hash").unwrap();
        for place in 0..text.len() {
            let mut bytes = text.clone().into_bytes();
            bytes[place] = if bytes[place] == b'0' { b'1' } else { b'0' };
            let changed = String::from_utf8(bytes).unwrap();
            assert_eq!(passes.read(&changed, NOW, bound("hash")), None, "{changed}");
            assert_eq!(passes.read(&text[..place], NOW, bound("hash")), None, "cut at {place}");
        }
    }

    #[test]
    fn a_pass_that_was_ended_is_void_and_forgotten_when_its_time_is_over() {
        let mut passes = passes(&[key("1", NOW)]);
        let ines = pass(NOW, HOUR);
        let text = passes.sign(&ines, "hash").unwrap();
        passes.take(&DirectoryFact::PassEnded { pass_id: ines.pass_id, expires_at: ines.expires_at });
        passes.forget_before(NOW);
        assert_eq!((passes.read(&text, NOW, bound("hash")), passes.ended.len()), (None, 1));
        passes.forget_before(NOW + HOUR);
        assert!(passes.ended.is_empty());
    }

    #[test]
    fn a_person_who_was_signed_out_has_the_passes_made_since_then_alone() {
        let mut passes = passes(&[key("1", NOW)]);
        let text = |minted_at| passes.sign(&pass(minted_at, HOUR), "hash").unwrap();
        let (old, new) = (text(NOW), text(NOW + Millis(1)));
        let login = pass(NOW, HOUR).login;
        passes.take(&DirectoryFact::PersonSignedOut { login, signed_out_at: NOW });
        let reads =
            |passes: &SessionTokens, text: &str| passes.read(text, NOW + Millis(2), bound("hash")).is_some();
        assert!(!reads(&passes, &old) && reads(&passes, &new));
        passes.forget_before(NOW + LIFE_MAX);
        assert!(passes.signed_out.is_empty());
    }

    #[test]
    fn a_key_that_was_replaced_signs_nothing_new() {
        let old = passes(&[key("1", NOW)]);
        let both = passes(&[key("1", NOW), key("2", NOW + HOUR)]);
        let reads = |minted_at: Timestamp, lasts| {
            let text = old.sign(&pass(minted_at, lasts), "hash").unwrap();
            both.read(&text, minted_at, bound("hash")).is_some()
        };
        assert!(reads(NOW, HOUR), "signed before");
        assert!(reads(NOW + HOUR + Millis(1_000), HOUR), "by a gateway that had not heard of the new key");
        assert!(!reads(NOW + HOUR + HOUR, HOUR), "long after");
        assert!(!reads(NOW, LIFE_MAX + Millis(1)), "a pass for longer than any gateway gives");
    }
}
