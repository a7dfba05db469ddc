//! Signatures of the Standard Webhooks specification: HMAC-SHA256 over `id.timestamp.body`.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ring::hmac;

/// The lengths that the specification allows for a key, in bytes.
const KEY_LENGTHS: std::ops::RangeInclusive<usize> = 24..=64;
const SECRET_COUNT_MAX: usize = 3;

/// The secrets of an endpoint. A request has a signature by each, so the receiver can change its secret at any moment of a rotation.
#[derive(Debug, Clone)]
pub struct Secrets(Vec<hmac::Key>);

/// Why a text holds no secrets. It never quotes the text.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SecretError {
    #[error("line {0} is no secret: expected `whsec_` and the base64 of 24 to 64 bytes")]
    Malformed(usize),
    #[error("expected 1 to {SECRET_COUNT_MAX} secrets, one a line")]
    Count,
}

impl Secrets {
    /// Reads the content of a secret file: one `whsec_…` a line.
    pub fn parse(text: &str) -> Result<Self, SecretError> {
        let lines = text.lines().map(str::trim).enumerate().filter(|(_, line)| !line.is_empty());
        let keys = lines.map(|(index, line)| {
            let key = line.strip_prefix("whsec_").and_then(|it| STANDARD.decode(it).ok());
            let key =
                key.filter(|it| KEY_LENGTHS.contains(&it.len())).ok_or(SecretError::Malformed(index + 1))?;
            Ok(hmac::Key::new(hmac::HMAC_SHA256, &key))
        });
        let keys = keys.collect::<Result<Vec<_>, SecretError>>()?;
        if (1..=SECRET_COUNT_MAX).contains(&keys.len()) { Ok(Self(keys)) } else { Err(SecretError::Count) }
    }

    pub fn count(&self) -> usize {
        self.0.len()
    }

    pub fn sign(&self, webhook_id: &str, unix_seconds: i64, body: &[u8]) -> String {
        let signatures = self.0.iter().map(|key| {
            let mut signer = hmac::Context::with_key(key);
            signer.update(format!("{webhook_id}.{unix_seconds}.").as_bytes());
            signer.update(body);
            format!("v1,{}", STANDARD.encode(signer.sign()))
        });
        signatures.collect::<Vec<_>>().join(" ")
    }
}
