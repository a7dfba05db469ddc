//! Validates an ID token (OpenID Connect Core §3.1.3.7): its signature (RFC 7515, RFC 7518) and its claims.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use ring::signature::{self, RsaPublicKeyComponents, UnparsedPublicKey};
use serde::Deserialize;
use serde_json::Value;
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::Claims;

/// How far the provider's clock may be behind the gateway's.
const CLOCK_SKEW_MAX: Millis = Millis(60_000);

/// A public key of a provider (RFC 7517). Members that its type does not have are empty.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct JsonWebKey {
    kty: String,
    kid: Option<String>,
    alg: Option<String>,
    #[serde(rename = "use")]
    usage: Option<String>,
    n: String,
    e: String,
    x: String,
    y: String,
}

pub(super) struct Expected<'a> {
    pub issuer: &'a str,
    /// The algorithms that the provider announces. A token cannot choose another.
    pub algorithms: &'a [String],
    pub keys: &'a [JsonWebKey],
    pub client_id: &'a str,
    pub client_secret: &'a str,
    pub nonce: &'a str,
    pub now: Timestamp,
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum TokenError {
    #[error("the ID token is no signed JWT")]
    Malformed,
    #[error("the ID token's algorithm is not announced by the provider, or not supported")]
    Algorithm,
    #[error("the ID token is signed with a key that the provider does not publish")]
    UnknownKey,
    #[error("the ID token's signature is wrong")]
    Signature,
    #[error("the ID token is from another issuer")]
    Issuer,
    #[error("the ID token was issued to another client")]
    Audience,
    #[error("the ID token has expired")]
    Expired,
    #[error("the ID token's nonce is that of another sign-in")]
    Nonce,
    #[error("the ID token has no subject")]
    Subject,
}

#[derive(Deserialize)]
struct Header {
    alg: String,
    kid: Option<String>,
    /// RFC 7515 §4.1.11: extensions that must be understood. None is.
    crit: Option<Value>,
}

pub(super) fn validate(token: &str, expected: &Expected<'_>) -> Result<Claims, TokenError> {
    let (signed, signature) = token.rsplit_once('.').ok_or(TokenError::Malformed)?;
    let (header, payload) = signed.split_once('.').ok_or(TokenError::Malformed)?;
    let header: Header = serde_json::from_slice(&decode(header)?).map_err(|_| TokenError::Malformed)?;
    if header.crit.is_some() || !expected.algorithms.contains(&header.alg) {
        return Err(TokenError::Algorithm);
    }
    check_signature(&header, signed.as_bytes(), &decode(signature)?, expected)?;
    let claims = serde_json::from_slice(&decode(payload)?).map_err(|_| TokenError::Malformed)?;
    check_claims(&claims, expected)?;
    Ok(claims)
}

fn decode(text: &str) -> Result<Vec<u8>, TokenError> {
    BASE64_URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).map_err(|_| TokenError::Malformed)
}

