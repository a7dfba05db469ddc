//! There is one way to a trunk and one to a provider, and the gate is on both (ADR 0077).

use crate::{code, named, none};

/// Each link of those ways, from the gate outwards: a folder, what its code says, and the only files that say it, once each.
const LINKS: &[(&str, &str, &[&str])] = &[
    ("services/media/src/", "DialTarget::Number(", &["call/effects.rs", "leg/set.rs"]),
    ("services/media/src/", "::dial_number(", &["leg/set.rs"]),
    ("services/media/src/", "TrunkCall { node", &["leg/dial.rs"]),
    // An agent's devices, and a number.
    ("services/media/src/", " invitation(", &["leg/dial.rs", "leg/dial.rs", "leg/ringing.rs"]),
    // The INVITE of a web call button is inbound: it goes to the node itself.
    ("services/media/src/", "Message::request(Method::Invite", &["leg/ringing.rs", "webrtc/sip_call.rs"]),
    // A leg to an external number needs no permit, so only a transfer and a consultation may have one.
    (
        "crates/rules/media/src/",
        "Endpoint::Number {",
        &["contact/attempt.rs", "contact/callback.rs", "contact/consultation.rs", "contact/external.rs"],
    ),
    ("services/channels/src/", "transport.send(", &["inboxes/outbox.rs"]),
];

/// How a connector hands a message to its provider.
const SENDING: &[&str] = &[".send(", ".send_text(", ".send_file(", ".submit("];
/// The lines outside of a `Transport` that look like that: the outbox, and the request for an OAuth token.
const NOT_SENDING: &[&str] = &["transport.send(", "request.send(dialer)"];

fn sources(folder: &str) -> Vec<(String, String)> {
    let source = |(path, text): (String, String)| {
        let name = path.strip_prefix(folder).filter(|it| !it.contains("tests"))?;
        Some((name.to_owned(), text.split("#[cfg(test)]\nmod tests {").next()?.to_owned()))
    };
    named(&["rs"]).into_iter().filter_map(source).collect()
}

#[test]
fn no_second_way_leads_to_a_trunk_or_an_outbox() {
    for (folder, said, expected) in LINKS {
        let mut found = Vec::new();
        for (name, text) in sources(folder) {
            found.extend(code(&text).filter(|(_, line)| line.contains(said)).map(|_| name.clone()));
        }
        assert_eq!(found, *expected, "`{said}` in {folder}: a new call or message goes through the gate");
    }
}

#[test]
fn only_a_transport_of_the_outbox_sends_through_a_connector() {
    let (mut findings, mut sending_count) = (Vec::new(), 0);
    for (name, text) in sources("services/channels/src/") {
        let (has_connector, mut in_transport) =
            (name.starts_with("inboxes/") || text.contains("Dialer"), false);
        for (at, line) in code(&text).filter(|_| has_connector) {
            in_transport = line.starts_with("impl Transport for ") || in_transport && line != "}";
            let says = |words: &[&str]| words.iter().any(|it| line.contains(it));
            sending_count += usize::from(says(SENDING) && in_transport);
            if says(SENDING) && !in_transport && !says(NOT_SENDING) {
                findings.push(format!("{name}:{at}: queue the message, so that the outbox checks it"));
            }
        }
    }
    assert!(sending_count >= SENDING.len(), "the connectors' methods have other names now");
    none(findings);
}
