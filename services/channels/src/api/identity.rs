//! A visitor's identity: a random token of the widget, or a JWT that the company's own server has signed (RFC 7519, HS256).

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::hmac;
use serde_json::Value;
use tonic::Status;
use trunkline_channels_api::v1::Visitor;
use trunkline_channels_rules::address;
use trunkline_directory_rules::IDENTITY_SECRET_BYTES_MIN;
use trunkline_model::facts::{Inbox, WebChatInbox};
use trunkline_model::vocabulary::{InboxId, Timestamp};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::text;
use crate::port::Port;

const TOKEN_BYTES_MAX: usize = 4_096;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct VisitorIdentity {
    pub address: String,
    /// The name in the signed token; empty if it has none.
    pub name: String,
    /// `None` for an anonymous visitor.
    pub expires_at: Option<Timestamp>,
}

pub(super) fn refused(why: &str) -> Status {
    status_of(RejectionKind::Unauthenticated, "BAD_IDENTITY", why)
}

pub(super) async fn of(
    port: &Port,
    inbox: &Inbox,
    chat: &WebChatInbox,
    visitor: &Visitor,
) -> Result<VisitorIdentity, Status> {
    if visitor.identity_token.is_empty() {
        if chat.identity_required {
            return Err(refused("this chat needs a signed identity"));
        }
        let address = address::of_visitor(&text("visitor_token", &visitor.visitor_token, 22..=128)?);
        return Ok(VisitorIdentity { address, name: String::new(), expires_at: None });
    }
    let secret = port
        .secret(&inbox.inbox_id, "identity_secret")
        .await
        .ok()
        .filter(|it| it.len() >= IDENTITY_SECRET_BYTES_MIN);
    let Some(secret) = secret else {
        tracing::warn!(inbox_id = %inbox.inbox_id, "identity_secret is missing, or has fewer than 32 bytes");
        return Err(refused("this chat cannot check signed identities"));
    };
    verify(&visitor.identity_token, &secret, &inbox.inbox_id, port.platform().clock.now()).map_err(refused)
}

fn verify(
    token: &str,
    secret: &str,
    inbox_id: &InboxId,
    now: Timestamp,
) -> Result<VisitorIdentity, &'static str> {
    const MALFORMED: &str = "the identity token is no JWT";
    let json = |part: &str| serde_json::from_slice::<Value>(&URL_SAFE_NO_PAD.decode(part).ok()?).ok();
    let (signed, signature) =
        token.rsplit_once('.').filter(|_| token.len() <= TOKEN_BYTES_MAX).ok_or(MALFORMED)?;
    let (header, claims) = signed.split_once('.').ok_or(MALFORMED)?;
    let (header, claims) = (json(header).ok_or(MALFORMED)?, json(claims).ok_or(MALFORMED)?);
    let (key, signature) = (
        hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes()),
        URL_SAFE_NO_PAD.decode(signature).unwrap_or_default(),
    );
    if header["alg"] != "HS256" || hmac::verify(&key, signed.as_bytes(), &signature).is_err() {
        return Err("the identity token is not signed with this chat's secret and HS256");
    }
    let audiences = claims["aud"].as_array().map_or(std::slice::from_ref(&claims["aud"]), Vec::as_slice);
    if !audiences.iter().any(|it| it.as_str() == Some(inbox_id.as_str())) {
        return Err("aud of the identity token is not this inbox");
    }
    let time = |claim: &str| claims[claim].as_f64().map(|seconds| Timestamp((seconds * 1000.0) as i64));
    let expires_at = time("exp").ok_or("the identity token has no exp")?;
    if expires_at <= now || time("nbf").is_some_and(|from| now < from) {
        return Err("the identity token has expired, or is not valid yet");
    }
    let subject = claims["sub"].as_str().filter(|it| (1..=200).contains(&it.len()));
    let subject = subject.ok_or("sub of the identity token is no text of 1 to 200 bytes")?;
    let name = claims["name"].as_str().unwrap_or_default().chars().take(200).collect();
    Ok(VisitorIdentity { address: address::of_user(subject), name, expires_at: Some(expires_at) })
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use trunkline_model::samples::id;

    use super::*;

    fn token(algorithm: &str, claims: &Value, secret: &str) -> String {
        let part = |value: &Value| URL_SAFE_NO_PAD.encode(value.to_string());
        let signed = format!("{}.{}", part(&json!({"alg": algorithm})), part(claims));
        let signature = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes()), signed.as_bytes());
        format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature))
    }

    #[test]
    fn only_a_current_token_that_is_signed_for_this_inbox_gives_an_identity() {
        let good = json!({"sub": "42", "aud": "inb_site", "exp": 101, "name": "Tom"});
        let check = |token: &str| verify(token, "secret", &id("inb_site"), Timestamp(100_000));
        let tom = VisitorIdentity {
            address: "user:42".to_owned(),
            name: "Tom".to_owned(),
            expires_at: Some(Timestamp(101_000)),
        };
        assert_eq!(check(&token("HS256", &good, "secret")), Ok(tom));
        for (token, why) in [
            (token("HS256", &good, "other"), "not signed"),
            (token("none", &good, "secret"), "not signed"),
            (token("HS256", &json!({"sub": "42", "aud": ["inb_shop"], "exp": 101}), "secret"), "aud of"),
            (token("HS256", &json!({"sub": "42", "aud": ["inb_site"], "exp": 100}), "secret"), "expired"),
            (token("HS256", &json!({"sub": "42", "aud": "inb_site"}), "secret"), "no exp"),
            (token("HS256", &json!({"sub": "", "aud": "inb_site", "exp": 101}), "secret"), "sub of"),
            ("a.b".to_owned(), "no JWT"),
        ] {
            assert!(check(&token).is_err_and(|it| it.contains(why)), "{why}");
        }
    }
}
