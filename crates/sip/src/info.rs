//! DTMF digits that phones and carriers send as SIP INFO instead of in the audio. No standard describes the two forms; both are
//! what the devices of several makers send.
//!
//! ```text
//! application/dtmf-relay    Signal=5        application/dtmf    5
//!                           Duration=160
//! ```

use trunkline_model::vocabulary::Key;

use super::message::Message;

/// The content types with keys, for the Accept header of a refusal.
pub const ACCEPTED: &str = "application/dtmf-relay, application/dtmf";

/// The key in an INFO; `None` when it has another content, or one that is no key.
pub fn key_of(request: &Message) -> Option<Key> {
    let content_type = request.value("content-type")?.split(';').next()?.trim().to_ascii_lowercase();
    let body = std::str::from_utf8(&request.body).ok()?;
    let signal = |line: &str| {
        let (name, value) = line.split_once('=')?;
        name.trim().eq_ignore_ascii_case("signal").then(|| value.trim().to_owned())
    };
    let signal = match content_type.as_str() {
        "application/dtmf-relay" => body.lines().find_map(signal)?,
        "application/dtmf" => body.lines().find_map(signal).unwrap_or_else(|| body.trim().to_owned()),
        _ => return None,
    };
    // Some send the event code of * and # (RFC 4733 §3.2).
    let coded = || signal.parse::<u8>().ok().and_then(Key::of_event);
    signal.to_ascii_uppercase().parse().ok().or_else(coded)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::Method;

    #[test]
    fn a_key_is_read_from_what_devices_send() {
        let relay = "application/dtmf-relay";
        for (content_type, body, key) in [
            (relay, "Signal=1\r\nDuration=160\r\n", Some("1")),
            (relay, "Signal= #\nDuration= 250", Some("#")),
            (relay, "signal=*", Some("*")),
            (relay, "Signal=11", Some("#")),
            (relay, "Signal=a", Some("A")),
            ("Application/DTMF-Relay; charset=utf-8", "Signal=0", Some("0")),
            ("application/dtmf", "7", Some("7")),
            ("application/dtmf", "Signal=7", Some("7")),
            (relay, "Signal=16", None),
            (relay, "Duration=160", None),
            ("application/dtmf", "", None),
            ("application/media_control+xml", "Signal=1", None),
        ] {
            let info = Message::request(Method::Info, "sip:a@b").with_body(content_type, body);
            assert_eq!(key_of(&info).map(Key::as_str), key, "{content_type} {body:?}");
        }
    }
}