enum Algorithm {
    Rsa(&'static signature::RsaParameters),
    Ecdsa(&'static signature::EcdsaVerificationAlgorithm),
    Ed25519,
    Hmac(ring::hmac::Algorithm),
}

fn check_signature(
    header: &Header,
    signed: &[u8],
    tag: &[u8],
    expected: &Expected<'_>,
) -> Result<(), TokenError> {
    let (key_type, algorithm) = match header.alg.as_str() {
        "RS256" => ("RSA", Algorithm::Rsa(&signature::RSA_PKCS1_2048_8192_SHA256)),
        "RS384" => ("RSA", Algorithm::Rsa(&signature::RSA_PKCS1_2048_8192_SHA384)),
        "RS512" => ("RSA", Algorithm::Rsa(&signature::RSA_PKCS1_2048_8192_SHA512)),
        "PS256" => ("RSA", Algorithm::Rsa(&signature::RSA_PSS_2048_8192_SHA256)),
        "PS384" => ("RSA", Algorithm::Rsa(&signature::RSA_PSS_2048_8192_SHA384)),
        "PS512" => ("RSA", Algorithm::Rsa(&signature::RSA_PSS_2048_8192_SHA512)),
        "ES256" => ("EC", Algorithm::Ecdsa(&signature::ECDSA_P256_SHA256_FIXED)),
        "ES384" => ("EC", Algorithm::Ecdsa(&signature::ECDSA_P384_SHA384_FIXED)),
        "EdDSA" => ("OKP", Algorithm::Ed25519),
        "HS256" => ("oct", Algorithm::Hmac(ring::hmac::HMAC_SHA256)),
        "HS384" => ("oct", Algorithm::Hmac(ring::hmac::HMAC_SHA384)),
        "HS512" => ("oct", Algorithm::Hmac(ring::hmac::HMAC_SHA512)),
        _ => return Err(TokenError::Algorithm),
    };
    let key = || {
        let fits = |key: &&JsonWebKey| {
            key.kty == key_type
                && (header.kid.is_none() || key.kid == header.kid)
                && key.alg.as_ref().is_none_or(|alg| *alg == header.alg)
                && key.usage.as_ref().is_none_or(|usage| usage == "sig")
        };
        expected.keys.iter().find(fits).ok_or(TokenError::UnknownKey)
    };
    match algorithm {
        Algorithm::Rsa(parameters) => {
            let key = key()?;
            // Some providers write the modulus with a sign byte, which ring refuses.
            let n: Vec<u8> = decode(&key.n)?.into_iter().skip_while(|byte| *byte == 0).collect();
            RsaPublicKeyComponents { n, e: decode(&key.e)? }.verify(parameters, signed, tag)
        }
        Algorithm::Ecdsa(curve) => {
            let key = key()?;
            let uncompressed_point = [vec![4], decode(&key.x)?, decode(&key.y)?].concat();
            UnparsedPublicKey::new(curve, uncompressed_point).verify(signed, tag)
        }
        Algorithm::Ed25519 => {
            UnparsedPublicKey::new(&signature::ED25519, decode(&key()?.x)?).verify(signed, tag)
        }
        // The key is the client's secret (Core §10.1), never a published one. A public client has none.
        Algorithm::Hmac(_) if expected.client_secret.is_empty() => return Err(TokenError::Algorithm),
        Algorithm::Hmac(digest) => {
            ring::hmac::verify(&ring::hmac::Key::new(digest, expected.client_secret.as_bytes()), signed, tag)
        }
    }
    .map_err(|_| TokenError::Signature)
}

fn check_claims(claims: &Claims, expected: &Expected<'_>) -> Result<(), TokenError> {
    let text = |name: &str| claims.get(name).and_then(Value::as_str);
    let require = |holds: bool, error: TokenError| if holds { Ok(()) } else { Err(error) };
    require(text("iss") == Some(expected.issuer), TokenError::Issuer)?;

    let audiences = match claims.get("aud") {
        Some(Value::Array(audiences)) => audiences.iter().collect(),
        audience => Vec::from_iter(audience),
    };
    let ours = |audience: &&Value| audience.as_str() == Some(expected.client_id);
    // A token with several audiences names the party that it was issued to.
    let authorized =
        text("azp").map_or_else(|| audiences.iter().all(ours), |party| party == expected.client_id);
    require(audiences.iter().any(ours) && authorized, TokenError::Audience)?;

    let expires_at_ms = claims.get("exp").and_then(Value::as_f64).map(|seconds| (seconds * 1_000.0) as i64);
    require(expires_at_ms.is_some_and(|at| at > (expected.now - CLOCK_SKEW_MAX).0), TokenError::Expired)?;
    require(text("nonce") == Some(expected.nonce), TokenError::Nonce)?;
    require(text("sub").is_some_and(|subject| !subject.is_empty()), TokenError::Subject)
}

#[cfg(test)]
mod tests {
    use ring::signature::{Ed25519KeyPair, KeyPair};
    use serde_json::json;

    use super::*;

    fn pair(seed: u8) -> Ed25519KeyPair {
        Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).unwrap()
    }

    fn outcome(header: Value, changes: Value, sign: impl Fn(&[u8]) -> Vec<u8>) -> Result<(), TokenError> {
        let mut claims =
            json!({"iss": "https://id.test", "aud": "portal", "exp": 1_000, "nonce": "n", "sub": "1"});
        claims.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        let encode = |value: &Value| BASE64_URL_SAFE_NO_PAD.encode(value.to_string());
        let signed = format!("{}.{}", encode(&header), encode(&claims));
        let token = format!("{signed}.{}", BASE64_URL_SAFE_NO_PAD.encode(sign(signed.as_bytes())));
        let x = BASE64_URL_SAFE_NO_PAD.encode(pair(1).public_key());
        let expected = Expected {
            issuer: "https://id.test",
            algorithms: &["EdDSA", "HS256", "none"].map(String::from),
            keys: &[JsonWebKey { kty: "OKP".into(), kid: Some("a".into()), x, ..JsonWebKey::default() }],
            client_id: "portal",
            client_secret: "",
            nonce: "n",
            now: Timestamp(1_059_000),
        };
        validate(&token, &expected).map(drop)
    }

    fn by(seed: u8) -> impl Fn(&[u8]) -> Vec<u8> {
        move |signed| pair(seed).sign(signed).as_ref().to_vec()
    }

    #[test]
    fn only_a_published_key_signs() {
        let check = |header, seed| outcome(header, json!({}), by(seed));
        assert_eq!(check(json!({"alg": "EdDSA", "kid": "a"}), 1), Ok(()));
        assert_eq!(check(json!({"alg": "EdDSA", "kid": "a"}), 2), Err(TokenError::Signature));
        assert_eq!(check(json!({"alg": "EdDSA", "kid": "b"}), 1), Err(TokenError::UnknownKey));
        assert_eq!(check(json!({"alg": "RS256", "kid": "a"}), 1), Err(TokenError::Algorithm));
        assert_eq!(check(json!({"alg": "EdDSA", "crit": ["b64"]}), 1), Err(TokenError::Algorithm));
        assert_eq!(outcome(json!({"alg": "none"}), json!({}), |_| Vec::new()), Err(TokenError::Algorithm));
        let empty_secret = ring::hmac::Key::new(ring::hmac::HMAC_SHA256, b"");
        let sign = |signed: &[u8]| ring::hmac::sign(&empty_secret, signed).as_ref().to_vec();
        assert_eq!(outcome(json!({"alg": "HS256"}), json!({}), sign), Err(TokenError::Algorithm));
    }

    #[test]
    fn a_token_is_for_this_client_and_this_sign_in() {
        for (changes, expected) in [
            (json!({"aud": ["portal", "api"], "azp": "portal"}), Ok(())),
            (json!({"aud": ["portal", "api"]}), Err(TokenError::Audience)),
            (json!({"aud": "api", "azp": "portal"}), Err(TokenError::Audience)),
            (json!({"azp": "api"}), Err(TokenError::Audience)),
            (json!({"aud": []}), Err(TokenError::Audience)),
            (json!({"iss": "https://id.test/"}), Err(TokenError::Issuer)),
            (json!({"exp": 999}), Err(TokenError::Expired)),
            (json!({"exp": null}), Err(TokenError::Expired)),
            (json!({"nonce": null}), Err(TokenError::Nonce)),
            (json!({"sub": ""}), Err(TokenError::Subject)),
        ] {
            assert_eq!(outcome(json!({"alg": "EdDSA"}), changes.clone(), by(1)), expected, "{changes}");
        }
    }
}
