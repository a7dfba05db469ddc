//! Time-limited credentials for TURN servers, as coturn's `use-auth-secret` checks them (ADR 0085).

use std::net::Ipv6Addr;
use std::num::NonZeroU16;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use ring::hmac;
use trunkline_media_api::v1::IceServer;
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::config::WebrtcConfig;

/// The browser uses them at once. The rest allows for a TURN server whose clock is ahead.
const VALID_FOR: Millis = Millis::from_secs(600);
/// A browser makes an allocation for each URL and each of its networks.
const URL_COUNT_MAX: usize = 4;
/// Every visitor gets an HMAC of a known text, and can try secrets offline.
const SECRET_LEN_MIN: usize = 16;

/// The servers for one connection; none without TURN. The server counts its `user-quota` by `user`.
pub(super) fn ice_servers(config: &WebrtcConfig, user: &str, now: Timestamp) -> Vec<IceServer> {
    if config.turn_urls.is_empty() {
        return Vec::new();
    }
    let username = format!("{}:{user}", (now + VALID_FOR).0 / 1_000);
    let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, config.turn_secret.reveal().as_bytes());
    let credential = BASE64_STANDARD.encode(hmac::sign(&key, username.as_bytes()));
    vec![IceServer { urls: config.turn_urls.clone(), username, credential }]
}

pub(super) fn check(config: &WebrtcConfig) -> Result<(), String> {
    let (urls, secret) = (&config.turn_urls, config.turn_secret.reveal());
    if let Some(index) = urls.iter().position(|it| !is_turn_url(it)) {
        // The URL itself may hold a password.
        Err(format!(
            "turn_urls: URL {} is not of the form turns:turn.example.com:443?transport=tcp",
            index + 1
        ))
    } else if urls.len() > URL_COUNT_MAX {
        Err(format!("turn_urls: expected at most {URL_COUNT_MAX}"))
    } else if urls.is_empty() && !secret.is_empty() {
        Err("turn_secret: needs turn_urls".to_owned())
    } else if !urls.is_empty() && secret.is_empty() {
        Err("turn_urls: needs turn_secret".to_owned())
    } else if !urls.is_empty() && secret.len() < SECRET_LEN_MIN {
        Err(format!("turn_secret: expected at least {SECRET_LEN_MIN} characters"))
    } else {
        Ok(())
    }
}

/// RFC 7065 §3.1, without TURN over DTLS, which browsers lack.
fn is_turn_url(url: &str) -> bool {
    let (server, transport) = url.split_once("?transport=").unwrap_or((url, "tcp"));
    let ((Some(("turn", address)), "udp" | "tcp") | (Some(("turns", address)), "tcp")) =
        (server.split_once(':'), transport)
    else {
        return false;
    };
    let with_port = address.rsplit_once(':').filter(|it| it.1.parse::<NonZeroU16>().is_ok());
    let host = with_port.map_or(address, |it| it.0);
    match host.strip_prefix('[').and_then(|it| it.strip_suffix(']')) {
        Some(ip) => ip.parse::<Ipv6Addr>().is_ok(),
        None => !host.is_empty() && host.bytes().all(|it| it.is_ascii_alphanumeric() || b".-".contains(&it)),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const SECRET: &str = "0123456789abcdef";

    fn config(urls: &[&str], secret: &str) -> WebrtcConfig {
        serde_json::from_value(json!({ "turn_urls": urls, "turn_secret": secret })).unwrap()
    }

    #[test]
    fn credentials_expire_in_ten_minutes_and_have_the_hmac_that_openssl_computes() {
        let now = Timestamp(1_798_760_400_999);
        let expected = IceServer {
            urls: vec!["turns:a.example".to_owned()],
            username: "1798761000:agt_anna".to_owned(),
            credential: "8ALntJT56+JxYLZu7mWO+Gs1DQk=".to_owned(),
        };
        assert_eq!(ice_servers(&config(&["turns:a.example"], SECRET), "agt_anna", now), [expected]);
        assert_eq!(ice_servers(&config(&[], ""), "agt_anna", now), []);
    }

    #[test]
    fn a_url_that_a_browser_cannot_use_is_refused() {
        for (url, valid) in [
            ("turns:turn.example.com:443?transport=tcp", true),
            ("turn:203.0.113.7?transport=udp", true),
            ("turn:[2001:db8::7]", true),
            ("turns:[2001:db8::7]:443", true),
            ("turns://turn.example.com:443", false),
            ("turn.example.com:443", false),
            ("stun:turn.example.com", false),
            ("turns:turn.example.com?transport=udp", false),
            ("turn:turn.example.com?transport=tls", false),
            ("turn:anna@turn.example.com", false),
            ("turn:turn.example.com:0", false),
            ("turn:turn.example.com:65536", false),
            ("turn:2001:db8::7", false),
            ("turn:", false),
        ] {
            assert_eq!(config(&[url], SECRET).check().is_ok(), valid, "{url}");
        }
    }

    #[test]
    fn urls_and_a_long_secret_come_together() {
        for (url_count, secret, refusal) in [
            (0, SECRET, "turn_secret: needs turn_urls"),
            (5, SECRET, "turn_urls: expected at most 4"),
            (1, "", "turn_urls: needs turn_secret"),
            (1, &SECRET[1..], "turn_secret: expected at least 16 characters"),
        ] {
            assert_eq!(config(&vec!["turn:a.example"; url_count], secret).check().unwrap_err(), refusal);
        }
    }
}
