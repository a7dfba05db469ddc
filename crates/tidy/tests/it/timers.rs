//! The places on the path of an offer that wait for a timer, and the one way to back off.

use std::collections::BTreeSet;

use crate::{code, named, none};

/// What is asleep on the way from a waiting caller to the INVITE of an agent, and why it may be: it waits for what has failed,
/// or for a configured time. Nothing looks every so often whether there is something to do.
const ASLEEP: &[(&str, usize, &str)] = &[
    ("services/routing/src/effects.rs", 3, "agent-state or media did not answer: asked again"),
    (
        "services/routing/src/owner.rs",
        4,
        "until the router's next time; outcomes on which no offer stands; a gauge; the review of stand-bys",
    ),
    ("services/routing/src/watch.rs", 2, "changes that are told together; a stream that says it is alive"),
    (
        "services/media/src/call/mod.rs",
        3,
        "until the contact's next time; until the caller's session needs a refresh; between looks at a connected call's silence",
    ),
    ("services/media/src/call/internal.rs", 2, "the same for a call between colleagues"),
    (
        "services/media/src/call/open_lines.rs",
        2,
        "whether the phones of open lines are still there; a session refresh",
    ),
    ("crates/rules/quality/src/tests/figures.rs", 1, "a confidence interval, which is no wait"),
    ("services/media/src/node/writer.rs", 1, "facts that no effect depends on"),
    (
        "services/media/src/leg/forking.rs",
        1,
        "after one phone's refusal, until the agent's other phones had time to ring",
    ),
    ("services/media/src/leg/ringing.rs", 1, "until a phone has been silent for too long"),
    ("services/media/src/call/reservation.rs", 2, "agent-state did not answer: asked again"),
    (
        "services/agent-state/src/outbox.rs",
        2,
        "facts that no client waits for; nothing to publish: whether what is published was written down",
    ),
    (
        "services/agent-state/src/raft/propose.rs",
        3,
        "a command that may ride with another; a lease that is doubted; idle turns, which tell a pause from idleness",
    ),
    ("crates/log/src/embedded/stream.rs", 1, "a reader that no caller waits for"),
    ("crates/log/src/retrying.rs", 2, "the log did not answer: asked again"),
    ("crates/log/src/spool/forwarder.rs", 1, "until an append has taken too long, or the log is asked again"),
    ("crates/log/src/archive/archiver.rs", 1, "until the next records are old enough for the archive"),
    ("crates/log/src/archive/mod.rs", 1, "a folder or bucket that did not answer: asked again"),
    ("crates/log/src/embedded/read_only.rs", 2, "another process's log, for tools"),
    ("crates/log/src/kafka/client.rs", 1, "a broker that does not answer yet"),
    ("crates/log/src/kafka/late_topic.rs", 1, "a topic that a person creates"),
    ("crates/log/src/kafka/mod.rs", 1, "a broker that failed: asked again"),
    ("crates/log/src/kafka/stream.rs", 1, "until a reader subscribes; it reads meanwhile"),
    ("crates/log/src/kafka/stream/tests.rs", 1, "a test cancels a read"),
    ("crates/log/src/kafka/consumer.rs", 1, "a client that could not be replaced"),
    ("crates/log/src/kafka/consumer/tests.rs", 1, "a test waits for a client's statistics"),
    ("crates/log/src/kafka/shared_consumer.rs", 2, "more subscribers; a new client. It delivers meanwhile"),
    ("crates/log/src/kafka/topics.rs", 1, "topics that are being made"),
];

#[test]
fn nothing_on_the_way_of_an_offer_waits_for_a_tick() {
    let way = [
        "services/routing/src/",
        "services/media/src/intake/arrival.rs",
        "services/media/src/call/",
        "services/media/src/node/writer.rs",
        "services/media/src/leg/forking.rs",
        "services/media/src/leg/ringing.rs",
        "services/media/src/api/offers.rs",
        "services/agent-state/src/convert.rs",
        "services/agent-state/src/outbox.rs",
        "services/agent-state/src/raft/propose.rs",
        "crates/log/src/",
        "crates/model/src/",
        "crates/rules/",
    ];
    let mut findings = Vec::new();
    let mut seen = BTreeSet::new();
    for (path, text) in
        named(&["rs"]).into_iter().filter(|(path, _)| way.iter().any(|it| path.starts_with(it)))
    {
        // A timer takes its period, so `interval()` only reads one.
        let ticks = |line: &str| line.contains("interval(") && !line.contains("interval()");
        let retries = |line: &str| {
            [".retry(", ".retry_until("].iter().any(|it| line.contains(it))
                && line.to_lowercase().contains("backoff")
        };
        let asleep = code(&text).filter(|(_, line)| line.contains("sleep") || ticks(line) || retries(line));
        let count = asleep.filter(|(_, line)| line.contains('(') && !line.contains("fn ")).count();
        let known = ASLEEP.iter().find(|(file, ..)| *file == path).map_or(0, |(_, count, _)| *count);
        seen.insert(path.clone());
        if count != known {
            findings.push(format!(
                "{path}: {count} places sleep, {known} are known: say why in ASLEEP, or wait for an event"
            ));
        }
    }
    findings.extend(
        ASLEEP
            .iter()
            .filter(|(file, ..)| !seen.contains(*file))
            .map(|(file, ..)| format!("{file} is not there")),
    );
    let empty = way.iter().filter(|it| !seen.iter().any(|path| path.starts_with(**it)));
    findings.extend(empty.map(|it| format!("{it} is not there")));
    none(findings);
}

#[test]
fn only_the_runtime_s_backoff_doubles_a_pause() {
    let doubles = |line: &str| {
        let line = line.to_lowercase();
        let has = |parts: &[&str]| parts.iter().any(|it| line.contains(it));
        let shifts = line.split(" << ").skip(1).any(|by| !by.starts_with(|it: char| it.is_ascii_digit()));
        let reassigns = line.ends_with("* 2;") && !has(&["let ", "const "]);
        has(&["pause", "delay", "retry", "backoff", "wait", "sleep", "duration::", "millis(", "interval"])
            && (shifts || reassigns || has(&["* 2)", "*= 2", "mul(2)", "<<= ", "pow("]))
    };
    // SIP retransmits by the timers of RFC 3262, which are no retries.
    let allowed = ["crates/runtime/src/retry.rs", "/prack.rs"];
    let mut findings = Vec::new();
    for (path, text) in named(&["rs"]) {
        if !path.contains("tests") && !allowed.iter().any(|it| path.ends_with(it)) {
            let found = code(&text).filter(|(_, line)| doubles(line));
            findings
                .extend(found.map(|(at, _)| format!("{path}:{at}: use trunkline_runtime::retry::Backoff")));
        }
    }
    none(findings);
}
